#include "targets/agent/process/image_process.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/stat.h>

#include <algorithm>
#include <array>
#include <climits>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <fstream>

#include "targets/agent/files.h"
#include "targets/agent/process/architecture.h"
#include "targets/agent/process/mounts.h"
#include "targets/agent/protocol.h"

namespace assay::agent {
namespace {

namespace fs = std::filesystem;

// What entry points need to set up files and change to the store's account.
constexpr int kKeptCapabilities[] = {
    CAP_CHOWN,  CAP_DAC_OVERRIDE, CAP_FOWNER,           CAP_FSETID,      CAP_KILL,      CAP_SETGID,
    CAP_SETUID, CAP_SETPCAP,      CAP_NET_BIND_SERVICE, CAP_AUDIT_WRITE, CAP_SYS_CHROOT};

// /proc is not mounted yet, so that no link of the image can lead out through /proc/PID/root.
struct Entered {
  Fd proc;
  bool only_user = false;
};

Result<Entered> enter_image(const ImageProcess& process) {
  const FileView& view = process.spec.view;
  const Fd mounts(::open(process.mount_namespace.c_str(), O_RDONLY | O_CLOEXEC));
  if (!process.user_namespace.empty()) {
    const Fd user(::open(process.user_namespace.c_str(), O_RDONLY | O_CLOEXEC));
    if (::setns(user.get(), CLONE_NEWUSER) != 0 || !enter_mount_namespace())
      return errno_error("cannot enter the image's user namespace");
  }
  Entered entered{clone_tree("/proc"), is_only_user()};
  const Fd folder = clone_tree(view.folder);
  std::map<std::string, Fd> files;
  for (const std::string& file : view.files)
    if (!(files[file] = clone_tree(file))) return errno_error(file);
  if (::setns(mounts.get(), CLONE_NEWNS) != 0 || !enter_mount_namespace())
    return errno_error("cannot enter the image");
  for (const auto& [file, tree] : files)
    if (!attach_tree(tree, file) || !make_read_only(file))
      return errno_error("cannot mount " + file + " in the image");
  if (!attach_tree(folder, view.folder))
    return errno_error("cannot mount " + view.folder + " in the image");
  return entered;
}

bool mount_kernel_files(const Fd& proc) {
  if (!attach_tree(proc, "/proc")) return false;
  return std::ranges::all_of(std::array{"/proc/sys", "/proc/sysrq-trigger"}, [](const char* path) {
    return ::access(path, F_OK) != 0 ||
           (attach_tree(clone_tree(path), path) && make_read_only(path));
  });
}

void drop_capabilities() {
  for (int capability = 0; ::prctl(PR_CAPBSET_READ, capability) >= 0; ++capability)
    if (std::ranges::count(kKeptCapabilities, capability) == 0)
      ::prctl(PR_CAPBSET_DROP, capability);
}

void replace_environment(std::map<std::string, std::string> variables) {
  for (const char* mark : {kRunVariable, kNodeVariable})
    if (const char* value = ::getenv(mark)) variables[mark] = value;
  ::clearenv();
  for (const auto& [name, value] : variables) ::setenv(name.c_str(), value.c_str(), 1);
}

bool sync_path(const fs::path& path) {
  const Fd file(::open(path.c_str(), O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC));
  return file ? ::fsync(file.get()) == 0 : errno == ELOOP;
}

// A volume above one of the machine's paths would hide it, and be filled with a copy of it.
Result<void> check_volume(const std::string& volume, const FileView& view) {
  std::error_code ignored;
  const std::string place = fs::weakly_canonical(volume, ignored);
  if (fs::exists(place, ignored) && !fs::is_directory(place, ignored))
    return environment_error("data: expected a directory of the image, found the file " + volume);
  std::vector<std::string> paths = view.files;
  paths.push_back(view.folder);
  const auto hidden = std::ranges::find_if(paths, [&](const std::string& path) {
    return (fs::weakly_canonical(path, ignored) / "").native().starts_with(place + "/");
  });
  if (hidden == paths.end()) return {};
  return environment_error("data: the image's " + volume + " would hide " + *hidden +
                           ": choose another --out, or another cache on hosts");
}

// As container runtimes do, a volume starts with what the image has there. It is synced, or the
// first power loss could take it away.
Result<void> fill_volume(const fs::path& named, const fs::path& source) {
  std::error_code error;
  const fs::path volume = fs::weakly_canonical(named, error);
  if (fs::exists(source, error)) return {};
  if (fs::is_directory(volume, error)) {
    fs::copy(volume, source, fs::copy_options::recursive | fs::copy_options::copy_symlinks, error);
  } else {
    fs::create_directory(source, error);
  }
  if (error) return environment_error("cannot copy " + volume.string() + ": " + error.message());
  std::vector<fs::path> copies{source};
  for (const auto& entry : fs::recursive_directory_iterator(source, error)) copies.push_back(entry);
  for (const fs::path& copy : copies) {
    const fs::path original = volume / copy.lexically_relative(source);
    if (struct stat file{}; ::lstat(original.c_str(), &file) == 0)
      std::ignore = ::lchown(copy.c_str(), file.st_uid, file.st_gid);  // not without other users
    if (!sync_path(copy)) return errno_error(copy);
  }
  if (!sync_path(source.parent_path())) return errno_error(source);
  return {};
}

// The account that an entry point is likely to change to: the owner of the data, or else the one
// that was added last.
uid_t service_user(const FileView& view) {
  constexpr uid_t kNobody = 65534;
  for (const std::string& volume : view.volumes)
    if (struct stat file{}; ::stat(volume.c_str(), &file) == 0 && file.st_uid != 0)
      return file.st_uid;
  uid_t last = 0;
  if (std::error_code ignored; !fs::is_regular_file("/etc/passwd", ignored)) return last;
  std::ifstream accounts("/etc/passwd");
  for (std::string line; std::getline(accounts, line);)
    if (uid_t uid = 0; std::sscanf(line.c_str(), "%*[^:]:%*[^:]:%9u", &uid) == 1 && uid != kNobody)
      last = uid;
  return last;
}

bool take_host_name(const std::string& name) {
  return name.empty() ||
         (::unshare(CLONE_NEWUTS) == 0 &&
          ::sethostname(name.data(), std::min<size_t>(name.size(), HOST_NAME_MAX)) == 0);
}

}  // namespace

Result<void> prepare_volumes(const ImageProcess& process) {
  const auto entered = enter_image(process);
  if (!entered) return entered.error();
  const FileView& view = process.spec.view;
  for (const std::string& volume : view.volumes) {
    if (auto usable = check_volume(volume, view); !usable) return usable;
    if (auto filled = fill_volume(volume, volume_source(view, volume)); !filled) return filled;
  }
  if (entered->only_user) return {};
  if (process.account.uid == 0) {
    // Only a guess, and root keeps its access whoever owns the folder.
    std::ignore = ::chown(view.folder.c_str(), service_user(view), static_cast<gid_t>(-1));
    return {};
  }
  if (hand_over(view.folder, process.account)) return {};
  return errno_error("cannot give " + view.folder + " to the image's user");
}

Result<void> execute_in_image(const ImageProcess& process) {
  const pid_t parent = ::getppid();
  const ChildSpec& spec = process.spec;
  const auto entered = enter_image(process);
  if (!entered) return entered.error();
  std::map<std::string, Fd> volumes;  // parents first
  for (const std::string& volume : spec.view.volumes)
    volumes[volume] = clone_tree(volume_source(spec.view, volume));
  for (const auto& [volume, tree] : volumes)
    if (!attach_tree(tree, volume)) return errno_error("cannot mount " + volume + " in the image");
  if (!make_directories(spec.cwd) || ::chdir(spec.cwd.c_str()) != 0) return errno_error(spec.cwd);
  if (!mount_kernel_files(entered->proc)) return errno_error("cannot mount /proc in the image");
  // So that any account may open /dev/stdout and /dev/stderr.
  for (const int output : {STDOUT_FILENO, STDERR_FILENO})
    if (struct stat file{};
        ::fstat(output, &file) == 0 && (S_ISFIFO(file.st_mode) || file.st_nlink == 0))
      ::fchmod(output, 0666);
  if (!take_host_name(spec.view.host_name)) return errno_error("cannot set the host name");
  drop_capabilities();
  if (!switch_to(process.account)) return errno_error("cannot change to the user " + spec.user);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) return environment_error("the agent has exited");
  replace_environment(spec.env);
  if (!spec.view.host_name.empty()) ::setenv("HOSTNAME", spec.view.host_name.c_str(), 0);
  ::execvp(spec.argv.at(0).c_str(), c_strings(spec.argv).data());
  const std::string failure = "cannot run " + spec.argv[0] + " in the image";
  const Error error = errno_error(failure);
  const std::string mismatch = architecture_mismatch(spec.argv[0]);
  return mismatch.empty() ? error : environment_error(failure + ": " + mismatch);
}

}  // namespace assay::agent
