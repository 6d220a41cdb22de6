#include "targets/agent/disk/failed_calls.h"

namespace assay::agent {

void FailedCalls::arm(CrashPlan plan, Nanos now) {
  heal();
  trap_.arm(std::move(plan), now);
}

void FailedCalls::heal() {
  trap_.disarm();
  reached_.clear();
  failing_.clear();
}

CallFate FailedCalls::enter(FileCall call, std::string_view path, size_t bytes, Nanos now) {
  // Votes, commit marks and headers are records of their own kind, often in the file of the
  // entries.
  constexpr size_t kSmallRecord = 32;
  const std::string file = path.empty() ? "(unlinked)" : mask_path(path);
  const std::string name = std::string(name_of(call)) + " " + file;
  if (name == failing_) return CallFate::kKeepsFailing;
  if (passed_.size() >= 2 * kNamedCallsMax && !previous_.contains(file)) return CallFate::kPasses;
  // A file that was renamed is a new one to the next call.
  FileCall& previous = previous_.try_emplace(file, FileCall::kCreate).first->second;
  const std::string kind = (call == FileCall::kWrite && bytes <= kSmallRecord ? "small " : "") +
                           name + " following " + name_of(previous);
  previous = call == FileCall::kRename ? FileCall::kCreate : call;
  CallFate fate = CallFate::kPasses;
  for (const CallFate way : {CallFate::kKeepsFailing, CallFate::kFailsOnce}) {
    const std::string point = (way == CallFate::kFailsOnce ? "once " : "lasting ") + kind;
    ++passed_[point];
    if (!trap_.is_due(point, now)) continue;
    trap_.disarm();
    reached_ = point;
    fate = way;
  }
  if (fate == CallFate::kKeepsFailing) failing_ = name;
  return fate;
}

}  // namespace assay::agent
