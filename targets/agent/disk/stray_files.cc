#include "targets/agent/disk/stray_files.h"

#include <fnmatch.h>

#include <algorithm>
#include <sstream>

#include "targets/agent/disk/kept_copy.h"
#include "targets/agent/files.h"

namespace assay::agent {
namespace {

namespace fs = std::filesystem;

// Files of Assay itself, the kernel, libfaketime and the JVM, and process ids.
constexpr const char* kNeverData[] = {
    "node.log",       "agent.log",      "client.log", "*.clock*",
    ".unsynced-*",    "/proc",          "/sys",       "/dev/shm/*faketime*",
    "/dev/shm/sem.*", "*/hsperfdata_*", "*.pid",      "sdk-output.jsonl",
    "commands.log",   "diagnose.log",   "fetch.log",  ".daemon-*",
    kKeptCopyFolder};

std::vector<fs::path> files_written_by(pid_t process) {
  const fs::path proc = fs::path("/proc") / std::to_string(process);
  std::vector<fs::path> files;
  std::error_code error, ignored;
  for (fs::directory_iterator fd(proc / "fd", error), end; !error && fd != end;
       fd.increment(error)) {
    // The link's permissions show the descriptor's access mode.
    if ((fd->symlink_status(ignored).permissions() & fs::perms::owner_write) != fs::perms::none)
      files.push_back(fs::read_symlink(fd->path(), ignored));
  }
  std::istringstream maps(text_in(proc / "maps"));
  for (std::string line; std::getline(maps, line);) {
    const size_t path = line.find('/');
    if (path != std::string::npos && line.find(" rw-s ") < path)
      files.emplace_back(line.substr(path));
  }
  return files;
}

}  // namespace

StrayFiles::StrayFiles(const std::string& data_folder, const std::string& scratch)
    : exempt_(std::begin(kNeverData), std::end(kNeverData)) {
  std::error_code ignored;
  node_folder_ = fs::canonical(fs::path(data_folder).parent_path(), ignored);
  exempt_.push_back(fs::path(data_folder).filename());
  std::istringstream lines(scratch);
  for (std::string line; std::getline(lines, line);) {
    while (line.ends_with('/')) line.pop_back();
    if (!line.empty()) exempt_.push_back(line);
  }
  initial_ = scan();
}

std::set<std::string> StrayFiles::find(const std::vector<pid_t>& processes) const {
  std::set<std::string> found;
  for (const auto& [path, written] : scan()) {
    const auto before = initial_.find(path);
    if (before == initial_.end() || before->second != written) found.insert(path);
  }
  for (const pid_t process : processes)
    for (const fs::path& path : files_written_by(process))
      if (holds_data(path, "/proc/" + std::to_string(process) + "/root")) found.insert(path);
  return found;
}

std::string StrayFiles::label(const std::string& path) const {
  const std::string inside = node_folder_.string() + "/";
  return path.starts_with(inside) ? "{folder}/" + path.substr(inside.size()) : path;
}

bool StrayFiles::is_exempt(const fs::path& path) const {
  const std::string inside = node_folder_.string() + "/";
  const char* name = path.c_str() + (path.native().starts_with(inside) ? inside.size() : 0);
  return std::any_of(exempt_.begin(), exempt_.end(), [name](const std::string& pattern) {
    return fnmatch(pattern.c_str(), name, FNM_LEADING_DIR) == 0;
  });
}

bool StrayFiles::holds_data(const fs::path& path, const std::string& root) const {
  if (!path.is_absolute() || is_exempt(path)) return false;
  std::error_code not_a_file;
  return fs::file_size(root + path.native(), not_a_file) > 0 && !not_a_file;
}

StrayFiles::WriteTimes StrayFiles::scan() const {
  WriteTimes files;
  std::error_code error, ignored;
  for (fs::recursive_directory_iterator at(node_folder_, error), end; !error && at != end;
       at.increment(error)) {
    if (is_exempt(at->path()))
      at.disable_recursion_pending();
    else if (!at->is_symlink(ignored) && holds_data(at->path()))
      files[at->path()] = at->last_write_time(ignored);
  }
  return files;
}

}  // namespace assay::agent
