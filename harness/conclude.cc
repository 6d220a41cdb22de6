#include "harness/conclude.h"

#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>

#include "checkers/cluster/harness_failure.h"
#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/store_set_up.h"
#include "harness/print_report.h"
#include "harness/render.h"
#include "results/files/files.h"
#include "results/report/drawings.h"
#include "results/report/run_failures.h"
#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/files.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr uintmax_t kDataBytesMax = 256 << 20;  // of all nodes' data folders, where they are kept

// Many stores reserve far more for their logs than a run writes.
uintmax_t bytes_after_trimming(const fs::path& folder) {
  uintmax_t bytes = 0;
  std::error_code error, ignored;
  // A lost agent can leave a dead mount behind, at which a range loop would throw.
  for (fs::recursive_directory_iterator entry(folder, error), end; !error && entry != end; entry.increment(error)) {
    if (entry->path().filename() == agent::kKeptCopyFolder) entry.disable_recursion_pending();  // it has its own limit
    if (fs::is_regular_file(entry->symlink_status(ignored))) bytes += agent::release_reserved_space(entry->path());
  }
  return bytes;
}

IndexLine index_line(const Plan& plan, const RunFolder& folder, const Recorded& recorded,
                     const RunInfo& info, const Verdict& verdict, std::string word) {
  IndexLine line;
  line.folder = folder.name();
  line.started = info.started;
  line.target = plan.target->name();
  line.workload = plan.spec.workload;
  line.faults = info.faults;
  line.seed = plan.seed;
  line.verdict = std::move(word);
  line.reason = info.failure.empty() ? verdict.worst()->reason : info.failure;
  line.ok = recorded.counts.ok;
  line.fail = recorded.counts.fail;
  line.info = recorded.counts.info;
  line.duration_ms = to_ms(recorded.duration);
  for (const FailureGroup& group : run_failures(verdict, info))
    if (!group.runs.empty()) line.failures.emplace(group.entry.fingerprint, failure_status_name(group.status));
  return line;
}

std::vector<std::pair<std::string, std::string>> expectations(const TestSpec& spec) {
  return {spec.expect.begin(), spec.expect.end()};
}

// What GitHub Actions shows of a run, where this is one of its jobs.
void tell_github(const Report& report) {
  if (const char* summary = std::getenv("GITHUB_STEP_SUMMARY"); summary && *summary) {
    std::ofstream(summary, std::ios::app) << markdown_report(report);
  }
  if (const char* set = std::getenv("GITHUB_ACTIONS"); set && *set)
    std::fputs(github_error_line(report).c_str(), stdout);
}

}  // namespace

void keep_or_remove_data(const Plan& plan, const RunFolder& folder, bool wanted, Console& console) {
  const bool keep = wanted || plan.spec.keep_data;
  if (keep && (plan.spec.keep_data || bytes_after_trimming(folder.file("nodes")) <= kDataBytesMax)) return;
  if (keep)
    console.note("the nodes' data folders are too large and are not kept (--keep-data keeps them)");
  for (const NodeInfo& node : plan.layout.nodes) {
    for (const char* name : {"data", kBackupsFolder})
      (void)agent::remove_tree(folder.node_path(node.name) + "/" + name);
    if (!keep) (void)agent::remove_tree(folder.node_path(node.name) + "/" + agent::kKeptCopyFolder);
  }
}

Verdict undecided(std::string reason) {
  Verdict verdict;
  verdict.name = "run";
  verdict.safety = Safety::kUnknown;
  verdict.reason = std::move(reason);
  return verdict;
}

Verdict proven_despite_failure(const Judged& judged, const Recorded& recorded) {
  Verdict proven = undecided(judged.failure);
  const Nanos lost_at = judged.checked ? outages_stand_until(judged.checked->history, !recorded.lost_host.empty()) : Nanos{};
  for (const Verdict& checked : judged.verdict.children) {
    if (is_proven_before(checked, lost_at)) proven.add(checked);
  }
  const bool proof_stored = judged.checked && failed_fast(judged.checked->history);
  if (recorded.proof && !proof_stored && proven.children.empty()) {
    proven.add({.name = recorded.proof->checker,
                .safety = Safety::kInvalid,
                .reason = fmt::format("{} was proven during the run at index "
                                      "{}, but that part of the history could not be stored",
                                      recorded.proof->what(), recorded.proof->index)});
  }
  return proven;
}

