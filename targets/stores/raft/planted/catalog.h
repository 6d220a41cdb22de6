// The planted bugs of bugs.cmake, and the switch that enables one. Only programs that are built
// with the mutated store can link this (docs/internals/simulator.md).
#pragma once

#include <algorithm>
#include <span>
#include <string_view>

namespace assay {

// The most demanding kind of fault that is needed to expose a bug.
enum class BugClass : char {
  kNoFault = 'N',
  kPartitionOrKill = 'P',
  kPauseOrClock = 'C',
  kMessageTiming = 'R',
  kInterleaving = 'I',
  kPowerLoss = 'F',
  kDiskError = 'D',
};

struct BugInfo {
  std::string_view name;
  BugClass needs;
  int row;                   // the kind of bug reported elsewhere; 0: specific to this store
  bool simulated;            // false if the simulator cannot trigger it
  std::string_view summary;  // has no double quotes or backslashes
};

extern const std::span<const BugInfo> kBugCatalog;

// Null if no bug has this name.
inline const BugInfo* find_bug(std::string_view name) {
  const auto found = std::ranges::find(kBugCatalog, name, &BugInfo::name);
  return found == kBugCatalog.end() ? nullptr : &*found;
}

// Enables a bug, or none for null, in the whole process, besides those of enclosing scopes. Create
// it before any thread of the store.
class ScopedBug {
 public:
  explicit ScopedBug(const BugInfo* bug) : bug_(bug), outer_(innermost_) { innermost_ = this; }
  ~ScopedBug() { innermost_ = outer_; }
  ScopedBug(const ScopedBug&) = delete;
  ScopedBug& operator=(const ScopedBug&) = delete;

  static bool is_enabled(const BugInfo& bug) {
    for (const ScopedBug* scope = innermost_; scope != nullptr; scope = scope->outer_)
      if (scope->bug_ == &bug) return true;
    return false;
  }

 private:
  static inline const ScopedBug* innermost_ = nullptr;
  const BugInfo* bug_;
  const ScopedBug* outer_;
};

}  // namespace assay
