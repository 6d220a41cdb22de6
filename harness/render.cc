#include "harness/render.h"

#include <unistd.h>

#include "results/files/files.h"
#include "results/report/html.h"
#include "results/report/witness_context.h"
#include "targets/agent/disk/kept_copy.h"

namespace assay {

static constexpr size_t kLogLinesPerNode = 40;

const std::vector<Form>& all_forms() {
  static const std::vector<Form> forms = {
      {"html", "report.html", html_report},
      {"junit", "junit.xml", junit_report},
      {"markdown", "summary.md", markdown_report},
  };
  return forms;
}

void collect_logs(const RunFolder& folder, const History& history, const Verdict& verdict,
                  RunInfo& info) {
  if (const auto text = read_file(folder.file(kSetUpFile))) info.set_up = *text;
  report::read_crash_logs(folder.path(), history, info);
  report::read_witness_log(folder.path(), history, verdict, info);
  const auto [from, to] = report::log_window(history, verdict);
  for (const std::string& node : history.header().nodes) {
    if (const std::string copy = "nodes/" + node + "/" + agent::kKeptCopyFolder; access(folder.file(copy).c_str(), F_OK) == 0)
      info.kept_copies.push_back(copy);
    auto log = read_node_log(folder.node_log_path(node), node, from, to, kLogLinesPerNode);
    if (log && !log->lines.empty()) info.logs.push_back(std::move(*log));
  }
}

}  // namespace assay
