// What a model program gets of users' files, and how its keys share the limits.
#include <gmock/gmock.h>

#include <filesystem>
#include <fstream>
#include <regex>

#include "checkers/base/formatting.h"
#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

class ModelInputs : public testing::Test {
 protected:
  std::string expect_exit(int code, const std::string& members, const std::string& history,
                          std::vector<std::string> options = {}) const {
    const std::string model = scratch_.path() + "/model.py";
    std::ofstream(model) << "from assay_workload import *\nprint('a banner')\nclass W(Workload):\n "
                         << members << "\nserve(W)\n";
    std::filesystem::permissions(model, std::filesystem::perms::owner_all);  // but it has no #!
    std::ofstream(scratch_.path() + "/history") << history << '\n';
    options.insert(options.begin(), {"check", scratch_.path() + "/history", "--model", model});
    const Ended ended = run(assay(std::move(options)));
    EXPECT_EQ(ended.code, code) << history.substr(0, 300) << ended.out << ended.err;
    return std::regex_replace(ended.out + ended.err, std::regex("\n +"), " ");
  }

  // A record that starts after all earlier ones.
  std::string call(const char* key, const char* f, const Value& input, const Value& output,
                   int span = 1) {
    time_ += 2;
    return fmt::format(R"({{"key":"{}","f":"{}","input":{},"output":{},"call":{},"return":{}}})",
                       key, f, input.to_json(), output.to_json(), time_, time_ + span) +
           "\n";
  }
  // No order of its pushes explains it.
  std::string hard_key() {
    std::string history;
    for (int i = 0; i < 14; ++i) history += call("hard", "push", i, {}, 100);
    time_ += 100;
    return history + call("hard", "pop", {}, -1);
  }

  static constexpr const char* kQueue = R"(initial = []
 def step(self, s, f, v): return (s + [v], None) if f == 'push' else (s[1:], (s or [None])[0]))";
  ScratchFolder scratch_;
  int time_ = 0;
};

TEST_F(ModelInputs, NamesArgumentsAndResultsArriveUntouched) {
  const std::pair<const char*, const char*> rows[] = {
      {R"({"op":"cas","input":[0,1],"output":false,"call":1,"return":2})", "cas||[0, 1]|False"},
      {R"({"op":"Put","input":5,"output":"OK","call":1,"return":2})", "Put||5|'OK'"},
      {R"({"op":"write","input":5,"output":null,"call":1,"return":2})", "write||5|None"},
      {R"({"Input":{"Op":1,"Key":"k","Version":0},"Output":{"Err":"No"},"Call":1,"Return":2})",
       "1|k|{'Op': 1, 'Key': 'k', 'Version': 0}|{'Err': 'No'}"},
      {R"({"Input":{},"Output":7,"Call":1,"Return":9223372036854775807})", "call||{}|7"},
      {R"({"Input":2,"Output":5,"Call":1,"Return":2})", "call||2|5"},
      {R"({"Input":{"Type":2},"Output":3,"Call":1,"Return":2})", "call||{'Type': 2}|3"},
      {"op,input,output,call,return\nadd,1,18446744073709551617,1,2",
       "add||1|18446744073709551617"},
      {R"({"process":0,"type":"invoke","f":"Get","value":[["r",1,null]]}
          {"process":0,"type":"ok","f":"Get","value":-99999999999999999999})",
       "Get||[['r', 1, None]]|-99999999999999999999"},
      {R"({"process":0,"type":"invoke","f":"incr","value":2}
          {"process":0,"type":"ok","f":"incr","value":2,"result":4})",
       "incr||2|4"},
      {R"({:process 0 :type :invoke :f :append :key "k" :value "a"}
          {:process 0 :type :ok :f :append :key "k" :value 18446744073709551617N})",
       "append|k|'a'|18446744073709551617"}};
  for (const auto& [history, seen] : rows)
    EXPECT_THAT(expect_exit(1,
                            "def next_states(self, s, c): print(c.f, c.key, repr(c.value), "
                            "repr(c.result), sep='|')",
                            history),
                testing::HasSubstr(seen));
}

