// The reference model of the key-value API: the live keys under one prefix, and what each call
// does to them. It is written from the specification in docs/reference/protocol.md, for clarity
// rather than speed, and must share no code with any store. Pure.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "checkers/history/api_call.h"

namespace assay::api {

// One key as a call left it.
struct Change {
  Symbol key;
  std::optional<ApiEntry> before, after;  // nothing: absent
};

struct Effect {
  ApiAnswer answer;
  std::vector<Change> changes;
};

// Which branch a transaction takes. All but the first follow a store whose comparisons are wrong.
enum class BranchChoice : uint8_t { kByComparison, kAsAnswered, kSuccess, kFailure };

class ReferenceModel {
 public:
  ReferenceModel() = default;
  // With that claim, a put of the value that its key has is no change.
  explicit ReferenceModel(bool no_op_keeps_token) : no_op_keeps_token_(no_op_keeps_token) {}

  // Runs a call whose changes get this revision; 0 in a store without revisions. The model holds
  // one state, so a get at a past revision is answered as if it were at the current one.
  // `actual` is the store's answer, if there is one. It breaks ties in a sort, whose order the
  // specification leaves open, and serves kAsAnswered.
  Effect apply(const ApiCall& call, int64_t revision, const ApiAnswer* actual = nullptr,
               BranchChoice choice = BranchChoice::kByComparison);

  friend bool operator==(const ReferenceModel&, const ReferenceModel&) = default;
  uint64_t hash() const;

 private:
  friend class Execution;
  std::vector<ApiEntry> entries_in(const KeyRange& range) const;

  std::map<std::string_view, ApiEntry> entries_;
  bool no_op_keeps_token_ = false;
};

}  // namespace assay::api
