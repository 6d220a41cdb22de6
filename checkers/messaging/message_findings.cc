#include "checkers/messaging/message_findings.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

std::string line_of(const Operation& op) {
  std::string line = fmt::format("{}: {}", who(op), op.f().text());
  if (!op.argument().is_null()) line += " " + message_text(op.argument());
  line += fmt::format(" was {}", to_string(op.type()));
  if (op.type() == OpType::kOk && op.result() != op.argument())
    line += " and returned " + message_text(op.result());
  if (!op.error_class().empty()) line += fmt::format(" ({})", op.error_class().text());
  return fmt::format("{}, {}", line, when(op));
}

}  // namespace

std::string message_text(const Value& message) {
  constexpr size_t kShownMax = 90;
  const std::string json = message.to_json();
  return json.size() <= kShownMax ? json : fmt::format("{:.{}}...", json, kShownMax);
}

Finding message_finding(const History& history, std::string_view variant, std::string anomaly,
                        std::string headline, std::vector<uint32_t> operations) {
  std::erase(operations, kNoOperation);
  std::ranges::sort(operations);
  operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
  Finding finding{.anomaly = std::move(anomaly), .headline = std::move(headline)};
  for (const uint32_t id : operations) finding.more.push_back(line_of(history[id]));
  finding.operations = std::move(operations);
  finding.assumes_failures = variant == message_variant::kAborted;
  finding.variant = variant;
  return finding;
}

bool MessageFindings::has(std::string_view variant) const {
  return std::ranges::count(found_, variant, &Finding::variant) > 0;
}

void MessageFindings::add(Finding finding) {
  if (!has(finding.variant)) found_.push_back(std::move(finding));
}

void MessageFindings::report(const History& history, Symbol key, Findings& findings,
                             Verdict& verdict) && {
  if (found_.empty()) return;
  findings.add(key, std::move(found_.front()));
  for (size_t i = 1; i < found_.size(); ++i) {
    if (findings.size() > kKeysExplained) {
      findings.add_unlisted(key, found_[i]);
      continue;
    }
    // Through its own Findings, so that the key is counted once.
    Findings(history, verdict, verdict.name).add(key, found_[i]);
    verdict.children.back().name += fmt::format(" ({})", found_[i].variant);
  }
}

void conclude_beside_violations(Verdict& verdict, const std::function<void(Verdict&)>& conclude) {
  if (verdict.safety == Safety::kValid) return conclude(verdict);
  if (verdict.safety != Safety::kInvalid) return;
  Verdict rest{.name = "other messages"};
  conclude(rest);
  if (rest.word() == Word::kVacuous) rest.safety = Safety::kUnknown;
  if (rest.word() != Word::kValid) verdict.add(std::move(rest));
}

}  // namespace assay
