// isolation: the transactions satisfy the claimed consistency models.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/txn_members.h"
#include "checkers/judging/registry.h"
#include "checkers/txn/analysis.h"
#include "checkers/txn/prohibited.h"
#include "checkers/txn/visibility.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay::txn {
namespace {

using Models = std::vector<ConsistencyModel>;

std::string names_of(const Models& models) {
  std::vector<std::string> names;
  for (const ConsistencyModel model : models) names.push_back(to_string(model));
  return names.empty() ? "none" : fmt::format("{}", fmt::join(names, ", "));
}

// The strongest models that hold, or the weakest with another outcome.
Models boundary(const Analysis& analysis, Outcome outcome) {
  Models all, outermost;
  for (const ConsistencyModel model : all_consistency_models())
    if (analysis.known(model) == outcome) all.push_back(model);
  for (const ConsistencyModel model : all) {
    const auto is_beyond = [&](ConsistencyModel other) {
      return other != model &&
             (outcome == Outcome::kHolds ? other.implies(model) : model.implies(other));
    };
    if (std::ranges::none_of(all, is_beyond)) outermost.push_back(model);
  }
  return outermost;
}

Outcome worst_outcome(Analysis& analysis, const Models& claimed) {
  Outcome worst = Outcome::kHolds;
  for (const ConsistencyModel model : claimed) worst = std::max(worst, analysis.decide(model));
  return worst;
}

// The models that a report covers, with all that they imply. Those that nobody asked for are worth
// their time only where the history is short, or where Assay has spent longer on recording it.
Models surveyed(const History& history, const Models& claimed, const Budget& budget) {
  constexpr size_t kShortHistoryMax = 2000;
  const bool is_cheap = history.size() <= kShortHistoryMax || !history.header().workload.empty();
  return is_cheap && budget.explains ? Models{ConsistencyModel()} : claimed;
}

Verdict verdict_of(Anomaly anomaly, std::string_view violated) {
  if (!anomaly.witness)
    return {.name = anomaly.name,
            .safety = Safety::kUnknown,
            .reason =
                "the history does not confirm a cycle that the checker found; please report "
                "this as a bug in Assay"};
  Verdict verdict{.name = anomaly.name, .safety = Safety::kInvalid};
  verdict.reason = fmt::format("anomaly {} violates {}", anomaly.name, violated);
  verdict.facts.emplace_back(fact::kRestsOn, anomaly.assumes_failures
                                                 ? "assumes that failed transactions had no effect"
                                                 : "independent of your error mapping: based on "
                                                   "acknowledged transactions and their reads");
  verdict.witness = std::move(anomaly.witness);
  return verdict;
}

// The claimed model or the prohibition that it violates; empty if it is allowed.
std::string violated_by(const Anomaly& anomaly, const Models& claimed,
                        const std::vector<Prohibited>& prohibited) {
  for (const ConsistencyModel model : claimed)
    if (model.implies(anomaly.forbidden_by)) return to_string(model);
  for (const Prohibited& named : prohibited)
    if (std::ranges::count(named.cases, anomaly.name) > 0) return "--anomalies " + named.name;
  return "";
}

bool is_counted(const Verdict& verdict, std::string_view anomaly) {
  return std::ranges::any_of(verdict.counts, [&](auto& count) { return count.first == anomaly; });
}

// A reader that saw half of a transaction says more than a long cycle does.
void lead_with_fractured_read(const Witness& fractured, Verdict& verdict) {
  const auto first = std::ranges::find(verdict.children, Safety::kInvalid, &Verdict::safety);
  std::optional<Witness>& witness = first->witness;
  if (!fractured.cycle.empty() || !witness || witness->cycle.size() <= 2) return;
  witness->lines.front().insert(0, "Also, ");
  witness->lines.insert(witness->lines.begin(), fractured.lines.front());
}

void add_anomalies(std::vector<Anomaly> anomalies, const Models& claimed,
                   const std::vector<Prohibited>& prohibited, Verdict& verdict) {
  std::vector<std::string> allowed;
  for (Anomaly& anomaly : anomalies) {
    if (!is_counted(verdict, anomaly.name))
      verdict.counts.emplace_back(anomaly.name, anomaly.count);
    const std::string violated = violated_by(anomaly, claimed, prohibited);
    // It would repeat a cycle under a second name.
    const bool is_redundant = anomaly.is_missed_write && verdict.safety == Safety::kInvalid;
    if (violated.empty()) {
      if (std::ranges::count(allowed, anomaly.name) == 0) allowed.push_back(anomaly.name);
    } else if (verdict.find(anomaly.name) == nullptr && !is_redundant) {
      verdict.add(verdict_of(std::move(anomaly), violated));
    } else if (is_redundant && anomaly.name == kFracturedRead && anomaly.witness) {
      lead_with_fractured_read(*anomaly.witness, verdict);
    }
  }
  if (!allowed.empty())
    verdict.facts.emplace_back(
        fact::kNotClaimed,
        fmt::format("found, but allowed by {}: {}", names_of(claimed), fmt::join(allowed, ", ")));
}

void add_statements(const History& history, Witness& witness) {
  constexpr size_t kShownMax = 8;
  for (size_t i = 0; i < std::min(witness.operations.size(), kShownMax); ++i) {
    const Operation op = history[witness.operations[i]];
    if (const Value sent = op.return_extra()[kStatements]; sent.is_string())
      witness.lines.push_back(fmt::format("T{} sent: {}", op.invoke_index(), sent.as_text()));
  }
}

void add_models(const Analysis& analysis, Verdict& verdict) {
  const std::string holds = names_of(boundary(analysis, Outcome::kHolds));
  const std::string fails = names_of(boundary(analysis, Outcome::kFails));
  verdict.facts.emplace_back(fact::kStrongestModels, holds);
  verdict.facts.emplace_back(fact::kWeakestViolated, fails);
  if (const Models open = boundary(analysis, Outcome::kUndecided); !open.empty())
    verdict.facts.emplace_back(fact::kUndecidedModels, names_of(open));
}

// An anomaly that was not found may still be there, unless a model that forbids it holds.
void rule_out(const std::vector<Prohibited>& prohibited, Analysis& analysis, Verdict& verdict) {
  const bool skipped_reads =
      is_counted(verdict, "incompatible-order") || is_counted(verdict, "internal");
  for (const Prohibited& named : prohibited) {
    if (verdict.safety != Safety::kValid || (!named.is_cycle && !skipped_reads)) continue;
    if (analysis.decide(named.absent_under) == Outcome::kHolds) continue;
    verdict.safety = Safety::kUnknown;
    verdict.reason = fmt::format("no {} was found, but it is ruled out only where {} holds",
                                 named.name, to_string(named.absent_under));
  }
}

void add_unrecorded_orders(const HistoryHeader& header, Analysis& analysis, const Models& claimed,
                           Verdict& verdict) {
  for (const auto& [order, gap] :
       {std::pair(TxnOrder::kRealTime, "real-time order: the history has no invocations"),
        std::pair(TxnOrder::kSession, "session order: the history names no processes")}) {
    if (records_order(header, order)) continue;
    verdict.facts.emplace_back(fact::kNotTested, gap);
    for (const ConsistencyModel model : claimed) {
      if (model.order != order || verdict.safety != Safety::kValid) continue;
      if (analysis.decide(model) == Outcome::kHolds) continue;
      verdict.safety = Safety::kUnknown;
      verdict.reason = fmt::format("{} depends on {}", to_string(model), gap);
    }
  }
}

class Isolation : public Checker {
 public:
  std::string_view name() const override { return "isolation"; }
  std::string_view summary() const override {
    return "transactions on lists or registers satisfy the claimed consistency model";
  }
  bool applies(const History& history) const override { return txn_model_of(history).has_value(); }
  Result<void> accepts(const History& history) const override {
    if (const auto claimed = claimed_models(history.header()); !claimed) return claimed.error();
    if (const auto named = prohibited_anomalies(history.header()); !named) return named.error();
    if (const auto writes = Writes::of(history, model_of(history)); !writes) return writes.error();
    return {};
  }

