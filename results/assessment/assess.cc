#include "results/assessment/assess.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/episode_lines.h"
#include "checkers/witness/words.h"
#include "results/assessment/gaps.h"
#include "results/assessment/guarantee_status.h"
#include "results/assessment/incident_caveats.h"

namespace assay {
namespace {

using RunList = std::span<const RunEvidence>;

constexpr const char* kActionEndedFirst = "the action always ended before the fault took effect";

std::string some_of(std::vector<std::string> names) {
  constexpr size_t kNamesMax = 6;
  if (names.size() > kNamesMax) {
    names[kNamesMax - 1] = fmt::format("{} more", names.size() - kNamesMax + 1);
    names.resize(kNamesMax);
  }
  return listed(names);
}

ItemStatus item_status_of(const GuaranteeResult& row) {
  if (row.status == Status::kValid || is_violation(row.status)) return ItemStatus::kTested;
  const bool lacks_fault = row.status == Status::kNotTested &&
                           std::ranges::any_of(row.faults, &RequiredFaultResult::untestable);
  return row.status == Status::kNotClaimed || row.accepted || lacks_fault ? ItemStatus::kImpossible
                                                                          : ItemStatus::kNotReached;
}

Inventory with_statuses(Inventory inventory, RunList runs,
                        const std::vector<GuaranteeResult>& rows) {
  ItemSet tested, searched, left_out;
  for (const RunEvidence& run : runs) {
    (run.purpose.is_search() ? searched : tested).merge(run.tested_items());
    left_out.insert(run.purpose.left_out.begin(), run.purpose.left_out.end());
  }
  for (InventoryItem& one : inventory.items) {
    // What the store declares is a goal, which only the checklist can reach.
    if (!one.declared && searched.contains(one.id)) tested.insert(one.id);
    if (one.status == ItemStatus::kTested) one.status = ItemStatus::kNotReached;
    if (one.status == ItemStatus::kNotReached && left_out.contains(one.id)) {
      one.status = ItemStatus::kExcluded;
      one.reason = kAvoidsFailure;
    }
    if (one.status == ItemStatus::kNotReached && !tested.contains(one.id) &&
        tested.contains({one.id.kind, one.id.name + kTooLateSuffix}))
      one = {.id = one.id, .status = ItemStatus::kImpossible, .reason = kActionEndedFirst};
    if (one.status == ItemStatus::kImpossible || !tested.contains(one.id)) continue;
    one.status = ItemStatus::kTested;
    one.reason.clear();
  }
  for (const GuaranteeResult& row : rows) {
    InventoryItem* claim = inventory.find({ItemKind::kClaim, row_id(row.guarantee, row.level)});
    if (claim == nullptr) continue;
    claim->status = item_status_of(row);
    claim->reason = claim->status == ItemStatus::kTested ? "" : row.reason;
  }
  return inventory;
}

class Concluder {
 public:
  Concluder(const Obligations& obligations, RunList runs, const UntestableFaults& untestable,
            const Inventory& inventory, Triggers known)
      : runs_(runs), untestable_(untestable.with_left_out(runs)), known_(std::move(known)) {
    for (const RunEvidence& run : runs)
      if (!run.purpose.is_search() && !run.purpose.control_run && !run.purpose.repeats_failure)
        add_new_triggers(run.purpose.avoided, avoided_);
    conclusion_.verdict = Status::kValid;
    for (const Obligation& obligation : obligations.guarantees)
      conclusion_.guarantees.push_back(
          assess_guarantee(obligation, obligations, runs, untestable_));
    conclusion_.inventory = with_statuses(inventory, runs, conclusion_.guarantees);
  }

  // Of equally bad reasons, the first is given.
  Conclusion conclude() {
    using enum Status;
    worsen(kInvalid, "the store violates ", guarantees_that_are(kInvalid));
    worsen(kInvalid, "", wrong_copies());
    worsen(kInvalid, "a violation outside the claimed guarantees was found in ",
           runs_that_are(kInvalid));
    worsen(kFailed, "the harness failed in ", runs_that_are(kFailed));
    worsen(kBlocked, "no safety violation, but the store made no progress in ",
           runs_that_are(kBlocked));
    worsen(kUnknown, "undecided: ", runs_that_are(kUnknown));
    worsen(kUnknown, "undecided: ", guarantees_that_are(kUnknown));
    worsen(kVacuous, "test cases were not run: ", runs_that_are(kNotRun));
    worsen(kVacuous, "negative controls were not detected: ", missed_controls());
    explain_vacuous_runs();
    explain_vacuous_guarantees();
    explain_gaps();
    explain_avoided();
    if (conclusion_.verdict == kValid) explain_valid();
    add_caveats();
    list_gaps();
    return std::move(conclusion_);
  }

