#include "targets/agent/process/image_roots.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/testing/test_support.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

class InImage : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_mounts());
    const char* copy = R"(cd "$0" && mkdir -p ../node/data var/db && echo seed >var/db/file &&
        { echo /bin/sh; ldd /bin/sh | grep -o '/[^ ]*'; } | xargs cp -L --parents -t .)";
    std::filesystem::create_directory(view_.image);
    const auto copied = run_tool({"sh", "-c", copy, view_.image});
    ASSERT_TRUE(copied) << copied.error().message;
  }

  // What the script prints after the volumes are prepared, or the first error.
  std::string shell(const std::string& script, const std::string& user = "0:0") {
    const ChildSpec spec{
        .argv = {"/bin/sh", "-c", script}, .cwd = "/", .user = user, .view = view_};
    std::string printed;
    for (const auto& child : {roots_.preparing(spec), roots_.inside(spec)}) {
      const auto ran = child ? run_child(*child, "sh", 30'000) : child.error();
      if (!ran) return ran.error().message;
      printed = ran->out;
    }
    return printed;
  }

  ScratchFolder scratch_;
  FileView view_{
      .folder = scratch_.path("node"), .image = scratch_.path("image"), .volumes = {"/var/db"}};
  ImageRoots roots_;
};

TEST_F(InImage, AVolumeStartsWithTheImagesFilesAndBelongsToTheUser) {
  EXPECT_EQ(shell("read x </var/db/file && echo $x more >/var/db/file", "7:8"), "");
  EXPECT_EQ(scratch_.read("node/data/db/file"), "seed more\n");
  EXPECT_EQ(scratch_.read("image/var/db/file"), "seed\n");
}

TEST_F(InImage, AVolumeIsADirectoryThatDoesNotHideTheNodesFolder) {
  view_.volumes = {scratch_.path()};
  EXPECT_THAT(shell("true"), testing::HasSubstr("would hide " + view_.folder));
  view_.volumes = {"/var/db/file"};
  EXPECT_THAT(shell("true"), testing::HasSubstr("expected a directory"));
}

TEST_F(InImage, AFailureToEnterItIsNotAnExitOfTheProgram) {
  ASSERT_EQ(shell("true"), "");
  const auto child =
      roots_.inside({.argv = {"/bin/sh", "-c", ":"}, .cwd = "/", .user = "0:0", .view = view_});
  ASSERT_TRUE(child) << child.error().message;
  std::filesystem::remove_all(view_.folder);
  const auto started = spawn(*child);
  ASSERT_FALSE(started);
  EXPECT_THAT(started.error().message, testing::HasSubstr("cannot mount " + view_.folder));
}

TEST_F(InImage, OtherChangesLastButStayOutOfTheImage) {
  EXPECT_EQ(shell("echo kept >/note"), "");
  EXPECT_EQ(shell("read x </note; echo $x ${HOME-no home}"), "kept no home\n");
  EXPECT_FALSE(std::filesystem::exists(scratch_.path("image/note")));
}

TEST_F(InImage, NoLinkLeadsOutOfIt) {
  const ScratchFolder outside;
  const std::string through_proc = "/proc/" + std::to_string(::getpid()) + "/root" + outside.path();
  int count = 0;
  for (const std::string& target : {outside.path(), "../../../.." + outside.path(), through_proc}) {
    view_.image = scratch_.path("image" + std::to_string(++count));
    std::filesystem::copy(scratch_.path("image"), view_.image,
                          std::filesystem::copy_options::recursive);
    std::filesystem::create_symlink(target, view_.image + "/out");
    view_.volumes = {};
    EXPECT_THAT(shell("echo x >/out/file"), testing::HasSubstr("cannot create"));
    view_.volumes = {"/out/volume"};
    EXPECT_THAT(shell("true"), testing::HasSubstr("cannot mount /out/volume"));
    EXPECT_TRUE(std::filesystem::is_empty(outside.path())) << target;
  }
}

}  // namespace
}  // namespace assay::agent
