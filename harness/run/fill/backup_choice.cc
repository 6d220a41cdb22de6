#include "harness/run/fill/backup_choice.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {

void BackupChoice::see(const Op& line) {
  if (line.f == f::start) {
    behind_.insert(line.value["node"].as_symbol());
    see_role(line.value["node"].as_symbol(), false, line.time);
  }
  if (const auto sample = status_sample({.op = line}))
    see_role(sample->node, sample->role == "leader", line.time);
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

void BackupChoice::see_role(Symbol node, bool leads, Nanos time) {
  const auto term = terms_.find(node);
  const bool led = term != terms_.end() && term->second.until == kNever;
  if (leads && !led) terms_[node] = {.from = time};
  if (!leads && led) term->second.until = time;
}

// While there is no leader, an action for the leader runs on another node. The store has promised
// nothing about a backup from there, unless it never names a leader.
bool BackupChoice::has_missed_leader(const ActionCall& call) const {
  const auto is_leader = [](std::string_view shape) { return shape.ends_with("leader"); };
  const bool is_for_leader = std::ranges::any_of(plan_.cluster_faults, [&](const auto& fault) {
    return fault.nemesis->kind() == call.kind &&
           (fault.shapes.empty() ? std::ranges::all_of(fault.nemesis->deck(), is_leader)
                                 : std::ranges::all_of(fault.shapes, is_leader));
  });
  if (!is_for_leader || terms_.empty()) return false;
  const auto term = terms_.find(call.node);
  return term == terms_.end() || call.begin < term->second.from || call.begin > term->second.until;
}

std::optional<ActionCall> BackupChoice::offer(const ActionCall& call, int64_t changes) {
  // A replica that is rebuilding its state may lack even the fill.
  const bool may_be_anything = plan_.fill.backups.at(call.kind).fresh != true &&
                               (has_rebuilt_ || behind_.contains(call.node));
  const std::set<std::string>& met = met_[call.kind];
  if (!call.is_done() || may_be_anything || has_missed_leader(call)) return call;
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
