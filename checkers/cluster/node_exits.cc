// node-exits: did a node end, or say something in its log, that nobody asked for?
//
// A node that ends by itself is a crash: invalid, whatever the clients saw. So is a log line that
// speaks of a panic, a failed assertion, or damaged data, and a fatal error after which the node
// runs on. Other findings are shown, not judged. A panic is a legitimate way to stop on a disk that
// the nemesis broke, and so is a report of the corruption that it caused.
#include "checkers/cluster/node_exits.h"

#include <algorithm>
#include <csignal>
#include <map>

#include "checkers/witness/anomalies.h"
#include "checkers/base/json_text.h"
#include "checkers/cluster/harness_failure.h"
#include "checkers/cluster/incidents.h"
#include "checkers/judging/fact_table.h"
#include "checkers/witness/facts.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/history/finding_kinds.h"
#include "checkers/history/rules.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr size_t kLinesMax = 10;
constexpr Nanos kAround = seconds(2);
constexpr Nanos kShutdown = seconds(30);

bool is_grave(std::string_view finding) {
  return std::ranges::count(kGraveFindings, finding) > 0;
}

std::string how(const NodeExit& exit) {
  return exit.signal > 0 ? "signal " + std::to_string(exit.signal)
                         : "code " + std::to_string(exit.code);
}

// Empty unless the line is JSON with such a text.
std::string member_of_line(std::string_view line, const std::string& name) {
  if (!line.starts_with('{')) return "";
  if (const auto json = parse_json(line, ""); json && json->is_object())
    return std::string(json->text_or(name.c_str(), ""));
  // The history cuts a long line short, such as one with a stack trace.
  const std::string opening = '"' + name + R"(":")";
  const size_t at = line.find(opening);
  if (at == std::string_view::npos) return "";
  line.remove_prefix(at + opening.size());
  return std::string(line.substr(0, line.find('"')));
}

std::string said(const LogLine& log) {
  return std::string(log.node.text()) + " logged at " + format_point(log.time) + ": " +
         log_message_and_error(log.line);
}

std::string logged(const LogLine& log) {
  return std::string(anomaly_variant::kLoggedPrefix).append(log.line);
}

// Two bugs often share an exit code, and a known one must not stand for the other.
std::string how_with_last_line(const History& history, const NodeExit& exit) {
  for (const auto& [line, position] : history.observations())
    if (line.f == f::exit && line.time == exit.time && line.value.text_or("node", "") == exit.node.text() &&
        line.value["last_line"].is_string())
      return how(exit) + ": " + std::string(anomaly_variant::kLoggedPrefix).append(line.value["last_line"].as_text());
  return how(exit);
}

bool restarted_between(const History& history, Symbol node, Nanos from, Nanos to) {
  const auto& lines = history.observations();
  return std::any_of(lines.begin(), lines.end(), [&](const Observation& line) {
    return line.op.f == f::start && line.op.time >= from && line.op.time <= to &&
           line.op.value.text_or("node", "") == node.text();
  });
}

// The last finding of that node around its end, or of the same process a little earlier: a large
// runtime takes seconds to shut down.
const LogLine* explanation(const History& history, const NodeExit& exit,
                           const std::vector<LogLine>& logs) {
  const LogLine* found = nullptr;
  for (const LogLine& log : logs) {
    if (log.node != exit.node || log.finding.empty()) continue;
    if (log.time + kShutdown >= exit.time && log.time <= exit.time + kAround) found = &log;
  }
  if (!found || found->time + kAround >= exit.time) return found;
  const bool announces_exit = is_grave(found->finding) || found->finding == kFatalError;
  return announces_exit && !restarted_between(history, exit.node, found->time, exit.time) ? found
                                                                                          : nullptr;
}

// A store cannot tell a file that it fails to read from a damaged one.
bool fails_reads(const History& history, const FaultInterval& fault) {
  if (fault.effect != FaultEffect::kDiskError) return false;
  std::string_view call = history.header().raw["spec"]["set"].text_or(fault.kind + ".call", "");
  for (const NemesisOp& op : history.nemesis())
    if (op.invocation.time == fault.asked) call = op.invocation.value["set"].text_or("call", call);
  return call == "read";
}

