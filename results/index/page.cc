#include "results/index/page.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/time.h"
#include "results/index/trends.h"
#include "results/report/document.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// Browsers take seconds to lay out thousands of rows, so the rest start hidden.
constexpr size_t kRowsPerPage = 100;

constexpr std::string_view kIndexStyle = R"css(
.damaged { --tone: var(--ink); } .unfinished, .control { --tone: var(--faint); }
.failed { --tone: var(--other); }
.status { white-space: nowrap; font-weight: 650; color: var(--bad); } .status.settled { font-weight: 400; color: var(--soft); }
.trends svg { display: block; margin-top: 4px; }
.trends rect { fill: var(--tone, var(--follower)); } .trends line { stroke: var(--ink); }
.latest .word { font-size: 18px; } .listing a, .latest a { white-space: nowrap; } .listing input, .listing select { margin-right: 8px; }
.listing th button { padding: 0; border: 0; background: none; color: inherit; font: inherit; cursor: pointer; }
th[aria-sort=ascending]::after { content: " \2191"; } th[aria-sort=descending]::after { content: " \2193"; }
)css";

std::string text_td(std::string_view text) {
  return fmt::format("<td>{}</td>", report::escape(text));
}

std::string number_td(std::optional<int64_t> number) {
  return number ? fmt::format(R"(<td class="n" data-number="{0}">{0}</td>)", *number) : text_td("");
}

std::string duration_td(const IndexEntry& run, std::optional<int64_t> us) {
  if (!us) return text_td("");
  return fmt::format(R"(<td class="n" data-number="{}">{}{}</td>)", *us,
                     format_duration(microseconds(*us)), run.simulated ? " (sim)" : "");
}

std::string link_td(const IndexEntry& entry) {
  return fmt::format(R"(<td><a href="{}/{}">{}</a></td>)", report::url_path(entry.folder),
                     entry.page,
                     report::escape(entry.started.empty() ? entry.folder : entry.started));
}

std::string verdict_td(const IndexEntry& entry) {
  if (entry.state == EntryState::kValid && entry.has_gaps && !entry.negative_control)
    return R"(<td><span class="word unknown">valid, with gaps</span></td>)";
  const std::string_view state = state_name(entry.state);
  return fmt::format(R"(<td><span class="word {}">{}{}</span></td>)",
                     entry.negative_control ? "control" : state,
                     entry.negative_control ? "control: " : "", state);
}

std::string reason_td(const IndexEntry& entry) {
  return fmt::format(R"(<td class="note">{}{}</td>)",
                     report::escape(report::shortened(entry.reason, 200)),
                     entry.pruned ? " (pruned)" : "");
}

std::string status_html(const IndexEntry& entry, const std::string& fingerprint) {
  const auto found = entry.statuses.find(fingerprint);
  if (found == entry.statuses.end()) return R"(<span class="status">not triaged</span>)";
  return fmt::format(R"(<span class="status{}">{}</span>)",
                     found->second == FailureStatus::kKnown ? " settled" : "",
                     failure_status_name(found->second));
}

std::string fingerprints_td(const IndexEntry& entry, const std::vector<std::string>& names) {
  std::vector<std::string> parts;
  parts.reserve(names.size());
  for (const std::string& name : names)
    parts.push_back(fmt::format("{} {}", report::escape(name), status_html(entry, name)));
  return fmt::format("<td>{}</td>", fmt::join(parts, "<br>"));
}

std::string test_td(const IndexEntry& entry) {
  std::string html = report::escape(entry.test);
  if (!entry.shards.empty())
    html +=
        fmt::format(", merge of {}:", report::counted(std::ssize(entry.shards), "part", "parts"));
  for (const std::string& shard : entry.shards)
    html +=
        fmt::format(R"( <a href="{}/certificate.html" title="{}">{}</a>)", report::url_path(shard),
                    report::escape(shard), &shard - entry.shards.data() + 1);
  return fmt::format("<td>{}</td>", html);
}

std::string identity_tds(const IndexEntry& entry) {
  return link_td(entry) + verdict_td(entry) + text_td(entry.store_label()) +
         text_td(entry.version) + test_td(entry) + number_td(entry.seed);
}

// Shows the rows in reverse, so that the newest comes first.
std::string listing_html(std::string_view title, const std::vector<std::string_view>& columns,
                         const std::vector<std::string>& rows) {
  if (rows.empty()) return "";
  std::string html = fmt::format(R"(<section class="listing" id="{0}" data-page="{1}"><h2>{0}</h2>)"
                                 "<table><thead><tr><th>{2}</th></tr></thead><tbody>",
                                 title, kRowsPerPage, fmt::join(columns, "</th><th>"));
  for (size_t i = 0; i < rows.size(); ++i)
    html += fmt::format("<tr{}>{}</tr>\n", i < kRowsPerPage ? "" : " hidden",
                        rows[rows.size() - 1 - i]);
  return html + "</tbody></table></section>\n";
}

// Whether it tested the run's store to a verdict, and did not find that failure.
bool is_without(const IndexEntry& night, const IndexEntry& run, const std::string& fingerprint) {
  return night.store_label() == run.store_label() && night.state <= EntryState::kBlocked &&
         !night.is_shard && !night.statuses.contains(fingerprint);
}

// The version of the last whole certificate before the failure's first run. A rare failure may have
// been there all the same.
std::string last_good(const ResultIndex& index, const IndexEntry& first, const std::string& name) {
  std::string version;
  for (const IndexEntry& night : index.certificates)
    if (is_without(night, first, name) && night.started <= first.started &&
        night.version != first.version)
      version = night.version;
  return version;
}

