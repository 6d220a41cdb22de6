#include "checkers/cluster/no_op_writes.h"

#include <algorithm>

namespace assay {
namespace {

bool compares_values(const Operation& op) {
  const Value argument = op.argument();
  return op.f() == f::cas && argument.is_array() && argument.as_array().size() == 2;
}

bool stores_value(const Operation& op) { return op.f() == f::write || op.f() == f::cas; }

std::pair<Symbol, uint64_t> stored_by(const Operation& op) {
  const Value argument = op.argument();
  return {op.key(), compares_values(op) ? argument.as_array()[1].hash() : argument.hash()};
}

}  // namespace

bool NoOpWrites::may_include(const Operation& op) {
  if (!stores_value(op)) return op.f() == f::delete_;
  if (compares_values(op)) {
    const Value pair = op.argument();
    return pair.as_array()[0] == pair.as_array()[1];
  }
  if (writers_.empty()) index_writers();
  return std::ranges::any_of(writers_[stored_by(op)], [&](size_t other) {
    return other != op.id() && history_[other].invoke_position() < op.return_position();
  });
}

bool NoOpWrites::excludes_one_of(const Operation& earlier, const Operation& later) {
  if (earlier.f() == f::cas || later.f() != f::write || stored_by(earlier) == stored_by(later) ||
      earlier.return_position() > later.invoke_position())
    return false;
  if (writers_.empty()) index_writers();
  return std::ranges::none_of(writers_[stored_by(later)], [&](size_t id) {
    const Operation other = history_[id];
    return id != later.id() && other.invoke_position() < later.return_position() &&
           (other.type() == OpType::kInfo || other.return_position() > earlier.invoke_position());
  });
}

void NoOpWrites::index_writers() {
  for (size_t id = 0; id < history_.size(); ++id) {
    const Operation op = history_[id];
    if (!stores_value(op) || op.type() == OpType::kFail) continue;
    writers_[stored_by(op)].push_back(id);
  }
}

}  // namespace assay
