#include "targets/adapters/naive_target.h"

#include <algorithm>

#include "checkers/claims/claims.h"
#include "targets/adapters/bundled_target.h"

namespace assay {
namespace {

constexpr const char* kNaiveServer = "assay-naive";

// One of assay-naive's designs.
struct NaiveDesign {
  const char* name;  // of the target, without "naive-"; the program knows it by the same
  const char* summary;
  std::vector<SettingInfo> options;  // flags of the program, without "--"
  ExpectedVerdicts expected;
};

const std::vector<NaiveDesign>& designs() {
  static const ExpectedVerdicts diverges = {.invalid = {"V1", "V2", "V3", "V4", "watch", "H1", "H3", "H4", "H5"}};
  static const std::vector<NaiveDesign> all = {
      {"broadcast-copies",
       "every node accepts writes and broadcasts each one once",
       {},
       {.invalid = {"V1", "V2", "V3", "V4", "watch", "H1", "H2", "H3", "H4", "H5"}}},
      {"both-sides-accept",
       "every node accepts writes; histories are merged when a partition heals",
       {{"merge", "longest", "which history survives: longest, newest-clock or union"}}, diverges},
      {"timeout-failover",
       "primary and backups; the next node takes over after a timeout, without an election",
       {{"failover-ms", "500", "primary silence that triggers a failover"}}, diverges},
      {"reachable-group", "the reachable nodes decide, even without a majority", {}, diverges},
  };
  return all;
}

std::vector<SettingInfo> options_of(const NaiveDesign& design) {
  std::vector<SettingInfo> options = design.options;
  options.push_back({"guards", "true", "false: conditional writes ignore their conditions"});
  return options;
}

class NaiveTarget : public BundledTarget {
 public:
  NaiveTarget(std::string name, std::vector<std::string> flags, Nanos election_timeout)
      : BundledTarget(kNaiveServer),
        name_(std::move(name)),
        flags_(std::move(flags)),
        election_timeout_(election_timeout) {}

  std::string_view name() const override { return name_; }
  Claims claims() const override {
    return {.quorum_reads = true,
            .watch = true,
            .election_timeout_min = election_timeout_,
            .clock = ClockSkew::kHook,
            .api = kv_api_features(KvTokens::kRevision)};
  }

 private:
  std::vector<std::string> server_flags(const NodeInfo&) const override { return flags_; }

  const std::string name_;
  const std::vector<std::string> flags_;
  const Nanos election_timeout_;
};

Result<std::unique_ptr<Target>> make(const NaiveDesign& design, const TargetSettings& given) {
  const std::string name = std::string("naive-") + design.name;
  std::vector<std::string> flags{std::string("--design=") + design.name};
  Nanos election_timeout;
  if (name == "naive-reachable-group") election_timeout = milliseconds(300);
  SettingsReader reader(name, given);
  for (const auto& [option, text] : given) {
    if (option == "guards") reader.flag(option);
    if (option == "merge") reader.one_of(option, {"longest", "newest-clock", "union"});
    if (option == "failover-ms")
      election_timeout = milliseconds(reader.number(option, 1, 600'000, "milliseconds from 1 to 600000"));
    flags.push_back("--" + option + "=" + text);
  }
  if (reader.mistake()) return *reader.mistake();
  return std::unique_ptr<Target>(
      std::make_unique<NaiveTarget>(name, std::move(flags), election_timeout));
}

}  // namespace

std::vector<TargetInfo> naive_targets() {
  std::vector<TargetInfo> targets;
  for (const NaiveDesign& design : designs()) {
    targets.push_back(
        {.name = std::string("naive-") + design.name,
         .summary = design.summary,
         .options = options_of(design),
         .make = [&design](const TargetSettings& given, uint64_t) { return make(design, given); },
         .flawed = true,
         .demo = true,
         .group = "naive",
         .expected = design.expected});
  }
  return targets;
}

}  // namespace assay
