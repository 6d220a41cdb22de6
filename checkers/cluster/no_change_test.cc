#include "checkers/cluster/no_change.h"

#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/checker.h"
#include "checkers/testing/test_history.h"

namespace assay::no_change_test {
namespace {

struct ModelCase {
  const char* model;
  const char* change;
  const char* ask;
  const char* unchanged;  // the answer to `ask`
  const char* changed;
  Word failed_but_seen = Word::kInvalid;  // Jepsen's set checkers accept any attempted element
};

constexpr ModelCase kCases[] = {
    {"register", "write k 1", "read k", "read k null", "read k 1"},
    {"cas-register", "cas k [null,1]", "read k", "read k null", "read k 1"},
    {"kv", R"(append k "a")", "get k", "get k null", R"(get k "a")"},
    {"linearizable-set", "add k 1", "read k", "read k []", "read k [1]"},
    {"set-full", "add k 1", "read k", "read k []", "read k [1]", Word::kVacuous},
    {"set-final", "add k 1", "read k", "read k []", "read k [1]", Word::kVacuous},
    {"counter", "add k 1", "read k", "read k 0", "read k 1"},
    {"multi-register", R"(txn [["w","x",1]])", R"(txn [["r","x",null]])", R"(txn [["r","x",null]])",
     R"(txn [["r","x",1]])"},
    {"rw-register", R"(register-txn [["w",1,1]])", R"(register-txn [["r",1,null]])",
     R"(register-txn [["r",1,null]])", R"(register-txn [["r",1,1]])"},
    {"list-append", R"(list-txn [["append",1,1]])", R"(list-txn [["r",1,null]])",
     R"(list-txn [["r",1,[]]])", R"(list-txn [["r",1,[1]]])"}};

Word checked(const std::string& script, const std::string& header) {
  const auto verdict = check_history(history_of(script, header), {}, Budget{});
  EXPECT_TRUE(verdict.ok()) << verdict.error().message;
  return verdict ? verdict->word() : Word::kUnknown;
}

Word checked(const ModelCase& test, const char* outcome, const char* answer) {
  return checked(fmt::format("1 invoke {2}\n1 ok {3}\n0 invoke {0}\n0 {1} {0} error=refused\n"
                             "1 invoke {2}\n1 ok {4}",
                             test.change, outcome, test.ask, test.unchanged, answer),
                 fmt::format(R"({{"model":"{}"}})", test.model));
}

TEST(NoChange, IsVacuousInEveryModelAndHidesNoViolation) {
  for (const ModelCase& test : kCases) {
    SCOPED_TRACE(test.model);
    EXPECT_EQ(checked(test, "fail", test.unchanged), Word::kVacuous);
    EXPECT_EQ(checked(test, "info", test.unchanged), Word::kVacuous);
    EXPECT_EQ(checked(test, "fail", test.changed), test.failed_but_seen);
    EXPECT_EQ(checked(test, "info", test.changed), Word::kValid);
    EXPECT_EQ(checked(test, "ok", test.changed), Word::kValid);
  }
}

TEST(NoChange, ABankWhoseBalancesNeverMovedIsVacuous) {
  const ModelCase bank{"bank", R"(transfer {"from":"a","to":"b","amount":1})", "read",
                       R"(read {"a":5,"b":5})", R"(read {"a":4,"b":6})"};
  EXPECT_EQ(checked(bank, "fail", bank.unchanged), Word::kVacuous);
  EXPECT_EQ(checked(bank, "info", bank.unchanged), Word::kVacuous);
  EXPECT_EQ(checked(bank, "info", bank.changed), Word::kValid);
  EXPECT_EQ(checked(bank, "fail", R"(read {"a":4,"b":5})"), Word::kInvalid);
}

TEST(NoChange, ALockThatNobodyGotIsVacuous) {
  EXPECT_EQ(checked("0 invoke acquire\n0 fail acquire", R"({"model":"mutex"})"), Word::kVacuous);
}

TEST(NoChange, DeletingCountsOnlyIfThereWasSomethingToDelete) {
  const std::string script =
      "0 invoke write k 1\n0 fail write k 1\n0 invoke delete k\n0 ok delete k\n"
      "0 invoke read k\n0 ok read k null";
  EXPECT_EQ(checked(script, R"({"model":"register"})"), Word::kVacuous);
  EXPECT_EQ(checked(script, R"({"model":"register","initial":7})"), Word::kValid);
}

}  // namespace
}  // namespace assay::no_change_test
