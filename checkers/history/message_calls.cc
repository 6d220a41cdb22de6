#include "checkers/history/message_calls.h"

#include <algorithm>
#include <array>

#include "checkers/base/formatting.h"

namespace assay {

bool is_list_of_records(const Value& value) {
  return value.is_array() && std::ranges::all_of(value.as_array(), [](const Value& pair) {
           return pair.is_array() && pair.as_array().size() == 2 && pair.as_array()[0].is_int() &&
                  pair.as_array()[0].as_int() >= 0;
         });
}

bool flatten_records(const Value& value, std::vector<PolledRecord>& records) {
  records.clear();
  if (!is_list_of_records(value)) return false;
  for (const Value& pair : value.as_array())
    records.push_back({pair.as_array()[0].as_int(), pair.as_array()[1]});
  return true;
}

Op first_look(std::span<const Symbol> served, Symbol key) {
  const auto serves = [&](Symbol what) { return std::ranges::count(served, what) > 0; };
  if (!serves(f::read) && serves(f::log_poll)) return {.f = f::log_poll, .key = key, .value = 0};
  return {.f = !serves(f::read) && serves(f::dequeue) ? f::dequeue : f::read, .key = key};
}

std::string_view to_string(Delivery delivery) {
  return delivery == Delivery::kAtLeastOnce ? "at-least-once" : "at-most-once";
}

std::optional<Delivery> parse_delivery(std::string_view name) {
  for (const Delivery delivery : {Delivery::kAtLeastOnce, Delivery::kAtMostOnce})
    if (to_string(delivery) == name) return delivery;
  return std::nullopt;
}

Value to_value(const QueueClaims& claims) {
  return Value::object({{Symbol("delivery"), to_string(claims.delivery)},
                        {Symbol("fifo"), claims.fifo},
                        {Symbol("redelivery_time"), claims.redelivery_time.count}});
}

std::optional<QueueClaims> queue_claims_in(const Value& header) {
  const Value& queue = header["claims"]["queue"];
  const auto delivery = parse_delivery(queue.text_or("delivery", ""));
  if (!delivery) return std::nullopt;
  return QueueClaims{*delivery, queue.bool_or("fifo", false),
                     Nanos{std::max<int64_t>(0, queue.int_or("redelivery_time", 0))}};
}

Result<void> validate_queue_claims(const Value& header) {
  const auto wrong = [](std::string_view member, std::string_view expected, const Value& found) {
    return input_error(
        fmt::format("claims.{}: expected {}, found {:.60}", member, expected, found.to_json()));
  };
  const Value& claims = header["claims"];
  const std::array<std::string_view, 3> members{"delivery", "fifo", "redelivery_time"};
  for (const std::string_view member : members)
    if (!claims[member].is_null()) return wrong(member, "it in claims.queue", claims[member]);
  const Value& queue = claims["queue"];
  if (queue.is_null()) return {};
  if (!queue.is_object()) return wrong("queue", "an object", queue);
  for (const auto& [name, value] : queue.as_object())
    if (std::ranges::count(members, name.text()) == 0)
      return wrong("queue", "delivery, fifo or redelivery_time", Value(name));
  if (!parse_delivery(queue.text_or("delivery", "")))
    return wrong("queue.delivery", "at-least-once or at-most-once", queue["delivery"]);
  if (const Value& fifo = queue["fifo"]; !fifo.is_null() && !fifo.is_bool())
    return wrong("queue.fifo", "true or false", fifo);
  const Value& time = queue["redelivery_time"];
  if (!time.is_null() && (!time.is_int() || time.as_int() < 0))
    return wrong("queue.redelivery_time", "a whole number of nanoseconds", time);
  return {};
}

}  // namespace assay
