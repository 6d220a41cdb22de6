// What packs, later rounds and --resume may not change. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

// A plain store on which two workloads can run.
Design draw_design_with_tokens(uint64_t seed) {
  Rng rng = Rng(seed).stream("ledger");
  Design design = draw_design(rng.next());
  while (!design.tokens || design.data != Data::kKeys || design.shards > 1 || design.routers > 0)
    design = draw_design(rng.next());
  design.schedule = Schedule::kPaced;
  design.quirks.cpu_quota = false;  // it starves the first run, which may be the only one
  design.sides.clear();
  design.deletes = true;
  return design;
}

// Equally required, so that they share a run.
const std::vector<std::string> kTwoWorkloads = {
    R"({"name": "plain", "workload": "register", "required": true})",
    R"({"name": "guarded", "workload": "counter", "required": true})"};

std::string context_of(uint64_t seed, const Design& design, const Certificate& certificate) {
  return fmt::format("seed {} ({}) is {}: {}", seed, to_string(design),
                     to_string(certificate.verdict()), certificate.assessment.actual.reason);
}

TEST(LedgerOracle, PackedEqualsUnpacked) {
  const auto [first, last] = seeds_to_run(12);
  Property found{"a flaw that is found without packs is found with them"},
      passes{"a correct store passes with and without packs"};
  std::set<uint64_t> seeds{28};  // the pack's load keeps a follower behind, so nothing is owed
  for (uint64_t seed = first; seed <= last; ++seed) seeds.insert(seed);
  for (const uint64_t seed : seeds) {
    Design design = draw_design_with_tokens(seed);
    if (seed % 2 == 0) design.flaw.reset();
    design.guards_need_all = seed % 4 == 0 && design.elects() && design.status;
    if (design.flaw) design.flaw->first_run_only = false;
    Truth truth, truth_alone;
    const auto packed = certify_model(design, seed, truth,
                                      {.members = R"(, "pack": true)", .cases = kTwoWorkloads});
    const auto alone =
        certify_model(design, seed, truth_alone, {.cases = kTwoWorkloads, .no_pack = true});
    ASSERT_TRUE(packed.ok() && alone.ok()) << "seed " << seed;
    const std::string context =
        context_of(seed, design, *packed) + "; without packs, " + alone->assessment.actual.reason;
    if (design.is_correct()) {
      passes.expect(packed->verdict() == Status::kValid && alone->verdict() == Status::kValid,
                    context);
    } else if (is_violation(alone->verdict()) &&
               (design.guards_need_all || !truth_alone.broken.empty())) {
      found.expect(is_violation(packed->verdict()), context);
    }
  }
  for (const Property& property : {found, passes}) property.report(last - first);
}

TEST(LedgerOracle, NothingInTheFolderIsOverlooked) {
  const auto [first, last] = seeds_to_run(20);
  Property stands{"a violation in any history stands after --resume"},
      completes{"a resumed suite passes a correct store"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("death");
    Design design = draw_design_with_tokens(seed);
    if (design.flaw) design.flaw->first_run_only = true;
    std::vector<FinishedRun> runs;
    Truth truth;
    const bool packs = rng.chance(2, 3);
    const auto certificate = certify_model(
        design, seed, truth,
        {.members = R"(, "pack": true)",
         .cases = kTwoWorkloads,
         .runs = &runs,
         .no_pack = !packs,
         .death = Death{
             .run = packs ? 1 : static_cast<int>(rng.between(1, 2)),
             .history_percent = rng.chance(1, 2) ? 100 : static_cast<int>(rng.between(20, 99))}});
    ASSERT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
    const std::string context = context_of(seed, design, *certificate);
    const auto violates = [](const FinishedRun& run) {
      return is_violation(status_of(run.verdict.word()));
    };
    if (design.is_correct()) {
      completes.expect(certificate->verdict() == Status::kValid, context);
    } else if (std::ranges::any_of(runs, violates)) {
      stands.expect(is_violation(certificate->verdict()), context);
    }
  }
  for (const Property& property : {stands, completes}) property.report(last - first);
}

TEST(LedgerOracle, CountedMeansRun) {
  const auto [first, last] = seeds_to_run(12);
  Property as_written{"each case of a valid certificate ran as written, in each round"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Rng rng = Rng(seed).stream("cases");
    Design design = draw_design_with_tokens(seed);
    design.flaw.reset();
    const int64_t rate = rng.chance(1, 3) ? 40 : 80, rounds = rng.between(1, 2);
    const int clients = rng.chance(1, 3) ? 30 : 0;
    const std::string shared = clients > 0 ? fmt::format(R"(, "concurrency": {})", clients) : "";
    std::vector<FinishedRun> runs;
    Truth truth;
    const auto certificate = certify_model(
        design, seed, truth,
        {.members = fmt::format(R"(, "pack": true, "rounds": {})", rounds),
         .cases = {fmt::format(R"({{"name": "plain", "workload": "register", "required": true{}}})",
                               shared),
                   fmt::format(
                       R"({{"name": "named", "workload": "aba", "required": true, "rate": {}{}}})",
                       rate, shared)},
         .replace_basic = true,
         .runs = &runs,
         .is_vacuous = [&](const TestCase& one) { return one.is_pack && rng.chance(1, 2); }});
    ASSERT_TRUE(certificate.ok()) << "seed " << seed << ": " << certificate.error().message;
    if (certificate->verdict() != Status::kValid) continue;
    const auto counts = [&](const FinishedRun& run) {
      return run.spec.workload == "aba" && run.verdict.word() == Word::kValid &&
             run.spec.rate == rate && (clients == 0 || run.spec.concurrency >= clients);
    };
    as_written.expect(std::ranges::count_if(runs, counts) >= rounds,
                      context_of(seed, design, *certificate));
  }
  as_written.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
