// Certifies model stores in which every node writes.
#include <gtest/gtest.h>

#include <algorithm>

#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

TEST(ConflictOracle, AConvergingStoreIsValidUnlessItHasABug) {
  const auto [first, last] = seeds_to_run(40);
  Property correct{"a store that converges is valid"}, flawed{"its bug is found, and named"},
      down{"a node that is down has lost nothing"};
  // In the order of ConflictBug.
  const char* const fingerprints[] = {"",
                                      "divergent-history/replicas",
                                      "undone-deletion",
                                      "lost-write",
                                      "lost-write",
                                      "unavailable",
                                      "unavailable",
                                      "divergent-history/replicas"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_converging_design(seed);
    Asked asked;
    for (const std::string workload : {"churn", "set", "counter"})
      if (workload == "churn" || design.conflicts.merges)
        asked.cases.push_back(fmt::format(R"({{"name": "{0}", "workload": "{0}", "rate": 150,
            "sequences": "both-sides-write,away-during-deletions"}})",
                                          workload));
    if (design.conflicts.merges)
      asked.cases.insert(asked.cases.end(),
                         {R"({"name": "plain-set", "workload": "set"})",
                          R"({"name": "plain-counter", "workload": "counter"})"});
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    context += fmt::format(" is {}: {}", to_string(certificate->verdict()),
                           certificate->assessment.actual.reason);
    const auto shows_it = [&](const CertificateCell& cell) {
      return std::ranges::count(cell.full_evidence().findings,
                                fingerprints[static_cast<size_t>(design.conflicts.flaw)],
                                &RunFinding::fingerprint) > 0;
    };
    if (design.conflicts.flaw == ConflictBug::kStaysDown)
      down.expect(certificate->verdict() == Status::kBlocked, context);
    if (design.conflicts.flaw == ConflictBug::kNone) {
      correct.expect(certificate->verdict() == Status::kValid, context);
    } else {
      flawed.expect(std::ranges::any_of(certificate->cells, shows_it), context);
    }
  }
  for (const Property& property : {correct, flawed, down}) property.report(last - first);
}

TEST(ConflictOracle, AWriteAfterADeleteHasSpreadIsKept) {
  const auto [first, last] = seeds_to_run(12);
  Property flawed{"a write that loses against an old delete is found, and named"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = draw_converging_design(seed);
    design.deletes = true;
    design.conflicts.flaw =
        seed % 2 == 0 ? ConflictBug::kForeignTombstones : ConflictBug::kSecondDeleteSticks;
    Truth truth;
    const auto certificate = certify_model(
        design, seed, truth,
        {.cases = {R"({"name": "churn", "workload": "churn", "rate": 150, "time_limit": "30s",
                       "sequences": "both-sides-write,away-during-deletions"})"},
         .replace_basic = true});
    const std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const auto shows_it = [](const CertificateCell& cell) {
      return std::ranges::count(cell.full_evidence().findings, "lost-write",
                                &RunFinding::fingerprint) > 0;
    };
    flawed.expect(std::ranges::any_of(certificate->cells, shows_it), context);
  }
  flawed.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
