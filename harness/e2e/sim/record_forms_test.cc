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
}

TEST_F(RecordForms, ADoubtIsARefusalOrIsNotMentioned) {
  const auto table = [](const std::string& field) {
    return "client,op,value,call,return," + field +
           "\n0,put,1,1,2,a\n0,get,1,3,4,a\n1,get,1,5,6,b\n0,get,1,7,8,a\n";
  };
  const Ended harmless = check_table(table("server"));
  EXPECT_EQ(harmless.code, 0);
  EXPECT_EQ(harmless.err, "");
  const Ended refused = check_table(table("account"));
  EXPECT_EQ(refused.code, 254);
  EXPECT_THAT(refused.err, HasSubstr(R"(expected --map "key=account" or --map "ignore=account")"));
  EXPECT_EQ(check_table(table("account"), "--map key=account").code, 1);
  EXPECT_EQ(check_table(table("account"), "--map ignore=account").code, 0);
}

TEST_F(RecordForms, PairsThatMayHoldKeysAreTriedBothWays) {
  write("h.edn", R"({:process 0 :type :invoke :f :write :value [1 5]}
                    {:process 0 :type :ok :f :write :value [1 5]}
                    {:process 0 :type :invoke :f :write :value [2 6]}
                    {:process 0 :type :ok :f :write :value [2 6]}
                    {:process 0 :type :invoke :f :read :value [1 0]}
                    {:process 0 :type :ok :f :read :value [1 5]})");
  EXPECT_THAT(command("check h.edn").err, HasSubstr("expected --independent yes or"));
  EXPECT_EQ(command("check h.edn --independent yes").code, 0);
  EXPECT_EQ(command("check h.edn --independent no").code, 1);
}

TEST_F(RecordForms, TheSequentialCheckerNeedsNoHeader) {
  const std::string stale = "process,f,value,call,return\n0,put,1,1,2\n0,put,2,3,4\n1,get,1,5,6\n";
  EXPECT_EQ(check_table(stale).code, 1);
  EXPECT_EQ(check_table(stale, "--checker sequential").code, 0);
  EXPECT_EQ(check_table(stale + "0,get,1,7,8\n", "--checker sequential").code, 1);
  EXPECT_EQ(check_table(stale, "--checker sequential --checker linearizable").code, 254);
  EXPECT_EQ(check_table(stale + "0,append,3,7,8\n", "--checker sequential").code, 254);
}

TEST_F(RecordForms, SplitSessionsAreNeverSequentiallyConsistent) {
  for (const char* text : {"f,value,call,return\nput,1,1,2\nput,2,3,4\nget,1,5,6\n",
                           "process,f,value,call,return\n0,put,1,1,\n0,put,2,3,4\n0,get,1,5,6\n"})
    EXPECT_EQ(check_table(text, "--checker sequential").code, 2) << text;
}

TEST_F(RecordForms, NorDoTheySatisfyAModelOfTransactionsWithSessionOrder) {
  write("nameless.jsonl", R"({"f":"txn","value":[["w","x",1]],"call":0,"return":10}
{"f":"txn","value":[["r","x",null]],"call":40,"return":50}
)");
  write("overlapping.jsonl", R"({"process":1,"f":"txn","value":[["w","x",1]],"call":0,"return":10}
{"process":1,"f":"txn","value":[["w","y",1]],"call":5,"return":30}
{"process":1,"f":"txn","value":[["r","x",1],["r","y",null]],"call":40,"return":50}
)");
  for (const std::string file : {"nameless.jsonl", "overlapping.jsonl"}) {
    EXPECT_EQ(command("check -c serializable " + file).code, 0) << file;
    EXPECT_EQ(command("check -c causal " + file).code, 2) << file;
    EXPECT_EQ(command("check -c strong-session-serializable " + file).code, 2) << file;
  }
}

TEST_F(RecordForms, AWitnessOfAFirstReadNamesTheInitialValue) {
  const std::string head = "f,value,call,return\n", stale = "put,1,3,4\nput,2,5,6\nget,1,7,8\n";
  EXPECT_THAT(check_table(head + "get,none,1,2\n" + stale).out, HasSubstr(R"(--initial '"none"')"));
  EXPECT_THAT(check_table(head + "put,1,1,2\nget,7,3,4\n").out, Not(HasSubstr("--initial")));
}

TEST_F(RecordForms, AFifoQueueIsCheckedForLinearizability) {
  const std::string two = "f,value,call,return\nenqueue,1,1,2\nenqueue,2,3,4\n";
  const std::string model = "--model fifo-queue";
  EXPECT_EQ(check_table(two, model).code, 4);
  EXPECT_THAT(check_table(two + "dequeue,2,5,6\n", model).out, HasSubstr("2 overtook 1"));
  EXPECT_THAT(check_table(two + "dequeue,,5,6\n", model).out, HasSubstr("found the queue empty"));
  EXPECT_EQ(check_table(two + "dequeue,,5,\ndequeue,2,6,7\ndequeue,,8,9\n", model).code, 0);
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
