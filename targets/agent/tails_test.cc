#include "targets/agent/tails.h"

#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <nlohmann/json.hpp>

namespace assay::agent::tails_test {
namespace {

using testing::ElementsAre;

class TailedLogs : public testing::Test {
 protected:
  void SetUp() override { ASSERT_NE(::mkdtemp(folder_.data()), nullptr); }
  void TearDown() override { std::filesystem::remove_all(folder_); }

  std::string path(const char* name) const { return folder_ + "/" + name; }
  void append(const char* name, const std::string& text) const {
    std::ofstream(path(name), std::ios::app) << text;
  }
  void follow(const char* name) { tails_.add(path(name), path(name), 0); }
  std::vector<std::string> finish() {
    tails_.finish();
    return lines_;
  }
  void note(const nlohmann::json& event) {
    lines_.push_back(event.contains("missing")  ? "missing " + event["missing"].dump()
                     : event.contains("unread") ? "unread"
                                                : event.value("line", ""));
  }

  std::string folder_ = testing::TempDir() + "tails-XXXXXX";
  std::vector<std::string> lines_;
  bool has_room_ = true;
  PollLoop loop_;
  Tails tails_{loop_, [this](const nlohmann::json& event) { note(event); },
               [this](bool is_urgent) { return has_room_ || is_urgent; }};
};

TEST_F(TailedLogs, APatternFindsLaterFilesButNotAssaysOwn) {
  append("agent.log", "own\n");
  append("node.log", "own\n");
  append("1.log", "one\n");
  follow("*.log");
  append("2.log", "two\n");
  EXPECT_THAT(finish(), ElementsAre("one", "two"));
}

TEST_F(TailedLogs, RotationLosesAndRepeatsNoLine) {
  append("s.log", "one\n");
  follow("s.log*");
  append("s.log", "two\n");
  std::filesystem::rename(path("s.log"), path("s.log.1"));
  append("s.log", "a longer third\n");
  EXPECT_THAT(finish(), ElementsAre("one", "two", "a longer third"));
}

TEST_F(TailedLogs, ALineIsFoundBehindAHole) {
  append("s.log", std::string(200'000, '\0') + "one\n");
  follow("s.log");
  EXPECT_THAT(finish(), ElementsAre("one"));
}

TEST_F(TailedLogs, SomePieceOfALongLineHasAnyText) {
  append("s.log",
         std::string(kMaxLogLineBytes - 2, 'x') + "lost" + std::string(100'000, 'x') + "gone\n");
  follow("s.log");
  for (const char* text : {"lost", "gone"})
    EXPECT_THAT(finish(), testing::Contains(testing::HasSubstr(text)));
}

TEST_F(TailedLogs, CatchUpWithoutRoomOnlyWhenAsked) {
  has_room_ = false;
  append("s.log", "one\n");
  follow("s.log");
  EXPECT_THAT(lines_, ElementsAre());
  tails_.catch_up();
  append("s.log", "two\n");
  tails_.pump();
  EXPECT_THAT(lines_, ElementsAre("one"));
}

TEST_F(TailedLogs, SayWhatTheyCouldNotRead) {
  has_room_ = false;
  append("server.log", "one\n");
  follow("server.log");
  follow("sever.log");
  EXPECT_THAT(finish(), ElementsAre("unread", R"(missing ["server.log"])"));
}

}  // namespace
}  // namespace assay::agent::tails_test
