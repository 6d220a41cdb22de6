#include "harness/suite/released/planning.h"

#include <algorithm>

#include "checkers/history/claims.h"
#include "checkers/history/formatting.h"
#include "nemesis/selection.h"
#include "workloads/registry.h"

namespace assay {
namespace {

std::string exemption_from_clock(const Nemesis& nemesis, const Claims& claims) {
  const bool exempt =
      &nemesis == &standard_nemesis(FaultEffect::kClock) && claims.clock == ClockSkew::kAuto;
  return exempt ? "that release could not skew this store's clock" : "";
}

// d0f17604 and 23ccaf09
class FourthReleasePlanning : public PlanningRules {
 public:
  bool knows(const Nemesis& nemesis) const override { return is_in_fourth_release(nemesis); }
  bool could_run(const Plan& plan) const override {
    return plan.workload != &churn_workload() || std::ranges::count(plan.load->ops(), f::cas) > 0;
  }
  std::string exemption(const Nemesis& nemesis, const Claims& claims, const TargetInfo&,
                        const FaultSettings&) const override {
    const std::string why = nemesis.beyond(claims, {});
    return why.empty() ? exemption_from_clock(nemesis, claims) : why;
  }
  bool has_inventory() const override { return false; }
};

// b1c5eba
class SecondReleasePlanning : public FourthReleasePlanning {
 public:
  bool knows(const Nemesis& nemesis) const override { return is_in_second_release(nemesis); }
  bool wants_control(Guarantee guarantee, const Obligations& obligations) const override {
    return guarantee < Guarantee::kWatch || obligations.claims(guarantee);
  }
  std::string exemption(const Nemesis& nemesis, const Claims& claims, const TargetInfo& info,
                        const FaultSettings& settings) const override {
    const std::string why = FourthReleasePlanning::exemption(nemesis, claims, info, settings);
    return why.empty() ? exemption_from_damage(nemesis, info, settings) : why;
  }
  bool trims_cases() const override { return false; }

 protected:
  static std::string exemption_from_damage(const Nemesis& nemesis, const TargetInfo& info,
                                           const FaultSettings& settings) {
    const bool exempt = &nemesis == &standard_nemesis(FaultEffect::kCorruption) &&
                        !info.simulated_disk && settings.empty();
    return exempt ? "in that release only the bundled store claimed to survive damage" : "";
  }
};

// 35a200f
class FirstReleasePlanning final : public SecondReleasePlanning {
 public:
  explicit FirstReleasePlanning(int seeds) : seeds_(seeds) {}

  bool wants_control(Guarantee, const Obligations&) const override { return true; }
  std::string exemption(const Nemesis& nemesis, const Claims& claims, const TargetInfo& info,
                        const FaultSettings& settings) const override {
    return exemption_from_clock(nemesis, claims) + exemption_from_damage(nemesis, info, settings);
  }
  bool pairs_tokens_in(int) const override { return true; }
  int repeats() const override { return seeds_; }
  uint64_t seed(uint64_t of_suite, const ProfileCase& entry, int round, int repeat) const override {
    if (entry.control_for) return of_suite;
    return (of_suite + static_cast<uint64_t>(round) * seeds_ + repeat) & INT64_MAX;
  }
  std::string id(const ProfileCase& entry, const Plan& plan, int) const override {
    return fmt::format("{}{}-{}-{}", entry.control_for ? "canary-" + entry.spec.target + "-" : "",
                       plan.spec.workload, plan.faults_name(), plan.seed);
  }
  char id_separator() const override { return '-'; }

 private:
  const int seeds_;
};

}  // namespace

std::unique_ptr<PlanningRules> planning_rules_of(const CertifyRequest& request) {
  if (request.profile.is_legacy())
    return std::make_unique<FirstReleasePlanning>(request.profile.legacy_seeds);
  if (request.planning == Planning::kFourthRelease)
    return std::make_unique<FourthReleasePlanning>();
  if (request.planning == Planning::kSecondRelease)
    return std::make_unique<SecondReleasePlanning>();
  return std::make_unique<PlanningRules>();
}

}  // namespace assay
