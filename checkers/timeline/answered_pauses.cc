#include "checkers/timeline/answered_pauses.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/routing.h"
#include "checkers/history/message_calls.h"

namespace assay {
namespace {

// A client may complete the excluded operations from its buffer, or after waiting in vain.
bool needed_the_server(const Operation& op) {
  const Symbol what = op.f();
  return op.type() == OpType::kOk && what != f::watch && what != f::ack && what != f::dequeue &&
         what != f::log_poll;
}

size_t first_invoked_after(const History& history, Nanos time) {
  size_t low = 0, high = history.size();
  while (low < high) {
    const size_t middle = low + (high - low) / 2;
    if (history[middle].invoke_time() <= time) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  return low;
}

// Whether the victim may have been resumed on its own by then, or replaced by a new process.
bool may_run_again(const History& history, const FaultInterval& pause, Symbol victim, Nanos time) {
  const auto resumes = [&](const NemesisOp& op) {
    return stopped_fault(op.invocation.f) == pause.kind && op.invocation.time <= time &&
           op.completion.time == pause.healed_at_of(victim);
  };
  const auto restarts = [&](const Observation& line) {
    return (line.op.f == f::exit || line.op.f == f::start) && line.op.time >= pause.asked &&
           line.op.time <= time && line.op.value.text_or("node", "") == victim.text();
  };
  return std::ranges::any_of(history.nemesis(), resumes) ||
         std::ranges::any_of(history.observations(), restarts);
}

void discount_if_answered(const History& history, FaultInterval& pause) {
  std::vector<Symbol> stopped = pause.victims;
  const Routing routing(history.header());
  for (size_t id = first_invoked_after(history, pause.begin); id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.invoke_time() >= pause.end) return;
    if (!needed_the_server(op) || op.return_time() >= pause.end) continue;
    const Symbol node = routing.contact(op);
    if (std::erase(stopped, node) == 0 || may_run_again(history, pause, node, op.return_time()))
      continue;
    pause.bit = false;
    pause.evidence = fmt::format(
        "{} served a request at {} while it was paused: its server may have detached, or the "
        "client may use another node (claims.routing)",
        node.text(), format_point(op.return_time()));
    return;
  }
}

}  // namespace

void discount_answered_pauses(const History& history, std::vector<FaultInterval>& faults) {
  for (FaultInterval& fault : faults)
    if (fault.effect == FaultEffect::kPause && fault.bit) discount_if_answered(history, fault);
}

}  // namespace assay
