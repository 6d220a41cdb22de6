// minority-silence: does a node that is verifiably cut off from every majority keep silent? (K8)
//
// A node is silent-bound at a time when fault intervals that are certain there (installed, seen to
// bite, from the completion of the start to the invocation of the heal) leave it so few links that
// what it sends reaches at most half of the voters, itself counted, or at most half reach it, over
// however many others. No change, and no read of the latest state, that was invoked on it inside such
// a span is answered ok before the span ends. The voters are those of quorum.h: one in doubt counts where
// that excuses the store.
//
// With groups, that must hold for every group with data, since any of them might serve the request.
// Stateless nodes pass nothing on between the others.
//
// Changes and reads are parts of their own. Reads are judged where the store claims that each asks a
// majority: a leader with a lease may rightly answer one just after it was cut off, and whether an answer
// was out of date is for the checker "linearizable" to say. A write that may have changed nothing is judged
// only where reads are, unless the node's previous write shows that one of the two changed the key.
//
// Sound where times are those of one clock and the cut was verified before its start completed; faults
// of the store's own (their cuts are its own word) and reads that need not be of the latest state are
// left out. A cut of which a victim was healed before the others counts up to nothing: when exactly
// its links came back is not recorded.
#include <algorithm>
#include <bit>
#include <map>
#include <set>

#include "checkers/witness/anomalies.h"
#include "checkers/cluster/partner_faults.h"
#include "checkers/witness/findings.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/cluster/no_op_writes.h"
#include "checkers/history/api_call.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/message_calls.h"
#include "checkers/timeline/owed.h"
#include "checkers/claims/routing.h"
#include "checkers/history/rules.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay::minority_silence {
namespace {

struct Span {
  Nanos begin;
  Nanos end;
};

// Even a stop that fails may restore some links.
Nanos first_stop(const History& history, const FaultInterval& fault) {
  const Symbol stop = stop_of(fault.kind);
  for (const NemesisOp& op : history.nemesis()) {
    if (op.invocation.f == stop && op.invocation.time > fault.asked) return op.invocation.time;
  }
  return kNever;
}

std::vector<FaultInterval> certain_cuts(const History& history) {
  std::vector<FaultInterval> cuts = fault_intervals(history);
  const Nanos suspect_from = harness_suspect_from(history);
  for (FaultInterval& fault : cuts) {
    fault.end = std::min(fault.end, first_stop(history, fault));
    // Agents that confirmed the heal had kept the cut until then.
    if (!fault.healed) fault.end = std::min(fault.end, suspect_from);
  }
  std::erase_if(cuts, [&](const FaultInterval& fault) {
    return fault.cut.empty() || !fault.installed || !fault.bit || !fault.completed ||
           !fault.back.empty() || fault.begin >= fault.end || is_own_fault(history.header(), fault.kind);
  });
  return cuts;
}

std::vector<FaultInterval> membership_changes(const History& history) {
  std::vector<FaultInterval> changes = fault_intervals(history);
  std::erase_if(changes, [](const FaultInterval& fault) { return fault.effect != FaultEffect::kMembership; });
  return changes;
}

// Links between the nodes of the header, by number, without those that are cut.
class Links {
 public:
  explicit Links(const Topology& topology)
      : topology_(topology), out_(topology.nodes().size(), ~0ull >> (64 - topology.nodes().size())) {
    for (const NodeGroup& group : topology.groups())
      if (group.type == GroupType::kStateless) stateless_ |= group.mask();
  }
  void cut(size_t from, size_t to) { out_[from] &= ~(1ull << to); }
  // At most half of the voters get what it sends, or at most half reach it.
  bool minority(size_t node, const auto& is_too_few) const {
    const uint64_t out = reached(node), in = reaching(node);
    for (int group = 0; group < topology_.group_count(); ++group)
      if (topology_[group].type == GroupType::kData && !is_too_few(out, group) && !is_too_few(in, group)) return false;
    return true;
  }