 private:
  bool worsen(Status status, std::string_view lead, std::vector<std::string> names) {
    if (names.empty() || status <= conclusion_.verdict) return false;
    conclusion_.verdict = status;
    conclusion_.reason = fmt::format("{}{}", lead, some_of(std::move(names)));
    return true;
  }

  std::vector<std::string> guarantees_that_are(Status status) const {
    std::vector<std::string> names;
    for (const GuaranteeResult& result : conclusion_.guarantees) {
      if (result.status != status || result.accepted) continue;
      const GuaranteeInfo& info = info_of(result.guarantee);
      names.push_back(info.id == info.name ? row_id(result.guarantee, result.level)
                                           : fmt::format("{} ({})", info.id, info.name));
    }
    return names;
  }

  // Views and backups are claims of their own, beside the guarantees.
  std::vector<std::string> wrong_copies() const {
    std::set<std::string> titles;
    for (const RunEvidence& run : runs_)
      for (const RunFinding& finding : run.findings)
        if (const Symptom symptom = symptom_of(finding);
            !run.control_for && finding.status == Status::kInvalid &&
            (symptom.harm == Harm::kView || symptom.harm == Harm::kRestore))
          titles.insert(symptom.title());
    return {titles.begin(), titles.end()};
  }

  // What a run means for the whole. A violation counts in any attempt.
  static Status weight_of(const RunEvidence& run) {
    const Status outcome = run.outcome();
    const bool incomplete = outcome == Status::kFailed || outcome == Status::kNotRun;
    if (run.control_for) return incomplete && run.counts() ? outcome : Status::kValid;
    if (is_violation(outcome)) return outcome;
    if (!run.counts() && !run.findings.empty())
      return Status::kBlocked;  // before its harness failed
    return !run.counts() || (run.purpose.beyond_claims && !incomplete) ? Status::kValid : outcome;
  }

  std::vector<std::string> runs_that_are(Status status) const {
    std::vector<std::string> names;
    for (const RunEvidence& run : runs_)
      if (weight_of(run) == status && (names.empty() || names.back() != run.name))
        names.push_back(run.name);
    return names;
  }

  std::vector<std::string> missed_controls() const {
    std::vector<std::string> names;
    for (const RunEvidence& run : runs_)
      if (run.control_for && run.counts() && !run.is_detected()) names.push_back(run.name);
    return names;
  }

  void explain_vacuous_runs() {
    if (!worsen(Status::kVacuous, "insufficient coverage in ", runs_that_are(Status::kVacuous)))
      return;
    const auto first = std::ranges::find(runs_, Status::kVacuous, weight_of);
    if (!first->reason.empty()) conclusion_.reason += fmt::format(" ({})", first->reason);
  }

  void explain_vacuous_guarantees() {
    if (!worsen(Status::kVacuous, "not exercised: ", guarantees_that_are(Status::kVacuous))) return;
    const auto first =
        std::ranges::find(conclusion_.guarantees, Status::kVacuous, &GuaranteeResult::status);
    conclusion_.reason += fmt::format(" ({})", first->reason);
  }

  // The faults that are ruled out, required, and did not take effect anyway.
  std::vector<FaultEffect> untested_faults() const {
    std::set<FaultEffect> faults;
    for (const GuaranteeResult& result : conclusion_.guarantees)
      for (const RequiredFaultResult& required : result.faults)
        if (required.untestable && required.took_effect == 0 &&
            untestable_.reasons.at(required.fault) != kAvoidsFailure)
          faults.insert(required.fault);
    return {faults.begin(), faults.end()};
  }

