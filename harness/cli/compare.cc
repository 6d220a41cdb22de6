#include "harness/suite/compare/compare.h"

#include <random>

#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"

namespace assay {

int compare_verb(CompareOptions options, const Voice& voice) {
  options.seed = std::random_device{}();
  options.bin_dir = own_folder();
  Console console({.json = voice.json, .verbosity = voice.verbosity, .color = voice.color});
  const auto code = compare_targets(options, console);
  return code ? *code : fail(code.error());
}

}  // namespace assay