 private:
  uint64_t reached(size_t node) const {
    uint64_t seen = 1ull << node;
    for (uint64_t todo = seen; todo;) {
      const uint64_t more = out_[static_cast<size_t>(std::countr_zero(todo))] & ~seen;
      todo = (todo & (todo - 1)) | (more & ~stateless_);
      seen |= more;
    }
    return seen;
  }
  uint64_t reaching(size_t node) const {
    uint64_t seen = 0;
    for (size_t from = 0; from < out_.size(); ++from)
      if (reached(from) >> node & 1) seen |= 1ull << from;
    return seen;
  }
  const Topology& topology_;
  std::vector<uint64_t> out_;
  uint64_t stateless_ = 0;
};

struct Isolation {
  std::map<Symbol, std::vector<Span>> silent;  // in which each node is bound to be silent
  std::set<Nanos> undecided;  // the beginnings of spans in which that depends on uncertain voters
};

Isolation isolation_in(const History& history) {
  const HistoryHeader& header = history.header();
  const std::vector<FaultInterval> cuts = certain_cuts(history), changes = membership_changes(history);
  Isolation isolation;
  std::map<Symbol, size_t> number;
  for (const std::string& node : header.nodes) number.emplace(Symbol(node), number.size());
  if (number.empty() || header.nodes.size() > 64) return isolation;
  const Topology topology(header);
  std::vector<FaultInterval> faults = cuts;
  faults.insert(faults.end(), changes.begin(), changes.end());
  std::set<Nanos> bounds;
  for (const FaultInterval& cut : cuts) bounds.insert({cut.begin, cut.end});
  for (const FaultInterval& change : changes)
    bounds.insert({change.asked, change.begin, change.end, change.healed_at});
  for (auto at = bounds.begin(); at != bounds.end() && std::next(at) != bounds.end(); ++at) {
    const Span span{*at, *std::next(at)};
    Links links(topology);
    for (const FaultInterval& cut : cuts) {
      if (cut.begin > span.begin || cut.end < span.end) continue;
      for (const auto& [from, to] : cut.cut)
        if (number.contains(from) && number.contains(to)) links.cut(number[from], number[to]);
    }
    const Nanos from = span.begin + Nanos{1}, to = span.end - Nanos{1};
    const Quorums quorums(topology, faults, from, to);
    const auto lack = [&](uint64_t nodes, int group) { return quorums.lack(nodes, group); };
    const auto may_lack = [&](uint64_t nodes, int group) { return !quorums.hold(nodes, group); };
    for (const auto& [node, i] : number) {
      if (!links.minority(i, lack)) {
        if (!voters_under(cuts, from, to).empty() && links.minority(i, may_lack)) isolation.undecided.insert(span.begin);
        continue;
      }
      auto& spans = isolation.silent[node];
      if (!spans.empty() && spans.back().end == span.begin) {
        spans.back().end = span.end;
      } else {
        spans.push_back(span);
      }
    }
  }
  return isolation;
}

class MinoritySilence : public Checker {
 public:
  std::string_view name() const override { return "minority-silence"; }
  std::string_view summary() const override {
    return "no operation succeeds on a node that is isolated from every majority";
  }
  bool applies(const History& history) const override {
    const Isolation isolation = isolation_in(history);
    return !isolation.silent.empty() || !isolation.undecided.empty();
  }
  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict{.name = "minority-silence"};
    Verdict changes{.name = "changes"}, latest{.name = "reads"};
    const Isolation isolation = isolation_in(history);
    const auto& silent = isolation.silent;
    if (!isolation.undecided.empty()) {
      const std::string doubt = "it is uncertain who voted in " + counted(isolation.undecided.size(), "partition", "partitions") +
                                ", first at " + format_point(*isolation.undecided.begin());
      verdict.facts.emplace_back(fact::kNotTested, "writes on some isolated nodes: " + doubt);
      if (silent.empty()) {
        nothing_judged(doubt, "a partition with known voters", "report `voters` in the leader's status", verdict);
        return verdict;
      }
    }
    const bool reads_latest = claimed::linearizable_reads(history.header());
    const bool reads_ask = claimed::quorum_reads(history.header().raw);
    bool write_prevented = false;  // a client that reads before it writes got no further
    const Routing routing(history.header());
    NoOpWrites no_ops(history);
    std::map<std::pair<const Span*, Symbol>, size_t> last_excused;  // by key
    std::map<std::pair<Symbol, bool>, size_t> told;
    std::set<std::pair<Symbol, bool>> keys;  // with an anomaly
    int64_t asked = 0, broken = 0, reads_asked = 0, reads_left = 0, changes_asked = 0;
    for (size_t id = 0; id < history.size(); ++id) {
      if (id % 4096 == 0 && budget.exhausted()) {
        verdict.safety = std::max(verdict.safety, Safety::kUnknown);
        verdict.reason = "not decided within the time budget";
        break;
      }
      const Operation op = history[id];
      const auto of = silent.find(routing.receiver(op));
      if (of == silent.end() || op.invoke_time().count < 0 || op.f() == f::watch) continue;
      if (op.f() == f::lease_renew) continue;  // a leader may renew on its own
      if (op.f() == f::dequeue || op.f() == f::ack) continue;  // need no quorum to be at least once
      const bool reads = op.f() == f::read || op.f() == f::list || op.f() == f::api_read ||
                         op.f() == f::log_poll;
      if (reads && (!reads_latest || op.invoke_extra().bool_or("stale", false))) continue;
      const Span* span = around(of->second, op.invoke_time());
      if (!span) continue;
      if (reads && !reads_ask) {
        ++reads_left;
        write_prevented |= op.type() != OpType::kOk && !intent_of(op).is_null();
        continue;
      }
      const bool answered = op.type() == OpType::kOk && op.return_time() < span->end;
      std::optional<Operation> previous;
      if (answered && !(reads_latest && reads_ask) && no_ops.may_include(op)) {
        size_t& last = last_excused.try_emplace({span, op.key()}, id).first->second;
        previous = history[std::exchange(last, id)];
        if (!no_ops.excludes_one_of(*previous, op)) continue;
      }
      ++asked;
      ++(reads ? reads_asked : changes_asked);
      if (!answered) continue;
      ++broken;
      Verdict& part = reads ? latest : changes;
      const bool is_new_key = keys.emplace(op.key(), reads).second;
      if (told[{of->first, reads}]++ > 0 || told.size() > 10) {
        part.safety = Safety::kInvalid;
        if (is_new_key) add_unlisted_anomaly(anomaly_of(history, {&id, 1}), part);
        continue;
      }
      part.add(tell(op, of->first, *span, previous));
    }
    if (reads_asked > 0) verdict.add(std::move(latest));
    if (changes_asked > 0) verdict.add(std::move(changes));
    size_t spans = 0;
    for (const auto& [node, of] : silent) spans += of.size();
    verdict.counts = {{"spans of a node cut off from every majority", static_cast<int64_t>(spans)},
                      {"operations asked there", asked},
                      {"answered ok", broken}};
    std::string left;
    if (reads_left > 0)
      left = counted(static_cast<size_t>(reads_left), "read", "reads") +
             " on such nodes left to the linearizable checker, because quorum reads are not claimed";
    if (const char* why =
            asked == 0 ? why_nothing_was_owed(history, isolation, write_prevented) : nullptr) {
      verdict.reason = why;
      verdict.facts.emplace_back(fact::kNotTested, "writes on isolated nodes: " + verdict.reason);
      return verdict;
    }
    if (asked == 0)
      nothing_judged("no request went to a node isolated from every majority" +
                         (left.empty() ? "" : ", apart from reads; " + left),
                     "operations on a node isolated from every majority",
                     "longer faults: `--fault-duration 5s`", verdict);
    if (verdict.reason.empty())
      verdict.reason = "none of " + counted(static_cast<size_t>(asked), "operation", "operations") +
                       " on nodes isolated from every majority succeeded before the heal" +
                       (left.empty() ? "" : "; " + left);
    return verdict;
  }
  // Only a heal confirms that its cut had held.
  bool refutes_excerpt(const History& excerpt) const override {
    const auto in_force = [](const FaultInterval& fault) { return !fault.cut.empty() && !fault.healed; };
    return std::ranges::none_of(fault_intervals(excerpt), in_force) &&
           check(excerpt, {}).safety == Safety::kInvalid;
  }

