// Plans a suite: takes the target's inventory, fits the profile's test cases, and generates cases
// for the items that those leave uncovered.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/unmatched_name.h"
#include "checkers/witness/words.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/suite/planning/allowed_gaps.h"
#include "harness/suite/planning/goals.h"
#include "harness/suite/planning/take_inventory.h"
#include "harness/suite/suite.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

class SuitePlanner {
 public:
  SuitePlanner(const CertifyRequest& request, const CaseFitter& fitter, int round)
      : request_(request), profile_(request.profile), fitter_(fitter), round_(round) {}

  Result<Suite> plan() {
    suite_.obligations = obligations_of(fitter_.plan().header(), token_kinds());
    const std::vector<Testable> testables = take_inventory(fitter_, suite_.obligations);
    for (const Testable& one : testables) suite_.inventory.items.push_back(one.item);
    suite_.inventory.binding = profile_.cover.has_value();
    note_untestable_faults();

    if (auto added = add_named_cases(); !added) return added.error();
    exclude_items_of_removed_cases();
    for (const Testable& one : testables)
      if (auto added = cover(one); !added) return added.error();
    note_uncovered_items();
    if (auto named = check_gap_names(request_.allow_untested, suite_.inventory); !named)
      return named.error();
    if (round_ == 0 && needs_controls())
      if (auto added = add_controls(); !added) return added.error();
    note_names(testables);
    if (auto kept = keep_chosen_cases(); !kept) return kept.error();
    suite_.untestable.allowed = allowed_gaps(request_, suite_.inventory);
    note_needs();
    if (profile_.cover) note_draw_space();
    keep_shard();
    return std::move(suite_);
  }

 private:
  bool needs_controls() const { return !fitter_.info().flawed && request_.contract == "strong"; }
  std::string token_option() const { return fitter_.info().name + ".token"; }

  std::vector<std::string> token_kinds() const {
    if (fitter_.info().token_kinds.size() < 2 || !needs_controls()) return {};
    std::vector<std::string> kinds = fitter_.info().token_kinds;
    const auto set = request_.settings.find(token_option());
    if (set == request_.settings.end()) return kinds;
    const auto chosen = std::find(kinds.begin(), kinds.end(), set->second);
    if (chosen != kinds.end()) std::rotate(kinds.begin(), chosen, chosen + 1);
    return kinds;
  }

  void note_names(const std::vector<Testable>& testables) {
    for (const PlannedRun& cell : suite_.cells) suite_.case_names.push_back(cell.cell.id);
    for (const Nemesis* fault : fitter_.faults()) suite_.fault_names.emplace_back(fault->kind());
    std::vector<std::string> cases;
    cases.reserve(suite_.cells.size());
    for (const PlannedRun& cell : suite_.cells) cases.push_back(cell.name);
    for (const Fit& one : removed_)
      if (one.cell) cases.push_back(one.cell->name);
    for (const ProfileCase& entry : expanded(profile_.cases)) cases.push_back(entry.name);
    for (const Testable& one : testables)
      if (one.recipe) cases.push_back(kGeneratedPrefix + one.recipe->name);
    for (const std::string& fault : suite_.fault_names) cases.push_back(kGeneratedPrefix + fault);

    std::vector<std::string>& warnings = suite_.warnings = fitter_.info().warnings;
    warnings.insert(warnings.end(), profile_.warnings.begin(), profile_.warnings.end());
    for (const std::string& name : profile_.without_generated)
      if (std::ranges::count(cases, name) == 0)
        warnings.push_back(unmatched_name("without", name, "test case", cases));
    if (const auto named = check_gap_names(profile_.allow_untested, suite_.inventory); !named)
      warnings.push_back(profile_.name + ": " + named.error().message);
  }

  void note_untestable_faults() {
    for (const FaultEffect effect : required_faults(suite_.obligations)) {
      InventoryItem& fault =
          *suite_.inventory.find(item_of(standard_nemesis(effect), fitter_.plan()));
      if (!fault.is_ruled_out()) continue;
      fault.asked = true;
      suite_.untestable.reasons[effect] = fault.reason;
    }
  }

