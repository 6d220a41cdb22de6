#include "checkers/linearizable/generic/general_story.h"

#include <algorithm>

#include "checkers/linearizable/direct/direct.h"
#include "checkers/linearizable/explain/error_mapping.h"
#include "checkers/witness/serving_node.h"
#include "checkers/witness/words.h"

namespace assay::linearizable {
namespace {

constexpr size_t kOperationsTold = 12;
constexpr size_t kTextMax = 120;  // of one operation, or of one state

// Of something long, the beginning and the end: what differs is mostly there.
std::string shortened(const std::string& text) {
  if (text.size() <= kTextMax) return text;
  constexpr size_t kHalf = kTextMax / 2 - 3;
  const auto boundary = [&](size_t at) {
    while ((text[at] & 0xc0) == 0x80) --at;
    return at;
  };
  return text.substr(0, boundary(kHalf)) + " ... " + text.substr(boundary(text.size() - kHalf));
}

class GeneralTeller {
 public:
  GeneralTeller(const History& history, const assay::Model& model, const PartGroup& group,
                const GeneralCore& core)
      : history_(history), model_(model), core_(core), timed_(Surroundings(history).timed) {
    if (core.start && core.ops.size() < kFew) find_context(group);
  }

  Story tell() {
    Story story;
    const Operation last = subject();
    story.anomaly = model_.anomaly(last);
    auto& lines = story.witness.lines;
    lines.push_back(headline(last));
    const size_t all = core_.ops.size();
    const size_t first = all > kOperationsTold ? all - kOperationsTold : 0;
    if (first > 0) {
      lines.push_back(counted(first, "operation", "operations") +
                      " before these must also be included in the witness");
    }
    if (context_) {
      story.witness.operations.push_back(*context_);
      lines.push_back(line(history_[*context_]));
    }
    for (size_t i = 0; i < all; ++i) {
      story.witness.operations.push_back(core_.ops[i]);
      if (i >= first) lines.push_back(line(history_[core_.ops[i]]));
    }
    if (core_.start) lines.push_back(before());
    if (core_.open > 0) {
      lines.push_back((core_.open == 1 ? std::string("1 other operation") : "each of " +
                       std::to_string(core_.open) + " other operations") +
                      " may take effect at any time after its invocation, or never; the violation remains");
    }
    if (!core_.minimal) lines.push_back("the time budget ran out before the witness was minimized");
    return story;
  }

 private:
  static constexpr size_t kFew = 6;

