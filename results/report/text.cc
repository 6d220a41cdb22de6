#include "checkers/cluster/resource_growth.h"
#include "results/report/crash_point_rows.h"
#include "results/report/run_facts.h"
#include "results/report/text.h"

#include <algorithm>
#include <span>
#include <string_view>

#include "checkers/history/api_call.h"
#include "checkers/history/formatting.h"
#include "results/report/html_sections.h"
#include "results/report/markup.h"
#include "results/report/outage_timeline.h"
#include "results/report/power_loss_notes.h"
#include "results/report/run_failures.h"
#include "results/report/witness_context.h"
#include "results/report/words.h"

namespace assay {
namespace {

using report::Outcome;

constexpr size_t kLabelWidth = 14;
constexpr size_t kPartsMax = 8;  // children of a checker that are shown: those that are not valid
constexpr size_t kTextMax = 500;
constexpr size_t kAll = SIZE_MAX;
constexpr size_t kSummaryTextMax = 160;  // two lines

std::string_view ansi(Outcome outcome) {
  switch (outcome) {
    case Outcome::kValid:
      return "\033[1;32m";
    case Outcome::kInvalid:
    case Outcome::kFailed:
      return "\033[1;31m";
    case Outcome::kBlocked:
      return "\033[1;35m";
    default:
      return "\033[1;33m";
  }
}

// Characters, not bytes: the texts have arrows in them.
size_t columns(std::string_view text) {
  return static_cast<size_t>(std::count_if(text.begin(), text.end(), [](char c) {
    return (static_cast<unsigned char>(c) & 0xC0) != 0x80;
  }));
}

// Control characters of a store's answer must not reach the terminal.
std::string printable(std::string_view text) {
  return report::printable(report::shortened(text, kTextMax));
}

class TextPage {
 public:
  explicit TextPage(const TextOptions& options) : options_(options) {}

  // The text after what is already on the line, further lines indented.
  void wrapped(std::string_view text, size_t indent) {
    size_t at = column();
    const std::string clean = printable(text);
    std::string_view rest = clean;
    bool first = true;
    while (!rest.empty()) {
      const size_t space = std::min(rest.find(' '), rest.size());
      const std::string_view word = rest.substr(0, space);
      rest.remove_prefix(std::min(rest.size(), space + 1));
      // At the start of a line, "::" would be a command of GitHub Actions.
      if (!first && !word.starts_with("::") && at + 1 + columns(word) > options_.width) {
        out_.append("\n").append(indent, ' ');
        at = indent;
      } else if (!first) {
        out_ += ' ';
        ++at;
      }
      out_ += word;
      at += columns(word);
      first = false;
    }
    out_ += '\n';
  }

  void row(std::string_view label, std::string_view text) {
    out_.append("  ").append(label);
    out_.append(kLabelWidth - std::min(kLabelWidth - 1, columns(label)), ' ');
    wrapped(text, kLabelWidth + 2);
  }

  void list(std::string_view title, const std::vector<std::string>& lines) {
    if (lines.empty()) return;
    out_.append("  ").append(title).append("\n");
    for (const std::string& line : lines) {
      out_ += "    - ";
      wrapped(line, 6);
    }
  }

  // The first items as rows under one label.
  void short_list(std::string_view label, const std::vector<std::string>& items, size_t max) {
    for (size_t i = 0; i < std::min(items.size(), max); ++i) {
      const size_t more = i + 1 == max ? items.size() - max : 0;
      row(i == 0 ? label : "", report::shortened(items[i], kSummaryTextMax - (more == 0 ? 0 : 15)) +
                                   (more == 0 ? "" : fmt::format(" (and {} more)", more)));
    }
  }

  std::string colored(Outcome outcome, std::string_view text) const {
    if (!options_.color) return std::string(text);
    return std::string(ansi(outcome)) + std::string(text) + "\033[0m";
  }

  void raw(std::string_view text) { out_ += text; }
  std::string take() { return std::move(out_); }

 private:
  size_t column() const {  // of the last line, colours not counted
    const std::string_view line = std::string_view(out_).substr(out_.rfind('\n') + 1);
    size_t hidden = 0;
    for (size_t i = 0; (i = line.find('\033', i)) != std::string_view::npos; ++i) {
      hidden += line.find('m', i) - i + 1;
    }
    return columns(line) - hidden;
  }

