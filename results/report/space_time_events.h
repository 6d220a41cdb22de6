// Chooses the events of a traced simulation that explain its first anomaly.
#pragma once

#include <string>
#include <vector>

#include "results/report/report.h"

namespace assay::report {

enum class TraceKind : uint8_t { kMessage, kRole, kCrash, kFault, kOperation, kViolation };

struct TraceEvent {
  TraceKind kind = TraceKind::kMessage;
  Nanos time;     // of a message: when it arrived or was lost
  int node = -1;  // index in the header; of a message: the receiver; -1: none
  std::string text;
  // Of a role change:
  std::string role;
  int64_t term = 0;
  // Of a message:
  std::string type;
  int sender = -1;
  Nanos sent;
  bool delivered = false;
  bool disturbed = false;  // by a fault; also of a crash
};

struct Trace {
  std::vector<TraceEvent> before;  // each node's last role change or crash before `events`
  std::vector<TraceEvent> events;  // in order, up to the anomaly
  size_t messages = 0;             // in their time span, drawn or not
};

// Empty unless the run was simulated with sim.trace.
Trace select_trace(const Report& report);

}  // namespace assay::report
