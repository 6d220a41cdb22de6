#include "harness/compare/compare.h"

#include <random>

#include "checkers/base/formatting.h"
#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"
#include "results/measure/requirement.h"

namespace assay {

int compare_verb(CompareOptions options, const Voice& voice) {
  // Any store would meet it.
  for (const std::string& text : options.requirements)
    if (const auto one = parse_requirement(text);
        one && one->figure.metric == Metric::kThroughput && !one->relative && one->limit > 0 &&
        one->limit < 10 && !text.ends_with("/s"))
      return fail(input_error(fmt::format(
          "--require: expected a ratio that ends in x or a rate that ends in /s, found {:?}",
          text)));
  options.seed = std::random_device{}();
  options.bin_dir = own_folder();
  Console console({.json = voice.json, .verbosity = voice.verbosity, .color = voice.color});
  const auto code = compare_targets(options, console);
  return code ? *code : fail(code.error());
}

}  // namespace assay
