#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/base/json_text.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "checkers/testing/testing_paths.h"
#include "targets/adapters/exec/exec_target.h"
#include "targets/adapters/exec/running_cluster.h"
#include "targets/agent/process/child.h"
#include "targets/testing/test_support.h"

namespace assay::exec {
namespace {

class DeploymentTest : public testing::Test {
 protected:
  Result<std::unique_ptr<Target>> make(const std::string& members,
                                       const TargetSettings& settings = {}) {
    auto description = parse_description(
        R"({"name": "s", "client": ["true"], "claims": {"read": "stale"}, )" + members + "}",
        folder_.path("s.json"));
    if (!description) return description.error();
    return exec_target(std::move(*description)).make(settings, 1);
  }
  std::string file(const std::string& name, const std::string& text = "x") {
    std::ofstream(folder_.path(name)) << text;
    return folder_.path(name);
  }

  agent::ScratchFolder folder_;
  Layout layout_{
      .nodes = {{0, "n1", "127.0.0.1", 10, 11, "/n1"}, {1, "n2", "127.0.0.1", 20, 21, "/n2"}}};
};

TEST_F(DeploymentTest, ATemplateIsFilledWithNamedPorts) {
  file("conf.in", "{port:a} {peers:{port:b}}\n");
  auto made =
      make(R"("start": ["s"], "ports": ["a", "b"], "files": {"conf": {"template": "conf.in"}})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_EQ((*made)->daemons()->ports(), 4);
  EXPECT_NE((*made)->daemons()->no_routes(), "");
  EXPECT_EQ((*made)->node_commands().preparations(layout_, layout_.nodes[1]).at(0).input,
            "22 13,23\n");
}

TEST_F(DeploymentTest, AnUploadIsUsedFromTheHostsCache) {
  const std::string server = file("server");
  auto made = make(
      R"("start": ["{path:s}"], "requires": {"s": {"path": "{bin}/server", "where": "upload"}})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_THAT((*made)->installation().uploads(), testing::ElementsAre(server));
  layout_.nodes[1].bin_dir = "/cache";
  EXPECT_EQ((*made)->daemons()->daemon(layout_, layout_.nodes[0])->argv[0], server);
  EXPECT_EQ((*made)->daemons()->daemon(layout_, layout_.nodes[1])->argv[0], "/cache/server");
}

TEST_F(DeploymentTest, AMissingProgramComesWithItsHintWhereTheNodeRuns) {
  auto made =
      make(R"("start": ["s"], "requires": {"s": {"path": "no-such-store", "hint": "build it"}})");
  ASSERT_TRUE(made) << made.error().message;
  const auto here = (*made)->installation().place(NodePlacement::kThisMachine);
  ASSERT_FALSE(here);
  EXPECT_EQ(here.error().message, "s: no-such-store not found in PATH: build it");
  ASSERT_TRUE((*made)->installation().place(NodePlacement::kHosts));
  const auto there =
      agent::run_tool((*made)->node_commands().preparations(layout_, layout_.nodes[0]).at(0).argv);
  ASSERT_FALSE(there);
  EXPECT_THAT(there.error().message, testing::EndsWith("not found in PATH: build it"));
}

TEST_F(DeploymentTest, ADriverIsFoundByImportingIt) {
  auto made = make(
      R"("start": ["{path:p}"], "requires": {"p": {"path": "/bin/false", "imports": "json"}})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_TRUE((*made)->installation().place(NodePlacement::kThisMachine));
  EXPECT_THAT((*made)->daemons()->daemon(layout_, layout_.nodes[0])->argv[0],
              testing::EndsWith("/python3"));

  made = make(
      R"("start": ["s"], "requires": {"p": {"path": "python3", "imports": "absent", "hint": "pip"}})");
  const auto here = (*made)->installation().place(NodePlacement::kThisMachine);
  ASSERT_FALSE(here);
  EXPECT_EQ(here.error().message, "s: the Python module absent was not found: pip");
  ASSERT_TRUE((*made)->installation().place(NodePlacement::kHosts));
  const auto there =
      agent::run_tool((*made)->node_commands().preparations(layout_, layout_.nodes[0]).at(0).argv);
  ASSERT_FALSE(there);
  EXPECT_THAT(there.error().message, testing::EndsWith("was not found: pip"));
}

// Tests and listings make every shipped target, also those whose packages are not installed.
TEST_F(DeploymentTest, NoRequiredFileIsSoughtBeforeTheTargetIsPlaced) {
  for (const std::string where : {"node", "driver", "upload"}) {
    auto made = make(R"("start": ["s"], "requires": {"s": {"path": "/no/such/file", "where": ")" +
                     where + "\"}}");
    ASSERT_TRUE(made) << made.error().message;
    EXPECT_FALSE((*made)->installation().place(NodePlacement::kThisMachine)) << where;
  }
}

TEST_F(DeploymentTest, AStarStandsForTheNewestVersionHereAndOnHosts) {
  for (const char* version : {"9", "17", "18"})
    std::filesystem::create_directory(folder_.path(version));
  file("9/server");
  const std::string newest = file("17/server");
  auto made = make(R"("start": ["{path:s}"], "requires": {"s": {"path": "{bin}/*/server"}})");
  ASSERT_TRUE(made) << made.error().message;
  Target& target = **made;
  EXPECT_EQ(target.daemons()->daemon(layout_, layout_.nodes[0])->argv[0], newest);
  const NodeInfo host{.name = "n1", .folder = folder_.path(), .bin_dir = "/cache"};
  ASSERT_TRUE(target.installation().place(NodePlacement::kHosts));
  ASSERT_TRUE(agent::run_tool(target.node_commands().preparations(layout_, host).at(0).argv));
  EXPECT_TRUE(
      std::filesystem::equivalent(target.daemons()->daemon(layout_, host)->argv[0], newest));
}

TEST_F(DeploymentTest, AStoreThatIsTooOldIsRefused) {
  const auto place = [&](const std::string& printed) {
    auto made = make(R"("start": ["s"], "version_min": "1.26", "store_version": ["echo", ")" +
                     printed + "\"]");
    return (*made)->installation().place(NodePlacement::kThisMachine);
  };
  EXPECT_TRUE(place("/opt/1.2/s v1.26.0"));
  EXPECT_TRUE(place("s 1.100-beta"));
  const auto old = place("s v1.9.30");
  ASSERT_FALSE(old);
  EXPECT_EQ(old.error().message, R"(s: expected version 1.26 or later, found "s v1.9.30")");
}

TEST_F(DeploymentTest, EveryFileThatIsReferredToIsHashed) {
  const std::vector<std::string> files{
      folder_.path("s.json"), agent::find_tool("true"),
      file("a.jar"),          file("b c.jar"),
      file("schema"),         file("conf.in", "s={bin}/schema\nk={bin}/key\n")};
  file("log");
  file("key");  // the hash of a short password would give it away
  auto made = make(
      R"("start": ["true", "--cp={bin}/a.jar:{bin}/b c.jar", "{bin}/log", "{folder}/etc/passwd"],
      "logs": ["{bin}/log"], "files": {"conf": {"template": "conf.in"}})");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_THAT((*made)->binaries(layout_), testing::UnorderedElementsAreArray(files));
}

TEST_F(DeploymentTest, AnOptionTakesOnlyItsValues) {
  const auto made = make(
      R"("start": ["s"], "options": {"o": {"default": "a", "values": ["a", "b"]}})", {{"o", "c"}});
  ASSERT_FALSE(made);
  EXPECT_EQ(made.error().message, R"(s.o: expected one of a, b, found "c")");
}

TEST_F(DeploymentTest, StrayFilesAreSoughtEvenIfScratchIsNotDeclared) {
  const Layout one{.nodes = {{.name = "n1", .folder = "/n1"}}};
  const auto plain = make(R"("start": ["true"])");
  EXPECT_FALSE((*plain)->installation().scratch_files(one, one.nodes[0]).empty());
}

TEST_F(DeploymentTest, EndpointsMakeItASharedRunningCluster) {
  auto made = make(R"("endpoints": "127.0.0.1:1,[::1]:2")");
  ASSERT_TRUE(made) << made.error().message;
  EXPECT_FALSE((*made)->daemons());
  EXPECT_TRUE((*made)->claims().shared);
  EXPECT_EQ((*made)->existing_cluster()->running_nodes().at(1).address, "::1");
  EXPECT_FALSE(make(R"("endpoints": "")"));
  EXPECT_FALSE(make(R"("endpoints": "127.0.0.1")"));
}

TEST(DescribedTargets, EveryShippedOneIsValid) {
  const auto targets = described_targets(bin_dir() + "/../share/assay/targets");
  ASSERT_FALSE(targets.empty());
  for (const TargetInfo& target : targets) EXPECT_FALSE(target.options.empty()) << target.summary;
}

TEST(KeyPrefix, IsSeenByTheStoreButNotInTheHistory) {
  struct Echo : Client {
    std::string sent;
    void invoke(const Op& op, std::function<void(Op)> done) override {
      sent = std::string(op.key.text()) + op.value.to_json() + op.extra.to_json();
      done(op);
    }
  };
  auto owned = std::make_unique<Echo>();
  const Echo& store = *owned;
  const auto client = with_key_prefix(std::move(owned), "p/");
  const auto sent = [&](Symbol kind, const char* key, const char* value, const char* extra = "{}") {
    const Op op{.f = kind,
                .key = Symbol(key),
                .value = *parse_json(value, ""),
                .extra = *parse_json(extra, "")};
    Op back;
    client->invoke(op, [&back](Op done) { back = std::move(done); });
    EXPECT_TRUE(back.key == op.key && back.value == op.value && back.extra == op.extra) << value;
    return store.sent;
  };
  EXPECT_EQ(sent(f::write, "k", R"("v")"), R"(p/k"v"{})");
  EXPECT_EQ(sent(f::list, "", R"([["k","v",1]])"), R"(p/[["p/k","v",1]]{})");
  EXPECT_EQ(sent(f::txn, "", R"([["w","k","v"]])", R"({"guards":[["g",1]]})"),
            R"([["w","p/k","v"]]{"guards":[["p/g",1]]})");
  EXPECT_EQ(sent(f::watch, "", R"({"events":[[1,"k"]],"prefix":""})"),
            R"({"events":[[1,"p/k"]],"prefix":"p/"}{})");
}

}  // namespace
}  // namespace assay::exec
