// Workload programs as the models of recorded histories.
#include <gmock/gmock.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/history/own_calls.h"
#include "checkers/judging/fact_table.h"
#include "checkers/judging/registry.h"
#include "harness/e2e/program.h"
#include "harness/plan/piped_program.h"
#include "targets/testing/testing_prerequisites.h"

namespace assay::e2e {
namespace {

// Four clients on a register. Some reads return a random value, and some outcomes are unknown.
History random_register_history(Rng rng, const char* reads = "linearizable") {
  HistoryBuilder builder;
  HistoryHeader header;
  header.model = "cas-register";
  header.failed_cas_observes = false;
  header.null_read_is_value = true;
  header.raw = Value::object({{Symbol(kOwnWorkload), Value::object({})},
                              {Symbol("claims"), Value::object({{Symbol("read"), reads}})}});
  builder.set_header(header);
  std::map<uint64_t, Op> running;
  Value state;
  for (int64_t step = 0; step < 60; ++step) {
    const uint64_t client = rng.below(4);
    const Value a = rng.between(0, 3), b = rng.between(0, 3);
    const Op drawn[] = {
        {.f = f::read}, {.f = f::write, .value = a}, {.f = f::cas, .value = Value::pair(a, b)}};
    const auto [entry, is_new] = running.try_emplace(client, drawn[rng.below(3)]);
    Op& op = entry->second;
    if (is_new) {
      op.process = {step};
      EXPECT_TRUE(builder.add(op));
    } else if (op.type == OpType::kInvoke && rng.chance(9, 10)) {
      op.type = op.f == f::cas && op.value.as_array()[0] != state ? OpType::kFail : OpType::kOk;
      if (op.f == f::read) op.value = rng.chance(1, 3) ? a : state;
      if (op.f != f::read && op.type == OpType::kOk)
        state = op.f == f::cas ? op.value.as_array()[1] : op.value;
    } else {
      if (op.type == OpType::kInvoke || rng.chance(1, 10)) op.type = OpType::kInfo;
      EXPECT_TRUE(builder.add(op));
      running.erase(entry);
    }
  }
  return builder.build();
}

class WorkloadPrograms : public testing::Test {
 protected:
  void expect_the_built_in_verdicts(int seeds) const {
    ASSAY_SKIP_IF(prerequisites::missing_program("go"));
    const std::string adapters = source_dir() + "/targets/adapters";
    const char* build =
        R"sh(cp -r "$0"/libraries/go assay && cp "$0"/examples/workloads/register.go . &&
      printf 'module client\ngo 1.19\n' >go.mod && HOME=${HOME:-$PWD} CGO_ENABLED=0 go build -o model)sh";
    const Ended built =
        run({.argv = {"/bin/sh", "-c", build, adapters}, .folder = scratch_.path()});
    ASSERT_EQ(built.code, 0) << built.err;
    for (const auto& program :
         {piped_program({"python3", adapters + "/examples/workloads/register.py"}),
          piped_program(
              {"python3", source_dir() + "/harness/e2e/testdata/models/released/register.py"}),
          piped_program({scratch_.path() + "/model"})}) {
      std::map<Safety, int> seen;
      for (int seed = 1; seed <= seeds; ++seed) {
        const History history = random_register_history(Rng(seed));
        const Verdict own = workload_checker().check(history, {.program = program.get()});
        const Safety built_in = linearizable_checker().check(history, {}).safety;
        // Each has its own idea of when a pass is vacuous.
        ASSERT_EQ(std::max(own.safety, Safety::kVacuous), std::max(built_in, Safety::kVacuous))
            << seed << ": " << own.reason;
        ++seen[own.safety];
      }
      EXPECT_GT(seen[Safety::kValid], seeds / 4);
      EXPECT_GT(seen[Safety::kInvalid], seeds / 4);
    }
  }

  void write_model(const std::string& members) const {
    std::ofstream(scratch_.path() + "/model.py")
        << "from assay_workload import *\nimport random, time\nclass W(Workload):\n " << members
        << "\nserve(W)\n";
  }
  // One client puts 1 and 2, and then gets these.
  Ended check(const std::string& members, const std::vector<int>& results = {2}) const {
    write_model(members);
    std::ofstream history(scratch_.path() + "/h.jsonl");
    const auto line = [&](const char* type, const char* what, const Value& value) {
      history << fmt::format(R"({{"process":0,"type":"{}","f":"{}","value":{}}})", type, what,
                             value.to_json())
              << std::endl;
    };
    for (const int value : {1, 2}) {
      line("invoke", "put", value);
      line("ok", "put", {});
    }
    for (const int result : results) {
      line("invoke", "get", {});
      line("ok", "get", result);
    }
    Launch launch = assay({"check", "h.jsonl", "--model", "./model.py", "-v"});
    launch.folder = scratch_.path();
    return run(launch);
  }

