// `assay check` on files that other people and tools write.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/stat.h>

#include <filesystem>
#include <fstream>
#include <regex>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/testing/testing_manifest.h"
#include "checkers/testing/testing_paths.h"
#include "harness/e2e/program.h"

namespace assay::e2e {
namespace {

using testing::HasSubstr;
using testing::Not;

struct InputCase {
  std::string file;  // in testdata/inputs
  int exit_code;
  std::string says;
  std::vector<std::string> options;
};

std::string input_path(const std::string& file) {
  return source_dir() + "/harness/e2e/testdata/inputs/" + file;
}

Ended check_with(const std::string& path, std::vector<std::string> options = {}) {
  options.insert(options.begin(), {"check", path});
  return run(assay(std::move(options)));
}

void expect_safe_for_logs(const Ended& ended) {
  const std::string text = "\n" + ended.out + "\n" + ended.err;
  EXPECT_FALSE(std::regex_search(text, std::regex("\n *::|##\\[|[\x01-\x09\x0b-\x1f\x7f]")))
      << text;
  EXPECT_THAT(text, Not(HasSubstr("\xc2\x9b")));
}

TEST(ForeignInput, EachKindOfFileGetsItsResult) {
  const InputCase cases[] = {
      {"edn-unclosed-midfile.edn", 254, ":7:1: expected ']'"},
      {"txt-damaged-line.txt", 1, "Stale read"},
      {"empty-value-column.csv", 254, "only empty or null"},
      {"record-result-built-in.csv", 1, "41"},
      {"value-field-missing.jsonl", 254, R"(--map "value=val")"},
      {"unsorted-false-valid.jsonl", 2, "--order time"},
      {"unsorted-false-valid.jsonl", 1, "Stale read", {"--order", "time"}},
      {"unsorted-false-valid.jsonl", 0, "time decreases", {"--order", "lines"}},
      {"unsorted-false-invalid.jsonl", 2, "--order time"},
      {"unsorted-false-invalid.jsonl", 0, "VALID", {"--order", "time"}},
      {"jepsen-failed-cas.edn", 0, "a failed CAS is ignored"},
      {"jepsen-failed-cas.edn", 1, "with --failed-cas ignore", {"--failed-cas", "observe"}},
      {"jepsen-nil-read.edn", 1, "with --null-read unknown"},
      {"initial-zero.edn", 1, "with --initial 0", {"-q"}},
      {"json-independent.jsonl", 0, "2 keys"},
      {"edn-kv-nil.edn", 0, "the initial value is null"},
      {"edn-kv-number.edn", 0, "the model is kv"},
      {"field-misnamed.jsonl", 0, "2 keys"},
      {"key-type-merged.jsonl", 254, R"(the number 1 and the string "1")"},
      {"cas-null-reads-vacuous.jsonl", 0, "All 4 operations"},
      {"txt-error-words.txt", 0, "3 ok, 0 fail, 1 info"},
      {"txt-bom.txt", 0, "All 3 operations"},
      {"json-array.json", 0, "All 3 operations"},
      {"utf16.jsonl", 0, "All 3 operations"},
      {"process-text.jsonl", 0, "All 3 operations"},
      {"word-spelling.jsonl", 0, "All 3 operations"},
      {"time-forms.jsonl", 0, "in 5 s"},
      {"side-field-number.jsonl", 0, "All 3 operations"},
      {"comment-line.jsonl", 0, "All 3 operations"},
      {"interval-records.jsonl", 0, "All 2 operations"},
      {"no-model-message.edn", 0, "the model is list-append"},
      {"op-synonyms.jsonl", 0, "cas-register"},
      {"log-without-operations.log", 254, "at least one jepsen.util operation"},
      {"other-archive.zip", 254, "found zip data"},
      {"flag-units.jsonl", 0, "VALID", {"--budget", "1h30m", "--memory", "2GB"}},
      {"flag-units.jsonl", 0, "VALID", {"--budget", "30", "--memory", "1.5g"}},
      {"raw-text-in-refusal.jsonl", 254, "no model fits"},
      {"raw-text-in-refusal.jsonl", 254, "peek", {"--model", "kv"}},
      {"wrapped-command.jsonl", 1, "::error::made-up"},
      {"large.jsonl.zst", 2, "memory limit", {"--memory", "30M"}},
      {"large.jsonl.zst", 2, "memory limit", {"--memory", "5M"}},
      {"large.jsonl.zst", 2, "time budget", {"--budget", "1ms"}},
      {"counter-eventual.edn", 0, "the model is pn-counter"},
      {"counter-eventual.edn", 1, "lower bound", {"--model", "counter"}},
      {"counter-final-sum.edn", 1, "no choice of the unknown adds"},
      {"all-writes-failed.edn", 4, "o write succeeded"},
      {"only-empty-reads.edn", 4, "VACUOUS"},
      {"txn-level-hint.edn",
       1,
       "--consistency-models strong-read-committed,strong-session-ser",
       {"-q"}},
      {"txn-level-hint.edn",
       0,
       "VALID",
       {"-c", "strong-read-committed,strong-session-serializable"}},
      {"log-test-map.log", 0, "All 2 operations"},
      {"broadcast.edn", 0, "the model is broadcast"},
      {"broadcast.edn", 0, "the model is broadcast", {"--model", "set-full"}},
      {"broadcast.edn", 1, "INVALID", {"--model", "linearizable-set", "--rename", "broadcast=add"}},
      {"unique-ids.edn", 1, R"(the ID "a-1")"},
      {"txn-no-process.edn", 1, "G2-item", {"--model", "list-append", "-c", "serializable"}},
      {"txn-completions-only.edn", 1, "G1a", {"--consistency-models", "read-committed"}},
      {"txn-completions-only.edn", 254, "depends on real time", {"--model", "multi-register"}},
      {"txn-f-absent.edn", 0, "3 transactions", {"--model", "list-append"}},
      {"index-repeats.edn", 0, "2 transactions", {"--model", "rw-register", "--order", "lines"}},
      {"index-repeats.edn", 254, "--order lines"},
      {"cas-flat-triple.edn", 0, "All 4 operations"},
      {"porcupine-nested.jsonl", 1, "INVALID"},
      {"elle-weak-models.edn", 1, "fractured-read", {"--consistency-models", "read-atomic"}},
      {"elle-weak-models.edn", 1, "G-single", {"-c", "read-committed", "-a", "G-single"}},
      {"elle-cli-flags.edn",
       0,
       "VALID",
       {"-m", "list-append", "-c", "serializable", "-f", "edn", "-d", "plots"}},
      {"faults-no-effect.edn", 0, "partition 1 (effect not recorded)", {"-v"}},
      {"number-vs-text.edn", 1, "only in type", {"-q"}},
      {"sessions-json.json", 254, "dbcop", {"--consistency-models", "serializable"}},
      {"unknown-text-form.txt", 254, "found an unknown format"},
      {"csv-empty-rows.csv", 0, "All 2 operations"},
      {"csv-cell-newline.csv", 0, "All 3 operations"},
      {"leading-line.csv", 0, "All 2 operations"},
      {"csv-spreadsheet-forms.csv", 0, "All 2 operations"},
      {"cr-line-ends.csv", 0, "All 3 operations"},
      {"whole-number-forms.csv", 0, "All 2 operations"},
      {"queue-both-checkers", 1, "never delivered"},
      {"folder-level-guessed", 2, "does not record the consistency model", {"-q"}},
      {"folder-level-guessed", 1, "G2-item", {"-c", "serializable"}},
      {"folder-level-singular", 0, "serializable, from jepsen.log"},
      {"folder-own-workload", 2, "passed the test's own checker", {"-q"}},
      {"folder-own-workload", 1, "INVALID", {"--model", "register"}},
      {"queue-duplicate-folder", 2, "invalid with --model queue", {"-q"}},
      {"queue-duplicate-folder", 0, "does not agree", {"--model", "total-queue"}},
      {"set-stale-forbidden", 2, "invalid with --model linearizable-set", {"-q"}},
      {"node-crashed", 2, "Node n0 crashed with exit status 2"},
      {"lock-stricter-model", 2, "example.lock.FencedMutex"},
      {"lock-looser-model", 2, "example.lock.ReentrantMutex"},
      {"lock-looser-model", 1, "INVALID", {"--model", "mutex"}},
      {"lock-guessed-held", 1, "p2 acquired"},
      {"cas-precondition-failed.edn", 1, "INVALID", {"--failed-cas", "observe"}},
      {"absent-key-copied-folder", 1, "INVALID"},
      {"absent-key-only.edn", 1, "INVALID"},
      {"log-rewind-skips.edn", 1, "skipped it"},
      {"info-drain-values.edn", 1, "no client had enqueued"},
      {"broadcast-interrupted", 2, "was stopped"},
      {"broadcast-interrupted/jepsen.log", 2, "was stopped"},
      {"independent-without-read.edn", 0, "2 messages"},
      {"crashed-in-setup", 2, "did not answer its init message", {"-q"}},
      {"crashed-in-setup/jepsen.log", 2, "did not answer its init message", {"-q"}},
      {"log-exception-text", 1, "was stopped"},
      {"log-several-steps.edn", 1, "its append failed"},
      {"client-info-pair.edn", 0, "start-capture"},
      {"decimal-comma.csv", 0, "All 2 operations"},
      {"grouped-thousands.csv", 254, ":3:12: expected an unambiguous number"},
      {"both-marks.csv", 254, "expected an unambiguous number"},
      {"log-number-vs-text.edn", 1, "only in type", {"-q"}},
      {"vacuous-wrong-advice.edn", 4, "2 acknowledged records were returned by no poll"},
      {"return-words.csv", 254, R"(found "recv" and "refused")", {"--map", "invoke=ev:send,id=id"}},
      {"return-words.csv",
       1,
       "INVALID",
       {"--map", "invoke=ev:send,id=id,ok=ev:recv,fail=ev:refused"}},
      {"outcome-in-value.csv", 254, "fail=tx_end:WORD"},
      {"outcome-in-value.csv", 1, "G1a", {"--map", "ok=tx_end:commit,fail=tx_end:rollback"}},
      {"outcome-in-state.csv", 254, "fail=sqlstate:WORD"},
      {"cas-failure-word.csv",
       254,
       R"("error=why" or --failed-cas observe)",
       {"--map", "fail=why:not leader"}},
      {"cas-failure-word.csv", 0, "VALID", {"--map", "fail=why:not leader,error=why"}},
      {"cas-failure-word.csv",
       1,
       "CAS failure",
       {"--map", "fail=why:not leader", "--failed-cas", "observe"}},
      {"absence-as-failure.csv", 254, "absent=status:WORD"},
      {"absence-as-failure.csv",
       254,
       R"(or --map "fail@get=status:404")",
       {"--map", "ok=status:200,fail=status:404"}},
      {"absence-as-failure.csv",
       1,
       "INVALID",
       {"--map", "ok=status:200,fail=status:404,absent=status:404"}},
      {"absence-as-failure.csv",
       0,
       "1 fail",
       {"--map", "ok=status:200,fail=status:404,fail@get=status:404"}},
      {"absence-in-messages.csv", 254, R"("absent=error:* not found")", {"--map", "fail=error"}},
      {"absence-in-messages.csv", 1, "on k11", {"--map", "fail=error,absent=error:*found*"}},
      {"absence-in-messages.csv", 0, "13 fail", {"--map", "fail@get=error:*found*"}},
      {"absence-in-two-words.csv", 254, "absent=error:missing", {"--map", "fail=error"}},
      {"absence-beside-flag.csv", 254, "absent=http:404", {"--map", "info=ok:false"}},
      {"absence-beside-flag.csv", 1, "INVALID", {"--map", "info=ok:false,absent=http:404"}},
      {"absence-beside-flag.csv", 0, "2 info", {"--map", "info=ok:false,info@get=http:404"}},
      {"absence-beside-flag.csv",
       0,
       "2 info",
       {"--map", "info=ok:false,ignore=http,absent=found:false"}},
      {"absence-beside-flag.csv", 254, "may hold the outcome", {"--map", "ignore=ok|found"}},
      {"absence-beside-flag.csv",
       1,
       "INVALID",
       {"--map", "ignore=ok,info=http:*,ok=http:2*,absent=http:404"}},
      {"absence-beside-status.csv", 254, "absent=error:memcache: cache miss"},
      {"absence-beside-status.csv", 1, "INVALID", {"--map", "absent=error:*miss,info@put=error:*"}},
      {"absence-lookalikes.csv", 0, "2 info", {"--map", "info=error"}},
      {"absence-in-object.jsonl", 254, "absent=error.statusCode:404", {"--map", "info=ok:false"}},
      {"absence-in-object.jsonl",
       1,
       "INVALID",
       {"--map", "info=ok:false,absent=error.statusCode:404"}},
      {"absence-beside-status.csv",
       1,
       "INVALID",
       {"--map", "absent=error:*miss,info=error:memcache: *"}},
      {"conditional-put.csv", 254, "old@put=if_match", {"--map", "old=if_match"}},
      {"conditional-put.csv", 1, "INVALID", {"--map", "old@put=if_match"}},
      {"conditional-put.csv", 0, "VALID", {"--map", "old@cas=if_match"}},
      {"timeout-beside-flag.csv", 0, "1 info", {"--map", "fail=ok:false,info=error:*timed out"}},
      {"timeout-beside-flag.csv",
       0,
       "1 info",
       {"--map", "fail=error:rpc error*,info=error:*timed*"}},
      {"cas-error-object.jsonl", 0, "1 fail", {"--map", "fail=error.code:8"}},
      {"cas-conflict-object.jsonl", 1, "INVALID", {"--map", "fail=error"}},
      {"absence-also-of-write.csv", 254, "absent=error:no such key", {"--map", "fail=error"}},
      {"absence-with-500.csv", 254, "absent=error:key not found", {"--map", "fail=error"}},
      {"update-of-no-rows.csv", 254, "fail@put=rows:0,ok=rows:1"},
      {"update-of-no-rows.csv", 1, "INVALID", {"--map", "ignore=rows"}},
      {"conditional-put.csv", 254, "old@put=if_match"},
      {"conditional-put.csv", 1, "INVALID", {"--map", "old@put=if_match"}},
      {"absence-in-code.csv", 254, "absent=rc:-101", {"--map", "ok=rc:0,fail=rc:-101"}},
      {"absence-in-code.csv", 254, R"(expected "absent")", {"--map", "ok=rc:0"}},
      {"update-of-no-rows.csv", 0, "1 fail", {"--map", "fail@put=rows:0,ok=rows:1"}},
      {"update-of-no-rows-is-read.csv", 254, "fail@put=rows:0,ok=rows:1"},
      {"update-of-no-rows-is-read.csv", 254, "fail@put=tag:update 0", {"--map", "ignore=rows"}},
      {"update-of-no-rows-is-read.csv", 1, "INVALID", {"--map", "fail@put=rows:0,ok=rows:1"}},
      {"update-of-no-rows-is-read.csv", 0, "VALID", {"--map", "ignore=rows|tag"}},
      {"timeout-beside-flag.csv", 254, R"(--map "info=error:)", {"--map", "fail=ok:false"}},
      {"timeout-beside-flag.csv", 254, R"(--map "fail@put=error:)", {"--map", "fail=error"}},
      {"timeout-as-failure.csv", 254, R"("info=error:timeout" or --map "fail@put=error:timeout")"},
      {"timeout-as-failure.csv", 0, "1 info", {"--map", "info=error:timeout"}},
      {"timeout-as-failure.csv", 1, "INVALID", {"--map", "fail@put=error:timeout"}},
      {"timeout-as-failure.csv",
       254,
       "info=error:timeout",
       {"--map", "fail=error:timeout|conflict"}},
      {"timeout-beside-status.csv", 254, "info=err:i/o timeout", {"--map", "fail=status:error"}},
      {"timeout-beside-status.csv", 0, "1 info", {"--map", "fail=status:error,info=err:*timeout"}},
      {"timeout-beside-status.csv",
       1,
       "INVALID",
       {"--map", "fail=status:error,fail@put=err:*timeout"}},
      {"insert-of-no-rows.csv", 254, "fail@write=tag:insert 0 0,ok="},
      {"insert-of-no-rows.csv", 1, "INVALID", {"--map", "fail@write=tag:* 0,ok=tag:* 1"}},
      {"insert-of-no-rows.csv",
       254,
       R"(its condition fits "set")",
       {"--map", "fail@insert=tag:* 0,ok=tag:*"}},
      {"lost-connection.csv",
       254,
       "info=errmsg:lost connection to server",
       {"--map", "ok=errno:0,fail=errno"}},
      {"timeout-beside-bug.csv", 1, "INVALID"},
      {"update-where-beside-error.csv",
       254,
       "fail@cas=rows:0",
       {"--map", "old@put=was,ok=errno:0,fail=errno:1205"}},
      {"update-where-beside-error.csv",
       254,
       "error=errno",
       {"--map", "old@put=was,ok=errno:0,fail=errno:1205,fail@put=rows:0"}},
      {"update-where-beside-error.csv",
       0,
       "2 fail",
       {"--map", "old@put=was,ok=errno:0,fail=errno:1205,fail@put=rows:0,error=errno"}},
      {"condition-fails-wrongly.csv", 1, "INVALID", {"--map", "fail=error"}},
      {"timeout-without-flag.csv", 0, "1 info", {"--map", "fail@put=applied:false"}},
      {"code-without-message.csv",
       254,
       "info=sqlstate:08006",
       {"--map", "ok=sqlstate:00000,fail=sqlstate"}},
      {"code-without-message.csv",
       1,
       "INVALID",
       {"--map", "ok=sqlstate:00000,fail=sqlstate:08006"}},
      {"set-without-reply-is-read.csv", 254, "fail@set=result:null"},
      {"set-without-reply-is-read.csv", 1, "INVALID", {"--map", "fail@set=result:null"}},
      {"set-without-reply-is-read.csv", 0, "VALID", {"--map", "ok@set=result:OK|null"}},
      {"flag-left-out-of-reply.jsonl",
       254,
       "fail@cas=resp.succeeded:null",
       {"--map", "ok=code:done"}},
      {"flag-left-out-of-reply.jsonl",
       254,
       "fail@cas=resp.succeeded:null",
       {"--map", "ok=code:done,fail=resp.succeeded:false"}},
      {"flag-left-out-of-reply.jsonl",
       0,
       "1 fail",
       {"--map", "ok=code:done,fail@cas=resp.succeeded:null"}},
      {"outcome-in-codes.csv", 254, R"(found only "rc")", {"--map", "ignore=grpc|note"}},
      {"outcome-in-codes.csv", 254, R"(found only "grpc")", {"--map", "ignore=rc|note"}},
      {"outcome-in-codes.csv", 254, R"(found only "note")", {"--map", "ignore=rc|grpc"}},
      {"end-beside-id.csv", 254, "return=commit_ms"},
      {"end-in-other-unit.csv", 254, "duration=elapsed_us"},
      {"steps-without-name.jsonl", 254, R"(fields without a role: "ops")"},
      {"steps-without-name.jsonl", 254, "step.f=FIELD", {"--map", "value=ops"}},
      {"invalid-in-both-readings.csv", 1, "key=rowkey"},
      {"bidi-in-output.jsonl", 1, R"(b\u202ec)"}};
  for (const InputCase& input : cases) {
    SCOPED_TRACE(fmt::format("{} {}", input.file, fmt::join(input.options, " ")));
    const Ended ended = check_with(input_path(input.file), input.options);
    EXPECT_EQ(ended.code, input.exit_code) << ended.out << ended.err;
    EXPECT_THAT(ended.out + ended.err, HasSubstr(input.says));
    expect_safe_for_logs(ended);
  }
}

TEST(ForeignInput, TheBudgetEndsAReadThatBlocksAndLeavesNoPartialPage) {
  const ScratchFolder scratch;
  const std::string pipe = scratch.path() + "/pipe";
  ASSERT_EQ(::mkfifo(pipe.c_str(), 0600), 0);
  const Ended ended = check_with(
      pipe, {"--budget", "50ms", "--json", "--html", "-o", scratch.path() + "/page.html"});
  EXPECT_EQ(ended.code, 2) << ended.err;
  EXPECT_EQ(ended.json()["verdict"], Value("unknown"));
  EXPECT_EQ(std::distance(std::filesystem::directory_iterator(scratch.path()), {}), 1);
}

TEST(ForeignInput, ASettingsFileThatIsEmptyOrNoJsonIsCalledSo) {
  const ScratchFolder scratch;
  const std::string file = scratch.path() + "/file.json";
  for (const auto& [text, says] :
       {std::pair("", "found an empty file"), {"# mine\nname: a\n", ":2:2: not JSON: "}}) {
    std::ofstream(file) << text;
    for (const char* option : {"--hosts", "--target", "--profile"}) {
      const Ended ended = run(assay({"certify", "--plan", option, file}));
      EXPECT_EQ(ended.code, 254) << option;
      EXPECT_THAT(ended.err, HasSubstr(says));
    }
  }
}

TEST(ForeignInput, NoFieldReachesALogAsAControlCharacterOrCommand) {
  const ScratchFolder scratch;
  const std::string path = scratch.path() + "/h.jsonl";
  for (const char* text : {"::error::x", R"(\u001b[2J\n::error::x\r\u009b\u007f ##[error]x)"}) {
    std::ofstream file(path);
    for (const char* step :
         {R"("write","value":"a)", R"("write","value":"b)", R"("read","value":"a)"})
      for (const char* type : {"invoke", "ok"})
        file << fmt::format(
                    R"({{"process":"{0}","key":"{0}","node":"{0}","type":"{1}","f":{2}{0}"}})",
                    text, type, step)
             << "\n";
    file.close();
    for (const char* voice : {"-v", "-q", "--json"}) {
      const Ended ended = check_with(path, {voice});
      EXPECT_EQ(ended.code, 1) << ended.err;
      expect_safe_for_logs(ended);
    }
    expect_safe_for_logs(run(assay({"convert", path, "-o", scratch.path() + "/out.edn"})));
  }
}

