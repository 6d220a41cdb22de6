#include "nemesis/schedule/tallies.h"

#include <algorithm>

#include "checkers/claims/routing.h"
#include "checkers/history/op_classes.h"
#include "checkers/history/vocabulary.h"

namespace assay {

bool shows_a_working_node(const Op& completion) {
  const std::string_view error = op_class::error_of(completion);
  return op_class::decides(completion.type, error) || op_class::redirects(completion.type, error);
}

Tallies::Tallies(std::vector<int> node_of_worker, int workers, int nodes, Topology topology)
    : node_of_worker_(std::move(node_of_worker)),
      workers_(workers),
      topology_(std::move(topology)),
      requests_(node_of_worker_.size()),
      tallies_(nodes) {}

void Tallies::sent(Worker worker, const Op& op) {
  // A watch stays open by design, and may end ok on a node that is cut off.
  const bool telling = op.f != f::watch, writes = op_class::writes(op);
  requests_[worker] = {.open = telling, .tallied = telling, .writes = writes};
  Tally& tally = tallies_[node_of_worker_[worker]];
  tally.asked |= telling;
  tally.invoked |= telling;
  tally.write_asked |= writes;
  tally.writes_open += writes;
  if (!telling) return;
  const Service wanted{node_of_worker_[worker], op.f, writes};
  auto service = std::ranges::find_if(services_, [&](const Service& one) {
    return one.node == wanted.node && one.kind == wanted.kind && one.writes == wanted.writes;
  });
  if (service == services_.end()) service = services_.insert(service, wanted);
  ++service->open;
  requests_[worker].service = service - services_.begin();
}

void Tallies::ended(Worker worker, const Op& completion, Nanos now) {
  const Request request = std::exchange(requests_[worker], {});
  if (!request.tallied) return;
  const bool ok = completion.type == OpType::kOk, working = shows_a_working_node(completion);
  Tally& tally = tallies_[node_of_worker_[worker]];
  tally.answered |= working;
  Service& service = services_[request.service];
  --service.open;
  if (request.writes) {
    --tally.writes_open;
    tally.write_ended = now;
  }
  if (const int shard = shard_ ? named_shard(topology_, completion.extra) : -1;
      shard >= 0 && shard != shard_)
    return;
  if (!working) service.failed = now;
  if (op_class::decides(completion.type, op_class::error_of(completion))) service.served = now;
  tally.ok += ok;
  tally.writes_ok += ok && request.writes;
  // A failed comparison needs no disk and no quorum, so it says nothing of the writes after it.
  if (request.writes) tally.write_answered = working || tally.writes_ok > 0;
  tally.compactions += ok && completion.f == f::compact;
}

void Tallies::restart() {
  std::ranges::fill(tallies_, Tally{});
  services_.clear();
  for (Request& request : requests_) request.tallied = false;
  for (Worker worker = 0; worker < workers_; ++worker)
    tallies_[node_of_worker_[worker]].asked |= requests_[worker].open;
}

bool Tallies::has_open_write() const {
  return std::ranges::any_of(requests_, [](const Request& one) { return one.open && one.writes; });
}

Tally Tallies::of(const NodeSet& nodes) const {
  Tally sum;
  for (const int node : nodes) {
    sum.asked |= tallies_[node].asked;
    sum.invoked |= tallies_[node].invoked;
    sum.answered |= tallies_[node].answered;
    sum.write_asked |= tallies_[node].write_asked;
    sum.write_answered |= tallies_[node].write_answered;
    sum.writes_open += tallies_[node].writes_open;
    sum.write_ended = std::max(sum.write_ended, tallies_[node].write_ended);
    sum.ok += tallies_[node].ok;
    sum.writes_ok += tallies_[node].writes_ok;
    sum.compactions += tallies_[node].compactions;
  }
  return sum;
}

bool Tallies::has_outage(const NodeSet& nodes, Nanos since, ServiceGrain grain) const {
  const auto is_theirs = [&](const Service& one) {
    return std::ranges::count(nodes, one.node) > 0;
  };
  return std::ranges::any_of(services_, [&](const Service& asked) {
    const auto serves_it = [&](const Service& one) {
      return one.served >= since && one.writes == asked.writes &&
             (grain == ServiceGrain::kReadsOrWrites || one.kind == asked.kind) && is_theirs(one);
    };
    return (asked.open > 0 || asked.failed >= since) && is_theirs(asked) &&
           std::ranges::none_of(services_, serves_it);
  });
}

}  // namespace assay
