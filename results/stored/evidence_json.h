// The file forms of evidence and obligations, as members of verdicts and certificates.
#pragma once

#include "checkers/base/json_fields.h"
#include "results/assessment/assess.h"

namespace assay {

// A word that is not understood must not pass for a good one.
inline auto json_form(Status /*word*/) {
  return word_form<Status>([](Status word) { return to_string(word); }, parse_status,
                           Status::kFailed);
}
inline auto json_form(Guarantee /*word*/) {
  return word_form<Guarantee>([](Guarantee word) { return info_of(word).id; }, parse_guarantee);
}
inline auto required_fault_form() {
  return word_form<FaultEffect>(required_fault_name, parse_required_fault);
}

void fields(JsonFields& f, Anomaly& x);
void fields(JsonFields& f, Excuse& x);
void fields(JsonFields& f, FaultTally& x);
// The members up to `purpose`. The rest are those of the record that holds the evidence.
void fields(JsonFields& f, RunEvidence& x);
void fields(JsonFields& f, Obligations& x);
void fields(JsonFields& f, Inventory& x);
void add_untestable_faults(JsonFields& f, UntestableFaults& x);

}  // namespace assay
