#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/history/formatting.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/executing/testing_executor.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/rounds.h"
#include "nemesis/faults/ext4.h"
#include "results/assessment/testing_evidence.h"
#include "results/temp_folder.h"

namespace assay {
namespace {

class FollowUpsTest : public ::testing::Test {
 protected:
  static constexpr const char* kPlain = R"({"name": "a", "nemesis": "power-loss"})";

  FollowUpsTest() {
    std::ofstream(request_.target) << R"({"name": "mine", "start": ["true"], "client": ["true"],
        "ops": ["read", "write"], "claims": {"read": "linearizable", "durable": "sync"}})";
  }

  // The test cases in `failing` crash at 2 s. The result is read back as by --resume.
  Certificate run(const std::string& cases, const std::set<std::string>& failing) {
    ScriptedExecutor executor([&](const TestCase& test_case, const RunAttempt&) {
      Verdict audit = audit_;
      if (selects_ext4(test_case.spec.set) || test_case.id == "no-disk") audit.counts.clear();
      Verdict verdict = testing_evidence::run_with({audit});
      if (failing.contains(test_case.id))
        verdict.add(testing_evidence::violation("node-exits", {"code 1", seconds(2), seconds(2)}));
      return verdict;
    });
    request_.profile = *parse_profile(fmt::format(R"({{"cases": [{}]}})", cases), "p.json");
    Console console({.verbosity = -1});
    const TempFolder out;
    const RoundsOptions options{.folder = out.path(), .jobs = 1};
    const auto first = run_rounds(request_, options, executor, console);
    EXPECT_TRUE(first.ok()) << first.error().message;
    const auto resumed = run_rounds(request_, options, executor, console);
    EXPECT_EQ(executor.started.size(), first->records.size());
    return make_certificate(request_, resumed->first_round, resumed->records);
  }

  TempFolder folder_;
  CertifyRequest request_{.target = folder_ / "store.json"};
  Verdict audit_{.name = "non-vacuity",
                 .counts = {{"first_modelled_power_loss_ms", 1000}},
                 .faults = testing_evidence::passing().faults};
};

TEST_F(FollowUpsTest, EachFingerprintIsTriedOnExt4Once) {
  const Certificate made =
      run(fmt::format(R"({}, {{"name": "b", "nemesis": "power-loss,pause"}})", kPlain),
          {"a", "b", "a.ext4-1", "a.ext4-3"});
  EXPECT_EQ(made.cells.size(), 5U);
  for (const std::string& page :
       {certificate_summary(made, ""), certificate_html(made), certificate_markdown(made)})
    EXPECT_THAT(page, ::testing::HasSubstr("ext4, 2 of 3 runs of a showed crash"));
}

TEST_F(FollowUpsTest, AMissOnExt4ExcusesNothing) {
  const Certificate made =
      run(R"({"name": "a", "nemesis": "power-loss-point,disk-error,corruption,pause",
      "sequences": "crash-after-disk-error", "set": {"disk-error.nth": "2", "corruption.files": "*"}})",
          {"a"});
  EXPECT_EQ(made.verdict(), Status::kInvalid);
  EXPECT_THAT(certificate_summary(made, ""),
              ::testing::ContainsRegex("0 of 3 runs.*they had power-loss,pause instead"));
}

TEST_F(FollowUpsTest, AFailureBeforeThePowerLossIsNotRepeated) {
  audit_.counts.front().second = 3000;
  EXPECT_EQ(run(kPlain, {"a"}).cells.size(), 1U);
}

TEST_F(FollowUpsTest, AMachineWithoutExt4RunsNothingOnIt) {
  const std::string cases = fmt::format(
      "{}, {}", kPlain,
      R"({"name": "b", "nemesis": "power-loss", "set": {"power-loss.filesystem": "ext4"}})");
  EXPECT_EQ(run(cases, {"b"}).cells.size(), 2U);
  request_.unavailable_faults = {{kPowerLossOnExt4, "not root"}};
  const Certificate made = run(cases, {"a"});
  EXPECT_EQ(made.cells.size(), 1U);
  EXPECT_THAT(made.inventory.exclusions(), ::testing::Contains("test case b: not root"));
}

TEST_F(FollowUpsTest, APortabilityWarningNeedsAnEarlierLossThatOnlyPosixAllows) {
  const auto counts = [&] {
    return run(R"({"name": "a", "nemesis": "power-loss", "set": {"power-loss.names": "posix"}})",
               {"a"})
               .verdict() == Status::kInvalid;
  };
  EXPECT_TRUE(counts()) << "nothing was undone";
  audit_.counts.emplace_back("first_posix_only_loss_ms", 3000);
  EXPECT_TRUE(counts()) << "only after the failure";
  audit_.counts.back().second = 1000;
  EXPECT_FALSE(counts());
  audit_.counts.clear();
  EXPECT_FALSE(counts()) << "the history of an earlier release";
}

TEST_F(FollowUpsTest, AFailureAfterAFaultThatExt4CannotHaveIsNotRepeated) {
  audit_.faults.push_back({.kind = "disk-error", .took_effect = 1, .first = seconds(1)});
  EXPECT_EQ(run(kPlain, {"a"}).cells.size(), 1U);
  audit_.faults.back().first = seconds(3);
  EXPECT_EQ(run(kPlain, {"a"}).cells.size(), 4U);
}

TEST_F(FollowUpsTest, AFailureThatAlsoShowsWithoutAPowerLossIsNotRepeated) {
  const std::string cases = fmt::format(R"({{"name": "no-disk", "nemesis": "pause"}}, {})", kPlain);
  EXPECT_EQ(run(cases, {"no-disk", "a"}).cells.size(), 2U);
}

}  // namespace
}  // namespace assay
