// The runs that the failures of a suite call for.
#pragma once

#include <set>
#include <span>
#include <vector>

#include "harness/suite/planning/controls.h"
#include "harness/suite/planning/tracer_trials.h"
#include "harness/suite/recording/records.h"

namespace assay {

// Its arguments must outlive it. The same records in the same order give the same runs, so a suite
// can be resumed.
class FollowUps {
 public:
  FollowUps(const CertifyRequest& request, const KnownFailures& known, const Ledger& records,
            const std::string& folder, bool tries_untraced, Nanos time)
      : request_(request),
        known_(known),
        records_(records),
        folder_(folder),
        tries_untraced_(tries_untraced),
        time_(time) {}

  // Learns the cell's record. After a portability warning it runs again within the store's claims,
  // and on ext4, so that a bug which does not need the harsher fault still counts.
  std::vector<SuiteCell> after(const SuiteCell& cell);
  // A crash or a harness failure may be the tracer's. These are the next runs of its trials; those
  // that take longer than `longest` wait for a later call. No trial goes on once the control runs
  // have taken `time` together, or the suite `is_settled`: its time is up, and it has failed
  // whatever the tracer did.
  std::vector<SuiteCell> take_trials(bool is_settled, Nanos longest);
  // Those that only explain the failures so far, and have not run; each id ends with its number.
  // `traced` are the failures as far as their triggers are known.
  std::vector<SuiteCell> controls(std::span<const Failure> traced) const;
  Nanos spent() const { return spent_; }
  const TracerTrials& trials() const { return trials_; }

 private:
  std::vector<FailedCase> failed_cases() const;

  const CertifyRequest& request_;
  const KnownFailures& known_;
  const Ledger& records_;
  const std::string& folder_;  // the suite's
  const bool tries_untraced_;
  const Nanos time_;
  Nanos spent_;
  TracerTrials trials_;
  std::vector<std::pair<SuiteCell, Nanos>> due_;  // their next runs, and what the last ones took
  std::vector<SuiteCell> failed_;
  std::set<std::string> followed_;  // their names
  std::set<std::string> on_ext4_;   // fingerprints that reruns there have shown
};

}  // namespace assay
