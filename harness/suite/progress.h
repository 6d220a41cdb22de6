// Tells the user where a suite is: on its checklist or in its search, and what it has found.
#pragma once

#include <set>
#include <string>

#include "harness/console.h"
#include "harness/suite/choosing/suite_state.h"
#include "harness/suite/executing/runner.h"

namespace assay {

// Its arguments must outlive it.
class SuiteProgress {
 public:
  SuiteProgress(const TestPlan& plan, const Records& records, Console& console)
      : plan_(plan), records_(records), console_(console) {}

  void announce(const Jobs& jobs);
  // "checklist 3/12, 4:10 left", or "search, 5 written, 7 drawn, 1:30 left"
  std::string text(TimeLeft time) const;
  // After a run has ended. These lines stay on a terminal.
  void note_news(Nanos elapsed, TimeLeft time);

 private:
  size_t open_on_checklist() const;
  bool searches() const {
    return plan_.turns_max > 1 || plan_.checklist.size() < plan_.suite.cells.size();
  }

  const TestPlan& plan_;
  const Records& records_;
  Console& console_;
  bool told_of_checklist_ = false, told_of_overrun_ = false;
  size_t troubles_told_ = 0;
  std::set<Symptom> symptoms_told_;
};

}  // namespace assay
