#include "checkers/program/alterations.h"

#include <algorithm>
#include <map>

#include "checkers/linearizable/register/key_history.h"

namespace assay {
namespace {

// They keep the shape of the value, because a check may count on that. So null has none: rejecting
// a result where there never is one would show nothing.
Value::Array variants_of(const Value& value) {
  constexpr int64_t kFar = int64_t{1} << 40;
  if (value.is_bool()) return {!value.as_bool()};
  if (value.is_int()) return {value.as_int() ^ kFar, ~value.as_int()};
  if (value.is_double()) return {-value.as_double() - 1};
  if (value.is_string()) return {std::string(value.as_text()) + "0"};
  Value::Array variants;
  if (value.is_array() && !value.as_array().empty()) {
    const Value::Array& items = value.as_array();
    for (const Value& last : variants_of(items.back())) {
      Value::Array changed = items;
      changed.back() = last;
      variants.push_back(Value::array(std::move(changed)));
    }
    variants.push_back(Value::array({items.begin() + 1, items.end()}));
    variants.push_back(Value::array({items.rbegin(), items.rend()}));
  }
  for (size_t i = 0; value.is_object() && i < value.as_object().size() && variants.size() < 16;
       ++i) {
    for (const Value& member : variants_of(value.as_object()[i].second)) {
      Value::Object changed = value.as_object();
      changed[i].second = member;
      variants.push_back(Value::object(std::move(changed)));
    }
  }
  return variants;
}

History with_completion(const History& history, const linearizable::KeyGroup& key,
                        Position position, const Op& completion) {
  std::map<Position, Op> lines{{position, completion}};
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    lines.emplace(op.invoke_position(), op.invocation());
    if (op.return_position() != kOpen) lines.emplace(op.return_position(), op.completion());
  }
  HistoryBuilder builder;
  builder.set_header(history.header());
  builder.allow_decreasing_times();
  for (const auto& line : lines)
    if (!builder.add(line.second)) return {};  // the format has no such result
  return builder.build();
}

// `others`: the key's successful operations of the same name.
std::vector<Op> wrong_completions(const Operation& op, const std::vector<Operation>& others) {
  // A result that repeats the argument is the protocol's, not the store's.
  const bool is_echo = std::ranges::all_of(
      others, [](const Operation& one) { return one.result() == one.argument(); });
  Value::Array results = variants_of(op.result());
  results.insert(results.begin(), {others.front().result(), others.back().result()});
  std::vector<Op> completions;
  for (const Value& result : results)
    if (!is_echo && result != op.result()) completions.emplace_back(op.completion()).value = result;
  Op& failed = completions.emplace_back(op.completion());
  failed.type = OpType::kFail;
  failed.value = op.argument();
  return completions;
}

}  // namespace

bool rejects_an_alteration(const History& history,
                           const std::function<bool(const History&)>& rejects) {
  constexpr size_t kKeysMax = 100;
  std::vector<linearizable::KeyGroup> keys = linearizable::group_by_key(history);
  keys.resize(std::min(keys.size(), kKeysMax));
  for (const linearizable::KeyGroup& key : keys) {
    std::map<std::string_view, std::vector<Operation>> by_name;
    for (const uint32_t id : key.ids)
      if (history[id].type() == OpType::kOk) by_name[history[id].f().text()].push_back(history[id]);
    for (const auto& [name, ops] : by_name)
      for (const Operation& op : {ops.front(), ops[ops.size() / 2], ops.back()})
        for (const Op& completion : wrong_completions(op, ops))
          if (rejects(with_completion(history, key, op.return_position(), completion))) return true;
  }
  return false;
}

}  // namespace assay
