// convergence: do the nodes say the same of each key in the end? (K9; that the members report one
// leader and one applied history is member-agreement's part)
//
// Compared are the last final reads (phase "final", lists included) that each node answered ok, when
// the load is over and all is healed: value, and revision where both gave one. Nodes that differ have
// no one history to go on with: invalid where reads are claimed to be of the latest state; where it is
// claimed that they converge (`claims.converges`) they lack progress (blocked), as
// copies may be late, though not for ever; else it is said, and not held against them. Where a write of unknown
// outcome, or one of the final phase itself, may have come between two reads, they may differ: unknown.
// A run with the final audit reads copies again until they agree, so there any difference that stays is invalid.
// That a node did not answer is availability's matter. If it may have the only copy of a write, the others may differ until it is back: unknown.
#include <algorithm>
#include <map>
#include <unordered_set>

#include "checkers/cluster/audit.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/events/final_reads.h"
#include "checkers/witness/findings.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/conflicts.h"
#include "checkers/base/formatting.h"
#include "checkers/history/rules.h"
#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/serving_node.h"
#include "checkers/witness/words.h"

namespace assay::convergence {
namespace {

bool differ(const KeyEvent& a, const KeyEvent& b, bool by_revision) {
  if (a.value != b.value) return true;
  return by_revision && !a.revision.none() && !b.revision.none() && a.revision != b.revision;
}

std::string says(const Operation& op, const KeyEvent& read) {
  return (op.node().empty() ? "the store" : asked_node_text(op)) + " returned " +
         (read.value.is_null() ? "absent" : read.value.to_json()) +
         (read.value.is_null() || read.revision.none() ? "" : " at revision " + token_text(read.revision));
}

// Of two sets, what one has and the other lacks.
Value::Array elements_only_in(const Value& one, const Value& other) {
  if (!one.is_array() || !other.is_array()) return {};
  const std::unordered_set<Value, ValueHasher> known(other.as_array().begin(), other.as_array().end());
  Value::Array extra = one.as_array();
  std::erase_if(extra, [&](const Value& element) { return known.contains(element); });
  return extra;
}

// The witness begins with the write that one of the nodes lacks.
Finding divergence(const History& history, const KeyTrack& track, KeyEvent a, KeyEvent b) {
  constexpr size_t kElementsShown = 5;
  Finding finding{.anomaly = "replica divergence",
                  .headline = says(history[a.id], a) + ", " + says(history[b.id], b),
                  .events = {a, b}};
  if (elements_only_in(a.value, b.value).empty()) std::swap(a, b);
  if (const Value::Array extra = elements_only_in(a.value, b.value); !extra.empty()) {
    const Value::Array shown(extra.begin(), extra.begin() + std::min(extra.size(), kElementsShown));
    finding.headline = fmt::format("{} returned {} that {} lacks: {}", asked_node_text(history[a.id]), counted(extra.size(), "element", "elements"),
                                   asked_node_text(history[b.id]), Value::array(shown).to_json());
    for (uint32_t id = 0; id < a.id; ++id)
      if (const Operation op = history[id]; op.key() == track.key && op.f() != f::read && op.argument() == extra.front())
        finding.events.push_back({.id = id, .call = op.invoke_position(), .did = Did::kWrite, .type = op.type(), .value = extra.front()});
  }
  // Of ordered writes, only the later one matters.
  std::vector<Value> wanted{a.value, b.value};
  for (auto event = track.events.rbegin(); event != track.events.rend() && !wanted.empty(); ++event) {
    if (event->did != Did::kWrite || !event->may_have_happened() || std::erase(wanted, event->value) == 0) continue;
    finding.events.push_back(*event);
    if (!allows_conflicts(history.header())) break;
  }
  finding.headline += ": the nodes did not converge";
  return finding;
}

// On how many of the compared keys each node answered.
class Answers {
 public:
  explicit Answers(const History& history) {
    for (const int node : Topology(history.header()).client_nodes()) keys_[history.header().nodes[node]];
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation op = history[id];
      if (!op.node().empty() && phase_of(op) == "final") keys_[std::string(op.node().text())];
    }
  }
  void add(Symbol node) {
    if (!node.empty()) ++keys_[std::string(node.text())];
  }
  // "n3 answered no final read"; empty if every node answered on every key.
  std::string gaps(int64_t compared, const FinalReads& finals) const {
    std::vector<std::string> gaps;
    for (const auto& [node, keys] : keys_) {
      if (!finals.nodes().contains(Symbol(node))) {
        gaps.push_back(node + " answered no final read");
      } else if (keys < compared) {
        gaps.push_back(fmt::format("{} answered on {} of {} keys", node, grouped(keys), grouped(compared)));
      }
    }
    return listed(gaps);
  }

