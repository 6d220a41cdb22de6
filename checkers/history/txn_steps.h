// The steps of a transaction, such as [["append",3,7],["r",4,[1,2]]], in flat arrays.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "checkers/history/history.h"

namespace assay {

enum class StepKind : uint8_t { kRead, kWrite, kAppend };

struct TxnStep {
  StepKind kind = StepKind::kRead;
  bool is_list = false;  // its value is an array; otherwise it has exactly one value
  Scalar key;
  uint32_t first = 0, count = 0;  // in TxnSteps::values
};

struct TxnSteps {
  std::vector<TxnStep> steps;
  std::vector<Scalar> values;

  std::span<const Scalar> values_of(const TxnStep& step) const {
    return std::span(values).subspan(step.first, step.count);
  }
};

// Of a value that starts like a step: "r" or "read", "w" or "write", or "append".
std::optional<StepKind> step_kind(const Value& step);
// Whether it is a non-empty array of steps with three parts each.
bool is_list_of_steps(const Value& value);
bool has_write_step(const Value& steps);  // or an append
// False unless each step has a scalar key, and a scalar or an array of scalars as its value. A read
// may omit its value.
bool flatten_steps(const Value& value, TxnSteps& flat);

// Steps as Assay's own list-txn and register-txn operations spell them.
inline Value read_step(const Value& key) { return Value::array({"r", key, nullptr}); }
inline Value write_step(Symbol what, const Value& key, const Value& value) {
  return Value::array({what == f::list_txn ? "append" : "w", key, value});
}

// Scalars that are not composite.
std::optional<Scalar> plain_scalar(const Value& value);
Value plain_value(Scalar scalar);

// A History stores lists of steps as bytes, in a twentieth of the memory of Values. False, with
// nothing appended, if the value is not a list of steps that flatten_steps() takes.
bool pack_steps(const Value& value, std::string& bytes);
void pack_flat_steps(const TxnSteps& flat, std::string& bytes);  // spelt "r", "w" and "append"
void unpack_steps(const char* bytes, TxnSteps& flat);
Value unpack_steps(const char* bytes);

}  // namespace assay
