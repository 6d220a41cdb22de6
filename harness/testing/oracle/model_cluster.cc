#include "harness/testing/oracle/model_cluster.h"

#include <csignal>

#include "checkers/base/formatting.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/vocabulary.h"
#include "targets/backends/sim/network.h"

namespace assay::oracle {

ModelCluster::ModelCluster(const Design& design, Truth& truth, Loop& loop, Rng rng)
    : design_(design), loop_(loop), rng_(rng.stream("routers")), machines_(design.nodes()) {
  if (++truth.runs == 1 && truth.signal_at != kNever)
    loop.at(truth.signal_at, [] { std::raise(SIGTERM); });
  for (int shard = 0; shard < design.shards; ++shard)
    shards_.emplace_back(design, truth, loop, shard == 0 ? rng : Rng(rng_.next()),
                         shard * design.replicas());
  for (FlawedStore& shard : shards_)
    shard.replication().on_commit([this](const Op& op) { copies_.commit(op); });
}

void ModelCluster::restore(int number) {
  std::vector<std::vector<Op>> writes(shards_.size());
  for (const Op& write : copies_.restore(number)) writes[shard_of(write)].push_back(write);
  for (size_t shard = 0; shard < shards_.size(); ++shard)
    shards_[shard].replication().start_over(writes[shard]);
  for (FlawedStore& shard : shards_) shard.trigger(FlawTrigger::kRestore);
}

void ModelCluster::load(int node, const Op& op, size_t row, const Reply& reply) {
  if (row == op.value.as_array().size()) return reply(complete(op, OpType::kOk));
  const Value::Array& pair = op.value.as_array()[row].as_array();
  request(node, {.f = f::write, .key = pair[0].as_symbol(), .value = pair[1]},
          [=, this](const Op& done) {
            done.type == OpType::kOk ? load(node, op, row + 1, reply) : reply(done);
          });
}

void ModelCluster::boot(sim::Machine& machine) {
  machines_[machine.index()] = &machine;
  if (!is_router(machine.index())) store_of(machine.index()).boot(machine);
}

void ModelCluster::crash(int node) {
  has_crashed_ = true;
  if (!is_router(node)) store_of(node).crash(replica(node));
  if (shutting_down_.erase(node) == 0 && design_.item_flaw == ItemFlaw::kLastShardForgets &&
      node / design_.replicas() == design_.shards - 1)
    forget_if_leader(node);
}

void ModelCluster::shut_down(int node) {
  shutting_down_.insert(node);
  if (design_.item_flaw == ItemFlaw::kSigtermForgets && !is_router(node)) forget_if_leader(node);
}

// Where nobody can see who leads, it is a fixed node.
void ModelCluster::forget_if_leader(int node) {
  if (replica(node) == (design_.shows_leader() ? store_of(node).replication().leader() : 0))
    forgetful_.insert(node / design_.replicas());
}

void ModelCluster::tick(int node) {
  if (is_router(node)) return;
  store_of(node).tick(replica(node));
  const Replication& shard = store_of(node).replication();
  for (int router = design_.nodes() - design_.routers; router < design_.nodes(); ++router)
    if (shard.has_quorum(replica(node)))
      send(node, router, [=, this] { offered_[{router, node}] = loop_.now(); });
  // A correct store might be unavailable too.
  const bool is_routed = std::ranges::any_of(
      offered_, [&](const auto& offer) { return loop_.now() - offer.second < kTick * 3; });
  if ((design_.routers > 0 && !is_routed) || machines_[node]->network().has_slow_link())
    store_of(node).excuse_stall();
}

void ModelCluster::send(int from, int to, std::function<void()> deliver) {
  if (ready_machine(to) == nullptr) return;
  messages_.push_back(std::move(deliver));
  machines_[from]->send(to, fmt::format("r{}", messages_.size() - 1));
}

void ModelCluster::receive(int node, std::string_view message) {
  if (!message.starts_with('r')) return store_of(node).replication().receive(message);
  if (const auto deliver =
          std::exchange(messages_[std::stoul(std::string(message.substr(1)))], nullptr))
    deliver();
}

int ModelCluster::shard_of(const Op& op) const {
  return op.key.empty() ? 0 : op.key.text().back() % design_.shards;
}

void ModelCluster::request(int node, const Op& op, const Reply& reply) {
  copies_.note_request(op);
  if (design_.refuses_largest_value && op.f == f::write && op.key.text() == "limit")
    return std::exchange(has_ignored_largest_, true) ? reply(refusal(op, "unavailable")) : void();
  const CopyBug bug = has_crashed_ ? design_.copies.flaw : CopyBug::kNone;
  const bool trickles = (op.f == f::list_view && bug == CopyBug::kViewTrickles) ||
                        (op.f == f::load && bug == CopyBug::kImportTrickles);
  if ((op.f == f::load && bug == CopyBug::kImportSticks) || (trickles && rng_.chance(9, 10)))
    return reply(refusal(op, "unavailable"));
  if (op.f == f::load) return load(node, op, 0, reply);
  if (op.f == f::list || op.f == f::list_view)
    return request(node, {.f = f::read, .key = op.key}, [=, this](Op done) {
      done.value = copies_.rows(op);
      if (design_.copies.list_time_per_key == Nanos{}) return reply(done);
      lists_busy_until_ = std::max(lists_busy_until_, loop_.now()) +
                          design_.copies.list_time_per_key * copies_.size();
      loop_.at(lists_busy_until_, [=] { reply(done); });
    });
  if (design_.item_flaw == ItemFlaw::kIgnoresDeletes && op.f == f::delete_)
    return request(node, {.f = f::read, .key = op.key}, [op, reply](Op done) {
      done.f = op.f;
      done.value = op.value;
      reply(done);
    });
  is_router(node) ? route(node, op, reply) : store_of(node).request(replica(node), op, reply);
}

void ModelCluster::route(int router, const Op& op, const Reply& reply) {
  std::vector<int> nodes;
  for (const auto& [link, heard] : offered_)
    if (link.first == router && link.second / design_.replicas() == shard_of(op) &&
        loop_.now() - heard < kTick * 3)
      nodes.push_back(link.second);
  if (nodes.empty()) return reply(refusal(op, "unavailable"));
  const int node = nodes[rng_.below(nodes.size())];
  send(router, node, [=, this] {
    store_of(node).request(replica(node), op,
                           [=, this](const Op& done) { send(node, router, [=] { reply(done); }); });
  });
}

Op ModelCluster::deliver(int node, const Op& request, Op answer) {
  if (request.f == f::read &&
      (forgetful_.contains(shard_of(request)) || copies_.has_lost(request.key.text())))
    answer.value = {};
  if (request.f == f::read && answer.type == OpType::kOk &&
      copies_.has_returned(request.key.text()))
    answer.value = 1;
  if (design_.item_flaw == ItemFlaw::kCutsLargeValues && answer.value.is_string())
    answer.value = answer.value.as_text().substr(0, design_.value_bytes_max - 10);
  if (design_.shards > 1)
    answer.extra = Value::object({{Symbol("shard"), fmt::format("data{}", shard_of(request) + 1)}});
  return shards_[shard_of(request)].deliver(replica(node), request, std::move(answer));
}

void ModelCluster::end_run() {
  for (FlawedStore& shard : shards_) shard.end_run();
}

sim::Machine* ModelCluster::ready_machine(int node) {
  if (!is_router(node)) return store_of(node).replication().ready_machine(replica(node));
  return machines_[node] != nullptr && machines_[node]->listens() ? machines_[node] : nullptr;
}

Value ModelCluster::status(int node) {
  return is_router(node) ? Value::object({}) : store_of(node).replication().status(replica(node));
}

}  // namespace assay::oracle
