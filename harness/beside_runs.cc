#include "harness/beside_runs.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/plan/describe.h"
#include "results/files/files.h"
#include "results/report/markup.h"
#include "results/report/run_failures.h"

namespace assay {
namespace {

// Hard links, because a suite may prune one folder and keep the other.
void share_logs(const Plan& plan, const RunFolder& from, const RunFolder& to) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  fs::create_hard_link(from.log_path(), to.log_path(), ignored);
  for (const NodeInfo& node : plan.layout.nodes) {
    std::error_code error;
    for (fs::directory_iterator entry(from.node_path(node.name), error), end;
         !error && entry != end; entry.increment(error))
      if (entry->path().extension() == ".log" && to.make_node_folder(node.name))
        fs::create_hard_link(entry->path(), to.node_path(node.name) / entry->path().filename(),
                             ignored);
  }
}

// A new failure comes before a known one.
std::pair<Status, Word> severity(const EndedWorkload& one) {
  const Verdict& verdict = one.judged.verdict;
  return {without_excused(run_evidence(verdict, one.info), one.info.known_failures).outcome(),
          verdict.word()};
}

// Its files, and one line.
Value conclude_briefly(EndedWorkload one, ExitCode& worst, Console& console) {
  const std::string word(one.recorded.interrupted && one.judged.verdict.safety != Safety::kInvalid
                             ? word_of(kExitInterrupted)
                             : to_string(one.judged.verdict.word()));
  const bool has_failed = !one.judged.failure.empty();
  Console silent({.verbosity = kSilent});
  std::string json;
  const ExitCode code = conclude(*one.plan, *one.folder, one.recorded, std::move(one.judged),
                                 one.info, silent, {}, &json);
  if (code == kExitHarness && !has_failed)
    console.error("cannot write the results in " + one.folder->path());
  if (!has_failed)
    console.note(report::printable(
        fmt::format("workload {}: {} ({})", one.plan->spec.workload, word, one.folder->path())));
  worst = worse(worst, code);
  const auto report = parse_json(json, "");
  Value::Object members = report ? report->as_object() : Value::Object();
  members.emplace_back(Symbol("exit_code"), static_cast<int>(code));
  return Value::object(std::move(members));
}

}  // namespace

Result<BesideRuns> BesideRuns::create(const Plan& plan, const std::string& test_case,
                                      std::time_t now) {
  BesideRuns runs;
  for (const Plan& other : plan.beside) {
    const std::string& workload = other.spec.workload;
    auto folder = RunFolder::create(
        plan.spec.out,
        {std::string(plan.target->name()), workload, plan.faults_name(), plan.seed,
         test_case.empty() ? "" : fmt::format("{}.{}", test_case, workload)},
        now);
    if (!folder) return folder.error();
    runs.folders_.push_back(std::move(*folder));
  }
  return runs;
}

Result<void> BesideRuns::write_specs(const Plan& plan, const RunInfo& of_first) {
  for (size_t i = 0; i < folders_.size(); ++i) {
    RunInfo& info = infos_.emplace_back(of_first);
    describe_workload(plan.beside[i], folders_[i], info);
    if (auto written = folders_[i].write_spec(spec_file(info)); !written) return written;
  }
  return {};
}

std::vector<EndedWorkload> BesideRuns::with(EndedWorkload first) const {
  std::vector<EndedWorkload> all;
  for (size_t i = 0; i < folders_.size(); ++i) {
    Recorded own = first.recorded;
    own.counts = i < own.counts_beside.size() ? own.counts_beside[i] : RunnerCounts{};
    own.proof.reset();
    share_logs(*first.plan, *first.folder, folders_[i]);
    all.push_back({&first.plan->beside[i], &folders_[i], std::move(own), infos_[i]});
  }
  all.insert(all.begin(), std::move(first));
  return all;
}

ExitCode conclude_all(std::vector<EndedWorkload> all, Console& console) {
  EndedWorkload& worst = *std::ranges::max_element(all, {}, severity);
  ExitCode code = kExitValid;
  Value::Array reports;
  for (EndedWorkload& one : all)
    if (&one != &worst) reports.push_back(conclude_briefly(std::move(one), code, console));
  Value::Object more;
  if (!reports.empty()) {
    const Plan& first = *all.front().plan;
    console.note(report::printable(fmt::format("workload {}:", worst.plan->spec.workload)));
    more = {{Symbol("beside"), Value::array(std::move(reports))}};
    if (&worst != &all.front()) {
      keep_or_remove_data(first, *all.front().folder, true, console);
      (void)point_link(first.spec.out + "/latest", worst.folder->name());
    }
  }
  return worse(code, conclude(*worst.plan, *worst.folder, worst.recorded, std::move(worst.judged),
                              worst.info, console, more));
}

}  // namespace assay
