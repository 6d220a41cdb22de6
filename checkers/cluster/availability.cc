// availability: no outage is longer than allowed, and after the last heal every node serves every
// kind of operation and answers the final reads, and every shard serves. Never a verdict on safety.
#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/cluster/audit.h"
#include "checkers/cluster/count_names.h"
#include "checkers/cluster/error_streaks.h"
#include "checkers/cluster/host_trouble.h"
#include "checkers/cluster/incidents.h"
#include "checkers/cluster/lone_nodes.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/service_gaps.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/rules.h"
#include "checkers/judging/fact_table.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

class ProgressCheck {
 public:
  explicit ProgressCheck(const History& history) : history_(history) {
    for (const PhaseChange& change : phase_changes(history))
      if (change.phase == "recovery") audit_begin_ = change.begin;
    // In the final reads the clients may all wait for one node, which is the audit's matter.
    for (size_t id = 0; id < history.size(); ++id)
      if (phase_of(history[id]) == "final")
        timeline_.end = std::min(timeline_.end, requests_[id].begin);
    for (const FaultInterval& fault : timeline_.faults)
      if (fault.healed && !fault.planned) last_heal_ = std::max(last_heal_, fault.healed_at);
    // The final heal gives a node its time anew, so a run that ended before it has had no audit.
    const bool had_no_audit = audit_begin_ == Nanos{} && !header_.faults.empty() &&
                              names_workload(header_) && !ended_early(history).empty();
    audit_begin_ = had_no_audit ? kNever : std::max(audit_begin_, last_heal_);
  }

  Verdict run() {
    // Only the first outage is reported, and that of a shard says more.
    for (int group = 0; group < topology_.group_count(); ++group)
      if (topology_[group].shard > 0) check_shard(group);
    check_outages(topology_, kWholeStore);
    if (verdict_.progress != Progress::kBlocked)
      check_lone_nodes(history_, timeline_, requests_, verdict_);
    note_longest_gaps();
    note_action_gaps();
    audit_operations();
    audit_final_reads();
    if (names_workload(header_)) audit_error_rates();
    report_stuck_clients(history_, verdict_);
    count_errors(history_, requests_, audit_begin_, verdict_);
    verdict_.facts.emplace_back("threshold gap_ms_max", std::to_string(to_ms(gap_max_)));
    if (verdict_.progress > Progress::kOk) return std::move(verdict_);
    verdict_.progress = seen_.empty() ? Progress::kNotDue : Progress::kOk;
    const std::string trouble = host_trouble(history_, {}, history_.end_time(), seconds(1));
    if (!seen_.empty() && !trouble.empty()) seen_.push_back(trouble);
    verdict_.reason = seen_.empty() ? "progress was not required: no healthy majority was verified"
                                    : listed(seen_);
    return std::move(verdict_);
  }

 private:
  enum class Asked : uint8_t { kAnyNode, kEveryNode };

  static constexpr int kWholeStore = -1;

  void check_shard(int group) {
    if (std::ranges::count(requests_, group, &ClientRequest::shard) > 0)
      return check_outages(
          claimed::independent_shards(header_.raw) ? topology_.serving(group) : topology_, group);
    verdict_.facts.emplace_back(
        fact::kNotTested,
        fmt::format("availability of {}: no response names it or one of its nodes",
                    topology_[group].name));
  }

