#include "results/report/bug_report.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/power_losses.h"
#include "checkers/witness/episode_context.h"
#include "results/measure/anomaly_time.h"
#include "results/report/failure_story.h"
#include "results/report/markup.h"
#include "results/report/words.h"

namespace assay::report {
namespace bug_parts {
namespace {

constexpr size_t kLinesMax = 20, kLogLinesMax = 6, kLineMax = 400;

std::vector<std::string> last_of(std::vector<std::string> lines) {
  if (lines.size() <= kLinesMax) return lines;
  const size_t earlier = lines.size() - kLinesMax + 1;
  lines.erase(lines.begin() + 1, lines.end() - (kLinesMax - 1));
  lines.front() = fmt::format("{} earlier ones", earlier);
  return lines;
}

std::vector<std::string> steps_before(const Report& report, Nanos end) {
  std::vector<std::string> steps;
  for (const FaultInterval& fault : report.digest.intervals) {
    if (!fault.installed || fault.asked > end) continue;
    std::string step = fmt::format("{}: {}", point_text(fault.asked, 3),
                                   fault_clause(report.history.header(), fault));
    if (fault.end <= end) step += ", until " + point_text(fault.end, 3);
    if (!fault.of_links() && !fault.evidence.empty()) step += fmt::format(" ({})", fault.evidence);
    steps.push_back(shortened(step, kLineMax));
  }
  return last_of(std::move(steps));
}

// Of the others, only the changes that may have taken effect.
std::vector<std::string> operations_on(const Report& report, Symbol key, Nanos end) {
  std::vector<std::string> lines;
  for (size_t id = 0; id < report.history.size(); ++id) {
    const Operation op = report.history[id];
    if (op.invoke_time() > end) break;
    if (std::ranges::count(report.witness_operations, id, &Operation::id) > 0 ||
        (op.key() == key && op.f() != f::read && op.type() != OpType::kFail))
      lines.push_back(point_text(op.invoke_time(), 3) + ": " + operation_row(report, op, 60));
  }
  return last_of(std::move(lines));
}

std::string log_before(const NodeLog& log, Nanos end) {
  const auto last = std::ranges::upper_bound(log.lines, end, {}, &StampedLine::time);
  std::string text;
  for (auto line = last - std::min<ptrdiff_t>(last - log.lines.begin(), kLogLinesMax); line != last;
       ++line)
    text += fmt::format("{:10.3f}  {}\n", to_seconds(line->time),
                        printable(shortened(line->text, kLineMax)));
  return text;
}

// A maintainer's first doubt is whether a real disk can do what the simulated one did.
std::vector<std::string> disk_notes(const Report& report, Nanos end) {
  std::vector<std::string> notes;
  const PowerLosses losses = power_losses(report.history);
  if (losses.first_modelled <= end)
    notes.emplace_back(
        losses.first_posix_only <= end
            ? "Power losses were simulated. POSIX allows what they undid, but ext4 and XFS keep "
              "changes of names in order."
            : "Power losses were simulated, and took only unsynced changes, as ext4 and XFS can. "
              "Zeros in place of an append need ext4.");
  if (!report.info.kept_copies.empty())
    notes.push_back(fmt::format(
        "To repeat a node's start, copy its folder, replace its data with what its last disk fault "
        "left ({}; empty if all was lost), and run its command there. Adapt the absolute paths "
        "in commands and configuration. If the node needs its peers, start them too, on the same "
        "addresses.",
        fmt::join(report.info.kept_copies, ", ")));
  return notes;
}

}  // namespace
}  // namespace bug_parts

Document bug_report(const Report& report) {
  const Verdict& worst = *report.verdict.worst();
  const Nanos end = worst.word() == Word::kBlocked && !worst.anomalies.empty()
                        ? worst.anomalies.front().end
                        : anomaly_time(report.history, report.verdict);
  Document page;
  page.in(kMarkdown).code("how the nodes were started; their files are in nodes/",
                          report.info.set_up);
  page.list("the faults until then", bug_parts::steps_before(report, end));
  page.list("about the disk", bug_parts::disk_notes(report, end));
  if (!report.witness_operations.empty() && !worst.anomalies.empty() &&
      worst.anomalies.front().keys.size() == 1)
    page.list("the changes of that key, with the witness",
              bug_parts::operations_on(report, Symbol(worst.anomalies.front().keys.front()), end));
  // A crash shows its own lines.
  if (report.crashes.empty())
    for (const NodeLog& log : report.info.logs)
      page.code(fmt::format("what {} logged last", log.node), bug_parts::log_before(log, end));
  return page;
}

}  // namespace assay::report
