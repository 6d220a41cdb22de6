#include "harness/plan/draw.h"

#include <algorithm>
#include <bit>
#include <random>

#include "checkers/base/option_role.h"
#include "harness/plan/episodes.h"
#include "harness/plan/roles.h"
#include "harness/plan/spec_edits.h"
#include "nemesis/networks.h"
#include "nemesis/selection.h"
#include "results/assessment/obligations.h"

namespace assay {
namespace drawing {
namespace {

using Faults = std::vector<DrawSpace::Fault>;

constexpr int64_t kRateMin = 30, kValueBytesMin = 100, kValueBytesMax = 400'000;
constexpr int64_t kSimulatedValueBytesMax = 8000;  // copying would take most of its time
constexpr int64_t kBytesPerSecondMax = 8'000'000;

template <class T>
const T& pick(const std::vector<T>& items, Rng& rng) {
  return items[rng.below(items.size())];
}

// Each power of two is as likely as the next, and each end gets a sixth of the draws.
int64_t size_between(int64_t low, int64_t high, Rng& rng) {
  const uint64_t place = rng.below(6);
  if (place == 0 || high <= low) return std::min(low, high);
  if (place == 1) return high;
  const auto doublings = std::bit_width(static_cast<uint64_t>((high - 1) / low));
  const int64_t from = low << rng.below(doublings);
  return rng.between(from, std::min(from * 2, high));
}

// The faults that guarantees need, and those that explore the store's own calls and actions, find
// the most.
int weight_of(const Nemesis& fault) {
  const auto is_it = [&](FaultEffect effect) { return &standard_nemesis(effect) == &fault; };
  if (std::ranges::any_of(kRequiredFaults, is_it)) return 4;
  return !fault.space().empty() || fault.traits().is_procedure() ? 3 : 1;
}

void draw_rate(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  if (space.rate_max > 0) spec.rate = size_between(kRateMin, space.rate_max, rng);
}

void draw_clients(TestSpec& spec, const DrawSpace&, Rng& rng) {
  if (!spec.concurrency && spec.concurrency_per_node == 0)
    spec.concurrency = static_cast<int>(size_between(1, 4, rng) * 10);
  if (spec.op_timeout == TestSpec{}.op_timeout && rng.chance(1, 4)) spec.op_timeout = seconds(3);
}

void draw_values(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  if (space.value_bytes_max < kValueBytesMin || spec.vary_values || spec.value_bytes > 0) return;
  const int64_t most = spec.backend == BackendKind::kSim ? kSimulatedValueBytesMax : kValueBytesMax;
  spec.value_bytes = size_between(kValueBytesMin, std::min(space.value_bytes_max, most), rng);
}

void draw_presets(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  for (const OptionRole preset : space.presets) {
    if (!rng.chance(1, 3)) continue;
    if (preset == OptionRole::kStress) {
      spec.stress = true;
    } else if (std::ranges::count(spec.roles, preset) == 0) {
      spec.roles.push_back(preset);
    }
  }
}

// Of the store, and of the run's workload and faults. An option that is named after an operation
// turns it off, so these also choose a subset of the operations.
void draw_settings(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  const std::vector<FaultSpec> faults = spec.nemesis.value_or(std::vector<FaultSpec>());
  for (const auto& [owner, option] : space.settings) {
    const bool is_absent = (find_workload(owner) != nullptr && owner != spec.workload) ||
                           (find_nemesis(owner) != nullptr &&
                            std::ranges::count(faults, owner, &FaultSpec::kind) == 0);
    if (!is_absent && rng.chance(1, 4))
      spec.set.emplace(owner + "." + option.name, pick(option.swarm, rng));
  }
}

// The number of keys under load is not drawn: most workloads would use a few up, and leave nodes
// without requests.
void draw_fill(TestSpec& spec, Rng& rng) {
  const Workload* workload = find_workload(spec.workload);
  if (workload == nullptr || !workload->has_plain_registers() || spec.fill ||
      spec.backend == BackendKind::kSim)
    return;
  spec.fill = size_between(256, 20'000, rng);
  spec.fill_time = spec.fill_time.value_or(spec.time_limit / 2);
}

void limit_bytes_per_second(TestSpec& spec) {
  if (spec.value_bytes > 0) spec.rate = std::min(spec.rate, kBytesPerSecondMax / spec.value_bytes);
}

Faults few_faults(const DrawSpace& space, Rng& rng) {
  Faults drawn;
  for (uint64_t more = 1 + rng.below(5) / 2; more > 0 && !space.faults.empty(); --more) {
    DrawSpace::Fault fault = pick(space.faults, rng);
    if (fault.spec.shapes.empty() && !fault.shapes.empty() && rng.chance(1, 3))
      fault.spec.shapes = {pick(fault.shapes, rng)};
    const auto kind_of = [](const DrawSpace::Fault& one) { return one.spec.kind; };
    if (std::ranges::count(drawn, fault.spec.kind, kind_of) == 0) drawn.push_back(std::move(fault));
  }
  return drawn;
}

// One of those that are possible, with no more faults than it needs. False if there is none.
bool draw_scenario(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  SequenceMeans means = space.means;
  for (const DrawSpace::Fault& fault : space.faults)
    if (fault.spec.shapes.empty()) means.faults.insert(fault.spec.kind);
  std::vector<const FaultSequence*> possible;
  for (const FaultSequence& one : all_sequences())
    if (!one.on_request && !means.faults.empty() && one.possible(means)) possible.push_back(&one);
  if (possible.empty()) return false;
  const FaultSequence& scenario = *pick(possible, rng);
  std::vector<std::string> kinds(means.faults.begin(), means.faults.end());
  rng.shuffle(kinds);
  std::vector<FaultSpec> needed;
  for (const std::string& kind : kinds) {
    means.faults.erase(kind);
    if (scenario.possible(means) && !means.faults.empty()) continue;
    means.faults.insert(kind);
    needed.push_back({kind});
  }
  keep_only_faults(spec, needed);
  spec.sequences = {std::string(scenario.name)};
  return true;
}

void draw_fixed_timing(TestSpec& spec, Rng& rng) {
  const int64_t longest = std::clamp<int64_t>(to_ms(spec.time_limit) / 4, 1, 6000);
  spec.fault_duration = milliseconds(size_between(10, longest, rng));
  spec.nemesis_interval = *spec.fault_duration + milliseconds(size_between(100, longest, rng));
}

enum class Timing : uint8_t { kSingle, kScenario, kPairs, kFixed, kCount };

void draw_faults(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  const bool is_open = !spec.fault_duration && !spec.nemesis_interval && spec.episodes.empty() &&
                       spec.sequences.value_or(std::vector<std::string>()).empty();
  const auto timing = static_cast<Timing>(rng.below(static_cast<uint64_t>(Timing::kCount)));
  if (is_open && timing == Timing::kScenario && draw_scenario(spec, space, rng)) return;
  const Faults faults = few_faults(space, rng);
  std::vector<FaultSpec> specs(faults.size());
  std::ranges::transform(faults, specs.begin(), &DrawSpace::Fault::spec);
  keep_only_faults(spec, specs);
  if (!is_open || faults.empty()) return;
  spec.sequences.emplace();
  if (timing == Timing::kPairs && faults.size() > 1) spec.episodes = {kAnyFault};
  // A timer does not wait for a lost copy to be rebuilt, or for an operator to finish.
  const bool needs_pacing = std::ranges::any_of(faults, [](const DrawSpace::Fault& fault) {
    return fault.traits.destroys_a_copy() || fault.traits.is_procedure();
  });
  if (timing == Timing::kFixed && !needs_pacing && spec.max_faults == 0)
    draw_fixed_timing(spec, rng);
}

void add_overlapping_fault(TestSpec& spec, const DrawSpace& space, Rng& rng) {
  if (!spec.nemesis || spec.nemesis->empty() || space.faults.empty() || spec.fault_duration ||
      spec.nemesis_interval)
    return;
  const FaultSpec& fault = pick(space.faults, rng).spec;
  if (std::ranges::count(*spec.nemesis, fault.kind, &FaultSpec::kind) == 0)
    spec.nemesis->push_back(fault);
  if (spec.episodes.empty() && spec.nemesis->size() > 1) spec.episodes = {kAnyFault};
}

void add_settings(const std::string& owner, const std::vector<SettingInfo>& options,
                  DrawSpace& space) {
  for (const SettingInfo& option : options)
    if (!option.swarm.empty()) space.settings.emplace_back(owner, option);
}

// What no machine lacks that can cut links. Others are drawn where --nemesis names them.
std::vector<FaultSpec> usual_faults(const Plan& plan, const TargetInfo& target) {
  const FaultNetwork network = plan.is_simulated()  ? FaultNetwork::kSimulated
                               : plan.has_proxies() ? FaultNetwork::kProxies
                                                    : FaultNetwork::kPackets;
  std::vector<FaultSpec> faults;
  for (const Nemesis* nemesis : swarm_nemeses(network, target.simulated_disk)) {
    TestSpec trial = plan.spec;
    trial.nemesis = {{std::string(nemesis->kind())}};
    if (nemesis->beyond(plan.target->claims(), {}).empty() && make_plan(trial, &target))
      faults.push_back(trial.nemesis->front());
  }
  return faults;
}

}  // namespace
}  // namespace drawing

DrawSpace draw_space(const Plan& plan, const TargetInfo& target,
                     const std::vector<FaultSpec>& faults) {
  DrawSpace space{.means = sequence_means(plan),
                  .value_bytes_max = plan.target->claims().value_bytes_max};
  space.means.faults.clear();
  for (const FaultSpec& spec : faults) {
    const Nemesis& fault = *find_nemesis(spec.kind, plan.own_faults);
    const std::vector<std::string_view> deck = fault.deck();
    space.faults.insert(space.faults.end(), drawing::weight_of(fault),
                        {spec, fault.traits(), {deck.begin(), deck.end()}});
    drawing::add_settings(spec.kind, fault.options(), space);
  }
  for (const OptionRoleInfo& preset : all_option_roles())
    if (std::ranges::any_of(target.options, [&](const SettingInfo& option) {
          return !values_for_role(option, preset.role).empty();
        }))
      space.presets.push_back(preset.role);
  for (const Workload* workload : all_workloads())
    drawing::add_settings(std::string(workload->name()), workload->options(), space);
  drawing::add_settings(target.name, target.options, space);
  if (plan.is_simulated()) drawing::add_settings("sim", sim::options(), space);
  return space;
}

TestSpec draw_run(TestSpec spec, const DrawSpace& space, const Rng& seed) {
  using namespace drawing;
  Rng rng = seed.stream("draw");
  if (!space.workloads.empty()) spec.workload = pick(space.workloads, rng);
  if (!space.nodes.empty()) spec.nodes = pick(space.nodes, rng);
  draw_faults(spec, space, rng);
  for (const auto dimension : {draw_rate, draw_clients, draw_presets, draw_settings})
    dimension(spec, space, rng);
  if (rng.chance(1, 3)) draw_values(spec, space, rng);
  if (rng.chance(1, 6)) draw_fill(spec, rng);
  limit_bytes_per_second(spec);
  return spec;
}

TestSpec redraw(TestSpec spec, const DrawSpace& space, const Rng& seed) {
  using namespace drawing;
  if (!spec.script.is_null() || spec.measure) return spec;
  Rng rng = seed.stream("redraw");
  std::vector dimensions{draw_rate,    draw_clients,  draw_values,
                         draw_presets, draw_settings, add_overlapping_fault};
  rng.shuffle(dimensions);
  dimensions.resize(2);
  for (const auto dimension : dimensions) dimension(spec, space, rng);
  limit_bytes_per_second(spec);
  return spec;
}

Result<Plan> plan_swarm(TestSpec spec, const TargetInfo* loaded, const std::string& key_prefix) {
  spec.swarm = false;
  if (!spec.seed) spec.seed = std::random_device{}();
  const auto target = loaded != nullptr ? *loaded : load_target(spec.target);
  if (!target) return target.error();
  // With all the faults that the user names, so that a mistake shows whatever the seed.
  TestSpec whole = spec;
  if (!spec.nemesis) keep_only_faults(whole, {});
  auto plan = make_plan(whole, &*target, key_prefix);
  if (!plan) return plan;
  DrawSpace space = draw_space(
      *plan, *target, spec.nemesis ? *spec.nemesis : drawing::usual_faults(*plan, *target));
  space.rate_max = spec.rate;
  spec.workload = plan->spec.workload;
  for (int tries = 0; tries < kDrawTries; ++tries) {
    const Rng rng = Rng(*spec.seed).stream(std::to_string(tries));
    plan = make_plan(draw_run(spec, space, rng), &*target, key_prefix);
    if (plan) break;
  }
  return plan;
}

}  // namespace assay
