// The entries of run_options.def, for the command line, spec files and the schema.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "results/spec/test_spec.h"

namespace assay {

// The sections of a long help, in order.
enum class OptionTopic : uint8_t {
  kCluster,
  kRuns,
  kLoad,
  kFaults,
  kTime,
  kVerdict,
  kMachines,
  kOutput
};

// How an option is written, whatever its type.
struct OptionForm {
  std::string placeholder;  // empty for a switch
  std::string schema;       // members of a JSON schema
  // If it is given twice, lists are joined, and otherwise the last value of each subject wins.
  bool (*is_list)(std::string_view value) = nullptr;
  std::string_view (*subject)(std::string_view value) = nullptr;
  bool differs_in_series = false;  // so the command does not pass it on to its runs
};

struct RunOption {
  std::string name, alias;  // without dashes in front
  std::string key;          // in a spec file
  OptionTopic topic;
  std::string help;
  OptionForm form;
  std::function<Result<void>(TestSpec&, const std::string&)> set;
  std::function<Value(const TestSpec&)> stored;  // null if the file leaves it out
};

const std::vector<RunOption>& run_options();
const RunOption* find_run_option(std::string_view name);

// Their entries in "properties" of a JSON schema, each on a line that ends with a comma.
std::string run_option_schemas();

}  // namespace assay
