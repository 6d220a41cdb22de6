// The claim leased_reads: a read may be old while a process is paused or a clock is wrong.
#pragma once

#include "checkers/checker.h"

namespace assay {

bool voids_leases(FaultEffect effect);
// After such a fault. By then the lease has ended by its holder's clock too.
Nanos lease_aftermath(Nanos election_timeout);

// The checker's verdict if the reads of those times may return the state from before the fault.
Verdict excuse_leased_reads(const History& history, const Checker& checker, const Budget& budget,
                            Verdict verdict);

}  // namespace assay
