// Whole reads and writes of a blocking file descriptor. False, with errno, on an error.
#pragma once

#include <unistd.h>

#include <cerrno>
#include <string>
#include <string_view>

namespace assay {

inline bool write_all(int fd, std::string_view bytes) {
  while (!bytes.empty()) {
    const ssize_t written = ::write(fd, bytes.data(), bytes.size());
    if (written < 0 && errno != EINTR) return false;
    if (written > 0) bytes.remove_prefix(written);
  }
  return true;
}

// Appends to `bytes`.
inline bool read_all(int fd, std::string& bytes) {
  char block[64 << 10];
  for (ssize_t count = 0; (count = ::read(fd, block, sizeof block)) != 0;) {
    if (count < 0 && errno != EINTR) return false;
    if (count > 0) bytes.append(block, count);
  }
  return true;
}

}  // namespace assay
