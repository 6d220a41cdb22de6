#include "harness/suite/planning/test_plan.h"

#include <algorithm>
#include <climits>

#include "checkers/base/formatting.h"
#include "harness/suite/planning/avoidance.h"

namespace assay {
namespace test_plan {
namespace {

using Runs = std::vector<PlannedRun>;

// The case that the entry names, and the shortest with each trigger that those before it lack.
std::vector<const PlannedRun*> cases_that_seek(const KnownFailure& entry, const Runs& cases,
                                               bool only_named) {
  std::vector<const PlannedRun*> chosen;
  for (const PlannedRun& one : cases)
    if (chosen.empty() && one.cell.id == entry.seek && !one.control_for) chosen.push_back(&one);
  if (only_named) return chosen;
  for (const Trigger& trigger : entry.triggers) {
    const auto meets_it = [&](const PlannedRun* one) {
      return spec_avoiding(one->cell.spec, {trigger}).has_value();
    };
    if (std::ranges::any_of(chosen, meets_it)) continue;
    const auto found = std::ranges::find_if(cases, [&](const PlannedRun& one) {
      return !one.control_for && !one.cell.spec.soak && !one.purpose.beyond_claims &&
             meets_it(&one);
    });
    if (found != cases.end()) chosen.push_back(&*found);
  }
  return chosen;
}

// The other runs of the checklist leave the triggers out, so these tell whether a bug is fixed.
Runs runs_that_seek(const KnownFailures& known, const Runs& cases, bool only_named) {
  Runs runs;
  std::vector<std::pair<std::string, Triggers>> sought;
  for (const KnownFailure& entry : known.entries) {
    if (entry.expired || entry.triggers.empty()) continue;
    for (const PlannedRun* one : cases_that_seek(entry, cases, only_named)) {
      const std::pair goal(one->cell.id, entry.triggers);
      if (std::ranges::count(sought, goal) > 0) continue;  // one run serves both entries
      sought.push_back(goal);
      PlannedRun& run = runs.emplace_back(*one);
      run.name = run.cell.id += fmt::format(".known-{}", &entry - known.entries.data() + 1);
      run.need = Need::kRequired;
      run.purpose.repeats_failure = true;
      run.items.clear();
      Triggers others = known.triggers();
      for (const Trigger& own : entry.triggers) std::erase(others, own);
      avoid(others, run);
    }
  }
  return runs;
}

// A soak needs all the time there is. Otherwise short runs come first, because they fail as often
// and sooner, and negative controls cannot fail the store at all. A profile that generates no cases
// keeps its author's order.
void sort_checklist(TestPlan& plan) {
  const bool is_sorted = plan.request.profile.cover.has_value();
  std::ranges::stable_sort(plan.checklist, {}, [&](const PlannedRun& run) {
    const bool can_wait = run.need != Need::kRequired && (is_sorted || plan.policy.has_limit);
    return std::tuple(!run.cell.spec.soak, can_wait, run.control_for.has_value(),
                      is_sorted ? run.duration : Nanos{});
  });
}

// A test case fits a store the better, the more it uses of what the store declares and few other
// cases use.
uint64_t weight_of(const PlannedRun& run, const std::map<ItemId, size_t>& users, size_t cases) {
  constexpr uint64_t kWeightMax = 4;
  uint64_t weight = 1;
  for (const ItemId& id : run.items) weight += users.contains(id) && users.at(id) * 4 <= cases;
  weight = std::min(weight, kWeightMax);
  return weight * weight;
}

Runs shuffled_by_weight(Runs cases, const Inventory& inventory, Rng rng) {
  std::map<ItemId, size_t> users;
  for (const InventoryItem& one : inventory.items)
    if (one.declared || one.id.kind == ItemKind::kRole)
      for (const PlannedRun& run : cases) users[one.id] += run.items.contains(one.id);
  std::vector<size_t> tickets;
  for (size_t i = 0; i < cases.size(); ++i)
    tickets.insert(tickets.end(), weight_of(cases[i], users, cases.size()), i);
  rng.shuffle(tickets);
  Runs order;
  std::set<size_t> taken;
  for (const size_t i : tickets)
    if (taken.insert(i).second) order.push_back(std::move(cases[i]));
  return order;
}

}  // namespace
}  // namespace test_plan

const PlannedRun* TestPlan::find(const std::string& id) const {
  for (const std::vector<PlannedRun>* runs : {&checklist, &suite.cells})
    for (const PlannedRun& run : *runs)
      if (run.cell.id == id) return &run;
  return nullptr;
}

Result<TestPlan> make_test_plan(const CertifyRequest& request, SuitePolicy policy) {
  auto fitter = CaseFitter::make(request);
  auto suite = fitter ? make_suite(request, *fitter, 0) : fitter.error();
  if (!suite) return suite.error();
  TestPlan plan{request, std::move(policy), std::move(*fitter), std::move(*suite)};
  const Profile& profile = request.profile;
  plan.draws = plan.policy.explores && profile.cover && request.cases.empty();
  const bool fills_time = request.time_limit > Nanos{} && (plan.draws || profile.time_budget);
  plan.turns_max = profile.rounds.value_or(fills_time ? INT_MAX : 1);

  std::vector<RunEvidence> required;
  for (const PlannedRun& run : plan.suite.cells) {
    if (run.need == Need::kRequired) required.push_back(best_record(run).full_evidence());
    if (run.need != Need::kOptional) plan.checklist.push_back(run);
    if (!run.control_for && !run.cell.spec.soak) plan.written.push_back(run);
  }
  plan.goals = goals_reached(plan.suite, required);
  for (const auto& repeats :
       {test_plan::runs_that_seek(plan.policy.known, plan.suite.cells, request.shard != 1),
        plan.policy.earlier_failures})
    plan.checklist.insert(plan.checklist.begin(), repeats.begin(), repeats.end());
  test_plan::sort_checklist(plan);

  plan.written = test_plan::shuffled_by_weight(std::move(plan.written), plan.suite.inventory,
                                               Rng(request.seed).stream("written"));
  // What the time left out of earlier nights goes first.
  std::ranges::stable_sort(plan.written, {},
                           [&](const PlannedRun& run) { return plan.policy.nights[run.cell.id]; });
  return plan;
}

}  // namespace assay
