// The schema of a history's lines says what runs record.
#include <filesystem>
#include <set>

#include "checkers/base/json_text.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "results/files/schema.h"

namespace assay::e2e {
namespace {

class HistorySchema : public SimulationTest {
 protected:
  // Empty for a client's line, and for one that no rule describes.
  Value described_fields(const Value& line) const {
    for (const Value& rule : lines_["allOf"].as_array())
      if (!find_violation(rule["if"], line))
        return rule["then"]["properties"]["value"]["properties"];
    return {};
  }

  void expect_described(const std::string& history) {
    ASSERT_EQ(command("convert " + history + " -o plain.jsonl").code, 0);
    std::istringstream text(text_of_file(path("plain.jsonl")));
    std::filesystem::remove(path("plain.jsonl"));
    std::string one;
    std::getline(text, one);
    EXPECT_TRUE(validate_form(*parse_value(one), "history-header", one, history).ok()) << one;
    while (std::getline(text, one)) {
      const Value line = *parse_value(one);
      ASSERT_FALSE(find_violation(lines_, line)) << one;
      if (line["process"].is_int() || !line["value"].is_object()) continue;
      kinds_.emplace(line["f"].as_text());
      const Value known = described_fields(line);
      for (const auto& [name, value] : line["value"].as_object())
        if (known[name.text()].is_null())
          undescribed_.insert(std::string(line["f"].as_text()) + "." + std::string(name.text()));
    }
  }

  const Value lines_ = *parse_json(schema_named("history-line").text, "schema");
  std::set<std::string> kinds_, undescribed_;
};

TEST_F(HistorySchema, DescribesEveryFieldOfTheObserverAndTheNemesis) {
  for (const auto& run :
       std::filesystem::directory_iterator(source_dir() + "/harness/e2e/testdata/golden/runs"))
    expect_described(run.path() / "history.jsonl.zst");
  simulate(
      "--seed 1 --time-limit 10s --rate 20 --nemesis partition,power-loss --set sim.trace=true");
  expect_described("results/runs/latest/history.jsonl");
  EXPECT_THAT(undescribed_, testing::IsEmpty());
  EXPECT_THAT(kinds_, testing::IsSupersetOf({"action", "copy", "exit", "host", "message", "status",
                                             "start-partition", "stop-power-loss"}));
}

}  // namespace
}  // namespace assay::e2e
