#include "targets/agent/process/proc_fs.h"

#include <dirent.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <set>
#include <sstream>
#include <string_view>

#include "targets/agent/files.h"
#include "targets/agent/process/send_signal.h"
#include "targets/agent/protocol.h"

namespace assay::agent {
namespace {

std::vector<pid_t> numbers_in(const std::string& folder) {
  std::vector<pid_t> numbers;
  DIR* dir = opendir(folder.c_str());
  if (dir == nullptr) return numbers;
  while (const dirent* entry = readdir(dir)) {
    const pid_t number = static_cast<pid_t>(atoi(entry->d_name));
    if (number > 0) numbers.push_back(number);
  }
  closedir(dir);
  return numbers;
}

std::string folder_of(pid_t process) { return "/proc/" + std::to_string(process); }

struct Stat {
  char state = 0;  // 0: gone
  pid_t parent = 0, group = 0;
  long user_ticks = 0, system_ticks = 0;
  long children_user_ticks = 0, children_system_ticks = 0;  // of those that it has waited for
  int threads = 0;

  // The state is the first thread's. The others may outlive it, and keep files and sockets open.
  bool alive() const { return state != 0 && ((state != 'Z' && state != 'X') || threads > 1); }
};

Stat stat_of(pid_t process) {
  const std::string text = text_in(folder_of(process) + "/stat");
  const size_t name_end = text.rfind(')');  // the name itself may hold anything
  Stat stat;
  if (name_end == std::string::npos) return stat;
  sscanf(text.c_str() + name_end + 1,
         " %c %d %d %*d %*d %*d %*u %*u %*u %*u %*u %ld %ld %ld %ld %*d %*d %d", &stat.state,
         &stat.parent, &stat.group, &stat.user_ticks, &stat.system_ticks, &stat.children_user_ticks,
         &stat.children_system_ticks, &stat.threads);
  return stat;
}

// The number behind "name:" at the start of a line of a status file.
uint64_t status_number(const std::string& text, const char* name) {
  const size_t at = text.find(std::string("\n") + name + ":");
  if (at == std::string::npos) return 0;
  return strtoull(text.c_str() + text.find(':', at) + 1, nullptr, 10);
}

std::set<std::string_view> environment_entries(const std::string& text) {
  std::set<std::string_view> entries;
  for (size_t at = 0; at < text.size();) {
    const size_t end = std::min(text.find('\0', at), text.size());
    entries.insert(std::string_view(text).substr(at, end - at));
    at = end + 1;
  }
  return entries;
}

}  // namespace

bool has_proc_fs() { return stat_of(getpid()).state != 0; }

std::vector<pid_t> all_processes() { return numbers_in("/proc"); }

bool is_alive(pid_t process) { return stat_of(process).alive(); }

std::vector<pid_t> family_of_group(pid_t group, const std::vector<pid_t>& also) {
  const std::set<pid_t> named(also.begin(), also.end());
  std::vector<pid_t> family;
  std::multimap<pid_t, pid_t> others;  // by their parents
  for (pid_t process : all_processes()) {
    const Stat stat = stat_of(process);
    if (!stat.alive()) continue;
    if (stat.group == group || named.contains(process))
      family.push_back(process);
    else
      others.emplace(stat.parent, process);
  }
  for (size_t i = 0; i < family.size(); ++i)
    for (auto [child, end] = others.equal_range(family[i]); child != end; ++child)
      family.push_back(child->second);
  return family;
}

std::vector<pid_t> children_of(pid_t parent) {
  std::vector<pid_t> children;
  for (pid_t process : all_processes()) {
    const Stat stat = stat_of(process);
    if (stat.state != 0 && stat.parent == parent) children.push_back(process);
  }
  return children;
}

bool descends_from(pid_t thread, pid_t ancestor) {
  while (thread > 1)
    if ((thread = stat_of(thread).parent) == ancestor) return true;
  return false;
}

pid_t process_of_thread(pid_t thread) {
  return static_cast<pid_t>(status_number(text_in(folder_of(thread) + "/status"), "Tgid"));
}

std::vector<ThreadState> threads_of(const std::vector<pid_t>& processes) {
  std::vector<ThreadState> threads;
  for (pid_t process : processes) {
    const std::string tasks = folder_of(process) + "/task";
    for (pid_t thread : numbers_in(tasks)) {
      const std::string text = text_in(tasks + "/" + std::to_string(thread) + "/status");
      const size_t at = text.find("\nState:\t");
      if (at == std::string::npos) continue;
      threads.push_back({process, thread, text[at + 8],
                         status_number(text, "voluntary_ctxt_switches") +
                             status_number(text, "nonvoluntary_ctxt_switches")});
    }
  }
  return threads;
}

bool is_stopped(const ThreadState& thread) {
  return std::string_view("TtZXx").find(thread.state) != std::string_view::npos;
}

ProcessUsage usage_of(pid_t process) {
  const Stat stat = stat_of(process);
  const long ticks =
      stat.user_ticks + stat.system_ticks + stat.children_user_ticks + stat.children_system_ticks;
  return {ticks * 1'000 / sysconf(_SC_CLK_TCK), std::ssize(numbers_in(folder_of(process) + "/fd"))};
}

int64_t resident_bytes_of(const std::vector<pid_t>& processes) {
  uint64_t own_kib = 0, files_kib = 0;
  for (const pid_t process : processes) {
    const std::string status = text_in(folder_of(process) + "/status");
    const std::string shares = text_in(folder_of(process) + "/smaps_rollup");  // may be refused
    const uint64_t share = status_number(shares, "Pss_Anon") + status_number(shares, "Pss_Shmem");
    own_kib +=
        share > 0 ? share : status_number(status, "RssAnon") + status_number(status, "RssShmem");
    files_kib = std::max(files_kib, status_number(status, "RssFile"));
  }
  return static_cast<int64_t>(own_kib + files_kib) * 1'024;
}

int64_t busy_ns_of_child(const std::string& name) {
  std::istringstream children(text_in("/proc/thread-self/children"));
  for (std::string child; children >> child;) {
    if (text_in("/proc/" + child + "/comm") != name + "\n") continue;
    int64_t ran = 0, waited = 0;
    std::istringstream(text_in("/proc/" + child + "/schedstat")) >> ran >> waited;
    return ran + waited;
  }
  return 0;
}

int64_t cpu_ms_of_groups(const std::set<pid_t>& groups) {
  int64_t ticks = 0;
  for (pid_t process : all_processes()) {
    const Stat stat = stat_of(process);
    if (groups.contains(stat.group)) ticks += stat.user_ticks + stat.system_ticks;
  }
  return ticks * 1'000 / sysconf(_SC_CLK_TCK);
}

bool has_mapped(pid_t process, const std::string& file) {
  return text_in(folder_of(process) + "/maps").find(file) != std::string::npos;
}

std::vector<pid_t> processes_with(const std::vector<std::string>& wanted) {
  std::vector<pid_t> found;
  for (pid_t process : all_processes()) {
    if (process == getpid()) continue;
    const std::string text = text_in(folder_of(process) + "/environ");
    const auto entries = environment_entries(text);
    if (std::all_of(wanted.begin(), wanted.end(),
                    [&](const auto& e) { return entries.contains(e); }))
      found.push_back(process);
  }
  return found;
}

bool Extinction::reached(const std::vector<pid_t>& found) {
  for (pid_t process : found) {
    if (!sends_ || send_signal(process, SIGKILL)) killed_.insert(process);
  }
  const bool quiet = found.empty() && std::none_of(killed_.begin(), killed_.end(), is_alive);
  quiet_looks_ = quiet ? quiet_looks_ + 1 : 0;
  return quiet_looks_ >= 2;
}

int kill_marked(const std::string& run, const std::string& node) {
  std::set<pid_t> spared{getpid()};
  for (pid_t up = getppid(); up > 1 && spared.insert(up).second;) up = stat_of(up).parent;
  Extinction extinction;
  for (int round = 0; round < 200; ++round) {
    auto found = processes_with(
        {std::string(kRunVariable) + "=" + run, std::string(kNodeVariable) + "=" + node});
    std::erase_if(found, [&](pid_t process) { return spared.contains(process); });
    if (extinction.reached(found)) break;
    const timespec pause{0, found.empty() ? 1'000'000 : 10'000'000};
    nanosleep(&pause, nullptr);
  }
  return static_cast<int>(extinction.killed());
}

}  // namespace assay::agent
