// Certifies model stores, and compares each certificate with what the model knows about itself.
// See docs/internals/oracle.md.
#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <deque>

#include "checkers/history/formatting.h"
#include "harness/checking.h"
#include "harness/oracle/model_target.h"
#include "harness/run/live_run.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/rounds.h"
#include "results/temp_folder.h"

namespace assay::oracle {
namespace {

// Records and checks each run in this process, without reports.
class InlineExecutor final : public Executor {
 public:
  InlineExecutor(std::string folder, Console& console)
      : folder_(std::move(folder)), console_(console) {}

  Result<void> start(const TestCase& test_case, const RunAttempt& started) override {
    auto plan = make_plan(test_case.spec);
    if (!plan) return plan.error();
    const auto folder = RunFolder::create(folder_, {.test_case = test_case.id}, 0);
    if (!folder) return folder.error();
    const Recorded recorded = LiveRun(*plan, *folder, console_).record();
    if (recorded.failure) return *recorded.failure;
    if (recorded.interrupted) return environment_error("interrupted");
    const auto checked = check_file(folder->history_path(), {}, {.jobs = 1});
    if (!checked) return checked.error();
    RunAttempt& attempt = finished_.emplace_back(started);
    attempt.verdict = checked->verdict;
    attempt.reason = checked->verdict.reason;
    attempt.code = exit_code(status_of(checked->verdict.word()));
    return {};
  }
  Result<void> recheck(const TestCase&, const RunAttempt& attempt) override {
    finished_.emplace_back(attempt).rechecked = true;
    return {};
  }
  std::optional<RunAttempt> wait() override {
    RunAttempt attempt = std::move(finished_.front());
    finished_.pop_front();
    return attempt;
  }
  void cancel() override {}
  bool interrupted() const override { return false; }
  Nanos now() const override { return {}; }

 private:
  const std::string folder_;
  Console& console_;
  std::deque<RunAttempt> finished_;
};

std::string profile_for(const Design& design) {
  std::vector<std::string> cases;
  if (design.schedule == Schedule::kFlappingNode)
    cases.emplace_back(R"({"name": "flapping", "workload": "register", "nemesis": "pause:n3",
      "time_limit": "20s", "fault_duration": "2s", "nemesis_interval": "3s",
      "thresholds": {"ok_under_fault": 0}})");
  if (design.schedule == Schedule::kLongPartitions)
    cases.emplace_back(R"({"name": "partitions", "workload": "register",
      "nemesis": "partition:one,partition:bridge", "time_limit": "45s", "fault_duration": "8s",
      "nemesis_interval": "10s", "thresholds": {"ok_under_fault": 0}})");
  if (design.data == Data::kTransactions)
    cases.emplace_back(R"({"name": "transactions", "workload": "list-append"})");
  cases.emplace_back(R"({"name": "basic", "workload": "register"})");
  if (design.tokens) cases.emplace_back(R"({"name": "tokens", "workload": "counter"})");
  return fmt::format(
      R"({{"defaults": {{"nodes": {0}, "rate": 80, "time_limit": "10s",
           "nemesis": "partition,pause,kill{1},power-loss{1}"}}, "cases": [{2}]}})",
      design.nodes(), design.schedule == Schedule::kFollowerCrashes ? ":followers" : "",
      fmt::join(cases, ","));
}

Result<Certificate> certify_model(const Design& design, uint64_t seed, Truth& truth) {
  use_model(design, truth);
  const auto profile = parse_profile(profile_for(design), "oracle.json");
  if (!profile) return profile.error();
  const CertifyRequest request{
      .target = kModelTarget, .profile = *profile, .backend = BackendKind::kSim, .seed = seed};
  const TempFolder folder;
  const char* kept = std::getenv("ASSAY_ORACLE_OUT");
  Console console({.verbosity = kept != nullptr ? 1 : -1});
  InlineExecutor executor(kept != nullptr ? kept : folder.path(), console);
  auto rounds = run_rounds(request, {.folder = folder.path(), .jobs = 1}, executor, console);
  if (!rounds) return rounds.error();
  return make_certificate(request, rounds->first_round, std::move(rounds->records));
}

bool passes_knowing_all_but(const std::string& fingerprint, Certificate certificate) {
  KnownFailures known;
  for (const auto& failure : certificate.assessment.failures)
    if (failure.entry.fingerprint != fingerprint)
      known.entries.emplace_back().symptoms = {failure.entry.fingerprint};
  assess_certificate(certificate, known);
  return certificate.assessment.apart_from_known.verdict == Status::kValid;
}

struct Property {
  const char* name;
  int applied = 0;
  int failed = 0;

  void expect(bool holds, const std::string& context) {
    ++applied;
    failed += !holds;
    if (!holds) ADD_FAILURE() << name << ": " << context;
  }
};

TEST(VerdictOracle, CertificatesAgreeWithTheModel) {
  uint64_t first = 1, last = 200;
  if (const char* seeds = std::getenv("ASSAY_ORACLE_SEEDS")) {
    ASSERT_EQ(std::sscanf(seeds, "%lu..%lu", &first, &last), 2) << "expected FIRST..LAST";
  }
  Property correct{"a correct store is valid"}, shown{"a flaw that showed is not valid"},
      unreached{"a flaw that no fault reached is not valid"},
      unlisted{"known failures hide no symptom that they do not list"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_design(seed);
    Truth truth;
    const auto certificate = certify_model(design, seed, truth);
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Conclusion& conclusion = certificate->assessment.actual;
    context += fmt::format(" is {}: {}", to_string(conclusion.verdict), conclusion.reason);
    bool passes = conclusion.verdict == Status::kValid;
    for (const GuaranteeResult& row : conclusion.guarantees) {
      if (row.status != Status::kValid || !truth.broken.contains(row.guarantee)) continue;
      passes = true;
      context += fmt::format("; {} is broken but valid", info_of(row.guarantee).id);
    }
    if (const auto& failures = certificate->assessment.failures; failures.size() > 1)
      for (const auto& failure : failures)
        unlisted.expect(!passes_knowing_all_but(failure.entry.fingerprint, *certificate), context);
    if (!design.flaw) {
      correct.expect(passes, context);
    } else if (!truth.broken.empty()) {
      shown.expect(!passes, context);
    } else if (design.flaw->trigger == FlawTrigger::kRestart && !truth.restart_reached) {
      unreached.expect(!passes, context);
    }
  }
  for (const Property& property : {correct, shown, unreached, unlisted}) {
    fmt::print("{}: failed in {} of {}\n", property.name, property.failed, property.applied);
    EXPECT_TRUE(property.applied > 0 || last - first < 100) << property.name << ": never applied";
  }
}

}  // namespace
}  // namespace assay::oracle
