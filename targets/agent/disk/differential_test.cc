// The same system calls on the mounted model and on real ext4, with failing writes and power
// losses. Each difference in an answer, or in what is left, needs a rule of the manual
// (testing_rules.h).
#include <gtest/gtest.h>
#include <linux/loop.h>
#include <sys/ioctl.h>
#include <sys/statvfs.h>

#include <iostream>

#include "targets/agent/disk/disk_mount.h"
#include "targets/agent/disk/loop_disk.h"
#include "targets/agent/disk/sync_relay.h"
#include "targets/testing/testing_prerequisites.h"
#include "targets/testing/testing_rules.h"

namespace assay::agent::differential {
namespace {

constexpr off_t kDeviceBytes = off_t{16} << 20;  // one block group, which begins with all metadata

// While it exists the loop device ends after the metadata, so the kernel fails each write of data.
class DataFailure {
 public:
  DataFailure(const LoopDisk& disk, uint64_t metadata_bytes) : device_(disk.device()) {
    limit(metadata_bytes);
  }
  ~DataFailure() { limit(0); }

 private:
  void limit(uint64_t bytes) const {
    loop_info64 info{};
    EXPECT_EQ(::ioctl(device_, LOOP_GET_STATUS64, &info), 0);
    info.lo_sizelimit = bytes;
    EXPECT_EQ(::ioctl(device_, LOOP_SET_STATUS64, &info), 0) << strerror(errno);
  }

  const int device_;
};

// False if that fails. Its own descriptor leaves the error for all others to see.
bool write_back(int fd, const Call& call) {
  const Fd own(::open(proc_path(fd).c_str(), O_RDONLY));
  return ::sync_file_range(
             own.get(), call.from * kCell, (call.to - call.from) * kCell,
             SYNC_FILE_RANGE_WAIT_BEFORE | SYNC_FILE_RANGE_WRITE | SYNC_FILE_RANGE_WAIT_AFTER) == 0;
}

// A change may have to read its pages. False: ext4 cannot, and would fail it or raise SIGBUS.
bool cache_pages(int fd, const Call& call) {
  const struct stat file = stat_of_fd(fd);
  const bool changes =
      call.verb >= Verb::kWrite && call.verb <= Verb::kPunch && call.verb != Verb::kRead;
  return !changes || !S_ISREG(file.st_mode) ||
         std::ssize(read_whole(proc_path(fd))) == file.st_size;
}

void sync_folder(const std::string& folder) {
  EXPECT_EQ(::syncfs(Fd(::open(folder.c_str(), O_RDONLY)).get()), 0) << folder;
}

void empty_folder(const std::string& folder) {
  std::filesystem::remove_all(folder);
  std::filesystem::create_directory(folder);
}

std::string unused_letters(const Tree& tree) {
  std::string letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";
  for (const auto& [path, cells] : tree)
    for (const char cell : cells) std::erase(letters, cell);
  return letters;
}

class Comparison {
 public:
  Result<void> mount() {
    for (const char* side : {"ext4", "model"})
      std::filesystem::create_directory(scratch_.path(side));
    if (auto mounted = model_.mount(scratch_.path("model")); !mounted) return mounted;
    if (auto mounted = ext4_.mount(scratch_.path("ext4"), "ext4", kDeviceBytes); !mounted)
      return mounted;
    // These take the few free blocks between the metadata.
    for (int i = 0; i < 32; ++i)
      std::filesystem::create_directory(scratch_.path("ext4/" + std::to_string(i)));
    struct statvfs space {};
    ::statvfs(scratch_.path("ext4").c_str(), &space);
    metadata_bytes_ = kDeviceBytes - space.f_bfree * space.f_frsize;
    return {};
  }
  Result<void> relay_syncs() { return relay_.start(scratch_.path("model")); }

  // One sequence: the model keeps its files and its state through two power losses.
  testing::AssertionResult agrees(uint64_t seed) {
    Rng rng(seed);
    empty_folder(model_root_);
    sync_folder(model_root_);
    for (int start = 0; start < 2; ++start) {
      log_.clear();
      const Tree tree = copy_to_ext4();
      FolderRules rules(ext4_root_);
      const bool answers_agree = compare_calls(draw_calls(rng, unused_letters(tree)), rules);
      if (!compare_power_loss(rng, rules) || !answers_agree)
        return testing::AssertionFailure() << "seed " << seed << "\n" << log_;
    }
    return testing::AssertionSuccess();
  }

  std::map<Rule, int> differences;
  int calls = 0, device_failures = 0, later_errors = 0;

 private:
  Tree logged_tree(const char* label, const std::string& root) {
    Tree tree = tree_of(root);
    log_ += label + testing::PrintToString(tree) + "\n";
    return tree;
  }

