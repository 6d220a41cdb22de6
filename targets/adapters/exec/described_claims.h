// What a described store claims under given settings. JSON arguments have passed the
// description's schema.
#pragma once

#include "checkers/claims/claims.h"
#include "targets/api/target.h"

namespace assay::exec {

// `json` is the description's member "claims".
Claims described_claims(const Value& json);

// The "properties" of a JSON schema, for the claims that `source` can set.
std::string claim_schemas(ClaimSource source);

// `options` is the description's member of that name.
Claims claims_with_settings(Claims claims, const Value& options, const TargetSettings& settings);

// The values of the option "token", its default first; none unless it lists claims by value.
std::vector<std::string> described_token_kinds(const Value& options);

// Whether the option may be a credential. One whose values the description lists is a choice.
bool takes_any_text(const Value& option);

}  // namespace assay::exec
