#include "checkers/cluster/demand.h"

#include <algorithm>

#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/txn_steps.h"

namespace assay::demand {
namespace {

bool always_writes(Symbol what) {
  return what == f::write || what == f::cas || what == f::delete_ || what == f::txn ||
         what == f::add || what == f::append || what == f::api_write || what == f::lease_grant ||
         what == f::lease_revoke || stores_message(what);
}

bool decides(OpType type, std::string_view error) {
  return type == OpType::kOk ||
         (type == OpType::kFail && (error.empty() || error == "conflict" || error == "mismatch" ||
                                    api_error::is_answer(error)));
}

bool redirects(OpType type, std::string_view error) {
  return type == OpType::kFail && error == "not-leader";
}

std::string_view error_of(const Op& completion) {
  return completion.error ? completion.error->cls.text() : "";
}

}  // namespace

bool is_write(const Op& op) {
  return is_multi_step(op.f) ? has_write_step(op.value) : always_writes(op.f);
}

bool is_write(const Operation& operation) {
  return is_multi_step(operation.f()) ? has_write_step(operation.argument())
                                      : always_writes(operation.f());
}

bool was_decided(const Op& completion) { return decides(completion.type, error_of(completion)); }

bool was_decided(const Operation& operation) {
  return decides(operation.type(), operation.error_class().text());
}

bool was_redirected(const Op& completion) {
  return redirects(completion.type, error_of(completion));
}

bool was_redirected(const Operation& operation) {
  return redirects(operation.type(), operation.error_class().text());
}

Load::Load(const History& history, const std::function<bool(const Operation&)>& counts) {
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation operation = history[id];
    if (operation.invoke_time().count < 0 || (counts && !counts(operation))) continue;
    invoked.push_back(operation.invoke_time());
    if (operation.type() == OpType::kOk) ok.push_back(operation.return_time());
    // A watch stays open for as long as it was asked to.
    if (operation.f() != f::watch || operation.type() != OpType::kOk)
      requests.push_back({operation.invoke_time(), operation.return_time(), operation.node()});
  }
  std::ranges::sort(requests, {}, &Request::begin);
  for (const Request& request : requests)
    ended.push_back(ended.empty() ? request.end : std::max(ended.back(), request.end));
  std::ranges::sort(invoked);
  std::ranges::sort(ok);
}

size_t Load::count(const std::vector<Nanos>& times, Nanos from, Nanos to) {
  return static_cast<size_t>(std::ranges::upper_bound(times, to) -
                             std::ranges::lower_bound(times, from));
}

std::optional<Nanos> Load::first_ok(Nanos from) const {
  const auto at = std::ranges::lower_bound(ok, from);
  return at == ok.end() ? std::nullopt : std::optional(*at);
}

std::span<const Load::Request> Load::invoked_in(Nanos from, Nanos to) const {
  return {std::ranges::lower_bound(requests, from, {}, &Request::begin),
          std::ranges::upper_bound(requests, to, {}, &Request::begin)};
}

Demand::Demand(const Load& load, const MajoritySpan& span) {
  const auto over = std::ranges::lower_bound(load.ended, span.begin) - load.ended.begin();
  for (const Load::Request& request : std::span(load.requests).subspan(over)) {
    if (request.begin > span.end) break;
    if (request.end < span.begin) continue;
    if (!request.node.empty() && std::ranges::count(span.members, request.node) == 0) continue;
    if (busy_.empty() || request.begin > busy_.back().end) busy_.push_back({request.begin});
    busy_.back().end = std::max(busy_.back().end, request.end);
  }
}

std::optional<Gap> Demand::within(Nanos from, Nanos to) const {
  auto at = std::ranges::partition_point(busy_, [&](const Gap& busy) { return busy.end <= from; });
  if (from >= to || at == busy_.end() || at->begin >= to) return std::nullopt;
  Gap gap{std::max(from, at->begin), std::min(to, at->end)};
  for (++at; at != busy_.end() && at->begin < to; ++at) {
    if (const Nanos pause = at->begin - gap.end; pause > kRetryPauseMax) gap.idle += pause;
    gap.end = std::min(to, at->end);
  }
  return gap;
}

}  // namespace assay::demand