std::string failures_listing(const ResultIndex& index) {
  std::map<std::pair<std::string, std::string>, std::vector<const IndexEntry*>> groups;
  for (const IndexEntry& run : index.runs)
    for (const std::string& name : run.fingerprints)
      groups[{run.store_label(), name}].push_back(&run);
  std::vector<std::string> rows;
  for (const IndexEntry& run : index.runs) {
    for (const std::string& name : run.fingerprints) {
      const auto& group = groups[{run.store_label(), name}];
      if (&run != group.back()) continue;
      const IndexEntry &first = *group.front(), *triaged = &run;
      for (const IndexEntry* one : group)
        if (one->statuses.contains(name)) triaged = one;
      const auto witness = run.witnesses.find(name);
      const int64_t nights =
          std::ranges::count_if(index.certificates, [&](const IndexEntry& night) {
            return night.started > run.started && is_without(night, run, name);
          });
      const std::string state =
          nights == 0
              ? fmt::format("<td>{}</td>{}", status_html(*triaged, name), verdict_td(run))
              : fmt::format(
                    R"(<td><span class="status settled">not seen since<br>{}</span><br>in {}</td><td>was {}</td>)",
                    report::escape(run.started.substr(0, run.started.find('T'))),
                    report::counted(nights, "certificate", "certificates"), state_name(run.state));
      rows.push_back(text_td(name) + state + text_td(run.store_label()) +
                     number_td(std::ssize(group)) + link_td(first) +
                     text_td(last_good(index, first, name)) + text_td(first.version) +
                     link_td(run) +
                     reason_td({.reason = witness == run.witnesses.end() ? "" : witness->second}));
    }
  }
  return listing_html("Failures",
                      {"fingerprint", "last status", "verdict", "store", "runs", "first seen",
                       "last good", "first bad", "last seen", "last witness"},
                      rows);
}

std::string failures_td(const IndexEntry& entry) {
  std::vector<std::string> names;
  names.reserve(entry.statuses.size());
  for (const auto& [name, status] : entry.statuses) names.push_back(name);
  return fingerprints_td(entry, names);
}

std::string certificates_listing(const ResultIndex& index) {
  std::vector<std::string> rows;
  rows.reserve(index.certificates.size());
  for (const IndexEntry& entry : index.certificates) {
    rows.push_back(identity_tds(entry) +
                   (entry.apart_from_known && !entry.is_shard
                        ? verdict_td({.state = entry.apart_from_known.value_or(entry.state),
                                      .has_gaps = entry.has_gaps})
                        : text_td("")) +
                   failures_td(entry) + reason_td(entry));
  }
  return listing_html("Certificates",
                      {"started", "verdict", "store", "version", "profile", "seed",
                       "apart from known", "failures", "reason"},
                      rows);
}

// The newest certificate of each store, the newest of all first.
std::string latest_html(const ResultIndex& index) {
  std::set<std::string> stores;
  std::string html;
  for (auto night = index.certificates.rbegin(); night != index.certificates.rend(); ++night) {
    if (night->store.empty() || !stores.insert(night->store_label()).second) continue;
    html += fmt::format("<tr>{}{}{}{}{}{}</tr>\n", verdict_td(*night),
                        text_td(night->store_label()), text_td(night->version), link_td(*night),
                        failures_td(*night), reason_td(*night));
  }
  return html.empty() ? "<h1>Runs</h1>"
                      : R"(<h1>Latest results</h1><table class="latest">)" + html + "</table>";
}

std::string runs_listing(const ResultIndex& index) {
  std::vector<std::string> rows;
  rows.reserve(index.runs.size());
  for (const IndexEntry& run : index.runs)
    rows.push_back(identity_tds(run) + duration_td(run, run.read_us) +
                   duration_td(run, run.write_us) + duration_td(run, run.recovery_us) +
                   fingerprints_td(run, run.fingerprints) + reason_td(run));
  return listing_html("Runs",
                      {"started", "verdict", "store", "version", "workload, faults", "seed", "read",
                       "write", "recovery", "fingerprint", "reason"},
                      rows);
}

}  // namespace

std::string index_summary(const ResultIndex& index) {
  std::map<EntryState, int64_t> states;
  int64_t controls = 0;
  for (const IndexEntry& run : index.runs)
    ++(run.negative_control && run.state != EntryState::kDamaged ? controls : states[run.state]);
  std::vector<std::string> parts;
  parts.reserve(states.size() + 1);
  for (const auto& [state, count] : states)
    parts.push_back(fmt::format("{} {}", report::grouped(count), state_name(state)));
  if (controls > 0)
    parts.push_back(report::counted(controls, "negative control", "negative controls"));
  return fmt::format("{}, {}{}{}",
                     report::counted(std::ssize(index.certificates), "certificate", "certificates"),
                     report::counted(std::ssize(index.runs), "run", "runs"),
                     parts.empty() ? "" : ": ", fmt::join(parts, ", "));
}

std::string index_html(const ResultIndex& index) {
  return fmt::format(
      R"html({}<noscript><style>tr[hidden] {{ display: table-row; }}</style></noscript>
{}<p class="reason">{}</p>
{}{}{}{}<script>{}</script>{})html",
      report::page_start("Assay results", kIndexStyle), latest_html(index), index_summary(index),
      failures_listing(index), certificates_listing(index),
      trends_html(index) + coverage_html(index), runs_listing(index),
      index_scripts().front().second, report::kPageEnd);
}

}  // namespace assay
