#include "checkers/leased_reads.h"

#include <algorithm>
#include <map>

#include "checkers/anomalies.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/facts.h"
#include "checkers/history/claimed.h"
#include "checkers/history/op_classes.h"
#include "checkers/planted/planted_errors.h"

namespace assay {
namespace {

Op failure_of(const Operation& read) {
  Op line = complete(read.invocation(), OpType::kFail, {.cls = Symbol("unavailable")});
  line.index = read.return_index();
  line.time = read.return_time();
  return line;
}

// A read that began before the fault can still be placed there, so only later ones are left out.
PlantedError reads_without_lease(const History& history) {
  const Nanos aftermath = lease_aftermath(timing_of(history.header()).election_timeout_min);
  const std::vector<FaultInterval> faults = fault_intervals(history);
  PlantedError failures;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    const auto covers_it = [&](const FaultInterval& fault) {
      return voids_leases(fault.effect) && fault.asked <= op.invoke_time() &&
             op.invoke_time() - aftermath <= fault.healed_at;
    };
    const bool reads = op_class::looks_up(op) || op.f() == f::list || op.f() == f::api_read;
    if (reads && op.type() == OpType::kOk && phase_of(op) != "final" &&
        std::ranges::any_of(faults, covers_it))
      failures.lines.emplace(op.return_position(), failure_of(op));
  }
  return failures;
}

bool has_unwritten_value(const Verdict& verdict) {
  return std::ranges::count(verdict.anomalies, anomaly_variant::kUnwrittenValue,
                            &Anomaly::variant) > 0 ||
         std::ranges::any_of(verdict.children, has_unwritten_value);
}

}  // namespace

bool voids_leases(FaultEffect effect) {
  using enum FaultEffect;
  return effect == kPause || effect == kThreadStall || effect == kCpu || effect == kClock;
}

Nanos lease_aftermath(Nanos election_timeout) { return std::max(seconds(2), election_timeout * 2); }

Verdict excuse_leased_reads(const History& history, const Checker& checker, const Budget& budget,
                            Verdict verdict) {
  static constexpr ClaimReader<"leased_reads"> kLeasedReads;
  if (verdict.safety != Safety::kInvalid || !kLeasedReads(history.header().raw) ||
      has_unwritten_value(verdict))
    return verdict;
  const PlantedError failures = reads_without_lease(history);
  if (failures.lines.empty()) return verdict;
  const Result<History> rest = with_error(history, failures);
  if (!rest) return verdict;
  Verdict again = checker.check(*rest, budget);
  if (again.safety != Safety::kInvalid)
    again.facts.emplace_back(
        fact::kNotClaimed,
        "fresh reads while a process is paused or a clock is wrong: " + verdict.worst()->reason);
  return again;
}

}  // namespace assay