ExitCode conclude(const Plan& plan, const RunFolder& folder, const Recorded& recorded,
                  Judged judged, RunInfo info, Console& console, const Value::Object& more, std::string* json) {
  static const History kNothing;
  const History& history = judged.checked ? judged.checked->history : kNothing;
  const Verdict verdict = with_new_failure_first(judged.verdict, info);
  info.failure = judged.failure;
  info.lost_host = recorded.lost_host;
  info.interrupted = recorded.interrupted;
  if (judged.checked) {
    info.read_time = judged.checked->read_time;
    info.check_time = judged.checked->check_time;
    info.decide_time = judged.checked->decide_time;
  }
  std::string mismatch;
  ExitCode code = expected_exit_code(verdict, expectations(plan.spec), &mismatch);
  for (const auto& [path, word] : plan.spec.expect)
    info.expected += (info.expected.empty() ? "" : ", ") + word + (path.empty() ? "" : ":" + path);
  info.as_expected = mismatch.empty();
  const bool convicted = verdict.safety == Safety::kInvalid || (verdict.word() == Word::kBlocked && !info.lost_host.empty());
  if (!judged.failure.empty() && !convicted) code = kExitHarness;
  if (recorded.interrupted && judged.failure.empty() && !convicted) code = kExitInterrupted;

  std::vector<std::string> problems;
  const auto must = [&](Result<void> written) {
    if (!written) problems.push_back(written.error().message);
  };
  must(folder.write_verdict(verdict, history));
  if (const std::string set_up = is_violation(status_of(verdict.word())) ? set_up_text(plan) : ""; !set_up.empty())
    must(folder.write(kSetUpFile, set_up));
  collect_logs(folder, history, verdict, info);
  const Report report(history, verdict, info);
  if (!recorded.impatient) {
    for (const Form& form : all_forms()) must(folder.write(form.file, form.render(report)));
    if (const std::string diagram = report::space_time_diagram(report); !diagram.empty())
      must(folder.write(kSpaceTimeFile, diagram));
  }
  if (json == nullptr) keep_or_remove_data(plan, folder, code != kExitValid || verdict.word() != Word::kValid, console);
  must(append_index(plan.spec.out,
                    index_line(plan, folder, recorded, info, verdict,
                               std::string(code == kExitUnexpected ? to_string(verdict.word())
                                                                   : word_of(code)))));

  if (!info.known_failures.entries.empty() && is_violation(status_of(verdict.word()))) {
    const RunEvidence rest = without_excused(run_evidence(verdict, info), info.known_failures);
    const bool only_interrupted = recorded.interrupted && judged.failure.empty() && rest.findings.empty();
    code = only_interrupted ? kExitInterrupted : exit_code(rest.outcome());
    if (rest.findings.empty() && code != kExitValid)
      console.error(fmt::format("apart from the known failures, the run is {}: {}", to_string(rest.outcome()), rest.reason));
  }

  if (console.brief())  // the full report says so itself
    for (const FailureGroup& group : run_failures(verdict, info))
      if (group.status == FailureStatus::kExpired && !group.runs.empty())
        console.error(fmt::format("the known failure {} expired on {}", group.entry.fingerprint, group.entry.expires));

  // Of a set-up that failed there is nothing to tell but why.
  const bool played = recorded.counts.ok + recorded.counts.fail + recorded.counts.info > 0;
  const bool reported = judged.failure.empty() || played;
  if (reported) print_report(report, console);
  if (is_traced(plan) && (!report.crashes.empty() || (!judged.failure.empty() && !played)))
    console.note(
        "the store was traced, which a few programs do not survive: also try it without "
        "--code-coverage, thread-stall and clock");
  if (!judged.failure.empty()) console.error(judged.failure);
  if (!mismatch.empty()) console.say(mismatch);
  if (plan.spec.expect.empty() && with_unchecked_facts(code, verdict) != code) {
    code = kExitVacuous;
    console.say("The run does not pass, because not all of it was checked. --expect valid accepts that.");
  }
  for (const std::string& line : requirement_lines(report.requirements)) console.say(line);
  code = with_requirements(code, all_met(report.requirements));
  if (json != nullptr) *json = json_report(report, more);
  if (console.json() && json == nullptr) std::fputs(json_report(report, more).c_str(), stdout);
  tell_github(report);
  std::fflush(stdout);
  bool disk_full_told = reports_full_disk(judged.failure);
  for (const std::string& problem : problems)
    if (!reports_full_disk(problem) || !std::exchange(disk_full_told, true)) console.error(problem);
  if (reported && problems.empty())
    print_conclusion(report, {.page = recorded.impatient ? "" : folder.report_path(), .run_folder = folder.path()}, console);
  return problems.empty() ? code : worse(code, kExitHarness);
}

}  // namespace assay
