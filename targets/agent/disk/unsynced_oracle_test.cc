// Real ext4 as the oracle for the model: the same random calls are made on both, the power of ext4
// is cut, and the model must allow what is left.
#include <fcntl.h>
#include <gtest/gtest.h>

#include <filesystem>

#include "targets/agent/disk/faulty_disk.h"
#include "targets/agent/disk/loop_disk.h"
#include "targets/testing/test_support.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

enum class Action : uint8_t {
  kCreate,
  kAppend,
  kWrite,
  kTruncate,
  kAllocate,
  kRename,
  kLink,
  kUnlink,
  kFsync,
  kFdatasync,
  kSyncDirectory,
  // What the kernel may do at any time. The model is not told.
  kWriteBack,
  kCommit,
};

struct RandomCall {
  Action action;
  std::string name, other;
  off_t at;
  std::string bytes;
};
using Calls = std::vector<RandomCall>;
using Files = std::map<std::string, std::string>;

Calls draw_calls(Rng rng) {
  const std::string names[] = {"a", "b", "d/c"};
  const off_t places[] = {0, 0, 100, 3900, 4096, 9000};
  const size_t sizes[] = {50, 600, 5000};
  Calls calls = {{Action::kCreate, "a"}, {Action::kAppend, "a", "", 0, std::string(5000, '.')}};
  if (rng.chance(1, 2)) calls.push_back({Action::kFsync, "a"});
  for (int64_t left = rng.between(2, 24); left > 0; --left)
    calls.push_back({static_cast<Action>(rng.below(static_cast<int>(Action::kCommit) + 1)),
                     names[rng.chance(1, 3) ? 0 : rng.below(3)], names[rng.below(3)],
                     places[rng.below(6)],
                     std::string(sizes[rng.below(3)], static_cast<char>('a' + left))});
  return calls;
}

std::string describe_calls(const Calls& calls) {
  const char* names[] = {"create",   "append",     "write",  "truncate", "allocate",
                         "rename",   "link",       "unlink", "fsync",    "fdatasync",
                         "sync-dir", "write-back", "commit"};
  std::string text;
  for (const RandomCall& call : calls)
    text += std::string(names[static_cast<int>(call.action)]) + " " + call.name + " " + call.other +
            " " + std::to_string(call.at) + " " + std::to_string(call.bytes.size()) + "\n";
  return text;
}

DirectoryEntry entry_in(const std::filesystem::path& path) {
  return {std::make_shared<Fd>(::open(path.parent_path().c_str(), O_RDONLY | O_DIRECTORY)),
          path.filename()};
}

// The model assumes that an overwrite changes the time of modification, which has coarse ticks.
void await_clock_tick() {
  timespec before{}, now{};
  ::clock_gettime(CLOCK_REALTIME, &before);
  do {
    ::usleep(500);
    ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  } while (std::tie(now.tv_sec, now.tv_nsec) <= std::tie(before.tv_sec, before.tv_nsec));
}

// Calls that make no sense at that point fail alike on both sides.
void call_real(const RandomCall& call, const std::string& root) {
  const std::string path = root + "/" + call.name, other = root + "/" + call.other;
  const Fd file(
      ::open(path.c_str(), O_RDWR | (call.action == Action::kCreate ? O_CREAT : 0), 0600));
  const int fd = file.get();
  const auto write_at = [&](off_t at) {
    return ::pwrite(fd, call.bytes.data(), call.bytes.size(), at);
  };
  if (file && call.action >= Action::kAppend && call.action <= Action::kAllocate)
    await_clock_tick();
  if (call.action == Action::kAppend) write_at(stat_of_fd(fd).st_size);
  if (call.action == Action::kWrite) write_at(call.at);
  if (call.action == Action::kTruncate) std::ignore = ::ftruncate(fd, call.at);
  if (call.action == Action::kAllocate) ::fallocate(fd, 0, call.at, std::ssize(call.bytes));
  if (call.action == Action::kRename) ::rename(path.c_str(), other.c_str());
  if (call.action == Action::kLink) std::ignore = ::link(path.c_str(), other.c_str());
  if (call.action == Action::kUnlink) ::unlink(path.c_str());
  if (call.action == Action::kFsync) ::fsync(fd);
  if (call.action == Action::kFdatasync) ::fdatasync(fd);
  if (call.action == Action::kSyncDirectory) ::fsync(entry_in(path).directory->get());
  if (call.action == Action::kWriteBack)
    ::sync_file_range(fd, 0, 0, SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER);
  if (call.action == Action::kCommit)
    ::fsync(Fd(::open(root.c_str(), O_RDWR | O_TMPFILE, 0600)).get());
}