  void check_outages(const Topology& needed, int shard) {
    const std::vector<OwedSpan> reads = owed(header_, needed, timeline_, OwedService::kReads);
    const std::vector<OwedSpan> writes = owed(header_, needed, timeline_, OwedService::kWrites);
    const std::string where = shard == kWholeStore ? "" : " on " + topology_[shard].name;
    const auto service = [&](const ServiceGaps::Filter& filter) {
      return ServiceGaps(history_, needed, requests_, [&](const ClientRequest& request) {
        return (shard == kWholeStore || request.shard == shard) && filter(request);
      });
    };
    // A watch may end well on a node that is cut off, and a full store may still take deletes.
    const ServiceGaps all = service([](const ClientRequest& request) {
      return request.kind != f::watch || request.outcome != RequestOutcome::kServed;
    });
    const ServiceGaps storing = service(
        [](const ClientRequest& request) { return request.writes && request.kind != f::delete_; });
    const ServiceGaps accepted = service([](const ClientRequest& request) {
      return request.outcome == RequestOutcome::kFailed ||
             (request.outcome == RequestOutcome::kServed && request.kind != f::watch);
    });
    report_outages("operation" + where, all, reads, shard, Asked::kEveryNode);
    report_outages("operation" + where, accepted, reads, shard, Asked::kAnyNode);
    report_outages("write" + where, storing, writes, shard, Asked::kEveryNode);
    std::set<std::string_view> kinds;
    for (const ClientRequest& request : requests_)
      if (request.outcome != RequestOutcome::kServed) kinds.insert(request.kind.text());
    for (const Outage& one : storing.outages(reads, kNever))
      longest_for_writes_ = std::max(longest_for_writes_, one.gap.length());
    // A single kind may depend on writes, as a dequeue or a read through the log does. That is no
    // excuse for reads while writes are served.
    const bool always_wrote = longest_for_writes_ <= gap_max_;
    for (const std::string_view name : kinds) {
      const auto of_kind = [kind = Symbol(name)](const ClientRequest& one) {
        return one.kind == kind;
      };
      const bool owed_as_read =
          always_wrote && (name == f::read.text() || name == f::log_poll.text());
      report_outages(std::string(name) + where, service(of_kind), owed_as_read ? reads : writes,
                     shard, Asked::kEveryNode, Symbol(name));
    }
    for (const Outage& one : all.outages(reads, kNever))
      longest_ = std::max(longest_, one.gap.length());
    note_gap_not_owed("operation" + where, all, needed, OwedService::kReads);
    note_gap_not_owed("write" + where, storing, needed, OwedService::kWrites);
    measure_actions(all, needed);
    measure_actions(storing, needed);
  }

  // While no fault is in force.
  void measure_actions(const ServiceGaps& gaps, const Topology& needed) {
    ClusterTimeline others = timeline_;
    if (std::erase_if(others.faults, [this](const FaultInterval& one) {
          return traits_of(header_, one.kind).action.has_value();
        }) == 0)
      return;
    const std::vector<OwedSpan> healthy = owed(header_, needed, others, OwedService::kWrites);
    std::map<std::string, std::vector<OwedSpan>> spans;
    for (const FaultInterval& action : timeline_.faults) {
      if (!traits_of(header_, action.kind).action) continue;
      for (const OwedSpan& span : healthy)
        if (span.begin < action.healed_at && action.asked < span.end &&
            span.quorum.size() == header_.nodes.size())
          spans[action.kind].push_back({std::max(span.begin, action.asked),
                                        std::min(span.end, action.healed_at), span.quorum});
    }
    for (const auto& [kind, during] : spans)
      for (const Outage& one : gaps.outages(during, kNever))
        action_gaps_[kind] = std::max(action_gaps_[kind], one.gap.length());
  }

  void note_action_gaps() {
    for (const auto& [kind, gap] : action_gaps_) {
      verdict_.counts.emplace_back(fmt::format("longest gap during {} ms", kind), to_ms(gap));
      if (gap > longest_)
        seen_.push_back(fmt::format("a gap of {} during {}", format_duration(gap), kind));
      if (gap <= gap_max_) continue;
      const std::string text =
          fmt::format("{} stopped the store for {}", kind, format_duration(gap));
      const std::optional<bool> online =
          traits_of(header_, kind).action.value_or(ActionTraits{}).online;
      if (online == false)
        verdict_.facts.emplace_back(fact::kNotClaimed,
                                    "progress during an offline action: " + text);
      if (!online.has_value())
        leave_unchecked(
            {FactKind::kGap,
             fmt::format("{}: set actions.{}.online to true if it must not, else to false", text,
                         kind)},
            verdict_);
    }
  }

  // Promptly, so that the load is no explanation for later errors.
  bool was_served_before_faults(std::string_view name) const {
    constexpr int kRequestsMin = 5;
    if (timeline_.faults.empty()) return false;
    int asked = 0, served = 0;
    for (const ClientRequest& one : requests_) {
      if (one.begin >= timeline_.faults.front().asked) break;
      if (one.outcome == RequestOutcome::kRedirected ||
          std::ranges::count(ErrorStreaks::classes_of(one), name) == 0)
        continue;
      ++asked;
      served += one.outcome == RequestOutcome::kServed &&
                one.end - one.begin <= timing_of(header_).op_timeout / 4;
    }
    return asked >= kRequestsMin && served * 4 >= asked * 3;
  }

