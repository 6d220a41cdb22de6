#include "harness/run/fill/fill_clients.h"

#include <algorithm>

namespace assay {
namespace {

Runner::Ports fill_ports(Loop& loop, const ClusterPlan& plan, const FillSessions& sessions) {
  const auto node_of = [&plan](Worker worker) -> const NodeInfo& {
    return plan.layout.nodes[plan.client_nodes[worker / plan.fill_clients_per_node()]];
  };
  return {.open_client =
              [&loop, &plan, &sessions, node_of](Worker worker, auto done) {
                if (sessions.client_for)
                  if (auto client = sessions.client_for(worker, node_of(worker)))
                    return done(std::move(client));
                plan.target->open_client(loop, node_of(worker), std::move(done));
              },
          .node_of = [node_of](Worker worker) { return Symbol(node_of(worker).name); },
          .ends_session =
              [&sessions, node_of](Worker worker, const Op& completion) {
                return sessions.ends_session &&
                       sessions.ends_session(worker, node_of(worker), completion);
              }};
}

}  // namespace

class FillClients::Dispatcher final : public Generator {
 public:
  explicit Dispatcher(FillClients& clients) : clients_(clients) {}

  Next next(const Context& context) override {
    for (Worker worker = 0; worker < context.end; ++worker) {
      if (queue_of(worker).empty() || !context.workers->is_free(worker)) continue;
      Op op = queue_of(worker).front().first;
      op.time = context.now;
      return Next::ready(std::move(op), worker);
    }
    return Next::pending();
  }

  void taken(const Context&, const Next& next) override {
    waiting_[next.worker] = std::move(queue_of(next.worker).front().second);
    queue_of(next.worker).pop_front();
  }

  void update(const Context&, Worker worker, const Op& completion) override {
    --clients_.open_[worker / clients_.per_node_];
    std::exchange(waiting_[worker], nullptr)(completion);
  }

 private:
  std::deque<Request>& queue_of(Worker worker) {
    return clients_.queues_[worker / clients_.per_node_];
  }

  FillClients& clients_;
  std::map<Worker, Done> waiting_;
};

FillClients::FillClients(Loop& loop, const ClusterPlan& plan, const FillSessions& sessions)
    : per_node_(plan.fill_clients_per_node()),
      queues_(plan.client_nodes.size()),
      open_(queues_.size()),
      unrecorded_(loop, no_file_, {}),
      runner_(loop, unrecorded_,
              {.clients = per_node_ * plan.client_node_count(), .op_timeout = plan.spec.op_timeout},
              fill_ports(loop, plan, sessions)) {
  unrecorded_.close();
  runner_.run(std::make_unique<Dispatcher>(*this), [] {});
}

void FillClients::send(int node, Op op, Done done) {
  ++open_[node];
  queues_[node].emplace_back(std::move(op), std::move(done));
  runner_.ask_again();
}

bool FillClients::is_idle() const { return std::ranges::count(open_, 0) == std::ssize(open_); }

void FillClients::stop() { runner_.stop(); }

}  // namespace assay
