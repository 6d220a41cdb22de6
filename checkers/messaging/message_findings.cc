#include "checkers/messaging/message_findings.h"

#include <algorithm>

#include "checkers/history/formatting.h"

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

}  // namespace assay
