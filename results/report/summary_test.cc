// What a reader sees first of one run: the terminal's summary and the top of the page.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/history/history_io.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"
#include "checkers/witness/facts.h"
#include "results/assessment/findings.h"
#include "results/report/fault_reach.h"
#include "results/report/html.h"
#include "results/report/html_sections.h"
#include "results/report/markdown.h"
#include "results/report/outage_timeline.h"
#include "results/report/text.h"
#include "results/testing/sample_run.h"

namespace assay::summary_test {
namespace {

using testing::HasSubstr;
using testing::Not;

constexpr const char* kThreeNodes = R"({"nodes":["n1","n2","n3"],"faults":["partition"]})";
constexpr const char* kN1CutOff = R"({"installed":true,"bit":true,"shape":"one",
    "victims":["n1","n2","n3"],"cut":[["n1","n2"],["n2","n1"],["n1","n3"],["n3","n1"]]})";

std::string on_one_line(std::string text) {
  std::erase(text, '\n');
  std::erase(text, ' ');
  return text;
}

TEST(RunSummary, IsShortForEveryVerdictAndKeepsTheWitness) {
  for (const sample::SampleRun& run : {sample::valid(), sample::invalid(), sample::vacuous(),
                                       sample::unknown(), sample::blocked(), sample::failed()}) {
    const Report shown(run.history, run.verdict, run.info);
    const std::string summary = text_summary(shown, {});
    EXPECT_THAT(summary, testing::StartsWith(shown.headline.word + ": "));
    EXPECT_LE(std::ranges::count(summary, '\n'), 20) << summary;
  }
  const sample::SampleRun run = sample::invalid();
  EXPECT_THAT(text_summary(Report(run.history, run.verdict, run.info), {}),
              HasSubstr("p1003 on n2  k7  read → 4  ok"));
}

TEST(RunSummary, ABlockedRunCanBeShrunkWhateverItsCheckersAdvise) {
  sample::SampleRun run = sample::blocked();
  run.verdict.facts.emplace_back(fact::kRemedy, "raise a claim");
  const std::string shown = markdown_report(Report(run.history, run.verdict, run.info));
  EXPECT_THAT(shown, HasSubstr("- raise a claim\n- find the faults that it needs: `assay shrink`"));
}

TEST(RunSummary, SaysWhyOperationsFailedAndThatNoFaultWasInjected) {
  const Result<History> history = parse_history(
      R"({"format":"assay-history","version":1,"faults":["partition"]}
{"process":0,"type":"invoke","f":"write","key":"x","value":1}
{"process":0,"type":"fail","f":"write","key":"x","value":1,"error":{"class":"not-leader","text":"read-only"}}
{"process":0,"type":"invoke","f":"write","key":"x","value":2}
{"process":0,"type":"ok","f":"write","key":"x","value":2})");
  ASSERT_TRUE(history.ok()) << history.error().message;
  const Verdict verdict;
  const RunInfo info;
  const Report shown(*history, verdict, info);
  for (const std::string& form :
       {text_summary(shown, {}), markdown_report(shown), html_report(shown)}) {
    EXPECT_THAT(form, testing::ContainsRegex("1 not-leader \\(50% of all operations: .*read-only"));
    EXPECT_THAT(form, HasSubstr("partition 0 (never injected)"));
  }
}

TEST(RunSummary, ThePageOpensWithTheFingerprintAndTheChangedSettings) {
  sample::SampleRun run = sample::invalid();
  run.info.spec = *parse_json(R"({"set": {"raft.local-reads": "true", "raft.same": "1"}})", "");
  run.info.replaced_defaults = {{{"raft.local-reads", "false"}}};
  const std::string top =
      report::headline_html(report::LedReport(Report(run.history, run.verdict, run.info)));
  EXPECT_THAT(top, HasSubstr("<code>" + fingerprint(run.verdict) + "</code>"));
  EXPECT_THAT(top, HasSubstr("<dd>raft.local-reads=true (default false)</dd>"));
}

// Cuts the links between the groups, whose nodes are single letters.
std::string nodes_hit_by_cut(std::string_view left, std::string_view right) {
  FaultInterval fault;
  for (size_t i = 0; i < left.size(); ++i)
    for (size_t k = 0; k < right.size(); ++k)
      fault.cut.emplace_back(Symbol(left.substr(i, 1)), Symbol(right.substr(k, 1)));
  for (const char* node : {"a", "b", "c", "d", "e"}) fault.victims.emplace_back(node);
  std::string nodes;
  for (const Symbol node : affected_nodes(fault)) nodes += node.text();
  return nodes;
}

TEST(FaultReach, APartitionHitsTheNodesThatLoseTheMajority) {
  EXPECT_EQ(nodes_hit_by_cut("abde", "c"), "c");
  EXPECT_EQ(nodes_hit_by_cut("ae", "bcd"), "ae");
  EXPECT_EQ(nodes_hit_by_cut("ab", "de"), "abde");  // c is a bridge
}