  void audit_error_rates() {
    ErrorStreaks streaks;
    for (size_t id = 0; id < requests_.size(); ++id)
      if (const ClientRequest& one = requests_[id]; one.begin >= audit_begin_ &&
                                                    one.begin < timeline_.end &&
                                                    !is_client_failure(history_[id]))
        streaks.add(one);
    for (const auto& [service, streak] : streaks.all())
      if (streak.is_certain() &&
          streak.end - std::max(streak.begin, timeline_.view.progress_by(streak.end)) >
              audit_time_ &&
          was_served_before_faults(service.second))
        report_node(
            {.node = Symbol(service.first), .begin = streak.begin, .end = streak.end},
            fmt::format(
                "{} did not recover: it failed {}% of its {} requests for {} after the last heal, "
                "and few before the first fault",
                name_of(Symbol(service.first)), 100 * streak.errors / streak.requests,
                service.second, format_duration(streak.end - streak.begin)));
  }

  bool is_reported(const demand::Gap& gap) const { return is_among(reported_, gap); }
  // What one shard did not owe, another may have.
  bool is_mentioned(const demand::Gap& gap) const {
    return is_reported(gap) || is_among(not_owed_, gap);
  }

  bool is_among(const std::vector<demand::Gap>& gaps, const demand::Gap& gap) const {
    return std::ranges::any_of(gaps, [&](const demand::Gap& other) {
      return other.begin < gap.begin + gap_max_ && gap.end < other.end + gap_max_;
    });
  }

  // Redirects, and failures beside other requests that succeed, may all have missed the leader.
  void report_outages(std::string_view what, const ServiceGaps& service,
                      const std::vector<OwedSpan>& spans, int shard, Asked asked,
                      Symbol kind = {}) {
    for (const auto& [gap, ended, on_every_node] : service.outages(spans, gap_max_)) {
      if (gap.length() <= gap_max_ || verdict_.progress == Progress::kBlocked) return;
      if ((asked == Asked::kEveryNode && !on_every_node) || is_reported(gap)) continue;
      reported_.push_back(gap);
      const Nanos inside = gap.begin + Nanos{1};
      std::vector<FaultInterval> faults = timeline_.faults;
      std::erase_if(faults, [this](const FaultInterval& one) {
        return traits_of(header_, one.kind).is_online();
      });
      const bool starting = healthy_quorum(header_, service.topology(), faults, inside, inside,
                                           timeline_.view.leaders_at(inside))
                                .empty();
      const std::string text = fmt::format(
          "{} although a majority {}: {} {}{} (allowed: {})", gap_text(what, gap),
          starting ? "had been restarted" : "was healthy",
          ended ? "the outage lasted" : "still unavailable after", format_duration(gap.length()),
          gap.idle > Nanos{} ? " with requests" : "", format_duration(gap_max_));
      const Headroom headroom = headroom_in(header_, requests_, gap.begin, gap.end, {}, shard);
      report_shortfall(history_, {text, gap.begin, gap.end, {}, kind, headroom}, verdict_);
    }
  }

  static std::string gap_text(std::string_view what, const demand::Gap& gap) {
    return fmt::format("no {} succeeded from {} to {}", what, format_point(gap.begin),
                       format_point(gap.end));
  }

  void note_longest_gaps() {
    if (longest_ == Nanos{}) return;
    verdict_.counts.emplace_back(count_name::kLongestGapMs, to_ms(longest_));
    seen_.insert(seen_.begin(), "longest gap " + format_duration(longest_));
    if (longest_for_writes_ == Nanos{}) return;
    verdict_.counts.emplace_back("longest write gap ms", to_ms(longest_for_writes_));
    if (longest_for_writes_ > longest_ + milliseconds(100))
      seen_.front() += fmt::format(" ({} for writes)", format_duration(longest_for_writes_));
  }

