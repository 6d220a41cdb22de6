#include "targets/agent/log_files.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>

namespace assay::agent {
namespace {

std::vector<std::string> names_in_log_folder(const std::filesystem::path& folder) {
  constexpr std::string_view kOwn[] = {"node.log", "agent.log", "client.log", "diagnose.log",
                                       "fetch.log"};
  std::vector<std::string> names;
  std::error_code error;
  for (std::filesystem::directory_iterator entry(folder, error), end; !error && entry != end;
       entry.increment(error))
    names.push_back(entry->path().filename());
  if (std::ranges::count(names, "agent.log") > 0)
    std::erase_if(names,
                  [&](const std::string& name) { return std::ranges::count(kOwn, name) > 0; });
  return names;
}

uint64_t inode_at(const std::string& path) {
  struct stat info {};
  return ::stat(path.c_str(), &info) == 0 ? info.st_ino : 0;
}

}  // namespace

std::vector<std::string> files_matching(const std::string& pattern) {
  if (pattern.find_first_of("*?[") == std::string::npos) return {pattern};
  std::vector<std::string> found{""};
  for (const std::filesystem::path& part : std::filesystem::path(pattern)) {
    std::vector<std::string> longer;
    for (const std::string& folder : found) {
      if (inode_at(folder / part) != 0) {
        longer.push_back(folder / part);
        continue;
      }
      for (const std::string& name : names_in_log_folder(folder))
        if (::fnmatch(part.c_str(), name.c_str(), 0) == 0)
          longer.push_back(std::filesystem::path(folder) / name);
    }
    found = std::move(longer);
  }
  return found;
}

// The name must begin alike, because another file may have reused the inode.
std::string rotated_to(const std::string& path, uint64_t inode) {
  if (inode == 0 || inode_at(path) == inode) return "";
  const std::filesystem::path folder = std::filesystem::path(path).parent_path();
  const std::string stem = std::filesystem::path(path).stem();
  for (const std::string& name : names_in_log_folder(folder))
    if (name.starts_with(stem) && inode_at(folder / name) == inode) return folder / name;
  return "";
}

std::vector<std::string> neighbors_of(const std::string& path) {
  constexpr size_t kNamesMax = 200;
  std::vector<std::string> names = names_in_log_folder(std::filesystem::path(path).parent_path());
  names.resize(std::min(names.size(), kNamesMax));
  return names;
}

}  // namespace assay::agent
