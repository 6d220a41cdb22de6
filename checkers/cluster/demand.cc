#include "checkers/cluster/demand.h"

#include <algorithm>

#include "checkers/history/op_classes.h"

namespace assay::demand {

using op_class::always_writes, op_class::decides, op_class::error_of, op_class::redirects;

bool is_write(const Op& op) { return op_class::writes(op); }

bool is_write(const Operation& operation) {
  if (const auto declared = declares_change(operation.invoke_extra())) return *declared;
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
