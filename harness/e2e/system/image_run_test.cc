// Stores that run from container images and root directories.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/sysmacros.h>

#include <filesystem>
#include <fstream>
#include <regex>

#include "checkers/base/formatting.h"
#include "harness/e2e/program.h"
#include "targets/backends/process/lab/lab.h"
#include "targets/digest/sha256.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class ImageRun : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_fuse());
    for (const char* program : {"etcd", "skopeo", "umoci"})
      ASSAY_SKIP_IF(prerequisites::missing_program(program));
    ASSERT_EQ(shell("cp \"$0\"/targets/adapters/examples/protocols/etcd-image.json . && "
                    "\"$0\"/harness/e2e/etcd_image.sh && chmod -R a+rX ."),
              "");
  }

  std::string path(const std::string& name) const { return scratch_.path() + "/" + name; }
  // Its output, or its complaints too if it fails. $0 is the source tree.
  std::string shell(const std::string& script) const {
    const Ended ended =
        run({.argv = {"/bin/sh", "-c", script, source_dir()}, .folder = scratch_.path()});
    return ended.code == 0 ? ended.out : "failed: " + ended.out + ended.err;
  }
  Launch here(std::vector<std::string> arguments) const {
    Launch launch = assay(std::move(arguments));
    launch.env = {"PATH=/usr/bin:/bin", "HOME=" + scratch_.path()};
    launch.folder = scratch_.path();
    return launch;
  }
  Launch power_loss(const std::vector<std::string>& more = {}) const {
    std::vector<std::string> arguments{"run",
                                       "--target",
                                       "./etcd-image.json",
                                       "--nemesis",
                                       "power-loss:all",
                                       "--time-limit",
                                       "3s",
                                       "--min-faults",
                                       "1",
                                       "--seed",
                                       "1"};
    arguments.insert(arguments.end(), more.begin(), more.end());
    return here(std::move(arguments));
  }
  std::string latest(const std::string& file) const {
    return text_of_file(path("results/runs/latest/" + file));
  }
  std::string image_id() const {
    return hash_text(shell("skopeo inspect --config --raw docker-archive:etcd.tar"));
  }
  // Its address; empty if it does not start.
  std::string start_registry() {
    std::ofstream(path("registry.yml")) << fmt::format(
        "version: 0.1\nstorage: {{filesystem: {{rootdirectory: {}}}}}\nhttp: {{addr: "
        "'127.0.0.1:0'}}\n",
        path("registry"));
    Program& registry = registry_.emplace(
        Launch{.argv = {"/usr/bin/docker-registry", "serve", path("registry.yml")}});
    std::string address;
    EXPECT_TRUE(registry.wait_for(
        [&](const Ended& so_far) {
          std::smatch match;
          if (std::regex_search(so_far.err, match, std::regex(R"(on (127\.0\.0\.1:\d+)\D)")))
            address = match[1];
          return !address.empty();
        },
        std::chrono::seconds(30)));
    return address;
  }

  ScratchFolder scratch_;
  std::optional<Program> registry_;
};

TEST_F(ImageRun, AnOrdinaryUserCutsThePowerOfAnArchive) {
  if (!ordinary_users_may_have_namespaces()) GTEST_SKIP() << "requires user namespaces";
  std::filesystem::create_directory(path("bin"));
  for (const char* program : {"/assay", "/assay-agent"})
    std::filesystem::copy(bin_dir() + program, path("bin"));
  Launch launch = power_loss({"--nodes", "3"});
  launch.argv[0] = path("bin/assay");
  launch.user = kNobody;
  // As on most systems, /dev/fuse is accessible, but only in this process's own mount namespace.
  launch.before_exec = [folder = path("bin")] {
    ::umask(0);
    const bool done =
        ::unshare(CLONE_NEWNS) == 0 &&
        ::mount(nullptr, "/dev", nullptr, MS_PRIVATE, nullptr) == 0 &&
        ::mknod((folder + "/fuse").c_str(), S_IFCHR | 0666, makedev(10, 229)) == 0 &&
        ::mount((folder + "/fuse").c_str(), "/dev/fuse", nullptr, MS_BIND, nullptr) == 0;
    if (!done) ::_exit(125);
    ::umask(022);
  };
  const Ended ended = run(launch);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("power lost"));
  EXPECT_THAT(latest("spec.json"), testing::HasSubstr(image_id()));
}

TEST_F(ImageRun, HostsGetTheImageAndLosePower) {
  ASSAY_SKIP_IF(prerequisites::missing_lab());
  const std::string name = "i" + std::to_string(::getpid());
  const auto lab = lab_up({.name = name, .nodes = 3, .hidden = driver_folders(scratch_)});
  ASSERT_TRUE(lab) << lab.error().message;
  const Ended ended = run(power_loss({"--hosts", lab->hosts_file()}));
  EXPECT_TRUE(lab_down(name));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("power lost"));
}

TEST_F(ImageRun, DataThatTheDescriptionOmitsVoidsAPowerLoss) {
  ASSERT_EQ(shell(R"(sed -i 's|"data": .*|"files": {"data/unused": ["x"]},|;
                            s|/var/lib/etcd/member-data|/tmp/etcd|' etcd-image.json)"),
            "");
  const Ended ended =
      run(power_loss({"--nodes", "1", "--nemesis-interval", "1s", "--fault-duration", "200ms"}));
  EXPECT_EQ(ended.code, 4) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("move /tmp/etcd/"));
}

