// The suite of a certificate: which runs a profile is made of.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/history/rules.h"
#include "harness/plan/draw.h"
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
  Nanos time_limit;  // of the whole suite, or of this shard; zero: it has none
  std::map<std::string, std::string> timing;  // option of `run` -> value, over the profile's
  std::map<std::string, std::string> unavailable_faults;  // nemesis -> why the machines lack it
  std::vector<std::string> requirements;                  // of --require
  std::set<std::string> allow_untested;                   // of --allow-untested
  std::string label;               // of the build, such as its commit
  std::vector<std::string> cases;  // of --case; empty: the whole profile
  int64_t rules = kRules;          // under older ones, only the name of the profile is read
  bool no_trace = false;  // of --no-trace
};

// Whether a test case is on the checklist.
enum class Need : uint8_t {
  kOptional,  // no: it is for the search
  kListed,    // unless --max-time leaves no room for it
  kRequired,  // by the profile, or for a goal
};

struct PlannedRun {
  TestCase cell;
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  std::string token_kind;  // of a target that has several; with each other one it is played as well
  std::string name;        // of the profile's case; the same in every round
  RunPurpose purpose;
  // Of a test case beyond the target's claims: the settings without those that go beyond them.
  std::map<std::string, std::string> claimed_settings;
  Nanos duration;      // expected
  ItemSet items = {};  // that it is meant to test
  Need need = Need::kOptional;
  std::shared_ptr<const ProfileCase> written;  // from which its later turns are made; null: it has none
};

void lengthen(PlannedRun& run, int factor);

struct Suite {
  std::vector<PlannedRun> cells;
  Inventory inventory;
  Obligations obligations;
  UntestableFaults untestable;
  std::vector<std::string> warnings = {};  // of names in the description and profile that match nothing
  std::vector<std::string> case_names = {}, fault_names = {};  // of all shards
  DrawSpace draw_space = {};
};

// The test cases of the request's shard. Rounds count from 0, and differ in their seeds. Errors are
// the user's input.
class CaseFitter;
Result<Suite> make_suite(const CertifyRequest& request, int round);
Result<Suite> make_suite(const CertifyRequest& request, const CaseFitter& fitter, int round);

ItemSet planned_items(const Suite& suite);

// The request's target at its location, without workload or faults.
TestSpec target_spec(const CertifyRequest& request);

}  // namespace assay
