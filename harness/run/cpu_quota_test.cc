#include "harness/run/cpu_quota.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "targets/testing/test_support.h"

namespace assay::cpu_quota_test {
namespace {

TEST(CpuQuotaTest, AGroupOfVersionOneInheritsTheQuotaAboveIt) {
  const agent::ScratchFolder root;
  for (const char* folder : {"proc/self", "sys/fs/cgroup/cpu/pod/app"})
    std::filesystem::create_directories(root.path(folder));
  root.write("proc/self/cgroup", "3:cpuset:/other\n2:cpu,cpuacct:/pod/app\n0::/\n");
  const std::string pod = "sys/fs/cgroup/cpu/pod/";
  root.write(pod + "app/cpu.cfs_quota_us", "-1\n");
  root.write(pod + "app/cpu.cfs_period_us", "100000\n");
  EXPECT_FALSE(cpu_quota(root.path()));
  root.write(pod + "cpu.cfs_quota_us", "50000\n");
  root.write(pod + "cpu.cfs_period_us", "100000\n");
  root.write(pod + "cpu.stat", "nr_periods 20\nnr_throttled 19\n");
  root.write(pod + "cpuacct.usage", "7\n");
  EXPECT_THAT(cpu_quota(root.path()), testing::Optional(testing::FieldsAre(0.5, Nanos{7}, 20, 19)));
}

}  // namespace
}  // namespace assay::cpu_quota_test
