// The operations on logs and queues, and what a queue promises. docs/reference/protocol.md
// specifies them. An operation's key names its log or queue.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/history/op.h"

namespace assay {

namespace f {
inline const Symbol log_append{"log-append"}, log_poll{"log-poll"};
inline const Symbol enqueue{"enqueue"}, dequeue{"dequeue"}, ack{"ack"};
}  // namespace f

inline bool is_log_call(Symbol what) { return what == f::log_append || what == f::log_poll; }
inline bool is_queue_call(Symbol what) {
  return what == f::enqueue || what == f::dequeue || what == f::ack;
}
inline bool is_message_call(Symbol what) { return is_log_call(what) || is_queue_call(what); }
inline bool stores_message(Symbol what) { return what == f::log_append || what == f::enqueue; }

// The result of a poll: [[offset, record], ...], with integers from 0 as offsets.
bool is_list_of_records(const Value& value);

struct PolledRecord {
  int64_t offset = 0;
  Value value;
};
// Replaces `records`. False if the value is not a list of records.
bool flatten_records(const Value& value, std::vector<PolledRecord>& records);

// An operation that only looks at a key, or else at a log or queue, for a store with these.
Op first_look(std::span<const Symbol> served, Symbol key);

enum class Delivery : uint8_t { kAtLeastOnce, kAtMostOnce };
std::string_view to_string(Delivery delivery);
std::optional<Delivery> parse_delivery(std::string_view name);

struct QueueClaims {
  Delivery delivery = Delivery::kAtLeastOnce;
  bool fifo = false;
  // A message that was delivered and not acknowledged is available again within this time.
  Nanos redelivery_time = seconds(10);
};

// As the member `claims.queue` of a history's header.
Value to_value(const QueueClaims& claims);
std::optional<QueueClaims> queue_claims_in(const Value& header);
// An input error for claims that queue_claims_in() would drop, since other rules would then apply.
Result<void> validate_queue_claims(const Value& header);

}  // namespace assay
