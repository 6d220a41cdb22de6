#include "harness/plan/aging.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/api_call.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/episodes.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

constexpr int64_t kSoakKeys = 100'000, kFewKeys = 512;
constexpr size_t kFaultsPerSegment = 3;
// In percent of a soak. Growth only shows beside steady data, and in a process that lives long.
constexpr int64_t kGrowsUntil = 30, kCalmFrom = 45, kCalmUntil = 85;

std::string obstacle_to_fill(const Plan& plan) {
  const std::vector<Symbol> ops = plan.target->ops();
  if (std::ranges::count(ops, f::read) == 0 || std::ranges::count(ops, f::write) == 0)
    return "it needs the operations read and write";
  if (claims_under_test(plan).converges) return "it needs a store that orders its writes";
  return needs_own_store(plan)
             ? fmt::format("the workload {} needs the store to itself", plan.spec.workload)
             : "";
}

bool keeps_its_process(const Nemesis& fault) {
  const FaultTraits traits = fault.traits();
  if (traits.action) return !traits.rebuilds();
  return traits.durability == DurabilityNeeded::kNone && !traits.is_erratic() &&
         !traits.is_procedure() && !traits.crashes();
}

}  // namespace

bool needs_own_store(const Plan& plan) {
  return plan.workload->follows_script() ||
         std::ranges::any_of(plan.workload->ops(),
                             [](Symbol op) { return is_api_call(op) || op == f::watch; });
}

bool sets_one_key(Symbol op) { return op == f::write || op == f::cas || op == f::delete_; }

bool has_only_plain_changes(const Plan& plan) {
  return !plan.own_workload && std::ranges::all_of(plan.load->ops(), [](Symbol op) {
    return sets_one_key(op) || op == f::read || op == f::list || op == f::compact;
  });
}

Result<void> plan_aging(Plan& plan) {
  const TestSpec& spec = plan.spec;
  FillPlan& fill = plan.fill;
  if (spec.soak && (needs_own_store(plan) || !spec.script.is_null()))
    return input_error(
        fmt::format("--soak: expected a workload without a script, watches or API calls, found {}",
                    spec.workload));
  for (const OwnFault& action : plan.target->custom_faults().faults())
    for (const PlannedFault& fault : plan.faults)
      if (action.backup && fault.nemesis->kind() == action.kind)
        fill.backups[action.kind] = *action.backup;
  const std::vector<StoreView> views = plan.target->views();
  const bool acts_on_copy = !fill.backups.empty() ||
                            (!views.empty() && std::ranges::any_of(plan.faults, &Nemesis::is_action,
                                                                   &PlannedFault::nemesis));
  const int64_t asked = spec.fill.value_or(spec.soak                       ? kSoakKeys
                                           : acts_on_copy && !spec.measure ? kFewKeys
                                                                           : 0);
  fill.obstacle = obstacle_to_fill(plan);
  if (asked == 0 || !fill.obstacle.empty()) {
    if (asked > 0) plan.not_tested.push_back("preloaded keys: " + fill.obstacle);
    if (spec.fill > 0) plan.warnings.push_back("--fill has no effect: " + fill.obstacle);
    for (const StoreView& view : views)
      plan.not_tested.push_back(fmt::format("the view {}: it needs --fill", view.name));
    for (const auto& backup : std::exchange(fill.backups, {}))
      plan.not_tested.push_back(
          fmt::format("the backups of {}: without preloaded keys, none is restored", backup.first));
    return {};
  }
  const Claims claims = plan.target->claims();
  fill.keys = asked;
  fill.is_padded = claims.value_bytes_max >= 40;
  fill.value_bytes = fill.is_padded ? std::min(spec.fill_bytes, claims.value_bytes_max) : 8;
  if (!fill.is_padded)
    plan.not_tested.emplace_back(
        "--fill-bytes: the target states no limit (claims.value_bytes_max)");
  constexpr int64_t kKeyBytes = 64;  // with what a store keeps beside it
  if (claims.data_bytes_max > 0)
    fill.keys =
        std::clamp<int64_t>(claims.data_bytes_max / 4 / (fill.value_bytes + kKeyBytes), 1, asked);
  plan.fill_goal = fill.keys;
  plan.layout.data_time = fill.extra_time();
  return {};
}

Result<Plan> plan_restored_segment(const Plan& run, int number, Nanos now) {
  Plan plan = run;
  plan.kind = SegmentKind::kRestored;
  plan.key_prefix = fmt::format("r{}-", number);
  plan.origin = now;
  plan.faults.clear();
  TestSpec& spec = plan.spec;
  spec.time_limit = milliseconds(500);
  spec.nemesis.emplace();
  plan.beside.clear();
  spec.beside.clear();
  spec.alone.clear();
  spec.episodes.clear();
  spec.require.clear();
  spec.script = {};
  spec.soak = spec.warm_up = std::nullopt;
  spec.measure = spec.fail_fast = false;
  spec.thresholds["ok_per_f"] = spec.thresholds["conflicts_percent"] = 0;
  if (auto planned = plan_load(plan); !planned) return planned.error();
  return plan;
}

