// A fault counts only for what it could have shown. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

std::string outcome_of(uint64_t seed, const Design& design, const Certificate& certificate) {
  std::string flaw;
  if (design.absence)
    flaw = fmt::format("; refuses {} after {}", fmt::join(design.absence->refused, ","),
                       format_duration(design.absence->after));
  return fmt::format("seed {} ({}{}) is {}: {}", seed, to_string(design), flaw,
                     to_string(certificate.verdict()), certificate.assessment.actual.reason);
}

Status availability_in(const Certificate& certificate) {
  return std::ranges::find(certificate.assessment.actual.guarantees, Guarantee::kAvailability,
                           &GuaranteeResult::guarantee)
      ->status;
}

TEST(EvidenceOracle, NoHealCutsAnOutageShort) {
  const auto [first, last] = seeds_to_run(8);
  Property blocked{"an outage that begins soon after a fault is blocked"},
      excused{"it is not valid where a slow follower excuses it"};
  const Asked asked{.cases = {R"({"name": "followers", "workload": "register",
      "nemesis": "pause:follower", "sequences": "none"})"}};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const bool is_slow = seed / 4 % 2 == 1;
    const Design design{
        .shape = Shape::kQuorum,
        .data = Data::kKeys,
        .durability = Durability::kProcess,
        .status = true,
        .quirks = {.catch_up_rate = is_slow ? 10 : 0},
        .absence = AbsenceFlaw{seed % 2 == 0 ? std::vector<std::string>{"read"}
                                             : std::vector<std::string>{"write", "cas"},
                               milliseconds(seed / 2 % 2 == 0 ? 0 : 100)}};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    const std::string context = outcome_of(seed, design, *certificate);
    if (is_slow)
      excused.expect(certificate->verdict() != Status::kValid, context);
    else
      blocked.expect(certificate->verdict() == Status::kBlocked, context);
  }
  for (const Property& property : {blocked, excused}) property.report(last - first);
}

TEST(EvidenceOracle, AFaultOfAllNodesShowsNoTakeover) {
  const auto [first, last] = seeds_to_run(8);
  Property elects{"a store that must take over needs a fault that leaves a majority"},
      waits{"a store that need not take over only has to recover"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design{.shape = static_cast<Shape>(seed % 4),
                        .data = Data::kKeys,
                        .durability = Durability::kProcess,
                        .status = seed / 4 % 2 == 0};
    const Asked asked{.cases = {fmt::format(R"({{"name": "all", "workload": "register",
                          "nemesis": "{}pause:all,kill:all", "sequences": "none"}})",
                                            design.replicas() > 1 ? "partition," : "")},
                      .replace_basic = true};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    const std::string context = outcome_of(seed, design, *certificate);
    if (design.elects())
      elects.expect(availability_in(*certificate) == Status::kVacuous, context);
    else
      waits.expect(certificate->verdict() == Status::kValid, context);
  }
  for (const Property& property : {elects, waits}) property.report(last - first);
}

TEST(EvidenceOracle, ANodeThatIsAlwaysAvailableServesEachOperationAlone) {
  const auto [first, last] = seeds_to_run(12);
  Property soon{"a lone node that refuses one operation is blocked"},
      late{"it is blocked if it refuses only after a long absence"},
      correct{"a lone node that serves is valid"};
  const char* const operations[] = {"read", "write", "delete"};
  const char* const scenarios[] = {"none", "both-sides-write", "long-absence", "long-absence"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const bool is_late = seed % 4 == 2;
    Design design{.shape = Shape::kEveryNode,
                  .data = Data::kKeys,
                  .durability = Durability::kProcess,
                  .stale_reads = true,
                  .quirks = {.refusal_percent = 3},
                  .deletes = true,
                  .conflicts = {.always_available = true, .gossip = milliseconds(50)}};
    if (seed % 4 != 3) design.absence = {{operations[seed % 3]}, seconds(is_late ? 13 : 0)};
    std::vector<FinishedRun> runs;
    const Asked asked{.cases = {fmt::format(R"({{"name": "alone", "workload": "churn", "rate": 150,
                          "nemesis": "partition", "sequences": "{}"}})",
                                            scenarios[seed % 4])},
                      .runs = &runs};
    Truth truth;
    const auto certificate = certify_model(design, seed, truth, asked);
    ASSERT_TRUE(certificate.ok()) << certificate.error().message;
    const std::string context = outcome_of(seed, design, *certificate);
    const auto alone = std::ranges::find(runs, "alone", &FinishedRun::test_case);
    ASSERT_NE(alone, runs.end()) << context;
    if (design.absence)
      (is_late ? late : soon).expect(alone->verdict.word() == Word::kBlocked, context);
    else
      correct.expect(certificate->verdict() == Status::kValid, context);
  }
  for (const Property& property : {soon, late, correct}) property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
