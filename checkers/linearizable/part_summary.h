// What the checkers of registers and of other models say alike about the parts of a history that
// they searched. A result has `events`, `unknown` and the search's `found`.
#pragma once

#include <algorithm>

#include "checkers/checker.h"
#include "checkers/witness/facts.h"

namespace assay::linearizable {

template <typename Group, typename PartResult>
void count_parts(const History& history, const std::vector<Group>& groups,
                 const std::vector<PartResult>& results, Verdict& verdict) {
  int64_t outcomes[4] = {}, events = 0, unknown = 0;
  for (size_t id = 0; id < history.size(); ++id) ++outcomes[static_cast<int>(history[id].type())];
  decltype(results[0].found.counters) counters;
  for (const PartResult& result : results) {
    events += static_cast<int64_t>(result.events);
    unknown += static_cast<int64_t>(result.unknown);
    counters.add(result.found.counters);
  }
  size_t largest = 0;
  for (const Group& group : groups) largest = std::max(largest, group.ids.size());
  verdict.counts = {{"keys", groups.size()},
                    {"operations", history.size()},
                    {"ok", outcomes[static_cast<int>(OpType::kOk)]},
                    {"fail", outcomes[static_cast<int>(OpType::kFail)]},
                    {"info", outcomes[static_cast<int>(OpType::kInfo)]},
                    {"largest key", largest},
                    {"events", events},
                    {"events searched", counters.events},
                    {"configurations", counters.nodes},
                    {"configurations at once", counters.layer_max},
                    {"unknown writes", unknown}};
}

// A part whose search ran out of time or memory. `where` names it in a sentence, and
// `operation_of` turns the number of an operation in `events` into the history's.
Verdict undecided_part(std::string name, const std::string& where, size_t operations,
                       const auto& result, const std::vector<uint32_t>& events,
                       const auto& operation_of) {
  Verdict verdict{.name = std::move(name), .safety = Safety::kUnknown};
  const size_t event = std::min<size_t>(result.found.event, events.empty() ? 0 : events.size() - 1);
  const bool memory = result.found.out_of_memory;
  verdict.reason = std::string("not decided within the ") +
                   (memory ? "memory limit: " : "time budget: ") + std::to_string(event) + " of " +
                   std::to_string(events.size()) + " events" + where + " linearized";
  if (!events.empty()) {
    const Operation at = operation_of(events[event] / 2);
    verdict.reason += ", up to index " +
                      std::to_string(events[event] & 1 ? at.return_index() : at.invoke_index());
  }
  verdict.counts = {{"operations", operations},
                    {"events", events.size()},
                    {"event reached", event},
                    {"unknown writes", result.unknown}};
  verdict.facts.emplace_back(fact::kMissing, verdict.reason);
  verdict.facts.emplace_back(fact::kRemedy,
                             memory ? "more memory: `--memory 16G`" : "more time: `--budget 600s`");
  return verdict;
}

inline Verdict without_witness(const Verdict& verdict) {
  return {.name = verdict.name,
          .safety = Safety::kInvalid,
          .reason = "the history is not linearizable"};
}

}  // namespace assay::linearizable
