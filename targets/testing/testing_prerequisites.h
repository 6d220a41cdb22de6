// Probes for what a test needs from the machine. Each returns what is missing, or "" if nothing is.
// They call no product code, so that a regression fails its test instead of skipping it.
#pragma once

#include <fcntl.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/ptrace.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdint>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <string>
#include <vector>

// For a test body or SetUp(): ASSAY_SKIP_IF(prerequisites::missing_fuse());
#define ASSAY_SKIP_IF(probe)                                                             \
  do {                                                                                   \
    if (const std::string missing_prerequisite = (probe); !missing_prerequisite.empty()) \
      GTEST_SKIP() << missing_prerequisite;                                              \
  } while (false)

namespace assay::prerequisites {

enum class Controller : uint8_t { kFreezer, kCpu, kMemory };

namespace detail {

// The child process keeps the probe's namespaces away from the test.
inline bool succeeds_in_child(bool (*probe)()) {
  const pid_t child = ::fork();
  if (child == 0) ::_exit(probe() ? 0 : 1);
  int status = -1;
  EXPECT_TRUE(child > 0 && ::waitpid(child, &status, 0) == child) << "cannot run a probe";
  return status == 0;
}

// The root of each mounted hierarchy, and the paths at which this process's group may be.
inline std::vector<std::string> control_group_parents() {
  std::vector<std::string> parents;
  std::ifstream mounts("/proc/self/mounts");
  for (std::string source, point, type, rest;
       mounts >> source >> point >> type && std::getline(mounts, rest);) {
    if (type != "cgroup" && type != "cgroup2") continue;
    parents.push_back(point);
    std::ifstream groups("/proc/self/cgroup");
    for (std::string line; std::getline(groups, line);) {
      const std::string path = line.substr(line.find('/'));
      if (path != "/" && !path.starts_with("/..")) parents.push_back(point + path);
    }
  }
  return parents;
}

// Whether a new group has a writable control file, by its cgroup v1 or v2 name.
inline bool can_create_group_with(const char* v1_file, const char* v2_file) {
  for (const std::string& parent : control_group_parents()) {
    std::string group = parent + "/test-probe-XXXXXX";
    if (::mkdtemp(group.data()) == nullptr) continue;
    const std::filesystem::path path = group;
    const bool writable = ::access((path / v1_file).c_str(), W_OK) == 0 ||
                          ::access((path / v2_file).c_str(), W_OK) == 0;
    ::rmdir(group.c_str());
    if (writable) return true;
  }
  return false;
}

}  // namespace detail

inline std::string missing_root() { return ::geteuid() == 0 ? "" : "requires root"; }

inline std::string missing_program(const std::string& name) {
  const char* path = std::getenv("PATH");
  std::istringstream folders(std::string("/usr/sbin:/sbin:") + (path != nullptr ? path : ""));
  for (std::string folder; std::getline(folders, folder, ':');) {
    if (::access((std::filesystem::path(folder) / name).c_str(), X_OK) == 0) return "";
  }
  if (std::getenv("ASSAY_NO_SKIP") != nullptr) ADD_FAILURE() << "ASSAY_NO_SKIP: missing " << name;
  return "requires the program " + name;
}

inline std::string missing_mounts() {
  if (::geteuid() != 0) return missing_root();
  return detail::succeeds_in_child([] { return ::unshare(CLONE_NEWNS) == 0; })
             ? ""
             : "requires CAP_SYS_ADMIN";
}

inline std::string missing_sshd() {
  for (const std::string& missing :
       {missing_root(), missing_program("sshd"), missing_program("ssh-keygen")}) {
    if (!missing.empty()) return missing;
  }
  return "";
}

inline std::string missing_lab() {
  for (const std::string& missing : {missing_sshd(), missing_mounts(), missing_program("ssh"),
                                     missing_program("ip"), missing_program("nsenter")}) {
    if (!missing.empty()) return missing;
  }
  if (!detail::succeeds_in_child([] { return ::unshare(CLONE_NEWNET) == 0; }))
    return "requires network namespaces";
  // `ip -n` does the same, which fails in most chroots.
  const bool root_is_mount = detail::succeeds_in_child([] {
    return ::unshare(CLONE_NEWNS) == 0 &&
           ::mount("none", "/", nullptr, MS_REC | MS_SLAVE, nullptr) == 0;
  });
  return root_is_mount ? "" : "requires / to be a mount point";
}

inline std::string missing_fuse() {
  const int device = ::open("/dev/fuse", O_RDWR | O_CLOEXEC);
  if (device < 0) return "requires access to /dev/fuse";
  ::close(device);
  return missing_mounts();
}

inline std::string missing_loop_disk() {
  if (::access("/dev/loop-control", W_OK) != 0 || ::access("/dev/loop0", W_OK) != 0)
    return "requires access to loop devices";
  return missing_mounts();
}

inline std::string missing_control_group(Controller controller) {
  switch (controller) {
    case Controller::kFreezer:
      return detail::can_create_group_with("freezer.state", "cgroup.freeze")
                 ? ""
                 : "requires a writable freezer cgroup";
    case Controller::kCpu:
      return detail::can_create_group_with("cpu.cfs_quota_us", "cpu.max")
                 ? ""
                 : "requires a writable cpu cgroup";
    case Controller::kMemory:
      return detail::can_create_group_with("memory.limit_in_bytes", "memory.max")
                 ? ""
                 : "requires a writable memory cgroup";
  }
  std::abort();
}

// For one fault, by its --nemesis name. Other faults need no control group.
inline std::string missing_control_group_for(const std::string& fault) {
  if (fault == "freeze") return missing_control_group(Controller::kFreezer);
  if (fault == "starve") return missing_control_group(Controller::kCpu);
  if (fault == "memory-limit") return missing_control_group(Controller::kMemory);
  return "";
}

inline std::string missing_breakpoints() {
#ifdef __x86_64__
  const auto can_be_traced = [] { return ::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr) == 0; };
  return detail::succeeds_in_child(can_be_traced) ? "" : "requires ptrace";
#else
  return "requires x86-64";
#endif
}

inline std::string missing_libfaketime() {
  for (const std::filesystem::path folder :
       {"/usr/lib/x86_64-linux-gnu", "/usr/lib/aarch64-linux-gnu", "/usr/lib64", "/usr/lib",
        "/usr/local/lib"}) {
    if (std::filesystem::exists(folder / "faketime/libfaketimeMT.so.1")) return "";
  }
  return "requires libfaketime";
}

}  // namespace assay::prerequisites
