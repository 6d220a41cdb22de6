#include "results/report/witness_context.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <filesystem>
#include <map>
#include <set>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/history/stalls.h"
#include "checkers/witness/episode_context.h"
#include "checkers/witness/serving_node.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/measure/anomaly_time.h"
#include "results/report/fault_reach.h"
#include "results/report/harmed_write.h"
#include "results/report/markup.h"
#include "results/report/unusual_lines.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

// A node may have gone wrong just before the write that exposes it.
constexpr Nanos kLookBack = seconds(1);

Nanos start_of_context(const History& history, const Found& witness, const Operation& wrong) {
  Nanos first = wrong.invoke_time();
  if (const auto& found = witness.verdict->witness)
    for (const size_t id : found->operations)
      if (id < history.size()) first = std::min(first, history[id].invoke_time());
  return first - kLookBack;
}

std::string_view answering_node(const History& history, const Operation& op) {
  const Symbol server = serving_node(history.header(), op);
  return (server.empty() ? op.node() : server).text();
}

using TimedEvents = std::multimap<Nanos, std::string>;

void add_fault_events(const Report& report, Nanos from, Nanos to, TimedEvents& events) {
  for (const FaultInterval& fault : report.digest.intervals) {
    if (!fault.installed || fault.asked > to || fault.healed_at < from) continue;
    std::vector<std::string_view> nodes;
    for (const Symbol node : affected_nodes(fault)) nodes.push_back(node.text());
    events.emplace(
        fault.asked,
        fmt::format("{} of {}{}", fault.kind, fmt::join(nodes, "+"),
                    fault.healed_at > to ? "" : " until " + point_text(fault.healed_at, 2)));
  }
}

void add_leader_events(const Report& report, Nanos from, Nanos to, TimedEvents& events) {
  std::map<std::string_view, int64_t> leading;  // node -> term
  for (const StatusSample& sample : report.digest.samples) {
    if (sample.time > to) break;
    if (sample.role != "leader") {
      // A paused leader does not answer, and has not been elected again when it does.
      if (sample.reachable()) leading.erase(sample.node.text());
      continue;
    }
    const auto [known, is_new] = leading.try_emplace(sample.node.text(), sample.term);
    if ((std::exchange(known->second, sample.term) != sample.term || is_new) && sample.time >= from)
      events.emplace(sample.time, fmt::format("{} leads", sample.node.text()));
  }
}

std::string events_text(const Report& report, Nanos from, Nanos to) {
  constexpr size_t kEventsMax = 5;
  TimedEvents events;
  add_fault_events(report, from, to, events);
  if (events.empty() && report.digest.intervals.empty()) return "";
  add_leader_events(report, from, to, events);
  std::vector<std::string> parts;
  for (const auto& [time, what] : events) parts.push_back(point_text(time, 2) + " " + what);
  if (parts.size() > kEventsMax) {
    parts.erase(parts.begin(), parts.end() - kEventsMax);
    parts.front() = fmt::format("{} earlier events", events.size() - kEventsMax + 1);
  }
  return parts.empty() ? "no fault or change of leader" : fmt::to_string(fmt::join(parts, "; "));
}

std::vector<std::string> lines_about_state(const std::string& folder, const History& history,
                                           const Verdict& verdict) {
  constexpr size_t kLinesRead = 5000, kLinesKept = 3;
  const Found witness = find_witness(verdict);
  const auto wrong = wrong_operation(history, witness);
  if (!wrong) return {};
  // The answering node may only have forwarded the request.
  std::vector<std::string> nodes = history.header().nodes;
  std::ranges::stable_sort(
      nodes, {}, [&](const auto& node) { return node != answering_node(history, *wrong); });
  std::vector<StampedLine> kept;
  for (const std::string& node : nodes) {
    const auto log = read_node_log(fmt::format("{}/nodes/{}/node.log", folder, node), node,
                                   start_of_context(history, witness, *wrong), wrong->return_time(),
                                   kLinesRead, LogPart::kEnd);
    if (!log) continue;
    const auto last = std::find_if(log->lines.rbegin(), log->lines.rend(),
                                   [](const auto& line) { return is_about_state(line.text); });
    if (last != log->lines.rend()) kept.push_back({last->time, node + ": " + last->text});
    if (kept.size() == kLinesKept) break;
  }
  std::ranges::stable_sort(kept, {}, &StampedLine::time);
  std::vector<std::string> texts;
  texts.reserve(kept.size());
  for (const StampedLine& line : kept)
    texts.push_back(fmt::format("{} {}", point_text(line.time, 2), shortened(line.text, 140)));
  return texts;
}

