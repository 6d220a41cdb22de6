#include "checkers/linearizable/linearizable.h"

#include <algorithm>
#include <tuple>

#include "checkers/witness/anomalies.h"
#include "checkers/check_model.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/findings.h"
#include "checkers/claims/claimed.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/linearizable/explain/conviction.h"
#include "checkers/linearizable/explain/self_check.h"
#include "checkers/events/key_events.h"
#include "checkers/linearizable/part_summary.h"
#include "checkers/linearizable/register/judge.h"
#include "checkers/linearizable/keywise.h"
#include "checkers/linearizable/register/order.h"
#include "checkers/linearizable/parallel.h"
#include "checkers/linearizable/proof.h"
#include "checkers/linearizable/explain/story.h"
#include "checkers/linearizable/unclaimed_reads.h"
#include "checkers/linearizable/explain/weaker.h"
#include "checkers/models/registry.h"
#include "checkers/judging/registry.h"
#include "checkers/txn/isolation.h"
#include "checkers/witness/words.h"

namespace assay::linearizable {
namespace {

// What is found of the keys, by the number of their group.
class Keys {
 public:
  Keys(const History& history, const Budget& budget, const LinearizableOptions& options)
      : history_(history), budget_(budget), options_(options), groups(group_by_key(history)) {
    results.resize(groups.size());
    if (options.proof == nullptr) return;
    options.proof->model = to_string(*model_of(history));
    for (const KeyGroup& group : groups)
      options.proof->parts.push_back({.names = {group.key}, .order = {}});
  }

  void judge() {
    in_parallel(groups.size(), budget_.jobs, [&](size_t i) { results[i] = judge_one(i); });
  }

  std::vector<size_t> with(Outcome outcome) const {
    std::vector<size_t> keys;
    for (size_t i = 0; i < results.size(); ++i) {
      if (results[i].outcome() == outcome) keys.push_back(i);
    }
    return keys;
  }

 private:
  KeyFinding judge_one(size_t i) const {
    KeyFinding result;
    if (budget_.exhausted()) return result;  // small keys end before the search asks
    if (!judges_reads(history_)) result.reads = judge_values(history_, groups[i]);
    JudgeOptions options{.search = options_.search,
                         .want_order = options_.prove || options_.proof != nullptr};
    options.search.exhausted = budget_.exhausted;
    options.search.memory_bytes_max =
        budget_.memory_bytes / 4 / static_cast<uint64_t>(std::max(1, budget_.jobs));
    static_cast<KeyResult&>(result) = judge_key(history_, groups[i], options);
    if (options.want_order) take_order(i, result);
    result.order = {};
    return result;
  }
  void take_order(size_t i, const KeyFinding& result) const {
    PartProof* proof = options_.proof ? &options_.proof->parts[i] : nullptr;
    if (proof) proof->safety = safety_of(result.outcome());
    if (result.found.outcome != Outcome::kValid) return;
    const KeyHistory key = key_history(history_, groups[i]);
    const std::string wrong = replay(key, result.order);
    ASSAY_CHECK(wrong.empty(), "the linearization of key \"%s\" is invalid: %s",
                std::string(groups[i].key.text()).c_str(), wrong.c_str());
    if (!proof || proof->safety != Safety::kValid) return;
    for (uint32_t op : result.order) proof->order.push_back(key.ops[op].id);
  }

  const History& history_;
  const Budget& budget_;
  const LinearizableOptions& options_;