  // A long gap beside a connected majority stays visible, although it is not the store's fault.
  void note_gap_not_owed(std::string_view what, const ServiceGaps& gaps, const Topology& needed,
                         OwedService service) {
    ClusterTimeline undelayed = timeline_;
    undelayed.backoffs.clear();
    for (const Outage& outage : gaps.outages(owed(header_, needed, undelayed, service), gap_max_)) {
      const demand::Gap& gap = outage.gap;
      const auto backoff = std::ranges::find_if(timeline_.backoffs, [&](const FaultInterval& one) {
        return one.asked < gap.end && one.healed_at > gap.begin;
      });
      if (gap.length() <= gap_max_ || is_mentioned(gap) || backoff == timeline_.backoffs.end() ||
          verdict_.progress == Progress::kBlocked)
        continue;
      not_owed_.push_back(gap);
      verdict_.excuses.push_back(backoff_excuse(gap_text(what, gap), *backoff));
      seen_.push_back(fmt::format("a gap of {} in which {}", format_duration(gap.length()),
                                  verdict_.excuses.back().evidence));
    }
    std::vector<OwedSpan> connected;
    for (MajoritySpan& span : majority_spans(header_, timeline_.faults, timeline_.end))
      connected.push_back({span.begin, span.end, std::move(span.members), true});
    for (size_t i = 1; i < connected.size(); ++i)
      connected[i].keeps_leader = connected[i - 1].end == connected[i].begin;
    const std::vector<Outage> longest = gaps.outages(connected, kNever);
    if (longest.empty() || longest[0].gap.length() <= gap_max_ || is_mentioned(longest[0].gap))
      return;
    not_owed_.push_back(longest[0].gap);
    verdict_.facts.emplace_back(
        fact::kNotClaimed,
        "progress while faults change, or a node is degraded, partly connected "
        "or catching up: " +
            gap_text(what, longest[0].gap));
  }

  void audit_operations() {
    AuditLedger ledger(topology_.client_nodes().size());
    Nanos first_served = kNever;
    const bool covers_size = audit_largest_value();
    for (const ClientRequest& request : requests_) {
      if (request.begin >= audit_begin_ &&
          (covers_size || request.audit != AuditWrite::kLargestValue))
        ledger.add(request);
      if (request.outcome == RequestOutcome::kServed && request.end >= last_heal_)
        first_served = std::min(first_served, request.end);
    }
    if (last_heal_ > Nanos{} && first_served != kNever) {
      verdict_.counts.emplace_back("heal to first ok ms", to_ms(first_served - last_heal_));
      seen_.push_back(fmt::format("first success {} after the last heal",
                                  format_duration(first_served - last_heal_)));
    }
    std::vector<Unserved> unserved = ledger.unserved();
    std::ranges::stable_sort(unserved, {}, [](const Unserved& one) { return one.begin - one.end; });
    for (const Unserved& one : unserved) {
      const Nanos stuck = one.end - std::max(one.begin, timeline_.view.progress_by(one.end));
      // The load cannot be aimed at a shard, which may even have given away all its keys.
      const bool is_sparse = one.shard >= 0
                                 ? stuck <= audit_time_
                                 : one.failures < Unserved::kFailuresMin && first_served != kNever;
      if (one.recovered && (stuck <= audit_time_ || is_sparse)) continue;
      const std::string place = one.shard >= 0 ? topology_[one.shard].name : name_of(one.node);
      const std::string text = fmt::format("{} served no {} for {}{}", place, one.kind.text(),
                                           format_duration(one.end - one.begin),
                                           last_heal_ > Nanos{} ? " after the last heal" : "");
      if (is_sparse) {
        verdict_.facts.emplace_back(fact::kNotTested, text + ", but was hardly asked");
      } else if (!one.node.empty() || verdict_.progress != Progress::kBlocked) {
        report_node(one, fmt::format("{} (allowed: {})", text, format_duration(audit_time_)));
        if (one.served_elsewhere) advise_on_slow_return(history_, one.node, verdict_);
      }
    }
  }

  // False if it stays open.
  bool audit_largest_value() {
    static const Symbol timeout("timeout");
    bool stored = false;
    int attempts = 0, timeouts = 0;
    for (size_t id = 0; id < history_.size(); ++id) {
      if (requests_[id].audit != AuditWrite::kLargestValue) continue;
      stored |= history_[id].type() == OpType::kOk;
      attempts += requests_[id].outcome != RequestOutcome::kRedirected;
      timeouts += history_[id].error_class() == timeout;
    }
    const bool timed_out = stored ? timeouts > 0 : mostly_timed_out(timeouts, attempts);
    if (stored) verdict_.counts.emplace_back(count_name::kLargestValuesStored, 1);
    if (timed_out && !stored)
      verdict_.facts.emplace_back(
          fact::kNotTested,
          "a value of the claimed size: its write took longer than `--op-timeout`");
    return !timed_out;
  }

