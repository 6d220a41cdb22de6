#include "results/assessment/guarantee.h"

#include "checkers/clauses.h"
#include "checkers/history/formatting.h"
#include "results/report/markup.h"

namespace assay {

const std::vector<GuaranteeInfo>& all_guarantees() {
  static const std::vector<GuaranteeInfo> guarantees = [] {
    std::vector<GuaranteeInfo> all;
    for (const Clause& clause : all_clauses())
      all.push_back({static_cast<Guarantee>(all.size()), clause.id, clause_name(clause.id),
                     clause.title, clause.passage});
    ASSAY_CHECK(all.back().guarantee == Guarantee::kIsolation, "%zu clauses", all.size());
    all.back().name = "isolation";
    all.push_back({Guarantee::kWeakerReads, "reads", "reads", "Reads have the claimed consistency",
                   "A read returns only values that were written, and with sequential reads no "
                   "client sees the store go back. With read-after-write, it sees every write that "
                   "was acknowledged before it began."});
    all.push_back({Guarantee::kAvailability, "availability", "availability",
                   "The store serves requests while a majority is healthy",
                   "After a fault, operations succeed again within the allowed recovery time."});
    all.push_back({Guarantee::kNoCrashes, "crashes", "no crashes", "No node crashes",
                   "No node exits unexpectedly, panics or reports corrupt data."});
    all.push_back({Guarantee::kLog, "log", "log", "Logs keep each record once and in order",
                   "All readers of a log see the same records at the same offsets, without gaps, "
                   "and every acknowledged record is among them."});
    all.push_back({Guarantee::kQueue, "queue", "queue", "Queues deliver as claimed",
                   "A queue delivers only what was enqueued: each message at least once or at most "
                   "once, and in order if it claims that."});
    all.push_back(
        {Guarantee::kWorkload, "workload", "workload",
         "The store's own operations behave as specified",
         "Histories of a workload that the description lists pass its model or invariant."});
    return all;
  }();
  return guarantees;
}

const GuaranteeInfo& info_of(Guarantee guarantee) {
  return all_guarantees()[static_cast<size_t>(guarantee)];
}

std::string workload_check(std::string_view name) { return fmt::format("workload/{}", name); }

std::string row_id(Guarantee guarantee, std::string_view level) {
  return guarantee == Guarantee::kWorkload ? workload_check(level)
                                           : std::string(info_of(guarantee).id);
}

std::optional<Guarantee> parse_guarantee(std::string_view id) {
  if (id.starts_with(workload_check(""))) return Guarantee::kWorkload;
  for (const GuaranteeInfo& info : all_guarantees())
    if (info.id == id) return info.guarantee;
  return std::nullopt;
}

std::string guarantee_label(Guarantee guarantee, std::string_view level) {
  const GuaranteeInfo& info = info_of(guarantee);
  std::string label = report::capitalised(info.name);
  if (guarantee <= Guarantee::kTokenIndependence) label += fmt::format(" ({})", info.id);
  return level.empty() ? label : fmt::format("{}: {}", label, level);
}

}  // namespace assay
