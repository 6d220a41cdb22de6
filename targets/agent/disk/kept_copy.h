// A node's files as a disk fault left them. Its next start changes them, and a maintainer needs
// them to repeat that start.
#pragma once

#include <cstdint>
#include <filesystem>

namespace assay::agent {

inline constexpr const char* kKeptCopyFolder = "after-disk-fault";  // beside the data folder

// Replaces `to`. It leaves nothing there if the copy fails, or has more than `bytes_max` apart from
// holes: the node is down meanwhile, and a part would reproduce nothing.
void keep_copy(const std::filesystem::path& from, const std::filesystem::path& to,
               int64_t bytes_max = int64_t{32} << 20);

// Frees the space that a stopped store has reserved in the file, and never written. Its content
// stays. Returns the bytes that it then takes.
int64_t release_reserved_space(const std::filesystem::path& file);

}  // namespace assay::agent
