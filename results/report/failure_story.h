// What the first screen of a run or a certificate tells of one failure, from its run's history.
#pragma once

#include <string>

#include "checkers/history/history.h"
#include "results/assessment/failures.h"
#include "results/report/document.h"

namespace assay {

struct Report;

namespace report {

inline constexpr size_t kQuotedMax = 1000;  // a store's answer or log line can be of any length

struct FailureStory {
  std::string after;    // " after n1 lost power"; context, and no proven cause
  std::string witness;  // one sentence
  Rows events;          // times, with the witness's last operations and the faults among them
  Rows facts;           // what the nodes logged, or the clients were told
  std::string picture;  // SVG
};

// The report's verdict must lead with the failure's example; see led_by().
FailureStory story_of(const Report& report, const Failure& failure);
Rows crash_rows(const Report& report);  // of its first crash, which it must have
std::string failure_picture(const Report& report);

// "p5 on n3  k1  write 11  ok"
std::string operation_row(const Report& report, const Operation& operation, size_t value_max);

}  // namespace report
}  // namespace assay
