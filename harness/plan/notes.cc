#include "harness/plan/notes.h"

#include <algorithm>
#include <functional>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "checkers/claims/claims.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/aging.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

bool asks(const WorkloadRun& load, Symbol op) {
  const auto ops = load.ops();
  return std::find(ops.begin(), ops.end(), op) != ops.end();
}

// The reads are not among it: the checker that leaves them out says so, with their number.
void note_what_is_not_claimed(Plan& plan) {
  const Claims claims = plan.target->claims();
  if (!claims.guarded_write && !plan.own_workload &&
      std::ranges::none_of(plan.load->ops(), is_message_call))
    plan.not_claimed.emplace_back(
        "conditional writes are not claimed: workloads that require them are skipped");
  if (!claims.orderable && !claims.token_kind.empty())
    plan.not_claimed.emplace_back(
        "ordered version tokens (" + claims.token_kind +
        "): tokens are only compared for equality, and a watch cannot start from one");
  if (!claims.failover && plan.layout.nodes.size() > 1)
    plan.not_claimed.emplace_back(
        "failover: progress is required only while the first node reaches a majority");
  if (!claims.guaranteed_failover && plan.layout.nodes.size() > 1)
    plan.not_claimed.emplace_back(
        "guaranteed failover: progress is required only while every node is healthy");
  if (claims.leased_reads)
    plan.not_claimed.emplace_back("fresh reads while a process is paused or a clock is wrong");
  if (!claims.quorum_writes && plan.layout.nodes.size() > 1)
    plan.not_claimed.emplace_back(
        "quorum writes: a node without a majority may acknowledge writes");
  if (plan.starts_nodes && claims.durable != Durability::kSync)
    plan.not_claimed.emplace_back("acknowledged writes are not claimed to survive power loss");
  const bool converges = claims_under_test(plan).converges;
  if (converges)
    plan.not_claimed.emplace_back("one order of writes: any of the concurrent ones may win");
  if (converges && asks(*plan.load, f::watch))
    plan.not_claimed.emplace_back(
        "complete and ordered watches: only that their values were written");
  if (claims.watch && !asks(*plan.load, f::watch))
    plan.not_tested.emplace_back("watches: use --workload watch");
}

void note_what_is_not_tested(Plan& plan) {
  if (plan.in_process) return;
  if (!plan.starts_nodes) {
    for (const char* what : {"power loss", "clocks", "disks", "membership", "exits and logs"})
      plan.not_tested.push_back(std::string(what) + ": " + plan.spec.target + " starts no nodes");
    return;
  }
  const ClientPrograms* programs = plan.target->client_programs();
  bool holds_one = false;
  for (int worker = 0; worker < plan.concurrency; ++worker) holds_one |= plan.is_held(worker);
  if (programs != nullptr && programs->can_hold() && !plan.spec.measure && !holds_one)
    plan.not_tested.emplace_back(
        "the workload on an old and a new leader at once: none of its workers is held to a node");
  if (plan.is_simulated())
    plan.not_tested.emplace_back(
        "real processes: sockets, files, threads and clocks are simulated (--backend process)");
  const auto injects = [&](FaultEffect effect) {
    return std::ranges::any_of(plan.faults, [&](const PlannedFault& fault) {
      return fault.nemesis->traits().effect == effect;
    });
  };
  if (!injects(FaultEffect::kPowerLoss))
    plan.not_tested.emplace_back(
        "power loss: SIGKILL preserves the page cache, so a missing fsync goes undetected "
        "(--nemesis power-loss)");
  // A stalled connection has the same effect, but is not a slow link.
  const Nemesis* slow_links = &standard_nemesis(FaultEffect::kDelay);
  if (plan.spec.script.is_null() &&
      std::ranges::count(plan.faults, slow_links, &PlannedFault::nemesis) == 0)
    plan.not_tested.emplace_back("slow links: --nemesis does not include delay");
  if (!injects(FaultEffect::kClock))
    plan.not_tested.emplace_back("clocks: the nodes share one clock");
  if (!injects(FaultEffect::kDiskFull) && !injects(FaultEffect::kDiskError))
    plan.not_tested.emplace_back("disks: no full or failing disk (--nemesis disk-full,disk-error)");
  if (!injects(FaultEffect::kMembership))
    plan.not_tested.emplace_back("membership: the members do not change");
}

}  // namespace

// What the target serves and nothing would ask for. A script may delete.
void note_what_nobody_asks_for(Plan& plan) {
  static const std::vector<OwnWorkloadDesign> stock_designs = stock_workloads();
  for (Symbol op : plan.target->ops()) {
    const auto asks = [op](const Workload* workload) {
      const auto ops = workload->ops();
      return std::find(ops.begin(), ops.end(), op) != ops.end();
    };
    const auto in_stock = [&](const OwnWorkloadDesign& stock) {
      return std::ranges::count(stock.ops, op) > 0 &&
             way_to_serve(*plan.target, stock.ops) == StockCalls::kServed;
    };
    if (op == f::delete_ || op == f::load || std::ranges::any_of(stock_designs, in_stock) ||
        std::any_of(all_workloads().begin(), all_workloads().end(), asks))
      continue;
    plan.not_tested.push_back(std::string(op.text()) + ": no workload uses this operation");
  }
}

void note_limits(Plan& plan) {
  note_what_is_not_claimed(plan);
  note_what_is_not_tested(plan);
  if (!plan.fill.backups.empty() && !has_only_plain_changes(plan))
    plan.not_tested.emplace_back(
        "this workload's keys in a restored backup: only write, cas and delete are followed");
  if (plan.stock_calls == StockCalls::kOnCompareAndSet)
    plan.not_tested.emplace_back(
        "the store's own calls for this workload: it is built on read and cas");
  for (const OptionRole role : plan.unmapped_roles)
    plan.not_tested.push_back(
        fmt::format("the preset {}: the target maps no option to it", info_of(role).name));
}

}  // namespace assay