// A process that began to stop under the fault may take long to write all that it has to say.
bool continues_last_words(const History& history, const FaultInterval& fault, const LogLine& log) {
  return log.time - kShutdown <= fault.healed_at_of(log.node) &&
         std::ranges::any_of(log_lines(history), [&](const LogLine& first) {
           return first.node == log.node && first.finding == log.finding && first.time >= fault.asked &&
                  first.time - kAround <= fault.healed_at_of(log.node) && !restarted_between(history, log.node, first.time, log.time);
         });
}

// A panic under a fault that entitles the node to stop. One after the restart is a failed recovery.
bool is_fail_stop(const History& history, const std::vector<FaultInterval>& faults,
                  const LogLine& log) {
  const bool is_error = log.finding == kFatalError;
  if (!is_error && log.finding != "panic" && log.finding != "corruption") return false;
  return std::any_of(faults.begin(), faults.end(), [&](const FaultInterval& fault) {
    const MayStop allowed = traits_of(history.header(), fault.kind).may_stop;
    const bool may_stop = allowed == MayStop::kWithCorruption ||
                          (allowed == MayStop::kWithPanic && (log.finding != "corruption" || fails_reads(history, fault))) ||
                          (is_error && (fault.effect == FaultEffect::kMembership || fault.effect == FaultEffect::kRestart));
    return may_stop && std::count(fault.victims.begin(), fault.victims.end(), log.node) > 0 &&
           log.time >= fault.asked &&
           (log.time - kAround <= fault.healed_at_of(log.node) || continues_last_words(history, fault, log)) &&
           !restarted_between(history, log.node, fault.end, log.time);
  });
}

// A suite chooses the form of a fault, such as an I/O error at a certain call, so a name stands for all.
bool stands_for(const HistoryHeader& header, const std::string& named, const FaultInterval& fault) {
  const FaultTraits one = traits_of(header, named), other = traits_of(header, fault.kind);
  return named == fault.kind ||
         (one.effect == other.effect && one.effect != FaultEffect::kOther && !one.action && !other.action);
}

// A process may notice a fault long after it, so the excuse lasts until its next start.
bool is_excused_assertion(const History& history, const std::vector<FaultInterval>& faults, const LogLine& log) {
  if (log.finding != "assertion") return false;
  const auto excused = claimed::excused_assertions(history.header().raw);
  const auto is_named = [&](const std::string& text) { return !text.empty() && log.line.find(text) != std::string_view::npos; };
  return std::ranges::any_of(faults, [&](const FaultInterval& fault) {
    const auto lists_it = [&](const auto& entry) {
      return stands_for(history.header(), entry.first, fault) && std::ranges::any_of(entry.second, is_named);
    };
    return std::ranges::any_of(excused, lists_it) && log.time >= fault.asked &&
           (fault.of_links() || std::ranges::count(fault.victims, log.node) > 0) &&
           !restarted_between(history, log.node, fault.healed_at_of(log.node), log.time);
  });
}

// When the run asked for this exit; 0 if the history does not say.
Nanos stop_requested(const History& history, const NodeExit& exit) {
  if (!exit.expected || exit.planned) return {};
  Nanos asked = kNever;
  for (const PhaseChange& change : phase_changes(history))
    if (change.phase == "end") asked = change.begin;
  for (const FaultInterval& fault : fault_intervals(history))
    if (const FaultTraits traits = traits_of(history.header(), fault.kind);
        (traits.crashes() || traits.is_procedure() || traits.is_erratic()) &&
        std::ranges::count(fault.victims, exit.node) > 0 &&
        exit.time <= fault.healed_at_of(exit.node))
      asked = std::min(asked, fault.asked);
  return asked <= exit.time ? asked : Nanos{};
}

