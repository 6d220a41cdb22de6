// For differential_test.cc: random system calls, and a program that makes them in a folder.
//
// Offsets and sizes count cells of half a sector. Each write fills its cells with its own letter,
// so a file is described by a short text, with '.' for zeros.
#pragma once

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/uio.h>

#include <cstring>
#include <sstream>

#include "targets/agent/disk/backing_file.h"
#include "targets/agent/disk/unsynced_file.h"

namespace assay::agent::differential {

inline constexpr off_t kCell = kDiskSector / 2, kPageCells = kDiskBlock / kCell;
// An ext4 inode holds four extents, so no metadata of a file lies among the blocks that fail.
inline constexpr off_t kFileCells = 4 * kPageCells;
inline constexpr int kDescriptors = 4;

enum class Verb : uint8_t {
  kOpen,
  kDup,
  kClose,
  kWrite,
  kMappedWrite,
  kRead,
  kTruncate,
  kAllocate,
  kPunch,
  kFsync,
  kFdatasync,
  kMsync,
  kSyncfs,
  kWriteBack,
  kEvict,
  kRename,
  kLink,
  kUnlink,
  kMkdir,
  kRmdir
};

struct VerbInfo {
  const char* name;
  int weight;
};
inline constexpr VerbInfo kVerbs[] = {
    {"open", 8},      {"dup", 1},      {"close", 1},    {"write", 24},     {"mapped-write", 3},
    {"read", 8},      {"truncate", 5}, {"allocate", 2}, {"punch", 2},      {"fsync", 9},
    {"fdatasync", 7}, {"msync", 2},    {"syncfs", 2},   {"write-back", 3}, {"evict", 5},
    {"rename", 5},    {"link", 2},     {"unlink", 2},   {"mkdir", 1},      {"rmdir", 1}};

struct Call {
  Verb verb;
  int slot = 0;  // which descriptor
  std::string name, other;
  int flags = 0;  // of open, pwritev2, renameat2 or sync_file_range
  off_t from = 0, to = 0;
  char letter = '.';
  bool device_fails = false;  // if the call writes to it
};

struct Answer {
  int error = 0;
  std::string data;  // the cells that were read, or how many were written
  bool operator==(const Answer&) const = default;
};

template <typename T>
T draw_from(Rng& rng, std::initializer_list<T> values) {
  return values.begin()[rng.below(values.size())];
}

inline Call draw_call(Verb verb, Rng& rng) {
  const auto draw_name = [&] { return draw_from(rng, {"a", "a", "a", "a", "b", "b", "d/c"}); };
  Call call{verb, static_cast<int>(rng.below(kDescriptors)), draw_name(), draw_name()};
  call.from = draw_from(rng, {0, 0, 1, 7, 15, 16, 20, 32, 41});
  call.to = call.from + draw_from(rng, {1, 3, 16, 23});
  call.device_fails = rng.chance(1, 3);
  const bool on_directory = rng.chance(1, 6);
  if (verb == Verb::kMkdir || verb == Verb::kRmdir || (verb == Verb::kRename && on_directory)) {
    call.name = draw_from(rng, {"d", "e"});
    call.other = draw_from(rng, {"d", "e"});
  }
  if (verb == Verb::kRename) call.flags = draw_from(rng, {0, 0, RENAME_EXCHANGE, RENAME_NOREPLACE});
  if (verb == Verb::kWrite) call.flags = draw_from(rng, {0, 0, 0, 0, 0, 0, 0, RWF_DSYNC});
  if (verb == Verb::kWriteBack && rng.chance(2, 3))
    call.flags = SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WAIT_AFTER;
  if (verb == Verb::kOpen && on_directory) {
    call.name = draw_from(rng, {".", "d"});
    call.flags = draw_from(rng, {O_DIRECTORY, O_DIRECTORY, O_TMPFILE | O_RDWR});
  } else if (verb == Verb::kOpen) {
    call.flags = O_RDWR | O_CREAT | draw_from(rng, {0, 0, 0, O_APPEND, O_TRUNC, O_DIRECT}) |
                 draw_from(rng, {0, 0, 0, 0, 0, 0, O_DSYNC, O_SYNC});
  }
  if (verb == Verb::kRead || verb == Verb::kFsync || verb == Verb::kFdatasync ||
      (verb == Verb::kEvict && rng.chance(2, 3))) {
    call.from = 0;
    call.to = kFileCells;
  }
  return call;
}

// The calls from a start to the next power loss. `letters` are those that no file contains.
inline std::vector<Call> draw_calls(Rng& rng, const std::string& letters) {
  std::vector<Verb> deck;
  for (size_t verb = 0; verb < std::size(kVerbs); ++verb)
    deck.insert(deck.end(), kVerbs[verb].weight, static_cast<Verb>(verb));
  std::vector<Call> calls = {{Verb::kMkdir, 0, "d"}};
  for (int slot = 0; slot < kDescriptors; ++slot)
    calls.emplace_back(draw_call(Verb::kOpen, rng)).slot = slot;
  const bool healthy = rng.chance(1, 4);
  for (const char letter : letters.substr(0, rng.between(3, 40))) {
    Call& call = calls.emplace_back(draw_call(deck[rng.below(deck.size())], rng));
    call.letter = letter;
    call.device_fails &= !healthy;
  }
  return calls;
}

inline std::string describe(const Call& call) {
  std::ostringstream text;
  text << kVerbs[static_cast<int>(call.verb)].name << " #" << call.slot << " ";
  if (call.verb == Verb::kOpen || call.verb >= Verb::kRename) {
    text << call.name << (call.verb == Verb::kRename ? " " + call.other : "");
  } else {
    text << call.from << ".." << call.to << " " << call.letter;
  }
  if (call.flags != 0) text << " flags 0" << std::oct << call.flags;
  return text.str() + (call.device_fails ? " (device fails)" : "");
}

inline std::string describe(const Answer& answer) {
  return answer.error != 0 ? strerrorname_np(answer.error) : "ok " + answer.data;
}

// A cell that no call can have left is '?'.
inline std::string cells_of(std::string_view bytes) {
  std::string cells;
  for (size_t at = 0; at < bytes.size(); at += kCell) {
    const bool is_whole = bytes.substr(at, kCell) == std::string(kCell, bytes[at]);
    cells += !is_whole ? '?' : bytes[at] == 0 ? '.' : bytes[at];
  }
  return cells;
}

class Program {
 public:
  explicit Program(const std::string& folder) : root_(::open(folder.c_str(), O_PATH)) {}

