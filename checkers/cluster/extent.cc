#include "checkers/cluster/extent.h"

#include <algorithm>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/cluster/soak.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/rules.h"
#include "checkers/witness/words.h"

namespace assay {

void ClusterExtent::merge(const ClusterExtent& other) {
  const int64_t all_restores = restores + other.restores;
  for (const auto& [name, member] : kExtentMembers)
    this->*member = std::max(this->*member, other.*member);
  restores = all_restores;
}

std::string ClusterExtent::text() const {
  std::vector<std::string> sizes;
  const auto add = [&](int64_t bytes, std::string_view what) {
    const double megabytes = static_cast<double>(bytes) / 1e6;
    if (bytes > 0)
      sizes.push_back(fmt::format("{}{:.1f} MB {}", megabytes < 0.1 ? "under " : "",
                                  std::max(megabytes, 0.1), what));
  };
  add(fill_bytes, "preloaded");
  add(disk_bytes, "on one node's disk");
  return fmt::format("{} old, with {}{}", format_duration(seconds(age_ms / 1000)),
                     grouped(keys) + " keys",
                     sizes.empty() ? "" : fmt::format(" ({})", fmt::join(sizes, ", ")));
}

void count_extent(const History& history, Verdict& stats) {
  if (!names_workload(history.header())) return;
  std::unordered_set<Symbol> keys{Symbol()};
  for (size_t id = 0; id < history.size(); ++id)
    if (history[id].type() == OpType::kOk) keys.insert(history[id].key());
  const FillSize fill = fill_size(history).value_or(FillSize{});
  // What follows the last operation may be another cluster: a restored one.
  const SoakRecord soak = soak_record(history.header()).value_or(SoakRecord{});
  const Nanos age = soak.age - soak.born + history[history.size() - 1].invoke_time();
  ClusterExtent extent{
      .age_ms = to_ms(age),
      .keys = std::ssize(keys) - 1 + fill.keys,
      .fill_bytes = fill.bytes,
      .restores = std::ranges::count(copy_checks(history), CopyKind::kRestore, &CopyCheck::kind)};
  for (const UsageSample& sample : usage_samples(history))
    extent.disk_bytes = std::max(extent.disk_bytes, sample.amounts[kDiskUse]);
  for (const auto& [name, member] : kExtentMembers)
    if (extent.*member > 0) stats.counts.emplace_back(name, extent.*member);
}

ClusterExtent extent_in(const Verdict& run) {
  ClusterExtent extent;
  if (const Verdict* stats = run.find("stats"))
    for (const auto& [counted_as, count] : stats->counts)
      for (const auto& [name, member] : kExtentMembers)
        if (counted_as == name) extent.*member = count;
  return extent;
}

}  // namespace assay
