// What a release demands of a certificate, beyond its being genuine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "results/certificate.h"

namespace assay {

struct ReleaseGate {
  std::optional<Status> verdict;
  std::optional<std::string> profile;
  std::vector<std::string> programs, images;  // each must be among the certified ones
};

// A line for each demand that is not met. An error if the profile, a program or an image cannot be
// read.
Result<std::vector<std::string>> unmet_demands(const ReleaseGate& gate,
                                               const Certificate& certificate,
                                               const std::string& folder);

}  // namespace assay
