#include "results/report/crashes.h"

#include <algorithm>
#include <boost/algorithm/string/predicate.hpp>
#include <cctype>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/cluster/node_exits.h"
#include "results/report/html_elements.h"
#include "results/report/markup.h"

namespace assay::report {
namespace {

constexpr size_t kCrashesShown = 3;
constexpr size_t kCrashLogLines = 25;
constexpr size_t kCrashLineMax = 1'000;
constexpr Nanos kLogDelayMax = seconds(1);  // log files are polled, so lines can follow the exit

Nanos log_end_after(const History& history, const NodeExit& exit) {
  Nanos end = exit.time + kLogDelayMax;
  for (const Observation& line : history.observations()) {
    if (line.op.f == f::start && line.op.time > exit.time &&
        line.op.value.text_or("node", "") == exit.node.text()) {
      end = std::min(end, line.op.time);
    }
  }
  return end;
}

// The evidence of a fault on several nodes reads "n1: ...; n2: ...".
std::string fault_on_node(const FaultInterval& fault, const std::string& node) {
  std::string text = fmt::format("{} at {}", fault.kind, format_point(fault.asked));
  const std::string evidence = "; " + fault.evidence;
  if (size_t at = evidence.find("; " + node + ": "); at != std::string::npos) {
    at += node.size() + 2;
    text += evidence.substr(at, evidence.find("; ", at) - at);
  }
  return shortened(text, kCrashLineMax);
}

std::vector<std::string> faults_before(const NodeCrash& crash,
                                       const std::vector<FaultInterval>& faults) {
  const FaultInterval* last = nullptr;
  const FaultInterval* power_loss = nullptr;
  for (const FaultInterval& fault : faults) {
    if (fault.asked > crash.time || std::ranges::count(fault.victims, Symbol(crash.node)) == 0)
      continue;
    last = &fault;
    if (fault.effect == FaultEffect::kPowerLoss) power_loss = &fault;
  }
  std::vector<std::string> lines;
  if (power_loss != nullptr) lines.push_back("after " + fault_on_node(*power_loss, crash.node));
  if (last != power_loss) lines.push_back("after " + fault_on_node(*last, crash.node));
  return lines;
}

std::string log_file_of(const std::string& node) { return fmt::format("nodes/{}/node.log", node); }

std::string log_url(const NodeLog& log, const RunInfo& info) {
  std::string url;
  for (const unsigned char c :
       (std::filesystem::path(info.link_base) / log_file_of(log.node)).string()) {
    const bool safe = std::isalnum(c) || c == '/' || c == '.' || c == '-';
    url += safe ? std::string(1, static_cast<char>(c)) : fmt::format("%{:02X}", c);
  }
  return url;
}

// The last lines, and before them the message that a long stack has pushed out.
Result<NodeLog> read_crash_log(const std::string& path, const NodeCrash& crash) {
  constexpr size_t kStackLinesMax = 20'000;
  auto log = read_node_log(path, crash.node, Nanos{}, crash.log_end, kStackLinesMax, LogPart::kEnd);
  if (!log || log->lines.size() <= kCrashLogLines) return log;
  std::vector<StampedLine>& lines = log->lines;
  const auto tail = lines.end() - kCrashLogLines;
  const auto message = std::find_if(lines.begin(), tail, [&](const StampedLine& line) {
    return line.time >= crash.time - seconds(2) && is_crash_message(line.text);
  });
  const ptrdiff_t before = message - lines.begin();
  if (tail - message > 3) {
    message[2].text = fmt::format("[{} lines left out]", tail - message - 2);
    lines.erase(message + 3, tail);
  }
  lines.erase(lines.begin(), lines.begin() + before);
  return log;
}

// Every line begins with its time, so none can close a Markdown code block.
std::string last_log_lines(const NodeCrash& crash, const RunInfo& info) {
  const auto log = std::ranges::find(info.crash_logs, crash.node, &NodeLog::node);
  if (log == info.crash_logs.end()) return "    (its log is not available)\n";
  if (log->lines.empty()) return "    (it logged nothing)\n";
  std::string out;
  for (const StampedLine& line : log->lines) {
    out += fmt::format("{:10.3f}  {}\n", to_seconds(line.time),
                       printable(shortened(line.text, kCrashLineMax)));
  }
  return out;
}

}  // namespace

std::vector<NodeCrash> find_crashes(const History& history) {
  std::vector<NodeCrash> crashes;
  const auto is_first = [&](Symbol node) {
    return std::ranges::count(crashes, node.text(), &NodeCrash::node) == 0;
  };
  for (const NodeExit& exit : node_exits(history)) {
    if (exit.expected || !is_first(exit.node)) continue;
    const std::string how =
        exit.signal > 0 ? fmt::format("signal {}", exit.signal) : fmt::format("code {}", exit.code);
    crashes.push_back(
        {std::string(exit.node.text()), exit.time, log_end_after(history, exit),
         fmt::format("{} crashed at {} ({})", exit.node.text(), format_point(exit.time), how)});
  }
  const std::vector<FaultInterval> faults = fault_intervals(history);
  for (const LogLine& log : log_lines(history)) {
    if (!is_first(log.node) || !is_fatal_finding(history, faults, log)) continue;
    crashes.push_back({std::string(log.node.text()), log.time, log.time,
                       fmt::format("{} logged an error at {} ({})", log.node.text(),
                                   format_point(log.time), log.finding)});
  }
  std::ranges::sort(crashes, {}, [](const NodeCrash& crash) { return crash.time.count; });
  if (crashes.size() > kCrashesShown) crashes.resize(kCrashesShown);
  for (NodeCrash& crash : crashes) crash.faults = faults_before(crash, faults);
  return crashes;
}

bool is_crash_message(const std::string& line) {
  constexpr const char* kMarks[] = {"assertion",   "assert fail",      "check failed",
                                    "panic: ",     "panicked at",      "\"panic\"",
                                    "fatal error", "terminate called", "Sanitizer: "};
  return std::ranges::any_of(kMarks,
                             [&](const char* mark) { return boost::icontains(line, mark); });
}

void read_crash_logs(const std::string& folder, const History& history, RunInfo& info) {
  const std::vector<NodeCrash> crashes = find_crashes(history);
  if (crashes.empty()) return;
  for (const std::string& node : history.header().nodes) {
    const std::string path = fmt::format("{}/{}", folder, log_file_of(node));
    if (std::error_code ignored; !std::filesystem::exists(path, ignored)) continue;
    const auto crash = std::ranges::find(crashes, node, &NodeCrash::node);
    auto log = crash == crashes.end() ? Result(NodeLog{node}) : read_crash_log(path, *crash);
    if (log) info.crash_logs.push_back(std::move(*log));
  }
}

Document crashes_document(const std::vector<NodeCrash>& crashes, const RunInfo& info) {
  Document all;
  for (const NodeCrash& crash : crashes) {
    all.paragraph(crash.title);
    all.list("", crash.faults);
    if (std::ranges::count(info.crash_logs, crash.node, &NodeLog::node) > 0)
      all.code(fmt::format("last lines in {}/{}:", info.folder, log_file_of(crash.node)),
               last_log_lines(crash, info));
  }
  Line links;
  for (const NodeLog& log : info.crash_logs)
    links += Line(" ") + Span{.text = log.node, .link = log_url(log, info)};
  if (!links.spans.empty()) all.in(kMarkdown).paragraph("Full logs:" + links);
  return all;
}

std::string crashes_html(const std::vector<NodeCrash>& crashes, const RunInfo& info) {
  std::string links;
  for (const NodeLog& log : info.crash_logs)
    links += fmt::format(R"( <a href="{}">{}</a>)", log_url(log, info), text_html(log.node));
  if (!links.empty()) links = element("p", "", "Full logs:" + links);
  std::string out;
  for (const NodeCrash& crash : crashes) {
    std::string content = element("h4", "", text_html(crash.title));
    if (!crash.faults.empty()) content += list_html(crash.faults);
    content += element("div", "tail", element("pre", "mono", escape(last_log_lines(crash, info))));
    out += element("section", "card crash", content + links);
  }
  return out;
}

}  // namespace assay::report
