// An index of the writes of all transactions. Building it validates the history.
#pragma once

#include <span>
#include <vector>

#include "checkers/history/txn_steps.h"
#include "checkers/linearizable/interner.h"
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
  // Faster, for a history that of() has accepted.
  static Writes of_accepted(const History& history, TxnModel model);

  // In order of transactions and steps.
  const Write& operator[](Id write) const { return writes_[write]; }
  size_t size() const { return writes_.size(); }
  Id first_of(Id txn) const { return txn_starts_[txn]; }  // up to first_of(txn + 1)

  Id keys() const { return static_cast<Id>(names_.size()); }
  Id key_named(Scalar name) const { return key_ids_.find(name); }
  Scalar name_of(Id key) const { return names_[key]; }
  Scalar initial_of(Id key) const { return initials_[key]; }
  std::span<const Id> to_key(Id key) const {  // in ascending order
    return std::span(by_key_).subspan(key_starts_[key], key_starts_[key + 1] - key_starts_[key]);
  }
  // kNoId if nobody wrote it.
  Id find(Id key, Scalar value) const { return by_value_[slot_of(key, value)]; }

 private:
  explicit Writes(size_t transactions);
  void add(Id txn, const TxnSteps& steps);
  Result<void> finish(const History& history, TxnModel model);
  Result<void> take_initials(const HistoryHeader& header, TxnModel model);
  Result<void> index_by_value(const History& history);
  void index_by_key();
  size_t first_slot(Id key, Scalar value) const;
  size_t slot_of(Id key, Scalar value) const;  // where it is in `by_value_`, or would be

  std::vector<Write> writes_;
  std::vector<Id> txn_starts_, key_starts_;
  std::vector<Id> last_writes_;  // by key
  std::vector<Id> by_key_;
  std::vector<Id> by_value_;  // a hash table with linear probing
  std::vector<Scalar> names_, initials_;
  linearizable::Interner key_ids_;
};

// The steps of an ok transaction with what it read; of another, as invoked.
void observed_steps(const Operation& txn, TxnSteps& steps);
// The elements of a list that was read. Null is the empty list.
inline std::span<const Scalar> list_of(const TxnSteps& steps, const TxnStep& read) {
  return read.is_list ? steps.values_of(read) : std::span<const Scalar>();
}

}  // namespace assay::txn
