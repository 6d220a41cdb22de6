// The bundled store on links that are slow, but fast enough for its election timeout.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

TEST(SlowNetwork, PeersConnectWithinALongElectionTimeout) {
  ASSAY_SKIP_IF(prerequisites::missing_mounts());
  const ScratchFolder scratch;
  const std::string spec = scratch.path() + "/spec.json";
  std::ofstream(spec)
      << R"({"workload": "script", "nodes": 3, "nemesis": "none", "op_timeout": "3s",
    "set": {"raft.election-timeout-ms": "1500-3000"}, "script": [
    {"nemesis": "kill", "node": "n3"},
    {"nemesis": "delay", "from": "n1", "to": "n2", "by": "300ms"},
    {"nemesis": "kill", "node": "n2"}, {"nemesis": "start", "node": "n2"},
    {"on": "n1", "f": "write", "key": "k", "value": 1, "until_ok": "30s"}]})";
  const Ended ended = e2e::run(assay({"run", spec, "--seed", "1", "--out", scratch.path()}));
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(text_of_file(scratch.path() + "/latest/history.jsonl"),
              testing::HasSubstr(R"("type":"ok","f":"write")"));
}

}  // namespace
}  // namespace assay::e2e
