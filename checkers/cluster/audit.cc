#include "checkers/cluster/audit.h"

#include <algorithm>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/routing.h"
#include "checkers/claims/topology.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

// Each of the audit's own writes is a kind of its own, which no other success makes up for.
ClientRequest as_own_kind(ClientRequest request, AuditWrite purpose) {
  if (purpose == AuditWrite::kMatchingCas) {
    request.kind = Symbol(fmt::format("matching cas of the key {}", request.key.text()));
    return request;
  }
  request.kind = Symbol(purpose == AuditWrite::kOldKey
                            ? fmt::format("write to the old key {}", request.key.text())
                            : "write of the claimed size (value_bytes_max)");
  request.node = {};  // they take turns, so a redirect is no answer
  if (request.declined || request.outcome == RequestOutcome::kRedirected)
    request.outcome = RequestOutcome::kFailed;
  return request;
}

}  // namespace

void AuditLedger::add(const ClientRequest& request) {
  if (request.audit) return add_to_node(as_own_kind(request, *request.audit));
  add_to_node(request);
  if (request.shard >= 0) add_to_shard(request);
}

// A shard that takes no change may still decline comparisons, and delete keys.
void AuditLedger::add_to_shard(const ClientRequest& request) {
  if (request.declined || request.outcome == RequestOutcome::kRedirected ||
      request.kind == f::delete_)
    return;
  Entry& entry = shards_[{request.shard, request.writes}];
  if (request.outcome == RequestOutcome::kFailed) {
    if (request.begin < entry.served) entry.failed.push_back(request);
    return;
  }
  entry.served = std::min(entry.served, request.end);
  if (request.key.empty()) return;
  Nanos& last = key_served_[{request.key, request.writes}];
  last = std::max(last, request.end);
}

Unserved AuditLedger::failures_of_shard(ShardService service, const Entry& entry) const {
  Unserved one{.kind = service.second ? f::write : f::read,
               .recovered = entry.served != kNever,
               .shard = service.first};
  std::vector<Nanos> ends;
  for (const ClientRequest& request : entry.failed) {
    const auto served = key_served_.find({request.key, request.writes});
    const bool has_moved = served != key_served_.end() && served->second < entry.served;
    if (has_moved || request.begin >= entry.served) continue;
    one.begin = std::min(one.begin, request.begin);
    ends.push_back(std::min(request.end, entry.served));
  }
  if (std::ssize(ends) < Unserved::kFailuresMin) return one;
  // The load may leave a shard for long, and the last few failures may be chance.
  std::ranges::sort(ends, std::greater());
  one.end = ends[Unserved::kFailuresMin - 1];
  one.failures = static_cast<int>(ends.size());
  return one;
}

void AuditLedger::add_to_node(const ClientRequest& request) {
  Kind& kind = kinds_[request.kind.text()];
  Entry& entry = kind.nodes[request.node.text()];
  if (request.outcome == RequestOutcome::kServed) {
    entry.served = std::min(entry.served, request.end);
    kind.served = std::min(kind.served, request.end);
    kind.succeeded |= !request.declined;
    return;
  }
  if (request.outcome == RequestOutcome::kRedirected)
    entry.redirected = std::min(entry.redirected, request.end);
  if (!kind.succeeded ||
      request.begin < std::min(entry.served, std::max(entry.redirected, kind.served)))
    entry.failed.push_back(request);
}

// A redirect is an answer if the leader serves, or if the leader may not have been asked.
Nanos AuditLedger::answered_at(const Kind& kind, const Entry& entry) const {
  const Nanos leader_serves = kind.nodes.size() < nodes_ ? Nanos{} : kind.served;
  return std::min(entry.served, std::max(entry.redirected, leader_serves));
}

bool AuditLedger::has_answered(Symbol node, Symbol kind) const {
  const auto of_kind = kinds_.find(kind.text());
  if (of_kind == kinds_.end()) return false;
  const auto entry = of_kind->second.nodes.find(node.text());
  return entry != of_kind->second.nodes.end() &&
         answered_at(of_kind->second, entry->second) != kNever;
}

bool AuditLedger::has_succeeded(Symbol kind) const {
  const auto of_kind = kinds_.find(kind.text());
  return of_kind != kinds_.end() && of_kind->second.succeeded;
}

