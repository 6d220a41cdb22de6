// A run's report that leads with what its first failure did to a client, which need not be the
// first checker's finding.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "results/report/failure_story.h"
#include "results/report/report.h"

namespace assay::report {

// Refers to `run`, which must outlive it.
class LedReport {
 public:
  explicit LedReport(const Report& run);
  LedReport(const LedReport&) = delete;
  LedReport& operator=(const LedReport&) = delete;

  const Report& report() const { return led_ ? *led_ : run_; }
  const std::vector<Failure>& failures() const { return failures_; }  // new ones, if there are any
  const FailureStory& story() const { return story_; }                // of the first one
  bool leads_with(Harm harm) const;

  std::string title() const;     // of the first failure, or else the verdict's sentence
  std::string subtitle() const;  // that sentence, unless it is the title

 private:
  const Report& run_;
  const std::vector<Failure> failures_;
  Verdict verdict_;
  std::optional<Report> led_;
  FailureStory story_;
};

}  // namespace assay::report
