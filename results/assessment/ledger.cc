#include "results/assessment/ledger.h"

#include <algorithm>
#include <set>
#include <utility>

namespace assay {
namespace {

CaseState state_after_run(const CertificateCell* record) {
  if (record == nullptr) return CaseState::kUnjudged;
  switch (record->evidence.completion) {
    case Status::kValid:
      return CaseState::kDecided;
    case Status::kNotRun:
    case Status::kFailed:
      return CaseState::kUnjudged;
    default:
      return record->status() == Status::kUnknown ? CaseState::kUndecided : CaseState::kMissed;
  }
}

}  // namespace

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

CaseState Ledger::state(const std::string& id, const std::string& run) const {
  const CertificateCell* first = find(run);
  const Status status = first != nullptr ? first->status() : Status::kNotRun;
  const bool is_final =
      status != Status::kNotRun && status != Status::kFailed && status != Status::kUnknown;
  return is_final ? state_after_run(find(id)) : CaseState::kPending;
}

void mark_replaced_packs(Certificate& certificate) {
  std::set<std::string> recorded;
  for (const CertificateCell& cell : certificate.cells) recorded.insert(cell.id);
  for (CertificateCell& cell : certificate.cells) {
    const CaseState state = state_after_run(&cell);
    const auto has_successor = [&](const std::string& id) {
      return recorded.contains(id) || (state == CaseState::kMissed &&
                                       std::ranges::count(certificate.budget.left_out, id) > 0);
    };
    // A history whose check was undecided is never replaced.
    const std::set<std::string>& cases = cell.evidence.purpose.stands_for;
    cell.is_replaced = state != CaseState::kDecided &&
                       cell.evidence.completion != Status::kUnknown && !cases.empty() &&
                       std::ranges::all_of(cases, has_successor);
  }
}

}  // namespace assay
