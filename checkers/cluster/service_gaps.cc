#include "checkers/cluster/service_gaps.h"

#include <algorithm>

namespace assay {

ServiceGaps::ServiceGaps(const History& history, Topology topology,
                         const std::vector<ClientRequest>& requests, const Filter& filter)
    : topology_(std::move(topology)),
      load_(history, [&](const Operation& op) { return filter(requests[op.id()]); }),
      served_{kNever},
      requests_(requests) {
  for (const ClientRequest& request : requests)
    if (request.outcome == RequestOutcome::kServed && filter(request))
      served_.push_back(request.end);
  std::ranges::sort(served_);
}

// Splits [from, to] wherever a correct store may have to begin its recovery again.
std::vector<MajoritySpan> ServiceGaps::stable_quorums(const std::vector<OwedSpan>& spans,
                                                      Nanos from, Nanos to) const {
  std::vector<MajoritySpan> stable;
  for (auto span = std::ranges::upper_bound(spans, from, {}, &OwedSpan::end);
       span != spans.end() && span->begin < to; ++span) {
    std::vector<Symbol> stayed;
    if (!stable.empty() && span->keeps_leader) stayed = stable.back().members;
    std::erase_if(stayed, [&](Symbol node) { return std::ranges::count(span->quorum, node) == 0; });
    if (Quorums(topology_, span->voters).suffice(topology_.mask_of(stayed))) {
      stable.back() = {stable.back().begin, std::min(to, span->end), std::move(stayed)};
    } else {
      stable.push_back({std::max(from, span->begin), std::min(to, span->end), span->quorum});
    }
  }
  return stable;
}

// Clients that have found the leader send its followers no writes any more.
bool ServiceGaps::only_redirects(Symbol node, Nanos from, Nanos to) const {
  bool redirects = false;
  for (const ClientRequest& request : requests_) {
    if (request.node != node || request.begin < from || request.end > to) continue;
    if (request.outcome != RequestOutcome::kRedirected) return false;
    redirects = true;
  }
  return redirects;
}

std::vector<Outage> ServiceGaps::outages(const std::vector<OwedSpan>& spans, Nanos allowed) const {
  std::vector<Outage> found;
  Nanos notable, last;
  for (const Nanos served : served_) {
    const Nanos from = std::exchange(last, served);
    if (served - notable <= from) continue;
    for (const MajoritySpan& span : stable_quorums(spans, from, served)) {
      if (span.end - span.begin <= notable) continue;
      const auto gap = demand::Demand(load_, span).within(span.begin, span.end);
      if (!gap || gap->length() <= notable) continue;
      notable = std::min(allowed, gap->length());
      const Nanos middle = gap->end - (gap->end - gap->begin) / 2;
      const auto late = load_.invoked_in(middle, gap->end);
      // The request that ended the outage does not count, unless it had to wait.
      const auto was_asked = [&](Symbol node) {
        return !topology_.serves_clients(node) ||
               std::ranges::any_of(
                   late,
                   [&](const demand::Load::Request& one) {
                     return one.node == node &&
                            (one.end < served || gap->end - one.begin > demand::kRetryPauseMax);
                   }) ||
               (gap->length() > allowed && only_redirects(node, middle, gap->end));
      };
      found.push_back({*gap, span.end == served && served - gap->end <= demand::kRetryPauseMax,
                       std::ranges::all_of(span.members, was_asked)});
    }
  }
  std::ranges::stable_sort(found, std::greater(),
                           [](const Outage& one) { return one.gap.length(); });
  return found;
}

}  // namespace assay
