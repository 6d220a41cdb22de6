// The violations that the checkers of logs and queues report.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/witness/findings.h"

namespace assay {

// Values of Anomaly::variant.
namespace message_variant {
inline constexpr std::string_view kLost = "lost";
inline constexpr std::string_view kDuplicate = "duplicate";
inline constexpr std::string_view kReordered = "reordered";
inline constexpr std::string_view kAborted = "aborted";
inline constexpr std::string_view kUnwritten = "unwritten";
inline constexpr std::string_view kOffsetReused = "offset-reused";
inline constexpr std::string_view kDivergence = "divergence";
inline constexpr std::string_view kSkipped = "skipped";
inline constexpr std::string_view kStale = "stale";
}  // namespace message_variant

inline constexpr uint32_t kNoOperation = UINT32_MAX;

// `operations` may hold kNoOperation and repeats. The witness gets a line for each of the others.
Finding message_finding(const History& history, std::string_view variant, std::string anomaly,
                        std::string headline, std::vector<uint32_t> operations);

// The violations of one log or queue: the first of each variant, so that a known failure hides no
// other kind.
class MessageFindings {
 public:
  bool has(std::string_view variant) const;
  void add(Finding finding);
  // Gives each a witness in `verdict`, which is the one that `findings` fills.
  void report(const History& history, Symbol key, Findings& findings, Verdict& verdict) &&;

 private:
  std::vector<Finding> found_;
};

// Calls `conclude` to say what is undecided or blocked. A violation would outrank that in `verdict`
// itself, so it then goes to a child.
void conclude_beside_violations(Verdict& verdict, const std::function<void(Verdict&)>& conclude);

// A message as a sentence shows it.
std::string message_text(const Value& message);

}  // namespace assay
