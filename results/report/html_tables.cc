#include <algorithm>

#include "results/report/file_words.h"
#include "results/report/html_elements.h"
#include "results/report/html_sections.h"
#include "results/report/markup.h"
#include "results/report/words.h"

namespace assay::report {
namespace {

constexpr size_t kSettingsMax = 200;
constexpr size_t kAround = 15;  // operations shown before and after the witness
constexpr size_t kNear = 3;     // … and about each of its operations, where they lie far apart
constexpr size_t kRowsMax = 120;
constexpr size_t kKindsMax = 40;
constexpr size_t kErrorsMax = 12;

Line styled_cell(Line cell, const char* style) {
  cell.cell_style = style;
  return cell;
}

Line numeral(std::string text) { return styled_cell(std::move(text), "n"); }
Line verbatim(std::string_view text, size_t max = kTextMax) { return Span{.text = shortened(text, max), .style = kVerbatim}; }

Row operation_cells(const Report& report, const Operation& o, bool hit) {
  const bool timed = report.digest.timed;
  const std::string lines = lines_text(report, o), name = own_process_name(report.history, o.process());
  const bool returned = o.return_position() != kOpen;
  Row row{numeral(std::to_string(o.invoke_index()) + (lines.empty() ? "" : " (" + lines + ")"))};
  if (timed) {
    row.push_back(numeral(fixed(to_seconds(o.invoke_time()), 6)));
    row.push_back(numeral(returned ? format_duration(o.return_time() - o.invoke_time()) : ""));
  }
  row.insert(row.end(), {numeral("p" + std::to_string(o.process().id)) + verbatim(name.empty() ? "" : " (" + name + ")", 60), verbatim(o.node().text(), 40) + verbatim(via_text(o)),
                         verbatim(o.key().text(), 60), verbatim(operation_text(o, 60)), verbatim(outcome_text(o), 80),
                         verbatim(o.error_text(), 120)});
  for (Line& cell : row) cell.cell_style += hit ? " hit" : "";
  return row;
}

// Ids of the operations on the witness's keys, from a little before it to a little after it.
std::vector<size_t> ids_around(const Report& report) {
  const History& history = report.history;
  std::vector<Symbol> keys;
  size_t first = history.size();
  size_t last = 0;
  for (const Operation& o : report.witness_operations) {
    if (std::find(keys.begin(), keys.end(), o.key()) == keys.end()) keys.push_back(o.key());
    first = std::min(first, o.id());
    last = std::max(last, o.id());
  }
  const auto on_keys = [&](size_t id) {
    return std::find(keys.begin(), keys.end(), history[id].key()) != keys.end();
  };
  std::vector<size_t> ids;
  for (size_t id = first; id-- > 0 && ids.size() < kAround;) {
    if (on_keys(id)) ids.push_back(id);
  }
  std::reverse(ids.begin(), ids.end());
  size_t after = 0;
  for (size_t id = first; id < history.size() && after < kAround; ++id) {
    if (!on_keys(id)) continue;
    ids.push_back(id);
    after += id > last;
  }
  return ids;
}

// Which of the rows to show: all when they are few, else the witness and what is near to it.
std::vector<bool> rows_to_show(const std::vector<bool>& hits) {
  std::vector<bool> show(hits.size(), hits.size() <= kRowsMax);
  for (size_t i = 0; i < hits.size(); ++i) {
    if (!hits[i]) continue;
    const size_t end = std::min(hits.size(), i + kNear + 1);
    for (size_t k = i < kNear ? 0 : i - kNear; k < end; ++k) show[k] = true;
  }
  return show;
}

Row gap_row(size_t skipped) { return {styled_cell(grouped(static_cast<int64_t>(skipped)) + " more", "gap")}; }

Rows latency_table(const Report& report, const Timeline& timeline) {
  const bool timed = report.digest.timed;
  Rows rows{{"operation", numeral("ok"), numeral("fail"), numeral("info")}};
  if (timed) rows[0].insert(rows[0].end(), {numeral("p50"), numeral("p95"), numeral("p99"), numeral("max")});
  for (size_t i = 0; i < std::min(report.digest.by_f.size(), kKindsMax); ++i) {
    const auto& [f, outcomes] = report.digest.by_f[i];
    Row& row = rows.emplace_back(Row{verbatim(f.text(), 60)});
    for (int64_t n : {outcomes.ok, outcomes.fail, outcomes.info}) row.push_back(numeral(grouped(n)));
    const LatencyDistribution& latency = timeline.by_f[i].second;
    for (Nanos time : {latency.quantile(0.5), latency.quantile(0.95), latency.quantile(0.99), latency.max()})
      if (timed) row.push_back(numeral(latency.count() == 0 ? "" : format_duration(time)));
  }
  return rows;
}

Rows error_table(const Digest& digest) {
  Rows rows{{"error", numeral("operations")}};
  for (size_t i = 0; i < std::min(digest.by_error.size(), kErrorsMax); ++i)
    rows.push_back({verbatim(digest.by_error[i].first.text(), 60), numeral(grouped(digest.by_error[i].second))});
  return rows;
}

Rows fault_table(const Digest& digest) {
  Rows rows{{"fault", numeral("started"), numeral("installed"), numeral("took effect"), numeral("healed")}};
  for (const FaultCount& fault : digest.faults) {
    Row& row = rows.emplace_back(Row{verbatim(fault.kind, 60), numeral(grouped(fault.started))});
    for (int64_t n : {fault.installed, fault.bit, fault.healed})
      row.push_back(numeral(fault.is_observed ? grouped(n) : "not recorded"));
  }
  return rows;
}

Rows spec_rows(const RunInfo& info) {
  Rows rows;
  if (!info.spec.is_object()) return rows;
  for (const auto& [name, value] : info.spec.as_object())
    if (rows.size() < kSettingsMax) rows.push_back({verbatim(name.text(), 80), verbatim(value_text(value, kTextMax))});
  return rows;
}

Rows run_rows(const Report& report) {
  const RunInfo& info = report.info;
  Rows rows;
  const auto put = [&](const std::string& name, const std::string& value) {
    if (rows.size() < kSettingsMax) rows.push_back({verbatim(name, 80), verbatim(value)});
  };
  put("command", info.command);
  put("folder", info.folder);
  put("started", info.started);
  put("environment", info.environment);
  if (info.host.is_object()) put("host", info.host.to_json());
  for (const Binary& binary : info.binaries) put(binary.name, binary.hash);
  for (const auto& [name, time] : info.timings) put(name + " time", format_duration(time));
  if (info.read_time) put("read time", format_duration(*info.read_time));
  if (info.check_time) put("check time", format_duration(*info.check_time));
  for (const std::string& convention : report.evidence.conventions) put("convention", convention);
  for (const std::string& warning : report.history.warnings()) put("warning", warning);
  return rows;
}

Rows operations_table(const Report& report) {
  if (report.witness_operations.empty()) return {};
  const std::vector<size_t> ids = ids_around(report);
  std::vector<bool> hits;
  for (size_t id : ids) {
    hits.push_back(std::any_of(report.witness_operations.begin(), report.witness_operations.end(),
                               [&](const Operation& o) { return o.id() == id; }));
  }
  const std::vector<bool> show = rows_to_show(hits);
  Rows rows{{numeral("index"), numeral("process"), "node", "key", "operation", "outcome", "error"}};
  if (report.digest.timed) rows[0].insert(rows[0].begin() + 1, {numeral("invoked (s)"), numeral("latency")});
  size_t shown = 0;
  size_t skipped = 0;
  for (size_t i = 0; i < ids.size(); ++i) {
    if (!show[i] || shown >= kRowsMax) {
      ++skipped;
      continue;
    }
    if (skipped > 0) rows.push_back(gap_row(std::exchange(skipped, 0)));
    rows.push_back(operation_cells(report, report.history[ids[i]], hits[i]));
    ++shown;
  }
  if (skipped > 0) rows.push_back(gap_row(skipped));
  return rows;
}

}  // namespace

Document run_tables(const Report& report, const Timeline& timeline) {
  Document page, operations, counts, settings;
  operations.table("", operations_table(report), "operations");
  page.group("Operations around the witness", operations);
  if (report.history.size() > 0)
    for (const Rows& rows : {latency_table(report, timeline), error_table(report.digest), fault_table(report.digest)})
      counts.table("", rows);
  page.group("Operations and faults", counts, kSideBySide);
  settings.facts(spec_rows(report.info));
  settings.facts(run_rows(report));
  page.group("Settings", settings, kSideBySide);
  return page;
}

}  // namespace assay::report
