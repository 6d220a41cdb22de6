// A packed suite is judged as its test cases would be. See docs/internals/measurements.md.
#include <gtest/gtest.h>

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/testing/oracle/testing_certify.h"
#include "harness/testing/testing_property.h"

namespace assay::oracle {
namespace {

bool has_pack(const Certificate& certificate) {
  return std::ranges::any_of(certificate.cells, [](const CertificateCell& cell) {
    return !cell.evidence.purpose.packed.empty();
  });
}

TEST(PackOracle, APackedSuiteIsJudgedAsItsTestCasesAre) {
  const auto [first, last] = seeds_to_run(30);
  Property correct{"a packed suite passes a correct store"},
      shown{"a flaw that showed in a packed suite is not valid"},
      cut{"a packed suite that is cut short neither passes nor blames a correct store"};
  for (uint64_t seed = first; seed <= last; ++seed) {
    Design design = seed % 3 == 0 ? draw_design_with_clients(seed) : draw_design(seed);
    design.quirks.cpu_quota = false;  // it starves the first run, which here is the only one
    if (design.clients) design.clients->stuck = Stuck::kNever;
    Truth truth;
    if (seed % 5 == 0) truth.signal_at = seconds(1 + static_cast<int64_t>(seed / 5 % 9));
    const auto certificate =
        certify_model(design, seed, truth,
                      {.members = R"(, "pack": true)",
                       .cases = {R"({"name": "restarts", "workload": "register", "required": true,
                       "sequences": "cluster-restart"})",
                                 R"({"name": "other", "workload": "churn", "fallback": "register",
                       "required": true})"}});
    std::string context = fmt::format("seed {} ({})", seed, to_string(design));
    ASSERT_TRUE(certificate.ok()) << context << ": " << certificate.error().message;
    const Status verdict = certificate->verdict();
    context += fmt::format(" is {}: {}", to_string(verdict), certificate->assessment.actual.reason);
    if (!has_pack(*certificate)) continue;
    if (!truth.broken.empty()) {
      shown.expect(verdict != Status::kValid, context);
    } else if (design.is_correct() && truth.signal_at != kNever) {
      cut.expect(verdict != Status::kValid && !is_violation(verdict), context);
    } else if (design.is_correct()) {
      correct.expect(verdict == Status::kValid, context);
    }
  }
  for (const Property& property : {correct, shown, cut}) property.report(last - first);
}

}  // namespace
}  // namespace assay::oracle
