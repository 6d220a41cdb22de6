// Elle takes transactions without processes or without invocations. This supplies what they lack,
// and notes in the header which orders are therefore not real. Private to the readers of histories.
#pragma once

#include <optional>
#include <string>

#include "checkers/history/txn_steps.h"

namespace assay {

// Whether it is a non-empty list of steps. A read may lack its value, as in [:r key].
bool looks_like_steps(const Value& value);

class ElleForms {
 public:
  // For each line of a client, in file order. A message if it does not fit the lines before.
  std::optional<std::string> complete(Op& op, bool has_process);
  // If so, each line needs invocation_of() before it.
  bool lacks_invocations() const { return lacks_invocations_; }
  static Op invocation_of(const Op& completion);
  const TxnSteps& invocation_of(const TxnSteps& completion);  // until the next call
  void describe(HistoryHeader& header) const;

 private:
  bool has_started_ = false, lacks_invocations_ = false, lacks_processes_ = false;
  bool is_open_ = false;
  int64_t completed_ = 0;
  TxnSteps invoked_;
};

}  // namespace assay
