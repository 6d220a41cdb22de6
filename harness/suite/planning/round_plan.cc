#include "harness/suite/planning/round_plan.h"

#include <algorithm>
#include <numeric>

#include "harness/suite/executing/runner.h"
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

RoundPlan::RoundPlan(Suite suite, const Options& options, const RecordSet& records,
                     const KnownFailures& known, LoadSizing& sizing)
    : suite_(std::move(suite)),
      options_(options),
      records_(records),
      known_(known),
      sizing_(sizing),
      schedule_(schedule_options(options)) {
  std::vector<size_t> order(suite_.cells.size());
  std::iota(order.begin(), order.end(), 0);
  if (options.time.budget != kNever) order = cases_by_value(suite_);
  // What a budget left out of earlier nights goes first.
  std::map<std::string, int64_t> nights = options.earlier_nights;
  std::ranges::stable_sort(order, {},
                           [&](size_t index) { return nights[suite_.cells[index].cell.id]; });
  for (const size_t index : order)
    if (const SuiteCell& cell = suite_.cells[index];
        cell.purpose.repeats_failure || records.find(cell.cell.id) != nullptr)
      promised_.insert(first_of_run(suite_, index));
  std::stable_partition(order.begin(), order.end(),
                        [&](size_t index) { return promised_.contains(index); });
  // A soak must start at once, unless a limit would cut it off and leave the certificate
  // incomplete.
  const auto soaks = [&](size_t index) {
    return suite_.cells[index].cell.spec.soak &&
           suite_.cells[index].duration * 2 <= options.time.limit;
  };
  const auto others = std::stable_partition(order.begin(), order.end(), soaks);
  promised_.insert(order.begin(), others);
  for (const size_t index : order) enqueue(first_of_run(suite_, index));
  update_required();
  promised_ = required_;  // as --plan says, also if another run happens to cover their items
  for (const size_t index : order) unpack(index);
  update_required();
}

void RoundPlan::add_required(SuiteCell cell) {
  promised_.insert(suite_.cells.size());
  suite_.cells.push_back(std::move(cell));
  if (suite_.cells.back().runs_beside.empty()) enqueue(suite_.cells.size() - 1);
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
  const RoundTime& time = options_.time;
  if (time.budget == kNever || !is_sized(cell)) return sized;
  TestSpec& spec = sized.spec;
  costs_[index] = sizing_.lower(spec);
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
  if (const auto cost = costs_.find(attempt.test_case); cost != costs_.end())
    sizing_.measure(attempt, cell.duration, cost->second);
  unpack(attempt.test_case);
  for (const size_t index : cells_beside(attempt.test_case)) unpack(index);
  update_required();
}

std::vector<std::string> RoundPlan::left_out() const {
  std::vector<std::string> ids;
  for (const ScheduledCase& one : schedule_.waiting()) {
    if (one.required) continue;
    ids.push_back(suite_.cells[one.index].cell.id);
    for (const size_t index : cells_beside(one.index)) ids.push_back(suite_.cells[index].cell.id);
  }
  return ids;
}

void RoundPlan::enqueue(size_t index) {
  if (!enqueued_.insert(index).second) return;
  const SuiteCell& cell = suite_.cells[index];
  schedule_.add({.index = index,
                 .expected = cell.duration,
                 .at_least = least_duration(cell.cell.spec),
                 .of_target = !cell.control_for,
                 .urgent = cell.purpose.control_run.has_value()});
}

// Whatever kept a pack from its goals may spare most of its members, so they then run one by one.
void RoundPlan::unpack(size_t index) {
  const CertificateCell* record = records_.find(suite_.cells[index].cell.id);
  if (record == nullptr || !suite_.cells[index].is_pack()) return;
  const Status completion = record->evidence.completion;
  if (completion == Status::kUnknown && !suite_.cells[index].runs_beside.empty()) {
    // Unless the pack as a whole runs again.
    const CertificateCell* first = records_.find(suite_.cells[index].runs_beside);
    if (first == nullptr || first->status() == Status::kUnknown ||
        first->status() == Status::kNotRun)
      return;
    promised_.insert(index);
    if (record->status() == Status::kUnknown) return enqueue(index);
  }
  if (record->status() == Status::kUnknown || record->status() == Status::kFailed ||
      record->status() == Status::kNotRun || !options_.owes_evidence ||
      !unpacked_.insert(index).second)
    return;
  for (SuiteCell member : std::vector(suite_.cells[index].members)) {
    const bool has_begun = records_.find(member.cell.id) != nullptr;
    const bool is_spare = completion == Status::kValid && !has_begun;
    if (is_spare) member.priority = CasePriority::kLast;
    if (has_begun) promised_.insert(suite_.cells.size());
    suite_.cells.push_back(std::move(member));
    is_spare ? void(spare_.insert(suite_.cells.size() - 1)) : enqueue(suite_.cells.size() - 1);
  }
}

// A run may give less evidence than planned, for example if no fault has hit the leader.
void RoundPlan::update_required() {
  required_ = promised_;
  if (options_.owes_evidence && (options_.time.deadline != kNever || !spare_.empty())) {
    std::set<size_t> waiting = spare_;
    for (const ScheduledCase& one : schedule_.waiting()) {
      if (promised_.contains(one.index) || options_.time.deadline == kNever) continue;
      waiting.insert(one.index);
      for (const size_t index : cells_beside(one.index)) waiting.insert(index);
    }
    for (const size_t index : required_cases(suite_, waiting, records_, known_)) {
      required_.insert(first_of_run(suite_, index));
      if (spare_.erase(index) == 0) continue;
      promised_.insert(index);
      enqueue(index);
    }
  }
  schedule_.require(required_);
}

}  // namespace assay
