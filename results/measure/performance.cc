#include "results/measure/performance.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/cluster/demand.h"
#include "checkers/cluster/resource_growth.h"
#include "checkers/history/fill_records.h"
#include "results/measure/restart_times.h"
#include "results/measure/write_effects.h"
#include "results/report/markup.h"

namespace assay {
namespace {

class PerformanceMeter {
 public:
  explicit PerformanceMeter(const History& history) : history_(history) {}

  Performance measure() {
    const Value& header = history_.header().raw;
    const int64_t rate = header["spec"].int_or("rate", 0);
    out_.saturated = rate <= 0;
    out_.rate = rate;
    if (rate > 0 && !header.bool_or("open_loop", false)) skip_interval_ = seconds(1) / rate;
    find_load();
    if (out_.end <= out_.begin) return out_;
    count_requests();
    sum_usage();
    out_.write_gaps = measure_write_gaps(history_, out_.end);
    out_.lost_writes = count_lost_writes(history_);
    out_.staleness = measure_staleness(history_);
    measure_restarts(history_, out_);
    out_.filled_keys = fill_size(history_).value_or(FillSize{}).keys;
    return std::move(out_);
  }

  std::string missed_rate() {
    const Value& spec = history_.header().raw["spec"];
    const int64_t rate = spec.int_or("rate", 0);
    if (rate <= 0 || spec.int_or("idle_rate", 0) > 0 || !spec["script"].is_null()) return "";
    find_load();
    const double time = to_seconds(out_.healthy_time);
    double sent = 0;
    for (size_t id = 0;
         id < history_.size() && history_[id].invoke_time() < out_.begin + out_.healthy_time; ++id)
      sent += history_[id].invoke_time() >= out_.begin && !is_probe(history_[id]);
    if (time < 0.5 || time * rate < 100 || sent >= 0.8 * time * rate) return "";
    return fmt::format("{}/s of the requested {}/s{}",
                       report::grouped(static_cast<int64_t>(sent / time)), report::grouped(rate),
                       out_.faults.empty() ? "" : ", before the first fault");
  }

 private:
  void find_load() {
    out_.end = history_.end_time();
    for (const PhaseChange& change : phase_changes(history_)) {
      if (change.phase == "load") out_.begin = change.begin;
      if (change.phase != "load") out_.end = std::min(out_.end, change.begin);
    }
    for (const auto& [line, position] : history_.observations()) {
      if (line.f.text() == kWarmLine) {
        out_.begin = line.time;
        usage_begin_ = kNever;
      }
      if (line.f == f::usage && line.value["node"].is_null())
        usage_begin_ = std::min(usage_begin_, line.time);
    }
    out_.faults = fault_intervals(history_);
    std::erase_if(out_.faults, [](const FaultInterval& fault) { return !fault.installed; });
    Nanos healthy_end = out_.end;
    for (const FaultInterval& fault : out_.faults) healthy_end = std::min(healthy_end, fault.asked);
    out_.healthy_time = healthy_end - out_.begin;
  }

  void count_requests() {
    out_.timeline_step = std::max(milliseconds(100), (out_.end - out_.begin) / 200);
    out_.timeline.resize((out_.end - out_.begin) / out_.timeline_step);
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      if (op.invoke_time() < out_.begin || op.invoke_time() >= out_.end || op.f() == f::watch)
        continue;
      answered_ += demand::was_decided(op) && op.invoke_time() >= usage_begin_;
      if (!is_probe(op)) classify(op);
    }
  }

  void classify(const Operation& op) {
    const Nanos due = op.scheduled().count < 0 ? op.invoke_time() : op.scheduled();
    const Nanos done = std::min(op.return_time(), out_.end);
    const auto step = static_cast<size_t>((done - out_.begin) / out_.timeline_step);
    if (demand::was_decided(op) && step < out_.timeline.size())
      out_.timeline[step] += 1 / to_seconds(out_.timeline_step);
    if (done <= out_.begin + out_.healthy_time) {
      count(op, due, done, demand::is_write(op) ? out_.writes : out_.reads);
      return count(op, due, done, out_.healthy);
    }
    std::vector<std::string_view> kinds;
    for (const FaultInterval& fault : out_.faults) {
      if (done < fault.asked || due > fault.healed_at || std::ranges::count(kinds, fault.kind) > 0)
        continue;
      kinds.emplace_back(fault.kind);
      count(op, due, done, out_.by_fault[fault.kind]);
    }
    if (!kinds.empty()) count(op, due, done, out_.under_faults);
  }

