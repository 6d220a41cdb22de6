#include "nemesis/schedule/paced_schedule.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/history/api_call.h"
#include "nemesis/faults/own.h"
#include "nemesis/testing/testing_cluster.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay {
namespace {

// A leader-based store in virtual time, under the real nemeses: a node serves while it reaches a
// leader that reaches a majority, and the node with the longest log wins an election.
class PacedRun {
 public:
  struct Reported {
    std::string name;
    EpisodeResult result;
  };

  PacedRun(int nodes, const std::vector<std::string>& kinds)
      : cluster(nodes), logs_(nodes), up_at_(nodes) {
    cluster.leader_ = 0;
    options.traffic = {.rate = 200, .workers = nodes, .nodes = nodes};
    for (int worker = 0; worker < 2 * nodes; ++worker)
      options.traffic.node_of_worker.push_back(worker % nodes);
    options.means = {nodes, true, true, {kinds.begin(), kinds.end()}};
    options.tick = milliseconds(300);
    options.stall_limit = seconds(5);
    options.outage = {.must_fail_over = true};
    options.time_limit = seconds(30);
    options.report = [this](std::string_view name, const EpisodeResult& result) {
      reported.push_back({std::string(name), result});
    };
    for (const std::string& kind : kinds) {
      NemesisOptions given(Rng(1));
      given.duration = kNever;
      given.site.damage = {{"log", {Damage::kFlip}, true}};
      const Worker lane = 2 * nodes + static_cast<int>(runs_.size());
      const Nemesis* nemesis = find_nemesis(kind);
      if (nemesis == nullptr) {
        nemesis = custom_.get();
        options.means.custom.push_back({kind, {}, {"one"}});
      }
      runs_[lane] = nemesis->start(cluster, given);
      options.faults.push_back({kind, runs_[lane]->pattern(), lane, nemesis->takes_nodes()});
    }
  }

  SimulatedRun run(uint64_t seed = 1) {
    const auto add = [&](GoalKind kind, size_t count, int tries,
                         GoalNeed need = GoalNeed::kRequired) {
      for (size_t i = 0; i < count; ++i)
        options.goals.push_back(
            {{{ItemKind::kSituation, std::to_string(options.goals.size())}, tries, need}, kind, i});
    };
    add(GoalKind::kPartition, options.partitions.size(), 3, GoalNeed::kIfTime);
    add(GoalKind::kSequence, options.sequences.size(), 2);
    add(GoalKind::kAlone, options.faults.size(), 3);
    add(GoalKind::kEveryNode, options.means.faults.count("upgrade"), size());
    const Gen schedule = paced_schedule(cluster, options, Rng(seed), std::move(load));
    SimulatedRun run =
        simulate(*schedule, {.clients = 2 * size(),
                             .lanes = static_cast<int>(runs_.size()),
                             .latency =
                                 [this](const Op& op, Worker worker) {
                                   return Latency{milliseconds(1), answer_time(op, worker)};
                                 },
                             .effect =
                                 [this](const Op& op, Worker worker) {
                                   return op.process.is_client() ? serve(op, worker % size())
                                                                 : inject(op, worker);
                                 }});
    EXPECT_TRUE(run.done);
    return run;
  }

  bool is_whole() const {
    return cluster.down.empty() && cluster.paused.empty() && cluster.cuts.empty() &&
           cluster.slow.empty() && cluster.faults.empty();
  }

  FakeCluster cluster;
  PacedOptions options;
  Gen load = gen::always({.f = f::write, .key = Symbol("k")});
  Nanos writes_fail_from = kNever;
  Nanos mismatches_for;  // from then on
  Nanos failover = milliseconds(400);
  Nanos restart = milliseconds(50);
  std::function<Nanos(const Op&, Worker)> answer_time = [](const Op&, Worker) { return Nanos{}; };
  std::vector<Reported> reported;
  int starts_before_recovery = 0;

