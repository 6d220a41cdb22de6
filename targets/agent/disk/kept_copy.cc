#include "targets/agent/disk/kept_copy.h"

#include <fcntl.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <unistd.h>

#include <cerrno>

#include "targets/agent/fd.h"
#include "targets/agent/files.h"

namespace assay::agent {
namespace kept_copy {
namespace {

namespace fs = std::filesystem;

// Many stores preallocate their logs, so only the data is copied.
bool copy_data(const fs::directory_entry& from, const fs::path& to, int64_t& budget) {
  const auto mode = static_cast<mode_t>(from.status().permissions() & fs::perms::all);
  const Fd in(::open(from.path().c_str(), O_RDONLY | O_CLOEXEC | O_NOFOLLOW));
  const Fd out(::open(to.c_str(), O_WRONLY | O_CLOEXEC | O_CREAT | O_EXCL, mode));
  if (!in || !out) return false;
  for (off_t at = 0; (at = ::lseek(in.get(), at, SEEK_DATA)) >= 0;) {
    const off_t size = ::lseek(in.get(), at, SEEK_HOLE) - at;
    budget -= size;
    if (budget < 0 || ::lseek(out.get(), at, SEEK_SET) != at ||
        ::sendfile(out.get(), in.get(), &at, size) != size)
      return false;
  }
  return ::ftruncate(out.get(), ::lseek(in.get(), 0, SEEK_END)) == 0;
}

bool copy_tree(const fs::path& from, const fs::path& to, int64_t& budget) {
  std::error_code error;
  if (!fs::create_directory(to, from, error)) return false;
  for (fs::directory_iterator at(from, error), end; !error && at != end; at.increment(error)) {
    const fs::path copy = to / at->path().filename();
    const fs::file_type type = at->symlink_status(error).type();
    if (type == fs::file_type::symlink) fs::copy_symlink(*at, copy, error);
    if (error || (type == fs::file_type::directory && !copy_tree(*at, copy, budget)) ||
        (type == fs::file_type::regular && !copy_data(*at, copy, budget)))
      return false;
  }
  return !error;
}

}  // namespace
}  // namespace kept_copy

void keep_copy(const std::filesystem::path& from, const std::filesystem::path& to,
               int64_t bytes_max) {
  (void)remove_tree(to);
  if (!kept_copy::copy_tree(from, to, bytes_max)) (void)remove_tree(to);
}

int64_t release_reserved_space(const std::filesystem::path& file) {
  const Fd fd(::open(file.c_str(), O_WRONLY | O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK));
  struct stat info {};
  if (::lstat(file.c_str(), &info) != 0) return 0;
  // Zeros that were only read count as data while they are cached.
  ::posix_fadvise(fd.get(), 0, 0, POSIX_FADV_DONTNEED);
  for (off_t hole = 0, data = 0; fd && (hole = ::lseek(fd.get(), data, SEEK_HOLE)) >= 0;) {
    data = ::lseek(fd.get(), hole, SEEK_DATA);
    if (data < 0 && errno != ENXIO) break;
    if (data < 0) data = info.st_size;
    ::fallocate(fd.get(), FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, hole, data - hole);
  }
  constexpr int64_t kBlock = 512;
  return ::lstat(file.c_str(), &info) == 0 ? info.st_blocks * kBlock : 0;
}

}  // namespace assay::agent
