// What a store promises. The table in claims.def gives the struct, the readers of descriptions and
// of histories' headers, the writer of headers and the schema of descriptions.
#pragma once

#include "checkers/history/claim_types.h"

namespace assay {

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

struct Claims {
#define ASSAY_CLAIM(name, type, fallback, ...) claim_type::type::Type name = fallback;
#include "checkers/history/claims.def"
#undef ASSAY_CLAIM

  bool linearizable_reads() const { return read == ReadLevel::kLinearizable; }
  std::string code_patterns() const;  // without folders, and joined by |
  QueueClaims queue() const { return {delivery, fifo, redelivery_time}; }
};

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

  bool is_header_claim() const {
    return record != ClaimRecord::kNever && record != ClaimRecord::kInQueue;
  }
};
std::span<const ClaimInfo> all_claims();

// The member "claims" of a header.
Value claims_to_header(const Claims& claims);
// What the header leaves out, or gives with a wrong type, has its default.
Claims claims_in_header(const Value& header);

// Reads one claim from a header, which is cheap enough for a loop over operations.
template <typename ClaimType, ClaimRecord kRecord>
struct ClaimReader {
  using Type = typename ClaimType::Type;

  const Value& json(const Value& header) const {
    static_assert(kRecord != ClaimRecord::kNever && kRecord != ClaimRecord::kInQueue);
    return header["claims"][header_name];
  }
  // Nothing if the header leaves it open.
  std::optional<Type> stated(const Value& header) const { return ClaimType::parse(json(header)); }
  Type operator()(const Value& header) const { return stated(header).value_or(fallback); }

  std::string header_name;
  Type fallback;
};

// As in claimed::failover(history.header().raw).
namespace claimed {
// NOLINTBEGIN(bugprone-macro-parentheses): `name` is being declared
#define ASSAY_CLAIM(name, type, fallback, source, record, text) \
  extern const ClaimReader<claim_type::type, ClaimRecord::record> name;
// NOLINTEND(bugprone-macro-parentheses)
#include "checkers/history/claims.def"
#undef ASSAY_CLAIM

bool linearizable_reads(const HistoryHeader& header);
}  // namespace claimed

}  // namespace assay
