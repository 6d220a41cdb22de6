// What counts as a write and as an answer. The pacer waits for these, and the checks of progress
// demand them, so both use this one definition.
#pragma once

#include <string_view>

#include "checkers/history/api_call.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/txn_steps.h"
#include "checkers/history/vocabulary.h"

namespace assay::op_class {

// A transaction with steps writes only if one of them does.
inline bool always_writes(Symbol what) {
  return what == f::write || what == f::cas || what == f::delete_ || what == f::txn ||
         what == f::add || what == f::append || what == f::api_write || what == f::lease_grant ||
         what == f::lease_revoke || stores_message(what);
}

inline bool writes(const Op& op) {
  if (const auto declared = declares_change(op.extra)) return *declared;
  return is_multi_step(op.f) ? has_write_step(op.value) : always_writes(op.f);
}

// It returns the state of some keys, and changes nothing.
inline bool looks_up(const Operation& op) {
  return op.f() == f::read || op.f() == f::log_poll ||
         declares_change(op.invoke_extra()) == false ||
         (is_multi_step(op.f()) && !has_write_step(op.argument()));
}

inline bool decides(OpType type, std::string_view error) {
  return type == OpType::kOk ||
         (type == OpType::kFail && (error.empty() || error == "conflict" || error == "mismatch" ||
                                    api_error::is_answer(error)));
}

inline bool redirects(OpType type, std::string_view error) {
  return type == OpType::kFail && error == "not-leader";
}

inline std::string_view error_of(const Op& completion) {
  return completion.error ? completion.error->cls.text() : "";
}

}  // namespace assay::op_class
