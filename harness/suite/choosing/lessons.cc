#include "harness/suite/choosing/lessons.h"

#include <algorithm>

#include "checkers/history/spaces.h"
#include "harness/suite/planning/avoidance.h"
#include "nemesis/selection.h"

namespace assay {
namespace lessons {
namespace {

// To spare some files costs little. Anything else may hide other bugs, so it takes a run that
// passed without it, and a failure that spoils many of those with it.
bool is_worth_avoiding(const Cause& cause) {
  if (cause.failed < 2) return false;
  const Hypothesis& likeliest = cause.likely.front();
  const auto spares_files = [](const Trigger& one) { return !one.files.empty(); };
  return std::ranges::all_of(likeliest.triggers, spares_files) ||
         (likeliest.not_met > 0 && cause.failed * 4 >= likeliest.met);
}

bool could_show(const Failure& failure, const PlannedRun& run) {
  const std::string& check = failure.example.check;
  return run.purpose.checks.contains(check) ||
         run.purpose.checks.contains(check.substr(0, check.find('/')));
}

}  // namespace
}  // namespace lessons

std::vector<Triggers> lessons_for(const PlannedRun& run, const SuiteState& suite) {
  std::vector<Triggers> all;
  for (const KnownFailure& entry : suite.plan.policy.known.entries)
    if (!entry.expired) all.push_back(entry.triggers);
  if (!suite.plan.policy.explores || !suite.records.has_new_failure()) return all;
  for (const Failure& failure : suite.records.failures())
    if (lessons::is_worth_avoiding(failure.cause) && lessons::could_show(failure, run))
      all.push_back(failure.cause.likely.front().triggers);
  return all;
}

void avoid_all(const SuiteState& suite, PlannedRun& run) {
  if (run.control_for || run.purpose.repeats_failure) return;
  Triggers triggers;
  for (const Triggers& lesson : lessons_for(run, suite)) add_new_triggers(lesson, triggers);
  avoid(triggers, run);
}

void avoid_most(const SuiteState& suite, PlannedRun& run) {
  Triggers triggers;
  // By its trigger, so that several failures with one cause do not multiply their chances.
  for (const Triggers& lesson : lessons_for(run, suite))
    for (const Trigger& trigger : lesson)
      if (Rng(run.cell.spec.seed.value_or(0)).stream(trigger.text()).chance(3, 4))
        add_new_triggers({trigger}, triggers);
  avoid(triggers, run);
  run.purpose.left_out.clear();  // it owed none of that
}

std::vector<std::string> covered_for(const TestSpec& spec, const Records& records,
                                     const CoveredSpaces& earlier_nights) {
  // Another version of the store has had none of its audits.
  const bool upgrades = names_fault(spec, standard_nemesis(FaultEffect::kUpgrade).kind());
  std::set<std::string> explored, covered(spec.covered.begin(), spec.covered.end());
  if (!spec.episodes.empty()) explored = {kPairSpace, kMomentSpace};
  for (const FaultSpec& fault : spec.nemesis.value_or(std::vector<FaultSpec>())) {
    if (const Nemesis* nemesis = find_nemesis(fault.kind)) explored.emplace(nemesis->space());
    for (const ItemId& id : {ItemId{ItemKind::kAction, fault.kind}, item::restore(fault.kind)})
      if (!upgrades && records.tested().contains(id)) covered.insert(id.text());
  }
  for (const CoveredSpaces* spaces : {&records.spaces(), &earlier_nights})
    for (const auto& [name, items] : *spaces)
      for (const auto& [item, count] : items)
        if (count > 0 && explored.contains(name)) covered.insert(item);
  return {covered.begin(), covered.end()};
}

}  // namespace assay
