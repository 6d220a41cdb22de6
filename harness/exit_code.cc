#include "harness/exit_code.h"

#include <algorithm>
#include <iterator>

#include "checkers/judging/fact_table.h"

namespace assay {

ExitCode exit_code(Word word) { return exit_code(status_of(word)); }

ExitCode exit_code(Status status) {
  switch (status) {
    case Status::kValid:
    case Status::kNotClaimed:
      return kExitValid;
    case Status::kInvalid:
      return kExitInvalid;
    case Status::kUnknown:
      return kExitUnknown;
    case Status::kBlocked:
      return kExitBlocked;
    case Status::kNotTested:
    case Status::kNotRun:
    case Status::kVacuous:
      return kExitVacuous;
    case Status::kFailed:
      break;
  }
  return kExitHarness;
}

ExitCode exit_code(const Error& error) {
  return error.fault == Fault::kInput ? kExitBadInput : kExitHarness;
}

ExitCode expected_exit_code(const Verdict& verdict,
                            const std::vector<std::pair<std::string, std::string>>& expect,
                            std::string* mismatch) {
  const ExitCode plain = exit_code(verdict.word());
  if (expect.empty() || plain == kExitUnknown || plain == kExitVacuous) return plain;
  for (const auto& [path, word] : expect) {
    const Verdict* part = path.empty() ? &verdict : verdict.find(path);
    const std::string_view seen = part ? to_string(part->word()) : "absent";
    if (seen == word) continue;
    *mismatch =
        "expected " + word + (path.empty() ? "" : " of " + path) + ", got " + std::string(seen);
    return kExitUnexpected;
  }
  return kExitValid;
}

ExitCode with_unchecked_facts(ExitCode code, const Verdict& verdict) {
  const auto is_gap = [](const Unchecked& facts) { return facts.kind != FactKind::kSoak; };
  return code == kExitValid && std::ranges::any_of(unchecked_in(verdict), is_gap) ? kExitVacuous : code;
}

ExitCode with_requirements(ExitCode code, bool met) {
  const bool outranked = code == kExitValid || code == kExitUnknown || code == kExitVacuous;
  return !met && outranked ? kExitUnexpected : code;
}

static constexpr ExitCode kWorstFirst[] = {kExitBadInput, kExitInvalid,     kExitUnexpected,
                                           kExitHarness,  kExitInterrupted, kExitBlocked,
                                           kExitUnknown,  kExitVacuous,     kExitValid};

ExitCode worse(ExitCode a, ExitCode b) {
  return *std::find_if(std::begin(kWorstFirst), std::end(kWorstFirst),
                       [&](ExitCode code) { return code == a || code == b; });
}

std::string_view word_of(ExitCode code) {
  switch (code) {
    case kExitUnexpected:
      return "unexpected";
    case kExitInterrupted:
      return "interrupted";
    case kExitBadInput:
      return "bad-input";
    case kExitHarness:
      return "failed";
    case kExitInvalid:
      return "invalid";
    case kExitUnknown:
      return "unknown";
    case kExitBlocked:
      return "blocked";
    case kExitVacuous:
      return "vacuous";
    case kExitValid:
      return "valid";
  }
  return "failed";
}

}  // namespace assay
