// Profile: the test cases of a suite, independent of any target. See docs/reference/profiles.md.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "harness/plan/spec.h"
#include "results/assessment/obligations.h"

namespace assay {

struct ProfileCase {
  std::string name;
  TestSpec spec;                         // with the profile's defaults applied
  std::string fallback;                  // the workload for a target that cannot serve the spec's
  std::string with_transactions;         // the workload for a target that has its own transactions
  bool each_token_kind = false;          // also runs with the target's other kinds of token
  bool each_remaining_fault = false;     // one test case per fault that no other case names
  bool needs_first_fault = false;        // else it runs with the faults that are possible
  bool each_listed_workload = false;     // one test case per Target::workloads
  std::optional<Guarantee> control_for;  // of a negative control: what it must violate
  // One test case for each, which kEachFault in its episodes then names.
  bool each_fault = false;  // together with all other faults
  bool each_action = false;
  bool required = false;      // on the checklist, whatever the time
  bool with_actions = false;  // one test case, with all that can be repeated
  bool fewest_nodes = false;  // Daemons::nodes_min(), if there is one
  int64_t soak_percent = 0;   // of the time budget
  int64_t repetitions = 0;    // in a comparison, if fewer than the rounds
};

inline constexpr const char* kEachFault = "each";
inline constexpr const char* kGeneratedPrefix = "cover.";  // of the names of generated test cases
// Or made from another, as "workload.bank" is. A profile's own names have no dot.
inline bool is_generated_case(std::string_view name) { return name.find('.') != name.npos; }

struct Profile {
  std::string name;  // of a built-in profile, or the name of the file
  std::string text;  // the JSON as it was read, or merged with the profile that it extends
  TestSpec defaults;
  std::vector<ProfileCase> cases;
  std::vector<ProfileCase> negative_controls;
  std::set<std::string> allow_untested;  // as --allow-untested
  double jobs_per_core = 1;
  std::optional<int> rounds;         // the most turns of a test case
  std::optional<Nanos> time_budget;  // the search goes on for so long
  std::optional<Nanos>
      target_time;  // likewise, and cases that no goal needs are part of the search
  // What generated cases and draws start from. Without it, a profile runs only its own cases.
  std::optional<ProfileCase> cover;
  // By the user's "without". What only they would test is excluded, and not generated again.
  std::vector<ProfileCase> removed_cases;
  std::set<std::string> without_generated;
  // The workloads that it names and Assay lacks, each with the error if the target lacks it too.
  std::map<std::string, Error> own_workloads;
  std::vector<std::string> warnings;  // of names that match nothing

  Nanos time() const { return target_time.value_or(time_budget.value_or(Nanos{})); }
};

// A built-in profile by name, or a file (anything with a slash or ending in ".json").
Result<Profile> load_profile(const std::string& name_or_file);
// Errors carry file:line:column.
Result<Profile> parse_profile(const std::string& text, const std::string& file);
std::string_view profile_schema();

// Of a comma-separated list, such as that of --allow-untested.
std::set<std::string> names_in_list(const std::string& list);

// Whether a name is safe in a file name and in a shell command.
bool is_plain_name(std::string_view name);

// Name and text of each file in profiles/, embedded by the build.
const std::vector<std::pair<std::string_view, std::string_view>>& profile_files();

}  // namespace assay
