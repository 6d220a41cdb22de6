// Takes a suite around its failures, so that one bug does not hide the others. It reruns a failed
// test case without a likely trigger, and then leaves that trigger out of the runs that follow.
#pragma once

#include <algorithm>
#include <map>
#include <set>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

// Until the suite's deadline.
struct TimeLeft {
  Nanos all = kNever;
  Nanos spare = kNever;  // beyond what the required test cases need; negative if they are late

  // A rerun goes first, so a long one would starve the required test cases.
  Nanos longest_rerun() const { return std::max(seconds(60), spare); }
};

class Detours {
 public:
  // `known` must outlive it.
  explicit Detours(const KnownFailures& known) : known_(known), avoided_(known.triggers()) {}

  // What the suite's runs leave out now.
  const Triggers& avoided() const { return avoided_; }
  const std::vector<Failure>& failures() const { return failures_; }
  // For each trigger of a known failure, one of the suite's runs that does not leave it out.
  std::vector<SuiteCell> seeking_runs(const Suite& suite, const CertifyRequest& request) const;

  void learn(const CertificateCell& record);
  // A run has ended; the cell has its spec as it ran. Call it after learn().
  void note_end(const SuiteCell& cell, Nanos took);
  // Each tries the likeliest trigger that was not tried yet. A failure gets one at a time, and only
  // its first may end after the deadline. If it spoils a single test case, further ones and long
  // ones need spare time.
  std::vector<SuiteCell> take_reruns(TimeLeft time);
  // The failed test cases that can now reach their goals, for the suite to run if it needs them.
  std::vector<SuiteCell> take_second_chances();

 private:
  struct Failed {
    SuiteCell cell;
    Nanos took;
  };

  Triggers avoided_apart_from(const Failure* own) const;
  std::optional<SuiteCell> rerun_of(const Failure& failure, const SuiteCell& failed,
                                    int number) const;

  const KnownFailures& known_;
  Triggers avoided_;
  std::vector<RunEvidence> runs_;  // the latest
  std::vector<Failure> failures_;
  std::map<std::string, Failed> failed_;           // by id
  std::set<std::string> unfinished_;               // those of them that fell short of their goals
  std::map<std::string, int> reruns_;              // by the test case that they repeat
  std::map<std::string, std::string> unrecorded_;  // reruns, with that test case
};

}  // namespace assay