TEST_F(ImageRun, ARegistryAndAnArchiveConform) {
  ASSAY_SKIP_IF(prerequisites::missing_program("docker-registry"));
  const std::string address = start_registry();
  ASSERT_NE(address, "");
  const std::string reference = address + "/etcd:test";
  ASSERT_EQ(shell("skopeo copy -q --dest-tls-verify=false oci:layout docker://" + reference), "");
  for (const std::string& image : {reference, path("etcd.tar")}) {
    const Ended ended =
        run(here({"try", "./etcd-image.json", "--set", "etcd-image.image=" + image}));
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }
}

TEST_F(ImageRun, APinnedImageWithTheHabitsOfOfficialOnesLosesPower) {
  ASSAY_SKIP_IF(prerequisites::missing_program("docker-registry"));
  if (::geteuid() != 0) GTEST_SKIP() << "a change of user requires root";
  const std::string address = start_registry(), reference = address + "/etcd:3";
  ASSERT_NE(address, "");
  ASSERT_THAT(shell(fmt::format(
                  "\"$0\"/harness/e2e/official_image.sh && skopeo copy -q --dest-tls-verify=false "
                  "--dest-compress-format zstd --digestfile digest oci:official docker://{0} && "
                  "skopeo inspect --raw --tls-verify=false docker://{0}",
                  reference)),
              testing::HasSubstr("tar+zstd"));
  std::ofstream(path("etcd-image.json")) << R"({"name": "official", "image": ")" << reference << "@"
                                         << text_of_file(path("digest")) << R"(",
    "args": ["{client_port}", "{peer_port}", "{peers:{node}=http://{node}:{peer_port}}", "{folder}"],
    "data": ["/var/lib/etcd"], "logs": ["own.log"], "client": {"protocol": "etcd-grpc"},
    "claims": {"read": "linearizable", "durable": "sync", "election_timeout_min": "500ms"}})";
  const Ended ended = run(power_loss({"--nodes", "3"}));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(latest("history.jsonl"), testing::HasSubstr("power lost"));
  EXPECT_THAT(latest("nodes/n2/official.log"), testing::ContainsRegex("starting n2.*starting n2"));
  EXPECT_NE(latest("nodes/n2/own.log"), "");
}

TEST_F(ImageRun, ACompressedArchiveAndAnEngineGiveTheSameImage) {
  std::ofstream(path("docker")) << "#!/bin/sh\n[ \"$*\" = 'save -- etcd:test' ] && cat etcd.tar\n";
  ASSERT_EQ(shell("chmod +x docker && gzip -1k etcd.tar"), "");
  for (const std::string image :
       {"etcd.tar.gz", "docker-archive:etcd.tar.gz:etcd:test", "docker-daemon:etcd:test"}) {
    Launch launch = power_loss({"--plan", "--set", "etcd-image.image=" + image});
    launch.env[0] = "PATH=" + path("") + ":/usr/bin:/bin";
    const Ended ended = run(launch);
    EXPECT_EQ(ended.code, 0) << ended.err;
    EXPECT_EQ("sha256:" + shell("ls .cache/assay/images && rm -r .cache"), image_id() + "\n");
  }
}

TEST_F(ImageRun, AProgramForAnotherProcessorIsCalledSo) {
  // No emulator claims this machine number.
  ASSERT_EQ(shell("printf K | dd of=root$(command -v etcd) bs=1 seek=18 conv=notrunc"), "");
  const Ended ended = run(power_loss({"--set", "etcd-image.image=./root"}));
  EXPECT_EQ(ended.code, 255);
  EXPECT_THAT(ended.err, testing::HasSubstr("found one for ELF machine 75"));
}

TEST_F(ImageRun, AnUpgradeGoesFromALayoutToARootDirectory) {
  const Ended ended = run(here({"run", "--target", "./etcd-image.json", "--nodes", "3", "--nemesis",
                                "upgrade", "--time-limit", "5s", "--set",
                                "etcd-image.image=./layout", "--set", "upgrade.image=./root"}));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
}

TEST_F(ImageRun, InitStartsFromTheConfigurationAndMistakesGetOneLine) {
  const Ended made = run(here({"init", "mine", "--image", "./etcd.tar"}));
  ASSERT_EQ(made.code, 0) << made.err;
  const std::string description = text_of_file(path("mine/mine.json"));
  EXPECT_THAT(description, testing::HasSubstr(R"("args": ["--name=default"])"));
  EXPECT_THAT(description, testing::HasSubstr(R"("data": ["/var/lib/etcd"])"));
  EXPECT_EQ(run(here({"run", "--target", "mine/mine.json", "--plan"})).code, 0);
  std::filesystem::create_directory(path("empty"));
  const std::tuple<const char*, int, const char*> mistakes[] = {
      {"./none.tar", 255, "No such file"},
      {"./etcd-image.json", 254, "expected an OCI layout"},
      {"etcd-image.json", 254, "expected ./etcd-image.json"},
      {"./empty", 255, "etcd not found in the image"}};
  for (const auto& [image, code, text] : mistakes) {
    const Ended ended = run(power_loss({"--set", std::string("etcd-image.image=") + image}));
    EXPECT_EQ(ended.code, code) << ended.err;
    EXPECT_THAT(ended.err, testing::HasSubstr(text));
    EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
  }
}

}  // namespace
}  // namespace assay::e2e
