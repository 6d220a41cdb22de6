#include "harness/run/replica_comparison.h"

#include <algorithm>

namespace assay {

void ReplicaComparison::begin(std::vector<int> nodes) {
  if (nodes.size() < 2 || std::exchange(is_under_way_, true)) return;
  nodes_ = std::move(nodes);
  answers_.clear();
  limit_ = loop_.now() + seconds(1);
  ask();
}

void ReplicaComparison::ask() {
  earlier_ = std::exchange(answers_, {});
  for (const int node : nodes_)
    target_.chain(loop_, layout_.nodes[node], 1,
                  [weak = weak_from_this(), node](const Result<Value>& hashes) {
                    const auto self = weak.lock();
                    if (!self) return;
                    self->answers_[node] = hashes ? *hashes : Value();
                    if (self->answers_.size() == self->nodes_.size()) self->end_round();
                  });
}

// A client need not read an index and its hash at once, so only an answer that is repeated counts.
void ReplicaComparison::end_round() {
  constexpr Nanos kPause = milliseconds(40);
  const Topology topology = layout_.topology();
  std::erase_if(answers_, [](const auto& answer) { return !answer.second.is_object(); });
  std::map<int, Value> positions;  // by group
  bool has_settled = answers_ == earlier_;
  for (const auto& [node, hashes] : answers_)
    has_settled &= positions.try_emplace(topology.group_of(node), hashes["from"]).first->second ==
                   hashes["from"];
  if (!has_settled && loop_.now() < limit_)
    return loop_.at(loop_.now() + kPause, [weak = weak_from_this()] {
      if (const auto self = weak.lock()) self->ask();
    });
  is_under_way_ = false;
  useless_ = has_settled && !answers_.empty() ? 0 : useless_ + 1;
  if (has_settled)
    for (const auto& [node, hashes] : answers_) record_(layout_.nodes[node], hashes);
}

}  // namespace assay
