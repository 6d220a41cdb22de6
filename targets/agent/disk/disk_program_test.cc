// The disk program as a program sees it: scripts of calls, then the power goes.
#include "targets/agent/disk/disk_program.h"

#include <errno.h>
#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <linux/fs.h>
#include <poll.h>
#include <signal.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/mount.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <sys/xattr.h>
#include <unistd.h>

#include <filesystem>
#include <future>
#include <map>
#include <sstream>

#include "targets/agent/disk/file_system.h"
#include "targets/agent/fd.h"
#include "targets/testing/test_support.h"
#include "targets/agent/trace/tracer_link.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

namespace fs = std::filesystem;

struct Script {
  const char* name;
  const char* calls;
  const char* before;  // the power goes
  const char* after;
};

class DiskProgram : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_fuse());
    fs::create_directory(data());
    start();
  }
  void TearDown() override { stop(); }

  std::string data() const { return scratch_.path("data"); }
  std::string path(const std::string& name) const { return data() + "/" + name; }

  void start() {
    int to[2], from[2];
    ASSERT_EQ(::pipe2(to, O_CLOEXEC), 0);
    ASSERT_EQ(::pipe2(from, O_CLOEXEC), 0);
    pid_ = ::fork();
    if (pid_ == 0) {
      ::close(to[1]);
      ::close(from[0]);
      ::_exit(run_disk_program(data(), "assay-disk-test", to[0], from[1], tracer_.hold_socket()));
    }
    ::close(to[0]);
    ::close(from[1]);
    to_ = to[1];
    from_ = from[0];
    ASSERT_EQ(hear(), "ok mounted");
  }
  void stop() {
    if (pid_ < 0) return;
    ::close(to_);
    ::waitpid(pid_, nullptr, 0);
    ::close(from_);
    pid_ = -1;
  }
  std::string hear() {
    std::string line;
    for (char c; ::read(from_, &c, 1) == 1 && c != '\n';) line += c;
    return line;
  }
  std::string ask(const std::string& command) {
    const std::string line = command + "\n";
    EXPECT_EQ(::write(to_, line.data(), line.size()), ssize_t(line.size()));
    return hear();
  }

  // One call a line; "" or the name of what went wrong.
  std::string call(const std::string& line) {
    std::istringstream words(line);
    std::string word, name, other;
    words >> word >> name >> other;
    const std::string file = path(name);
    const auto said = [](int done) { return done < 0 ? std::string(strerrorname_np(errno)) : std::string(); };
    const auto with = [&](int flags, const std::function<int(int)>& what) {
      const int fd = ::open(file.c_str(), flags, 0644);
      if (fd < 0) return said(-1);
      const std::string result = said(what(fd));
      ::close(fd);
      return result;
    };
    const auto put = [&](int fd) { return static_cast<int>(::write(fd, other.data(), other.size())); };
    if (word == "create") return with(O_WRONLY | O_CREAT | O_EXCL, put);
    if (word == "append") return with(O_WRONLY | O_APPEND, put);
    if (word == "rewrite") return with(O_WRONLY, put);
    if (word == "replace") return with(O_WRONLY | O_TRUNC, put);
    if (word == "append-sync") return with(O_WRONLY | O_APPEND | O_DSYNC, put);
    if (word == "fsync") return with(O_WRONLY, [](int fd) { return ::fsync(fd); });
    if (word == "fdatasync") return with(O_WRONLY, [](int fd) { return ::fdatasync(fd); });
    if (word == "read") {
      char byte;
      return with(O_RDONLY, [&](int fd) { return static_cast<int>(::read(fd, &byte, 1)); });
    }
    if (word == "allocate")
      return with(O_WRONLY, [&](int fd) { return ::fallocate(fd, 0, 0, std::stol(other)); });
    if (word == "write-direct") return with(O_WRONLY | O_DIRECT, put);
    if (word == "read-direct") {
      char page[4096];
      return with(O_RDONLY | O_DIRECT,
                  [&](int fd) { return static_cast<int>(::read(fd, page, sizeof page)); });
    }
    if (word == "fsync-dir") return with(O_RDONLY | O_DIRECTORY, [](int fd) { return ::fsync(fd); });
    if (word == "truncate") return said(::truncate(file.c_str(), std::stol(other)));
    if (word == "unlink") return said(::unlink(file.c_str()));
    if (word == "mkdir") return said(::mkdir(file.c_str(), 0755));
    if (word == "rmdir") return said(::rmdir(file.c_str()));
    if (word == "link") return said(::link(file.c_str(), path(other).c_str()));
    if (word == "exchange" || word == "move")
      return said(::renameat2(AT_FDCWD, file.c_str(), AT_FDCWD, path(other).c_str(),
                              word == "move" ? RENAME_NOREPLACE : RENAME_EXCHANGE));
    if (word == "rename") return said(::rename(file.c_str(), path(other).c_str()));
    ADD_FAILURE() << "what is " << line << "?";
    return "";
  }
  void play(const std::string& script) {
    std::istringstream lines(script);
    for (std::string line; std::getline(lines, line, ';');) {
      const size_t equals = line.find(" = ");
      const std::string expected = equals == std::string::npos ? "" : line.substr(equals + 3);
      EXPECT_EQ(call(line.substr(0, equals)), expected) << line;
    }
  }
  template <size_t N>
  void lose_after_each(const Script (&scripts)[N]) {
    for (const Script& script : scripts) {
      SCOPED_TRACE(script.name);
      play(script.calls);
      EXPECT_EQ(content(), script.before);
      const std::string answer = ask("lose");
      EXPECT_EQ(answer.substr(0, 3), "ok ");
      EXPECT_EQ(content(), script.after);
      clear();
    }
  }
  void clear() {
    for (const auto& entry : fs::directory_iterator(data())) fs::remove_all(entry);
    play("fsync-dir .");
  }
  // Over many seeds.
  std::set<std::string> states_after(const std::string& script, const std::string& spared = "") {
    std::set<std::string> states;
    for (int seed = 1; seed <= 60; ++seed) {
      play(script);
      ask("lose " + std::to_string(seed) + " " + spared);
      std::string state = content();
      std::replace(state.begin(), state.end(), '\0', '0');
      states.insert(state);
      clear();
    }
    return states;
  }
  // "a=text b/=" of all that is there, in order.
  std::string content() const {
    std::map<std::string, std::string> found;
    for (const auto& entry : fs::recursive_directory_iterator(data())) {
      const std::string name = fs::relative(entry.path(), data());
      if (entry.is_directory())
        found[name + "/"] = "";
      else
        found[name] = read_whole(entry.path());
    }
    std::string text;
    for (const auto& [name, bytes] : found) text += (text.empty() ? "" : " ") + name + "=" + bytes;
    return text;
  }

  PollLoop loop_;
  TracerLink tracer_{loop_, [](const auto&) {}};
  ScratchFolder scratch_;
  pid_t pid_ = -1;
  int to_ = -1, from_ = -1;
};