// Whether the line is part of a process's end, so that the exit decides. A stop that is requested
// later says nothing about the line.
bool accompanies_exit(const History& history, const LogLine& log) {
  return std::ranges::any_of(node_exits(history), [&](const NodeExit& exit) {
    return exit.node == log.node && log.time <= exit.time + kAround &&
           exit.time <= log.time + (exit.expected ? kAround : kShutdown) &&
           log.time >= stop_requested(history, exit) &&
           !restarted_between(history, log.node, std::min(log.time, exit.time),
                              std::max(log.time, exit.time));
  });
}

// A pattern that is too wide is likelier than a fatal error that a node survives.
std::string why_fatal(const History& history, const LogLine& log) {
  if (accompanies_exit(history, log)) return "";
  for (const auto& [line, position] : history.observations())
    if (const std::string_view pattern =
            line.time == log.time && line.f == f::log ? line.value.text_or("pattern", "") : "";
        !pattern.empty() && log.line.find(pattern) != std::string_view::npos)
      return " (the node kept running; `findings` calls lines with " + Value(pattern).to_json() +
             " " + std::string(log.finding) + ")";
  return "";
}

bool is_in_shutdown(const History& history, const std::vector<FaultInterval>& faults, const NodeExit& exit) {
  const std::vector<PhaseChange> phases = phase_changes(history);
  return (!phases.empty() && phases.back().phase == "end" && phases.back().begin <= exit.time) ||
         std::ranges::any_of(faults, [&](const FaultInterval& fault) {
           return fault.effect == FaultEffect::kRestart && std::ranges::count(fault.victims, exit.node) > 0 &&
                  fault.asked <= exit.time && exit.time <= fault.begin;
         });
}

// A fault may entitle a node to stop, but few programs mean to stop with these signals.
void note_unchecked_exits(const History& history, Verdict& verdict) {
  for (const auto& [line, position] : history.observations()) {
    if (line.f.text() == kAssertionsLine) verdict.facts.emplace_back(
        fact::kCouldHaveBeenCaught, counted(line.value.int_or("count", 0), "assertion of the store was", "assertions of the store were") + " evaluated");
    if (line.f != f::exit || !line.value.bool_or("expected", false) || line.value["allowed_by"].is_string()) continue;
    if (const int64_t signal = line.value.int_or("signal", 0); signal == SIGSEGV || signal == SIGILL || signal == SIGFPE || signal == SIGTRAP)
      leave_unchecked({FactKind::kExit, std::string(line.value.text_or("node", "")) + " was allowed to stop, but died of signal " +
                                            std::to_string(signal) + " at " + format_point(line.time)}, verdict);
  }
}

void note_unknown_findings(const std::vector<LogLine>& logs, Verdict& verdict) {
  const std::vector<std::string> kinds = finding_kinds();
  std::map<std::string_view, const LogLine*> unknown;
  for (const LogLine& log : logs)
    if (!log.finding.empty() && std::ranges::count(kinds, log.finding) == 0) unknown.emplace(log.finding, &log);
  for (const auto& [word, log] : unknown)
    leave_unchecked({FactKind::kSource, unmatched_name("findings", word, "kind of finding", kinds) + "; " + said(*log)}, verdict);
}

class NodeExits : public Checker {
 public:
  std::string_view name() const override { return "node-exits"; }
  std::string_view summary() const override {
    return "no node exits unexpectedly, panics or reports corrupt data";
  }
  bool applies(const History& history) const override { return !history.observations().empty(); }