TEST(ForeignInput, NoOutputHasAControlOfTheWritingDirection) {
  const std::vector<std::string> forms[] = {{"-v"}, {"--json"}, {"--html", "-o", "-"}};
  for (const std::vector<std::string>& form : forms) {
    const Ended ended = check_with(input_path("bidi-in-output.jsonl"), form);
    EXPECT_THAT(ended.out, HasSubstr("u202e")) << form[0];
    EXPECT_THAT(ended.out + ended.err, Not(HasSubstr("\xe2\x80\xae"))) << form[0];
  }
}

class JepsenStore : public testing::Test {
 protected:
  std::string add_run(const std::string& name, const std::string& input, const std::string& results,
                      const std::string& test_map = "") {
    std::string folder = scratch_.path() + "/" + name;
    std::filesystem::create_directories(folder);
    std::ofstream(folder + "/history.edn")
        << (input.empty() ? "" : text_of_file(input_path(input)));
    std::ofstream(folder + "/results.edn") << results;
    std::ofstream(folder + "/jepsen.log") << "INFO jepsen.core: Running test:\n"
                                          << test_map << "\n";
    return folder;
  }
  ScratchFolder scratch_;
};

TEST_F(JepsenStore, ARunFolderSuppliesTheOptionsThatTheUserDoesNotGive) {
  const std::string folder =
      add_run("a/1", "txn-level-hint.edn", "{:valid? true}",
              "{:workload :txn-rw-register\n :consistency-models (:read-committed)}");
  const Ended ended = check_with(folder);
  EXPECT_EQ(ended.code, 0) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("--model rw-register, from the workload in jepsen.log"));
  EXPECT_THAT(ended.out, HasSubstr("--consistency-models read-committed, from jepsen.log"));
  EXPECT_THAT(ended.out, HasSubstr("In results.edn: valid, which agrees"));
  const Ended strict = check_with(folder, {"-c", "strict-serializable", "--json"});
  EXPECT_EQ(strict.code, 1);
  EXPECT_EQ(strict.json()["jepsen"]["agrees"], Value(false));
}