const Script kScripts[] = {
    {"WhatWasSyncedStays", "create a one;fsync a;fsync-dir .", "a=one", "a=one"},
    {"AnUnsyncedFileIsEmptyWhereItsNameIsDurable", "create a one;fsync-dir .", "a=one", "a="},
    {"ASyncedFileIsGoneWhereItsNameIsNot", "create a one;fsync a", "a=one", ""},
    {"AppendsSinceTheSyncGo", "create a one;fsync a;fsync-dir .;append a two", "a=onetwo", "a=one"},
    {"OverwrittenBytesComeBack", "create a one;fsync a;fsync-dir .;rewrite a XY", "a=XYe", "a=one"},
    {"ATruncatedFileIsWholeAgain", "create a onetwo;fsync a;fsync-dir .;truncate a 2", "a=on", "a=onetwo"},
    {"AReplacedFileIsTheOldOne", "create a one;fsync a;fsync-dir .;replace a four", "a=four", "a=one"},
    {"AnUnlinkedFileComesBack", "create a one;fsync a;fsync-dir .;unlink a", "", "a=one"},
    {"AnUnlinkThatWasSyncedStays", "create a one;fsync a;fsync-dir .;unlink a;fsync-dir .", "", ""},
    {"ARenameIsUndone", "create a one;fsync a;fsync-dir .;rename a b", "b=one", "a=one"},
    {"ARenameOverAnotherIsUndone",
     "create a one;fsync a;create b two;fsync b;fsync-dir .;rename a b", "b=one", "a=one b=two"},
    {"ASyncedRenameStays", "create a one;fsync a;fsync-dir .;create b two;fsync b;rename b a;fsync-dir .",
     "a=two", "a=two"},
    {"ASynchronousWriteIsDurable", "create a one;fsync a;fsync-dir .;append-sync a two", "a=onetwo", "a=onetwo"},
    {"FdatasyncMakesTheLongerFileDurable", "create a one;fsync a;fsync-dir .;append a two;fdatasync a", "a=onetwo",
     "a=onetwo"},
    {"AHardLinkIsAnEntryOfItsOwn", "create a one;fsync a;fsync-dir .;link a b", "a=one b=one", "a=one"},
    {"AHardLinkStaysOnceItsFolderIsSynced", "create a one;fsync a;link a b;fsync-dir .;unlink a;fsync-dir .",
     "b=one", "b=one"},
    {"OneOfTwoNamesComesBack", "create a one;fsync a;link a b;fsync-dir .;unlink a", "b=one", "a=one b=one"},
    {"WhatIsWrittenByOneNameIsSyncedByTheOther", "create a one;link a b;fsync-dir .;append a two;fsync b",
     "a=onetwo b=onetwo", "a=onetwo b=onetwo"},
    {"AFolderGoesWithAllThatIsInIt", "mkdir d;create d/a one;fsync d/a;fsync-dir d", "d/= d/a=one", ""},
    {"AFolderStaysOnceItsParentIsSynced", "mkdir d;fsync-dir .;create d/a one;fsync d/a;fsync-dir d",
     "d/= d/a=one", "d/= d/a=one"},
    {"ARemovedFolderComesBack", "mkdir d;fsync-dir .;rmdir d", "", "d/="},
    {"AFolderThatIsNotEmptyStays", "mkdir d;fsync-dir .;create d/a x;rmdir d = ENOTEMPTY;unlink d/a;fsync-dir d", "d/=", "d/="},
    {"AFolderThatIsNotEmptyIsNotReplaced",
     "mkdir d;mkdir e;create e/a x;fsync-dir .;fsync-dir e;fsync e/a;rename d e = ENOTEMPTY", "d/= e/= e/a=x",
     "d/= e/= e/a=x"},
    {"ARenameToAnotherFolderIsDurableWithThatFolder",
     "mkdir d;create a one;fsync a;fsync-dir .;rename a d/b;fsync-dir d", "d/= d/b=one", "a=one d/= d/b=one"},
    {"ARenameToAnotherFolderIsUndoneWhereOnlyTheOldOneIsSynced",
     "mkdir d;create a one;fsync a;fsync-dir .;rename a d/b;fsync-dir .", "d/= d/b=one", "a=one d/="},
    {"ARenameToAnotherFolderIsDoneWithBoth",
     "mkdir d;create a one;fsync a;fsync-dir .;rename a d/b;fsync-dir .;fsync-dir d", "d/= d/b=one", "d/= d/b=one"},
    {"ANewFileStaysWhereAnOlderOneWouldComeBack",
     "mkdir d;create a one;fsync a;fsync-dir .;rename a d/b;create a two;fsync a;fsync-dir .", "a=two d/= d/b=one",
     "a=two d/="},
    {"AnEmptyFolderIsReplaced", "mkdir d;mkdir e;create d/a x;fsync d/a;fsync-dir d;fsync-dir .;rename d e;fsync-dir .",
     "e/= e/a=x", "e/= e/a=x"},
};

