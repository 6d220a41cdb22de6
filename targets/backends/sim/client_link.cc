#include "targets/backends/sim/client_link.h"

#include <utility>

namespace assay::sim {
namespace {

using OnPiece = std::function<void(std::string_view)>;
using OnReply = std::function<void(HttpReply)>;

// One request. Everything that the server sends back takes the same time, and so stays in order.
class Exchange final : public HttpExchange, public std::enable_shared_from_this<Exchange> {
 public:
  Exchange(Loop& loop, Nanos way_back, OnPiece on_piece, OnReply done)
      : loop_(loop), way_back_(way_back), on_piece_(std::move(on_piece)), done_(std::move(done)) {}

  void abandon() {
    on_piece_ = nullptr;
    done_ = nullptr;
  }

  void reply(HttpReply answer) {
    events_ = {};
    loop_.at(loop_.now() + way_back_,
             [self = shared_from_this(), answer = std::move(answer)]() mutable {
               const OnReply done = std::move(self->done_);
               self->abandon();
               if (done) done(std::move(answer));
             });
  }

  void respond(HttpResponse response) override {
    reply({HttpReply::Fate::kAnswered, response.status, std::move(response.body)});
  }
  void begin_stream(std::string_view /*content_type*/, StreamEvents events) override {
    events_ = std::move(events);
  }
  void end_stream() override { reply({HttpReply::Fate::kAnswered, 200}); }
  void close() override { reply({.fate = HttpReply::Fate::kLost, .error = "connection closed"}); }
  size_t unsent() const override { return unsent_; }

  void write(std::string_view bytes) override {
    unsent_ += bytes.size();
    loop_.at(loop_.now() + way_back_,
             [self = shared_from_this(), piece = std::string(bytes)] { self->arrive(piece); });
  }

  // Runs the server's stream callbacks in its process.
  std::function<void(std::function<void()>)> in_server;

 private:
  void arrive(const std::string& piece) {
    unsent_ -= piece.size();
    if (const OnPiece on_piece = on_piece_) on_piece(piece);
    const auto event = done_ ? events_.on_drained : std::exchange(events_, {}).on_closed;
    if (event && (unsent_ == 0 || !done_)) in_server(event);
  }

  Loop& loop_;
  const Nanos way_back_;
  OnPiece on_piece_;
  OnReply done_;  // null once the client has its answer or has gone
  StreamEvents events_;
  size_t unsent_ = 0;
};

class ClientLink final : public HttpTransport {
 public:
  ClientLink(Machine& machine, Rng& rng) : machine_(machine), rng_(rng) {}
  ~ClientLink() override { abandon(); }

  void stream(std::string_view method, std::string_view target, std::string_view body,
              OnPiece on_piece, OnReply done) override {
    World& world = machine_.world();
    world.request_bytes += std::ssize(body);
    const Nanos way_back = draw(rng_, world.settings.latency);
    const auto exchange =
        std::make_shared<Exchange>(world.loop, way_back, std::move(on_piece), std::move(done));
    exchange_ = exchange;
    if (!machine_.listens())
      return exchange->reply({.fate = HttpReply::Fate::kNotSent, .error = "connection refused"});
    exchange->in_server = [&machine = machine_,
                           process = machine_.process()](std::function<void()> fn) {
      machine.in_process(process, std::move(fn));
    };
    // If the process exits first, the Responder is destroyed and closes the connection.
    const auto request = std::make_shared<Request>(
        Request{std::string(method), std::string(target), std::string(body), Responder(exchange)});
    world.after(draw(rng_, world.settings.latency),
                [&machine = machine_, process = machine_.process(), request] {
                  machine.in_process(process, [&machine, request] {
                    machine.daemon().handle({request->method, request->target, request->body},
                                            std::move(request->respond));
                  });
                });
  }

  void abandon() override {
    if (const auto exchange = std::exchange(exchange_, {}).lock()) exchange->abandon();
  }
  void set_authorization(std::string /*value*/) override {}  // the bundled stores have no users

 private:
  struct Request {
    std::string method, target, body;
    Responder respond;
  };

  Machine& machine_;
  Rng& rng_;
  std::weak_ptr<Exchange> exchange_;
};

}  // namespace

std::unique_ptr<HttpTransport> connect_client(Machine& machine, Rng& rng) {
  return std::make_unique<ClientLink>(machine, rng);
}

}  // namespace assay::sim