TEST_F(JepsenStore, AnInitialValueThatNoFileHasIsNotAssumed) {
  const std::string results = "{:valid? true :configs ()}";
  const std::string silent = add_run("a/1", "initial-zero.edn", results);
  EXPECT_EQ(check_with(silent).code, 2);
  EXPECT_EQ(check_with(silent, {"--initial", "null"}).code, 1);
  EXPECT_EQ(check_with(add_run("a/2", "initial-zero.edn", results, "{:model {:value 0}}")).code, 0);
}

TEST_F(JepsenStore, AWitnessDoesNotBlameTheReadOfAnUnknownInitialValue) {
  const std::string folder = add_run("a/1", "", "{:valid? true :configs ()}");
  std::ofstream(folder + "/history.edn") << R"(
{:process 0 :type :invoke :f :read :value nil} {:process 0 :type :ok :f :read :value 0}
{:process 0 :type :invoke :f :write :value 3} {:process 0 :type :ok :f :write :value 3}
{:process 1 :type :invoke :f :read :value nil} {:process 1 :type :ok :f :read :value 0})";
  const Ended ended = check_with(folder);
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  EXPECT_THAT(ended.out, HasSubstr("p1 read 0"));
  EXPECT_THAT(ended.out, HasSubstr("the initial value is 0"));
}