void call_model(const RandomCall& call, const std::string& root, FaultyDisk& disk) {
  const DirectoryEntry entry = entry_in(root + "/" + call.name);
  const DirectoryEntry other = entry_in(root + "/" + call.other);
  const Fd file(::open(entry.path().c_str(), O_RDWR));
  const int fd = file.get();
  if (call.action == Action::kCreate)
    disk.create(entry, [&] { return ::mknod(entry.path().c_str(), S_IFREG | 0600, 0); });
  if (call.action == Action::kSyncDirectory) disk.unsynced.folder_synced(entry.directory->get());
  if (!file) return;
  if (call.action == Action::kAppend) disk.write(fd, stat_of_fd(fd).st_size, call.bytes, {});
  if (call.action == Action::kWrite) disk.write(fd, call.at, call.bytes, {});
  if (call.action == Action::kTruncate) disk.resize(fd, call.at);
  if (call.action == Action::kAllocate) disk.allocate(fd, 0, call.at, std::ssize(call.bytes));
  if (call.action == Action::kRename) disk.rename(entry, other, 0);
  if (call.action == Action::kLink) disk.link(fd, other);
  if (call.action == Action::kUnlink) disk.unlink(entry);
  if (call.action == Action::kFsync) disk.unsynced.synced(fd, SyncScope::kDataAndMetadata);
  if (call.action == Action::kFdatasync) disk.unsynced.synced(fd, SyncScope::kData);
}

Files files_in(const std::string& root) {
  Files files;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(root))
    if (entry.is_regular_file())
      files[entry.path().lexically_relative(root)] = read_whole(entry.path());
  return files;
}

// `oldest` is the file without any unsynced data. A loop device tears no block.
bool may_remain(const FileRemains& remains, std::string oldest, const std::string& found) {
  const off_t size = std::ssize(found);
  const bool between = size > remains.sizes.front() && size < remains.sizes.back();
  if (std::ranges::count(remains.sizes, size) == 0 && !(between && size % kDiskBlock == 0))
    return false;
  oldest.resize(size);
  for (off_t at = 0; at < size; at += kDiskBlock) {
    const std::string block = found.substr(at, kDiskBlock);
    const auto listed = remains.versions.find(at);
    std::vector<std::string> versions = {oldest.substr(at, kDiskBlock)};
    if (listed != remains.versions.end()) versions = listed->second;
    std::erase_if(versions, [&](std::string version) {
      version.resize(block.size());
      return version != block;
    });
    if (versions.empty()) return false;
  }
  return true;
}

bool model_allows(const Calls& calls, const Files& found, const std::string& root) {
  for (size_t committed = 0;; ++committed) {
    std::filesystem::remove_all(root);
    std::filesystem::create_directories(root + "/d");
    FaultyDisk disk(root + ".graveyard", nullptr, nullptr);
    for (const RandomCall& call : calls) call_model(call, root, disk);
    const auto ends = disk.unsynced.uncommitted();
    if (committed > ends.size()) return false;
    if (committed > 0) disk.unsynced.commit(ends[committed - 1]);
    const auto remains = disk.unsynced.remains();
    disk.unsynced.lose(std::nullopt);
    const Files oldest = files_in(root);
    const auto is_possible = [&](const auto& model, const auto& real) {
      const auto file = remains.find(stat_of_path(root + "/" + model.first).st_ino);
      return model.first == real.first &&
             (file == remains.end() ? model.second == real.second
                                    : may_remain(file->second, model.second, real.second));
    };
    if (std::ranges::equal(oldest, found, is_possible)) return true;
  }
}

std::string describe_files(const Files& files) {
  std::string text;
  for (const auto& [name, bytes] : files) {
    text += name + ":";
    for (size_t at = 0, end = 0; at < bytes.size(); at = end) {
      end = std::min(bytes.find_first_not_of(bytes[at], at), bytes.size());
      text += " " + std::to_string(end - at) + "*" + (bytes[at] == 0 ? '0' : bytes[at]);
    }
    text += "\n";
  }
  return text;
}