TEST_F(DiskProgram, LosesWhatWasNotSyncedAndNothingElse) {
  ask("names posix");
  lose_after_each(kScripts);
}

// Of a file system that keeps names in a journal: a sync writes it up to the last change of its file.
const Script kJournalScripts[] = {
    {"ANameIsDurableWithItsFile", "create a one;fsync a", "a=one", "a=one"},
    {"ANameIsDurableWithAnotherFile", "create b two;create a one;fsync a", "a=one b=two", "a=one b="},
    {"ANameThatIsNewerThanTheLastSyncIsGone", "create a one;fsync a;create b two", "a=one b=two", "a=one"},
    {"AFolderIsDurableWithAFileInIt", "mkdir d;create d/a one;fsync d/a", "d/= d/a=one", "d/= d/a=one"},
    {"ARenameWithoutASyncIsUndone", "create a one;fsync a;rename a b", "b=one", "a=one"},
    {"ARenameIsDurableWithALaterChange", "create a one;fsync a;rename a b;create c x;fsync c", "b=one c=x", "b=one c=x"},
    {"AnUnlinkIsDurableWithALaterChange", "create a one;fsync a;unlink a;create b x;fsync b", "b=x", "b=x"},
    {"ASyncOfAnUnchangedFileCommitsNothing", "create a one;fsync a;create b x;fsync a", "a=one b=x", "a=one"},
    {"NorDoesFdatasyncOfAnOverwrite", "create a one;fsync a;create b x;rewrite a X;fdatasync a", "a=Xne b=x", "a=Xne"},
    {"ButFsyncDoes", "create a one;fsync a;create b x;rewrite a X;fsync a", "a=Xne b=x", "a=Xne b="},
    {"ATruncationIsDurableWithALaterChange", "create a one;fsync a;replace a two;create b x;fsync b", "a=two b=x", "a= b=x"},
    {"AnExchangeIsUndone", "create a one;fsync a;create b two;fsync b;exchange a b", "a=two b=one", "a=one b=two"},
    {"AMoveReplacesNothing", "create a 1;fsync a;create b 2;fsync b;move a b = EEXIST;move a c;fsync c", "b=2 c=1", "b=2 c=1"},
    {"AppendsSinceTheSyncGo", "create a one;fsync a;append a two;create b x;fsync b", "a=onetwo b=x", "a=one b=x"},
};

TEST_F(DiskProgram, SparesFilesOneOutcome) {
  using testing::ElementsAre;
  const std::string append = "create log1 one;fsync log1;append log1 two;append log1 six";
  const std::set<std::string> all = states_after(append, "lost:other");
  EXPECT_THAT(all, testing::Contains("log1=one000000"));
  EXPECT_THAT(states_after(append, "zeros:log*"), ElementsAre("log1=one", "log1=onetwo", "log1=onetwosix"));
  EXPECT_THAT(states_after(append, "torn:log*"), ElementsAre("log1=one"));
  EXPECT_THAT(states_after(append, "lost:other lost:log*"), ElementsAre("log1=onetwosix"));
  EXPECT_THAT(states_after("create tmp x;fsync tmp;rename tmp meta", "lost:meta"), ElementsAre("meta=x"));
}

TEST_F(DiskProgram, NamesTheFilesThatAPowerLossChanged) {
  play("mkdir d;create d/a one;create b x;fsync b;fsync d/a;append d/a more;rename b c");
  EXPECT_THAT(ask("lose"), testing::MatchesRegex("ok files=1 bytes=4 torn=0 entries=1 posix_only=0 unheld=0 age=[0-9]+: d/a lost 4 bytes, rename of b to c undone"));
  EXPECT_EQ(ask("lose"), "ok files=0 bytes=0 torn=0 entries=0 posix_only=0 unheld=0 age=1");
}

TEST_F(DiskProgram, CountsWhatOnlyStrictRulesUndo) {
  const std::pair<const char*, int> scripts[] = {
      {"create a x", 0},  // a journal may lose it too
      {"create a x;fsync a", 1},
      {"create a x;fsync a;create b x", 1},
      {"create a x;fsync a;fsync-dir .", 0},
      {"mkdir d;create d/a x;fsync-dir d", 1},
      {"create a;truncate a 1;fsync-dir .;create b;fsync-dir .", 1},
      {"create a x;fsync a;truncate a 0;create b x;fsync-dir .", 1}};
  for (const bool strict : {true, false}) {
    ask(strict ? "names posix" : "names journal");
    for (const auto& [script, count] : scripts) {
      play(script);
      EXPECT_THAT(ask("lose"), testing::HasSubstr("posix_only=" + std::to_string(strict ? count : 0))) << script;
      clear();
    }
  }
}

TEST_F(DiskProgram, WithAJournalNamesBecomeDurableInOrder) { lose_after_each(kJournalScripts); }