TEST_F(ModelInputs, AMissingNameIsRefused) {
  EXPECT_THAT(expect_exit(254, kQueue, "input,output,call,return\n1,,1,2"),
              testing::HasSubstr("the operation's name"));
}

TEST_F(ModelInputs, UntaggedPairsAreKeysAndTheOutputSaysSo) {
  const char* history = R"({:process 0 :type :invoke :f :read :value ["a" nil]}
                           {:process 0 :type :ok :f :read :value ["a" 1] :final? true})";
  const char* model =
      "def check(self, h):\n  if h[0].final and h[0].result != 1: raise Violation('x')";
  EXPECT_THAT(expect_exit(0, model, history), testing::HasSubstr("read as Jepsen's [key value]"));
  expect_exit(0, model, history, {"--independent", "yes"});
  expect_exit(1, model, history, {"--independent", "no"});
}

TEST_F(ModelInputs, StatesStayNativeAndKeysCanShareOne) {
  const std::string model = R"(initial = {}
 def step(self, s, f, v):
  if (v, v) in s: return s, False
  s[v, v] = {v}
  yield s, True)";
  const std::string first = call("a", "book", 1, true);
  expect_exit(0, model, first + call("a", "book", 1, false));
  EXPECT_THAT(
      expect_exit(1, model, first + call("a", "book", 1, 0)),
      testing::HasSubstr("In the state {(1, 1): {1}}, the model's book returns false, not 0"));
  expect_exit(0, model, first + call("b", "book", 1, true));
  expect_exit(1, "shared_keys = True\n " + model, first + call("b", "book", 1, true));
}

TEST_F(ModelInputs, AModelSeesNoUnknownOutcomeThatTheHistoryLacks) {
  const char* tokens =
      "initial = 0\n def next_states(self, s, c):\n  if c.result > s: yield c.result";
  std::string history = call("a", "acquire", {}, 9, 100);
  history += call("a", "acquire", {}, 5);
  expect_exit(0, tokens, history);
  EXPECT_THAT(expect_exit(1, tokens, history + call("a", "acquire", {}, 4)),
              testing::HasSubstr("In the state 5, the model's acquire cannot return 4"));
}

TEST_F(ModelInputs, AHardKeyHidesNoViolation) {
  const std::string before = call("easy", "pop", {}, 7), hard = hard_key(),
                    after = call("easy", "pop", {}, 7);
  for (const std::string& history : {before + hard, hard + after})
    EXPECT_THAT(expect_exit(1, kQueue, history, {"--jobs", "1"}),
                testing::HasSubstr("returns null, not 7"));
}

TEST_F(ModelInputs, TheMemoryLimitCountsTheProgram) {
  const char* wasteful = R"(kept = []
 def step(self, s, f, v):
  if f == 'push' and len(self.kept) < 500: self.kept.append(b'x' * 2**22)
  return (s, v), None)";
  const std::string hard = hard_key();
  EXPECT_THAT(expect_exit(2, wasteful, hard, {"--memory", "300M"}),
              testing::ContainsRegex("memory limit.* on hard"));
  expect_exit(1, wasteful, hard + call("easy", "pop", {}, 7), {"--memory", "300M"});
}

TEST_F(ModelInputs, AProposedOrderIsVerified) {
  std::string history = call("a", "pop", {}, 1);
  history += call("a", "push", 1, {});
  expect_exit(1, kQueue, history);
  for (const char* order : {"[1, 1, 0, 0]", "[]", "[0, 0, 1, 1]", "[7, 0]"})
    expect_exit(255, fmt::format("Search.run = lambda *_: {{'order': {}}}\n {}", order, kQueue),
                history);
}

