#include "checkers/claims/claims.h"

#include <gtest/gtest.h>

#include "checkers/base/json_text.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/api_call.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

Value header_claiming(const Claims& claims) {
  return Value::object({{Symbol("claims"), claims_to_header(claims)}});
}

const ReadLevel kReadBeforeMain = claimed::read(header_claiming({.read = ReadLevel::kStale}));

TEST(ClaimTable, WorksBeforeMain) { EXPECT_EQ(kReadBeforeMain, ReadLevel::kStale); }

TEST(ClaimTable, WritesTheReleasedSpelling) {
  EXPECT_EQ(claims_to_header({.ops = {f::read}}), *parse_json(R"({"read": "linearizable",
    "quorum-reads": false, "guarded-write": true, "durable": "sync", "ops": ["read"]})",
                                                              ""));
  const Claims weak{.read = ReadLevel::kStale,
                    .watch = true,
                    .durable = Durability::kProcess,
                    .isolation = "serializable",
                    .failover = false,
                    .leader_only = true,
                    .fifo = true,
                    .ops = {f::api_read, f::enqueue}};
  EXPECT_EQ(claims_to_header(weak), *parse_json(R"({"read": "stale", "quorum-reads": false,
    "guarded-write": true, "durable": "process", "isolation": "serializable", "failover": false,
    "compacts": false, "api": [], "ops": ["api-read", "enqueue"],
    "queue": {"delivery": "at-least-once", "fifo": true, "redelivery_time": 10000000000}})",
                                                ""));
}

TEST(ClaimTable, EveryRecordedClaimSurvivesAHeader) {
  const Value samples = *parse_json(
      R"([true, false, 64, "stale", "none", "exclusive", "at-most-once", ["nested"], {"kill": ["a"]}])",
      "");
  const Claims usual{.watch = true, .ops = {f::api_read, f::enqueue}};
  for (const ClaimInfo& claim : all_claims()) {
    if (claim.record == ClaimRecord::kNever) continue;
    Claims changed = usual;
    for (const Value& sample : samples.as_array())
      if (claim.get(changed) == claim.get(usual)) claim.set(changed, sample);
    ASSERT_NE(claim.get(changed), claim.get(usual)) << "no sample fits " << claim.name;
    EXPECT_EQ(claim.get(claims_in_header(header_claiming(changed))), claim.get(changed))
        << claim.name;
  }
}

TEST(ClaimTable, AClaimThatIsAbsentOrMistypedHasItsDefault) {
  const Value header = *parse_json(R"({"claims": {"failover": "no", "quorum-writes": false}})", "");
  EXPECT_TRUE(claimed::failover(header));
  EXPECT_FALSE(claimed::quorum_writes(header));
  EXPECT_TRUE(claimed::guarded_write(header));
  EXPECT_EQ(claimed::guarded_write.stated(header), std::nullopt);
}

}  // namespace
}  // namespace assay
