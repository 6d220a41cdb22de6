// The clock of a node jumps and drifts, then is right again: for all who trust the time of others,
// or lease something for a while by their own. Only the store's processes see it.
#include "nemesis/faults/clock.h"

#include "checkers/claims/claims.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

using Settings = std::map<std::string, std::string>;

constexpr Nanos kJumpMax = seconds(10L * 365 * 86'400);

// "30s", "-30s".
FaultSettings read_clock(SettingsReader& settings) {
  const std::string jump = settings.text("jump");
  const bool back = jump.starts_with("-");
  const auto given = parse_duration(std::string_view(jump).substr(back ? 1 : 0));
  if (!given || *given > kJumpMax) settings.expected("jump", "a duration such as 30s or -30s");
  const Nanos span = given ? *given : Nanos{};
  const int64_t gain = settings.number("drift", -500, 1'000);
  settings.one_of("method", {"claimed", "auto", "libfaketime", "hook"});
  if (span < seconds(1) && gain == 0) settings.expected("jump", "at least 1s, or a nonzero drift");
  return {{"jump_ms", (back ? "-" : "") + std::to_string(to_ms(span))}, {"gain_permille", std::to_string(gain)}};
}

class ClockNemesis : public NodeFaultNemesis {
 public:
  ClockNemesis()
      : NodeFaultNemesis({
            .kind = "clock",
            .traits = {.effect = FaultEffect::kClock, .degrades = true},
            .summary = "makes the store's clock jump and drift, then resets it",
            .needs = "a target that claims to tolerate a wrong clock, or --set clock.method=auto",
            .deck = {"one", "minority", "majority", "leader"},
            .options = {{"jump", "30s", "size of the clock jump; negative (-30s) jumps back"},
                        {"drift", "0", "milliseconds gained per second; negative loses time"},
                        {"method", "claimed", "how the clock is changed: as claimed, or auto, libfaketime or hook"}},
            .read = read_clock,
        }) {}
  std::vector<Settings> variants(const FaultSite&) const override { return {{{"jump", "-30s"}}}; }
  Settings trial_settings(const Settings& given) const override {
    return given.contains("method") ? Settings{*given.find("method")} : Settings();
  }
  std::vector<NodeFault> prepared(const Settings& settings, const Claims& target) const override {
    return {{.kind = "clock", .settings = {{"by", std::string(choice_name(clock_method(target, settings)))}}}};
  }
};

}  // namespace

ClockSkew clock_method(const Claims& claims, FaultSettings options) {
  return claim_type::Choice<ClockSkew>::parse(options["method"]).value_or(claims.clock);
}

const Nemesis& clock_nemesis() {
  static const ClockNemesis nemesis;
  return nemesis;
}

}  // namespace assay
