// availability: progress. Operations must be answered ok while a connected live majority of the
// nodes is verified, and after the final heal on every node. Never a verdict on safety.
//
//   gaps      in no span in which a majority stands does it take longer than `gap_ms_max`
//             (threshold, default 5,000) until an operation is ok, while some are waiting for the
//             nodes of that majority: who asks a node that is cut off may wait for ever. Time
//             in which no request is offered does not count, nor does time under a degraded leader.
//             A stated recovery time includes start-up
//   before    operations before the first fault, and none ok: blocked
//   heal      operations after the last heal, and none ok: blocked
//   writes    the same of writes, whatever reads did, where it is certain that a node which could
//             take them was asked; and after the last heal, where none was answered any more
//   late      a node that answers only long after the recovery began: blocked
//   final     a node whose final operations are not ok, tried for 5 s: blocked. One that says that
//             another leads (error class "not-leader") has answered, if there is one that is ok
//
// Where the host itself stalled or was overloaded (host_trouble.h), what would be
// blocked is unknown. Progress that was seen is never degraded.
#include "checkers/cluster/released_availability.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "checkers/cluster/count_names.h"
#include "checkers/cluster/demand.h"
#include "checkers/cluster/host_trouble.h"
#include "checkers/cluster/write_stalls.h"
#include "checkers/facts.h"
#include "checkers/history/backoff.h"
#include "checkers/history/claimed.h"
#include "checkers/history/fault_traits.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/words.h"

namespace assay {
namespace {

const Symbol kNotLeader{"not-leader"}, kClientLied{"client-lied"}, kClientEnded{"client-ended"};
constexpr Nanos kFinalSpan = seconds(5);
constexpr Nanos kLeadMin = seconds(1);  // a shorter time before the first fault proves nothing
constexpr Nanos kNotablyLonger = milliseconds(100);
constexpr Nanos kWarmUp = seconds(3);   // clients may need this long to start and connect

using demand::Demand;
using demand::Gap;
using demand::Load;

// A write that a follower turned away was never offered to a node that could take it.
bool is_offered_write(const Operation& operation) {
  return demand::is_write(operation) && !demand::was_redirected(operation);
}

// Whether a fault can leave a leader sending heartbeats but unable to work.
bool degrades(const HistoryHeader& header, const FaultInterval& fault) {
  return !fault.delayed.empty() || !fault.faulty.empty() || traits_of(header, fault.kind).degrades;
}

// A recovery time that the user states is the outage that clients may see, so a crashed node counts
// from its restart on. The default is derived from election timeouts, which say nothing of start-up.
std::vector<FaultInterval> with_start_up_counted(const HistoryHeader& header,
                                                 std::vector<FaultInterval> faults) {
  if (stated_recovery_time(header) == Nanos{}) return faults;
  for (FaultInterval& fault : faults) {
    const bool restarts =
        fault.effect == FaultEffect::kCrash || fault.effect == FaultEffect::kPowerLoss;
    if (restarts && fault.healed && !traits_of(header, fault.kind).flaps)
      fault.healed_at = fault.end;
  }
  return faults;
}

// The spans in which progress is due.
std::vector<MajoritySpan> healthy_spans(const History& history,
                                        const std::vector<FaultInterval>& faults) {
  const HistoryHeader& header = history.header();
  std::vector<MajoritySpan> spans = majority_spans(
      header, with_backoffs(history, with_start_up_counted(header, faults)), history.end_time());
  if (!claimed::guaranteed_failover(header.raw))
    std::erase_if(spans, [&](const MajoritySpan& span) {
      return span.members.size() < header.nodes.size();
    });
  return spans;
}

class Progression {
 public:
  explicit Progression(const History& history)
      : history_(history),
        header_(history.header()),
        load_(history),
        faults_(outages(history)),
        spans_(healthy_spans(history, faults_)),
        gap_max_(milliseconds(threshold_of(header_, "gap_ms_max", to_ms(kDefaultGapMax)))),
        failover_(stated_recovery_time(header_) > Nanos{} ? stated_recovery_time(header_)
                                                          : failover_allowed(timing_of(header_))),
        stalls_(find_write_stalls(history, spans_, gap_max_)),
        election_timeout_min_(timing_of(header_).election_timeout_min) {
    verdict_.name = "availability";
    for (const FaultInterval& backoff : with_backoffs(history, {}))
      links_resumed_ = std::max(links_resumed_, backoff.healed_at);
  }

