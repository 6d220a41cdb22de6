#include <algorithm>

#include "checkers/check_model.h"
#include "checkers/claims/claimed.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/findings.h"
#include "checkers/history/vocabulary.h"
#include "checkers/linearizable/direct/direct.h"
#include "checkers/linearizable/generic/general_story.h"
#include "checkers/linearizable/explain/last_order.h"
#include "checkers/linearizable/generic/part_verdicts.h"
#include "checkers/linearizable/linearizable.h"
#include "checkers/linearizable/parallel.h"
#include "checkers/linearizable/part_summary.h"
#include "checkers/linearizable/proof.h"
#include "checkers/models/registry.h"
#include "checkers/witness/words.h"

namespace assay::linearizable {
namespace {

struct PartResult : DirectResult {
  bool is_direct = false;  // else the general search found it, and `found.event` counts its events
};

// What is found of the parts, by the number of their group.
class Parts {
 public:
  Parts(const History& history, const assay::Model& model, const Budget& budget,
        Proof* proof = nullptr)
      : history_(history),
        model_(model),
        budget_(budget),
        proof_(proof),
        groups(group_by_part(history, model)) {
    results.resize(groups.size());
    if (proof == nullptr) return;
    proof->model = model.name();
    for (const PartGroup& group : groups)
      proof->parts.push_back({.names = group.part.names, .order = {}});
  }

  void judge() {
    in_parallel(groups.size(), budget_.jobs, [&](size_t i) { results[i] = judge_part(i); });
  }
  std::vector<size_t> with(Outcome outcome) const {
    std::vector<size_t> parts;
    for (size_t i = 0; i < results.size(); ++i) {
      if (results[i].found.outcome == outcome) parts.push_back(i);
    }
    return parts;
  }

 private:
  PartResult judge_part(size_t i) const {
    PartResult result;
    if (budget_.exhausted()) return result;
    GeneralSearchOptions options;
    options.exhausted = budget_.exhausted;
    options.memory_bytes_max =
        budget_.memory_bytes / 4 / static_cast<uint64_t>(std::max(1, budget_.jobs));
    options.want_order = kProveByDefault || proof_ != nullptr;
    if (auto direct = check_directly(history_, model_, groups[i], {}, options)) {
      result = {std::move(*direct), true};
    } else if (!budget_.exhausted()) {
      search(groups[i], options, result);
    }
    if (options.want_order) take_order(i, result.found.outcome, std::move(result.order));
    return result;
  }
  void search(const PartGroup& group, const GeneralSearchOptions& options, PartResult& result) const {
    const GeneralProblem problem = prepare(history_, model_, group);
    result.found = general_search(problem, options);
    result.events = problem.events.size();
    for (const GeneralOp& op : problem.ops) {
      result.unknown += op.optional;
      result.observed =
          result.observed || (!op.optional && model_.tells(problem.classes[op.cls].op));
    }
    if (options.want_order && result.found.outcome == Outcome::kValid)
      result.order = linear_order(problem, result.found.placements);
    result.found.placements = {};
  }
  void take_order(size_t i, Outcome outcome, std::vector<uint32_t> order) const {
    if (proof_) proof_->parts[i].safety = safety_of(outcome);
    if (outcome != Outcome::kValid) return;
    const std::string wrong = replay(history_, model_, groups[i], order);
    ASSAY_CHECK(wrong.empty(), "the linearization is invalid: %s", wrong.c_str());
    if (proof_) proof_->parts[i].order = std::move(order);
  }

  const History& history_;
  const assay::Model& model_;
  const Budget& budget_;
  Proof* proof_;  // each thread writes to the parts that it judges