  std::vector<ProfileCase> expanded(const std::vector<ProfileCase>& entries) const {
    std::vector<ProfileCase> cases;
    for (const ProfileCase& entry : entries) {
      if (entry.spec.soak || entry.soak_percent > 0) {
        expand_episodes(as_soak(entry), cases);
      } else if (entry.each_remaining_fault) {
        expand_faults(entry, cases);
      } else if (entry.each_listed_workload) {
        for (const ListedWorkload& workload : fitter_.plan().target->workloads()) {
          ProfileCase one = entry;
          one.name += "." + workload.name;
          one.spec.workload = workload.name;
          expand_episodes(one, cases);
        }
      } else {
        expand_episodes(entry, cases);
      }
    }
    return cases;
  }

  // Hosts take one run at a time, so there the short cases need their own share.
  ProfileCase as_soak(ProfileCase entry) const {
    const int64_t percent =
        std::min<int64_t>(entry.soak_percent, request_.hosts.empty() ? 100 : 50);
    if (!entry.spec.soak)
      entry.spec.soak =
          seconds(std::max<int64_t>(1, request_.time_limit / seconds(1) * percent / 100));
    if (entry.spec.nemesis) return entry;
    entry.spec.nemesis = fitter_.possible_faults();
    entry.spec.thresholds.emplace("faults_reached", 0);
    std::erase_if(*entry.spec.nemesis,
                  [this](const FaultSpec& fault) { return is_unwanted(fault.kind); });
    return entry;
  }

  // The added fault comes first in its spec.
  static ProfileCase with_fault(ProfileCase entry, const std::string& fault) {
    auto faults = faults_in(entry.spec);
    std::erase_if(faults, [&](const FaultSpec& other) { return other.kind == fault; });
    faults.insert(faults.begin(), FaultSpec{fault});
    entry.needs_first_fault = true;
    entry.name += "." + fault;
    entry.spec.nemesis = std::move(faults);
    for (std::string& pair : entry.spec.episodes) {
      std::vector<std::string> kinds = kinds_in_pair(pair);
      std::ranges::replace(kinds, std::string(kEachFault), fault);
      pair = fmt::to_string(fmt::join(kinds, "+"));
    }
    return entry;
  }

  // Not if the fault is only there to meet others, or a fill.
  static bool is_about(const TestSpec& spec, const std::string& fault) {
    const auto names_it = [&](const std::string& entry) {
      const std::vector<std::string> kinds = kinds_in_pair(entry);
      return kinds.front() == kAnyFault || std::ranges::count(kinds, fault) > 0;
    };
    return !spec.fill && names_fault(spec, fault) &&
           (spec.episodes.empty() || std::ranges::any_of(spec.episodes, names_it));
  }

  static bool any_names(const std::vector<ProfileCase>& cases, const std::string& fault) {
    return std::ranges::any_of(cases,
                               [&](const ProfileCase& one) { return is_about(one.spec, fault); });
  }

  void expand_faults(const ProfileCase& entry, std::vector<ProfileCase>& cases) const {
    for (const Nemesis* nemesis : fitter_.faults())
      if (const std::string fault(nemesis->kind());
          std::ranges::none_of(profile_.cases,
                               [&](const ProfileCase& one) {
                                 return !one.spec.fill && names_fault(one.spec, fault);
                               }) &&
          !profile_.without_generated.contains(kGeneratedPrefix + fault))
        cases.push_back(with_fault(entry, fault));
  }

  static void add_with_actions(ProfileCase entry, const std::vector<FaultSpec>& actions,
                               std::vector<ProfileCase>& cases) {
    std::vector<FaultSpec> faults = faults_in(entry.spec);
    std::vector<std::string> episodes;
    for (const FaultSpec& action : actions) {
      if (!names_fault(entry.spec, action.kind)) faults.push_back(action);
      for (const std::string& pair : with_fault(entry, action.kind).spec.episodes)
        if (std::ranges::count(episodes, pair) == 0) episodes.push_back(pair);
    }
    entry.spec.nemesis = std::move(faults);
    if (!actions.empty()) entry.spec.episodes = std::move(episodes);
    entry.spec.min_faults *= std::max<int>(1, std::ssize(actions));
    const auto needs_one = [](const std::string& pair) {
      return std::ranges::count(kinds_in_pair(pair), kEachFault) > 0;
    };
    if (std::ranges::none_of(entry.spec.episodes, needs_one)) cases.push_back(std::move(entry));
  }

