// Shipped descriptions and their findings. Only `./assay test --all` installs all their packages.
#include <gmock/gmock.h>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "harness/e2e/system/testing_races.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

struct ShippedFinding {
  const char *spec, *fingerprint_regex;
  RaceRate rate;                                 // as in its report
  bool (*missed)(const Ended&) = found_nothing;  // then the next seed is tried
};

struct ShippedStore {
  const char *name, *program;
  std::vector<ShippedFinding> findings;
};

class ShippedStores : public testing::TestWithParam<ShippedStore> {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_root() + prerequisites::missing_fuse() +
                  prerequisites::missing_program(GetParam().program));
  }
  Ended command(std::vector<std::string> arguments) const {
    arguments.insert(arguments.end(), {"--out", scratch_.path()});
    return e2e::run(assay(std::move(arguments)), std::chrono::seconds(500));
  }

  ScratchFolder scratch_;
};

// An outage ended the run before the fault that the finding needs had taken effect.
bool missed_its_fault(const Ended& run) {
  return found_nothing(run) ||
         (run.code == kExitBlocked && run.out.find("took effect 0 of") != std::string::npos);
}

TEST_P(ShippedStores, ConformAndShowTheirFindings) {
  const Ended tried = command({"try", GetParam().name});
  EXPECT_EQ(tried.code, 0) << tried.out << tried.err;
  for (const ShippedFinding& finding : GetParam().findings) {
    const std::string spec =
        source_dir() + "/targets/adapters/examples/findings/" + finding.spec + ".json";
    const auto run = [&](const std::string& seed) {
      return command({"run", spec, "--seed", seed});
    };
    const Ended ended = run_until_race(finding.rate, run, finding.missed);
    EXPECT_EQ(ended.code, 1) << spec << ": " << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, testing::ContainsRegex(finding.fingerprint_regex)) << spec;
  }
}

// The kill comes late, because RabbitMQ does not survive one just after it has declared a queue.
TEST_P(ShippedStores, ASingleNodeRestartsAfterAKill) {
  const Ended ended = command({"run", "--target", GetParam().name, "--nodes", "1", "--nemesis",
                               "kill", "--nemesis-interval", "5s", "--fault-duration", "1s",
                               "--time-limit", "15s", "--seed", "1"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST(ShippedLayouts, ConformAndTheirCustomFaultsTakeEffect) {
  ASSAY_SKIP_IF(prerequisites::missing_root() + prerequisites::missing_program("mongos") +
                prerequisites::missing_program("patroni"));
  const ScratchFolder scratch;
  for (const auto& [name, layout] : {std::pair{"mongodb", "mongodb.layout=sharded"},
                                     {"patroni", "patroni.layout=separate-etcd"}}) {
    const Ended tried = e2e::run(assay({"try", name, "--set", layout, "--out", scratch.path()}),
                                 std::chrono::seconds(250));
    EXPECT_EQ(tried.code, 0) << tried.out << tried.err;
    EXPECT_THAT(tried.out, testing::HasSubstr("custom fault"));
  }
}

TEST(ShippedLayouts, AMemberOfOneShardIsReplaced) {
  ASSAY_SKIP_IF(prerequisites::missing_root() + prerequisites::missing_program("mongos"));
  const ScratchFolder scratch;
  const Ended ended =
      e2e::run(assay({"run", "--target=mongodb", "--set=mongodb.layout=sharded",
                      "--nemesis=membership:shard2.replace,kill", "--sequences=none", "--rate=50",
                      "--time-limit=5s", "--seed=1", "--out", scratch.path()}),
               std::chrono::seconds(400));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(text_of_file(scratch.path() + "/latest/history.jsonl"),
              testing::ContainsRegex("n[789] joined with no data"));
}

INSTANTIATE_TEST_SUITE_P(
    All, ShippedStores,
    testing::Values(
        ShippedStore{"nats",
                     "nats-server",
                     {{"nats-power-loss", "log/lost", {1, 1}},
                      // A poll may pass over the lost records before the final reads miss them.
                      {"nats-damaged-block", "log/(lost|skipped)", {5, 7}, missed_its_fault}}},
        ShippedStore{"dqlite", "assay-dqlite", {{"dqlite-stale-read", "stale-read", {1, 1}}}},
        ShippedStore{"mongodb", "mongod", {}}, ShippedStore{"rabbitmq", "rabbitmq-server", {}},
        ShippedStore{"patroni",
                     "patroni",
                     {{"patroni-asynchronous-failover", "isolation/incompatible-order", {1, 1}}}},
        ShippedStore{"galera",
                     "wsrep_sst_rsync",
                     {{"galera-lost-update", "isolation/lost-update", {3, 3}},
                      {"galera-unsynced-state-transfer", "\\(crash: ", {1, 2}}}},
        ShippedStore{
            "zookeeper",
            "java",
            {{"zookeeper-first-snapshot", "crash: .*No snapshot found", {5, 5}},
             // A read, a cas or a key's revision may be the first to show the lost write.
             {"zookeeper-zeroed-log",
              "INVALID \\([^)]*(lost-write|stale-read|non-linearizable/cas|divergent-history)",
              {3, 3}}}}),
    [](const auto& test) { return test.param.name; });

}  // namespace
}  // namespace assay::e2e
