#include "harness/pipeline.h"

#include <algorithm>
#include <ctime>

#include "harness/beside_runs.h"
#include "checkers/foreign/checking.h"
#include "harness/conclude.h"
#include "harness/plan/describe.h"
#include "harness/run/host_errands.h"
#include "harness/run/live_run.h"
#include "harness/run/mask_files.h"
#include "harness/run_id.h"
#include "harness/signal_exit.h"
#include "harness/signal_flag.h"
#include "results/files/files.h"
#include "results/stored/store.h"
#include "targets/api/secrets.h"
#include "targets/backends/process/local/private_net.h"

namespace assay {
namespace {

// History -> Verdict. A run that ended early is judged as far as it went; a harness that failed
// makes no statement about the store.
Judged judge(const Plan& plan, const RunFolder& folder, const Recorded& recorded,
             const std::atomic<bool>* interrupted) {
  CheckLimits limits;
  if (recorded.interrupted) limits = {.time = seconds(2), .time_grows = false};
  limits.interrupted = interrupted;
  auto checked = check_file(folder.history_path(), {.program = plan.workload_program()}, limits);
  Judged judged;
  if (recorded.failure) judged.failure = mask_secrets(recorded.failure->message);
  if (!checked) {  // our own file: whatever is wrong with it is our fault
    if (judged.failure.empty()) judged.failure = checked.error().message;
    judged.verdict = proven_despite_failure(judged, recorded);
    return judged;
  }
  judged.checked = std::move(*checked);
  judged.verdict = std::move(judged.checked->verdict);
  // Invalid prefixes stay invalid. One of the two is wrong, and nobody knows which.
  if (recorded.proof && !recorded.interrupted && !recorded.failure &&
      judged.verdict.safety != Safety::kInvalid) {
    judged.failure = recorded.proof->what() + " was proven during the run (" + recorded.proof->checker + ", index " +
                     std::to_string(recorded.proof->index) + "), but the final check did not find it";
    judged.verdict = undecided(judged.failure);
    return judged;
  }
  if (recorded.failure) judged.verdict = proven_despite_failure(judged, recorded);
  return judged;
}

Result<void> try_drawing(const Plan& plan) {
  if (Rng rng(plan.seed); plan.own_workload)
    if (auto drawn = plan.own_workload->design().draw({{}, 1, rng}); !drawn) return drawn.error();
  for (const Plan& other : plan.beside)
    if (auto drawn = try_drawing(other); !drawn) return drawn;
  return {};
}

ExitCode failed(const Error& error, Console& console) {
  console.error(error.message);
  return exit_code(error);
}

}  // namespace

ExitCode run_pipeline(Plan& plan, const std::string& command_line, Console& console,
                      const KnownFailures& known, const std::string& test_case) {
  const std::time_t now = std::time(nullptr);
  // First, so that `latest` points to the first workload's folder.
  auto beside = BesideRuns::create(plan, test_case, now);
  if (!beside) return failed(beside.error(), console);
  auto folder = RunFolder::create(
      plan.spec.out,
      {std::string(plan.target->name()), plan.spec.workload, plan.spec.soak ? "soak" : plan.faults_name(), plan.seed, test_case}, now);
  if (!folder) return failed(folder.error(), console);
  console.log_to(folder->log_path());

  RunInfo info = describe(plan, *folder, command_line, now);
  info.known_failures = known;
  info.test_case = test_case;
  if (auto written = folder->write_spec(spec_file(info)); !written)
    return failed(written.error(), console);
  if (auto written = beside->write_specs(plan, info); !written) return failed(written.error(), console);
  console.note("seed " + std::to_string(plan.seed) + ", run folder " + folder->path());

  if (plan.starts_nodes && plan.in_private_net()) {
    if (auto entered = enter_private_world(run_id_of(*folder)); !entered)
      return failed(entered.error(), console);
  }

  // A workload program that cannot draw should cost no cluster.
  if (auto drawn = try_drawing(plan); !drawn) return failed(drawn.error(), console);

  SpaceReserve for_verdict(folder->path(), 512 << 10);  // in case the disk fills during the run
  // From here on no signal costs the verdict, and one that comes after it still gives exit code 130.
  [[maybe_unused]] static const SignalExit* const until_exit = new SignalExit;
  const SignalFlag signalled;
  LiveRun live(plan, *folder, console, {known, test_case}, beside->folders());
  Recorded recorded = live.record();

  ExitCode code = kExitHarness;
  bool is_valid = false;
  const auto finish = [&](const std::atomic<bool>* interrupted) {
    for_verdict.release();
    std::vector<EndedWorkload> all = beside->with({&plan, &*folder, recorded, info});
    for (EndedWorkload& one : all) {
      if (plan.spec.compress && !recorded.failure && !recorded.interrupted) {
        if (auto compressed = one.folder->compress_history(); !compressed)
          console.note("warning: the history stays uncompressed: " + compressed.error().message);
      }
      one.judged = judge(*one.plan, *one.folder, one.recorded, interrupted);
    }
    if (interrupted && *interrupted) recorded.interrupted = true;
    for (EndedWorkload& one : all) one.recorded.interrupted = recorded.interrupted;
    is_valid = std::ranges::all_of(all, [](const EndedWorkload& one) { return one.judged.verdict.word() == Word::kValid; });
    code = conclude_all(std::move(all), console);
  };
  if (live.is_left_running() && !recorded.failure) {  // its loop hears the signals
    const auto held = live.hold([&] { finish(nullptr); });
    if (!held) code = worse(code, failed(held.error(), console));
  } else {
    finish(signalled.flag());
  }
  // A suite repeats a run that lost a host, and nobody will look at its data.
  const bool has_failed = (code != kExitValid || !is_valid) && (recorded.lost_host.empty() || code != kExitHarness);
  if (!plan.hosts.empty() && !recorded.impatient)
    collect_from_hosts(plan, *folder, live.closed_nodes(), !recorded.interrupted && (has_failed || plan.spec.keep_data), console);
  mask_node_files(plan, *folder);
  for (const RunFolder& other : beside->folders()) mask_node_files(plan, other);
  return code;
}

}  // namespace assay
