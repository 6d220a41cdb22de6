// Aims the runs of a suite at what its earlier runs, and earlier nights, covered least.
#pragma once

#include "harness/suite/recording/night_state.h"

namespace assay {

class Steering {
 public:
  explicit Steering(const NightState& earlier) : spaces_(earlier.coverage) {}

  void learn(const CertificateCell& record);
  // `first` is the test case's record from the first round, or null.
  void aim(TestSpec& spec, int round, const CertificateCell* first) const;

 private:
  std::vector<std::string> least_reached(const CertificateCell& first) const;

  std::map<std::string, int64_t> situations_;  // -> times reached in this suite
  CoveredSpaces spaces_;
};

}  // namespace assay