  // By removing the cases that test it alone.
  bool is_unwanted(const std::string& fault) const {
    const auto& without = profile_.without_generated;
    const auto lacks_its_case = [&](const ProfileCase& one) {
      return one.each_remaining_fault && without.contains(one.name + "." + fault);
    };
    const auto was_catch_all = [&](const ProfileCase& one) {
      return one.each_remaining_fault && find_nemesis(fault) != nullptr;
    };
    return !any_names(profile_.cases, fault) &&
           (without.contains(kGeneratedPrefix + fault) ||
            any_names(profile_.removed_cases, fault) ||
            std::ranges::any_of(profile_.cases, lacks_its_case) ||
            std::ranges::any_of(profile_.removed_cases, was_catch_all));
  }

  void expand_episodes(ProfileCase entry, std::vector<ProfileCase>& cases) const {
    // The inventory says why it is not tested.
    if (const auto faults = faults_in(entry.spec);
        entry.spec.fill && entry.needs_first_fault && !faults.empty())
      if (const Nemesis* first = find_nemesis(faults[0].kind);
          first != nullptr && (is_unwanted(faults[0].kind) || !fitter_.obstacle_to(*first).empty()))
        return;
    if (entry.spec.nemesis)
      std::erase_if(*entry.spec.nemesis, [this, spec = entry.spec](const FaultSpec& fault) {
        return !is_about(spec, fault.kind) && is_unwanted(fault.kind);
      });
    if (!entry.each_fault && !entry.each_action && !entry.with_actions)
      return cases.push_back(std::move(entry));
    // With fixed timing there are no episodes, and all faults would be in force at once.
    if (entry.spec.fault_duration || entry.spec.nemesis_interval ||
        request_.timing.contains("fault-duration") || request_.timing.contains("nemesis-interval"))
      return;
    std::vector<FaultSpec> faults;
    for (const Nemesis* nemesis : fitter_.faults())
      if (const std::string fault(nemesis->kind());
          (entry.each_fault || !nemesis->lasts()) &&
          !(entry.with_actions && nemesis->traits().runs_once()) && !is_unwanted(fault) &&
          fitter_.obstacle_to(*nemesis).empty())
        faults.push_back({fault});
    if (entry.with_actions) return add_with_actions(std::move(entry), faults, cases);
    if (entry.each_fault) entry.spec.nemesis = faults;
    for (const FaultSpec& fault : faults) cases.push_back(with_fault(entry, fault.kind));
  }

  Result<Fit> fit(const ProfileCase& entry) const {
    auto fitted = fitter_.fit(entry, round_);
    if (fitted) return fitted;
    return Error{
        fmt::format("{}: test case {}: {}", profile_.name, entry.name, fitted.error().message),
        fitted.error().fault};
  }

  // Transactions need not share the code or the claims of the store's other operations, so a
  // profile that covers them runs a case with both.
  Result<void> fit_with_each_workload(ProfileCase entry, std::vector<Fit>& fits) const {
    const auto first = fit(entry);
    if (!first) return first.error();
    fits.push_back(*first);
    if (!profile_.cover || !first->cell || first->fitted.workload != entry.with_transactions)
      return {};
    entry.with_transactions.clear();
    entry.name += ".plain";
    entry.required = false;  // unless a goal needs it
    const auto second = fit(entry);
    if (!second) return second.error();
    if (second->fitted.workload != first->fitted.workload) fits.push_back(*second);
    return {};
  }

