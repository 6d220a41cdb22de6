#include "harness/suite/choosing/next_run.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "results/testing/testing_evidence.h"

namespace assay::next_run_test {
namespace {

class NextRunTest : public testing::Test {
 protected:
  using Outcome = std::function<void(const PlannedRun&, CertificateCell&)>;

  void make(const std::string& profile, const KnownFailures& known = {}) {
    request_.profile = *parse_profile(profile, "p.json");
    request_.time_limit = request_.profile.time();
    plan_.emplace(*make_test_plan(request_, {.known = known, .explores = true}));
    records_.emplace(known);
  }

  // Each run goes as planned, apart from what `outcome` changes.
  std::vector<PlannedRun> play(size_t count, const Outcome& outcome = {}, TimeLeft time = {}) {
    std::vector<PlannedRun> runs;
    while (runs.size() < count) {
      const auto run = next_run(*plan_, *records_, time);
      if (!run) break;
      CertificateCell record = best_record(*run);
      record.ok = 100;
      record.cpu_ms = record.took_ms = to_ms(run->duration);
      if (outcome) outcome(*run, record);
      records_->begin(*run);
      records_->end(std::move(record));
      runs.push_back(*run);
    }
    return runs;
  }

  static std::vector<std::string> ids_of(const std::vector<PlannedRun>& runs) {
    std::vector<std::string> ids(runs.size());
    std::ranges::transform(runs, ids.begin(), [](const PlannedRun& run) { return run.cell.id; });
    return ids;
  }

  static constexpr const char* kQuick = R"({"extends": "quick", "target_time": "5m"})";
  static constexpr const char* kPauses = R"({"target_time": "5m", "cases": [
      {"name": "a", "nemesis": "pause", "time_limit": "20s"},
      {"name": "b", "nemesis": "pause", "time_limit": "30s"},
      {"name": "c", "nemesis": "kill", "time_limit": "25s"}]})";
  CertifyRequest request_{.target = "raft", .seed = 1};
  std::optional<TestPlan> plan_;
  std::optional<Records> records_;
};

TEST_F(NextRunTest, TheChecklistRunsWholeAndShortestFirstWhateverTheTime) {
  make(kQuick);
  std::vector<PlannedRun> runs = play(1000, {}, {.planned = Nanos{}});
  EXPECT_EQ(runs.size(), plan_->checklist.size());
  std::erase_if(runs, [](const PlannedRun& run) { return run.control_for.has_value(); });
  EXPECT_TRUE(std::ranges::is_sorted(runs, {}, &PlannedRun::duration));
  for (const PlannedRun& run : runs)
    EXPECT_EQ(spec_to_value(run.cell.spec), spec_to_value(plan_->find(run.cell.id)->cell.spec));
}

TEST_F(NextRunTest, AMissedGoalIsMadeUpByAnotherCaseAtMostThreeTimes) {
  const auto pauses_fail_until = [](int runs) {
    return [runs](const PlannedRun& run, CertificateCell& record) mutable {
      if (run.purpose.faults.contains(FaultEffect::kPause) && runs-- > 0)
        record.evidence.faults.clear();
    };
  };
  make(kPauses);
  EXPECT_THAT(ids_of(play(100, pauses_fail_until(1), {.planned = Nanos{}})),
              testing::ElementsAre("a", "c", "b.make-up-1"));
  make(kPauses);
  EXPECT_THAT(play(100, pauses_fail_until(100), {.planned = Nanos{}}), testing::SizeIs(2 + 3));
}

TEST_F(NextRunTest, GivenTimeEveryWrittenCaseRunsAndDrawsGetAsMuchCpu) {
  make(kQuick);
  const std::vector<std::string> ids = ids_of(play(400));
  for (const PlannedRun& written : plan_->suite.cells)
    EXPECT_THAT(ids, testing::Contains(written.cell.id));
  EXPECT_EQ(std::set(ids.begin(), ids.end()).size(), ids.size());
  EXPECT_THAT(ids, testing::Contains(testing::MatchesRegex("churn-kill-[0-9]+")));
  const Nanos written = records_->cpu_time(RunSource::kWritten);
  EXPECT_NEAR(to_seconds(records_->cpu_time(RunSource::kDrawn)), to_seconds(written),
              to_seconds(written) / 20);
}

