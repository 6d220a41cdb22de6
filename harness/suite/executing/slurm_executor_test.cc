// Against a fake Slurm that runs the real batch scripts, in virtual time.
#include "harness/suite/executing/slurm_executor.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <deque>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/suite/executing/on_slurm.h"
#include "harness/suite/executing/runner.h"
#include "harness/suite/recording/records.h"
#include "results/files/files.h"
#include "results/stored/store.h"
#include "results/testing/temp_folder.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class SlurmExecutorTest : public ::testing::Test {
 protected:
  struct FakeTask {
    std::string state = "COMPLETED";
    std::string action;  // shell commands in place of `assay`; empty: the task never runs
    Nanos at;
    std::string id, script;
  };

  void SetUp() override {
    ASSERT_TRUE(make_folders(folder_).ok());
    ASSERT_TRUE(write_file(site_.program, "#!/bin/sh\neval \"$ACTION\"\n").ok());
    std::filesystem::permissions(site_.program, std::filesystem::perms::owner_all);
  }

  // Stores a run, and returns the action that reports it.
  std::string reports(Safety safety, const std::string& checker = "linearizable") const {
    Verdict verdict{.name = "run"};
    verdict.add({.name = checker, .safety = safety});
    const RunFolder stored = *RunFolder::create(folder_ + "/runs", {}, 0);
    EXPECT_TRUE(stored.write("spec.json", "{}").ok());
    EXPECT_TRUE(stored.write_verdict(verdict, History{}).ok());
    const Value printed = Value::object({{Symbol("run_folder"), Value(stored.path())}});
    return fmt::format("printf %s {}; exit {}", shell_word(printed.to_json()),
                       static_cast<int>(exit_code(verdict.word())));
  }

  CapturedProcess::Exit call(const std::vector<std::string>& argv) {
    if (argv[1] == "--version") return {.code = version_code_};
    if (now_ >= away_from_ && now_ < away_until_) return refusal_;
    if (argv[0] == "sbatch") return sbatch(argv);
    std::string listing;
    for (FakeTask& task : tasks_) {
      if (std::ranges::count(argv, task.id) > 0) task.state = "CANCELLED";
      if (!task.state.empty()) listing += fmt::format("{}|{}|n1|None\n", task.id, task.state);
    }
    return {0, listing};
  }

  CapturedProcess::Exit sbatch(const std::vector<std::string>& argv) {
    EXPECT_THAT(argv, ::testing::Contains("--partition=test"));
    const std::string& range = argv[argv.size() - 2];
    const int size = std::stoi(range.substr(range.rfind('-') + 1)) + 1;
    if (size > array_size_max_) return {1, "", "sbatch: error: Invalid job array specification"};
    arrays_.push_back(size);
    for (int i = 0; i < size; ++i) {
      if (planned_.empty()) planned_.push_back({.action = reports(Safety::kValid)});
      FakeTask& task = tasks_.emplace_back(planned_.front());
      planned_.pop_front();
      task.id = fmt::format("{}_{}", arrays_.size(), i);
      task.script = argv.back();
    }
    return {0, fmt::format("{}\n", arrays_.size())};
  }

  void advance(Nanos span) {
    now_ += span;
    for (FakeTask& task : tasks_) {
      if (task.action.empty() || task.at > now_) continue;
      auto child = CapturedProcess::start(
          "/usr/bin/env", {"env", "SLURM_ARRAY_TASK_ID=" + task.id.substr(task.id.find('_') + 1),
                           "ACTION=" + std::exchange(task.action, ""), "sh", task.script});
      EXPECT_EQ(child->finish().code, 0);
    }
  }

  // Returns each attempt's outcome, and stops at a violation. Tasks beyond `planned` are valid.
  std::vector<std::string> run(size_t size, std::deque<FakeTask> planned, Nanos deadline = kNever) {
    planned_ = std::move(planned);
    std::vector<std::string> outcomes;
    SuiteOptions options{.size = size, .jobs = 4, .deadline = deadline};
    options.test_case = [](size_t i) {
      return TestCase{std::string(1, static_cast<char>('a' + i))};
    };
    options.on_attempt = [&](const RunAttempt& attempt) {
      outcomes.push_back(attempt.word());
      return is_violation(attempt.outcome()) ? SuiteControl::kAbort : SuiteControl::kContinue;
    };
    ::testing::internal::CaptureStderr();
    const auto executor = make_slurm_executor(folder_, site_, console_);
    options.on_wait = [&] {
      if ((*executor)->now() > deadline) (*executor)->cancel_queued();
    };
    end_ = run_suite(options, **executor, console_);
    log_ = ::testing::internal::GetCapturedStderr();
    return outcomes;
  }

  const TempFolder temp_;
  const std::string folder_ = temp_.path() + "/it's \"%j\" $HOME";
  const std::string preempted_ = "trap '' TERM; kill -TERM $PPID; ";
  const SlurmSite site_{folder_ + "/assay",
                        {"--partition=test"},
                        [this](const std::vector<std::string>& argv) { return call(argv); },
                        [this] { return now_; },
                        [this] { advance(seconds(1)); }};
  Console console_{ConsoleOptions{}};
  CertifyRequest request_{.target = "memory",
                          .profile = *parse_profile(R"({"cases": [{"name": "a"}]})", "p.json")};
  Nanos now_, away_from_, away_until_;
  CapturedProcess::Exit refusal_{.code = 124};
  int version_code_ = 0;
  int array_size_max_ = 1001;
  std::deque<FakeTask> planned_, tasks_;
  std::vector<int> arrays_;
  Result<SuiteEnd> end_ = SuiteEnd::kCompleted;
  std::string log_;
};

