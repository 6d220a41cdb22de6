#include "targets/agent/process/controller_lease.h"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <iterator>
#include <set>
#include <sstream>

#include "targets/agent/files.h"
#include "targets/agent/process/control_group.h"

namespace assay::agent {
namespace {

constexpr const char* kLeasedControllers[] = {"cpu", "memory"};
constexpr const char* kEnabled = "/cgroup.subtree_control";
constexpr const char* kEvicted = "/assay-evicted";       // holds the root group's processes
constexpr const char* kWasDisabled = "/assay-enabled-";  // an empty group for each controller
constexpr int kLeaseAttempts = 400;
constexpr useconds_t kLeasePauseUs = 5'000;

std::set<std::string> words_of_file(const std::string& path) {
  std::istringstream text(text_in(path));
  return {std::istream_iterator<std::string>(text), {}};
}

std::string record_of(const std::string& root, const std::string& controller) {
  return root + kWasDisabled + controller;
}

template <typename Condition>
bool soon(const Condition& condition) {
  for (int attempt = 0; attempt < kLeaseAttempts; ++attempt) {
    if (condition()) return true;
    ::usleep(kLeasePauseUs);
  }
  return condition();
}

Fd locked(const std::string& path, int kind) {
  Fd file(::open(path.c_str(), O_RDONLY | O_CLOEXEC));
  return file && ::flock(file.get(), kind | LOCK_NB) == 0 ? std::move(file) : Fd();
}

// Held while the root group is changed.
Fd change_lock(const std::string& root) {
  Fd lock;
  soon([&] { return static_cast<bool>(lock = locked(root + kEnabled, LOCK_EX)); });
  return lock;
}

// Whether there was nothing to move.
bool move_processes(const std::string& from, const std::string& to) {
  const auto processes = words_of_file(from + "/cgroup.procs");
  for (const std::string& process : processes) put_text(to + "/cgroup.procs", process);
  return processes.empty();
}

std::string enable_controllers(const std::string& root) {
  const auto available = words_of_file(root + "/cgroup.controllers");
  const auto enabled = words_of_file(root + kEnabled);
  std::string change;
  for (const std::string controller : kLeasedControllers) {
    if (!available.contains(controller) || enabled.contains(controller)) continue;
    ::mkdir(record_of(root, controller).c_str(), 0755);
    change += "+" + controller + " ";
  }
  if (change.empty()) return "";
  // Only the machine's own root group has no type, and it may keep its processes.
  if (::access((root + "/cgroup.type").c_str(), F_OK) == 0) {
    if (words_of_file(root + "/cgroup.procs").contains("0"))
      return root + " holds processes of another PID namespace, which cannot be moved";
    ::mkdir((root + kEvicted).c_str(), 0755);
    if (!soon([&] { return move_processes(root, root + kEvicted); }))
      return errno_error("cannot move the processes of " + root + " into a child group").message;
  }
  return put_text(root + kEnabled, change) ? ""
                                           : errno_error("cannot write " + root + kEnabled).message;
}

}  // namespace

bool ControllerLease::is_possible() {
  const std::string root = ControlGroup::unified_root();
  const auto available = words_of_file(root + "/cgroup.controllers");
  return !root.empty() && ::access((root + kEnabled).c_str(), W_OK) == 0 &&
         (available.contains(kLeasedControllers[0]) || available.contains(kLeasedControllers[1]));
}

ControllerLease::ControllerLease() {
  if (!is_possible()) return;
  const std::string root = ControlGroup::unified_root();
  const Fd changing = change_lock(root);
  if (changing) shared_lock_ = locked(root, LOCK_SH);
  problem_ = shared_lock_ ? enable_controllers(root) : "another process has locked " + root;
}

ControllerLease::~ControllerLease() {
  if (!shared_lock_) return;
  ::flock(shared_lock_.get(), LOCK_UN);
  restore_if_unused();
}

void ControllerLease::restore_if_unused() {
  if (!is_possible()) return;
  const std::string root = ControlGroup::unified_root();
  const Fd changing = change_lock(root);
  if (!changing || !locked(root, LOCK_EX)) return;
  for (const std::string controller : kLeasedControllers) {
    const std::string record = record_of(root, controller);
    if (::access(record.c_str(), F_OK) != 0) continue;
    put_text(root + kEnabled, "-" + controller);  // refused if a child has come to depend on it
    ::rmdir(record.c_str());
  }
  const std::string evicted = root + kEvicted;
  if (words_of_file(evicted + "/cgroup.procs").contains("0")) return;
  soon([&] {
    move_processes(evicted, root);
    return ::rmdir(evicted.c_str()) == 0 || errno == ENOENT;
  });
}

}  // namespace assay::agent