  Verdict check(const History& history, const Budget& budget) const override {
    const Models claimed = *claimed_models(history.header());
    const TxnModel model = model_of(history);
    budget.on_phase(CheckPhase::kDeciding);
    const Writes writes = Writes::of_accepted(history, model);
    Analysis analysis(history, writes, model, budget);
    const Outcome outcome = worst_outcome(analysis, claimed);
    budget.on_phase(outcome == Outcome::kFails ? CheckPhase::kRefuted : CheckPhase::kDecided);

    size_t acknowledged = 0;
    for (size_t id = 0; id < history.size(); ++id)
      acknowledged += history[id].type() == OpType::kOk;
    Verdict verdict{.name = "isolation"};
    verdict.counts = {{"acknowledged transactions", static_cast<int64_t>(acknowledged)},
                      {"keys", writes.keys()},
                      {"reads checked", static_cast<int64_t>(analysis.reads())}};
    verdict.facts.emplace_back(fact::kConvention, fmt::format("the model is {}, checked for {}",
                                                              to_string(model), names_of(claimed)));
    if (analysis.reads() == 0) {
      nothing_judged("no acknowledged transaction read anything", "acknowledged reads",
                     "read every key after the last write", verdict);
      return verdict;
    }
    const std::vector<Prohibited> prohibited = *prohibited_anomalies(history.header());
    // A cycle that is prohibited by name may show under any model.
    for (const Prohibited& named : prohibited) analysis.decide(named.absent_under);
    const Models covered =
        prohibited.empty() ? surveyed(history, claimed, budget) : Models{ConsistencyModel()};
    add_anomalies(analysis.anomalies(covered), claimed, prohibited, verdict);
    for (Verdict& anomaly : verdict.children)
      if (anomaly.witness) add_statements(history, *anomaly.witness);
    add_models(analysis, verdict);
    add_unrecorded_orders(history.header(), analysis, claimed, verdict);
    if (outcome != Outcome::kHolds && verdict.safety == Safety::kValid) give_up(budget, verdict);
    rule_out(prohibited, analysis, verdict);
    if (verdict.reason.empty())
      verdict.reason = fmt::format("{} holds for {}", names_of(claimed),
                                   counted(acknowledged, "transaction", "transactions"));
    return verdict;
  }

  // Later lines only add evidence, or turn an info that was read into an aborted read.
  bool refutes(const History& prefix, const Budget& budget) const override {
    const TxnModel model = model_of(prefix);
    const Writes writes = Writes::of_accepted(prefix, model);
    Analysis analysis(prefix, writes, model, budget);
    return worst_outcome(analysis, *claimed_models(prefix.header())) == Outcome::kFails;
  }

 private:
  static TxnModel model_of(const History& history) {
    return txn_model_of(history).value_or(TxnModel::kListAppend);
  }

  static void give_up(const Budget& budget, Verdict& verdict) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = budget.exhausted() ? "not decided within the time budget"
                                        : "no anomaly was found, but the search for an order of "
                                          "the writes that no read shows reached its limit";
    verdict.facts.emplace_back(
        fact::kRemedy, budget.exhausted() ? "more time: `--budget 10m`"
                                          : "read each key before writing it, or use lists and "
                                            "read every key at the end");
  }
};

}  // namespace
}  // namespace assay::txn

namespace assay {

const Checker& isolation_checker() {
  static const txn::Isolation checker;
  return checker;
}

}  // namespace assay
