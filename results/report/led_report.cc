#include "results/report/led_report.h"

#include <algorithm>

#include "results/report/run_failures.h"

namespace assay::report {
namespace {

// Only Assay's own runs are known to have a store with nodes and faults.
std::vector<Failure> failures_of_run(const Report& report) {
  const Outcome outcome = report.headline.outcome;
  if ((outcome != Outcome::kInvalid && outcome != Outcome::kBlocked) ||
      !report.history.header().raw["spec"].is_object())
    return {};
  const RunEvidence run = run_evidence(report.verdict, report.info);
  std::vector<Failure> failures = group_failures({&run, 1}, report.info.known_failures);
  if (failures.empty()) failures = group_failures({&run, 1}, {});
  std::ranges::stable_partition(failures, [&](const Failure& one) {
    return one.example.status == status_of(report.verdict.word());
  });
  return failures;
}

}  // namespace

LedReport::LedReport(const Report& run) : run_(run), failures_(failures_of_run(run)) {
  if (failures_.empty()) return;
  verdict_ = led_by(run.verdict, failures_.front().example);
  story_ = story_of(led_.emplace(run.history, verdict_, run.info), failures_.front());
}

bool LedReport::leads_with(Harm harm) const {
  return !failures_.empty() && failures_.front().symptoms.front().harm == harm;
}

std::string LedReport::title() const {
  return failures_.empty() ? run_.headline.sentence
                           : failures_.front().symptoms.front().headline(story_.after);
}

std::string LedReport::subtitle() const {
  return failures_.empty() ? "" : report().headline.sentence;
}

}  // namespace assay::report
