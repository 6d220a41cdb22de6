// availability: progress. Operations must be answered ok while a connected live majority of the
// nodes is verified, and after the final heal on every node. Never a verdict on safety.
//
//   gaps      in no span in which a majority stands does it take longer than `gap_ms_max`
//             (threshold, default 5,000) until an operation is ok, while some are waiting for the
//             nodes of that majority: who asks a node that is cut off may wait for ever. Time
//             in which no request is offered does not count, nor does time under a degraded leader
//   before    operations before the first fault, and none ok: blocked
//   heal      operations after the last heal, and none ok: blocked
//   writes    after the last heal, writes were offered for longer than `gap_ms_max` and none was
//             answered any more, whatever reads did: blocked
//   final     a node whose final operations are not ok, tried for 5 s: blocked. One that says that
//             another leads (error class "not-leader") has answered, if there is one that is ok
//
// Where the host itself stalled for longer than the store's least election time-out, what would be
// blocked is unknown. Progress that was seen is never degraded.
#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include "checkers/facts.h"
#include "checkers/history/fault_traits.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/registry.h"
#include "checkers/words.h"

namespace assay {
namespace {

const Symbol kNotLeader{"not-leader"}, kClientLied{"client-lied"}, kClientEnded{"client-ended"};
constexpr Nanos kFinalSpan = seconds(5);
constexpr Nanos kLeadMin = seconds(1);  // a shorter time before the first fault proves nothing
constexpr Nanos kWarmUp = seconds(3);   // clients may need this long to start and connect
constexpr Nanos kRetryPauseMax = seconds(1);  // a client that retries this soon is still waiting

struct Gap {
  Nanos begin{};
  Nanos end{};
  Nanos idle{};  // within it, no request was offered
  Nanos length() const { return end - begin - idle; }
};

// A write that a follower turned away was never offered to a node that could take it.
bool is_offered_write(const Operation& operation) {
  const Symbol what = operation.f();
  if (is_multi_step(what)) return has_write_step(operation.argument()) && operation.error_class() != kNotLeader;
  return (what == f::write || what == f::cas || what == f::delete_ || what == f::txn ||
          what == f::add || what == f::append) &&
         operation.error_class() != kNotLeader;
}

// A failed comparison is an answer of a working store.
bool was_decided(const Operation& operation) {
  const std::string_view cls = operation.error_class().text();
  return operation.type() == OpType::kOk ||
         (operation.type() == OpType::kFail &&
          (cls.empty() || cls == "conflict" || cls == "mismatch"));
}

// When client operations were under way, and when they were ok.
struct Load {
  explicit Load(const History& history, bool (*counts)(const Operation&) = nullptr) {
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation operation = history[id];
      if (operation.invoke_time().count < 0 || (counts && !counts(operation))) continue;
      invoked.push_back(operation.invoke_time());
      if (operation.type() == OpType::kOk) ok.push_back(operation.return_time());
      // A watch stays open for as long as it was asked to.
      if (operation.f() != f::watch || operation.type() != OpType::kOk)
        requests.push_back({operation.invoke_time(), operation.return_time(), operation.node()});
    }
    std::sort(requests.begin(), requests.end(),
              [](const Request& a, const Request& b) { return a.begin < b.begin; });
    std::sort(invoked.begin(), invoked.end());
    std::sort(ok.begin(), ok.end());
  }
  static size_t count(const std::vector<Nanos>& times, Nanos from, Nanos to) {
    return static_cast<size_t>(std::upper_bound(times.begin(), times.end(), to) -
                               std::lower_bound(times.begin(), times.end(), from));
  }
  std::optional<Nanos> first_ok(Nanos from) const {
    const auto at = std::lower_bound(ok.begin(), ok.end(), from);
    return at == ok.end() ? std::nullopt : std::optional(*at);
  }

