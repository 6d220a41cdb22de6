// API calls and leases on real etcd, through each kind of client.
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

class EtcdApiCalls : public testing::Test {
 protected:
  void SetUp() override { ASSAY_SKIP_IF(prerequisites::missing_program("etcd")); }

  void expect_valid(std::vector<std::string> arguments) const {
    const std::string spec = scratch_.path() + "/spec.json";
    std::ofstream(spec) << R"({"nodes": 1, "nemesis": "none", "rate": 300, "seed": 1,
                               "thresholds": {"ok_per_f": 1}})";
    arguments.insert(arguments.begin(), {"run", spec, "--out", scratch_.path()});
    const Ended ended = e2e::run(assay(std::move(arguments)));
    EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  }

  ScratchFolder scratch_;
};

// Without compaction, whose bugs in etcd 3.4.23 are listed in docs/findings.md.
TEST_F(EtcdApiCalls, MatchTheModelOverBothTransports) {
  for (const char* protocol : {"etcd.protocol=json", "etcd.protocol=grpc"})
    expect_valid({"--target", "etcd", "--set", protocol, "--workload", "api", "--set",
                  "api.compact=false", "--time-limit", "2s"});
}

TEST_F(EtcdApiCalls, LeasesExpireInTime) {
  expect_valid({"--target", "etcd", "--set", "etcd.protocol=grpc", "--workload", "lease",
                "--time-limit", "5s"});
}

TEST_F(EtcdApiCalls, MatchTheModelThroughTheClientProtocol) {
  ASSAY_SKIP_IF(prerequisites::missing_program("python3"));
  expect_valid({"--target", source_dir() + "/targets/adapters/examples/etcd/etcd.json",
                "--workload", "api", "--set", "api.compact=false", "--time-limit", "2s"});
}

}  // namespace
}  // namespace assay::e2e
