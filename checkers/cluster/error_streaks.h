// Nodes that serve some requests after the last heal, and fail most. A run keeps these to know when
// to stop waiting, and the checker builds them again from the history.
#pragma once

#include <algorithm>
#include <map>
#include <utility>

#include "checkers/cluster/requests.h"
#include "checkers/events/key_events.h"

namespace assay {

// It lasts until the successes and redirects have caught up with the recent failures.
struct ErrorStreak {
  static constexpr int kSuspectLead = 3, kLeadMax = 20;

  int lead = 0;  // of the failures
  int requests = 0, errors = 0;
  Nanos begin, end;

  bool is_suspect() const { return lead >= kSuspectLead && errors < requests; }
  bool is_certain() const { return lead >= kLeadMax / 2 && errors < requests; }
};

class ErrorStreaks {
 public:
  using Service = std::pair<std::string_view, std::string_view>;  // a node, and a class of requests

  // Other kinds, such as the renewal of a lease, may fail for a good reason.
  static std::vector<std::string_view> classes_of(const ClientRequest& request) {
    if (request.kind == f::watch) return {};
    std::vector<std::string_view> classes{request.writes ? "writing" : "reading"};
    if (has_key_events(request.kind)) classes.push_back(request.kind.text());
    return classes;
  }

  void add(const ClientRequest& request) {
    const bool failed = request.outcome == RequestOutcome::kFailed;
    for (const std::string_view name : classes_of(request)) {
      ErrorStreak& streak = streaks_[{request.node.text(), name}];
      if (streak.lead == 0) streak = {.begin = request.begin};
      streak.lead = std::clamp(streak.lead + (failed ? 1 : -1), 0, ErrorStreak::kLeadMax);
      ++streak.requests;
      streak.errors += failed;
      if (failed) streak.end = std::max(streak.end, request.begin);
    }
  }

  const std::map<Service, ErrorStreak>& all() const { return streaks_; }

 private:
  std::map<Service, ErrorStreak> streaks_;
};

}  // namespace assay
