#include "harness/suite/planning/detours.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/plan.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/controls.h"

namespace assay {
namespace detours {
namespace {

constexpr int kRerunsMax = 6;  // for each failure
// A long suite thus tries a trigger again now and then, and each of its runs costs the same.
constexpr size_t kRunsKept = 400;

// To spare some files costs little. Anything else may hide other bugs, so it is left out only once
// that has helped, and if the failure spoils many runs.
const Hypothesis* worth_avoiding(const Cause& cause) {
  const Hypothesis& likeliest = cause.likely.front();
  const auto spares_files = [](const Trigger& one) { return !one.files.empty(); };
  if (std::ranges::all_of(likeliest.triggers, spares_files)) return &likeliest;
  const bool is_frequent = cause.failed > 1 && cause.failed * 3 >= likeliest.met;
  return likeliest.has_control && is_frequent ? &likeliest : nullptr;
}

// The cell's own workload, on a cluster of its own.
SuiteCell alone(SuiteCell cell) {
  cell.cell.spec = without_other_workloads(std::move(cell.cell.spec));
  cell.members.clear();
  cell.runs_beside.clear();
  cell.purpose.packed.clear();
  cell.purpose.stands_for.clear();
  return cell;
}

// The case that the entry names, and the first with each trigger that those before it lack.
std::vector<const SuiteCell*> cases_that_seek(const KnownFailure& entry,
                                              const std::vector<SuiteCell>& cells,
                                              bool only_named) {
  std::vector<const SuiteCell*> chosen;
  for (const SuiteCell& cell : cells)
    if (chosen.empty() && cell.cell.id == entry.seek && !cell.control_for) chosen.push_back(&cell);
  if (only_named) return chosen;
  for (const Trigger& trigger : entry.triggers) {
    const auto meets_it = [&](const SuiteCell* cell) {
      return spec_avoiding(cell->cell.spec, {trigger}).has_value();
    };
    if (std::ranges::any_of(chosen, meets_it)) continue;
    const auto found = std::ranges::find_if(cells, [&](const SuiteCell& cell) {
      return !cell.control_for && !cell.cell.spec.soak && !cell.purpose.beyond_claims &&
             meets_it(&cell);
    });
    if (found != cells.end()) chosen.push_back(&*found);
  }
  return chosen;
}

}  // namespace
}  // namespace detours

std::vector<SuiteCell> Detours::seeking_runs(const Suite& suite,
                                             const CertifyRequest& request) const {
  std::vector<SuiteCell> runs, cells = suite.cells;
  for (const SuiteCell& cell : suite.cells)
    cells.insert(cells.end(), cell.members.begin(), cell.members.end());
  std::vector<std::pair<std::string, Triggers>> sought;
  for (const KnownFailure& entry : known_.entries) {
    if (entry.expired || entry.triggers.empty()) continue;
    for (const SuiteCell* cell : detours::cases_that_seek(entry, cells, request.shard != 1)) {
      const std::pair goal(cell->cell.id, entry.triggers);
      if (std::ranges::count(sought, goal) > 0) continue;  // one run serves both entries
      sought.push_back(goal);
      SuiteCell run = detours::alone(*cell);
      run.name = run.cell.id += fmt::format(".known-{}", &entry - known_.entries.data() + 1);
      run.purpose.repeats_failure = true;
      run.items.clear();
      Triggers others = known_.triggers();
      for (const Trigger& own : entry.triggers) std::erase(others, own);
      set_avoided(others, run);
      runs.push_back(std::move(run));
    }
  }
  return runs;
}

void Detours::learn(const CertificateCell& record) {
  if (record.control_for || record.status() == Status::kNotRun) return;
  if (runs_.size() == detours::kRunsKept) runs_.erase(runs_.begin());
  runs_.push_back(without_excused(record.full_evidence(), {}));
}

void Detours::note_end(const SuiteCell& cell, Nanos took) {
  unrecorded_.erase(cell.cell.id);
  const auto run =
      std::ranges::find(runs_.rbegin(), runs_.rend(), cell.cell.id, &RunEvidence::name);
  if (run == runs_.rend() || (run->findings.empty() && failures_.empty())) return;
  if (!run->findings.empty() && !cell.purpose.control_run && !cell.cell.spec.soak) {
    failed_.insert_or_assign(cell.cell.id, Failed{detours::alone(cell), took});
    if (run->completion != Status::kValid && !cell.is_pack() && !cell.purpose.repeats_failure &&
        !cell.cell.id.ends_with(kSecondChanceSuffix))
      unfinished_.insert(cell.cell.id);
  }
  failures_ = group_failures(runs_, known_);
  avoided_ = avoided_apart_from(nullptr);
  std::erase_if(failed_, [&](const auto& one) {
    return std::ranges::count(runs_, one.first, &RunEvidence::name) == 0;
  });
}

Triggers Detours::avoided_apart_from(const Failure* own) const {
  Triggers all = known_.triggers();
  for (const Failure& failure : failures_)
    if (const Hypothesis* likeliest = detours::worth_avoiding(failure.cause);
        likeliest != nullptr && &failure != own)
      add_new_triggers(likeliest->triggers, all);
  return all;
}

std::vector<SuiteCell> Detours::take_reruns(TimeLeft time) {
  std::vector<SuiteCell> runs;
  for (const Failure& failure : failures_) {
    int so_far = 0;
    bool is_waiting = false;
    std::vector<const Failed*> cases;
    for (const FailedRun& run : failure.runs) {
      if (failed_.contains(run.name)) cases.push_back(&failed_.at(run.name));
      so_far += reruns_[run.name];
      for (const auto& [rerun, of] : unrecorded_) is_waiting |= of == run.name;
    }
    if (is_waiting || failure.cause.proven || cases.empty()) continue;
    std::ranges::stable_sort(cases, {}, [](const Failed* one) { return one->cell.duration; });
    const Nanos took = cases.front()->took;
    if (cases.size() == 1 && took > time.longest_rerun()) continue;
    const bool has_time = took <= time.all && (time.spare > Nanos{} || cases.size() > 1);
    if (so_far >= (has_time ? detours::kRerunsMax : 1)) continue;
    for (const Failed* failed : cases) {
      const std::string& id = failed->cell.cell.id;
      auto run = rerun_of(failure, failed->cell, reruns_[id] + 1);
      if (!run) continue;
      ++reruns_[id];
      unrecorded_.emplace(run->cell.id, id);
      runs.push_back(std::move(*run));
      break;
    }
  }
  return runs;
}

std::optional<SuiteCell> Detours::rerun_of(const Failure& failure, const SuiteCell& failed,
                                           int number) const {
  for (const Hypothesis& hypothesis : failure.cause.likely) {
    if (hypothesis.was_tried || !spec_avoiding(failed.cell.spec, hypothesis.triggers)) continue;
    auto run = control_run(failed, failed.cell.spec, Control::kWithout, number);
    if (!run) return run;
    const auto control = run->purpose.control_run;
    run->purpose = failed.purpose;
    run->purpose.control_run = control;
    run->items = failed.items;
    run->token_kind = failed.token_kind;
    Triggers triggers = avoided_apart_from(&failure);
    add_new_triggers(hypothesis.triggers, triggers);
    set_avoided(triggers, *run);
    if (!run->purpose.avoided.empty()) return run;
  }
  return std::nullopt;
}

std::vector<SuiteCell> Detours::take_second_chances() {
  std::vector<SuiteCell> runs;
  std::erase_if(unfinished_, [&](const std::string& id) {
    const auto failed = failed_.find(id);
    if (failed == failed_.end()) return true;
    SuiteCell run = failed->second.cell;
    set_avoided(avoided_, run);
    if (run.purpose.avoided == failed->second.cell.purpose.avoided) return false;
    run.cell.id += kSecondChanceSuffix;
    runs.push_back(std::move(run));
    return true;
  });
  return runs;
}

}  // namespace assay
