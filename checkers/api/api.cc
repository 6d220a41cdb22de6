// api: every answer to a generated call is the one that the reference model gives.
#include <algorithm>
#include <functional>
#include <map>
#include <utility>

#include "checkers/api/api_variants.h"
#include "checkers/api/replay.h"
#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay::api {
namespace {

// The store does not take such a call at all, so the run has not tested what was declared.
bool is_rejection(std::string_view error_class) {
  constexpr std::string_view kInvalidCall = "invalid", kUnimplementedCall = "unimplemented";
  return error_class == kInvalidCall || error_class == kUnimplementedCall;
}

constexpr size_t kListedPerKind = 3;

std::string_view variant_of(ViolationKind kind) {
  using namespace api_variant;
  constexpr std::string_view kNames[] = {kRead,      kWrite,      kComparison, kRevision,
                                         kStaleRead, kCompaction, kWatch};
  return kNames[static_cast<int>(kind)];
}

// What is wrong with a watch whatever was written; empty if nothing is.
std::string flaw_of(const Watch& watch, const Timeline& timeline) {
  const WatchSeen& seen = watch.seen;
  int64_t reached = watch.from;
  for (const WatchedEvent& event : seen.events) {
    if (event.revision < reached)
      return fmt::format("reported revision {} when it had reached {}", event.revision, reached);
    reached = event.revision;
  }
  for (const WatchMark& mark : seen.progress)
    if (mark.events < seen.events.size() && seen.events[mark.events].revision <= mark.revision)
      return fmt::format("reported revision {} after announcing progress up to {}",
                         seen.events[mark.events].revision, mark.revision);
  if (!seen.split.empty())
    return fmt::format("split revision {} over several messages", seen.split.front());
  if (seen.end == WatchEnd::kCompacted && !timeline.may_be_compacted(seen.next, watch.op))
    return fmt::format("ended as compacted, but revision {} was available", seen.next);
  return "";
}

class ApiAudit {
 public:
  ApiAudit(const History& history, const Calls& calls, const Budget& budget)
      : history_(history), calls_(calls), budget_(budget) {}

  Verdict run() {
    for (const Call& call : calls_.calls) prefixes_[call.op.key().text()].calls.push_back(&call);
    calls_.has(ApiFeature::kRevisions) ? check_with_revisions() : check_without_revisions();
    summarize();
    return std::move(verdict_);
  }

 private:
  void check_with_revisions() {
    const Timeline timeline(history_, calls_);
    bool ordered = true;
    for (const Violation& violation : timeline.violations()) {
      add(violation);
      ordered &= violation.kind != ViolationKind::kRevision;
    }
    for (const Watch& watch : calls_.watches) {
      if (const std::string flaw = flaw_of(watch, timeline); !flaw.empty()) {
        add({ViolationKind::kWatch,
             watch.op.id(),
             {fmt::format("Wrong watch: {} {}.", describe(watch.op), flaw),
              "Call: " + abridged(watch.op.argument())}});
      } else {
        prefixes_[watch.op.key().text()].watches.push_back(&watch);
      }
    }
    replay_prefixes([&](const PrefixCalls& prefix) {
      ReplayResult result = replay_by_revision(prefix, timeline, budget_);
      if (ordered || !result.violation) return result;
      // Revisions that are no order would make right answers look wrong.
      result.violation->kind = ViolationKind::kRevision;
      result.undecided = "answers cannot be checked once their revisions are out of order";
      return result;
    });
  }

  void check_without_revisions() {
    replay_prefixes([&](const PrefixCalls& prefix) { return replay_in_sequence(prefix, budget_); });
    const auto is_unchecked = [](const Call& call) { return call.is_ok() && call.stale; };
    if (std::ranges::any_of(calls_.calls, is_unchecked))
      verdict_.add({.name = "stale-reads",
                    .safety = Safety::kUnknown,
                    .reason = "reads that may be stale cannot be checked without revisions"});
  }

  // A replay stops at a violation. It is repeated past each kind that it has found, so that a known
  // failure hides no other kind.
  void replay_prefixes(const std::function<ReplayResult(const PrefixCalls&)>& replay) {
    for (auto& [name, prefix] : prefixes_) {
      prefix.no_op_keeps_token = calls_.no_op_keeps_token;
      while (true) {
        const ReplayResult result = replay(prefix);
        take(name, result);
        if (!result.violation || !result.undecided.empty()) break;
        prefix.reported.insert(result.violation->kind);
        // Wrong watches must not decide which indeterminate writes took effect.
        if (result.violation->kind == ViolationKind::kWatch) prefix.watches.clear();
      }
    }
  }

