#include "results/assessment/incident_caveats.h"

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

// 0 unless it is high. A few errors come from connections that a fault broke.
double high_error_rate(const Incidents& incidents) {
  constexpr int64_t kErrorsMin = 30;
  constexpr double kRateMin = 0.25;
  if (incidents.errors < kErrorsMin || incidents.requests < incidents.errors) return 0;
  const double rate =
      static_cast<double>(incidents.errors) / static_cast<double>(incidents.requests);
  return rate >= kRateMin ? rate : 0;
}

}  // namespace

std::string worst_error_rate(std::span<const RunEvidence> runs) {
  double worst = 0;
  std::string text;
  for (const RunEvidence& run : runs) {
    const double rate = high_error_rate(run.incidents);
    if (rate <= worst || run.control_for || !run.counts() || run.purpose.beyond_claims) continue;
    worst = rate;
    text = fmt::format("{:.0f}% of the requests failed after the last heal in the test case {}",
                       100 * rate, run.name);
  }
  return text;
}

std::string incident_caveats(std::span<const RunEvidence> runs) {
  Incidents total;
  for (const RunEvidence& run : runs) {
    if (run.control_for) continue;
    total.client_failures += run.incidents.client_failures;
    for (const auto& [fault, count] : run.incidents.exits) total.exits[fault] += count;
  }
  std::string text = worst_error_rate(runs);
  if (!text.empty()) text.insert(0, "; ");
  if (total.client_failures > 0)
    text += "; the client crashed or broke the protocol, which ended " +
            counted(total.client_failures, "operation", "operations");
  for (const auto& [fault, count] : total.exits)
    text += fmt::format("; {} during {}", counted(count, "server exit", "server exits"), fault);
  return text;
}

}  // namespace assay
