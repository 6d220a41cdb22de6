#include "targets/backends/sim/invariants.h"

#include <algorithm>
#include <utility>

#include "checkers/base/formatting.h"
#include "targets/stores/kv/service/hash.h"

namespace assay::raft {
namespace {

uint64_t payload_hash_of(const Entry& entry) {
  return kv::Hasher(static_cast<uint64_t>(entry.kind)).add(entry.bytes()).value();
}

}  // namespace

Invariants::Invariants(std::vector<std::string> names)
    : names_(std::move(names)), views_(names_.size()), promises_(names_.size()) {}

void Invariants::violate(std::string_view invariant, int node, std::string_view text) {
  if (!violation_) violation_ = {invariant, node, fmt::format("{} {}", names_[node], text)};
}

void Invariants::restarted(int node, const Replica& replica) {
  views_[node] = {};
  // A snapshot that contradicts the log replaces it, and its sender's term may not be durable yet.
  if (replica.marks().count(ReplicaMark::kLogBegunAnew) > 0) promises_[node].acknowledged = {};
  stepped(node, replica);
}

void Invariants::stepped(int node, const Replica& replica) {
  if (violation_) return;
  const Core& core = replica.core();
  const Log& log = core.log();
  check_promise(node, core);
  const std::tuple seen{core.term(),     core.role(),   log.last_index(),
                        log.last_term(), core.commit(), core.applied()};
  if (std::exchange(views_[node].last_seen, seen) == seen) return;
  check_log_front(node, log);
  if (!violation_) check_log(node, log);
  check_leader(node, core);
  check_commit(node, core);
  check_state(node, replica.status());
}

Invariants::Promise& Invariants::promise_in(int node, Term term) {
  if (term > promises_[node].term) promises_[node] = {.term = term};
  return promises_[node];
}

void Invariants::sent(int node, int to, const Message& message, Term current_term) {
  if (message.reject) return;
  if (message.type == MessageType::kVote) voted(node, node, message.term);
  if (message.type == MessageType::kVoteReply) voted(node, to, message.term);
  // A reply that waited for the disk may concern entries that a later leader has replaced.
  if (message.type == MessageType::kAppendReply && message.term == current_term) {
    LogIndex& acknowledged = promise_in(node, message.term).acknowledged;
    acknowledged = std::max(acknowledged, message.index);
  }
}

void Invariants::voted(int node, int candidate, Term term) {
  const int first = votes_[term].emplace(node, candidate).first->second;
  if (first != candidate)
    violate("single-vote", node,
            fmt::format("voted for both {} and {} in term {}", names_[first], names_[candidate],
                        term.value));
  if (Promise& promise = promise_in(node, term); promise.term == term) promise.voted = true;
}

void Invariants::check_promise(int node, const Core& core) {
  const Promise& promise = promises_[node];
  if (core.term() > promise.term) return;
  if (core.term() < promise.term) {
    violate(
        "durable-promises", node,
        fmt::format("went back from term {} to term {}", promise.term.value, core.term().value));
  } else if (promise.voted && !core.vote()) {
    violate("durable-promises", node,
            fmt::format("forgot its vote of term {}", promise.term.value));
  } else if (core.log().last_index() < promise.acknowledged) {
    violate(
        "durable-promises", node,
        fmt::format("acknowledged entry {} in term {}, but its log now ends at entry {}",
                    promise.acknowledged.value, promise.term.value, core.log().last_index().value));
  }
}

// What a log no longer holds was committed.
void Invariants::check_log_front(int node, const Log& log) {
  NodeView& view = views_[node];
  const size_t front = log.before_first().value;
  const size_t known = std::exchange(view.before_first, log.before_first()).value;
  if (front == known) return;
  if (front > committed_.size())
    return violate("state-machine-safety", node, "dropped entries that nobody committed");
  if (view.terms.size() < front) view.terms.resize(front);
  for (size_t i = known; i < front; ++i) view.terms[i] = committed_[i].term;
  if (front > 0 && view.terms[front - 1] != log.term_at(log.before_first()))
    violate("log-matching", node,
            fmt::format("has a log that does not follow committed entry {}", front));
}

// By induction: an entry of one index and term is the same everywhere, and so is the term before
// it.
void Invariants::check_log(int node, const Log& log) {
  std::vector<Term>& terms = views_[node].terms;
  const size_t size = log.last_index().value;
  size_t same = std::min(size, terms.size());
  while (same > log.before_first().value && terms[same - 1] != log.term_at(LogIndex{same})) --same;
  terms.resize(same);
  for (size_t i = same + 1; i <= size; ++i) {
    const Entry& entry = log.at(LogIndex{i});
    check_entry(node, entry, i == 1 ? Term{} : terms.back());
    terms.push_back(entry.term);
  }
}

void Invariants::check_entry(int node, const Entry& entry, Term previous_term) {
  if (known_.size() <= entry.index.value) known_.resize(entry.index.value + 1);
  auto& known = known_[entry.index.value];
  const auto other = std::ranges::find(known, entry.term, &KnownEntry::term);
  if (other == known.end())
    return known.push_back({entry.term, payload_hash_of(entry), previous_term});
  if (other->payload_hash != payload_hash_of(entry) || other->previous_term != previous_term)
    violate("log-matching", node,
            fmt::format("differs from another node in or before entry {} of term {}",
                        entry.index.value, entry.term.value));
}

void Invariants::check_leader(int node, const Core& core) {
  NodeView& view = views_[node];
  const Term term = core.term();
  if (core.role() != Role::kLeader || std::exchange(view.led, term) == term) return;
  if (const auto [other, first] = leaders_.emplace(term, node); !first)
    violate("election-safety", node,
            fmt::format("became leader of term {} after {}", term.value, names_[other->second]));
  size_t votes = 1;
  for (const auto& [voter, candidate] : votes_[term]) votes += voter != node && candidate == node;
  if (votes <= names_.size() / 2)
    violate("election-quorum", node,
            fmt::format("became leader of term {} with {} of {} votes", term.value, votes,
                        names_.size()));
  for (size_t i = view.before_first.value; i < committed_.size(); ++i) {
    if (committed_[i].in_term >= term) continue;
    if (i < view.terms.size() && view.terms[i] == committed_[i].term) continue;
    return violate("leader-completeness", node,
                   fmt::format("leads term {} without entry {}, which was committed in term {}",
                               term.value, i + 1, committed_[i].in_term.value));
  }
}

void Invariants::check_commit(int node, const Core& core) {
  NodeView& view = views_[node];
  const LogIndex before = std::exchange(view.commit, core.commit());
  if (core.commit() < before)
    violate(
        "state-machine-safety", node,
        fmt::format("lowered its commit index from {} to {}", before.value, core.commit().value));
  if (core.commit().value > view.terms.size())
    violate("state-machine-safety", node, "committed entries that it does not have");
  for (size_t i = before.value; i < core.commit().value && !violation_; ++i) {
    if (i == committed_.size()) committed_.push_back({view.terms[i], core.term()});
    if (committed_[i].term != view.terms[i])
      violate("state-machine-safety", node,
              fmt::format("committed a different entry {} than another node", i + 1));
  }
}

// The same entries give the same state, whether applied one by one or restored from a snapshot.
void Invariants::check_state(int node, const ReplicaStatus& status) {
  const size_t at = status.applied.value;
  if (states_.size() <= at) states_.resize(at + 1);
  const State state{status.chain, status.state_hash, status.compacted};
  if (states_[at].value_or(state) != state ||
      (at > 0 && at <= applied_.size() && applied_[at - 1].state_hash != status.state_hash))
    violate("same-state", node,
            fmt::format("has a different state after entry {} than was seen before", at));
  states_[at] = state;
}

void Invariants::applied(int node, const Entry& entry, const kv::Service& service) {
  if (violation_) return;
  const size_t at = entry.index.value - 1;
  const Applied now{entry.term, payload_hash_of(entry), service.state_hash()};
  if (at > applied_.size())
    return violate("state-machine-safety", node,
                   fmt::format("skipped entries before entry {}", at + 1));
  if (at == applied_.size()) return applied_.push_back(now);
  if (applied_[at].term != now.term || applied_[at].payload_hash != now.payload_hash)
    violate("state-machine-safety", node,
            fmt::format("applied a different entry {} than another node", at + 1));
  if (applied_[at].state_hash != now.state_hash)
    violate("same-state", node,
            fmt::format("has a different state after entry {} than was seen before", at + 1));
}

void Invariants::installed(int node, LogIndex index, const kv::Service& service) {
  if (index.value > applied_.size() || applied_[index.value - 1].state_hash != service.state_hash())
    violate(
        "same-state", node,
        fmt::format("installed a snapshot of entry {} with a state that no node had", index.value));
}

}  // namespace assay::raft
