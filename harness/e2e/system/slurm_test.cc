// `assay certify --executor slurm` on a real Slurm of three nodes.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

std::string missing_slurm() {
  for (const char* name : {"slurmctld", "slurmd", "sbatch", "munged"})
    if (auto missing = prerequisites::missing_program(name); !missing.empty()) return missing;
  return prerequisites::missing_mounts();
}

// Runs the script on the submit host, in a scratch folder. Any command that fails ends it.
Ended run_with_slurm(const std::string& script, std::chrono::seconds limit) {
  const ScratchFolder scratch;
  return run({.argv = {"/usr/bin/env", "TMPDIR=" + scratch.path(), "assay=" + bin_dir() + "/assay",
                       source_dir() + "/harness/e2e/with_slurm.sh", "sh", "-ec", script},
              .folder = scratch.path()},
             limit);
}

TEST(SlurmRun, CtrlCCancelsOnlyTheSuiteAndResumeCompletesIt) {
  ASSAY_SKIP_IF(missing_slurm());
  // Another job and the draining of n3 keep the second test case in the queue.
  const Ended ended = run_with_slurm(R"sh(
    out="it's %j"
    echo '{"defaults": {"time_limit": "2s", "nodes": 3, "nemesis": "none"},
           "cases": [{"name": "a"}, {"name": "b"}]}' >two.json
    other=$(sbatch --parsable --job-name=other --nodelist=n1 --wrap 'sleep 600')
    scontrol update NodeName=n3 State=DRAIN Reason=test
    "$assay" certify --executor slurm --sbatch-option=--cpus-per-task=2 --target memory \
      --profile ./two.json --out "$out" &
    until [ -e "$out"/*/runs/latest ]; do kill -0 $!; sleep 0.05; done
    kill -INT $!
    wait $! || echo "interrupted: $?"
    echo "left: $(squeue --noheader --states=PENDING,RUNNING --format=%j)."
    scancel "$other"
    "$assay" certify --executor slurm --resume "$out"/* || echo "resumed: $?"
    "$assay" verify --genuine "$out"/*
    echo "attempts: $(wc -l <"$(echo "$out"/*)/cells.jsonl")."
  )sh",
                                     std::chrono::seconds(120));
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  // Without faults, the certificate is vacuous.
  for (const char* line : {"interrupted: 130", "left: other.", "resumed: 4", "attempts: 2."})
    EXPECT_THAT(ended.out, ::testing::HasSubstr(line)) << ended.err;
  for (const char* line : {"a: valid", "b: valid"})
    EXPECT_THAT(ended.err, ::testing::HasSubstr(line));
}

TEST(SlurmRun, AKilledDriversTaskEndsBeforeItsHistoryIsRecorded) {
  ASSAY_SKIP_IF(missing_slurm());
  const Ended ended = run_with_slurm(R"sh(
    echo '{"cases": [{"name": "a", "time_limit": "12s", "nodes": 3, "nemesis": "partition"}]}' >p.json
    "$assay" certify --executor slurm --target raft --set raft.local-reads=true --seed 1 \
      --control-time 0s --profile ./p.json --out out &
    until "$assay" check -q out/*/runs/latest/history.jsonl 2>&1 | grep -q ^INVALID; do
      kill -0 $!; sleep 0.1
    done
    kill -KILL $!
    wait $! || true
    "$assay" certify --executor slurm --control-time 0s --resume out/* || echo "resumed: $?"
    "$assay" verify --genuine out/*
  )sh",
                                     std::chrono::seconds(120));
  ASSERT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, ::testing::HasSubstr("resumed: 1"));
}

TEST(Alone, AQuickCertificateSurvivesTheLossOfASlurmNode) {
  ASSAY_SKIP_IF(missing_slurm());
  const Ended ended = run_with_slurm(R"sh(
    "$assay" certify --executor slurm --target raft --seed 1 --json --out out &
    until [ "$(cat out/*/cells.jsonl 2>/dev/null | wc -l)" -ge 12 ] &&
          [ "$(squeue --noheader --states=RUNNING --nodelist=n2 | wc -l)" = 2 ]; do
      kill -0 $!
      sleep 0.5
    done
    kill -KILL "$(cat "$TEST_SLURM/n2.pid")"
    wait $!
    "$assay" verify --genuine out/* >&2
  )sh",
                                     std::chrono::seconds(580));
  ASSERT_EQ(ended.code, 0) << ended.err;
  EXPECT_THAT(ended.err, ::testing::HasSubstr("resubmitting (1 of 2)"));
  const Value cells = ended.json()["cells"];
  EXPECT_GT(cells.as_array().size(), 12u);
  for (const Value& cell : cells.as_array())
    EXPECT_THAT(std::string(cell.text_or("word", "")),
                ::testing::AnyOf("valid", "invalid", "blocked"))
        << cell.to_json();
}

}  // namespace
}  // namespace assay::e2e
