// Reads an unpacked image from outside. Its links are followed as they would be inside it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay {

// The path without links, as seen inside. What does not exist is kept as written. Absent if the
// links form a loop.
std::optional<std::string> resolve_in_root(const std::string& root, const std::string& path);

// `file`: absolute, or a program to look for in the directories of `search_path`.
bool root_has(const std::string& root, const std::string& file, const std::string& search_path);

// A `*` in the name of a directory stands for the highest version that has the file. Unchanged if
// nothing matches.
std::string newest_in_root(const std::string& root, const std::string& pattern);

struct ImageUser {
  int64_t uid = 0;
  std::vector<int64_t> groups{0};  // the primary one first
  std::string home = "/";
};
// `user`: "USER" or "USER:GROUP", by name or number; empty for root.
Result<ImageUser> find_image_user(const std::string& root, const std::string& user);

// A line for each file with its mode and its hash or link target, in a fixed order.
Result<std::string> list_root_directory(const std::string& root);

}  // namespace assay