 public:
  const std::vector<KeyGroup> groups;
  std::vector<KeyFinding> results;
};

Verdict tell_unknown(const History& history, const KeyGroup& group, const KeyFinding& result) {
  const KeyHistory key = key_history(history, group);
  const Problem problem = prepare(key);
  Verdict verdict = undecided_part(key_name(group.key), of_key(group.key), group.ids.size(), result, problem.events,
                                   [&](uint32_t op) { return history[key.ops[problem.ops[op].source].id]; });
  verdict.facts.emplace_back(fact::kRemedy, "fewer operations per key: `--ops-per-key 100`");
  return verdict;
}

void add_conventions(const History& history, Model model, Verdict& verdict) {
  const HistoryHeader& header = history.header();
  auto assume = [&](std::string text) {
    verdict.facts.emplace_back(fact::kConvention, std::move(text));
  };
  assume("each key is a " + std::string(to_string(model)) +
         (header.model.empty() ? " (inferred)" : ""));
  assume("the initial value is " + header.initial.to_json());
  if (model == Model::kCasRegister) {
    assume(header.failed_cas_observes ? "a failed CAS means that the value differed"
                                      : "a failed CAS is ignored");
  }
  assume(header.null_read_is_value ? "a successful read of null is treated as a value"
                                   : "a successful read of null is ignored");
}

UnclaimedReads unclaimed_reads(const Keys& keys) {
  UnclaimedReads all;
  for (const KeyFinding& result : keys.results) all.add(result.reads);
  return all;
}

// Whether it takes the reads to make a key invalid; empty where that is too costly to decide.
std::string_view variant_of(const History& history, const KeyGroup& group, const KeyFinding& result,
                            const ShrinkLimits& limits) {
  if (result.reads.first) return anomaly_variant::kUnwrittenValue;
  if (!judges_reads(history)) return anomaly_variant::kCas;
  KeyHistory writes = key_history(history, group);
  std::erase_if(writes.ops, [](const KeyOp& op) { return op.f == Call::kRead; });
  JudgeOptions options;
  options.search.work_max = limits.work_max_once;
  options.search.exhausted = limits.exhausted;
  const Outcome outcome = judge_key(writes, options).found.outcome;
  if (outcome == Outcome::kUnknown) return {};
  if (outcome == Outcome::kInvalid) return anomaly_variant::kCas;
  return judge_values(history, group).first ? anomaly_variant::kUnwrittenValue : anomaly_variant::kRead;
}

void add_invalid_keys(const History& history, const Keys& keys, const std::vector<size_t>& invalid,
                      const ShrinkLimits& limits, Verdict& verdict) {
  const Surroundings surroundings(history);
  std::vector<Told> told;
  for (size_t i : invalid) {
    const KeyGroup& group = keys.groups[i];
    const ShrinkLimits of_key = limits_for_key(limits, told.size());
    const std::string_view variant = variant_of(history, group, keys.results[i], of_key);
    if (told.size() == kKeysExplained) {
      add_unlisted_anomaly({.variant = std::string(variant), .keys = {std::string(group.key.text())}}, verdict);
      continue;
    }
    told.push_back(tell_invalid(history, group, keys.results[i], surroundings, of_key));
    Verdict& child = told.back().verdict;
    child.anomalies = {anomaly_of(history, child.witness->operations, variant)};
  }
  // First what no error mapping can explain away, then the one that is understood most easily.
  std::stable_sort(told.begin(), told.end(), [](const Told& a, const Told& b) {
    return std::tuple(a.rests, a.operations, a.last) < std::tuple(b.rests, b.operations, b.last);
  });
  for (Told& t : told) verdict.add(std::move(t.verdict));
  if (invalid.size() > 1) {
    verdict.facts.emplace_back("invalid keys", std::to_string(invalid.size()) + " of " +
                                                   std::to_string(keys.groups.size()));
  }
}

void add_weaker_promises(const History& history, const Keys& keys,
                         const std::vector<size_t>& invalid, size_t undecided,
                         const Budget& budget, Verdict& verdict) {
  if (invalid.empty() || !judges_reads(history)) return;
  std::vector<const KeyGroup*> groups;
  for (size_t i : invalid) groups.push_back(&keys.groups[i]);
  for (std::string& text : weaker_promises(history, groups, undecided, budget.exhausted)) {
    verdict.facts.emplace_back(fact::kWeaker, std::move(text));
  }
}

// Nothing but unclaimed reads observed a value, or nothing at all did.
void conclude_unobserved(const History& history, const UnclaimedReads& reads, Verdict& verdict) {
  if (reads.telling > 0) {
    verdict.reason = found_sentence(reads) + "; no other operation observed the write order";
    verdict.facts.emplace_back(fact::kNotTested,
                               "write order: only reads observed it, and linearizable reads are "
                               "not claimed");
    return;
  }
  const bool claimed = claimed::linearizable_reads(history.header());
  verdict.reason = history.size() == 0 ? "the history has no client operations"
                   : claimed           ? "no operation observed a value, so the history is "
                                         "trivially linearizable"
                             : "no operation observed a written value, so the history is trivially"
                               " linearizable";
  verdict.safety = Safety::kVacuous;
  verdict.facts.emplace_back(
      fact::kMissing, claimed ? "successful reads" : "reads of values that were written");
}

std::string changes_sentence(const UnclaimedReads& reads, size_t keys) {
  return "the writes" + (keys == 1 ? "" : " on each of " + std::to_string(keys) + " keys") +
         " are linearizable" +
         (reads.judged > 0 ? ", and " + found_sentence(reads) : "");
}

}  // namespace

std::string_view to_string(Model model) {
  return model == Model::kRegister ? "register" : "cas-register";
}

Result<Model> model_of(const History& history) {
  const bool any_cas = std::ranges::count(history.operation_names(), f::cas) > 0;
  const std::string& name = history.header().model;
  if (name == "cas-register" || (name.empty() && any_cas)) return Model::kCasRegister;
  if (name == "register" && any_cas) {
    return input_error("the model register has no cas: use the model cas-register");
  }
  if (name == "register" || name.empty()) return Model::kRegister;
  return input_error("unknown model " + name + ": expected one of " + model_names());
}

Verdict check_linearizable(const History& history, const Budget& budget,
                           const LinearizableOptions& options) {
  Verdict verdict{.name = "linearizable"};
  const auto model = model_of(history);
  ASSAY_CHECK(model.ok(), "%s", model.ok() ? "" : model.error().message.c_str());
  budget.on_phase(CheckPhase::kDeciding);
  Keys keys(history, budget, options);
  keys.judge();
  const std::vector<size_t> invalid = keys.with(Outcome::kInvalid);
  budget.on_phase(invalid.empty() ? CheckPhase::kDecided : CheckPhase::kRefuted);
  if (!invalid.empty() && !budget.explains) return without_witness(verdict);
  count_parts(history, keys.groups, keys.results, verdict);
  add_conventions(history, *model, verdict);
  const std::string_view claim = claimed::read_level_name(history.header());
  const UnclaimedReads reads = unclaimed_reads(keys);
  if (claim != "linearizable") add_claims(claim, reads, verdict);

  const std::vector<size_t> unknown = keys.with(Outcome::kUnknown);
  ShrinkLimits limits = options.shrink;
  limits.exhausted = budget.exhausted;
  if (!invalid.empty()) add_invalid_keys(history, keys, invalid, limits, verdict);
  add_weaker_promises(history, keys, invalid, unknown.size(), budget, verdict);
  for (size_t i = 0; i < std::min(unknown.size(), kKeysExplained); ++i) {
    verdict.add(tell_unknown(history, keys.groups[unknown[i]], keys.results[unknown[i]]));
  }
  if (!invalid.empty() || !unknown.empty()) return verdict;

  const bool observed = std::any_of(keys.results.begin(), keys.results.end(),
                                    [](const KeyFinding& result) { return result.observed; });
  if (!observed) {
    conclude_unobserved(history, reads, verdict);
    return verdict;
  }
  verdict.reason = claim == "linearizable" ? one_order_sentence(history.size(), keys.groups.size())
                                           : changes_sentence(reads, keys.groups.size());
  if (budget.explains) add_self_check(history, keys.groups, budget, verdict);
  return verdict;
}

void prove_registers(const History& history, const Budget& budget, Proof& proof) {
  LinearizableOptions options;
  options.proof = &proof;
  Keys(history, budget, options).judge();
}

namespace {

bool refutes_registers(const History& prefix, const Budget& budget) {
  JudgeOptions options;
  options.search.exhausted = budget.exhausted;
  options.search.memory_bytes_max = budget.memory_bytes / 4;
  for (const KeyGroup& group : group_by_key(prefix)) {
    if (budget.exhausted()) return false;
    if (!judges_reads(prefix) && judge_values(prefix, group).first) return true;
    if (judge_key(prefix, group, options).found.outcome == Outcome::kInvalid) return true;
  }
  return false;
}

class Linearizable : public Checker {
 public:
  std::string_view name() const override { return "linearizable"; }
  std::string_view summary() const override {
    return "each key's operations have a linearization: an order that satisfies the model and "
           "respects real time";
  }
  bool applies(const History& history) const override {
    return !invariant_model_of(history) && !txn_model_of(history);
  }
  Result<void> accepts(const History& history) const override {
    if (!records_order(history.header(), TxnOrder::kRealTime))
      return input_error("expected invocations, because linearizability depends on real time, "
                         "found only completions; use --model rw-register");
    const auto general = general_model_of(history);
    if (!general) return general.error();
    if (*general == nullptr && can_be_keywise(history)) {
      if (auto fit = key_events_fit(history); !fit) return fit;
      const Keywise told = keywise(history);
      if (auto model = model_of(told.history); !model) return model.error();
      const auto fit = assay::linearizable::can_judge(told.history);
      return fit ? keys_fit(told.history, nullptr) : fit;
    }
    if (auto model = model_of(history); !*general && !model) return model.error();
    const auto fit = *general ? assay::can_judge(history, **general) : can_judge(history);
    if (!fit && !*general && history.header().model.empty()) return no_model_fits(history);
    return fit ? keys_fit(history, *general) : fit;
  }
  Verdict check(const History& history, const Budget& budget) const override {
    return judged(history, budget, nullptr);
  }
  Verdict check_and_prove(const History& history, const Budget& budget,
                          Proof& proof) const override {
    return judged(history, budget, &proof);
  }
  // What has not returned may have happened, by the building of a History; so what no order
  // explains now, none will. But what is to come might change a guess of the model.
  bool refutes(const History& prefix, const Budget& budget) const override {
    if (prefix.header().model.empty()) return false;
    const auto general = general_model_of(prefix);
    if (*general != nullptr) return model_refutes(prefix, **general, budget);
    if (can_be_keywise(prefix)) return refutes_registers(keywise(prefix).history, budget);
    return refutes_registers(prefix, budget);
  }

 private:
  static Verdict judged(const History& history, const Budget& budget, Proof* proof) {
    if (const auto general = general_model_of(history); *general != nullptr) {
      return check_model(history, **general, budget, proof);
    }
    if (can_be_keywise(history)) return judged_by_key(history, budget);
    LinearizableOptions options;
    options.proof = proof;
    return check_linearizable(history, budget, options);
  }
  // Without a proof: its orders would be of another history.
  static Verdict judged_by_key(const History& history, const Budget& budget) {
    const Keywise told = keywise(history);
    Verdict verdict = check_linearizable(told.history, budget);
    in_terms_of_origin(told, verdict);
    if (!told.on_many_keys) return verdict;
    verdict.facts.emplace_back(fact::kConvention,
                               "a list reads each key under its prefix, a txn writes each of its keys");
    verdict.facts.emplace_back(fact::kNotTested,
                               "atomicity of list and txn: each key is checked separately");
    if (judges_reads(history)) note_unchecked_lists(told.lists_without_absence, verdict);
    return verdict;
  }
};

}  // namespace
}  // namespace assay::linearizable

namespace assay {

const Checker& linearizable_checker() {
  static const linearizable::Linearizable checker;
  return checker;
}

}  // namespace assay
