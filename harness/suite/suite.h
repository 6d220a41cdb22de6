// The suite of a certificate: which runs a profile is made of.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/rules.h"
#include "harness/suite/executing/attempt.h"
#include "harness/suite/planning/profile.h"
#include "results/assessment/assess.h"

namespace assay {

struct CertifyRequest {
  std::string target;
  std::map<std::string, std::string> settings;  // "target.option" -> value, of --set
  Profile profile;
  std::string contract = "strong";
  std::optional<int> nodes;
  BackendKind backend = BackendKind::kProcess;
  std::string net;    // as --net has it; empty: the default
  std::string hosts;  // the file of the machines to run on; empty: this one
  uint64_t seed = 0;
  int shard = 1, shards = 1;  // this one of so many
  std::string bin_dir;
  Nanos time_limit;  // the time budget in force, if the profile has one
  std::map<std::string, std::string> timing;  // option of `run` -> value, over the profile's
  std::map<std::string, std::string> unavailable_faults;  // nemesis -> why the machines lack it
  std::vector<std::string> requirements;                  // of --require
  std::set<std::string> allow_untested;                   // of --allow-untested
  std::string label;               // of the build, such as its commit
  std::vector<std::string> cases;  // of --case; empty: the whole profile
  int64_t rules = kRules;          // under older ones, only the name of the profile is read
  bool no_trace = false;  // of --no-trace
  bool no_pack = false;   // of --no-pack
  std::set<std::string> unpacked = {};  // the test cases to which known failures are limited
};

// Where there is no time for all.
enum class CasePriority : uint8_t {
  kRequired,  // by the profile, or generated for something that the store declares
  kByValue,   // see priorities.h
  kLast,      // by the profile, or as a regression case of another store
};

struct SuiteCell {
  TestCase cell;
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  std::string token_kind;  // of a target that has several; with each other one it is played as well
  std::string name;        // of the profile's case; the same in every round
  RunPurpose purpose;
  // Of a test case beyond the target's claims: the settings without those that go beyond them.
  std::map<std::string, std::string> claimed_settings;
  Nanos duration;      // expected
  ItemSet items = {};  // that it is meant to test
  std::set<std::string> variations = {};  // see variations_of()
  CasePriority priority = CasePriority::kByValue;
  bool has_own_rate = false;  // another than the profile's, which a pack must keep
  // A pack has one cell for each of its workloads (planning/packing.h).
  std::vector<SuiteCell> members = {};  // the test cases that this cell stands for
  std::string runs_beside = {};         // the id of the pack's first cell, whose run is also this one's

  bool is_pack() const { return !members.empty(); }
};

struct Suite {
  std::vector<SuiteCell> cells;
  Inventory inventory;
  Obligations obligations;
  UntestableFaults untestable;
  std::vector<std::string> warnings = {};  // of names in the description and profile that match nothing
  std::vector<std::string> case_names = {}, fault_names = {};  // of all shards
};

// The cells of one round (rounds count from 0 and differ in their seeds), of the request's shard.
// Errors are the user's input.
Result<Suite> make_suite(const CertifyRequest& request, int round);

ItemSet planned_items(const Suite& suite);
std::string size_text(const Suite& suite);  // "52 test cases", or "52 test cases in 31 runs"

// The request's target at its location, without workload or faults.
TestSpec target_spec(const CertifyRequest& request);

}  // namespace assay
