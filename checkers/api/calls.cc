#include "checkers/api/calls.h"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/cluster/demand.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/serving_node.h"

namespace assay::api {
namespace {

constexpr int64_t kRevisionMax = INT64_MAX / 2;  // leaves room for arithmetic

Result<Call> call_of(const History& history, const Operation& op, bool has_revisions) {
  auto request = api_call_in(op.argument());
  if (!request || (op.f() == f::api_read && may_write(*request)))
    return history.error_at(op, fmt::format("expected a call for {}, found {}", op.f().text(),
                                            abridged(op.argument())));
  Call call{op, std::move(*request)};
  call.stale = op.f() == f::api_read && (op.invoke_extra().bool_or("stale", false) ||
                                         !claimed::linearizable_reads(history.header()));
  if (!call.is_ok()) return call;

  auto answer = api_answer_in(op.result());
  if (!answer)
    return history.error_at_answer(op, "expected an API answer, found " + abridged(op.result()));
  call.answer = std::move(*answer);
  for_each_step(call.request, call.answer, [&](const ApiCall& step, const ApiAnswer& result) {
    call.changed |= step.as<ApiPut>() != nullptr || (step.as<ApiDelete>() && result.count > 0);
  });
  if (!has_revisions) {
    drop_revisions(call.answer);
    return call;
  }
  if (!op.at().is_number() || op.at().number() < 0 || op.at().number() > kRevisionMax)
    return history.error_at_answer(
        op, "expected the store's revision in \"at\", found " + op.at().to_value().to_json());
  call.at = op.at().number();
  return call;
}

Result<Watch> watch_of(const History& history, const Operation& op, const WatchScope& scope) {
  const auto wish = watch_wish(op.argument());
  auto seen = watch_seen(op.result());
  const auto is_huge = [](const WatchedEvent& event) { return event.revision > kRevisionMax; };
  if (!wish || !seen || std::ranges::any_of(seen->events, is_huge))
    return history.error_at_answer(op, "expected a watch's events, found " + abridged(op.result()));
  int64_t from = wish->from != 0 ? wish->from : seen->start;
  if (from == 0) from = seen->events.empty() ? seen->next : seen->events.front().revision;
  return Watch{op, scope, std::move(*seen), from};
}

void mark_repeated_puts(Calls& all) {
  std::map<std::tuple<Symbol, Symbol, Symbol>, size_t> puts;  // by prefix, key and value
  for (const Call& call : all.calls) {
    if (call.op.type() == OpType::kFail) continue;
    for_each_call(call.request, [&](const ApiCall& step) {
      if (const auto* put = step.as<ApiPut>()) ++puts[{call.op.key(), put->key, put->value}];
    });
  }
  for (Call& call : all.calls) {
    if (!call.changed) continue;
    call.repeats_puts = true;
    for_each_step(call.request, call.answer, [&](const ApiCall& step, const ApiAnswer& result) {
      if (const auto* put = step.as<ApiPut>())
        call.repeats_puts &= puts[{call.op.key(), put->key, put->value}] > 1;
      if (step.as<ApiDelete>() != nullptr && result.count > 0) call.repeats_puts = false;
    });
    if (call.repeats_puts && all.no_op_keeps_token) call.changed = false;
  }
}

}  // namespace

void drop_revisions(ApiAnswer& answer) {
  for (ApiEntry& entry : answer.entries) entry = {entry.key, entry.value};
  for (ApiAnswer& step : answer.steps) drop_revisions(step);
}

Result<Calls> calls_of(const History& history) {
  Calls all{
      .features = usable_api_features(api_features_in(claimed::api.json(history.header().raw))),
      .no_op_keeps_token = claimed::no_op_keeps_token(history.header().raw)};
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (is_api_call(op.f())) {
      auto call = call_of(history, op, all.has(ApiFeature::kRevisions));
      if (!call) return call.error();
      all.calls.push_back(std::move(*call));
    } else if (op.f() == f::compact && op.argument().is_int()) {
      all.compactions.push_back(op);
    } else if (op.f() == f::watch && op.type() == OpType::kOk) {
      const auto scope = watch_scope_in(op.argument());
      if (!scope) continue;
      auto watch = watch_of(history, op, *scope);
      if (!watch) return watch.error();
      all.watches.push_back(std::move(*watch));
    } else if (demand::is_write(op) && op.type() != OpType::kFail) {
      all.other_writes.push_back(op);
    }
  }
  if (all.has(ApiFeature::kRevisions)) mark_repeated_puts(all);
  return all;
}

std::string describe(const Operation& op) {
  const std::string node = op.node().empty() ? "" : fmt::format(" on {}", asked_node_text(op));
  return fmt::format("p{}'s {}{} (#{})", op.process().id, op.f().text(), node, op.invoke_index());
}

std::string abridged(const Value& value) {
  constexpr size_t kBytesMax = 360;
  std::string json = value.to_json();
  // The workload's long keys repeat one letter.
  constexpr size_t kRepeatsMax = 24;
  for (size_t at = 0; at < std::min(json.size(), kBytesMax); ++at)
    if (const size_t repeats = std::min(json.find_first_not_of(json[at], at), json.size()) - at;
        repeats > kRepeatsMax)
      json.replace(at + 1, repeats - 1, fmt::format("...({} times)", repeats));
  if (json.size() <= kBytesMax) return json;
  size_t cut = kBytesMax;
  while ((json[cut] & 0xc0) == 0x80) --cut;  // not inside a character
  return fmt::format("{} ... ({} bytes)", json.substr(0, cut), json.size());
}

}  // namespace assay::api
