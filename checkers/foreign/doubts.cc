#include "checkers/foreign/doubts.h"

#include <algorithm>
#include <chrono>

#include "checkers/base/formatting.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/program/workload_program.h"
#include "checkers/witness/facts.h"

namespace assay {

// A wrong reading may be far harder to decide than the right one, or make the model throw.
TriedReading try_reading(const Result<History>& history, Budget budget,
                         const std::vector<std::string>& checkers) {
  if (!history) return {.ran_out = history.error().over_memory_limit};
  const auto program = budget.program != nullptr ? budget.program->another() : nullptr;
  const auto end =
      std::chrono::steady_clock::now() + std::chrono::milliseconds(10'000 + history->size());
  budget.program = program.get();
  budget.explains = false;
  budget.on_phase = [](CheckPhase) {};
  budget.exhausted = [end, exhausted = budget.exhausted] {
    return exhausted() || std::chrono::steady_clock::now() > end;
  };
  // A single answer could outlast the budget.
  if (program) program->give_up_when(budget.exhausted);
  const auto verdict = check_history(*history, checkers, budget);
  if (!verdict || (program && program->failure())) return {.ran_out = budget.exhausted()};
  return {verdict->safety, verdict->worst()->witness.value_or(Witness{}).operations,
          verdict->safety == Safety::kUnknown};
}

// All words at once, because two reads may contradict each other while each fits alone.
std::optional<Doubt> doubt_about(const SecondMeaning& meaning, const CheckAgain& check_again) {
  if (meaning.entries.empty()) return std::nullopt;
  const std::string entries = fmt::to_string(fmt::join(meaning.entries, ","));
  const auto check = [check_again, entries] {
    TriedReading tried = check_again({entries});
    // The file may only lack entries for the field's other words.
    tried.ran_out |= tried.safety == Safety::kUnknown;
    return tried;
  };
  return Doubt{fmt::format("--map {:.400?}", entries),
               fmt::format("--map {:.400?}{}", fmt::to_string(fmt::join(meaning.ruled_out_by, ",")),
                           meaning.entries.size() > 1 ? " (choose for each answer)" : ""),
               check};
}

Result<void> settle(const std::vector<Doubt>& doubts, Verdict& verdict) {
  const bool is_invalid = verdict.safety == Safety::kInvalid;
  for (const Doubt& doubt : doubts) {
    const TriedReading other = doubt.check();
    const bool agrees = (other.safety == Safety::kInvalid) == is_invalid;
    if (agrees && is_invalid && doubt.is_likely)
      verdict.facts.emplace_back(fact::kConvention,
                                 fmt::format("this witness assumes {}; with {} the history is "
                                             "invalid too, but may have another",
                                             doubt.present_option, doubt.option));
    if (!other.ran_out && (agrees || other.safety == Safety::kUnknown)) continue;
    return input_error(fmt::format(
        "expected {} or {}, found a history that is {} with the first and {} with the second",
        doubt.option, doubt.present_option,
        other.ran_out ? "undecided within the limits"
        : is_invalid  ? "valid"
                      : "not valid",
        is_invalid ? "not valid" : "valid"));
  }
  return {};
}

bool is_named_like_key(Symbol field) {
  constexpr std::string_view kNames[] = {"k", "name", "object", "path", "register"};
  const std::string name = plain_word(field.text());
  return name.find("key") != std::string::npos || std::ranges::count(kNames, name) > 0;
}

bool is_named_like_participant(Symbol field) {
  constexpr std::string_view kWords[] = {"addr",   "client", "conn",    "endpoint", "host",
                                         "leader", "member", "node",    "peer",     "replica",
                                         "server", "thread", "session", "worker"};
  return mentions(field, kWords);
}

}  // namespace assay
