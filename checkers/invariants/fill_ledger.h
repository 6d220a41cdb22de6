// What each key of the fill may hold. Memory follows the keys, and the changes that are logged.
//
// A change's window opens at its invocation. It closes when a change that was invoked after it
// returned is acknowledged, and so never if its outcome is unknown. Only the changes of a key that
// is logged may overlap.
#pragma once

#include <optional>
#include <span>
#include <unordered_map>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

using FillKey = int32_t;      // from 0
using FillVersion = int32_t;  // counts the writes of one key, from 1

inline constexpr FillVersion kAbsentVersion = 0;
inline constexpr FillVersion kForeignVersion = -1;   // no value of this key
inline constexpr FillVersion kRepeatedVersion = -2;  // two rows, each with a value of this key

class FillLedger {
 public:
  struct Window {
    Nanos begin, end;  // both included
  };
  struct Change {
    FillVersion version;
    Window request;
  };
  struct Entry {
    FillVersion version = kAbsentVersion;  // the last acknowledged
    FillVersion issued = 0;
    Nanos acknowledged = kNever;
  };
  // Together with the other keys, these two rule out every instant.
  struct Tear {
    FillKey older, newer;
    FillKey key = 0;                    // the one of them that was looked at last
    std::vector<FillVersion> expected;  // of that, at the instants that the others allow
  };

  FillKey size() const { return static_cast<FillKey>(entries_.size()); }
  void add_keys(FillKey count) { entries_.resize(entries_.size() + count); }
  const Entry& operator[](FillKey key) const { return entries_[key]; }
  int64_t written_keys() const { return written_keys_; }

  void begin_anew(FillKey key);  // as a key that is absent, and logged
  FillVersion issue(FillKey key) { return ++entries_[key].issued; }
  // A change that did not definitely fail. If its outcome is unknown, it ends at kNever.
  void add(FillKey key, FillVersion version, Window request);

  // For a read that overlaps no change of the key.
  bool is_current(FillKey key, FillVersion version) const;

  // The next three can be asked about times from this call on.
  void begin_log() { logs_all_ = true; }
  bool was_current(FillKey key, FillVersion version, Window during) const;
  std::vector<FillVersion> versions(FillKey key, Window during = {kNever, kNever}) const;
  std::span<const Change> log_of(FillKey key) const { return changes_of(log_, key); }
  // `copy` has a version of each key that was current during that time.
  std::optional<Tear> find_tear(std::span<const FillVersion> copy, Window during) const;

 private:
  using Changes = std::unordered_map<FillKey, std::vector<Change>>;

  static std::span<const Change> changes_of(const Changes& changes, FillKey key);
  std::vector<Change> all_windows(FillKey key) const;  // each in place of its request
  std::vector<Window> windows(FillKey key, FillVersion version) const;  // ascending and apart

  std::vector<Entry> entries_;
  int64_t written_keys_ = 0;
  Changes unknown_;
  Changes log_;  // in the order of their acknowledgements, after the version that they found
  bool logs_all_ = false;
};

}  // namespace assay