  void take(std::string_view prefix, const ReplayResult& result) {
    resolved_ += result.resolved;
    states_max_ = std::max(states_max_, result.states_max);
    if (result.violation) add(*result.violation);
    if (!result.undecided.empty())
      verdict_.add(
          {.name = std::string(prefix), .safety = Safety::kUnknown, .reason = result.undecided});
  }

  void add(const Violation& violation) {
    const std::string_view variant = variant_of(violation.kind);
    Anomaly anomaly = anomaly_of(history_, {&violation.operation, 1}, variant);
    const size_t nth = ++found_[violation.kind];
    if (nth > kListedPerKind) return add_unlisted_anomaly(std::move(anomaly), verdict_);
    Witness witness{.operations = violation.others, .lines = violation.lines};
    witness.operations.push_back(violation.operation);
    std::ranges::sort(witness.operations);
    std::string reason = violation.lines.front();
    reason.pop_back();
    verdict_.add({.name = fmt::format("{}-{}", variant, nth),
                  .safety = Safety::kInvalid,
                  .reason = std::move(reason),
                  .witness = std::move(witness),
                  .anomalies = {std::move(anomaly)}});
  }

  void summarize() {
    int64_t answered = 0, indeterminate = 0, refused = 0, rejected = 0, events = 0;
    for (const Call& call : calls_.calls) {
      const std::string_view cls = call.op.error_class().text();
      answered += call.is_ok();
      indeterminate += call.is_indeterminate_write();
      refused += api_error::is_answer(cls);
      rejected += is_rejection(cls);
    }
    for (const Watch& watch : calls_.watches) events += std::ssize(watch.seen.events);
    verdict_.counts = {{"prefixes", std::ssize(prefixes_)},
                       {"answers", answered},
                       {"compacted or future revisions refused", refused},
                       {"watch events", events},
                       {"indeterminate writes", indeterminate},
                       {"of these, took effect", resolved_},
                       {"possible states, at most", states_max_}};
    if (verdict_.safety == Safety::kInvalid && rejected > 0)
      verdict_.add({.name = "rejected-calls",
                    .safety = Safety::kUnknown,
                    .reason = "the store rejected calls that its claims allow"});
    if (verdict_.safety != Safety::kValid) return;
    if (rejected > 0) {
      nothing_judged(fmt::format("the store rejected {} that its claims allow",
                                 counted(rejected, "call", "calls")),
                     "answers to the rejected calls",
                     "see their errors; `--set api.without=FEATURE` leaves a feature out",
                     verdict_);
    } else if (answered == 0) {
      nothing_judged("no API call succeeded", "API calls that succeed",
                     "see the errors of the failed calls", verdict_);
    } else {
      verdict_.reason = fmt::format("{} answers and {} watch events match the reference model",
                                    grouped(answered), grouped(events));
    }
  }

  const History& history_;
  const Calls& calls_;
  const Budget& budget_;
  std::map<std::string_view, PrefixCalls> prefixes_;
  std::map<ViolationKind, size_t> found_;
  int64_t resolved_ = 0, states_max_ = 0;
  Verdict verdict_{.name = "api"};
};

class ApiChecker final : public Checker {
 public:
  std::string_view name() const override { return "api"; }
  std::string_view summary() const override {
    return "range reads, deletes, transactions and watches answer as the reference model does";
  }
  // Leases delete keys without a call, which the model does not know.
  bool applies(const History& history) const override {
    const std::vector<Symbol>& names = history.operation_names();
    return std::ranges::any_of(names, is_api_call) && std::ranges::none_of(names, is_lease_call);
  }
  Result<void> accepts(const History& history) const override {
    const auto calls = calls_of(history);
    return calls ? Result<void>() : calls.error();
  }
  Verdict check(const History& history, const Budget& budget) const override {
    const auto calls = calls_of(history);
    return ApiAudit(history, *calls, budget).run();
  }
};

}  // namespace
}  // namespace assay::api

namespace assay {

const Checker& api_checker() {
  static const api::ApiChecker checker;
  return checker;
}

}  // namespace assay
