#include "targets/adapters/naive_policies.h"

#include "targets/adapters/raft_target.h"

namespace assay {
namespace {

std::vector<RaftPolicy> policies() {
  return {
      {.name = "naive-last-writer-wins",
       .summary = "writes go through consensus, but a write based on a stale read is never rejected",
       .flags = {"--unsafe-canary-ignored-guards"},
       .expected = {.invalid = {"V3", "V4", "V5"},
                    .valid = {"V1", "V2", "watch", "H1", "H2", "H3", "H4", "H5"}}},
      {.name = "naive-lock-without-timeout",
       .summary = "the demo store; writers hold a lock that never expires",
       .workload = "lock-without-timeout",
       .expected = {.valid = {"V1", "V2", "V4", "watch", "H1", "H2", "H3", "H4", "H5"},
                    .blocked = {"V5"}}},
      {.name = "naive-lock-with-timeout",
       .summary = "the demo store; writers hold a lock that expires by the contender's clock",
       .workload = "lock-with-timeout",
       .expected = {.invalid = {"V4", "H4"},
                    .valid = {"V1", "V2", "watch", "H1", "H2", "H3", "H5"}}},
      {.name = "naive-local-reads",
       .summary = "writes go through consensus, but any node serves reads from its local state",
       .flags = {"--unsafe-canary-local-reads"},
       .expected = {.invalid = {"H4"},
                    .valid = {"V1", "V2", "V3", "V4", "V5", "H1", "H3", "H5"}}},
      {.name = "naive-unversioned",
       .summary = "responses carry no version: writers can only compare values, and watches "
                  "cannot resume",
       .flags = {"--unsafe-canary-watch-from-now"},
       .client = {.tokens = KvTokens::kNone},
       .orderable = false,
       .expected = {.invalid = {"V2", "V3", "V4", "V5", "watch"},
                    .valid = {"V1", "H1", "H2", "H3", "H4", "H5"}}},
      {.name = "naive-content-hash",
       .summary = "a key's version is the hash of its value, so a restored value looks unchanged "
                  "(ABA)",
       .flags = {"--unsafe-canary-token=content-hash"},
       .client = {.tokens = KvTokens::kReadBack},
       .orderable = false},
      {.name = "naive-counter-restarts",
       .summary = "a key's version counts its changes and restarts at 1 when the key is recreated",
       .flags = {"--unsafe-canary-token=key-counter"},
       .client = {.tokens = KvTokens::kReadBack}},
      {.name = "naive-wall-clock-token",
       .summary = "a key's version is the wall-clock time of the node that accepted the write",
       .flags = {"--unsafe-canary-token=wall-clock"},
       .client = {.tokens = KvTokens::kReadBack},
       .clock_offset_ms_max = 200},
      {.name = "naive-buffered-ack",
       .summary = "a write is acknowledged while it is still in a process buffer",
       .flags = {"--unsafe-canary-buffered-ack"}},
      {.name = "naive-unsynced-ack",
       .summary = "a write is acknowledged before it is synced",
       .flags = {"--unsafe-canary-unsynced-ack"}},
      {.name = "naive-forgotten-vote",
       .summary = "a restarted node forgets its term and vote",
       .flags = {"--unsafe-canary-forgotten-vote"}},
      {.name = "naive-watch-from-now",
       .summary = "a resumed watch starts at the current revision and skips missed events",
       .flags = {"--unsafe-canary-watch-from-now"}},
      {.name = "naive-resending-client",
       .summary = "the client retries requests whose outcome is indeterminate",
       .client = {.resends = true}},
      {.name = "naive-unchecked-leader-reads",
       .summary = "a leader serves reads without confirming its leadership",
       .flags = {"--unsafe-canary-unchecked-leader-reads"}},
  };
}

}  // namespace

std::vector<TargetInfo> naive_policies() {
  std::vector<TargetInfo> targets;
  for (const RaftPolicy& policy : policies()) {
    TargetInfo& target = targets.emplace_back(raft_target_as(policy));
    target.flawed = true;
    target.expected = policy.expected;
    if (!policy.expected.valid.empty()) target.group = "naive";
  }
  return targets;
}

}  // namespace assay
