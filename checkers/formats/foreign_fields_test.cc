#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/base/rng.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

using testing::HasSubstr;

// Each event as "process type f value", or the error.
std::string events_in(const std::string& text, const ReadOptions& options = {}) {
  const Result<History> history = parse_history(text, "h", options);
  if (!history) return history.error().message;
  std::vector<std::string> events;
  history->for_each_line([&](const Op& op) {
    events.push_back(fmt::format("{} {} {} {}", op.process.id, to_string(op.type), op.f.text(),
                                 op.value.to_json()));
  });
  return fmt::format("{}", fmt::join(events, "; "));
}

std::vector<int64_t> call_times_of(const std::vector<std::string>& times) {
  std::string text;
  for (size_t i = 0; i < times.size(); ++i)
    text +=
        fmt::format(R"({{"process":{},"type":"invoke","f":"read","time":{}}})", i, times[i]) + "\n";
  const Result<History> history = parse_history(text);
  std::vector<int64_t> read;
  for (size_t id = 0; history && id < history->size(); ++id)
    read.push_back((*history)[id].invoke_time().count);
  return read;
}

TEST(ForeignFields, TimesHaveOneUnitPerFileAndStartAtZero) {
  using testing::ElementsAre;
  EXPECT_THAT(call_times_of({"1", "1.5", "3"}), ElementsAre(0, 500'000'000, 2'000'000'000));
  EXPECT_THAT(call_times_of({"1700000000000.5", "1700000000002"}), ElementsAre(0, 1'500'000));
  EXPECT_THAT(call_times_of({R"("2024-02-03T09:00:00Z")", R"("2024-02-03 10:00:01,25+01:00")"}),
              ElementsAre(0, 1'250'000'000));
  EXPECT_THAT(call_times_of({"5", R"("7")"}), ElementsAre(5, 7));
}

TEST(ForeignFields, DistinctProcessesStayDistinct) {
  std::string text;
  for (const char* process : {"1", R"("a1")", R"("b1")", "2", R"("1")", R"("c7")"})
    text += fmt::format(R"({{"Process":{},"TYPE":"Invoke","f":":READ"}})", process) + "\n";
  EXPECT_EQ(events_in(text),
            "1 invoke read null; 2 invoke read null; 3 invoke read null; 4 invoke read null; "
            "5 invoke read null; 7 invoke read null");
}

TEST(ForeignFields, WholeOperationsAreSortedByTheirTimes) {
  EXPECT_EQ(
      events_in("client;op;input;output;start_time;end_time\r\n"
                "1;get;;5;4;6\r\n0;put;5;ok;1;5\r\n2;cas;\"[1,2]\";false;7;8\r\n3;put;6;;9;\r\n"),
      "0 invoke put 5; 1 invoke get null; 0 ok put 5; 1 ok get 5; 2 invoke cas [1,2]; "
      "2 fail cas [1,2]; 3 invoke put 6");
}

TEST(ForeignFields, EqualTimesOrderOnlyTheOperationsOfOneProcess) {
  const std::string head = "process,f,value,call,return\n0,write,1,1,2\n";
  EXPECT_EQ(events_in(head + "1,read,,2,3\n"),
            "0 invoke write 1; 1 invoke read null; 0 ok write 1; 1 ok read null");
  EXPECT_EQ(events_in(head + "0,read,,2,3\n"),
            "0 invoke write 1; 0 ok write 1; 0 invoke read null; 0 ok read null");
  // Keeping both in order would put the write of one before the read of the other.
  EXPECT_EQ(events_in(head + "0,read,,2,3\n1,write,2,1,2\n1,read,,2,3\n"),
            "0 invoke write 1; 1 invoke write 2; 2 invoke read null; 0 ok write 1; "
            "0 invoke read null; 1 ok write 2; 0 ok read null; 2 ok read null");
  EXPECT_EQ(events_in("process,f,key,value,call,return\n0,write,x,1,1,2\n0,read,x,,2,3\n"
                      "1,write,y,2,1,2\n1,read,y,,2,3\n"),
            "0 invoke write 1; 1 invoke write 2; 0 ok write 1; 0 invoke read null; "
            "1 ok write 2; 1 invoke read null; 0 ok read null; 1 ok read null");
}

TEST(ForeignFields, ReadsWhatGoAndJoinedCsvFilesContain) {
  const std::string head = "f,value,started_at,end_ns\n";
  EXPECT_EQ(events_in(head + "write,1,2024-01-01 10:00:00.1 +0000 UTC,0001-01-01T00:00:00Z\n"),
            "0 invoke write 1");
  EXPECT_EQ(events_in(head + "write,a,1,2\n" + head +
                      R"(cas,"[""a"",""1""]",3,4)"
                      "\n"),
            R"(0 invoke write "a"; 0 ok write "a"; 1 invoke cas ["a",1]; 1 ok cas ["a",1])");
}

TEST(ForeignFields, ASpreadsheetsFormsAreTheSameTable) {
  for (const char* text :
       {"sep=;\nClient ID;Op;Value;Start Time (ms);End Time (ms)\n0;write;1;1;2\n",
        "Monday,,,,,,\n,,,,,,\nprocess,f,value,call,return,,\n0.0,write,1,1.0,2.0,,\n,,,,,,\n",
        ";;;;\n# a, b, c\nprocess;f;value;call;return\n\"\";\"\";;;\n0;write;1;1;2\n",
        "process,f,value,call,return\r0,write,1,1,2\r",
        "process,f,value,call,return\r\r\n0,write,1,1,2\r\r\n",
        "process,note,f,value,call,return\r\n0,\"a, b\r\n\r\n\"\"c\"\"\",write,1,1,2\r\n",
        "// recorded\n[{\"process\":0.0,\"f\":\"write\",\"value\":1,\"call\":1,\"return\":2}]"})
    EXPECT_EQ(events_in(text), "0 invoke write 1; 0 ok write 1") << text;
}

TEST(ForeignFields, NoRowOfATableIsTakenForATitleOrForText) {
  const std::string head = "f,value,call,return,note\n";
  const std::pair<std::string, std::string> cases[] = {
      {"read,9,1,2,\n" + head + "write,1,3,4,\n", "h:1:1: expected a row of field names"},
      {head + "write,1,1,2,\"a\nread,9,3,4,b\"\n", "h:2:13: expected a closing quote"},
      {head + "write,1,1,2,\"a\nb", "h:2:13: expected a closing quote"},
      {head + "write,1,1,2,\"a\nb\"c\n", "h:3:3: expected a separator"},
      {"f,value,call,return,,\nwrite,1,1,2,x,y\n", "expected a field name above this cell"},
      {"who,what,when\n1,2,3\n", "expected a row of field names"}};
  for (const auto& [text, message] : cases)
    EXPECT_THAT(events_in(text), HasSubstr(message)) << text;
}

TEST(ForeignFields, OperationsAreRenamedBeforeTheirValuesAreInterpreted) {
  const ReadOptions options{.renames = {{"fetch", "read"}, {"read", "write"}, {"0", "get"}}};
  EXPECT_EQ(events_in("op,output,call,return\nFetch,5,1,2\n", options),
            "0 invoke read null; 0 ok read 5");
  EXPECT_EQ(events_in("{:process 0 :type :invoke :f :fetch :value [1 nil]}\n"
                      "{:process 1 :type :invoke :f :read :value [1 2]}",
                      options),
            "0 invoke read null; 1 invoke write 2");
  const std::string nested = R"({"Input":{"Op":0,"Key":"k","Arg":0},"Call":1,"Return":2,"Output":)";
  EXPECT_EQ(events_in(nested + R"({"Value":"a","Err":""}})", options),
            R"(0 invoke get null; 0 ok get "a")");
  EXPECT_THAT(events_in(nested + R"({"Value":"","Exists":false}})", options),
              HasSubstr(R"(in the output, found "Exists")"));
}

TEST(ForeignFields, ATransactionMayLackItsProcessOrInvocationOnlyIfAllDo) {
  const std::string invoke = "{:type :invoke :f nil :value [[:r 1]]}\n";
  const std::string ok = "{:type :ok :value [[:r 1 2]]}\n";
  const std::string both = R"(0 invoke txn [["r",1,null]]; 0 ok txn [["r",1,2]]; )"
                           R"(1 invoke txn [["r",1,null]]; 1 ok txn [["r",1,2]])";
  EXPECT_EQ(events_in(invoke + ok + invoke + ok), both);
  EXPECT_EQ(events_in(ok + ok), both);
  EXPECT_THAT(events_in(invoke + invoke), HasSubstr("two transactions overlap"));
  EXPECT_THAT(events_in(ok + invoke), HasSubstr("expected only completions"));
  EXPECT_THAT(events_in(invoke + ok + ok), HasSubstr("before its completion"));
  EXPECT_THAT(events_in(ok + "{:process 3 :type :ok :value [[:r 1 2]]}"),
              HasSubstr("expected no process"));
}

TEST(ForeignFields, AReadOrWriteOfStepsIsATransaction) {
  EXPECT_EQ(events_in("0 :invoke :write [[:w :x 1]]\n"), R"(0 invoke txn [["w","x",1]])");
}

TEST(ForeignFields, WhatIsAmbiguousIsRefusedWithItsCause) {
  const std::string invoke = R"({"process":0,"type":"invoke","f":"read"})"
                             "\n";
  const std::pair<std::string, std::string> cases[] = {
      {invoke + R"({"process":0,"type":"ok","f":"read","result":1})", R"("output=result")"},
      {invoke + R"({"process":0,"type":"ok","f":"read","got":1})", R"("output=got")"},
      {R"({"process":1,"type":"invoke","f":"write","value":1})"
       "\n" +
           invoke + R"({"process":0,"type":"ok","f":"read"})",
       R"(write null as "value":null)"},
      {invoke + R"({"process":1,"f":"read","value":1,"call":1,"return":2})",
       "as in the records before"},
      {invoke + R"(// {"process":0,"type":"ok","f":"read","value":1})",
       "a comment that may hold one"},
      {"f,value,call,return,status\nwrite,1,1,2,error\n", R"("info" (may have had one))"},
      {"f,value,call,return,error\nwrite,1,1,2,timeout\n", "found only an error"},
      {"f,value,call,return,Err\nwrite,1,1,2,timeout\n", R"(found only "Err")"},
      {"f,value,call,return,swapped\ncas,\"[1,2]\",1,2,false\n", R"(found only "swapped")"},
      {"f,value,call,return,hit\nwrite,1,1,2,true\nwrite,2,3,4,false\n", R"(found only "hit")"},
      {"f,value,call,return,ok\nwrite,1,1,2,false\n", R"(as "ok", found false)"},
      {"f,value,start,duration\nwrite,1,1,2\n", R"(expected a field "return")"},
      {R"({"history":[]})", R"(found the fields "history")"},
      {"f,value,call,return,status\nwrite,1,1,,ok\n", "expected a return time"},
      {"f,value,call,return\nwrite,1,2,1\n", "h:2:1: expected a return time at or after"},
      {"f,value,call,return\nwrite,1,1\n", "expected 4 cells"},
      {"[{\"process\":0,\n\"type\":7}]", "h:2:8: expected \"invoke\""},
      {std::string("\xff\xfe{\0\0\xd8}\0", 8), "half a surrogate pair"},
      {"\xfd"
       "7zXZ",
       "found xz data"}};
  for (const auto& [text, message] : cases)
    EXPECT_THAT(events_in(text), HasSubstr(message)) << text;
}

TEST(ForeignFields, JoinedFilesCanBeSortedDespiteTheirIndexes) {
  const std::string joined =
      "index,time,process,type,f,value\n0,5,0,invoke,read,\n1,6,0,ok,read,1\n"
      "0,1,0,invoke,write,1\n1,2,0,ok,write,1\n";
  EXPECT_THAT(events_in(joined), HasSubstr("--order time"));
  EXPECT_EQ(events_in(joined, {.order = EventOrder::kTime}),
            "0 invoke write 1; 0 ok write 1; 0 invoke read null; 0 ok read 1");
}

TEST(ForeignFields, OnlyTheLastRecordMayBeTorn) {
  const std::string first = R"({"process":0,"type":"invoke","f":"read"})";
  for (const std::string& text : {"[" + first + ",\n{\"process\":0,\"ty", "[" + first + ",",
                                  "{\n" + first.substr(1) + "\n{\n\"pro",
                                  std::string("process,type,f\n0,invoke,read\n0,o")}) {
    EXPECT_EQ(events_in(text), "0 invoke read null") << text;
    EXPECT_THAT(parse_history(text)->warnings(), testing::ElementsAre(HasSubstr("torn_tail")));
  }
}

TEST(ForeignFields, TheErrorInHistoryTxtIsFreeText) {
  const auto history = parse_history(
      "0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tindeterminate: can't \"connect (\n"
      "\tat Client.write(Client.java:7)\nCaused by: "
      "refused\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n");
  ASSERT_TRUE(history) << history.error().message;
  EXPECT_EQ(history->size(), 2U);
  EXPECT_EQ((*history)[0].error_text(), "indeterminate: can't \"connect (");
}

TEST(ForeignFields, ALoggedCrashAccountsForAMissingCompletion) {
  const auto log = [](int crashed) {
    return fmt::format(
        "INFO jepsen.util: 0\t:invoke\t:write\t1\nWARN jepsen.core: Process {} crashed\n"
        "java.lang.NullPointerException\nINFO jepsen.db: up\nstray text\n"
        "INFO jepsen.util: 1\t:invoke\t:read\tnil\n",
        crashed);
  };
  EXPECT_EQ(events_in(log(0)), "0 invoke write 1; 1 invoke read null");
  EXPECT_THAT(events_in(log(5)), HasSubstr("may be the missing completion of line 1"));
}

TEST(ConfigFiles, MayHaveCommentsTrailingCommasAndASchema) {
  const std::string text =
      "// first\n{\"$schema\": \"s.json\", # second\n /* \"a\": 0,\n */ \"a\": \"// /* # "
      ",]\\\"\",\n"
      " \"b\": [1, 2, /**/], }";
  const Result<Value> config = parse_config(text, "c");
  ASSERT_TRUE(config) << config.error().message;
  EXPECT_EQ(config->to_json(), R"({"a":"// /* # ,]\"","b":[1,2]})");
  EXPECT_EQ(locate_json(text, {"b", "1"}, false), "5:11");
  for (const char* wrong : {"{,}", "[1,,]", "{} /* open"})
    EXPECT_FALSE(parse_config(wrong, "c")) << wrong;
}

// Mostly the first choice of each member, so that many records are accepted.
std::string random_whole_record(bool is_nested, Rng& rng) {
  const auto one = [&](std::initializer_list<const char*> choices) {
    return std::string(choices.begin()[rng.chance(4, 5) ? 0 : rng.below(choices.size())]);
  };
  const auto value = [&] {
    return one({R"("")", "1", "null", "true", "false", R"("a")", "[1,2]", R"({"Value":2})"});
  };
  std::string call = one({R"("Op":"get")", R"("Op":"Put")", R"("f":"cas")", R"("op":1)",
                          R"("op":1.0)", R"("Kind":1)", R"("f":":read")", R"("f":"txn")"});
  call += one({R"(,"Key":"k")", "", R"(,"key":7)", R"(,"Key":null)", R"(,"Key":1,"key":2)",
               R"(,":key":1)"});
  call += one({R"(,"Value":)", R"(,"input":)", R"(,"other":)", R"(,"output":)"});
  call += value();
  if (is_nested)
    call = R"("Input":{)" + call + "}" +
           one({R"(,"Output":{"Value":""})", R"(,"Output":{"Value":3})", R"(,"Output":{})",
                R"(,"Output":4)", "", R"(,"Output":{"Status":"fail"})"});
  call += one({R"(,"ClientId":3)", "", R"(,"process":"a")", R"(,"thread":-1)"});
  call += one({"", R"(,"Metadata":null)", R"(,"Metadata":1)", R"(,"type":"ok")",
               R"(,"status":"info")", R"(,"result":5)"});
  return "{" + call + R"(,"Call":1700000000000000001,"Return":)" +
         one({"1700000000000000002", "9223372036854775807", "-1", "9223372036854775808"}) + "}\n";
}

TEST(ForeignFields, UsualRecordsAreReadAsAllOthersAre) {
  Rng rng(1);
  int accepted = 0;
  for (int round = 0; round < 6000; ++round) {
    std::string text, read[2];
    for (int i = 0; i < 2; ++i) text += random_whole_record(round % 2 == 0, rng);
    ReadOptions options{.read_for = static_cast<ReadFor>(round % 3)};
    if (round % 5 == 0) options.renames = {{"1", "Get"}};
    for (std::string& events : read) {
      options.library_only = !options.library_only;
      events = events_in(text, options);
      const Result<History> history = parse_history(text, "h", options);
      accepted += history.ok();
      if (history)
        history->for_each_line([&](const Op& op) {
          events += fmt::format(" {} {} {}", op.key.text(), op.time.count, op.extra.to_json());
        });
    }
    ASSERT_EQ(read[0], read[1]) << text;
  }
  EXPECT_GT(accepted, 3000);
}

}  // namespace
}  // namespace assay