 private:
  int size() const { return static_cast<int>(logs_.size()); }
  bool crashed(int node) const {
    return cluster.down.contains(node) || cluster.faults.contains({"power-loss", node});
  }
  bool linked(int a, int b, Nanos now) const {
    const auto up = [&](int node) {
      return cluster.runs(node) && !crashed(node) && now >= up_at_[node];
    };
    return up(a) && up(b) &&
           std::ranges::count(cluster.cuts, Cut{a, b}) +
                   std::ranges::count(cluster.cuts, Cut{b, a}) ==
               0;
  }
  bool could_lead(int node, Nanos now) const {
    int votes = 0;
    for (int voter = 0; voter < size(); ++voter)
      votes += linked(node, voter, now) && logs_[voter] <= logs_[node];
    return 2 * votes > voters_;
  }

  Op serve(const Op& op, int node) {
    int& leader = cluster.leader_;
    for (int other = 0; other < size() && op.time - led_at_ > failover; ++other)
      if (could_lead(other, op.time)) leader = other;
    if (could_lead(leader, op.time)) led_at_ = op.time;
    if (op.f == f::write && op.time >= writes_fail_from &&
        op.time - writes_fail_from < mismatches_for)
      return complete(op, OpType::kFail, {.cls = Symbol("mismatch")});
    if (led_at_ != op.time || (op.f == f::write && op.time >= writes_fail_from) ||
        !linked(node, leader, op.time))
      return complete(op, OpType::kFail, {.cls = Symbol("unavailable")});
    ++logs_[leader];
    for (int other = 0; other < size(); ++other)
      if (linked(other, leader, op.time)) logs_[other] = logs_[leader];
    return complete(op, OpType::kOk);
  }

  Op inject(const Op& op, Worker lane) {
    if (!started_fault(op.f).empty())
      starts_before_recovery += !is_whole() || op.time < std::ranges::max(up_at_);
    for (int node = 0; node < size(); ++node)
      if (crashed(node)) up_at_[node] = op.time + restart;
    Op completion;
    runs_[lane]->invoke(op, [&](Op done) { completion = std::move(done); });
    while (!FakeCluster::due().empty())
      for (const auto& start : std::exchange(FakeCluster::due(), {})) start();
    if (const Value& members = completion.value["members"]; members.is_array())
      voters_ = static_cast<int>(members.as_array().size());
    return completion;
  }

