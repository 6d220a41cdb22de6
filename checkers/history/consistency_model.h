// The consistency models of transactions, under Elle's names.
#pragma once

#include <array>
#include <span>
#include <string>
#include <string_view>

#include "checkers/history/error.h"

namespace assay {

// New levels go last, because released programs know the numbers. Levels compare by strength.
enum class IsolationLevel : uint8_t {
  kReadUncommitted,
  kReadCommitted,
  kSnapshot,
  kSerializable,
  kMonotonicAtomicView,
  kReadAtomic,
  kConsistentView
};
// Each implies those before it.
inline constexpr std::array kLevelsByStrength = {
    IsolationLevel::kReadUncommitted,     IsolationLevel::kReadCommitted,
    IsolationLevel::kMonotonicAtomicView, IsolationLevel::kReadAtomic,
    IsolationLevel::kConsistentView,      IsolationLevel::kSnapshot,
    IsolationLevel::kSerializable};
constexpr size_t strength_of(IsolationLevel level) {
  size_t strength = 0;
  while (kLevelsByStrength.at(strength) != level) ++strength;
  return strength;
}
constexpr bool operator<(IsolationLevel a, IsolationLevel b) {
  return strength_of(a) < strength_of(b);
}
constexpr bool operator>(IsolationLevel a, IsolationLevel b) { return b < a; }
constexpr bool operator<=(IsolationLevel a, IsolationLevel b) { return !(b < a); }
constexpr bool operator>=(IsolationLevel a, IsolationLevel b) { return !(a < b); }

// As in Elle, these levels have no strong or strong session variant.
constexpr bool has_only_plain_variant(IsolationLevel level) {
  return level > IsolationLevel::kReadCommitted && level < IsolationLevel::kSnapshot;
}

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

// Each comes after all that it implies.
std::span<const ConsistencyModel> all_consistency_models();
// Those whose level has all three variants, in the same order.
const std::array<ConsistencyModel, 12>& consistency_models();
std::string to_string(ConsistencyModel model);  // "strong-session-snapshot-isolation"
// The error says what was expected and found.
Result<ConsistencyModel> parse_consistency_model(std::string_view name);

}  // namespace assay