  CallEffect effect_of(const Operation& operation) const {
    ModelOp op{operation.f(), operation.key(), operation.argument(), operation.result(),
               operation.type()};
    (void)model_.role(history_.header(), operation, op);
    return model_.effect(op);
  }
  // The last acknowledged change before what matters: not a part of the proof, but of the picture.
  void find_context(const PartGroup& group) {
    const Operation at = history_[*core_.start];
    const Position start = core_.start_returns ? at.return_position() : at.invoke_position();
    for (uint32_t id : group.ids) {
      const Operation operation = history_[id];
      if (operation.invoke_position() >= start) return;
      if (operation.type() != OpType::kOk || operation.return_position() >= start) continue;
      if (effect_of(operation) == CallEffect::kObserves) continue;
      if (std::find(core_.ops.begin(), core_.ops.end(), id) != core_.ops.end()) continue;
      if (!context_ || operation.return_position() > history_[*context_].return_position()) {
        context_ = id;
      }
    }
  }
  // What the story is about: of those that answer a question, the one invoked last; else the last.
  // A witness that was not minimized has bystanders, so there it is the one whose answer ends it.
  Operation subject() const {
    for (const uint32_t id : core_.ops)
      if (!core_.minimal && history_[id].return_position() == core_.last) return history_[id];
    for (auto id = core_.ops.rbegin(); id != core_.ops.rend(); ++id) {
      const Operation operation = history_[*id];
      if (effect_of(operation) == CallEffect::kObserves) return operation;
    }
    return history_[core_.ops.back()];
  }
  std::string did(const Operation& operation) const {
    std::string text = "p" + std::to_string(operation.process().id) + " ";
    text += shortened(model_.did(operation));
    if (!operation.node().empty()) text += " at " + asked_node_text(operation);
    return text;
  }
  std::string headline(const Operation& last) const {
    const std::string text = did(last);
    const bool has_cause = !core_.cause.empty();
    const std::string cause = ": " + (has_cause ? core_.cause : "no linearization explains this");
    if (core_.ops.size() == 1) return has_cause ? text + cause : alone(last);
    if (core_.ops.size() > 2 && core_.ops.size() <= kFew)
      return together() + (has_cause ? "; " + core_.cause : "");
    const Operation* newest = nullptr;
    std::vector<Operation> others;
    for (uint32_t id : core_.ops) {
      if (id != last.id()) others.push_back(history_[id]);
    }
    for (const Operation& other : others) {
      if (other.return_position() > last.invoke_position()) continue;
      if (!newest || other.return_position() > newest->return_position()) newest = &other;
    }
    if (newest) return text + after(*newest, last) + did(*newest) + cause;
    const bool is_later = others.back().invoke_position() > last.return_position();
    return text + (is_later ? " before " : " while ") + did(others.back()) + cause;
  }
  // Of several that only together are impossible.
  std::string together() const {
    std::vector<std::string> all;
    for (uint32_t id : core_.ops) all.push_back(did(history_[id]));
    const bool known = core_.states.size() == 1 && !core_.states[0].empty();
    return (known ? "the state was " + shortened(core_.states[0]) + ", and " : std::string()) +
           "no linearization explains these operations: " + listed(all);
  }
  std::string alone(const Operation& last) const {
    std::string text = did(last);
    if (context_ && history_[*context_].return_position() < last.invoke_position()) {
      text += after(history_[*context_], last) + did(history_[*context_]);
    }
    if (core_.open > 0) {
      return text + ": neither the earlier operations nor " +
             (core_.open == 1 ? "the operation that" : "any of the " + std::to_string(core_.open) +
                                             " operations that") +
             " may have taken effect since can explain this";
    }
    if (core_.states.size() != 1 || core_.states[0].empty()) {
      return text + ": no earlier operation explains this";
    }
    return text + ", but no operation changed the state from " + shortened(core_.states[0]);
  }
  std::string after(const Operation& earlier, const Operation& later) const {
    if (!is_timed(later) || later.invoke_time() < earlier.return_time()) return ", after ";
    return ", " + format_duration(later.invoke_time() - earlier.return_time()) + " after ";
  }
  bool is_timed(const Operation& operation) const {
    return timed_ && operation.invoke_time().count >= 0;
  }
  std::string line(const Operation& operation) const {
    std::string text = did(operation);
    if (operation.return_position() == kOpen) {
      return text + " (from " +
             (is_timed(operation) ? exact_point(operation.invoke_time())
                                  : "index " + std::to_string(operation.invoke_index())) +
             " on)";
    }
    if (is_timed(operation)) {
      return text + " (" + exact_point(operation.invoke_time()) + " to " +
             exact_point(operation.return_time()) + ")";
    }
    return text + " (index " + std::to_string(operation.invoke_index()) + " to " +
           std::to_string(operation.return_index()) + ")";
  }
  std::string before() const {
    const Operation at = history_[*core_.start];
    const std::string when =
        "before " +
        (is_timed(at) ? exact_point(core_.start_returns ? at.return_time() : at.invoke_time())
                      : "index " + std::to_string(core_.start_returns ? at.return_index()
                                                                      : at.invoke_index()));
    std::vector<std::string> states;
    for (const std::string& state : core_.states) {
      if (!state.empty()) states.push_back(shortened(state));
    }
    if (states.empty() || states.size() != core_.states.size() || states.size() > 3) {
      return "the operations " + when + " matter only through the states that they can produce";
    }
    std::string text = states[0];
    for (size_t i = 1; i < states.size(); ++i) text += " or " + states[i];
    return "in every linearization of the operations " + when + ", the resulting state is " + text;
  }

  const History& history_;
  const assay::Model& model_;
  const GeneralCore& core_;
  std::optional<uint32_t> context_;  // an operation
  const bool timed_;
};

}  // namespace

Story tell(const History& history, const assay::Model& model, const PartGroup& group,
           const GeneralCore& core) {
  return GeneralTeller(history, model, group, core).tell();
}

std::string whose_word(const History& history, const assay::Model& model, const PartGroup& group,
                       Position last, const ShrinkLimits& limits) {
  FailedOperations failed;
  for (const uint32_t id : group.ids) {
    const Operation operation = history[id];
    if (operation.invoke_position() > last || operation.type() != OpType::kFail) continue;
    ModelOp op{operation.f(), operation.key(), operation.argument(), Value(), OpType::kInfo};
    if (model.role(history.header(), operation, op) == CallRole::kMay) failed.all.push_back(id);
  }
  failed.judge_with = [&](std::vector<uint32_t> unknown, const ShrinkLimits& within) {
    GeneralSearchOptions options;
    options.work_max = within.work_max;
    options.exhausted = within.exhausted;
    const GeneralOptions weaker{.unknown = std::move(unknown), .end = last + 1};
    if (const auto direct = check_directly(history, model, group, weaker, options))
      return direct->found.outcome;
    return general_search(prepare(history, model, group, weaker), options).outcome;
  };
  failed.rests_on = [&](uint32_t id) { return rests_on_failure(history[id]); };
  return error_mapping_sentence(std::move(failed), limits);
}

}  // namespace assay::linearizable