  // Whatever the store states must be tested, unless the user has named it.
  void explain_gaps() {
    std::vector<std::string> untested = guarantees_that_are(Status::kNotTested);
    std::set<std::string> names;
    for (const GuaranteeResult& row : conclusion_.guarantees)
      names.insert(row.gaps.begin(), row.gaps.end());
    const auto add = [&](const std::string& name, std::string text) {
      if (!untestable_.allowed.contains(name) && names.insert(name).second)
        untested.push_back(std::move(text));
    };
    for (const ItemId& id : untested_items()) add(id.name, id.text());
    for (const std::string& name : unchecked_gaps(runs_)) add(name, "what the runs left open");
    untested.erase(std::ranges::unique(untested).begin(), untested.end());
    if (worsen(Status::kVacuous, "not tested: ", untested) && !names.empty())
      conclusion_.reason +=
          fmt::format(" (--allow-untested {} accepts that)", fmt::join(names, ","));
  }

  // A narrow trigger leaves no gap, but the runs are no pass for whoever does not list it.
  void explain_avoided() {
    std::vector<std::string> unlisted;
    for (const Trigger& trigger : avoided_)
      if (std::ranges::count(known_, trigger) == 0) unlisted.push_back(trigger.text());
    worsen(Status::kVacuous, fmt::format("{}: ", kAvoidsFailure), unlisted);
  }

  // What the store declares and the profile would have tested, but for a trigger.
  ItemSet turned_off() const {
    ItemSet ids;
    for (const InventoryItem& one : conclusion_.inventory.items)
      if (one.declared && one.reason == kAvoidsFailure) ids.insert(one.id);
    return ids;
  }

  // A required fault, and what its obstacle rules out, count through the guarantees that need it.
  ItemSet untested_items() const {
    const Inventory& inventory = conclusion_.inventory;
    if (!inventory.binding) return turned_off();
    ItemSet ids = inventory.declared(ItemStatus::kImpossible);
    for (const FaultEffect fault : untested_faults())
      for (const InventoryItem& one : inventory.items)
        if (one.reason == untestable_.reasons.at(fault)) ids.erase(one.id);
    std::erase_if(ids, [](const ItemId& id) { return parse_required_fault(id.name).has_value(); });
    ids.merge(inventory.required());
    ids.merge(turned_off());
    return ids;
  }

  void explain_valid() {
    const size_t decided = std::ranges::count_if(runs_, [](const RunEvidence& run) {
      return !run.control_for && (run.counts() || run.set_aside == SetAside::kSearch) &&
             run.outcome() == Status::kValid;
    });
    const size_t held = guarantees_that_are(Status::kValid).size();
    const size_t accepted =
        std::ranges::count_if(conclusion_.guarantees, &GuaranteeResult::accepted);
    const std::string runs = counted(decided, "run", "runs");
    conclusion_.reason =
        accepted == 0
            ? fmt::format("all {} claimed guarantees held in {}", held, runs)
            : fmt::format(
                  "no violation in {}, but only {} of {} claimed guarantees were fully tested",
                  runs, held, held + accepted);
    if (const size_t controls = std::ranges::count_if(runs_, &RunEvidence::is_detected))
      conclusion_.reason += fmt::format("; {} detected, as expected",
                                        counted(controls, "negative control", "negative controls"));
    ItemSet left;
    for (const ItemStatus status :
         {ItemStatus::kExcluded, ItemStatus::kNotReached, ItemStatus::kImpossible})
      left.merge(conclusion_.inventory.declared(status));
    std::vector<std::string> names;
    for (const ItemId& id : left) names.push_back(id.text());
    if (!left.empty()) conclusion_.reason += "; the profile leaves untested: " + listed(names);
  }

  // What a reader of the verdict's line alone must not miss.
  void add_caveats() {
    std::string& reason = conclusion_.reason;
    const size_t blocked = runs_that_are(Status::kBlocked).size();
    if (blocked > 0 && conclusion_.verdict != Status::kBlocked)
      reason += fmt::format("; {} blocked", counted(blocked, "test case", "test cases"));
    const size_t before = reason.size();
    if (!tracer_gap(runs_).empty())
      reason += "; tracing broke the store, so the suite ran untraced";
    const size_t failures = std::ranges::count_if(runs_, [](const RunEvidence& run) {
      return run.outcome() == Status::kFailed && !run.purpose.tracer_crashes;
    });
    if (failures > 0 && conclusion_.verdict != Status::kFailed)
      reason += "; the harness failed in " + counted(failures, "attempt", "attempts");
    std::vector<std::string> too_short;
    for (const InventoryItem& one : conclusion_.inventory.items)
      if (one.reason == kActionEndedFirst) too_short.push_back(one.id.name);
    if (!too_short.empty())
      reason += fmt::format("; in {}, {}", some_of(too_short), kActionEndedFirst);
    if (!avoided_.empty() && !reason.starts_with(kAvoidsFailure))
      reason += "; to avoid failures, runs left out " + triggers_text(avoided_);
    reason += incident_caveats(runs_);
    conclusion_.caveats = reason.substr(before);
    reason += unchecked_caveat(runs_);
    std::vector<std::string> properties;
    for (const FaultEffect fault : untested_faults())
      properties.emplace_back(property_under(fault));
    if (!properties.empty()) reason += "; could not be tested here: " + listed(properties);
  }