  Verdict run() {
    judge_gaps();
    judge_lead();
    judge_heal();
    judge_final();
    // Final reads that wait for one silent node leave a gap too, which says less than its silence.
    if (final_gap_) lacking_service("operation", final_gap_->first, final_gap_->second);
    check_late_nodes();
    check_write_stalls();
    check_writes();
    verdict_.facts.emplace_back("threshold gap_ms_max", std::to_string(to_ms(gap_max_)));
    const std::string stall = stalled(Nanos{0}, history_.end_time());
    if (!stall.empty()) good_.push_back(stall);
    if (verdict_.progress == Progress::kNotDue) {
      verdict_.reason = "progress was not required: no healthy majority was verified";
    } else if (verdict_.progress == Progress::kOk) {
      verdict_.reason = listed(good_);
      if (stalls_.longest > gap_max_)
        verdict_.facts.emplace_back(
            fact::kNotTested,
            fmt::format("availability for writes: none succeeded for {}, but faults changed or "
                        "degraded the majority, or not all of its nodes were asked",
                        format_duration(stalls_.longest)));
    }
    return std::move(verdict_);
  }

 private:
  void seen(std::string what) {
    verdict_.progress = std::max(verdict_.progress, Progress::kOk);
    if (!what.empty()) good_.push_back(std::move(what));
  }
  // A pause counts if it can cost an election.
  std::string stalled(Nanos from, Nanos to) const {
    return host_trouble(history_, from, to, election_timeout_min_ > Nanos{} ? election_timeout_min_ : seconds(1));
  }
  // What client programs that broke said in [from, to], if there is nothing that they did not
  // break: no statement about the store then.
  std::string broken_client(Nanos from, Nanos to) const {
    std::string broken;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      if (operation.return_position() == kOpen || operation.return_time() < from ||
          operation.return_time() > to || operation.type() == OpType::kOk)
        continue;
      const Symbol cls = operation.error_class();
      if (cls != kClientLied && cls != kClientEnded) return "";
      if (broken.empty()) broken = operation.error_text();
      if (broken.empty()) broken = "client programs violated the client protocol";
    }
    return broken;
  }
  // No progress in [from, to]: blocked, unless the host was at fault.
  void lacking(std::string what, Nanos from, Nanos to, Progress progress = Progress::kBlocked,
               const std::vector<std::string>& nodes = {}) {
    if (const std::string stall = stalled(from, to); !stall.empty()) {
      progress = Progress::kUnknown;
      what += "; " + stall;
    } else if (const std::string broken = broken_client(from, to); !broken.empty()) {
      progress = Progress::kUnknown;
      what += "; but " + broken;
    }
    verdict_.facts.emplace_back(fact::kMissing, what);
    if (progress == Progress::kBlocked) {
      const Nanos overdue = std::min(to, from + gap_max_);
      if (nodes.empty()) verdict_.anomalies.push_back({.begin = from, .end = overdue});
      for (const std::string& node : nodes)
        verdict_.anomalies.push_back({.begin = from, .end = overdue, .nodes = {node}});
    }
    if (progress > verdict_.progress) {
      verdict_.progress = progress;
      verdict_.reason = std::move(what);
    }
  }

  // Consensus protocols do not promise to replace a leader that is slow but alive.
  bool under_degraded_leader(const Gap& gap, const MajoritySpan& span) const {
    const auto in_force = [&](const FaultInterval& fault) {
      return fault.asked < gap.end && fault.healed_at > gap.begin && degrades(header_, fault);
    };
    if (std::none_of(faults_.begin(), faults_.end(), in_force)) return false;
    const auto is_member = [&](Symbol node) {
      return std::count(span.members.begin(), span.members.end(), node) > 0;
    };
    const std::vector<StatusSample> samples = status_samples(history_);
    return std::any_of(samples.begin(), samples.end(), [&](const StatusSample& sample) {
      const Symbol leader = sample.role == "leader" ? sample.node : sample.leader;
      return sample.time >= gap.end - gap_max_ && sample.time <= gap.end && !leader.empty() &&
             !is_member(leader);
    });
  }

