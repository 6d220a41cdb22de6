// workload: a history of a store's own operations passes its workload's check, which is a program
// or the checker of one of Jepsen's workloads. The verdict has one child, named after the workload.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/check_model.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/program/alterations.h"
#include "checkers/program/model_check.h"
#include "checkers/program/program_model.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay::own_workload {
namespace {

Value as_program_sees(const Operation& op, const ProgramTraits& traits) {
  Value::Object members{{Symbol("id"), static_cast<int64_t>(op.id())},
                        {Symbol("process"), op.process().id},
                        {Symbol("f"), op.f()},
                        {Symbol("value"), op.argument()},
                        {Symbol("type"), to_string(op.type())},
                        {Symbol("result"), op.type() == OpType::kOk ? op.result() : Value()},
                        {Symbol("final"), is_final(op)},
                        {Symbol("start"), static_cast<int64_t>(op.invoke_position())}};
  if (op.type() != OpType::kInfo)
    members.emplace_back(Symbol("end"), static_cast<int64_t>(op.return_position()));
  if (traits.shares_keys) members.emplace_back(Symbol("key"), op.key());
  return Value::object(std::move(members));
}

// In seconds of the run. Null for an end that never came.
Value seconds_of(Nanos time) { return time == kNever ? Value() : Value(to_seconds(time)); }

Value faults_as_program_sees(const History& history) {
  Value::Array faults;
  for (const FaultInterval& fault : outages(history))
    faults.push_back(Value::object(
        {{Symbol("kind"), fault.kind},
         {Symbol("effect"), to_string(fault.effect)},
         {Symbol("nodes"), Value::array({fault.victims.begin(), fault.victims.end()})},
         {Symbol("start_time"), seconds_of(fault.asked)},
         {Symbol("end_time"), seconds_of(fault.healed_at)}}));
  return Value::array(std::move(faults));
}

class ProgramCheck {
 public:
  ProgramCheck(const History& history, const Budget& budget)
      : program_(*budget.program), traits_(program_.traits()), history_(history), budget_(budget) {
    program_.limit_memory(program_memory(budget));
  }

  Verdict run() {
    budget_.on_phase(CheckPhase::kDeciding);
    if (!traits_.has_model && !traits_.has_check) program_.fail("has neither a step nor a check");
    auto [verdict, has_rejection] = decide(history_, budget_, {});
    if (verdict.safety == Safety::kValid && !has_rejection && !program_.failure())
      require_a_rejection(verdict);
    return verdict;
  }

 private:
  ModelCheck decide(const History& history, const Budget& budget,
                    const ModelCheckOptions& options) {
    Verdict checked = traits_.has_check ? check_keys(history) : Verdict();
    if (!traits_.has_model || checked.safety != Safety::kValid) return {std::move(checked)};
    return check_program_model(history, budget, options);
  }

  Verdict check_keys(const History& history) {
    Verdict verdict;
    Findings findings(history, verdict, "history");
    const auto keys = keys_of(history, program_);
    for (const linearizable::PartGroup& key : keys) {
      if (program_.failure() || is_out_of_time(budget_, verdict)) break;
      try {
        if (auto finding = check_key(history, key)) {
          findings.add(key.part.names[0], std::move(*finding));
          if (&history == &history_) budget_.on_phase(CheckPhase::kRefuted);
        }
      } catch (const Abandon) {  // a failure of the program voids the verdict anyway
        verdict.add({.name = linearizable::part_name(key.part),
                     .safety = Safety::kUnknown,
                     .reason = "not decided within the memory limit"});
      }
    }
    findings.conclude();
    if (traits_.partitions) note_calls_in_no_part(history, keys, verdict);
    if (verdict.reason.empty())
      verdict.reason = "the workload's check holds on " + counted(keys.size(), "key", "keys");
    return verdict;
  }

  std::optional<Finding> check_key(const History& history, const linearizable::PartGroup& key) {
    // The times stand apart, because released libraries refuse further members in an operation.
    Value::Array ops, times;
    for (const uint32_t id : key.ids) {
      const Operation op = history[id];
      ops.push_back(as_program_sees(op, traits_));
      times.push_back(
          Value::pair(seconds_of(op.invoke_time()),
                      seconds_of(op.type() == OpType::kInfo ? kNever : op.return_time())));
    }
    const Value::Object request{{Symbol("history"), Value::array(std::move(ops))},
                                {Symbol("times"), Value::array(std::move(times))},
                                {Symbol("faults"), faults_}};
    const auto ask = [&] {
      return answer_or_abandon(program_.ask("check", request, WorkloadProgram::Effort::kLarge));
    };
    const Value answer = ask(), again = ask();
    const Value &text = answer["violation"], &witness = answer["witness"];
    if (text.is_null() != again["violation"].is_null())
      program_.fail(
          fmt::format("is not deterministic: its check both passed and failed on the key {:?}",
                      key.part.names[0].text()));
    if (answer == Value::object({{Symbol("violation"), Value()}})) return std::nullopt;
    const auto is_of_key = [&](const Value& id) {
      return id.is_int() && std::ranges::count(key.ids, id.as_int()) > 0;
    };
    if (!text.is_string() || !witness.is_array() ||
        !std::ranges::all_of(witness.as_array(), is_of_key)) {
      program_.fail_with_answer(
          R"({"violation": null} or {"violation": text, "witness": [id, ...]})", answer);
      return std::nullopt;
    }
    std::set<uint32_t> ids;
    for (const Value& id : witness.as_array()) ids.insert(static_cast<uint32_t>(id.as_int()));
    return Finding{.anomaly = "broken invariant",
                   .headline = fmt::format("{:.500}", text.as_text()),
                   .operations = {ids.begin(), ids.end()},
                   .assumes_failures = true};
  }

