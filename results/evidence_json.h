// The file forms of evidence and obligations, as members of verdicts and certificates.
#pragma once

#include <vector>

#include "results/assessment/assess.h"

namespace assay {

// The readers skip what they do not understand; files are checked against their schemas first.
Value anomalies_to_value(const std::vector<Anomaly>& anomalies);
std::vector<Anomaly> anomalies_from_value(const Value& value);
Value excuse_to_value(const Excuse& excuse);
std::vector<Excuse> excuses_from_value(const Value& value);
Value tallies_to_value(const std::vector<FaultTally>& tallies);
std::vector<FaultTally> tallies_from_value(const Value& value);

// The members up to `purpose`. The rest are those of the record that holds the evidence.
Value evidence_to_value(const RunEvidence& evidence);
RunEvidence evidence_from_value(const Value& value);

Value obligations_to_value(const Obligations& obligations);
Obligations obligations_from_value(const Value& value);
Value inventory_to_value(const Inventory& inventory);
Inventory inventory_from_value(const Value& value);
Value untestable_to_value(const UntestableFaults& untestable);
UntestableFaults untestable_from_value(const Value& value);

}  // namespace assay
