// Recorder: the one writer of a run's history. Gives every line its index and time.
//
// On the Loop's thread. An invocation is recorded before it is sent, a completion after it was
// received, so recorded intervals are wider than the real ones, never narrower.
#pragma once

#include <functional>

#include "checkers/history/history_io.h"
#include "targets/api/loop.h"

namespace assay {

class Recorder {
 public:
  // What a killed driver may lose of its own history's end; the file stays a whole prefix.
  static constexpr Nanos kFlushDelay = milliseconds(5);

  // on_error is called once, with the first error of the file (disk full, …).
  Recorder(Loop& loop, HistoryWriter& writer, std::function<void(Error)> on_error,
           Nanos flush_delay = kFlushDelay);

  void record(Op& line);  // sets index and time; a nemesis's line is typed info
  // An observation: process observer, type info.
  void observe(Symbol f, Value value, Nanos time = kNever);  // by default now
  // Keeps observations out of the history, until release() returns them with the loop's times.
  void hold() { to_.held.emplace(); }
  std::vector<Op> release();
  // The writer has a new file, whose times count from `origin`.
  void restart(Nanos origin);
  // Until resume(), lines go to another history with the same times, and none is held.
  void divert(HistoryWriter& other);
  void resume();
  Nanos origin() const { return origin_; }
  void tap(std::function<void(const Op&)> fn) { tap_ = std::move(fn); }  // a second follower
  // Calls fn with every line, as it is recorded. fn must not record.
  void follow(std::function<void(const Op&)> fn) { follow_ = std::move(fn); }
  // The other history gets the faults and observations of this one too, but not those of the fill.
  // The other recorder must outlive the lines.
  void share_with(Recorder& other) { to_.sharers.push_back(&other); }
  void flush();
  void close() { closed_ = true; }  // later lines are ignored
  int64_t lines() const { return to_.next_index; }

 private:
  struct Destination {
    HistoryWriter* writer = nullptr;
    int64_t next_index = 0;
    Nanos last = {};
    std::optional<std::vector<Op>> held = {};
    std::vector<Recorder*> sharers = {};
  };

  void write(Op& line, Nanos time);
  void flush_soon();

  Loop& loop_;
  Destination to_, resumed_;
  std::function<void(Error)> on_error_;
  std::function<void(const Op&)> follow_, tap_;
  Nanos flush_delay_;
  Nanos origin_;
  bool flush_pending_ = false;
  bool failed_ = false;
  bool closed_ = false;
};

}  // namespace assay
