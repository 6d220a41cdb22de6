// The power losses that a history records (checkers/claims/disk_loss.h), and their summary in a
// verdict.
#pragma once

#include <set>
#include <string>

#include "checkers/checker.h"
#include "checkers/history/history.h"

namespace assay {

// Times are those at which a fault was requested.
struct PowerLosses {
  Nanos first_modelled = kNever;
  Nanos first_posix_only = kNever;  // that undid what a journal would have kept
  std::set<std::string> outside;    // files that none of them reached
};

PowerLosses power_losses(const History& history);

// What the faults of one kind did to which files, with * for the numbers in their names. Nobody
// knows that of a real file system, so there it is the worst for all files.
std::vector<HarmedFiles> harmed_files(const History& history, std::string_view kind);
inline constexpr std::string_view kAllFiles = "*";

// Adds the summary to a checker's counts and facts, with times rounded down to milliseconds.
void note_power_losses(const History& history, Verdict& checker);
// Reads it from the verdict of the whole run.
PowerLosses power_losses(const Verdict& run);

}  // namespace assay
