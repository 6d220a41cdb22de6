#include "harness/plan/beside.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "harness/plan/aging.h"

namespace assay {
namespace {

constexpr size_t kBesideMax = 8;

// One set of workers, because a store limits its connections.
Result<Plan> plan_with_one_group(TestSpec spec, const TargetInfo* loaded,
                                 const std::string& key_prefix) {
  auto plan = make_plan(spec, loaded, key_prefix);
  if (!plan || plan->concurrency == plan->group_size) return plan;
  spec.concurrency = plan->group_size;
  return make_plan(spec, loaded, key_prefix);
}

}  // namespace

std::string obstacle_to_company(const Plan& plan) {
  const TestSpec& spec = plan.spec;
  if (needs_own_store(plan))
    return fmt::format("the workload {}, which needs the store to itself", spec.workload);
  if (spec.soak) return "--soak";
  return spec.measure || !spec.require.empty() ? "--measure or --require, which allow no other load"
                                               : "";
}

TestSpec spec_for_workload(TestSpec spec, const std::string& workload) {
  std::vector<std::string> others = std::exchange(spec.beside, {});
  others.push_back(std::exchange(spec.workload, workload));
  std::erase(others, workload);
  std::erase_if(spec.set, [&](const auto& setting) {
    return std::ranges::count(others, setting.first.substr(0, setting.first.find('.'))) > 0;
  });
  return spec;
}

TestSpec spec_led_by(TestSpec spec, const std::string& workload) {
  std::ranges::replace(spec.beside, workload, spec.workload);
  spec.workload = workload;
  return spec;
}

Result<void> plan_beside(Plan& plan, const TargetInfo* loaded) {
  const std::vector<std::string>& names = plan.spec.beside;
  if (names.size() > kBesideMax)
    return input_error(
        fmt::format("--beside: expected at most {} workloads, found {}", kBesideMax, names.size()));
  for (const std::string& name : names) {
    if (name == plan.spec.workload || std::ranges::count(names, name) > 1)
      return input_error(
          fmt::format("--beside: expected each workload once, found {:.80?} twice", name));
    TestSpec spec = spec_for_workload(plan.spec, name);
    spec.expect.clear();
    auto other =
        plan_with_one_group(std::move(spec), loaded, fmt::format("w{}-", plan.beside.size() + 2));
    if (!other) return Error{"--beside: " + other.error().message, other.error().fault};
    for (const Plan* one : {&plan, &*other})
      if (const std::string why = obstacle_to_company(*one); !why.empty())
        return input_error("--beside: expected a run that can have several workloads, found " +
                           why);
    // Its failure may need the others, so `rerun` brings them along.
    other->spec.beside = spec_led_by(plan.spec, name).beside;
    other->spec.set.insert(plan.spec.set.begin(), plan.spec.set.end());
    other->pacing = plan.pacing;  // the goals that are pursued
    plan.all_clients += other->concurrency;
    plan.beside.push_back(std::move(*other));
  }
  return {};
}

}  // namespace assay