  ScratchFolder scratch_;
};

TEST_F(WorkloadPrograms, AgreeWithTheBuiltInRegister) { expect_the_built_in_verdicts(300); }
TEST_F(WorkloadPrograms, AgreeOnTenThousandHistories) { expect_the_built_in_verdicts(10'000); }

TEST_F(WorkloadPrograms, StaleReadsThatAModelLeavesOutAreUnchecked) {
  const auto program =
      piped_program({"python3", source_dir() + "/targets/adapters/examples/workloads/register.py"});
  const auto unchecked = [&](const char* reads) {
    const History history = random_register_history(Rng(1), reads);
    const Verdict run{.children = {workload_checker().check(history, {.program = program.get()})}};
    return unchecked_in(run);
  };
  EXPECT_THAT(unchecked("linearizable"), testing::IsEmpty());
  EXPECT_THAT(unchecked("stale"),
              testing::ElementsAre(testing::Field(&Unchecked::kind, FactKind::kAnswer)));
}

TEST_F(WorkloadPrograms, AnObserverSettlesWhichOfSeveralOutcomesHappened) {
  const char* may_drop_puts =
      "observers = ['get']\n def step(self, s, f, v):\n  yield s, (s if f == 'get' else None)\n  "
      "if f == 'put': yield v, None";
  EXPECT_EQ(check(may_drop_puts, {1, 1}).code, 0);
  EXPECT_EQ(check(may_drop_puts, {2, 2}).code, 0);
  EXPECT_EQ(check(may_drop_puts, {1, 2}).code, 1);
}

TEST_F(WorkloadPrograms, EachOutcomeHasItsExitCodeAndSentence) {
  const std::tuple<const char*, int, const char*> rows[] = {
      {"def step(self, s, f, v): return s or v, s if f == 'get' else None", 1,
       "model's get returns 1"},
      {"def check(self, h): raise Violation('too large', h[2])", 1, "Too large"},
      {"def check(self, h):\n  if h[2].result != h[1].value: raise Violation('x')", 0,
       "check holds"},
      {"def step(self, s, f, v): return s, ANY if f == 'get' else None", 4, "altered results"},
      {"def check(self, h): pass", 4, "altered results"},
      {"def check(self, h): return False", 255, "raise Violation"},
      {"def step(self, s, f, v): return 1 / 0", 255, "line 4, in step"},
      {"def step(self, s, f, v): return s, random.random()", 255, "not deterministic"},
      {"observers = ['put']\n def step(self, s, f, v): return v, None", 255, "to keep the state"},
      {"pass", 255, "neither a step nor a check"}};
  for (const auto& [members, code, sentence] : rows) {
    const Ended ended = check(members);
    EXPECT_EQ(ended.code, code) << members;
    EXPECT_THAT(ended.out + ended.err, testing::HasSubstr(sentence));
  }
}

TEST_F(WorkloadPrograms, EachRunOfAFolderHasItsOwnProgram) {
  ASSERT_EQ(
      check("def step(self, s, f, v): return (s, s) if f == 'get' else (v * v // v, None)", {2})
          .code,
      0);
  for (int value = 0; value < 8; ++value) {
    const std::string folder = fmt::format("{}/store/{}", scratch_.path(), value);
    std::filesystem::create_directories(folder);
    std::ofstream(folder + "/history.edn") << fmt::format(R"(
{{:process 0 :type :invoke :f :put :value {0}}}
{{:process 0 :type :ok :f :put :value nil}}
{{:process 0 :type :invoke :f :get :value nil}}
{{:process 0 :type :ok :f :get :value {0}}}
)",
                                                          value);
  }
  Launch launch = assay({"check", "store", "--model", "./model.py", "--jobs", "4"});
  launch.folder = scratch_.path();
  launch.before_exec = [] { ::setsid(); };
  EXPECT_THAT(run(launch).out, testing::HasSubstr("8 runs: 7 valid, 1 failed"));
}

TEST_F(WorkloadPrograms, OneThatHangsFails) {
  const auto answer =
      piped_program({"sleep", "600"}, {.timeout = assay::milliseconds(50)})->ask("describe");
  ASSERT_FALSE(answer.ok());
  EXPECT_THAT(answer.error().message, testing::HasSubstr("no answer within"));
}

}  // namespace
}  // namespace assay::e2e