TEST_F(JepsenStore, AKeyThatDoesNotExistAfterItsWriteIsAViolation) {
  const std::string write = R"(
{:process 0 :type :invoke :f :write :value [0 3]} {:process 0 :type :ok :f :write :value [0 3]}
{:process 0 :type :invoke :f :read :value [0 nil]} {:process 0 :type :ok :f :read :value [0 3]})";
  const auto read = [](const std::string& error) {
    return "\n{:process 1 :type :invoke :f :read :value [0 nil]}"
           "\n{:process 1 :type :fail :f :read :value [0 nil] :error [:" +
           error + " \"text\"]}";
  };
  const std::string folder = add_run("lin-kv/1", "", "{:valid? true}", "{:workload :lin-kv}");
  const auto code_of = [&](const std::string& history, const std::vector<std::string>& flags) {
    std::ofstream(folder + "/history.edn") << history << "\n";
    return check_with(folder, flags).code;
  };
  EXPECT_EQ(code_of(read("key-does-not-exist") + write, {}), 0);
  EXPECT_EQ(code_of(write + read("temporarily-unavailable"), {}), 0);
  EXPECT_EQ(code_of(write + read("key-does-not-exist"), {}), 1);
  EXPECT_EQ(code_of(write + read("key-does-not-exist"), {"--null-read", "unknown"}), 0);
}