  Result<void> add_named_cases() {
    std::vector<ProfileCase> cases = expanded(profile_.cases);
    std::erase_if(cases,
                  [this](const ProfileCase& entry) { return round_ > 0 && entry.spec.soak; });
    if (const std::string& own = fitter_.info().workload; !own.empty()) {
      cases.push_back({.name = "own." + own, .spec = profile_.defaults});
      cases.back().spec.workload = own;
      cases.back().spec.nemesis.emplace();
    }
    std::vector<Fit> fits;
    std::set<std::string> catch_all;
    for (const ProfileCase& entry : cases) {
      if (auto added = fit_with_each_workload(entry, fits); !added) return added;
      if (entry.each_remaining_fault || entry.each_fault || entry.each_action || entry.with_actions)
        catch_all.insert(entry.name);
    }
    for (const Fit& one : fits) std::ranges::copy(one.dropped, std::back_inserter(dropped_));
    std::erase_if(fits, [](const Fit& one) { return !one.cell; });
    const auto is_removed = [this](const Fit& one) {
      return profile_.without_generated.contains(one.cell->name);
    };
    std::ranges::copy_if(fits, std::back_inserter(removed_), is_removed);
    std::erase_if(fits, is_removed);
    std::vector<FittedCase> fitted(fits.size());
    std::ranges::transform(fits, fitted.begin(), &Fit::fitted);
    const std::vector<std::string> reasons = redundancies(fitted);
    for (size_t i = 0; i < fits.size(); ++i) {
      if (!reasons[i].empty()) {
        dropped_.push_back(ruled_out({ItemKind::kTestCase, fitted[i].name}, reasons[i]));
        continue;
      }
      add(*fits[i].cell, fitted[i].paired);
      // Such a case is shorter than a generated one, and a longer profile must not test less.
      if (!catch_all.contains(fitted[i].name)) covered_.merge(fits[i].cell->items);
    }
    return {};
  }

  // A mistake in a removed case is no longer one.
  void exclude_items_of_removed_cases() {
    const ItemSet planned = planned_items(suite_);
    for (const ProfileCase& entry : expanded(profile_.removed_cases))
      (void)fit_with_each_workload(entry, removed_);
    for (const Fit& one : removed_)
      for (const ItemId& id : one.cell ? one.cell->items : ItemSet{})
        if (!planned.contains(id)) exclude(id, "the profile is without " + one.cell->name);
  }

  void exclude(const ItemId& id, const std::string& why) {
    InventoryItem* one = suite_.inventory.find(id);
    if (one == nullptr || one->is_ruled_out()) return;
    one->status = ItemStatus::kExcluded;
    one->reason = why;
  }

  // No generated case brings back a workload that the user has removed.
  std::string why_removed(const PlannedRun& cell) {
    if (profile_.without_generated.contains(cell.name))
      return "the profile is without " + cell.name;
    for (const ItemId& id : cell.items)
      if (const InventoryItem* one = suite_.inventory.find(id);
          one != nullptr && one->status == ItemStatus::kExcluded && id.kind == ItemKind::kWorkload)
        return one->reason;
    return "";
  }

  ProfileCase generated_case(const Recipe& recipe) {
    ProfileCase entry = *profile_.cover;
    entry.name = kGeneratedPrefix + recipe.name;
    if (!recipe.workload.empty()) entry.spec.workload = recipe.workload;
    if (entry.fallback.empty() || !fitter_.plan_workload(entry.fallback))
      entry.fallback = fitter_.basic_workload_name();
    entry.spec.nemesis = recipe.faults;
    std::erase_if(*entry.spec.nemesis, [this](const FaultSpec& fault) {
      const InventoryItem* one = find_fault_item(fault.kind);
      return one != nullptr && one->is_ruled_out();
    });

    entry.spec.stress |= recipe.stressed && profile_.defaults.stress;
    recipe.set_up(entry.spec);
    keep_possible_episodes(entry.spec);
    return entry;
  }

  // A guarantee needs one of its checks under each required fault that is possible.
  bool is_covered(const InventoryItem& item) const {
    const auto obligation =
        std::ranges::find(suite_.obligations.guarantees, item.id, [](const Obligation& one) {
          return ItemId{ItemKind::kClaim, row_id(one.guarantee, one.level)};
        });
    if (obligation == suite_.obligations.guarantees.end()) return covered_.contains(item.id);
    bool is_checked = false;
    std::set<FaultEffect> faults;
    for (const PlannedRun& cell : suite_.cells) {
      if (std::ranges::find_first_of(cell.purpose.checks, obligation->checks) ==
          cell.purpose.checks.end())
        continue;
      is_checked = true;
      faults.insert(cell.purpose.faults.begin(), cell.purpose.faults.end());
    }
    return is_checked && std::ranges::all_of(obligation->faults, [&](FaultEffect fault) {
             return faults.contains(fault) || suite_.untestable.reasons.contains(fault);
           });
  }

