#include "workloads/record_mix.h"

#include <gtest/gtest.h>

#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"

namespace assay::record_mix_test {
namespace {

// The successful operations, where only the first worker's node accepts any.
std::vector<Op> served_by(const Gen& load) {
  std::vector<Op> served;
  SimulateOptions options;
  options.clients = 20;
  options.operations_max = 400'000;
  options.effect = [&](Op op, Worker worker) {
    op.type = worker == 0 ? OpType::kOk : OpType::kFail;
    if (worker == 0) served.push_back(op);
    return op;
  };
  simulate(*load, options);
  return served;
}

TEST(RecordMix, WritesEveryRecordAndThenDrawsAsAsked) {
  WorkloadOptions options(Rng(1));
  options.keys = 100;
  for (const auto distribution : {KeyDistribution::kUniform, KeyDistribution::kZipfian}) {
    const auto run = start_record_mix(options, {distribution, 80});
    std::set<Symbol> written;
    for (const Op& op : served_by((*run)->preload())) written.insert(op.key);
    EXPECT_EQ(written.size(), 100U);

    const std::vector<Op> ops = served_by(gen::limit(200'000, (*run)->load()));
    const auto share = [&](Symbol Op::*member, Symbol value) {
      return static_cast<double>(std::ranges::count(ops, value, member)) / std::ssize(ops);
    };
    EXPECT_NEAR(share(&Op::f, f::read), 0.8, 0.02);
    const bool skewed = distribution == KeyDistribution::kZipfian;  // 1/1 + ... + 1/100 = 5.187
    EXPECT_NEAR(share(&Op::key, Symbol("r0")), skewed ? 1 / 5.187 : 0.01, 0.012);
    EXPECT_NEAR(share(&Op::key, Symbol("r2")), skewed ? 1 / 5.187 / 3 : 0.01, 0.008);
  }
}

}  // namespace
}  // namespace assay::record_mix_test
