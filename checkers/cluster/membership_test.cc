// The checkers that need a majority take the voters from the history.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::membership_checks {
namespace {

using run_script::Script;
using testing_verdicts::judged_by;

constexpr const char* kFour = R"({"nodes":["n1","n2","n3","n4"]})";
constexpr const char* kRemoved =
    R"({"victims":["n4"],"installed":true,"bit":true,"members":["n1","n2","n3"]})";
constexpr const char* kInDoubt = R"({"victims":["n4"],"installed":false,"bit":false})";

std::string split(const std::vector<std::string>& side, const std::vector<std::string>& other) {
  std::vector<std::string> links;
  for (const std::string& a : side)
    for (const std::string& b : other)
      links.push_back(fmt::format(R"(["{0}","{1}"],["{1}","{0}"])", a, b));
  return fmt::format(R"({{"victims":[],"installed":true,"bit":true,"cut":[{}]}})",
                     fmt::join(links, ","));
}

Safety after_write_on(const std::string& node, const char* change, int64_t change_ends = 9000) {
  Script script;
  script.fault("partition", 2000, 5000, split({"n1", "n2"}, {"n3", "n4"}))
      .fault("membership", 1000, change_ends, change)
      .op(3000, 3001, "write", node)
      .op(3000, 4000, "delete", "n3", "info", "error=timeout");
  return judged_by(minority_silence_checker(), script.text(), kFour).safety;
}

TEST(Membership, TwoOfThreeRemainingMembersMayAcknowledge) {
  EXPECT_EQ(after_write_on("n1", kRemoved), Safety::kValid);
  EXPECT_EQ(after_write_on("n1", kInDoubt), Safety::kValid);
  EXPECT_EQ(after_write_on("n1", kRemoved, 1500), Safety::kInvalid) << "n4 votes again";
}

TEST(Membership, ARemovedMemberDoesNotCountTowardsAMajority) {
  const auto with = [](const char* change) {
    Script script;
    script.fault("partition", 2000, 5000, split({"n1", "n2", "n5"}, {"n3", "n4"}))
        .fault("membership", 1000, 9000, change)
        .op(3000, 3001, "write", "n1")
        .op(3000, 4000, "delete", "n3", "info", "error=timeout");
    return judged_by(minority_silence_checker(), script.text(),
                     R"({"nodes":["n1","n2","n3","n4","n5"]})")
        .safety;
  };
  EXPECT_EQ(with(R"({"victims":["n5"],"installed":true,"members":["n1","n2","n3","n4"]})"),
            Safety::kInvalid);
  EXPECT_EQ(with(R"({"victims":["n5"],"installed":false})"), Safety::kValid);
}

TEST(Membership, ProgressIsDueFromAMajorityOfTheRemainingMembers) {
  const auto with = [](const char* change) {
    Script script;
    script.load(0, 100, 10, {"n1"})
        .fault("membership", 1000, 20000, change)
        .fault("kill", 2000, 19000, R"({"victims":["n3"],"installed":true,"bit":true})")
        .op(3000, 18000, "write", "n1", "info", "error=timeout")
        .load(21000, 100, 10, {"n1"});
    return judged_by(availability_checker(), script.text(), kFour).progress;
  };
  EXPECT_EQ(with(kRemoved), Progress::kBlocked);
  EXPECT_EQ(with(kInDoubt), Progress::kOk);
}

TEST(Membership, AnUpgradeThatMissedANodeIsVacuous) {
  Script script;
  script.load(0, 10, 600, {"n1", "n2"})
      .fault("upgrade", 1000, 2000, R"({"victims":["n3"],"installed":true,"bit":true})");
  const Verdict verdict = judged_by(non_vacuity_checker(), script.text(),
                                    R"({"nodes":["n1","n2","n3"],"faults":["upgrade"]})");
  EXPECT_EQ(verdict.safety, Safety::kVacuous);
  EXPECT_THAT(verdict.reason, testing::HasSubstr("upgrade: 1 of 3 nodes were upgraded"));
}

}  // namespace
}  // namespace assay::membership_checks
