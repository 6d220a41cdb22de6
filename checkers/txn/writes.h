// An index of the writes of all transactions. Building it validates the history.
#pragma once

#include <span>
#include <unordered_map>
#include <vector>

#include "checkers/history/txn_steps.h"
#include "checkers/txn/isolation.h"

namespace assay::txn {

using Id = uint32_t;  // of a transaction (its id in the history), key, write or node
inline constexpr Id kNoId = UINT32_MAX;

struct Write {
  Scalar value;
  Id txn = 0, key = 0;
  Id previous = kNoId;   // the transaction's write to this key before it
  bool is_final = true;  // the transaction does not write the key again
};

class Writes {
 public:
  // An input error for a malformed step, mixed kinds, or a value written to one key twice.
  static Result<Writes> of(const History& history, TxnModel model);

  // In order of transactions and steps.
  const Write& operator[](Id write) const { return writes_[write]; }
  size_t size() const { return writes_.size(); }
  Id first_of(Id txn) const { return txn_starts_[txn]; }  // up to first_of(txn + 1)

  Id keys() const { return static_cast<Id>(names_.size()); }
  Id key_named(Scalar name) const { return key_ids_.at(name); }
  Scalar name_of(Id key) const { return names_[key]; }
  Scalar initial_of(Id key) const { return initials_[key]; }
  std::span<const Id> to_key(Id key) const {
    return std::span(by_key_).subspan(key_starts_[key], key_starts_[key + 1] - key_starts_[key]);
  }
  Id find(Id key, Scalar value) const;  // kNoId if nobody wrote it

 private:
  struct ScalarHash {
    size_t operator()(Scalar s) const { return static_cast<size_t>(s.bits) * 8 + s.kind; }
  };
  void add(Id txn, const TxnSteps& steps, std::vector<Id>& last_writes);
  Result<void> take_initials(const HistoryHeader& header, TxnModel model);
  Result<void> sort_by_key(const History& history);

  std::vector<Write> writes_;
  std::vector<Id> txn_starts_, key_starts_;
  std::vector<Id> by_key_;  // sorted by key and value
  std::vector<Scalar> names_, initials_;
  std::unordered_map<Scalar, Id, ScalarHash> key_ids_;
};

// The steps of an ok transaction with what it read; of another, as invoked.
void observed_steps(const Operation& txn, TxnSteps& steps);
// The elements of a list that was read. Null is the empty list.
inline std::span<const Scalar> list_of(const TxnSteps& steps, const TxnStep& read) {
  return read.is_list ? steps.values_of(read) : std::span<const Scalar>();
}

}  // namespace assay::txn
