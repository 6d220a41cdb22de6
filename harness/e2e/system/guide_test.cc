// The guides' commands work as they are printed: every line of a ```sh block is run. "# exit N" at
// its end says which exit code it has, else 0. The last line of a ```text block that follows must
// be in its output, apart from numbers. The tests of CI stop before a line that "# takes
// minutes".
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <regex>
#include <sstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

namespace fs = std::filesystem;

struct Command {
  std::string line;
  int code = 0;
  std::string shown;
};

enum class GuidePart : uint8_t { kQuick, kAllButLong, kWhole };

std::string without_numbers(const std::string& text) {
  return std::regex_replace(text, std::regex("[0-9 \n]+"), " ");
}

std::vector<Command> commands_of(const std::string& guide) {
  std::vector<Command> commands;
  std::string block;
  std::istringstream lines(text_of_file(source_dir() + "/" + guide));
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("```")) block = line.substr(3);
    if (line.starts_with("```")) continue;
    if (block == "text" && !commands.empty()) commands.back().shown = line;
    if (block != "sh") continue;
    for (std::string more; line.ends_with('\\') && std::getline(lines, more);) line += "\n" + more;
    Command command{line};
    const size_t mark = line.find("# exit ");
    if (mark != std::string::npos) command.code = std::stoi(line.substr(mark + 7));
    commands.push_back(std::move(command));
  }
  return commands;
}

void expect_commands_work(const std::string& guide, size_t at_least,
                          GuidePart part = GuidePart::kQuick) {
  const auto commands = commands_of(guide);
  ASSERT_GE(commands.size(), at_least) << guide;
  ScratchFolder scratch;
  fs::create_symlink(bin_dir() + "/assay", scratch.path() + "/assay");
  fs::create_symlink(source_dir() + "/targets", scratch.path() + "/targets");
  for (const Command& command : commands) {
    const bool is_long = command.line.ends_with("# takes minutes");
    if (is_long && part == GuidePart::kQuick) return;
    if (is_long && part == GuidePart::kAllButLong) continue;
    const Launch launch{.argv = {"/bin/sh", "-c", "PATH=$PWD:$PATH; " + command.line},
                        .folder = scratch.path()};
    const Ended ended = e2e::run(launch, std::chrono::seconds(480));
    EXPECT_EQ(ended.code, command.code) << command.line << "\n" << ended.out << ended.err;
    EXPECT_THAT(without_numbers(ended.out + ended.err),
                testing::HasSubstr(without_numbers(command.shown)))
        << command.line;
  }
}

TEST(Guide, TheCommandsOfTheReadmeWorkAsPrinted) { expect_commands_work("README.md", 2); }

TEST(Guide, LeadsFromInitToAFixedBug) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3") + prerequisites::missing_fuse());
  expect_commands_work("docs/guide.md", 10);
}

TEST(Alone, TheGuideEndsWithACertificate) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3") + prerequisites::missing_fuse());
  expect_commands_work("docs/guide.md", 10, GuidePart::kWhole);
}

TEST(Guide, TheExamplesOfDescriptionsWorkAsPrinted) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3") + prerequisites::missing_program("etcd"));
  expect_commands_work("docs/maintenance.md", 2);
}

TEST(Guide, TheCompleteDescriptionWorksAsPrinted) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3") +
                prerequisites::missing_program("etcdctl"));
  expect_commands_work("docs/describe.md", 6, GuidePart::kAllButLong);
}

}  // namespace
}  // namespace assay::e2e