  void count(const Operation& op, Nanos due, Nanos done, RequestStats& stats) const {
    const bool answered = demand::was_decided(op);
    const std::string_view cls = op.error_class().text();
    ++(answered ? stats.answered : cls == "not-leader" ? stats.redirected : stats.errors);
    if (!answered && op.type() == OpType::kFail && cls != "timeout") return;
    stats.latency.add(done - due);
    if (skip_interval_ == Nanos{}) return;
    // Coordinated omission: gen::stagger skipped the requests that fell due while this one waited
    // for a client, except for one millisecond's worth. They would have waited just as it did.
    const int64_t skipped = (op.invoke_time() - due - milliseconds(1)) / skip_interval_;
    const int64_t stride = std::max<int64_t>(1, skipped / 1000);
    for (int64_t i = stride; i <= skipped; i += stride)
      stats.latency.add(done - due - skip_interval_ * i, stride);
  }

  void sum_usage() {
    std::map<std::string_view, Value> previous;  // by node
    std::vector<const Op*> driver;
    std::set<std::string_view> listed;
    Nanos servers;
    for (const Observation& line : history_.observations()) {
      if (line.op.f != f::usage) continue;
      const Value& sample = line.op.value;
      if (sample["node"].is_null()) {
        if (line.op.time >= usage_begin_) driver.push_back(&line.op);
        continue;
      }
      out_.memory_bytes = std::max(out_.memory_bytes.value_or(0), sample.int_or("memory", 0));
      if (sample["disk"].is_int() && listed.insert(sample.text_or("node", "")).second)
        out_.disk_bytes = std::max(out_.disk_bytes.value_or(0), sample["disk"].as_int());
      if (line.op.time < usage_begin_) continue;
      const Value before = std::exchange(previous[sample.text_or("node", "")], sample);
      if (before.is_null()) continue;
      const int64_t base = before["pid"] == sample["pid"] ? before.int_or("cpu", 0) : 0;
      servers += Nanos{std::max<int64_t>(0, sample.int_or("cpu", 0) - base)};
    }
    if (servers > Nanos{} && answered_ > 0) out_.cpu_per_op = to_seconds(servers) / answered_;
    if (driver.empty() || driver.back()->time <= driver.front()->time) return;
    const double span = to_seconds(driver.back()->time - driver.front()->time);
    const auto cores = [&](const char* name) {
      return to_seconds(
                 {driver.back()->value.int_or(name, 0) - driver.front()->value.int_or(name, 0)}) /
             span;
    };
    out_.cpu = CpuLoad{cores("driver"), cores("clients"), to_seconds(servers) / span,
                       driver.back()->value.int_or("cores", 0)};
    out_.cpu->others = busy_share(driver.front()->time, driver.back()->time) *
                           static_cast<double>(out_.cpu->shared_cores) -
                       out_.cpu->driver - out_.cpu->client_programs - out_.cpu->servers;
  }

  double busy_share(Nanos from, Nanos to) const {
    double busy = 0, samples = 0;
    for (const auto& [line, position] : history_.observations()) {
      if (line.f != f::host || line.time < from || line.time > to) continue;
      busy += static_cast<double>(100 - line.value.int_or("idle_percent", 100)) / 100;
      ++samples;
    }
    return busy / std::max(samples, 1.0);
  }

  const History& history_;
  Performance out_;
  Nanos skip_interval_;   // between requests; 0 if none were skipped
  Nanos usage_begin_;     // the first sample after a warm-up
  int64_t answered_ = 0;  // since then, including probes
};

}  // namespace

void RequestStats::merge(const RequestStats& other) {
  latency.merge(other.latency);
  answered += other.answered;
  errors += other.errors;
  redirected += other.redirected;
}

std::string missed_rate(const History& history) { return PerformanceMeter(history).missed_rate(); }

Performance measure_performance(const History& history) {
  Performance performance = PerformanceMeter(history).measure();
  if (const auto lines = measured_growth(history))
    performance.growing_resources = std::ssize(*lines);
  return performance;
}

}  // namespace assay