// A check reports an outage only as far as answers were owed. This is all of it: from one success
// to the next, of the kinds of request that had none meanwhile. Its end may be kNever.
std::optional<Anomaly> whole_outage(const History& history, const Verdict& run) {
  if (run.word() != Word::kBlocked || run.worst()->anomalies.empty()) return std::nullopt;
  const Anomaly& owed = run.worst()->anomalies.front();
  struct Kind {
    Nanos before, after = kNever;
    bool failed = false;
  };
  std::map<std::string_view, Kind> kinds;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (!owed.nodes.empty() && std::ranges::count(owed.nodes, op.node().text()) == 0) continue;
    Kind& kind = kinds[op.f().text()];
    if (op.type() != OpType::kOk) {
      kind.failed |= op.invoke_time() >= owed.begin && op.invoke_time() <= owed.end;
    } else if (op.return_time() <= owed.begin) {
      kind.before = std::max(kind.before, op.return_time());
    } else {
      kind.after = std::min(kind.after, op.return_time());
    }
  }
  std::erase_if(kinds,
                [&](const auto& one) { return !one.second.failed || one.second.after < owed.end; });
  if (kinds.empty()) return std::nullopt;
  Anomaly whole{.begin = {}, .end = kNever, .nodes = owed.nodes};
  for (const auto& [name, kind] : kinds) {
    whole.variant.append(whole.variant.empty() ? "" : " or ").append(name);
    whole.begin = std::max(whole.begin, kind.before);
    whole.end = std::min(whole.end, kind.after);
  }
  return whole;
}

std::string whole_outage_text(const Anomaly& outage, Nanos end_of_run) {
  return fmt::format("{}{}: no {} succeeded{}{} from {} to {}",
                     outage.end == kNever ? "at least " : "",
                     format_duration(std::min(outage.end, end_of_run) - outage.begin),
                     outage.variant, outage.nodes.empty() ? "" : " on ",
                     fmt::join(outage.nodes, ", "), point_text(outage.begin, 1),
                     outage.end == kNever ? "the end of the run" : point_text(outage.end, 1));
}

// The last one before the violation that changed a file. A crash names its node's.
std::string power_loss_text(const Report& report) {
  const Verdict& worst = *report.verdict.worst();
  const Nanos time = worst.word() == Word::kBlocked && !worst.anomalies.empty()
                         ? worst.anomalies.front().end
                         : anomaly_time(report.history, report.verdict);
  std::string text;
  for (const NemesisOp& op : report.history.nemesis()) {
    const Value& disks = op.completion.value["disks"];
    if (op.invocation.time > time || !disks.is_array() || !report.crashes.empty()) continue;
    std::string changes;
    for (const Value& disk : disks.as_array())
      if (disk["changes"].is_string())
        changes += fmt::format("{} {}: {}", changes.empty() ? "" : ";", disk.text_or("node", ""),
                               disk["changes"].as_text());
    if (!changes.empty()) text = point_text(op.invocation.time, 2) + shortened(changes, 300);
  }
  return text;
}

// Empty unless the last change of the key before the read was a delete.
std::string undone_delete(const History& history, const Operation& read) {
  if (read.f() != f::read || read.result().is_null()) return "";
  for (size_t id = read.id(); id-- > 0;)
    if (const Operation op = history[id];
        op.key() == read.key() && op.f() != f::read && op.type() != OpType::kFail)
      return op.f() == f::delete_ && op.type() == OpType::kOk
                 ? fmt::format("the key came back after its delete at {}; ",
                               point_text(op.return_time(), 2))
                 : "";
  return "";
}

}  // namespace

