// Runs list-txn and register-txn on a store that has only linearizable reads and guarded `txn`
// writes: read every key, then commit if none has changed. That is strictly serializable.
#pragma once

#include "targets/api/target.h"

namespace assay {

// With this extra field set to true, keys that a transaction only reads are not guarded.
inline constexpr std::string_view kUnguardedReads = "unguarded_reads";

// Whether the target has what that takes, and no such operations of its own.
bool needs_guarded_transactions(const Target& target);
// Empty if the target has transactions neither way.
std::string claimed_isolation(const Target& target);

// Passes `done` a client that also serves the two operations.
Callback<std::unique_ptr<Client>> with_guarded_transactions(Callback<std::unique_ptr<Client>> done);

}  // namespace assay
