// What a release demands of a certificate, beyond its being genuine.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "harness/suite/suite.h"
#include "results/assessment/certificate.h"

namespace assay {

struct ReleaseGate {
  Status verdict = Status::kValid;  // apart from the known failures
  KnownFailures known;
  std::optional<std::string> profile;
  std::vector<std::string> programs, images;  // each must be among the certified ones
  // The options of `certify` that change what a verdict means: backend, contract, settings, nodes,
  // timing and allow_untested.
  CertifyRequest options;
  std::optional<Nanos> time_limit;  // the least time budget; none: the profile's
  bool allow_partial = false;       // accepts a suite that --max-time or --fail-fast stopped
  bool strict = false;              // refuses every gap
};

// Why the conclusion is not accepted; nothing if it is.
std::optional<std::string> unmet_verdict(const ReleaseGate& gate, const Conclusion& conclusion);

// The `assay verify` that is told of all the options with which this certificate was made.
std::string gate_command(const std::string& folder, const CertifyRequest& request,
                         const Certificate& certificate, const std::string& known_failures);

// A line for each other demand that is not met. An error if the profile, a program or an image
// cannot be read.
Result<std::vector<std::string>> unmet_demands(const ReleaseGate& gate,
                                               const Certificate& certificate,
                                               const std::string& folder);

}  // namespace assay
