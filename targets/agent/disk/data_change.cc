#include "targets/agent/disk/data_change.h"

#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <sstream>
#include <vector>

namespace assay::agent {
namespace {

// Relative to the data folder. A pattern such as "*.log" is meant for files beside that folder, and
// must not hide a write-ahead log in it.
std::vector<std::string> patterns_inside(const std::string& data_folder,
                                         const std::string& scratch) {
  std::vector<std::string> patterns{"*.pid"};
  const std::string name = std::filesystem::path(data_folder).filename();
  std::istringstream lines(scratch);
  for (std::string line; std::getline(lines, line);) {
    while (line.ends_with('/')) line.pop_back();
    for (const std::string& prefix : {data_folder + "/", name + "/"})
      if (line.starts_with(prefix)) patterns.push_back(line.substr(prefix.size()));
  }
  return patterns;
}

}  // namespace

int64_t last_data_change(const std::string& files, const std::string& data_folder,
                         const std::string& scratch) {
  const std::vector<std::string> ignored = patterns_inside(data_folder, scratch);
  int64_t latest = 0;
  std::error_code error;
  for (std::filesystem::recursive_directory_iterator at(files, error), end; !error && at != end;
       at.increment(error)) {
    const std::string name = at->path().lexically_relative(files);
    const auto matches = [&](const std::string& pattern) {
      return fnmatch(pattern.c_str(), name.c_str(), FNM_LEADING_DIR) == 0;
    };
    struct stat file {};
    if (::lstat(at->path().c_str(), &file) == 0 && S_ISREG(file.st_mode) &&
        std::ranges::none_of(ignored, matches))
      latest =
          std::max<int64_t>(latest, file.st_ctim.tv_sec * 1'000'000'000 + file.st_ctim.tv_nsec);
  }
  return latest;
}

}  // namespace assay::agent
