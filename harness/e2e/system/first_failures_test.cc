// Likely mistakes in a first description or client, each made in the starter.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

using testing::ContainsRegex;

class FirstFailures : public testing::Test {
 protected:
  void SetUp() override { ASSERT_EQ(run(assay({"init", folder_})).code, 0); }

  void replace(const std::string& file, const std::string& from, const std::string& to) const {
    std::string text = text_of_file(folder_ + "/" + file);
    ASSERT_NE(text.find(from), std::string::npos) << from;
    std::ofstream(folder_ + "/" + file) << text.replace(text.find(from), from.size(), to);
  }
  Launch in_folder(std::vector<std::string> words) const {
    Launch launch = assay(std::move(words));
    launch.folder = folder_;
    return launch;
  }
  std::string failure_of(std::vector<std::string> words = {"try", "s.json"}) const {
    const Ended ended = run(in_folder(std::move(words)));
    EXPECT_EQ(ended.code, 255) << ended.out << ended.err;
    return ended.out + ended.err;
  }
  // It must be told while Assay still waits for the node.
  void expect_note(const std::string& pattern) const {
    replace("s.json", R"("scratch")", R"("ready": {"within": "10m"}, "scratch")");
    Program program(in_folder({"try", "s.json"}));
    std::string said;
    const auto is_told = [&](const Ended& so_far) {
      said = so_far.out + so_far.err;
      return testing::Value(said, ContainsRegex(pattern));
    };
    EXPECT_TRUE(program.wait_for(is_told, std::chrono::seconds(100))) << said;
    program.signal(SIGINT);
    EXPECT_EQ(program.wait().code, 130);
  }

  const ScratchFolder scratch_;
  const std::string folder_ = scratch_.path() + "/s";
};

TEST_F(FirstFailures, AMissingImportIsTheClients) {
  replace("client.py", "import json", "import mydriver");
  expect_note("client.* exited with 1.*No module named 'mydriver'");
}

TEST_F(FirstFailures, ASlowClientsMistakeIsNotTakenForATimeout) {
  // It fails after the first note, which can only speak of a timeout.
  replace("client.py", "import json", "import json, time; time.sleep(4)");
  replace("client.py", R"(return {"value": reply["value"], "revision": reply["revision"]})",
          "return {}");
  expect_note("waiting for up to .*: the client program returned an ok read without a value");
}

TEST_F(FirstFailures, AClientThatDoesNotAnswerIsToldToFlush) {
  replace("s.json", R"("status": "client",)", "");
  replace("client.py", "import json", "import json, time; time.sleep(600)");
  expect_note("waiting for the client programs .* must flush");
}

TEST_F(FirstFailures, ACommandInOneStringIsToldToBeSplit) {
  replace("s.json", R"("start": [)", R"("start": ["python3 {bin}/store.py", )");
  EXPECT_THAT(failure_of(), ContainsRegex("each word of a command is an element"));
}

TEST_F(FirstFailures, RequestsThatAllTimeOutAreNamedAtOnce) {
  replace("s.json", R"("status": "client",)", "");
  replace("store.py", "def do_POST(self) -> None:",
          "def do_POST(self) -> None:\n        threading.Event().wait()");
  expect_note("the first read still gets .*sends its whole request");
}

TEST_F(FirstFailures, AServerThatDetachesIsToldNotTo) {
  replace("store.py", "leader = ", "if os.fork():\n    sys.exit()\nleader = ");
  EXPECT_THAT(failure_of(), ContainsRegex("must keep the server in the foreground"));
}

TEST_F(FirstFailures, AServerOnAnotherAddressIsToldTheRightOne) {
  replace("store.py", "Server((host, int(port))", "Server((host, int(port) + 500)");
  expect_note(R"(must listen on \{address\} and \{client_port\}, here [0-9.]+:[0-9]+.*ready.tcp)");
}

TEST_F(FirstFailures, AServerThatExitsGivesItsCodeAndLastLines) {
  replace("store.py",
          "leader = ", "print('no licence')\nprint('giving up')\nsys.exit(7)\nleader = ");
  const char* const pattern =
      R"(with code 7: "no licence \| giving up" .its log: nodes/n./node.log)";
  EXPECT_THAT(failure_of(), ContainsRegex(pattern));
  EXPECT_THAT(failure_of({"run", "--target=s.json"}), ContainsRegex(pattern));
}

TEST_F(FirstFailures, ASuiteStopsAtTheFirstCaseThatCannotStart) {
  replace("store.py", "leader = ", "sys.exit('no licence')\nleader = ");
  EXPECT_THAT(failure_of({"certify", "--target=s.json", "--jobs=1"}),
              ContainsRegex("the store cannot start: .*no licence.*Next: assay try s.json"));
  const std::string certificate =
      text_of_file(std::filesystem::directory_iterator(folder_ + "/results/certificates")->path() /
                   "certificate.json");
  EXPECT_THAT(certificate, ContainsRegex(R"("cause": *"no-start")"));
}

}  // namespace
}  // namespace assay::e2e
