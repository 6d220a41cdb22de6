// A write has one token: the part of `revisions/tokens` that goes from writes to tokens.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/witness/findings.h"

namespace assay::revisions {

// The Anomaly::variant of its findings.
inline constexpr std::string_view kTwoTokens = "two-tokens";

// Whether a key's token identifies its last write on every node, and the history shows all writes.
// Only conditional writes promise that: another store may return, say, the version of a shard.
bool tokens_identify_writes(const History& history);

struct ExtraToken {
  Finding finding;
  bool applied_twice = false;  // the value of one write was replaced, and came back
};

// A value that was seen with more tokens than its writes can have made. Each token of the key must
// be known to have one value.
std::optional<ExtraToken> find_extra_token(const History& history, const KeyTrack& track);

}  // namespace assay::revisions
