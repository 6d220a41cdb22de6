#include "harness/suite/recording/planting.h"

#include <chrono>

#include "checkers/history/history_io.h"
#include "checkers/planted/planted_errors.h"
#include "results/stored/store.h"
#include "workloads/workload.h"

namespace assay {

void Planting::learn(const CertificateCell& record) {
  if (!record.planted.empty()) workloads_.insert(record.workload);
}

void Planting::plant_in(CertificateCell& record) {
  // Each error costs a whole check, and no run starts meanwhile.
  constexpr size_t kOperationsMax = 200'000;
  constexpr auto kTimeMax = std::chrono::seconds(10);
  if (record.control_for || record.evidence.purpose.is_search() ||
      record.status() != Status::kValid || record.history_hash.empty() ||
      follows_script(record.workload) || workloads_.contains(record.workload))
    return;
  const auto history = read_history(history_path_in(folder_ + "/" + record.run_folder));
  if (!history) return;  // `assay verify` reports that
  workloads_.insert(record.workload);
  const Budget budget{.exhausted = [end = std::chrono::steady_clock::now() + kTimeMax] {
    return std::chrono::steady_clock::now() >= end;
  }};
  for (const PlantedError& error :
       plant_errors(*history, Rng(record.seed).stream("planted errors"))) {
    if (record.planted.size() * history->size() > kOperationsMax || budget.exhausted()) break;
    if (const auto detected = is_detected(*history, error, budget))
      record.planted[error.kind] = *detected;
  }
}

}  // namespace assay
