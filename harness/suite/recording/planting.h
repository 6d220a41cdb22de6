// Plants errors in the first valid history of each workload of a suite.
#pragma once

#include <set>
#include <string>

#include "results/assessment/certificate.h"

namespace assay {

class Planting {
 public:
  explicit Planting(std::string suite_folder) : folder_(std::move(suite_folder)) {}

  void learn(const CertificateCell& record);  // also of a suite that is resumed
  // Fills in `planted`, if it is this run's turn. Call it before the run can be pruned.
  void plant_in(CertificateCell& record);

 private:
  const std::string folder_;
  std::set<std::string> workloads_;  // that have had their turn
};

}  // namespace assay
