#include "results/report/unusual_lines.h"

#include <gmock/gmock.h>

#include "results/files/files.h"
#include "results/files/node_log.h"
#include "results/stored/store.h"
#include "results/testing/temp_folder.h"

namespace assay {
namespace {

class UnusualLines : public testing::Test {
 protected:
  // Its node logs a line each second.
  std::string run(const std::string& target, const char* verdict,
                  const std::vector<const char*>& lines) {
    const auto folder = RunFolder::create(runs_.path(), {target, "register", "kill", ++seed_}, 0);
    std::string log;
    Nanos time;
    for (const char* line : lines) log += stamp_log_line(time += seconds(1), line);
    EXPECT_TRUE(folder->write_spec(Value::object({{Symbol("target"), target}})));
    EXPECT_TRUE(make_folders(folder->node_path("n1")) &&
                write_file(folder->node_log_path("n1"), log));
    EXPECT_TRUE(append_index(runs_.path(),
                             {.folder = folder->name(), .target = target, .verdict = verdict}));
    return folder->path();
  }

  TempFolder runs_;
  uint64_t seed_ = 0;
};

TEST_F(UnusualLines, AreThoseThatNoValidRunOfTheTargetHas) {
  const std::string failed =
      run("a", "invalid",
          {"Feb 1 opened /x/b in term 7", "skipping record 3", "skipping record 4", "later"});
  run("b", "valid", {"skipping record 1"});
  run("a", "invalid", {"skipping record 1"});
  EXPECT_THAT(lines_in_no_valid_run(failed, {}, seconds(3)), testing::IsEmpty());
  run("a", "valid", {"Jan 31 opened /y/a in term 2"});
  EXPECT_THAT(lines_in_no_valid_run(failed, {}, seconds(3)),
              testing::ElementsAre("2.00 s n1: skipping record 3"));
}

TEST_F(UnusualLines, TellWhatEndedAnOutage) {
  std::vector<const char*> lines(9, "no quorum");
  lines.push_back("dialing again");
  EXPECT_THAT(lines_that_end(run("a", "blocked", lines), {}, seconds(10)),
              testing::ElementsAre("10.00 s n1: dialing again"));
}

}  // namespace
}  // namespace assay
