#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

std::vector<std::string> header_warnings(const std::string& members) {
  const auto history = parse_history(R"({"format":"assay-history","version":1,)" + members + "}\n");
  return history ? history->warnings() : std::vector{history.error().message};
}

TEST(ClaimAudit, WarnsOfEachClaimWithoutEffect) {
  const std::pair<const char*, const char*> rows[] = {
      {R"("claims":{"reads":"stale"})",
       R"(the unknown claim "reads" is ignored; did you mean "read"?)"},
      {R"("claims":{"Quorum_reads":true})",
       R"(the unknown claim "Quorum_reads" is ignored; did you mean "quorum-reads"?)"},
      {R"("claims":{"a\nb":1})", R"(the unknown claim "a\nb" is ignored)"},
      {R"("claims":{"converges":"true"})",
       R"(claims.converges: expected true or false, found "true")"},
      {R"("claims":{"lock":true})", R"(claims.lock: expected "fenced" or "exclusive", found true)"},
      {R"("claims":{"durable":"fsync"})",
       R"(claims.durable: expected "none", "process" or "sync", found "fsync")"},
      {R"("claims":{"api":["x"]})",
       R"(claims.api: expected an array of API features, found ["x"])"},
      {R"("fifo":true)", R"(the header's "fifo" is ignored: claims belong in "claims")"},
      {R"("read":"stale")", R"(the header's "read" is ignored: claims belong in "claims")"},
      {R"("claim":{})", R"(the header's "claim" is ignored: claims belong in "claims")"}};
  for (const auto& [members, warning] : rows)
    EXPECT_THAT(header_warnings(members), testing::ElementsAre(warning));
}

TEST(ClaimAudit, AcceptsKnownClaimsAndTheUsersOwnMembers) {
  EXPECT_THAT(header_warnings(R"("claims":{"read":"stale","converges":true,"failover":null,)"
                              R"("lock":"exclusive"},"build":7,"ops":1000)"),
              testing::IsEmpty());
}

TEST(ClaimAudit, LimitsItsWarnings) {
  std::string claims = R"("claims":{"read":"stale")";
  for (int i = 0; i < 100; ++i) claims += fmt::format(R"(,"c{}":true)", i);
  const std::vector<std::string> warnings = header_warnings(claims + "}");
  ASSERT_EQ(warnings.size(), 11U);
  EXPECT_EQ(warnings.back(), "and 90 more about claims");
}

}  // namespace
}  // namespace assay
