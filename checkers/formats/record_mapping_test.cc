#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

using testing::AllOf;
using testing::ElementsAre;
using testing::EndsWith;
using testing::HasSubstr;

// Each event as "process type f key value", or the error.
std::string mapped(const std::string& mapping, const std::string& text) {
  const Result<History> history = parse_history(text, "h", {.mapping = mapping});
  if (!history) return history.error().message;
  std::vector<std::string> events;
  history->for_each_line([&](const Op& op) {
    events.push_back(fmt::format("{} {} {} {} {}", op.process.id, to_string(op.type), op.f.text(),
                                 op.key.text(), op.value.to_json()));
  });
  return fmt::to_string(fmt::join(events, "; "));
}

TEST(Mapping, ReadsATableWhoseNamesAreAllUnknown) {
  EXPECT_EQ(mapped("process=who,f=what,key=row,old=from,input=to,call=at,duration=took",
                   "who,what,row,from,to,at,took\n4,cas,007,1,2,1.5,0.5\n"),
            "4 invoke cas 007 [1,2]; 4 ok cas 007 [1,2]");
}

TEST(Mapping, TakesEveryKindOfLineEnding) {
  for (const char* ending : {"\n", "\r\n", "\r"})
    EXPECT_EQ(mapped(fmt::format("# ours{0}f=what{0}key=row{0}", ending),
                     "what,row,value,call,return\nput,a,1,1,2\n"),
              mapped("", "f,key,value,call,return\nput,a,1,1,2\n"));
}

TEST(Mapping, LeadsIntoObjectsAndLists) {
  EXPECT_EQ(mapped("f=cmd.0,key=cmd.1,input=cmd.2,call=t.from,return=t.to,output=reply.body|text",
                   R"({"cmd":["put","a",1],"t":{"from":1,"to":2}})"
                   "\n"
                   R"({"cmd":["get","a"],"t":{"from":3,"to":4},"reply":{"text":1}})"),
            mapped("", "f,key,value,call,return\nput,a,1,1,2\nget,a,1,3,4\n"));
}

TEST(Mapping, WordsAndFlagsDecideOutcomes) {
  const std::string head = "f,value,call,return,code,found\n";
  const std::string mapping = "ok=code:200,fail=code:409|412,info=code:504,absent=found:false";
  EXPECT_EQ(mapped(mapping, head + "put,1,1,2,412,\nput,2,3,4,504,\nget,0,5,6,200,\n"),
            "0 invoke put  1; 0 fail put  1; 1 invoke put  2; 1 info put  2; "
            "2 invoke get  null; 2 ok get  null");
  EXPECT_THAT(mapped(mapping, head + "put,1,1,2,500,\n"), HasSubstr("h:2:1: expected \"ok\""));
}

TEST(Mapping, AnOutcomeIsNotTakenFromAMissingFlag) {
  const std::string text = "f,value,call,return,swapped\nput,1,1,2,\ncas,\"[2,3]\",3,4,false\n";
  for (const char* mapping : {"fail=swapped:false", "output=swapped"})
    EXPECT_EQ(mapped(mapping, text),
              "0 invoke put  1; 0 ok put  1; 1 invoke cas  [2,3]; 1 fail cas  [2,3]");
}

TEST(Mapping, AFlagThatIsOnlyEverTrueNeedsAMeaningForItsAbsence) {
  const std::string head = "f,value,call,return,good\nput,1,1,2,true\n";
  const std::string text = head + "put,2,3,4,\n";
  EXPECT_THAT(mapped("info=good:false", text),
              AllOf(HasSubstr("info@put=good:null"), HasSubstr("ok@put=good:true|null")));
  EXPECT_THAT(mapped("info=good:false,info@put=good:null", text), EndsWith("1 info put  2"));
  EXPECT_THAT(mapped("info=good:false,ok@put=good:true|null", text), EndsWith("1 ok put  2"));
  EXPECT_THAT(mapped("info=good:false", head + "get,1,3,4,\n"), EndsWith("1 ok get  1"));
}

TEST(Mapping, TheAdviceForAMissingValueReadsTheFile) {
  const std::string text =
      R"({"op":"put","args":{"value":1},"call":1,"return":2,"response":{},"note":"x"}
         {"op":"get","args":{},"call":3,"return":4,"response":{}}
         {"op":"get","args":{},"call":5,"return":6,"response":{"value":1,"term":7}})";
  const std::string mapping = "input=args.value,output=response.value";
  EXPECT_THAT(mapped("", text), EndsWith("--map \"" + mapping + "\""));
  EXPECT_THAT(mapped(mapping, text), AllOf(HasSubstr("0 ok put  1"), EndsWith("2 ok get  1")));
}

TEST(Mapping, AnEmptyCellGetsNoAdviceAboutFields) {
  EXPECT_THAT(mapped("", "f,value,call,return\n,1,1,2\n"), EndsWith(R"(as "f", found none)"));
}

