// What a new user types, and the way out that the answer shows.
#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e::command_line_test {
namespace {

using testing::HasSubstr;
using FirstCommands = SimulationTest;

TEST_F(FirstCommands, AMistakeIsOneLineThatShowsTheWayOut) {
  write("empty.json", "");
  write("colour.json", R"({"colour": 1})");
  write("hyphen.json", R"({"time-limit": "1s"})");
  const std::pair<const char*, const char*> mistakes[] = {
      {"", "see `assay --help`"},
      {"help rnu", R"(unknown command "rnu")"},
      {"certfy", R"(did you mean "certify"?)"},
      {"certify rafts", R"(did you mean "raft"?)"},
      {"run raft --nemesis partitions", R"(did you mean "partition"?)"},
      {"certify --nemesis kill", "from the profile"},
      {"compare memory raft --require throughput>0.9", "a ratio that ends in x"},
      {"list faults raft", "expected no further argument"},
      {"verify latest", "results/certificates: expected a certificate"},
      {"run --target empty.json", "found an empty file"},
      {"run colour.json", R"(a field from `assay schema spec`, found "colour")"},
      {"run hyphen.json", "expected time_limit"}};
  for (const auto& [typed, said] : mistakes) {
    const Ended ended = command(typed);
    EXPECT_EQ(ended.code, 254) << typed;
    EXPECT_THAT(ended.err, testing::AllOf(HasSubstr(said), testing::MatchesRegex("[^\n]*\n")))
        << typed;
  }
}

TEST_F(FirstCommands, TheStoreMayBeAnArgumentAndATimeLimitANumber) {
  const Value spec = command("run memory --time-limit 60 --plan --json").json();
  EXPECT_EQ(spec.text_or("target", ""), "memory");
  EXPECT_EQ(spec["time_limit"], command("run --time-limit 1m --plan --json").json()["time_limit"]);
  EXPECT_EQ(command("certify memory --seed 1 --plan").out,
            command("certify --target memory --seed 1 --plan").out);
}

TEST_F(FirstCommands, APlanShowsTheRunAndStartsNothing) {
  const Ended ended =
      command("run --plan --nodes 3 --nemesis kill:leader --recovery-time 2s --seed 7");
  EXPECT_EQ(ended.code, 0) << ended.err;
  EXPECT_THAT(ended.out, testing::ContainsRegex(
                             "raft, 3 nodes.*kill:leader.*linearizable.*at most 3 s.*seed +7"));
  EXPECT_FALSE(std::filesystem::exists(path("results")));
  EXPECT_EQ(command("run --plan --json").json().text_or("workload", ""), "register");
}

TEST_F(FirstCommands, ACertificateIsFoundAsTheLatestOrAsTheOnlyOneInAFolder) {
  write("p.json",
        R"({"cases": [{"name": "a", "nodes": 3, "nemesis": "none", "time_limit": "1s"}]})");
  const std::string certify = "certify --backend sim --profile p.json --seed ";
  const int code = command(certify + "2").code;
  EXPECT_EQ(command("verify --genuine results/certificates").code, 0);
  command(certify + "1");
  EXPECT_THAT(command("verify --genuine results/certificates").err,
              HasSubstr("expected one certificate, found 2"));
  for (const char* latest : {"latest", "results/certificates/latest"}) {
    const Ended verified = command(fmt::format("verify --genuine {}", latest));
    EXPECT_EQ(verified.code, 0) << verified.out;
    EXPECT_THAT(verified.err, HasSubstr("-strong-1\n"));
  }
  const Ended resumed = command("certify --resume latest");
  EXPECT_EQ(resumed.code, code);
  EXPECT_THAT(resumed.err, HasSubstr("seed 1, folder"));
  EXPECT_THAT(command("certify --backend sim --profile p.json --shard 1/2").err,
              HasSubstr("the same --seed in every part"));
}

TEST_F(FirstCommands, AQuietRunSaysThatAKnownFailureHasExpired) {
  write("known.json", R"([{"fingerprint": "stale-read", "reason": "r", "expires": "2020-01-01"}])");
  const Ended ended = command(
      "run -q --backend sim --nodes 3 --rate 200 --time-limit 10s --seed 1 "
      "--set raft.local-reads=true --known-failures known.json");
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.err, HasSubstr("the known failure stale-read expired on 2020-01-01"));
}

}  // namespace
}  // namespace assay::e2e::command_line_test
