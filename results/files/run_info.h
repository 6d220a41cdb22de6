// RunInfo: what a report says about a run beside its history and its verdict: where it ran, by
// which command, how to run it again, how long things took. Plain data, filled by the pipeline;
// most of it is kept in spec.json, member "run", and so comes back when a report is made again.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/checker.h"
#include "checkers/history/history.h"
#include "checkers/base/time.h"
#include "checkers/base/value.h"
#include "results/files/known_failures.h"
#include "results/files/node_log.h"

namespace assay {

struct Binary {
  std::string name;  // "assay-raft"
  std::string hash;  // "sha256:…"; shown shortened
};

// In the folder of a failed run: the store's version, and the command line of each node.
inline constexpr const char* kSetUpFile = "set-up.txt";

struct RunInfo {
  Value spec;           // the spec as used, without "run"; null for a foreign history
  std::string command;  // as typed
  std::string test_case;  // of a suite, with the number of a later attempt
  std::string assay_version;
  std::string started;                   // "2026-01-02T15:04:05Z"; empty: not known
  std::vector<Binary> binaries;          // under test
  std::string faults;                    // "partition+pause+kill"; "none"
  std::string environment;               // "private network, Linux 6.1, 2 cores"
  Value host;                            // name, kernel, cores, …: an object or null
  std::vector<std::string> not_claimed;  // by the target; sentences, from the plan
  std::vector<std::string> not_tested;   // the same
  // The settings that differ from their default -> that default, or "" if it is not known.
  std::optional<std::map<std::string, std::string>> replaced_defaults;
  std::optional<uint64_t> seed;
  std::string folder;  // of the run; empty: a history without one
  std::string rerun;   // "assay rerun results/runs/…": printed as it is

  std::optional<Nanos> read_time;  // of the history
  std::optional<Nanos> check_time;
  std::optional<Nanos> decide_time;  // the part of check_time that found the model's verdict
  std::vector<std::pair<std::string, Nanos>> timings;  // further steps, in order: "start", "load"

  std::string set_up;               // the text of kSetUpFile
  std::vector<std::string> kept_copies;  // of the data after a disk fault, relative to the folder
  std::vector<NodeLog> crash_logs;  // after a crash: one per log file, with lines if its node crashed
  std::string link_base;            // the run folder as links name it; empty: the report lies in it
  std::vector<NodeLog> logs;  // around the witness (node_log.h: logs_around)
  std::vector<std::pair<std::string, std::string>> log_rows;  // see read_witness_log()

  std::string expected;  // of --expect: "invalid"; empty: none was given
  bool as_expected = true;
  KnownFailures known_failures;
  std::string failure;       // why the harness gave up (255); empty: it did not
  std::string lost_host;     // the node whose connection caused that, if any
  bool interrupted = false;  // by a signal (130)
};

// The member "run" of spec.json (schema "spec").
Value run_member(const RunInfo& info);
// Takes spec.json as read from a run folder into what it says: spec, the run member, seed.
void take_spec(const Value& spec_json, RunInfo& info);

// Of a stored verdict: why the harness failed, or nothing. No checker has a part in such a verdict.
std::string stored_failure(const Verdict& run);

}  // namespace assay
