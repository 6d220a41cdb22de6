#include "harness/run/value_sizes.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/api_call.h"
#include "checkers/history/audit_write.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "harness/plan/plan.h"
#include "targets/api/guarded_transactions.h"
#include "workloads/churn.h"

namespace assay {
namespace {

constexpr int64_t kOrdinaryBytesMax = 64 << 10;
constexpr int64_t kLargeBytesMax = 2 << 20;  // more would not arrive within an operation's timeout
constexpr int64_t kQuoteBytes = 2;
constexpr int64_t kTableEntryBytes = 200;

// In [high / 2^octaves, high], each octave equally likely.
int64_t size_below(int64_t high, int octaves, Rng& rng) {
  const int64_t top = high >> rng.below(octaves);
  return rng.between(top / 2, top);
}

// The serial number makes it unique. Random filler exposes blocks that were moved or repeated.
std::string padded_text(size_t serial, int64_t size, Rng& rng) {
  std::string text = fmt::format("#{}:", serial);
  while (std::ssize(text) + kQuoteBytes < size) text += static_cast<char>('a' + rng.below(26));
  return text;
}

// Converts the value that follows the key in each row of a list or transaction.
Value convert_rows(const Value& rows, size_t key_column,
                   const std::function<Value(Symbol, const Value&)>& convert) {
  if (!rows.is_array()) return rows;
  Value::Array converted = rows.as_array();
  for (Value& row : converted) {
    if (!row.is_array() || row.as_array().size() < key_column + 2) continue;
    Value::Array columns = row.as_array();
    if (!columns[key_column].is_string()) continue;
    columns[key_column + 1] = convert(columns[key_column].as_symbol(), columns[key_column + 1]);
    row = Value::array(std::move(columns));
  }
  return Value::array(std::move(converted));
}

class ValueSizeClient final : public Client {
 public:
  ValueSizeClient(std::shared_ptr<ValueSizes> sizes, std::unique_ptr<Client> client)
      : sizes_(std::move(sizes)), client_(std::move(client)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    sent_ = sizes_->encode(op);
    client_->invoke(sent_, [sizes = sizes_, op, done = std::move(done)](Op completion) {
      done(sizes->decode(op, std::move(completion)));
    });
  }
  bool usable() const override { return client_->usable(); }

