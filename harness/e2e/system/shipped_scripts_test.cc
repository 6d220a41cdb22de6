// The CI templates and the shell completion, which other programs run.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <regex>
#include <string>
#include <vector>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;

std::vector<std::string> matches(const std::string& text, const char* pattern, int group = 0) {
  const std::regex expression(pattern);
  return {std::sregex_token_iterator(text.begin(), text.end(), expression, group), {}};
}

std::string template_text(const std::string& name) {
  return text_of_file(source_dir() + "/targets/adapters/examples/ci/" + name);
}

// With `assay` in the PATH.
Ended shell(const char* program, const std::string& script, const ScratchFolder& folder) {
  return run({.argv = {"/usr/bin/env", program, "-c", "PATH=$0:$PATH\n" + script, bin_dir()},
              .folder = folder.path()});
}

TEST(CiTemplates, PassKnownFailuresToEachStepAndUseOnlyItsOptions) {
  for (const char* name : {"github-actions.yml", "github-release.yml", "gitlab-ci.yml"}) {
    const auto commands =
        matches(template_text(name), "assay (certify|merge|verify) .*(\n +--.*)*");
    EXPECT_GE(commands.size(), 2U) << name;
    for (const std::string& command : commands) {
      EXPECT_THAT(command, HasSubstr("--known-failures"));
      const Ended help = run(assay({matches(command, "assay (\\w+)", 1).front(), "--help"}));
      for (const std::string& option : matches(command, "--[a-z-]+"))
        EXPECT_THAT(help.out, HasSubstr(option)) << command;
    }
  }
}

// The first step that runs `verb`, as one line, with `program` in place of Assay.
std::string template_step(const std::string& name, const std::string& verb,
                          const std::string& program) {
  const std::string pattern =
      ">\n((?: +[^- #].*\n)*? +assay " + verb + " .*\n(?: +(?:--|\\$).*\n)*)";
  const auto steps = matches(template_text(name), pattern.c_str(), 1);
  if (steps.empty()) return "false";
  const std::string line = std::regex_replace(steps[0], std::regex(R"(\n|\$\{\{.*?\}\})"), " ");
  return std::regex_replace(line, std::regex("assay " + verb), program);
}

TEST(CiTemplates, PassTheAcceptedGapsToTheSuiteAndTheGate) {
  const ScratchFolder folder;
  for (const char* name : {"github-actions.yml", "github-release.yml", "gitlab-ci.yml"}) {
    for (const char* verb : {"certify", "verify"}) {
      const std::string step = "sudo() { \"$@\"; }\n" + template_step(name, verb, "echo");
      EXPECT_THAT(shell("bash", "ALLOW_UNTESTED=kill,pause\n" + step, folder).out,
                  HasSubstr("--allow-untested kill,pause"))
          << name << ": " << step;
      EXPECT_THAT(shell("bash", step, folder).out, testing::Not(HasSubstr("--allow-untested")));
    }
  }
}

TEST(CiTemplates, PassOnTheVariablesThatSudoDrops) {
  const ScratchFolder folder;
  for (const char* name : {"github-actions.yml", "github-release.yml"}) {
    const Ended ended = shell("bash",
                              "set -eo pipefail; sudo() { env -i \"$@\"; }\n"
                              "export LD_LIBRARY_PATH='/a \"b\"' TMPDIR=/big OTHER=1\n"
                              "STORE_VARIABLES=UNSET,LD_LIBRARY_PATH,TMPDIR\n" +
                                  template_step(name, "certify", "sh -c env sh"),
                              folder);
    EXPECT_EQ(ended.code, 0) << ended.err;
    EXPECT_THAT(ended.out,
                testing::AllOf(HasSubstr("LD_LIBRARY_PATH=/a \"b\"\n"), HasSubstr("TMPDIR=/big\n"),
                               HasSubstr("PATH=" + bin_dir()), testing::Not(HasSubstr("OTHER"))));
  }
}

TEST(CiTemplates, KeepEarlierNightsForTheTrends) {
  for (const char* name : {"github-actions.yml", "gitlab-ci.yml"}) {
    const auto steps = matches(template_text(name), "night=trends(.*\n)+?.*assay index trends");
    ASSERT_EQ(steps.size(), 1U) << name;
    const ScratchFolder folder;
    const Ended ended =
        shell("sh",
              "set -e; date() { echo 2026010${day}Z; }; for day in 1 2; do rm -rf nightly\n"
              "assay run --backend sim --seed 770$day --time-limit 20s --out nightly\n" +
                  std::regex_replace(steps[0], std::regex("\n +- "), "\n") + "\ndone",
              folder);
    ASSERT_EQ(ended.code, 0) << ended.err;
    EXPECT_THAT(text_of_file(folder.path() + "/trends/index.html"),
                testing::AllOf(HasSubstr("7701"), HasSubstr("7702")));
  }
}

TEST(ZshCompletion, KeepsThatOfOtherPrograms) {
  ASSAY_SKIP_IF(prerequisites::missing_program("zsh"));
  const Ended ended = shell("zsh", R"(autoload -U compinit; compinit -u -D; compdef _files other
      source <(assay completion zsh); print $_comps[other] $_comps[assay])",
                            ScratchFolder());
  EXPECT_THAT(ended.out, testing::MatchesRegex("_files .*_assay.*")) << ended.err;
}

}  // namespace
}  // namespace assay::e2e
