#include "harness/run/write_probes.h"

#include <gtest/gtest.h>

#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay::write_probes_test {
namespace {

TEST(WriteProbing, SeesAnOutageEndBeforeAnyTimeoutAndReadsEveryWriteBack) {
  const WriteProbes probes({.workers = 80, .nodes = 2, .op_timeout = seconds(1)});
  const auto hangs = [](const Op& op) { return op.time < milliseconds(400); };
  SimulateOptions options{.clients = 80};
  options.latency = [&](const Op& op, Worker) {
    return Latency{{}, hangs(op) ? seconds(1) : milliseconds(1)};
  };
  options.effect = [&](const Op& op, Worker worker) {
    const bool refused = op.f == f::read && worker % 2 == 1;
    return complete(op, hangs(op) ? OpType::kInfo : refused ? OpType::kFail : OpType::kOk);
  };
  const SimulatedRun run =
      simulate(*gen::phases(probes.beside(gen::sleep(seconds(2))), probes.read_back()), options);
  Nanos first_ok = kNever;
  int writes = 0, reads = 0;
  for (const SimulatedEvent& event : run.events) {
    if (event.op.type != OpType::kOk) continue;
    first_ok = std::min(first_ok, event.op.time);
    ++(event.op.f == f::read ? reads : writes);
  }
  EXPECT_TRUE(run.done);
  EXPECT_LT(first_ok, milliseconds(415));
  EXPECT_EQ(writes, 128);
  EXPECT_EQ(reads, writes);
}

}  // namespace
}  // namespace assay::write_probes_test
