// Bounds the disk space that the valid runs of a suite take. Single-threaded.
#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <string>

#include "results/assessment/certificate.h"

namespace assay {

struct StorageOptions {
  bool compress = false;
  std::optional<uint64_t> keep_valid_bytes;  // nothing: keep every run
};

// Only a valid run of the target may be pruned.
bool is_prunable(const CertificateCell& record);

class Retention {
 public:
  Retention(std::string suite_folder, std::optional<uint64_t> keep_valid_bytes);

  // Takes the suite's records in order, and prunes the oldest valid runs that exceed the limit.
  Result<void> add(const CertificateCell& record);

 private:
  struct KeptRun {
    std::string path;
    std::string history_hash;
    uint64_t bytes = 0;
  };

  std::string suite_folder_;
  std::optional<uint64_t> limit_bytes_;
  std::deque<KeptRun> kept_;
  uint64_t kept_bytes_ = 0;
};

// "disk use: 212.4 MiB; 310 valid runs pruned"
std::string disk_use_line(const std::string& suite_folder, const Certificate& certificate);

}  // namespace assay
