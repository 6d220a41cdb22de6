#include "harness/suite/planning/round_plan.h"

#include <algorithm>
#include <numeric>

#include "harness/suite/executing/runner.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/priorities.h"

namespace assay {
namespace {

// A run that misses a deadline costs seconds. One that misses a limit costs the verdict.
constexpr double kDeadlineMargin = 1.3, kLimitMargin = 2;
constexpr int64_t kOvertimesPerBudget = 12, kCoverOvertimesPerBudget = 20;

ScheduleOptions schedule_options(const RoundPlan::Options& options) {
  const RoundTime& time = options.time;
  ScheduleOptions schedule = options.schedule;
  schedule.deadline = time.deadline;
  if (time.budget != kNever)
    schedule.margin = time.limit == kNever ? kDeadlineMargin : kLimitMargin;
  return schedule;
}

bool is_sized(const SuiteCell& cell) {
  return !cell.control_for && !cell.purpose.repeats_failure &&
         cell.cell.spec.backend != BackendKind::kSim;
}

size_t first_of_run(const Suite& suite, size_t index) {
  while (!suite.cells[index].runs_beside.empty()) --index;
  return index;
}

}  // namespace

RoundPlan::RoundPlan(Suite suite, const Options& options, const Ledger& records,
                     const KnownFailures& known, LoadSizing& sizing)
    : suite_(std::move(suite)),
      options_(options),
      records_(records),
      known_(known),
      sizing_(sizing),
      schedule_(schedule_options(options)),
      entries_(planned_) {
  for (SuiteCell& cell : suite_.cells) steer(cell);
  std::vector<size_t> order(suite_.cells.size());
  std::iota(order.begin(), order.end(), 0);
  if (options.time.budget != kNever) order = cases_by_value(suite_);
  // What a budget left out of earlier nights goes first.
  std::map<std::string, int64_t> nights = options.earlier_nights;
  std::ranges::stable_sort(order, {},
                           [&](size_t index) { return nights[suite_.cells[index].cell.id]; });
  for (const size_t index : order)
    if (const SuiteCell& cell = suite_.cells[index];
        (cell.purpose.repeats_failure && cell.priority != CasePriority::kLast) ||
        records.find(cell.cell.id) != nullptr)
      entries_[first_of_run(suite_, index)].is_promised = true;
  std::stable_partition(order.begin(), order.end(),
                        [&](size_t index) { return entries_[index].is_promised; });
  // A soak must start at once, unless a limit would cut it off and leave the certificate
  // incomplete.
  const auto soaks = [&](size_t index) {
    return suite_.cells[index].cell.spec.soak &&
           suite_.cells[index].duration * 2 <= options.time.limit;
  };
  std::stable_partition(order.begin(), order.end(), soaks);
  for (const size_t index : order) {
    entries_[index].is_promised |= soaks(index);
    enqueue(first_of_run(suite_, index));
  }
  update_required();
  // As --plan says, also if another run happens to cover their items.
  for (const size_t index : required_) entries_[index].is_promised = true;
  for (const size_t index : order) follow_ledger(index);
  update_required();
}

size_t RoundPlan::add(SuiteCell cell) {
  steer(suite_.cells.emplace_back(std::move(cell)));
  entries_.emplace_back();
  return entries_.size() - 1;
}

void RoundPlan::add_required(SuiteCell cell) {
  const size_t index = add(std::move(cell));
  entries_[index].is_promised = true;
  if (suite_.cells[index].runs_beside.empty()) enqueue(index);
  follow_ledger(index);
  update_required();
}

void RoundPlan::add_spare(SuiteCell cell) {
  if (records_.find(cell.cell.id) != nullptr) return add_required(std::move(cell));
  cell.priority = CasePriority::kLast;
  entries_[add(std::move(cell))].place = Place::kSpare;
  update_required();
}

// A test case that has begun goes on as it did. A repetition of a failure is meant to meet it.
void RoundPlan::steer(SuiteCell& cell) const {
  if (cell.control_for || cell.purpose.repeats_failure || cell.purpose.control_run) return;
  const CertificateCell* record = records_.find(cell.cell.id);
  set_avoided(record != nullptr && record->status() != Status::kNotRun
                  ? record->evidence.purpose.avoided
                  : avoided_,
              cell);
}

void RoundPlan::stop_making_up() {
  if (std::exchange(makes_up_, false)) update_required();
}

void RoundPlan::avoid(const Triggers& triggers) {
  if (std::exchange(avoided_, triggers) == triggers) return;
  for (const ScheduledCase& one : schedule_.waiting()) {
    steer(suite_.cells[one.index]);
    for (const size_t index : cells_beside(one.index)) steer(suite_.cells[index]);
  }
  for (size_t index = 0; index < entries_.size(); ++index)
    if (entries_[index].place == Place::kSpare) steer(suite_.cells[index]);
  update_required();
}

std::vector<size_t> RoundPlan::cells_beside(size_t index) const {
  std::vector<size_t> others;
  for (size_t i = index + 1;
       i < suite_.cells.size() && suite_.cells[i].runs_beside == suite_.cells[index].cell.id; ++i)
    others.push_back(i);
  return others;
}

TestCase RoundPlan::sized_case(size_t index, Nanos now) {
  const SuiteCell& cell = suite_.cells[index];
  TestCase sized = cell.cell;
  if (auto spec = spec_avoiding(sized.spec, cell.purpose.avoided)) sized.spec = std::move(*spec);
  const RoundTime& time = options_.time;
  if (time.budget == kNever || !is_sized(cell)) return sized;
  TestSpec& spec = sized.spec;
  entries_[index].cost = sizing_.lower(spec);
  // No run takes the time of many others. Its last fault and its audit need time of their own.
  Nanos overtime = std::max(time.budget / kOvertimesPerBudget, cell.duration - spec.time_limit);
  // There are several for each action, and on a slow store their repetitions would leave no time
  // for other cases.
  if (cell.name.starts_with(kGeneratedPrefix)) overtime = time.budget / kCoverOvertimesPerBudget;
  const Nanos end = required_.contains(index) ? time.limit : time.deadline;
  overtime = std::min(overtime, (end - now) / 2 - spec.time_limit);
  spec.overtime =
      std::clamp(seconds(overtime / seconds(1)), Nanos{}, spec.overtime.value_or(kOvertimeMax));
  return sized;
}

void RoundPlan::attempt_ended(const RunAttempt& attempt) {
  const SuiteCell& cell = suite_.cells[attempt.test_case];
  if (const auto cost = entries_[attempt.test_case].cost)
    sizing_.measure(attempt, cell.duration, *cost);
  follow_ledger(attempt.test_case);
  for (const size_t index : cells_beside(attempt.test_case)) follow_ledger(index);
  update_required();
}

std::vector<std::string> RoundPlan::left_out() const {
  std::vector<std::string> ids;
  for (const ScheduledCase& one : schedule_.waiting()) {
    if (one.required || (!options_.owes_evidence && one.index < planned_)) continue;
    ids.push_back(suite_.cells[one.index].cell.id);
    for (const size_t index : cells_beside(one.index)) ids.push_back(suite_.cells[index].cell.id);
  }
  return ids;
}

void RoundPlan::enqueue(size_t index) {
  if (std::exchange(entries_[index].place, Place::kQueued) == Place::kQueued) return;
  const SuiteCell& cell = suite_.cells[index];
  schedule_.add({.index = index,
                 .expected = cell.duration,
                 .at_least = least_duration(cell.cell.spec),
                 .of_target = !cell.control_for,
                 .urgent = cell.purpose.control_run.has_value()});
}

// Whatever kept a pack from its goals may spare most of its test cases, so they then run one by
// one.
void RoundPlan::follow_ledger(size_t index) {
  if (!suite_.cells[index].is_pack()) return;
  const CaseState state = records_.state(suite_.cells[index].cell.id,
                                         suite_.cells[first_of_run(suite_, index)].cell.id);
  if (state == CaseState::kPending || (state == CaseState::kDecided && !options_.owes_evidence))
    return;
  if (state == CaseState::kUndecided) {
    entries_[index].is_promised = true;
    return enqueue(index);
  }
  for (SuiteCell member : std::vector(suite_.cells[index].members)) {
    const std::string id = member.cell.id;
    if (std::ranges::any_of(suite_.cells, [&](const SuiteCell& one) { return one.cell.id == id; }))
      continue;
    const bool has_begun = records_.find(id) != nullptr;
    const size_t alone = add(std::move(member));
    if (state == CaseState::kDecided && !has_begun) {
      suite_.cells[alone].priority = CasePriority::kLast;
      entries_[alone].place = Place::kSpare;
    } else {
      entries_[alone].is_promised = has_begun || state == CaseState::kUnjudged;
      enqueue(alone);
    }
  }
}

// A run may give less evidence than planned, for example if no fault has hit the leader.
void RoundPlan::update_required() {
  required_.clear();
  std::set<size_t> dispensable;
  for (size_t index = 0; index < entries_.size(); ++index) {
    const SuiteCell& cell = suite_.cells[index];
    const bool makes_up = index >= planned_ && !cell.purpose.repeats_failure &&
                          !cell.purpose.control_run && records_.find(cell.cell.id) == nullptr;
    if (entries_[index].is_promised && (makes_up_ || !makes_up)) required_.insert(index);
    if (entries_[index].place == Place::kSpare) dispensable.insert(index);
  }
  for (const ScheduledCase& one : schedule_.waiting()) {
    if (entries_[one.index].is_promised || options_.time.deadline == kNever) continue;
    dispensable.insert(one.index);
    for (const size_t index : cells_beside(one.index)) dispensable.insert(index);
  }
  if (options_.owes_evidence && makes_up_ && !dispensable.empty()) {
    for (const size_t index : required_cases(suite_, dispensable, records_, known_)) {
      required_.insert(first_of_run(suite_, index));
      if (entries_[index].place != Place::kSpare) continue;
      entries_[index].is_promised = true;
      enqueue(index);
    }
  }
  schedule_.require(required_);
}

}  // namespace assay
