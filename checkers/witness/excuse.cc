#include "checkers/witness/excuse.h"

#include <algorithm>
#include <array>

namespace assay {
namespace {

// In the order of the enumerators.
constexpr std::array<std::string_view, 5> kExcuseCauses = {"host", "client", "tcp-backoff",
                                                           "posix-names", "retry"};

}  // namespace

std::string_view to_string(ExcuseCause cause) { return kExcuseCauses[static_cast<size_t>(cause)]; }

std::optional<ExcuseCause> parse_excuse_cause(std::string_view name) {
  const auto* found = std::ranges::find(kExcuseCauses, name);
  if (found == kExcuseCauses.end()) return std::nullopt;
  return static_cast<ExcuseCause>(found - kExcuseCauses.begin());
}

}  // namespace assay
