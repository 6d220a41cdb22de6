#include "checkers/cluster/power_losses.h"

#include <algorithm>

namespace assay {
namespace {

// These are stored in verdict.json.
constexpr const char* kModelledLossCount = "first_modelled_power_loss_ms";
constexpr const char* kPosixOnlyLossCount = "first_posix_only_loss_ms";
constexpr const char* kOutsideFileFact = "file outside the data directory";

void add_disk_loss(const Value& disk, Nanos time, PowerLosses& losses) {
  if (disk.bool_or("modelled", false))
    losses.first_modelled = std::min(losses.first_modelled, time);
  if (disk.int_or("posix_only", 0) > 0)
    losses.first_posix_only = std::min(losses.first_posix_only, time);
  if (!disk["outside"].is_array()) return;
  for (const Value& file : disk["outside"].as_array())
    if (file.is_string()) losses.outside.emplace(file.as_text());
}

}  // namespace

PowerLosses power_losses(const History& history) {
  PowerLosses losses;
  for (const NemesisOp& op : history.nemesis()) {
    const Value& disks = op.completion.value["disks"];
    if (op.return_position == kOpen || !disks.is_array()) continue;
    for (const Value& disk : disks.as_array()) add_disk_loss(disk, op.invocation.time, losses);
  }
  return losses;
}

void note_power_losses(const History& history, Verdict& checker) {
  const PowerLosses losses = power_losses(history);
  const auto note = [&](const char* name, Nanos time) {
    if (time != kNever) checker.counts.emplace_back(name, to_ms(time));
  };
  note(kModelledLossCount, losses.first_modelled);
  note(kPosixOnlyLossCount, losses.first_posix_only);
  for (const std::string& file : losses.outside) checker.facts.emplace_back(kOutsideFileFact, file);
}

PowerLosses power_losses(const Verdict& run) {
  PowerLosses losses;
  for (const Verdict& checker : run.children) {
    for (const auto& [name, ms] : checker.counts) {
      if (name == kModelledLossCount) losses.first_modelled = milliseconds(ms);
      if (name == kPosixOnlyLossCount) losses.first_posix_only = milliseconds(ms);
    }
    for (const auto& [name, file] : checker.facts)
      if (name == kOutsideFileFact) losses.outside.insert(file);
  }
  return losses;
}

}  // namespace assay