TEST(Mapping, StepsMayBeObjects) {
  const auto txn = [](const std::string& steps) {
    return R"({"f":"txn","call":1,"return":2,"value":)" + steps + "}";
  };
  const std::string plain = mapped("", txn(R"([["w",1,5],["r",2,null]])"));
  const std::string objects = txn(R"([{"do":"PUT","on":1,"is":5},{"do":"r","on":2}])");
  EXPECT_THAT(mapped("", objects), HasSubstr("--map step.f=FIELD,step.key=FIELD"));
  EXPECT_EQ(mapped("step.f=do,step.key=on,step.value=is", objects), plain);
  EXPECT_EQ(mapped("step.f=*,step.key=*.k,step.value=*.v",
                   txn(R"([{"W":{"k":1,"v":5}},{"R":{"k":2,"v":null}}])")),
            plain);
  for (const char* mapping : {"step.f=do,step.key=on", "step.f=do,step.value=is,step.ignore=on",
                              "step.f=is,step.key=on,step.value=do"})
    EXPECT_THAT(mapped(mapping, objects), HasSubstr("h:1:1: expected a step")) << mapping;
  EXPECT_THAT(mapped("step.f=op", txn(R"([{"op":"w","key":1,"value":5,"ok":false}])")),
              HasSubstr("step.ignore=FIELD"));
  EXPECT_THAT(mapped("step.call=at", objects), HasSubstr("one of f, key, value, ignore"));
}

TEST(Mapping, AConditionCanBeLimitedAndMayNotDiscardEveryRead) {
  const std::string text =
      "f,value,call,return,applied\ncas,\"[2,3]\",1,2,false\nget,7,3,4,false\n";
  EXPECT_THAT(mapped("fail=applied:false", text), HasSubstr("expected a read to check"));
  EXPECT_EQ(mapped("fail@cas|put=applied:false", text),
            "0 invoke cas  [2,3]; 0 fail cas  [2,3]; 1 invoke get  null; 1 ok get  7");
  EXPECT_THAT(mapped("key@cas=applied", text), HasSubstr(R"(before "@")"));
}

TEST(Mapping, AbsenceIsNoErrorAndAnErrorNoAbsence) {
  const std::string head = "f,value,call,return,err,found,error\nput,1,1,2,,,\n";
  EXPECT_THAT(mapped("info=err,absent=err:gone", head + "get,0,3,4,gone,,\n"),
              EndsWith("1 ok get  null"));
  EXPECT_THAT(mapped("absent=err:gone", head + "put,2,3,4,late,,\n"),
              HasSubstr(R"("late" in a put)"));
  EXPECT_THAT(mapped("absent=found:false", head + "get,0,3,4,,false,late\n"),
              HasSubstr("only an error"));
  EXPECT_THAT(mapped("absent=found:false", head + "delete,,3,4,,false,\n"),
              HasSubstr("only for reads"));
  EXPECT_THAT(mapped("absent@get=found:false", head + "delete,,3,4,,false,\n"),
              HasSubstr("1 ok delete"));
}

TEST(Mapping, AlternativesFollowTheMappingAndNotTheRecord) {
  const std::string text =
      R"({"f":"put","key":"k","a":{"v":1},"call":1,"return":2,"x":true,"y":false})"
      "\n"
      R"({"f":"get","key":"k","b":{"v":2},"a":{"v":3},"call":3,"return":4})";
  EXPECT_THAT(mapped("value=a.v|b.v,fail=x|y", text),
              AllOf(HasSubstr("0 fail put"), EndsWith("k 3")));
  EXPECT_THAT(mapped("value=b.v|a.v,fail=y|x", text),
              AllOf(HasSubstr("0 fail put"), EndsWith("k 2")));
  const std::string flags =
      R"({"f":"cas","value":[1,2],"call":1,"return":2,"got":"","applied":false})"
      "\n"
      R"({"f":"get","call":3,"return":4,"got":"","applied":false})";
  for (const char* mapping : {"output=applied|got", "output=got|applied"})
    EXPECT_THAT(mapped(mapping, flags), AllOf(HasSubstr("0 fail cas"), EndsWith(R"(ok get  "")")));
}

TEST(Mapping, AlternativesOfTwoDepthsNeedTwoEntries) {
  const std::string text = R"({"f":"get","reply":{"got":2},"cached":1,"call":1,"return":2})";
  EXPECT_THAT(mapped("output=cached|reply.got", text), HasSubstr("an entry of its own"));
  EXPECT_THAT(mapped("output=reply.got|cached", text), HasSubstr("an entry of its own"));
  EXPECT_THAT(mapped("output=cached,output=reply.got", text), EndsWith("ok get  1"));
}

