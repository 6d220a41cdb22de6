// set-elements: Jepsen's two checks of a set that only grows. Neither rejects a stale read, except
// in the stock workload of a store that claims to have none.
//
//   set-final  The last read has every acknowledged element, and only attempted ones.
//   set-full   An element is known once its add or a read of it has returned. It is lost if the
//              last read to begin did so after that and lacks it. No read has an element twice, or
//              one that nobody attempted to add.
//
// Maelstrom's g-set and broadcast are set-full, except that a read may repeat an element: Maelstrom
// passes such runs.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/final_reads.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/unfinished.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/invariants/stock_claims.h"
#include "checkers/judging/registry.h"
#include "checkers/linearizable/value_numbers.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/words.h"

namespace assay::set_elements {
namespace {

using linearizable::ValueNumbers;

struct Totals {
  int64_t present = 0, lost = 0, stale = 0, never_read = 0, failed_but_present = 0;
  int64_t after_last_read = 0;  // acknowledged, absent, and too late to count as lost
  int64_t in_transit = 0;       // absent from the last read of a test that did not finish
};

class KeyElements {
 public:
  KeyElements(const History& history, const linearizable::KeyGroup& key, InvariantModel model,
              bool lacks_copy)
      : history_(history), model_(model) {
    if (const Value initial = history.header().initial_of(key.key); initial.is_array())
      for (const Value& value : initial.as_array()) element_of(value).known = 0;
    bool last_read_failed = false;
    for (const uint32_t id : key.ids) {
      const Operation op = history[id];
      if (is_observation(history, op)) reads_.push_back(op);
      if (op.f() == f::read) {
        last_read_failed = op.type() != OpType::kOk;
        continue;
      }
      Element& element = element_of(op.argument());
      element.failed = element.failed && op.type() == OpType::kFail;
      if (op.type() == OpType::kOk) note_known(element, op);
    }
    std::ranges::reverse(reads_);
    // Assay's final reads wait for stale replicas. An earlier read proves no loss.
    const HistoryHeader& header = history.header();
    if (header.raw[kOwnWorkload].is_object() && !claimed::linearizable_reads(header) &&
        !reads_.empty() && !is_marked_final(reads_.front()))
      reads_.clear();
    lacks_final_read_ = is_truncated(header) || lacks_copy ||
                        (header.raw[kUnfinished].is_string() && last_read_failed &&
                         !reads_.empty() && !is_marked_final(reads_.front()));
    if (model == InvariantModel::kSetFinal && !reads_.empty())
      reads_ = {*std::ranges::max_element(reads_, {}, &Operation::return_position)};
  }

  size_t check(Totals& totals, std::optional<Finding>& violation) {
    if (reads_.empty()) return 0;
    for (uint32_t rank = 0; rank < reads_.size(); ++rank) take_read(rank, violation);
    const Element* first_lost = nullptr;
    const Totals before = totals;
    for (const Element& element : elements_) {
      const bool missed = element.streak < reads_.size() &&
                          element.known <= reads_[element.streak].invoke_position();
      if (missed && element.streak == 0 && lacks_final_read_) {
        ++totals.in_transit;
      } else if (missed && element.streak == 0) {
        ++totals.lost;
        if (first_lost == nullptr) first_lost = &element;
      } else if (element.last_rank != kNoRank) {
        ++totals.present;
        totals.stale += missed;
        if (missed && reads_are_current_ && !violation) violation = stale(element);
        totals.failed_but_present += element.failed && element.known_by;
      } else {
        ++totals.never_read;
        totals.after_last_read += element.known != kOpen;
      }
    }
    if (first_lost != nullptr) violation = lost(*first_lost, totals.lost - before.lost);
    return violation || totals.present > before.present ? reads_.size() : 0;
  }

 private:
  static constexpr uint32_t kNoRank = UINT32_MAX;
  struct Element {
    Value value;
    Position known = kOpen;
    std::optional<uint32_t> known_by;  // none: it is an initial element
    bool failed = true;                // every add of it failed
    uint32_t streak = 0;               // how many of the last reads have it
    uint32_t last_rank = kNoRank;
  };

  Element& element_of(const Value& value) {
    const auto number = numbers_.id(value);
    return number < elements_.size() ? elements_[number] : elements_.emplace_back(Element{value});
  }
  static void note_known(Element& element, const Operation& op) {
    if (op.return_position() >= element.known) return;
    element.known = op.return_position();
    element.known_by = static_cast<uint32_t>(op.id());
  }

  void take_read(uint32_t rank, std::optional<Finding>& violation) {
    const Operation& read = reads_[rank];
    const Value result = read.result();
    if (!result.is_array()) return;
    const auto report = [&](const char* anomaly, const Value& value, const char* why) {
      violation =
          Finding{.anomaly = anomaly,
                  .headline = fmt::format("{} read {:.60}{}", who(read), value.to_json(), why),
                  .operations = {static_cast<uint32_t>(read.id())}};
    };
    bool reported = false;
    for (const Value& value : result.as_array()) {
      const auto number = numbers_.find(value);
      if (number == ValueNumbers::kNone) {
        if (!std::exchange(reported, true))
          report("unexpected element", value, ", which no client tried to add");
        continue;
      }
      Element& element = elements_[number];
      if (element.last_rank == rank && model_ == InvariantModel::kSetFull &&
          !std::exchange(reported, true))
        report("duplicate element", value, " twice in one result");
      element.last_rank = rank;
      element.streak += element.streak == rank;
      note_known(element, read);
    }
  }

