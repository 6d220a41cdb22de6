// member-agreement: have all members applied one history?
//
//   chains           equal applied index means equal chain hash, over all status samples of all
//                    members and over the hashes that they give at the end (K5)
//   election-safety  at most one leader per term, over all samples (K7); two leaders in different
//                    terms at one moment are legal
//   convergence      progress: after the last heal there is a moment at which all members report
//                    one leader, one applied history and one revision (K9)
//   invariants       in a simulation: what the simulator saw inside the members
#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>

#include "checkers/cluster/compared_replicas.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/judging/fact_table.h"
#include "checkers/witness/facts.h"
#include "checkers/history/rules.h"
#include "checkers/claims/topology.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

std::string where(Symbol node, Nanos time) {
  return std::string(node.text()) + " at " + format_point(time);
}

Verdict conflict(std::string name, std::string reason, std::vector<std::string> lines,
                 Nanos time, std::vector<std::string> nodes) {
  Verdict verdict{.name = std::move(name), .safety = Safety::kInvalid};
  verdict.anomalies = {{.begin = time, .end = time, .nodes = std::move(nodes)}};
  verdict.reason = std::move(reason);
  verdict.witness = Witness{.operations = {}, .lines = std::move(lines)};
  return verdict;
}

struct Claim {
  Symbol chain;
  Symbol node;
  Nanos time;
};

// Everything that a member ever said about the hash after an index.
std::optional<Verdict> check_chains(const std::vector<StatusSample>& samples,
                                    const std::vector<ChainLine>& lines) {
  std::unordered_map<int64_t, Claim> first;
  int64_t compared = 0;
  std::optional<std::pair<int64_t, std::pair<Claim, Claim>>> lowest;
  auto claim = [&](int64_t index, const Claim& said) {
    const auto [at, inserted] = first.try_emplace(index, said);
    if (inserted) return;
    ++compared;
    if (at->second.chain == said.chain) return;
    if (!lowest || index < lowest->first) lowest = {index, {at->second, said}};
  };
  for (const StatusSample& sample : samples) {
    if (sample.applied >= 0 && !sample.chain.empty()) {
      claim(sample.applied, {sample.chain, sample.node, sample.time});
    }
  }
  for (const ChainLine& line : lines) {
    for (size_t i = 0; i < line.hashes.size(); ++i) {
      if (line.hashes[i].empty()) continue;
      claim(line.from + static_cast<int64_t>(i), {line.hashes[i], line.node, line.time});
    }
  }
  if (first.empty()) return std::nullopt;
  Verdict verdict{.name = "chains"};
  if (lowest) {
    const auto& [a, b] = lowest->second;
    verdict = conflict(
        "chains",
        "different hashes: members differ at index " +
            std::to_string(lowest->first),
        {std::string(b.node.text()) + " and " + std::string(a.node.text()) + " had both applied " +
             std::to_string(lowest->first) + " entries, but their hashes differ",
         where(a.node, a.time) + ": applied " + std::to_string(lowest->first) + ", chain hash " +
             std::string(a.chain.text()),
         where(b.node, b.time) + ": applied " + std::to_string(lowest->first) + ", chain hash " +
             std::string(b.chain.text())},
        std::max(a.time, b.time), {std::string(a.node.text()), std::string(b.node.text())});
  } else if (compared == 0) {
    verdict.safety = Safety::kVacuous;
    verdict.reason = "no two status samples have the same applied index, so nothing was compared";
    verdict.facts.emplace_back(fact::kMissing, verdict.reason);
    verdict.facts.emplace_back(fact::kRemedy, "a longer run: `--time-limit 60s`");
  } else {
    verdict.reason = "members at the same applied index have the same chain hash";
  }
  verdict.counts = {{"chain hashes compared", compared},
                    {"applied indexes", static_cast<int64_t>(first.size())}};
  return verdict;
}

std::optional<Verdict> check_elections(const std::vector<StatusSample>& samples) {
  struct Said {
    Symbol leader;
    Symbol by;
    Nanos time;
  };
  std::map<int64_t, Said> leaders;
  for (const StatusSample& sample : samples) {
    if (sample.term < 0) continue;
    Symbol leader = sample.role == "leader" ? sample.node : sample.leader;
    if (leader.empty()) continue;
    const auto [at, inserted] =
        leaders.try_emplace(sample.term, Said{leader, sample.node, sample.time});
    if (inserted || at->second.leader == leader) continue;
    const Said& other = at->second;
    return conflict("election-safety", "split brain: term " + std::to_string(sample.term) + " has two leaders",
                    {std::string(other.leader.text()) + " and " + std::string(leader.text()) +
                         " both led term " + std::to_string(sample.term),
                     where(other.by, other.time) + " reported leader " + std::string(other.leader.text()),
                     where(sample.node, sample.time) + " reported leader " + std::string(leader.text())},
                    sample.time, {std::string(other.leader.text()), std::string(leader.text())});
  }
  if (leaders.empty()) return std::nullopt;
  Verdict verdict{.name = "election-safety"};
  verdict.reason = "each of " + counted(leaders.size(), "term", "terms") + " had one leader";
  verdict.counts = {{"terms with a leader", static_cast<int64_t>(leaders.size())}};
  return verdict;
}

