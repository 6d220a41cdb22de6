#include "checkers/clauses.h"

#include <algorithm>
#include <utility>

#include "checkers/root_cause.h"
#include "checkers/words.h"

namespace assay {
namespace {

// Workloads of which every element is acknowledged once and for all.
const std::vector<std::string_view> kAcknowledged = {"set", "register", "cas-versioned"};
const std::vector<std::string_view> kUpdates = {"counter", "append", "ref-update"};

std::vector<Clause> make_clauses() {
  return {
      {"H1", "All nodes commit the same sequence of writes",
       "No two nodes or clients see different committed changes at the same position in the log.",
       {{"one-history", {}}, {"member-agreement", {}}},
       {"partition", "pause"},
       {"loss of individual messages"}},
      {"H2", "Replicas converge after faults heal",
       "A replica may lag during a fault, but once the fault is healed all replicas reach the same"
       " state.",
       {{"convergence", {}}, {"member-agreement", {}}},
       {"partition", "kill"},
       {"member replacement"}},
      {"H3", "Failures leave no divergent commits",
       "After a partition or crash, acknowledged writes survive, and no client has seen a write "
       "that was later rolled back.",
       {{"durable", kAcknowledged}, {"one-history", {}}, {"dirty-reads", {}},
        {"member-agreement", {}}},
       {"partition", "kill"},
       {}},
      {"H4", "Reads return the latest committed state",
       "A read reflects every write that completed before it began. An isolated node does not "
       "serve reads from its local copy.",
       {{"linearizable", {}}, {"version-order", {}}, {"revisions/header-revision", {}},
        {"snapshot-reads", {}}, {"dirty-reads", {}}, {"minority-silence/reads", {}},
        {"lock", {"lock-with-timeout"}}, {"sequential", {}}},
       {"partition", "pause", "kill"},
       {}},
      {"H5", "Only a majority can acknowledge a write",
       "A node that cannot reach a majority acknowledges no writes, and acknowledged writes "
       "survive the failure of a minority.",
       {{"durable", kAcknowledged}, {"minority-silence/changes", {}}, {"one-history", {}},
        {"member-agreement", {}}},
       {"partition", "kill"},
       {"loss of unsynced writes"}},
      {"V1", "Acknowledged writes are already committed",
       "The store reports success only after the cluster has committed the write at a fixed "
       "position in its log.",
       {{"one-history", {}}, {"durable", kAcknowledged}, {"member-agreement", {}}},
       {"partition", "pause", "kill"},
       {}},
      {"V2", "Each write gets a new version token",
       "A version token identifies exactly one committed state of a key and is never reused, even "
       "after a restart.",
       {{"revisions/tokens", {}}},
       {"kill"},
       {"clock jumps"}},
      {"V3", "The store rejects stale conditional writes",
       "The store checks the version token of each conditional write and returns a conflict if it "
       "is out of date.",
       {{"conflicts", {}}, {"update-chain", {}}, {"bank", {}}},
       {"partition", "pause"},
       {"duplicate requests above TCP (TCP itself discards duplicate packets)"}},
      {"V4", "Concurrent updates do not overwrite each other",
       "A read-modify-write does not overwrite a change that was committed after its read.",
       {{"update-chain", {}}, {"field-ownership", {}}, {"durable", kUpdates}, {"bank", {}},
        {"unique-names", {}}, {"object-count", {}}, {"lock", {"lock-with-timeout", "lock-with-fencing"}}},
       {"partition", "pause"},
       {}},
      {"V5", "Clients re-read after a conflict",
       "After a conflict, a client reads the current value and recomputes its update before it "
       "retries.",
       // Who is not refused never reconciles: a stale writer that is let through where the value came back.
       {{"reconcile", {}}, {"durable", kUpdates}, {"update-chain", {"aba"}},
        {"lock", {"lock-without-timeout"}}},
       {"partition", "kill"},
       {}},
      {"V6", "The guarantees hold for every token type",
       "The verdicts for V2 to V5 are the same with every correct type of version token.",
       {},
       {"partition", "pause", "kill"},
       {},
       {"V2", "V3", "V4", "V5"}},
      {"watch", "Watches deliver every event once, in order",
       "A watch that resumes from a revision receives every later event exactly once and in order,"
       " or an explicit compaction error.",
       {{"watch", {}}},
       {"partition", "kill"},
       {}},
      {"isolation", "Transactions have the claimed isolation level",
       "Concurrent transactions show no anomaly that the claimed consistency model forbids.",
       {{"isolation", {}}},
       {"kill"},
       {"predicate reads"}},
  };
}

bool speaks(const ClauseCheck& check, std::string_view workload) {
  const auto& in = check.workloads;
  return in.empty() || workload.empty() || std::find(in.begin(), in.end(), workload) != in.end();
}

void take(ClauseVerdict& clause, const Verdict& checked) {
  if (checked.safety == Safety::kVacuous) return;
  clause.exercised.push_back(checked.name);
  if (checked.progress == Progress::kBlocked) {
    clause.blocked = true;
    if (clause.safety <= Safety::kVacuous) {
      clause.check = checked.name;
      clause.reason = checked.reason;
    }
  }
  const bool first = clause.safety == Safety::kVacuous;
  if (!first && checked.safety <= clause.safety && !names_root_cause(checked)) return;
  clause.safety = checked.safety;
  clause.check = checked.name;
  const Verdict* worst = checked.worst();
  clause.reason = worst && worst->witness && !worst->witness->lines.empty()
                      ? worst->witness->lines.front()
                      : checked.reason;
}

}  // namespace

const std::vector<Clause>& all_clauses() {
  static const std::vector<Clause> clauses = make_clauses();
  return clauses;
}

const Clause* find_clause(std::string_view id) {
  for (const Clause& clause : all_clauses()) {
    if (clause.id == id) return &clause;
  }
  return nullptr;
}

std::string_view clause_name(std::string_view id) {
  static constexpr std::pair<std::string_view, std::string_view> kNames[] = {
      {"H1", "single committed history"},
      {"H2", "convergence"},
      {"H3", "no split brain"},
      {"H4", "linearizable reads"},
      {"H5", "quorum writes"},
      {"V1", "commit before acknowledgement"},
      {"V2", "unique versions"},
      {"V3", "conflict detection"},
      {"V4", "no lost updates"},
      {"V5", "retry after conflict"},
      {"V6", "token independence"},
      {"watch", "resumable watches"},
      {"isolation", "of transactions"},
  };
  for (const auto& [clause, name] : kNames) {
    if (clause == id) return name;
  }
  return {};
}

std::string judged_by(const Clause& clause) {
  std::vector<std::string> names;
  for (const ClauseCheck& check : clause.checks) names.emplace_back(check.checker);
  if (!clause.same_verdicts.empty()) names.assign(clause.same_verdicts.begin(), clause.same_verdicts.end());
  if (names.empty()) return "no check yet";
  return clause.same_verdicts.empty()
             ? listed(names)
             : "the verdicts of " + listed(names) + ", which must be the same with each kind of token";
}

std::vector<ClauseVerdict> judge_clauses(const Verdict& run, std::string_view workload) {
  std::vector<ClauseVerdict> verdicts;
  for (const Clause& clause : all_clauses()) {
    ClauseVerdict verdict{.clause = &clause};
    for (const ClauseCheck& check : clause.checks) {
      const Verdict* checked = speaks(check, workload) ? run.find(check.checker) : nullptr;
      if (checked) take(verdict, *checked);
    }
    verdicts.push_back(std::move(verdict));
  }
  return verdicts;
}

}  // namespace assay
