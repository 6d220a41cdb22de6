// Schedule: which test case of a suite starts next, and how long the rest will take. Its forecasts
// follow the runs that have ended. Pure.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include "checkers/base/time.h"

namespace assay {

struct ScheduledCase {
  size_t index = 0;
  Nanos expected = {};  // by its plan; zero: as long as the others take
  Nanos at_least = {};
  bool of_target = true;  // a negative control says nothing about the target's speed
  bool required = false;  // it starts first, and whatever the deadline
  bool urgent = false;    // it goes before those that are waiting
};

struct ScheduleOptions {
  Nanos deadline = kNever;  // a case that is not required must be expected to end by then
  double margin = 1;        // even if it takes so many times as long
  bool in_order = true;     // false: long cases go ahead, so that none runs alone at the end
  double parallel = 1;      // runs at a time, until that has been observed
  double slowdown = 1;      // as measured before
  double cores = 0;         // that the runs share; 0: their cost does not limit their number
};

class Schedule {
 public:
  explicit Schedule(ScheduleOptions options) : options_(options), parallel_(options.parallel) {}

  void add(const ScheduledCase& one);  // in the order of their value
  // Of the waiting cases, exactly these are required from now on.
  void require(const std::set<size_t>& indexes);

  void end_by(Nanos deadline) { options_.deadline = std::min(options_.deadline, deadline); }
  // The case to start now. Nothing: none is waiting, or none fits.
  std::optional<size_t> take(Nanos now);
  void attempt_ended(size_t index, Nanos took, Nanos cpu = {});
  void retry(size_t index, int times_as_long, Nanos now);
  void done(size_t index, Nanos now);

  void observe(Nanos now);  // how many run, and for how long they have

  size_t size() const { return added_; }
  const std::vector<ScheduledCase>& waiting() const { return waiting_; }
  // How many times as long as expected the target's cases take, with their retries.
  double slowdown() const;
  // For the running cases, those that fit, and `more` that are still to be added.
  Nanos time_left(Nanos now, size_t more = 0) const;
  Nanos required_time_left(Nanos now) const;

 private:
  struct Running {
    ScheduledCase planned;
    Nanos since;
    int times_as_long = 1;
    bool measured = false;
  };

  double parallel() const;
  Nanos forecast(const ScheduledCase& one) const;
  Nanos rest_of(const Running& run, Nanos now) const;
  std::vector<ScheduledCase> fitting(Nanos now) const;
  Nanos time_for(const std::vector<ScheduledCase>& cases, bool only_required, Nanos now,
                 size_t more) const;

  ScheduleOptions options_;
  std::vector<ScheduledCase> waiting_;
  std::map<size_t, Running> running_;
  size_t added_ = 0;
  double parallel_;
  Nanos observed_ = kNever;
  // Of the target's cases that have ended an attempt.
  int64_t measured_ = 0;
  Nanos expected_, spent_, cpu_;
};

// Saturates far beyond any suite's length.
Nanos scaled_time(Nanos time, double factor);

}  // namespace assay
