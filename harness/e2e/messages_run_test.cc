// Logs and queues from the command line, on the broker inside the driver.
#include <gmock/gmock.h>

#include <fstream>

#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

class MessagesRun : public testing::Test {
 protected:
  Ended broker(const std::string& command, std::vector<std::string> arguments) const {
    arguments.insert(arguments.begin(), {command, "--target", "memory-broker", "--seed", "1",
                                         "--json", "--out", scratch_.path()});
    return e2e::run(assay(std::move(arguments)));
  }
  Ended short_run(const std::string& workload, const std::vector<std::string>& settings) const {
    std::vector<std::string> arguments = {"--workload", workload, "--time-limit", "500ms",
                                          "--vary-values"};
    for (const std::string& setting : settings)
      arguments.insert(arguments.end(), {"--set", "memory-broker." + setting});
    return broker("run", std::move(arguments));
  }

  ScratchFolder scratch_;
};

TEST_F(MessagesRun, LostResponsesLeaveACorrectBrokerValid) {
  for (const Ended& ended : {short_run("log", {"unknown-percent=5"}),
                             short_run("queue", {"unknown-percent=5", "repeated-dequeues=10"}),
                             short_run("queue", {"unknown-percent=5", "delivery=at-most-once"})})
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(MessagesRun, EachBrokenPromiseIsFound) {
  const std::pair<Ended, const char*> runs[] = {
      {short_run("log", {"lost-writes=20"}), "log/lost"},
      {short_run("queue", {"lost-writes=20"}), "queue/lost"},
      {short_run("queue", {"repeated-dequeues=10", "delivery=at-most-once"}), "queue/duplicate"}};
  for (const auto& [ended, fingerprint] : runs) {
    EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
    EXPECT_THAT(ended.out, testing::HasSubstr(fingerprint));
  }
}

TEST_F(MessagesRun, AStoreWithoutKeysIsTriedAndRunsItsOwnWorkload) {
  const Ended tried = e2e::run(assay({"try", "memory-broker", "--json", "--out", scratch_.path()}));
  EXPECT_EQ(tried.code, 0) << tried.out << tried.err;
  EXPECT_THAT(tried.out,
              testing::AllOf(testing::HasSubstr(R"("log")"), testing::HasSubstr(R"("queue")")));
  const Ended ran = broker("run", {"--time-limit", "500ms"});
  EXPECT_EQ(ran.code, 0) << ran.out << ran.err;
  EXPECT_EQ(ran.json()["workload"], Value("log"));
}

TEST_F(MessagesRun, ACertificateBlamesTheRowsOfLogsAndQueues) {
  const std::string profile = scratch_.path() + "/profile.json";
  std::ofstream(profile) << R"({"defaults": {"nemesis": "none", "time_limit": "500ms"},
    "cases": [{"name": "any", "workload": "register"}, {"name": "queue", "workload": "queue"}]})";
  const Ended ended = broker("certify", {"--control-time=0", "--profile", profile, "--set",
                                         "memory-broker.lost-writes=20"});
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, testing::HasSubstr("V1 (commit before acknowledgement), log and queue"));
}

}  // namespace
}  // namespace assay::e2e
