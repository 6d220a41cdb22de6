// Records the replicas' hashes between episodes, because a snapshot may soon replace a wrong copy.
// On the Loop's thread.
#pragma once

#include <memory>

#include "targets/api/target.h"

namespace assay {

class ReplicaComparison : public std::enable_shared_from_this<ReplicaComparison> {
 public:
  using Record = std::function<void(const NodeInfo&, const Value& hashes)>;

  ReplicaComparison(Loop& loop, Target& target, Layout layout, Record record)
      : loop_(loop), target_(target), layout_(std::move(layout)), record_(std::move(record)) {}

  // Call it once no client waits for an answer, and send no request until it has ended.
  void begin(std::vector<int> nodes);
  bool is_under_way() const { return is_under_way_; }
  bool is_possible() const { return useless_ < 3; }

 private:
  void ask();
  void end_round();

  Loop& loop_;
  Target& target_;
  const Layout layout_;
  const Record record_;
  std::vector<int> nodes_;
  std::map<int, Value> answers_, earlier_;  // by node
  Nanos limit_;
  bool is_under_way_ = false;
  int useless_ = 0;  // comparisons in a row that recorded nothing
};

}  // namespace assay
