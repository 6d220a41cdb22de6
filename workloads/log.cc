// log: half of the clients append unique records to a few logs. The others follow the logs from
// their own offsets, and now and then read an older part again. In the end each node's reader reads
// every log from its beginning.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/demand.h"
#include "checkers/history/message_calls.h"
#include "workloads/actors.h"
#include "workloads/gen/combinators.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"

namespace assay {
namespace {

constexpr int64_t kLogs = 3;  // unless --keys says otherwise

struct LogState {
  Symbol key;
  int64_t records = 0;       // that were sent
  int64_t highest_ack = -1;  // offset
};

Op poll_from(const LogState& log, int64_t offset) {
  return {.f = f::log_poll, .key = log.key, .value = offset};
}

// Where to go on after a poll. It never goes back, whatever the store answers.
int64_t offset_after(const Op& poll, int64_t from) {
  if (poll.type != OpType::kOk || !is_list_of_records(poll.value)) return from;
  for (const Value& pair : poll.value.as_array())
    from = std::max(from, std::min(pair.as_array()[0].as_int(), INT64_MAX - 1) + 1);
  return from;
}

class LogWriter final : public Actor {
 public:
  LogWriter(std::vector<LogState>& logs, Rng rng) : logs_(logs), rng_(rng) {}

  Turn turn(Nanos now) override {
    log_ = &logs_[rng_.below(logs_.size())];
    return {{.f = f::log_append, .key = log_->key, .value = ++log_->records}, now};
  }
  void done(const Op& completion, Nanos) override {
    if (completion.type == OpType::kOk && completion.value.is_int())
      log_->highest_ack = std::max(log_->highest_ack, completion.value.as_int());
  }

 private:
  std::vector<LogState>& logs_;
  Rng rng_;
  LogState* log_ = nullptr;
};

class LogFollower final : public Actor {
 public:
  LogFollower(const std::vector<LogState>& logs, Rng rng)
      : logs_(logs), rng_(rng), next_(logs.size()) {}

  Turn turn(Nanos now) override {
    constexpr int64_t kRecent = 100;  // a fault threatens these most
    log_ = rng_.below(logs_.size());
    int64_t from = next_[log_];
    if (rng_.chance(1, 20))
      from -= rng_.between(0, rng_.chance(1, 2) ? from : std::min(from, kRecent));
    return {poll_from(logs_[log_], from), now};
  }
  void done(const Op& completion, Nanos) override {
    next_[log_] = offset_after(completion, next_[log_]);
  }

 private:
  const std::vector<LogState>& logs_;
  Rng rng_;
  std::vector<int64_t> next_;  // by log
  size_t log_ = 0;
};

// Reads each log until a poll past the last acknowledged record is empty. It takes the logs in
// turn, so that one that is stuck hides nothing of the others, and gives up without progress.
class FinalLogReader final : public Generator {
 public:
  // All readers share `progress`: when any of them last got further.
  FinalLogReader(const std::vector<LogState>& logs, const WorkloadOptions& options, Nanos& progress)
      : audit_timeout_(options.audit_timeout), progress_(progress) {
    if (options.replicas != Replicas::kCurrent) timeout_ = audit_timeout_;
    for (const LogState& log : logs) left_.push_back({&log});
  }

  Next next(const Context& context) override {
    if (progress_ == kNever) progress_ = context.now;
    if (!context.workers->is_free(context.begin)) return Next::pending();
    if (left_.empty() || context.now >= progress_ + timeout_) return Next::done();
    if (context.now < resume_) return Next::pending(resume_);
    Op poll = poll_from(*left_.front().log, left_.front().next);
    poll.process = context.workers->process(context.begin);
    poll.time = context.now;
    return Next::ready(std::move(poll), context.begin);
  }
  void taken(const Context&, const Next&) override { is_polling_ = true; }

  void update(const Context& context, Worker, const Op& done) override {
    constexpr int kRedirectsMax = 10;
    if (!std::exchange(is_polling_, false)) return;
    Place place = left_.front();
    left_.erase(left_.begin());
    const int64_t before = std::exchange(place.next, offset_after(done, place.next));
    if (done.type != OpType::kOk) timeout_ = audit_timeout_;
    if (place.next > before) {
      progress_ = context.now;
    } else if (done.type == OpType::kOk && place.next > place.log->highest_ack) {
      progress_ = context.now;
      return;
    } else {
      resume_ = context.now + milliseconds(100);
    }
    left_.push_back(place);
    redirects_ = demand::was_redirected(done) ? redirects_ + 1 : 0;
    if (redirects_ == kRedirectsMax) left_.clear();
  }

 private:
  struct Place {
    const LogState* log;
    int64_t next = 0;
  };

  std::vector<Place> left_;
  const Nanos audit_timeout_;
  Nanos& progress_;
  Nanos timeout_ = kFinalReadsSpan;  // a current node that answers needs no more time
  Nanos resume_;
  bool is_polling_ = false;
  int redirects_ = 0;  // in a row
};

class LogRun final : public WorkloadRun {
 public:
  explicit LogRun(const WorkloadOptions& options) : options_(options) {
    for (int64_t i = 1; i <= (options.keys > 0 ? options.keys : kLogs); ++i)
      logs_.push_back({Symbol(fmt::format("log{}", i))});
    load_ = actors([this](int place) { return actor_at(place); }, 0);
  }

  Gen load() override { return gen::on_workers(0, options_.concurrency, gen::borrow(*load_)); }
  Gen final_reads() override {
    const int readers = std::min(options_.concurrency, static_cast<int>(options_.nodes.size()));
    return gen::on_workers(0, readers, gen::each_worker([this](Worker) {
                             return std::make_unique<FinalLogReader>(logs_, options_,
                                                                     final_progress_);
                           }));
  }
  std::vector<Symbol> ops() const override { return {f::log_append, f::log_poll}; }
  bool guarded() const override { return false; }

 private:
  std::unique_ptr<Actor> actor_at(int place) {
    const Rng rng = options_.rng.stream(fmt::format("log/{}", place));
    if (place % options_.group_size < readers_of_group(options_.group_size))
      return std::make_unique<LogFollower>(logs_, rng);
    return std::make_unique<LogWriter>(logs_, rng);
  }

  const WorkloadOptions options_;
  std::vector<LogState> logs_;
  Gen load_;
  Nanos final_progress_ = kNever;
};

class LogWorkload final : public Workload {
 public:
  std::string_view name() const override { return "log"; }
  std::string_view summary() const override {
    return "append records to logs, and poll them from offsets";
  }
  std::vector<Symbol> ops() const override { return {f::log_append, f::log_poll}; }
  std::vector<std::string> invariants() const override { return {"log"}; }
  Value header() const override { return Value::object({}); }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    if (auto fit = check_fixed_keys(options); !fit) return fit.error();
    return std::unique_ptr<WorkloadRun>(std::make_unique<LogRun>(options));
  }
};

}  // namespace

const Workload& log_workload() {
  static const LogWorkload workload;
  return workload;
}

}  // namespace assay
