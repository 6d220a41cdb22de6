// The runs that the failures of a round call for. They count like any other run, so they can add a
// failure but never excuse one.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/suite/recording/records.h"
#include "harness/suite/suite.h"

namespace assay {

// Its arguments must outlive it. The same records in the same order give the same runs, so a suite
// can be resumed.
class FollowUps {
 public:
  FollowUps(const CertifyRequest& request, const KnownFailures& known, const RecordSet& records)
      : request_(request), known_(known), records_(records) {}

  // The new runs that the cell's record calls for:
  // - After a portability warning it runs again within the store's claims, so that a bug which
  //   does not need the harsher fault still counts.
  // - The first test case with each new failure after a modelled power loss is repeated on ext4,
  //   unless it followed a fault that ext4 cannot have, or has shown without the disk model.
  Result<std::vector<SuiteCell>> after(const SuiteCell& cell, const Obligations& obligations);

 private:
  bool is_new_for_ext4(const CertificateCell& record);

  const CertifyRequest& request_;
  const KnownFailures& known_;
  const RecordSet& records_;
  std::set<std::string> settled_;   // fingerprints that ext4 would say nothing new about
  std::set<std::string> followed_;  // test cases
};

}  // namespace assay