  Nanos phase_begin(std::string_view name) const {
    const auto phases = phase_changes(history_);
    const auto phase = std::ranges::find(phases, name, &PhaseChange::phase);
    return phase == phases.end() ? kNever : phase->begin;
  }

  // The length of an outage is known only if the store ended it.
  std::string outage_text(Nanos length, bool recovered) const {
    return fmt::format("{} {} (allowed: {})",
                       recovered ? "the outage lasted" : "still unavailable after",
                       format_duration(length), format_duration(gap_max_));
  }
  void lacking_service(const char* what, const Gap& gap, bool recovered) {
    const Nanos inside = gap.begin + Nanos{1};
    const bool starting = connected_majority(header_, faults_, inside, inside).empty();
    lacking(fmt::format("no {} succeeded from {} to {} although a majority {}: {}", what,
                        format_point(gap.begin), format_point(gap.end),
                        starting ? "had been restarted" : "was healthy",
                        outage_text(gap.length(), recovered)),
            gap.begin, gap.end);
  }

  void judge_gaps() {
    std::optional<Gap> longest;
    bool recovered = false;
    for (const MajoritySpan& span : spans_) {
      const Demand demand(load_, span);
      Nanos last = span.begin;
      auto consider = [&](Nanos until, bool served) {
        const std::optional<Gap> gap = demand.within(last, until);
        last = until;
        if (!gap) return;  // nobody waited: nothing was due
        if (gap->length() > gap_max_ && under_degraded_leader(*gap, span)) {
          verdict_.facts.emplace_back(fact::kNotClaimed,
                                      "progress under a degraded leader: no operation succeeded for " +
                                          format_duration(gap->length()));
          return;
        }
        if (longest && gap->length() <= longest->length()) return;
        longest = gap;
        recovered = served && until - gap->end <= demand::kRetryPauseMax;
      };
      const auto first = std::lower_bound(load_.ok.begin(), load_.ok.end(), span.begin);
      for (auto at = first; at != load_.ok.end() && *at <= span.end; ++at) consider(*at, true);
      consider(span.end, false);
    }
    if (!longest) return;
    verdict_.counts.emplace_back(count_name::kLongestGapMs, to_ms(longest->length()));
    if (stalls_.longest > Nanos{})
      verdict_.counts.emplace_back("longest write gap ms", to_ms(stalls_.longest));
    if (longest->length() > gap_max_) {
      if (longest->begin < phase_begin("final")) return lacking_service("operation", *longest, recovered);
      final_gap_ = {*longest, recovered};
      return;
    }
    const bool writes_waited_longer = stalls_.longest > longest->length() + kNotablyLonger;
    seen("longest gap " + format_duration(longest->length()) +
         (writes_waited_longer ? " (" + format_duration(stalls_.longest) + " for writes)" : ""));
  }

  // A store may stop writing on purpose while any node is degraded, as etcd does when one disk is
  // full, and a fault that declares no effect may have stopped writes. A primary without failover
  // may wait for any of its replicas.
  bool writes_were_due(const WriteStall& stall) const {
    const bool fails_over = claimed::failover(header_.raw);
    const auto excuses = [&](const FaultInterval& fault) {
      return fault.asked < stall.gap.end && fault.healed_at > stall.gap.begin &&
             (degrades(header_, fault) || !fails_over ||
              traits_of(header_, fault.kind).effect == FaultEffect::kOther);
    };
    return stall.on_every_member && std::none_of(faults_.begin(), faults_.end(), excuses);
  }

  void check_write_stalls() {
    if (verdict_.progress == Progress::kBlocked) return;
    const WriteStall* longest = nullptr;
    for (const WriteStall& stall : stalls_.too_long)
      if (writes_were_due(stall) && (!longest || stall.gap.length() > longest->gap.length()))
        longest = &stall;
    if (longest) lacking_service("write", longest->gap, longest->recovered);
  }

