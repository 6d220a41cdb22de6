// A store that must be unlocked, whose keys expire, and whose client retries or gets stuck
// (testdata/clients/store.py).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <sstream>

#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

struct ClientCase {
  const char* name;
  std::string command;
  int exit_code;
  const char* pattern;  // in the output
};

class OwnClients : public testing::TestWithParam<ClientCase> {};

TEST_P(OwnClients, GetTheRightVerdict) {
  const ScratchFolder out;
  std::istringstream words(GetParam().command + " --out=" + out.path());
  Launch launch = assay({std::istream_iterator<std::string>(words), {}});
  launch.folder = source_dir() + "/harness/e2e/testdata/clients";
  const Ended ended = run(launch);
  EXPECT_EQ(ended.code, GetParam().exit_code) << ended.out << ended.err;
  EXPECT_THAT(std::regex_replace(ended.out + ended.err, std::regex("\\s+"), " "),
              testing::ContainsRegex(GetParam().pattern));
}

const std::string kRunOwnClient = "run --target=./s.json --nodes=1 --seed=1 --rate=100 ";
const std::string kCalmOwnClient = kRunOwnClient + "--nemesis=none --time-limit=2s ";

const ClientCase kClientCases[] = {
    {"TryFindsRetriesSafe", "try s.json", 0,
     "killed before the response: cas .* the retry was safe.*[(]held client[)]"},
    {"TryFindsARetryThatARestartMakesUnsafe", "try s.json --set=s.flaw=forgets-requests", 1,
     "the first attempt took effect.*safe_retries does not hold"},
    {"ItIsUnlockedAfterEachKill", kRunOwnClient + "--nemesis=kill --time-limit=2s --fill=64", 0,
     "Verdict: VALID"},
    {"AnIndexKeepsOldRows", kCalmOwnClient + "--fill=64 --set=s.flaw=stale-rows", 1, "view/index"},
    {"KeysExpire", kCalmOwnClient + "--workload=ttl", 0, "Verdict: VALID"},
    {"AnOldTimerEndsANewValue", kCalmOwnClient + "--workload=ttl --set=s.flaw=keeps-old-timer", 1,
     "Early expiry"},
    {"KeysNeverExpire", kCalmOwnClient + "--workload=ttl --set=s.flaw=never-expires", 1,
     "Overdue key"},
    {"AStuckClientIsNoOutage",
     kRunOwnClient + "--nemesis=none --time-limit=12s --set=s.flaw=client-sticks", 2,
     "the client is at fault, not the store.*no map of the cluster"},
    {"NorIsOneThatSticksInTheFill",
     kCalmOwnClient + "--fill=1000000 --fill-time=7s --fill-bytes=40 --set=s.flaw=client-sticks", 2,
     "the client is at fault, not the store.*no map of the cluster"},
    {"AWorkloadBesideAnotherFindsItsOwnFlaw",
     kCalmOwnClient + "--beside=ttl --set=s.flaw=keeps-old-timer", 1,
     "Early expiry.*Verdict: INVALID .workload/ttl.*workload register: valid"},
};

INSTANTIATE_TEST_SUITE_P(All, OwnClients, testing::ValuesIn(kClientCases),
                         [](const auto& one) { return one.param.name; });

}  // namespace
}  // namespace assay::e2e
