// A test case does what it names, however slow the store is.
#include <gmock/gmock.h>

#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/cluster/partner_faults.h"
#include "checkers/history/vocabulary.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

// From the user's words in the spec, so that it shares nothing with the planning of goals. Each set
// is met by any one of its episodes.
std::vector<std::set<std::string>> named_episodes(const Value& header) {
  const auto texts = [](const Value& list) {
    std::set<std::string> all;
    if (list.is_array())
      for (const Value& text : list.as_array()) all.emplace(text.as_text());
    return all;
  };
  std::set<std::string> each = texts(header["partitions"]), pairs = texts(header["pairs"]);
  if (!header["spec"]["sequences"].is_null()) each.merge(texts(header["sequences"]));
  if (header["spec"]["episodes"] != Value("all")) each.insert(pairs.begin(), pairs.end());
  std::vector<std::set<std::string>> named;
  if (!pairs.empty()) named.push_back(pairs);
  for (const std::string& name : each) named.push_back({name});
  return named;
}

class BuiltInCases : public SimulationTest,
                     public testing::WithParamInterface<std::tuple<const char*, int>> {};

TEST_P(BuiltInCases, AttemptAllThatTheyName) {
  const auto [profile, election_ms] = GetParam();
  write("light.json",
        fmt::format(R"({{"extends": "{}", "rounds": 1, "defaults": {{"rate": 60, "idle_rate": 10}},
      "cases": [{{"name": "volume", "rate": 200, "value_bytes": 0}},
                {{"name": "short-soak", "soak": "9s", "time_limit": "5s", "fill": 64,
                  "nemesis": "power-loss", "required": true}}]}})",
                    profile));
  const Ended ended =
      command(fmt::format("certify --backend sim --profile ./light.json --seed 1 --out out --set "
                          "raft.election-timeout-ms={}-{}",
                          election_ms, election_ms * 2));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  int names = 0, soaks = 0;
  for (const auto& file : std::filesystem::recursive_directory_iterator(path("out"))) {
    if (file.path().filename() != "history.jsonl") continue;
    const auto history = read_history(file.path());
    ASSERT_TRUE(history.ok()) << file;
    std::set<std::string> begun;
    for (const NemesisOp& op : history->nemesis()) begun.emplace(started_fault(op.invocation.f));
    for (const std::string& kind : history->header().faults)
      EXPECT_TRUE(begun.contains(kind) || is_partner_fault(history->header(), kind))
          << file << " never attempted " << kind;
    soaks += history->header().raw["soak"].is_object() && begun.contains("power-loss");
    for (const std::set<std::string>& any : named_episodes(history->header().raw)) {
      ++names;
      const auto is_one = [&](const Observation& line) {
        return line.op.f.text() == "episode" &&
               any.contains(std::string(line.op.value.text_or("name", "")));
      };
      EXPECT_TRUE(std::ranges::any_of(history->observations(), is_one))
          << file.path().parent_path().filename() << " never attempted " << *any.begin();
    }
  }
  EXPECT_GT(names, 40);
  EXPECT_GT(soaks, 0);
  fmt::print("{} at {} ms names {} episodes\n", profile, election_ms, names);
}

std::string profile_and_speed(const testing::TestParamInfo<BuiltInCases::ParamType>& info) {
  return fmt::format("{}_{}ms", std::get<0>(info.param), std::get<1>(info.param));
}

INSTANTIATE_TEST_SUITE_P(Quick, BuiltInCases,
                         testing::Combine(testing::Values("quick"),
                                          testing::Values(300, 1000, 4000)),
                         profile_and_speed);
INSTANTIATE_TEST_SUITE_P(Slow, BuiltInCases,
                         testing::Combine(testing::Values("release", "simulation"),
                                          testing::Values(300, 1000, 4000)),
                         profile_and_speed);

}  // namespace
}  // namespace assay::e2e
