// Whichever way a run of a shipped target ends, no process, mount or shared memory stays behind.
#include <gtest/gtest.h>

#include <filesystem>

#include "harness/e2e/program.h"
#include "targets/agent/process/send_signal.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

struct EndedTarget {
  const char *name, *program, *nemesis, *net = "private";
};

class Endings : public testing::TestWithParam<std::tuple<EndedTarget, int>> {};

// The shell gives the run an empty /dev/shm and IPC namespace, and lists what is left in them.
constexpr const char* kWatchedRun = R"sh(
mount -t tmpfs none /dev/shm && mkdir -m 700 private || exit
env --default-signal=INT "$@" --out private/runs >log 2>&1 &
echo "run $!"
wait $!
until [ -e look ]; do sleep 0.02; done
ls -A /dev/shm; tail -n +2 /proc/sysvipc/shm; grep -F "$PWD" /proc/mounts
exit 0)sh";

TEST_P(Endings, LeaveNothingBehind) {
  const auto [target, signal] = GetParam();
  ASSAY_SKIP_IF(prerequisites::missing_mounts() + prerequisites::missing_libfaketime());
  ASSAY_SKIP_IF(prerequisites::missing_program(target.program));
  const ScratchFolder scratch;
  Program shell({.argv = {"/usr/bin/unshare", "--mount", "--ipc", "sh", "-c", kWatchedRun, "sh",
                          bin_dir() + "/assay", "run", "--target", target.name, "--nodes", "1",
                          "--nemesis", target.nemesis, "--net", target.net, "--time-limit", "60s"},
                 .folder = scratch.path()});
  std::string first_line;
  ASSERT_TRUE(
      shell.wait_for([&](const Ended& so_far) { return (first_line = so_far.out).ends_with('\n'); },
                     std::chrono::seconds(30)));
  const std::string latest = scratch.path() + "/private/runs/latest";
  const bool was_faulted = eventually(
      [&] {
        return text_of_file(latest + "/history.jsonl").find("\"installed\":true") !=
               std::string::npos;
      },
      std::chrono::seconds(120));
  send_signal(std::stoi(first_line.substr(4)), signal);
  ASSERT_TRUE(was_faulted) << text_of_file(scratch.path() + "/log");
  const std::string run = std::filesystem::canonical(latest).filename();
  EXPECT_TRUE(eventually([&] { return processes_of_run(run).empty(); }, std::chrono::seconds(30)));
  std::ofstream(scratch.path() + "/look").close();
  EXPECT_EQ(shell.wait().out, first_line);
}

INSTANTIATE_TEST_SUITE_P(
    Shipped, Endings,
    testing::Combine(testing::Values(EndedTarget{"postgres", "pg_ctlcluster", "kill"},
                                     EndedTarget{"postgres", "pg_ctlcluster", "kill", "host"},
                                     EndedTarget{"mariadb", "mariadbd", "kill"},
                                     EndedTarget{"galera", "wsrep_sst_rsync", "kill"},
                                     EndedTarget{"patroni", "patroni", "kill"},
                                     EndedTarget{"nats", "nats-server", "kill"},
                                     EndedTarget{"rabbitmq", "rabbitmq-server", "kill"},
                                     EndedTarget{"etcd", "etcd", "kill"},
                                     EndedTarget{"redis", "redis-sentinel", "kill"},
                                     EndedTarget{"zookeeper", "java", "clock"},
                                     EndedTarget{"zookeeper", "java", "clock", "host"},
                                     EndedTarget{"kubernetes", "kube-apiserver", "kill"}),
                     testing::Values(SIGINT, SIGKILL)),
    [](const auto& test) {
      const EndedTarget& target = std::get<0>(test.param);
      return std::string(std::get<1>(test.param) == SIGINT ? "Interrupted_" : "Killed_") +
             target.name + "_" + target.net;
    });

}  // namespace
}  // namespace assay::e2e
