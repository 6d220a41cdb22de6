#include "harness/run/interim_check.h"

#include <algorithm>

#include "results/assessment/evidence.h"
#include "results/assessment/triage.h"

namespace assay {

bool Tolerance::covers(const Verdict& run) const {
  RunEvidence evidence = evidence_of(run);
  evidence.name = test_case;
  return std::ranges::all_of(evidence.findings, [&](const RunFinding& finding) {
    return is_known(finding, evidence, known);
  });
}

InterimCheck::~InterimCheck() {
  *abandoned_ = true;
  if (thread_.joinable()) thread_.join();
}

void InterimCheck::begin(const std::string& path, const Conventions& conventions,
                         std::function<void(const Result<Checked>&)> done) {
  const auto check = [this, path, conventions, done = std::move(done)] {
    const auto checked = std::make_shared<Result<Checked>>(
        check_file(path, conventions, {.jobs = 1, .interrupted = abandoned_.get()}));
    loop_.post([abandoned = abandoned_, done, checked] {
      if (!*abandoned) done(*checked);
    });
  };
  if (is_simulated_) return check();
  if (thread_.joinable()) thread_.join();
  thread_ = std::thread(check);
}

}  // namespace assay
