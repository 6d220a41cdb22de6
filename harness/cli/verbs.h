// The verbs of the command line: one file each; cli.cc parses, these act. Each returns an exit
// code.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "harness/exit_code.h"
#include "harness/console.h"
#include "harness/plan/plan.h"
#include "harness/calibrate/calibrate.h"
#include "harness/suite/certify/gate.h"
#include "harness/compare/plan_comparison.h"

namespace assay {

// How to speak to the user.
struct Voice {
  bool json = false;  // one JSON object on standard output, everything else on standard error
  int verbosity = 0;  // -1: -q, 1: -v
  bool color = true;  // only ever on a terminal
};

// The plan with --net loopback, if the default network is impossible here and that one serves the
// spec. Tells the user so.
std::optional<Plan> loopback_fallback(TestSpec spec, Console& console);

// The suite that `given` stands for: "latest" or "DIR/latest" for the newest, or a folder that holds
// only one. Any other path is returned as it is.
Result<std::string> suite_folder_of(const std::string& given);

struct RunArgs {
  std::string known_failures;  // a file; empty: none
  std::string name;            // of the run folder; empty: target, workload and faults
  bool net_chosen = false;  // by a flag or a spec file
  bool plan = false;        // print what would run instead
  TestSpec spec;
  std::optional<std::pair<uint64_t, uint64_t>> seeds;  // A..B, both included
  int jobs = 1;
  std::optional<std::string> stop_on;  // a verdict's word
  std::vector<std::string> forwarded;  // the options as given, for a process per seed
  std::vector<std::string> arguments;  // as they were typed
  Voice voice;
};
int run_verb(RunArgs args);

struct TryArgs {
  TestSpec spec;
  Voice voice;
};
int try_verb(TryArgs args);

// How a history is read.
struct ReadArgs {
  std::string from;                   // a format's name; empty: guessed
  std::string independent;            // yes | no; empty: it shows
  std::string order;                  // lines | time; empty: not chosen
  std::optional<std::string> memory;  // "8G"; none: 80 % of RAM
  std::vector<std::string> renames;   // "OLD=NEW"
  std::vector<std::string> mappings;  // entries, or files of them
};
Result<std::string> mapping_of(const ReadArgs& args);
Result<std::vector<std::pair<std::string, std::string>>> renames_of(const ReadArgs& args);

struct ExperimentArgs {
  std::vector<std::string> names;
  bool all = false;
  bool fail_fast = false;
  std::optional<uint64_t> seed;
  int jobs = 1;
  std::optional<BackendKind> backend;  // unset: the simulator where possible
  std::string out = "results/experiments";
  std::string bin_dir;
  Voice voice;
};
int experiment_verb(const ExperimentArgs& args);

struct CertifyArgs {
  std::string known_failures;  // a file; empty: none
  std::string state, label;
  std::vector<std::string> targets, cases;
  std::vector<std::string> settings;  // "target.option=value"
  std::vector<std::string> requirements;
  std::vector<std::string> allow_untested;  // lists of names
  std::string profile;  // empty: quick, or simulation with --backend sim
  BackendKind backend = BackendKind::kProcess;
  std::string contract = "strong";
  std::string shard;  // "2/4"
  bool slurm = false;
  std::vector<std::string> sbatch_options;
  std::string probe;  // a folder
  std::string time_limit;  // empty: the profile's time budget
  std::string max_time, control_time;
  bool no_trace = false;
  std::map<std::string, std::string> timing;  // option of `run` -> value
  std::optional<int> nodes;
  std::string net, hosts;
  std::optional<uint64_t> seed;
  std::string resume;
  std::string out = "results/certificates";
  std::string bin_dir;
  int jobs = 0;
  bool plan = false;
  bool compress = false;
  std::optional<std::string> keep_valid;  // "2G"
  bool fail_fast = false;
  Voice voice;
};
int certify_verb(const CertifyArgs& args);
int calibrate_verb(const CertifyArgs& args, const CalibrationChoice& choice);

int compare_verb(CompareOptions options, const Voice& voice);

struct MergeArgs {
  std::string known_failures;  // a file; empty: none
  std::string state;
  std::vector<std::string> folders;
  std::string out;
};
int merge_verb(const MergeArgs& args);

struct VerifyArgs {
  std::string path;
  std::vector<std::string> models;  // [WORKLOAD=]FILE
  bool only_genuine = false;        // then the members below do not apply
  ReleaseGate gate;                 // without what the next members hold as text
  CertifyArgs options;
  std::string time_limit;
};
int verify_verb(const VerifyArgs& args);

struct CheckArgs {
  std::vector<std::string> arguments;  // as typed, from "check" on
  std::string path;
  ReadArgs read;
  std::optional<std::string> model;
  std::optional<std::string> initial;     // JSON
  std::optional<std::string> failed_cas;  // observe | ignore
  std::optional<std::string> null_read;   // value | unknown
  std::optional<std::string> key, key_field;
  std::vector<std::string> checkers;
  std::optional<std::string> expect;
  std::vector<std::string> consistency_models;
  std::vector<std::string> anomalies;
  std::optional<int64_t> total_amount;
  bool negative_balances = false;
  std::optional<std::string> budget;
  int jobs = 0;                      // 0: as many as CPUs
  bool html = false;                 // a page, to `out`
  std::optional<std::string> out;    // "-": standard output
  std::optional<std::string> proof;  // where to
  Voice voice;

