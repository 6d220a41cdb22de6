// The API calls of a history, parsed once, and the violations that the checker's parts report.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "checkers/history/api_call.h"
#include "checkers/history/watch_value.h"

// `= {}` spares users of this installed header a warning about missing initializers.
// NOLINTBEGIN(readability-redundant-member-init)
namespace assay::api {

// An api-read or api-write.
struct Call {
  Operation op;
  ApiCall request;
  ApiAnswer answer = {};  // if it is ok
  int64_t at = 0;         // the store's revision after it, if it is ok and the store has revisions
  bool changed = false;   // by its own answer
  bool stale = false;     // need not see the latest state
  // It deleted nothing, and other calls put the same values. Under no_op_keeps_token it is not
  // `changed`, and the replay decides whether it made its revision.
  bool repeats_puts = false;

  bool may_be_no_op() const { return repeats_puts && !changed; }
  bool is_ok() const { return op.type() == OpType::kOk; }
  bool is_indeterminate_write() const {
    return op.type() == OpType::kInfo && op.f() == f::api_write;
  }
};

// A scoped watch that started.
struct Watch {
  Operation op;
  WatchScope scope;
  WatchSeen seen;
  int64_t from = 0;  // it claims to have reported the revisions [from, seen.next)
};

struct Calls {
  ApiFeatures features;
  std::vector<Call> calls;  // in order of invocation, like the others
  std::vector<Watch> watches;
  std::vector<Operation> compactions;
  std::vector<Operation> other_writes;  // that may have taken effect, on keys of their own
  bool no_op_keeps_token = false;

  bool has(ApiFeature feature) const { return features.contains(feature); }
};

// An input error if a call or an answer does not have the specified form.
Result<Calls> calls_of(const History& history);

// Leaves only keys and values in its entries.
void drop_revisions(ApiAnswer& answer);

// Calls `visit(call, answer)` for the call and each step of the branches that the answer took.
void for_each_step(const ApiCall& call, const ApiAnswer& answer, const auto& visit) {
  visit(call, answer);
  const auto* txn = call.as<ApiTxn>();
  if (txn == nullptr) return;
  const std::vector<ApiCall>& branch = answer.succeeded ? txn->success : txn->failure;
  for (size_t i = 0; i < branch.size() && i < answer.steps.size(); ++i)
    for_each_step(branch[i], answer.steps[i], visit);
}

enum class ViolationKind : uint8_t {
  kRead,        // a wrong answer to a get
  kWrite,       // a wrong answer to a put or a delete
  kComparison,  // the wrong branch
  kRevision,    // a change's revision is not new, or nothing explains a revision
  kStaleRead,
  kCompaction,  // a revision was served or refused wrongly
  kWatch,
};

struct Violation {
  ViolationKind kind;
  size_t operation;                 // the wrong one
  std::vector<std::string> lines;   // the first says what is wrong
  std::vector<size_t> others = {};  // operations that show it
};

// "p3's api-read on n1 (#17)".
std::string describe(const Operation& op);
// JSON, cut to a length that fits a report.
std::string abridged(const Value& value);

}  // namespace assay::api
// NOLINTEND(readability-redundant-member-init)