  int fd(const Call& call) const { return descriptors_[call.slot].get(); }
  // Whether O_DSYNC, O_DIRECT or the like applies to the call.
  bool has(const Call& call, int flag) const {
    const int own = call.verb == Verb::kWrite && call.flags == RWF_DSYNC ? O_DSYNC : 0;
    return fd(call) >= 0 && ((::fcntl(fd(call), F_GETFL) | own) & flag) == flag;
  }

  // Gives the call the range that it can have on its descriptor now. False: there is none.
  bool fit(Call& call) const {
    const off_t size = stat_of_fd(fd(call)).st_size / kCell;
    const bool writes = call.verb == Verb::kWrite;
    if (writes && has(call, O_APPEND)) {
      call.to = std::min(size + call.to - call.from, kFileCells);
      call.from = size;
    }
    if ((writes && has(call, O_DIRECT)) || call.verb == Verb::kMsync) {
      call.from -= call.from % kPageCells;
      call.to = (call.to + kPageCells - 1) / kPageCells * kPageCells;
    }
    if (call.verb == Verb::kMappedWrite) call.to = std::min(call.to, size);
    return call.from < call.to || (!writes && call.verb != Verb::kMappedWrite);
  }

  Answer make(const Call& call) {
    alignas(kDiskBlock) char bytes[kFileCells * kCell];
    std::memset(bytes, call.letter, sizeof bytes);
    const ssize_t result = system_call(call, bytes);
    if (result < 0) return {errno};
    if (call.verb == Verb::kRead) return {0, cells_of({bytes, static_cast<size_t>(result)})};
    return {0, call.verb == Verb::kWrite ? std::to_string(result / kCell) : ""};
  }

