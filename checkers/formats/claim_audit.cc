#include "checkers/formats/claim_audit.h"

#include <cctype>
#include <optional>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/claims/claim_info.h"
#include "checkers/claims/topology.h"

namespace assay {
namespace {

// Descriptions write _ where a header has -.
const ClaimInfo* claim_resembling(std::string_view name) {
  const std::string stem = name_stem(name);
  for (const ClaimInfo& claim : all_claims())
    if (claim.record != ClaimRecord::kNever && name_stem(claim.name) == stem) return &claim;
  return nullptr;
}

// The member of "claims" that `name` resembles, if any.
std::string_view claim_meant_by(std::string_view name) {
  if (name_stem(name) == "queue") return "queue";
  const ClaimInfo* claim = claim_resembling(name);
  return claim != nullptr && claim->is_header_claim() ? claim->header_name : std::string_view();
}

std::optional<std::string> audit_claim(Symbol name, const Value& value) {
  if (const std::string_view meant = claim_meant_by(name.text());
      meant.empty() || meant != name.text())
    return fmt::format("the unknown claim {:.60} is ignored{}", Value(name).to_json(),
                       meant.empty() ? "" : fmt::format(R"(; did you mean "{}"?)", meant));
  const ClaimInfo* claim = claim_resembling(name.text());
  if (claim == nullptr || value.is_null() || claim->accepts(value)) return std::nullopt;
  return fmt::format("claims.{}: expected {}, found {:.60}", claim->header_name,
                     claim->syntax.expected, value.to_json());
}

// Of a member of the header itself, where users may also keep their own data.
bool is_misplaced_claim(std::string_view name, const Value& value) {
  if (const ClaimInfo* claim = claim_resembling(name)) return claim->accepts(value);
  return name_stem(name) == "queue" || (name != "claims" && name_stem(name) == "claim");
}

}  // namespace

std::vector<std::string> audit_claims(const Value& header) {
  constexpr size_t kWarningsMax = 10;
  std::vector<std::string> warnings;
  if (const Value& claims = header["claims"]; claims.is_object())
    for (const auto& [name, value] : claims.as_object())
      if (auto warning = audit_claim(name, value)) warnings.push_back(std::move(*warning));
  for (const auto& [name, value] : header.as_object())
    if (is_misplaced_claim(name.text(), value))
      warnings.push_back(fmt::format(R"(the header's {:.60} is ignored: claims belong in "claims")",
                                     Value(name).to_json()));
  if (!has_valid_groups(header))
    warnings.emplace_back(
        R"(the header's "groups" is ignored: expected groups that cover "nodes", hold data and serve clients)");
  if (warnings.size() > kWarningsMax) {
    const size_t more = warnings.size() - kWarningsMax;
    warnings.resize(kWarningsMax);
    warnings.push_back(fmt::format("and {} more about claims", more));
  }
  return warnings;
}

}  // namespace assay