std::set<const Nemesis*> SoakPlanner::deal(const Rng& rng, bool keeps_processes) {
  std::vector<const Nemesis*> more;
  for (const PlannedFault& fault : whole_.cluster_faults)
    if (!spent_.contains(fault.nemesis) && std::ranges::count(deck_, fault.nemesis) == 0)
      more.push_back(fault.nemesis);
  rng.stream("deck").shuffle(more);
  deck_.insert(deck_.end(), more.begin(), more.end());
  std::set<const Nemesis*> hand;
  for (const Nemesis* fault : deck_) {
    const bool is_single = fault->traits().runs_once() || fault->reach().in_turn;
    // What happens only once should meet all of the data.
    if (hand.size() == kFaultsPerSegment || (is_single && fill_goal_ > 0) ||
        (keeps_processes && !keeps_its_process(*fault)))
      continue;
    hand.insert(fault);
  }
  std::erase_if(deck_, [&](const Nemesis* fault) { return hand.contains(fault); });
  // One of the others joins them, or the same three would always meet.
  if (!deck_.empty())
    if (const Nemesis* extra = deck_[rng.stream("extra").below(deck_.size())];
        keeps_its_process(*extra) && !extra->traits().runs_once())
      hand.insert(extra);
  return hand;
}

// Its verdict is the soak's. So it has the faults that are sure to take effect, and those that the
// user has named and that are still owed.
std::set<const Nemesis*> SoakPlanner::deal_last(const Rng& rng,
                                                const std::set<std::string>& tested) {
  const auto threshold = whole_.spec.thresholds.find("faults_reached");
  const bool owes_all = threshold == whole_.spec.thresholds.end() || threshold->second > 0;
  std::set<const Nemesis*> hand;
  for (const PlannedFault& fault : whole_.cluster_faults)
    if (const std::string kind(fault.nemesis->kind());
        !spent_.contains(fault.nemesis) &&
        (fault.reach.in_turn || whole_.fill.backups.contains(kind) ||
         std::ranges::count(default_nemeses(), fault.nemesis) > 0 ||
         (owes_all && !tested.contains(kind))))
      hand.insert(fault.nemesis);
  return hand.empty() && owes_all ? deal(rng, false) : hand;
}

Result<Plan> SoakPlanner::plan_segment(int64_t number, Nanos age,
                                       const std::set<std::string>& tested) {
  const Nanos percent = std::max(time_, seconds(1)) / 100, usual = whole_.spec.time_limit;
  const bool is_last = age + usual * 2 > time_;
  Plan plan = whole_;
  plan.kind = is_last ? SegmentKind::kLast : SegmentKind::kEarlier;
  plan.segment = number;
  plan.key_prefix = fmt::format("s{}-", number);
  plan.origin = age;

  // It aims to be done early, so that a slow segment does not cost keys.
  const int64_t share =
      is_last ? 100
              : std::clamp<int64_t>((age + usual) * 2 / (percent * kGrowsUntil / 100), 1, 100);
  const bool has_aimed_at_all = fill_goal_ == 0 || fill_goal_ == plan.fill.keys;
  plan.fill_goal = fill_goal_ =
      age < percent * kGrowsUntil || !has_aimed_at_all ? (plan.fill.keys * share + 99) / 100 : 0;

  const std::set<const Nemesis*> hand =
      is_last ? deal_last(plan.rng(), tested)
              : deal(plan.rng(), age >= percent * kCalmFrom && age < percent * kCalmUntil);
  for (const Nemesis* fault : hand)  // also the last segment may be followed by another
    if (fault->traits().runs_once() || fault->reach().in_turn) spent_.insert(fault);
  std::erase_if(plan.faults,
                [&](const PlannedFault& fault) { return !hand.contains(fault.nemesis); });

  TestSpec& spec = plan.spec;
  std::vector<FaultSpec>& named = spec.nemesis.emplace();
  for (const PlannedFault& fault : plan.faults)
    named.push_back({std::string(fault.nemesis->kind()), fault.shapes});
  if (is_last) spec.time_limit = std::max(usual, milliseconds(to_ms(time_ - age)));
  spec.deadline += (spec.time_limit - usual) * 2;
  if (spec.episodes.empty()) spec.episodes = {kAnyFault};
  keep_possible_episodes(spec);
  spec.thresholds.emplace("pairs_reached", 0);
  if (auto planned = plan_load(plan); !planned) return planned.error();
  return plan;
}

}  // namespace assay
