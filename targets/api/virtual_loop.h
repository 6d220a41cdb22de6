// VirtualLoop: a Loop in virtual time: nothing waits, the next event is always now. For tests, and
// for everything that runs against simulated nodes.
#pragma once

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include "targets/api/loop.h"

namespace assay {

class VirtualLoop : public Loop {
 public:
  ~VirtualLoop() override { clear(); }

  Nanos now() const final { return now_; }
  void at(Nanos time, std::function<void()> fn) final {
    if (free_.empty()) {
      free_.push_back(functions_.size());
      functions_.emplace_back();
    }
    functions_[free_.back()] = std::move(fn);
    queue_.push_back({std::max(time, now_).count, serial_++, free_.back()});
    free_.pop_back();
    std::push_heap(queue_.begin(), queue_.end(), Later{});
  }
  void post(std::function<void()> fn) final { at(now_, std::move(fn)); }

  // Runs the next event; false when there is none.
  bool step() {
    if (queue_.empty()) return false;
    std::pop_heap(queue_.begin(), queue_.end(), Later{});
    const Event event = queue_.back();
    queue_.pop_back();
    now_ = Nanos{event.time};
    const auto fn = std::exchange(functions_[event.slot], nullptr);
    free_.push_back(event.slot);
    fn();
    return true;
  }
  // Until nothing is left, or until the time has come.
  void run(Nanos until = kNever) {
    while (!queue_.empty() && queue_.front().time <= until.count) step();
    if (until != kNever && now_ < until) now_ = until;
  }
  // Destroys the pending events, and those that their destructors add.
  void clear() {
    while (!functions_.empty()) {
      queue_.clear();
      free_.clear();
      const auto pending = std::exchange(functions_, {});
    }
  }

 private:
  struct Event {
    int64_t time;
    uint64_t serial;
    size_t slot;  // in functions_, so that the heap moves only plain numbers
  };
  struct Later {
    bool operator()(const Event& a, const Event& b) const {
      return a.time != b.time ? a.time > b.time : a.serial > b.serial;
    }
  };

  Nanos now_{};
  uint64_t serial_ = 0;
  std::vector<Event> queue_;
  std::vector<std::function<void()>> functions_;
  std::vector<size_t> free_;
};

}  // namespace assay
