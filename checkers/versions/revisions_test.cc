#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/judging/registry.h"
#include "checkers/witness/root_cause.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::revisions {
namespace {

using testing::HasSubstr;
using testing_verdicts::headline_of;

Verdict judge(const std::string& script, std::string_view header = R"({"token":"orderable"})") {
  return testing_verdicts::judged_by(revisions_checker(), script, header);
}
std::string write(int value, int revision, int process = 0) {
  const std::string p = std::to_string(process), v = std::to_string(value);
  return p + " invoke write k " + v + "\n" + p + " ok write k " + v +
         " revision=" + std::to_string(revision) + " at=" + std::to_string(revision) + "\n";
}
const std::string kDelete = "0 invoke delete k\n0 ok delete k revision=0 at=4\n";

TEST(Revisions, AcceptsANewTokenForEachStateAlsoOfTheSameValueAndAfterADelete) {
  const Verdict verdict =
      judge(write(1, 2) + write(1, 3) + kDelete + write(1, 5) +
            "1 invoke txn [[\"w\",\"a\",1],[\"w\",\"b\",2]]\n"
            "1 ok txn [[\"w\",\"a\",1],[\"w\",\"b\",2]] revision=6 at=6\n"
            "1 invoke read k\n1 ok read k 1 revision=5 at=6\n");
  EXPECT_EQ(verdict.safety, Safety::kValid) << headline_of(verdict);
  ASSERT_NE(verdict.find("tokens"), nullptr);
  EXPECT_EQ(verdict.find("header-revision")->counts[0].second, 6);
}

TEST(Revisions, ATokenIsNeverUsedAgain) {
  for (const char* tokens : {R"({"token":"orderable"})", R"({"token":"opaque"})"}) {
    EXPECT_EQ(judge(write(1, 2) + write(2, 3) + write(1, 2, 1), tokens).find("tokens")->reason,
              "reused version token (ABA) on k");
    EXPECT_EQ(judge(write(1, 2) + write(3, 2, 1), tokens).find("tokens")->reason,
              "duplicate version token on k");
    EXPECT_THAT(headline_of(judge(write(1, 2) + kDelete + write(3, 2, 1), tokens)),
                HasSubstr("with a delete between them"));
  }
}

TEST(Revisions, OfKeyVersionsTheCreationTellsAKeyMadeAnewFromTheOldOne) {
  const char* opaque = R"({"token":"opaque","token_kind":"key-version"})";
  const auto made = [](const char* token) {
    return std::string("0 invoke write k 1\n0 ok write k 1 revision=\"") + token + "\"\n";
  };
  const std::string gone = "0 invoke delete k\n0 ok delete k revision=0\n";
  const Verdict sound = judge(made("2.1") + gone + made("4.1") + made("4.2"), opaque);
  EXPECT_EQ(sound.safety, Safety::kValid) << headline_of(sound);
  EXPECT_EQ(sound.find("header-revision"), nullptr) << "there is none to judge";
  const Verdict again = judge(made("1") + gone + made("1"), opaque);
  EXPECT_EQ(again.find("tokens")->reason, "reused version token (ABA) on k");
}

TEST(Revisions, OneTokenIsOneValue) {
  EXPECT_THAT(headline_of(judge(write(1, 2) + "1 invoke read k\n1 ok read k 7 revision=2 at=2\n")),
              HasSubstr("revision 2 is 1 in one operation and 7 in another"));
}

TEST(Revisions, ALaterStateHasAHigherTokenWhereTheyAreOrdered) {
  const std::string fell = write(1, 5) + write(2, 4, 1);
  EXPECT_EQ(judge(fell).find("tokens")->reason, "non-monotonic version token on k");
  EXPECT_EQ(judge(fell, R"({"token":"opaque"})").safety, Safety::kValid);
  EXPECT_EQ(judge("1 invoke write k 2\n" + write(1, 5) + "1 ok write k 2 revision=4 at=5\n")
                .find("tokens")
                ->safety,
            Safety::kValid)
      << "they overlapped";
}

TEST(Revisions, OneRevisionOfTheStoreIsOneChange) {
  EXPECT_EQ(judge(write(1, 2) + "1 invoke write b 2\n1 ok write b 2 revision=2 at=2\n")
                .find("tokens")
                ->reason,
            "duplicate store revision on b");
  EXPECT_EQ(judge(write(1, 2) + "1 invoke write b 2\n1 ok write b 2 revision=1 at=3\n"
                                "1 invoke write c 2\n1 ok write c 2 revision=1 at=4\n")
                .safety,
            Safety::kValid)
      << "revisions of keys are not the store's";
}

TEST(Revisions, TheStoresRevisionNeverGoesBackOverClientsNodesAndRestarts) {
  const std::string back = write(1, 5) +
                           "observer info exit {\"node\":\"n2\",\"signal\":9}\n"
                           "observer info start {\"node\":\"n2\"}\n"
                           "1 invoke read j @n2\n1 ok read j null @n2 revision=0 at=3\n";
  const Verdict verdict = judge(back);
  EXPECT_EQ(verdict.find("header-revision")->safety, Safety::kInvalid);
  EXPECT_EQ(verdict.find("tokens")->safety, Safety::kValid);
  EXPECT_THAT(headline_of(verdict), HasSubstr("p1 from n2 completed read j at store revision 3"));
}

TEST(Revisions, ReadsThatNeedNotBeOfTheLatestStateGoBackOnOtherNodesAndInAnotherLife) {
  const std::string stale = R"({"token":"orderable","claims":{"read":"stale"}})";
  const std::string first = "1 invoke read j @n2\n1 ok read j null @n2 revision=0 at=7\n";
  const std::string older = "2 invoke read j @n2\n2 ok read j null @n2 revision=0 at=3\n";
  EXPECT_EQ(judge(first + older, stale).find("header-revision")->safety, Safety::kInvalid);
  EXPECT_EQ(judge(first + "observer info exit {\"node\":\"n2\",\"signal\":9}\n" + older, stale)
                .safety,
            Safety::kVacuous);
  EXPECT_EQ(judge(first + "2 invoke read j @n1\n2 ok read j null @n1 revision=0 at=3\n", stale)
                .find("header-revision")
                ->safety,
            Safety::kValid);
}

TEST(Revisions, TheStoresRevisionIsNoPartWhereNoTwoAnswersCarryIt) {
  const Verdict verdict = judge("1 invoke write k 1\n1 ok write k 1 revision=2\n" + write(2, 3));
  EXPECT_EQ(verdict.safety, Safety::kValid);
  EXPECT_EQ(verdict.find("header-revision"), nullptr) << "it would speak for H4";
  EXPECT_THAT(verdict.facts,
              testing::Contains(testing::Pair("not tested",
                                              "monotonic store revision: fewer than two responses"
                                              " include it")));
}

TEST(Revisions, WithoutTokensStatesCannotBeToldApartWhereThatIsClaimedAndNeeded) {
  const std::string loop =
      "0 invoke read k intent=a\n0 ok read k 1\n0 invoke write k 2 intent=a\n0 ok write k 2\n";
  const Verdict none = judge(loop, R"({"token":"none","claims":{"guarded-write":true}})");
  EXPECT_EQ(none.safety, Safety::kInvalid);
  EXPECT_EQ(none.reason, "no version token: the versions of a key cannot be distinguished");
  EXPECT_FALSE(revisions_checker().applies(history_of(loop)));
  EXPECT_EQ(revisions_checker().check(history_of(loop), Budget{}).safety, Safety::kVacuous);
  EXPECT_EQ(testing_verdicts::without_time(revisions_checker(), write(1, 2)).safety,
            Safety::kUnknown);
}

constexpr const char* kGuarded = R"({"token":"orderable","claims":{"guarded-write":true}})";
const std::string kUnknownWrite = "7 invoke write k 1\n7 info write k 1\n";
std::string read_one(int revision) {
  return "1 invoke read k\n1 ok read k 1 revision=" + std::to_string(revision) + "\n";
}

TEST(Revisions, AWriteHasOneToken) {
  for (const std::string& first : {write(1, 3), kUnknownWrite + read_one(3)}) {
    const Verdict verdict = judge(first + read_one(110), kGuarded);
    EXPECT_EQ(verdict.reason, "write with two version tokens on k");
    EXPECT_THAT(headline_of(verdict), HasSubstr("wrote 1 once, but it has revisions 3 and 110: either"));
    EXPECT_FALSE(names_root_cause(verdict));
  }
}

TEST(Revisions, AValueThatComesBackWithANewTokenWasAppliedTwice) {
  for (const char* header : {kGuarded, R"({"token":"opaque","claims":{"guarded-write":true}})"}) {
    for (const std::string& between : {write(2, 4), kDelete}) {
      const Verdict verdict = judge(write(1, 3) + between + read_one(110), header);
      EXPECT_EQ(verdict.reason, "write applied twice on k");
      EXPECT_TRUE(names_root_cause(verdict));
    }
  }
  const std::string failed = "7 invoke write k 1\n7 fail write k 1\n";
  EXPECT_THAT(headline_of(judge(write(1, 3) + write(2, 4) + failed + read_one(110), kGuarded)),
              HasSubstr("failed or has another revision"));
}

TEST(Revisions, ASecondTokenMayHaveAnotherSource) {
  for (const std::string& source : {kUnknownWrite, write(1, 110), std::string("7 invoke write k 1\n7 ok write k 1\n"),
                                    std::string("7 invoke add k 0\n7 ok add k 0\n")})
    EXPECT_EQ(judge(write(1, 3) + source + read_one(110), kGuarded).safety, Safety::kValid) << source;
  for (const char* header : {R"({"claims":{"guarded-write":false}})",
                             R"({"claims":{"guarded-write":true,"own-revisions":true}})",
                             R"({"claims":{"guarded-write":true},"initial":1})"})
    EXPECT_EQ(judge(write(1, 3) + read_one(2), header).safety, Safety::kValid) << header;
}

}  // namespace
}  // namespace assay::revisions
