// TestSpec: what the user asks for, before anything is looked up or decided. Plain data; its file
// form is spec.json (keys are the long option names with `_`).
//
// A flag overrides the spec file, the spec file overrides the default.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/error.h"
#include "checkers/history/time.h"
#include "checkers/history/value.h"

namespace assay {

enum class OptionRole : uint8_t;  // checkers/history/option_role.h

struct FaultSpec {
  std::string kind;                 // "kill"
  std::vector<std::string> shapes;  // "leader"; empty: all of the kind
};

// Where the nodes of this machine are: in a network of the run's own, each with its address; on
// 127.0.0.1; there too, with a proxy of ours on each link.
enum class NetMode { kPrivate, kHost, kLoopback };

const char* name_of(NetMode net);

// What runs the nodes: real processes, or the simulator.
enum class BackendKind : uint8_t { kProcess, kSim };

const char* name_of(BackendKind backend);
Result<BackendKind> parse_backend(const std::string& text);

inline constexpr Nanos kOvertimeMax = seconds(86'400);

struct TestSpec {
  std::string target = "raft";
  std::string workload;  // empty: the only one of the target, or register
  // Unset: partition, pause and kill, of these what the target's powers allow.
  std::optional<std::vector<FaultSpec>> nemesis;
  std::optional<int> nodes;  // unset: as many as the target runs on already, else 5
  Nanos time_limit = seconds(30);
  int64_t rate = 1000;                 // operations/s over all workers; 0: as fast as answers come
  int64_t idle_rate = 0;               // of a paced run, while nothing changes; 0: the same
  std::optional<int> concurrency;      // workers
  int concurrency_per_node = 0;        // of "--concurrency 4n"
  int64_t keys = 0;                    // 0: unlimited
  std::optional<int64_t> ops_per_key;  // exactly; unset: drawn
  std::optional<Nanos> nemesis_interval;
  std::optional<Nanos> fault_duration;
  Nanos op_timeout = seconds(1);
  std::optional<Nanos> recovery_time;  // replaces the target's claim
  std::optional<uint64_t> seed;  // unset: drawn, and printed first
  std::string out = "results/runs";
  Nanos deadline = seconds(600);
  std::map<std::string, std::string> set;     // "target.option" -> value
  std::map<std::string, std::string> expect;  // verdict path ("" the run) -> word
  std::map<std::string, int64_t> thresholds;  // K17's counters
  BackendKind backend = BackendKind::kProcess;
  NetMode net = NetMode::kPrivate;
  std::string hosts;  // the file of the machines to run on; empty: this one
  std::optional<int> base_port;  // the first port: two per node with --net host, two with --hosts
  bool leave_running = false;
  bool keep_data = false;
  bool compress = false;  // the history, once it is complete
  bool weak_contract = false;  // asked for: convergence, and reads that never go back
  bool swarm = false;      // the seed draws the faults and the store's settings (swarm.h)
  bool stress = false;     // the seed picks store settings that force rare paths (swarm.h)
  bool code_coverage = false;
  bool vary_values = false;  // values from empty to the target's limit, verified on read
  int64_t value_bytes = 0;   // every value is padded to about this size; 0: none is
  std::vector<OptionRole> roles;  // the target maps them to its options (roles.h)
  bool all_partitions = false;    // the load lasts until the deck of partitions has been dealt
  // Fault sequences by name (nemesis/schedule/sequences.h). Unset: all that the faults allow.
  std::optional<std::vector<std::string>> sequences;
  // What episodes are generated from: "all", kinds of fault, and pairs such as "migrate+kill".
  std::vector<std::string> episodes;
  int min_faults = 0;  // the load outlasts time_limit until so many faults or sequences have run
  int max_faults = 0;  // of a paced run, counted like min_faults; 0: unlimited
  std::vector<std::string> covered;  // as in NemesisOptions
  std::optional<Nanos> overtime;  // the most by which min_faults and all_partitions extend the load
  bool fail_fast = false;  // the load ends at the first anomaly that is proven
  bool measure = false;    // set the run up for measurements (measuring.h)
  std::vector<std::string> require;  // "p99<50ms" (results/requirement.h)
  std::string bin_dir;  // empty: beside the binary
  Value script;         // steps of the workload `script`, or episodes under any other
};

// One option's value in its spelling on the command line, put into the spec: the only parser of
// option values, shared by flags and spec files. The name is the long one, without dashes.
Result<void> set_option(TestSpec& spec, const std::string& name, const std::string& value);
bool is_option(const std::string& name);
std::vector<std::string> option_names();

// Reads a spec file over what is in `spec`. Errors carry file:line:column.
Result<void> read_spec(const std::string& path, TestSpec& spec);
Result<void> parse_spec(const std::string& text, const std::string& name, TestSpec& spec);

// The file form, but for format and version; read_spec of it gives the same spec. Without
// leave_running: that was a wish for one session.
Value spec_to_value(const TestSpec& spec);

}  // namespace assay
