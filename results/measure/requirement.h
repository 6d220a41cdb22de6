// Requirements on figures, such as `p99<50ms` or `write-gap<2s@kill`.
#pragma once

#include "results/measure/significance.h"

namespace assay {

struct Requirement {
  std::string text;
  FigureId figure;
  double limit = 0;  // a minimum for throughput, else a maximum
  bool inclusive = false;
  bool relative = false;  // "p99<1.2x": the limit is a factor on a baseline
};
// Does not check that a fault of the scope's name exists.
Result<Requirement> parse_requirement(const std::string& text);

// The middle two are for ratios whose interval contains the limit: the estimate meets it, or not.
enum class Fulfilment : uint8_t { kMet, kNotProven, kUndecided, kMissed };
std::string_view to_string(Fulfilment fulfilment);  // "not-proven"

struct RequirementResult {
  Requirement requirement;
  std::optional<Measurement> worst;  // empty: not measured; of a relative one, the ratio
  std::optional<Ratio> ratio;
  bool is_baseline = false;

  Fulfilment fulfilment() const;
  bool met() const { return fulfilment() <= Fulfilment::kNotProven; }
  bool needs_more_samples() const;
  std::string value_text() const;
  std::string line() const;  // "requirement p99<50ms: MISSED (72.0 ms)"
};
using RequirementResults = std::vector<RequirementResult>;

RequirementResult check_ratio(const Requirement& requirement, const Samples& baseline,
                              const Samples& other);

// In these three, texts that do not parse are left out: input is checked where it enters.
RequirementResults check_requirements(const std::vector<std::string>& texts,
                                      const std::vector<Repetition>& repetitions);
// Those of the spec in the history's header. Costs nothing if there are none.
RequirementResults check_requirements(const History& history);
// The worst of what several runs measured.
RequirementResults combine_requirements(const std::vector<std::string>& texts,
                                        const RequirementResults& of_runs);

bool all_met(const RequirementResults& results);
Fulfilment worst_of(const RequirementResults& results);
std::vector<std::string> requirement_lines(const RequirementResults& results);
std::vector<std::string> requirement_texts(const Value& spec);  // its member "require"

Value requirements_to_value(const RequirementResults& results);
RequirementResults requirements_from_value(const Value& value);  // empty unless it is an array

}  // namespace assay
