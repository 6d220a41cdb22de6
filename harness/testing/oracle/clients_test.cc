// Model stores whose client programs route, retry or get stuck. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

bool blames_client(const Verdict& verdict) {
  return std::ranges::count(verdict.excuses, ExcuseCause::kClient, &Excuse::cause) > 0 ||
         std::ranges::any_of(verdict.children, blames_client);
}

TEST(ClientOracle, TheStoreAndItsClientEachGetTheirOwnBlame) {
  const auto [first, last] = seeds_to_run(40);
  Property correct{"a correct store is valid with a client that routes or retries safely"},
      shown{"a flaw that showed is not valid, whatever the client does"},
      unsafe{"a retry that was applied twice is invalid"},
      stuck{"a stuck client is named, and does not fail a correct store"},
      working{"a client that works is not blamed"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    const Design design = draw_design_with_clients(seed);
    Truth truth;
    std::vector<FinishedRun> runs;
    const auto certificate = certify_model(design, seed, truth, {.runs = &runs});
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Status verdict = certificate->verdict();
    context += fmt::format(" is {}: {}", to_string(verdict), certificate->assessment.actual.reason);
    const Stuck how = design.clients.value_or(Clients{}).stuck;
    const bool is_stuck = how != Stuck::kNever;
    const bool is_blamed = std::ranges::any_of(runs, blames_client, &FinishedRun::verdict);
    if (!is_stuck) working.expect(!is_blamed, context);
    if (design.is_correct() && is_stuck) {
      // A short run may end before one node or kind has failed for long enough.
      const bool must_be_named = verdict != Status::kValid || how == Stuck::kHangs;
      stuck.expect((is_blamed || !must_be_named) && verdict != Status::kBlocked &&
                       verdict != Status::kInvalid,
                   context);
    } else if (design.is_correct()) {
      correct.expect(verdict == Status::kValid, context);
    } else if (!truth.broken.empty() && design.flaw) {
      shown.expect(verdict != Status::kValid, context);
    } else if (!truth.broken.empty()) {
      unsafe.expect(verdict == Status::kInvalid, context);
    }
  }
  for (const Property& property : {correct, shown, unsafe, stuck, working})
    property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