// ASSAY_HISTORIES sets the number of scripts.
TEST(UnsyncedOracle, AllowsEveryStateThatExt4Leaves) {
  ASSAY_SKIP_IF(prerequisites::missing_loop_disk());
  const ScratchFolder scratch;
  std::filesystem::create_directory(scratch.path("data"));
  LoopDisk ext4("assay-oracle");
  const auto mounted = ext4.mount(scratch.path("data"), "ext4");
  ASSERT_TRUE(mounted) << mounted.error().message;
  const char* wanted = ::getenv("ASSAY_HISTORIES");
  const int scripts = wanted != nullptr ? std::stoi(wanted) : 100;
  const std::string root = scratch.path("data/root");
  int with_loss = 0;
  for (int seed = 1; seed <= scripts; ++seed) {
    const Calls calls = draw_calls(Rng(seed));
    std::filesystem::remove_all(root);
    std::filesystem::create_directories(root + "/d");
    ASSERT_EQ(::syncfs(entry_in(root).directory->get()), 0);
    for (const RandomCall& call : calls) call_real(call, root);
    const Files before = files_in(root);
    ASSERT_TRUE(ext4.cut_power());
    const auto restored = ext4.restore_power();
    ASSERT_TRUE(restored) << restored.error().message;
    const Files found = files_in(root);
    with_loss += found != before;
    EXPECT_TRUE(model_allows(calls, found, scratch.path("model")))
        << "seed " << seed << "\n"
        << describe_calls(calls) << describe_files(found);
  }
  EXPECT_GT(with_loss, scripts / 4) << "the power cut has no effect";
}

TEST(UnsyncedOracle, OnlyTheLargestFileIsWrittenBackPastTheLimit) {
  const ScratchFolder scratch;
  Unsynced unsynced(scratch.path("graves"), 100 * kDiskBlock);
  const std::string block(kDiskBlock, 'x');
  for (const auto& [name, blocks] : {std::pair{"small", 2}, {"large", 150}}) {
    const Fd file(::open(scratch.path(name).c_str(), O_RDWR | O_CREAT | O_CLOEXEC, 0600));
    for (int i = 0; i < blocks; ++i) {
      unsynced.will_write(file.get(), i * kDiskBlock, block.size(), WritePath::kCached);
      ASSERT_EQ(::write(file.get(), block.data(), block.size()), kDiskBlock);
    }
  }
  unsynced.lose(std::nullopt);
  EXPECT_EQ(std::filesystem::file_size(scratch.path("small")), 0);
  EXPECT_NEAR(std::filesystem::file_size(scratch.path("large")), 100 * kDiskBlock, 10 * kDiskBlock);
}

TEST(UnsyncedOracle, DataAndNamesAreDurableAfterThirtySeconds) {
  for (const int waited : {29, 31}) {
    const ScratchFolder scratch;
    const std::string root = scratch.path("root");
    std::filesystem::create_directory(root);
    FaultyDisk disk(scratch.path("graves"), nullptr, nullptr);
    const Calls calls = {
        {Action::kCreate, "t"}, {Action::kAppend, "t", "", 0, "old"}, {Action::kRename, "t", "a"}};
    for (const RandomCall& call : calls) call_model(call, root, disk);
    for (int second = 0; second < waited; ++second) disk.unsynced.second_passed();
    call_model({Action::kAppend, "a", "", 0, "new"}, root, disk);
    disk.unsynced.second_passed();
    const int64_t age = disk.unsynced.lose(std::nullopt).age;
    if (waited < 30) {
      EXPECT_EQ(age, waited + 2);
    }
    EXPECT_EQ(files_in(root), waited < 30 ? Files() : Files({{"a", "old"}}));
  }
}

TEST(UnsyncedOracle, OnlyAChangedFileNeedsARealSync) {
  const ScratchFolder scratch;
  FaultyDisk disk(scratch.path("graves"), nullptr, nullptr);
  call_model({Action::kCreate, "a"}, scratch.path(), disk);
  const Fd file(::open(scratch.path("a").c_str(), O_RDWR));
  for (int round = 0; round < 2; ++round) {
    EXPECT_TRUE(disk.unsynced.has_changed(file.get()));
    disk.unsynced.synced(file.get(), SyncScope::kDataAndMetadata);
    EXPECT_FALSE(disk.unsynced.has_changed(file.get()));
    call_model({Action::kAppend, "a", "", 0, "more"}, scratch.path(), disk);
  }
  disk.unsynced.lose(1);
  EXPECT_FALSE(disk.unsynced.has_changed(file.get()));
}

TEST(UnsyncedOracle, RejectsTheLossOfSyncedDataAndDataFromNowhere) {
  const ScratchFolder scratch;
  const Calls calls = {{Action::kCreate, "a"},
                       {Action::kAppend, "a", "", 0, "one"},
                       {Action::kFsync, "a"},
                       {Action::kAppend, "a", "", 0, "two"}};
  const auto allows = [&](const Files& found) {
    return model_allows(calls, found, scratch.path("m"));
  };
  EXPECT_TRUE(allows({{"a", "one"}}));
  EXPECT_TRUE(allows({{"a", std::string("one\0\0\0", 6)}}));
  EXPECT_FALSE(allows({}));
  EXPECT_FALSE(allows({{"a", ""}}));
  EXPECT_FALSE(allows({{"a", "onetw"}}));
  EXPECT_FALSE(allows({{"a", "onesix"}}));
}

}  // namespace
}  // namespace assay::agent
