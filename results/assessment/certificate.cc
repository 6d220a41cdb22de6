#include "results/assessment/certificate.h"

namespace assay {

std::vector<const CertificateCell*> CertificateCell::attempts() const {
  std::vector<const CertificateCell*> all;
  all.reserve(earlier_attempts.size() + 1);
  for (const CertificateCell& attempt : earlier_attempts) all.push_back(&attempt);
  all.push_back(this);
  return all;
}

std::map<std::string, int64_t> total_coverage(const std::vector<CertificateCell>& cells) {
  std::map<std::string, int64_t> total;
  for (const CertificateCell& cell : cells) {
    if (cell.control_for) continue;
    for (const CertificateCell* attempt : cell.attempts())
      for (const auto& [situation, count] : attempt->coverage) total[situation] += count;
  }
  return total;
}

CoveredSpaces total_spaces(const std::vector<CertificateCell>& cells) {
  CoveredSpaces total;
  for (const CertificateCell& cell : cells) {
    if (cell.control_for) continue;
    for (const CertificateCell* attempt : cell.attempts())
      for (const auto& [name, items] : attempt->spaces)
        for (const auto& [item, count] : items) total[name][item] += count;
  }
  return total;
}

}  // namespace assay
