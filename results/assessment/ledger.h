// The records of a suite, by test case. Pure.
#pragma once

#include <list>
#include <map>
#include <string>
#include <vector>

#include "results/assessment/certificate.h"

namespace assay {

// One record per test case, in the order in which their last attempts finished.
class Ledger {
 public:
  Ledger() = default;
  explicit Ledger(std::vector<CertificateCell> records);
  Ledger(const Ledger&) = delete;
  Ledger& operator=(const Ledger&) = delete;

  // Makes the attempt the record of its test case. The previous record becomes an earlier attempt.
  void add(CertificateCell attempt);
  const CertificateCell* find(const std::string& id) const;
  std::vector<CertificateCell> take_all();

 private:
  std::list<CertificateCell> records_;
  std::map<std::string, std::list<CertificateCell>::iterator> by_id_;
};

}  // namespace assay