  // Of a declared action with another fault.
  std::vector<std::string> missed_pairs() const {
    std::vector<std::string> pairs;
    for (const ItemId& first : conclusion_.inventory.declared(ItemStatus::kTested))
      for (const InventoryItem& one : conclusion_.inventory.items)
        if (first.kind == ItemKind::kAction && one.id.kind == ItemKind::kSituation &&
            one.status == ItemStatus::kNotReached && one.id.name.starts_with(first.name + "+"))
          pairs.push_back(one.id.name);
    return pairs;
  }

  void list_gaps() {
    std::vector<std::string>& untested = conclusion_.untested;
    if (const auto pairs = missed_pairs(); conclusion_.inventory.binding && !pairs.empty())
      untested.push_back("combinations of faults with declared actions were not reached: " +
                         listed(pairs));
    for (const GuaranteeResult& row : conclusion_.guarantees)
      if (row.status == Status::kNotTested)
        untested.push_back(fmt::format("{} was not fully tested: {}",
                                       guarantee_label(row.guarantee, row.level), row.reason));
    for (const ItemId& id : turned_off())
      untested.push_back(fmt::format("{} was {}", id.text(), kAvoidsFailure));
    conclusion_.unchecked = gaps_of_runs(runs_);
    if (std::string line = tracer_gap(runs_); !line.empty())
      conclusion_.unchecked.push_back(std::move(line));
    if (std::string rate = worst_error_rate(runs_); !rate.empty())
      conclusion_.unchecked.push_back(std::move(rate));
  }

