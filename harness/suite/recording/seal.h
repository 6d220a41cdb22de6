// Makes edits to a certificate's files show. Hashes are no signature: `assay verify` also derives
// the results from the stored histories again.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "results/assessment/certificate.h"

namespace assay {

// The certificate's JSON with the hashes of its pages (file name -> text) and of itself.
Value sealed(const Value& document, const std::map<std::string, std::string>& pages);

// One line for each file in `folder` that differs from its hash or states another verdict.
std::vector<std::string> broken_seals(const Value& document, const Certificate& certificate,
                                      const std::string& folder);

}  // namespace assay