  // For how long a node left requests unanswered when the recovery began.
  struct Silence {
    Gap gap;         // since the last heal, or the node's last answer after it
    Nanos recovery;  // the part from the beginning of the recovery on
    bool ended = false;
  };
  std::optional<Silence> silence_of(Symbol node) const {
    const Nanos recovery = phase_begin("recovery");
    if (recovery == kNever) return std::nullopt;
    MajoritySpan silent{links_resumed_, history_.end_time(), {node}};
    for (const FaultInterval& fault : faults_)
      silent.begin = std::max(silent.begin, fault.healed_at);
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation op = history_[id];
      if (op.node() != node || !(demand::was_decided(op) || demand::was_redirected(op))) continue;
      if (op.return_time() < recovery) {
        silent.begin = std::max(silent.begin, op.return_time());
      } else {
        silent.end = std::min(silent.end, op.return_time());
      }
    }
    const Demand asked(load_, silent);
    const auto gap = asked.within(silent.begin, silent.end);
    const auto part = asked.within(std::max(silent.begin, recovery), silent.end);
    if (!gap || !part) return std::nullopt;
    return Silence{*gap, part->length(), silent.end < history_.end_time()};
  }

  // A run waits longer for a silent node than it is allowed to take. One node that catches up is
  // no outage of the store, so it has the time of the final reads too.
  void check_late_nodes() {
    const Nanos allowed = std::max({gap_max_, failover_, kFinalSpan}) + kFinalSpan +
                          timing_of(header_).op_timeout;
    for (const std::string& node : header_.nodes) {
      const auto silence = silence_of(Symbol(node));
      if (!silence || !silence->ended || silence->recovery <= allowed) continue;
      lacking(fmt::format("{} did not answer for {} after the last heal (allowed: {})", node,
                          format_duration(silence->gap.length()), format_duration(allowed)),
              silence->gap.begin, silence->gap.end, Progress::kBlocked, {std::string(node)});
    }
  }

  void judge_lead() {
    Nanos first_fault = history_.end_time();
    for (const FaultInterval& fault : faults_) first_fault = std::min(first_fault, fault.asked);
    if (load_.invoked.empty() || load_.invoked.front() + kLeadMin > first_fault) return;
    if (Load::count(load_.ok, Nanos{0}, first_fault) > 0) return seen("");
    const bool warming_up = first_fault - load_.invoked.front() < std::max(kWarmUp, failover_);
    if (warming_up && !load_.ok.empty()) return;
    MajoritySpan lead{Nanos{0}, first_fault, {}};
    for (const std::string& node : header_.nodes) lead.members.emplace_back(node);
    const auto offered = Demand(load_, lead).within(lead.begin, lead.end);
    if (!offered || offered->length() < kLeadMin) return;
    lacking("no operation succeeded before the first fault", Nanos{0}, first_fault);
  }

  void judge_heal() {
    Nanos heal{-1};
    for (const FaultInterval& fault : faults_) {
      if (fault.healed_at == kNever) return;
      heal = std::max(heal, fault.healed_at);
    }
    if (heal.count < 0) return;
    if (const auto first = load_.first_ok(heal)) {
      verdict_.counts.emplace_back("heal to first ok ms", to_ms(*first - heal));
      return seen("first success " + format_duration(*first - heal) + " after the last heal");
    }
    if (Load::count(load_.invoked, heal, history_.end_time()) == 0) return;
    lacking("no operation succeeded after the last heal", heal, history_.end_time(), at_the_end());
  }

