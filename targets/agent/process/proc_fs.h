// What /proc says about processes. All of it is a snapshot: a process may be gone a moment later.
#pragma once

#include <sys/types.h>

#include <cstdint>
#include <set>
#include <string>
#include <vector>

namespace assay::agent {

struct ThreadState {
  pid_t pid = 0, tid = 0;
  char state = '?';       // as in proc(5): R, S, D, T stopped, t traced, Z zombie, X dead
  uint64_t switches = 0;  // how often it has left a processor: grows whenever it has run
  friend bool operator==(const ThreadState&, const ThreadState&) = default;
};

bool has_proc_fs();  // false in a chroot without /proc

std::vector<pid_t> all_processes();
bool is_alive(pid_t process);  // one of its threads has not exited
inline constexpr pid_t kNoGroup = -1;
// Its members and the processes in `also`, without zombies, and their descendants that have left
// the group, as PostgreSQL's do. It reads /proc once, however many there are.
std::vector<pid_t> family_of_group(pid_t group, const std::vector<pid_t>& also = {});
std::vector<pid_t> children_of(pid_t parent);      // zombies too
bool descends_from(pid_t thread, pid_t ancestor);
pid_t process_of_thread(pid_t thread);  // 0: it is gone
std::vector<ThreadState> threads_of(const std::vector<pid_t>& processes);
bool is_stopped(const ThreadState& thread);  // T or t, or already dead

struct ProcessUsage {
  int64_t cpu_ms = 0;
  int64_t descriptors = 0;  // without standard input; 0 if the caller may not list them
};
ProcessUsage usage_of(pid_t process);  // the time includes that of ended children
// Their anonymous and shared memory, each page once, and the mapped files of the one that has most.
// It does not depend on who else maps those files, as other nodes do.
int64_t resident_bytes_of(const std::vector<pid_t>& processes);
int64_t cpu_ms_of_groups(const std::set<pid_t>& groups);
// How long the caller's child of this name has run or waited for a core; 0 if there is none.
int64_t busy_ns_of_child(const std::string& name);

// Whether it has a file of which the path contains this in its memory: a library.
bool has_mapped(pid_t process, const std::string& file);

// Processes whose environment, as it was when they were executed, has all of these NAME=value
// entries, except the caller. Only processes that the caller may read.
// One that is just being executed, or is ending, shows none: see Extinction.
std::vector<pid_t> processes_with(const std::vector<std::string>& entries);

// SIGKILL for all that a look finds, look after look, until nobody is left: whoever was killed has
// ended, and two looks in a row found nobody, for a process may hide from one of them.
class Extinction {
 public:
  explicit Extinction(bool sends = true) : sends_(sends) {}
  bool reached(const std::vector<pid_t>& found);
  size_t killed() const { return killed_.size(); }

 private:
  bool sends_;
  int quiet_looks_ = 0;
  std::set<pid_t> killed_;
};

// Kills what carries this run's and this node's mark, and waits up to two seconds until it is
// gone. The caller and its parents are spared. Returns how many processes were killed.
int kill_marked(const std::string& run, const std::string& node);

}  // namespace assay::agent
