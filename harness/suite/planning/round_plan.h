// RoundPlan: fits one round of a suite to its time. It decides which test cases are required, and
// the load and the length of each. Pure. See docs/reference/profiles.md.
#pragma once

#include <optional>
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
    Triggers avoided;                               // at its start
  };
  // The references must outlive it.
  RoundPlan(Suite suite, const Options& options, const Ledger& records, const KnownFailures& known,
            LoadSizing& sizing);

  const Suite& suite() const { return suite_; }
  Schedule& schedule() { return schedule_; }

  // A cell that runs beside another starts no run of its own, unless it stays undecided.
  void add_required(SuiteCell cell);
  void add_spare(SuiteCell cell);        // it runs only if evidence is missing
  void avoid(const Triggers& triggers);  // in the runs that have not begun
  // The suite has failed and its time is up, so it requires only what it did from the start.
  void stop_making_up();
  std::vector<size_t> cells_beside(size_t index) const;  // in the order of its spec
  TestCase sized_case(size_t index, Nanos now);
  // After the attempt has been recorded.
  void attempt_ended(const RunAttempt& attempt);
  // The waiting test cases that the certificate can do without. Of later rounds it lists only those
  // that a pack has left open.
  std::vector<std::string> left_out() const;

 private:
  enum class Place : uint8_t {
    kBeside,  // another cell's run is also its own
    kSpare,   // its pack has decided it, so it runs only if evidence is missing
    kQueued,
  };
  struct Entry {
    Place place = Place::kBeside;
    bool is_promised = false;    // required, whatever the other runs show
    std::optional<double> cost;  // of a run that was sized, as LoadSizing has it
  };

  size_t add(SuiteCell cell);
  void steer(SuiteCell& cell) const;
  void enqueue(size_t index);
  void follow_ledger(size_t index);
  void update_required();

  Suite suite_;
  const Options options_;
  const Ledger& records_;
  const KnownFailures& known_;
  LoadSizing& sizing_;
  Schedule schedule_;
  Triggers avoided_ = options_.avoided;
  const size_t planned_ = suite_.cells.size();  // further cells follow those
  std::vector<Entry> entries_;                  // as the cells
  bool makes_up_ = true;                        // for evidence that runs did not give
  std::set<size_t> required_;                   // for now
};

}  // namespace assay
