// `assay check` on the records of home-made recorders.
#include "checkers/base/formatting.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/sim/testing_simulation.h"

namespace assay::e2e {
namespace {

using testing::AllOf;
using testing::HasSubstr;
using testing::Not;

class RecordForms : public SimulationTest {
 protected:
  Ended check_form(const std::string& file, const std::string& options = "") const {
    write(file, text_of_file(source_dir() + "/harness/e2e/testdata/records/" + file));
    return command("check " + file + " " + options);
  }
  Ended check_table(const std::string& text, const std::string& options = "") const {
    write("h.csv", text);
    return command("check h.csv " + options);
  }
};

TEST_F(RecordForms, ARefusalNamesTheMappingThatReadsTheFile) {
  struct Form {
    std::string file, mapping;
    int code;
  };
  for (const auto& [file, mapping, code] :
       std::vector<Form>{{"absent-flag-passes.jsonl", "absent=not_found", 1},
                         {"absent-flag.jsonl", "absent=absent", 0},
                         {"key-other-name.jsonl", "key=partition", 1},
                         {"time-other-name.jsonl", "time=t_ns", 2},
                         {"result-is-outcome.jsonl", "type=result", 0},
                         {"unknown-flag.jsonl", "info=unknown", 0},
                         {"name-in-kind.json", "f=input.type", 1},
                         {"return-in-ret.jsonl", "return=ret", 0},
                         {"ok-false.jsonl", "info=ok:false", 0},
                         {"call-return-events.jsonl", "invoke=kind:call", 1},
                         {"wrapped-list.json", "records=operations", 0}}) {
    const Ended refused = check_form(file);
    EXPECT_EQ(refused.code, 254) << file;
    EXPECT_THAT(refused.err, HasSubstr("--map \"" + mapping + "\""));
    EXPECT_EQ(check_form(file, "--map " + mapping).code, code) << file;
  }
  EXPECT_EQ(check_form("index-unset.jsonl", "--order lines").code, 0);
}

TEST_F(RecordForms, AMappingMayBeAFile) {
  write("m.txt", "# our recorder\ninvoke = kind:call\nid = id\ntime = time_ns  # of one clock\n");
  const Ended ended = check_form("call-return-events.jsonl", "--map m.txt");
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("lines 3, 4"), HasSubstr("time=time_ns")));
  write("m.txt", "id = id\nwhen = time_ns\n");
  EXPECT_THAT(command("check call-return-events.jsonl --map m.txt").err, HasSubstr("m.txt:2: "));
}

TEST_F(RecordForms, HarmlessFieldsAreNamedAndChangeNoVerdict) {
  const std::string head = "client,op,value,call,return,server,id,note\n";
  const Ended stale = check_table(head + "ann,put,1,1,2,a,1,first\nbob,get,,3,4,b,2,\n");
  EXPECT_EQ(stale.code, 1);
  EXPECT_THAT(stale.out, AllOf(HasSubstr("server, id, note"), HasSubstr("line 3  p1 (bob)")));
  std::string rows;
  for (int i = 0; i < 6; ++i)
    rows += fmt::format("0,put,{0},{1},{2},s{3},,\n0,get,{0},{4},{5},s{6},,\n", i, 10 * i,
                        10 * i + 1, i % 2, 10 * i + 2, 10 * i + 3, 1 - i % 2);
  const Ended valid = check_table(head + rows);
  EXPECT_EQ(valid.code, 0);
  EXPECT_EQ(valid.err, "");
  EXPECT_EQ(
      check_table(head + "0,put,1,1,2,a,,\n1,get,1,3,4,a,,\n1,get,1,5,6,a,,\n0,get,1,7,8,b,,\n")
          .code,
      0);
}

TEST_F(RecordForms, AFieldWithANameLikeAKeyIsTriedAsOne) {
  const std::string text = "process,f,k,value,call,return\n0,write,a,1,1,2\n1,read,b,,3,4\n";
  EXPECT_THAT(check_table(text).err, HasSubstr(R"(expected --map "key=k")"));
  EXPECT_EQ(check_table(text, "--map ignore=k").code, 1);
  EXPECT_THAT(check_table("f,value,out,call,return\nwrite,1,,1,2\nread,,1,3,4\n").err,
              HasSubstr(R"(expected --map "output=out")"));
}

TEST_F(RecordForms, AQuietCheckMakesNoWitness) {
  const Ended ended = check_table("f,value,call,return\nput,1,1,2\nget,2,3,4\n", "-q");
  EXPECT_EQ(ended.code, 1);
  EXPECT_THAT(ended.out, AllOf(HasSubstr("not linearizable"), Not(HasSubstr("p1"))));
}

}  // namespace
}  // namespace assay::e2e