TEST_F(SlurmExecutorTest, SubmitsArraysOfAtMostJobsTasks) {
  EXPECT_EQ(run(6, {}), std::vector<std::string>(6, "valid"));
  EXPECT_THAT(arrays_, ElementsAre(4, 2));
}

TEST_F(SlurmExecutorTest, SplitsAnArrayOverMaxArraySize) {
  array_size_max_ = 3;
  EXPECT_EQ(run(4, {}), std::vector<std::string>(4, "valid"));
  EXPECT_THAT(arrays_, ElementsAre(2, 2));
}

TEST_F(SlurmExecutorTest, ARejectedJobStopsTheSuite) {
  array_size_max_ = 0;
  run(6, {});
  ASSERT_FALSE(end_.ok());
  EXPECT_THAT(end_.error().message, HasSubstr("sbatch: error"));
}

TEST_F(SlurmExecutorTest, ALostTaskIsResubmittedTwice) {
  EXPECT_THAT(run(1, {{"NODE_FAIL"}, {"COMPLETING"}}), ElementsAre("valid"));
  EXPECT_THAT(log_, HasSubstr("1_0 on n1 ended without a result (NODE_FAIL); resubmitting"));
  EXPECT_THAT(run(1, {{""}, {"PREEMPTED"}, {"FAILED"}}), ElementsAre("failed"));
  EXPECT_THAT(log_, HasSubstr("lost 3 times"));
}

TEST_F(SlurmExecutorTest, ATaskThatFailsByItselfIsNotResubmitted) {
  EXPECT_THAT(run(3, {{.action = "echo 'assay: no agent' >&2; exit 255"},
                      {.action = "kill -KILL $$"},
                      {"TIMEOUT"}}),
              ElementsAre("failed", "failed", "failed"));
  EXPECT_THAT(log_, HasSubstr(": no agent"));
  EXPECT_THAT(arrays_, ElementsAre(3));
}

TEST_F(SlurmExecutorTest, WaitsForAResultThatTheFileSystemDelays) {
  EXPECT_THAT(run(1, {{"", reports(Safety::kInvalid), kSharedFileDelay}}), ElementsAre("invalid"));
}

TEST_F(SlurmExecutorTest, OutlastsAShortOutageButNotALongOne) {
  away_until_ = seconds(100);
  EXPECT_THAT(run(1, {}), ElementsAre("valid"));
  away_from_ = now_ + seconds(10);
  away_until_ = kNever;
  EXPECT_THAT(run(1, {{"RUNNING"}}), ElementsAre("failed"));
  EXPECT_THAT(log_, HasSubstr("no answer from Slurm"));
}

TEST_F(SlurmExecutorTest, WaitsOutARateLimit) {
  refusal_ = {.code = 1,
              .last_error_line = "sbatch: error: Rate limit exceeded, please retry later"};
  away_until_ = seconds(100);
  EXPECT_THAT(run(1, {}), ElementsAre("valid"));
}

TEST_F(SlurmExecutorTest, PreemptionIsNoCrashButHidesNoAnomaly) {
  EXPECT_THAT(run(1, {{.action = preempted_ + reports(Safety::kInvalid, "node-exits")}}),
              ElementsAre("valid"));
  EXPECT_EQ(preempted_runs(folder_).size(), 1u);
  EXPECT_THAT(run(1, {{.action = preempted_ + reports(Safety::kInvalid)}}), ElementsAre("invalid"));
}

TEST_F(SlurmExecutorTest, FailFastCancelsTheOtherTasks) {
  EXPECT_THAT(run(2, {{.action = reports(Safety::kInvalid)}, {"RUNNING"}}),
              ElementsAre("invalid", "interrupted"));
  EXPECT_EQ(tasks_.at(1).state, "CANCELLED");
}

TEST_F(SlurmExecutorTest, TheTimeBudgetCancelsOnlyQueuedTasks) {
  EXPECT_THAT(run(2, {{"RUNNING", reports(Safety::kValid), seconds(90)}, {"PENDING"}}, seconds(60)),
              ElementsAre("interrupted", "valid"));
  EXPECT_EQ(*end_, SuiteEnd::kOutOfTime);
}

TEST_F(SlurmExecutorTest, ResumingCancelsTheTasksOfAKilledDriver) {
  ASSERT_TRUE(make_folders(folder_ + "/slurm").ok());
  tasks_.push_back({.state = "PENDING", .id = "9_0"});
  const auto executor = make_slurm_executor(folder_, site_, console_);
  EXPECT_EQ(tasks_[0].state, "CANCELLED");
}

TEST_F(SlurmExecutorTest, TheProbeReportsWhatTheNodeLacks) {
  const auto probe = [&] { return probe_slurm_node(request_, folder_, site_, console_); };
  planned_ = {{.action = R"(echo '{"net": "loopback", "unavailable_faults": {"freeze": "x"}}')"},
              {"FAILED"}};
  ASSERT_TRUE(probe().ok());
  EXPECT_EQ(request_.net, "loopback");
  EXPECT_TRUE(request_.unavailable_faults.contains("freeze"));
  EXPECT_THAT(probe().error().message,
              HasSubstr("the compute nodes share " +
                        std::filesystem::path(folder_).lexically_normal().string()));
  version_code_ = 127;
  EXPECT_EQ(probe().error().message, "--executor slurm requires sbatch: not found in PATH");
}

}  // namespace
}  // namespace assay
