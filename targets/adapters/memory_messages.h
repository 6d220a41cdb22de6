// The logs and queues of the target `memory-broker`.
#pragma once

#include <cstdint>
#include <deque>
#include <unordered_map>
#include <vector>

#include "checkers/history/message_calls.h"

namespace assay {

class MemoryMessages {
 public:
  explicit MemoryMessages(Delivery delivery) : delivery_(delivery) {}

  // Takes effect now, and gives the completion.
  Op apply(const Op& op);

  // For negative controls: each answers as apply() might, and changes nothing.
  Op acknowledge_only(const Op& op);
  Op deliver_again(const Op& op);

 private:
  struct Held {
    Value message;
    int64_t until = 0;  // in dequeues, so that no clock is needed
  };
  struct Queue {
    std::deque<Value> ready;
    std::deque<Held> held;
    int64_t dequeues = 0;
    Value last;  // to be delivered
  };

  Value poll(const Op& op);
  Value dequeue(Queue& queue) const;

  Delivery delivery_;
  std::unordered_map<Symbol, std::vector<Value>> logs_;
  std::unordered_map<Symbol, Queue> queues_;
};

}  // namespace assay
