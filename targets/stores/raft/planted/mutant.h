// Included by every mutated source file, for the code that bugs.cmake inserts.
#pragma once

#include <algorithm>
#include <map>
#include <string>
#include <utility>

#include "targets/stores/raft/planted/catalog.h"
#include "targets/stores/raft/replica/answer.h"

namespace assay {

inline bool planted(size_t index) { return ScopedBug::is_enabled(kBugCatalog[index]); }

// By store: the revisions before and after its last snapshot install.
inline thread_local std::map<const void*, std::pair<kv::Revision, kv::Revision>> last_install;

namespace raft {

// Keeps a forwarded command with its callback: the correct store has no field for it.
struct Resendable {
  Done done;
  std::string command;
  void operator()(Answer answer) const { done(std::move(answer)); }
};

inline const std::string* command_to_resend(const Done& done) {
  const auto* resendable = done.target<Resendable>();
  return resendable == nullptr ? nullptr : &resendable->command;
}

}  // namespace raft
}  // namespace assay
