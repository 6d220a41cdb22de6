// The one scale for runs, guarantees and certificates.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "checkers/checker.h"

namespace assay {

// From best to worst: combining takes the maximum.
enum class Status : uint8_t {
  kValid,
  kNotClaimed,  // of a guarantee: the store does not promise it
  kNotTested,   // of a guarantee: the suite left out a workload or a fault that it requires
  kNotRun,      // of a test case
  kVacuous,
  kUnknown,
  kBlocked,
  kFailed,  // the harness did, which says nothing about the store
  kInvalid,
};

inline bool is_violation(Status status) {
  return status == Status::kInvalid || status == Status::kBlocked;
}

Status status_of(Word word);
// The words in files: "valid", "not claimed", "not played", ...
std::string_view to_string(Status status);
std::optional<Status> parse_status(std::string_view word);

}  // namespace assay
