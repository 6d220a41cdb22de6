#include "targets/digest/program_hash.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <future>

#include "targets/digest/sha256.h"

namespace assay::program_hash_test {
namespace {

constexpr const char* kOldProgram = "/bin/sh";

// A new thread reads the environment as a child process would.
std::string hash_in_child(const std::string& variable, const std::string& value) {
  ::setenv(variable.c_str(), value.c_str(), 1);
  std::string hash =
      std::async(std::launch::async, [] { return *hash_program(kOldProgram); }).get();
  ::unsetenv(variable.c_str());
  return hash;
}

TEST(ProgramHash, AChildTakesOverTheHashOfTheSameInodeOnly) {
  const std::string hash = *hash_file(kOldProgram);
  EXPECT_EQ(*hash_program(kOldProgram), hash);
  auto [variable, known] = known_program_hashes();
  const size_t place = known.find(hash);
  ASSERT_NE(place, std::string::npos);
  known.replace(place, hash.size(), "inherited");
  EXPECT_EQ(hash_in_child(variable, known), "inherited");
  known.insert(place - 1, "1");  // another time of change
  EXPECT_EQ(hash_in_child(variable, known), hash);
}

TEST(ProgramHash, AProgramThatIsRewrittenAtOnceGetsANewHash) {
  const std::string path = testing::TempDir() + "program-hash-" + std::to_string(::getpid());
  std::ofstream(path) << "one";
  const std::string first = *hash_program(path);
  std::ofstream(path) << "two";
  EXPECT_NE(*hash_program(path), first);
  std::filesystem::remove(path);
  EXPECT_FALSE(hash_program(path).ok());
}

}  // namespace
}  // namespace assay::program_hash_test
