// CaseFitter: fits single test cases to a request's target and machine, and says what is not
// possible there. It asks make_plan(), and has no rules of its own about workloads.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/suite/planning/redundant_cases.h"
#include "harness/suite/suite.h"

namespace assay {

// Those that it names, or else the default ones.
std::vector<FaultSpec> faults_in(const TestSpec& spec);
bool names_fault(const TestSpec& spec, std::string_view kind);

std::string case_id(const ProfileCase& entry, int round);

struct Fit {
  std::optional<PlannedRun> cell;  // empty: nothing of the case can run
  FittedCase fitted;
  std::vector<InventoryItem> dropped;  // what it asked for in vain
};

class CaseFitter {
 public:
  // The request must outlive it. Errors are the user's input.
  static Result<CaseFitter> make(const CertifyRequest& request);

  Result<Fit> fit(ProfileCase entry, int round) const;

  const TargetInfo& info() const { return info_; }
  const Plan& plan() const { return plan_; }  // of any workload that runs, without faults
  const std::vector<const Nemesis*>& faults() const { return faults_; }  // custom ones too
  const std::string& basic_workload_name() const { return basic_workload_; }
  bool has_settings_for(const Nemesis& fault) const;  // by --set

  Result<Plan> plan(const TestSpec& spec) const { return make_plan(spec, loaded(spec)); }
  // At the usual cluster size.
  Result<Plan> plan_workload(const std::string& name) const;
  std::vector<FaultSpec> possible_faults() const;
  std::string obstacle_to(const Nemesis& fault) const;  // empty: there is none

 private:
  explicit CaseFitter(const CertifyRequest& request) : request_(request) {}

  Result<void> examine_target();
  Result<void> plan_any_workload(const Target& target);
  std::string target_for(const std::string& workload) const;
  const TargetInfo* loaded(const TestSpec& spec) const;
  const Nemesis* find_fault(std::string_view kind) const;
  TestSpec with_trial_settings(TestSpec spec, const Nemesis& nemesis,
                               const TestSpec& test_case = {}) const;
  std::string obstacle_to(const std::string& fault, TestSpec minimal, const Claims& claims,
                          const TestSpec& test_case = {}) const;
  std::optional<Plan> choose_workload(const ProfileCase& entry, TestSpec& minimal, Fit& fit) const;
  Result<bool> choose_faults(const ProfileCase& entry, const Claims& claims, TestSpec& minimal,
                             Fit& fit) const;
  std::string obstacle_to_ext4(const TestSpec& spec, const FaultSite& site) const;
  bool has_nothing_to_test(const TestSpec& asked, const std::vector<FaultSpec>& left) const;
  void note_settings_beyond(const Claims& claims, PlannedRun& cell) const;
  void adapt_faults(TestSpec& spec, const FaultSite& site) const;
  Result<TestSpec> full_spec(const ProfileCase& entry, const TestSpec& minimal, int round) const;
  bool applies(const std::string& setting, const TestSpec& spec) const;

  const CertifyRequest& request_;
  TargetInfo info_;
  TestSpec spec_;  // that plan_ was made from
  Plan plan_;
  std::vector<const Nemesis*> faults_;
  std::string basic_workload_;
  mutable std::map<std::string, std::string> trial_errors_;  // by spec; most cases ask the same
};

}  // namespace assay
