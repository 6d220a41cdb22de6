// What a store promises. The table in claims.def gives the struct, the readers of descriptions and
// of histories' headers, the writer of headers and the schema of descriptions.
//
// Whatever includes this is compiled again for each new claim. Prefer claimed.h or claim_info.h.
#pragma once

#include "checkers/claims/claim_info.h"

namespace assay {

struct Claims {
#define ASSAY_CLAIM(name, type, fallback, ...) claim_type::type::Type name = fallback;
#include "checkers/claims/claims.def"
#undef ASSAY_CLAIM

  bool linearizable_reads() const { return read == ReadLevel::kLinearizable; }
  std::string code_patterns() const;  // without folders, and joined by |
  QueueClaims queue() const { return {delivery, fifo, redelivery_time}; }
};

// The member "claims" of a header.
Value claims_to_header(const Claims& claims);
// What the header leaves out, or gives with a wrong type, has its default.
Claims claims_in_header(const Value& header);

}  // namespace assay
