// --vary-values: the store holds texts of many sizes while the history keeps the workload's small
// values. The mapping is one to one per key, so compare-and-set keeps its meaning, and a damaged
// text reads back as a value that nobody wrote. Single-threaded.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "checkers/base/rng.h"
#include "harness/run/value_padding.h"
#include "targets/api/target.h"

namespace assay {

struct Plan;

class ValueSizes {
 public:
  // `bytes_max` bounds a text as JSON, with its quotes. Texts are interned and never freed, so new
  // values go to the store unchanged once `budget_bytes` are used.
  ValueSizes(int64_t bytes_max, Rng rng, int64_t budget_bytes = int64_t{256} << 20);
  // Gives all values one size instead.
  explicit ValueSizes(ValuePadding padding);

  // The invocation as the store gets it.
  Op encode(Op invocation);
  // The store's completion as the history gets it. `invocation` is the one before encode().
  Op decode(const Op& invocation, Op completion) const;

 private:
  Value encode(Symbol key, const Value& value);
  Value decode(Symbol key, const Value& stored) const;
  std::optional<int64_t> pick_size(Symbol key, Rng& rng);
  std::string describe_damage(Symbol key, std::string_view found) const;

  const std::optional<ValuePadding> padding_;
  const int64_t bytes_max_;
  const Rng rng_;
  int64_t budget_bytes_;
  int64_t large_values_ = 0;
  std::map<std::pair<Symbol, std::string>, Symbol> texts_;  // by key and the value's JSON
  std::map<std::pair<Symbol, Symbol>, Value> values_;       // by key and text
};

// Null unless the plan asks for varied or padded values and can have them.
std::shared_ptr<ValueSizes> plan_value_sizes(const Plan& plan);
// The sizes that the plan asks for and cannot have, as a line for the run's "not tested".
std::optional<std::string> untested_value_sizes(const Plan& plan);

// Passes `done` a client that encodes and decodes with `sizes`, or the same client if that is null.
Callback<std::unique_ptr<Client>> with_value_sizes(std::shared_ptr<ValueSizes> sizes,
                                                   Callback<std::unique_ptr<Client>> done);

}  // namespace assay
