// Locates violations in time, on keys and on nodes (Verdict::anomalies).
#pragma once

#include <cstddef>
#include <span>
#include <string_view>

#include "checkers/checker.h"

namespace assay {

// Values of Anomaly::variant that several checkers share.
namespace anomaly_variant {
inline constexpr std::string_view kRead = "read";  // the writes alone are consistent
inline constexpr std::string_view kWrite = "write";
inline constexpr std::string_view kCas = "cas";
inline constexpr std::string_view kLostWrite = "lost-write";
inline constexpr std::string_view kStaleCopy = "stale-copy";  // another answer has the write
inline constexpr std::string_view kUnwrittenValue = "unwritten-value";
inline constexpr std::string_view kUpdate = "update";  // of a read-modify-write loop
// Of a store that converges: a state survived a write that had seen it.
inline constexpr std::string_view kOutlived = "outlived", kUndoneDeletion = "undone-deletion";
// A watch skipped an event, and delivered a later one.
inline constexpr std::string_view kGap = "gap";
inline constexpr std::string_view kUnguarded = "unguarded";
// A crash's variant is this and the line that the node logged, or else "code N" or "signal N".
inline constexpr std::string_view kLoggedPrefix = "log: ";
}  // namespace anomaly_variant

// The anomaly that these operations show together. It has no location if there are none.
Anomaly anomaly_of(const History& history, std::span<const size_t> operations,
                   std::string_view variant = {});

// Records a violation that gets no child verdict of its own. To bound the verdict's size, all past
// the first few hundred are kept as one anomaly per variant, without a location.
void add_unlisted_anomaly(Anomaly anomaly, Verdict& verdict);

// Gives each violation in the tree that has only a witness the anomaly of that witness.
void locate_anomalies(const History& history, Verdict& verdict);

}  // namespace assay
