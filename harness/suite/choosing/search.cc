#include "harness/suite/choosing/search.h"

#include <algorithm>
#include <climits>

#include "checkers/base/formatting.h"
#include "harness/suite/choosing/lessons.h"

namespace assay {
namespace searching {
namespace {

constexpr Nanos kLoadOfADraw = seconds(10);
constexpr int64_t kRateMax = 3000;

// Somewhat more than the store was seen to serve, and at least the profile's usual rate.
DrawSpace space_now(const SuiteState& suite) {
  DrawSpace space = suite.plan.suite.draw_space;
  const int64_t usual = suite.plan.request.profile.defaults.rate;
  space.rate_max = std::max(usual, std::min(kRateMax, suite.records.best_rate() * 2));
  return space;
}

// Nothing unless the store can take it, within its claims. Limits such as a latency are stated for
// the written loads.
std::optional<PlannedRun> fitted(const ProfileCase& drawn, int turn, const SuiteState& suite) {
  auto fit = suite.plan.fitter.fit(drawn, turn);
  if (!fit || !fit->cell || fit->cell->purpose.beyond_claims) return std::nullopt;
  fit->cell->cell.spec.require.clear();
  return std::move(fit->cell);
}

std::optional<PlannedRun> turn_of(const PlannedRun& test_case, int turn, const SuiteState& suite) {
  if (turn == 0) return test_case;
  if (!test_case.written) return std::nullopt;
  std::optional<PlannedRun> run;
  if (ProfileCase varied = *test_case.written; suite.plan.draws) {
    const Rng rng = Rng(suite.plan.request.seed).stream(case_id(varied, turn));
    varied.spec = redraw(std::move(varied.spec), space_now(suite), rng);
    run = fitted(varied, turn, suite);
  }
  if (!run)
    if (auto fit = suite.plan.fitter.fit(*test_case.written, turn)) run = std::move(fit->cell);
  if (run) run->purpose.origin = test_case.cell.id;
  return run;
}

// The first of those with the fewest turns. A run on the checklist is a turn too.
std::optional<PlannedRun> next_written(const SuiteState& suite) {
  std::vector<std::pair<int, const PlannedRun*>> cases;
  for (const PlannedRun& one : suite.plan.written) {
    const bool has_begun = one.need != Need::kOptional || suite.records.is_taken(one.cell.id);
    int turn = has_begun ? 1 : 0;
    while (turn > 0 && one.written && suite.records.is_taken(case_id(*one.written, turn))) ++turn;
    if (turn < suite.plan.turns_max && suite.has_time_for(one)) cases.emplace_back(turn, &one);
  }
  std::ranges::stable_sort(cases, {}, [](const auto& one) { return one.first; });
  for (const auto& [turn, test_case] : cases) {
    auto run = turn_of(*test_case, turn, suite);
    if (!run || !suite.has_time_for(*run)) continue;
    run->purpose.source = RunSource::kWritten;
    avoid_most(suite, *run);
    return run;
  }
  return std::nullopt;
}

// "churn-kill-3"
std::string name_of_draw(const TestSpec& spec, int64_t number) {
  std::string name = spec.workload;
  for (const FaultSpec& fault : faults_in(spec)) name += "-" + fault.kind;
  return fmt::format("{}-{}", name, number);
}

// Under a timer, faults pile up. That is within the claims only for those that end cleanly, and not
// for lost packets, after which TCP backs off, or for a disk that has stopped a node.
bool piles_up_faults(const TestSpec& spec, const DrawSpace& space) {
  const auto lingers = [&](const DrawSpace::Fault& fault) {
    const FaultTraits& traits = fault.traits;
    return names_fault(spec, fault.spec.kind) &&
           (traits.degrades || !(traits.leaves_behind() || traits.only_slows()));
  };
  return spec.fault_duration && std::ranges::any_of(space.faults, lingers);
}

// Nothing if the store can take none of its tries, or none fits into the time.
std::optional<PlannedRun> drawn_run(const SuiteState& suite, int64_t number) {
  const DrawSpace space = space_now(suite);
  const size_t written = suite.records.ids(RunSource::kWritten).size();
  for (size_t tries = 0; tries < kDrawTries; ++tries) {
    // Further tries differ from call to call, or a number without a possible draw would end them
    // all.
    const size_t attempt = tries == 0 ? 0 : written * kDrawTries + tries;
    Rng rng = Rng(suite.plan.request.seed).stream(fmt::format("draw {} {}", number, attempt));
    ProfileCase drawn{.name = std::to_string(number),
                      .spec = suite.plan.request.profile.cover->spec};
    drawn.spec.time_limit = std::max(drawn.spec.time_limit, kLoadOfADraw);
    drawn.spec = draw_run(std::move(drawn.spec), space, rng);
    if (piles_up_faults(drawn.spec, space)) continue;
    // Some runs without the tracer tell whether a crash is the store's own.
    drawn.spec.code_coverage &= rng.chance(1, 2);
    auto run = fitted(drawn, 0, suite);
    if (!run) continue;
    avoid_most(suite, *run);
    run->name = run->cell.id = name_of_draw(run->cell.spec, number);
    run->purpose.source = RunSource::kDrawn;
    const bool has_lost_its_faults = faults_in(run->cell.spec).empty() && !space.faults.empty();
    if (!has_lost_its_faults && suite.has_time_for(*run) && !suite.plan.find(run->cell.id))
      return run;
  }
  return std::nullopt;
}

// Shards take the numbers in turn, so each has draws of its own.
std::optional<PlannedRun> next_drawn(const SuiteState& suite) {
  if (!suite.plan.draws) return std::nullopt;
  const CertifyRequest& request = suite.plan.request;
  const int64_t so_far = std::ssize(suite.records.ids(RunSource::kDrawn));
  return drawn_run(suite, so_far * request.shards + request.shard);
}

}  // namespace
}  // namespace searching

std::optional<PlannedRun> next_in_search(const SuiteState& suite) {
  using namespace searching;
  const bool draws_are_behind =
      suite.records.cpu_time(RunSource::kDrawn) < suite.records.cpu_time(RunSource::kWritten);
  if (draws_are_behind)
    if (auto run = next_drawn(suite)) return run;
  if (auto run = next_written(suite)) return run;
  // A profile that limits its rounds ends with them.
  return suite.plan.turns_max == INT_MAX ? next_drawn(suite) : std::nullopt;
}

}  // namespace assay
