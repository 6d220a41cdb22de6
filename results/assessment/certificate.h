// Certificate: the runs of a suite and their assessment (results/assessment/assess.h). Plain data, its
// file form (certificate.json, format "assay-certificate", version 1), and its pages.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/cluster/extent.h"
#include "checkers/base/error.h"
#include "checkers/history/rules.h"
#include "checkers/base/value.h"
#include "results/assessment/assess.h"
#include "results/files/code_coverage.h"
#include "results/report/failure_story.h"
#include "results/measure/requirement.h"

namespace assay {

// Enumerated spaces, such as partitions: name -> item -> times covered; 0 if it is only known.
using CoveredSpaces = std::map<std::string, std::map<std::string, int64_t>>;

// One run of the suite.
struct CertificateCell {
  std::string id;
  std::string key;     // hash of the target's programs, settings, Assay's version and the spec
  std::string target;  // of a canary another one than the certificate's
  std::string workload;
  std::string faults;
  uint64_t seed = 0;
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  std::string token_kind;                // where the target has several; empty: it has one
  std::string reason;
  std::string witness;
  std::string run_folder;    // relative to the certificate's folder
  std::string history_hash;  // sha256 of history.jsonl
  std::string rerun;         // the command
  int64_t ok = 0, fail = 0, info = 0;
  RunEvidence evidence;            // its members up to `purpose`; see full_evidence()
  std::map<Guarantee, RunStatus> clauses;   // those that this run says something about
  std::map<std::string, int64_t> coverage;  // situation -> times reached
  CoveredSpaces spaces;
  ClusterExtent extent;
  std::vector<std::string> growth;          // resources of nodes that kept growing; no verdict
  std::vector<std::string> programs;        // that its nodes ran, each as its name and hash
  int64_t nodes = 0;                        // 0: not recorded
  int64_t elapsed_ms = 0;                   // from the start of the suite to the end of this run
  int64_t took_ms = 0, cpu_ms = 0;          // of its processes
  bool rechecked = false;                   // with a larger budget
  std::vector<CertificateCell> earlier_attempts;  // of the same test case, oldest first
  RequirementResults requirements;
  std::map<PlantedKind, bool> planted = {};  // in copies of its history: whether each was detected
  std::string lost_host;                     // as in RunInfo

  Status status() const { return evidence.outcome(); }
  RunEvidence full_evidence() const;
  std::vector<const CertificateCell*> attempts() const;  // the earlier ones, then this one
  std::vector<RunEvidence> evidence_of_attempts() const;  // likewise; only the last can count
};

// Sums the coverage of all attempts against the target.
std::map<std::string, int64_t> total_coverage(const std::vector<CertificateCell>& cells);
CoveredSpaces total_spaces(const std::vector<CertificateCell>& cells);

// A test case of the profile, as the suite planned it.
struct PlannedCase {
  std::string id, target;
  std::optional<Guarantee> control_for;
  bool beyond_claims = false;
  std::map<std::string, std::string> settings;  // its values of the certificate's settings
  std::vector<std::string> members;             // of a pack, which only earlier releases had
  bool required = false;
};

// Why a suite ended before its profile did, in rising order of severity. The profile's own target
// time and time budget are no such cause.
enum class StopCause { kNone, kMaxTime, kFailFast, kSignal, kFullDisk, kLostHost, kNoStart };

struct SuiteStop {
  StopCause cause = StopCause::kNone;
  Nanos after;    // including the sessions that the suite resumed
  Nanos planned;  // the profile's time; zero if it has none
};

struct CertificateBudget {
  Nanos time;                         // zero: the suite had none
  std::vector<std::string> left_out;  // planned test cases that no guarantee needed
  Nanos needed;                       // if the time ended before the other test cases; else zero
  std::optional<SuiteStop> stop = {};  // earlier releases did not store it
};

// Of one space, over the nights that share a state file. Never evidence.
struct NightlyCoverage {
  int64_t covered = 0;
  std::vector<std::string> first_covered;  // by this night
};

struct Certificate {
  int64_t rules = kRules;  // by which it was judged
  std::string target;
  std::map<std::string, std::string> settings;
  std::string profile;   // quick, release, nightly, or the name of a file
  std::string contract;  // strong, weak
  bool simulated = false;
  std::string assay_version;
  std::string started;
  std::string host;
  std::vector<std::pair<std::string, std::string>> binaries;  // name, hash
  std::string store_version;                            // empty: unknown
  std::map<std::string, std::string> default_settings;  // of the options that are not in `settings`
  uint64_t seed = 0;
  std::string shard;  // "2/4"; empty: the whole
  Inventory inventory;  // as planned; the assessment has it with the runs' statuses
  std::map<Guarantee, Status> expected;  // of a design whose verdicts are known beforehand
  Obligations obligations;
  UntestableFaults untestable;
  std::vector<CertificateCell> cells;
  std::optional<std::vector<PlannedCase>> planned;  // earlier releases did not store them
  CertificateBudget budget;
  RequirementResults requirements;  // the worst of all runs
  Assessment assessment;            // only `actual` is read back from the file
  std::string label = {};           // of the build
  std::map<std::string, NightlyCoverage> nights = {};  // by space; not read back
  FunctionCounts code_coverage = {};                   // not read back
  std::vector<std::string> unmatched_names = {};       // likewise
  std::vector<report::FailureStory> stories;      // of the first new failures; likewise

  bool is_older() const { return rules < kRules; }
  Status verdict() const { return assessment.actual.verdict; }
};

// Fills in `assessment` from the obligations, the cells and the requirements.
void assess_certificate(Certificate& certificate, const KnownFailures& known);

// "stopped by a signal after 6 s of 10 min"; empty without a cause.
std::string stop_text(const SuiteStop& stop);
// Those that did not fit into the time, with the members of a pack in its place.
std::vector<std::string> cases_left_out(const Certificate& certificate);
std::pair<size_t, size_t> cases_run_and_planned(const Certificate& certificate);
// "2 of 37 test cases ran"; empty if all planned ones did.
std::string share_that_ran(const Certificate& certificate);

// What no run of the suite did, although the guarantee's definition covers it.
std::vector<std::string> limits_of(const Certificate& certificate, Guarantee guarantee);
// Of the runs that reached a verdict, without negative controls and control runs.
struct RunCounts {
  int64_t runs = 0, invalid = 0, operations = 0;
};
RunCounts count_runs(const Certificate& certificate);

struct SearchCounts {
  Nanos checklist_time;  // from the suite's start to the end of the checklist; zero if it has none
  int64_t written = 0, drawn = 0;
  int64_t dropped = 0;  // those of them without a verdict
};
SearchCounts count_search(const Certificate& certificate);
// From the suite's start to the end of the first run that showed it.
Nanos first_seen(const Certificate& certificate, const Failure& failure);

// The stored run that a user should look at first; nullptr if there is none.
const CertificateCell* first_problem(const Certificate& certificate);

Value certificate_to_value(const Certificate& certificate);
Value cell_to_value(const CertificateCell& cell);
CertificateCell cell_from_value(const Value& value);
// `name` stands for the file in the error.
Result<Certificate> certificate_from_value(const Value& value, const std::string& name);

std::string certificate_html(const Certificate& certificate);
std::string certificate_junit(const Certificate& certificate);
std::string certificate_markdown(const Certificate& certificate);
// For a terminal: one screen, or all details.
std::string certificate_summary(const Certificate& certificate, const TextOptions& options);
std::string certificate_text(const Certificate& certificate, const TextOptions& options);

}  // namespace assay
