#include "targets/agent/process/account.h"

#include <fcntl.h>
#include <grp.h>
#include <sched.h>
#include <sys/fsuid.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>

#include "targets/agent/files.h"
#include "targets/agent/process/child.h"
#include "targets/agent/process/mounts.h"

namespace assay::agent {
namespace {

namespace fs = std::filesystem;

// The caller has the account's supplementary groups already.
bool may_enter(const Account& account, const fs::path& directory) {
  ::setfsgid(account.groups[0]);
  ::setfsuid(account.uid);
  const Fd inside(::open((directory / ".").c_str(), O_PATH | O_CLOEXEC));
  ::setfsuid(::geteuid());
  ::setfsgid(::getegid());
  return static_cast<bool>(inside);
}

// Otherwise this namespace would keep their file systems alive through a power loss.
void drop_disks_of_other_nodes(const fs::path& folder) {
  std::error_code ignored;
  for (const auto& other : fs::directory_iterator(folder.parent_path(), ignored))
    if (other.path() != folder) ::umount2((other.path() / "data").c_str(), MNT_DETACH);
}

bool open_way_to(const Account& account, const fs::path& path, const Fd& tree) {
  fs::path above;
  for (const fs::path& step : path.parent_path()) {
    above /= step;
    if (!make_directories(above)) return false;
    if (!may_enter(account, above) && !mount_memory(above, "mode=755")) return false;
  }
  return ::access(path.c_str(), F_OK) == 0 || attach_tree(tree, path);
}

}  // namespace

// Asks id(1): a static program cannot load the host's name services.
Result<Account> find_account(const std::string& user) {
  std::string ids = user;
  if (user.find(':') == std::string::npos) {
    const auto ran = run_tool({"sh", "-c", R"(id -u -- "$0" && id -G -- "$0")", user});
    ids = ran ? ran->out : "";
  }
  std::ranges::replace(ids, ':', ' ');
  Account account{.groups = {}};
  std::istringstream numbers(ids);
  numbers >> account.uid;
  for (gid_t group = 0; numbers >> group;) account.groups.push_back(group);
  if (account.groups.empty()) return environment_error("cannot find the user " + user);
  return account;
}

bool enter_user_namespace(uid_t uid, gid_t gid) {
  const std::string users = std::to_string(uid) + " " + std::to_string(::geteuid()) + " 1";
  const std::string groups = std::to_string(gid) + " " + std::to_string(::getegid()) + " 1";
  if (::unshare(CLONE_NEWUSER) != 0) return false;
  ::prctl(PR_SET_DUMPABLE, 1);  // a program without read permission does not own /proc/self
  return put_text("/proc/self/setgroups", "deny") && put_text("/proc/self/uid_map", users) &&
         put_text("/proc/self/gid_map", groups);
}

bool is_only_user() {
  std::istringstream ranges(text_in("/proc/self/uid_map"));
  uint64_t users = 0;
  for (uint64_t inside = 0, outside = 0, count = 0; ranges >> inside >> outside >> count;)
    users += count;
  return users == 1;
}

bool switch_to(const Account& account) {
  if (account.uid == ::geteuid()) return true;
  if (is_only_user()) return enter_user_namespace(account.uid, account.groups[0]);
  return ::setgroups(account.groups.size(), account.groups.data()) == 0 &&
         ::setgid(account.groups[0]) == 0 && ::setuid(account.uid) == 0;
}

bool hand_over(const std::string& folder, const Account& account) {
  const auto give = [&](const fs::path& path) {
    return ::lchown(path.c_str(), account.uid, account.groups[0]) == 0 || errno == ENOENT;
  };
  if (!give(folder)) return false;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error)) {
    // A file with several names may also lie elsewhere.
    const bool shared =
        is_regular_file(at->symlink_status(ignored)) && at->hard_link_count(ignored) > 1;
    if (!shared && !give(at->path())) return false;
  }
  errno = error.value();
  return !error;
}

bool reveal_to(const Account& account, const std::string& folder,
               const std::vector<std::string>& files) {
  if (folder.empty() || ::geteuid() != 0 || account.uid == 0 || is_only_user()) return true;
  if (::setgroups(account.groups.size(), account.groups.data()) != 0) return false;
  std::vector<fs::path> paths(files.begin(), files.end());
  paths.emplace_back(folder);
  if (std::ranges::all_of(
          paths, [&](const fs::path& path) { return may_enter(account, path.parent_path()); }))
    return true;
  if (!enter_mount_namespace()) return true;
  drop_disks_of_other_nodes(folder);
  // Parents first, and real paths before those that lead there through a link.
  std::map<fs::path, Fd> real, named;
  for (const fs::path& path : paths) {
    std::error_code missing;
    const fs::path resolved = fs::canonical(path, missing);
    if (missing) continue;
    real[resolved] = clone_tree(resolved);
    named[path] = clone_tree(resolved);
  }
  for (const auto* trees : {&real, &named})
    for (const auto& [path, tree] : *trees)
      if (!open_way_to(account, path, tree)) return false;
  return true;
}

}  // namespace assay::agent
