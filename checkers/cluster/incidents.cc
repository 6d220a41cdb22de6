#include "checkers/cluster/incidents.h"

#include <algorithm>
#include <tuple>

#include "checkers/cluster/count_names.h"
#include "checkers/cluster/requests.h"

namespace assay {

void count_errors(const History& history, std::span<const ClientRequest> requests, Nanos last_heal,
                  Verdict& checker) {
  Incidents seen;
  std::map<std::tuple<Symbol, Symbol, int>, Nanos> first_served;
  for (size_t id = 0; id < requests.size(); ++id) {
    const ClientRequest& one = requests[id];
    if (is_client_failure(history[id])) {
      ++seen.client_failures;
      continue;
    }
    if (one.begin < last_heal || one.audit || one.outcome == RequestOutcome::kRedirected) continue;
    Nanos& first = first_served.try_emplace({one.node, one.kind, one.shard}, kNever).first->second;
    const bool failed = one.outcome == RequestOutcome::kFailed;
    seen.requests += one.begin >= first;
    seen.errors += one.begin >= first && failed;
    if (!failed && !one.declined) first = std::min(first, one.end);
  }
  if (seen.errors > 0) {
    checker.counts.emplace_back(count_name::kRequestsAfterRecovery, seen.requests);
    checker.counts.emplace_back(count_name::kErrorsAfterRecovery, seen.errors);
  }
  if (seen.client_failures > 0)
    checker.counts.emplace_back(count_name::kClientFailures, seen.client_failures);
}

void count_allowed_exits(const History& history, Verdict& checker) {
  std::map<std::string_view, int64_t> exits;
  for (const Observation& line : history.observations())
    if (line.op.f == f::exit && line.op.value["allowed_by"].is_string())
      ++exits[line.op.value["allowed_by"].as_text()];
  for (const auto& [fault, count] : exits)
    checker.counts.emplace_back(std::string(count_name::kExitsDuring).append(fault), count);
}

Incidents incidents_in(const Verdict& run) {
  Incidents seen;
  for (const Verdict& checker : run.children) {
    for (const auto& [name, count] : checker.counts) {
      if (name == count_name::kRequestsAfterRecovery) seen.requests = count;
      if (name == count_name::kErrorsAfterRecovery) seen.errors = count;
      if (name == count_name::kClientFailures) seen.client_failures = count;
      if (name.starts_with(count_name::kExitsDuring))
        seen.exits[name.substr(count_name::kExitsDuring.size())] = count;
      if (!name.starts_with(count_name::kFailedCallsOf)) continue;
      for (const auto& [fact, text] : checker.facts)
        if (fact == name)
          seen.failed_actions[name.substr(count_name::kFailedCallsOf.size())] = {count, text};
    }
  }
  return seen;
}

}  // namespace assay