  Finding lost(const Element& element, int64_t count) const {
    return missing(element, "the last read",
                   {.anomaly = count == 1 ? "lost element" : grouped(count) + " lost elements"});
  }
  Finding stale(const Element& element) const {
    return missing(element, "a read", {.anomaly = "stale read", .variant = anomaly_variant::kRead});
  }

  // Adds the witness: the latest read that lacks the element.
  Finding missing(const Element& element, std::string_view which, Finding finding) const {
    const Operation& read = reads_[element.streak];
    std::string known = "is an initial element";
    if (element.known_by) {
      const Operation by = history_[*element.known_by];
      known = fmt::format("{} had {} before", who(by), by.f() == f::read ? "read" : "added");
      finding.operations.push_back(*element.known_by);
    }
    finding.operations.push_back(static_cast<uint32_t>(read.id()));
    finding.headline = fmt::format("{}, by {}, lacks {:.60}, which {}", which, who(read),
                                   element.value.to_json(), known);
    return finding;
  }

  const History& history_;
  InvariantModel model_;
  const bool reads_are_current_ = stock_read_level(history_.header()) == ReadLevel::kLinearizable;
  bool lacks_final_read_ = false;
  ValueNumbers numbers_;
  std::vector<Element> elements_;
  std::vector<Operation> reads_;  // the last to begin comes first
};

void add_totals(const Totals& totals, InvariantModel model, Verdict& verdict) {
  verdict.counts.insert(verdict.counts.end(), {{"elements present", totals.present},
                                               {"elements lost", totals.lost},
                                               {"elements stale", totals.stale},
                                               {"elements never read", totals.never_read}});
  const auto allowed = [&](std::string_view what) {
    const char* rename = model == InvariantModel::kBroadcast ? " --rename broadcast=add" : "";
    verdict.facts.emplace_back(
        fact::kNotTested,
        fmt::format("{}; `--model linearizable-set{}` checks every read", what, rename));
  };
  if (totals.stale > 0 && verdict.safety != Safety::kInvalid) {
    allowed(counted(totals.stale, "element was", "elements were") +
            " missing from a stale read, which this model allows");
  } else {
    allowed("linearizability");
  }
  if (totals.failed_but_present > 0)
    allowed(counted(totals.failed_but_present, "element was", "elements were") +
            " read although the add failed, which this model allows");
  if (totals.in_transit > 0 && verdict.safety != Safety::kInvalid) {
    verdict.safety = Safety::kUnknown;
    verdict.reason =
        "the history lacks its final reads: " + counted(totals.in_transit, "element", "elements") +
        " may be lost or only late";
  }
  if (totals.after_last_read == 0) return;
  const std::string late = counted(totals.after_last_read, "add was", "adds were") +
                           " acknowledged after the last read began, and never read";
  // Jepsen would call these lost, which the history does not prove.
  if (model == InvariantModel::kSetFinal && verdict.safety == Safety::kValid) {
    verdict.safety = Safety::kUnknown;
    verdict.reason = "there is no final read: " + late;
    verdict.facts.emplace_back(fact::kRemedy, "read after the last add, or use `--model set-full`");
  } else {
    verdict.facts.emplace_back(fact::kNotTested, late);
  }
}

class SetElements : public Checker {
 public:
  std::string_view name() const override { return "set-elements"; }
  std::string_view summary() const override {
    return "a growing set loses no acknowledged element and invents none";
  }
  bool applies(const History& history) const override {
    const auto model = invariant_model_of(history);
    return model == InvariantModel::kSetFinal || model == InvariantModel::kSetFull ||
           model == InvariantModel::kGSet || model == InvariantModel::kBroadcast;
  }
  Result<void> accepts(const History& history) const override {
    return fits_invariant_model(
        history, model_of(history), [](const Value&) { return true; },
        [](const Value& result) { return result.is_array(); });
  }
  Verdict check(const History& history, const Budget& budget) const override {
    const InvariantModel model = model_of(history);
    const bool lacks_copy = may_lack_a_final_copy(history);
    Totals totals;
    Verdict verdict = check_invariant(
        "set-elements", history, model, budget, "no element was lost or invented",
        [&](const auto& key, auto& violation) {
          violation = read_against_claims(history, key);
          return KeyElements(history, key, model, lacks_copy).check(totals, violation);
        });
    add_totals(totals, model, verdict);
    return verdict;
  }

 private:
  static InvariantModel model_of(const History& history) {
    return invariant_model_of(history).value_or(InvariantModel::kSetFull);
  }
};

}  // namespace
}  // namespace assay::set_elements

namespace assay {

const Checker& set_elements_checker() {
  static const set_elements::SetElements checker;
  return checker;
}

}  // namespace assay
