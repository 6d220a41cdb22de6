// The part of a report that explains crashes: the faults before each, and the node's last log
// lines.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/history.h"
#include "results/files/run_info.h"
#include "results/report/document.h"

namespace assay::report {

struct NodeCrash {
  std::string node;
  Nanos time;
  Nanos log_end;  // later lines of its log say nothing about this crash
  std::string title;
  std::vector<std::string> faults;  // the node's last power loss and last fault before it
};

// Each node's first unexpected exit, or else its first fatal log line. The earliest few, in order.
std::vector<NodeCrash> find_crashes(const History& history);

// Whether a line looks like a failed assertion or a panic, whose text may go on in the next line.
bool is_crash_message(const std::string& line);

// Fills info.crash_logs from the run folder. An unreadable log is left out.
void read_crash_logs(const std::string& folder, const History& history, RunInfo& info);

// Empty without crashes.
Document crashes_document(const std::vector<NodeCrash>& crashes, const RunInfo& info);
std::string crashes_html(const std::vector<NodeCrash>& crashes, const RunInfo& info);

}  // namespace assay::report
