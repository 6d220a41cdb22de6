#include "targets/agent/process/image_root.h"

#include <arpa/inet.h>
#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/utsname.h>

#include <fstream>

#include "targets/agent/files.h"
#include "targets/agent/process/account.h"
#include "targets/agent/process/mounts.h"

namespace assay::agent {
namespace {

// The next three work in a scratch file system, which is the working directory.
bool mount_overlay(const Fd& image) {
  const std::string layers = "lowerdir=" + proc_path(image.get()) + ",upperdir=upper,workdir=work";
  const auto mount_with = [](const std::string& options) {
    return ::mount("overlay", "root", "overlay", MS_NOSUID | MS_NODEV, options.c_str()) == 0;
  };
  return (is_only_user() && mount_with(layers + ",userxattr")) || mount_with(layers);
}

bool mount_devices() {
  if (!mount_memory("dev", "mode=755") || ::mkdir("dev/shm", 01777) != 0) return false;
  for (const std::string name : {"null", "zero", "full", "random", "urandom", "tty"})
    if (const Fd device = clone_tree("/dev/" + name); device && !attach_tree(device, "dev/" + name))
      return false;
  return ::symlink("/proc/self/fd", "dev/fd") == 0 && ::symlink("fd/0", "dev/stdin") == 0 &&
         ::symlink("fd/1", "dev/stdout") == 0 && ::symlink("fd/2", "dev/stderr") == 0;
}

// The old root must go: a link in the image then has nowhere else to lead.
bool pivot_to_overlay() {
  return ::chdir("root") == 0 && ::syscall(SYS_pivot_root, ".", ".") == 0 &&
         ::umount2(".", MNT_DETACH) == 0 && ::chdir("/") == 0;
}

bool is_ip_address(const std::string& text) {
  in6_addr parsed{};
  return ::inet_pton(AF_INET, text.c_str(), &parsed) == 1 ||
         ::inet_pton(AF_INET6, text.c_str(), &parsed) == 1;
}

// Runtimes provide them, so images have empty ones or none.
void write_host_names(const FileView& view) {
  utsname machine{};
  ::uname(&machine);
  const std::string own = view.host_name.empty() ? machine.nodename : view.host_name;
  std::map<std::string, std::string> addresses = view.addresses;
  std::erase_if(addresses, [](const auto& host) { return !is_ip_address(host.second); });
  addresses.emplace(own, "127.0.0.1");
  std::string hosts = "127.0.0.1 localhost\n::1 localhost";
  for (const auto& [name, address] : addresses)
    hosts.append("\n").append(address).append(" ").append(name);
  make_directories("/etc");
  for (const auto& [path, text] : {std::pair("/etc/hosts", hosts), {"/etc/hostname", own}}) {
    ::unlink(path);
    std::ofstream(path) << text << "\n";
    ::chmod(path, 0644);
  }
}

}  // namespace

Result<void> build_image_root(const FileView& view) {
  if ((::geteuid() != 0 && !enter_user_namespace(0, 0)) || !enter_mount_namespace())
    return errno_error("it needs root with CAP_SYS_ADMIN, or user namespaces");
  ::umask(0);
  const Fd image(::open(view.image.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC));
  if (!image) return errno_error(view.image);
  if (!mount_memory(view.folder, "mode=755") || ::chdir(view.folder.c_str()) != 0)
    return errno_error("cannot mount a tmpfs");
  for (const char* name : {"upper", "work", "root", "dev", "sys"}) ::mkdir(name, 0755);
  if (!mount_overlay(image))
    return errno_error("cannot mount an overlay, which needs root or Linux 5.11");
  if (!mount_devices()) return errno_error("cannot create /dev");
  // Refused to a user namespace that does not own its network; /sys then stays empty.
  ::mount("sysfs", "sys", "sysfs", MS_RDONLY | MS_NOSUID | MS_NODEV | MS_NOEXEC, nullptr);
  const Fd devices = clone_tree("dev"), system = clone_tree("sys");
  if (!pivot_to_overlay()) return errno_error("cannot change the root directory");
  write_host_names(view);
  ::mkdir("/tmp", 01777);
  if (!attach_tree(devices, "/dev") || !attach_tree(system, "/sys"))
    return errno_error("cannot mount /dev and /sys");
  return {};
}

}  // namespace assay::agent
