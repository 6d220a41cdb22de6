#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::lease_test {
namespace {

// An operation that takes from `ms` to a millisecond later.
std::string at(int ms, const char* f, const std::string& argument, const char* type,
               const std::string& rest) {
  return fmt::format("{0} invoke {1} l/ {2} time={0}ms\n{0} {3} {1} l/ {4}\n", ms, f, argument,
                     type, rest);
}
std::string put(int ms, const char* key, const char* lease = R"(,"lease":"7")") {
  return at(ms, "api-write", fmt::format(R"({{"op":"put","key":"{}","value":""{}}})", key, lease),
            "ok", "{}");
}
std::string sees(int ms, std::string_view keys) {
  std::vector<std::string> entries;
  for (const char key : keys) entries.push_back(fmt::format(R"(["{}",""])", key));
  return at(ms, "api-read", R"({"op":"get","key":"","open":true})", "ok",
            fmt::format(R"({{"entries":[{}]}})", fmt::join(entries, ",")));
}
std::string renew(int ms, const char* type = "ok", const char* rest = "{}") {
  return at(ms, "lease-renew", R"({"id":"7"})", type, rest);
}
std::string revoke(int ms, const char* type) {
  return at(ms, "lease-revoke", R"({"id":"7"})", type, "{}");
}
std::string fault(const char* kind, int from_ms) {
  return fmt::format(
      "nemesis info start-{0} time={1}ms\nnemesis info start-{0} {{\"installed\":true}}\n"
      "nemesis info stop-{0}\nnemesis info stop-{0} {{\"healed\":true}}\n",
      kind, from_ms);
}

// After a grant for a second at time 0, with the keys a and b.
std::string finding(const std::string& script) {
  const Verdict verdict = testing_verdicts::judged_by(
      lease_checker(),
      at(0, "lease-grant", R"({"ttl_ms":500})", "ok", R"({"id":"7","ttl_ms":1000})") +
          put(10, "a") + put(20, "b") + script,
      R"({"token":"orderable","workload":"lease"})");
  const Verdict& worst = *verdict.worst();
  return worst.anomalies.empty() ? std::string(to_string(verdict.word()))
                                 : worst.anomalies.front().variant;
}

TEST(LeaseChecker, AReadHasEachKeyOnceAndWithItsValue) {
  EXPECT_EQ(finding(sees(100, "abb")), "keys");
  EXPECT_EQ(finding(at(100, "api-read", R"({"op":"get","key":"","open":true})", "ok",
                       R"({"entries":[["a","x"],["b",""]]})")),
            "keys");
}

TEST(LeaseChecker, ALeaseLastsAsLongAsPromised) {
  EXPECT_EQ(finding(sees(800, "ab") + sees(950, "")), "valid");
  EXPECT_EQ(finding(sees(800, "")), "early-expiry");
  EXPECT_EQ(finding(renew(800, "fail", "error=no-lease")), "early-expiry");
  EXPECT_EQ(finding(renew(500) + sees(1200, "")), "early-expiry");
  EXPECT_EQ(finding(renew(500, "info") + sees(1200, "")), "valid");
  EXPECT_EQ(finding(fault("clock", 100) + sees(800, "")), "valid");
  EXPECT_EQ(finding(fault("pause", 100) + sees(800, "")), "early-expiry");
}

TEST(LeaseChecker, AWrongClockMayLengthenALeaseLongAfterItsHeal) {
  const std::string late = sees(20'000, "ab") + sees(40'000, "");
  EXPECT_EQ(finding(fault("clock", 100) + late), "valid");
  EXPECT_EQ(finding(fault("pause", 100) + late), "overdue");
}

TEST(LeaseChecker, ARevocationMayEndItButShowsNoExpiry) {
  EXPECT_EQ(finding(revoke(100, "info") + sees(200, "ab") + sees(300, "")), "vacuous");
  EXPECT_EQ(finding(revoke(100, "fail") + sees(300, "")), "early-expiry");
}

TEST(LeaseChecker, ItEndsForGood) {
  EXPECT_EQ(finding(sees(1100, "") + renew(1200)), "revived");
  EXPECT_EQ(finding(revoke(100, "ok") + put(200, "c")), "revived");
}

TEST(LeaseChecker, ExactlyItsKeysGoWithIt) {
  EXPECT_EQ(finding(revoke(100, "ok") + sees(200, "ab")), "keys");
  EXPECT_EQ(finding(sees(1100, "a")), "keys");
  EXPECT_EQ(finding(put(30, "b", "") + sees(1100, "b")), "valid");
  EXPECT_EQ(finding(put(30, "b", "") + sees(1100, "")), "keys");
}

TEST(LeaseChecker, ItExpiresWhileNothingGoesWrong) {
  EXPECT_EQ(finding(sees(8000, "ab")), "overdue");
  EXPECT_EQ(finding(renew(2000, "info") + sees(8000, "ab") + sees(8100, "")), "valid");
  EXPECT_EQ(finding(fault("kill", 2000) + sees(8000, "ab") + sees(8100, "")), "valid");
}

}  // namespace
}  // namespace assay::lease_test
