// The rows of a certificate: its guarantees, and beside them each restore, view and action.
#pragma once

#include <string>
#include <vector>

#include "results/assessment/certificate.h"
#include "results/report/document.h"

namespace assay::report {

struct CertificateRow {
  struct Run {
    const CertificateCell* cell;
    bool failed;
  };

  std::string topic;  // "Consistency"
  std::string name;   // "linearizable reads"
  std::string label;  // "Linearizable reads (H4)"
  Status status = Status::kValid;
  Line note;
  std::vector<Run> runs;  // that checked it
};

// They refer to the certificate's cells.
std::vector<CertificateRow> certificate_rows(const Certificate& certificate);

Span status_badge(Status status);

// A table of the claimed rows against kinds of fault: in how many runs they met.
Rows fault_grid(const std::vector<CertificateRow>& rows);

// "338 partitions, 133 power losses, 105 kills, 229 others"
std::string fault_counts_text(const Certificate& certificate);

}  // namespace assay::report
