// The programs that a certificate's nodes ran, and whether a file stands for its store.
#pragma once

#include <set>
#include <string>
#include <utility>

#include "results/assessment/certificate.h"

namespace assay {

using HashedFile = std::pair<std::string, std::string>;  // name, hash

// Empty if the suite was simulated, or its release did not record them.
std::set<HashedFile> programs_that_ran(const Certificate& certificate);
void add_programs_that_ran(Certificate& certificate);  // to its binaries

// Of a file whose hash is among the binaries. It must have run on the nodes, in each run that had
// a program of its name. Only if none was seen to run does the description's word count.
bool identifies_store(const Certificate& certificate, const std::string& path,
                      const std::string& hash);

}  // namespace assay
