#include "harness/suite/recording/retention.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "harness/suite/executing/attempt.h"
#include "results/files/files.h"
#include "results/stored/store.h"
#include "targets/agent/files.h"

namespace assay {

bool is_prunable(const CertificateCell& record) {
  // A requirement about a fault that this run did not have is left to the other runs.
  const auto missed = [](const RequirementResult& result) { return result.worst && !result.met(); };
  if (std::any_of(record.requirements.begin(), record.requirements.end(), missed)) return false;
  return record.status() == Status::kValid && !record.control_for && !record.history_hash.empty();
}

Retention::Retention(std::string suite_folder, std::optional<uint64_t> keep_valid_bytes)
    : suite_folder_(std::move(suite_folder)), limit_bytes_(keep_valid_bytes) {}

Result<void> Retention::add(const CertificateCell& record) {
  if (!limit_bytes_ || !is_prunable(record)) return {};
  // The runs of a merged certificate belong to its shards.
  const std::string relative = std::filesystem::path(record.run_folder).lexically_normal();
  if (relative.starts_with("..")) return {};
  const auto run = RunFolder::open(suite_folder_ + "/" + relative, "");
  if (!run || run->pruned_hash()) return {};
  kept_.push_back({run->path(), record.history_hash, disk_usage(run->path())});
  kept_bytes_ += kept_.back().bytes;

  while (kept_bytes_ > *limit_bytes_) {
    const KeptRun oldest = std::move(kept_.front());
    kept_.pop_front();
    kept_bytes_ -= oldest.bytes;
    // `assay check` may have replaced the verdict since it was recorded.
    const auto folder = RunFolder::open(oldest.path, "");
    const auto verdict = folder ? folder->read_verdict() : folder.error();
    if (!verdict || verdict->word() != Word::kValid) continue;
    if (auto removed = agent::remove_tree(folder->file("nodes")); !removed) return removed;
    if (auto pruned = folder->prune(oldest.history_hash); !pruned) return pruned;
  }
  return {};
}

std::string disk_use_line(const std::string& suite_folder, const Certificate& certificate) {
  size_t pruned = 0;
  for (const CertificateCell& record : certificate.cells) {
    const auto run = RunFolder::open(suite_folder + "/" + record.run_folder, "");
    if (run && run->pruned_hash()) ++pruned;
  }
  std::string line = fmt::format("disk use: {:.1f} MiB",
                                 static_cast<double>(disk_usage(suite_folder)) / (1 << 20));
  if (pruned > 0) line += fmt::format("; {} pruned", counted(pruned, "valid run", "valid runs"));
  return line;
}

}  // namespace assay
