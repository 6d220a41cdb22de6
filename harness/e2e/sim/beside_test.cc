// Workloads that run together.
#include <gmock/gmock.h>

#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "results/files/json_lists.h"

namespace assay::e2e {
namespace {

using ::testing::HasSubstr;

class BesideTest : public SimulationTest {
 protected:
  std::vector<std::pair<Nanos, Symbol>> faults_in(const Value& report) const {
    std::vector<std::pair<Nanos, Symbol>> faults;
    const auto history = read_history(folder_of(report) + "/history.jsonl");
    EXPECT_TRUE(history.ok());
    for (const NemesisOp& op : history->nemesis())
      faults.emplace_back(op.invocation.time, op.invocation.f);
    return faults;
  }
  std::string folder_of(const Value& report) const {
    return path(std::string(report.text_or("run_folder", "")));
  }
};

const std::string kThreeWorkloads =
    "--nodes 3 --seed 1 --rate 100 --time-limit 5s --workload churn --beside list-append,bank ";

TEST_F(BesideTest, EachWorkloadHasAHistoryWithTheSameFaults) {
  const Ended ended = simulate(kThreeWorkloads + "--fill 64 --set bank.writers=3");
  ASSERT_EQ(ended.code, 0) << ended.err;
  const Value first = ended.json();
  ASSERT_EQ(items_in(first["beside"]).size(), 2U);
  ASSERT_FALSE(faults_in(first).empty());
  for (const Value& other : items_in(first["beside"])) {
    EXPECT_EQ(other.text_or("verdict", ""), "valid");
    EXPECT_EQ(faults_in(other), faults_in(first));
    EXPECT_GT(other["operations"].int_or("ok", 0), first["operations"].int_or("ok", 0) / 10);
    EXPECT_EQ(command("check " + folder_of(other)).code, 0);
    EXPECT_EQ(command("rerun " + folder_of(other)).code, 0);
  }
}

TEST_F(BesideTest, AViolationOfAnyWorkloadFailsTheCommand) {
  const std::string run =
      "--target naive-last-writer-wins --nemesis none --time-limit 5s --workload register --beside "
      "field-ownership ";
  const Ended ended = simulate(run + "--seed 1 --set register.cas=false");
  EXPECT_EQ(ended.code, 1) << ended.err;
  EXPECT_EQ(ended.json().text_or("workload", ""), "field-ownership");
  EXPECT_EQ(ended.json().text_or("verdict", ""), "invalid");
  EXPECT_EQ(ended.json()["beside"].as_array().at(0).int_or("exit_code", -1), 0);
  EXPECT_THAT(latest("spec.json"), HasSubstr(R"("beside": "register")")) << "rerun repeats both";
  EXPECT_EQ(command("rerun latest").code, 1);
  const Ended series = simulate(run + "--seeds 1..1 --set register.cas=false");
  EXPECT_EQ(series.code, 1) << series.err;
  EXPECT_EQ(series.json()["verdicts"].int_or("invalid", 0), 1);
}

TEST_F(BesideTest, WhatCannotShareARunIsRefused) {
  for (const auto& [options, message] :
       {std::pair{"--beside watch", "needs the store to itself"},
        {"--workload api --beside bank", "needs the store to itself"},
        {"--beside bank --soak 1m --nemesis kill", "found --soak"},
        {"--beside bank,bank", "each workload once"},
        {"--beside register", "each workload once"},
        {"--beside banc", "--beside: "},
        {"--nemesis kill --alone pause", "--alone: expected"}}) {
    const Ended ended = simulate(options);
    EXPECT_EQ(ended.code, 254) << options;
    EXPECT_THAT(ended.err, HasSubstr(message)) << options;
  }
}

TEST_F(BesideTest, ASuiteWithASearchIsSlicedResumedMergedAndVerified) {
  std::string profile = kSmallProfile;
  profile.insert(profile.find(R"("name": "churn")"), R"("beside": "list-append", )");
  write(
      "p.json",
      profile.replace(
          0, 1,
          R"({"rounds": 1, "target_time": "1h", "cover": {"time_limit": "3s", "sequences": "none"},)"));
  const std::string certify = "certify --backend sim --profile ./p.json --seed 1 --json ";
  std::string folders;
  for (const std::string slice : {"1", "2"}) {
    command(fmt::format("{0}--shard {1}/2 --out {1}", certify, slice));
    const std::string folder = std::filesystem::directory_iterator(path(slice))->path();
    const Ended resumed = command("certify --resume " + folder);
    EXPECT_NE(resumed.code, 254) << resumed.err;
    EXPECT_THAT(resumed.err, testing::Not(HasSubstr("valid in"))) << "nothing was left to run";
    folders += folder + " ";
  }
  const Ended merged = command("merge " + folders + "-o all");
  EXPECT_EQ(merged.code, 0) << merged.out << merged.err;
  EXPECT_THAT(text_of_file(path("all/cells.jsonl")), HasSubstr(R"("source":"drawn")"));
  const Ended verified = command("verify --genuine all");
  EXPECT_EQ(verified.code, 0) << verified.out;
}

}  // namespace
}  // namespace assay::e2e
