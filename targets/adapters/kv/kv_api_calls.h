// API calls (checkers/history/api_call.h) and operations on leases, as requests and responses of
// etcd's JSON gateway. Answers are translated as they are, never corrected. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "checkers/history/api_call.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/stores/kv/http/json_node.h"

namespace assay {

inline bool is_api_or_lease_call(Symbol what) { return is_api_call(what) || is_lease_call(what); }

// The operation's value must be a call.
KvCall kv_api_call_of(const Op& op, const KvClientOptions& options);
// Of a response with status 200.
Op kv_api_completion_of(const Op& op, const kv::JsonNode& response, const KvClientOptions& options);
// The class in api_error that this error of such an operation has, if any.
std::optional<std::string_view> kv_api_refusal_class(Symbol what, const GatewayError& error);

// The bytes that all keys of an operation begin with in the store.
std::string stored_api_prefix(Symbol prefix, const KvClientOptions& options);
// The members "key" and, for more than one key, "range_end".
std::string api_range_fields(const KeyRange& range, const std::string& stored_prefix);
// A key outside the prefix is marked, so that it equals none that was written.
Symbol relative_api_key(std::string_view stored_key, std::string_view stored_prefix);

}  // namespace assay