TEST_F(DiskProgram, ASyncThatHangsWhenThePowerFailsHasSyncedNothing) {
  play("create a base;fsync a;append a more");
  const int fd = ::open(path("a").c_str(), O_WRONLY);
  ask("hang");
  const pid_t syncing = ::fork();
  if (syncing == 0) ::_exit(::fsync(fd) == 0 ? 0 : errno);
  // The program serves a request that is queued before a command that comes later.
  const std::string proc = "/proc/" + std::to_string(syncing);
  while (!read_whole(proc + "/syscall").starts_with(std::to_string(SYS_fsync) + " "))
    ASSERT_EQ(::waitpid(syncing, nullptr, WNOHANG), 0) << "the sync did not hang";
  ask("abort");
  int status = 0;
  ::waitpid(syncing, &status, 0);
  EXPECT_EQ(WEXITSTATUS(status), EIO);
  ::close(fd);
  ask("lose");
  EXPECT_EQ(read_whole(path("a")), "base");
}

TEST_F(DiskProgram, AWriteThatOverlapsASyncIsNotDurable) {
  play("create a before");
  const Fd file(::open(path("a").c_str(), O_WRONLY));
  ASSERT_TRUE(tracer_.start());
  ask("overlap 3600000");
  const pid_t syncing = ::fork();
  if (syncing == 0) {
    ::close(to_);
    ::_exit(::fsync(file.get()));
  }
  const std::string status = "/proc/" + std::to_string(syncing) + "/status";
  EXPECT_TRUE(eventually([&] { return read_whole(status).find("tracing stop") != std::string::npos; }));
  play("append a during");
  ask("lose");
  EXPECT_EQ(content(), "a=before");
  tracer_.stop();  // releases it
  int exit = -1;
  ::waitpid(syncing, &exit, 0);
  EXPECT_EQ(exit, 0);
}

TEST_F(DiskProgram, AnAppendIsCutAtPagesAndMayHaveAGap) {
  const std::string added(30000, 'x');
  std::set<int> sizes;
  bool gap = false;
  for (const std::string& state : states_after("create a base;fsync a;append a " + added)) {
    EXPECT_TRUE(state.starts_with("a=base"));
    sizes.insert(static_cast<int>(state.size()) - 2);
    gap |= state.find("0x") != std::string::npos;
  }
  EXPECT_THAT(sizes,
              testing::IsSubsetOf({4, 4096, 8192, 12288, 16384, 20480, 24576, 28672, 30004}));
  EXPECT_GT(sizes.size(), 3U);
  EXPECT_TRUE(gap);
}

TEST_F(DiskProgram, ANewFileWithinOnePageIsEmptyZeroedOrWhole) {
  const std::string text(3000, 'x');
  EXPECT_THAT(states_after("create a " + text + ";fsync-dir ."),
              testing::ElementsAre("a=", "a=" + std::string(3000, '0'), "a=" + text));
}

TEST_F(DiskProgram, AnySyncFlushesADirectOverwriteButNoCachedOne) {
  const std::string rest(509, 'x');  // of a sector
  const std::string files = "create a old" + rest + ";create b old;fsync a;fsync b;fsync-dir .;";
  const std::string other = ";rewrite b log;fdatasync b";
  EXPECT_THAT(states_after(files + "write-direct a new" + rest + other),
              testing::Each(testing::HasSubstr("a=new")));
  for (const std::string& unsafe : {"write-direct a new" + rest, "rewrite a new" + other})
    EXPECT_THAT(states_after(files + unsafe), testing::Contains(testing::HasSubstr("a=old")));
}

TEST_F(DiskProgram, GrowthAndWhatIsOnTheDeviceAreDurableWithALaterRename) {
  const std::string sector(512, 'x');
  const std::pair<std::string, std::string> habits[] = {
      {"create t;truncate t 3", "a=000"},
      {"create t;allocate t 3", "a=000"},
      {"create t one;read-direct t", "a=one"},
      {"create t;write-direct t " + sector, "a=" + sector}};
  for (const auto& [habit, state] : habits)
    EXPECT_THAT(states_after(habit + ";rename t a;fsync-dir ."), testing::ElementsAre(state))
        << habit;
}

TEST_F(DiskProgram, NewSpaceSurvivesOnlyWithAnEarlierRename) {
  EXPECT_THAT(states_after("create l a;fsync l;create t;fsync t;rename t s;append l b"),
              testing::ElementsAre("l=a s=", "l=a t=", "l=a0 s=", "l=ab s="));
  EXPECT_THAT(states_after("create l;allocate l 1;create t;fsync t;rename t s;rewrite l b"),
              testing::ElementsAre("l=0 s=", "l=0 t=", "l=b s="));
  EXPECT_THAT(states_after("create l a;fsync l;create t;fsync t;rename t s;rewrite l b"),
              testing::Contains("l=b t="))
      << "an overwrite needs no journal";
}

TEST_F(DiskProgram, AnAppendWithoutAnEarlierRenameIsMarkedAsPosixOnly) {
  ask("names posix");
  int marked = 0;
  for (int seed = 1; seed <= 10; ++seed) {
    play("create l a;fsync l;create t;fsync-dir .;rename t s;append l b");
    const bool posix_only =
        ask("lose " + std::to_string(seed)).find("posix_only=1") != std::string::npos;
    EXPECT_EQ(posix_only, fs::file_size(path("l")) == 2);
    marked += posix_only ? 1 : 0;
    clear();
  }
  EXPECT_GT(marked, 0);
}

TEST_F(DiskProgram, AnySectorThatWasOverwrittenMayStay) {
  const std::string old(4 * 512, 'a'), written(4 * 512, 'b');
  std::set<std::string> left;
  for (int seed = 1; seed <= 40; ++seed) {
    play("create a " + old + ";fsync a;rewrite a " + written);
    ask("lose " + std::to_string(seed));
    std::string sectors;
    const std::string text = read_whole(path("a"));
    ASSERT_EQ(text.size(), old.size());
    for (size_t at = 0; at < text.size(); at += 512) {
      EXPECT_EQ(text.substr(at, 512), std::string(512, text[at]));
      sectors += text[at];
    }
    left.insert(sectors);
    play("unlink a;fsync-dir .");
  }
  EXPECT_GT(left.size(), 8u) << "of 16";
}

