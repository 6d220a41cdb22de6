// A finding about a client: its program kept failing requests that a newly started one got served.
#pragma once

#include <string>
#include <vector>

#include "checkers/base/json_fields.h"
#include "checkers/history/history.h"

namespace assay {

inline constexpr std::string_view kStuckClientLine = "stuck-client";

struct StuckClient {
  std::string node, kind;  // of those requests
  std::string error;       // the last
  Nanos span;              // for so long before the line, no new program had failed too
  Nanos time = {};         // of the line
};

inline void fields(JsonFields& f, StuckClient& x) {
  using enum FieldPresence;
  f(kAlways, "node", x.node);
  f(kAlways, "kind", x.kind);
  f(kAlways, "error", x.error);
  f(kAlways, "span", x.span, "in ns", RangeForm{0, INT64_MAX});
}

inline std::vector<StuckClient> stuck_clients(const History& history) {
  std::vector<StuckClient> all;
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == kStuckClientLine)
      all.emplace_back(read_json_as<StuckClient>(line.value)).time = line.time;
  return all;
}

}  // namespace assay
