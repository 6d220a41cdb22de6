// The commands in the manual of each release keep working.
#include <filesystem>

#include "harness/cli/cli.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "targets/agent/process/child.h"

namespace assay::e2e::released_commands_test {
namespace {

namespace fs = std::filesystem;

class ReleasedCommands : public SimulationTest {
 protected:
  static std::vector<std::string> listed_as(const std::string& mode) {
    std::vector<std::string> commands;
    std::ifstream list(source_dir() + "/harness/e2e/testdata/released_commands.txt");
    for (std::string first, rest; list >> first && std::getline(list, rest);)
      if (first == mode) commands.push_back(rest);
    EXPECT_FALSE(commands.empty()) << mode;
    return commands;
  }

  // The files that the manuals take for granted.
  void make_files() const {
    for (const std::string folder : {"checkers", "targets"})
      fs::create_directory_symlink(source_dir() + "/" + folder, path(folder));
    ASSERT_EQ(simulate("--nodes 3 --rate 100 --time-limit 2s --nemesis none --seed 1").code, 0);
    write("history.jsonl", latest("history.jsonl"));
    ASSERT_EQ(command("convert history.jsonl -o history.edn").code, 0);
    ASSERT_EQ(command("init mystore").code, 0);
    fs::copy(path("mystore"), path(""));
    fs::copy(path("mystore.json"), path("store.json"));
    write("mine.json", R"({"extends": "quick"})");
    write("known-failures.json", "[]");
  }
};

TEST_F(ReleasedCommands, Parse) {
  for (const std::string& line : listed_as("parse")) {
    std::istringstream stream("assay" + line);
    const std::vector<std::string> words{std::istream_iterator<std::string>(stream), {}};
    EXPECT_TRUE(command_line_parses(std::ssize(words), agent::c_strings(words).data())) << line;
  }
}

TEST_F(ReleasedCommands, Plan) {
  make_files();
  for (const std::string& line : listed_as("plan")) {
    const Ended ended = command(line + " --plan");
    const bool lacks_store = ended.code == 255 && ended.err.find(" not found") != std::string::npos;
    if (lacks_store) continue;
    EXPECT_EQ(ended.code, 0) << line << "\n" << ended.err;
  }
}

TEST_F(ReleasedCommands, Run) {
  make_files();
  for (const int code : {0, 1}) {
    for (const std::string& line : listed_as("exit" + std::to_string(code))) {
      fs::remove_all(path("mystore"));  // `init` overwrites nothing
      const Ended ended = command(line);
      EXPECT_EQ(ended.code, code) << line << "\n" << ended.err;
    }
  }
}

}  // namespace
}  // namespace assay::e2e::released_commands_test