  const RunList runs_;
  const UntestableFaults untestable_;
  const Triggers known_;
  Triggers avoided_;
  Conclusion conclusion_;
};

std::vector<RunEvidence> all_without_excused(RunList runs, const KnownFailures& known) {
  std::vector<RunEvidence> rest;
  for (const RunEvidence& run : runs) rest.push_back(counted_in_suite(run, known));
  return rest;
}

void add_excuses(const RunEvidence& run, std::vector<RunExcuse>& all) {
  // One outage may show in several checks.
  std::set<ExcuseCause> causes;
  for (const Excuse& excuse : run.excuses)
    if (causes.insert(excuse.cause).second) all.push_back({run.name, run.run_folder, excuse});
  const auto warning = std::ranges::find_if(
      run.findings, [&](const RunFinding& finding) { return run.is_warning(finding); });
  if (warning != run.findings.end())
    all.push_back({run.name,
                   run.run_folder,
                   {ExcuseCause::kPosixNames, warning->witness,
                    "a power loss under strict POSIX directory rules, which the store does not "
                    "claim to survive"},
                   warning->fingerprint});
  if (run.set_aside == SetAside::kRetried && causes.empty())
    all.push_back(
        {run.name,
         run.run_folder,
         {ExcuseCause::kRetry, run.reason,
          fmt::format("the attempt was {}, and another replaced it", to_string(run.outcome()))}});
}

std::string excuses_caveat(const std::vector<RunExcuse>& excuses) {
  std::vector<std::string> outages;
  size_t warnings = 0, retries = 0;
  for (const RunExcuse& one : excuses) {
    if (one.excuse.cause == ExcuseCause::kPosixNames) {
      ++warnings;
    } else if (one.excuse.cause == ExcuseCause::kRetry) {
      ++retries;
    } else {
      outages.push_back(fmt::format("{} ({})", one.test_case, to_string(one.excuse.cause)));
    }
  }
  std::string text;
  if (!outages.empty())
    text += fmt::format("; {} set aside, in {}", counted(outages.size(), "outage", "outages"),
                        listed(outages));
  if (warnings > 0) text += "; " + counted(warnings, "portability warning", "portability warnings");
  if (retries > 0) text += "; " + counted(retries, "retry", "retries");
  return text;
}

// After a wrong answer a run goes on, so only these leave it undone.
bool cuts_run_short(const RunFinding& finding) {
  return finding.is_crash() || finding.status == Status::kBlocked;
}

}  // namespace

UntestableFaults UntestableFaults::with_left_out(std::span<const RunEvidence> runs) const {
  UntestableFaults more = *this;
  for (const RunEvidence& run : runs)
    for (const ItemId& id : run.purpose.left_out)
      if (const auto fault = parse_required_fault(id.name); fault && id.kind == ItemKind::kFault)
        more.reasons.emplace(*fault, kAvoidsFailure);
  return more;
}

std::vector<std::string> Conclusion::gaps() const {
  std::vector<std::string> all = untested;
  all.insert(all.end(), unchecked.begin(), unchecked.end());
  return all;
}

RunEvidence without_excused(RunEvidence run, const KnownFailures& known) {
  if (run.control_for) return run;
  // What a failure leaves undone is for other runs to check, but no other run makes up for a soak.
  if (std::ranges::any_of(run.findings, [&](const RunFinding& finding) {
        return cuts_run_short(finding) || !is_known(finding, run, known);
      }))
    std::erase_if(run.unchecked,
                  [](const Unchecked& facts) { return facts.kind != FactKind::kSoak; });
  const auto is_warning = [&](const RunFinding& finding) { return run.is_warning(finding); };
  // The run broke under a fault that the store need not survive, so it shows nothing else.
  if (std::erase_if(run.findings, is_warning) > 0) {
    run.checks.clear();
    run.exercised.clear();
  }
  std::vector<RunFinding> rest = run.findings;
  std::erase_if(rest, [&](const RunFinding& finding) {
    return is_known(finding, run, known) || run.is_due_to_tracer(finding);
  });
  run.findings = std::move(rest);
  return run;
}

RunEvidence counted_in_suite(const RunEvidence& run, const KnownFailures& known) {
  RunEvidence rest = without_excused(run, known);
  const auto explains = [&](const RunFinding& finding) {
    return cuts_run_short(finding) && is_known(finding, run, known);
  };
  if ((rest.completion == Status::kVacuous || rest.completion == Status::kUnknown) &&
      !run.control_for && std::ranges::any_of(without_excused(run, {}).findings, explains)) {
    if (rest.completion == Status::kUnknown) rest.exercised.clear();
    rest.completion = Status::kValid;
    rest.checks.clear();
  }
  return rest;
}

Assessment assess(const Obligations& obligations, std::span<const RunEvidence> runs,
                  const KnownFailures& known, const UntestableFaults& untestable,
                  const Inventory& inventory) {
  const std::vector<RunEvidence> counted_runs = all_without_excused(runs, {});
  Assessment assessment{
      .actual = Concluder(obligations, counted_runs, untestable, inventory, {}).conclude(),
      .apart_from_known = Concluder(obligations, all_without_excused(runs, known), untestable,
                                    inventory, known.triggers())
                              .conclude(),
      .failures = summarize_failures(counted_runs, known),
      .new_failures = group_failures(counted_runs, known)};
  // A new failure's witness comes before that of a known one.
  for (size_t i = 0; i < obligations.guarantees.size(); ++i) {
    GuaranteeResult& row = assessment.actual.guarantees[i];
    const GuaranteeResult& rest = assessment.apart_from_known.guarantees[i];
    if (is_violation(row.status) && rest.status == row.status)
      std::tie(row.reason, row.check, row.test_case, row.run_folder) =
          std::tie(rest.reason, rest.check, rest.test_case, rest.run_folder);
  }
  for (const RunEvidence& run : runs) {
    if (!run.control_for && !run.purpose.control_run && !run.purpose.tracer_crashes)
      add_excuses(run, assessment.excuses);
    if (run.counts() && counted_in_suite(run, known).completion != run.completion)
      assessment.skipped.push_back(run.name);
  }
  std::ranges::stable_sort(assessment.excuses, {},
                           [](const RunExcuse& one) { return one.excuse.cause; });
  assessment.actual.reason += excuses_caveat(assessment.excuses);
  return assessment;
}

}  // namespace assay
