#include "results/report/failure_story.h"

#include <algorithm>
#include <boost/algorithm/string.hpp>
#include <map>
#include <span>

#include "checkers/base/formatting.h"
#include "checkers/claims/fault_traits.h"
#include "checkers/claims/topology.h"
#include "checkers/cluster/node_exits.h"
#include "checkers/cluster/soak.h"
#include "checkers/history/fill_records.h"
#include "checkers/witness/affected_nodes.h"
#include "checkers/witness/episode_context.h"
#include "checkers/witness/words.h"
#include "results/report/drawings.h"
#include "results/report/file_words.h"
#include "results/report/markup.h"
#include "results/report/witness_context.h"
#include "results/report/words.h"

namespace assay::report {
namespace story {
namespace {

constexpr size_t kOperationsMax = 3;

// From the first operation of the witness until the failure had shown, and on which nodes.
Anomaly extent_of(const Report& report, Harm harm) {
  if (harm == Harm::kCrash && !report.crashes.empty()) {
    const NodeCrash& crash = report.crashes.front();
    return {.begin = crash.time, .end = crash.time, .nodes = {crash.node}};
  }
  const Verdict& worst = *report.verdict.worst();
  Anomaly extent = worst.anomalies.empty() ? Anomaly{} : worst.anomalies.front();
  if (worst.word() == Word::kBlocked) extent.end = extent.begin;
  for (const Operation& op : report.witness_operations)
    extent.begin = std::min(extent.begin, op.invoke_time());
  return extent;
}

// The last fault in force meanwhile, or else the last one on the nodes involved. A write is lost
// long before a read shows it, so there the first crash counts. `others` were in force meanwhile
// too.
const FaultInterval* telling_fault(const Report& report, const Failure& failure, int64_t& others) {
  const Symptom& symptom = failure.symptoms.front();
  const Triggers proven = failure.cause.proven.value_or(Hypothesis{}).triggers;
  const auto is_cleared = [&](const FaultInterval& fault) {
    return !proven.empty() && std::ranges::none_of(proven, [&](const Trigger& trigger) {
      return !trigger.is_fault() || names_fault(trigger, fault.kind, fault.effect);
    });
  };
  const Anomaly extent = extent_of(report, symptom.harm);
  const auto is_involved = [&](Symbol node) {
    return extent.nodes.empty() || std::ranges::count(extent.nodes, node.text()) > 0;
  };
  // The fault under which an action ran tells more than the action.
  const auto is_interrupted = [&](const FaultInterval& action, const FaultInterval* fault) {
    return fault != nullptr && fault->healed_at > action.asked &&
           traits_of(report.history.header(), action.kind).action;
  };
  std::vector<const FaultInterval*> meanwhile;
  const FaultInterval* earlier = nullptr;
  for (const FaultInterval& fault : report.digest.intervals) {
    if (!fault.installed || extent.end == kNever || fault.asked > extent.end) continue;
    if (fault.kind == symptom.part) continue;  // the title names that action already
    if (is_cleared(fault)) continue;
    if (fault.healed_at >= extent.begin && symptom.harm != Harm::kCrash)
      meanwhile.push_back(&fault);
    else if (std::ranges::any_of(affected_nodes(fault), is_involved) &&
             !is_interrupted(fault, earlier))
      earlier = &fault;
  }
  if (meanwhile.empty()) return symptom.harm == Harm::kRestore ? nullptr : earlier;
  others = std::ssize(meanwhile) - 1;
  if (symptom.harm != Harm::kLostWrite && symptom.harm != Harm::kList &&
      (symptom.harm != Harm::kNodesDiffer || report.witness_operations.empty()))
    return meanwhile.back();
  const auto crash = std::ranges::find_if(meanwhile, [](const FaultInterval* fault) {
    return fault->effect == FaultEffect::kPowerLoss || fault->effect == FaultEffect::kCrash;
  });
  const bool began_in_fault = meanwhile.front()->asked <= extent.begin;
  return began_in_fault || crash == meanwhile.end() ? meanwhile.front() : *crash;
}

// The write that the outage began with, which may be what the store cannot handle.
std::optional<Operation> first_unanswered_write(const History& history, const Anomaly& outage) {
  for (size_t id = 0; id < history.size() && history[id].invoke_time() <= outage.end; ++id)
    if (const Operation op = history[id]; is_open(op) && op.f() != f::read && op.f() != f::list &&
                                          op.invoke_time() >= outage.begin - seconds(1))
      return op;
  return std::nullopt;
}

// A guess at what stays the same from one crash to the next: the longest part between numbers and
// separators.
std::string constant_part(const std::string& line) {
  constexpr size_t kLengthMin = 12;
  std::vector<std::string> parts;
  boost::split(parts, line, boost::is_any_of("0123456789:|=\""));
  for (std::string& part : parts) boost::trim(part);
  const auto longest = std::ranges::max_element(parts, {}, &std::string::size);
  return longest->size() < kLengthMin ? "" : *longest;
}

// Its fingerprint would then fit any other exit of that store.
bool has_only_exit_code(const Report& report, const NodeCrash& crash) {
  return std::ranges::none_of(log_lines(report.history), [&](const LogLine& line) {
    return line.node.text() == crash.node && !line.finding.empty();
  });
}

// Those of one group that said so last, if there are several.
std::vector<std::string> rival_leaders(const Report& report) {
  const Topology topology(report.history.header());
  std::map<std::string_view, const StatusSample*> last;
  for (const StatusSample& sample : report.digest.samples) last[sample.node.text()] = &sample;
  std::map<int, std::vector<std::string>> by_group;
  for (const auto& [node, sample] : last)
    if (sample->role == "leader") by_group[topology.group_of(sample->node)].emplace_back(node);
  for (const auto& [group, leaders] : by_group)
    if (leaders.size() > 1) return leaders;
  return {};
}

}  // namespace
}  // namespace story

Rows crash_rows(const Report& report) {
  const NodeCrash& crash = report.crashes.front();
  Rows rows{
      {Line("crash"), Line(crash.title + (crash.faults.empty() ? "" : ", " + crash.faults[0]))}};
  const auto log = std::ranges::find(report.info.crash_logs, crash.node, &NodeLog::node);
  if (log == report.info.crash_logs.end()) return rows;
  std::vector<std::string> lines;
  const auto message = std::ranges::find_if(log->lines, is_crash_message, &StampedLine::text);
  const bool has_message = message != log->lines.end();
  for (auto line = has_message ? message : message - std::min<ptrdiff_t>(std::ssize(log->lines), 2);
       line != log->lines.end() && lines.size() < 2; ++line)
    lines.push_back(shortened(log_message_and_error(line->text), kQuotedMax));
  std::erase(lines, "");
  add_rows(rows, has_message ? "it logged" : "last logged", lines);
  if (const std::string part = lines.empty() ? "" : story::constant_part(lines.back());
      !has_message && !part.empty() && story::has_only_exit_code(report, crash))
    add_rows(
        rows, "to name it",
        {fmt::format(R"("findings": {{{}: "fatal"}} in the description)", Value(part).to_json())});
  return rows;
}

std::string operation_row(const Report& report, const Operation& operation, size_t value_max) {
  std::string row = fmt::format("p{}", operation.process().id);
  if (const std::string name = own_process_name(report.history, operation.process()); !name.empty())
    row += " (" + shortened(name, value_max) + ")";
  if (!operation.node().empty()) row += fmt::format(" on {}", operation.node().text());
  if (const std::string via = via_text(operation);
      via != fmt::format(" via {}", operation.node().text()))
    row += via;
  if (!operation.key().empty()) row += "  " + shortened(operation.key().text(), kQuotedMax);
  return fmt::format("{}  {}  {}", row, operation_text(operation, value_max, report.divergence),
                     outcome_text(operation));
}

FailureStory story_of(const Report& report, const Failure& failure) {
  const Symptom& symptom = failure.symptoms.front();
  const Verdict& worst = *report.verdict.worst();
  const bool has_lines = worst.witness && !worst.witness->lines.empty();
  FailureStory story{.witness =
                         shortened(has_lines ? worst.witness->lines[0] : worst.reason, kQuotedMax)};
  std::multimap<Nanos, std::string> events;
  if (int64_t others = 0; failure.needs_no_fault) {
    story.after = ", without any fault";
  } else if (const FaultInterval* fault = story::telling_fault(report, failure, others)) {
    const std::string clause = fault_clause(report.history.header(), *fault);
    story.after = " after " + clause;
    if (others > 0) story.after += ", among " + counted(others + 1, "fault", "faults");
    // Between its request and its confirmation, a node may still have answered.
    const Nanos begin = fault->begin == kNever ? fault->asked : fault->begin;
    events.emplace(begin, clause + (fault->end == kNever
                                        ? ""
                                        : ", until " + point_text(std::max(begin, fault->end), 3)));
  } else if (const auto soak = soak_record(report.history.header())) {
    int64_t earlier = 0;
    for (const auto& [kind, count] : soak->faults) earlier += count;
    if (earlier > 0)
      story.after =
          fmt::format(" after {} in earlier segments", counted(earlier, "fault", "faults"));
  }
  const auto add = [&](const Operation& op, const char* remark) {
    events.emplace(op.invoke_time(),
                   "client " + operation_row(report, op, op.f() == f::txn ? 60 : 20) + remark);
  };
  if (symptom.harm == Harm::kCrash && !report.crashes.empty()) {
    story.facts = crash_rows(report);
    const auto is_in_witness = [&](const Row& row) {
      return story.witness.ends_with(row.back().text());
    };
    if (std::any_of(story.facts.begin() + 1, story.facts.end(), is_in_witness))
      story.facts.resize(1);
  } else if (symptom.harm == Harm::kRestore) {
    for (const CopyCheck& check : copy_checks(report.history))
      for (const auto& [time, text] : check.steps)
        if (check.text == worst.reason) events.emplace(time, text);
  } else if (worst.word() == Word::kBlocked && !worst.anomalies.empty()) {
    if (const auto op = story::first_unanswered_write(report.history, worst.anomalies.front()))
      add(*op, "  (the first unanswered write)");
    story.facts.push_back({Line("errors"), Line(error_in_outage(report.history, report.verdict))});
  } else if (has_lines && worst.witness->cycle.empty()) {
    // Of two replicas that differ, either may be the wrong one.
    const auto wrong = symptom.harm == Harm::kNodesDiffer
                           ? std::nullopt
                           : wrong_operation(report.history, report.witness);
    const std::span operations(report.witness_operations);
    for (const Operation& op : operations.last(std::min(operations.size(), story::kOperationsMax)))
      add(op, wrong && wrong->id() == op.id() ? "  (wrong)" : "");
  }
  // A run that ends early has not healed its faults, under which two leaders are legal.
  const Verdict* convergence = report.verdict.find("member-agreement/convergence");
  if (const auto leaders = story::rival_leaders(report);
      !leaders.empty() && convergence != nullptr && convergence->progress != Progress::kOk)
    add_rows(story.facts, "leaders", {listed(leaders) + " each call themselves leader at the end"});
  for (const auto& [time, what] : events)
    story.events.push_back({Line(point_text(time, 3)), Line(what)});
  return story;
}

std::string failure_picture(const Report& report) {
  constexpr double kWidth = 700;
  constexpr size_t kColumns = 160;
  if (report.verdict.word() != Word::kInvalid || report.witness_operations.empty())
    return run_strip(report, timeline_of(report.history, report.digest, kColumns), kWidth);
  const std::string cycle = cycle_drawing(report, kWidth);
  return cycle.empty() ? witness_drawing(report, kWidth) : cycle;
}

}  // namespace assay::report