 public:
  const std::vector<PartGroup> groups;
  std::vector<PartResult> results;
};

GeneralCore core_of(const History& history, const assay::Model& model, const PartGroup& group,
                    const PartResult& result, const ShrinkLimits& limits) {
  if (!result.witness.empty()) return {.ops = result.witness, .last = result.last, .cause = result.cause};
  uint32_t event = result.found.event;
  if (result.is_direct) {
    const GeneralProblem problem = prepare(history, model, group);
    const auto is_before = [&](uint32_t what) {
      const Operation operation = history[problem.ops[what / 2].id];
      return (what & 1 ? operation.return_position() : operation.invoke_position()) < result.last;
    };
    event = static_cast<uint32_t>(std::ranges::count_if(problem.events, is_before));
  }
  return shrink(history, model, group, event, limits);
}

Verdict tell_part(const History& history, const assay::Model& model, const PartGroup& group,
                  const PartResult& result, const ShrinkLimits& limits) {
  const GeneralCore core = core_of(history, model, group, result, limits);
  Verdict verdict{.name = named_part(model, group.part), .safety = Safety::kInvalid};
  Story story = tell(history, model, group, core);
  verdict.reason = story.anomaly + on_part(group.part);
  const std::string word = whose_word(history, model, group, core.last, limits);
  story.witness.lines.push_back(word);
  story.witness.order = last_order(history, model, group, core.last, limits);
  verdict.facts = {{std::string(fact::kRestsOn), word},
                   {"decided by", std::string(to_string(result.found.stage))}};
  verdict.counts = {{"operations", static_cast<int64_t>(group.ids.size())},
                    {"cannot be weakened", static_cast<int64_t>(core.ops.size())}};
  verdict.witness = std::move(story.witness);
  return verdict;
}

Verdict unknown_part(const History& history, const assay::Model& model, const PartGroup& group,
                     const PartResult& result) {
  const GeneralProblem problem = prepare(history, model, group);
  return undecided_part(named_part(model, group.part), on_part(group.part), group.ids.size(), result, problem.events,
                        [&](uint32_t op) { return history[problem.ops[op].id]; });
}

void say_conventions(const History& history, const assay::Model& model, Verdict& verdict) {
  const HistoryHeader& header = history.header();
  auto assume = [&](std::string text) {
    verdict.facts.emplace_back(fact::kConvention, std::move(text));
  };
  assume("the model is " + std::string(model.name()) + (header.model.empty() ? " (inferred)" : ""));
  assume("the initial value is " + header.initial.to_json());
  assume(header.null_read_is_value ? "a successful read of null is treated as a value"
                                   : "a successful read of null is ignored");
  if (const std::string claim(claimed::read_level_name(header)); claim != "linearizable") {
    verdict.facts.emplace_back(fact::kNotClaimed, "linearizable reads are not claimed (" + claim +
                                                      "): read-only operations are not checked");
  }
}

void add_invalid_parts(const History& history, const assay::Model& model, const Parts& parts,
                       const std::vector<size_t>& invalid, const Budget& budget,
                       Verdict& verdict) {
  // Shrinking may take a multiple of the verdict's work. If that leaves no witness short enough to
  // read, the shortest gets more until it is.
  constexpr uint64_t kTimesTheVerdict = 10, kWorkMin = 100'000, kWorkMax = 10'000'000;
  constexpr size_t kReadableOperationsMax = 5;
  uint64_t work = 2 * history.size();
  for (const PartResult& result : parts.results) work += result.found.counters.work;
  const size_t explained = std::min(invalid.size(), kKeysExplained);
  const auto tell_within = [&](size_t i, uint64_t most) {
    return tell_part(history, model, parts.groups[invalid[i]], parts.results[invalid[i]],
                     {.work_max = most, .work_max_once = most / 5, .exhausted = budget.exhausted});
  };
  const uint64_t share = std::min(std::max(kWorkMin, kTimesTheVerdict * work) / explained, kWorkMax);
  std::vector<Verdict> told(explained);
  in_parallel(explained, budget.jobs, [&](size_t i) { told[i] = tell_within(i, share); });
  const auto length = [](const Verdict& one) { return one.witness.value_or(Witness{}).operations.size(); };
  const auto shortest = std::ranges::min_element(told, {}, length);
  for (uint64_t most = share; most < kWorkMax && length(*shortest) > kReadableOperationsMax;)
    *shortest = tell_within(shortest - told.begin(), most = std::min(4 * most, kWorkMax));
  // First what no error mapping can explain away, then what is understood most easily.
  std::stable_sort(told.begin(), told.end(), [](const Verdict& a, const Verdict& b) {
    auto rank = [](const Verdict& v) {
      return std::pair(!v.facts[0].second.starts_with("independent"), v.counts[1].second);
    };
    return rank(a) < rank(b);
  });
  for (Verdict& t : told) verdict.add(std::move(t));
  if (invalid.size() > 1) {
    verdict.facts.emplace_back("invalid keys", std::to_string(invalid.size()) + " of " +
                                                   std::to_string(parts.groups.size()));
  }
}

}  // namespace

std::string named_part(const assay::Model& model, const ModelPart& part) {
  const std::string name = part_name(part);
  return name.empty() ? std::string(model.name()) : name;
}
std::string on_part(const ModelPart& part) {
  const std::string name = part_name(part);
  return name.empty() ? "" : " on " + name;
}

Verdict invalid_part(const History& history, const assay::Model& model, const PartGroup& group,
                     const SearchResult& found, const ShrinkLimits& limits) {
  PartResult result;
  result.found = found;
  return tell_part(history, model, group, result, limits);
}

void conclude_valid(const History& history, size_t parts, bool observed, Verdict& verdict) {
  if (observed) {
    verdict.reason = one_order_sentence(history.size(), parts);
    return;
  }
  verdict.reason = history.size() == 0 ? "the history has no client operations"
                                       : "no operation observed a value, so the history is "
                                         "trivially linearizable";
  verdict.safety = Safety::kVacuous;
  verdict.facts.emplace_back(fact::kMissing, "successful reads");
}

}  // namespace assay::linearizable

namespace assay {

Verdict check_model(const History& history, const Model& model, const Budget& budget,
                    Proof* proof) {
  using namespace linearizable;
  Verdict verdict{.name = "linearizable"};
  budget.on_phase(CheckPhase::kDeciding);
  Parts parts(history, model, budget, proof);
  parts.judge();
  const std::vector<size_t> invalid = parts.with(Outcome::kInvalid);
  budget.on_phase(invalid.empty() ? CheckPhase::kDecided : CheckPhase::kRefuted);
  if (!invalid.empty() && !budget.explains) return without_witness(verdict);
  count_parts(history, parts.groups, parts.results, verdict);
  say_conventions(history, model, verdict);
  const std::vector<size_t> unknown = parts.with(Outcome::kUnknown);
  if (!invalid.empty()) add_invalid_parts(history, model, parts, invalid, budget, verdict);
  for (size_t i = 0; i < std::min(unknown.size(), kKeysExplained); ++i) {
    verdict.add(
        unknown_part(history, model, parts.groups[unknown[i]], parts.results[unknown[i]]));
  }
  if (invalid.empty() && unknown.empty())
    conclude_valid(history, parts.groups.size(), std::ranges::any_of(parts.results, &PartResult::observed), verdict);
  return verdict;
}

void prove_model(const History& history, const Model& model, const Budget& budget, Proof& proof) {
  linearizable::Parts(history, model, budget, &proof).judge();
}

bool model_refutes(const History& prefix, const Model& model, const Budget& budget) {
  linearizable::Parts parts(prefix, model, budget);
  parts.judge();
  return !parts.with(linearizable::Outcome::kInvalid).empty();
}

}  // namespace assay
