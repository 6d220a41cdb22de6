#include "harness/run/observer.h"

#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>

#include "checkers/claims/claims.h"
#include "checkers/history/history_io.h"
#include "targets/api/virtual_loop.h"

namespace assay {
namespace {

// Its nodes say what they are told to say.
class TalkingTarget : public Target {
 public:
  std::map<std::string, Value> said;

  std::string_view name() const override { return "talking"; }
  Claims claims() const override { return {}; }
  std::vector<Symbol> ops() const override { return {}; }
  std::vector<std::string> binaries(const Layout&) const override { return {}; }
  void open_client(Loop&, const NodeInfo&, Callback<std::unique_ptr<Client>>) override {}
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    loop.post([value = said[node.name], done = std::move(done)] {
      value.is_null() ? done(environment_error("refused")) : done(value);
    });
  }
  void chain(Loop&, const NodeInfo&, int64_t, Callback<Value>) override {}
  std::string_view log_finding(std::string_view line) const override {
    return line.find("corrupt") == std::string_view::npos ? "" : "corruption";
  }
};

class ObserverTest : public testing::Test {
 protected:
  ObserverTest() {
    path_ = testing::TempDir() + "/observer_test." + std::to_string(::getpid()) + ".jsonl";
    EXPECT_TRUE(writer_.open(path_, Value::object({})).ok());
    observer_.start(kInterval);
  }
  ~ObserverTest() override { std::filesystem::remove(path_); }

  // Of the nodes that lead, and their terms; -1: it says none. All others do not answer.
  int leader_when(const std::vector<std::pair<const char*, int64_t>>& leaders) {
    target_.said.clear();
    for (const auto& [node, term] : leaders) {
      Value::Object status{{Symbol("role"), "leader"}};
      if (term >= 0) status.emplace_back(Symbol("term"), term);
      target_.said[node] = Value::object(std::move(status));
    }
    loop_.run(loop_.now() + kInterval);
    return observer_.leader(0);
  }

  static constexpr Nanos kInterval = milliseconds(100);
  VirtualLoop loop_;
  HistoryWriter writer_;
  Recorder recorder_{loop_, writer_, [](const Error&) {}};
  TalkingTarget target_;
  const std::vector<NodeInfo> nodes_{{.index = 0, .name = "n1"}, {.index = 1, .name = "n2"}};
  Observer observer_{loop_, recorder_, target_, {.nodes = nodes_}};
  std::string path_;
};

TEST_F(ObserverTest, ACandidateCountsOnlyInATermWithoutALeader) {
  ASSERT_EQ(leader_when({{"n1", 3}}), 0);
  for (const auto& [term, candidate] : {std::pair(3, -1), std::pair(4, 1)}) {
    target_.said["n2"] = Value::object({{Symbol("role"), "candidate"}, {Symbol("term"), term}});
    loop_.run(loop_.now() + kInterval);
    EXPECT_EQ(observer_.candidate(0), candidate);
  }
}

TEST_F(ObserverTest, AWordInTheNameOfANodesFolderIsNoFinding) {
  Observer observer(loop_, recorder_, target_,
                    {.nodes = {{.name = "n1", .folder = "/corruption-tests/n1"}}});
  const int64_t before = recorder_.lines();
  observer.note_log(0, "opened /corruption-tests/n1/wal");
  EXPECT_EQ(recorder_.lines(), before);
  observer.note_log(0, "/corruption-tests/n1/wal is corrupt");
  EXPECT_EQ(recorder_.lines(), before + 1);
}

TEST_F(ObserverTest, ANodeIsNotAskedWhileOneOfItsThreadsStalls) {
  ASSERT_EQ(leader_when({}), -1);
  observer_.note_stall(0, {.function = "flush", .span = seconds(600)});
  EXPECT_EQ(leader_when({{"n1", 2}, {"n2", 1}}), 1);
  observer_.end_stalls();
  EXPECT_EQ(leader_when({{"n1", 2}, {"n2", 1}}), 0);
}

TEST_F(ObserverTest, TheLeaderOfTheHighestTermLeads) {
  EXPECT_EQ(leader_when({}), -1);
  EXPECT_EQ(leader_when({{"n2", 3}}), 1);
  EXPECT_EQ(leader_when({{"n1", 2}, {"n2", 3}}), 1);
  EXPECT_EQ(leader_when({{"n1", 4}, {"n2", 3}}), 0);
}

TEST_F(ObserverTest, WithoutTermsWhoBeganToLeadLastDoes) {
  EXPECT_EQ(leader_when({{"n1", -1}}), 0);
  EXPECT_EQ(leader_when({{"n1", -1}, {"n2", -1}}), 1);
  EXPECT_EQ(leader_when({{"n1", -1}, {"n2", -1}}), 1);
  EXPECT_EQ(leader_when({{"n2", -1}}), 1);
  EXPECT_EQ(leader_when({{"n1", -1}, {"n2", -1}}), 0);  // away meanwhile
}

TEST_F(ObserverTest, ListedVotersJoinOneStatusLine) {
  leader_when({{"n1", 3}});
  int lines = 0;
  recorder_.follow([&](const Op& line) { lines += line.value["voters"] == Value::array({"n1"}); });
  observer_.note_voters(0, {0});
  loop_.run(loop_.now() + seconds(1));
  recorder_.follow({});
  EXPECT_EQ(lines, 1);
  EXPECT_FALSE(observer_.view().votes(Symbol("n2")));
}

}  // namespace
}  // namespace assay
