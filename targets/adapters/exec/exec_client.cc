#include "targets/adapters/exec/exec_client.h"

#include "checkers/claims/routing.h"
#include "targets/asio/asio_loop.h"

namespace assay::exec {

class ClientProgram::Session : public Client {
 public:
  Session(std::shared_ptr<ClientProgram> owner, RequestTo to)
      : owner_(std::move(owner)), to_(std::move(to)) {}
  ~Session() override {
    owner_->requests_.abandon(request_);
    if (to_.session != 0 && request_ != 0 && owner_->runs()) owner_->close_session(to_.session);
  }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (!owner_->runs()) return refuse(op, std::move(done));
    request_ = owner_->requests_.open(op, [this, done = std::move(done)](Op completion) {
      reported_loss_ = !owner_->runs();
      if (owner_->options_.is_held && completion.extra["served_by"].is_null())
        note_served_by({.node = Symbol(to_.node)}, completion);
      done(std::move(completion));
    });
    owner_->program_->write(request_line(request_, op, to_));
  }

  bool usable() const override {
    return owner_->runs() || (owner_->options_.concurrent && !reported_loss_);
  }

 private:
  void refuse(const Op& op, std::function<void(Op)> done) {
    const OpError& why = owner_->why_;
    const Op completion = usable() ? complete(op, OpType::kInfo, why)
                                   : complete(op, OpType::kFail, {Symbol("refused"), why.text, {}, {}});
    reported_loss_ = true;
    owner_->loop_.post([completion, done = std::move(done)] { done(completion); });
  }

  const std::shared_ptr<ClientProgram> owner_;
  const RequestTo to_;
  int64_t request_ = 0;  // the latest
  bool reported_loss_ = false;
};

Result<std::shared_ptr<ClientProgram>> ClientProgram::start(Loop& loop, ExecClientOptions options) {
  boost::asio::io_context* io = context_of(loop);
  if (io == nullptr) {
    return environment_error(
        "this target uses sockets and cannot run in virtual time");
  }
  options.program.is_client = true;
  const std::shared_ptr<ClientProgram> self(new ClientProgram(loop, std::move(options)));
  // A completion may destroy the last session, so each event holds a reference.
  const std::weak_ptr<ClientProgram> weak = self;
  auto program = Program::start(
      *io, loop, self->options_.program,
      {.on_line =
           [weak](std::string_view line) {
             const auto held = weak.lock();
             if (auto taken = held->requests_.take(line); !taken) held->broken("client-lied", taken.error().message);
           },
       .on_end = [weak](const std::string& how,
                        const agent::ExitStatus*) { weak.lock()->broken("client-ended", how); }});
  if (!program) return program.error();
  self->program_ = std::move(*program);
  return self;
}

std::unique_ptr<Client> ClientProgram::open_session(RequestTo to) {
  if (options_.concurrent) to.session = ++sessions_;
  return std::make_unique<Session>(shared_from_this(), std::move(to));
}

// The response shows that the program still works. Without it, one that hangs as a whole would look
// like a store that times out.
void ClientProgram::close_session(int64_t session) {
  const int64_t id = requests_.open({.f = kCloseOp}, [](const Op&) {});
  program_->write(close_line(id, session));
  await_close(id, 1);
}

void ClientProgram::await_close(int64_t request, int waits) {
  constexpr int kWaitsMax = 15;
  loop_.at(loop_.now() + options_.close_timeout, [weak = weak_from_this(), request, waits] {
    const auto self = weak.lock();
    if (!self || !self->runs() || !self->requests_.is_open(request)) return;
    if (waits < kWaitsMax && self->program_->is_busy()) return self->await_close(request, waits + 1);
    self->broken("client-ended",
                 "did not answer \"close\" within " + format_duration(self->options_.close_timeout * waits));
  });
}

void ClientProgram::broken(std::string_view cls, const std::string& what) {
  why_ = {Symbol(cls), "the client program " + what, {}, {}};
  stop();
  requests_.end_all(why_);
}

SharedProgram::~SharedProgram() {
  if (program_) program_->stop();
}

Result<std::unique_ptr<Client>> SharedProgram::open_session(RequestTo to) {
  if (!program_ || !program_->runs()) {
    auto started = ClientProgram::start(loop_, options_());
    if (!started) return started.error();
    program_ = std::move(*started);
  }
  return program_->open_session(std::move(to));
}

Result<std::unique_ptr<Client>> start_exec_client(Loop& loop, ExecClientOptions options) {
  const RequestTo to = options.to;
  const auto program = ClientProgram::start(loop, std::move(options));
  if (!program) return program.error();
  return (*program)->open_session(to);
}

}  // namespace assay::exec
