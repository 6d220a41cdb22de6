#include "harness/run/repeated_read.h"

#include "checkers/cluster/requests.h"

namespace assay {
namespace {

constexpr Nanos kProgramStartMax = seconds(30);

class Repeater : public std::enable_shared_from_this<Repeater> {
 public:
  Repeater(Loop& loop, RepeatedRead request, std::function<void(bool)> done)
      : loop_(loop), left_(std::move(request)), done_(std::move(done)) {}

  void next() {
    ++step_;
    if (left_.served == 0 || left_.failed == 0) {
      client_.reset();
      return done_(left_.served == 0);
    }
    loop_.at(loop_.now() + (client_ ? left_.timeout : kProgramStartMax),
             [self = shared_from_this(), step = step_] {
               if (self->step_ == step) self->fail();
             });
    client_ ? send() : open();
  }

 private:
  void open() {
    left_.open([weak = weak_from_this(), step = step_](Result<std::unique_ptr<Client>> opened) {
      const auto self = weak.lock();
      if (!self || self->step_ != step) return;
      if (!opened) return self->fail();
      self->client_ = std::move(*opened);
      self->next();
    });
  }

  // The answer is taken later, because a client must not end inside its own callback.
  void send() {
    client_->invoke(left_.read, [weak = weak_from_this(), step = step_](const Op& answer) {
      if (const auto self = weak.lock())
        self->loop_.post([=] {
          if (self->step_ == step) self->take(answer);
        });
    });
  }

  void take(const Op& answer) {
    if (answer.type == OpType::kInfo) return fail();
    const bool has_failed = client_request(answer, {}, {}).outcome == RequestOutcome::kFailed;
    --(has_failed ? left_.failed : left_.served);
    next();
  }

  void fail() {
    client_.reset();
    --left_.failed;
    next();
  }

  Loop& loop_;
  RepeatedRead left_;
  const std::function<void(bool)> done_;
  std::unique_ptr<Client> client_;
  int step_ = 0;  // what belongs to an earlier one is late
};

}  // namespace

void repeat_read(Loop& loop, RepeatedRead request, std::function<void(bool is_served)> done) {
  std::make_shared<Repeater>(loop, std::move(request), std::move(done))->next();
}

}  // namespace assay