TEST_F(JepsenStore, ARunWithoutResultsIsBlamedOnlyForWhatItProves) {
  const auto call = [](const char* f, const char* argument, const char* type, const char* result) {
    return fmt::format("INFO jepsen.util: 0 :invoke :{0} {1}\nINFO jepsen.util: 0 :{2} :{0} {3}\n",
                       f, argument, type, result);
  };
  const std::string end = "INFO jepsen.core: Run complete\n",
                    crash = end + "WARN jepsen.core: Test crashed!\n";
  const std::string missing = call("add", "1", "ok", "1") + call("read", "nil", "ok", "[]");
  const std::string taken = call("dequeue", "nil", "ok", "1");
  const std::string fault =
      "INFO jepsen.util: :nemesis :invoke :read nil\nWARN jepsen.core: Process :nemesis crashed\n";
  const std::pair<std::string, int> logs[] = {
      {missing + crash, 1},
      {missing + call("read", "nil", "fail", "nil") + crash, 2},
      {call("read", "nil", "ok", "0"), 2},
      {fault + fault + missing + end, 1},
      {call("read", "nil", "ok", "nil") +
           "INFO jepsen.util: 0 :invoke :read nil\nINFO jepsen.util: 0 :ok :read ni",
       2},
      {"{:model #knossos.model.UnorderedQueue{:pending #{}}}\n" + call("enqueue", "1", "ok", "1") +
           taken + taken + end,
       1}};
  for (const auto& [log, code] : logs) {
    std::ofstream(scratch_.path() + "/jepsen.log") << "INFO jepsen.core: Running test:\n" << log;
    const Ended ended = check_with(scratch_.path());
    EXPECT_EQ(ended.code, code) << log << ended.out << ended.err;
  }
}

