// Calls of a key-value API and their answers, typed: workloads write them, clients send them and
// checkers read them. docs/reference/protocol.md specifies their JSON.
//
// An operation's key is a prefix, and all keys in its call and answer are relative to that. Keys
// and values are texts in which each character, U+0000 to U+00FF, stands for one byte. Such texts
// sort like their bytes, so only a client needs to decode them.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "checkers/history/history.h"

// `= {}` spares users of this installed header a warning about missing initializers.
// NOLINTBEGIN(readability-redundant-member-init)
namespace assay {

namespace f {
inline const Symbol api_read{"api-read"}, api_write{"api-write"};
inline const Symbol lease_grant{"lease-grant"}, lease_renew{"lease-renew"},
    lease_revoke{"lease-revoke"};
}  // namespace f

inline bool is_api_call(Symbol what) { return what == f::api_read || what == f::api_write; }
inline bool is_lease_call(Symbol what) {
  return what == f::lease_grant || what == f::lease_renew || what == f::lease_revoke;
}

// Classes of errors that are the answer of a working store.
namespace api_error {
inline constexpr std::string_view kCompacted = "compacted";
inline constexpr std::string_view kFutureRevision = "future-revision";
inline constexpr std::string_view kNoLease = "no-lease";
inline bool is_answer(std::string_view cls) {
  return cls == kCompacted || cls == kFutureRevision || cls == kNoLease;
}
}  // namespace api_error

// What a store offers beyond range reads, puts and range deletes.
enum class ApiFeature : uint8_t {
  kBinary,        // any bytes in keys and values
  kTransactions,  // comparisons, and two branches of several calls
  kNested,        // transactions in transactions
  kCompareOnly,   // a transaction without any step is linearizable too
  kOrder,         // sorting by any field, in both directions
  kRevisions,     // store-wide revisions in answers and entries; the rest requires this
  kConsecutive,   // each revision is one change by the run's own clients
  kHistory,       // reads at past revisions
  kTxnHistory,    // such reads inside transactions that write
  kFilters,       // bounds on the revisions of the entries that a read returns
  kStale,         // reads that a node may answer from its own state
  kWatch,         // watches of a range
};
using ApiFeatures = std::set<ApiFeature>;

ApiFeatures all_api_features();
std::string_view to_string(ApiFeature feature);
std::optional<ApiFeature> parse_api_feature(std::string_view name);
// Without those that require kRevisions, if that is missing.
ApiFeatures usable_api_features(ApiFeatures features);
Value to_value(const ApiFeatures& features);
ApiFeatures api_features_in(const Value& names);  // ignores unknown names

std::string text_of_bytes(std::string_view bytes);
std::string bytes_of_text(std::string_view text);

struct KeyRange {
  enum class Kind : uint8_t { kOneKey, kUntilEnd, kOpen };

  Symbol key;
  Kind kind = Kind::kOneKey;
  Symbol end = {};  // of kUntilEnd; not included

  bool contains(std::string_view other) const;
};

enum class ApiField : uint8_t { kKey, kValue, kCreated, kModified, kVersion };
enum class ApiRelation : uint8_t { kEqual, kNotEqual, kLess, kGreater };

// Inclusive; 0: no bound.
struct RevisionBounds {
  int64_t min = 0, max = 0;
};

struct ApiGet {
  KeyRange range;
  int64_t limit = 0;     // 0: none
  int64_t revision = 0;  // 0: the current one
  bool keys_only = false;
  bool count_only = false;
  ApiField sort = ApiField::kKey;
  bool descending = false;
  RevisionBounds created = {}, modified = {};
};

struct ApiPut {
  Symbol key, value;
  bool previous = false;  // return the entry that it replaces
  Symbol lease = {};      // empty: none
};

struct ApiDelete {
  KeyRange range;
  bool previous = false;
};

struct ApiComparison {
  KeyRange range;
  ApiField field = ApiField::kValue;  // not kKey
  ApiRelation relation = ApiRelation::kEqual;
  Symbol value = {};   // for kValue
  int64_t number = 0;  // for the other fields
};

struct ApiCall;

struct ApiTxn {
  std::vector<ApiComparison> comparisons;
  std::vector<ApiCall> success, failure;
};

struct ApiCall {
  std::variant<ApiGet, ApiPut, ApiDelete, ApiTxn> body;

  template <typename T>
  const T* as() const {
    return std::get_if<T>(&body);
  }
};

// Calls `visit` with the call and with each call in either branch, at any depth.
void for_each_call(const ApiCall& call, const auto& visit) {
  visit(call);
  if (const auto* txn = call.as<ApiTxn>())
    for (const auto* branch : {&txn->success, &txn->failure})
      for (const ApiCall& inner : *branch) for_each_call(inner, visit);
}
bool may_write(const ApiCall& call);

struct ApiEntry {
  Symbol key, value;
  int64_t created = 0, modified = 0, version = 0;  // 0 without kRevisions
  friend bool operator==(const ApiEntry&, const ApiEntry&) = default;
};

struct ApiAnswer {
  std::vector<ApiEntry> entries;  // found by a get; the previous ones of a put or a delete
  int64_t count = 0;              // keys in the range of a get or a delete
  bool more = false;              // the limit left entries out
  bool succeeded = false;         // a transaction's comparisons held
  std::vector<ApiAnswer> steps;   // of the branch that was taken
  friend bool operator==(const ApiAnswer&, const ApiAnswer&) = default;
};

Value to_value(const ApiCall& call);
Value to_value(const ApiEntry& entry);
Value to_value(const ApiAnswer& answer);
// These return nothing for a value of another form.
std::optional<ApiCall> api_call_in(const Value& value);
std::optional<ApiAnswer> api_answer_in(const Value& value);

// Narrows a watch (watch_value.h) to a range under its prefix. Keys and values of its events are
// then those of API calls.
struct WatchScope {
  KeyRange range;
  bool puts = true, deletes = true;
};
Value with_scope(const Value& wish, const WatchScope& scope);
std::optional<WatchScope> watch_scope_in(const Value& wish);

}  // namespace assay
// NOLINTEND(readability-redundant-member-init)
