#include "results/report/history_browser.h"

#include <algorithm>
#include <map>
#include <unordered_map>

#include "checkers/base/formatting.h"
#include "results/report/fault_reach.h"
#include "results/report/html_elements.h"
#include "results/report/lanes.h"
#include "results/report/markup.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

constexpr size_t kAnomaliesMax = 100;
constexpr size_t kFaultsMax = 1'000;
constexpr size_t kWitnessOperationsMax = 50;
constexpr size_t kValueCharactersMax = 80;

struct ListedAnomaly {
  std::string label;
  std::vector<size_t> operations;
};

void collect_anomalies(const History& history, const Verdict& verdict, const std::string& checker,
                       std::vector<ListedAnomaly>& anomalies) {
  if (verdict.witness && anomalies.size() < kAnomaliesMax) {
    std::vector<size_t> ids = verdict.witness->operations;
    std::erase_if(ids, [&](size_t id) { return id >= history.size(); });
    if (ids.size() > kWitnessOperationsMax)
      ids.erase(ids.begin(), ids.end() - kWitnessOperationsMax);
    if (!ids.empty())
      anomalies.push_back({shortened(verdict.reason, 120) + " (" + checker + ")", ids});
  }
  for (const Verdict& child : verdict.children)
    collect_anomalies(history, child, checker.empty() ? child.name : checker, anomalies);
}

// JSON that cannot end its script element or open a comment in it.
std::string script_string(std::string_view text) {
  std::string json, out;
  append_json_string(json, printable(text));
  for (const char c : json) {
    if (c == '<' || c == '>' || c == '&') {
      out += fmt::format("\\u{:04x}", static_cast<int>(c));
    } else {
      out += c;
    }
  }
  return out;
}

// Chooses the operations that fit, and keeps the text of each.
class Selection {
 public:
  Selection(const History& history, size_t bytes) : history_(history), bytes_left_(bytes) {}

  // False once the page is full.
  bool add(size_t id) {
    constexpr size_t kNumbersBytes = 34;
    if (texts.contains(id)) return true;
    const Operation op = history_[id];
    std::string text = script_string(shortened(operation_text(op, kValueCharactersMax), 200));
    const size_t bytes = kNumbersBytes + text.size() + cost_of(op.key().text()) +
                         cost_of(op.node().text()) + cost_of(outcome_text(op));
    if (bytes > bytes_left_) return false;
    bytes_left_ -= bytes;
    texts.emplace(id, std::move(text));
    return true;
  }

  void add_around(const std::vector<ListedAnomaly>& anomalies) {
    std::vector<size_t> centers;
    for (const ListedAnomaly& anomaly : anomalies) {
      for (const size_t id : anomaly.operations) add(id);
      centers.push_back(anomaly.operations.back());
    }
    if (centers.empty()) centers.push_back(0);
    for (size_t radius = 0; texts.size() < history_.size(); ++radius) {
      for (const size_t center : centers) {
        if (center >= radius && !add(center - radius)) return;
        if (center + radius < history_.size() && !add(center + radius)) return;
      }
    }
  }

  size_t name_number(std::string_view name) const { return numbers_.at(std::string(name)); }

  std::map<size_t, std::string> texts;  // by id
  std::vector<std::string> names;       // keys, nodes and outcomes

 private:
  size_t cost_of(std::string_view name) {
    if (!numbers_.try_emplace(std::string(name), names.size()).second) return 0;
    return names.emplace_back(script_string(shortened(name, 200))).size() + 1;
  }

  const History& history_;
  size_t bytes_left_;
  std::unordered_map<std::string, size_t> numbers_;
};

// The horizontal axis is time, or the line number if the times cannot order the lines.
bool has_time_axis(const Report& report, const Selection& selection) {
  return report.digest.timed && !report.history.times_decrease() &&
         std::ranges::none_of(selection.texts, [&](const auto& entry) {
           const Operation op = report.history[entry.first];
           return op.invoke_time().count < 0 || op.return_time().count < 0;
         });
}

