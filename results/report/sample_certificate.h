// A certificate for the tests of its renderers.
#pragma once

#include <string>

#include "checkers/clauses.h"
#include "results/certificate.h"

namespace assay::sample {

// Every clause has the same counts, and V4 is violated. The last test case is a negative control
// that was detected.
inline Certificate certificate() {
  Certificate out{.target = "raft",
                  .binaries = {{"assay-raft", "sha256:" + std::string(64, 'a')}},
                  .word = "invalid",
                  .sentence = "violates V4"};
  for (const Clause& clause : all_clauses()) {
    out.clauses.push_back(
        {.id = std::string(clause.id),
         .title = std::string(clause.title),
         .passage = std::string(clause.passage),
         .word = clause.id == "V4" ? "invalid" : "valid",
         .cells = 20,
         .operations = 75'771,
         .faults_bit = 343,
         .recoveries = 340,
         .checks = {"one-history", "member-agreement"},
         .threats = {{"partition", 149, ""}, {"power-loss", 0, "not possible here"}}});
  }
  CertificateCell run{.id = "counter",
                      .target = "raft",
                      .workload = "counter",
                      .faults = "partition,pause,power-loss,delay",
                      .word = "invalid",
                      .witness = "p0 read null from n1, 11 ms after n2 acknowledged a write of 3"};
  out.cells.push_back(run);
  run.id = "control.local-reads";
  run.canary_of = "H4";
  run.clauses["H4"].word = "invalid";
  out.cells.push_back(run);
  return out;
}

}  // namespace assay::sample