  // Not of the whole history as it says itself that it is to be judged.
  bool is_partial() const {
    return key || !checkers.empty() || model || initial || failed_cas || null_read ||
           total_amount || negative_balances || !consistency_models.empty() || read.order == "time" ||
           !anomalies.empty() || !read.renames.empty();
  }
};
int check_verb(const CheckArgs& args);

struct ConvertArgs {
  std::string in;
  ReadArgs read;
  std::string out;
  std::string to;  // jsonl | edn; empty: by the end of `out`
};
int convert_verb(const ConvertArgs& args);
// The file that holds the history: PATH itself, or that of a Jepsen run folder. Nothing: PATH may be
// a run folder of our own.
Result<std::optional<std::string>> history_file(const std::string& path);
// An input error where an output would be written over the history, or over another output.
Result<void> no_output_is_input(const std::string& in, const std::vector<std::string>& outs);

struct ReportArgs {
  std::string run;
  std::string form = "html";       // html, junit, markdown, json
  std::optional<std::string> out;  // none: the run folder's own file; "-": standard output
};
int report_verb(const ReportArgs& args);

struct ListArgs {
  std::string what;
  std::string target;  // empty: all
  bool json = false;
  bool markdown = false;
  std::string runs = "results/runs";
};
int list_verb(const ListArgs& args);
int index_verb(const std::string& folder);

int clean_verb(const std::string& hosts);

struct LabArgs {
  std::string what;  // up, down, status
  std::string name = "lab";
  int nodes = 5;
  std::string out;  // of up: the hosts file; empty: standard output
  std::vector<std::string> hidden;
};
int lab_verb(const LabArgs& args);

struct DoctorArgs {
  std::string hosts;  // a file; empty: this machine alone
  std::string bin_dir;
  Voice voice;
};
int doctor_verb(const DoctorArgs& args);

struct ShellArgs {
  std::string run;
  std::string node;
  std::vector<std::string> command;
};
int shell_verb(const ShellArgs& args);

// Of a word, else of an option (what the help says of it, empty where there is none), else of a
// run; without a topic: which there are.
int explain_verb(const std::string& topic, const std::string& as_option);
int schema_verb(const std::string& name);
int version_verb();

// Prints "assay: MESSAGE" on standard error and gives the error's exit code.
int fail(const Error& error);

}  // namespace assay
