// The kinds of error that planted_errors.h plants.
#pragma once

#include <cstdint>
#include <string_view>

namespace assay {

enum class PlantedKind : uint8_t {
  kStaleRead,   // an answer from before an acknowledged write
  kMissingRow,  // of a list, set or poll
  kLostWrite,   // all final reads lack it
  kInversion,   // an older answer after a newer one
  kUnwrittenValue,
  kAbortedRead,  // a write that was seen is reported as failed
  kDuplicate,    // a row, record or ID comes twice, or a change is applied twice
  kWrongCas,     // it succeeds on a value that was not there
  kDroppedEvent,
  kDifferentHash,
};

// In the order of the enumerators; also the names in files.
inline constexpr std::string_view kPlantedKindNames[] = {
    "stale read",      "missing row",   "lost write", "read inversion",
    "unwritten value", "aborted read",  "duplicate",  "wrong compare-and-set",
    "dropped event",   "different hash"};

inline std::string_view to_string(PlantedKind kind) {
  return kPlantedKindNames[static_cast<size_t>(kind)];
}

}  // namespace assay
