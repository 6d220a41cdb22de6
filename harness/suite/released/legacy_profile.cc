#include "harness/suite/released/legacy_profile.h"

#include <climits>

#include "checkers/history/formatting.h"

namespace assay {
namespace {

struct LegacySettings {
  std::string_view name;
  int seeds;
  const char* defaults;
};
constexpr LegacySettings kLegacySettings[] = {
    {"quick", 1,
     R"({"nodes":3,"time_limit":"9s","fault_duration":"1s","nemesis_interval":"2500ms","rate":400})"},
    {"release", 4,
     R"({"nodes":5,"time_limit":"20s","fault_duration":"2s","nemesis_interval":"4s","rate":600})"},
    {"nightly", 2,
     R"({"nodes":5,"time_limit":"30s","fault_duration":"3s","nemesis_interval":"6s","rate":800})"},
};

enum class InQuick { kNo, kYes, kWithEachTokenKind };
struct LegacyCase {
  std::string_view workload;
  const char* faults;
  InQuick in_quick = InQuick::kYes;
  const char* control = "";
  const char* clause = "";
};
// The order decides which shard a test case belongs to.
constexpr LegacyCase kLegacyCases[] = {
    {"register", "partition,pause,kill"},
    {"set", "partition,pause,kill"},
    {"field-ownership", "partition,pause", InQuick::kWithEachTokenKind},
    {"counter", "partition,kill", InQuick::kWithEachTokenKind},
    {"aba", "kill,partition", InQuick::kWithEachTokenKind},
    {"bank", "partition,pause"},
    {"unique-names", "partition,pause"},
    {"controller", "partition,pause"},
    {"watch", "partition,kill"},
    {"lock-with-fencing", "partition,pause"},
    {"cas-versioned", "partition,pause,kill", InQuick::kNo},
    {"append", "partition,kill", InQuick::kNo},
    {"ref-update", "partition,pause", InQuick::kNo},
    {"leader-election", "partition,pause", InQuick::kNo},
    {"field-ownership", "none", InQuick::kNo},
    {"set", "partition,pause", InQuick::kYes, "naive-timeout-failover", "H3"},
    {"register", "partition,pause", InQuick::kYes, "naive-local-reads", "H4"},
    {"aba", "kill,partition", InQuick::kYes, "naive-content-hash", "V2"},
    {"field-ownership", "partition,pause", InQuick::kYes, "naive-last-writer-wins", "V4"},
    {"watch", "partition,kill", InQuick::kYes, "naive-watch-from-now", "watch"},
};

Result<Profile> build_legacy_profile(const LegacySettings& settings) {
  Profile profile{.name = std::string(settings.name), .legacy_seeds = settings.seeds};
  if (auto read = parse_spec(settings.defaults, profile.name, profile.defaults); !read)
    return read.error();
  profile.defaults.deadline = seconds(180);
  if (profile.name == "nightly") {
    profile.rounds = INT_MAX;
    profile.time_budget = seconds(3600);
  }
  const bool quick = profile.name == "quick";
  for (const LegacyCase& row : kLegacyCases) {
    if (quick && row.in_quick == InQuick::kNo) continue;
    ProfileCase entry{.name = std::string(row.workload),
                      .spec = profile.defaults,
                      .control_for = parse_guarantee(row.clause)};
    entry.spec.workload = row.workload;
    if (auto set = set_option(entry.spec, "nemesis", row.faults); !set) return set.error();
    if (!entry.control_for) {
      entry.each_token_kind = !quick || row.in_quick == InQuick::kWithEachTokenKind;
      if (row.workload == "watch") entry.spec.time_limit = entry.spec.time_limit * 2;
      profile.cases.push_back(std::move(entry));
    } else {
      entry.spec.target = row.control;
      entry.spec.fail_fast = row.workload == "register";
      profile.negative_controls.push_back(std::move(entry));
    }
  }
  return profile;
}

}  // namespace

Result<Profile> legacy_profile(const std::string& name) {
  for (const LegacySettings& settings : kLegacySettings)
    if (settings.name == name) return build_legacy_profile(settings);
  return input_error(
      fmt::format("profile: expected quick, release or nightly, found {}", Value(name).to_json()));
}

}  // namespace assay