// A store may answer the requests that change nothing, and fail all that would.
Unserved AuditLedger::failures_beside_declines(Unserved one, const Entry& entry) {
  for (const ClientRequest& request : entry.failed) {
    if (request.begin < entry.served || request.outcome != RequestOutcome::kFailed) continue;
    one.begin = std::min(one.begin, request.begin);
    one.end = std::max(one.end, request.end);
    ++one.failures;
  }
  return one;
}

std::vector<Unserved> AuditLedger::unserved() const {
  std::vector<Unserved> all;
  for (const auto& [name, kind] : kinds_) {
    for (const auto& [node, entry] : kind.nodes) {
      const Nanos answered = answered_at(kind, entry);
      Unserved one{.node = Symbol(node),
                   .kind = Symbol(name),
                   .recovered = answered != kNever,
                   .served_elsewhere = kind.served != kNever};
      for (const ClientRequest& request : entry.failed) {
        if (request.begin >= answered) continue;
        one.begin = std::min(one.begin, request.begin);
        one.end = std::max(one.end, std::min(request.end, answered));
        ++one.failures;
      }
      if (one.failures > 0) all.push_back(one);
      if (kind.succeeded) continue;
      one = failures_beside_declines({one.node, one.kind}, entry);
      if (one.failures > 0) all.push_back(one);
    }
  }
  for (const auto& [service, entry] : shards_)
    if (const Unserved one = failures_of_shard(service, entry); one.failures > 0)
      all.push_back(one);
  return all;
}

Symbol final_read_subject(const Operation& read) {
  if (!read.key().empty()) return read.key();
  return is_multi_step(read.f()) ? Symbol(read.argument().to_json()) : read.f();
}

FinalReadAudit::FinalReadAudit(const History& history, std::string_view phase) {
  AuditLedger ledger(Topology(history.header()).client_nodes().size());
  std::map<std::pair<Symbol, Symbol>, std::pair<Value, Token>> answers;  // the latest
  std::set<Symbol> asked_nodes, asked_keys;
  const Routing routing(history.header());
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (phase_of(op) != phase || op.return_position() == kOpen) continue;
    ok += op.type() == OpType::kOk;
    asked_nodes.insert(op.node());
    if (const Symbol server = routing.contact(op); !server.empty()) servers.emplace(server.text());
    if (is_queue_call(op.f())) continue;
    ClientRequest request = client_request(op);
    request.kind = final_read_subject(op);
    ledger.add(request);
    asked_keys.insert(request.kind);
    if (progress == kNever) progress = request.begin;
    end = std::max(end, request.end);
    if (op.type() != OpType::kOk) continue;
    const std::pair answer(op.result(), op.revision());
    const auto [last, is_first] = answers.try_emplace({request.node, request.kind});
    if (std::exchange(last->second, answer) != answer || is_first)
      progress = std::max(progress, request.end);
  }
  nodes = asked_nodes.size();
  keys = asked_keys.size();
  unread = ledger.unserved();
  std::erase_if(unread, [](const Unserved& one) { return one.recovered; });
}

std::optional<Operation> rejected_read(const History& history, const FinalReadAudit& reads) {
  std::set<Symbol> unread;
  for (const Unserved& one : reads.unread)
    if (!one.served_elsewhere) unread.insert(one.kind);
  if (unread.empty()) return std::nullopt;
  const std::vector<ClientRequest> requests = client_requests(history);
  const Topology topology(history.header());
  const bool has_shards = std::ranges::any_of(
      topology.groups(), [](const NodeGroup& group) { return group.shard > 0; });
  const Nanos calm = history.nemesis().empty() ? Nanos{} : history.nemesis().back().invocation.time;
  std::set<std::pair<Symbol, int>> served_later;
  for (size_t id = history.size(); id-- > 0 && requests[id].begin >= calm;) {
    const ClientRequest& read = requests[id];
    if (read.writes || (has_shards && read.shard < 0)) continue;
    const Symbol key = final_read_subject(history[id]);
    if (history[id].type() == OpType::kOk) {
      served_later.emplace(read.node, read.shard);
      unread.erase(key);
    } else if (read.outcome == RequestOutcome::kFailed &&
               is_error_of_store(history[id].error_class()) &&
               read.end - read.begin < timing_of(history.header()).op_timeout / 2 &&
               unread.contains(key) && served_later.contains({read.node, read.shard})) {
      return history[id];
    }
  }
  return std::nullopt;
}

}  // namespace assay