TEST_F(NextRunTest, GivenTimeEveryPairOfFeaturesIsDrawn) {
  make(R"({"target_time": "5m", "defaults": {"nodes": 3}, "cover": {"workload": "churn"},
           "cases": [{"name": "a", "workload": "churn"}, {"name": "b", "workload": "watch"}]})");
  const DrawSpace& space = plan_->suite.draw_space;
  std::set<std::pair<std::string, std::string>> missing;
  for (const DrawSpace::Fault& fault : space.faults) {
    for (const std::string& workload : space.workloads) missing.emplace(fault.spec.kind, workload);
    for (const DrawSpace::Fault& other : space.faults)
      missing.emplace(fault.spec.kind, other.spec.kind);
  }
  ASSERT_GT(missing.size(), 100U);
  for (uint64_t seed = 0; seed < 100'000 && !missing.empty(); ++seed) {
    const TestSpec drawn = draw_run({}, space, Rng(seed));
    for (const FaultSpec& fault : *drawn.nemesis) {
      missing.erase({fault.kind, drawn.workload});
      for (const FaultSpec& other : *drawn.nemesis) missing.erase({fault.kind, other.kind});
    }
  }
  EXPECT_THAT(missing, testing::IsEmpty());
}

TEST_F(NextRunTest, TheSameRecordsGiveTheSameRunsAndShardsDrawTheirOwn) {
  const auto draws = [&](int shard) {
    request_.shard = shard;
    request_.shards = 2;
    make(kQuick);
    std::set<std::string> specs;
    for (const PlannedRun& run : play(50))
      if (run.purpose.source == RunSource::kDrawn)
        specs.insert(spec_to_value(run.cell.spec).to_json());
    return specs;
  };
  const std::set<std::string> first = draws(1);
  ASSERT_THAT(first, testing::Not(testing::IsEmpty()));
  EXPECT_EQ(draws(1), first);
  for (const std::string& spec : draws(2)) EXPECT_FALSE(first.contains(spec));
}

class LessonsTest : public NextRunTest {
 protected:
  // Of the search's runs, in percent.
  static int64_t share_with_pauses(std::vector<PlannedRun> runs) {
    std::erase_if(runs, [](const PlannedRun& run) { return !run.purpose.is_search(); });
    const auto pauses = [](const PlannedRun& run) { return names_fault(run.cell.spec, "pause"); };
    return std::ranges::count_if(runs, pauses) * 100 / std::ssize(runs);
  }
};

TEST_F(LessonsTest, ATriggerIsDrawnLessButNeverNot) {
  make(kQuick);
  const int64_t usual = share_with_pauses(play(130));
  make(kQuick);
  const int64_t learnt =
      share_with_pauses(play(130, [](const PlannedRun& run, CertificateCell& record) {
        if (run.control_for || !names_fault(run.cell.spec, "pause")) return;
        const RunEvidence crashed = testing_evidence::failing(
            testing_evidence::violation("node-exits", {"code 1", seconds(2), seconds(2)}));
        record.evidence.findings = crashed.findings;
        record.evidence.faults = {{"pause", FaultEffect::kPause, 1, 1, seconds(1)}};
      }));
  make(kQuick,
       {{{.fingerprint = "crash: code 1", .triggers = {{standard_fault(FaultEffect::kPause)}}}}});
  const std::vector<PlannedRun> runs = play(130);
  for (const int64_t share : {learnt, share_with_pauses(runs)}) {
    EXPECT_GT(share, 0);
    EXPECT_LT(share, usual * 2 / 3);
  }
  for (const PlannedRun& run : runs) {
    if (run.purpose.is_search() || run.purpose.repeats_failure || run.control_for) continue;
    EXPECT_FALSE(names_fault(run.cell.spec, "pause")) << run.cell.id;
  }
}

}  // namespace
}  // namespace assay::next_run_test
