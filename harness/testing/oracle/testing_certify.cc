#include "harness/testing/oracle/testing_certify.h"

#include <cstdlib>
#include <deque>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/foreign/checking.h"
#include "harness/plan/describe.h"
#include "harness/run/live_run.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/certify/unrecorded_runs.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/suite_loop.h"
#include "results/testing/temp_folder.h"
#include "results/testing/testing_evidence.h"

namespace assay::oracle {
namespace {

constexpr const char* kNoFiles = "the model has no files";
constexpr const char* kDied = "the suite has died";
constexpr Nanos kRunTime = seconds(10);

// Records and checks each run in this process, without reports.
class InlineExecutor final : public Executor {
 public:
  InlineExecutor(std::string folder, const Asked& asked, const Truth& truth, Console& console)
      : folder_(std::move(folder)), asked_(asked), truth_(truth), console_(console) {}

  Result<void> start(const TestCase& test_case, const RunAttempt& started) override {
    auto plan = make_plan(test_case.spec);
    if (!plan) return plan.error();
    const auto folder = RunFolder::create(folder_, {.test_case = test_case.id}, 0);
    if (!folder) return folder.error();
    const Recorded recorded =
        LiveRun(*plan, *folder, console_, {test_case.known, test_case.id}, {}).record();
    if (recorded.failure) return *recorded.failure;
    if (recorded.interrupted && truth_.signal_at == kNever) return environment_error("interrupted");
    const bool dies = asked_.death && ++runs_ == asked_.death->run;
    auto verdict = judge(test_case, *plan, *folder, dies ? asked_.death->history_percent : 100);
    if (!verdict) return verdict.error();
    RunAttempt attempt = started;
    attempt.verdict = *verdict;
    attempt.reason = verdict->reason;
    attempt.code = exit_code(status_of(verdict->word()));
    if (asked_.death) attempt.run_folder = folder->path();
    if (recorded.interrupted && attempt.code != kExitInvalid) attempt.code = kExitInterrupted;
    if (asked_.runs != nullptr)
      asked_.runs->push_back(
          {*verdict, recorded.duration, recorded.interrupted, test_case.id, plan->spec});
    if (dies) return environment_error(kDied);
    finished_.push_back(std::move(attempt));
    is_cut_short_ |= recorded.interrupted;
    return {};
  }
  Result<void> recheck(const TestCase&, const RunAttempt& attempt) override {
    finished_.emplace_back(attempt).rechecked = true;
    return {};
  }
  std::optional<RunAttempt> wait() override {
    RunAttempt attempt = std::move(finished_.front());
    finished_.pop_front();
    now_ += attempt.took = kRunTime;
    if (is_cut_short_ && asked_.max_time != kNever) now_ = asked_.max_time;
    return attempt;
  }
  void cancel() override {}
  bool interrupted() const override { return is_cut_short_ && asked_.max_time == kNever; }
  Nanos now() const override { return now_; }

 private:
  // Only a suite that will be resumed needs more files than the history.
  Result<Verdict> judge(const TestCase& test_case, const Plan& plan, const RunFolder& folder,
                        int percent) const {
    const std::string path = folder.history_path();
    if (percent < 100)
      std::filesystem::resize_file(path, std::filesystem::file_size(path) * percent / 100);
    auto checked = check_file(path, {}, {.jobs = 1});
    if (!checked) return checked.error();
    // Nothing says whether a full disk has cut the history, and caused an outage near its end.
    if (const Nanos end = harness_suspect_from(checked->history); percent < 100) {
      Verdict proven{.name = checked->verdict.name, .safety = Safety::kUnknown};
      for (const Verdict& part : checked->verdict.children)
        if (is_proven_before(part, end)) proven.add(part);
      checked->verdict = std::move(proven);
    }
    if (asked_.is_vacuous && asked_.is_vacuous(test_case))
      checked->verdict.add({.name = "non-vacuity", .safety = Safety::kVacuous});
    if (asked_.is_invalid && asked_.is_invalid(test_case))
      checked->verdict.add(testing_evidence::violation("durable"));
    if (!asked_.death) return std::move(checked->verdict);
    RunInfo info = describe(plan, folder, "", 0);
    info.test_case = test_case.id;
    auto written = folder.write_spec(spec_file(info));
    if (written && percent == 100)
      written = folder.write_verdict(checked->verdict, checked->history);
    if (!written) return written.error();
    return std::move(checked->verdict);
  }

