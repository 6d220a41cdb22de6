// actions: an action does what it reports, and works again after the last heal.
//
// A fault excuses a failed call. An action that never works again may also be one that works only
// once, or only on some nodes, so it is a violation only where the description or the run rules
// that out. Any other failure is left unchecked, with the member that would decide it.

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/cluster/count_names.h"
#include "checkers/cluster/joins.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/history/action_calls.h"
#include "checkers/history/episode_lines.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "checkers/judging/registry.h"
#include "checkers/timeline/owed.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay {
namespace action_check {
namespace {

enum class Role : uint8_t { kUnknown, kLeader, kFollower };

struct Call : ActionCall {
  bool disturbed = false;
  bool follows_heal = false;
  Role role = Role::kUnknown;
};
using Calls = std::vector<Call>;

class Action {
 public:
  Action(const History& history, const ClusterTimeline& timeline,
         const std::vector<ActionCall>& calls)
      : history_(history),
        kind_(calls.front().kind),
        traits_(traits_of(history.header(), kind_).action.value_or(ActionTraits{})) {
    find_disturbances(timeline);

    for (const ActionCall& call : calls) {
      const Symbol leader = timeline.view.leader_at(call.begin, topology_.group_of(call.node));
      calls_.push_back({call, is_disturbed(call.begin, call.end), follows_heal(call, timeline),
                        leader.empty()        ? Role::kUnknown
                        : leader == call.node ? Role::kLeader
                                              : Role::kFollower});
      by_node_[call.node.text()].push_back(calls_.back());
    }
  }

  void check(Verdict& verdict) const {
    const int64_t failed = std::ranges::count(calls_, false, &Call::is_done);
    if (failed == 0) return;
    const Call& last = *std::ranges::find(calls_.rbegin(), calls_.rend(), false, &Call::is_done);
    verdict.counts.emplace_back(std::string(count_name::kFailedCallsOf) + kind_, failed);
    verdict.facts.emplace_back(std::string(count_name::kFailedCallsOf) + kind_, last.evidence);
    for (const Call& call : calls_)
      if (call.outcome == ActionOutcome::kRefuted && !call.disturbed)
        return verdict.add(refuted(call));
    const bool recovers =
        traits_.once == true
            ? any_call(&Call::is_done)
            : any_call([](const Call& call) { return call.in_audit && call.is_done(); });
    // An audit that was cut short has not waited for the lease of an interrupted call.
    const auto is_audited = [is_whole = ended_early(history_).empty()](const Calls& calls) {
      const Call& last = calls.back();
      return last.in_audit && !last.is_done() &&
             (is_whole ||
              last.end - std::ranges::find(calls, true, &Call::in_audit)->begin >= seconds(60));
    };
    if (!recovers && is_audited(calls_) && is_stuck(calls_)) return verdict.add(stuck(calls_));
    for (const auto& [node, calls] : by_node_)
      if (recovers && is_audited(calls) && must_work_there(calls) && is_stuck(calls))
        return verdict.add(stuck(calls));
    note_unexplained(recovers, verdict);
  }

 private:
  bool any_call(const auto& test) const { return std::ranges::any_of(calls_, test); }

  // A fault disturbs until the store was seen to recover from it, or has had its time.
  void find_disturbances(const ClusterTimeline& timeline) {
    std::set<Nanos> recovered{kNever};
    for (const auto& [line, position] : history_.observations())
      if ((line.f.text() == "episode" && line.value["recovery"].is_int()) ||
          (line.f == f::phase && line.value["phase"] == Value("final")))
        recovered.insert(line.time);
    for (const FaultInterval& fault : timeline.faults)
      if (fault.kind != kind_)
        disturbances_.emplace_back(
            fault.asked, fault.healed_at == kNever
                             ? kNever
                             : std::min(*recovered.lower_bound(fault.healed_at),
                                        fault.healed_at + audit_time_of(history_.header())));
    for (const ActionCall& other : action_calls(history_))
      if (other.in_audit && other.is_done() && other.kind != kind_)
        disturbances_.emplace_back(other.begin, other.end + gap_max_of(history_.header()));
    for (const FaultInterval& backoff : timeline.backoffs)
      disturbances_.emplace_back(backoff.asked, backoff.healed_at);
    for (const HostStall& stall : host_stalls(history_, seconds(1)))
      disturbances_.emplace_back(stall.begin, stall.end);
  }

