// FailedCalls: names the kinds of write, sync and rename that a store makes, and fails one of them,
// once or until the heal. A point is one of those two ways and a kind, such as
//
//   once sync wal/#.log following write
//
// where the last word is the previous call on that file. Pure: the time is a parameter.
#pragma once

#include "targets/agent/disk/crash_points.h"

namespace assay::agent {

enum class CallFate : uint8_t { kPasses, kFailsOnce, kKeepsFailing };

class FailedCalls {
 public:
  void arm(CrashPlan plan, Nanos now);
  void heal();
  // `bytes` is the size of a write.
  CallFate enter(FileCall call, std::string_view path, size_t bytes, Nanos now);

  const std::string& reached() const { return reached_; }  // since it was armed; empty once healed
  const std::map<std::string, int64_t>& passed() const { return passed_; }

 private:
  PointTrap trap_;
  std::map<std::string, FileCall> previous_;  // by file
  std::map<std::string, int64_t> passed_;
  std::string reached_;
  std::string failing_;  // the call and its file
};

}  // namespace assay::agent
