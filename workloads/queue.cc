// queue: clients enqueue unique messages, dequeue them and acknowledge most. They enqueue a little
// more than they take, so that faults meet a backlog. In the end all clients drain the queue.
#include <algorithm>
#include <vector>

#include "checkers/base/formatting.h"
#include "checkers/history/message_calls.h"
#include "workloads/actors.h"
#include "workloads/gen/combinators.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"

namespace assay {
namespace {

constexpr size_t kBacklog = 500;
constexpr Nanos kDrainPause = milliseconds(200);  // of a client that got nothing

struct QueueState {
  enum class Stage : uint8_t { kSent, kOutstanding, kConsumed };

  Symbol key;
  std::vector<Stage> messages;  // message n is at n - 1
  size_t outstanding = 0;       // known to be enqueued, and not consumed
  // Of the drain:
  Nanos taken_at;      // when a dequeue last took a message, or may have
  Nanos empty_at{-1};  // when the last dequeue that found nothing was due
  Nanos progress_at;

  int64_t next_message() {
    messages.push_back(Stage::kSent);
    return std::ssize(messages);
  }
  // False if the message got that far before, or was never sent.
  bool advance(const Value& message, Stage to) {
    if (!message.is_int() || message.as_int() < 1 || message.as_int() > std::ssize(messages))
      return false;
    Stage& stage = messages[message.as_int() - 1];
    if (stage >= to) return false;
    if (stage == Stage::kOutstanding) --outstanding;
    if (to == Stage::kOutstanding) ++outstanding;
    stage = to;
    return true;
  }
};

enum class QueuePhase : uint8_t { kLoad, kDrain };

class QueueClient final : public Actor {
 public:
  QueueClient(std::vector<QueueState>& queues, Delivery delivery, QueuePhase phase, Rng rng)
      : queues_(queues), delivery_(delivery), phase_(phase), rng_(rng) {}

  Turn turn(Nanos now) override {
    due_ = std::max(now, resume_);
    if (!held_.is_null()) {
      op_ = {.f = f::ack, .key = queue_->key, .value = std::exchange(held_, {})};
      return {op_, due_};
    }
    queue_ = &queues_[rng_.below(queues_.size())];
    op_ = {.f = f::dequeue, .key = queue_->key};
    if (phase_ == QueuePhase::kLoad && rng_.chance(queue_->outstanding < kBacklog ? 6 : 4, 10))
      op_ = {.f = f::enqueue, .key = queue_->key, .value = queue_->next_message()};
    return {op_, due_};
  }

  void done(const Op& completion, Nanos now) override {
    const bool ok = completion.type == OpType::kOk;
    if (op_.f == f::enqueue) {
      if (ok) queue_->advance(op_.value, QueueState::Stage::kOutstanding);
    } else if (op_.f == f::ack) {
      if (completion.type != OpType::kFail) consume(op_.value, now);
    } else if (ok && !completion.value.is_null()) {
      take(completion.value, now);
    } else {
      if (ok) queue_->empty_at = std::max(queue_->empty_at, due_);
      if (completion.type == OpType::kInfo) queue_->taken_at = now;
      if (phase_ == QueuePhase::kDrain) resume_ = now + kDrainPause;
    }
  }

  // It most likely succeeded, and then the drain must wait for it.
  void missed(Nanos now) override {
    done(complete(op_, op_.f == f::enqueue ? OpType::kOk : OpType::kInfo), now);
  }
  bool between() const override { return held_.is_null(); }

 private:
  void take(const Value& message, Nanos now) {
    queue_->taken_at = now;
    if (delivery_ == Delivery::kAtMostOnce) return consume(message, now);
    queue_->advance(message, QueueState::Stage::kOutstanding);  // its enqueue may have timed out
    if (phase_ == QueuePhase::kDrain || !rng_.chance(1, 20)) held_ = message;
  }
  void consume(const Value& message, Nanos now) {
    if (queue_->advance(message, QueueState::Stage::kConsumed)) queue_->progress_at = now;
  }

  std::vector<QueueState>& queues_;
  const Delivery delivery_;
  const QueuePhase phase_;
  Rng rng_;
  QueueState* queue_ = nullptr;  // of op_
  Op op_;
  Value held_;  // to be acknowledged next
  Nanos due_, resume_;
};

class QueueRun final : public WorkloadRun {
 public:
  explicit QueueRun(const WorkloadOptions& options) : options_(options) {
    for (int64_t i = 1; i <= std::max<int64_t>(options.keys, 1); ++i)
      queues_.push_back({Symbol(fmt::format("queue{}", i))});
    load_ = actors(clients(QueuePhase::kLoad), 0);
  }

  Gen load() override { return gen::on_workers(0, options_.concurrency, gen::borrow(*load_)); }

  // Every client takes part, because its dequeue releases the message that its session holds.
  Gen final_reads() override {
    const auto is_over = [this, began = kNever](Nanos now) mutable {
      if (began == kNever) began = now;
      return std::ranges::all_of(
          queues_, [&](const QueueState& queue) { return is_drained(queue, began, now); });
    };
    return gen::on_workers(0, options_.concurrency,
                           actors_until(is_over, clients(QueuePhase::kDrain)));
  }

  std::vector<Symbol> ops() const override {
    if (options_.queue.delivery == Delivery::kAtMostOnce) return {f::enqueue, f::dequeue};
    return {f::enqueue, f::dequeue, f::ack};
  }
  bool guarded() const override { return false; }

 private:
  MakeActor clients(QueuePhase phase) {
    return [this, phase](int place) {
      return std::make_unique<QueueClient>(queues_, options_.queue.delivery, phase,
                                           options_.rng.stream(fmt::format("queue/{}", place)));
    };
  }

  // The checker calls a message lost only if the queue is empty after the redelivery time.
  bool is_drained(const QueueState& queue, Nanos began, Nanos now) const {
    const bool awaits = options_.queue.delivery == Delivery::kAtLeastOnce && queue.outstanding > 0;
    const Nanos redelivery = options_.queue.redelivery_time;
    // Even with none outstanding: nobody is told of the enqueues that end after the load.
    const Nanos quiet_from = std::max(began, queue.taken_at) + (awaits ? redelivery : Nanos{});
    return queue.empty_at >= quiet_from + kDrainPause ||
           now >= std::max(began, queue.progress_at) + redelivery * 2 + kFinalReadsSpan;
  }

  const WorkloadOptions options_;
  std::vector<QueueState> queues_;
  Gen load_;
};

class QueueWorkload final : public Workload {
 public:
  std::string_view name() const override { return "queue"; }
  std::string_view summary() const override {
    return "enqueue, dequeue and acknowledge messages, then drain the queue";
  }
  std::vector<Symbol> ops() const override { return {f::enqueue, f::dequeue, f::ack}; }
  std::vector<std::string> invariants() const override { return {"queue"}; }
  Value header() const override { return Value::object({}); }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    if (auto fit = check_fixed_keys(options); !fit) return fit.error();
    return std::unique_ptr<WorkloadRun>(std::make_unique<QueueRun>(options));
  }
};

}  // namespace

const Workload& queue_workload() {
  static const QueueWorkload workload;
  return workload;
}

}  // namespace assay
