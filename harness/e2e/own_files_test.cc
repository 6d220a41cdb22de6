// Assay removes and replaces only what it wrote.
#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/e2e/sim/testing_simulation.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e::own_files_test {
namespace {

using testing::HasSubstr;

class OwnFiles : public SimulationTest {
 protected:
  Ended expect_exit(int code, const std::string& line) const {
    Ended ended = command(line);
    EXPECT_EQ(ended.code, code) << line << "\n" << ended.out << ended.err;
    return ended;
  }
  Ended shell(const std::string& script) const {
    return run({.argv = {"/bin/sh", "-ec", script, bin_dir()}, .folder = path("")});
  }
  // The rehearsal's store, started after `prelude`. `more` are members, each with a comma in front.
  void describe(const std::string& prelude, const std::string& more) const {
    write("s.json", fmt::format(R"({{"name": "s", "client": ["{0}/exec-rehearsal", "client"],
        "start": ["sh", "-c", "{1}; exec \"$0\" \"$@\"", "{0}/exec-rehearsal", "serve", "{{node}}",
                  "{{folder}}/data/state", "{{peers:{{node}}={{address}}:{{client_port}}}}"],
        "claims": {{"read": "linearizable", "durable": "process"}}{2}}})",
                                bin_dir(), prelude, more));
  }
  // One host with mounts and a network of its own, which `setup` prepares.
  void write_host(const std::string& setup) const {
    write("h.json", fmt::format(R"({{"hosts": [{{"address": "127.0.0.1", "cache": "{0}a cache",
        "via": ["unshare", "-mn", "sh", "-ec", "cd {0}; {1}; exec \"$@\"", "sh"]}}]}})",
                                path(""), setup));
  }

  static constexpr const char* kRun =
      "run --target s.json --nodes 1 --nemesis none --time-limit 1s --seed 1";
};

TEST_F(OwnFiles, AFolderThatIsMountedBelowTheDataSurvivesAValidRun) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  shell("mkdir mine; echo mine >mine/file");
  describe(":",
           R"(, "install": ["sh", "-ec", "mkdir data/m; mount --bind $0 data/m", "{bin}/mine"])");
  expect_exit(0, kRun);
  EXPECT_EQ(text_of_file(path("mine/file")), "mine\n");
  EXPECT_FALSE(std::filesystem::exists(path("results/runs/latest/nodes/n1/data/state")));
}

TEST_F(OwnFiles, TheAgentEmptiesAndRemovesNoMountAndFollowsNoLink) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  write("script",
        R"(mkdir -p mine n/data/a/m n/data/b; echo mine >mine/file; touch n/data/b/x n/data/f
ln -s ../../mine n/data/link; ln -s mine link
mount --bind mine n/data/a/m; mount --bind mine/file n/data/f
"$1" --empty n/data; "$1" --remove n
"$1" --empty n/data/a/m || "$1" --empty link || find n mine | sort)");
  const Ended ended = shell(R"(unshare -m sh -e script "$0/assay-agent")");
  EXPECT_EQ(ended.out,
            "mine\nmine/file\nn\nn/data\nn/data/a\nn/data/a/m\nn/data/a/m/file\nn/data/f\n")
      << ended.err;
}

TEST_F(OwnFiles, CleaningAHostStopsAtAMount) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  shell("mkdir -p mine 'a cache/assay-runs/m'; echo mine >mine/file");
  write_host("mount --bind mine 'a cache/assay-runs/m'");
  EXPECT_THAT(expect_exit(255, "clean --hosts h.json").err, HasSubstr("m is a mount point"));
  EXPECT_EQ(text_of_file(path("mine/file")), "mine\n");
}

TEST_F(OwnFiles, AHostDoesNotRunItsOutdatedCopyOfAProgram) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  shell("echo 'echo current' >start.sh; echo 'echo outdated' >old.sh");
  write_host("ip link set lo up; mount --bind old.sh start.sh");
  describe("exec sh '{bin}/start.sh'", "");
  EXPECT_THAT(expect_exit(255, std::string(kRun) + " --hosts h.json").err, HasSubstr("current"));
}

TEST_F(OwnFiles, AForeignFileInTheWayIsRefusedAndEarlierOutputIsReplaced) {
  const std::string simulation = "run --backend sim --nemesis none --time-limit 1s --seed 1";
  expect_exit(0, simulation);
  write("h.jsonl", R"({"process":0,"type":"invoke","f":"read"})"
                   "\n"
                   R"({"process":0,"type":"ok","f":"read","value":null})"
                   "\n");
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"a/latest", simulation + " --out a"},
      {"b/index.jsonl", simulation + " --out b"},
      {"results/index.html", "index results"},
      {"c/glossary.md", "man --reference c"},
      {"d/page", "check latest --html -o d/page"},
      {"d/proof", "check latest --proof d/proof"},
      {"d/junit", "report latest --junit -o d/junit"},
      {"d/summary", "report latest --markdown -o d/summary"},
      {"d/result", "report latest --json -o d/result"},
      {"d/h.edn.gz", "convert latest -o d/h.edn.gz"},
      {"d/h.jsonl", "convert h.jsonl -o d/h.jsonl"}};
  shell("mkdir a b c d");
  const auto expect_refused = [&](const std::string& file, const std::string& line) {
    write(file, "mine");
    const Ended ended = expect_exit(254, line);
    EXPECT_THAT(ended.err, HasSubstr(file + ": expected"));
    EXPECT_EQ(std::ranges::count(ended.err, '\n'), 1) << ended.err;
    EXPECT_EQ(text_of_file(path(file)), "mine");
    std::filesystem::remove(path(file));
  };
  for (const auto& [file, line] : cases) {
    expect_refused(file, line);
    expect_exit(0, line);
    expect_exit(0, line);
  }
  expect_refused("hosts.json", "lab up -o hosts.json");
  expect_refused("state.json", "certify --backend sim --state state.json");
}

}  // namespace
}  // namespace assay::e2e::own_files_test
