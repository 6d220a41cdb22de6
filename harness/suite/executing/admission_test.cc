#include "harness/suite/executing/admission.h"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

namespace assay {
namespace {

constexpr int64_t kGiB = int64_t{1} << 30;

// A machine whose runs all cost the same and never end.
struct SteadyMachine {
  double cores = 2;
  double cores_per_run = 0.1;
  int64_t memory = 64 * kGiB;
  int64_t memory_per_run = kGiB / 10;
  double others = 0;  // cores that other programs use

  int runs_after_a_minute() const {
    Admission admission;
    int running = 0;
    Nanos used;
    for (Nanos now; now < seconds(60); now += milliseconds(250)) {
      used += microseconds(
          static_cast<int64_t>(250'000 * std::min(cores, others + running * cores_per_run)));
      admission.observe(now, {cores, used, memory - running * memory_per_run});
      for (; admission.has_room(); ++running) admission.run_started();
    }
    return running;
  }
};

TEST(Admission, FillsMostOfTheCoresWhateverARunCosts) {
  for (const double cores : {2.0, 16.0}) {
    for (const double cost : {0.15, 0.4, 0.8}) {
      const double load =
          cost * SteadyMachine{.cores = cores, .cores_per_run = cost}.runs_after_a_minute();
      EXPECT_GE(load, 0.7 * cores) << cost;
      EXPECT_LE(load, std::min(1.1 * cores, 0.95 * cores + cost / 2)) << cost;
    }
  }
}

TEST(Admission, ABusyMachineGetsOneRun) {
  EXPECT_EQ(SteadyMachine{.others = 2}.runs_after_a_minute(), 1);
  EXPECT_EQ(SteadyMachine{.cores_per_run = 3}.runs_after_a_minute(), 1);
}

TEST(Admission, CheapRunsGetHalfOfABusyMachineAndTheLimitIsNamed) {
  Admission admission;
  admission.run_started();
  admission.run_ended(seconds(10), seconds(3));
  int running = 0;
  for (Nanos now; now < seconds(60); now += milliseconds(250)) {
    admission.observe(now, {2, now * 2, 64 * kGiB});
    for (; admission.has_room(); ++running) admission.run_started();
  }
  EXPECT_EQ(running, 3);
  EXPECT_EQ(admission.limit(), "a run takes 0.3 of 2 cores");
  for (int i = 0; i < running; ++i) {
    admission.run_ended(seconds(10), seconds(3));
    admission.run_started();
  }
  EXPECT_EQ(admission.limit(), "a run takes 0.3 of 2 cores, and other work about 1.1");
}

TEST(Admission, BacksOffWhenItsRunsTurnOutToSaturateTheMachine) {
  Admission admission;
  int running = 0;
  Nanos used;
  for (int step = 0; step < 4 * 90; ++step) {
    const Nanos now = milliseconds(250) * step;
    const bool heavy = now > seconds(30);
    used +=
        microseconds(static_cast<int64_t>(250'000 * std::min(2.0, running * (heavy ? 0.8 : 0.2))));
    admission.observe(now, {2, used, 64 * kGiB});
    if (heavy && step % 20 == 0) {
      admission.run_ended();
      --running;
    }
    for (; admission.has_room(); ++running) admission.run_started();
  }
  EXPECT_LE(running, 2);
}

TEST(Admission, StopsBeforeTheMemoryIsFull) {
  EXPECT_EQ((SteadyMachine{.memory = 8 * kGiB, .memory_per_run = 2 * kGiB}.runs_after_a_minute()),
            3);
}

TEST(MachineLoad, CountsOnlyItsOwnCpusAndHeedsTheQuotasOfEnclosingGroups) {
  const std::filesystem::path root = testing::TempDir() + "machine-" + std::to_string(::getpid());
  const auto write = [&](const char* file, const char* text) {
    std::filesystem::create_directories((root / file).parent_path());
    std::ofstream(root / file) << text;
  };
  write("proc/stat",
        "cpu  900 0 0 0 0 0 0 0\ncpu0 100 0 50 7 7 0 0 0\ncpu1 700 0 0 0 0 0 0 0\n"
        "cpu2 30 10 0 7 7 0 5 5\nintr 1\n");
  write("proc/meminfo", "MemTotal: 9 kB\nMemAvailable: 4 kB\n");
  write("proc/self/cgroup", "0::/ci/job\n");
  write("sys/fs/cgroup/ci/job/cpu.max", "max 100000\n");
  write("sys/fs/cgroup/ci/job/memory.max", "max\n");
  MachineSample sample = sample_machine({0, 2}, root);
  EXPECT_EQ(sample.cores, 2);
  EXPECT_EQ(sample.cpu_used, seconds(2));
  EXPECT_EQ(sample.memory_available, 4096);

  write("sys/fs/cgroup/ci/cpu.max", "150000 100000\n");
  write("sys/fs/cgroup/ci/cpu.stat", "usage_usec 500000\n");
  write("sys/fs/cgroup/ci/memory.max", "1000\n");
  write("sys/fs/cgroup/ci/memory.current", "900\n");
  write("sys/fs/cgroup/ci/memory.stat", "inactive_file 200\nactive_file 100\n");
  sample = sample_machine({0, 2}, root);
  EXPECT_EQ(sample.cores, 1.5);
  EXPECT_EQ(sample.cpu_used, milliseconds(500));
  EXPECT_EQ(sample.memory_available, 400);
  std::filesystem::remove_all(root);
}

}  // namespace
}  // namespace assay
