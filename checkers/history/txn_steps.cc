#include "checkers/history/txn_steps.h"

#include <algorithm>
#include <array>
#include <bit>

#include "checkers/history/history_store.h"
#include "checkers/history/packed_scalars.h"

namespace assay {
namespace {

using namespace packed_scalars;

struct StepWord {
  Symbol word;
  StepKind kind;
};

const std::array<StepWord, 5>& step_words() {
  static const std::array<StepWord, 5> words = {{{Symbol("r"), StepKind::kRead},
                                                 {Symbol("append"), StepKind::kAppend},
                                                 {Symbol("w"), StepKind::kWrite},
                                                 {Symbol("read"), StepKind::kRead},
                                                 {Symbol("write"), StepKind::kWrite}}};
  return words;
}

const StepWord* word_of_step(const Value& step) {
  if (!step.is_array() || step.as_array().empty() || !step.as_array()[0].is_string())
    return nullptr;
  const auto& words = step_words();
  const auto* found = std::ranges::find(words, step.as_array()[0].as_symbol(), &StepWord::word);
  return found == words.end() ? nullptr : found;
}

std::span<const Value> elements_or_itself(const Value& value) {
  return value.is_array() ? std::span<const Value>(value.as_array()) : std::span(&value, 1);
}

// The word's number, the key, 0 or the length of the list plus 1, and the values.
bool put_step(const Value& step, std::string& bytes) {
  const StepWord* word = word_of_step(step);
  if (word == nullptr || step.as_array().size() != 3) return false;
  bytes += static_cast<char>(word - step_words().data());
  if (!put_scalar(step.as_array()[1], bytes)) return false;
  const Value& value = step.as_array()[2];
  put_varint(value.is_array() ? value.as_array().size() + 1 : 0, bytes);
  return std::ranges::all_of(elements_or_itself(value),
                             [&](const Value& element) { return put_scalar(element, bytes); });
}

}  // namespace

std::optional<StepKind> step_kind(const Value& step) {
  const StepWord* word = word_of_step(step);
  return word == nullptr ? std::nullopt : std::optional(word->kind);
}

bool is_list_of_steps(const Value& value) {
  return value.is_array() && !value.as_array().empty() &&
         std::ranges::all_of(value.as_array(), [](const Value& step) {
           return word_of_step(step) != nullptr && step.as_array().size() == 3;
         });
}

bool has_write_step(const Value& steps) {
  return steps.is_array() && std::ranges::any_of(steps.as_array(), [](const Value& step) {
           return step_kind(step).value_or(StepKind::kRead) != StepKind::kRead;
         });
}

bool flatten_steps(const Value& value, TxnSteps& flat) {
  flat.steps.clear();
  flat.values.clear();
  if (!value.is_array()) return false;
  for (const Value& step : value.as_array()) {
    const std::optional<StepKind> kind = step_kind(step);
    if (!kind) return false;
    const Value::Array& parts = step.as_array();
    if (parts.size() != 3 && (parts.size() != 2 || kind != StepKind::kRead)) return false;
    const std::optional<Scalar> key = plain_scalar(parts[1]);
    if (!key) return false;
    const Value carried = parts.size() == 3 ? parts[2] : Value();
    const std::span<const Value> elements = elements_or_itself(carried);
    flat.steps.push_back({*kind, carried.is_array(), *key,
                          static_cast<uint32_t>(flat.values.size()),
                          static_cast<uint32_t>(elements.size())});
    for (const Value& element : elements) {
      const std::optional<Scalar> scalar = plain_scalar(element);
      if (!scalar) return false;
      flat.values.push_back(*scalar);
    }
  }
  return true;
}

std::optional<Scalar> plain_scalar(const Value& value) {
  const auto scalar = [](SlotKind kind, int64_t bits) {
    return Scalar{static_cast<uint8_t>(kind), bits};
  };
  if (value.is_int()) return scalar(SlotKind::kInt, value.as_int());
  if (value.is_null()) return Scalar();
  if (value.is_string()) return scalar(SlotKind::kString, value.as_symbol().id());
  if (value.is_bool()) return scalar(SlotKind::kBool, value.as_bool() ? 1 : 0);
  if (!value.is_double()) return std::nullopt;
  const std::optional<int64_t> whole = whole_number(value.as_double());
  return whole ? scalar(SlotKind::kInt, *whole)
               : scalar(SlotKind::kDouble, std::bit_cast<int64_t>(value.as_double()));
}

Value plain_value(Scalar scalar) {
  switch (static_cast<SlotKind>(scalar.kind)) {
    case SlotKind::kBool:
      return scalar.bits != 0;
    case SlotKind::kInt:
      return scalar.bits;
    case SlotKind::kDouble:
      return std::bit_cast<double>(scalar.bits);
    case SlotKind::kString:
      return Symbol::from_id(static_cast<uint32_t>(scalar.bits));
    default:
      ASSAY_CHECK(scalar.kind == 0, "a scalar of kind %d has no value of its own", scalar.kind);
      return {};
  }
}

bool pack_steps(const Value& value, std::string& bytes) {
  if (!value.is_array() || value.as_array().empty()) return false;
  const size_t start = bytes.size();
  put_varint(value.as_array().size(), bytes);
  if (std::ranges::all_of(value.as_array(), [&](const Value& s) { return put_step(s, bytes); }))
    return true;
  bytes.resize(start);
  return false;
}

void pack_flat_steps(const TxnSteps& flat, std::string& bytes) {
  struct Cursor {  // faster than appending each byte
    char* at;
    void operator+=(char byte) { *at++ = byte; }
  };
  constexpr size_t kScalarBytesMax = 11;
  const size_t start = bytes.size();
  bytes.resize(start + kScalarBytesMax * (1 + 2 * flat.steps.size() + flat.values.size()));
  Cursor out{bytes.data() + start};
  const auto& words = step_words();
  put_varint(flat.steps.size(), out);
  for (const TxnStep& step : flat.steps) {
    out += static_cast<char>(std::ranges::find(words, step.kind, &StepWord::kind) - words.begin());
    put_scalar(step.key, out);
    put_varint(step.is_list ? step.count + 1 : 0, out);
    for (const Scalar value : flat.values_of(step)) put_scalar(value, out);
  }
  bytes.resize(out.at - bytes.data());
}

void unpack_steps(const char* bytes, TxnSteps& flat) {
  const auto& words = step_words();
  flat.values.clear();
  flat.steps.resize(take_varint(bytes));
  for (TxnStep& step : flat.steps) {
    step.kind = words[static_cast<uint8_t>(*bytes++)].kind;
    step.key = take_scalar(bytes);
    const auto length = static_cast<uint32_t>(take_varint(bytes));
    step.is_list = length > 0;
    step.first = static_cast<uint32_t>(flat.values.size());
    step.count = step.is_list ? length - 1 : 1;
    for (uint32_t i = 0; i < step.count; ++i) flat.values.push_back(take_scalar(bytes));
  }
}

Value unpack_steps(const char* bytes) {
  Value::Array steps(take_varint(bytes));
  for (Value& step : steps) {
    const Symbol word = step_words()[static_cast<uint8_t>(*bytes++)].word;
    const Value key = plain_value(take_scalar(bytes));
    const uint64_t length = take_varint(bytes);
    Value::Array list(length == 0 ? 1 : length - 1);
    for (Value& element : list) element = plain_value(take_scalar(bytes));
    step = Value::array({word, key, length == 0 ? list[0] : Value::array(list)});
  }
  return Value::array(std::move(steps));
}

}  // namespace assay