TEST_F(DiskProgram, WhatWasSyncedStaysWhateverTheSeed) {
  for (int seed = 1; seed <= 20; ++seed) {
    play("create a one;fsync a;append a two;rewrite a XY;fsync a");
    ask("lose " + std::to_string(seed));
    EXPECT_EQ(content(), "a=XYetwo");
    play("unlink a;fsync-dir .");
  }
}

TEST_F(DiskProgram, AFileThatWasReplacedInPlaceMayBeEmpty) {
  EXPECT_THAT(states_after("create a one;fsync a;replace a four"),
              testing::ElementsAre("a=", "a=0000", "a=four", "a=one"));
}

TEST_F(DiskProgram, AnAppendMayLeaveZeros) {
  EXPECT_THAT(states_after("create a one;fsync a;append a two"),
              testing::ElementsAre("a=one", "a=one000", "a=onetwo"));
}

TEST_F(DiskProgram, ARenameMaySurviveWithoutItsDataUnlessThatWasSynced) {
  EXPECT_THAT(states_after("create a one;fsync a;create b two;rename b a"), testing::Contains("a="));
  EXPECT_THAT(states_after("create a one;fsync a;create b two;fsync b;rename b a"),
              testing::ElementsAre("a=one b=two", "a=two"));
}

TEST_F(DiskProgram, ADirectoryIsSyncedByItsDescriptor) {
  ask("names posix");
  play("mkdir w.tmp");
  Fd folder(::open(path("w.tmp").c_str(), O_RDONLY | O_DIRECTORY));
  play("rename w.tmp w;fsync-dir .;create w/seg one;fsync w/seg");
  ASSERT_EQ(::fsync(folder.get()), 0);
  folder = Fd();
  ask("lose");
  EXPECT_EQ(content(), "w/= w/seg=one");
}

TEST_F(DiskProgram, TheKernelForgetsADirectoryThatAPowerLossMoved) {
  play("mkdir old;create old/a one;fsync old/a;rename old new;mkdir gone;read new/a");
  ask("lose");
  play("read new/a = ENOENT;read old/a;mkdir gone;create gone/b two");
}

TEST_F(DiskProgram, ASynchronousWriteSyncsOnlyItself) {
  play("create a " + std::string(8192, 'x') + ";fsync a;rewrite a LOST;append-sync a kept");
  ask("lose");
  EXPECT_EQ(read_whole(path("a")), std::string(8192, 'x') + "kept");
}

TEST_F(DiskProgram, AnOpenFileWithoutANameStillWorks) {
  for (const char* removal : {"unlink a", "create b two;rename b a;unlink a"}) {
    play("create a one");
    const Fd file(::open(path("a").c_str(), O_RDWR));
    play(removal);
    struct stat info {};
    ASSERT_EQ(::fstat(file.get(), &info), 0) << strerror(errno);
    EXPECT_EQ(info.st_size, 3);
    EXPECT_EQ(info.st_nlink, 0u);
    EXPECT_EQ(::fchmod(file.get(), 0600), 0) << strerror(errno);
  }
}

TEST_F(DiskProgram, HardLinksAreOneFile) {
  play("create a one;link a b");
  const Fd first(::open(path("a").c_str(), O_RDWR)), second(::open(path("b").c_str(), O_RDWR));
  ASSERT_EQ(::flock(first.get(), LOCK_EX), 0);
  EXPECT_EQ(::flock(second.get(), LOCK_EX | LOCK_NB), -1);
  play("unlink a");
  EXPECT_EQ(fs::hard_link_count(path("b")), 1u);
}

TEST_F(DiskProgram, HasTemporaryFilesAndExtendedAttributes) {
  const Fd file(::open(data().c_str(), O_TMPFILE | O_RDWR, 0600));
  ASSERT_TRUE(file) << strerror(errno);
  ASSERT_EQ(::write(file.get(), "one", 3), 3);
  ASSERT_EQ(::linkat(AT_FDCWD, proc_path(file.get()).c_str(), AT_FDCWD, path("a").c_str(), AT_SYMLINK_FOLLOW), 0);
  EXPECT_EQ(content(), "a=one");
  ASSERT_EQ(::setxattr(path("a").c_str(), "trusted.x", "y", 1, 0), 0) << strerror(errno);
  char value = 0;
  EXPECT_EQ(::getxattr(path("a").c_str(), "trusted.x", &value, 1), 1);
  EXPECT_EQ(value, 'y');
}

TEST_F(DiskProgram, AFullDiskRefusesHolesButNotReservations) {
  play("create reserved;create sparse");
  ASSERT_EQ(::fallocate(Fd(::open(path("reserved").c_str(), O_RDWR)).get(), FALLOC_FL_KEEP_SIZE, 0, 4), 0);
  ask("full 0");
  play("append reserved 1234;append reserved 5 = ENOSPC;truncate sparse 100000;rewrite sparse x = ENOSPC");
}

TEST_F(DiskProgram, ACallBlocksAtAnArmedCrashPointOnEitherSide) {
  ask("track points");
  play("create a one");
  for (const auto& [side, left] : {std::pair("before", "a=one"), std::pair("after", "b=one")}) {
    const std::string point = std::string(side) + " rename a following start";
    ask("restarted");
    ask(R"(arm {"unlisted": false, "delays": {")" + point + R"(": 0}})");
    auto rename = std::async(std::launch::async, [&] { return call("rename a b"); });
    EXPECT_TRUE(eventually([&] { return ask("reached") == "ok " + point; }));
    ask("abort");
    EXPECT_EQ(rename.get(), "EIO");
    EXPECT_EQ(content(), left);
  }
}