TEST_F(ModelInputs, ALocksHoldersAreNotTakenForKeys) {
  expect_exit(254, "def step(self, s, f, v): return None if s else (True, [v[0], 1] if v else 1)",
              R"({:process 0 :type :invoke :f :acquire :value ["a" nil]}
{:process 0 :type :ok :f :acquire :value ["a" 1]}
{:process 1 :type :invoke :f :acquire :value ["b" nil]}
{:process 1 :type :ok :f :acquire :value ["b" 1]})");
}

TEST_F(ModelInputs, AKeyInTheInputDecidesOnlyIfSomebodyNamesIt) {
  const std::string of_one_key = "def step(self, s, f, v): return v['Put']['To'], s";
  const char* of_all_keys =
      "initial = {}\n def step(self, s, f, v): p = v['Put']; return {**s, p['Key']: p['To']}, "
      "s.get(p['Key'])";
  for (const int code : {0, 1}) {
    const std::string history =
        fmt::format(R"({{"Input":{{"Put":{{"Key":"x","To":1}}}},"Output":null,"Call":1,"Return":2}}
{{"Input":{{"Put":{{"Key":"y","To":2}}}},"Output":{},"Call":3,"Return":4}}
{{"Input":{{"Put":{{"Key":"x","To":3}}}},"Output":{},"Call":5,"Return":6}})",
                    code == 0 ? "null" : "1", code + 1);
    EXPECT_THAT(expect_exit(254, of_one_key, history), testing::HasSubstr("--key-field Key"));
    expect_exit(code, of_one_key, history, {"--key-field", "Put.Key"});
    expect_exit(1 - code, of_one_key, history, {"--key-field", "none"});
    expect_exit(254, of_one_key, history, {"--key-field", "Name"});
    expect_exit(code,
                of_one_key + "\n def partition_of_call(self, c): return c.value['Put']['Key']",
                history);
    expect_exit(code, of_all_keys, history);
  }
}

TEST_F(ModelInputs, AKeyOfAnyNameIsNoticedButAClientsNameIsNone) {
  const char* model =
      "def step(self, s, f, v): return (v['To'], None) if v['Kind'] == 'put' else (s, s)";
  const auto history = [](const char* member, int client_of_y, int read) {
    return fmt::format(
        R"({{"ClientId":0,"Input":{{"Kind":"put","{0}":"x","To":1}},"Output":null,"Call":1,"Return":2}}
{{"ClientId":{1},"Input":{{"Kind":"put","{0}":"y","To":2}},"Output":null,"Call":3,"Return":4}}
{{"ClientId":0,"Input":{{"Kind":"get","{0}":"x","To":0}},"Output":{2},"Call":5,"Return":6}})",
        member, client_of_y, read);
  };
  for (const int read : {1, 2}) {
    EXPECT_THAT(expect_exit(254, model, history("Account", 0, read)),
                testing::HasSubstr("--key-field Account"));
    EXPECT_THAT(expect_exit(254, model, history("Account", 1, read)),
                testing::HasSubstr("--key-field Account"));
    EXPECT_THAT(expect_exit(2 - read, model, history("Node", 1, read)),
                testing::Not(testing::HasSubstr("--key-field")));
  }
}

TEST_F(ModelInputs, AnotherReadingThatNeverAnswersLeavesNoVerdict) {
  // Only with a state for each Key does the read find none.
  const char* model = R"(def step(self, s, f, v):
  while v['Kind'] == 'get' and s is None: __import__('time').sleep(1)
  return (v['To'], None) if v['Kind'] == 'put' else (s, s))";
  const char* history =
      R"({"ClientId":0,"Input":{"Kind":"put","Key":"x","To":1},"Output":null,"Call":1,"Return":2}
{"ClientId":1,"Input":{"Kind":"get","Key":"y","To":0},"Output":1,"Call":3,"Return":4})";
  EXPECT_THAT(
      expect_exit(254, model, history, {"--budget", "6s"}),
      testing::HasSubstr("--key-field Key or --key-field none, found a history that is undecided"));
  expect_exit(0, model, history, {"--key-field", "none"});
}

