// Seeded properties that count their failures. See docs/internals/measurements.md.
#pragma once

#include <gtest/gtest.h>

#include <cstdio>
#include <cstdlib>
#include <string>
#include <utility>

#include "checkers/base/formatting.h"

namespace assay {

// The first and the last: those of ASSAY_ORACLE_SEEDS, or else a sample of this size.
inline std::pair<uint64_t, uint64_t> seeds_to_run(uint64_t sample) {
  uint64_t first = 1, last = sample;
  if (const char* seeds = std::getenv("ASSAY_ORACLE_SEEDS")) {
    EXPECT_EQ(std::sscanf(seeds, "%lu..%lu", &first, &last), 2) << "expected FIRST..LAST";
  }
  return {first, last};
}

struct Property {
  const char* name;
  int applied = 0;
  int failed = 0;

  void expect(bool holds, const std::string& context) {
    ++applied;
    failed += !holds;
    if (!holds) ADD_FAILURE() << name << ": " << context;
  }

  // Only a few seeds that ASSAY_ORACLE_SEEDS names may leave a property out.
  void report(uint64_t seeds) const {
    fmt::print("{}: failed in {} of {}\n", name, failed, applied);
    const bool are_picked = std::getenv("ASSAY_ORACLE_SEEDS") != nullptr && seeds < 99;
    EXPECT_TRUE(applied > 0 || are_picked) << name << ": never applied";
  }
};

}  // namespace assay
