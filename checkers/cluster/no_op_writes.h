// Which writes of a history may have changed nothing. A store may answer those from its own state,
// like a read: SQL databases do not replicate an update that leaves its row as it was.
#pragma once

#include <cstdint>
#include <map>
#include <utility>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

class NoOpWrites {
 public:
  explicit NoOpWrites(const History& history) : history_(history) {}

  // True for a deletion, a CAS to the same value, and a write of a value that the key may have
  // had before. Any earlier value counts, because the node may be stale.
  bool may_include(const Operation& op);
  // For two acknowledged operations on one key: true if they left different values one after the
  // other, and no third one can have stored the later value in between.
  bool excludes_one_of(const Operation& earlier, const Operation& later);

 private:
  void index_writers();

  const History& history_;
  // By key and hash of the value: the operations that may have stored it.
  std::map<std::pair<Symbol, uint64_t>, std::vector<size_t>> writers_;
};

}  // namespace assay
