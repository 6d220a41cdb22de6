#include "checkers/history/message_calls.h"

#include <algorithm>

namespace assay {

bool is_list_of_records(const Value& value) {
  return value.is_array() && std::ranges::all_of(value.as_array(), [](const Value& pair) {
           return pair.is_array() && pair.as_array().size() == 2 && pair.as_array()[0].is_int() &&
                  pair.as_array()[0].as_int() >= 0;
         });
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

}  // namespace assay
