#include "workloads/registry.h"

#include "checkers/judging/fact_table.h"

namespace assay {

const std::vector<const Workload*>& all_workloads() {
#define ASSAY_LISTED(workload) &workload(),
  static const std::vector<const Workload*> workloads = {ASSAY_WORKLOADS(ASSAY_LISTED)};
#undef ASSAY_LISTED
  return workloads;
}

const Workload* find_workload(std::string_view name) {
  for (const Workload* workload : all_workloads()) {
    if (workload->name() == name) return workload;
  }
  return nullptr;
}

bool follows_script(std::string_view workload) {
  const Workload* found = find_workload(workload);
  return found != nullptr && found->follows_script();
}

const Workload& basic_workload(std::span<const Symbol> served) {
  const Symbol look = first_look(served, {}).f;
  if (look == f::read) return register_workload();
  return look == f::log_poll ? log_workload() : queue_workload();
}

std::vector<std::string> Workload::checkers() const {
  return checkers_for({.ops = ops(), .own_calls = has_own_calls(), .guarded = guarded()}, invariants()).required;
}

}  // namespace assay
