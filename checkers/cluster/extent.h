// How old and how full the cluster of a run became.
#pragma once

#include "checkers/checker.h"

namespace assay {

struct ClusterExtent {
  int64_t age_ms = 0;
  int64_t keys = 0;
  int64_t fill_bytes = 0;
  int64_t disk_bytes = 0;  // of the fullest node; 0: not measured
  int64_t restores = 0;

  // The greatest of each size, and the sum of the restores.
  void merge(const ClusterExtent& other);
  std::string text()
      const;  // "63 s old, with 20,480 keys (5.2 MB preloaded, 31 MB on one node's disk)"
};

// As they are named in a certificate, and among the counts of the `stats` checker.
inline constexpr std::pair<const char*, int64_t ClusterExtent::*> kExtentMembers[] = {
    {"age_ms", &ClusterExtent::age_ms},
    {"keys", &ClusterExtent::keys},
    {"fill_bytes", &ClusterExtent::fill_bytes},
    {"disk_bytes", &ClusterExtent::disk_bytes},
    {"restores", &ClusterExtent::restores}};

void count_extent(const History& history, Verdict& stats);
ClusterExtent extent_in(const Verdict& run);

}  // namespace assay