TEST_F(JepsenStore, AFolderWithoutRunsIsToldWhichFilesWereLookedFor) {
  const Ended ended = check_with(scratch_.path());
  EXPECT_EQ(ended.code, 254);
  EXPECT_THAT(ended.err, testing::ContainsRegex("history.jsonl.*history.edn"));
}

TEST_F(JepsenStore, AStoreGivesOneRowPerRunAndAViolationDecidesTheExitCode) {
  add_run("g-counter/1", "counter-eventual.edn", "{:valid? true}",
          "{:consistency-models [:strict-serializable]}");
  add_run("noop/1", "", "{:valid? true}");
  add_run("other/1", "unknown-text-form.txt", "");
  std::filesystem::create_directory_symlink("g-counter/1", scratch_.path() + "/latest");
  EXPECT_EQ(check_with(scratch_.path() + "/latest").code, 0);
  EXPECT_EQ(check_with(scratch_.path()).code, 254);
  add_run("unique-ids/1", "unique-ids.edn", "{:workload {:valid? false} :valid? false}");
  const Ended ended = check_with(scratch_.path());
  EXPECT_EQ(ended.code, 1) << ended.out << ended.err;
  for (const char* row : {"g-counter/1 +valid +valid +yes", "noop/1 +vacuous +valid +no",
                          "other/1 +bad-input +- +- +history.edn:1:1",
                          "unique-ids/1 +invalid +invalid +yes", "4 runs: .* 2 of 3"})
    EXPECT_THAT(ended.out, testing::ContainsRegex(row));
  EXPECT_EQ(check_with(scratch_.path(), {"--json"}).json()["runs"].as_array().size(), 4U);
  EXPECT_EQ(check_with(scratch_.path(), {"--expect", "valid"}).code, 254);
}

