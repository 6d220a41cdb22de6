// Reads single claims from a history's header, without depending on the table in claims.def.
#pragma once

#include <algorithm>

#include "checkers/claims/claim_types.h"

namespace assay {

// A name of claims.def as a template argument.
template <size_t kSize>
struct ClaimName {
  constexpr ClaimName(const char (&name)[kSize]) { std::copy_n(name, kSize, text); }
  char text[kSize] = {};
};

template <typename ClaimType>
struct HeaderClaim {
  std::string header_name;
  typename ClaimType::Type fallback;
};

// Instantiated once for each row of the table. A wrong name or type, or a claim that headers do not
// record, therefore fails to link.
template <ClaimName kName, typename ClaimType, bool kIsRecorded = true>
const HeaderClaim<ClaimType>& header_claim();

// Cheap enough for a loop over operations.
template <ClaimName kName, typename ClaimType = claim_type::Flag>
struct ClaimReader {
  using Type = typename ClaimType::Type;

  const Value& json(const Value& header) const {
    return header["claims"][header_claim<kName, ClaimType>().header_name];
  }
  // Nothing if the header leaves it open.
  std::optional<Type> stated(const Value& header) const { return ClaimType::parse(json(header)); }
  Type operator()(const Value& header) const {
    return stated(header).value_or(header_claim<kName, ClaimType>().fallback);
  }
};

// As in claimed::failover(history.header().raw). Every checker includes this list, so a reader with
// a single user is better declared in that file.
namespace claimed {
inline constexpr ClaimReader<"api", claim_type::Features> api;
inline constexpr ClaimReader<"compacts"> compacts;
inline constexpr ClaimReader<"converges"> converges;
inline constexpr ClaimReader<"durable", claim_type::Choice<Durability>> durable;
inline constexpr ClaimReader<"excused_assertions", claim_type::TextsByFault> excused_assertions;
inline constexpr ClaimReader<"failover"> failover;
inline constexpr ClaimReader<"guaranteed_failover"> guaranteed_failover;
inline constexpr ClaimReader<"guarded_write"> guarded_write;
inline constexpr ClaimReader<"independent_shards"> independent_shards;
inline constexpr ClaimReader<"isolation", claim_type::ModelName> isolation;
inline constexpr ClaimReader<"lock", claim_type::Choice<LockLevel>> lock;
inline constexpr ClaimReader<"no_op_keeps_token"> no_op_keeps_token;
inline constexpr ClaimReader<"ops", claim_type::Operations> ops;
inline constexpr ClaimReader<"own_revisions"> own_revisions;
inline constexpr ClaimReader<"quorum_reads"> quorum_reads;
inline constexpr ClaimReader<"quorum_writes"> quorum_writes;
inline constexpr ClaimReader<"read", claim_type::Choice<ReadLevel>> read;
inline constexpr ClaimReader<"routing"> routing;
inline constexpr ClaimReader<"tolerates_send_only"> tolerates_send_only;

bool linearizable_reads(const HistoryHeader& header);
std::string_view read_level_name(const HistoryHeader& header);
}  // namespace claimed

}  // namespace assay
