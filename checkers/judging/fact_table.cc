#include "checkers/judging/fact_table.h"

#include <algorithm>
#include <iterator>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/key_events.h"
#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

enum class CheckerUse : uint8_t { kNone, kExtra, kRequired };

struct FactChecker {
  const char* name;
  CheckerUse use = CheckerUse::kRequired;
};

struct FactRow {
  const char *singular, *plural;
  std::vector<FactChecker> checkers;
};

std::vector<FactChecker> checkers_of_answers(const FactScope& scope) {
  using enum CheckerUse;
  const auto when = [](bool applies, CheckerUse use) { return applies ? use : kNone; };
  const bool keys = !scope.own_calls && std::ranges::all_of(scope.ops, [](Symbol op) {
    return has_key_events(op) || leaves_keys_alone(op);
  });
  const bool transactions = std::ranges::any_of(scope.ops, is_multi_step);
  // A stock workload records its transactions as operations on keys.
  const bool values = keys || (scope.own_calls && transactions);
  // An isolation level says nothing about quorums. An own call that changes nothing this time needs
  // none either, and its results need not be comparable.
  const bool replicas = !scope.own_calls && !transactions;
  return {{"revisions", scope.guarded ? kRequired : when(keys && scope.has_tokens, kExtra)},
          {"dirty-reads", scope.guarded ? kRequired : when(values, kExtra)},
          {"version-order", when(keys, kRequired)},
          {"one-history", when(keys, kRequired)},
          {"update-chain", when(keys, kExtra)},
          {"conflicts", when(keys, kExtra)},
          {"watch", when(keys, kExtra)},
          {"sequential", when(keys && scope.read == ReadLevel::kSequential, kExtra)},
          {"durable", when(keys && !scope.any_values, kExtra)},
          {"fresh-reads", when(values && sees_acknowledged_writes(scope.read), kExtra)},
          {"minority-silence", when(replicas, kRequired)},
          {"convergence", when(replicas, kRequired)}};
}

#pragma GCC diagnostic push
#pragma GCC diagnostic error "-Wswitch"  // a new kind does not compile without its row
FactRow fact_row(FactKind kind, const FactScope& scope) {
  switch (kind) {
    case FactKind::kAnswer:
      return {"answer", "answers", checkers_of_answers(scope)};
    case FactKind::kExit:
      return {"exit", "exits", {{"node-exits"}}};
    case FactKind::kAction:
      return {"failed action", "failed actions", {{"actions"}}};
    case FactKind::kHash:
      return {"replica's hash", "replicas' hashes", {{"member-agreement"}}};
    case FactKind::kSource:
      return {"source", "sources", {{"node-exits"}}};
    case FactKind::kGap:
      return {"outage", "outages", {{"availability"}, {"readable"}}};
    case FactKind::kCopy:
      return {"backup", "backups", {{"fill"}}};
    case FactKind::kSoak:
      return {"part of a soak", "parts of a soak", {}};
    case FactKind::kCount:
      break;
  }
  return {};
}
#pragma GCC diagnostic pop

// The first of equally bad verdicts is the headline, so those about the whole cluster have an
// order.
int rank_in_reports(const std::string& checker) {
  constexpr std::string_view kLast[] = {"stats",       "non-vacuity",      "availability",
                                        "readable",    "minority-silence", "member-agreement",
                                        "convergence", "node-exits",       "actions",
                                        "fill",        "exposure"};
  const auto* found = std::ranges::find(kLast, checker);
  return found == std::end(kLast) ? -1 : static_cast<int>(found - kLast);
}

// The checks of API calls and workload programs know only linearizable and stale reads.
void account_for_weaker_reads(const History& history, Verdict& run) {
  const Value& header = history.header().raw;
  const ReadLevel level = claimed::read(header);
  if (level == ReadLevel::kLinearizable || level == ReadLevel::kStale) return;
  const bool by_program = needs_workload_program(header);
  int64_t reads = 0;
  for (size_t id = 0; id < history.size(); ++id)
    if (const Operation op = history[id]; op.type() == OpType::kOk && phase_of(op) != "final")
      reads += by_program ? declares_change(op.invoke_extra()) == false : op.f() == f::api_read;
  if (reads > 0)
    leave_unchecked({FactKind::kAnswer,
                     fmt::format("the reads of this workload were checked as stale, not as {}",
                                 choice_name(level)),
                     reads},
                    run);
}

}  // namespace

CheckerNames checkers_for(const FactScope& scope, std::vector<std::string> invariants) {
  CheckerNames names{std::move(invariants), {}};
  names.required.insert(names.required.end(),
                        {"stats", "non-vacuity", "exposure"});  // of the test itself
  for (int kind = 0; kind < static_cast<int>(FactKind::kCount); ++kind)
    for (const auto& [name, use] : fact_row(static_cast<FactKind>(kind), scope).checkers)
      if (use != CheckerUse::kNone && std::ranges::count(names.required, name) == 0)
        (use == CheckerUse::kRequired ? names.required : names.extra).emplace_back(name);
  std::ranges::stable_sort(names.required, {}, rank_in_reports);
  return names;
}

void leave_unchecked(Unchecked facts, Verdict& verdict) {
  verdict.facts.emplace_back(fact::kNotTested, facts.text);
  verdict.unchecked.push_back(std::move(facts));
}

void account_for_facts(const History& history, Verdict& run) {
  if (!names_workload(history.header())) {
    for (Verdict& checker : run.children) checker.unchecked.clear();
    return;
  }
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == kUncheckedLine) leave_unchecked(unchecked_from_value(line.value), run);
  account_for_weaker_reads(history, run);
  if (!is_foreign(history.header()) && !records_recovery_check(history.header()))
    leave_unchecked({FactKind::kSource, "the recovery check was not recorded by that version"},
                    run);
}

std::vector<Unchecked> unchecked_in(const Verdict& run) {
  std::vector<Unchecked> all = run.unchecked;
  for (const Verdict& part : run.children)
    std::ranges::move(unchecked_in(part), std::back_inserter(all));
  return all;
}

std::string unchecked_summary(std::span<const Unchecked> all) {
  std::map<FactKind, int64_t> counts;
  for (const Unchecked& facts : all) counts[facts.kind] += facts.count;
  std::vector<std::string> parts;
  for (const auto& [kind, count] : counts) {
    const FactRow row = fact_row(kind, {});
    parts.push_back(counted(count, row.singular, row.plural));
  }
  return listed(parts);
}

}  // namespace assay
