#include "results/assessment/status.h"

#include <algorithm>
#include <array>

namespace assay {
namespace {

constexpr auto kStatusWords =
    std::to_array<std::string_view>({"valid", "not claimed", "not tested", "not played", "vacuous",
                                     "unknown", "blocked", "failed", "invalid"});
static_assert(kStatusWords.size() == static_cast<size_t>(Status::kInvalid) + 1);

}  // namespace

Status status_of(Word word) {
  switch (word) {
    case Word::kValid:
      return Status::kValid;
    case Word::kVacuous:
      return Status::kVacuous;
    case Word::kUnknown:
      return Status::kUnknown;
    case Word::kBlocked:
      return Status::kBlocked;
    case Word::kInvalid:
      return Status::kInvalid;
  }
  return Status::kFailed;
}

std::string_view to_string(Status status) { return kStatusWords[static_cast<size_t>(status)]; }

std::optional<Status> parse_status(std::string_view word) {
  const auto* found = std::find(kStatusWords.begin(), kStatusWords.end(), word);
  if (found == kStatusWords.end()) return std::nullopt;
  return static_cast<Status>(found - kStatusWords.begin());
}

}  // namespace assay
