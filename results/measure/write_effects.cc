#include "results/measure/write_effects.h"

#include <algorithm>
#include <set>

#include "checkers/claims/claimed.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/claims/routing.h"
#include "checkers/cluster/demand.h"

namespace assay {
namespace {

bool sets_register(Symbol what) { return what == f::write || what == f::cas || what == f::delete_; }

bool is_acknowledged_write(const Operation& op) {
  return op.type() == OpType::kOk && demand::is_write(op);
}

// Prompt reads and conflicts keep nobody waiting: a workload that has only those is pausing. A
// read that hangs or fails does, because it holds up the write that would follow it.
bool kept_client_waiting(const Operation& op) {
  constexpr Nanos kPrompt = milliseconds(100);
  return op.f() != f::watch && (!demand::was_decided(op) || is_acknowledged_write(op) ||
                                op.return_time() - op.invoke_time() > kPrompt);
}

// The nodes whose last answer before `time` claimed to lead the highest term.
std::vector<Symbol> leaders_before(const std::vector<StatusSample>& samples, Nanos time) {
  std::map<Symbol, int64_t> terms;
  for (const StatusSample& sample : samples) {
    if (sample.time > time) break;
    if (sample.reachable()) terms.erase(sample.node);
    if (sample.role == "leader") terms[sample.node] = sample.term;
  }
  int64_t highest = -1;
  for (const auto& [node, term] : terms) highest = std::max(highest, term);
  std::vector<Symbol> leaders;
  for (const auto& [node, term] : terms)
    if (term == highest) leaders.push_back(node);
  return leaders;
}

// `acks` are ordered by completion. Without probes only time in which `clients` waited counts.
std::optional<Measurement> longest_write_gap(const std::vector<Operation>& acks,
                                             const Routing& routing, const FaultInterval& fault,
                                             const std::vector<Symbol>& majority,
                                             const std::optional<demand::Load>& clients) {
  std::optional<demand::Demand> waiting;
  if (clients) waiting.emplace(*clients, MajoritySpan{fault.asked, fault.end, majority});
  const auto length = [&](Nanos from, Nanos to) {
    return waiting ? waiting->within(from, to).value_or(demand::Gap{}).length() : to - from;
  };
  Nanos last = fault.asked;
  Nanos longest;
  bool resumed = false;
  for (auto ack = std::ranges::lower_bound(acks, fault.asked, {}, &Operation::return_time);
       ack != acks.end() && ack->return_time() <= fault.end; ++ack) {
    // What an isolated node acknowledges is no sign of a failover.
    if (const Symbol node = routing.contact(*ack); ack->return_time() > fault.begin &&
                                                   !node.empty() &&
                                                   std::ranges::count(majority, node) == 0)
      continue;
    longest = std::max(longest, length(last, ack->return_time()));
    last = ack->return_time();
    resumed |= ack->invoke_time() > fault.begin;
  }
  const Nanos open = length(last, fault.end);
  if (waiting && !resumed && open == Nanos{}) return std::nullopt;  // nobody tried to write
  const bool censored = !resumed || open > std::max(longest, milliseconds(250));
  const ValueBound ended = waiting ? ValueBound::kAtMost : ValueBound::kExact;
  return Measurement{to_seconds(std::max(longest, open)), censored ? ValueBound::kAtLeast : ended};
}

Value value_set_by(const Operation& op) {
  if (op.f() == f::delete_) return {};
  const Value argument = op.argument();
  const bool is_pair = op.f() == f::cas && argument.is_array() && argument.as_array().size() == 2;
  return is_pair ? argument.as_array()[1] : argument;
}

// `ops` are the successful reads and the possible writes of one key, by invocation.
Nanos staleness_of_key(const std::vector<Operation>& ops, const Value& initial) {
  // The earliest acknowledgement among the writes from each index on.
  std::vector<Nanos> first_ack(ops.size() + 1, kNever);
  for (size_t i = ops.size(); i-- > 0;)
    first_ack[i] =
        std::min(first_ack[i + 1], is_acknowledged_write(ops[i]) ? ops[i].return_time() : kNever);
  std::vector<Operation> reads = ops;
  std::erase_if(reads, [](const Operation& op) { return op.f() != f::read; });
  std::ranges::sort(reads, {}, &Operation::return_time);

  // The latest time at which each value can have been written, by the writes invoked so far.
  std::map<uint64_t, Nanos> written{{initial.hash(), Nanos{-1}}};
  auto next = ops.begin();
  Nanos worst;
  for (const Operation& read : reads) {
    for (; next != ops.end() && next->invoke_time() <= read.return_time(); ++next) {
      if (next->f() == f::read) continue;
      Nanos& latest = written[value_set_by(*next).hash()];
      latest = std::max(latest, next->type() == OpType::kOk ? next->return_time() : kNever);
    }
    const auto source = written.find(read.result().hash());
    if (source == written.end()) continue;
    const auto later = std::ranges::upper_bound(ops, source->second, {}, &Operation::invoke_time);
    const Nanos overwritten = first_ack[later - ops.begin()];
    if (overwritten < read.invoke_time()) worst = std::max(worst, read.invoke_time() - overwritten);
  }
  return worst;
}

}  // namespace

std::vector<WriteGap> measure_write_gaps(const History& history, Nanos load_end) {
  std::vector<Operation> acks;
  for (size_t id = 0; id < history.size(); ++id)
    if (is_acknowledged_write(history[id])) acks.push_back(history[id]);
  if (acks.empty()) return {};
  std::ranges::sort(acks, {}, &Operation::return_time);
  std::optional<demand::Load> clients;
  if (std::ranges::none_of(acks, is_probe)) clients.emplace(history, kept_client_waiting);
  const auto samples = status_samples(history);
  const auto faults = fault_intervals(history);

  std::vector<WriteGap> gaps;
  bool single_leader = false;
  for (FaultInterval fault : faults) {
    fault.end = std::min(fault.end, load_end);
    // An action is at work before its start completes, and takes no node out of the majority.
    std::vector<FaultInterval> others;
    const bool is_action = traits_of(history.header(), fault.kind).action.has_value();
    if (is_action) {
      fault.begin = fault.asked;
      std::ranges::copy_if(faults, std::back_inserter(others),
                           [&](const FaultInterval& one) { return one.kind != fault.kind; });
    }
    if (!fault.bit || fault.begin >= fault.end || missed_its_leader(fault)) continue;
    const auto majority =
        connected_majority(history.header(), is_action ? others : faults, fault.begin, fault.end);
    const auto leaders = leaders_before(samples, fault.asked);
    single_leader |= leaders.size() == 1;
    // A second leader left over from an earlier fault would pass for an instant failover.
    if (majority.empty() || (single_leader && leaders.size() > 1)) continue;
    const auto gap = longest_write_gap(acks, Routing(history.header()), fault, majority, clients);
    if (!gap) continue;
    gaps.push_back(
        {fault.kind, leaders.size() == 1 && std::ranges::count(majority, leaders[0]) == 0, *gap});
  }
  return gaps;
}

std::optional<Measurement> count_lost_writes(const History& history) {
  std::map<Symbol, Value> acknowledged;
  std::map<Symbol, std::map<Symbol, bool>> found;  // node -> key -> present
  // If reads may lag, a write counts as long as any node has it.
  const bool pooled = !claimed::linearizable_reads(history.header());
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk || !is_probe(op)) continue;
    if (op.f() == f::write) acknowledged[op.key()] = op.argument();
    if (op.f() == f::read && acknowledged.contains(op.key()))
      found[pooled ? Symbol() : op.node()][op.key()] |= op.result() == acknowledged[op.key()];
  }
  size_t most_read = 0;
  for (const auto& [node, keys] : found) most_read = std::max(most_read, keys.size());
  std::set<int64_t> missing;
  for (const auto& [node, keys] : found)
    if (keys.size() == most_read)
      missing.insert(std::ranges::count_if(keys, [](const auto& key) { return !key.second; }));
  if (missing.empty()) return std::nullopt;
  const bool exact = most_read == acknowledged.size() && missing.size() == 1;
  return Measurement{static_cast<double>(*missing.begin()),
                     exact ? ValueBound::kExact : ValueBound::kAtLeast};
}

std::optional<Nanos> measure_staleness(const History& history) {
  if (!history.header().model.ends_with("register")) return std::nullopt;
  std::map<Symbol, std::vector<Operation>> by_key;
  bool any_read = false;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.f() == f::txn) return std::nullopt;  // its writes would be missed
    const bool read = op.f() == f::read && op.type() == OpType::kOk;
    if (is_probe(op) || !(read || (sets_register(op.f()) && op.type() != OpType::kFail))) continue;
    any_read |= read;
    by_key[op.key()].push_back(op);
  }
  if (!any_read) return std::nullopt;
  Nanos worst;
  for (const auto& [key, ops] : by_key)
    worst = std::max(worst, staleness_of_key(ops, history.header().initial_of(key)));
  return worst;
}

}  // namespace assay