TEST_F(DiskProgram, WhatAFailedSyncWasToWriteIsNotDurableByTheNextOne) {
  play("create a one;fsync a;fsync-dir .;append a two");
  EXPECT_EQ(ask("fail fsync 2"), "ok");
  play("fsync-dir .;fsync a = EIO;fsync a");
  EXPECT_EQ(ask("look"), "ok failed=1 refused=0 delayed=0");
  EXPECT_EQ(content(), "a=onetwo");
  ask("lose");
  EXPECT_EQ(content(), "a=one" + std::string(3, 0));
}

TEST_F(DiskProgram, AFileThatIsSparedZerosGetsNoneFromAFailedSync) {
  play("create a one;fsync a;append a two");
  ask("fail fsync 1");
  play("fsync a = EIO;fsync a");
  ask("lose 1 zeros:a");
  EXPECT_EQ(content(), "a=onetwo");
}

TEST_F(DiskProgram, AFailedSyncIsReportedOnceToEachDescriptorThatWasOpen) {
  play("create a one;create b two");
  const Fd first(::open(path("a").c_str(), O_RDWR)), second(::open(path("a").c_str(), O_RDWR));
  const Fd copy(::dup(first.get())), other(::open(path("b").c_str(), O_RDWR));
  ask("fail fsync 1");
  EXPECT_EQ(::fsync(first.get()), -1);
  play("fsync a");
  EXPECT_EQ(::fsync(copy.get()), 0);
  EXPECT_EQ(::fsync(other.get()), 0);
  EXPECT_EQ(::fsync(second.get()), -1);
  EXPECT_EQ(::fsync(second.get()), 0);
}

TEST_F(DiskProgram, AFailedSynchronousWriteDropsOnlyItsOwnPages) {
  const std::string page(4096, 'x');
  play("create a " + page);
  ask("fail fsync 1");
  play("append-sync a y = EIO;fsync a");
  ask("lose");
  EXPECT_EQ(read_whole(path("a")), page + '\0');
}

TEST_F(DiskProgram, SyncfsReportsAFailedSyncOrAfterTheHealWritesItsPages) {
  for (const bool healed : {false, true}) {
    play("create a one;fsync a;rewrite a two");
    ask("fail fsync 1");
    play("fsync a = EIO");
    if (healed) ask("heal fail");
    EXPECT_EQ(::ioctl(Fd(::open(data().c_str(), O_RDONLY)).get(), kSyncFileSystemRequest), healed ? 0 : -1);
    ask("lose");
    EXPECT_EQ(content(), healed ? "a=two" : "a=one");
    clear();
  }
}

TEST_F(DiskProgram, AfterAFailedSyncWhatIsWrittenAnewIsDurableWithTheNextOne) {
  play("create a one;fsync a;append a two");
  ask("fail fsync 1");
  play("fsync a = EIO;rewrite a one;fsync a");  // the page is written as a whole
  ask("lose");
  EXPECT_EQ(content(), "a=onetwo");
}

TEST_F(DiskProgram, AfterAFailedSyncOtherPagesAreDurableAroundZeros) {
  const std::string page(4096, 'x');
  play("create a " + page + ";fsync a;append a " + page);
  ask("fail fsync 1");
  play("fsync a = EIO;append a end;fsync a");
  ask("lose");
  EXPECT_EQ(read_whole(path("a")), page + std::string(4096, 0) + "end");
}

TEST_F(DiskProgram, AfterAFailedSyncADirectReadSeesTheDisk) {
  const auto read_directly = [&] {
    alignas(4096) char page[4096];
    const Fd file(::open(path("a").c_str(), O_RDONLY | O_DIRECT));
    return std::string(page, std::max<ssize_t>(::read(file.get(), page, sizeof page), 0));
  };
  const std::string zeros(3, 0);
  const std::pair<std::string, std::string> changes[] = {
      {"rewrite a two", "one"}, {"append a two", "one" + zeros}, {"replace a two", zeros}};
  for (const auto& [change, stored] : changes) {
    play("create a one;fsync a;" + change);
    EXPECT_THAT(read_directly(), testing::EndsWith("two")) << "no sync has failed yet";
    clear();  // that read has written the page back
    play("create a one;fsync a;" + change);
    ask("fail fsync 1");
    play("fsync a = EIO");
    EXPECT_EQ(read_directly(), stored) << change;
    clear();
  }
}

TEST_F(DiskProgram, AFullDiskRefusesAndHasRoomAgain) {
  play("create a one");
  EXPECT_EQ(ask("full 4"), "ok");
  play("append a 1234;append a 5 = ENOSPC;rewrite a XYZ;create b x = ENOSPC");
  EXPECT_EQ(ask("heal full"), "ok failed=0 refused=2 delayed=0");
  play("append a 5");
  EXPECT_EQ(read_whole(path("a")), "XYZ12345");
}

TEST_F(DiskProgram, TheCallThatIsToldFailsOnce) {
  play("create a one");
  EXPECT_EQ(ask("fail write 1"), "ok");
  play("append a two = EIO;append a four");
  EXPECT_EQ(read_whole(path("a")), "onefour");
  EXPECT_EQ(ask("fail write 3"), "ok");
  play("append a 5;append a 6;append a 7 = EIO;append a 8");
  EXPECT_EQ(read_whole(path("a")), "onefour568");
  EXPECT_EQ(ask("fail read 2"), "ok");
  play("read a;read a = EIO;read a");
  EXPECT_EQ(ask("heal fail"), "ok failed=1 refused=0 delayed=0");
}

