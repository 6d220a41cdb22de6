#include "targets/agent/leftovers.h"

#include <dirent.h>
#include <fcntl.h>
#include <limits.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <map>
#include <sstream>

#include "targets/agent/process/child.h"
#include "targets/agent/files.h"
#include "targets/agent/process/send_signal.h"
#include "targets/agent/protocol.h"

namespace assay::agent {
namespace {

constexpr const char* kNote = "/.used-by";  // the host's line, the run's, the node's, the slot's
constexpr int kLooks = 400;                 // 10 ms each

std::string this_host() {
  std::string boot = text_in("/proc/sys/kernel/random/boot_id");
  if (boot.ends_with("\n")) boot.pop_back();
  char network[PATH_MAX];
  const ssize_t size = readlink("/proc/self/ns/net", network, sizeof network);
  return boot + " " + std::string(network, static_cast<size_t>(std::max<ssize_t>(size, 0)));
}

// It heals what it finds of its label, has nothing to read, and ends.
Result<pid_t> start_tidying(const UsedFolder& used) {
  return spawn({.argv = {"/proc/self/exe", "--data", used.path},
                .env = {{kRunVariable, used.run}, {kNodeVariable, used.node}}});
}

}  // namespace

std::vector<UsedFolder> used_folders_in(const std::string& folder) {
  std::vector<UsedFolder> found;
  DIR* dir = opendir(folder.c_str());
  if (dir == nullptr) return found;
  while (const dirent* entry = readdir(dir)) {
    UsedFolder used{.path = folder + "/" + entry->d_name};
    std::istringstream note(text_in(used.path + kNote));
    if (std::getline(note, used.host) && std::getline(note, used.run) &&
        std::getline(note, used.node)) {
      note >> used.slot.number;
      found.push_back(std::move(used));
    }
  }
  closedir(dir);
  return found;
}

void tidy_up_behind_others(const std::string& folder, const std::string& run,
                           const std::string& node, HostSlot slot) {
  const std::string host = this_host();
  std::map<pid_t, std::string> tidying;
  for (const UsedFolder& used : used_folders_in(folder + "/..")) {
    if (used.host != host || !slot.succeeds(used.slot) || (used.run == run && used.node == node)) continue;
    if (const auto agent = start_tidying(used)) tidying[*agent] = used.path;
  }
  for (int looks = 0; !tidying.empty(); ++looks) {
    std::erase_if(tidying, [&](const auto& one) {
      int status = 0;
      if (looks == kLooks) send_signal(one.first, SIGKILL);
      if (waitpid(one.first, &status, WNOHANG) == 0) return false;
      if (WIFEXITED(status)) (void)remove_folder(one.second, one.second);  // else: the next run
      return true;
    });
    usleep(10'000);
  }
  note_use(folder, run, node, slot);
}

void note_use(const std::string& folder, const std::string& run, const std::string& node, HostSlot slot) {
  const int note = open((folder + kNote).c_str(), O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0644);
  const std::string text = this_host() + "\n" + run + "\n" + node + "\n" + std::to_string(slot.number) + "\n";
  if (note >= 0 && write(note, text.data(), text.size()) < 0) unlink((folder + kNote).c_str());
  if (note >= 0) close(note);
}

}  // namespace assay::agent