  Tree copy_to_ext4() {
    Tree tree = logged_tree("start ", model_root_);
    empty_folder(ext4_root_);
    std::map<ino_t, std::string> copies;
    for (const auto& [path, cells] : tree) {
      const std::string from = model_root_ + path, to = ext4_root_ + path;
      const auto [copy, is_first] = copies.emplace(stat_of_path(from).st_ino, to);
      if (path.ends_with('/')) {
        std::filesystem::create_directory(to);
      } else if (is_first) {
        std::ofstream(to) << read_whole(from);
      } else {
        std::filesystem::create_hard_link(copy->second, to);
      }
    }
    sync_folder(ext4_root_);
    return tree;
  }

  bool count(const Explanation& rules) {
    if (!rules) log_ += "NO RULE ALLOWS THIS DIFFERENCE\n";
    for (const Rule rule : rules.value_or(std::set<Rule>())) ++differences[rule];
    return rules.has_value();
  }

  // Clears `device_fails` if ext4 has nothing to write for this call.
  Answer make_on_ext4(Call& call, Program& ext4) const {
    const int fd = ext4.fd(call);
    const bool syncs =
        call.verb == Verb::kFsync || call.verb == Verb::kFdatasync || call.verb == Verb::kMsync;
    const bool writes =
        call.verb == Verb::kWrite && (ext4.has(call, O_DIRECT) || ext4.has(call, O_DSYNC));
    call.device_fails &= (syncs || writes) && ext4.has(call, O_RDWR);
    // Beyond the end, a direct write would first fail to write back the last page.
    if (writes && ext4.has(call, O_DIRECT))
      call.device_fails &= call.from * kCell <= stat_of_fd(fd).st_size;
    if (!call.device_fails) return ext4.make(call);
    if (writes) {
      // Only the write itself is to fail, not the write-back that precedes it.
      if (ext4.has(call, O_DIRECT)) write_back(fd, call);
      const DataFailure failure(ext4_, metadata_bytes_);
      return ext4.make(call);
    }
    {
      // A whole sync could commit the journal, and so fail the pages of other files too.
      const DataFailure failure(ext4_, metadata_bytes_);
      call.device_fails = !write_back(fd, call);
    }
    return ext4.make(call);
  }

  bool compare_calls(const std::vector<Call>& drawn, FolderRules& rules) {
    Program ext4(ext4_root_), model(model_root_);
    for (Call call : drawn) {
      if (!ext4.fit(call) || !cache_pages(ext4.fd(call), call)) continue;
      const off_t size = stat_of_fd(ext4.fd(call)).st_size / kCell;
      const Answer real = make_on_ext4(call, ext4);
      const bool direct = call.verb == Verb::kWrite && ext4.has(call, O_DIRECT);
      if (call.device_fails) {
        EXPECT_TRUE(model_.ask(direct ? "fail write 1" : "fail fsync 1"));
      }
      const Answer modelled = model.make(call);
      ++calls;
      if (real.error == EIO) ++(call.device_fails ? device_failures : later_errors);
      log_ += describe(call) + ": " + describe(real);
      log_ += real == modelled ? "\n" : ", but in the model " + describe(modelled) + "\n";
      rules.note(call, ext4, real);
      if (!count(rules.explain_answers(call, ext4, real, modelled))) return false;
      if (direct && real.error == EIO && !call.device_fails && call.to > size) {
        // FUSE has cut the file back. Later calls need the same on ext4.
        const Call cut{.verb = Verb::kTruncate, .slot = call.slot, .from = size};
        rules.note(cut, ext4, ext4.make(cut));
        ++differences[Rule::kFailedExtension];
      }
    }
    return true;
  }

  bool compare_power_loss(Rng& rng, const FolderRules& rules) {
    const bool worst = rng.chance(1, 2);
    const std::string command = worst ? "lose" : "lose " + std::to_string(rng.next());
    log_ += command + "\n";
    EXPECT_TRUE(model_.ask(command) && model_.ask("heal fail"));
    EXPECT_TRUE(ext4_.cut_power() && ext4_.restore_power());
    const Tree real = logged_tree("ext4  ", ext4_root_);
    return count(rules.explain_remains(real, logged_tree("model ", model_root_), worst));
  }

