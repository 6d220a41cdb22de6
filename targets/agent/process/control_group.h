// ControlGroup: the control group "assay-<run>-<node>" of this node's daemons, in one hierarchy: of
// version 2 where that has the controller, else of version 1. All calls block for a moment at most.
#pragma once

#include <sys/types.h>

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay::agent {

class ControllerLease;

// The folders of the memory groups in which a node's processes can be.
struct MemoryGroups {
  std::string enclosing;               // the caller's, such as a job's or a container's; or empty
  std::vector<std::string> of_faults;  // which need not exist
};
MemoryGroups find_memory_groups(const std::string& run, const std::string& node);

// The number behind a name in a file of "name number" lines; absent where there is none.
std::optional<int64_t> number_in_file(const std::string& path, const std::string& name);

class ControlGroup {
 public:
  // Makes it, or finds the one that is there. controller: "freezer", "cpu" or "memory". An error
  // says why there can be none.
  static Result<ControlGroup> open(const std::string& controller, const std::string& run,
                                   const std::string& node);
  // Those of this run and node, in every hierarchy: what is frozen goes on, so that it can die.
  static void thaw(const std::string& run, const std::string& node);
  // Removes them, once nothing runs in them (it kills nothing). Whether there was one; an error
  // where one stays.
  static Result<bool> remove(const std::string& run, const std::string& node);
  // Where version 2 is mounted; empty: nowhere.
  static std::string unified_root();

  bool is_v2() const { return v2_; }
  const std::string& folder() const { return folder_; }

  Result<void> write(const std::string& file, const std::string& text) const;
  std::string read(const std::string& file) const;  // without the last newline; empty: none
  std::optional<int64_t> number(const std::string& file, const std::string& name) const {
    return number_in_file(folder_ + "/" + file, name);
  }

  // Moves processes into it, and asks again for what was forked meanwhile until all are there.
  Result<void> take(const std::function<std::vector<pid_t>()>& processes) const;
  // Moves all that runs in it to where the caller is, and removes it, as far as it can. What has
  // been counted there goes with it: open() makes a group that begins anew.
  void dissolve() const;

 private:
  std::string folder_, home_;  // the second is the caller's own
  bool v2_ = false;
  std::shared_ptr<const ControllerLease> lease_;
};

}  // namespace assay::agent