std::optional<Operation> wrong_operation(const History& history, const Found& witness) {
  if (witness.verdict == nullptr || witness.verdict->safety != Safety::kInvalid)
    return std::nullopt;
  const auto& found = witness.verdict->witness;
  if (!found || !found->cycle.empty()) return std::nullopt;
  if (const size_t id = found->order.value_or(LastOrder{}).breaks.value_or(SIZE_MAX);
      id < history.size())
    return history[id];
  for (const auto& anomaly : witness.verdict->anomalies)
    for (const size_t id : found->operations)
      if (id < history.size() && has_times(history) && !is_open(history[id]) &&
          history[id].return_time() == anomaly.end)
        return history[id];
  return std::nullopt;
}

void read_witness_log(const std::string& folder, const History& history, const Verdict& verdict,
                      RunInfo& info) {
  if (verdict.word() == Word::kValid) return;
  const auto add = [&](std::string_view row, const std::vector<std::string>& lines) {
    for (const std::string& line : lines) info.log_rows.emplace_back(row, line);
  };
  const auto outage = whole_outage(history, verdict);
  if (outage && outage->end != kNever)
    add(kOutageEndRow, lines_that_end(folder, outage->begin, outage->end));
  if (outage)
    add(kUnusualRow, lines_in_no_valid_run(folder, outage->begin - kLookBack,
                                           verdict.worst()->anomalies.front().end));
  // A crash has its own lines, most of which are its stack.
  if (verdict.word() == Word::kInvalid && find_crashes(history).empty())
    add(kUnusualRow, lines_in_no_valid_run(folder, {}, anomaly_time(history, verdict)));
  add(kNodeLogRow, lines_about_state(folder, history, verdict));
  std::vector<std::string> logs;
  for (const std::string& node : history.header().nodes)
    if (std::error_code ignored; std::filesystem::exists(
            fmt::format("{}/nodes/{}/{}", folder, node, kFailedCommandsFile), ignored))
      logs.push_back(node);
  if (!logs.empty())
    add(kCommandsRow, {fmt::format("the whole output of those that failed is in nodes/{}/{}",
                                   logs.size() == 1 ? logs[0] : "*", kFailedCommandsFile)});
}

bool is_about_state(const std::string& line) {
  constexpr std::string_view kStems[] = {"restor",  "install",  "recover", "replay",
                                         "truncat", "rollback", "corrupt", "resync"};
  std::istringstream words(line);
  for (std::string word; words >> word;) {
    if (boost::iequals(word, "no") || boost::iequals(word, "nothing")) return false;
    const bool is_path = std::ranges::count(word, '/') > 1;
    if (!is_path &&
        std::ranges::any_of(kStems, [&](auto stem) { return boost::icontains(word, stem); }))
      return true;
  }
  return false;
}

std::string extent_of_wrong_read(const History& history, const Operation& wrong) {
  const std::string_view node = answering_node(history, wrong);
  if (wrong.f() != f::read || wrong.type() != OpType::kOk || node.empty()) return "";
  // Only reads that end before the next possible change can be compared with it.
  Position next_change = kOpen;
  std::vector<Operation> reads;
  for (size_t id = 0; id < history.size() && next_change == kOpen; ++id) {
    const Operation op = history[id];
    // An operation without a key may be a transaction on this one.
    if ((op.key() != wrong.key() && !op.key().empty()) || op.type() == OpType::kFail) continue;
    if (op.f() == f::read) {
      if (id >= wrong.id() && op.type() == OpType::kOk) reads.push_back(op);
    } else if (op.return_position() > wrong.invoke_position()) {
      next_change = op.invoke_position();
    }
  }
  std::erase_if(reads, [&](const Operation& op) { return op.return_position() > next_change; });
  if (wrong.return_position() > next_change) return "the key was written during that read";
  if (reads.size() < 2)
    return next_change == kOpen ? "nobody read the key afterwards"
                                : "the key was written before anybody read it again";

  std::set<std::string_view> same, other;
  Nanos corrected = kNever;
  for (const Operation& read : reads) {
    const bool agrees = read.result() == wrong.result();
    (agrees ? same : other).insert(answering_node(history, read));
    if (!agrees && answering_node(history, read) == node)
      corrected = std::min(corrected, read.return_time());
  }
  const std::string where = fmt::format("read through {}", fmt::join(same, ", "));
  if (corrected != kNever)
    return fmt::format("{}; gone from {} after {} without a new write, as with a stale read", where,
                       node, format_duration(std::max(Nanos{}, corrected - wrong.return_time())));
  const char* until = next_change == kOpen ? "to the end" : "until the next write";
  if (!other.empty())
    return fmt::format("{} {}, while {} returned another{}", where, until, fmt::join(other, ", "),
                       next_change == kOpen ? ", as with a replica that has diverged" : "");
  return fmt::format("{} {}, and no node returned another{}", where, until,
                     same.size() > 1 && next_change == kOpen ? ", as with a lost write" : "");
}