  bool is_disturbed(Nanos from, Nanos to) const {
    return std::ranges::any_of(
        disturbances_, [&](const auto& span) { return span.first <= to && from < span.second; });
  }

  // Timers that ran during a fault can cause an election after the store was seen to serve again.
  // That explains a call that failed, but no wrong result.
  bool follows_heal(const ActionCall& call, const ClusterTimeline& timeline) const {
    const Nanos failover = failover_allowed(timing_of(history_.header()));
    return std::ranges::any_of(timeline.faults, [&](const FaultInterval& fault) {
      return fault.kind != kind_ && fault.healed_at <= call.begin &&
             call.begin - fault.healed_at < failover;
    });
  }

  static Calls::const_iterator after_last_success(const Calls& calls) {
    return std::ranges::find(calls.rbegin(), calls.rend(), true, &Call::is_done).base();
  }

  // It never failed without a cause before, as it would with a cooldown.
  bool stopped_at_a_fault(const Calls& calls) const {
    const auto first = after_last_success(calls);
    const auto failed_alone = [&](const Call& call) {
      return call.end <= first->begin && !call.is_done() && !call.disturbed;
    };
    return !any_call(failed_alone) &&
           is_disturbed(first == calls.begin() ? Nanos{} : std::prev(first)->begin, first->end);
  }

  bool repeats() const {
    return traits_.once == false || std::ranges::any_of(by_node_, [](const auto& node) {
             return std::ranges::count(node.second, true, &Call::is_done) > 1;
           });
  }

  // `calls` end with a failure in the audit.
  bool is_stuck(const Calls& calls) const {
    const Call& last = calls.back();
    // One that has never worked may be a mistake in the description.
    const auto worked_in_time = [&](const Call& call) {
      return call.is_done() && (last.outcome != ActionOutcome::kTimedOut ||
                                (call.end - call.begin) * 4 < last.end - last.begin);
    };
    if (last.disturbed || last.outcome == ActionOutcome::kUnverified) return false;
    if (traits_.once == true)
      return calls.front().disturbed && last.outcome == ActionOutcome::kFailed &&
             last.evidence != calls.front().evidence;
    return any_call(worked_in_time) && repeats() && stopped_at_a_fault(calls);
  }

  // No client writes during the audit, so after one success there may be no work left for the
  // others.
  bool must_work_there(const Calls& calls) const {
    const auto success = std::ranges::find_if(
        calls_, [](const Call& call) { return call.in_audit && call.is_done(); });
    const auto failed_before = [&](const Call& call) {
      return !call.disturbed && call.end <= success->begin;
    };
    const auto worked_in_role = [&](const Call& call) {
      return call.is_done() && call.role == calls.back().role &&
             (call.role != Role::kUnknown || traits_.once == false);
    };
    const auto in_audit = [](const Call& call) { return call.in_audit; };
    // An audit that follows a role leaves a node as soon as the action works elsewhere.
    return success != calls_.end() && calls.back().begin >= success->end &&
           std::ranges::count_if(calls, in_audit) > 1 &&
           std::any_of(after_last_success(calls), calls.end(), failed_before) &&
           any_call(worked_in_role);
  }

  Verdict refuted(const Call& call) const {
    Verdict part{.name = kind_, .safety = Safety::kInvalid};
    part.reason = fmt::format(
        "the action {} reported success without a fault, but its verify failed at {} ({})", kind_,
        format_point(call.end), call.evidence);
    part.witness = Witness{.lines = {part.reason}};
    part.anomalies = {{kind_, call.begin, call.end, {}, {std::string(call.node.text())}}};
    return part;
  }