  struct Request {
    Nanos begin;
    Nanos end;
    Symbol node;
  };
  std::vector<Request> requests;  // by invocation
  std::vector<Nanos> invoked;
  std::vector<Nanos> ok;
};

// When requests were outstanding at a majority's nodes, or at a node that the history does not name.
class Demand {
 public:
  Demand(const Load& load, const MajoritySpan& span) {
    for (const Load::Request& request : load.requests) {
      if (request.begin > span.end) break;
      if (request.end < span.begin) continue;
      if (!request.node.empty() &&
          std::count(span.members.begin(), span.members.end(), request.node) == 0)
        continue;
      if (busy_.empty() || request.begin > busy_.back().end) busy_.push_back({request.begin});
      busy_.back().end = std::max(busy_.back().end, request.end);
    }
  }
  // The part of [from, to] in which requests were offered.
  std::optional<Gap> within(Nanos from, Nanos to) const {
    auto at = std::partition_point(busy_.begin(), busy_.end(),
                                   [&](const Gap& busy) { return busy.end <= from; });
    if (from >= to || at == busy_.end() || at->begin >= to) return std::nullopt;
    Gap gap{std::max(from, at->begin), std::min(to, at->end)};
    for (++at; at != busy_.end() && at->begin < to; ++at) {
      if (const Nanos pause = at->begin - gap.end; pause > kRetryPauseMax)
        gap.idle = gap.idle + pause;
      gap.end = std::min(to, at->end);
    }
    return gap;
  }

 private:
  std::vector<Gap> busy_;  // disjoint, in order
};

// Whether a fault can leave a leader sending heartbeats but unable to work.
bool degrades(const HistoryHeader& header, const FaultInterval& fault) {
  return !fault.delayed.empty() || !fault.faulty.empty() || traits_of(header, fault.kind).degrades;
}

class Progression {
 public:
  explicit Progression(const History& history)
      : history_(history),
        header_(history.header()),
        load_(history),
        faults_(outages(history)),
        gap_max_(milliseconds(threshold_of(header_, "gap_ms_max", to_ms(kDefaultGapMax)))),
        failover_(failover_allowed(timing_of(header_))),
        election_timeout_min_(timing_of(header_).election_timeout_min) {
    verdict_.name = "availability";
  }

  Verdict run() {
    judge_gaps();
    judge_lead();
    judge_heal();
    judge_final();
    check_writes();
    verdict_.facts.emplace_back("threshold gap_ms_max", std::to_string(to_ms(gap_max_)));
    const std::string stall = stalled(Nanos{0}, history_.end_time());
    if (!stall.empty()) good_.push_back(stall);
    if (verdict_.progress == Progress::kNotDue) {
      verdict_.reason = "progress was not required: no healthy majority was verified";
    } else if (verdict_.progress == Progress::kOk) {
      verdict_.reason = listed(good_);
    }
    return std::move(verdict_);
  }

