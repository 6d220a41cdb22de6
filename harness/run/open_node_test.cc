#include "harness/run/open_node.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/encoding/base64.h"
#include "targets/agent/test_support.h"
#include "targets/backends/process/scripted_agent.h"
#include "targets/api/virtual_loop.h"

namespace assay {
namespace {

TEST(FetchFolder, EndsSoonOnceSomebodyWaitsForTheEnd) {
  VirtualLoop loop;
  const auto there = std::make_shared<ScriptedAgent::Script>();
  AgentNode node(loop, {.name = "n1", .run_id = "r"});
  node.connect(std::make_unique<ScriptedAgent>(loop, "n1", there), [](const auto&) {});
  there->answers["list"] = {
      {"entries", {{{"path", "data/log"}, {"type", "file"}, {"bytes", 200 << 20}}}}};
  there->answers["fetch"] = {{"data", encode_base64(std::string(256 << 10, 'x'))},
                             {"eof", false}};
  const agent::ScratchFolder into;
  const auto hurry = std::make_shared<bool>(false);
  bool done = false;
  fetch_folder({.name = "n1", .folder = "/there"}, node, into.path(), hurry, [&] { done = true; });
  loop.run(loop.now() + milliseconds(5));
  const size_t asked = there->times_of("fetch").size();
  EXPECT_GT(asked, 1u);
  EXPECT_FALSE(done);
  *hurry = true;
  loop.run(loop.now() + milliseconds(100));
  EXPECT_TRUE(done);
  EXPECT_EQ(there->times_of("fetch").size(), asked);
  EXPECT_EQ(there->times_of("rm").size(), 1u) << "nothing stays on the host";
  EXPECT_EQ(into.read("data/log").size(), asked * (256 << 10));
  EXPECT_THAT(into.read("fetch.log"), testing::StartsWith("data/log: truncated to "));
}

}  // namespace
}  // namespace assay
