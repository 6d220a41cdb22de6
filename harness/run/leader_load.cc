#include "harness/run/leader_load.h"

#include <algorithm>

#include "checkers/cluster/demand.h"

namespace assay {
namespace {

constexpr int64_t kRequestsPerRefusal = 10;
// No node rests once the store has not served for this long.
constexpr Nanos kLeaderSilence = milliseconds(250);

class LeaderLoad final : public Generator {
 public:
  LeaderLoad(std::vector<int> node_of_worker, int nodes, Gen load)
      : node_of_worker_(std::move(node_of_worker)), nodes_(nodes), load_(std::move(load)) {}

  Next next(const Context& context) override {
    if (context.now >= rest_until_) return load_->next(context);
    Workers available = *context.workers;
    const Worker end = std::min(context.end, static_cast<Worker>(node_of_worker_.size()));
    for (Worker worker = context.begin; worker < end; ++worker)
      if (available.is_free(worker) && rests(node_of(worker))) available.occupy(worker);
    Next next = load_->next({context.now, &available, context.begin, context.end});
    next.wake = std::min(next.wake, rest_until_);
    return next;
  }

  void taken(const Context& context, const Next& next) override {
    load_->taken(context, next);
    if (is_ours(next.worker)) node_of(next.worker).last_request = ++requests_;
  }

  void update(const Context& context, Worker worker, const Op& done) override {
    load_->update(context, worker, done);
    if (!is_ours(worker)) return;
    static const Symbol refused("refused");
    node_of(worker).refuses =
        demand::was_redirected(done) || (done.error && done.error->cls == refused);
    if (demand::was_decided(done)) rest_until_ = context.now + kLeaderSilence;
  }

 private:
  struct Node {
    bool refuses = false;
    int64_t last_request = 0;
  };

  bool is_ours(Worker worker) const { return worker < std::ssize(node_of_worker_); }
  Node& node_of(Worker worker) { return nodes_[node_of_worker_[worker]]; }
  bool rests(const Node& node) const {
    return node.refuses &&
           requests_ - node.last_request < kRequestsPerRefusal * (std::ssize(nodes_) - 1);
  }

  const std::vector<int> node_of_worker_;
  std::vector<Node> nodes_;
  Gen load_;
  int64_t requests_ = 0;
  Nanos rest_until_{};
};

}  // namespace

Gen following_the_leader(std::vector<int> node_of_worker, int nodes, Gen load) {
  return std::make_unique<LeaderLoad>(std::move(node_of_worker), nodes, std::move(load));
}

}  // namespace assay
