// The columns of claims.def, for code that treats all claims alike.
#pragma once

#include "checkers/claims/claim_types.h"

namespace assay {

struct Claims;  // claims.h

// Who can set a claim. Each includes those before it.
enum class ClaimSource : uint8_t {
  kCode,
  kDescription,
  kOption,  // a value of a description's option
};

// When a history's header has it among its "claims". Checkers see no others.
enum class ClaimRecord : uint8_t {
  kNever,
  kAlways,
  kUnlessDefault,
  kWithWatches,
  kWithApiCalls,
  kInQueue,  // in the member "queue" (message_calls.h), if the store has a queue
};

constexpr bool is_among_header_claims(ClaimRecord record) {
  return record != ClaimRecord::kNever && record != ClaimRecord::kInQueue;
}

// One row of the table.
struct ClaimInfo {
  std::string_view name;
  std::string header_name;
  ClaimSource source;
  ClaimRecord record;
  std::string_view text;
  claim_type::Syntax syntax;
  bool (*set)(Claims&, const Value&);  // false, without effect, for a value of another type
  Value (*get)(const Claims&);         // null if it is never recorded

  bool accepts(const Value& json) const;
  bool is_header_claim() const { return is_among_header_claims(record); }
};
std::span<const ClaimInfo> all_claims();

}  // namespace assay