  const TextOptions& options_;
  std::string out_;
};

bool has_reservations(const Report& report) {
  return report.headline.outcome == Outcome::kValid && !report.evidence.unchecked.empty();
}

Outcome tone_of(const Report& report) { return has_reservations(report) ? Outcome::kUnknown : report.headline.outcome; }

void put_headline(const Report& report, TextPage& page, size_t lines_max) {
  const auto& headline = report.headline;
  page.raw(page.colored(tone_of(report), headline.word) + ": ");
  page.wrapped(headline.sentence, headline.word.size() + 2);
  std::vector<std::string> lines = headline.lines;
  if (lines_max == 0) lines.clear();
  if (lines.size() > lines_max) {
    lines.resize(lines_max - 1);
    lines.push_back(fmt::format("and {} more lines", headline.lines.size() - lines.size()));
  }
  if (lines_max != kAll)
    for (std::string& line : lines) line = report::shortened(line, kSummaryTextMax + 30);
  if (!headline.note.empty()) lines.push_back(headline.note);
  for (const std::string& line : lines) {
    page.raw("  ");
    page.wrapped(line, 2);
  }
}

// Of more than `max` operations it shows the last ones, where the violation appears.
void put_witness(const Report& report, TextPage& page, size_t max) {
  if (report.witness_operations.empty()) return;
  const size_t size = report.witness_operations.size();
  page.raw("  witness (" + printable(report.witness.path) + ")" +
           (size > max ? fmt::format(", the last {} of {} operations", max, size) : "") + "\n");
  const auto wrong = report::wrong_operation(report.history, report.witness);
  for (const Operation& operation : std::span(report.witness_operations).last(std::min(size, max))) {
    const bool is_wrong = wrong && wrong->id() == operation.id();
    std::string line = (report::is_transaction(operation) ? "T" : "#") + std::to_string(operation.invoke_index());
    line += "  p" + std::to_string(operation.process().id);
    if (!operation.node().empty()) line += " on " + std::string(operation.node().text());
    line += printable(report::via_text(operation));
    if (!operation.key().empty()) line += "  " + std::string(operation.key().text());
    line += "  " + report::operation_text(operation, is_wrong ? 90 : 40, report.divergence);
    line += "  " + report::outcome_text(operation);
    if (report.digest.timed) {
      line += "  " + report::point_text(operation.invoke_time(), 4);
      if (operation.return_position() != kOpen) {
        line += " to " + report::point_text(operation.return_time(), 4);
      }
    }
    page.raw("    ");
    page.wrapped(line, 6);
  }
}

void put_outage(const Report& report, TextPage& page, size_t rows_max) {
  const std::vector<report::OutageRow> rows = report::outage_timeline(report, rows_max);
  if (!rows.empty()) page.raw("  timeline\n");
  for (const auto& [time, faults, roles] : rows) {
    page.raw(fmt::format("  {:>10}    ", time));
    page.wrapped(faults + (roles.empty() ? "" : ": ") + roles, kLabelWidth + 2);
  }
}

void put_first_crash(const Report& report, TextPage& page) {
  if (report.crashes.empty()) return;
  const report::NodeCrash& crash = report.crashes.front();
  page.row("crash", report::shortened(
                        crash.title + (crash.faults.empty() ? "" : ", " + crash.faults.front()),
                        2 * kSummaryTextMax));
  const auto log = std::ranges::find(report.info.crash_logs, crash.node, &NodeLog::node);
  if (log == report.info.crash_logs.end()) return;
  std::vector<std::string> lines;
  const auto message =
      std::ranges::find_if(log->lines, report::is_crash_message, &StampedLine::text);
  const bool has_message = message != log->lines.end();
  for (auto line = has_message ? message : message - std::min<ptrdiff_t>(std::ssize(log->lines), 2);
       line != log->lines.end() && lines.size() < 2; ++line)
    lines.push_back(line->text);
  std::erase(lines, "");
  if (has_message)
    for (const std::string& line : lines) page.row(&line == lines.data() ? "it logged" : "", line);
  if (!has_message) page.short_list("last logged", lines, kAll);
}

// Joins the short rows of the scope, and leaves out the machine and the date.
void put_short_scope(const Report& report, TextPage& page) {
  // Both rows tell the faults before the violation.
  const bool has_episode = std::ranges::any_of(report.scope, [](const auto& row) { return row.first == report::kEpisodeRow; });
  const std::string_view faults_row = has_episode ? report::kEpisodeRow : report::kMeanwhileRow;
  for (const auto& [name, text] : report.scope)
    if (name == faults_row || name == report::kExtentRow || name == report::kNodeLogRow ||
        name == report::kOutageErrorRow || name == report::kStallRow ||
        name == report::kOutageRow || name == report::kOutageEndRow ||
        name == report::kUnusualRow || name == report::kPowerLossRow ||
        name == report::kCommandsRow)
      page.row(name, text);
  const HistoryHeader& header = report.history.header();
  std::vector<std::string> run;
  if (!header.target.empty())
    run.push_back(header.target + (header.raw.text_or("backend", "") == "sim" ? " (simulated)" : ""));
  if (!report.digest.nodes.empty()) run.push_back(report::counted(std::ssize(report.digest.nodes), "node", "nodes"));
  if (!header.workload.empty()) run.push_back("workload " + header.workload);
  if (report.info.seed) run.push_back(fmt::format("seed {}", *report.info.seed));
  if (!run.empty()) page.row("run", fmt::to_string(fmt::join(run, ", ")));
  for (const auto& [name, text] : report.scope)
    if (name == "groups" || name == "settings" || name == "faults" || name == "operations" || name == "errors" || name == "rate")
      page.row(name, report::shortened(text, kSummaryTextMax));
  for (const auto& [name, text] : report.scope)
    if (name == report::kCrashedAtRow || name == report::kFailedCallsRow || name == report::kRepeatPointRow || name == report::kOutsideFilesRow ||
        name == report::kCompareDiskRow || name == report::kSoakRow ||
        name == report::kClusterRow || name == report::kFillRow || name == kGrowthFact)
      page.row(name, text);
}

void put_checkers(const Report& report, TextPage& page) {
  if (report.verdict.children.empty()) return;
  page.raw("  checkers\n");
  for (const Verdict& checker : report.verdict.children) {
    page.raw("    " + printable(checker.name) + ": " + std::string(to_string(checker.word())));
    page.wrapped(checker.reason.empty() ? "" : ", " + checker.reason, 6);
    size_t shown = 0;
    size_t left_out = 0;
    for (const Verdict& part : checker.children) {
      if (part.word() == Word::kValid) continue;
      if (++shown > kPartsMax) {
        ++left_out;
        continue;
      }
      page.raw("      " + printable(part.name) + ": " + std::string(to_string(part.word())));
      page.wrapped(part.reason.empty() ? "" : ", " + part.reason, 8);
    }
    if (left_out > 0) page.raw("      and " + std::to_string(left_out) + " more\n");
  }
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

std::string text_report(const Report& report, const TextOptions& options) {
  TextPage page(options);
  put_headline(report, page, kAll);
  put_witness(report, page, kAll);
  put_outage(report, page, 30);
  page.raw(report::crashes_text(report.crashes, report.info));
  for (const auto& [name, text] : report.scope) page.row(name, text);
  if (const std::string clauses = report::clauses_line(report); !clauses.empty())
    page.row("clauses", clauses);
  put_checkers(report, page);
  const auto& evidence = report.evidence;
  const bool valid = report.headline.outcome == Outcome::kValid;
  page.list("isolation", evidence.isolation);
  page.list("assumptions", evidence.rests_on);
  page.list("weaker guarantees", evidence.weaker);
  if (valid) page.list("exposure (what this run could detect)", evidence.could_have_been_caught);
  if (!valid && report.headline.outcome != Outcome::kInvalid) {
    page.list("missing", evidence.missing);
    page.list("what to try", evidence.remedies);
  }
  page.list("not checked", evidence.unchecked);
  if (valid) page.list("not claimed", evidence.not_claimed);
  if (valid) page.list("not tested", evidence.not_tested);
  page.list("conventions", evidence.conventions);
  page.list("warnings", report.history.warnings());
  if (const std::string times = times_text(report.info); !times.empty()) page.row("took", times);
  if (!report.info.expected.empty()) {
    page.row("expected",
             report.info.expected + (report.info.as_expected ? ": as expected" : ": not as expected"));
  }
  if (!report.info.folder.empty())
    for (const std::string& name : fingerprints(report.verdict)) page.row("fingerprint", name);
  if (!report.info.folder.empty()) page.row("folder", report.info.folder);
  if (!report.info.rerun.empty()) page.row("rerun", report.info.rerun);
  if (const std::string script = report::episode_script_text(report); !script.empty())
    page.raw("  the episode, for a spec\n    " + report::printable(script) + "\n");
  return page.take() + failures_text(run_failures(report.verdict, report.info));
}

std::string text_summary(const Report& report, const TextOptions& options) {
  TextPage page(options);
  const Outcome outcome = report.headline.outcome;
  const auto& evidence = report.evidence;
  // A witness's sentences mostly retell its operations or the crashes, unless they explain a cycle.
  const bool has_operations = !report.witness_operations.empty();
  const bool by_operations = has_operations && report.witness.verdict->witness->cycle.empty();
  // An API call is too long for its row, and the sentences have the step that went wrong.
  const bool by_rows = by_operations && (report.headline.lines.empty() || !is_api_call(report.witness_operations.back().f()));
  put_headline(report, page, by_rows || (!has_operations && !report.crashes.empty()) ? 0 : 5);
  if (outcome == Outcome::kInvalid && by_rows) put_witness(report, page, 5);
  put_outage(report, page, 6);
  put_first_crash(report, page);
  put_short_scope(report, page);
  if (const std::string clauses = report::clauses_line(report); !clauses.empty()) page.row("clauses", clauses);
  if (!evidence.isolation.empty()) page.row("isolation", fmt::to_string(fmt::join(evidence.isolation, "; ")));
  if (outcome == Outcome::kValid || outcome == Outcome::kVacuous)  // they may be why it exercised too little
    for (size_t i = 0; i < std::min<size_t>(evidence.unchecked.size(), 3); ++i) page.row(i == 0 ? "not checked" : "", evidence.unchecked[i]);
  if (outcome == Outcome::kValid) {
    page.short_list("not claimed", evidence.not_claimed, 1);
    page.short_list("not tested", evidence.not_tested, 2);
  } else if (outcome != Outcome::kInvalid) {
    std::vector<std::string> missing = evidence.missing;
    std::erase(missing, report.verdict.reason);  // the headline has it
    page.short_list("missing", missing, 2);
    page.short_list("what to try", evidence.remedies, 2);
  }
  // Assay's own histories state their conventions; those of others are guessed.
  if (report.info.folder.empty()) page.short_list("conventions", evidence.conventions, 5);
  page.short_list("warnings", report.history.warnings(), 2);
  FailureSummary failures = run_failures(report.verdict, report.info);
  std::erase_if(failures, [](const FailureGroup& group) { return group.runs.empty(); });
  return page.take() + failures_text(failures);
}

std::string text_verdict(const Report& report, const TextOptions& options) {
  std::string text = TextPage(options).colored(tone_of(report), report.headline.word);
  if (const std::string names = fingerprint(report.verdict); !names.empty()) text += " (" + printable(names) + ")";
  if (has_reservations(report)) text += ", with reservations";
  if (is_known_failure(report.verdict, report.info)) text += ", a known failure";
  if (!report.info.expected.empty()) text += report.info.as_expected ? ", as expected" : ", not as expected";
  if (!all_met(report.requirements)) text += ", and a requirement was missed";
  return text;
}

std::string text_line(const Report& report, const TextOptions& options) {
  TextPage page(options);
  const auto& headline = report.headline;
  std::string line = page.colored(tone_of(report), headline.word);
  line.append(12 - std::min<size_t>(11, headline.word.size()), ' ');
  if (report.info.seed) line += "seed " + std::to_string(*report.info.seed) + "  ";
  line += report::outcomes_text(report.digest.all) + "  ";
  return line + printable(headline.sentence) + (headline.valid_with.empty() ? "" : " " + printable(headline.note));
}

}  // namespace assay
