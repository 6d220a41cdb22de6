#include "workloads/record_mix.h"

#include <algorithm>
#include <bit>

#include "checkers/base/formatting.h"
#include "workloads/final_operations.h"
#include "workloads/gen/combinators.h"

namespace assay {
namespace record_mix {
namespace {

constexpr int64_t kUsualRecords = 1000, kRecordsMax = 1'000'000;

// Rank r, from 1, has the weight 1/r: every octave is as likely, and is thinned towards its end.
int64_t zipfian(int64_t count, Rng& rng) {
  const auto last = static_cast<uint64_t>(count);
  while (true) {
    const uint64_t octave = uint64_t{1} << rng.below(std::bit_width(last));
    const uint64_t rank = octave + rng.below(octave);
    if (rank <= last && rng.chance(octave, rank)) return static_cast<int64_t>(rank) - 1;
  }
}

Symbol record_key(int64_t record) { return Symbol(fmt::format("r{}", record)); }

// Writes each record until that succeeds, or nothing has for a while.
class Preload final : public Generator {
 public:
  Preload(const WorkloadOptions& options, int64_t records, int64_t& next_value)
      : timeout_(options.audit_timeout),
        next_value_(next_value),
        rests_until_(options.concurrency) {
    while (records > 0) left_.push_back(record_key(--records));
  }

  Next next(const Context& context) override {
    if (give_up_ == kNever) give_up_ = context.now + timeout_;
    if (context.now >= give_up_ || (left_.empty() && context.all_free())) return Next::done();
    for (Worker worker = context.begin; worker < context.end && !left_.empty(); ++worker) {
      if (!context.workers->is_free(worker) || context.now < rests_until_[worker]) continue;
      Op op{.f = f::write, .key = left_.back(), .value = next_value_};
      op.process = context.workers->process(worker);
      op.time = context.now;
      return Next::ready(std::move(op), worker);
    }
    return Next::pending(context.now + kRest);
  }

  void taken(const Context&, const Next&) override {
    left_.pop_back();
    ++next_value_;
  }

  void update(const Context& context, Worker worker, const Op& done) override {
    if (done.type == OpType::kOk) return void(give_up_ = context.now + timeout_);
    left_.push_back(done.key);
    rests_until_[worker] = context.now + kRest;
  }

 private:
  static constexpr Nanos kRest = milliseconds(500);

  const Nanos timeout_;
  int64_t& next_value_;
  std::vector<Symbol> left_;
  std::vector<Nanos> rests_until_;  // by worker
  Nanos give_up_ = kNever;
};

class Run final : public WorkloadRun {
 public:
  Run(WorkloadOptions options, RecordMix mix) : options_(std::move(options)), mix_(mix) {}

  Gen preload() override { return std::make_unique<Preload>(options_, records_, next_value_); }
  Gen load() override {
    return gen::on_workers(0, options_.concurrency,
                           gen::each([this](const Context&, Worker) { return draw(); }));
  }
  Gen final_reads() override {
    const auto reads = [records = records_] {
      std::vector<Op> all;
      while (std::ssize(all) < records)
        all.push_back({.f = f::read, .key = record_key(std::ssize(all))});
      return all;
    };
    return final_operations(options_, reads, kFinalKeysMax);
  }
  std::vector<Symbol> ops() const override { return {f::read, f::write}; }
  bool guarded() const override { return false; }
  std::string shape() const override {
    return fmt::format("{}% reads, {} over {} keys", mix_.read_percent,
                       mix_.distribution == KeyDistribution::kZipfian ? "zipfian" : "uniform",
                       records_);
  }

 private:
  Op draw() {
    const Symbol key =
        record_key(mix_.distribution == KeyDistribution::kZipfian ? zipfian(records_, rng_)
                                                                  : rng_.between(0, records_ - 1));
    if (rng_.chance(mix_.read_percent, 100)) return {.f = f::read, .key = key};
    return {.f = f::write, .key = key, .value = next_value_++};
  }

  const WorkloadOptions options_;
  const RecordMix mix_;
  const int64_t records_ = options_.keys > 0 ? options_.keys : kUsualRecords;
  Rng rng_ = options_.rng;
  int64_t next_value_ = 1;
};

}  // namespace
}  // namespace record_mix

Result<std::unique_ptr<WorkloadRun>> start_record_mix(const WorkloadOptions& options,
                                                      RecordMix mix) {
  if (options.keys > record_mix::kRecordsMax)
    return input_error(fmt::format("--keys: expected at most {} with a distribution, found {}",
                                   record_mix::kRecordsMax, options.keys));
  return std::unique_ptr<WorkloadRun>(std::make_unique<record_mix::Run>(options, mix));
}

}  // namespace assay
