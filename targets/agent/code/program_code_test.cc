#include "targets/agent/code/program_code.h"

#include <gmock/gmock.h>

#include "checkers/base/rng.h"
#include "checkers/testing/testing_paths.h"
#include "targets/agent/code/uncalled.h"
#include "targets/agent/process/child.h"
#include "targets/agent/trace/lock_sites.h"
#include "targets/testing/test_support.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::agent {
namespace {

TEST(ProgramCodes, OfStrippedGoHaveTheOwnFunctionsAndTheirLocks) {
  ASSAY_SKIP_IF(prerequisites::missing_program("go") + prerequisites::missing_breakpoints());
  const ScratchFolder folder;
  folder.write("main.go",
               "package main\nimport \"sync\"\nvar m sync.Mutex\n//go:noinline\nfunc guarded() { "
               "m.Lock(); m.Unlock() }\nfunc main() { guarded() }\n");
  const auto built =
      run_tool({"go", "build", "-ldflags=-s -w", "-o", folder.path("kv"), folder.path("main.go")},
               "", 300'000);
  ASSERT_TRUE(built) << built.error().message;
  const auto code = read_program_code(folder.path("kv"), "kv");
  ASSERT_TRUE(code) << code.error().message;
  ASSERT_EQ(code->functions.size(), 2U);
  EXPECT_EQ(code->functions[0].name, "main.guarded");
  EXPECT_GE(lock_sites(*code, code->functions[0]).size(), 4U);
  EXPECT_EQ(lock_sites(*code, code->functions[1]).size(), 0U);
}

TEST(ProgramCodes, SayWhyAFileHasNone) {
  ASSAY_SKIP_IF(prerequisites::missing_breakpoints());
  const ScratchFolder folder;
  folder.write("script", "#!/bin/sh\n");
  const std::array<std::string, 3> cases[] = {{folder.path("script"), "kv", "kv is a script"},
                                              {folder.path("absent"), "kv", "cannot read kv"},
                                              {find_tool("true"), "kv", "it is stripped"},
                                              {find_tool("true"), "java", "JIT"}};
  for (const auto& [path, name, why] : cases) {
    const auto code = read_program_code(path, name);
    ASSERT_FALSE(code) << why;
    EXPECT_THAT(code.error().message, testing::HasSubstr(why));
  }
}

TEST(ProgramCodes, OfADamagedFileStayInsideIt) {
  const ScratchFolder folder;
  const std::string whole = read_whole(bin_dir() + "/trace-rehearsal");
  Rng rng(1);
  for (int round = 0; round < 200; ++round) {
    std::string bytes = whole;
    for (int i = 0; i < 100; ++i) bytes[rng.below(bytes.size())] = static_cast<char>(rng.next());
    folder.write("kv", round % 10 == 0 ? bytes.substr(0, rng.below(bytes.size())) : bytes);
    const auto code = read_program_code(folder.path("kv"), "kv");
    if (!code) continue;
    for (const CodeFunction& function : code->functions) {
      ASSERT_GE(code->bytes_at(function.address).size(), function.size);
      for (const uint64_t site : lock_sites(*code, function))
        ASSERT_LT(site - function.address, function.size);
    }
  }
}

class BuiltProgram : public testing::Test {
 protected:
  void SetUp() override {
    ASSAY_SKIP_IF(prerequisites::missing_program("cc") + prerequisites::missing_breakpoints());
    folder_.write("kv.c", R"(volatile int v;
      __attribute__((noinline)) void of_unused(void) { v = 1; }
      void unused(void) { of_unused(); v = 2; }
      void inlined(void) { v = 3; }
      __attribute__((noinline)) void rare(void) { v = 4; }
      void in_table(void) { v = 5; }
      void (*table)(void) = in_table;
      int main(void) { inlined(); if (v) rare(); table(); })");
  }
  Result<ProgramCode> after(const std::string& script) const {
    const auto ran = run_tool({"sh", "-ec", "cd " + folder_.path("") + "; " + script}, "", 60'000);
    EXPECT_TRUE(ran) << ran.error().message;
    return read_program_code(folder_.path("kv"), "kv");
  }

  ScratchFolder folder_;
};

TEST_F(BuiltProgram, InlinedAndUnusedFunctionsAreToldFromRareOnes) {
  for (const std::string flags : {"", "-no-pie -fno-pie"}) {
    const auto code = after("cc -O2 kv.c -o kv " + flags);
    ASSERT_TRUE(code);
    std::set<std::string_view> names;
    for (const uint64_t address : uncalled_functions(*code))
      names.insert(code->callees.at(address));
    EXPECT_THAT(names, testing::ElementsAre("inlined", "of_unused", "unused")) << flags;
  }
}

TEST_F(BuiltProgram, OnlyItsOwnDebugFileNamesItsFunctions) {
  for (const std::string id : {"none", "0xabcdef01"}) {
    EXPECT_TRUE(after(
        "cc kv.c -o kv -Wl,--build-id=" + id +
        "; objcopy --only-keep-debug kv kv.debug; objcopy -S --add-gnu-debuglink=kv.debug kv"));
    EXPECT_FALSE(after("mv kv.debug own; cc -O1 kv.c -o kv.debug"));
  }
  EXPECT_TRUE(after("install -D own usr/lib/debug/.build-id/ab/cdef01.debug"));
}

TEST_F(BuiltProgram, CodeThatHashesItselfGetsNoBreakpoints) {
  const auto code =
      after("cc kv.c -o kv -Dof_unused=BORINGSSL_bcm_text_start -Din_table=BORINGSSL_bcm_text_end");
  ASSERT_TRUE(code);
  EXPECT_EQ(std::ranges::count(code->functions, "rare", &CodeFunction::name), 0);
  EXPECT_EQ(std::ranges::count(code->functions, "main", &CodeFunction::name), 1);
}

}  // namespace
}  // namespace assay::agent
