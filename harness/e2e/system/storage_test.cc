// Compression, retention, the index and full disks.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sched.h>
#include <sys/mount.h>

#include <filesystem>
#include <fstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class Storage : public ::testing::Test {
 protected:
  std::string in(const std::string& name) const { return scratch_.path() + "/" + name; }

  static void expect_exit(const Launch& launch, int code, const std::string& text = "") {
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, code) << launch.argv[1] << ": " << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, ::testing::HasSubstr(text));
  }

  // Two runs on a small tmpfs. Once the load has begun, the node runs `command` there and exits.
  Launch crashing_after(const std::string& command) const {
    const std::string disk = in("disk");
    std::filesystem::create_directory(disk);
    std::filesystem::create_symlink(bin_dir() + "/assay-agent", in("assay-agent"));
    std::ofstream(in("assay-raft"))
        << "#!/bin/sh\n'" << bin_dir() << "/assay-raft' \"$@\" &\n"
        << "cd '" << disk << "' || exit\n"
        << "until grep -qs '\"ok\"' latest/history.jsonl; do sleep 0.05; done\n"
        << command << "\nexit 1\n";
    std::filesystem::permissions(in("assay-raft"), std::filesystem::perms::owner_all);
    Launch launch = assay({"run", "--nodes=1", "--nemesis=none", "--net=host", "--fail-fast",
                           "--seeds=1..2", "--bin-dir", scratch_.path(), "--out", disk});
    launch.before_exec = [disk] {
      if (::unshare(CLONE_NEWNS) != 0) ::_exit(126);
      ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr);  // not possible in a chroot
      if (::mount("none", disk.c_str(), "tmpfs", 0, "size=96m") != 0) ::_exit(126);
    };
    return launch;
  }

  void expect_stop_for_space(const std::string& command) const {
    const Ended ended = run(crashing_after(command));
    EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
    EXPECT_THAT(ended.err, ::testing::HasSubstr("No space left on device"));
    EXPECT_THAT(ended.out, ::testing::HasSubstr("1 of 2 runs: 1 failed"));
  }

  ScratchFolder scratch_;
};

TEST_F(Storage, ACertificateIsCompressedPrunedAndIndexed) {
  std::ofstream(in("p.json")) << R"({"cases": [{"name": "a", "time_limit": "1s"}]})";
  const Ended made = run(assay(
      {"certify", "--target=memory", "--profile", in("p.json"), "--compress", "--out", in("out")}));
  ASSERT_THAT(made.out + made.err, ::testing::HasSubstr("disk use: "));
  const std::string suite = std::filesystem::directory_iterator(in("out"))->path();
  const std::string latest = suite + "/runs/latest", history = latest + "/history.jsonl.zst";
  EXPECT_FALSE(std::filesystem::exists(latest + "/history.jsonl"));
  expect_exit(assay({"verify", "--genuine", suite}), 0, "1 history checked again");
  expect_exit(assay({"report", latest}), 0);
  expect_exit(assay({"convert", latest, "-o", in("h.edn")}), 0);
  expect_exit(assay({"check", latest, "--proof", in("proof")}), 0, "VALID");
  const std::string verifier = source_dir() + "/checkers/verify_proof.py";
  expect_exit({.argv = {"/usr/bin/env", "python3", verifier, history, in("proof")}}, 0);

  std::filesystem::resize_file(history, std::filesystem::file_size(history) - 1);
  expect_exit(assay({"check", latest}), 254, "expected valid zstd data");
  expect_exit(assay({"verify", "--genuine", suite}), 5, "expected valid zstd data");

  expect_exit(assay({"certify", "--resume", suite, "--keep-valid=0"}), made.code,
              "1 valid run pruned");
  expect_exit(assay({"verify", "--genuine", suite}), 0, "1 pruned and not checked again");
  expect_exit(assay({"check", latest}), 254, "was pruned");
  expect_exit(assay({"index", in("out")}), 0, "1 certificate, 1 run: 1 valid");
  EXPECT_THAT(text_of_file(in("out/index.html")), ::testing::HasSubstr("/certificate.html"));

  std::filesystem::remove(latest + "/pruned");
  expect_exit(assay({"verify", "--genuine", suite}), 5, "1 with a mismatch");
  expect_exit(assay({"index", in("out")}), 0, "1 damaged");
}

TEST_F(Storage, BadArgumentsAreRefused) {
  expect_exit(assay({"index", in("none")}), 254, "expected a folder");
  expect_exit(assay({"certify", "--plan", "--keep-valid=lots"}), 254, "--keep-valid: expected");
}

TEST_F(Storage, AnExitOnAFullDiskIsNotACrashAndStopsTheSuite) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  expect_stop_for_space("head -c 100M /dev/zero >filler 2>&-");
}

TEST_F(Storage, AnExitAfterAFailedPreallocationIsNotACrash) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  expect_stop_for_space("LC_ALL=C fallocate -l 100M segment");
}

}  // namespace
}  // namespace assay::e2e