  const ScratchFolder scratch_;
  const std::string ext4_root_ = scratch_.path("ext4/root"),
                    model_root_ = scratch_.path("model/root");
  // Ends last: the programs that unmounting runs have its filter too.
  SyncRelay relay_;
  DiskMount model_{"assay-differential", 60'000};
  LoopDisk ext4_{"assay-differential"};
  uint64_t metadata_bytes_ = 0;
  std::string log_;
};

// ASSAY_FIRST_SEED chooses other sequences.
void compare_sequences(int sequences) {
  ASSAY_SKIP_IF(prerequisites::missing_fuse());
  ASSAY_SKIP_IF(prerequisites::missing_loop_disk());
  Comparison comparison;
  const auto mounted = comparison.mount();
  ASSERT_TRUE(mounted) << mounted.error().message;
  if (const auto relayed = comparison.relay_syncs(); !relayed)
    GTEST_SKIP() << relayed.error().message;
  const char* given = ::getenv("ASSAY_FIRST_SEED");
  const int first = given != nullptr ? std::stoi(given) : 1;
  for (int seed = first; seed < first + sequences; ++seed) {
    const auto agreed = comparison.agrees(seed);
    if (agreed) continue;
    // Another program's sync(2) may have written to the failing device.
    std::cout << "repeating " << agreed.message();
    EXPECT_TRUE(comparison.agrees(seed));
  }
  std::cout << comparison.calls << " calls, " << comparison.device_failures
            << " failures of the device, " << comparison.later_errors << " later reports of them\n";
  for (const auto& [rule, times] : comparison.differences)
    std::cout << kRuleNames[static_cast<int>(rule)] << ": " << times << "\n";
  EXPECT_GT(comparison.later_errors, sequences / 10) << "the failures have no effect";
}

// The relay's filter cannot be removed, but it ends with its thread.
TEST(DiskDifferential, ASampleDiffersFromExt4OnlyAsTheManualStates) {
  std::thread(compare_sequences, 50).join();
}

TEST(DiskDifferential, AThousandSequencesDifferFromExt4OnlyAsTheManualStates) {
  std::thread(compare_sequences, 1000).join();
}

TEST(DiskDifferential, NoRuleAllowsWhatAJournalExcludes) {
  const auto allows = [](const std::vector<Call>& calls, const Tree& tree) {
    const ScratchFolder scratch;
    FolderRules rules(scratch.path());
    Program program(scratch.path());
    const Call open{Verb::kOpen, 0, "a", "", O_RDWR | O_CREAT};
    rules.note(open, program, program.make(open));
    for (const Call& call : calls) rules.note(call, program, program.make(call));
    return rules.explain_remains(tree_of(scratch.path()), tree, false).has_value();
  };
  const Call rename{Verb::kRename, 0, "a", "b"}, grow{.verb = Verb::kTruncate, .from = 4};
  const Call write{.verb = Verb::kWrite, .to = 4, .letter = 'x'};
  const Call write_back{.verb = Verb::kWriteBack, .flags = SYNC_FILE_RANGE_WAIT_AFTER, .to = 4};
  EXPECT_TRUE(allows({grow, rename}, {{"/a", ""}}));
  EXPECT_FALSE(allows({grow, rename}, {{"/b", ""}})) << "growth is in the journal";
  EXPECT_TRUE(allows({write, rename}, {{"/a", "xxxx"}}));
  EXPECT_FALSE(allows({rename, write}, {{"/a", "xxxx"}})) << "so is the size after an append";
  EXPECT_FALSE(allows({write}, {{"/a", "xx"}})) << "a page is not cut";
  EXPECT_TRUE(allows({write, rename}, {{"/b", "...."}}));
  EXPECT_FALSE(allows({write, write_back, rename}, {{"/b", "...."}}));
  EXPECT_FALSE(allows({write, write_back, rename}, {{"/b", ""}}));
}

TEST(DiskDifferential, NoRuleAllowsASyncedLossOrAMissingError) {
  const ScratchFolder scratch;
  FolderRules rules(scratch.path());
  Program program(scratch.path());
  const Call calls[] = {{Verb::kOpen, 0, "a", "", O_RDWR | O_CREAT},
                        {.verb = Verb::kWrite, .to = 2, .letter = 'x'},
                        {Verb::kFsync},
                        {.verb = Verb::kWrite, .from = 1, .to = 3, .letter = 'y'},
                        {Verb::kRename, 0, "a", "b"}};
  for (const Call& call : calls) rules.note(call, program, program.make(call));
  const Tree real = {{"/a", "xx"}};
  EXPECT_EQ(rules.explain_remains(real, {{"/b", "xy."}}, false),
            std::set({Rule::kUnsyncedData, Rule::kUnsyncedSize, Rule::kUnsyncedName}));
  for (const char* cells : {"x", ".x", "yx", "xxy."})
    EXPECT_FALSE(rules.explain_remains(real, {{"/a", cells}}, false)) << cells;
  EXPECT_FALSE(rules.explain_remains(real, {}, false));
  EXPECT_FALSE(rules.explain_remains(real, {{"/a", "xy"}}, true)) << "the model is too kind";
  EXPECT_FALSE(rules.explain_answers({Verb::kFsync}, program, {EIO}, {}));
  EXPECT_FALSE(rules.explain_answers({Verb::kRead}, program, {0, "xyy"}, {0, "xxy"}));
}

}  // namespace
}  // namespace assay::agent::differential
