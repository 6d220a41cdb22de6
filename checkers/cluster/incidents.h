// What happened in a run that violates no guarantee, but that a reader of its verdict should know.
#pragma once

#include <map>
#include <span>
#include <string>

#include "checkers/checker.h"

namespace assay {

struct ClientRequest;

struct Incidents {
  // After the last heal, once a node had served that kind of request. Redirects are neither.
  int64_t requests = 0, errors = 0;
  int64_t client_failures = 0;           // operations that a broken client program ended
  std::map<std::string, int64_t> exits;  // of servers, by the custom fault that allowed them
  std::map<std::string, std::pair<int64_t, std::string>>
      failed_actions;  // calls, and what the last said

  friend bool operator==(const Incidents&, const Incidents&) = default;
};

// These add to a checker's counts. `requests` are by operation id.
void count_errors(const History& history, std::span<const ClientRequest> requests, Nanos last_heal,
                  Verdict& checker);
void count_allowed_exits(const History& history, Verdict& checker);

// Reads them from the verdict of the whole run.
Incidents incidents_in(const Verdict& run);

}  // namespace assay
