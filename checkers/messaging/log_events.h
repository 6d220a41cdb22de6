// The appends and polls of a history, log by log. It is in Assay's form (message_calls.h), or in
// that of Jepsen's and Maelstrom's kafka workload.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <vector>

#include "checkers/linearizable/value_numbers.h"
#include "checkers/messaging/message_findings.h"

namespace assay::messaging {

inline constexpr int64_t kNoOffset = -1;

struct LogRecord {
  Value value;
  uint32_t append = kNoOperation;
  bool is_acknowledged = false;
  int64_t acknowledged_at = kNoOffset;  // a kafka history may not say
};

struct Placement {
  int64_t offset = kNoOffset;
  uint32_t record = 0;  // in LogEvents::records
};

struct Poll {
  int64_t from = kNoOffset;  // none: the reader may begin anywhere
  int64_t first = 0;         // in LogEvents::polled
  uint32_t count = 0;
  uint32_t id = 0;
  uint32_t previous = kNoOperation;  // the poll that `from` was derived from
  bool is_final = false;             // never in the kafka form
};

// Clang 14 cannot compile libstdc++'s std::ranges::subrange.
struct PollResults {
  std::deque<Placement>::const_iterator first, last;

  auto begin() const { return first; }
  auto end() const { return last; }
};

struct LogEvents {
  Symbol key;
  // Deques, because a vector needs three times its size while it grows.
  std::deque<LogRecord> records;  // all that were appended or read
  std::deque<Poll> polls;         // successful ones
  std::deque<Placement> polled;
  linearizable::ValueNumbers numbers;  // of records
  uint32_t rewind = kNoOperation;      // the first assignment that seeks to its beginning

  PollResults results_of(const Poll& poll) const {
    const auto first = polled.begin() + poll.first;
    return {first, first + poll.count};
  }
};

enum class LogForm : uint8_t { kAssay, kKafka };

struct Logs {
  LogForm form = LogForm::kAssay;
  bool has_final_polls = false;  // failed ones count too
  std::vector<LogEvents> logs;
  bool polled_after_append = false;
  int64_t transactions = 0;  // operations with several steps
};

// The form that the operations show; nothing if they are not about logs.
std::optional<LogForm> log_form_of(const History& history);

// An input error for a malformed operation, or a record that is appended twice.
Result<Logs> read_logs(const History& history);
// The same errors, without the cost of keeping records and polls.
Result<void> validate_logs(const History& history);

}  // namespace assay::messaging
