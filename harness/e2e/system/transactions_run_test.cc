#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "harness/e2e/program.h"
#include "harness/e2e/system/testing_races.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class TransactionsRun : public testing::Test {
 protected:
  Ended run_of(const std::string& target, const std::string& workload,
               std::vector<std::string> arguments, const std::string& seed = "1") const {
    arguments.insert(arguments.begin(), {"run", "--target", target, "--workload", workload,
                                         "--seed", seed, "--json", "--out", scratch_.path()});
    return e2e::run(assay(std::move(arguments)));
  }

  ScratchFolder scratch_;
};

TEST_F(TransactionsRun, LostResponsesLeaveACorrectStoreStrictlySerializable) {
  for (const char* workload : {"list-append", "rw-register"}) {
    const Ended ended =
        run_of("memory", workload,
               {"--time-limit", "1s", "--vary-values", "--set", "memory.unknown-percent=5"});
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
    EXPECT_EQ(ended.json()["isolation"]["holds"].to_json(), R"(["strict-serializable"])");
  }
}

TEST_F(TransactionsRun, RaftIsStrictlySerializableOnlyIfReadsAreGuarded) {
  std::vector<std::string> arguments = {"--nodes",      "3",  "--nemesis", "partition",
                                        "--time-limit", "3s", "--backend", "sim"};
  const Ended guarded = run_of("raft", "list-append", arguments);
  EXPECT_EQ(guarded.code, 0) << guarded.out << guarded.err;
  arguments.insert(arguments.end(), {"--fail-fast", "--set", "list-append.guard-reads=false"});
  const Ended unguarded = run_of("raft", "list-append", arguments);
  EXPECT_EQ(unguarded.code, 1) << unguarded.out << unguarded.err;
  EXPECT_THAT(unguarded.json()["witness"]["path"].to_json(), testing::StartsWith("\"isolation/G"));
}

class SqlRun : public TransactionsRun {
 protected:
  static std::string missing(const char* server, const std::string& module) {
    if (::geteuid() != 0) return "requires root, to run the server under its own account";
    const bool installed = std::filesystem::exists(server) &&
                           std::filesystem::exists("/usr/lib/python3/dist-packages/" + module);
    return installed ? "" : "requires " + std::string(server) + " and the Python module " + module;
  }
  static std::string no_postgres() { return missing("/usr/bin/pg_ctlcluster", "psycopg2"); }
  static std::string no_mariadb() { return missing("/usr/sbin/mariadbd", "MySQLdb"); }

  void SetUp() override {
    std::filesystem::permissions(scratch_.path(), std::filesystem::perms::others_exec,
                                 std::filesystem::perm_options::add);
  }
  Ended contended_run(const std::string& target, std::vector<std::string> arguments) const {
    arguments.insert(arguments.end(), {"--nodes", "1", "--nemesis", "none", "--concurrency", "8",
                                       "--rate", "max", "--time-limit", "2s"});
    return run_of(target, "list-append", std::move(arguments));
  }
};

TEST_F(SqlRun, BothClientsReportOutcomesCorrectly) {
  ASSAY_SKIP_IF(no_postgres() + no_mariadb());
  for (const char* target : {"postgres", "mariadb"}) {
    const Ended ended = e2e::run(assay({"try", target, "--out", scratch_.path()}));
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }
}

TEST_F(SqlRun, PostgresRepeatableReadIsSnapshotIsolationWithWriteSkew) {
  ASSAY_SKIP_IF(no_postgres());
  const Ended ended = contended_run("postgres", {"--set", "postgres.isolation=repeatable-read"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_EQ(ended.json()["isolation"]["holds"].to_json(), R"(["strong-snapshot-isolation"])");
  EXPECT_EQ(ended.json()["isolation"]["fails"].to_json(), R"(["serializable"])");
  const std::string folder(ended.json().text_or("run_folder", ""));
  EXPECT_THAT(text_of_file(folder + "/nodes/n1/postgres.log"), testing::HasSubstr("ERROR: "));
}

TEST_F(SqlRun, BankOnPostgresNeedsMoreThanReadCommitted) {
  ASSAY_SKIP_IF(no_postgres());
  for (const auto& [level, code] : {std::pair{"serializable", 0}, {"read-committed", 1}}) {
    const Ended ended =
        run_of("postgres", "bank",
               {"--nodes", "1", "--nemesis", "none", "--rate", "max", "--time-limit", "2s", "--set",
                std::string("postgres.isolation=") + level});
    EXPECT_EQ(ended.code, code) << ended.out << ended.err;
  }
}

TEST_F(SqlRun, MariaDbWithoutSnapshotIsolationIsOnlyReadCommitted) {
  ASSAY_SKIP_IF(no_mariadb());
  const Ended ended = contended_run("mariadb", {"--set", "mariadb.snapshot-isolation=OFF"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  // One of the levels between read committed and snapshot isolation may follow.
  EXPECT_THAT(ended.json()["isolation"]["holds"].to_json(),
              testing::AllOf(testing::StartsWith(R"(["strong-read-committed")"),
                             testing::Not(testing::HasSubstr("snapshot-isolation"))));
}

TEST_F(SqlRun, PostgresKeepsTheFillInItsIndexAndItsBackup) {
  ASSAY_SKIP_IF(no_postgres());
  const Ended ended = run_of(
      "postgres", "register",
      {"--nodes", "1", "--nemesis", "reindex,backup", "--time-limit", "2s", "--sequences", "none"});
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  const std::string summary =
      text_of_file(std::string(ended.json().text_or("run_folder", "")) + "/summary.md");
  for (const char* text : {"through the view index", "was restored"})
    EXPECT_THAT(summary, testing::HasSubstr(text));
}

TEST_F(SqlRun, PostgresLosesCommitsOnlyIfTheyAreAsynchronous) {
  ASSAY_SKIP_IF(no_postgres());
  std::vector<std::string> arguments = {"--nodes",      "3",   "--nemesis",     "kill,power-loss",
                                        "--time-limit", "10s", "--concurrency", "10"};
  const Ended synchronous = run_of("postgres", "list-append", arguments);
  EXPECT_EQ(synchronous.code, 0) << synchronous.out << synchronous.err;
  arguments.insert(arguments.end(), {"--fail-fast", "--set", "postgres.synchronous-commit=off"});
  const Ended asynchronous = run_until_race({1, 1}, [&](const std::string& seed) {
    return run_of("postgres", "list-append", arguments, seed);
  });
  EXPECT_EQ(asynchronous.code, 1) << asynchronous.out << asynchronous.err;
}

}  // namespace
}  // namespace assay::e2e