TEST(ForeignInput, ConvertingKeepsThatRealTimeIsNotRecorded) {
  const ScratchFolder scratch;
  const std::string converted = scratch.path() + "/h.jsonl";
  const std::string original = scratch.path() + "/h.edn";
  std::ofstream(original) << "{:type :ok :value [[:w 1 1]]}\n{:type :ok :value [[:r 1 nil]]}\n";
  ASSERT_EQ(run(assay({"convert", original, "-o", converted})).code, 0);
  EXPECT_EQ(check_with(converted).code, 0);
  EXPECT_EQ(check_with(converted, {"-c", "strict-serializable"}).code, 2);
}

TEST(ForeignInput, ConvertingDoesNotSettleADoubt) {
  const std::string file = input_path("invalid-in-both-readings.csv");
  const Ended refused = run(assay({"convert", file, "--to", "edn", "-o", "-"}));
  EXPECT_EQ(refused.code, 254);
  EXPECT_THAT(refused.err, HasSubstr("key=rowkey"));
  EXPECT_EQ(run(assay({"convert", file, "--to", "edn", "-o", "-", "--map", "key=rowkey"})).code, 0);
  EXPECT_EQ(run(assay({"convert", file, "--to", "jsonl", "-o", "-"})).code, 0);
  const auto convert_messages = [](const char* mapping) {
    const std::string messages = input_path("absence-in-messages.csv");
    return run(assay({"convert", messages, "--to", "jsonl", "-o", "-", "--map", mapping})).code;
  };
  EXPECT_EQ(convert_messages("fail=error"), 254);
  EXPECT_EQ(convert_messages("fail@get=error"), 0);
  const Ended unexplained = run(assay({"convert", input_path("cas-failure-word.csv"), "--to",
                                       "jsonl", "-o", "-", "--map", "fail=why:not leader"}));
  EXPECT_EQ(unexplained.code, 254);
  EXPECT_THAT(unexplained.err, HasSubstr("error=why"));
}

