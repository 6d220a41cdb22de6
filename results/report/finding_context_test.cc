// What a finding says of its episode and of the node that served, from a history to the pages.
#include <gmock/gmock.h>

#include "checkers/base/formatting.h"
#include "checkers/testing/test_history.h"
#include "checkers/witness/episode_context.h"
#include "results/assessment/failure_summary.h"
#include "results/report/failure_story.h"
#include "results/report/html.h"
#include "results/report/markdown.h"
#include "results/report/text.h"

namespace assay::finding_context_test {
namespace {

using testing::EndsWith;
using testing::HasSubstr;
using testing::Not;

constexpr const char* kNodes = R"({"nodes":["n1","n2","n3"],"model":"register"})";

std::string begins(int ms, const char* name) {
  return fmt::format(
      R"(observer info episode-begin {{"name":"{0}","script":[{{"nemesis":"{0}"}}]}} time={1}ms)"
      "\n",
      name, ms);
}

std::string injects(int ms, const char* f, const char* asked = "{}",
                    const char* seen = R"("victims":["n2"],"bit":true)") {
  return fmt::format(
      "nemesis info {0} {1} time={2}ms\nnemesis info {0} {{\"installed\":true,{3}}}\n", f, asked,
      ms, seen);
}

std::string crashes(int ms, int code) {
  return fmt::format(R"(observer info exit {{"node":"n3","code":{}}} time={}ms)"
                     "\n",
                     code, ms);
}

std::string stale_read(const std::string& more = "") {
  return "0 invoke write k 1 @n3\n0 ok write k 1\n0 invoke write k 2 @n3\n0 ok write k 2\n"
         "1 invoke read k @n1\n1 ok read k 1 " +
         more + "\n";
}

std::string migration() {
  return begins(1000, "migrate+kill") + injects(1000, "start-migrate") +
         injects(1040, "start-kill", R"({"during":"migrate"})");
}

std::vector<RunFinding> found(const std::string& script, const char* checker = "node-exits",
                              const char* header = kNodes) {
  return findings_of(*check_history(history_of(script, header), {checker}, {}));
}

TEST(FindingContext, AFailureNamesTheNodesThatStillCallThemselvesLeader) {
  std::string script = stale_read() + "observer info phase {\"phase\":\"recovery\"} time=5s\n";
  for (const int node : {1, 2, 3})
    script += fmt::format(
        R"(observer info status {{"node":"n{0}","role":"{1}","term":{0},"applied":{0}}} time=6s)"
        "\n",
        node, node == 2 ? "follower" : "leader");
  const History history = history_of(script, R"({"nodes":["n1","n2","n3"],"spec":{}})");
  const Result<Verdict> verdict = check_history(history, {}, {});
  ASSERT_TRUE(verdict) << verdict.error().message;
  const RunInfo info;
  EXPECT_THAT(text_summary(Report(history, *verdict, info), {}),
              HasSubstr("n1 and n3 each call themselves leader"));
}

TEST(FindingContext, EveryFormNamesTheEpisodeAndTheFingerprintStays) {
  const History history = history_of(
      migration() + stale_read() + begins(2000, "pause") + injects(2000, "start-pause"), kNodes);
  const Verdict verdict = *check_history(history, {"linearizable"}, {});
  EXPECT_EQ(fingerprint(verdict), "stale-read");
  const RunInfo info;
  const Report report(history, verdict, info);
  const RunEvidence run = evidence_of(verdict);
  for (const std::string& page :
       {text_summary(report, {.width = 500}), markdown_report(report), html_report(report),
        summarize_failures({&run, 1}, {}).at(0).runs.at(0).witness})
    EXPECT_THAT(page, HasSubstr("n2 was killed 40 ms into "));
  for (const std::string& page : {text_report(report, {.width = 20}), markdown_report(report)})
    EXPECT_THAT(page, HasSubstr(R"("script": [{"nemesis":"migrate+kill"}])"));
}

TEST(FindingContext, ACrashFollowsTheFaultUnderWhichAnActionRan) {
  const auto headline = [](int healed_ms) {
    const char* on_n3 = R"("victims":["n3"],"bit":true)";
    const std::string heal = injects(healed_ms, "stop-pause", "{}", R"("healed":true)");
    const std::string action = injects(1100, "start-migrate", "{}", on_n3);
    const History history =
        history_of(injects(1000, "start-pause", "{}", on_n3) +
                       (healed_ms < 1100 ? heal + action : action + heal) + crashes(2000, 1),
                   R"({"nodes":["n1","n2","n3"],
                       "fault_traits":{"migrate":{"effect":"other","action":{}}}})");
    const Verdict verdict = *check_history(history, {"node-exits"}, {});
    const RunInfo info;
    const RunEvidence run = evidence_of(verdict);
    return report::story_of(Report(history, verdict, info), group_failures({&run, 1}, {}).at(0))
        .after;
  };
  EXPECT_EQ(headline(1200), " after n3 was paused");
  EXPECT_EQ(headline(1050), " after `migrate` ran on n3");
}

TEST(FindingContext, EachCrashHasOnlyTheFaultsBeforeIt) {
  const auto all =
      found(crashes(500, 1) + migration() + begins(2000, "defragment") + crashes(2001, 2) +
            injects(2010, "start-defragment") + crashes(2100, 3) + injects(2200, "start-pause"));
  ASSERT_EQ(all.size(), 3u);
  EXPECT_THAT(all[0].witness, Not(HasSubstr("episode")));
  EXPECT_THAT(all[1].witness, EndsWith("`migrate` ran on n2; n2 was killed 40 ms into `migrate`"));
  EXPECT_THAT(all[2].witness, EndsWith("`defragment` ran on n2"));
}

TEST(FindingContext, AViolationAfterAllEpisodesPointsToThatOfTheFirst) {
  const auto all =
      found(migration() + crashes(1500, 1) + begins(2000, "pause") + injects(2010, "start-pause") +
            "observer info episode {} time=2500ms\n" + crashes(3000, 2));
  EXPECT_THAT(all.at(1).witness, HasSubstr("first violation was at 1.5 s"));
  EXPECT_THAT(all.at(1).witness, EndsWith("n2 was killed 40 ms into `migrate`"));
}

TEST(FindingContext, TellsRecoveriesLogLinesVariantsAndMisses) {
  const auto after = [](const std::string& fault) {
    return found(migration() + injects(2000, "stop-kill") + fault + crashes(3000, 1)).at(0).witness;
  };
  EXPECT_THAT(
      after(injects(2012, "start-partition",
                    R"({"recovering":"kill","log":"slot # frozen","logged_by":"n3"})",
                    R"("cut":[["n1","n2"],["n1","n3"]])")),
      EndsWith(
          R"(n1 was cut off 12 ms into the recovery from `kill`, as n3 logged "slot # frozen")"));
  EXPECT_THAT(after(injects(2012, "start-kill", R"({"during":"kill"})")),
              EndsWith("972 ms into `kill`"));
  EXPECT_THAT(after(injects(2012, "start-clock", R"({"set":{"jump":"-30s"}})")),
              EndsWith("n2 got a wrong clock (jump=-30s)"));
  EXPECT_THAT(
      after(injects(2012, "start-pause", R"({"during":7,"set":[]})", R"("victims":["n1"])")),
      EndsWith("`pause` was attempted on n1"));
  EXPECT_THAT(after("observer info episode {}\n" + injects(2012, "start-pause")),
              EndsWith("into `migrate`"));
}

TEST(FindingContext, AnOutageBelongsToTheEpisodeInWhichItBegan) {
  const History history =
      history_of(migration() + begins(2000, "pause") + injects(2000, "start-pause"), kNodes);
  const auto witness = [&](const std::vector<Anomaly>& anomalies) {
    Verdict run;
    run.add({.name = "availability", .progress = Progress::kBlocked, .anomalies = anomalies});
    note_episodes(history, run);
    return findings_of(run).at(0).witness;
  };
  EXPECT_THAT(witness({{.begin = milliseconds(1100), .end = seconds(9)}}),
              EndsWith("into `migrate`"));
  EXPECT_THAT(witness({}), HasSubstr("the run's last scenario (pause"));
}

TEST(FindingContext, AnEpisodesTextStaysText) {
  const History history =
      history_of(begins(1, "<blink>") + injects(2, "start-kill") + crashes(9, 1), kNodes);
  const Verdict verdict = *check_history(history, {"node-exits"}, {});
  const RunInfo info;
  const std::string page = html_report(Report(history, verdict, info));
  EXPECT_THAT(page, HasSubstr("&quot;&lt;blink&gt;&quot;}]"));
  EXPECT_THAT(page, Not(HasSubstr("<blink>")));
}

TEST(FindingContext, AStaleReadBlamesTheNodeThatServedIt) {
  const auto witness = [](const char* more, const char* header = kNodes) {
    return found(injects(1, "start-clock") +
                     injects(5, "start-starve", "{}", R"("victims":["n1"])") + stale_read(more),
                 "linearizable", header)
        .at(0)
        .witness;
  };
  EXPECT_THAT(witness("served_by=n2"), HasSubstr("read 1 from n1 (served by n2)"));
  EXPECT_THAT(witness("served_by=n2"), HasSubstr("; n2 had been affected by clock"));
  EXPECT_THAT(witness("served_by=n2\n2 invoke list x/\n2 ok list x/ []"),
              HasSubstr("; n2 had been"));
  EXPECT_THAT(witness("served_by=elsewhere"), HasSubstr("; n1 had been affected by starve"));
  EXPECT_THAT(witness("", R"({"model":"register","claims":{"routing":true}})"),
              Not(HasSubstr("had been")));
}

}  // namespace
}  // namespace assay::finding_context_test
