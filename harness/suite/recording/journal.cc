#include "harness/suite/recording/journal.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "harness/suite/recording/records.h"

namespace assay {

Journal::Journal(const TestPlan& plan, Records& records, const std::string& folder,
                 StorageOptions storage)
    : plan_(plan),
      records_(records),
      folder_(folder),
      programs_(programs_of(target_spec(plan.request))),
      retention_(folder, storage.keep_valid_bytes) {}

// A test case has the key of its written form, whatever an attempt leaves out or lengthens.
Result<std::string> Journal::key_for(const PlannedRun& run) const {
  const PlannedRun* written = plan_.find(run.cell.id);
  return key_of(written != nullptr ? *written : run);
}

Result<Journal::Resumed> Journal::resume(Console& console) {
  auto stored = read_records(folder_);
  auto begun = stored ? read_begun_runs(folder_) : stored.error();
  if (!begun) return begun.error();
  for (const std::string& warning : stored->warnings) console.note(warning);
  for (PlannedRun& run : *begun) {
    const std::string id = run.cell.id;
    run.cell.spec.bin_dir = plan_.request.bin_dir;
    records_.begin(std::move(run));
    records_.stop(id);
  }
  Resumed resumed;
  for (const CertificateCell& record : stored->cells) {
    resumed.spent = std::max(resumed.spent, milliseconds(record.elapsed_ms));
    if (const PlannedRun* written = plan_.find(record.id);
        written != nullptr && record.status() != Status::kNotRun) {
      const auto key = key_of(*written);
      if (!key) return key.error();
      if (record.key != *key)
        return input_error(
            fmt::format("{}: cannot be continued: the program of {}, its settings or Assay changed "
                        "after the run {} (expected key {:.19}, found {:.19})",
                        folder_, record.target, record.id, record.key, *key));
    }
    if (record.status() == Status::kUnknown && record.evidence.is_safety_undecided &&
        !record.rechecked && records_.begun(record.id) != nullptr)
      resumed.unchecked.push_back(record.id);
    if (auto retained = retention_.add(record); !retained) return retained.error();
    for (CertificateCell attempt : record.earlier_attempts) take(std::move(attempt));
    take(record);
  }
  records_.resume();
  return resumed;
}

Result<void> Journal::begin(PlannedRun run) {
  const auto key = key_for(run);
  if (!key) return key.error();
  keys_[run.cell.id] = *key;
  if (auto written = append_begun(folder_, run, *key); !written) return written;
  records_.begin(std::move(run));
  return {};
}

// Any file that an option names counts as a program, also a log that grows.
Result<void> Journal::check_programs(const PlannedRun& run) const {
  const auto now = programs_of(target_spec(plan_.request));
  const auto key = key_for(run);
  if (key && *key == keys_.at(run.cell.id) && (!programs_ || (now && *now == *programs_)))
    return {};
  std::vector<std::string> names;
  if (!now) names.push_back(now.error().message);
  if (now && programs_)
    for (const auto& program : *now)
      if (std::ranges::count(*programs_, program) == 0) names.push_back(program.first);
  return environment_error(
      fmt::format("{}: not counted: the program of {} changed during the suite{}", run.cell.id,
                  names.empty() ? run.cell.spec.target : plan_.request.target,
                  names.empty() ? "" : ": " + listed(names)));
}

Result<void> Journal::end(const std::string& id, const RunAttempt& attempt, Nanos elapsed) {
  const PlannedRun& run = *records_.begun(id);
  if (auto unchanged = check_programs(run); !unchanged) {
    records_.stop(id);
    return unchanged;
  }
  CertificateCell record = record_of(run, keys_.at(id), attempt, plan_.suite.obligations, folder_);
  record.elapsed_ms = to_ms(elapsed);
  planting_.plant_in(record);
  if (record.status() == Status::kFailed && !record.control_for && record.lost_host.empty())
    last_harness_failure_ = fmt::format("{}, in {}", attempt.reason, attempt.run_folder);
  auto stored = append_record(folder_, record);
  if (stored && run.cell.spec.code_coverage && !attempt.run_folder.empty())
    stored = move_code_coverage(attempt.run_folder, folder_);
  if (stored) stored = retention_.add(record);
  const bool runs_again = record.status() == Status::kFailed && !record.lost_host.empty();
  take(std::move(record));              // a violation stands even if it could not be written
  if (runs_again) records_.begin(run);  // once the host is back
  return stored;
}

Result<void> Journal::stop(const std::string& id, bool is_cut_off) {
  records_.stop(id);
  const PlannedRun& run = *records_.begun(id);
  if (!is_cut_off || run.purpose.is_search() || run.purpose.control_run ||
      records_.find(id) != nullptr)
    return {};
  cut_off_.insert(id);
  records_.end(blank_record(run));
  return append_record(folder_, blank_record(run));
}

void Journal::take(CertificateCell record) {
  record.earlier_attempts.clear();
  has_violation_ |= shows_violation(record);
  planting_.learn(record);
  records_.end(std::move(record));
}

RunAttempt attempt_from_record(const CertificateCell& record, const std::string& folder,
                               size_t index) {
  const std::string run_folder = folder + "/" + record.run_folder;
  return {.test_case = index,
          .number = static_cast<int>(record.attempts().size()),
          .code = kExitUnknown,
          .reason = record.reason,
          .run_folder = run_folder,
          .printed = cell_to_value(record),  // for its operation counts
          .verdict = stored_verdict(run_folder)};
}

}  // namespace assay
