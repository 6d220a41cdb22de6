#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::minority_silence {
namespace {

using run_script::Script;
using testing::HasSubstr;
using testing_verdicts::headline_of;

constexpr const char* kFive =
    R"({"nodes":["n1","n2","n3","n4","n5"],"claims":{"quorum-reads":true}})";
// n1 and n2 on one side: every link from them to the others; both ways, where asked.
std::string cut(bool both, bool bit = true) {
  std::string links;
  for (const char* a : {"n1", "n2"}) {
    for (const char* b : {"n3", "n4", "n5"}) {
      links += std::string(links.empty() ? "" : ",") + "[\"" + a + "\",\"" + b + "\"]";
      if (both) links += std::string(",[\"") + b + "\",\"" + a + "\"]";
    }
  }
  return "{\"victims\":[\"n1\",\"n2\"],\"installed\":true,\"bit\":" + std::string(bit ? "true" : "false") +
         ",\"cut\":[" + links + "]}";
}
Verdict judge(const Script& script, std::string_view header = kFive) {
  return testing_verdicts::judged_by(minority_silence_checker(), script.text(), header);
}

TEST(MinoritySilence, WhoIsCutOffAnswersNothingAndTheMajorityDoes) {
  const Verdict verdict = judge(Script()
                                    .fault("partition", 1000, 5000, cut(true))
                                    .op(2000, 2001, "write", "n3")
                                    .op(2000, 3000, "write", "n1", "info", "error=timeout")
                                    .op(3000, 5010, "write", "n2")
                                    .op(900, 1500, "write", "n1")
                                    .op(6000, 6001, "write", "n1"));
  EXPECT_EQ(verdict.safety, Safety::kValid) << headline_of(verdict);
  EXPECT_EQ(verdict.counts[1].second, 2);
}

TEST(MinoritySilence, AnAcknowledgementFromTheMinorityIsInvalidAlsoWhereOneDirectionIsCut) {
  for (bool both : {true, false}) {
    for (const char* f : {"write", "read", "cas"}) {
      const Verdict verdict =
          judge(Script().fault("partition", 1000, 5000, cut(both)).op(2000, 2001, f, "n1"));
      EXPECT_EQ(verdict.reason, "success without a quorum on n1");
      EXPECT_THAT(headline_of(verdict), HasSubstr("on n1, 3 s before that node's partition was healed"));
    }
  }
}

TEST(MinoritySilence, APartitionThatNeverEndsHasNoDuration) {
  std::string text = Script().fault("partition", 1000, 5000, cut(true)).op(2000, 2001, "write", "n1").text();
  text.resize(text.rfind('\n', text.find("stop-partition")) + 1);
  EXPECT_THAT(headline_of(testing_verdicts::judged_by(minority_silence_checker(), text, kFive)),
              HasSubstr("on n1, during a partition that was never healed"));
}

TEST(MinoritySilence, CutsThatOverlapAddUp) {
  const auto one = [](const std::string& a, const std::string& b) {
    return "{\"victims\":[],\"installed\":true,\"bit\":true,\"cut\":[[\"" + a + "\",\"" + b +
           "\"],[\"" + b + "\",\"" + a + "\"]]}";
  };
  const char* three = R"({"nodes":["n1","n2","n3"]})";
  Script script;
  script.fault("partition", 1000, 5000, one("n1", "n2")).fault("cut", 2000, 6000, one("n1", "n3"));
  EXPECT_EQ(judge(Script(script).op(3000, 3001, "write", "n1"), three).safety, Safety::kInvalid);
  EXPECT_EQ(judge(Script(script).op(5500, 5501, "write", "n1"), three).safety, Safety::kVacuous);
  EXPECT_EQ(judge(Script(script).op(3000, 3001, "write", "n2"), three).safety, Safety::kVacuous);
}

TEST(MinoritySilence, ReadsThatNeedNotBeOfTheLatestStateMayBeAnswered) {
  EXPECT_EQ(judge(Script().fault("partition", 1000, 5000, cut(true)).op(2000, 2001, "read", "n1"),
                  R"({"nodes":["n1","n2","n3","n4","n5"],"claims":{"read":"stale"}})")
                .safety,
            Safety::kVacuous);
}

// A leader with a lease answers reads until it has run out.
TEST(MinoritySilence, ARefusedReadBeforeAWriteLeavesWritesUntestedButTheRunNotVacuous) {
  const auto verdict = [](const char* type, const char* more) {
    return judge(Script().fault("partition", 1000, 5000, cut(true)).op(2000, 3000, "read", "n1", type, more),
                 R"({"rules":4,"nodes":["n1","n2","n3","n4","n5"]})");
  };
  const Verdict prevented = verdict("info", "phase=load intent=1");
  EXPECT_EQ(prevented.safety, Safety::kValid);
  EXPECT_EQ(prevented.find("changes"), nullptr);
  EXPECT_EQ(verdict("ok", "phase=load intent=1").safety, Safety::kVacuous);
  EXPECT_EQ(verdict("info", "").safety, Safety::kVacuous);
}

TEST(MinoritySilence, ReadsAreLeftAloneWhereTheStoreDoesNotClaimThatTheyAskAMajority) {
  const char* header = R"({"nodes":["n1","n2","n3","n4","n5"],"claims":{"read":"linearizable"}})";
  Script script;
  script.fault("partition", 1000, 5000, cut(true)).op(1001, 1002, "read", "n1");
  const Verdict reads = judge(script, header);
  EXPECT_EQ(reads.safety, Safety::kVacuous);
  EXPECT_THAT(reads.reason, HasSubstr("1 read on such nodes left to the linearizable checker"));
  const Verdict silent =
      judge(Script(script).op(2000, 3000, "write", "n1", "info", "error=timeout"), header);
  EXPECT_EQ(silent.safety, Safety::kValid);
  EXPECT_THAT(silent.reason, HasSubstr("1 read on such nodes left to the linearizable checker"));
  EXPECT_EQ(judge(Script(script).op(2000, 2001, "write", "n1"), header).safety, Safety::kInvalid);
  EXPECT_EQ(judge(script).safety, Safety::kInvalid);
}

TEST(MinoritySilence, AWriteThatMayHaveChangedNothingIsJudgedLikeARead) {
  const auto safety_of = [](const std::string& before, const std::string& during, bool quorum_reads) {
    const std::string script =
        before + Script().fault("partition", 1000, 5000, cut(true)).text();
    const size_t heal = script.rfind('\n', script.find("stop-partition")) + 1;
    const std::string ops = "9 invoke " + during + " @n1 time=2s\n9 ok " + during + " @n1 time=3s\n";
    return testing_verdicts::judged_by(minority_silence_checker(),
                                       script.substr(0, heal) + ops + script.substr(heal),
                                       quorum_reads ? kFive : R"({"nodes":["n1","n2","n3","n4","n5"]})")
        .safety;
  };
  const auto earlier = [](const std::string& op, const std::string& type) {
    return "8 invoke " + op + " @n3 time=1ms\n8 " + type + " " + op + " @n3 time=2ms\n";
  };
  const std::pair<std::string, std::string> no_ops[] = {{earlier("write k 1", "ok"), "write k 1"},
                                                        {earlier("cas k [0,1]", "info"), "write k 1"},
                                                        {"", "cas k [1,1]"},
                                                        {"", "delete k null"}};
  for (const auto& [before, during] : no_ops) {
    EXPECT_EQ(safety_of(before, during, false), Safety::kVacuous) << before << during;
    EXPECT_EQ(safety_of(before, during, true), Safety::kInvalid) << before << during;
  }
  const std::pair<std::string, std::string> changes[] = {{earlier("write k 1", "fail"), "write k 1"},
                                                         {earlier("write j 1", "ok"), "write k 1"},
                                                         {earlier("write k 2", "ok"), "write k 1"},
                                                         {earlier("write k 1", "ok"), "cas k [0,1]"}};
  for (const auto& [before, during] : changes)
    EXPECT_EQ(safety_of(before, during, false), Safety::kInvalid) << before << during;
}

TEST(MinoritySilence, NobodyAskedIsVacuousAndACutThatWasNotVerifiedIsNone) {
  EXPECT_EQ(judge(Script().fault("partition", 1000, 5000, cut(true)).op(2000, 2001, "read", "n4"))
                .safety,
            Safety::kVacuous);
  EXPECT_FALSE(minority_silence_checker().applies(
      history_of(Script().fault("partition", 1000, 5000, cut(true, false)).text(), kFive)));
  EXPECT_EQ(testing_verdicts::without_time(
                minority_silence_checker(),
                Script().fault("partition", 1000, 5000, cut(true)).op(2000, 2001, "read", "n4").text(),
                kFive)
                .safety,
            Safety::kUnknown);
}

TEST(MinoritySilence, ACutThatAFailedAgentMayHaveRemovedProvesNothing) {
  const auto answered = [](int64_t at, const char* heal) {
    Script script;
    script.fault("partition", 1000, 20'000, cut(true), heal)
        .op(at, at + 1, "write", "n1")
        .observe(21'000, "phase", R"({"phase":"end","why":"the harness failed: agent lost"})");
    return judge(script).safety;
  };
  EXPECT_EQ(answered(19'000, R"({"healed":false})"), Safety::kVacuous);
  EXPECT_EQ(answered(2000, R"({"healed":false})"), Safety::kInvalid);
  EXPECT_EQ(answered(19'000, R"({"healed":true})"), Safety::kInvalid);
}

TEST(MinoritySilence, AFailedHealMayHaveRestoredLinks) {
  Script script;
  script.fault("partition", 1000, 2000, cut(true), R"({"healed":false})")
      .op(3000, 3001, "write", "n1")
      .fault("partition", 4000, 5000, cut(true));
  EXPECT_EQ(judge(script).safety, Safety::kVacuous);
}

TEST(MinoritySilence, WritesOfDifferentValuesCannotAllHaveChangedNothing) {
  const auto write = [](int value, const std::string& node, const std::string& type = "ok") {
    const std::string process = type == "ok" ? "1 " : "2 ";
    const std::string op = " write k " + std::to_string(value) + " @" + node + "\n";
    return process + "invoke" + op + process + type + op;
  };
  const auto is_invalid = [&](const std::string& during) {
    std::string script =
        write(1, "n3") + write(2, "n3") + Script().fault("partition", 1000, 5000, cut(false)).text();
    script.insert(script.rfind('\n', script.find("stop-partition")) + 1, during);
    return testing_verdicts::judged_by(minority_silence_checker(), script,
                                       R"({"nodes":["n1","n2","n3","n4","n5"]})")
               .safety == Safety::kInvalid;
  };
  const std::string one = write(1, "n1"), two = write(2, "n1");
  EXPECT_TRUE(is_invalid(one + two + one));
  EXPECT_FALSE(is_invalid(two + two + two));
  // The node still hears the majority.
  EXPECT_FALSE(is_invalid(two + write(1, "n3") + one));
  EXPECT_FALSE(is_invalid(write(1, "n3", "info") + two + one));
}

}  // namespace
}  // namespace assay::minority_silence
