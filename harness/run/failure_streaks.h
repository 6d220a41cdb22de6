// For how long each node has been failing each kind of request. It only tells a run when to ask the
// checkers, which know whether answers were owed.
#pragma once

#include <algorithm>
#include <map>

#include "checkers/cluster/requests.h"

namespace assay {

class FailureStreaks {
 public:
  void add(const Op& completion) {
    const ClientRequest request = client_request(completion, {}, completion.time);
    // Any node's answer makes up for a redirect.
    const Service own{request.node, request.kind}, anywhere{{}, request.kind};
    if (request.outcome != RequestOutcome::kFailed) streaks_.erase(own);
    if (request.outcome == RequestOutcome::kServed) return void(streaks_.erase(anywhere));
    const Service& service = request.outcome == RequestOutcome::kFailed ? own : anywhere;
    streaks_.try_emplace(service, request.end, request.end).first->second.second = request.end;
  }

  Nanos longest() const {
    Nanos longest;
    for (const auto& [service, span] : streaks_)
      longest = std::max(longest, span.second - span.first);
    return longest;
  }

 private:
  using Service = std::pair<Symbol, Symbol>;  // a node and a kind

  std::map<Service, std::pair<Nanos, Nanos>> streaks_;  // the first and the last failure
};

}  // namespace assay