  Verdict stuck(const Calls& calls) const {
    const auto first = after_last_success(calls);
    const Call& last = calls.back();
    Verdict part{.name = kind_};
    const std::string text = fmt::format(
        "the action {} did not work again after the last heal: {} failed since {} ({})", kind_,
        counted(calls.end() - first, "call", "calls"), format_point(first->begin), last.evidence);
    report_shortfall(history_,
                     {text,
                      std::ranges::find(calls, true, &Call::in_audit)->begin,
                      last.end,
                      {std::string(last.node.text())}},
                     part);
    for (Anomaly& anomaly : part.anomalies) {
      anomaly.variant = kind_;
      anomaly.begin = anomaly.end = first->end;  // in the episode that broke it
    }
    part.facts.emplace_back(fact::kRemedy,
                            traits_.once.has_value()
                                ? "see what the interrupted call left behind in the node's folder"
                                : fmt::format("see what an interrupted call left behind; if the "
                                              "action can run out of work, set `actions.{}.once`",
                                              kind_));
    return part;
  }

  void note_unexplained(bool recovers, Verdict& verdict) const {
    Calls open = calls_;
    std::erase_if(open, [&](const Call& call) {
      const Call& last = by_node_.at(call.node.text()).back();
      const auto took_its_place = [&](const Call& other) {
        return other.is_done() && other.end >= last.end &&
               topology_.group_of(other.node) == topology_.group_of(call.node);
      };
      const bool is_retried = call.in_audit && any_call(took_its_place);
      return call.is_done() || (recovers && (call.disturbed || call.follows_heal || is_retried));
    });
    if (open.empty()) return;
    const Call& last = open.back();
    std::string advice = fmt::format(
        "make its command succeed whenever the store is healthy, or set actions.{}.victims", kind_);
    if (!recovers && traits_.once == true)
      advice = fmt::format("actions.{}.verify would tell whether it has completed", kind_);
    if (!recovers && !traits_.once.has_value() && any_call(&Call::is_done))
      advice =
          fmt::format("set actions.{}.once to true if it works only once, else to false", kind_);
    if (!recovers && !last.in_audit) advice = "the run ended before it was tried again";
    if (last.outcome == ActionOutcome::kTimedOut)
      advice = fmt::format("raise actions.{}.within", kind_);
    leave_unchecked(
        {FactKind::kAction,
         fmt::format("{} failed, and no fault explains it: {} ({})", kind_, advice, last.evidence),
         std::ssize(open)},
        verdict);
  }

  const History& history_;
  const Topology topology_{history_.header()};
  const std::string kind_;
  const ActionTraits traits_;
  std::vector<std::pair<Nanos, Nanos>> disturbances_;
  Calls calls_;
  std::map<std::string_view, Calls> by_node_;
};

class Actions final : public Checker {
 public:
  std::string_view name() const override { return "actions"; }
  std::string_view summary() const override {
    return "each action does what it reports, and works again after the last heal";
  }
  bool applies(const History& history) const override {
    return !action_calls(history).empty() || hung_join(history);
  }

  Verdict check(const History& history, const Budget&) const override {
    const std::vector<ActionCall> calls = action_calls(history);
    const std::optional<HungJoin> join = hung_join(history);
    if (calls.empty() && !join)
      return {.name = "actions", .safety = Safety::kVacuous, .reason = "no action ran"};
    Verdict verdict{.name = "actions",
                    .reason = fmt::format("{} of {} succeeded",
                                          std::ranges::count(calls, true, &ActionCall::is_done),
                                          counted(calls.size(), "call", "calls"))};
    std::map<std::string, std::vector<ActionCall>> by_kind;
    for (const ActionCall& call : calls) by_kind[call.kind].push_back(call);
    const ClusterTimeline timeline = cluster_timeline(history);
    for (const auto& [kind, of_kind] : by_kind) Action(history, timeline, of_kind).check(verdict);
    if (join && !join->is_certain)
      leave_unchecked({FactKind::kAction, join->shortfall.what}, verdict);
    if (join && join->is_certain) {
      Verdict part{.name = std::string(kJoinAction)};
      report_shortfall(history, join->shortfall, part);
      for (Anomaly& anomaly : part.anomalies) anomaly.variant = part.name;
      verdict.add(std::move(part));
    }

    return verdict;
  }
};

}  // namespace
}  // namespace action_check

const Checker& actions_checker() {
  static const action_check::Actions checker;
  return checker;
}

}  // namespace assay
