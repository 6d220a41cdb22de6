// What the folder of a Jepsen or Maelstrom run says beside its history: the test map at the start
// of jepsen.log, and results.edn. Any thread.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/base/value.h"
#include "checkers/formats/jepsen_ending.h"

namespace assay {

enum class JepsenValidity : uint8_t { kValid, kUnknown, kInvalid };  // in order of merging

struct JepsenVerdict {
  JepsenValidity overall = JepsenValidity::kUnknown;
  // Without the checkers that are not about the data, such as stats and perf.
  JepsenValidity workload = JepsenValidity::kUnknown;
  std::vector<std::string> side_failures;  // those checkers, if they did not pass
};

struct JepsenRun {
  std::string model;         // Assay's name for it; empty: the folder does not say
  std::string model_source;  // for people: "the workload in jepsen.log"
  bool has_independent_keys = false;
  std::optional<Value> initial;
  bool hides_initial = false;  // the test gave Knossos an initial value, and no file has it
  std::vector<std::string> consistency_models;
  std::optional<int64_t> total_amount;
  bool negative_balances = false;
  std::optional<JepsenVerdict> verdict;
  std::vector<std::string> warnings;
  std::string second_model;      // of another checker that the test ran too
  std::string foreign_model;     // the class of a Knossos model that Assay does not have
  bool names_its_check = false;  // by a workload that Assay knows, or a model of Knossos
};

// Whatever is missing or unreadable is left out.
JepsenRun read_jepsen_run(const std::string& folder);
// The same from the content of the files, and the name of the folder's parent.
JepsenRun parse_jepsen_run(std::string_view log, std::string_view results,
                           std::string_view test_name);

struct JepsenLog {
  JepsenEnding ending;
  bool has_operations = false;
};
// Reads all of the folder's jepsen.log; nothing if it cannot.
std::optional<JepsenLog> read_jepsen_log(const std::string& folder);

// The run folders below a folder such as Jepsen's `store`, sorted. Links are not followed.
std::vector<std::string> jepsen_runs_below(const std::string& folder);

}  // namespace assay
