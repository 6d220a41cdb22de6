// What code outside nemesis/ may know about a kind of fault. Ask for these traits instead of
// comparing a fault's name.
//
// Each nemesis declares its traits (Nemesis::traits), and a history's header records them under
// "fault_traits", because checkers read only the history. All functions are thread-safe.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/history/fault_effect.h"

namespace assay {

struct HistoryHeader;
class Value;

// What a store must claim about its data before a suite injects the fault.
enum class DurabilityNeeded : uint8_t {
  kNone,
  kProcess,  // it keeps its data across a crash
  kSync,     // it syncs a write before it acknowledges it
};

// What a victim may log as it stops under the fault, without that being a violation.
enum class MayStop : uint8_t {
  kNever,
  kWithPanic,
  kWithCorruption,  // a report of corrupt data, or a panic
};

// What a store declares about one of its actions. No value means that it does not say.
struct ActionTraits {
  std::optional<bool> once = std::nullopt;    // it works once in a cluster's life
  std::optional<bool> online = std::nullopt;  // the store keeps serving meanwhile
  bool rebuilds = false;                      // it discards its node's copy of the data

  friend bool operator==(const ActionTraits&, const ActionTraits&) = default;
};

struct FaultTraits {
  FaultEffect effect = FaultEffect::kOther;
  DurabilityNeeded durability = DurabilityNeeded::kNone;
  MayStop may_stop = MayStop::kNever;
  bool degrades = false;  // can leave a leader sending heartbeats but unable to work
  bool silent = false;    // clients need not notice it
  bool flaps = false;     // its victims keep restarting while it lasts
  // Of what an operator does to a healthy store: it does not last, and a node that exits has
  // crashed.
  std::optional<ActionTraits> action = std::nullopt;

  bool runs_once() const { return action && action->once == true; }
  bool is_online() const { return action && action->online == true; }
  bool rebuilds() const { return action && action->rebuilds; }
  bool changes_members() const { return effect == FaultEffect::kMembership; }
  bool destroys_a_copy() const {
    return changes_members() || rebuilds() || effect == FaultEffect::kCorruption;
  }
  // An operator does it, and the store takes part in its start.
  bool is_procedure() const {
    return action || changes_members() || effect == FaultEffect::kUpgrade ||
           effect == FaultEffect::kRestart;
  }
  // The rest say what it does to its victims for as long as it lasts.
  bool is_erratic() const {  // nobody knows whether they run, or can be started
    return flaps || may_stop != MayStop::kNever || effect == FaultEffect::kMemory;
  }
  bool crashes() const {
    return !is_erratic() && (effect == FaultEffect::kCrash || effect == FaultEffect::kPowerLoss);
  }
  bool stops() const {
    return crashes() ||
           (!is_erratic() && !action && (is_procedure() || effect == FaultEffect::kPause));
  }
  bool cuts_off() const { return effect == FaultEffect::kPartition; }
  bool leaves_behind() const { return stops() || cuts_off(); }
  bool fails_calls() const {
    return effect == FaultEffect::kDiskError || effect == FaultEffect::kDiskFull;
  }
  bool only_slows() const {
    using enum FaultEffect;
    return effect == kDelay || effect == kDiskDelay || effect == kMessages ||
           effect == kThreadStall;
  }

  friend bool operator==(const FaultTraits&, const FaultTraits&) = default;
};

// The traits of a kind of fault in a history. Without a record in the header, they are those of
// the released fault of that name. A custom fault without a record has custom_traits(kOther), even
// under a built-in name, and any other kind has the defaults.
FaultTraits traits_of(const HistoryHeader& header, std::string_view kind);

// The traits of a custom fault that declares only its effect.
FaultTraits custom_traits(FaultEffect effect);

// Whether descriptions were never allowed to give this name to a custom fault.
bool is_reserved_fault_name(std::string_view kind);

// The form in headers and descriptions. Absent members follow from "effect", as in custom_traits().
// An unknown value, which a later release may have written, counts as absent.
Value traits_to_value(const FaultTraits& traits);
FaultTraits traits_from_value(const Value& value);
ActionTraits action_traits_from_value(const Value& value);

}  // namespace assay
