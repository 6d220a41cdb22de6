// Single threads of the store stop at the entry of a function or beside a lock, while the others
// run. That widens the windows of races. The agent chooses the places (stall_policy.h).
#include "checkers/claims/claims.h"
#include "checkers/history/spaces.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

FaultSettings read_stall_settings(SettingsReader& settings) {
  constexpr size_t kPatternBytesMax = 32'768;
  const Nanos shortest = settings.duration("min", seconds(600)),
              longest = settings.duration("max", seconds(600));
  if (shortest < milliseconds(1)) settings.expected("min", "at least 1ms");
  if (longest < shortest) settings.expected("max", "at least thread-stall.min (set both)");
  if (settings.text("at").size() > kPatternBytesMax) settings.expected("at", "at most 32 KiB");
  return {{"min_ns", std::to_string(shortest.count)},
          {"max_ns", std::to_string(longest.count)},
          {"seed", ""}};
}

class ThreadStallNemesis final : public NodeFaultNemesis {
 public:
  ThreadStallNemesis()
      : NodeFaultNemesis({
            .kind = "thread-stall",
            .traits = custom_traits(FaultEffect::kThreadStall),
            .summary = "stalls single threads at function entries and locks, in rare code first",
            .needs = "ptrace, and a native x86-64 program with function names",
            .deck = {"all", "leader", "one"},
            .options = {{"at", "",
                         "stall only in these functions: names joined by |, with * for any text"},
                        {"min", "5ms", "the shortest stall"},
                        {"max", "500ms", "the longest stall"}},
            .read = read_stall_settings,
        }) {}

  std::string_view space() const override { return kStallSpace; }
  // Long enough for another fault to strike during the stall.
  std::vector<FaultSettings> variants(const FaultSite&) const override {
    return {{{"min", "100ms"}, {"max", "500ms"}}};
  }
  std::vector<NodeFault> prepared(const FaultSettings& settings,
                                  const Claims& target) const override {
    return {{.kind = std::string(kind()),
             .settings = {{"files", target.code_patterns()},
                          {"at", read_settings(settings).text("at")}}}};
  }
};

}  // namespace

const Nemesis& thread_stall_nemesis() {
  static const ThreadStallNemesis nemesis;
  return nemesis;
}

}  // namespace assay