TEST(Mapping, TimesAreInTheUnitsThatTheirNamesSay) {
  const auto length = [](const std::string& mapping, const std::string& names) {
    const auto history =
        parse_history("f,value," + names + "\nput,1,2,3\n", "h", {.mapping = mapping});
    return history ? ((*history)[0].return_time() - (*history)[0].invoke_time()).count : -1;
  };
  EXPECT_EQ(length("", "call_us,return_ms"), 2'998'000);
  EXPECT_EQ(length("", "StartMs,end"), 1'000'000);
  EXPECT_EQ(length("duration=latency_us", "start_ns,latency_us"), 3'000);
  EXPECT_EQ(length("duration=items", "start,items"), 3);
  EXPECT_EQ(length("duration=took_ms", "start,took_ms"), -1);
  EXPECT_EQ(length("duration=took_ms,call=start:s", "start,took_ms"), 3'000'000);
}

TEST(Mapping, AVariantOfRustNamesItsOperation) {
  EXPECT_EQ(
      mapped("f=op.*,key=op.*.key,input=op.*.value,output=result.Ok,info=result.Err",
             R"({"op":{"Put":{"key":"x","value":1}},"start":1,"end":2,"result":{"Err":"late"}})"
             "\n"
             R"({"op":{"Get":{"key":"x"}},"start":3,"end":4,"result":{"Ok":1}})"),
      "0 invoke put x 1; 0 info put x 1; 1 invoke get x null; 1 ok get x 1");
}

TEST(Mapping, AReturnNeedsOnlyTheIdOfItsCall) {
  const std::string mapping = "invoke=Kind:false,id=Id,f=Value.Op,key=Value.Key,value=Value.Value";
  const std::string put =
      R"({"ClientId":1,"Kind":false,"Id":0,"Value":{"Op":"put","Key":"a","Value":"x"}})"
      "\n";
  const std::string get = R"({"ClientId":1,"Kind":false,"Id":1,"Value":{"Op":"get","Key":"a"}})"
                          "\n";
  const std::string got = R"({"Kind":true,"Id":1,"Value":{"Value":"x"}})";
  // The client has given up on its put.
  EXPECT_EQ(mapped(mapping, put + get + got),
            R"(1 invoke put a "x"; 2 invoke get a null; 2 ok get a "x")");
  EXPECT_THAT(mapped(mapping, put + got), HasSubstr("h:2:1: expected a call time, or an earlier"));
  EXPECT_THAT(mapped(mapping, put + put), HasSubstr("found another call"));
}

TEST(Mapping, FindsTheRecordsInsideAnObject) {
  const std::string text = R"({"seed":1,"tags":["a}"],"run":{"name":"x","ops":[)"
                           "\n"
                           R"({"f":"put","value":1,"call":1,"return":2}]},"end":null})";
  EXPECT_THAT(mapped("", text), HasSubstr(R"(--map "records=run.ops")"));
  const Result<History> history = parse_history(text, "h", {.mapping = "records=run.ops"});
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->place_of(0).value_or(Place{}).line, 2U);
  EXPECT_THAT(history->header().reading->unused,
              ElementsAre(Symbol("seed"), Symbol("tags"), Symbol("run.name"), Symbol("end")));
  EXPECT_THAT(mapped("records=ops", text), HasSubstr("expected the list of"));
  EXPECT_THAT(mapped("records=run.ops", text + text), HasSubstr("the end of the file"));
}

TEST(Mapping, NotesTheRolesAndWhatWasNotUsed) {
  const Result<History> history = parse_history(
      R"({"client":"ann","op":"put","key":"k","shard":"s","value":1,"start":1,"end":2,"time":3,)"
      R"("node":"n1","note":"x","none":null,"trace":7})",
      "h", {.mapping = "key=shard,ignore=trace"});
  ASSERT_TRUE(history) << history.error().message;
  const ReadingNotes& notes = *history->header().reading;
  EXPECT_THAT(notes.mapping, ElementsAre("key=shard", "ignore=trace", "process=client", "f=op",
                                         "call=start", "return=end"));
  EXPECT_THAT(notes.unused, ElementsAre(Symbol(":key"), Symbol("note"), Symbol("time")));
}

TEST(Mapping, AMistakeIsRefusedWithItsPlace) {
  const std::string text = "f,value,call,return\nput,1,1,2\n";
  EXPECT_THAT(mapped("key", text), HasSubstr("--map: expected ROLE=FIELD"));
  EXPECT_THAT(mapped("# keys\nkye=a\n", text), AllOf(HasSubstr("--map:2: "), HasSubstr("kye")));
  EXPECT_THAT(mapped("key=a..b", text), HasSubstr("expected a field"));
  EXPECT_THAT(mapped("key=shard", text), HasSubstr(R"("key=shard" in some record, found none)"));
  EXPECT_THAT(mapped("key=a", R"({"format":"assay-history","version":1})"),
              HasSubstr("found Assay's header"));
}

TEST(SeveralReaders, GiveTheSameHistoryAndTheFirstError) {
  std::string text;
  for (int i = 0; i < 9000; ++i)
    text += fmt::format(R"({{"process":{},"f":"put","value":"v{}","call":{},"return":{}}})", i % 7,
                        i, 2 * i, 2 * i + 1) +
            "\n";
  const auto read = [](const std::string& file, int jobs) {
    const Result<History> history = parse_history(file, "h", {.jobs = jobs});
    std::string lines = history ? "" : history.error().message;
    if (history) history->for_each_line([&](const Op& op) { append_line(lines, op); });
    return lines;
  };
  EXPECT_EQ(read(text, 3), read(text, 1));
  EXPECT_THAT(read(text + "{]\n" + text + "{]\n", 3), HasSubstr("h:9001:2: "));
}

}  // namespace
}  // namespace assay