  Result<void> cover(const Testable& testable) {
    const ItemId& id = testable.item.id;
    if (!profile_.cover || !testable.recipe ||
        (!testable.recipe->always && is_covered(testable.item)) ||
        suite_.inventory.find(id)->is_ruled_out())
      return {};
    auto made = fit(generated_case(*testable.recipe));
    if (!made) return made.error();
    const bool helps = made->cell &&
                       (testable.item.is_guarantee() || made->cell->items.contains(id)) &&
                       std::ranges::count(suite_.cells, made->cell->name, &PlannedRun::name) == 0;
    const std::string why =
        helps ? why_removed(*made->cell) : "the profile or the options rule it out";
    if (!why.empty()) {
      exclude(id, why);
      // The user has not named it.
      if (!helps && testable.item.declared)
        suite_.inventory.find(id)->status = ItemStatus::kImpossible;
      return {};
    }
    if (testable.item.declared || testable.recipe->always ||
        !made->cell->cell.spec.episodes.empty())
      made->cell->need = Need::kRequired;
    add(*made->cell, false);
    covered_.merge(made->cell->items);
    return {};
  }

  void note_uncovered_items() {
    const ItemSet planned = planned_items(suite_);
    for (const InventoryItem& dropped : dropped_) {
      if (planned.contains(dropped.id)) continue;
      if (suite_.inventory.find(dropped.id) == nullptr) suite_.inventory.items.push_back(dropped);
      exclude(dropped.id, dropped.reason);
      suite_.inventory.find(dropped.id)->asked = true;
    }
    for (InventoryItem& one : suite_.inventory.items) {
      if (planned.contains(one.id)) {
        // A case's own settings can make a fault possible, but claim nothing.
        if (one.declared || one.id.kind != ItemKind::kClaim) one = {one.id, one.declared};
      } else if (!one.is_ruled_out() && !one.is_guarantee()) {
        one.reason = "no test case covers it";
      }
    }
  }

  Result<void> add_controls() {
    for (const ProfileCase& entry : profile_.negative_controls) {
      const Obligation* obligation = suite_.obligations.find(*entry.control_for);
      if (!suite_.obligations.claims(*entry.control_for) || !obligation->untestable.empty())
        continue;
      const auto made = fit(entry);
      if (!made) return made.error();
      if (made->cell) add(*made->cell, false);
    }
    return {};
  }

  void add(PlannedRun cell, bool paired) {
    const auto& kinds = suite_.obligations.token_kinds;
    if (!kinds.empty() && !cell.control_for) cell.token_kind = kinds.front();
    suite_.cells.push_back(cell);
    for (size_t i = 1; paired && i < kinds.size(); ++i) {
      PlannedRun& twin = suite_.cells.emplace_back(cell);
      twin.cell.id += "." + kinds[i];
      twin.written.reset();
      twin.cell.spec.set[token_option()] = twin.claimed_settings[token_option()] = twin.token_kind =
          kinds[i];
    }
  }

  void keep_only(std::vector<PlannedRun> cells, const char* why) {
    const ItemSet before = planned_items(suite_);
    suite_.cells = std::move(cells);
    const ItemSet after = planned_items(suite_);
    for (const ItemId& id : before)
      if (!after.contains(id)) exclude(id, why);
  }

  Result<void> keep_chosen_cases() {
    const std::vector<std::string>& chosen = request_.cases;
    if (chosen.empty()) return {};
    std::vector<PlannedRun> kept = suite_.cells;
    std::erase_if(kept, [&](const PlannedRun& cell) {
      return cell.control_for || std::ranges::count(chosen, cell.name) == 0;
    });
    keep_only(std::move(kept), "by --case");
    for (const std::string& name : chosen)
      if (std::ranges::count(suite_.cells, name, &PlannedRun::name) == 0)
        return input_error(fmt::format(
            "--case: expected a test case that --plan -v lists, found {:?}; the nearest is {:?}",
            name, nearest_name(name, suite_.case_names)));
    return {};
  }

  // Only a profile that aims at a time may leave test cases to the search.
  void note_needs() {
    const bool lists_all = !profile_.target_time || !request_.cases.empty();
    for (PlannedRun& run : suite_.cells)
      if (run.cell.spec.soak || (lists_all && run.need == Need::kOptional))
        run.need = Need::kListed;
    require_goals(suite_);
  }

