// Performance: what one history says about speed, outages and cost. See docs/compare.md.
// Plain data. What a history does not record is empty, never zero.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/cluster/latency.h"
#include "checkers/history/vocabulary.h"

namespace assay {

// Keys of the write probes (harness/run/write_probes.h).
inline constexpr std::string_view kProbeKeyPrefix = "probe-";
inline bool is_probe(const Operation& op) { return op.key().text().starts_with(kProbeKeyPrefix); }

// An observer line: the warm-up is over.
inline constexpr std::string_view kWarmLine = "warm";

// A fault that was meant for the leader hit a random node.
inline bool missed_its_leader(const FaultInterval& fault) {
  return fault.shape == "leader" && fault.evidence.starts_with("no leader was known");
}

// The requests of one part of a run.
struct RequestStats {
  LatencyDistribution latency;  // answered or indeterminate; a fast refusal is not a fast answer
  int64_t answered = 0;         // ok, or a failed comparison
  int64_t errors = 0;           // refused, timed out or indeterminate
  int64_t redirected = 0;       // refused because another node leads; not among the errors

  void merge(const RequestStats& other);
};

enum class ValueBound { kExact, kAtLeast, kAtMost };

struct Measurement {
  double value = 0;
  ValueBound bound = ValueBound::kExact;
};

// The longest time during one fault in which the healthy majority acknowledged no write.
struct WriteGap {
  std::string fault;
  bool hit_leader = false;
  // At least: it lasted until the heal. At most: without probes, it may include a client timeout.
  Measurement seconds;
};

// Averages over the load, in CPU cores.
struct CpuLoad {
  double driver = 0;
  double client_programs = 0;
  double servers = 0;
  int64_t shared_cores = 0;  // of the driver's machine if the servers run there too, else 0
  double others = 0;         // the rest of what kept that machine busy
};

struct Performance {
  Nanos begin, end;        // of the load, without its warm-up
  bool saturated = false;  // no fixed rate, so latency counts from the invocation
  RequestStats healthy;    // before the first fault
  Nanos healthy_time;
  RequestStats under_faults;
  std::map<std::string, RequestStats> by_fault;
  std::vector<WriteGap> write_gaps;
  std::optional<Measurement> lost_writes;
  std::optional<Nanos> staleness;       // the largest
  std::optional<double> cpu_per_op;     // seconds on all servers per answered operation
  std::optional<int64_t> memory_bytes;  // the peak resident size of any node
  std::optional<int64_t> growing_resources;
  std::optional<CpuLoad> cpu;

  std::vector<FaultInterval> faults;
  Nanos timeline_step;
  std::vector<double> timeline;  // answers per second, from `begin` on

  int64_t rate = 0;            // that was asked for
  RequestStats reads, writes;  // the parts of `healthy`
  // In seconds, from each start: until the node answered a client, and had what its peers had then.
  std::vector<Measurement> restarts, catch_ups;
  std::optional<int64_t> disk_bytes;  // the most on any node, before the load
  int64_t filled_keys = 0;
};

Performance measure_performance(const History& history);
// "730/s of the requested 10,000/s" if the healthy cluster got much less than --rate; else empty.
std::string missed_rate(const History& history);

}  // namespace assay
