#include "harness/run/value_padding.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay {

ValuePadding::ValuePadding(int64_t bytes, Rng rng) : rng_(rng) {
  constexpr int kFillers = 64;
  constexpr int64_t kValueBytes = 32;  // for the value, brackets and quotes
  for (int i = 0; i < kFillers; ++i) {
    std::string text = "#";
    while (std::ssize(text) + kValueBytes < bytes) text += static_cast<char>('a' + rng.below(26));
    fillers_.emplace_back(text);
  }
}

Symbol ValuePadding::filler_of(Symbol key, const Value& value) const {
  Rng choice = rng_.stream(key.text()).stream(value.normalized().to_json());
  return fillers_[choice.below(fillers_.size())];
}

Value ValuePadding::encode(Symbol key, const Value& value) const {
  return value.is_null() ? value : Value::pair(value, filler_of(key, value));
}

Value ValuePadding::decode(Symbol key, const Value& stored) const {
  // Clients return stored bytes that are not JSON as text.
  if (stored.is_string())
    return fmt::format("damaged value: {} bytes, starting with {:.16}", stored.as_text().size(),
                       stored.as_text());
  // The lists that `add` and `append` build are not padded.
  if (!stored.is_array() || stored.as_array().size() != 2 || !stored.as_array()[1].is_string())
    return stored;
  const Value& value = stored.as_array()[0];
  const Symbol wrote = filler_of(key, value), read = stored.as_array()[1].as_symbol();
  if (read == wrote) return value;
  const std::string_view expected = wrote.text();
  return fmt::format(
      "damaged value {:.40}: wrote {} bytes of padding, read {}, first difference at byte {}",
      value.to_json(), expected.size(), read.text().size(),
      std::ranges::mismatch(expected, read.text()).in1 - expected.begin());
}

}  // namespace assay
