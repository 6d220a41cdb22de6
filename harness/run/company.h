// Keeps the workloads of one segment in step. The faults wait for the answers to each of them. All
// follow the first one's pace, with its bursts and rests, and begin each part of the story
// together.
#pragma once

#include <map>

#include "harness/plan/plan.h"
#include "nemesis/schedule/tallies.h"
#include "workloads/gen/generator.h"

namespace assay {

// It must outlive its generators.
class Company {
 public:
  enum class Point : uint8_t { kPreloaded, kLoaded, kHealed, kRecovered };

  explicit Company(const Plan& plan);

  Gen meet(Point point);  // ends once all have come to it
  void note_request();    // of the first workload's load
  // One request of `load` for each of those, until the first workload's load has ended.
  Gen following(size_t workload, Gen load);
  std::vector<Tallies>& tallies() { return tallies_; }  // as Plan::beside
  void end_load() { has_load_ended_ = true; }

 private:
  class Following;

  std::vector<int> credits_;
  std::vector<Tallies> tallies_;
  std::map<Point, size_t> arrived_;
  bool has_load_ended_ = false;
};

}  // namespace assay
