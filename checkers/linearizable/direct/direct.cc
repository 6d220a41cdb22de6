#include "checkers/linearizable/direct/direct.h"

#include <algorithm>

#include "checkers/history/message_calls.h"
#include "checkers/linearizable/direct/direct_part.h"
#include "checkers/models/registry.h"

namespace assay::linearizable {
namespace {

// The same selection as general_problem.cc makes with the model's role().
std::vector<KeyOp> live_operations(const History& history, const PartGroup& group,
                                   const GeneralOptions& view) {
  static const Symbol kGet("get");
  const bool reads_claimed = judges_reads(history);
  const bool null_is_value = history.header().null_read_is_value;
  std::vector<KeyOp> ops;
  ops.reserve(group.ids.size());
  for (const uint32_t id : group.ids) {
    const Operation operation = history[id];
    KeyOp op{.f = Call::kWrite,
             .type = operation.type(),
             .id = id,
             .call = operation.invoke_position(),
             .ret = operation.return_position()};
    if (op.call >= view.end) break;
    if (op.type == OpType::kFail && !std::ranges::binary_search(view.unknown, id)) continue;
    if (op.type != OpType::kOk || op.ret >= view.end) {
      op.type = OpType::kInfo;
      op.ret = kOpen;
    }
    if (const Symbol f = operation.f();
        f == f::read || f == kGet || (f == f::dequeue && op.type == OpType::kOk)) {
      if (op.type != OpType::kOk || (!reads_claimed && f != f::dequeue)) continue;
      if (!null_is_value && operation.result_scalar() == Scalar{}) continue;
      op.f = Call::kRead;
    }
    ops.push_back(op);
  }
  return ops;
}

}  // namespace

void DirectPart::set_change(size_t index, uint32_t to) {
  KeyOp& op = key.ops[index];
  op.f = Call::kCas;
  op.value = numbered_state(to - 1);
  op.next = numbered_state(to);
}

DirectResult DirectPart::refuted(const std::vector<size_t>& indexes, std::string cause) const {
  DirectResult result{.found = {.outcome = Outcome::kInvalid, .stage = Stage::kUnique},
                      .cause = std::move(cause)};
  for (const size_t index : indexes) {
    result.witness.push_back(key.ops[index].id);
    if (is_read(index)) result.last = std::max(result.last, key.ops[index].ret);
  }
  std::ranges::sort(result.witness);
  result.witness.erase(std::unique(result.witness.begin(), result.witness.end()),
                       result.witness.end());
  return result;
}

std::optional<DirectResult> DirectPart::check_register(std::vector<size_t>& conflict) const {
  const KeyResult checked = judge_key(key, {.search = options, .want_order = options.want_order});
  if (checked.found.outcome == Outcome::kUnknown) return std::nullopt;
  DirectResult result{.found = checked.found};
  for (const uint32_t index : checked.order) result.order.push_back(key.ops[index].id);
  for (const Position position : checked.conflict) {
    const auto op = std::ranges::find_if(
        key.ops, [&](const KeyOp& each) { return each.call == position || each.ret == position; });
    conflict.push_back(static_cast<size_t>(op - key.ops.begin()));
  }
  return result;
}

std::string brief_json(const Value& value) {
  constexpr size_t kBytesMax = 60;
  std::string json = value.to_json();
  if (json.size() <= kBytesMax) return json;
  size_t end = kBytesMax;
  while ((json[end] & 0xc0) == 0x80) --end;
  return json.substr(0, end) + "...";
}

std::optional<DirectResult> check_directly(const History& history, const assay::Model& model,
                                           const PartGroup& group, const GeneralOptions& view,
                                           const SearchOptions& options) {
  const auto check = &model == &set_model()              ? check_unique_adds
                     : &model == &kv_model()             ? check_unique_appends
                     : &model == &multi_register_model() ? check_unique_transactions
                     : &model == &fifo_queue_model()     ? check_unique_messages
                                                         : nullptr;
  if (check == nullptr) return std::nullopt;
  DirectPart part{history,
                  group.part,
                  options,
                  {.conventions = {.initial = numbered_state(0)},
                   .ops = live_operations(history, group, view)}};
  size_t unknown = 0;
  bool has_read = false;
  for (const KeyOp& op : part.key.ops) {
    unknown += op.type == OpType::kInfo;
    has_read = has_read || op.f == Call::kRead;
  }
  std::optional<DirectResult> result = check(part);
  if (!result) return result;
  result->events = 2 * part.key.ops.size() - unknown;
  result->unknown = unknown;
  result->observed = result->observed || has_read;
  return result;
}

}  // namespace assay::linearizable
