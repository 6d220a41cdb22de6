#include "checkers/history/vocabulary.h"

#include <algorithm>
#include <cctype>

#include "checkers/base/symbols_in.h"
#include "checkers/history/unfinished.h"

namespace assay {
namespace {

Symbol node_of(const Observation& observation) {
  const Value& node = observation.op.value["node"];
  return node.is_null() ? observation.op.node : symbol_in(node);
}

template <typename Fn>
void each(const History& history, Symbol f, const Fn& fn) {
  for (const Observation& observation : history.observations()) {
    if (observation.op.f == f) fn(observation);
  }
}

}  // namespace

std::optional<StatusSample> status_sample(const Observation& observation) {
  if (observation.op.f != f::status) return std::nullopt;
  const Value& value = observation.op.value;
  StatusSample sample;
  sample.node = node_of(observation);
  sample.role = value.text_or("role", "");
  sample.term = value.int_or("term", -1);
  sample.leader = symbol_in(value["leader"]);
  sample.commit = value.int_or("commit", -1);
  sample.applied = value.int_or("applied", -1);
  sample.chain = symbol_in(value["chain"]);
  sample.at = value.int_or("at", -1);
  sample.voters = symbols_in(value["voters"]);
  sample.time = observation.op.time;
  return sample;
}

std::vector<StatusSample> status_samples(const History& history) {
  std::vector<StatusSample> samples;
  for (const Observation& observation : history.observations()) {
    if (auto sample = status_sample(observation)) samples.push_back(*sample);
  }
  return samples;
}

std::vector<ChainLine> chain_lines(const History& history) {
  std::vector<ChainLine> lines;
  each(history, f::chain, [&](const Observation& observation) {
    const Value& value = observation.op.value;
    ChainLine line{.node = node_of(observation), .from = value.int_or("from", 0)};
    line.time = observation.op.time;
    if (value["hashes"].is_array()) {
      for (const Value& hash : value["hashes"].as_array()) line.hashes.push_back(symbol_in(hash));
    }
    lines.push_back(std::move(line));
  });
  return lines;
}

std::vector<NodeExit> node_exits(const History& history) {
  std::vector<NodeExit> exits;
  each(history, f::exit, [&](const Observation& observation) {
    const Value& value = observation.op.value;
    exits.push_back({.node = node_of(observation),
                     .code = value.int_or("code", -1),
                     .signal = value.int_or("signal", 0),
                     .expected = value.bool_or("expected", false),
                     .time = observation.op.time,
                     .planned = value.bool_or("planned", false)});
  });
  return exits;
}

std::vector<LogLine> log_lines(const History& history) {
  std::vector<LogLine> lines;
  each(history, f::log, [&](const Observation& observation) {
    const Value& value = observation.op.value;
    lines.push_back({.node = node_of(observation),
                     .line = value.text_or("line", ""),
                     .finding = value.text_or("finding", ""),
                     .time = observation.op.time});
  });
  return lines;
}

std::vector<PhaseChange> phase_changes(const History& history) {
  std::vector<PhaseChange> changes;
  each(history, f::phase, [&](const Observation& observation) {
    changes.push_back({observation.op.value.text_or("phase", ""), observation.op.time});
  });
  return changes;
}

std::string ended_early(const History& history) {
  if (const Value& why = history.header().raw[kUnfinished]; why.is_string()) return std::string(why.as_text());
  bool has_phases = false;
  std::optional<std::string> why;
  each(history, f::phase, [&](const Observation& observation) {
    has_phases = true;
    if (observation.op.value.text_or("phase", "") == "end")
      why = observation.op.value.text_or("why", "");
  });
  // A run tells how long its load was to be; other histories have no phases.
  if (!has_phases && timing_of(history.header()).load == Nanos{}) return "";
  return why ? *why : "the history has no end marker; Assay may have been killed";
}

bool failed_fast(const History& history) {
  bool proven = false;
  each(history, f::proof, [&](const Observation&) { proven = true; });
  return proven;
}

Timing timing_of(const HistoryHeader& header) {
  const Value& timing = header.raw["timing"];
  const auto time = [&](std::string_view name) { return Nanos{timing.int_or(name, 0)}; };
  return {.election_timeout_min = time("election_timeout_min"),
          .op_timeout = time("op_timeout"),
          .lead_in = time("lead_in"),
          .load = time("load"),
          .recovery = time("recovery")};
}

int64_t threshold_of(const HistoryHeader& header, std::string_view name, int64_t fallback) {
  return header.raw["thresholds"].int_or(name, fallback);
}

bool is_own_fault(const HistoryHeader& header, std::string_view kind) {
  const Value& own = header.raw["own_faults"];
  if (!own.is_array()) return false;
  const auto& kinds = own.as_array();
  return std::find(kinds.begin(), kinds.end(), Value(kind)) != kinds.end();
}

std::string_view phase_of(const Operation& operation) {
  constexpr std::string_view kFinal = "final";
  const std::string_view phase = operation.invoke_extra().text_or("phase", "");
  // Users write this one themselves, and overlooking it would skip the check of the final state.
  const bool is_final = std::ranges::equal(phase.substr(phase.starts_with(':') ? 1 : 0), kFinal, {},
                                           [](unsigned char c) { return std::tolower(c); });
  return is_final ? kFinal : phase;
}

std::vector<HostStall> host_stalls(const History& history, Nanos longer_than) {
  std::vector<HostStall> stalls;
  each(history, f::host, [&](const Observation& observation) {
    const Nanos stall{observation.op.value.int_or("stall", 0)};
    if (stall > longer_than) {
      stalls.push_back({observation.op.time - stall, observation.op.time});
    }
  });
  std::stable_sort(stalls.begin(), stalls.end(), [](const HostStall& a, const HostStall& b) {
    return a.end - a.begin > b.end - b.begin;
  });
  return stalls;
}

}  // namespace assay
