#include "harness/suite/certify/unrecorded_runs.h"

#include <algorithm>
#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "harness/plan/describe.h"
#include "harness/suite/executing/slurm_executor.h"
#include "harness/suite/recording/records.h"
#include "results/stored/store.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

// In the order of their start.
std::set<std::string> unjudged_runs(const std::string& folder,
                                    const std::vector<CertificateCell>& records) {
  std::set<std::string> paths;
  std::error_code none;
  for (const auto& entry : fs::directory_iterator(folder + "/runs", none))
    if (!entry.is_symlink()) paths.insert("runs/" + entry.path().filename().string());
  for (const CertificateCell& record : records)
    for (const CertificateCell* attempt : record.attempts())
      if (attempt->status() != Status::kFailed || !attempt->evidence.findings.empty())
        paths.erase(attempt->run_folder);
  return paths;
}

// A run that the suite does not know counts as one of the target's.
CertificateCell blank_record_of(const Value& spec, const Ledger& begun, const std::string& name) {
  std::string id(spec["run"].text_or("test_case", name));
  id = id.substr(0, id.rfind(".attempt"));
  const std::string workload(spec.text_or("workload", ""));
  const CertificateCell* first = begun.find(id);
  if (first != nullptr && first->workload == workload) return *first;
  CertificateCell record = first != nullptr ? *first : CertificateCell{.id = id};
  record.id += "." + workload;
  record.workload = workload;
  record.evidence.purpose.repeats_failure = true;  // so only its findings count
  record.evidence.purpose.control_run.reset();
  if (first != nullptr) return record;
  record.target = spec.text_or("target", "");
  record.seed = spec.int_or("seed", 0);
  return record;
}

// A stored verdict decides, unless a signal or a limit cut its check short. One without parts is
// that of a harness failure, which has left nothing proven.
bool is_cleared_by(const Verdict& stored) {
  return stored.safety == Safety::kUnknown ? stored.children.empty()
                                           : !is_violation(status_of(stored.word()));
}

struct UnrecordedRun {
  CertificateCell record;  // as the suite would have made it
  RecheckedRun run;
};

// Those of which none of `records` has a verdict.
std::vector<UnrecordedRun> unrecorded_violations(const std::string& folder,
                                                 const std::vector<CertificateCell>& records,
                                                 const Obligations& obligations,
                                                 const ModelCommands& models) {
  auto lines = read_begun(folder);
  const Ledger begun(lines ? std::move(lines->cells) : std::vector<CertificateCell>());
  const std::set<std::string> preempted = preempted_runs(folder);
  std::vector<UnrecordedRun> found;
  for (const std::string& path : unjudged_runs(folder, records)) {
    const auto files = RunFolder::open(fmt::format("{}/{}", folder, path), "");
    const auto spec = files ? files->read_spec() : files.error();
    if (!spec) continue;  // it is written before the run begins
    const auto stored = files->read_verdict();
    CertificateCell record = blank_record_of(*spec, begun, files->name());
    if (record.control_for || (stored && is_cleared_by(*stored))) continue;
    const auto hash = hash_history(files->history_path());
    record.run_folder = path;
    record.history_hash = hash ? *hash : "";
    auto run = recheck_run(folder, record, models);
    const auto violates = [](const Verdict& part) { return is_violation(status_of(part.word())); };
    if (!run || !run->history || std::ranges::none_of(run->verdict.children, violates)) continue;
    if (preempted.contains(files->name()) && !stands_despite_preemption(run->verdict)) continue;
    take_verdict(run->verdict, obligations, record);
    take_history(*run->history, record);
    record.reason = run->verdict.reason;
    record.witness = RunAttempt{.reason = record.reason, .verdict = run->verdict}.witness();
    record.rerun = "assay rerun " + files->path();
    found.push_back({std::move(record), std::move(*run)});
  }
  return found;
}

}  // namespace

std::string unrecorded_runs_of(const Certificate& certificate, const std::string& folder,
                               const ModelCommands& models) {
  constexpr const char* kRemedy = "`assay certify --resume` writes a new one";
  const auto records = read_records(folder);
  if (!records) return records.error().message;
  std::set<std::string> covered = {""};
  for (const CertificateCell& cell : certificate.cells)
    for (const CertificateCell* attempt : cell.attempts()) covered.insert(attempt->run_folder);
  for (const CertificateCell& record : records->cells)
    if (!covered.contains(record.run_folder))
      return fmt::format("{} ran after the certificate was written; {}", record.id, kRemedy);
  const auto found = unrecorded_violations(folder, certificate.cells, {}, models);
  if (found.empty()) return "";
  return fmt::format("{} is {}, which the certificate does not show; {}",
                     found[0].record.run_folder, to_string(found[0].record.status()), kRemedy);
}

Result<std::vector<CertificateCell>> record_unrecorded(const CertifyRequest& request,
                                                       const std::string& folder,
                                                       Console& console) {
  std::vector<CertificateCell> added;
  const auto records = read_records(folder);
  if (!records) return records.error();
  const auto plan = make_trial_plan(target_spec(request));
  if (!plan) return plan.error();
  ModelCommands models;
  for (const ListedWorkload& workload : plan->target->workloads())
    if (!workload.command.empty()) models[workload.name] = workload.command;
  // Planning takes its time, and most suites have no such run.
  if (unrecorded_violations(folder, records->cells, {}, models).empty()) return added;
  const auto suite = make_suite(request, 0);
  if (!suite) return suite.error();
  for (const auto& [record, run] :
       unrecorded_violations(folder, records->cells, suite->obligations, models)) {
    console.note(fmt::format("{}: {} in a run that was not recorded", record.id,
                             to_string(record.status())));
    const auto files = RunFolder::open(fmt::format("{}/{}", folder, record.run_folder), "");
    auto written = files ? files->write_verdict(run.verdict, *run.history) : files.error();
    if (written) written = append_record(folder, record);
    if (!written) return written.error();
    added.push_back(record);
  }
  return added;
}

}  // namespace assay