TEST(ForeignInput, ConvertingKeepsJepsensConventions) {
  const ScratchFolder scratch;
  const std::string converted = scratch.path() + "/h.jsonl";
  ASSERT_EQ(run(assay({"convert", input_path("jepsen-failed-cas.edn"), "-o", converted})).code, 0);
  EXPECT_EQ(check_with(converted).code, 0);
}

TEST(ForeignInput, JsonSeparatesDecidingFromChecking) {
  const Value json = check_with(input_path("initial-zero.edn"), {"--json"}).json();
  EXPECT_EQ(json["valid_with"], Value("--initial 0"));
  ASSERT_TRUE(json["decide_ms"].is_double());
  EXPECT_LE(json["decide_ms"].as_double(), json["check_ms"].as_double());
}

TEST(ForeignInput, ElleCliFilesGetTheirVerdictsUnconverted) {
  const std::string folder = histories_folder() + "elle-cli/";
  std::ifstream manifest(folder + "MANIFEST.tsv");
  std::string line;
  if (!std::getline(manifest, line)) GTEST_SKIP() << "no corpus under " << folder;
  size_t checked = 0;
  while (std::getline(manifest, line)) {
    const std::vector<std::string> row = cells_of(line);
    // Jepsen calls the counter files valid, which have no read, and Elle a read of garbage.
    const int expected = row[1] == "counter"                            ? 4
                         : row[3] == "valid" && row[1] != "rw-register" ? 0
                                                                        : 1;
    std::vector<std::string> options{"--model", row[1]};
    if (const size_t space = row[2].find(' '); space != std::string::npos)
      options.insert(options.end(), {row[2].substr(0, space), row[2].substr(space + 1)});
    EXPECT_EQ(check_with(folder + row[0], options).code, expected) << line;
    EXPECT_EQ(check_with(folder + row[0]).code, expected) << line;
    ++checked;
  }
  EXPECT_GE(checked, 28U);
}

TEST(ForeignInput, EllesOwnHistoriesGetItsVerdictForEachModel) {
  std::ifstream manifest(histories_folder() + "MANIFEST.tsv");
  if (!manifest) GTEST_SKIP() << "no corpus under " << histories_folder();
  const std::pair<const char*, int> different[] = {
      // Valid without Elle's assumption of sequential keys.
      {"rw_register_test.clj_checker-test-04", 0},
      {"rw_register_test.clj_checker-test-26", 0},
      // They read a value that nobody wrote.
      {"rw_register_test.clj_checker-test-20", 1},
      {"rw_register_test.clj_checker-test-24", 1},
      {"rw_register_test.clj_checker-test-25", 1}};
  size_t checked = 0;
  for (std::string line; std::getline(manifest, line);) {
    const std::vector<std::string> row = cells_of(line);
    if (row[1] != "elle") continue;
    std::istringstream models(row[10]);
    for (std::string model, word;
         std::getline(models, model, '=') && std::getline(models, word, ';');) {
      if (word != "valid" && word != "invalid") continue;
      int expected = word == "valid" ? 0 : 1;
      for (const auto& [name, code] : different)
        if (row[0].find(name) != std::string::npos) expected = code;
      const Ended ended = check_with(histories_folder() + row[0],
                                     {"--model", row[2], "--consistency-models", model});
      EXPECT_EQ(ended.code, expected) << row[0] << " " << model;
      ++checked;
    }
  }
  EXPECT_GE(checked, 130U);
}

}  // namespace
}  // namespace assay::e2e