  const std::string folder_;
  const Asked& asked_;
  const Truth& truth_;
  Console& console_;
  int runs_ = 0;
  bool is_cut_short_ = false;
  std::deque<RunAttempt> finished_;
  Nanos now_;
};

std::string profile_for(const Design& design, const Asked& asked) {
  std::vector<std::string> cases = asked.cases;
  if (!design.sides.empty())
    cases.push_back(fmt::format(R"({{"name": "sides", "workload": "register",
      "nemesis": "partition:{}", "time_limit": "30s", "fault_duration": "18s",
      "nemesis_interval": "4s", "thresholds": {{"ok_under_fault": 0, "faults_bitten": 0}}}})",
                                design.sides));
  if (design.changes_members)
    cases.emplace_back(R"({"name": "members", "workload": "register", "min_faults": 6,
      "nemesis": "membership,partition"})");
  if (design.schedule == Schedule::kFlappingNode)
    cases.emplace_back(R"({"name": "flapping", "workload": "register", "nemesis": "pause:n3",
      "time_limit": "20s", "fault_duration": "2s", "nemesis_interval": "3s",
      "thresholds": {"ok_under_fault": 0}})");
  if (design.schedule == Schedule::kLongPartitions)
    cases.emplace_back(R"({"name": "partitions", "workload": "register",
      "nemesis": "partition:one,partition:bridge", "time_limit": "45s", "fault_duration": "8s",
      "nemesis_interval": "10s", "thresholds": {"ok_under_fault": 0}})");
  if (design.retries() != Retries::kNever)
    cases.emplace_back(R"({"name": "retries", "workload": "register",
      "nemesis": "partition,kill,power-loss", "sequences": "unanswered-commits"})");
  if (design.retries() != Retries::kNever && design.status)
    cases.emplace_back(R"({"name": "proposals", "workload": "register", "nemesis": "pause",
      "sequences": "unanswered-proposals", "time_limit": "5s"})");
  if (design.data == Data::kTransactions)
    cases.emplace_back(R"({"name": "transactions", "workload": "list-append"})");
  if (!asked.replace_basic) cases.emplace_back(R"({"name": "basic", "workload": "register"})");
  if (design.tokens) cases.emplace_back(R"({"name": "tokens", "workload": "counter"})");
  return fmt::format(
      R"({{"defaults": {{"nodes": {0}, "rate": 80, "time_limit": "10s",
           "nemesis": "partition,pause,kill{1},power-loss{1}"}}, "cases": [{2}]{3}}})",
      design.nodes(), design.schedule == Schedule::kFollowerCrashes ? ":followers" : "",
      fmt::join(cases, ","), asked.members);
}

}  // namespace

Result<Certificate> certify_model(const Design& design, uint64_t seed, Truth& truth,
                                  const Asked& asked) {
  use_model(design, truth);
  const auto profile = parse_profile(profile_for(design, asked), "oracle.json");
  if (!profile) return profile.error();
  const CertifyRequest request{
      .target = kModelTarget,
      .profile = *profile,
      .nodes = design.nodes(),
      .backend = BackendKind::kSim,
      .seed = seed,
      .time_limit = profile->time(),
      .unavailable_faults = {{"disk-error", kNoFiles}, {"disk-delay", kNoFiles}}};
  const TempFolder folder;
  const char* kept = std::getenv("ASSAY_ORACLE_OUT");
  Console console({.verbosity = kept != nullptr ? 1 : -1});
  InlineExecutor executor(kept != nullptr ? kept : folder / "runs", asked, truth, console);
  const LoopOptions options{.folder = folder.path(),
                            .jobs = 1,
                            .policy = {.known = asked.known, .explores = asked.explores},
                            .max_time = asked.max_time};
  auto ran = run_loop(request, options, executor, console);
  if (!ran && ran.error().message == kDied) {
    if (auto added = record_unrecorded(request, folder.path(), console); !added)
      return added.error();
    ran = run_loop(request, options, executor, console);
  }
  if (!ran) return ran.error();
  add_missing_records(ran->suite, ran->records, ran->budget.left_out);
  return make_certificate(request, ran->suite, std::move(ran->records), asked.known, ran->budget);
}

}  // namespace assay::oracle
