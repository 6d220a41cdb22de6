// A certificate for the tests of its renderers.
#pragma once

#include <string>

#include "results/assessment/certificate.h"
#include "results/testing/testing_evidence.h"

namespace assay::sample {

// V4 is violated. The last test case is a negative control that was detected.
inline Certificate certificate(const KnownFailures& known = {}) {
  using namespace testing_evidence;
  Certificate out{.target = "raft",
                  .binaries = {{"assay-raft", "sha256:" + std::string(64, 'a')}},
                  .obligations = obligations_of({})};
  CertificateCell run{.id = "counter",
                      .target = "raft",
                      .workload = "counter",
                      .faults = "partition,pause,power-loss,delay",
                      .witness = "p0 read null from n1, 11 ms after n2 acknowledged a write of 3",
                      .run_folder = "runs/counter 1",
                      .ok = 75'771,
                      .evidence = failing(violation("field-ownership"))};
  out.cells.push_back(run);
  run.id = "control.local-reads";
  run.control_for = Guarantee::kLinearizableReads;
  run.evidence = failing(violation("linearizable"));
  out.cells.push_back(run);
  assess_certificate(out, known);
  return out;
}

}  // namespace assay::sample
