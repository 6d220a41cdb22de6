#include "checkers/timeline/backoff.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "checkers/timeline/voters.h"

namespace assay {

std::vector<FaultInterval> backoffs_after(const Op& completion) {
  constexpr Nanos kBackoffMax = seconds(120);  // Linux's TCP_RTO_MAX
  std::vector<FaultInterval> backoffs;
  const Value& links = completion.value["backoff"];
  if (!links.is_array()) return backoffs;
  for (const Value& link : links.as_array()) {
    if (!link.is_array() || link.as_array().size() != 3) continue;
    const Value::Array& parts = link.as_array();
    if (!parts[0].is_string() || !parts[1].is_string() || !parts[2].is_int()) continue;
    FaultInterval& cut = backoffs.emplace_back();
    cut.kind = "backoff";
    cut.cut.emplace_back(parts[0].as_symbol(), parts[1].as_symbol());
    cut.installed = cut.bit = cut.healed = cut.completed = true;
    cut.asked = cut.begin = completion.time;
    cut.end = cut.healed_at =
        completion.time + std::clamp(Nanos{parts[2].as_int()}, Nanos{}, kBackoffMax);
  }
  return backoffs;
}

std::vector<FaultInterval> with_backoffs(const History& history,
                                         std::vector<FaultInterval> faults) {
  for (const NemesisOp& op : history.nemesis())
    for (FaultInterval& backoff : backoffs_after(op.completion))
      faults.push_back(std::move(backoff));
  VoterLog(history, faults).annotate(faults);
  return faults;
}

}  // namespace assay
