// Files and folders as requests see them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "checkers/base/error.h"

namespace assay::agent {

Error errno_error(const std::string& what);  // "what: No such file or directory"

struct FileChunk {
  std::string data;
  int64_t size = 0;  // of the whole file
  bool eof = false;  // nothing follows this chunk, as of now
};
Result<FileChunk> read_chunk(const std::string& path, int64_t offset, size_t max_bytes);

struct ListEntry {
  std::string path;  // relative to the folder that was asked for
  std::string type;  // "file", "folder", "other"
  int64_t bytes = 0;
  int64_t used = 0;  // those of them that are no hole
};
struct Listing {
  std::vector<ListEntry> entries;  // in no order; links are not followed
  bool cut = false;                // there are more
};
Result<Listing> list_folder(const std::string& path, size_t max_entries);

// Of small files, as the kernel's: "" where it cannot be read; false, with errno, where the file is
// not there or does not take the text whole.
std::string text_in(const std::string& path);
bool put_text(const std::string& path, const std::string& text);

// In a command that an agent runs, that agent. It removes files in a process of its own, because a
// faulty disk may take as long as it likes.
inline constexpr const char* kOwnProgram = "/proc/self/exe";

// Whether both folders lie on one mount. A bind mount is another, also on the same device.
bool share_mount(const std::string& one, const std::string& other);

// The only recursive removal. It follows no link, and leaves each mount with the folders above it.
Result<void> remove_tree(const std::string& path);
// Removes what a node's data folder holds. An error if it is a link, or somebody else's mount.
Result<void> empty_data_folder(const std::string& path);

// Makes or removes (with everything in it) a folder that lies in `root`, or `root` itself.
// Anything outside is refused, through links too.
Result<void> make_folder(const std::string& root, const std::string& path);
Result<void> remove_folder(const std::string& root, const std::string& path);

// Writes a file of that many bytes in the folder, syncs it, and removes it: the nanoseconds that
// write and sync took.
Result<int64_t> time_fsync(const std::string& folder, size_t bytes);

}  // namespace assay::agent