TEST_F(DiskProgram, AnAllocatedPartIsAsItWasSynced) {
  play("create a one");
  const int fd = ::open(path("a").c_str(), O_RDWR);
  ASSERT_EQ(::fallocate(fd, 0, 0, 8192), 0) << strerror(errno);
  ASSERT_EQ(::fsync(fd), 0);
  ASSERT_EQ(::pwrite(fd, "two", 3, 4096), 3);
  ASSERT_EQ(::fallocate(fd, 0, 8192, 4096), 0);
  ::close(fd);
  ask("lose");
  EXPECT_EQ(read_whole(path("a")), "one" + std::string(8189, 0));
}

TEST_F(DiskProgram, WhatIsWrittenThroughAMappingIsDurableOnceItWasSynced) {
  play("create a one;fsync a");
  const int fd = ::open(path("a").c_str(), O_RDWR);
  const auto mapped =
      static_cast<char*>(::mmap(nullptr, 3, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0));
  ASSERT_NE(mapped, MAP_FAILED) << strerror(errno);
  mapped[0] = 'O';
  EXPECT_EQ(::msync(mapped, 3, MS_SYNC), 0) << strerror(errno);
  mapped[1] = 'N';
  ::munmap(mapped, 3);
  ::close(fd);
  EXPECT_EQ(content(), "a=ONe");
  ask("lose");
  EXPECT_EQ(content(), "a=One");
}

TEST_F(DiskProgram, ALossOfMappedDataHasNoAge) {
  const auto change_through_mapping = [&] {
    const Fd file(::open(path("a").c_str(), O_RDWR));
    void* mapped = ::mmap(nullptr, 3, PROT_READ | PROT_WRITE, MAP_SHARED, file.get(), 0);
    ASSERT_NE(mapped, MAP_FAILED) << strerror(errno);
    ++*static_cast<char*>(mapped);
    ::munmap(mapped, 3);
  };
  play("create a one;fsync a");
  change_through_mapping();
  EXPECT_THAT(ask("lose"), testing::HasSubstr(" age=0: a lost "));
  change_through_mapping();
  play("fsync a;append a two");
  EXPECT_THAT(ask("lose"), testing::ContainsRegex(" age=[1-9][0-9]*: a lost "));
}

TEST_F(DiskProgram, AnswersMisalignedDirectWritesAndAQuestionForFlagsAsExt4) {
  const Fd file(::open(path("a").c_str(), O_RDWR | O_CREAT | O_DIRECT, 0644));
  alignas(4096) const char page[4096] = {};
  for (const auto& [at, size] : {std::pair(3, 512), std::pair(0, 100)}) {
    EXPECT_EQ(::pwrite(file.get(), page, size, at), -1);
    EXPECT_EQ(errno, EINVAL);
  }
  EXPECT_EQ(content(), "a=");
  EXPECT_EQ(::pwrite(file.get(), page, 512, 512), 512);
  int64_t flags = 0;
  EXPECT_EQ(::ioctl(file.get(), FS_IOC_GETFLAGS, &flags), 0) << strerror(errno);
  EXPECT_EQ(flags, FS_EXTENT_FL);
}

TEST_F(DiskProgram, ItsEndLeavesTheFolderAsItWasSeenAndNothingMounted) {
  play("create a one;mkdir d;create d/b two;unlink a;create c three");
  stop();
  EXPECT_EQ(content(), "c=three d/= d/b=two");
  EXPECT_EQ(read_whole("/proc/self/mounts").find(data()), std::string::npos);
  for (const auto& entry : fs::directory_iterator(scratch_.path())) EXPECT_EQ(entry.path().filename(), "data");
}

TEST_F(DiskProgram, WhatIsMadeBelongsToWhoMadeIt) {
  constexpr uid_t kUser = 12'345;
  constexpr gid_t kGroup = 23'456;
  fs::permissions(scratch_.path(), fs::perms::all);
  fs::permissions(data(), fs::perms::all);
  ASSERT_EQ(::setegid(kGroup), 0);
  ASSERT_EQ(::seteuid(kUser), 0);
  play("create file x;mkdir folder");
  EXPECT_EQ(::symlink("file", path("link").c_str()), 0);
  EXPECT_EQ(::mkfifo(path("pipe").c_str(), 0600), 0) << strerror(errno);
  ASSERT_EQ(::seteuid(0), 0);
  ASSERT_EQ(::setegid(0), 0);
  for (const char* name : {"file", "folder", "link", "pipe"}) {
    struct stat info {};
    EXPECT_EQ(::lstat(path(name).c_str(), &info), 0) << name;
    EXPECT_EQ(info.st_uid, kUser) << name;
    EXPECT_EQ(info.st_gid, kGroup) << name;
  }
}

TEST_F(DiskProgram, HasDescriptorsForMoreFilesThanAreUsual) {
  stop();
  rlimit usual{};
  ASSERT_EQ(::getrlimit(RLIMIT_NOFILE, &usual), 0);
  const rlimit low{32, usual.rlim_max};
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &low), 0);
  start();
  ASSERT_EQ(::setrlimit(RLIMIT_NOFILE, &usual), 0);
  for (int i = 0; i < 40; ++i) play("create " + std::to_string(i) + " x");
  play("fsync-dir .");
  EXPECT_TRUE(ask("lose").starts_with("ok files=40 bytes=40 "));
}

TEST_F(DiskProgram, AFileIsReadThroughAMappingToo) {
  play("create a one;fsync a");
  const int fd = ::open(path("a").c_str(), O_RDONLY);
  void* mapped = ::mmap(nullptr, 3, PROT_READ, MAP_PRIVATE, fd, 0);
  ASSERT_NE(mapped, MAP_FAILED) << strerror(errno);
  EXPECT_EQ(std::string(static_cast<char*>(mapped), 3), "one");
  ::munmap(mapped, 3);
  ::close(fd);
}

