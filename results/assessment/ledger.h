// The ledger says which test cases the runs of a suite have decided. The scheduler, --resume, merge
// and the certificate all ask it. Pure.
#pragma once

#include <list>
#include <map>
#include <string>
#include <vector>

#include "results/assessment/certificate.h"

namespace assay {

// What a run has made of the test cases of one of its workloads.
enum class CaseState : uint8_t {
  kPending,    // the run has yet to end, or will be repeated
  kDecided,    // the workload ran to its end, and reached its goals
  kUndecided,  // its history must be checked or run again
  kMissed,     // it fell short of its goals, so its cases are open
  kUnjudged,   // another workload's failure ended the run, so its cases are open
};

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
  // Of the workload `id` in the run whose first workload is `run`.
  CaseState state(const std::string& id, const std::string& run) const;
  std::vector<CertificateCell> take_all();

 private:
  std::list<CertificateCell> records_;
  std::map<std::string, std::list<CertificateCell>::iterator> by_id_;
};

// A pack that left its test cases open is set aside only for their own records, or if the time left
// them out. Otherwise it counts as it is, and so keeps the certificate from passing.
void mark_replaced_packs(Certificate& certificate);

}  // namespace assay
