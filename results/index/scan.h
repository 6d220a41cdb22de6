// Finds the runs and certificates below a folder and summarizes them. Never reads a history.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "results/assessment/failure_summary.h"

namespace assay {

enum class EntryState {
  kValid,
  kInvalid,
  kBlocked,
  kUnknown,
  kVacuous,
  kFailed,
  kInterrupted,
  kUnfinished,
  kDamaged
};
std::string_view state_name(EntryState state);

// A run or a certificate.
struct IndexEntry {
  std::string folder;  // relative to the scanned folder
  std::string page;    // the file in it to link to; empty: the folder itself
  EntryState state = EntryState::kDamaged;
  std::string reason;
  std::string started;  // "2026-01-02T15:04:05Z"; empty: not known
  std::string store;
  std::string
      version;  // its certificate's label, or else the shortened hashes of the store's programs
  std::string test;  // workload and faults, or profile and shard
  std::optional<int64_t> seed;
  bool simulated = false;
  std::map<std::string, FailureStatus> statuses;  // by fingerprint, as far as they were recorded

  // Of certificates only.
  bool is_shard = false;
  bool is_labelled = false;
  bool has_gaps = false;
  std::optional<EntryState> apart_from_known;
  std::map<std::string, int64_t> covered;  // by space, in this night and those before it
  std::vector<std::string> shards;         // of a merge: their folders, which have no entries

  // Of runs only.
  bool negative_control = false;
  bool pruned = false;
  std::vector<std::string> fingerprints;
  std::map<std::string, std::string> witnesses;  // by fingerprint
  std::optional<int64_t> read_us, write_us;      // median latencies
  std::optional<int64_t> recovery_us;  // the longest gap in service while progress was due

  // Simulated and real results are never pooled.
  std::string store_label() const { return simulated ? store + " (simulated)" : store; }
};

struct ResultIndex {
  std::vector<IndexEntry> runs, certificates;  // oldest first
};

// Uses all cores and does not follow symbolic links. An input error if `root` is not a folder;
// whatever cannot be read below it becomes a damaged entry.
Result<ResultIndex> scan_results(const std::string& root);

}  // namespace assay
