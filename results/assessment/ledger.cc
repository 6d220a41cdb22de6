#include "results/assessment/ledger.h"

#include <utility>

namespace assay {

Ledger::Ledger(std::vector<CertificateCell> records) {
  for (CertificateCell& record : records) add(std::move(record));
}

void Ledger::add(CertificateCell attempt) {
  const auto [slot, is_first] = by_id_.try_emplace(attempt.id);
  if (!is_first) {
    const auto last = slot->second;
    attempt.earlier_attempts = std::exchange(last->earlier_attempts, {});
    const bool is_recheck = !attempt.run_folder.empty() && attempt.run_folder == last->run_folder;
    if (!is_recheck && last->status() != Status::kNotRun)
      attempt.earlier_attempts.push_back(std::move(*last));
    records_.erase(last);
  }
  slot->second = records_.insert(records_.end(), std::move(attempt));
}

const CertificateCell* Ledger::find(const std::string& id) const {
  const auto found = by_id_.find(id);
  return found == by_id_.end() ? nullptr : &*found->second;
}

std::vector<CertificateCell> Ledger::take_all() {
  by_id_.clear();
  auto all = std::exchange(records_, {});
  return {std::make_move_iterator(all.begin()), std::make_move_iterator(all.end())};
}

}  // namespace assay
