#include "results/report/power_loss_notes.h"

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"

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

  for (const CertificateCell& cell : certificate.cells) {
    const auto& files = cell.evidence.power_losses.outside;
    outside.insert(files.begin(), files.end());
  }
  if (!outside.empty()) lines.push_back(outside_files_text(outside));
  return lines;
}

}  // namespace assay::report
