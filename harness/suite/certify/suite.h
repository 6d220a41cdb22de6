// The suite of a certificate: which runs a profile is made of, and what is known beforehand of the
// naive designs (contracts: design x clause).
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/clauses.h"
#include "harness/suite/attempt.h"
#include "harness/suite/profile.h"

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
};

struct SuiteCell {
  TestCase cell;
  std::string canary_of;  // the clause for which a canary must be convicted; empty: of the target
  std::string token_kind;  // of a target that has several; with each other one it is played as well
  std::string name;        // of the profile's case; the same in every round
};

struct Suite {
  std::vector<SuiteCell> cells;
  std::vector<std::string> exclusions;          // "pause: …": what the target or this place cannot do
  std::vector<std::string> excluded_faults;     // those of these that clauses require
  std::vector<std::string> not_claimed;         // clauses
  std::vector<std::string> token_kinds;         // that are compared, that of the request first
  std::vector<std::string> untested_claims;     // their faults are not possible here
  std::string weaker_reads;                     // what it claims instead of linearizable reads
  bool requires_power_loss = false;             // the target claims to survive it
};

// The cells of one round (rounds count from 0 and differ in their seeds), of the request's shard.
// What the target does not serve or claim is left out. Errors are the user's input.
Result<Suite> make_suite(const CertifyRequest& request, int round);

// The request's target at its location, without workload or faults.
TestSpec target_spec(const CertifyRequest& request);

// The faults that must have taken effect before the clause can be valid.
std::vector<std::string> required_faults(const Clause& clause, const Suite& suite);

// The canary whose kind of token is not sound: without it convicted, kinds are not compared.
inline constexpr std::string_view kUnsoundTokens = "naive-content-hash";

// What must come out of a naive design for a clause: "invalid", "valid", "blocked"; empty: nothing is
// known, or it may be either.
std::string expected_of(std::string_view target, std::string_view clause);
// N1 to N9 by their targets' names, in order.
const std::vector<std::string>& naive_designs();

}  // namespace assay