// What keeps the latest samples of all nodes from being one state; empty when nothing does.
std::string disagreement(std::map<Symbol, StatusSample> latest, size_t nodes, const ClusterView& view) {
  if (latest.size() < nodes) return "not all members reported after the last heal";
  std::erase_if(latest, [&](const auto& one) { return one.second.reachable() && !view.replicates(one.first); });
  std::vector<std::string> leaders;
  for (const auto& [node, sample] : latest)
    if (sample.role == "leader") leaders.emplace_back(node.text());
  std::ranges::sort(leaders);
  if (leaders.size() > 1) return listed(leaders) + " each call themselves leader";
  const StatusSample* head = nullptr;
  for (const auto& [node, sample] : latest) {
    if (!sample.reachable()) return std::string(node.text()) + " does not answer";
    if (head == nullptr || sample.applied > head->applied) head = &sample;
  }
  for (const auto& [node, sample] : latest) {
    const std::string name(node.text());
    if (sample.leader.empty() && sample.role != "leader") return name + " has no leader";
    const Symbol leader = sample.role == "leader" ? sample.node : sample.leader;
    const Symbol head_leader = head->role == "leader" ? head->node : head->leader;
    if (leader != head_leader) {
      return name + " follows " + std::string(leader.text()) + ", " +
             std::string(head->node.text()) + " follows " + std::string(head_leader.text());
    }
    if (sample.applied != head->applied) {
      return name + " has applied " + std::to_string(sample.applied) + " of " +
             std::to_string(head->applied);
    }
    if (sample.chain != head->chain) return name + " has a different chain hash";
    if (sample.at >= 0 && head->at >= 0 && sample.at != head->at)
      return name + " is at revision " + std::to_string(sample.at) + ", " +
             std::string(head->node.text()) + " at " + std::to_string(head->at);
  }
  return "";
}

std::optional<Verdict> check_convergence(const History& history, size_t nodes,
                                         const std::vector<StatusSample>& samples) {
  Nanos due{-1};
  for (const PhaseChange& change : phase_changes(history)) {
    if (due.count < 0 && change.phase == "recovery") due = change.begin;
  }
  if (nodes == 0 || due.count < 0) return std::nullopt;
  for (const FaultInterval& fault : fault_intervals(history)) {
    if (fault.healed_at == kNever)
      return std::nullopt;  // members that are still cut off owe nothing
    due = std::max(due, fault.healed_at);
  }
  Verdict verdict{.name = "convergence", .progress = Progress::kOk};
  std::map<Symbol, StatusSample> latest;
  std::string why = "no member reported after the last heal";
  ClusterView view{Topology(history.header())};
  for (const StatusSample& sample : samples) {
    view.add(sample);
    if (sample.time < due) continue;
    latest[sample.node] = sample;
    why = disagreement(latest, nodes, view);
    if (why.empty()) {
      verdict.reason = "all members converged " + format_duration(sample.time - due) +
                       " after the recovery began";
      verdict.counts = {{"convergence ms", to_ms(sample.time - due)}};
      return verdict;
    }
  }
  verdict.reason = "the members did not converge after the last heal: " + why;
  if (!is_foreign(history.header()) && ended_early(history).empty()) {
    report_unmet(history, cluster_timeline(history), {verdict.reason, due, history.end_time()},
                 audit_time_of(history.header()), verdict);
    return verdict;
  }
  verdict.progress = ended_early(history).empty() ? Progress::kBlocked : Progress::kUnknown;
  const Timing timing = timing_of(history.header());
  for (const HostStall& stall : host_stalls(history, timing.election_timeout_min)) {
    if (timing.election_timeout_min.count == 0 || stall.end < due) continue;
    verdict.progress = Progress::kUnknown;
    verdict.reason += "; host stalled " + format_duration(stall.end - stall.begin) + " at " +
                      format_point(stall.begin);
    break;
  }
  verdict.facts.emplace_back(fact::kMissing, why);
  if (verdict.progress == Progress::kBlocked)
    verdict.anomalies = {{.begin = due, .end = history.end_time()}};
  return verdict;
}

std::optional<Verdict> check_invariants(const History& history) {
  for (const Observation& line : history.observations()) {
    if (line.op.f != f::invariant) continue;
    const std::string name(line.op.value.text_or("name", ""));
    const std::string text = "at " + format_point(line.op.time) + " " + std::string(line.op.value.text_or("text", ""));
    Verdict verdict = conflict("invariants", "the invariant " + name + " is violated: " + text, {text},
                               line.op.time, {std::string(line.op.value.text_or("node", ""))});
    verdict.anomalies.front().variant = name;
    verdict.facts.emplace_back("invariant", name);
    return verdict;
  }
  if (history.header().raw["invariants"] != Value(true)) return std::nullopt;
  return Verdict{.name = "invariants", .reason = "Raft's invariants held after every simulated step"};
}

