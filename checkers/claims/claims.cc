#include "checkers/claims/claims.h"

#include <algorithm>

#include "checkers/claims/claimed.h"
#include "checkers/history/api_call.h"
#include "checkers/history/history.h"

namespace assay {
namespace {

const Claims& default_claims() {
  static const Claims claims;
  return claims;
}

std::string header_claim_name(std::string_view name) {
  std::string dashed(name);
  std::ranges::replace(dashed, '_', '-');
  return dashed;
}

template <typename ClaimType, auto kMember, ClaimRecord kRecord>
ClaimInfo claim_info(std::string_view name, ClaimSource source, std::string_view text) {
  ClaimInfo info{name, header_claim_name(name), source, kRecord, text, ClaimType::syntax()};
  info.set = [](Claims& claims, const Value& json) {
    auto parsed = ClaimType::parse(json);
    if (!parsed) return false;
    claims.*kMember = std::move(*parsed);
    return true;
  };
  if constexpr (kRecord != ClaimRecord::kNever)
    info.get = [](const Claims& claims) { return ClaimType::write(claims.*kMember); };
  return info;
}

bool header_records(const ClaimInfo& claim, const Claims& claims) {
  switch (claim.record) {
    case ClaimRecord::kNever:
      return false;
    case ClaimRecord::kAlways:
      return true;
    case ClaimRecord::kUnlessDefault:
      return claim.get(claims) != claim.get({});
    case ClaimRecord::kWithWatches:
      return claims.watch;
    case ClaimRecord::kWithApiCalls:
      return std::ranges::any_of(claims.ops, is_api_call);
    case ClaimRecord::kInQueue:
      return std::ranges::any_of(claims.ops, is_queue_call);
  }
  return false;
}

}  // namespace

std::string Claims::code_patterns() const {
  std::string patterns;
  for (const std::string& file : code)
    patterns += (patterns.empty() ? "" : "|") + file.substr(file.rfind('/') + 1);
  return patterns;
}

bool ClaimInfo::accepts(const Value& json) const {
  Claims ignored;
  return syntax.expected.empty() || set(ignored, json);
}

std::span<const ClaimInfo> all_claims() {
  static const ClaimInfo all[] = {
#define ASSAY_CLAIM(name, type, fallback, source, record, text)                                \
  claim_info<claim_type::type, &Claims::name, ClaimRecord::record>(#name, ClaimSource::source, \
                                                                   text),
#include "checkers/claims/claims.def"
#undef ASSAY_CLAIM
  };
  return all;
}

Value claims_to_header(const Claims& claims) {
  Value::Object members, queue;
  for (const ClaimInfo& claim : all_claims()) {
    if (!header_records(claim, claims)) continue;
    if (claim.is_header_claim())
      members.emplace_back(Symbol(claim.header_name), claim.get(claims));
    else
      queue.emplace_back(Symbol(claim.name), claim.get(claims));
  }
  if (!queue.empty()) members.emplace_back(Symbol("queue"), Value::object(std::move(queue)));
  return Value::object(std::move(members));
}

Claims claims_in_header(const Value& header) {
  const Value& json = header["claims"];
  Claims claims;
  for (const ClaimInfo& claim : all_claims()) {
    if (claim.is_header_claim()) claim.set(claims, json[claim.header_name]);
    if (claim.record == ClaimRecord::kInQueue) claim.set(claims, json["queue"][claim.name]);
    if (claim.record == ClaimRecord::kWithWatches)
      claims.watch |= !json[claim.header_name].is_null();
  }
  return claims;
}

template <ClaimName kName>
constexpr auto kClaimMember = nullptr;

template <ClaimName kName, typename ClaimType, bool kIsRecorded>
const HeaderClaim<ClaimType>& header_claim() {
  static const HeaderClaim<ClaimType> claim{header_claim_name(kName.text),
                                            default_claims().*kClaimMember<kName>};
  return claim;
}

#define ASSAY_CLAIM(name, type, fallback, source, record, text) \
  template <>                                                   \
  constexpr auto kClaimMember<#name> = &Claims::name;           \
  template const HeaderClaim<claim_type::type>&                 \
  header_claim<#name, claim_type::type, is_among_header_claims(ClaimRecord::record)>();
#include "checkers/claims/claims.def"
#undef ASSAY_CLAIM

bool claimed::linearizable_reads(const HistoryHeader& header) {
  return read(header.raw) == ReadLevel::kLinearizable;
}

std::string_view claimed::read_level_name(const HistoryHeader& header) {
  return choice_name(read(header.raw));
}

}  // namespace assay
