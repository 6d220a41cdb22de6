// Journal: writes down each run of a suite as it begins and ends, in its folder and in its Records.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "harness/console.h"
#include "harness/suite/choosing/suite_state.h"
#include "harness/suite/recording/planting.h"
#include "harness/suite/recording/retention.h"

namespace assay {

// Its arguments must outlive it.
class Journal {
 public:
  Journal(const TestPlan& plan, Records& records, const std::string& folder,
          StorageOptions storage);

  struct Resumed {
    Nanos spent;
    std::vector<std::string> unchecked;  // runs whose second check was cut short
  };
  // Takes in what the folder has. An input error if that comes from other programs or settings.
  Result<Resumed> resume(Console& console);

  Result<void> begin(PlannedRun run);
  Result<void> end(const std::string& id, const RunAttempt& attempt, Nanos elapsed);
  // A run of the checklist that a limit has cut off is recorded as not run.
  Result<void> stop(const std::string& id, bool is_cut_off);

  bool was_cut_off(const std::string& id) const { return cut_off_.contains(id); }
  bool has_violation() const { return has_violation_; }
  const std::string& last_harness_failure() const { return last_harness_failure_; }

 private:
  Result<std::string> key_for(const PlannedRun& run) const;
  Result<void> check_programs(const PlannedRun& run) const;
  void take(CertificateCell record);

  const TestPlan& plan_;
  Records& records_;
  const std::string& folder_;
  const Result<std::vector<std::pair<std::string, std::string>>> programs_;  // at the start
  Retention retention_;
  Planting planting_{folder_};
  std::map<std::string, std::string> keys_;  // of the runs that have begun and have no verdict
  std::set<std::string> cut_off_;
  bool has_violation_ = false;
  std::string last_harness_failure_;
};

// A recorded run whose safety is undecided, as the runner's attempt with this index.
RunAttempt attempt_from_record(const CertificateCell& record, const std::string& folder,
                               size_t index);

}  // namespace assay