  const std::unique_ptr<Nemesis> custom_ = own_nemesis({.kind = "migrate"});
  int voters_ = static_cast<int>(cluster.nodes().size());
  std::map<Worker, std::unique_ptr<NemesisRun>> runs_;
  std::vector<int> logs_;
  std::vector<Nanos> up_at_;
  Nanos led_at_;
};

TEST(PacedSchedule, WaitsUntilASlowStoreHasRecovered) {
  PacedRun slow(3, {"partition", "pause", "kill"});
  slow.failover = seconds(3);
  slow.restart = seconds(4);
  slow.options.min_faults = 18;
  slow.run();
  EXPECT_EQ(slow.reported.size(), 18u);
  EXPECT_EQ(slow.starts_before_recovery, 0);
  Nanos failover, recovery;
  for (const auto& [name, result] : slow.reported) {
    failover = std::max(failover, result.failover.value_or(Nanos{}));
    recovery = std::max(recovery, result.recovery);
  }
  EXPECT_NEAR(to_seconds(failover), 3, 0.1);
  EXPECT_NEAR(to_seconds(recovery), 4, 0.3);
}

TEST(PacedSchedule, EveryKindOfWriteShowsThatTheStoreServes) {
  for (const Symbol what : {f::write, f::api_write, f::lease_grant}) {
    PacedRun run(3, {"partition"});
    run.load = gen::always({.f = what});
    run.run();
    ASSERT_FALSE(run.reported.empty());
    for (const auto& [name, result] : run.reported)
      EXPECT_LT(result.recovery, seconds(1)) << what.text();
  }
}

TEST(PacedSchedule, ANodeThatOutlivesADiskErrorLosesPowerWithAndWithoutARestartBetween) {
  PacedRun run(3, {"disk-error", "power-loss"});
  run.options.sequences = {find_sequence("crash-after-disk-error")};
  run.options.single_faults = false;
  run.options.min_faults = run.options.max_faults = 12;
  std::set<Symbol> after_error;
  Symbol last;
  for (const auto& [op, worker] : run.run().events) {
    if (op.process.is_client() || op.f == last) continue;
    if (std::exchange(last, op.f) == start_of("disk-error")) after_error.insert(op.f);
  }
  EXPECT_EQ(after_error, (std::set{start_of("power-loss"), stop_of("disk-error")}));
  EXPECT_TRUE(run.is_whole());
}

TEST(PacedSchedule, AnIdleRateAppliesOnlyBetweenChanges) {
  PacedRun run(3, {"kill"});
  run.failover = run.restart = seconds(3);
  run.options.traffic.idle_rate = 20;
  const SimulatedRun result = run.run();
  int64_t all = 0, changes = 0, just_after = 0;
  Nanos until;
  for (const auto& [op, worker] : result.events) {
    if (!op.process.is_client() && op.time >= until) {
      until = op.time + milliseconds(100);
      ++changes;
    } else if (op.process.is_client() && op.type == OpType::kInvoke) {
      ++all;
      just_after += op.time < until;
    }
  }
  EXPECT_LT(all / to_seconds(result.end), 80);
  EXPECT_GT(just_after / (0.1 * changes), 130);
}

TEST(PacedSchedule, AfterTheCutoffOnlyUntestedKindsBegin) {
  PacedRun run(3, {"partition", "kill"});
  run.options.time_limit = run.options.cutoff = seconds(2);
  run.options.min_faults = 100;
  run.options.partitions = partition_deck(run.options.means);
  run.run();
  EXPECT_LT(run.reported.size(), run.options.partitions.size());
  EXPECT_TRUE(run.reported.back().result.exercised.contains("kill"));
}

TEST(PacedSchedule, ANamedSequenceIsAttemptedEvenAfterTheCutoff) {
  PacedRun run(3, {"partition"});
  run.options.time_limit = run.options.cutoff = {};
  run.options.sequences = {find_sequence("leader-isolated"), find_sequence("load-burst")};
  run.run();
  EXPECT_EQ(run.reported.at(0).name, "leader-isolated");
  EXPECT_EQ(run.reported.at(1).name, "load-burst");
}

TEST(PacedSchedule, BeginsNoFaultWhileTcpBacksOffForLong) {
  const auto duration = [](Nanos backoff) {
    PacedRun run(3, {"partition"});
    run.cluster.backoffs = {{"n1", "n2", backoff}};
    run.options.min_faults = run.options.max_faults = 3;
    const Nanos end = run.run().end;
    for (const auto& [name, result] : run.reported) EXPECT_LT(result.recovery, seconds(2));
    return end;
  };
  EXPECT_GT(duration(seconds(20)), seconds(60));
  EXPECT_EQ(duration(seconds(1)), duration(Nanos{}));
}

TEST(PacedSchedule, DealsTheWholeDeckOfPartitionsHoweverShortTheRun) {
  for (const int nodes : {3, 4, 5}) {
    PacedRun run(nodes, {"partition"});
    run.options.time_limit = milliseconds(100);
    run.options.partitions = partition_deck(run.options.means);
    run.run(nodes);
    std::vector<std::string> dealt, deck;
    for (const auto& [name, result] : run.reported)
      if (result.reached) dealt.push_back(name);
    for (const PartitionCard& card : run.options.partitions) deck.push_back(card.name);
    EXPECT_THAT(dealt, testing::UnorderedElementsAreArray(deck));
    EXPECT_TRUE(run.is_whole());
  }
}

TEST(PacedSchedule, APartitionWithoutEffectIsTriedAgainAndDoesNotCount) {
  PacedRun run(3, {"partition"});
  run.cluster.powerless = true;
  run.options.partitions = {partition_deck(run.options.means).front()};
  run.run();
  int tries = 0;
  for (const auto& [name, result] : run.reported) {
    tries += name == run.options.partitions.front().name;
    EXPECT_FALSE(result.reached);
  }
  EXPECT_EQ(tries, 3);
}

TEST(PacedSchedule, AFastStoreGetsMoreFaultsInTheSameTime) {
  PacedRun fast(3, {"kill"}), slow(3, {"kill"});
  slow.restart = seconds(4);
  EXPECT_NEAR(to_seconds(fast.run().end), 30, 1);
  slow.run();
  EXPECT_GT(fast.reported.size(), 3 * slow.reported.size());
}

TEST(PacedSchedule, ExercisesEveryKindHoweverShortTheRun) {
  PacedRun brief(5, {"partition", "pause", "kill"});
  brief.options.time_limit = milliseconds(100);
  brief.run();
  std::vector<std::string> exercised;
  for (const auto& [name, result] : brief.reported)
    exercised.insert(exercised.end(), result.exercised.begin(), result.exercised.end());
  EXPECT_THAT(exercised, testing::ElementsAre("partition", "pause", "kill"));
}

TEST(PacedSchedule, AFaultThatClientsDoNotNoticeIsExercisedOnlyIfItIsSilent) {
  for (const bool silent : {false, true}) {
    PacedRun unnoticed(3, {"clock"});
    unnoticed.options.faults[0].silent = silent;
    unnoticed.options.time_limit = milliseconds(100);
    unnoticed.run();
    ASSERT_FALSE(unnoticed.reported.empty());
    EXPECT_EQ(unnoticed.reported.back().result.exercised.contains("clock"), silent);
  }
}

TEST(PacedSchedule, TurnsToAFollowerIfNothingIsServedWithoutTheLeader) {
  for (uint64_t seed = 1; seed <= 5; ++seed) {
    PacedRun primary(3, {"kill"});
    primary.failover = seconds(3600);
    // What is served before the restart is confirmed was not served under the fault.
    primary.answer_time = [](const Op& op, Worker) {
      return op.f == stop_of("kill") ? seconds(1) : Nanos{};
    };
    primary.options.time_limit = milliseconds(100);
    primary.run(seed);
    ASSERT_EQ(primary.reported.size(), 2u);
    EXPECT_THAT(primary.reported[1].result.exercised, testing::ElementsAre("kill"));
  }
}

TEST(PacedSchedule, HoldsACutUntilTheIsolatedNodeGetsANewRequest) {
  PacedRun paced(3, {"partition"});
  paced.options.time_limit = milliseconds(100);
  Nanos cut, healed;
  paced.answer_time = [&](const Op& op, Worker worker) {
    if (op.f == start_of("partition")) cut = op.time;
    if (op.f == stop_of("partition")) healed = op.time;
    if (!op.process.is_client()) return milliseconds(100);
    return worker == 0 && !paced.cluster.cuts.empty() ? seconds(2) : Nanos{};
  };
  paced.run();
  EXPECT_NEAR(to_seconds(healed - cut), 2, 0.1);
}

TEST(PacedSchedule, RepeatsACutIfASequenceEndedBeforeTheIsolatedNodeGotARequest) {
  const FaultSequence brief{"brief", "", {}, [](Steps& s) {
                              s.isolate({0});
                              s.await_writes(30);
                            }};
  for (const bool hangs : {false, true}) {
    PacedRun paced(3, {"partition"});
    paced.options.sequences = {&brief};
    paced.options.single_faults = false;
    paced.options.time_limit = milliseconds(100);
    paced.options.min_faults = 2;
    paced.answer_time = [&](const Op& op, Worker worker) {
      if (!op.process.is_client()) return milliseconds(100);
      return hangs && worker % 3 == 0 ? seconds(3) : Nanos{};
    };
    paced.run();
    ASSERT_EQ(paced.reported.size(), 2u);
    EXPECT_EQ(paced.reported[0].name, "brief");
    EXPECT_EQ(paced.reported[1].name, hangs ? "partition" : "brief");
  }
}

TEST(PacedSchedule, GoesOnAfterAVerySlowRecovery) {
  PacedRun slow(3, {"kill"});
  slow.restart = seconds(20);
  slow.options.time_limit = seconds(50);
  slow.run();
  ASSERT_GE(slow.reported.size(), 2u);
  EXPECT_TRUE(slow.reported[0].result.recovered);
}

TEST(PacedSchedule, HoldsAFaultLongerAtALowRate) {
  PacedRun quiet(3, {"kill"});
  quiet.options.traffic.rate = 5;
  quiet.options.time_limit = milliseconds(100);
  quiet.run();
  ASSERT_EQ(quiet.reported.size(), 1u);
  EXPECT_THAT(quiet.reported[0].result.exercised, testing::ElementsAre("kill"));
}

TEST(PacedSchedule, AStoreThatOnlyReadsHasNotRecovered) {
  PacedRun wedged(3, {"kill"});
  wedged.load = gen::any(std::move(wedged.load), gen::always({.f = f::read}));
  wedged.writes_fail_from = milliseconds(500);
  wedged.run();
  ASSERT_EQ(wedged.reported.size(), 1u);
  EXPECT_FALSE(wedged.reported[0].result.recovered);
}

TEST(PacedSchedule, RunsAnExactNumberOfSequencesWhateverTheTimeLimit) {
  for (const int limit : {1, 30}) {
    PacedRun capped(3, {"partition", "pause", "kill"});
    capped.options.sequences = {find_sequence("leader-isolated")};
    capped.options.single_faults = false;
    capped.options.time_limit = seconds(limit);
    capped.options.min_faults = capped.options.max_faults = 2;
    capped.run();
    EXPECT_EQ(capped.reported.size(), 2u);
    for (const auto& [name, result] : capped.reported) EXPECT_EQ(name, "leader-isolated");
  }
}

TEST(PacedSchedule, LeavesAStoreAloneThatDoesNotRecover) {
  PacedRun stuck(3, {"kill"});
  stuck.restart = seconds(3600);
  stuck.options.min_faults = 100;
  stuck.run();
  ASSERT_EQ(stuck.reported.size(), 1u);
  EXPECT_FALSE(stuck.reported[0].result.recovered);
}

TEST(PacedSchedule, EverySequenceReachesItsSituationAndHeals) {
  for (const FaultSequence& sequence : all_sequences()) {
    for (const int nodes : {3, 4, 5}) {
      SCOPED_TRACE(testing::Message() << sequence.name << " on " << nodes);
      PacedRun paced(nodes, {"partition", "pause", "kill", "power-loss", "delay", "disk-error",
                             "disk-delay", "corruption", "membership", "migrate"});
      if (std::ranges::count(sequence.needs, SequenceNeeds::kCompaction) > 0) {
        paced.load =
            gen::map([count = 0](Op& op) mutable { op.f = ++count % 3 ? f::write : f::compact; },
                     std::move(paced.load));
      }
      paced.options.sequences = {&sequence};
      paced.options.single_faults = false;
      paced.options.latest = paced.options.time_limit = seconds(4);
      paced.options.min_faults = 100;
      paced.run(nodes);
      EXPECT_TRUE(paced.is_whole());
      ASSERT_FALSE(paced.reported.empty());
      // With four nodes, two of the new majority have the latest writes and either may win.
      const bool certain = nodes != 4 || sequence.name != "lagging-follower-leads";
      for (const auto& [name, result] : paced.reported) {
        EXPECT_EQ(name, sequence.name);
        EXPECT_TRUE(result.reached || !certain);
        EXPECT_TRUE(result.recovered);
      }
    }
  }
}

TEST(PacedSchedule, ASituationIsNotReachedByFaultsWithoutEffectOrWithoutFailover) {
  for (const bool powerless : {true, false}) {
    PacedRun paced(3, {"partition"});
    paced.cluster.powerless = powerless;
    if (!powerless) paced.failover = seconds(3600);
    paced.options.sequences = {find_sequence("old-leader-returns")};
    paced.options.single_faults = false;
    paced.run();
    ASSERT_FALSE(paced.reported.empty());
    EXPECT_EQ(paced.reported[0].name, "old-leader-returns");
    EXPECT_FALSE(paced.reported[0].result.reached);
    EXPECT_TRUE(paced.is_whole());
  }
}

TEST(PacedSchedule, HoldsOneFaultUntilAnOutageEndsOrReachesTheLimit) {
  const auto holds = [](Nanos failover) {
    PacedRun paced(3, {"partition"});
    paced.failover = failover;
    paced.options.outage.limit = seconds(20);
    paced.options.sequences = {find_sequence("leader-in-minority")};
    paced.options.single_faults = false;
    paced.options.min_faults = paced.options.max_faults = 2;
    std::vector<double> seconds_held;
    Nanos cut;
    paced.answer_time = [&](const Op& op, Worker) {
      if (op.f == start_of("partition")) cut = op.time;
      if (op.f == stop_of("partition")) seconds_held.push_back(to_seconds(op.time - cut));
      return Nanos{};
    };
    paced.run();
    return seconds_held;
  };
  const auto about = [](double seconds) { return testing::DoubleNear(seconds, 0.5); };
  EXPECT_THAT(holds(seconds(12)), testing::ElementsAre(about(12), about(6)));
  EXPECT_THAT(holds(seconds(3600)), testing::ElementsAre(about(20), about(6)));
}

TEST(PacedSchedule, HoldsAFaultForFailingWritesOnlyWhileTheyAreOffered) {
  // Writes fail from the cut on, and are offered for `offered` more.
  const auto held = [](Nanos offered, Nanos mismatches_for = {}) {
    PacedRun paced(3, {"partition"});
    paced.mismatches_for = mismatches_for;
    Nanos cut = kNever, healed;
    paced.load = gen::map(
        [count = 0, offered, &cut](Op& op) mutable {
          if (++count % 2 == 0 || (cut != kNever && op.time - cut > offered)) op.f = f::read;
        },
        std::move(paced.load));
    paced.options.outage.limit = seconds(20);
    paced.options.sequences = {find_sequence("leader-in-minority")};
    paced.options.single_faults = false;
    paced.options.min_faults = paced.options.max_faults = 1;
    paced.answer_time = [&](const Op& op, Worker) {
      if (op.f == start_of("partition")) paced.writes_fail_from = cut = op.time;
      if (op.f == stop_of("partition")) healed = op.time;
      return Nanos{};
    };
    paced.run();
    EXPECT_GT(healed, cut);
    return to_seconds(healed - cut);
  };
  EXPECT_NEAR(held(seconds(3600)), 20, 0.5);
  EXPECT_NEAR(held(seconds(3600), milliseconds(200)), 20, 0.5);
  EXPECT_LT(held(milliseconds(500)), 10);
}

TEST(PacedSchedule, UpgradesEveryNodeHoweverShortTheRun) {
  PacedRun paced(5, {"upgrade"});
  paced.options.time_limit = seconds(1);
  std::set<std::string> upgraded;
  for (const auto& [op, worker] : paced.run().events)
    if (op.f == start_of("upgrade") && op.value["victims"].is_array())
      upgraded.insert(op.value["victims"].to_json());
  EXPECT_EQ(upgraded.size(), 5U);
  EXPECT_TRUE(paced.is_whole());
}

TEST(Traffic, SendsNoLoadToSparedNodes) {
  Traffic traffic({.rate = 100, .workers = 4, .nodes = 2, .node_of_worker = {0, 1, 0, 1}}, Rng(1),
                  gen::always({.f = f::write, .key = Symbol("k")}));
  traffic.spare({0});
  std::set<Worker> used;
  for (const auto& [op, worker] : simulate(traffic, {.clients = 4, .until = seconds(1)}).events)
    used.insert(worker);
  EXPECT_THAT(used, testing::ElementsAre(1, 3));
}

TEST(Traffic, AimsReadsOfWrittenKeysAndChangesItsRate) {
  const auto invocations = [](LoadLevel level) {
    Traffic traffic({.rate = 100, .workers = 2, .nodes = 2, .node_of_worker = {0, 1, 0, 1}}, Rng(1),
                    gen::always({.f = f::write, .key = Symbol("k")}));
    traffic.set_level(level);
    traffic.aim_reads({1});
    std::vector<int> by_worker(4);
    for (const auto& [op, worker] : simulate(traffic, {.clients = 4, .until = seconds(5)}).events) {
      EXPECT_EQ(op.key, Symbol("k"));
      EXPECT_EQ(op.f, worker < 2 ? f::write : f::read);
      by_worker[worker] += op.type == OpType::kInvoke;
    }
    return by_worker;
  };
  const auto normal = invocations(LoadLevel::kNormal), burst = invocations(LoadLevel::kBurst);
  EXPECT_NEAR(normal[0] + normal[1], 500, 50);
  EXPECT_NEAR(burst[0] + burst[1], 3000, 300);
  EXPECT_EQ(normal[2], 0);
  EXPECT_GT(normal[3], 500);
}

}  // namespace
}  // namespace assay
