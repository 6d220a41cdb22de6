// Finds out whether a crash or a harness failure in a traced run is the tracer's doing. Untraced
// and traced runs of its test case take turns, until one of them contradicts that or each has had
// three. Neither has stalls or a wrong clock, under which a crash is the store's.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

class TracerTrials {
 public:
  // The run that this record of `cell` calls for.
  std::optional<SuiteCell> after(const SuiteCell& cell, const CertificateCell& record,
                                 const KnownFailures& known);
  bool are_running() const { return !running_.empty(); }
  void give_up(const std::string& run);  // there is no time for that one
  bool are_undecided() const { return are_running() || has_given_up_; }
  // Nothing unless a trial has blamed the tracer; else the fingerprints of the crashes, if any.
  const std::optional<std::set<std::string>>& blamed() const { return blamed_; }

 private:
  struct Trial {
    SuiteCell original;  // with its untraced spec
    std::set<std::string> crashes;
    int runs = 0;
  };

  std::optional<SuiteCell> next_run(Trial trial);
  void keep_own_crashes();

  std::map<std::string, Trial> running_;  // by the run that each waits for
  std::set<std::set<std::string>> tried_;
  bool has_given_up_ = false;
  std::set<std::string> untraced_crashes_;  // the store's own, even if the tracer causes their like
  std::optional<std::set<std::string>> blamed_;
};

// Before the suite begins again untraced: renames its records, so that only their findings count.
void set_aside_traced_runs(std::vector<CertificateCell>& records,
                           const std::set<std::string>& crashes);

}  // namespace assay
