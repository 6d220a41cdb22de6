#include "harness/fill/backup_choice.h"

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {

void BackupChoice::see(const Op& line) {
  if (line.f == f::start) behind_.insert(line.value["node"].as_symbol());
  if ((line.f.text() == "episode" && line.value["recovery"].is_int()) ||
      (line.f == f::phase && line.value["phase"] == Value("final"))) {
    behind_.clear();
    has_rebuilt_ = false;
    met_.clear();
  }
  if (line.process != kNemesis) return;
  in_force_.erase(std::string(stopped_fault(line.f)));
  const std::string kind(started_fault(line.f));
  if (kind.empty() || in_force_.contains(kind)) return;
  met_[kind] = in_force_;
  for (const std::string& other : in_force_) met_[other].insert(kind);
  in_force_.insert(kind);
  for (const PlannedFault& fault : plan_.cluster_faults)
    has_rebuilt_ |= fault.nemesis->kind() == kind && fault.nemesis->traits().destroys_a_copy();
}

std::optional<ActionCall> BackupChoice::offer(const ActionCall& call, int64_t changes) {
  // A replica that is rebuilding its state may lack even the fill.
  const bool may_be_anything = plan_.fill.backups.at(call.kind).fresh != true &&
                               (has_rebuilt_ || behind_.contains(call.node));
  const std::set<std::string>& met = met_[call.kind];
  if (!call.is_done() || may_be_anything) return call;
  const KeptBackup backup{call, fmt::to_string(fmt::join(met, " and ")), changes};
  const auto [place, is_first] = kept_.try_emplace({call.kind, !met.empty()}, backup);
  if (is_first) return std::nullopt;
  // Only changes can tear a backup, and there are none during the audit.
  return call.in_audit || (met.empty() && changes * 2 < place->second.changes)
             ? call
             : std::exchange(place->second, backup).call;
}

std::optional<KeptBackup> BackupChoice::take() {
  if (kept_.empty()) return std::nullopt;
  return std::move(kept_.extract(kept_.begin()).mapped());
}

}  // namespace assay
