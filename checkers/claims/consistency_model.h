// The consistency models of transactions, under Elle's names.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "checkers/base/error.h"

namespace assay {

// Each implies those before it.
enum class IsolationLevel : uint8_t {
  kReadUncommitted,
  kReadCommitted,
  kMonotonicAtomicView,
  kReadAtomic,
  kCausal,
  kConsistentView,
  kSnapshot,
  kSerializable
};

// What the order of commits must also respect. Real time implies the order of each process.
enum class TxnOrder : uint8_t { kAny, kSession, kRealTime };

struct ConsistencyModel {
  IsolationLevel level = IsolationLevel::kSerializable;
  TxnOrder order = TxnOrder::kRealTime;

  bool implies(ConsistencyModel weaker) const {
    return level >= weaker.level && order >= weaker.order;
  }
  friend bool operator==(ConsistencyModel, ConsistencyModel) = default;
  // A total order in which each model comes after those that it implies.
  friend bool operator<(ConsistencyModel a, ConsistencyModel b) {
    return a.level != b.level ? a.level < b.level : a.order < b.order;
  }
};

// Each comes after all that it implies. Not every level has every order.
std::span<const ConsistencyModel> all_consistency_models();
ConsistencyModel strongest_implied_by_both(ConsistencyModel a, ConsistencyModel b);
std::string to_string(ConsistencyModel model);  // "strong-session-snapshot-isolation"
// The error says what was expected and found.
Result<ConsistencyModel> parse_consistency_model(std::string_view name);

}  // namespace assay