  // Some workloads are wrong by design, so only the profile's are drawn. Each weighs as much as the
  // operations that it has and few others do, and the one of "cover" half as much as all of them.
  std::vector<std::string> workloads_to_draw() const {
    constexpr size_t kWeightOfAnOperation = 6;
    std::map<std::string, ItemSet> operations;
    for (const PlannedRun& run : suite_.cells) {
      const TestSpec& spec = run.cell.spec;
      if (run.control_for || !spec.script.is_null() || spec.target != request_.target) continue;
      ItemSet& own = operations[spec.workload];
      for (const ItemId& id : run.items)
        if (id.kind == ItemKind::kOperation && !spec.fill) own.insert(id);
    }
    std::map<ItemId, size_t> senders;
    for (const auto& [workload, ids] : operations)
      for (const ItemId& id : ids) ++senders[id];
    std::vector<std::string> names;
    for (const auto& [workload, ids] : operations) {
      names.push_back(workload);
      for (const ItemId& id : ids)
        names.insert(names.end(), kWeightOfAnOperation / senders[id], workload);
    }
    for (const std::string& usual : {profile_.cover->spec.workload, fitter_.basic_workload_name()})
      if (operations.contains(usual)) {
        names.insert(names.end(), names.size() / 2, usual);
        break;
      }
    return names;
  }

  void note_draw_space() {
    std::vector<FaultSpec> faults = fitter_.possible_faults();
    std::erase_if(faults, [this](const FaultSpec& fault) {
      const InventoryItem* one = find_fault_item(fault.kind);
      return is_unwanted(fault.kind) || (one != nullptr && one->is_ruled_out());
    });
    DrawSpace& space = suite_.draw_space = draw_space(fitter_.plan(), fitter_.info(), faults);
    space.workloads = workloads_to_draw();
    // The sizes that the profile tests, as often as it does.
    for (const PlannedRun& run : suite_.cells)
      if (!run.control_for && run.cell.spec.nodes) space.nodes.push_back(*run.cell.spec.nodes);
    const Daemons* daemons = fitter_.plan().target->daemons();
    if (daemons != nullptr && daemons->nodes_min() && !request_.nodes)
      space.nodes.insert(space.nodes.end(), space.nodes.size() / 4, *daemons->nodes_min());
  }

  InventoryItem* find_fault_item(const std::string& kind) {
    InventoryItem* one = suite_.inventory.find({ItemKind::kFault, kind});
    return one != nullptr ? one : suite_.inventory.find({ItemKind::kAction, kind});
  }

  static std::string deal_name(const PlannedRun& run) {
    return run.control_for ? run.cell.id : run.name;
  }

  // The required cases are dealt out first, so that each shard gets its share of them. Those that
  // differ only in their kind of token stay together.
  void keep_shard() {
    std::map<std::string, int> shards;  // by name
    for (const Need need : {Need::kRequired, Need::kListed, Need::kOptional})
      for (const PlannedRun& run : suite_.cells)
        if (run.need == need)
          shards.emplace(deal_name(run), static_cast<int>(shards.size()) % request_.shards + 1);
    std::vector<PlannedRun> kept = suite_.cells;
    std::erase_if(
        kept, [&](const PlannedRun& run) { return shards.at(deal_name(run)) != request_.shard; });
    keep_only(std::move(kept), "by --shard");
  }

  const CertifyRequest& request_;
  const Profile& profile_;
  const CaseFitter& fitter_;
  const int round_;
  ItemSet covered_;                     // needs no generated case
  std::vector<InventoryItem> dropped_;  // by the named cases
  std::vector<Fit> removed_;            // by the user
  Suite suite_;
};

}  // namespace

ItemSet planned_items(const Suite& suite) {
  ItemSet items;
  for (const PlannedRun& cell : suite.cells) items.insert(cell.items.begin(), cell.items.end());
  return items;
}

void lengthen(PlannedRun& run, int factor) {
  lengthen(run.cell.spec, factor);
  run.duration = run.duration * factor;
}

Result<Suite> make_suite(const CertifyRequest& request, const CaseFitter& fitter, int round) {
  return SuitePlanner(request, fitter, round).plan();
}

Result<Suite> make_suite(const CertifyRequest& request, int round) {
  const auto fitter = CaseFitter::make(request);
  if (!fitter) return fitter.error();
  return make_suite(request, *fitter, round);
}

}  // namespace assay