  void check_writes() {
    if (verdict_.progress != Progress::kOk) return;
    MajoritySpan healthy{links_resumed_, history_.end_time(), {}};
    for (const std::string& node : header_.nodes) healthy.members.emplace_back(node);
    for (const FaultInterval& fault : faults_)
      healthy.begin = std::max(healthy.begin, fault.healed_at);
    int64_t undecided = 0;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      if (!is_offered_write(operation)) continue;
      if (demand::was_decided(operation)) {
        healthy.begin = std::max(healthy.begin, operation.return_time());
        undecided = 0;
      } else {
        undecided += operation.invoke_time() >= healthy.begin;
      }
    }
    if (undecided < 2) return;  // a single lost answer is no outage
    const auto gap =
        Demand(Load(history_, is_offered_write), healthy).within(healthy.begin, healthy.end);
    if (!gap || gap->length() <= gap_max_) return;
    lacking("no write succeeded from " + format_point(gap->begin) + " to the end although no fault was active: " +
                outage_text(gap->length(), false),
            gap->begin, gap->end);
  }

  void judge_final() {
    struct Asked {
      int64_t ok = 0;
      bool turned_away = false;  // by its last answer
      Nanos since = kNever;
    };
    std::map<std::string, Asked> nodes;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      if (phase_of(operation) != "final") continue;
      Asked& asked = nodes[std::string(operation.node().text())];
      asked.ok += operation.type() == OpType::kOk;
      asked.turned_away =
          operation.type() == OpType::kFail && operation.error_class() == kNotLeader;
      asked.since = std::min(asked.since, operation.invoke_time());
    }
    if (nodes.empty()) return;
    const bool healed = std::all_of(faults_.begin(), faults_.end(), [](const FaultInterval& fault) {
      return fault.healed_at != kNever || !fault.installed;
    });
    std::vector<std::string> silent;
    Nanos since = kNever;
    Nanos silent_for;
    int64_t ok = 0;
    for (const auto& [name, asked] : nodes) ok += asked.ok;
    for (const auto& [name, asked] : nodes) {
      if (asked.ok > 0 || (asked.turned_away && ok > 0)) continue;
      silent.push_back(name.empty() ? "the store" : name);
      since = std::min(since, asked.since);
      if (const auto silence = silence_of(Symbol(name)); silence && !silence->ended)
        silent_for = std::max(silent_for, silence->gap.length());
    }
    verdict_.counts.emplace_back("final operations ok", ok);
    if (silent.empty()) {
      return seen("final operations succeeded on " + counted(nodes.size(), "node", "nodes"));
    }
    // Who is still under a fault owes nothing; who is not cannot be told apart from it.
    lacking(listed(silent) + " did not answer within 5 s after the recovery" +
                (silent_for > Nanos{} ? ": still unavailable after " + format_duration(silent_for) : "") +
                (healed ? "" : "; a fault was not confirmed as healed"),
            since, since + kFinalSpan, healed ? at_the_end() : Progress::kUnknown, silent);
  }
  // What a run owes at its end is not owed by one that was cut short.
  // Nor by a store with long timeouts that was not asked for long enough after the last heal.
  // Nor by one whose connections had hardly resumed.
  Progress at_the_end() const {
    if (links_resumed_ > Nanos{} && !load_.invoked.empty() &&
        load_.invoked.back() - links_resumed_ < gap_max_)
      return Progress::kUnknown;
    const auto too_recent = [&](const FaultInterval& fault) {
      return fault.healed && !load_.invoked.empty() &&
             load_.invoked.back() + timing_of(header_).op_timeout - fault.healed_at < failover_;
    };
    if (failover_ > kFinalSpan && std::any_of(faults_.begin(), faults_.end(), too_recent))
      return Progress::kUnknown;
    return ended_early(history_).empty() ? Progress::kBlocked : Progress::kUnknown;
  }

  const History& history_;
  const HistoryHeader& header_;
  const Load load_;
  const std::vector<FaultInterval> faults_;
  const std::vector<MajoritySpan> spans_;
  const Nanos gap_max_;
  const Nanos failover_;
  const WriteStalls stalls_;
  const Nanos election_timeout_min_;
  Nanos links_resumed_{};  // the end of TCP's last backoff
  Verdict verdict_;
  std::vector<std::string> good_;
  std::optional<std::pair<Gap, bool>> final_gap_;  // too long; whether the store ended it
};

}  // namespace

Verdict released_availability(const History& history) { return Progression(history).run(); }

}  // namespace assay