// Nine numbers or strings per operation, as history_browser.js reads them.
std::string operations_json(const History& history, const Selection& selection, bool timed,
                            int64_t origin) {
  std::string out;
  int64_t last_id = -1, last_index = 0, last_start = origin;
  for (const auto& [id, text] : selection.texts) {
    const Operation op = history[id];
    const int64_t start = timed ? op.invoke_time().count : op.invoke_position();
    const int64_t end = timed ? op.return_time().count : op.return_position();
    out += fmt::format("{}{},{},{},{},{},{},{},{},{}", out.empty() ? "" : ",",
                       static_cast<int64_t>(id) - last_id, op.invoke_index() - last_index,
                       start - last_start, op.return_position() == kOpen ? -1 : end - start,
                       op.process().id, selection.name_number(op.key().text()),
                       selection.name_number(op.node().text()),
                       selection.name_number(outcome_text(op)), text);
    last_id = static_cast<int64_t>(id);
    last_index = op.invoke_index();
    last_start = start;
  }
  return out;
}

std::vector<std::string> faults_json(const Report& report, int64_t origin) {
  std::vector<std::string> faults;
  for (const FaultInterval& fault : report.digest.intervals) {
    if (faults.size() == kFaultsMax || fault.begin == kNever) continue;
    std::string label = fault.kind;
    for (const Symbol victim : affected_nodes(fault)) label.append(" ").append(victim.text());
    faults.push_back(fmt::format(R"({{"style":"{}","label":{},"start":{},"end":{}}})",
                                 fault_class(fault.effect), script_string(shortened(label, 80)),
                                 fault.begin.count - origin,
                                 std::min(fault.end, report.digest.end).count - origin));
  }
  return faults;
}

std::string browser_data(const Report& report, const Selection& selection,
                         const std::vector<ListedAnomaly>& anomalies) {
  const History& history = report.history;
  const bool timed = has_time_axis(report, selection);
  // A double cannot hold nanoseconds since 1970.
  const Nanos first = history[0].invoke_time();
  const int64_t origin = timed && first > seconds(1'000'000) ? first.count : 0;
  std::vector<std::string> listed;
  listed.reserve(anomalies.size());
  for (const ListedAnomaly& anomaly : anomalies)
    listed.push_back(fmt::format(R"({{"label":{},"ids":[{}]}})", script_string(anomaly.label),
                                 fmt::join(anomaly.operations, ",")));
  return fmt::format(
      R"({{"timed":{},"names":[{}],"anomalies":[{}],"faults":[{}],"operations":[{}]}})", timed,
      fmt::join(selection.names, ","), fmt::join(listed, ","),
      fmt::join(timed ? faults_json(report, origin) : std::vector<std::string>(), ","),
      operations_json(history, selection, timed, origin));
}

constexpr std::string_view kControls =
    R"html(<div id="browser" hidden="hidden"><div class="controls">
<label>Key <select name="key"></select></label>
<label>Process <select name="process"></select></label>
<label>Node <select name="node"></select></label>
<label>Anomaly <select name="anomaly"></select></label>
<span><button name="in">Zoom in</button> <button name="out">Zoom out</button> <button name="all">Show all</button></span>
</div><p class="status" role="status"></p>
<div class="canvas"><svg tabindex="0" role="img" aria-label="Operations by process over time"></svg></div>
<div class="tip" hidden="hidden"></div>
<p class="status">Drag or use the arrow keys to move. Ctrl + wheel, a double click, + and - zoom.
Point at an operation for details.</p></div>
<noscript><p>Browsing the history needs JavaScript.</p></noscript>
)html";

}  // namespace

std::string history_browser_html(const Report& report, size_t bytes_max) {
  constexpr size_t kFixedBytes = 200'000;  // the script, the faults and the anomalies
  const History& history = report.history;
  if (history.size() == 0 || bytes_max <= kFixedBytes) return "";
  std::vector<ListedAnomaly> anomalies;
  collect_anomalies(history, report.verdict, "", anomalies);
  Selection selection(history, bytes_max - kFixedBytes);
  selection.add_around(anomalies);
  std::string out = "<h2>History</h2>\n";
  if (selection.texts.size() < history.size()) {
    out += element(
        "p", "",
        code_html(fmt::format(
            "This page holds {} of {} operations: {}. `assay check --key KEY --html -o FILE` draws "
            "one key.",
            grouped(static_cast<int64_t>(selection.texts.size())),
            grouped(static_cast<int64_t>(history.size())),
            anomalies.empty() ? "the first ones" : "those around the anomalies")));
  }
  return out + fmt::format(
                   "{}<script id=\"browser-data\" type=\"application/json\">{}</script>\n"
                   "<script>{}</script>\n",
                   kControls, browser_data(report, selection, anomalies),
                   report_scripts().front().second);
}

}  // namespace assay::report
