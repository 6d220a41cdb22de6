#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/history/api_call.h"
#include "checkers/history/history_io.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::api_test {
namespace {

using testing::AllOf;
using testing::HasSubstr;

constexpr const char* kRevisions = R"({"claims":{"api":["revisions"]}})";
constexpr const char* kInSequence = R"({"claims":{"api":[]}})";
const std::string kGetAll = R"({"op":"get","key":"","open":true})";

std::string exchange(const char* f, const std::string& call, const char* type,
                     const std::string& rest) {
  static int process = 0;
  return fmt::format("{0} invoke {1} p/ {2}\n{0} {3} {1} p/ {4}\n", ++process, f, call, type, rest);
}
std::string write(const std::string& call, const std::string& answer, int at) {
  return exchange("api-write", call, "ok", fmt::format("{} at={}", answer, at));
}
std::string read(const std::string& call, const std::string& answer, int at) {
  return exchange("api-read", call, "ok", fmt::format("{} at={}", answer, at));
}
std::string lost(const std::string& call) { return exchange("api-write", call, "info", ""); }
std::string put(const char* key, const char* value) {
  return fmt::format(R"({{"op":"put","key":"{}","value":"{}"}})", key, value);
}
std::string get_at(int revision) {
  return fmt::format(R"({{"op":"get","key":"a","revision":{}}})", revision);
}
std::string compaction(int revision) {
  return fmt::format("0 invoke compact {0}\n0 ok compact {0} at=4\n", revision);
}
std::string watch(const std::string& events, const std::string& rest = R"("end":"done")") {
  return exchange("watch", R"({"prefix":"p/","from":3,"for":1,"scope":{"key":"","open":true}})",
                  "ok", fmt::format(R"({{"events":[{}],"next":5,{}}})", events, rest));
}

// Leaves a = 3 and b = 2 at revision 4.
const std::string kStart =
    write(put("a", "1"), "{}", 2) + write(put("b", "2"), "{}", 3) + write(put("a", "3"), "{}", 4);
const std::string kBoth = R"({"entries":[["a","3",2,4,2],["b","2",3,3,1]],"count":2})";
const std::string kOldA = R"({"entries":[["a","1",2,2,1]],"count":1})";
const std::string kEventB = R"([3,"b","put","2",null,3])",
                  kEventA = R"([4,"a","put","3",[2,"1"],2])";

Verdict judge(const std::string& script, const char* header = kRevisions) {
  return testing_verdicts::judged_by(api_checker(), script, header);
}

// The variant and the witness of the first violation, or the verdict.
std::string finding(const std::string& script, const char* header = kRevisions) {
  const Verdict verdict = judge(script, header);
  const Verdict& worst = *verdict.worst();
  if (!worst.witness) return std::string(to_string(verdict.word()));
  return fmt::format("{}: {}", worst.anomalies.at(0).variant,
                     fmt::join(worst.witness->lines, "\n"));
}

TEST(ApiChecker, TellsRightAnswersFromWrongOnes) {
  const struct {
    const char* f;
    std::string call, right, wrong;
    int at;
    const char* finding;
  } rows[] = {
      {"api-read", R"({"op":"get","key":"a","end":"b"})",
       R"({"entries":[["a","3",2,4,2]],"count":1})", kBoth, 4, "[\"b\",\"2\",3,3,1] is extra"},
      {"api-read", R"({"op":"get","key":"b","end":"a"})", "{}", kOldA, 4, "is extra"},
      {"api-read", R"({"op":"get","key":"","open":true,"count_only":true,"limit":1})",
       R"({"count":2})", R"({"count":1})", 4, "count is 1, expected 2"},
      {"api-read", R"({"op":"get","key":"b","open":true,"limit":1,"keys_only":true})",
       R"({"entries":[["b","",3,3,1]],"count":1})",
       R"({"entries":[["b","",3,3,1]],"count":1,"more":true})", 4, "more is true"},
      {"api-read", R"({"op":"get","key":"","open":true,"sort":"value","limit":1})",
       R"({"entries":[["b","2",3,3,1]],"count":2,"more":true})",
       R"({"entries":[["a","3",2,4,2]],"count":2,"more":true})", 4, "is missing"},
      {"api-read", R"({"op":"get","key":"","open":true,"descending":true})",
       R"({"entries":[["b","2",3,3,1],["a","3",2,4,2]],"count":2})", kBoth, 4, "entry 1 is"},
      {"api-read", R"({"op":"get","key":"","open":true,"max_modified":3})",
       R"({"entries":[["b","2",3,3,1]],"count":2})", R"({"count":2})", 4, "is missing"},
      {"api-read", get_at(3), kOldA, R"({"entries":[["a","3",2,4,2]],"count":1})", 4,
       "at revision 3"},
      {"api-write", R"({"op":"put","key":"b","value":"","previous":true})",
       R"({"entries":[["b","2",3,3,1]]})", R"({"entries":[["b","2",3,3,2]]})", 5, "write: "},
      {"api-write", R"({"op":"delete","key":"","open":true})", R"({"count":2})", R"({"count":1})",
       5, "write: "},
      {"api-read", R"({"op":"txn","if":[{"key":"a","field":"version","is":">","operand":2}]})",
       "{}", R"({"succeeded":true})", 4, "comparison: "},
      {"api-read", R"({"op":"txn","if":[{"key":"c","field":"value","is":"!=","operand":"1"}]})",
       "{}", R"({"succeeded":true})", 4, "comparison: "},
      {"api-read",
       R"({"op":"txn","if":[{"key":"","open":true,"field":"created","is":"<","operand":3}]})", "{}",
       R"({"succeeded":true})", 4, "comparison: "},
      {"api-write",
       R"({"op":"txn","then":[{"op":"delete","key":"a"},{"op":"get","key":"a"},)" + get_at(2) +
           "]}",
       R"({"succeeded":true,"steps":[{"count":1},{},)" + kOldA + "]}",
       R"({"succeeded":true,"steps":[{"count":1},{},{}]})", 5, "at revision 2"},
      {"api-write",
       R"({"op":"txn","then":[{"op":"delete","key":"a"},{"op":"txn","if":[)"
       R"({"key":"a","field":"modified","is":"=","operand":4}]}]})",
       R"({"succeeded":true,"steps":[{"count":1},{"succeeded":true}]})",
       R"({"succeeded":true,"steps":[{"count":1},{}]})", 5, "in step 2"},
  };
  for (const auto& row : rows) {
    const auto with = [&](const std::string& answer) {
      return finding(kStart +
                     exchange(row.f, row.call, "ok", fmt::format("{} at={}", answer, row.at)));
    };
    EXPECT_EQ(with(row.right), "valid") << row.call;
    EXPECT_THAT(with(row.wrong), HasSubstr(row.finding)) << row.call;
  }
}

TEST(ApiChecker, AWitnessHasBothAnswersAndOnlyTheWritesThatMatter) {
  const Verdict verdict = judge(kStart + read(R"({"op":"get","key":"b"})", "{}", 4));
  const Witness witness = verdict.worst()->witness.value_or(Witness{});
  EXPECT_THAT(witness.operations, testing::ElementsAre(1, 3));
  EXPECT_THAT(witness.lines,
              testing::IsSupersetOf(
                  {R"(Expected: {"entries":[["b","2",3,3,1]],"count":1})", "Actual: {}"}));
}

TEST(ApiChecker, AcceptsEitherOrderOfTies) {
  for (const char* entry : {R"(["a","1",2,2,1])", R"(["b","2",3,3,1])"})
    EXPECT_EQ(finding(kStart +
                      read(R"({"op":"get","key":"","open":true,"sort":"version",)"
                           R"("limit":1,"revision":3})",
                           fmt::format(R"({{"entries":[{}],"count":2,"more":true}})", entry), 4)),
              "valid");
}

TEST(ApiChecker, RevisionsFollowRealTime) {
  const std::string get = R"({"op":"get","key":"a"})";
  EXPECT_THAT(finding(kStart + read(get, kOldA, 3)), HasSubstr("stale-read: "));
  EXPECT_EQ(finding(kStart + read(get + " stale=true", kOldA, 3)), "valid");
  EXPECT_THAT(finding(kStart + read(get + " stale=true", kOldA, 4)), HasSubstr("read: Wrong"));
  EXPECT_THAT(finding(kStart + write(put("c", "4"), "{}", 4)), HasSubstr("revision: "));
  const std::string skips = kStart + read(kGetAll, kBoth, 5);
  EXPECT_EQ(finding(skips), "valid");
  EXPECT_THAT(finding(skips, R"({"claims":{"api":["revisions","consecutive"]}})"),
              HasSubstr("Unexplained revision"));
}

TEST(ApiChecker, ServesExactlyTheRevisionsThatAreKept) {
  const auto refused = [](int revision, const char* cls) {
    return exchange("api-read", get_at(revision), "fail", fmt::format("error={}", cls));
  };
  const std::string start = kStart + compaction(3);
  EXPECT_EQ(finding(start + read(get_at(3), kOldA, 4) + refused(2, "compacted") +
                    refused(5, "future-revision")),
            "valid");
  for (const std::string& wrong : {read(get_at(2), kOldA, 4), read(get_at(5), "{}", 4),
                                   refused(3, "compacted"), refused(4, "future-revision")})
    EXPECT_THAT(finding(start + wrong), HasSubstr("compaction: ")) << wrong;
  EXPECT_EQ(finding(start + refused(3, "compacted"),
                    R"({"claims":{"api":["revisions"],"compacts":true}})"),
            "valid");
}

TEST(ApiChecker, WatchesReportEachChangeOnce) {
  EXPECT_EQ(finding(kStart + watch(kEventB + "," + kEventA)), "valid");
  const std::string bare = kEventB + R"(,[4,"a","put","3"])";
  EXPECT_EQ(finding(kStart + compaction(4) + watch(bare)), "valid");
  const std::string flawed[] = {
      watch(kEventA),
      watch(kEventA + "," + kEventB),
      watch(bare),
      watch(kEventB + "," + kEventA + "," + kEventA),
      watch(kEventB + R"(,[4,"a","put","3",[2,"x"],2])"),
      watch(kEventB + "," + kEventA, R"("end":"done","progress":[[4,1]])"),
      watch(kEventB + "," + kEventA, R"("end":"compacted","compact_revision":6)")};
  for (const std::string& wrong : flawed)
    EXPECT_THAT(finding(kStart + wrong), HasSubstr("watch: ")) << wrong;
}

TEST(ApiChecker, AnIndeterminateWriteTakesEffectOnceAndWholeOrNotAtAll) {
  const std::string txn =
      R"({"op":"txn","then":[{"op":"delete","key":"a"},)" + put("b", "4") + "]}";
  const std::string start = kStart + lost(txn);
  const std::string after = R"({"entries":[["b","4",3,6,2]],"count":1})";
  EXPECT_EQ(finding(start + read(kGetAll, kBoth, 9)), "valid");
  EXPECT_EQ(finding(start + read(kGetAll, kBoth, 5) + read(kGetAll, after, 9)), "valid");
  EXPECT_THAT(finding(start + read(kGetAll, R"({"entries":[["b","2",3,3,1]],"count":1})", 9)),
              AllOf(HasSubstr("read: "), HasSubstr("may have taken effect")));
  EXPECT_THAT(finding(start + read(kGetAll, after, 6) + write(put("a", "5"), "{}", 7) +
                      read(R"({"op":"get","key":"a"})", "{}", 9)),
              HasSubstr("is missing"));
  EXPECT_THAT(finding(kStart + read(kGetAll, after, 6) + lost(txn)), HasSubstr("read: "));
  EXPECT_THAT(
      finding(kStart + exchange("api-write", put("c", "9"), "fail", "error=refused") +
              read(R"({"op":"get","key":"c"})", R"({"entries":[["c","9",5,5,1]],"count":1})", 5)),
      HasSubstr("yet its value is there"));
}

TEST(ApiChecker, FindsTheOrderOfIndeterminateWritesThatNobodySaw) {
  const std::string start = kStart + lost(put("b", "5")) + lost(put("b", "6")) +
                            lost(R"({"op":"delete","key":"b"})") + lost(put("b", "7"));
  const auto ends_as = [&](const char* entry) {
    return finding(start + read(R"({"op":"get","key":"b"})",
                                fmt::format(R"({{"entries":[{}],"count":1}})", entry), 1'000'000));
  };
  EXPECT_EQ(ends_as(R"(["b","5",500,900000,3])"), "valid");
  EXPECT_EQ(ends_as(R"(["b","5",3,7,4])"), "valid");
  EXPECT_THAT(ends_as(R"(["b","5",3,6,4])"), HasSubstr("fits none of"));
  EXPECT_THAT(ends_as(R"(["b","5",500,900000,4])"), HasSubstr("fits none of"));
}

TEST(ApiChecker, ChecksInSequenceWithoutRevisions) {
  const auto sees = [](const char* value) {
    return exchange("api-read", kGetAll, "ok",
                    fmt::format(R"({{"entries":[["a","{}"]],"count":1}})", value));
  };
  const std::string start = exchange("api-write", put("a", "1"), "ok", "{}") + lost(put("a", "2"));
  EXPECT_EQ(finding(start + sees("1") + sees("2"), kInSequence), "valid");
  EXPECT_THAT(finding(start + sees("2") + sees("1"), kInSequence), HasSubstr("read: "));
  const std::string slow = "0 invoke api-read p/ " + kGetAll + "\n";
  const std::string ends = R"(0 ok api-read p/ {"entries":[["a","2"]],"count":1})";
  EXPECT_EQ(finding(start + slow + sees("1") + ends, kInSequence), "valid");
  EXPECT_EQ(
      finding(start + slow + exchange("api-write", put("a", "2"), "ok", "{}") + ends, kInSequence),
      "unknown");
}

TEST(ApiChecker, AViolationHidesNoOtherKind) {
  const auto outcomes = [](const std::string& rest) {
    return testing_verdicts::outcomes_of(judge(kStart + rest));
  };
  const std::string wrong_read = read(kGetAll, kOldA, 4);
  const std::string wrong_delete = write(R"({"op":"delete","key":"a"})", R"({"count":2})", 5);
  EXPECT_EQ(outcomes(wrong_read + write(put("c", "4"), "{}", 5)), "read");
  EXPECT_EQ(outcomes(watch(kEventA) + wrong_read + wrong_delete), "watch read write");
  EXPECT_EQ(outcomes(write(put("c", "4"), "{}", 4) + wrong_read), "revision revision unknown");
}

TEST(ApiChecker, FollowsTheBranchThatAWrongComparisonTook) {
  const auto txn = [](const char* value) {
    return fmt::format(
        R"({{"op":"txn","if":[{{"key":"a","field":"version","is":">","operand":9}}],)"
        R"("then":[{}]}})",
        put("a", value));
  };
  const auto outcomes = [&](const std::string& between, const char* entry) {
    return testing_verdicts::outcomes_of(
        judge(kStart + write(txn("4"), R"({"succeeded":true,"steps":[{}]})", 5) + between +
              read(R"({"op":"get","key":"a"})",
                   fmt::format(R"({{"entries":[{}],"count":1}})", entry), 6)));
  };
  EXPECT_EQ(outcomes("", R"(["a","4",2,5,3])"), "comparison");
  EXPECT_EQ(outcomes(lost(txn("5")), R"(["a","5",2,6,4])"), "comparison");
  EXPECT_EQ(outcomes("", R"(["a","3",2,4,2])"), "comparison read");
}

TEST(ApiChecker, WhatItCannotCheckIsNeverValid) {
  EXPECT_EQ(testing_verdicts::without_time(api_checker(), kStart, kRevisions).word(),
            Word::kUnknown);
  EXPECT_EQ(finding(kStart + exchange("api-read", kGetAll, "fail", "error=unimplemented")),
            "vacuous");
  for (const std::string& script :
       {read(put("a", "1"), "{}", 2), read(kGetAll, R"({"count":"1"})", 2),
        exchange("api-read", kGetAll, "ok", "{}")})
    EXPECT_FALSE(api_checker().accepts(history_of(script, kRevisions))) << script;
}

TEST(ApiCall, TextsSortLikeTheirBytes) {
  std::string previous;
  for (int byte = 0; byte < 256; ++byte) {
    const std::string bytes(1, static_cast<char>(byte)), text = text_of_bytes(bytes);
    EXPECT_EQ(bytes_of_text(parse_value(Value(text).to_json())->as_text()), bytes);
    EXPECT_LT(previous, text);
    previous = text;
  }
}

TEST(ApiChecker, APutThatChangesNothingKeepsItsEntryIfThatIsClaimed) {
  const char* claim = R"({"claims":{"api":["revisions","consecutive"],"no-op-keeps-token":true}})";
  const std::string again = kStart + write(put("b", "2"), "{}", 4);
  EXPECT_THAT(finding(again), HasSubstr("claim no_op_keeps_token"));
  EXPECT_EQ(finding(again + read(kGetAll, kBoth, 4) + watch(kEventB + "," + kEventA), claim),
            "valid");
  EXPECT_THAT(finding(again + watch(kEventA), claim), testing::StartsWith("watch"));
  EXPECT_THAT(finding(kStart + write(put("a", "1"), "{}", 4), claim),
              HasSubstr("without a new revision"));
  EXPECT_EQ(finding(kStart + write(put("a", "1"), "{}", 5), claim), "valid");
  const std::string seen =
      read(R"({"op":"get","key":"a"})", R"({"entries":[["a","4",2,5,3]],"count":1})", 5);
  EXPECT_EQ(finding(kStart + lost(put("a", "4")) + seen + write(put("a", "4"), "{}", 5), claim),
            "valid");
}

}  // namespace
}  // namespace assay::api_test