  void require_a_rejection(Verdict& verdict) {
    Budget silent = budget_;
    silent.explains = false;
    silent.on_phase = [](CheckPhase) {};
    bool rejected = false, undecided = true;
    // One alteration that is hard to refute must not take the time of the easy ones.
    for (const int turns : {1, INT_MAX}) {
      if (rejected || !std::exchange(undecided, false)) break;
      rejects_an_alteration(history_, [&](const History& altered) {
        const ModelCheck checked =
            decide(altered, silent, {.turns_max = turns, .rejection_suffices = true});
        const Safety safety = checked.verdict.safety;
        undecided = undecided || safety == Safety::kUnknown;
        // A program may throw at a result that no store returns, which is no acceptance either.
        rejected = safety == Safety::kInvalid || checked.has_rejection || program_.failure();
        program_.forget_failure();
        return rejected || budget_.exhausted();
      });
    }
    if (!rejected && budget_.exhausted())
      verdict.reason =
          "the model accepts the history, but the time ran out in the test of whether it accepts "
          "any";
    if (!rejected && !is_out_of_time(budget_, verdict))
      nothing_judged("the workload program also accepts this history with altered results",
                     "a result that the program could reject",
                     "compare results in its step or check", verdict);
  }

  WorkloadProgram& program_;
  const ProgramTraits& traits_;
  const History& history_;
  const Budget& budget_;
  const Value faults_ = faults_as_program_sees(history_);
};

Verdict check_with_program(const History& history, const Budget& budget) {
  if (budget.program == nullptr)
    return {.safety = Safety::kUnknown,
            .reason =
                "only the workload's program can check this history, and Assay runs none that a "
                "history names",
            .facts = {
                {std::string(fact::kRemedy), "name the program: `assay check --model ./PROGRAM`"}}};
  Verdict verdict = ProgramCheck(history, budget).run();
  if (const auto& failure = budget.program->failure())
    return {.safety = Safety::kUnknown, .reason = failure->message};
  return verdict;
}

class WorkloadChecker : public Checker {
 public:
  std::string_view name() const override { return "workload"; }
  std::string_view summary() const override {
    return "a store's own operations pass the check of their workload";
  }
  bool applies(const History& history) const override {
    return history.header().raw[kOwnWorkload].is_object();
  }
  Result<void> accepts(const History& history) const override {
    if (history.size() == 0) return {};
    if (needs_workload_program(history.header().raw)) return keys_fit(history, nullptr);
    const Checker* stock = stock_checker(history);
    if (stock != nullptr && stock != this && stock->applies(history))
      return stock->accepts(history);
    return input_error(fmt::format("{}: expected the checker of the history's model, found {:.80}",
                                   kOwnWorkload, history.header().raw[kOwnWorkload].to_json()));
  }
  Verdict check(const History& history, const Budget& budget) const override {
    const Checker* stock = stock_checker(history);
    Verdict part{.safety = Safety::kVacuous, .reason = "the history has no operations"};
    if (history.size() > 0)
      part = stock != nullptr ? stock->check(history, budget) : check_with_program(history, budget);
    part.name = history.header().raw[kOwnWorkload].text_or("name", "program");
    Verdict verdict{.name = "workload", .reason = part.reason};
    verdict.add(std::move(part));
    return verdict;
  }
  // A program's `check` is about whole histories, so only its model can refute a prefix.
  bool refutes(const History& prefix, const Budget& budget) const override {
    if (budget.program == nullptr || !budget.program->traits().has_model ||
        budget.program->traits().shares_keys)
      return false;
    // An open call may still return something that an unknown outcome does not stand for.
    ModelCheckOptions options;
    for (size_t id = 0; id < prefix.size() && options.end == kOpen; ++id)
      if (prefix[id].return_position() == kOpen) options.end = prefix[id].invoke_position();
    Budget silent = budget;
    silent.explains = false;
    return check_program_model(prefix, silent, options).verdict.safety == Safety::kInvalid;
  }

 private:
  static const Checker* stock_checker(const History& history) {
    return find_checker(history.header().raw[kOwnWorkload].text_or("checker", ""));
  }
};

}  // namespace
}  // namespace assay::own_workload

namespace assay {

const Checker& workload_checker() {
  static const own_workload::WorkloadChecker checker;
  return checker;
}

}  // namespace assay
