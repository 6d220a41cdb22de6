// The lease workload against a store in memory, which can be wrong on purpose.
#include <gmock/gmock.h>

#include "checkers/api/reference_model.h"
#include "checkers/history/history_io.h"
#include "checkers/judging/registry.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/simulate.h"
#include "workloads/registry.h"

namespace assay::lease_workload_test {
namespace {

enum class LeaseBug : uint8_t { kNone, kIgnoresRenewals, kKeepsKeys, kNeverDetaches, kRenewsEnded };

// One lease and one model per prefix.
class LeaseStore {
 public:
  explicit LeaseStore(LeaseBug bug) : bug_(bug) {}

  Op serve(const Op& op) {
    now_ = std::max(now_, op.time);
    Prefix& prefix = prefixes_[op.key];
    if (prefix.alive && now_ >= prefix.end) end(prefix);
    Op done = complete(op, OpType::kOk);
    const auto call = api_call_in(op.value);
    const ApiPut* put = call ? call->as<ApiPut>() : nullptr;
    const bool attaches = put != nullptr && !put->lease.empty();
    if (op.f == f::lease_grant) {
      prefix.ttl = milliseconds(op.value.int_or("ttl_ms", 0));
      prefix.alive = true;
      prefix.end = now_ + prefix.ttl;
      done.value = Value::object({{Symbol("id"), op.key}, {Symbol("ttl_ms"), to_ms(prefix.ttl)}});
    } else if (!prefix.alive && (attaches || !call)) {
      if (op.f == f::lease_renew && bug_ == LeaseBug::kRenewsEnded) return done;
      return complete(op, OpType::kFail, {Symbol(api_error::kNoLease), "", {}, {}});
    } else if (call) {
      if (attaches) prefix.attached.insert(put->key);
      if (put && !attaches && bug_ != LeaseBug::kNeverDetaches) prefix.attached.erase(put->key);
      done.value = to_value(prefix.keys.apply(*call, 0).answer);
    } else if (op.f == f::lease_revoke) {
      end(prefix);
    } else if (bug_ != LeaseBug::kIgnoresRenewals) {
      prefix.end = now_ + prefix.ttl;
    }
    return done;
  }

 private:
  struct Prefix {
    bool alive = false;
    Nanos ttl, end;
    std::set<Symbol> attached;
    api::ReferenceModel keys;
  };

  void end(Prefix& prefix) const {
    prefix.alive = false;
    if (bug_ == LeaseBug::kKeepsKeys) return;
    for (const Symbol key : prefix.attached) prefix.keys.apply({ApiDelete{{key}}}, 0);
  }

  const LeaseBug bug_;
  Nanos now_;
  std::map<Symbol, Prefix> prefixes_;
};

std::string outcome(LeaseBug bug, uint64_t seed) {
  WorkloadOptions options{Rng(seed)};
  options.nodes = {"n1", "n2", "n3"};
  const auto run = lease_workload().start(options);
  LeaseStore store(bug);
  SimulateOptions simulation{.clients = options.concurrency};
  simulation.latency = drawn_latency(Rng(seed).stream("latency"), milliseconds(5));
  simulation.effect = [&](const Op& op, Worker) { return store.serve(op); };
  const Gen load =
      gen::time_limit(seconds(8), gen::stagger(milliseconds(5), Rng(seed), (*run)->load()));
  std::string text;
  for (const SimulatedEvent& event : simulate(*load, simulation).events)
    append_line(text, event.op);
  const Verdict verdict = lease_checker().check(*parse_history(text), {});
  const auto& anomalies = verdict.worst()->anomalies;
  return anomalies.empty() ? std::string(to_string(verdict.word())) : anomalies.front().variant;
}

TEST(LeaseWorkload, PassesOnACorrectStoreAndFindsEachBug) {
  for (uint64_t seed = 1; seed <= 3; ++seed) {
    EXPECT_EQ(outcome(LeaseBug::kNone, seed), "valid");
    EXPECT_EQ(outcome(LeaseBug::kIgnoresRenewals, seed), "early-expiry");
    EXPECT_EQ(outcome(LeaseBug::kKeepsKeys, seed), "keys");
    EXPECT_EQ(outcome(LeaseBug::kNeverDetaches, seed), "keys");
    EXPECT_EQ(outcome(LeaseBug::kRenewsEnded, seed), "revived");
  }
}

}  // namespace
}  // namespace assay::lease_workload_test
