#include "checkers/formats/independent_keys.h"

#include <utility>
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/large_integer.h"

namespace assay {
namespace {

bool is_tuple(const Value& value) {
  return value.is_array() && value.as_array().size() == 2 &&
         (value.as_array()[0].is_int() || value.as_array()[0].is_string());
}

bool is_flat_cas(const Op& op) {
  return op.f == f::cas && op.value.is_array() && op.value.as_array().size() == 3 &&
         (op.value.as_array()[0].is_int() || op.value.as_array()[0].is_string());
}

// What an invocation tells; nothing where it could be either.
std::optional<bool> tells(const Op& op) {
  if (!op.process.is_client() || op.type != OpType::kInvoke) return std::nullopt;
  if (op.key.empty() && is_flat_cas(op)) return true;
  if (!op.key.empty() || !is_tuple(op.value)) return false;
  const Value& second = op.value.as_array()[1];
  constexpr std::string_view kWithoutArgument[] = {"read", "r", "get", "dequeue", "drain", "acquire",
                                                   "release", "lock", "unlock", "generate", "delete"};
  if (second.is_null() && std::ranges::count(kWithoutArgument, op.f.text()) > 0) return true;
  if ((op.f == f::cas || op.f == f::txn) && second.is_array()) return true;
  return std::nullopt;
}

}  // namespace

Symbol key_named(const Value& key) {
  return key.is_string() && !is_large_integer(key) ? key.as_symbol() : Symbol(key.to_json());
}

std::optional<bool> IndependentKeys::told_by(const Op& op) {
  has_add_ = has_add_ || op.f == f::add;
  const std::optional<bool> told = tells(op);
  if (!has_add_ || op.f != f::read || told == false) return told;
  if (op.type != OpType::kOk || op.value.is_null()) return std::nullopt;
  return is_tuple(op.value);
}

Result<void> IndependentKeys::add(Op op, Place place) {
  if (decided_) return pass(std::move(op), place);
  const std::optional<bool> told = told_by(op);
  if (told == true && announces_) {
    guess_ = PairGuess::kSplit;
    collector_.warn(fmt::format("values such as {:.60} were read as Jepsen's [key value]",
                                op.value.to_json()));
  }
  waiting_bytes_ += sizeof(Waiting) + op.value.heap_bytes() + op.extra.heap_bytes();
  waiting_.push_back({std::move(op), place});
  if (told) {
    decided_at_ = place.line;
    return decide(*told);
  }
  constexpr uint64_t kStep = 1 << 16;
  if (waiting_.size() % kStep != 0) return {};
  return collector_.check_memory(place, 2 * waiting_bytes_);
}

Result<void> IndependentKeys::decide(bool keyed) {
  decided_ = keyed;
  for (Waiting& each : std::exchange(waiting_, {})) {
    if (auto passed = pass(std::move(each.op), each.place); !passed) return passed;
  }
  return {};
}

Result<void> IndependentKeys::finish() {
  if (decided_) return {};
  if (std::ranges::any_of(waiting_, [](const Waiting& each) { return each.op.process.is_client(); }))
    guess_ = PairGuess::kWhole;
  return decide(false);
}

Result<void> IndependentKeys::pass(Op op, Place place) {
  const bool completes_with_nothing = op.type != OpType::kInvoke && op.value.is_null();
  if (*decided_ && op.process.is_client() && op.key.empty() && !completes_with_nothing) {
    if (is_flat_cas(op)) {
      const Value::Array parts = op.value.as_array();
      op.value = Value::pair(parts[0], Value::pair(parts[1], parts[2]));
    }
    if (!is_tuple(op.value)) return misfit(op, place);
    const Value tuple = std::move(op.value);
    op.key = key_named(tuple.as_array()[0]);
    op.value = tuple.as_array()[1];
    if (auto mixed = key_types_.note(op, tuple.as_array()[0].is_int()))
      return collector_.error(place, *mixed);
  }
  return collector_.add(op, place);
}

Error IndependentKeys::misfit(const Op& op, Place place) const {
  std::string found = op.value.to_json();
  if (found.size() > 60) found = found.substr(0, 60) + "…";
  const std::string why =
      was_asked_ ? "--independent yes"
                 : "line " + std::to_string(decided_at_) + "; use --independent no to read values unchanged";
  return collector_.error(
      place, "expected [key value] as the value of each operation (" + why + "), found " + found);
}

}  // namespace assay
