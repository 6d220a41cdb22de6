#include "results/files/trigger.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {

std::string Trigger::text() const {
  constexpr const char* kOutcomes[] = {"leaves zeros in", "tears", "loses changes of"};
  if (item.kind == ItemKind::kOperation) return "the operation " + item.name;
  if (item.kind == ItemKind::kRole) return "the preset " + item.name;
  std::string words = item.name + (on_leader ? " on the leader" : "");
  if (!files.empty())
    words += fmt::format(" that {} {}", kOutcomes[static_cast<size_t>(outcome)], files);
  return words;
}

std::string triggers_text(const Triggers& triggers) {
  std::vector<std::string> texts(triggers.size());
  std::ranges::transform(triggers, texts.begin(), &Trigger::text);
  return fmt::to_string(fmt::join(texts, " or "));
}

void add_new_triggers(const Triggers& more, Triggers& triggers) {
  for (const Trigger& one : more)
    if (std::ranges::count(triggers, one) == 0) triggers.push_back(one);
}

std::vector<FaultEffect> effects_within(FaultEffect effect) {
  using enum FaultEffect;
  switch (effect) {
    case kPowerLoss:
      return {kPowerLoss, kCrash, kRestart};
    case kCrash:
    case kCorruption:
    case kMemory:
      return {kCrash, kRestart};
    case kDiskError:
      return {kDiskError, kRestart};
    case kDiskFull:
    case kUpgrade:
    case kRestart:
      return {kRestart};
    case kPartition:
    case kPause:
      return {effect};
    default:
      return {};
  }
}

std::string_view required_fault_name(FaultEffect fault) {
  return fault == FaultEffect::kCrash ? "kill" : to_string(fault);
}

ItemId standard_fault(FaultEffect effect) {
  return item::fault(required_fault_name(effect), effect, false);
}

bool names_fault(const Trigger& trigger, std::string_view kind, FaultEffect effect) {
  const auto is_it = [&](FaultEffect one) { return standard_fault(one).name == trigger.item.name; };
  return trigger.is_fault() &&
         (trigger.item.name == kind || std::ranges::any_of(effects_within(effect), is_it));
}

void fields(JsonFields& f, Trigger& x) {
  using enum FieldPresence;
  const auto named = [&](const char* member, ItemKind kind) {
    f.through(
        kSparse, member, [&] { return x.item.kind == kind ? x.item.name : ""; },
        [&](std::string name) {
          x.item = {kind, std::move(name)};
        });
  };
  named("fault", ItemKind::kFault);
  named("action", ItemKind::kAction);
  named("operation", ItemKind::kOperation);
  named("preset", ItemKind::kRole);
  f.through(
      kSparse, "victim", [&] { return std::string(x.on_leader ? "leader" : ""); },
      [&](const std::string& victim) { x.on_leader = victim == "leader"; });
  f(kSparse, "files", x.files);
  if (f.wants(!x.files.empty()))
    f(kSparse, "outcome", x.outcome, "", named_form<FileHarm>(kFileHarmNames));
}

}  // namespace assay
