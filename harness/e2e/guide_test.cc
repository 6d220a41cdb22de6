// The guides' commands work as they are printed: every line of a ```sh block that starts with
// ./assay or assay is run; "# exit N" at its end says which exit code it has, else 0.
#include <gtest/gtest.h>

#include <filesystem>
#include <sstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing_prerequisites.h"

namespace assay::e2e {
namespace {

namespace fs = std::filesystem;

struct Command {
  std::string line;
  int code = 0;
};

bool is_run_here(std::string line) {
  if (line.starts_with("./")) line.erase(0, 2);
  line = line.substr(0, line.find(" #"));
  line.erase(line.find_last_not_of(' ') + 1);
  for (const std::string verb : {"build", "deps", "lint", "package", "test"}) {
    if (line.starts_with("assay " + verb)) return false;
  }
  // Alone.TheQuickProfileCertifiesRaft runs the whole certify.
  return line.starts_with("assay ") && line != "assay certify --target raft";
}

std::vector<Command> commands_of(const std::string& guide) {
  std::vector<Command> commands;
  bool in_block = false;
  std::istringstream lines(text_of_file(source_dir() + "/" + guide));
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("```")) in_block = line == "```sh";
    if (!in_block || !is_run_here(line)) continue;
    Command command{line};
    const size_t mark = line.find("# exit ");
    if (mark != std::string::npos) command.code = std::stoi(line.substr(mark + 7));
    commands.push_back(std::move(command));
  }
  return commands;
}

void expect_commands_work(const std::string& guide, size_t at_least) {
  const auto commands = commands_of(guide);
  ASSERT_GE(commands.size(), at_least) << guide;
  ScratchFolder scratch;
  fs::create_symlink(bin_dir() + "/assay", scratch.path() + "/assay");
  fs::create_symlink(source_dir() + "/targets", scratch.path() + "/targets");
  for (const Command& command : commands) {
    const Launch launch{.argv = {"/bin/sh", "-c", "PATH=$PWD:$PATH; " + command.line},
                        .folder = scratch.path()};
    const Ended ended = e2e::run(launch);
    EXPECT_EQ(ended.code, command.code) << command.line << "\n" << ended.out << ended.err;
  }
}

TEST(Guide, TheCommandsOfTheReadmeWorkAsPrinted) { expect_commands_work("README.md", 2); }

TEST(Guide, TheCommandsOfTheTutorialWorkAsPrinted) { expect_commands_work("docs/tutorial.md", 4); }

TEST(Guide, TheCommandsOfYourStoreInFifteenMinutesWorkAsPrinted) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  ASSAY_SKIP_IF(prerequisites::missing_program("etcd"));
  expect_commands_work("docs/your-store.md", 4);
}

}  // namespace
}  // namespace assay::e2e