  void audit_final_reads() {
    const FinalReadAudit finals(history_);
    if (finals.nodes == 0) return;
    verdict_.counts.emplace_back("final operations ok", finals.ok);
    // Corrupt keys are no outage, and have a checker of their own.
    const bool is_corrupt =
        std::ranges::count(header_.checkers, "readable") > 0 && rejected_read(history_, finals);
    report_unread(finals, "final reads", is_corrupt);
    report_unread(FinalReadAudit(history_, kAfterActions), "reads that followed the last actions,",
                  is_corrupt);
    const bool is_routed = finals.servers.size() < finals.nodes;
    if (is_routed)
      verdict_.facts.emplace_back(
          fact::kNotTested,
          "final reads on each node: the client routes, and " +
              (finals.servers.empty()
                   ? "does not say which node served them"
                   : "they reached only " +
                         listed(std::vector(finals.servers.begin(), finals.servers.end()))));
    seen_.push_back(is_routed ? "final operations succeeded"
                              : "final operations succeeded on " +
                                    counted(finals.nodes, "node", "nodes"));
  }

  void report_unread(const FinalReadAudit& reads, std::string_view which, bool is_corrupt) {
    std::map<std::string_view, std::vector<Unserved>> by_node;
    for (const Unserved& one : reads.unread)
      if (one.served_elsewhere || !is_corrupt) by_node[one.node.text()].push_back(one);
    for (const auto& [node, unread] : by_node)
      report_node({.node = Symbol(node),
                   .begin = reads.progress,
                   .end = std::ranges::max(unread, {}, &Unserved::end).end,
                   .served_elsewhere = std::ranges::any_of(unread, &Unserved::served_elsewhere)},
                  fmt::format("{} did not answer the {} of {} of {}, such as {}",
                              name_of(Symbol(node)), which, unread.size(),
                              counted(reads.keys, "key", "keys"), unread.front().kind.text()));
  }

  static std::string name_of(Symbol node) {
    return node.empty() ? "the store" : std::string(node.text());
  }

  // One violation says enough about a node.
  void report_node(const Unserved& one, const std::string& text) {
    const std::vector<std::string> nodes{name_of(one.node)};
    if (std::ranges::count(verdict_.anomalies, nodes, &Anomaly::nodes) > 0) return;
    // If others serve what this node does not, the links among them explain nothing.
    ClusterTimeline timeline = apart_from_crashed_peers(history_, timeline_, one.node, one.end);
    if (one.served_elsewhere && !one.node.empty() && !topology_.has_groups())
      std::erase_if(timeline.backoffs, [&](const FaultInterval& backoff) {
        return backoff.cut.front().first != one.node && backoff.cut.front().second != one.node;
      });
    const Headroom headroom =
        headroom_in(header_, requests_, one.begin, one.end, one.node, one.shard);
    report_unmet(history_, timeline, {text, one.begin, one.end, nodes, {}, headroom}, audit_time_,
                 verdict_);
  }

  const History& history_;
  const HistoryHeader& header_ = history_.header();
  const Topology topology_{header_};
  const std::vector<ClientRequest> requests_ = client_requests(history_);
  const Nanos gap_max_ = gap_max_of(header_);
  const Nanos audit_time_ = audit_time_of(header_);
  ClusterTimeline timeline_ = cluster_timeline(history_);
  Nanos last_heal_, audit_begin_;
  Nanos longest_, longest_for_writes_;  // gaps
  Verdict verdict_{.name = "availability"};
  std::vector<std::string> seen_;
  std::map<std::string, Nanos> action_gaps_;
  std::vector<demand::Gap> reported_, not_owed_;
};

class Availability : public Checker {
 public:
  std::string_view name() const override { return "availability"; }
  std::string_view summary() const override {
    return "operations succeed while a majority is healthy, and on every node after the last heal";
  }
  // Without the nodes' names, no majority can be verified.
  bool applies(const History& history) const override {
    return !history.header().nodes.empty() && history.size() > 0;
  }
  Verdict check(const History& history, const Budget&) const override {
    if (history.size() == 0)
      return {.name = "availability",
              .safety = Safety::kVacuous,
              .reason = "the history has no client operations"};
    return ProgressCheck(history).run();
  }
};

}  // namespace

const Checker& availability_checker() {
  static const Availability checker;
  return checker;
}

}  // namespace assay
