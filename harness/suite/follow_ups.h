// The runs that the failures of a round call for. They count like any other run, so they can add a
// failure but never excuse one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/suite/records.h"
#include "harness/suite/suite.h"

namespace assay {

// Its arguments must outlive it. The same records give the same runs, so a suite can be resumed.
class FollowUps {
 public:
  FollowUps(const CertifyRequest& request, const KnownFailures& known, const RecordSet& records)
      : request_(request), known_(known), records_(records) {}

  // A test case with a portability warning runs again within the store's claims, so that a bug
  // which does not need the harsher fault still counts.
  std::vector<SuiteCell> as_claimed(const Suite& round) const;

  // The first test case with each new failure after a modelled power loss is repeated on ext4.
  Result<std::vector<SuiteCell>> on_ext4(const Suite& round);

 private:
  const CertifyRequest& request_;
  const KnownFailures& known_;
  const RecordSet& records_;
  std::set<std::string> repeated_;  // fingerprints
};

}  // namespace assay
