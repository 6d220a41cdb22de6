#include "harness/plan/deadline.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {

Nanos deadline_of(const TestSpec& spec, Nanos outage_limit) {
  const Nanos least = TestSpec{}.deadline;
  if (spec.deadline != least || spec.deadline_is_flag) return spec.deadline;
  // Owed faults begin until half of the deadline, which must therefore come after the time limit.
  // One outage under the last of them, the wait for every node after its heal, and the final
  // recovery must fit into the other half.
  const Nanos load = std::min(spec.time_limit, kNever / 4) + spec.warm_up.value_or(Nanos{});
  const Nanos outages = outage_limit * 8;
  return std::max(least, load * 2 + std::max(least / 2, outages));
}

std::string deadline_warning(const TestSpec& spec) {
  if (deadline_of(spec) > spec.time_limit) return "";
  return fmt::format(
      "warning: --deadline ({}) is not longer than --time-limit ({}), and a run that reaches its "
      "deadline cannot be valid",
      format_duration(spec.deadline), format_duration(spec.time_limit));
}

}  // namespace assay