TEST_F(DiskProgram, ABitFlipsOnlyBeforeTheLastSyncedWriteOfAMatchingFile) {
  ask("track damage");
  play("mkdir wal;create wal/1 a;fsync wal/1;fsync wal/1;append wal/1 b");
  play("create other x;fsync other;append-sync other y");
  EXPECT_EQ(ask("damageable flip log 1 wal/*"), "ok") << "one synced write looks like a torn one";
  EXPECT_EQ(ask("logs"), "ok : other");
  play("fsync wal/1;append wal/1 c");
  for (int seed = 1; seed <= 20; ++seed) {
    ASSERT_EQ(ask("damage flip log " + std::to_string(seed) + " wal/*"), "ok flipped a bit at byte 0 of wal/1");
    EXPECT_EQ(ask("noticed"), "ok");
    const std::string damaged = read_whole(path("wal/1"));
    EXPECT_EQ(__builtin_popcount(static_cast<unsigned char>(damaged.at(0) ^ 'a')), 1);
    EXPECT_EQ(damaged.substr(1), "bc");
    EXPECT_EQ(ask("noticed"), "ok yes");
    ask("heal damage");
    EXPECT_EQ(content(), "other=xy wal/= wal/1=abc");
  }
}

TEST_F(DiskProgram, OlderDamageHitsTheSegmentBeforeTheNewestAndSparesItsLastWrite) {
  ask("track damage");
  play("create 1 a;fsync 1;append-sync 1 b");
  EXPECT_EQ(ask("damage older flip log 1 *"), "ok flipped a bit at byte 0 of 1") << "the only one";
  ask("heal damage");
  play("create 2 c;fsync 2;append-sync 2 d");
  ASSERT_EQ(::truncate(path("2").c_str(), 2), 0) << "this cuts off no write";
  play("create 3 e;fsync 3;append-sync 3 f");
  EXPECT_EQ(ask("damage flip log 1 *"), "ok flipped a bit at byte 0 of 3");
  for (int seed = 1; seed <= 10; ++seed)
    EXPECT_EQ(ask("damage older flip log " + std::to_string(seed) + " *"), "ok flipped a bit at byte 0 of 2");
  EXPECT_EQ(ask("damage older missing log 1 *"), "ok removed 3");
  ASSERT_EQ(::truncate(path("2").c_str(), 1), 0);
  EXPECT_EQ(ask("damageable older flip log 1 2"), "ok") << "its first write is now its last";
}

TEST_F(DiskProgram, EveryKindOfDamageIsSeenAndUndone) {
  ask("track damage");
  play("create a xy;fsync a;rewrite a AB;fsync a;append-sync a c");
  const std::pair<std::string, std::string> kinds[] = {{"zero log", std::string("a=\0\0c", 5)},
                                                       {"zero whole", std::string("a=\0\0\0", 5)},
                                                       {"stale log", "a=xyc"},
                                                       {"truncate log", "a=A"},
                                                       {"missing whole", ""}};
  for (const auto& [kind, damaged] : kinds) {
    SCOPED_TRACE(kind);
    ASSERT_NE(ask("damage " + kind + " 1 a"), "ok");
    EXPECT_EQ(ask("noticed"), "ok");
    EXPECT_EQ(content(), damaged);
    EXPECT_EQ(ask("noticed"), "ok yes");
    ask("heal damage");
    EXPECT_EQ(content(), "a=ABc");
  }
}

TEST_F(DiskProgram, AHealKeepsWhatTheStoreHasPutInThePlaceOfTheLoss) {
  ask("track damage");
  play("create a AB;fsync a");
  ask("damage truncate whole 1 a");
  play("append a new");
  ask("heal damage");
  EXPECT_EQ(content(), "a=Anew");
  ask("damage missing whole 1 a");
  play("create a other");
  ask("heal damage");
  EXPECT_EQ(content(), "a=other");
}

TEST_F(DiskProgram, ADelayedSyncWaitsUntilTheHealAndIsDurable) {
  play("create a one;fsync-dir .");
  ASSERT_EQ(ask("slow 600000"), "ok");
  auto sync = std::async(std::launch::async, [&] { return call("fsync a"); });
  EXPECT_TRUE(eventually([&] { return ask("look") == "ok failed=0 refused=0 delayed=1"; }));
  EXPECT_EQ(sync.wait_for(std::chrono::seconds(0)), std::future_status::timeout);
  ask("heal slow");
  EXPECT_EQ(sync.get(), "");
  ask("lose");
  EXPECT_EQ(content(), "a=one");
}

TEST_F(DiskProgram, AFlippedBitGoesWithItsData) {
  ask("track damage");
  for (const char* change : {"rewrite a X", "replace a Xb", "unlink a;create a Xb"}) {
    SCOPED_TRACE(change);
    play("create a a;fsync a;append-sync a b");
    ASSERT_EQ(ask("damage flip log 1 a"), "ok flipped a bit at byte 0 of a");
    play(change);
    EXPECT_EQ(content(), "a=Xb");
    EXPECT_EQ(ask("damageable flip log 1 a"), "ok");
    play("unlink a");
  }
}

TEST_F(DiskProgram, AFileThatIsOpenAndUnlinkedIsStillRead) {
  play("create a one");
  const int fd = ::open(path("a").c_str(), O_RDONLY);
  play("unlink a;fsync-dir .");
  char text[8] = {};
  EXPECT_EQ(::pread(fd, text, sizeof text, 0), 3);
  EXPECT_STREQ(text, "one");
  ::close(fd);
}

}  // namespace
}  // namespace assay::agent
