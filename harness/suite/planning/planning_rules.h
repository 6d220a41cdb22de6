// The choices in planning a suite that have changed between releases. These are today's;
// released/planning.h has the others.
#pragma once

#include <string>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/suite/suite.h"

namespace assay {

class PlanningRules {
 public:
  virtual ~PlanningRules() = default;

  virtual bool knows(const Nemesis&) const { return true; }
  virtual bool could_run(const Plan&) const { return true; }  // its workload
  virtual bool has_inventory() const { return true; }
  virtual bool wants_control(Guarantee guarantee, const Obligations& obligations) const {
    return obligations.claims(guarantee) && obligations.find(guarantee)->untestable.empty();
  }
  // Why the target need not survive a fault; empty if it must.
  virtual std::string exemption(const Nemesis& nemesis, const Claims& claims, const TargetInfo&,
                                const FaultSettings&) const {
    return nemesis.beyond(claims, {});
  }
  // Whether a case is fitted to a fallback workload, and dropped if it adds nothing.
  virtual bool trims_cases() const { return true; }
  // Later rounds can be cut short, which would leave half a pair.
  virtual bool pairs_tokens_in(int round) const { return round == 0; }

  virtual int repeats() const { return 1; }  // of each case in a round
  // Seeds follow from names, so that adding a test case does not change the others.
  virtual uint64_t seed(uint64_t of_suite, const ProfileCase& entry, int round,
                        int /*repeat*/) const {
    return Rng(of_suite).stream(entry.name + "/" + std::to_string(round)).next() >> 32;
  }
  virtual std::string id(const ProfileCase& entry, const Plan&, int round) const {
    if (entry.control_for) return "control." + entry.name;
    return round == 0 ? entry.name : entry.name + ".round" + std::to_string(round + 1);
  }
  virtual char id_separator() const { return '.'; }
};

}  // namespace assay
