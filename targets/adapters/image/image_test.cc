#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/adapters/image/image_files.h"
#include "targets/adapters/image/image_source.h"
#include "targets/testing/test_support.h"

namespace assay {
namespace {

TEST(ImageSources, OnlyARegistryOnLoopbackMayDoWithoutTls) {
  for (const char* reference : {"localhost/a", "127.0.0.1:5000/a:1", "docker://[::1]:5000/a"})
    EXPECT_TRUE(image_source(reference)->on_loopback) << reference;
  for (const char* reference : {"localhost:1", "localhost.example/a", "127.0.0.1.example/a"})
    EXPECT_FALSE(image_source(reference)->on_loopback) << reference;
}

TEST(ImageSources, ADigestReplacesTheTag) {
  for (const std::string name : {"a", "localhost:5000/a/b"})
    for (const char* pin : {":1.2@sha256:ab", "@sha256:ab"})
      EXPECT_THAT(image_source(name + pin)->names,
                  testing::ElementsAre("docker://" + name + "@sha256:ab"));
}

TEST(ImageSources, AMissingFileIsNotSoughtInARegistry) {
  for (const char* reference : {"none.tar", "dist/none.tgz", "./none", "/none", ""})
    EXPECT_FALSE(image_source(reference)) << reference;
}

TEST(ImageFiles, LinksStayInsideTheRoot) {
  const agent::ScratchFolder root;
  std::filesystem::create_symlink("/etc", root.path("absolute"));
  std::filesystem::create_symlink("../../../etc", root.path("relative"));
  std::filesystem::create_symlink("loop", root.path("loop"));
  EXPECT_EQ(resolve_in_root(root.path(), "/absolute/passwd"), "/etc/passwd");
  EXPECT_EQ(resolve_in_root(root.path(), "/relative/passwd"), "/etc/passwd");
  EXPECT_EQ(resolve_in_root(root.path(), "/loop"), std::nullopt);
  EXPECT_FALSE(root_has(root.path(), "passwd", "/absolute:/relative"));
}

TEST(ImageFiles, AStarStandsForTheNewestVersionThatHasTheFile) {
  const agent::ScratchFolder root;
  for (const std::string version : {"9", "18", "20"})
    std::filesystem::create_directories(root.path("usr/" + version));
  root.write("usr/9/server", "");
  root.write("usr/18/server", "");
  std::filesystem::create_symlink("/usr", root.path("link"));
  EXPECT_EQ(newest_in_root(root.path(), "/link/*/server"), "/link/18/server");
  EXPECT_EQ(newest_in_root(root.path(), "/usr/*/other"), "/usr/*/other");
  EXPECT_EQ(newest_in_root(root.path(), "server"), "server");
}

TEST(ImageFiles, UsersAreThoseOfTheImage) {
  const agent::ScratchFolder root;
  std::filesystem::create_directory(root.path("etc"));
  root.write("etc/passwd", "junk\ndb:x:70:71::/home/db:/bin/sh\n");
  root.write("etc/group", "db:x:71:\ntls:x:80:other,db\n");
  const auto found = [&](const char* user) { return *find_image_user(root.path(), user); };
  EXPECT_THAT(found("db"), testing::FieldsAre(70, testing::ElementsAre(71, 80), "/home/db"));
  EXPECT_THAT(found("70:tls"), testing::FieldsAre(70, testing::ElementsAre(80), "/home/db"));
  EXPECT_THAT(found("1001"), testing::FieldsAre(1001, testing::ElementsAre(0), "/"));
  EXPECT_THAT(found("root"), testing::FieldsAre(0, testing::ElementsAre(0), "/"));
  EXPECT_FALSE(find_image_user(root.path(), "nobody"));
}

TEST(ImageFiles, ADirectoryIsIdentifiedByItsContent) {
  const agent::ScratchFolder one, other;
  one.write("file", "a");
  other.write("file", "a");
  EXPECT_EQ(*list_root_directory(one.path()), *list_root_directory(other.path()));
  other.write("file", "b");
  EXPECT_NE(*list_root_directory(one.path()), *list_root_directory(other.path()));
}

}  // namespace
}  // namespace assay