 private:
  int keep(const Call& call, int opened) {
    if (opened >= 0) descriptors_[call.slot] = Fd(opened);
    return opened;
  }

  int through_mapping(const Call& call) const {
    if (call.verb == Verb::kMappedWrite && call.to * kCell > stat_of_fd(fd(call)).st_size) {
      errno = ENXIO;  // instead of SIGBUS, if the model's file is too short
      return -1;
    }
    void* mapping = ::mmap(nullptr, kFileCells * kCell, PROT_WRITE, MAP_SHARED, fd(call), 0);
    if (mapping == MAP_FAILED) return -1;
    char* begin = static_cast<char*>(mapping) + call.from * kCell;
    const size_t size = (call.to - call.from) * kCell;
    if (call.verb == Verb::kMappedWrite) std::memset(begin, call.letter, size);
    const int result = call.verb == Verb::kMsync ? ::msync(begin, size, MS_SYNC) : 0;
    ::munmap(mapping, kFileCells * kCell);
    return result;
  }

  ssize_t system_call(const Call& call, char* bytes) {
    const int root = root_.get(), file = fd(call);
    const char* name = call.name.c_str();
    const off_t at = call.from * kCell, size = (call.to - call.from) * kCell;
    const iovec buffer{bytes, static_cast<size_t>(size)};
    switch (call.verb) {
      case Verb::kOpen:
        return keep(call, ::openat(root, name, call.flags, 0600));
      case Verb::kDup:
        return keep(call, ::dup(descriptors_[(call.slot + 1) % kDescriptors].get()));
      case Verb::kClose:
        return ::close(descriptors_[call.slot].release());
      case Verb::kWrite:
        return ::pwritev2(file, &buffer, 1, at, call.flags);
      case Verb::kMappedWrite:
      case Verb::kMsync:
        return through_mapping(call);
      case Verb::kRead:
        return ::pread(file, bytes, size, at);
      case Verb::kTruncate:
        return ::ftruncate(file, at);
      case Verb::kAllocate:
        return ::fallocate(file, 0, at, size);
      case Verb::kPunch:
        return ::fallocate(file, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, at, size);
      case Verb::kFsync:
        return ::fsync(file);
      case Verb::kFdatasync:
        return ::fdatasync(file);
      case Verb::kSyncfs:
        return ::syncfs(file);
      case Verb::kWriteBack:
        // A descriptor of its own, so that it takes no error from the others.
        return ::sync_file_range(Fd(::open(proc_path(file).c_str(), O_RDONLY)).get(), at, size,
                                 SYNC_FILE_RANGE_WRITE | call.flags);
      case Verb::kEvict:
        errno = ::posix_fadvise(file, at, size, POSIX_FADV_DONTNEED);
        return -errno;
      case Verb::kRename:
        return ::renameat2(root, name, root, call.other.c_str(), call.flags);
      case Verb::kLink:
        return ::linkat(AT_FDCWD, proc_path(file).c_str(), root, name, AT_SYMLINK_FOLLOW);
      case Verb::kUnlink:
        return ::unlinkat(root, name, 0);
      case Verb::kMkdir:
        return ::mkdirat(root, name, 0700);
      case Verb::kRmdir:
        return ::unlinkat(root, name, AT_REMOVEDIR);
    }
    return 0;
  }

  Fd root_;
  std::vector<Fd> descriptors_ = std::vector<Fd>(kDescriptors);
};

}  // namespace assay::agent::differential