  Verdict check(const History& history, const Budget&) const override {
    Verdict verdict{.name = "node-exits"};
    if (history.observations().empty()) {
      verdict.safety = Safety::kVacuous;
      verdict.reason = "the nodes were not monitored";
      return verdict;
    }
    const std::vector<NodeExit> exits = node_exits(history);
    const std::vector<LogLine> logs = log_lines(history);
    const std::vector<FaultInterval> faults = fault_intervals(history);
    const Nanos suspect_from = harness_suspect_from(history);
    Witness witness;
    std::vector<std::string> unproven;
    size_t crashes = 0, findings = 0, excused = 0;
    const auto locate = [&](std::string cause, Symbol node, Nanos time) {
      if (time >= suspect_from) return;
      add_unlisted_anomaly({std::move(cause), time, time, {}, {std::string(node.text())}}, verdict);
    };
    for (const NodeExit& exit : exits) {
      if (exit.expected) continue;
      ++crashes;
      std::string line = std::string(exit.node.text()) + " exited unexpectedly at " +
                         format_point(exit.time) + " (" + how(exit) + ")";
      if (is_in_shutdown(history, faults, exit)) line += " in an orderly shutdown";
      if (const size_t restarts = std::ranges::count_if(exits, [&](const NodeExit& other) {
            return other.planned && other.node == exit.node && other.code == exit.code && exit.signal == 0;
          }))
        line += ": it did not stay up in " + counted(restarts, "restart", "restarts") + ", even without faults";
      const LogLine* log = explanation(history, exit, logs);
      if (log) line += ", " + said(*log);
      locate(log ? logged(*log) : how_with_last_line(history, exit), exit.node, exit.time);
      (exit.time < suspect_from ? witness.lines : unproven).push_back(std::move(line));
    }
    const bool crash_proven = !witness.lines.empty();
    for (const LogLine& log : logs) {
      if (log.finding.empty()) continue;
      ++findings;
      if (is_fatal_finding(history, faults, log)) {
        (log.time < suspect_from ? witness.lines : unproven)
            .push_back(said(log) + why_fatal(history, log));
        locate(logged(log), log.node, log.time);
      } else if (is_excused_assertion(history, faults, log)) {
        if (++excused <= kLinesMax) verdict.facts.emplace_back("excused assertion", said(log));
      } else if (verdict.facts.size() < kLinesMax) {
        verdict.facts.emplace_back("finding " + std::string(log.finding), said(log));
      }
    }
    verdict.counts = {{"exits expected", static_cast<int64_t>(exits.size() - crashes)},
                      {"exits unexpected", static_cast<int64_t>(crashes)},
                      {"log findings", static_cast<int64_t>(findings)}};
    const int64_t planned = std::ranges::count_if(exits, &NodeExit::planned);
    if (planned > 0) verdict.counts.emplace_back("exits planned", planned);
    count_allowed_exits(history, verdict);
    if (names_workload(history.header())) {
      note_unchecked_exits(history, verdict);
      note_unknown_findings(logs, verdict);
    }
    if (witness.lines.empty() && !unproven.empty()) {
      verdict.safety = Safety::kUnknown;
      verdict.reason = "possibly caused by the harness failure: " + unproven.front();
      return verdict;
    }
    if (witness.lines.empty()) {
      verdict.reason = "no node exited unexpectedly; " +
                       counted(exits.size(), "expected exit", "expected exits");
      if (planned > 0) verdict.reason += ", " + std::to_string(planned) + " of them for a restart by the supervisor";
      if (excused > 0) verdict.reason += "; " + counted(excused, "failed assertion was", "failed assertions were") + " excused";
      return verdict;
    }
    verdict.safety = Safety::kInvalid;
    verdict.reason = crash_proven ? "crash: " + witness.lines.front()
                                  : "error in a node log: " + witness.lines.front();
    if (witness.lines.size() > kLinesMax) {
      const size_t more = witness.lines.size() - kLinesMax;
      witness.lines.resize(kLinesMax);
      witness.lines.push_back("and " + std::to_string(more) + " more");
    }
    verdict.witness = std::move(witness);
    return verdict;
  }
};

}  // namespace

std::string log_message(std::string_view line) {
  for (const char* name : {"msg", "message"})
    if (std::string message = member_of_line(line, name); !message.empty()) return message;
  return std::string(line);
}

std::string log_message_and_error(std::string_view line) {
  const std::string error = member_of_line(line, "error"), message = log_message(line);
  return error.empty() || message == line ? message : message + ": " + error;
}

bool is_fatal_finding(const History& history, const std::vector<FaultInterval>& faults,
                      const LogLine& log) {
  const bool runs_on_broken = log.finding == kFatalError && !accompanies_exit(history, log);
  return (is_grave(log.finding) || runs_on_broken) && !is_fail_stop(history, faults, log) &&
         !is_excused_assertion(history, faults, log);
}

const Checker& node_exits_checker() {
  static const NodeExits checker;
  return checker;
}

}  // namespace assay
