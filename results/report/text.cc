#include "results/report/text.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "checkers/cluster/resource_growth.h"
#include "checkers/history/api_call.h"
#include "checkers/base/formatting.h"
#include "results/report/bug_report.h"
#include "results/report/crash_point_rows.h"
#include "results/report/file_words.h"
#include "results/report/html_sections.h"
#include "results/report/labels.h"
#include "results/report/led_report.h"
#include "results/report/markup.h"
#include "results/report/outage_timeline.h"
#include "results/report/power_loss_notes.h"
#include "results/report/run_facts.h"
#include "results/report/run_failures.h"
#include "results/report/witness_context.h"
#include "results/report/words.h"

namespace assay {
namespace {

using report::add_rows;
using report::Document;
using report::Line;
using report::Outcome;
using report::Rows;

constexpr size_t kAll = SIZE_MAX;

// A store's answer can be of any length.
std::string bounded(std::string_view text) { return report::shortened(text, report::kQuotedMax); }

bool has_gaps(const Report& report) {
  return report.headline.outcome == Outcome::kValid && !report.evidence.unchecked.empty();
}

report::Span verdict_word(const Report& report) {
  return {.text = report.headline.word,
          .style = std::string(to_string(has_gaps(report) ? Outcome::kUnknown : report.headline.outcome))};
}

std::string colored_word(const Report& report, const TextOptions& options) {
  const report::Span word = verdict_word(report);
  return report::colored(word.text, word.style, options);
}

void put_sentences(const Report& report, Document& body, size_t max) {
  const std::vector<std::string>& lines = report.headline.lines;
  const size_t shown = lines.size() > max && max > 0 ? max - 1 : std::min(lines.size(), max);
  for (size_t i = 0; i < shown; ++i) body.paragraph(bounded(lines[i]));
  if (max > 0 && shown < lines.size()) body.paragraph(fmt::format("and {} more lines", lines.size() - shown));
  body.paragraph(bounded(report.headline.note));
}

// Sentences name a transaction by its index.
std::string witness_label(const Report& report, const Operation& operation) {
  const std::string lines = report::lines_text(report, operation);
  if (report::is_transaction(operation)) return fmt::format("T{}{}{}", operation.invoke_index(), lines.empty() ? "" : " on ", lines);
  return lines.empty() ? fmt::format("#{}", operation.invoke_index()) : lines;
}

// Of more than `max` operations it shows the last ones, where the violation appears.
void put_witness(const Report& report, Document& body, size_t max) {
  const size_t size = report.witness_operations.size();
  const auto wrong = report::wrong_operation(report.history, report.witness);
  std::vector<std::string> lines;
  for (const Operation& operation : std::span(report.witness_operations).last(std::min(size, max))) {
    std::string line = witness_label(report, operation) + "  " +
                       report::operation_row(report, operation, wrong && wrong->id() == operation.id() ? 90 : 40);
    if (report.digest.timed) line += "  " + report::point_text(operation.invoke_time(), 4);
    if (report.digest.timed && operation.return_position() != kOpen) line += " to " + report::point_text(operation.return_time(), 4);
    lines.push_back(std::move(line));
  }
  body.list("witness (" + bounded(report.witness.path) + ")" + (size > max ? fmt::format(", the last {} of {} operations", max, size) : ""), lines);
}

void put_outage(const Report& report, Document& body, size_t rows_max) {
  Rows rows{{Line("timeline"), Line("faults and roles")}};
  for (const auto& [time, faults, roles] : report::outage_timeline(report, rows_max))
    rows.push_back({Line(time), Line(faults + (roles.empty() ? "" : ": ") + roles)});
  body.table("", rows);
}

// Joins the short rows of the scope, and leaves out the machine and the date.
void add_short_scope(const Report& report, bool has_story, Rows& rows) {
  const auto add = [&](std::initializer_list<std::string_view> names) {
    for (const auto& [name, text] : report.scope)
      if (std::ranges::count(names, name) > 0) rows.push_back({Line(report::display_label(name)), Line(bounded(text))});
  };
  using namespace report;
  // An episode and a story tell the faults before the violation too.
  const bool has_episode = std::ranges::any_of(report.scope, [](const auto& row) { return row.first == kEpisodeRow; });
  add({has_episode || has_story ? kEpisodeRow : kMeanwhileRow, kWriteRow, kExtentRow, kNodeLogRow, kStallRow, kOutageRow, kOutageEndRow,
       kUnusualRow, kPowerLossRow, kCommandsRow, kSoakRow});
  if (!has_story) add({kOutageErrorRow});
  const HistoryHeader& header = report.history.header();
  std::vector<std::string> run;
  if (!header.target.empty())
    run.push_back(header.target + (header.raw.text_or("backend", "") == "sim" ? " (simulated)" : ""));
  if (!report.digest.nodes.empty()) run.push_back(report::counted(std::ssize(report.digest.nodes), "node", "nodes"));
  if (!header.workload.empty()) run.push_back("workload " + header.workload);
  if (report.info.seed) run.push_back(fmt::format("seed {}", *report.info.seed));
  rows.push_back({Line("run"), Line(bounded(fmt::to_string(fmt::join(run, ", "))))});
  add({"groups", "settings", "faults", "operations", "rate", kMappingRow, kUnusedRow});
  if (!has_story) add({"errors"});
  add({kCrashedAtRow, kFailedCallsRow, kRepeatPointRow, kOutsideFilesRow, kClusterRow, kFillRow, kGrowthFact});
}

void add_limits(const Report& report, Rows& rows) {
  const Outcome outcome = report.headline.outcome;
  const auto& evidence = report.evidence;
  rows.push_back({Line("isolation"), Line(fmt::to_string(fmt::join(evidence.isolation, "; ")))});
  if (outcome == Outcome::kValid || outcome == Outcome::kVacuous)  // they may be why it exercised too little
    add_rows(rows, "not checked", evidence.unchecked, 3);
  if (outcome == Outcome::kValid) {
    add_rows(rows, "not claimed", evidence.not_claimed, 1);
    add_rows(rows, "not tested", evidence.not_tested, 2);
  } else if (outcome != Outcome::kInvalid) {
    std::vector<std::string> missing = evidence.missing;
    std::erase(missing, report.verdict.reason);  // the headline has it
    add_rows(rows, "missing", missing, 2);
    add_rows(rows, "what to try", evidence.remedies, 2);
  }
  // Assay's own histories state their conventions; those of others are guessed.
  if (report.info.folder.empty()) add_rows(rows, "conventions", evidence.conventions, 5);
  add_rows(rows, "warnings", report.history.warnings(), 2);
}

Document summary_of(const report::LedReport& led) {
  const Report& report = led.report();
  const bool has_story = !led.failures().empty();
  Document page, body;
  page.headline(verdict_word(report), bounded(led.title()));
  body.paragraph(bounded(led.subtitle()));
  // A witness's sentences mostly retell its operations, unless they explain a cycle.
  const bool by_operations = !report.witness_operations.empty() && report.witness.verdict->witness->cycle.empty();
  // An API call is too long for its row, and the sentences have the step that went wrong.
  const bool by_rows = by_operations && (report.headline.lines.empty() || !is_api_call(report.witness_operations.back().f()));
  put_sentences(report, body, by_rows || led.leads_with(Harm::kCrash) ? 0 : has_story ? 4 : 5);
  body.facts(led.story().events);
  if (!has_story && report.headline.outcome == Outcome::kInvalid && by_rows) put_witness(report, body, 5);
  put_outage(report, body, has_story ? 4 : 6);
  Rows rows = has_story || report.crashes.empty() ? led.story().facts : report::crash_rows(report);
  std::vector<std::string> others, places;
  for (const Operation& operation : report.witness_operations)
    if (!by_rows && report::line_of(report, operation.invoke_position())) places.push_back(witness_label(report, operation));
  rows.push_back({Line("witness"), Line(bounded(fmt::to_string(fmt::join(places, "; "))))});
  for (size_t i = 1; i < led.failures().size(); ++i) others.push_back(led.failures()[i].symptoms.front().title());
  add_rows(rows, "also", others, 2);
  add_short_scope(report, has_story, rows);
  add_limits(report, rows);
  body.facts(rows);
  page.group("", body, report::kCard);
  return page;
}

void put_checkers(const Report& report, Document& body) {
  constexpr size_t kPartsMax = 8;  // of those that are not valid
  std::vector<std::string> lines;
  const auto add = [&](const std::string& name, const Verdict& part) {
    lines.push_back(bounded(fmt::format("{}: {}{}{}", name, to_string(part.word()), part.reason.empty() ? "" : ", ", part.reason)));
  };
  for (const Verdict& checker : report.verdict.children) {
    add(checker.name, checker);
    size_t parts = 0;
    for (const Verdict& part : checker.children)
      if (part.word() != Word::kValid && ++parts <= kPartsMax) add(checker.name + "/" + part.name, part);
    if (parts > kPartsMax) lines.push_back(fmt::format("and {} more", parts - kPartsMax));
  }
  body.list("checkers", lines);
}

std::string times_text(const RunInfo& info) {
  std::string out;
  const auto put = [&](std::string_view name, Nanos time) {
    out += (out.empty() ? "" : ", ") + std::string(name) + " " + format_duration(time);
  };
  for (const auto& [name, time] : info.timings) put(name, time);
  if (info.read_time) put("read", *info.read_time);
  if (info.check_time) put("check", *info.check_time);
  return out;
}

}  // namespace

Document run_document(const Report& run) {
  constexpr size_t kOperationsInMarkdown = 20;
  const report::LedReport led(run);
  const Report& report = led.report();
  Document page, body;
  page.headline(verdict_word(report), bounded(led.title()));
  body.paragraph(bounded(led.subtitle()));
  put_sentences(report, body, kAll);
  std::vector<std::string> titles;
  for (const Failure& failure : led.failures()) titles.push_back(failure.symptoms.front().title());
  if (titles.size() > 1) body.list("failures", titles);
  if (report.witness_operations.empty()) body.facts(led.story().events);
  put_witness(report, body.in(report::kLong), kAll);
  put_witness(report, body.in(report::kMarkdown), kOperationsInMarkdown);
  put_outage(report, body.in(report::kEverywhere), 30);
  body.append(report::crashes_document(report.crashes, report.info));
  if (!led.failures().empty()) body.append(report::bug_report(report));
  Rows rows;
  for (const auto& [name, text] : report.scope) rows.push_back({Line(report::display_label(name)), Line(bounded(text))});
  rows.push_back({Line("guarantees"), Line(report::clauses_line(report))});
  body.facts(rows);
  body.in(report::kMarkdown).list("requirements", requirement_lines(report.requirements));
  put_checkers(report, body.in(report::kEverywhere));
  const auto& evidence = report.evidence;
  const bool valid = report.headline.outcome == Outcome::kValid;
  body.list("isolation", evidence.isolation);
  body.list("assumptions", evidence.rests_on);
  body.list("weaker guarantees", evidence.weaker);
  if (valid) body.list("exposure (what this run could detect)", evidence.could_have_been_caught);
  if (!valid && report.headline.outcome != Outcome::kInvalid) {
    body.list("missing", evidence.missing);
    body.list("what to try", evidence.remedies);
  }
  body.list("not checked", evidence.unchecked);
  if (valid) body.list("not claimed", evidence.not_claimed);
  if (valid) body.list("not tested", evidence.not_tested);
  body.list("conventions", evidence.conventions);
  body.list("warnings", report.history.warnings());
  const RunInfo& info = report.info;
  rows = {{Line("took"), Line(times_text(info))}};
  if (!info.expected.empty())
    rows.push_back({Line("expected"), Line(info.expected + (info.as_expected ? ": as expected" : ": not as expected"))});
  if (!info.folder.empty()) add_rows(rows, "fingerprint", fingerprints(run.verdict));
  body.facts(rows);
  body.code("folder", info.folder);
  body.code("to run it again", info.rerun);
  body.code("the scenario, for a run file", report::episode_script_text(report));
  page.group("", body, report::kCard);
  page.code("", failures_text(run_failures(run.verdict, info)));
  return page;
}

std::string text_report(const Report& report, const TextOptions& options) {
  return to_terminal(run_document(report), report::kLong, options);
}

std::string text_summary(const Report& report, const TextOptions& options) {
  FailureSummary failures = run_failures(report.verdict, report.info);
  std::erase_if(failures, [](const FailureGroup& group) { return group.runs.empty(); });
  return to_terminal(summary_of(report::LedReport(report)), report::kShort, options) + failures_text(failures);
}

std::string text_verdict(const Report& report, const TextOptions& options) {
  std::string text = colored_word(report, options);
  if (const std::string names = fingerprint(report.verdict); !names.empty()) text += " (" + report::printable(bounded(names)) + ")";
  if (has_gaps(report)) text += ", with gaps";
  if (is_known_failure(report.verdict, report.info)) text += ", a known failure";
  if (!report.info.expected.empty()) text += report.info.as_expected ? ", as expected" : ", not as expected";
  if (!all_met(report.requirements)) text += ", and a requirement was missed";
  return text;
}

std::string text_line(const Report& report, const TextOptions& options) {
  const auto& headline = report.headline;
  std::string line = colored_word(report, options);
  line.append(12 - std::min<size_t>(11, headline.word.size()), ' ');
  if (report.info.seed) line += "seed " + std::to_string(*report.info.seed) + "  ";
  line += report::outcomes_text(report.digest.all) + "  ";
  return line + report::printable(bounded(headline.sentence) + (headline.valid_with.empty() ? "" : " " + headline.note));
}

}  // namespace assay
