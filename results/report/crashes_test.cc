#include "results/report/crashes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <fstream>

#include "checkers/judging/registry.h"
#include "checkers/testing/run_script.h"
#include "checkers/testing/test_history.h"
#include "results/report/html.h"
#include "results/report/markdown.h"
#include "results/report/text.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

TEST(CrashReport, EveryFormShowsTheLastLinesAndThePowerLossOfTheNodeThatDied) {
  run_script::Script script;
  script
      .fault("power-loss", 1000, 2000,
             R"({"victims":["n1","n2"],"evidence":"n1: snap lost 7 bytes; n2: wal lost 9 bytes"})")
      .observe(3000, "exit", R"({"node":"n2","code":3,"expected":false})")
      .observe(3500, "start", R"({"node":"n2"})")
      .observe(3700, "exit", R"({"node":"n2","code":4,"expected":false})")
      .fault("pause", 9000, 30'000, R"({"victims":["n2"]})");
  const History history = history_of(script.text(), R"({"nodes":["n1","n2"]})");
  const TempFolder folder;
  std::filesystem::create_directories(folder / "nodes/n2");
  std::ofstream log(folder / "nodes/n2/node.log");
  log << stamp_log_line(seconds(1), "too early");
  for (int i = 0; i < 1000; ++i) log << stamp_log_line(seconds(2), "replaying");
  log << stamp_log_line(milliseconds(3100), "bad record <script>\033[2J")
      << stamp_log_line(milliseconds(3600), "next start") << std::flush;
  RunInfo info;
  report::read_crash_logs(folder.path(), history, info);
  const Verdict verdict = node_exits_checker().check(history, Budget{});
  const Report shown(history, verdict, info);

  for (const std::string& form :
       {text_report(shown, {}), markdown_report(shown), html_report(shown)}) {
    EXPECT_THAT(form, AllOf(HasSubstr("n2 crashed at 3"), HasSubstr("wal lost 9 bytes"),
                            HasSubstr("bad record"), HasSubstr("nodes/n2/node.log")));
    for (const char* absent : {"too early", "next start", "\033[2J", "nodes/n1/"})
      EXPECT_THAT(form, Not(HasSubstr(absent)));
  }
  ASSERT_EQ(shown.crashes.size(), 1u);
  EXPECT_THAT(shown.crashes[0].faults, testing::ElementsAre(Not(HasSubstr("snap"))));
  EXPECT_EQ(report::log_window(history, verdict), std::pair(seconds(2), seconds(4)));
  info.link_base = "/my runs";
  EXPECT_THAT(html_report(shown), AllOf(HasSubstr("record &lt;script&gt;"),
                                        HasSubstr(R"(href="/my%20runs/nodes/n2/node.log")")));
}

TEST(CrashReport, AnExitWithoutAFindingIsNamedByTheConstantWordsOfItsLastLine) {
  run_script::Script script;
  script.observe(3000, "exit", R"({"node":"n1","code":1,"expected":false})");
  const History history = history_of(script.text(), R"({"nodes":["n1"]})");
  const TempFolder folder;
  std::filesystem::create_directories(folder / "nodes/n1");
  std::ofstream(folder / "nodes/n1/node.log")
      << stamp_log_line(seconds(3), R"(12:00:03 cannot read the node id error="size 0")");
  RunInfo info;
  report::read_crash_logs(folder.path(), history, info);
  const Verdict verdict = node_exits_checker().check(history, Budget{});
  EXPECT_THAT(text_summary(Report(history, verdict, info), {}),
              HasSubstr(R"({"cannot read the node id error": "fatal"})"));
}

TEST(CrashReport, AFatalLogLineCountsButAnExpectedExitDoesNot) {
  const auto crashes = report::find_crashes(history_of(R"(
    observer info exit {"node":"n1","signal":9,"expected":true} time=1s
    observer info log {"node":"n2","line":"took long","finding":"slow"} time=2s
    observer info log {"node":"n3","line":"bad checksum","finding":"corruption"} time=3s
  )"));
  ASSERT_EQ(crashes.size(), 1u);
  EXPECT_EQ(crashes[0].node, "n3");
  EXPECT_EQ(crashes[0].log_end, seconds(3));
}

}  // namespace
}  // namespace assay
