// Tries API calls and leases on a healthy cluster.
#include "checkers/api/mismatch.h"
#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/trial/steps.h"
#include "targets/api/api_features.h"
#include "workloads/api_call_maker.h"

namespace assay::trial {

void Steps::api_calls() {
  constexpr int kRounds = 15;
  const std::string name = "API calls";
  const Claims claims = plan_.target->claims();
  if (!serves(f::api_read) || !serves(f::api_write) || !claims.linearizable_reads()) return;
  ApiFeatures features = api_features_of(claims);
  features.erase(ApiFeature::kHistory);  // the model has one state
  const bool has_revisions = features.contains(ApiFeature::kRevisions);
  const KnownRevisions revisions;
  ApiCallMaker maker(Rng(plan_.seed).stream("api"), features, revisions, "try");
  api::ReferenceModel model(claims.no_op_keeps_token);
  const auto matches = [&](const ApiCall& call) {
    const Op op = op_of(may_write(call) ? f::api_write : f::api_read, "try-api/", to_value(call));
    const Op done = may_write(call) ? ask(client_, op) : ask_until_ok(client_, op);
    if (!succeeded(name, done)) return false;
    if (has_revisions && !done.at.is_number()) {
      add(name, Grade::kWrong, "an answer has no revision",
          "return the store's revision as \"at\"");
      return false;
    }
    ApiAnswer actual = api_answer_in(done.value).value_or(ApiAnswer{});
    if (!has_revisions) api::drop_revisions(actual);
    const int64_t at = has_revisions ? done.at.number() : 0;
    const auto wrong = api::compare_answers(call, model.apply(call, at, &actual).answer, actual);
    if (wrong)
      add(name, Grade::kWrong, fmt::format("{}: {}", api::abridged(wrong->call), wrong->what),
          "answer as docs/reference/protocol.md describes, or remove the feature from claims.api");
    maker.learn(call, actual, at);
    return !wrong;
  };
  for (int round = 0; round < kRounds; ++round) {
    if (!matches(maker.get()) || !matches(maker.put())) return;
    if (round % 3 == 2 && !matches(maker.del())) return;
    if (features.contains(ApiFeature::kTransactions) && !matches(maker.txn(true))) return;
  }
  add(name, Grade::kFine, "ok");
}

void Steps::leasing() {
  const std::string name = "lease", prefix = "try-lease/";
  for (const Symbol op : {f::lease_grant, f::lease_renew, f::lease_revoke, f::api_write})
    if (!serves(op)) return;
  const Op grant = ask_until_ok(
      client_, op_of(f::lease_grant, prefix, Value::object({{Symbol("ttl_ms"), 60'000}})));
  if (!succeeded(name, grant)) return;
  const Symbol id(grant.value.text_or("id", ""));
  const Value lease = Value::object({{Symbol("id"), id}});
  const Op attach =
      op_of(f::api_write, prefix, to_value(ApiCall{ApiPut{Symbol("a"), Symbol("1"), false, id}}));
  const Op renew = op_of(f::lease_renew, prefix, lease);
  for (const Op& op : {attach, renew, op_of(f::lease_revoke, prefix, lease)})
    if (!succeeded(name, ask(client_, op))) return;
  Value::Array classes;
  for (const Op& op : {renew, attach}) {
    const Op done = ask(client_, op);
    classes.emplace_back(done.error ? done.error->cls.text() : "ok");
  }
  expect(name, Value::pair(api_error::kNoLease, api_error::kNoLease), Value::array(classes),
         "after a revocation, a renewal and a put with the lease fail with the class no-lease");
}

}  // namespace assay::trial