std::string error_in_outage(const History& history, const Verdict& run) {
  if (run.word() != Word::kBlocked || run.worst()->anomalies.empty()) return "";
  const auto& outage = run.worst()->anomalies.front();
  // An error counts once in each part of the outage, or a burst of quick refusals would win.
  constexpr int64_t kParts = 20;
  const int64_t part = (outage.end - outage.begin).count / kParts + 1;
  std::map<std::string_view, std::set<int64_t>> classes;
  std::map<std::string_view, std::map<std::string_view, std::set<int64_t>>> texts;  // by class
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.error_class().empty() || op.invoke_time() < outage.begin ||
        op.invoke_time() > outage.end ||
        (!outage.nodes.empty() && std::ranges::count(outage.nodes, op.node().text()) == 0))
      continue;
    const int64_t at = (op.invoke_time() - outage.begin).count / part;
    classes[op.error_class().text()].insert(at);
    texts[op.error_class().text()][op.error_text()].insert(at);
  }
  if (classes.empty()) return "";
  const auto most_lasting = [](const auto& parts) {
    return std::ranges::max_element(parts, {}, [](const auto& one) { return one.second.size(); })
        ->first;
  };
  const std::string_view name = most_lasting(classes), usual = most_lasting(texts[name]);
  return fmt::format("mostly {}{}", shortened(name, 30),
                     usual.empty() ? "" : fmt::format(": \"{}\"", shortened(usual, 80)));
}

std::vector<std::pair<std::string, std::string>> witness_context_rows(const Report& report) {
  std::vector<std::pair<std::string, std::string>> rows;
  if (const auto episode = episode_context(report.history, report.verdict);
      !episode.sentence.empty())
    rows.emplace_back(kEpisodeRow, episode.sentence);
  if (report.verdict.word() >= Word::kBlocked) {
    constexpr size_t kStallsShown = 5;
    const auto stalls = suspect_stalls(report.history, report.verdict);
    for (const RecordedStall& stall :
         std::span(stalls).first(std::min(stalls.size(), kStallsShown)))
      rows.emplace_back(
          kStallRow, fmt::format("{} {} for {} in {}", point_text(stall.time, 2), stall.node.text(),
                                 format_duration(stall.span), shortened(stall_site(stall), 140)));
  }
  if (std::string error = error_in_outage(report.history, report.verdict); !error.empty())
    rows.emplace_back(kOutageErrorRow, std::move(error));
  if (const auto outage = whole_outage(report.history, report.verdict))
    rows.emplace_back(kOutageRow, whole_outage_text(*outage, report.history.end_time()));
  if (const auto wrong = wrong_operation(report.history, report.witness);
      wrong && report.digest.timed && !report.history.header().workload.empty()) {
    rows.emplace_back(kMeanwhileRow,
                      events_text(report, start_of_context(report.history, report.witness, *wrong),
                                  wrong->return_time()));
    if (const std::string extent = extent_of_wrong_read(report.history, *wrong);
        !extent.empty() && kind_of(report.witness.path, {}).is_of_content)
      rows.emplace_back(kExtentRow, undone_delete(report.history, *wrong) + extent);
    rows.emplace_back(kWriteRow,
                      fate_of_harmed_write(report.history, report.witness_operations, *wrong));
  }
  if (report.verdict.word() == Word::kBlocked || report.verdict.word() == Word::kInvalid)
    rows.emplace_back(kPowerLossRow, power_loss_text(report));
  rows.insert(rows.end(), report.info.log_rows.begin(), report.info.log_rows.end());
  std::erase_if(rows, [](const auto& row) { return row.second.empty(); });
  return rows;
}

std::string episode_script_text(const Report& report) {
  const Value script = episode_context(report.history, report.verdict).script;
  return script.is_array() ? R"("script": )" + json_for_logs(script.to_json()) : "";
}

}  // namespace assay::report
