#include "harness/cli/command_info.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdio>
#include <sstream>

#include "checkers/base/formatting.h"
#include "harness/build_commit.h"
#include "harness/cli/cli.h"
#include "harness/cli/help.h"

namespace assay {
namespace {

using testing::HasSubstr;

std::string output_of(std::vector<std::string> arguments) {
  arguments.insert(arguments.begin(), "assay");
  std::vector<char*> argv;
  argv.reserve(arguments.size());
  for (std::string& argument : arguments) argv.push_back(argument.data());
  testing::internal::CaptureStdout();
  const int code = command_line(static_cast<int>(argv.size()), argv.data());
  std::string output = testing::internal::GetCapturedStdout();
  EXPECT_EQ(code, 0);
  return output;
}

// What bash offers for the last of `words`.
std::string completions(std::string_view words) {
  const std::string script = fmt::format(
      "{}COMP_WORDS=(assay {})\n"
      "COMP_CWORD=$((${{#COMP_WORDS[@]}} - 1))\n"
      "_assay && printf %s \"${{COMPREPLY[*]}}\"\n",
      output_of({"completion", "bash"}), words);
  testing::internal::CaptureStdout();
  int status = -1;
  if (FILE* bash = popen("bash", "w")) {
    std::fputs(script.c_str(), bash);
    status = pclose(bash);
  }
  std::string output = testing::internal::GetCapturedStdout();
  EXPECT_EQ(status, 0);
  return output;
}

TEST(CommandLine, BothVersionFormsPrintVersionAndCommit) {
  const std::string expected = fmt::format("assay {}\ncommit {}\n", ASSAY_VERSION, build_commit());
  EXPECT_EQ(output_of({"version"}), expected);
  EXPECT_EQ(output_of({"--version"}), expected);
}

TEST(CommandLine, AFingerprintViolatesOnlyWhatIsClaimed) {
  EXPECT_THAT(output_of({"explain", "non-linearizable/cas"}),
              HasSubstr("violates, where the store claims them: conflict detection"));
}

TEST(CommandLine, ExplainTakesSeveralWordsAndOptionNames) {
  EXPECT_THAT(output_of({"explain", "negative", "control"}), HasSubstr("deliberate bug"));
  EXPECT_THAT(output_of({"explain", "rate"}),
              testing::AllOf(HasSubstr("rate (nemesis)"), HasSubstr("assay run --rate")));
}

TEST(Help, ShowsEveryCommandInAGroupAndWithAnExampleOfItsOwnOptions) {
  const std::string overview = output_of({"help", "all"});
  EXPECT_EQ(output_of({"help"}), output_of({"--help"}));
  EXPECT_LE(std::ranges::count(output_of({"--help"}), '\n'), 24);
  for (const char* command : {"run", "certify", "compare", "check"})
    EXPECT_LE(std::ranges::count(output_of({command, "-h"}), '\n'), 32) << command;
  EXPECT_THAT(overview, testing::ContainsRegex("Test:\n  run .*Inspect:.*Set up:.*Advanced:"));
  for (const CommandInfo& command : describe_command_line().commands) {
    SCOPED_TRACE(command.name);
    EXPECT_THAT(overview, HasSubstr("\n  " + command.name + " "));
    const std::string help = output_of({command.name, "--help"});
    EXPECT_EQ(output_of({"help", command.name}), help);
    EXPECT_THAT(help, HasSubstr("Example:\n  assay " + command.name));
    EXPECT_THAT(help, testing::Not(testing::ContainsRegex("Excludes|INT|TEXT|[^\n]{101}")));
    std::istringstream example{std::string(example_of(command.name))};
    for (std::string word; example >> word;) {
      const auto has_flag = [&](const OptionInfo& option) {
        return std::ranges::count(option.flags, word) > 0;
      };
      EXPECT_TRUE(word == "-" || word[0] != '-' || std::ranges::any_of(command.options, has_flag))
          << word;
    }
  }
}

TEST(List, TakesFaultsAndFitsTargetsIntoATerminal) {
  EXPECT_EQ(output_of({"list", "faults"}), output_of({"list", "nemeses"}));
  const std::string all = output_of({"list", "targets"}),
                    one = output_of({"list", "targets", "raft"});
  EXPECT_THAT(all + one, testing::Not(testing::ContainsRegex("[^\n]{101}")));
  EXPECT_THAT(all, HasSubstr("raft.heartbeat-ms"));
  EXPECT_THAT(one,
              testing::ContainsRegex("raft.heartbeat-ms +leader heartbeat interval .default 50"));
  EXPECT_THAT(one, testing::Not(HasSubstr("redis")));
}

TEST(ManPage, DocumentsCommandsArgumentsAndGroupedOptions) {
  const std::string page = output_of({"man"});
  EXPECT_THAT(page, testing::StartsWith(".TH ASSAY 1 "));
  for (const CommandInfo& command : describe_command_line().commands)
    EXPECT_THAT(page, HasSubstr(".SS \"assay " + command.name));
  EXPECT_THAT(page, HasSubstr("assay shell [OPTIONS] RUN NODE [CMD...]"));
  EXPECT_THAT(page, HasSubstr("\\fB\\-\\-shard I/N\\fR\nrun part I of N"));
  EXPECT_THAT(page, HasSubstr("\\fB\\-\\-junit\\fR\n"));
}

TEST(ManPage, HelpTextIsNotInterpretedAsRoff) {
  EXPECT_THAT(man_page({.name = "assay", .help = ".gz\n'a' \\fB"}, "1"),
              HasSubstr("\n\\&.gz \\(aqa\\(aq \\efB\n"));
}

TEST(BashCompletion, CompletesCommandsOptionsAndValues) {
  EXPECT_EQ(completions("cer"), "certify");
  EXPECT_EQ(completions("--v"), "--version");
  EXPECT_EQ(completions("run --see"), "--seed --seeds");
  EXPECT_EQ(completions("report --h"), "--help --html");
  EXPECT_EQ(completions("list --json ne"), "nemeses");
  EXPECT_EQ(completions("run --net ''"), "private host loopback");
  EXPECT_EQ(completions("convert --to ="), "jsonl edn");
  EXPECT_EQ(completions("convert --to = e"), "edn");
}

TEST(BashCompletion, LeavesPathsToTheShell) {
  EXPECT_EQ(completions("check ''"), "");
  EXPECT_EQ(completions("list --out ''"), "");
}

}  // namespace
}  // namespace assay