 private:
  void seen(std::string what) {
    verdict_.progress = std::max(verdict_.progress, Progress::kOk);
    if (!what.empty()) good_.push_back(std::move(what));
  }
  // "host stalled 2.3 s at 14.1 s": the longest within [from, to] that can cost an election; else
  // "".
  std::string stalled(Nanos from, Nanos to) const {
    if (election_timeout_min_.count == 0) return "";
    for (const HostStall& stall : host_stalls(history_, election_timeout_min_)) {
      if (stall.end < from || stall.begin > to) continue;
      return "host stalled " + format_duration(stall.end - stall.begin) + " at " +
             format_point(stall.begin);
    }
    return "";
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
  void lacking(std::string what, Nanos from, Nanos to, Progress progress = Progress::kBlocked) {
    if (const std::string stall = stalled(from, to); !stall.empty()) {
      progress = Progress::kUnknown;
      what += "; " + stall;
    } else if (const std::string broken = broken_client(from, to); !broken.empty()) {
      progress = Progress::kUnknown;
      what += "; but " + broken;
    }
    verdict_.facts.emplace_back(fact::kMissing, what);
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

  void judge_gaps() {
    std::optional<Gap> longest;
    for (const MajoritySpan& span : majority_spans(header_, faults_, history_.end_time())) {
      const Demand demand(load_, span);
      Nanos last = span.begin;
      auto consider = [&](Nanos until) {
        const std::optional<Gap> gap = demand.within(last, until);
        last = until;
        if (!gap) return;  // nobody waited: nothing was due
        if (gap->length() > gap_max_ && under_degraded_leader(*gap, span)) {
          verdict_.facts.emplace_back(fact::kNotClaimed,
                                      "progress under a degraded leader: no operation succeeded for " +
                                          format_duration(gap->length()));
          return;
        }
        if (!longest || gap->length() > longest->length()) longest = gap;
      };
      const auto first = std::lower_bound(load_.ok.begin(), load_.ok.end(), span.begin);
      for (auto at = first; at != load_.ok.end() && *at <= span.end; ++at) consider(*at);
      consider(span.end);
    }
    if (!longest) return;
    verdict_.counts.emplace_back("longest gap ms", to_ms(longest->length()));
    if (longest->length() > gap_max_) {
      lacking("no operation succeeded from " + format_point(longest->begin) + " to " +
                  format_point(longest->end) + " (" + format_duration(longest->length()) +
                  ") although a majority was healthy",
              longest->begin, longest->end);
    } else {
      seen("longest gap " + format_duration(longest->length()));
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
    MajoritySpan healthy{Nanos{0}, history_.end_time(), {}};
    for (const std::string& node : header_.nodes) healthy.members.emplace_back(node);
    for (const FaultInterval& fault : faults_)
      healthy.begin = std::max(healthy.begin, fault.healed_at);
    int64_t undecided = 0;
    for (size_t id = 0; id < history_.size(); ++id) {
      const Operation operation = history_[id];
      if (!is_offered_write(operation)) continue;
      if (was_decided(operation)) {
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
    lacking("no write succeeded from " + format_point(gap->begin) + " to the end (" +
                format_duration(gap->length()) + ") although no fault was active",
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
    int64_t ok = 0;
    for (const auto& [name, asked] : nodes) ok += asked.ok;
    for (const auto& [name, asked] : nodes) {
      if (asked.ok > 0 || (asked.turned_away && ok > 0)) continue;
      silent.push_back(name.empty() ? "the store" : name);
      since = std::min(since, asked.since);
    }
    verdict_.counts.emplace_back("final operations ok", ok);
    if (silent.empty()) {
      return seen("final operations succeeded on " + counted(nodes.size(), "node", "nodes"));
    }
    // Who is still under a fault owes nothing; who is not cannot be told apart from it.
    lacking(listed(silent) + " did not answer within 5 s after the recovery" +
                (healed ? "" : "; a fault was not confirmed as healed"),
            since, since + kFinalSpan, healed ? at_the_end() : Progress::kUnknown);
  }
  // What a run owes at its end is not owed by one that was cut short.
  // Nor by a store with long timeouts that was not asked for long enough after the last heal.
  Progress at_the_end() const {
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
  const Nanos gap_max_;
  const Nanos failover_;
  const Nanos election_timeout_min_;
  Verdict verdict_;
  std::vector<std::string> good_;
};

class Availability : public Checker {
 public:
  std::string_view name() const override { return "availability"; }
  std::string_view summary() const override {
    return "operations succeed while a majority is healthy, and on every node after the last heal";
  }
  // Where nobody says which nodes there are, no majority can be verified.
  bool applies(const History& history) const override {
    return !history.header().nodes.empty() && history.size() > 0;
  }
  Verdict check(const History& history, const Budget&) const override {
    if (history.size() > 0) return Progression(history).run();
    Verdict verdict{.name = "availability", .safety = Safety::kVacuous};
    verdict.reason = "the history has no client operations";
    return verdict;
  }
};

}  // namespace

const Checker& availability_checker() {
  static const Availability checker;
  return checker;
}

}  // namespace assay
