#include "harness/suite/choosing/suite_records.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/suite/recording/records.h"

namespace assay {
namespace suite_records {
namespace {

// A long suite thus forgets what it has learnt, and learns it anew.
constexpr size_t kRunsKept = 400;
constexpr int kTroublesOfAKind = 3;

// A simulated suite repeats exactly, so it must not depend on a measurement.
Nanos cpu_time_of(const PlannedRun& run, Nanos measured) {
  const bool is_known = measured > Nanos{} && run.cell.spec.backend != BackendKind::kSim;
  return is_known ? measured : run.duration / 2;
}

}  // namespace
}  // namespace suite_records

void Records::begin(PlannedRun run) {
  const std::string id = run.cell.id;
  if (!begun_.contains(id)) ids_[run.purpose.source].push_back(id);
  run.written.reset();
  begun_.insert_or_assign(id, std::move(run));
  running_.insert(id);
}

void Records::stop(const std::string& id) {
  running_.erase(id);
  stopped_.insert(id);
}

void Records::resume() {
  harness_failures_.clear();
  stopped_.clear();
}

bool Records::is_taken(const std::string& id) const {
  return find(id) != nullptr || running_.contains(id) || was_stopped(id);
}

void Records::end(CertificateCell record) {
  running_.erase(record.id);
  if (record.status() == Status::kFailed && record.lost_host.empty())
    ++harness_failures_[record.id];
  if (!record.control_for && record.status() != Status::kNotRun) {
    has_started_ |= record.ok + record.fail + record.info > 0;
    has_new_failure_ |= shows_violation(record, known_);
    const RunEvidence evidence = record.full_evidence();
    if (evidence.counts() && record.status() == Status::kValid && evidence.unchecked.empty())
      tested_.merge(evidence.tested_items());
    if (const PlannedRun* run = begun(record.id)) {
      add_to_totals(*run, record);
      if (record.lost_host.empty()) note_trouble(*run, evidence);
    }
    if (latest_.size() == suite_records::kRunsKept) latest_.erase(latest_.begin());
    latest_.push_back(without_excused(evidence, {}));
    failures_.reset();
  }
  ledger_.add(std::move(record));
}

void Records::add_to_totals(const PlannedRun& run, const CertificateCell& record) {
  for (const auto& [space, items] : record.spaces)
    for (const auto& [item, count] : items) spaces_[space][item] += count;
  if (run.cell.spec.soak) return;
  cluster_time_ += milliseconds(record.took_ms);
  planned_time_ += run.duration;
  if (run.purpose.control_run) diagnosis_time_ += milliseconds(record.took_ms);
  cpu_times_[run.purpose.source] += suite_records::cpu_time_of(run, milliseconds(record.cpu_ms));
  if (record.took_ms > 0 && run.cell.spec.backend != BackendKind::kSim)
    best_rate_ = std::max(best_rate_, record.ok * 1000 / record.took_ms);
}

void Records::note_trouble(const PlannedRun& run, const RunEvidence& evidence) {
  if (evidence.findings.empty() && evidence.completion != Status::kFailed) return;
  const std::string kind = fmt::format(
      "{} {} {} {} {}", fmt::join(fingerprints(evidence.findings), " "), run.purpose.is_traced,
      run.purpose.beyond_claims, run.purpose.control_run.has_value(),
      evidence.after_modelled_power_loss().empty());
  if (++trouble_kinds_[kind] <= suite_records::kTroublesOfAKind)
    troubles_.push_back({run, evidence});
}

const CertificateCell* Records::find(const std::string& id) const {
  const CertificateCell* record = ledger_.find(id);
  return record != nullptr && record->status() != Status::kNotRun ? record : nullptr;
}

const PlannedRun* Records::begun(const std::string& id) const {
  const auto found = begun_.find(id);
  return found == begun_.end() ? nullptr : &found->second;
}

int Records::harness_failures(const std::string& id) const {
  const auto found = harness_failures_.find(id);
  return found == harness_failures_.end() ? 0 : found->second;
}

int Records::failed_starts() const {
  int most = 0;
  for (const auto& [id, failures] : harness_failures_)
    if (!has_started_ && !ledger_.find(id)->control_for) most = std::max(most, failures);
  return most;
}

const std::vector<Failure>& Records::failures() const {
  if (!failures_) failures_ = group_failures(latest_, known_);
  return *failures_;
}

Nanos Records::expected(const PlannedRun& run) const {
  if (run.control_for || run.cell.spec.soak || planned_time_ == Nanos{}) return run.duration;
  const double slowdown = to_seconds(cluster_time_) / to_seconds(planned_time_);
  return std::max(least_duration(run.cell.spec),
                  milliseconds(static_cast<int64_t>(to_seconds(run.duration) * slowdown * 1000)));
}

Nanos Records::diagnosis_time() const {
  Nanos time = diagnosis_time_;
  for (const std::string& id : running_)
    if (const PlannedRun& run = begun_.at(id); run.purpose.control_run) time += expected(run);
  return time;
}

Nanos Records::cpu_time(RunSource source) const {
  Nanos time = cpu_times_.contains(source) ? cpu_times_.at(source) : Nanos{};
  for (const std::string& id : running_)
    if (const PlannedRun& run = begun_.at(id); run.purpose.source == source)
      time += suite_records::cpu_time_of(run, {});
  return time;
}

}  // namespace assay
