// Makes random API calls for one prefix, with arguments at and next to the boundaries that its
// keys, values and revisions have right now. Every call is valid: none writes a key twice.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "checkers/api/reference_model.h"
#include "checkers/base/rng.h"
#include "checkers/history/api_call.h"

namespace assay {

// What the workload has learned from answers. It only steers the choice of arguments.
struct KnownRevisions {
  int64_t highest = 0;
  int64_t compacted = 0;  // the highest that was requested
  int64_t deletion = 0;   // of the last delete
};

class ApiCallMaker {
 public:
  // `revisions` must outlive it. `name` makes its values unique.
  ApiCallMaker(Rng rng, ApiFeatures features, const KnownRevisions& revisions, std::string name);

  ApiCall get();
  ApiCall put();
  ApiCall del();
  ApiCall txn(bool writes);
  // Over many calls, fills the prefix with over a thousand keys and deletes them at once.
  ApiCall bulk_write();
  WatchScope watch_scope();
  // Mostly one that the store still has. At least 1.
  int64_t past_revision();

  // Of an acknowledged write.
  void learn(const ApiCall& call, const ApiAnswer& answer, int64_t revision);

 private:
  // The keys that one branch writes, with the branches below it.
  struct Written {
    std::vector<Symbol> puts;
    std::vector<KeyRange> deletes;
  };

  bool has(ApiFeature feature) const { return features_.contains(feature); }
  template <typename T>
  const T& pick(const std::vector<T>& items) {
    return items[rng_.below(items.size())];
  }
  int64_t near(int64_t number);
  Symbol near(Symbol text);
  Symbol key();
  KeyRange range();
  Symbol fresh_value();
  std::vector<ApiEntry> entries_in(const KeyRange& range);
  ApiEntry some_entry(const KeyRange& range);
  ApiComparison comparison();
  ApiTxn transaction(Written* written, int depth);
  std::vector<ApiCall> branch(Written* written, int depth);

  Rng rng_;
  const ApiFeatures features_;
  const KnownRevisions& revisions_;
  const std::string name_;
  std::vector<Symbol> keys_;
  api::ReferenceModel guess_;  // the acknowledged writes, in order of completion
  std::vector<int64_t> write_revisions_;
  int64_t values_ = 0;
  int64_t bulk_keys_ = 0;  // requested since they were last deleted
};

}  // namespace assay