 private:
  const std::shared_ptr<ValueSizes> sizes_;
  Op sent_;
  const std::unique_ptr<Client> client_;
};

}  // namespace

ValueSizes::ValueSizes(int64_t bytes_max, Rng rng, int64_t budget_bytes)
    : bytes_max_(bytes_max), rng_(rng), budget_bytes_(budget_bytes) {}

ValueSizes::ValueSizes(ValuePadding padding)
    : padding_(std::move(padding)), bytes_max_(0), rng_(0), budget_bytes_(0) {}

// No size: the value stays as it is. Ordinary keys average about 130 bytes, which keeps snapshots
// cheap.
std::optional<int64_t> ValueSizes::pick_size(Symbol key, Rng& rng) {
  if (key.text() == kLargestValueKey) return bytes_max_;
  if (budget_bytes_ <= 0) return std::nullopt;
  if (key.text() == kLargeValueKey)
    return large_values_++ % 2 == 0 ? bytes_max_ : size_below(bytes_max_, 6, rng);
  if (key.text() == kKeptLargeKey) return kOrdinaryBytesMax + size_below(8 << 10, 3, rng);
  if (key.text() == kKeptMediumKey) return size_below(kOrdinaryBytesMax, 3, rng);
  if (rng.chance(1, 2000)) return size_below(kOrdinaryBytesMax, 3, rng);
  if (rng.chance(1, 25)) return size_below(8 << 10, 5, rng);
  if (rng.chance(1, 25)) return 0;
  if (rng.chance(1, 4)) return size_below(256, 5, rng);
  return std::nullopt;
}

Value ValueSizes::encode(Symbol key, const Value& value) {
  if (padding_) return padding_->encode(key, value);
  if (value.is_null()) return value;
  std::pair id(key, value.normalized().to_json());
  if (const auto known = texts_.find(id); known != texts_.end()) return known->second;
  // The choice follows from key and value, so unchanged values need no table entry.
  Rng rng = rng_.stream(key.text()).stream(id.second);
  const auto size = pick_size(key, rng);
  // Strings are always replaced, so that any unknown string from the store is damage.
  if (!size && !value.is_string()) return value;
  Symbol text;
  if (size != 0 || values_.contains({key, text}))
    text = Symbol(padded_text(texts_.size(), std::min(size.value_or(0), bytes_max_), rng));
  budget_bytes_ -= std::ssize(text.text()) + std::ssize(id.second) + kTableEntryBytes;
  texts_.emplace(std::move(id), text);
  values_.emplace(std::pair(key, text), value);
  return text;
}

Value ValueSizes::decode(Symbol key, const Value& stored) const {
  if (padding_) return padding_->decode(key, stored);
  if (stored.is_string()) {
    const auto known = values_.find({key, stored.as_symbol()});
    return known != values_.end() ? known->second : describe_damage(key, stored.as_text());
  }
  const std::string json = stored.normalized().to_json();
  return texts_.contains({key, json}) ? describe_damage(key, json) : stored;
}

std::string ValueSizes::describe_damage(Symbol key, std::string_view found) const {
  // Clients return stored bytes that are not JSON as text, so a truncated string keeps its quote.
  if (found.starts_with("\"#")) found.remove_prefix(1);
  for (auto it = values_.lower_bound({key, Symbol()});
       it != values_.end() && it->first.first == key; ++it) {
    const std::string_view text = it->first.second.text();
    if (text.empty() || !found.starts_with(text.substr(0, text.find(':') + 1))) continue;
    const auto difference = std::mismatch(text.begin(), text.end(), found.begin(), found.end());
    return fmt::format("damaged value {}: wrote {} bytes, read {}, first difference at byte {}",
                       it->second.to_json(), text.size(), found.size(),
                       difference.first - text.begin());
  }
  return fmt::format("damaged value: {} bytes never written to this key{}{}", found.size(),
                     found.empty() ? "" : ", starting with ", found.substr(0, 16));
}

Op ValueSizes::encode(Op invocation) {
  Value& value = invocation.value;
  if (invocation.f == f::write || stores_message(invocation.f) || invocation.f == f::ack) {
    value = encode(invocation.key, value);
  } else if (invocation.f == f::cas) {
    const Value from = encode(invocation.key, value.as_array()[0]);
    value = Value::pair(from, encode(invocation.key, value.as_array()[1]));
  } else if (invocation.f == f::txn) {
    value = convert_rows(value, 1, [this](Symbol key, const Value& v) { return encode(key, v); });
  }
  return invocation;
}

Op ValueSizes::decode(const Op& invocation, Op completion) const {
  Value& value = completion.value;
  if (invocation.f == f::read) {
    value = decode(invocation.key, value);
  } else if (invocation.f == f::list) {
    value = convert_rows(value, 0, [this](Symbol key, const Value& v) { return decode(key, v); });
  } else if (invocation.f == f::dequeue) {
    if (!value.is_null()) value = decode(invocation.key, value);
  } else if (invocation.f == f::log_poll && completion.type == OpType::kOk) {
    Value::Array records = value.as_array();
    for (Value& pair : records)
      pair = Value::pair(pair.as_array()[0], decode(invocation.key, pair.as_array()[1]));
    value = Value::array(std::move(records));
  } else if ((invocation.f == f::log_append && completion.type == OpType::kOk) ||
             is_multi_step(invocation.f) || is_api_call(invocation.f) ||
             is_lease_call(invocation.f) || watch_scope_in(invocation.value)) {
    return completion;
  } else if (invocation.f != f::watch) {
    value = invocation.value;
  } else if (auto seen = watch_seen(value); seen && !seen->events.empty()) {
    for (WatchedEvent& event : seen->events) {
      event.value = decode(event.key, event.value);
      if (event.before) event.before->value = decode(event.key, event.before->value);
    }
    value = to_value(*seen);
  }
  return completion;
}

std::shared_ptr<ValueSizes> plan_value_sizes(const Plan& plan) {
  const int64_t limit = std::min(plan.target->claims().value_bytes_max, kLargeBytesMax);
  if (limit == 0 || plan.own_workload || follows_script(plan.spec.workload)) return nullptr;
  const Rng rng = Rng(plan.seed).stream("values");
  if (plan.spec.value_bytes > 0)
    return std::make_shared<ValueSizes>(ValuePadding(std::min(plan.spec.value_bytes, limit), rng));
  return plan.spec.vary_values ? std::make_shared<ValueSizes>(limit, rng) : nullptr;
}

std::optional<std::string> untested_value_sizes(const Plan& plan) {
  if (!plan.spec.vary_values && plan.spec.value_bytes == 0) return std::nullopt;
  const int64_t limit = plan.target->claims().value_bytes_max;
  if (limit == 0) return "value sizes: the target states no limit (claims.value_bytes_max)";
  if (plan.own_workload) return "value sizes: the workload draws its own values";
  if (follows_script(plan.spec.workload)) return "value sizes: a script specifies its own values";
  if (std::ranges::any_of(plan.load->ops(), is_multi_step) &&
      !needs_guarded_transactions(*plan.target))
    return "value sizes: transactions write only integers";
  if (plan.spec.value_bytes > limit)
    return fmt::format("values over {} bytes: that is the target's limit", limit);
  if (plan.spec.value_bytes > 0) return std::nullopt;
  if (plan.spec.workload != kChurnName && limit > kOrdinaryBytesMax)
    return fmt::format("values over {} KiB: only the churn workload writes them",
                       kOrdinaryBytesMax >> 10);
  if (limit > kLargeBytesMax)
    return fmt::format("values over {} MiB: --vary-values writes none", kLargeBytesMax >> 20);
  return std::nullopt;
}

Callback<std::unique_ptr<Client>> with_value_sizes(std::shared_ptr<ValueSizes> sizes,
                                                   Callback<std::unique_ptr<Client>> done) {
  if (!sizes) return done;
  return
      [sizes = std::move(sizes), done = std::move(done)](Result<std::unique_ptr<Client>> client) {
        if (client) *client = std::make_unique<ValueSizeClient>(sizes, std::move(*client));
        done(std::move(client));
      };
}

}  // namespace assay
