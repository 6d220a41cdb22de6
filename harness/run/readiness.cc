#include "harness/run/readiness.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

constexpr Nanos kReadyWithin = seconds(10);

using SharedReadiness = std::shared_ptr<const Readiness>;

// Goes on with `next` after a step that succeeded.
Callback<void> then_step(const SharedReadiness& ready, void (*next)(const SharedReadiness&)) {
  return [ready, next](const Result<void>& result) {
    if (ready->abandoned()) return;
    result ? next(ready) : ready->done(result);
  };
}

void be_ready(const SharedReadiness& ready) { ready->done({}); }

void observe_voters(const SharedReadiness& ready) {
  if (ready->cluster == nullptr) return be_ready(ready);
  ready->cluster->watch_voters([next = then_step(ready, be_ready)] { next({}); });
}

void check_members(const SharedReadiness& ready) {
  // Custom faults do not use the target's membership commands, whatever their effect.
  const Nemesis* changes_members = &standard_nemesis(FaultEffect::kMembership);
  if (std::ranges::count(ready->plan.cluster_faults, changes_members, &PlannedFault::nemesis) == 0)
    return observe_voters(ready);
  ready->cluster->check_member_list(then_step(ready, observe_voters));
}

void check_clients(const SharedReadiness& ready) {
  try_clients_aloud(ready->loop, *ready->plan.target, ready->awaited,
                    then_step(ready, check_members));
}

// Empty once the load can begin.
std::string what_is_awaited(const Readiness& ready) {
  if (ready.cluster != nullptr) {
    if (ready.observer.has_leaders() || ready.plan.target->claims().election_timeout_min == Nanos{})
      return "";
    return "no node became leader within 10 s of the start: see the logs in " +
           ready.folder.file("nodes");
  }
  for (const NodeInfo& node : ready.plan.layout.nodes)
    if (!ready.observer.status(node.index).is_object())
      return fmt::format("{} at {} does not answer", node.name,
                         endpoint(node.address, node.client_port));
  return "";
}

void await_statuses(const SharedReadiness& ready) {
  ready->observer.watch([ready, limit = ready->loop.now() + kReadyWithin] {
    if (ready->abandoned()) return true;
    const std::string awaited = what_is_awaited(*ready);
    if (!awaited.empty() && ready->loop.now() < limit) return false;
    awaited.empty() ? check_clients(ready) : ready->done(environment_error(awaited));
    return true;
  });
}

}  // namespace

void try_clients_aloud(Loop& loop, Target& target, std::function<void(const std::string&)> awaited,
                       const Callback<void>& done) {
  constexpr Nanos kSlowStart = seconds(3);
  const auto has_ended = std::make_shared<bool>(false);
  if (target.client_programs() != nullptr)
    loop.at(loop.now() + kSlowStart, [has_ended, awaited = std::move(awaited)] {
      if (!*has_ended)
        awaited(
            "waiting for the client programs to answer a first request: each response is one "
            "line on standard output, which the program must flush");
    });
  target.try_clients(loop, [has_ended, done](const Result<void>& tried) {
    *has_ended = true;
    done(tried);
  });
}

void await_readiness(Readiness readiness) {
  const auto ready = std::make_shared<const Readiness>(std::move(readiness));
  if (ready->cluster != nullptr) return ready->cluster->set_up(then_step(ready, await_statuses));
  ready->plan.target->existing_cluster()->check_access(ready->loop,
                                                       then_step(ready, await_statuses));
}

}  // namespace assay