 private:
  // Why a run without a request to an isolated node is not vacuous; null if it is.
  static const char* why_nothing_was_owed(const History& history, const Isolation& isolation,
                                          bool write_prevented) {
    const HistoryHeader& header = history.header();
    if (write_prevented && !is_foreign(header))
      return "isolated nodes refused the reads that precede this workload's writes";
    const Topology topology(header);
    // A run need not isolate a router at all, so one whose clients were all waiting takes nothing
    // away.
    const auto has_clients = [&](const auto& of) {
      const bool is_router = topology[topology.group_of(of.first)].type == GroupType::kStateless;
      return topology.serves_clients(of.first) && !is_router;
    };
    if (!isolation.silent.empty() &&
        (claimed::routing(header.raw) || std::ranges::none_of(isolation.silent, has_clients)))
      return "requests are routed, and no response names an isolated node";
    const auto is_partner = [&](const FaultInterval& fault) {
      return fault.cut.empty() || is_partner_fault(header, fault.kind);
    };
    if (header.raw[kPartnerFaults].is_array() &&
        std::ranges::all_of(fault_intervals(history), is_partner))
      return "partitions only met other faults, and no request went to an isolated node";
    return nullptr;
  }

  static const Span* around(const std::vector<Span>& spans, Nanos time) {
    auto next = std::upper_bound(spans.begin(), spans.end(), time,
                                 [](Nanos t, const Span& span) { return t < span.begin; });
    if (next == spans.begin()) return nullptr;
    const Span& span = *std::prev(next);
    return time < span.end ? &span : nullptr;
  }
  static Verdict tell(const Operation& op, Symbol node, const Span& span, const std::optional<Operation>& previous) {
    Verdict child{.name = std::string(node.text()), .safety = Safety::kInvalid};
    child.reason = "success without a quorum on " + std::string(node.text());
    const std::string cut = std::string(node.text()) +
                            " was isolated from every majority from " +
                            format_point(span.begin) + " to " +
                            (span.end == kNever ? "the end" : format_point(span.end));
    child.witness = Witness{
        .operations = {op.id()},
        .lines = {author_text(op) + " successfully completed " + std::string(op.f().text()) + " " +
                      std::string(op.key().text()) + " on " + std::string(node.text()) + ", " +
                      (span.end == kNever ? "during a partition that was never healed"
                                          : format_duration(span.end - op.return_time()) +
                                                " before that node's partition was healed"),
                  cut, who(op) + ": invoked at " + format_point(op.invoke_time()) +
                           ", completed at " + format_point(op.return_time())}};
    if (previous) {
      child.witness->operations = {previous->id(), op.id()};
      child.witness->lines.push_back("the node had acknowledged another value (" + when(*previous) +
                                     "), so at least one of the two changed the key");
    }
    child.facts.emplace_back(fact::kRestsOn,
                             "independent of your error mapping: based on an acknowledgement and a"
                             " verified partition");
    return child;
  }
};

}  // namespace
}  // namespace assay::minority_silence

namespace assay {

const Checker& minority_silence_checker() {
  static const minority_silence::MinoritySilence checker;
  return checker;
}

}  // namespace assay
