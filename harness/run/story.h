// The story of a run as one generator over all its workers:
//
//   load, with every fault on a lane of its own  ->  every fault healed  ->  load again until every
//   node has served  ->  final reads on every node
//
// Each part begins when the one before has completed whole.
#pragma once

#include <functional>
#include <string_view>
#include <vector>

#include "harness/plan/plan.h"
#include "harness/run/company.h"

namespace assay {

class Observer;

struct StoryParts {
  WorkloadRun& workload;
  std::vector<NemesisRun*> faults;  // in the order of plan.faults; each has a lane, the first of
                                    // them behind the clients and the workload's own lanes
  Cluster* cluster = nullptr;  // needed for a paced plan
  Observer* observer = nullptr;
  std::function<void(std::string_view phase)> on_phase;
  std::function<bool()> load_is_over = [] { return false; };  // before its time
  std::function<bool()> is_blocked = [] { return false; };    // as is proven
  std::function<bool()> has_proof = [] { return false; };     // --fail-fast ends the run
  std::function<bool(int node)> is_down = [](int) { return false; };  // it or most nodes crashed
  std::function<bool()> doubts_client = [] { return false; };  // the load must go on undisturbed
  std::function<void(std::function<void()> done)> before_final_reads = {};
  std::function<void()> on_warm = [] {};  // if the load began with a preload or a warm-up
  Nanos origin;                           // of the deadline
  Company* company = nullptr;             // if the segment has several workloads
  size_t place = 0;                       // among them; only the first has faults
  std::function<void()> on_load_end = [] {};
};

// The parts must outlive the generator.
Gen run_story(const Plan& plan, const StoryParts& parts);
// The final reads once more, after the audit's actions; null if the workload's cannot be repeated.
Gen reads_after_actions(const Plan& plan);

}  // namespace assay
