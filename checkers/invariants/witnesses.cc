#include "checkers/invariants/witnesses.h"

#include <algorithm>

namespace assay {

Witnesses::Witnesses(const History& history)
    : routing_(history.header()), restarts_(outages(history)) {
  std::erase_if(restarts_, [](const FaultInterval& fault) {
    return fault.of_links() || fault.effect == FaultEffect::kPause ||
           fault.effect == FaultEffect::kClock;
  });
}

Value Witnesses::place_of(const Operation& op) const {
  if (op.node().empty()) return op.process().id;
  return routing_.hides_replica(op) ? Value() : Value(routing_.receiver(op));
}

bool Witnesses::may_forget_between(const Operation& read, const Operation& later) const {
  return std::ranges::any_of(restarts_, [&](const FaultInterval& fault) {
    return fault.asked <= later.return_time() && fault.healed_at >= read.invoke_time() &&
           (read.node().empty() || std::ranges::count(fault.victims, routing_.receiver(read)) > 0);
  });
}

}  // namespace assay
