// A finding about a client: its program kept failing requests that a newly started one got served.
#pragma once

#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

inline constexpr std::string_view kStuckClientLine = "stuck-client";

struct StuckClient {
  std::string node, kind;  // of those requests
  std::string error;       // the last
  Nanos span;              // for so long before the line, no new program had failed too
  Nanos time = {};         // of the line

  Value to_value() const {
    return Value::object({{Symbol("node"), node},
                          {Symbol("kind"), kind},
                          {Symbol("error"), error},
                          {Symbol("span"), span.count}});
  }
};

inline std::vector<StuckClient> stuck_clients(const History& history) {
  std::vector<StuckClient> all;
  for (const auto& [line, position] : history.observations())
    if (line.f.text() == kStuckClientLine)
      all.push_back({std::string(line.value.text_or("node", "")),
                     std::string(line.value.text_or("kind", "")),
                     std::string(line.value.text_or("error", "")),
                     Nanos{std::max<int64_t>(0, line.value.int_or("span", 0))}, line.time});
  return all;
}

}  // namespace assay
