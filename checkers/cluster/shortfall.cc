#include "checkers/cluster/shortfall.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/cluster/host_trouble.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/requests.h"
#include "checkers/cluster/stuck_client.h"
#include "checkers/witness/facts.h"

namespace assay {
namespace {

// Trouble can cost an election, so it explains one recovery time after it, and no more.
std::string explaining_trouble(const History& history, Nanos from, Nanos to, Headroom headroom) {
  if (headroom == Headroom::kCpuAndDisk) return "";
  const auto trouble_in = headroom == Headroom::kCpu ? slow_fsync : host_trouble;
  const Nanos election = timing_of(history.header()).election_timeout_min;
  const Nanos window = gap_max_of(history.header());
  const Nanos step = std::max(window / 10, milliseconds(100));
  while (true) {
    std::string trouble = trouble_in(history, from, std::min(to, from + window),
                                     election > Nanos{} ? election : seconds(1));
    if (trouble.empty() || from + window >= to) return trouble;
    from = std::min(from + step, to - window);
  }
}

// What the client programs said, if every error of that kind of request was their own. While a
// program starts again, its node's requests get no answer either.
std::string broken_clients(const History& history, Nanos from, Nanos to, Symbol kind) {
  static const Symbol timeout("timeout"), refused("refused");
  std::map<std::string_view, std::set<Nanos>> failures;  // by node
  for (size_t id = 0; id < history.size(); ++id)
    if (const Operation op = history[id]; is_client_failure(op))
      failures[op.node().text()].insert(op.return_time());
  const Nanos restart = gap_max_of(history.header()) / 2;
  const auto waited_for_program = [&](const Operation& op) {
    const std::set<Nanos>& times = failures[op.node().text()];
    const auto failure = times.lower_bound(op.invoke_time() - restart);
    return (op.error_class() == timeout || op.error_class() == refused) && failure != times.end() &&
           *failure <= op.return_time();
  };
  std::string said;
  bool waited = false;
  for (size_t id = 0; id < history.size(); ++id) {
    const ClientRequest request = client_request(history[id]);
    if (request.end < from || request.end > to || request.outcome != RequestOutcome::kFailed)
      continue;
    if (!kind.empty() && request.kind != kind) continue;
    const Operation op = history[id];
    if (waited_for_program(op)) {
      waited = true;
      continue;
    }
    if (!is_client_failure(op)) return "";
    if (said.empty()) said = op.error_text();
    if (said.empty()) said = "client programs violated the client protocol";
  }
  return said.empty() && waited ? "client programs kept exiting and starting again" : said;
}

void worsen_progress(Progress progress, const std::string& reason, Verdict& verdict) {
  verdict.facts.emplace_back(fact::kMissing, reason);
  if (progress <= verdict.progress) return;
  verdict.progress = progress;
  verdict.reason = reason;
}

void set_aside(Excuse excuse, Nanos begin, Verdict& verdict) {
  if (verdict.progress < Progress::kUnknown)
    verdict.counts.emplace_back(kExcusedGapAt, to_ms(begin));
  if (excuse.cause == ExcuseCause::kHost)
    verdict.facts.emplace_back(
        fact::kRemedy, "run it again with less other work on the machine, or a lower `--rate`");
  if (excuse.cause == ExcuseCause::kBackoff)
    verdict.facts.emplace_back(fact::kRemedy,
                               "run it again, or wait for TCP with a longer `--recovery-time`");
  worsen_progress(Progress::kUnknown,
                  fmt::format("{}; but {}", excuse.observation, excuse.evidence), verdict);
  verdict.excuses.push_back(std::move(excuse));
}

std::string evidence_of(const StuckClient& stuck) {
  return fmt::format(
      "the client is at fault, not the store: its program on {} was stuck ({}), and a newly "
      "started one was served at {}",
      stuck.node, stuck.error, format_point(stuck.time));
}

}  // namespace

void report_stuck_clients(const History& history, Verdict& verdict) {
  const std::vector<StuckClient> all = stuck_clients(history);
  if (!all.empty())
    verdict.facts.emplace_back(
        fact::kRemedy,
        "correct the client: read `nodes/*/client.log`, and check when it reconnects");
  for (const StuckClient& stuck : all)
    if (std::ranges::count(verdict.excuses, evidence_of(stuck), &Excuse::evidence) == 0)
      set_aside({ExcuseCause::kClient, fmt::format("{} kept failing {}", stuck.node, stuck.kind),
                 evidence_of(stuck)},
                stuck.time - stuck.span, verdict);
}

void report_shortfall(const History& history, const Shortfall& shortfall, Verdict& verdict) {
  const auto& [what, begin, end, nodes, kind, headroom] = shortfall;
  if (const std::string trouble = explaining_trouble(history, begin, end, headroom);
      !trouble.empty())
    return set_aside({ExcuseCause::kHost, what, trouble}, begin, verdict);
  if (const std::string said = broken_clients(history, begin, end, kind); !said.empty())
    return set_aside({ExcuseCause::kClient, what, said}, begin, verdict);
  const Nanos allowed = gap_max_of(history.header());
  for (const StuckClient& stuck : stuck_clients(history)) {
    const Nanos since = stuck.time - stuck.span;
    if (since >= end || stuck.time < end - allowed) continue;
    if (since <= begin + allowed)
      return set_aside({ExcuseCause::kClient, what, evidence_of(stuck)}, begin, verdict);
    // The time before, in which a new program failed too, needs an excuse of its own.
    if (const std::string trouble = explaining_trouble(history, begin, since, headroom);
        !trouble.empty())
      return set_aside({ExcuseCause::kHost, what, trouble}, begin, verdict);
  }
  worsen_progress(Progress::kBlocked, what, verdict);
  const Anomaly anomaly{.begin = begin, .end = std::min(end, begin + allowed)};
  if (nodes.empty()) verdict.anomalies.push_back(anomaly);
  for (const std::string& node : nodes) verdict.anomalies.emplace_back(anomaly).nodes = {node};
}

void report_unmet(const History& history, const ClusterTimeline& timeline, Shortfall shortfall,
                  Nanos allowed, Verdict& verdict) {
  const auto undecided = [&](const std::string& why) {
    worsen_progress(Progress::kUnknown, fmt::format("{}; {}", shortfall.what, why), verdict);
  };
  for (const FaultInterval& fault : timeline.faults) {
    if (!fault.installed || fault.asked > shortfall.end) continue;
    if (fault.planned && !fault.healed) {  // returning from a planned exit is up to the store
      shortfall.begin = std::max(shortfall.begin, fault.asked);
      continue;
    }
    if (fault.healed_at == kNever) return undecided("a fault was not confirmed as healed");
    shortfall.begin = std::max(shortfall.begin, fault.healed_at);
  }
  shortfall.begin = std::max(shortfall.begin, timeline.view.progress_by(shortfall.end));
  if (shortfall.end - shortfall.begin <= allowed)
    return undecided(fmt::format("the run ended before {} had passed without progress",
                                 format_duration(allowed)));
  for (const FaultInterval& backoff : timeline.backoffs)
    if (shortfall.end - backoff.healed_at <= allowed)
      return set_aside(backoff_excuse(shortfall.what, backoff), shortfall.begin, verdict);
  report_shortfall(history, shortfall, verdict);
}

ClusterTimeline apart_from_crashed_peers(const History& history, ClusterTimeline timeline,
                                         Symbol node, Nanos time) {
  const std::vector<NodeExit> exits = node_exits(history);
  const auto has_crashed = [&](Symbol victim) {
    return std::ranges::any_of(
        exits, [&](const NodeExit& exit) { return exit.node == victim && !exit.expected; });
  };
  if (std::ranges::all_of(exits, &NodeExit::expected)) return timeline;
  timeline.end = time;
  const std::vector<OwedSpan> spans =
      owed(history.header(), Topology(history.header()), timeline, OwedService::kWrites);
  if (spans.empty() || spans.back().end < time ||
      (!node.empty() && std::ranges::count(spans.back().quorum, node) == 0))
    return timeline;
  for (FaultInterval& fault : timeline.faults)
    if (fault.healed_at == kNever && !fault.of_links() && !fault.victims.empty() &&
        std::ranges::all_of(fault.victims, has_crashed))
      fault.healed_at = spans.back().begin;
  return timeline;
}

void advise_on_slow_return(const History& history, Symbol node, Verdict& verdict) {
  std::vector<FaultInterval> faults = fault_intervals(history);
  std::erase_if(faults, [&](const FaultInterval& fault) {
    const FaultTraits traits = traits_of(history.header(), fault.kind);
    return !fault.healed || std::ranges::count(fault.victims, node) == 0 ||
           (!traits.action && traits.durability == DurabilityNeeded::kNone);
  });
  if (faults.empty()) return;
  const FaultInterval& last = faults.back();
  Nanos served = kNever, asked = last.end;
  for (size_t id = 0; id < history.size() && served == kNever; ++id) {
    const Operation op = history[id];
    if (op.node() != node || op.invoke_time() < last.end) continue;
    asked = op.invoke_time();
    if (op.type() == OpType::kOk) served = asked;
  }
  if (asked - last.end <= audit_time_of(history.header())) return;
  verdict.facts.emplace_back(fact::kRemedy,
                             fmt::format("{} served nothing for {}{} after {}; if one node may "
                                         "take that long, say so in `claims.rejoin_time`",
                                         node.text(), served == kNever ? "at least " : "",
                                         format_duration(asked - last.end), last.kind));
}

Excuse backoff_excuse(const std::string& observation, const FaultInterval& backoff) {
  return {ExcuseCause::kBackoff, observation,
          fmt::format("TCP waited until {} to retransmit from {} to {}",
                      format_point(backoff.healed_at), backoff.cut.front().first.text(),
                      backoff.cut.front().second.text())};
}

}  // namespace assay