 private:
  std::map<std::string, int64_t> keys_;
};

class Convergence : public Checker {
 public:
  std::string_view name() const override { return "convergence"; }
  std::string_view summary() const override {
    return "the final reads of each key agree on all nodes";
  }
  // Where no key was read from two nodes (one alone serves), availability says so.
  bool applies(const History& history) const override {
    if (is_foreign(history.header()) && allows_conflicts(history.header())) return true;
    return has_final_reads(history) && two_nodes_read_a_key(history);
  }
  Result<void> accepts(const History& history) const override { return key_events_fit(history); }
  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict{.name = "convergence"};
    const bool latest = claimed::linearizable_reads(history.header());
    const bool by_revision = !claimed::own_revisions(history.header().raw);
    const KeyEvents events(history);
    const FinalReads finals(history, events);
    Verdict lasting = verdict;  // if the differences outlast the recovery time
    Findings findings(history, verdict), differences(history, lasting);
    int64_t compared = 0, late = 0, excused = 0;
    std::string first;
    Answers answers(history);
    each_key(events, budget, verdict, [&](const KeyTrack& track) {
      const std::vector<KeyEvent>& reads = finals.of(track.key);
      if (reads.size() < 2) return;
      ++compared;
      for (const KeyEvent& read : reads) answers.add(history[read.id].node());
      const auto other = std::find_if(reads.begin() + 1, reads.end(), [&](const KeyEvent& read) {
        return differ(reads[0], read, by_revision);
      });
      if (other == reads.end()) return;
      const Finding finding = divergence(history, track, reads[0], *other);
      differences.add(track.key, finding);
      if (may_change_between(track, reads[0], *other)) {
        ++excused;
      } else if (latest) {
        findings.add(track.key, finding);
      } else {
        ++late;
      }
      if (first.empty()) first = std::string(track.key.text()) + ": " + finding.headline;
    });
    findings.conclude();
    differences.conclude();
    lasting.counts = verdict.counts = {{"keys compared", compared}, {"nodes", static_cast<int64_t>(finals.nodes().size())}};
    const std::string gaps = answers.gaps(compared, finals);
    if (late + excused > 0 && may_lack_a_final_copy(history)) {
      verdict.progress = Progress::kUnknown;
      verdict.reason = fmt::format("{}, and may have writes that it did not send to all; {}", gaps, first);
      return verdict;
    }
    conclude(history, compared, late, excused, first, gaps, verdict);
    const bool has_waited = records_recovery_check(history.header());
    return has_waited && verdict.progress == Progress::kBlocked ? lasting : verdict;
  }

 private:
  static bool two_nodes_read_a_key(const History& history) {
    const KeyEvents events(history);
    const FinalReads finals(history, events);
    return std::any_of(events.keys().begin(), events.keys().end(),
                       [&](const KeyTrack& track) { return finals.of(track.key).size() >= 2; });
  }
  static bool may_change_between(const KeyTrack& track, const KeyEvent& a, const KeyEvent& b) {
    const Position begin = std::min(a.call, b.call), end = std::max(a.ret, b.ret);
    return std::any_of(track.events.begin(), track.events.end(), [&](const KeyEvent& event) {
      if (event.did != Did::kWrite || event.type == OpType::kFail || event.call > end) return false;
      if (event.ok()) return event.ret > begin;
      // An unknown write may come as late as this, if what either read found can be its doing.
      return event.value == a.value || event.value == b.value;
    });
  }
  static bool claims_to_converge(const History& history) {
    return claimed::converges(history.header().raw);
  }
  static void conclude(const History& history, int64_t compared, int64_t late, int64_t excused,
                       const std::string& first, const std::string& gaps, Verdict& verdict) {
    if (verdict.safety != Safety::kValid) return;
    if (compared == 0)
      return nothing_judged("no key has final reads from two nodes",
                            "successful final reads of the same key on two nodes",
                            "see the availability verdict", verdict);
    const bool whole = ended_early(history).empty();
    const HistoryHeader& header = history.header();
    if (late + excused > 0 && records_recovery_check(header) && !claimed::linearizable_reads(header)) {
      const FinalReadAudit finals(history);
      report_unmet(history, cluster_timeline(history), {first, finals.progress, finals.end},
                   audit_time_of(header), verdict);
    } else if (late > 0 && !claims_to_converge(history)) {
      verdict.progress = Progress::kOk;
      verdict.reason = "replicas are allowed to lag: " + first;
      verdict.facts.emplace_back(fact::kNotClaimed,
                                 "convergence of the final reads: of " + grouped(compared) +
                                     " keys, " + grouped(late) + " differ");
    } else if (late > 0) {
      verdict.progress = whole ? Progress::kBlocked : Progress::kUnknown;
      verdict.reason = first;
      verdict.facts.emplace_back(fact::kMissing, first);
    } else if (excused > 0) {
      verdict.progress = Progress::kUnknown;
      verdict.reason = "writes may have taken effect between the final reads: " + first;
    } else {
      verdict.progress = Progress::kOk;
      const std::string keys = counted(static_cast<size_t>(compared), "key", "keys");
      verdict.reason = gaps.empty() ? fmt::format("all nodes agree on {} in the final reads", keys)
                                    : fmt::format("the nodes that answered agree on {}, but {}", keys, gaps);
      if (!gaps.empty()) verdict.facts.emplace_back(fact::kNotTested, "convergence of every node: " + gaps);
    }
  }
};

}  // namespace
}  // namespace assay::convergence

namespace assay {

const Checker& convergence_checker() {
  static const convergence::Convergence checker;
  return checker;
}

}  // namespace assay