struct GroupReports {
  size_t nodes = 0;
  std::vector<StatusSample> samples;
  std::vector<ChainLine> chains;
};

// Each group has a log and terms of its own.
std::vector<GroupReports> reports_by_group(const History& history) {
  const Topology topology(history.header());
  std::vector<GroupReports> groups;
  for (const NodeGroup& group : topology.groups()) groups.push_back({static_cast<size_t>(group.size)});
  for (const StatusSample& one : status_samples(history)) groups[topology.group_of(one.node)].samples.push_back(one);
  for (const ChainLine& one : chain_lines(history)) groups[topology.group_of(one.node)].chains.push_back(one);
  const auto has_position = [](const StatusSample& one) { return one.term >= 0 || one.applied >= 0; };
  std::erase_if(groups, [&](const GroupReports& group) {
    return topology.has_groups() && group.chains.empty() && std::ranges::none_of(group.samples, has_position);
  });
  return groups;
}

std::optional<Verdict> worst_of_groups(const std::vector<GroupReports>& groups, const auto& check) {
  std::optional<Verdict> worst;
  const auto rank = [](const Verdict& verdict) { return std::pair(verdict.safety, verdict.progress); };
  for (const GroupReports& group : groups)
    if (std::optional<Verdict> one = check(group); one && (!worst || rank(*one) > rank(*worst))) worst = std::move(one);
  return worst;
}

std::optional<Verdict> check_elections(const std::vector<GroupReports>& groups) {
  return worst_of_groups(groups, [](const GroupReports& group) { return check_elections(group.samples); });
}

// Hashes in the status are compared as the members converge.
void note_uncompared(GroupReports group, const History& history, const ClusterView& view, Verdict& verdict) {
  for (const PhaseChange& change : phase_changes(history))
    if (change.phase == "final") std::erase_if(group.chains, [&](const ChainLine& line) { return line.time < change.begin; });
  if (std::ranges::any_of(group.samples, [](const StatusSample& one) { return !one.chain.empty(); })) return;
  for (const Symbol node : uncompared_replicas(group.chains))
    if (view.replicates(node))
      leave_unchecked({FactKind::kHash, "the hash of " + std::string(node.text()) +
                                            " was never at the position of the others: the log must stand still without clients"},
                      verdict);
}

class MemberAgreement : public Checker {
 public:
  std::string_view name() const override { return "member-agreement"; }
  std::string_view summary() const override {
    return "members apply the same log, elect at most one leader per term, and converge after the "
           "last heal";
  }
  bool applies(const History& history) const override {
    const auto& observations = history.observations();
    return std::any_of(observations.begin(), observations.end(), [](const Observation& o) {
      const auto sample = status_sample(o);
      return o.op.f == f::chain || o.op.f == f::invariant || (sample && (sample->term >= 0 || sample->applied >= 0));
    });
  }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "member-agreement"};
    if (!applies(history)) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = "no member reported its state";
      return verdict;
    }
    const std::vector<GroupReports> groups = reports_by_group(history);
    int64_t samples = 0;
    for (const GroupReports& group : groups) samples += std::ssize(group.samples);
    verdict.counts = {{"status samples", samples}};
    const auto chains = [](const GroupReports& group) { return check_chains(group.samples, group.chains); };
    const auto converged = [&](const GroupReports& group) { return check_convergence(history, group.nodes, group.samples); };
    if (auto child = check_invariants(history)) verdict.add(std::move(*child));
    if (auto child = worst_of_groups(groups, chains)) {
      verdict.add(std::move(*child));
    } else {
      verdict.facts.emplace_back(fact::kNotTested,
                                 "log agreement: members report no chain hash");
    }
    const ClusterView view(history);
    for (const GroupReports& group : groups) note_uncompared(group, history, view, verdict);
    if (auto child = check_elections(groups)) verdict.add(std::move(*child));
    if (auto child = worst_of_groups(groups, converged)) verdict.add(std::move(*child));
    if (verdict.reason.empty() && !verdict.children.empty()) {
      verdict.reason = verdict.children.front().reason;
    } else if (verdict.children.empty()) {
      // What they say is not of the kind that members could disagree in.
      verdict.reason = "nothing to compare: members reported neither hashes nor terms";
      verdict.facts.emplace_back(fact::kNotTested, "one leader per term: members report no terms");
    }
    return verdict;
  }

  bool refutes_excerpt(const History& excerpt) const override {
    const auto elections = check_elections(reports_by_group(excerpt));
    return elections && elections->safety == Safety::kInvalid;
  }
};

}  // namespace

const Checker& member_agreement_checker() {
  static const MemberAgreement checker;
  return checker;
}

}  // namespace assay