// The leader n1 is cut off from 2 s to 9 s, and the others elect nobody until the heal.
History history_of_an_outage() {
  run_script::Script script;
  script.fault("partition", 2000, 9000, on_one_line(kN1CutOff));
  for (int64_t at = 100; at < 11'000; at += 200) {
    const bool out = at > 2000 && at < 9400;
    script.op(at, at + 1, "write", "n2", out ? "fail" : "ok");
    const auto status = [&](const char* node, const char* role) {
      script.observe(
          at, "status",
          fmt::format(R"({{"node":"{}","role":"{}","term":{}}})", node, role, at < 9400 ? 1 : 2));
    };
    status("n1", at < 2600 ? "leader" : "follower");
    status("n2", at > 9400 ? "leader" : at > 3000 && at % 400 == 100 ? "candidate" : "follower");
    status("n3", "follower");
  }
  return history_of(script.text(), kThreeNodes);
}

TEST(FaultReach, ThePageShadesOnlyTheLaneOfTheNodeThatWasCutOff) {
  const History history = history_of_an_outage();
  const Verdict verdict;
  const RunInfo info;
  const Report shown(history, verdict, info);
  const std::string page = report::first_screen_html(
      report::LedReport(shown), report::timeline_of(history, shown.digest, 100));
  const std::string lane = R"(class="x-partition"><title>partition (one) of n1, active)";
  EXPECT_NE(page.find(lane), std::string::npos);
  EXPECT_EQ(page.find(lane), page.rfind(lane));
  EXPECT_THAT(page, HasSubstr(">term 1</text>"));
  EXPECT_THAT(page, Not(HasSubstr(">T1</text>")));
}

TEST(OutageTimeline, ListsFaultsAndRolesFromBeforeTheOutageToItsEnd) {
  const History history = history_of_an_outage();
  const Verdict verdict{.progress = Progress::kBlocked};
  const RunInfo info;
  const Report shown(history, verdict, info);
  const auto lines = [&](size_t max) {
    std::vector<std::string> all;
    for (const auto& [time, faults, roles] : report::outage_timeline(shown, max))
      all.push_back(fmt::format("{}|{}|{}", time, faults, roles));
    return all;
  };
  EXPECT_THAT(lines(10),
              testing::ElementsAre("0.10 s|no fault|leader n1 (term 1)",
                                   "2.00 s|partition (one) of n1|leader n1 (term 1)",
                                   "2.70 s|partition (one) of n1|no leader; candidate n2",
                                   "9.00 s|no fault|no leader; candidate n2",
                                   "9.50 s|no fault|leader n2 (term 2)"));
  EXPECT_THAT(lines(3), testing::ElementsAre(lines(10)[0], "|3 more changes|", lines(10)[4]));
  for (const std::string& form : {text_summary(shown, {}), markdown_report(shown)})
    EXPECT_THAT(form, HasSubstr("no leader; candidate n2"));
}

struct CheckedTransactions {
  explicit CheckedTransactions(const char* edn)
      : history(std::move(*parse_history(edn))), verdict(*check_history(history, {}, Budget{})) {}

  History history;
  Verdict verdict;
  RunInfo info;
};

TEST(TransactionReport, IncompatibleListsAreCutAtTheElementThatDiffersAndNameItsWriters) {
  const CheckedTransactions run(R"(
{:process 0 :type :invoke :value [[:append :x 1] [:append :x 2] [:append :x 3]]}
{:process 0 :type :ok :value [[:append :x 1] [:append :x 2] [:append :x 3]]}
{:process 1 :type :invoke :value [[:append :x 4] [:append :x 5] [:append :x 6] [:append :x 7]]}
{:process 2 :type :invoke :value [[:append :x 9]]}
{:process 3 :type :invoke :value [[:r :x nil]]}
{:process 4 :type :invoke :value [[:r :x nil]]}
{:process 3 :type :ok :value [[:r :x [1 2 3 4 5 6 7]]]}
{:process 4 :type :ok :value [[:r :x [1 2 3 9]]]})");
  const Report shown(run.history, run.verdict, run.info);
  EXPECT_THAT(shown.headline.sentence,
              HasSubstr("differ at element 4: T4 read 4, appended by T2, but T5 read 9, appended "
                        "by T3"));
  for (const std::string& form : {text_summary(shown, {}), html_report(shown)}) {
    EXPECT_THAT(form, HasSubstr("[…,2,3,»4«,…]"));
    EXPECT_THAT(form, HasSubstr("[…,2,3,»9«]"));
  }
  EXPECT_THAT(html_report(shown), testing::ContainsRegex("<mark>9</mark>.{0,60}<td>T3 \\(p2"));
}

TEST(TransactionReport, ACycleComesWithAKeyToItsEdges) {
  const CheckedTransactions run(R"(
{:process 0 :type :invoke :value [[:r :x nil] [:append :y 1]]}
{:process 1 :type :invoke :value [[:r :y nil] [:append :x 5]]}
{:process 0 :type :ok :value [[:r :x []] [:append :y 1]]}
{:process 1 :type :ok :value [[:r :y []] [:append :x 5]]})");
  const std::string page = html_report(Report(run.history, run.verdict, run.info));
  for (const char* part : {"<b>wr</b>: the next read its write", "<b>rw</b>: it did not see",
                           ">T1: txn r y [], append x 5<"})
    EXPECT_THAT(page, HasSubstr(part));
}

}  // namespace
}  // namespace assay::summary_test
