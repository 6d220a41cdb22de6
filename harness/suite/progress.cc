#include "harness/suite/progress.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "harness/suite/choosing/checklist.h"
#include "results/report/markup.h"

namespace assay {

void SuiteProgress::announce(const Jobs& jobs) {
  troubles_told_ = records_.troubles().size();
  std::string line = counted(plan_.checklist.size(), "test case", "test cases");
  if (searches()) line = fmt::format("a checklist of {}, and then a search", line);
  if (searches() && plan_.request.time_limit > Nanos{})
    line += fmt::format(" until {} are up", format_duration(plan_.request.time_limit));
  console_.note(fmt::format("{}, {}", line, jobs.text()));
}

// A soak goes on beside the search.
size_t SuiteProgress::open_on_checklist() const {
  size_t open = 0;
  for (const PlannedRun* run : waiting_on_checklist(plan_, records_)) open += !run->cell.spec.soak;
  for (const std::string& id : records_.running()) {
    const RunPurpose& purpose = records_.begun(id)->purpose;
    open += !purpose.control_run &&
            (purpose.source == RunSource::kChecklist || purpose.source == RunSource::kMakeUp);
  }
  return open;
}

std::string SuiteProgress::text(TimeLeft time) const {
  const Nanos least = std::min(time.planned, time.limit);
  const std::string left = least == kNever ? "" : time_left_text(least);
  const size_t open = open_on_checklist();
  const size_t written = records_.ids(RunSource::kWritten).size();
  const std::string search =
      fmt::format(", {} written, {} drawn", written, records_.ids(RunSource::kDrawn).size());
  if (open == 0 && searches()) return "search" + search + left;
  const size_t all =
      std::max(open, plan_.checklist.size() + records_.ids(RunSource::kMakeUp).size());
  return fmt::format("{}{}/{}{}{}", searches() ? "checklist " : "", all - open, all,
                     written > 0 ? search : "", left);
}

void SuiteProgress::note_news(Nanos elapsed, TimeLeft time) {
  const std::string after = format_duration(seconds(elapsed / seconds(1) + 1));
  for (; troubles_told_ < records_.troubles().size(); ++troubles_told_) {
    const auto& [run, evidence] = records_.troubles()[troubles_told_];
    for (const RunFinding& finding : without_excused(evidence, plan_.policy.known).findings)
      if (!finding.consequence && symptoms_told_.insert(symptom_of(finding)).second)
        console_.note(report::printable(
            fmt::format("found after {}, in {}: {}", after, run.cell.id, finding.fingerprint)));
  }
  if (!searches()) return;
  const bool is_done = open_on_checklist() == 0;
  if (is_done && !std::exchange(told_of_checklist_, true))
    console_.note("the checklist is done after " + after);
  if (!is_done && time.planned < Nanos{} && !std::exchange(told_of_overrun_, true))
    console_.error(fmt::format(
        "warning: the checklist takes more than {}, which leaves no time for the search; raise "
        "--time-limit, or split the suite with --shard",
        format_duration(plan_.request.time_limit)));
}

}  // namespace assay
