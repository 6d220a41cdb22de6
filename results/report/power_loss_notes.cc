#include "results/report/power_loss_notes.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/history/formatting.h"

namespace assay::report {
namespace {

std::string outside_files_text(const std::set<std::string>& files) {
  constexpr size_t kShownMax = 4;
  std::vector<std::string> shown(files.begin(), files.end());
  if (shown.size() > kShownMax) {
    shown.resize(kShownMax);
    shown.back() += fmt::format(" and {} more", files.size() - kShownMax);
  }
  return fmt::format(
      R"(power loss did not reach {}: move data to {{folder}}/data, and list other files in "scratch")",
      fmt::join(shown, ", "));
}

using Ext4Repeats = std::vector<const CertificateCell*>;

std::string ext4_line(const CertificateCell& original, const std::string& fingerprint,
                      const Ext4Repeats& repeats) {
  int same = 0, other = 0, undecided = 0;
  for (const CertificateCell* run : repeats) {
    if (std::ranges::count(run->evidence.findings, fingerprint, &RunFinding::fingerprint) > 0) {
      ++same;
    } else if (run->status() != Status::kValid) {
      ++(is_violation(run->status()) ? other : undecided);
    }
  }
  std::string line = fmt::format("on ext4, {} of {} runs of {} showed {}", same, repeats.size(),
                                 original.id, fingerprint);
  if (other > 0) line += fmt::format("; {} failed in another way", other);
  if (undecided > 0) line += fmt::format("; {} had no verdict", undecided);
  if (const std::string& faults = repeats.front()->faults; faults != original.faults)
    line += fmt::format("; they had {} instead of {}", faults, original.faults);
  return same > 0 ? line : line + "; this does not refute it";
}

}  // namespace

std::vector<std::pair<std::string, std::string>> power_loss_rows(const Verdict& run) {
  std::vector<std::pair<std::string, std::string>> rows;
  const RunEvidence evidence = assay::evidence_of(run);
  if (const auto& files = evidence.power_losses.outside; !files.empty())
    rows.emplace_back(kOutsideFilesRow, outside_files_text(files));
  if (!evidence.after_modelled_power_loss().empty())
    rows.emplace_back(kCompareDiskRow,
                      "the disk model makes rare outcomes common; for a real file system, use "
                      "--set power-loss.filesystem=ext4 and no other disk fault");
  return rows;
}

std::vector<std::string> power_loss_lines(const Certificate& certificate) {
  std::vector<std::string> lines;
  std::set<std::string> outside;
  std::map<std::string, Ext4Repeats> repeats;
  for (const CertificateCell& cell : certificate.cells) {
    const auto& files = cell.evidence.power_losses.outside;
    outside.insert(files.begin(), files.end());
    if (!cell.ext4_repeat_of.empty()) repeats[cell.ext4_repeat_of].push_back(&cell);
  }
  for (const CertificateCell& cell : certificate.cells)
    if (repeats.contains(cell.id))
      for (const std::string& name : fingerprints(cell.evidence.after_modelled_power_loss()))
        lines.push_back(ext4_line(cell, name, repeats.at(cell.id)));
  if (!outside.empty()) lines.push_back("warning: " + outside_files_text(outside));
  return lines;
}

}  // namespace assay::report
