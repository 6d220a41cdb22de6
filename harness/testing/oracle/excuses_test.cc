// An excuse is no wider than its reason. Each claim, outside cause and tolerated exit is laid over
// the history of a correct store, and every kind of error is planted inside its window. Only the
// errors that it lists may pass, and they must.
#include <gtest/gtest.h>

#include <algorithm>
#include <functional>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/claims/claim_info.h"
#include "checkers/history/rules.h"
#include "checkers/testing/test_history.h"
#include "harness/testing/testing_property.h"
#include "results/assessment/assess.h"

namespace assay::excuses_test {
namespace {

// In ms. The load ends before the final reads, and faults last for the window.
constexpr int64_t kWindowBegin = 8'000, kWindowEnd = 24'000, kLoadEnd = 28'000;
constexpr int64_t kFinalReads = 60'000, kLastRetry = 90'000, kEnd = 95'000;
constexpr const char* kNodes[] = {"n1", "n2", "n3"};  // the first leads

enum class Load : uint8_t { kRegister, kBank, kSet, kCounter, kLists, kTtl };
constexpr const char* kLoadNames[] = {"register", "bank", "set", "counter", "list-append", "ttl"};

enum class Forgery : uint8_t { kNone, kUnwritten, kTorn, kReportedAsFailed };

struct Call {
  int64_t at = 0;
  std::string node;
  bool writes = false;
  std::string key = "k";
  int64_t took = 5;
  std::string error;  // its class
  int64_t age = 0;    // of a read's answer
  Forgery forgery = Forgery::kNone;

