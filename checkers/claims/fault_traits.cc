#include "checkers/claims/fault_traits.h"

#include <algorithm>
#include <array>

#include "checkers/claims/action_names.h"
#include "checkers/claims/claim_types.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

struct ReleasedFault {
  std::string_view kind;
  FaultTraits traits;
};

// Frozen: the faults of the releases whose histories record no traits. A new fault needs no row.
constexpr auto kReleasedFaults = [] {
  using enum FaultEffect;
  constexpr auto kProcess = DurabilityNeeded::kProcess;
  constexpr auto kSync = DurabilityNeeded::kSync;
  constexpr auto kPanic = MayStop::kWithPanic;
  return std::to_array<ReleasedFault>({
      {"partition", {.effect = kPartition}},
      {"pause", {.effect = kPause}},
      {"kill", {.effect = kCrash, .durability = kProcess}},
      {"delay", {.effect = kDelay}},
      {"loss", {.effect = kPacketLoss}},
      {"rate", {.effect = kPacketLoss}},
      {"reset", {.effect = kConnectionReset}},
      {"disconnect", {.effect = kConnectionReset}},
      {"stall", {.effect = kDelay}},
      {"power-loss", {.effect = kPowerLoss, .durability = kSync}},
      {"disk-error",
       {.effect = kDiskError, .durability = kProcess, .may_stop = kPanic, .degrades = true}},
      {"disk-full",
       {.effect = kDiskFull, .durability = kProcess, .may_stop = kPanic, .degrades = true}},
      {"disk-delay", {.effect = kDiskDelay, .durability = kSync, .degrades = true, .silent = true}},
      {"freeze", {.effect = kPause}},
      {"crash-loop", {.effect = kCrash, .durability = kProcess, .flaps = true}},
      {"starve", {.effect = kCpu, .degrades = true}},
      {"memory-limit", {.effect = kMemory, .durability = kProcess, .degrades = true}},
      {"clock", {.effect = kClock, .degrades = true}},
      {"membership", {.effect = kMembership}},
      {"upgrade", {.effect = kUpgrade, .durability = kProcess}},
      {"messages", {.effect = kMessages}},
      {"corruption",
       {.effect = kCorruption, .durability = kProcess, .may_stop = MayStop::kWithCorruption}},
  });
}();

// In the order of the enumerators.
using TraitNames = std::array<std::string_view, 3>;
constexpr TraitNames kMayStopNames = {"never", "panic", "corruption"};

template <typename Enum>
Enum trait_named(const TraitNames& names, std::string_view name, Enum fallback) {
  const auto* found = std::find(names.begin(), names.end(), name);
  return found == names.end() ? fallback : static_cast<Enum>(found - names.begin());
}

}  // namespace

FaultTraits traits_of(const HistoryHeader& header, std::string_view kind) {
  if (const Value& recorded = header.raw["fault_traits"][kind]; recorded.is_object())
    return traits_from_value(recorded);
  if (is_own_fault(header, kind)) return custom_traits(FaultEffect::kOther);
  for (const ReleasedFault& fault : kReleasedFaults)
    if (fault.kind == kind) return fault.traits;
  return {};
}

FaultTraits custom_traits(FaultEffect effect) {
  // A store that hands its work over before it exits need not disturb any client.
  if (effect == FaultEffect::kThreadStall)
    return {.effect = effect, .degrades = true, .silent = true};
  if (effect == FaultEffect::kRestart)
    return {.effect = effect, .durability = DurabilityNeeded::kProcess, .silent = true};
  for (const ReleasedFault& fault : kReleasedFaults)
    if (fault.traits.effect == effect) return fault.traits;
  return {.effect = effect, .may_stop = MayStop::kWithPanic};  // it may have broken anything
}

bool is_reserved_fault_name(std::string_view kind) {
  return kind == "none" || kind == "partition" || kind == "pause" || kind == "kill" ||
         kind == "delay" || kind == "power-loss";
}

bool is_reserved_action_name(std::string_view kind) {
  constexpr std::string_view kOthers[] = {"none", "all", "crash-point", "power-loss-point",
                                          "restart"};
  return std::ranges::count(kOthers, kind) > 0 ||
         std::ranges::count(kReleasedFaults, kind, &ReleasedFault::kind) > 0;
}

Value traits_to_value(const FaultTraits& traits) {
  Value::Object members(
      {{Symbol("effect"), Value(to_string(traits.effect))},
       {Symbol("needs_durable"), Value(choice_name(traits.durability))},
       {Symbol("may_stop"), Value(kMayStopNames[static_cast<size_t>(traits.may_stop)])},
       {Symbol("degrades"), Value(traits.degrades)},
       {Symbol("silent"), Value(traits.silent)},
       {Symbol("flaps"), Value(traits.flaps)}});
  if (const auto& action = traits.action) {
    Value::Object stated{{Symbol("rebuilds"), action->rebuilds}};
    if (action->once.has_value()) stated.emplace_back(Symbol("once"), traits.runs_once());
    if (action->online.has_value()) stated.emplace_back(Symbol("online"), traits.is_online());
    members.emplace_back(Symbol("action"), Value::object(std::move(stated)));
  }
  return Value::object(std::move(members));
}

ActionTraits action_traits_from_value(const Value& value) {
  return {claim_type::Flag::parse(value["once"]), claim_type::Flag::parse(value["online"]),
          value.bool_or("rebuilds", false)};
}

FaultTraits traits_from_value(const Value& value) {
  FaultTraits traits =
      custom_traits(parse_fault_effect(value.text_or("effect", "")).value_or(FaultEffect::kOther));
  traits.durability =
      claim_type::Choice<Durability>::parse(value["needs_durable"]).value_or(traits.durability);
  traits.may_stop = trait_named(kMayStopNames, value.text_or("may_stop", ""), traits.may_stop);
  traits.degrades = value.bool_or("degrades", traits.degrades);
  traits.silent = value.bool_or("silent", traits.silent);
  traits.flaps = value.bool_or("flaps", traits.flaps);
  if (value["action"].is_object()) traits.action = action_traits_from_value(value["action"]);
  return traits;
}

}  // namespace assay
