// A node runs short of memory: what its processes take from now on, pages of their files included,
// is limited; the kernel kills who needs more. A daemon that was killed is started at the end.
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

constexpr int64_t kKib = 1 << 10, kMib = 1 << 20;

FaultSettings read_memory(SettingsReader& settings) {
  std::string text = settings.text("limit");
  const bool mib = text.ends_with("MiB"), kib = text.ends_with("KiB");
  std::optional<int64_t> given;
  if (mib || kib) given = parse_integer(text.substr(0, text.size() - 3), 1, 1 << 20);
  const int64_t bytes = given.value_or(0) * (mib ? kMib : kKib);
  if (bytes < 64 * kKib) settings.expected("limit", "a size such as 4MiB, at least 64KiB");
  return {{"limit_bytes", std::to_string(bytes)}};
}

}  // namespace

const Nemesis& memory_limit_nemesis() {
  static const NodeFaultNemesis nemesis({
      .kind = "memory-limit",
      .traits = {.effect = FaultEffect::kMemory,
                 .durability = DurabilityNeeded::kProcess,
                 .degrades = true},
      .summary = "limits the store's memory and restarts it if it is OOM-killed",
      .needs = "control groups with memory (root)",
      .deck = {"one", "minority", "leader"},
      .options = {{"limit", "64KiB", "limit on memory allocated after the fault starts, "
                                     "including page cache"}},
      .ends_daemon = true,
      .read = read_memory,
  });
  return nemesis;
}

}  // namespace assay
