// Runs `assay` in a scratch folder, for tests of the simulator.
#pragma once

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>
#include <iterator>
#include <sstream>

#include "checkers/history/history_io.h"
#include "harness/e2e/program.h"

namespace assay::e2e {

class SimulationTest : public testing::Test {
 protected:
  // The arguments are separated by spaces.
  Ended command(const std::string& arguments) const {
    std::istringstream words(arguments);
    Launch launch = assay({std::istream_iterator<std::string>(words), {}});
    launch.folder = scratch_.path();
    return run(launch, std::chrono::seconds(550));
  }
  Ended simulate(const std::string& options) const {
    return command("run --backend sim --json " + options);
  }

  std::string path(const std::string& file) const { return scratch_.path() + "/" + file; }
  std::string latest(const std::string& file) const {
    return text_of_file(path("results/runs/latest/" + file));
  }
  void write(const std::string& file, const std::string& text) const {
    std::ofstream(path(file)) << text;
  }

  // The values of the latest run's observer lines of one kind.
  std::vector<Value> observed(Symbol f) const {
    std::vector<Value> values;
    const auto history = read_history(path("results/runs/latest/history.jsonl"));
    if (!history) return values;
    for (const Observation& line : history->observations())
      if (line.op.f == f) values.push_back(line.op.value);
    return values;
  }

 private:
  ScratchFolder scratch_;
};

// Just enough for a valid certificate of the bundled store.
inline constexpr const char* kSmallProfile = R"({
      "defaults": {"nodes": 3, "rate": 100, "time_limit": "8s", "nemesis": "partition,pause,kill,power-loss"},
      "cases": [{"name": "churn", "workload": "churn"}, {"name": "watch", "workload": "watch"},
                {"name": "txn", "workload": "list-append"},
                {"name": "counter", "workload": "counter", "each_token_kind": true}],
      "negative_controls": [{"name": "hash", "target": "naive-content-hash", "clause": "V2",
                             "workload": "aba", "nemesis": "none", "time_limit": "3s"}]})";

}  // namespace assay::e2e