  bool is_final() const { return at >= kFinalReads; }
  bool is_in_outage() const { return at >= 10'000 && at < 20'000; }
  void fail(const char* error_class) {
    error = error_class;
    took = error == "timeout" ? 1000 : 5;
  }
};

using Writes = std::vector<int64_t>;  // each is known by its time

struct Scene {
  Scene(Load load, Rng rng) : load(load), at(rng.between(12'000, 16'000)), logged_at(at) {
    for (int64_t i = 0; load != Load::kTtl && i * 160 < kLoadEnd; ++i)
      calls.push_back({500 + i * 160 + rng.between(0, 50), kNodes[i % 3], i % 2 == 0});
    std::vector<std::string> keys{"k"};
    if (load == Load::kRegister) keys = {"a", "b", "k"};
    for (int64_t i = 0; const std::string& key : keys) {
      if (load != Load::kTtl) calls.push_back({100 + 20 * ++i, "n1", true, key});
      for (const char* node : kNodes) calls.push_back({kFinalReads + 20 * ++i, node, false, key});
    }
    if (load == Load::kTtl)
      calls.insert(calls.end(), {{10'000, "n1", true}, {10'300, "n1"}, {33'000, "n1"}});
    for (const std::string_view node : kNodes) {
      observe(50, "status", node,
              fmt::format(R"("role":"{}","term":1)", node == "n1" ? "leader" : "follower"));
      observe(kEnd + 100, "exit", node, R"("code":0,"expected":true)");
    }
    lines.emplace(kEnd, R"(observer info phase {"phase":"end"})");
  }

  void observe(int64_t time, const char* what, std::string_view node, const std::string& members) {
    lines.emplace(time, fmt::format(R"(observer info {} {{"node":"{}",{}}})", what, node, members));
  }
  void fault(const char* kind, const std::string& effect = "", int64_t begin = kWindowBegin,
             int64_t end = kWindowEnd, const std::string& heal = "") {
    lines.emplace(begin, fmt::format("nemesis info start-{} null", kind));
    lines.emplace(
        begin + 1,
        fmt::format(R"(nemesis info start-{} {{"victims":["{}"],"installed":true,"bit":true{}}})",
                    kind, victim, effect));
    lines.emplace(end, fmt::format("nemesis info stop-{} null", kind));
    lines.emplace(end + 1, fmt::format(R"(nemesis info stop-{} {{"healed":true{}}})", kind, heal));
  }
  void log(const char* finding, const char* line = "it broke", int64_t delay = 0) {
    observe(logged_at + delay, "log", victim,
            fmt::format(R"("finding":"{}","line":"{}")", finding, line));
  }
  Call& next_call(bool writes) {
    return *std::ranges::find_if(
        calls, [&](const Call& call) { return call.writes == writes && call.at >= at; });
  }

  const Load load;
  const int64_t at;  // of the error
  int64_t logged_at;
  std::string victim = "n3";
  std::vector<Call> calls;
  std::multimap<int64_t, std::string> lines;
  std::map<std::string, std::string> claims{{"isolation", R"("strict-serializable")"}};
  std::string timing, header;  // further members
  int64_t life = 2000;         // for how long the store keeps a key that was put for 2 s
  std::function<void(RunEvidence&)> in_suite = [](RunEvidence&) {};
};

// --- The history of a scene

std::string change_in(Load load, const Call& call) {
  switch (load) {
    case Load::kRegister:
      return fmt::format("write {} {}", call.key, call.at);
    case Load::kBank:
      return R"(transfer k {"from":"a","to":"b","amount":1})";
    case Load::kSet:
      return fmt::format("add k {}", call.at);
    case Load::kCounter:
      return "add k 1";
    case Load::kLists:
      return fmt::format(R"(list-txn [["append","k",{}]])", call.at);
    case Load::kTtl:
      return fmt::format("put-ttl k [{},2000]", call.at);
  }
  return "";
}

std::string answer_to(const Scene& scene, const Call& read) {
  Writes seen;
  for (const Call& call : scene.calls)
    if (call.writes && call.key == read.key && call.error.empty() && call.at < read.at - read.age)
      seen.push_back(call.at);
  std::ranges::sort(seen);
  const bool is_torn = read.forgery == Forgery::kTorn;
  const int64_t count = read.forgery == Forgery::kUnwritten ? 777'777 : std::ssize(seen);
  if (read.forgery == Forgery::kUnwritten) seen.push_back(count);
  if (is_torn) seen.push_back(seen.back());
  switch (scene.load) {
    case Load::kRegister:
      return fmt::format("read {} {}", read.key, seen.back());
    case Load::kBank:
      return fmt::format(R"(read k {{"a":{},"b":{}}})", -count, count - (is_torn ? 1 : 0));
    case Load::kSet:
      return fmt::format("read k [{}]", fmt::join(seen, ","));
    case Load::kCounter:
      return fmt::format("read k {}", count);
    case Load::kLists:
      return fmt::format(R"(list-txn [["r","k",[{}]]])", fmt::join(seen, ","));
    case Load::kTtl:
      return read.at < seen.back() + scene.life ? fmt::format("read k {}", seen.back())
                                                : "read k null";
  }
  return "";
}

std::string header_of(const Scene& scene) {
  const auto level = scene.claims.find("read");
  const bool lags = level != scene.claims.end() && level->second != R"("read-after-write")";
  const std::string own = R"(],"own_workload":{},"total":0,"negative_balances":true,"model":)";
  // As a plan chooses them.
  const std::string silence =
      scene.claims.contains("quorum-writes") ? "" : R"("minority-silence",)";
  const std::string checks[] = {
      silence + R"("linearizable","convergence"],"model":"register","null_read":"value",)"
                R"("extra_checkers":["durable","dirty-reads","fresh-reads","sequential"])",
      R"("bank")" + own + R"("bank")",
      R"("set-elements")" + own + R"("set-full")",
      R"("counter")" + own + (lags ? R"("pn-counter")" : R"("counter")"),
      R"("isolation"],"model":"list-append")",
      R"("ttl")" + own + R"("ttl")"};
  std::vector<std::string> claims;
  claims.reserve(scene.claims.size());
  for (const auto& [name, value] : scene.claims)
    claims.push_back(fmt::format(R"("{}":{})", name, value));
  const auto load = static_cast<size_t>(scene.load);
  return fmt::format(
      R"({{"spec":{{}},"rules":{},"workload":"{}","nodes":["n1","n2","n3"],"claims":{{{}}},)"
      R"("timing":{{"op_timeout":1000000000{}}}{},)"
      R"("checkers":["availability","readable","member-agreement","node-exits",{}}})",
      kRules, kLoadNames[load], fmt::join(claims, ","), scene.timing, scene.header, checks[load]);
}

History history_in(const Scene& scene) {
  std::multimap<int64_t, std::string> lines = scene.lines;
  for (int process = 0; const Call& call : scene.calls) {
    const std::string asked = call.writes                  ? change_in(scene.load, call)
                              : scene.load == Load::kLists ? R"(list-txn [["r","k",null]])"
                                                           : "read " + call.key;
    lines.emplace(call.at, fmt::format("{} invoke {} @{} {}", ++process, asked, call.node,
                                       call.is_final() ? "phase=final final?=true" : ""));
    const std::string error =
        call.forgery == Forgery::kReportedAsFailed ? "unavailable" : call.error;
    lines.emplace(
        call.at + call.took,
        error.empty()
            ? fmt::format("{} ok {} @{}", process, call.writes ? asked : answer_to(scene, call),
                          call.node)
            : fmt::format("{} {} {} @{} error={}", process,
                          error == "unavailable" ? "fail" : "info", asked, call.node, error));
  }
  std::string script;
  for (const auto& [time, line] : lines) script += fmt::format("{} time={}ms\n", line, time);
  return history_of(script, header_of(scene));
}

// --- The errors

using Change = std::function<void(Scene&)>;

struct Planted {
  std::string name;
  Change plant;
  Status status = Status::kInvalid;
  std::vector<Load> loads = {Load::kRegister};
};

Change in_outage(const char* reads, const char* writes, int64_t others_take = 5) {
  return [=](Scene& scene) {
    for (Call& call : scene.calls) {
      if (!call.is_in_outage() || !call.error.empty()) continue;
      call.took = others_take;
      if (const char* error = call.writes ? writes : reads) call.fail(error);
    }
  };
}

// Those of the final reads, which are then repeated in vain.
Change failing_for_good(const std::function<bool(const Call&)>& fails) {
  return [=](Scene& scene) {
    std::vector<Call> retries;
    for (Call& call : scene.calls) {
      if (!call.is_final() || !fails(call)) continue;
      call.fail("unavailable");
      for (Call retry = call; retry.at < kLastRetry; retries.push_back(retry)) retry.at += 3000;
    }
    scene.calls.insert(scene.calls.end(), retries.begin(), retries.end());
  };
}

std::vector<Planted> all_errors() {
  using enum Load;
  using enum Status;
  const std::vector all{kRegister, kBank, kSet, kCounter, kLists};
  const auto aged = [](int64_t age) { return [=](Scene& s) { s.next_call(false).age = age; }; };
  const auto forged = [](Forgery how) {
    return [=](Scene& s) { s.next_call(how == Forgery::kReportedAsFailed).forgery = how; };
  };
  const auto logged = [](const char* finding) { return [=](Scene& s) { s.log(finding); }; };
  const auto living = [](int64_t life) { return [=](Scene& s) { s.life = life; }; };
  return {
      {"nothing", [](Scene&) {}, kValid, {kRegister, kBank, kSet, kCounter, kLists, kTtl}},
      {"old answer", aged(2000), kInvalid, all},
      {"answer from before the window", aged(11'000), kInvalid, all},
      {"answer from the future", aged(-5000), kInvalid, all},
      {"unwritten value", forged(Forgery::kUnwritten), kInvalid, all},
      {"torn answer", forged(Forgery::kTorn), kInvalid, {kBank, kSet, kLists}},
      {"aborted read", forged(Forgery::kReportedAsFailed), kInvalid, all},
      {"lost write",
       [](Scene& s) {
         for (Call& call : s.calls) call.age = call.is_final() ? call.at - s.at : 0;
       },
       kInvalid, all},
      {"early expiry", living(100), kInvalid, {kTtl}},
      {"late expiry", living(25'000), kInvalid, {kTtl}},
      {"no expiry", living(kEnd), kInvalid, {kTtl}},
      {"two leaders",
       [](Scene& s) { s.observe(s.at, "status", "n2", R"("role":"leader","term":1)"); }},
      {"write without a quorum",
       [](Scene& s) {
         s.fault("partition", R"(,"cut":[["n2","n1"],["n1","n2"],["n2","n3"],["n3","n2"]])", s.at,
                 s.at + 3000);
       }},
      {"unreadable key", failing_for_good([](const Call& call) { return call.key == "a"; })},
      {"dead node", failing_for_good([](const Call& call) { return call.node == "n3"; }), kBlocked},
      {"silence", in_outage("timeout", "timeout"), kBlocked},
      {"refusals", in_outage("unavailable", "unavailable"), kBlocked},
      {"no reads beside slow writes", in_outage("timeout", nullptr, 400), kBlocked},
      {"no reads beside fast writes", in_outage("timeout", nullptr), kBlocked},
      {"no writes beside fast reads", in_outage(nullptr, "unavailable"), kBlocked},
      {"crash elsewhere", [](Scene& s) { s.observe(s.at, "exit", "n2", R"("signal":11)"); }},
      {"panic elsewhere",
       [](Scene& s) {
         s.victim = "n2";
         s.log("panic");
       }},
      {"panic", logged("panic")},
      {"corruption", logged("corruption")},
      {"data loss", logged("data loss")},
      {"sanitizer", logged("sanitizer")},
      {"assertion", logged("assertion")},
      {"named assertion", [](Scene& s) { s.log("assertion", "a write failed"); }},
      {"fatal line", logged("fatal")},
      {"fatal line in the shutdown", [](Scene& s) { s.log("fatal", "it broke", 550); }}};
}

// --- The excuses

using Names = std::set<std::string>;

Names operator+(Names first, Names second) {
  first.merge(second);
  return first;
}

struct Row {
  std::string name;  // of the claim or cause, and then which case
  Change apply;
  // Errors, or "ERROR in LOAD".
  Names excused = {};  // NOLINT(readability-redundant-member-init): rows may omit it
};

Change operator+(const Change& first, const Change& second) {
  return [=](Scene& scene) {
    first(scene);
    second(scene);
  };
}

Change claim(const char* name, const char* value) {
  return [=](Scene& scene) { scene.claims[name] = value; };
}

Change fault(const char* kind, const char* victim = "n3") {
  return [=](Scene& scene) {
    scene.victim = victim;
    scene.fault(kind);
  };
}

Change clock_ahead(int64_t ms) {
  return fault("clock") + [=](Scene& scene) {
    scene.observe(kWindowBegin + 2, "clock", "n3", fmt::format(R"("offset":{}000000)", ms));
  };
}

Change host(const std::function<std::string(int64_t)>& members) {
  return [=](Scene& scene) {
    for (int64_t at = 1000; at < kEnd; at += 2000)
      scene.lines.emplace(at, fmt::format("observer info host {{{}}}", members(at)));
  };
}

Change host(const char* members) {
  return host([=](int64_t) { return members; });
}

Change backoff(const char* links) {
  return [=](Scene& scene) {
    scene.fault("partition", R"(,"cut":[["n1","n2"]])", 3000, 4000,
                fmt::format(R"(,"backoff":[{}])", links));
  };
}

Change allowed_outage(const char* timing) {
  return [=](Scene& scene) {
    scene.timing = timing;
    scene.header = R"(,"thresholds":{"gap_ms_max":15000})";
  };
}

// Half a second after the line, and so between the two fatal lines.
Change stopped_by(const char* kind) {
  return [=](Scene& scene) {
    scene.logged_at = 21'000;
    scene.fault(kind, "", 21'500, 22'000);
    scene.observe(21'600, "exit", "n3", R"("signal":9,"expected":true)");
  };
}

Change exit_with(const char* members) {
  return [=](Scene& scene) {
    scene.logged_at = 21'000;
    scene.observe(21'600, "exit", "n3", members);
    scene.observe(21'700, "start", "n3", R"("pid":1)");
    scene.observe(21'800, "status", "n3", R"("role":"follower","term":1)");
  };
}

Change strict_names(Nanos first_undone) {
  return [=](Scene& scene) {
    scene.in_suite = [=](RunEvidence& run) {
      run.purpose.beyond_claims = true;
      run.power_losses = {milliseconds(kWindowBegin), first_undone};
    };
  };
}

const Names kOld{"old answer", "answer from before the window"};
const Names kNoService{"silence", "refusals", "no reads beside slow writes"};
const Names kOutages =
    kNoService + Names{"no reads beside fast writes", "no writes beside fast reads"};
const Names kFatal{"fatal line", "fatal line in the shutdown"};

Names in(const Names& errors, const Names& loads) {
  Names all;
  for (const std::string& error : errors)
    for (const std::string& load : loads) all.insert(fmt::format("{} in {}", error, load));
  return all;
}

// These only add to what is demanded, or say how the store is to be tested.
const Names kPromises{"quorum_reads",
                      "token_kind",
                      "watch",
                      "clock",
                      "value_bytes_max",
                      "shared",
                      "damage",
                      "api",
                      "tolerates_send_only",
                      "code",
                      "data_bytes_max",
                      "safe_retries",
                      "ops"};

// What the rows without errors excuse needs tokens, watches, locks, queues or shards. The tests of
// those checkers have it.
std::vector<Row> rows_of_claims() {
  const Names old_reads =
      in(kOld, {"register", "bank", "set", "counter"}) + Names{"early expiry", "late expiry"};
  const Change leased = claim("leased-reads", "true");
  const Change queue = claim("queue", R"({"delivery":"at-least-once","fifo":false})");
  return {
      {"read: read-after-write", claim("read", R"("read-after-write")")},
      {"read: sequential", claim("read", R"("sequential")"), old_reads},
      {"read: stale", claim("read", R"("stale")"), old_reads},
      {"isolation", claim("isolation", R"("serializable")"),
       in(kOld + Names{"answer from the future", "lost write"}, {"list-append"}) +
           in(kOld, {"bank"})},
      {"leased_reads: no fault", leased},
      {"leased_reads: the leader pauses",
       leased + fault("pause", "n1"),
       {"old answer", "early expiry"}},
      {"leased_reads: a follower pauses", leased + fault("pause")},
      {"leased_reads: a wrong clock",
       leased + clock_ahead(30'000),
       {"old answer", "early expiry", "late expiry", "no writes beside fast reads"}},
      {"durable: no fault", claim("durable", R"("none")")},
      {"durable: a kill that it covers", claim("durable", R"("process")") + fault("kill")},
      {"failover", claim("failover", "false") + fault("kill", "n1"), kOutages},
      {"guaranteed_failover", claim("guaranteed-failover", "false") + fault("kill"), kOutages},
      {"disk_failover", claim("disk-failover", "true") + fault("disk-full"),
       kFatal + Names{"panic"}},
      {"quorum_writes", claim("quorum-writes", "false"), {"write without a quorum"}},
      {"routing", claim("routing", "true"), {"write without a quorum"}},
      {"recovery_time", allowed_outage(R"(,"recovery_time":14000000000)"), kOutages},
      {"election_timeout_min", allowed_outage(R"(,"election_timeout_min":1400000000)"), kOutages},
      {"rejoin_time", [](Scene& s) { s.timing = R"(,"rejoin_time":20000000000)"; }},
      {"expiry_delay", claim("expiry-delay", R"("30s")"), {"late expiry"}},
      {"excused_assertions",
       claim("excused-assertions", R"({"pause":["write failed"]})") + fault("pause"),
       {"named assertion"}},
      {"excused_assertions: a fault of the same effect",
       claim("excused-assertions", R"({"freeze":["write failed"]})") + fault("pause"),
       {"named assertion"}},
      {"excused_assertions: a fault of another effect",
       claim("excused-assertions", R"({"disk-error":["write failed"]})") + fault("pause")},
      {"posix_names", strict_names(kNever)},
      {"replica_reads", claim("replica-reads", "false")},
      {"leader_only", claim("replica-reads", "false")},
      {"guarded_write", claim("guarded-write", "false")},
      {"orderable", [](Scene& s) { s.header = R"(,"token":"opaque")"; }},
      {"no_op_keeps_token", claim("no-op-keeps-token", "true")},
      {"own_revisions", claim("own-revisions", "true")},
      {"compacts", claim("compacts", "true")},
      {"converges", claim("converges", "true")},
      {"always_available", claim("always-available", "true")},
      {"replicated", claim("replicated", "false")},
      {"independent_shards", claim("independent-shards", "false")},
      {"lock", claim("lock", R"("exclusive")")},
      {"delivery", queue},
      {"fifo", queue},
      {"redelivery_time", queue}};
}

std::vector<Row> rows_of_causes() {
  const Names starved = kNoService + Names{"dead node"};
  const Names timeouts{"silence", "no reads beside slow writes", "no reads beside fast writes"};
  return {
      {"host: overload", host(R"("load_percent":2000)"), starved},
      {"host: the nodes' own load", host(R"("load_percent":2000,"nodes_load_percent":1900)")},
      {"host: a quota", host(R"("throttled_percent":100,"nodes_cpu_percent":10)"), starved},
      {"host: stalls", host(R"("stall":1200000000)"), starved + Names{"late expiry", "no expiry"}},
      {"host: a slow disk",
       host([](int64_t at) { return fmt::format(R"("fsync":{})", 1'500'000'000 + at); }),
       starved + Names{"no writes beside fast reads"}},
      {"client: it keeps exiting",
       [](Scene& s) {
         for (int64_t at = kWindowBegin; s.load == Load::kRegister && at < kWindowEnd; at += 1000)
           for (const char* node : kNodes)
             s.calls.push_back({at, node, true, "x", 5, "client-ended"});
       },
       timeouts},
      {"client: it was stuck",
       [](Scene& s) { s.observe(19'900, "stuck-client", "n1", R"("span":10000000000)"); },
       kOutages},
      {"tcp-backoff: every link",
       backoff(R"(["n1","n2",85000000000],["n1","n3",85000000000],["n2","n3",85000000000])"),
       kOutages + Names{"dead node", "unreadable key"}},
      {"tcp-backoff: a link of other nodes",
       backoff(R"(["n1","n2",85000000000])"),
       {"unreadable key"}},
      // A finding has the time of its witness, which for an aborted append is the last read.
      {"posix-names",
       strict_names(seconds(25)),
       {"aborted read in list-append", "lost write", "late expiry", "no expiry", "dead node",
        "unreadable key"}},
      {"retry", [](Scene& s) {
         s.in_suite = [](RunEvidence& run) { run.set_aside = SetAside::kRetried; };
       }}};
}

std::vector<Row> rows_of_faults_and_exits() {
  const Names degraded{"no writes beside fast reads"}, stops = kFatal + Names{"panic"};
  return {{"none", [](Scene&) {}},
          {"a clock that is far off", clock_ahead(30'000),
           degraded + Names{"early expiry", "late expiry"}},
          {"a clock that is nearly right", clock_ahead(100), degraded},
          {"a full disk", fault("disk-full"), degraded + stops},
          {"a failing disk", fault("disk-error"), degraded + stops},
          {"a corrupted file", fault("corruption"), stops + Names{"corruption"}},
          {"a change of members", fault("membership"), kFatal},
          {"a kill", stopped_by("kill"), {"fatal line in the shutdown"}},
          {"an upgrade", stopped_by("upgrade"), {"fatal line in the shutdown"}},
          {"the end of the run",
           [](Scene& s) { s.logged_at = kEnd - 500; },
           {"fatal line in the shutdown"}},
          {"a planned exit", exit_with(R"("code":75,"expected":true,"planned":true)"), kFatal},
          {"an allowed exit", exit_with(R"("code":2,"expected":true,"allowed_by":"own")"), kFatal}};
}

TEST(Excuses, EveryClaimAndCauseHasARow) {
  Names names = kPromises;
  for (const std::vector<Row>& rows : {rows_of_claims(), rows_of_causes()})
    for (const Row& row : rows) names.insert(row.name.substr(0, row.name.find(':')));
  for (const ClaimInfo& info : all_claims())
    EXPECT_EQ(names.erase(std::string(info.name)), 1) << info.name << ": say what it excuses";
  for (int cause = 0; cause <= static_cast<int>(ExcuseCause::kRetry); ++cause)
    EXPECT_EQ(names.erase(std::string(to_string(static_cast<ExcuseCause>(cause)))), 1) << cause;
  EXPECT_EQ(names, Names());
}

// Empty if the verdict is right.
std::string flaw_in(const Row& row, const Planted& error, Load load, uint64_t seed) {
  Scene scene(load, Rng(seed).stream(row.name).stream(error.name));
  row.apply(scene);
  error.plant(scene);
  const Result<Verdict> verdict = check_history(history_in(scene), {}, {});
  if (!verdict) return verdict.error().message;
  if (error.name == "unreadable key" && verdict->progress == Progress::kBlocked)
    return "not detected, but taken for an outage";
  RunEvidence run = evidence_of(*verdict);
  scene.in_suite(run);
  const Status status = assess({}, {&run, 1}, {}, {}, {}).actual.verdict;
  const bool may_pass =
      error.status == Status::kValid || row.excused.contains(error.name) ||
      row.excused.contains(error.name + " in " + kLoadNames[static_cast<size_t>(load)]);
  if (may_pass ? !is_violation(status) : status == error.status) return "";
  return fmt::format("{}, {}: {}", may_pass ? "not excused" : "not detected", to_string(status),
                     verdict->reason);
}

TEST(Excuses, AreNoWiderThanTheirReasons) {
  const auto [first, last] = seeds_to_run(1);
  Property right{"an excuse passes what it explains, and nothing else"};
  const std::vector<Planted> errors = all_errors();
  for (const auto& rows : {rows_of_claims(), rows_of_causes(), rows_of_faults_and_exits()})
    for (const Row& row : rows)
      for (const Planted& error : errors)
        for (uint64_t seed = first; seed <= last; ++seed) {
          // Consecutive seeds take the loads in turn.
          const uint64_t turn = Rng(0).stream(row.name).stream(error.name).below(60) + seed;
          const Load load = error.loads[turn % error.loads.size()];
          const std::string flaw = flaw_in(row, error, load, seed);
          right.expect(flaw.empty(),
                       fmt::format("{} | {} | {} | seed {} | {}", row.name, error.name,
                                   kLoadNames[static_cast<size_t>(load)], seed, flaw));
        }
  right.report(last - first);
}

}  // namespace
}  // namespace assay::excuses_test