TEST_F(ModelInputs, AResultBesideTheValueIsTriedToo) {
  const char* model = "def step(self, s, f, v): return s, 1";
  const char* history = R"({"process":0,"type":"invoke","f":"next"}
{"process":0,"type":"ok","f":"next","value":1,"result":2})";
  EXPECT_THAT(expect_exit(254, model, history), testing::HasSubstr(R"(--map "output=result")"));
  expect_exit(1, model, history, {"--map", "output=result"});
  expect_exit(0, model, history, {"--map", "ignore=result"});
}

TEST_F(ModelInputs, TheNameOfTheOperationIsNoKey) {
  const char* model = "def step(self, s, f, v): return (v['To'], None) if f == 'put' else (s, s)";
  const char* history =
      R"({"ClientId":0,"Input":{"Op":"put","To":1},"Output":null,"Call":1,"Return":2}
{"ClientId":0,"Input":{"Op":"put","To":2},"Output":null,"Call":3,"Return":4}
{"ClientId":0,"Input":{"Op":"get"},"Output":2,"Call":5,"Return":6})";
  EXPECT_THAT(expect_exit(0, model, history), testing::Not(testing::HasSubstr("--key-field")));
}

TEST_F(ModelInputs, AModelMayRelyOnTheOrderOfADict) {
  const char* cache = R"(initial = {}
 def step(self, s, f, v):
  if f == 'oldest': return s, next(iter(s))
  s[v] = s.pop(v, 0)
  return s, None)";
  std::string history;
  for (const char* name : {"p", "q", "p"}) history += call("a", "touch", name, {});
  expect_exit(0, cache, history + call("a", "oldest", {}, "q"));
  expect_exit(1, cache, history + call("a", "oldest", {}, "p"));
  // The same call has fitted the same items in another order before.
  history = call("a", "touch", "p", {});
  history += call("a", "touch", "q", {});
  for (const char* name : {"p", "q", "p"}) {
    history += call("a", "oldest", {}, name);
    history += call("a", "touch", name, {});
  }
  expect_exit(0, cache, history + call("a", "oldest", {}, "q"));
  expect_exit(1, cache, history + call("a", "oldest", {}, "p"));
}

TEST_F(ModelInputs, APartOfAStateMayPointAtItsOwner) {
  const char* tree =
      "initial = {}\n def step(self, s, f, v):\n  s[v] = {'..': s}\n  return s, len(s[v]['..'])";
  std::string history;
  for (const int size : {1, 2}) history += call("a", "mkdir", size, size);
  expect_exit(0, tree, history + call("a", "mkdir", 3, 3));
  expect_exit(1, tree, history + call("a", "mkdir", 1, 3));
}

TEST_F(ModelInputs, CallsThatReturnLastDoNotAllComeLast) {
  const char* sets = R"(initial = frozenset([()])
 def next_states(self, s, c):
  if c.f == 'append': yield s | {one + (c.value,) for one in s}
  elif tuple(c.result) in s: yield frozenset([tuple(c.result)]))";
  std::string history;
  for (int i = 0; i < 40; ++i) {
    history += call("a", "append", i, "timed out", 1000);
    history += call("a", "read", {}, Value::array({}));
  }
  history += call("a", "append", 40, "done");
  history += call("a", "read", {}, Value::array({Value(40)}));
  expect_exit(0, sets, history, {"--memory", "500M"});
}

TEST_F(ModelInputs, AWitnessShowsWhatACallUses) {
  const char* history =
      R"({"Input":{"GrantLease":null,"RevokeLease":null,"Compaction":null,"Snapshot":null,"Transaction":null,"Load":"it"},"Output":1,"Call":1,"Return":2})";
  const std::string model = "def step(self, s, f, v): return s, 2";
  EXPECT_THAT(expect_exit(1, model, history), testing::HasSubstr(R"(call {"Load":"it"} →)"));
  EXPECT_THAT(expect_exit(1, model + "\n def describe_call(self, c): return 'load(it)'", history),
              testing::HasSubstr("load(it)"));
}

}  // namespace
}  // namespace assay::e2e
