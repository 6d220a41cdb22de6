// Keeps the workloads of one segment in step. The first one has the faults. The others follow its
// pace, and so also its bursts and rests, and all begin each part of the story together.
#pragma once

#include <map>

#include "workloads/gen/generator.h"

namespace assay {

// It must outlive its generators.
class Company {
 public:
  enum class Point : uint8_t { kPreloaded, kLoaded, kHealed, kRecovered };

  explicit Company(size_t workloads) : credits_(workloads), served_(workloads - 1) {}

  Gen meet(Point point);  // ends once all have come to it
  void note_request();    // of the first workload's load
  // One request of `load` for each of those, until the first workload's load has ended.
  Gen following(size_t workload, Gen load);
  std::vector<int>& served() { return served_; }  // as TrafficOptions::served_beside
  void end_load() { has_load_ended_ = true; }

 private:
  class Following;

  std::vector<int> credits_, served_;
  std::map<Point, size_t> arrived_;
  bool has_load_ended_ = false;
};

}  // namespace assay
