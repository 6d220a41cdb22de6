// RoundPlan: fits one round of a suite to its time. It decides which test cases are required, and
// the load and the length of each. Pure. See docs/reference/profiles.md.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "harness/suite/executing/schedule.h"
#include "harness/suite/planning/load_sizing.h"
#include "harness/suite/recording/records.h"

namespace assay {

// Times are on the executor's clock.
struct RoundTime {
  Nanos budget = kNever;    // the length of the whole suite, if its runs are to be sized for it
  Nanos deadline = kNever;  // for the test cases that are not required
  Nanos limit = kNever;     // for all
};

class RoundPlan {
 public:
  struct Options {
    RoundTime time;
    bool owes_evidence = true;                      // only the first round does
    ScheduleOptions schedule;                       // without its deadline and margin
    std::map<std::string, int64_t> earlier_nights;  // that ran each test case
  };
  // The references must outlive it.
  RoundPlan(Suite suite, const Options& options, const RecordSet& records,
            const KnownFailures& known, LoadSizing& sizing);

  const Suite& suite() const { return suite_; }
  Schedule& schedule() { return schedule_; }

  // A cell that runs beside another starts no run of its own, unless it stays undecided.
  void add_required(SuiteCell cell);
  std::vector<size_t> cells_beside(size_t index) const;  // in the order of its spec
  TestCase sized_case(size_t index, Nanos now);
  // After the attempt has been recorded.
  void attempt_ended(const RunAttempt& attempt);
  // The waiting test cases that the certificate can do without.
  std::vector<std::string> left_out() const;

 private:
  void enqueue(size_t index);
  void unpack(size_t index);
  void update_required();

  Suite suite_;
  const Options options_;
  const RecordSet& records_;
  const KnownFailures& known_;
  LoadSizing& sizing_;
  Schedule schedule_;
  std::set<size_t> promised_;  // begun in an earlier session, or called for by a failure
  std::set<size_t> required_;
  std::map<size_t, double> costs_;  // of the runs that were sized, as LoadSizing has them
  std::set<size_t> enqueued_, unpacked_;
  std::set<size_t> spare_;  // members of valid packs: they run only if evidence is missing
};

}  // namespace assay
