// Fits a profile to a target and a machine.
#include <algorithm>
#include <set>

#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/plan.h"
#include "harness/plan/workload_choice.h"
#include "harness/suite/purpose.h"
#include "harness/suite/redundant_cases.h"
#include "harness/suite/released/planning.h"
#include "harness/suite/suite.h"
#include "nemesis/ext4.h"
#include "nemesis/own.h"
#include "nemesis/selection.h"
#include "targets/api/guarded_transactions.h"

namespace assay {
namespace {

std::vector<FaultSpec> faults_in(const TestSpec& spec) {
  if (spec.nemesis) return *spec.nemesis;
  std::vector<FaultSpec> faults;
  for (const Nemesis* nemesis : default_nemeses()) faults.push_back({std::string(nemesis->kind())});
  return faults;
}

std::string standard_fault(FaultEffect effect) {
  return std::string(standard_nemesis(effect).kind());
}

bool names_fault(const TestSpec& spec, std::string_view kind) {
  const auto faults = faults_in(spec);
  return std::any_of(faults.begin(), faults.end(),
                     [&](const FaultSpec& f) { return f.kind == kind; });
}

bool has_transactions(const std::string& name) {
  const Workload* workload = find_workload(name);
  return workload != nullptr && std::ranges::any_of(workload->ops(), is_multi_step);
}

// It belongs to a fault or a workload, and so to the test cases that have it.
bool is_case_setting(const std::string& name, const CertifyRequest& request) {
  const std::string owner = name.substr(0, name.find('.'));
  if (find_workload(owner) == nullptr) return find_nemesis(owner) != nullptr;
  const auto target = load_target(request.target);
  return target && target->name != owner;
}

// Fixed timing ignores min_faults, so the time limit has to make room for the faults.
void fit_time_to_faults(TestSpec& spec) {
  if (faults_in(spec).empty()) return;
  const Nanos duration = spec.fault_duration.value_or(Nanos{});
  const Nanos interval = std::max(duration, spec.nemesis_interval.value_or(duration * 2));
  spec.time_limit = std::max(spec.time_limit, interval * 4);
  spec.deadline = std::max(spec.deadline, interval * 8);
}

// Picks the cluster size nearest to the spec's that the target and the hosts allow.
void fit_nodes(TestSpec& spec) {
  const int wanted = spec.nodes.value_or(5);
  for (int distance = 0; distance < 64; ++distance) {
    for (const int nodes : {wanted - distance, wanted + distance}) {
      spec.nodes = nodes;
      if (make_trial_plan(spec)) return;
    }
  }
  spec.nodes = wanted;  // the size is not the problem; planning reports what is
}

bool is_in_process(const TestSpec& spec) {
  const auto plan = make_trial_plan(spec);
  return plan && plan->in_process;
}

// The least that plans a target at the request's location, without faults. Planning it tells what
// is impossible there apart from mistakes in the profile.
TestSpec minimal_spec(const CertifyRequest& request, const ProfileCase& entry) {
  TestSpec spec;
  spec.target = entry.spec.target;
  if (!entry.control_for && spec.target == request.target) spec.set = request.settings;
  std::erase_if(spec.set,
                [&](const auto& setting) { return is_case_setting(setting.first, request); });
  if (!request.net.empty()) (void)set_option(spec, "net", request.net);
  spec.backend = request.backend;
  spec.bin_dir = request.bin_dir;
  spec.seed = request.seed;
  spec.nemesis.emplace();
  if (!entry.control_for || !is_in_process(spec)) spec.hosts = request.hosts;
  spec.nodes = request.nodes ? request.nodes : entry.spec.nodes;
  if (!request.nodes) fit_nodes(spec);
  return spec;
}

class SuitePlanner {
 public:
  SuitePlanner(const CertifyRequest& request, int round)
      : request_(request), profile_(request.profile), round_(round) {}

  Result<Suite> plan() {
    if (auto examined = examine_target(); !examined) return examined.error();
    for (; repeat_ < rules_->repeats(); ++repeat_)
      if (auto added = add_all(target_cases()); !added) return added.error();
    if (rules_->trims_cases()) drop_redundant_cases();
    if (round_ == 0 && needs_controls())
      if (auto added = add_all(profile_.negative_controls); !added) return added.error();
    if (auto kept = keep_chosen_cases(); !kept) return kept.error();
    keep_shard();
    return std::move(suite_);
  }

 private:
  bool needs_controls() const { return !info_.flawed && request_.contract == "strong"; }
  std::string token_option() const { return info_.name + ".token"; }

  // A target with a fixed workload is a client recipe on top of the bundled store.
  std::string target_for(const std::string& workload) const {
    return info_.workload.empty() || workload == info_.workload ? request_.target : info_.base;
  }

  Result<void> examine_target() {
    auto info = load_target(request_.target);
    if (!info) return info.error();
    info_ = std::move(*info);
    TestSpec spec = target_spec(request_);
    const auto plan = make_trial_plan(spec);
    if (!plan) return plan.error();
    has_own_transactions_ = std::ranges::any_of(plan->target->ops(), is_multi_step);
    basic_workload_ = basic_workload_of(*plan->target);
    for (const ListedWorkload& listed : plan->target->workloads())
      listed_workloads_.push_back(listed.name);
    for (const Nemesis* nemesis : all_nemeses())
      if (rules_->knows(*nemesis)) known_faults_.emplace_back(nemesis->kind());
    for (const OwnFault& fault : plan->target->custom_faults().faults()) {
      custom_faults_.push_back(own_nemesis(fault));
      if (std::ranges::count(known_faults_, fault.kind) == 0) known_faults_.push_back(fault.kind);
    }
    // Otherwise a mistake in them would only skip the upgrade.
    const Nemesis& upgrade = standard_nemesis(FaultEffect::kUpgrade);
    if (auto upgraded = make_trial_plan(with_trial_settings(spec, upgrade)); !upgraded)
      return upgraded.error();
    if (plan->starts_nodes && plan->target->claims().election_timeout_min == Nanos{} &&
        rules_->has_sequences())
      exclude("fault sequences aimed at a leader",
              "the target does not claim an election_timeout_min");

    spec.weak_contract = request_.contract == "weak";
    if (const auto given = request_.timing.find("recovery-time"); given != request_.timing.end())
      if (auto set = set_option(spec, given->first, given->second); !set) return set.error();
    std::vector<std::string> workloads = listed_workloads_;
    for (const Workload* workload : all_workloads()) workloads.emplace_back(workload->name());
    for (const std::string& workload : workloads) {
      spec.workload = workload;
      const auto served = make_plan(spec);
      if (!served) continue;
      suite_.obligations = obligations_of(served->header(), token_kinds());
      note_untestable_faults(spec, plan->target->claims());
      return {};
    }
    spec.workload.clear();
    const auto usual = make_plan(spec);
    return usual ? input_error("no workload can run against " + request_.target) : usual.error();
  }

  void note_untestable_faults(const TestSpec& spec, const Claims& claims) {
    for (const FaultEffect effect : kRequiredFaults) {
      const auto requires_it = [&](const Obligation& one) {
        return std::ranges::count(one.faults, effect) > 0;
      };
      if (std::ranges::none_of(suite_.obligations.guarantees, requires_it)) continue;
      const std::string fault = standard_fault(effect);
      const std::string why = obstacle_to(fault, spec, claims);
      if (why.empty()) continue;
      exclude(fault, why);
      suite_.untestable.reasons[effect] = why;
      if (request_.allow_untested.contains(effect) || profile_.allow_untested.contains(effect))
        suite_.untestable.accepted.insert(effect);
    }
  }

  std::vector<std::string> token_kinds() const {
    if (info_.token_kinds.size() < 2 || !needs_controls()) return {};
    std::vector<std::string> kinds = info_.token_kinds;
    const auto set = request_.settings.find(token_option());
    if (set == request_.settings.end()) return kinds;
    const auto chosen = std::find(kinds.begin(), kinds.end(), set->second);
    if (chosen != kinds.end()) std::rotate(kinds.begin(), chosen, chosen + 1);
    return kinds;
  }

  TestSpec with_trial_settings(TestSpec spec, const Nemesis& nemesis,
                               const TestSpec& test_case = {}) const {
    FaultSettings given = options_in(request_.settings, nemesis);
    given.merge(options_in(test_case.set, nemesis));
    for (const auto& [name, value] : nemesis.trial_settings(given))
      spec.set[fmt::format("{}.{}", nemesis.kind(), name)] = value;
    return spec;
  }

  // Why a fault cannot be used; empty if it can.
  std::string obstacle_to(const std::string& fault, TestSpec minimal, const Claims& claims,
                          const TestSpec& test_case = {}) const {
    if (const Nemesis* nemesis = find_nemesis(fault, custom_faults_)) {
      minimal = with_trial_settings(std::move(minimal), *nemesis, test_case);
      std::string why =
          rules_->exemption(*nemesis, claims, info_, options_in(minimal.set, *nemesis));
      if (!why.empty()) return why;
    }
    minimal.nemesis = std::vector<FaultSpec>{{fault}};
    if (const auto plan = make_plan(minimal); !plan) return plan.error().message;
    const auto unavailable = request_.unavailable_faults.find(fault);
    return unavailable == request_.unavailable_faults.end() ? "" : unavailable->second;
  }

  std::vector<ProfileCase> target_cases() const {
    std::vector<ProfileCase> cases;
    for (const ProfileCase& entry : profile_.cases) {
      if (entry.each_remaining_fault) {
        expand_faults(entry, cases);
      } else if (entry.each_listed_workload) {
        for (const std::string& workload : listed_workloads_) {
          cases.push_back(entry);
          cases.back().name += "." + workload;
          cases.back().spec.workload = workload;
        }
      } else {
        cases.push_back(entry);
      }
    }
    if (!info_.workload.empty()) {
      cases.push_back({.name = "own." + info_.workload, .spec = profile_.defaults});
      cases.back().spec.workload = info_.workload;
      cases.back().spec.nemesis.emplace();
    }
    for (ProfileCase& entry : cases) entry.spec.target = target_for(entry.spec.workload);
    return cases;
  }

  // The added fault comes first in each spec.
  void expand_faults(const ProfileCase& entry, std::vector<ProfileCase>& cases) const {
    for (const std::string& fault : known_faults_) {
      const auto names_it = [&](const ProfileCase& other) {
        return names_fault(other.spec, fault);
      };
      if (std::any_of(profile_.cases.begin(), profile_.cases.end(), names_it)) continue;
      auto faults = faults_in(entry.spec);
      faults.insert(faults.begin(), FaultSpec{fault});
      cases.push_back(entry);
      cases.back().needs_first_fault = true;
      cases.back().name += "." + fault;
      cases.back().spec.nemesis = std::move(faults);
    }
  }

  Result<void> add_all(const std::vector<ProfileCase>& cases) {
    for (const ProfileCase& entry : cases)
      if (auto added = add(entry); !added)
        return Error{
            fmt::format("{}: test case {}: {}", profile_.name, entry.name, added.error().message),
            added.error().fault};
    return {};
  }

  Result<void> add(const ProfileCase& entry) {
    if (entry.control_for && !rules_->wants_control(*entry.control_for, suite_.obligations))
      return {};
    if (request_.contract == "weak" && has_transactions(entry.spec.workload)) return {};
    TestSpec minimal = minimal_spec(request_, entry);
    const auto served = choose_workload(entry, minimal);
    if (!served) return {};

    const auto wanted = faults_in(entry.spec);
    std::vector<FaultSpec> faults;
    for (const FaultSpec& fault : wanted) {
      const std::string why =
          obstacle_to(fault.kind, minimal, served->target->claims(), entry.spec);
      if (std::count(known_faults_.begin(), known_faults_.end(), fault.kind) == 0)
        return input_error(why);
      if (why.empty()) faults.push_back(fault);
      if (!why.empty() && !entry.control_for) exclude(fault.kind, why);
      if (!why.empty() && entry.needs_first_fault && &fault == &wanted.front()) return {};
    }

    const Claims claims = served->target->claims();
    minimal.nemesis = std::move(faults);
    // A case about crashes still crashes the store where it cannot lose power.
    for (const FaultSpec& fault : wanted) {
      const Nemesis* stand_in = stand_in_for(*find_nemesis(fault.kind, custom_faults_));
      if (stand_in == nullptr || names_fault(minimal, fault.kind)) continue;
      const std::string crash(stand_in->kind());
      if (!names_fault(minimal, crash) && obstacle_to(crash, minimal, claims).empty())
        minimal.nemesis->push_back({crash, fault.shapes});
    }
    if (has_nothing_to_test(entry.spec, *minimal.nemesis)) return {};
    auto spec = full_spec(entry, minimal);
    if (!spec) return spec.error();
    adapt_faults(*spec, fault_site(*served));
    if (const std::string why = obstacle_to_ext4(*spec, fault_site(*served)); !why.empty()) {
      exclude("test case " + entry.name, why);
      return {};
    }
    const auto plan = make_plan(*spec);
    if (!plan) return plan.error();
    SuiteCell cell{{rules_->id(entry, *plan, round_), std::move(*spec)},
                   entry.control_for,
                   "",
                   entry.name,
                   purpose_of(*plan)};
    cell.duration = expected_duration(*plan);
    cell.features = features_of(cell.cell.spec, *plan);
    if (!entry.control_for) {
      note_settings_beyond(claims, cell);
      suite_.unmapped_roles.insert(plan->unmapped_roles.begin(), plan->unmapped_roles.end());
    }
    cell.cell.negative_control = entry.control_for.has_value();
    const bool paired =
        entry.each_token_kind && plan->load->guarded() && rules_->pairs_tokens_in(round_);
    if (!entry.control_for)
      fitted_.push_back(fitted_case(entry, profile_, cell.cell.spec, *plan, paired));
    add_token_kinds(std::move(cell), paired);
    return {};
  }

  // Why a case that the profile puts on ext4 cannot run. What --set asks for is never skipped.
  std::string obstacle_to_ext4(const TestSpec& spec, const FaultSite& site) const {
    if (!selects_ext4(spec.set) || selects_ext4(request_.settings)) return "";
    const Nemesis& power_loss = standard_nemesis(FaultEffect::kPowerLoss);
    if (const auto fits = power_loss.fits(site, options_in(spec.set, power_loss)); !fits)
      return fits.error().message;
    const auto unavailable = request_.unavailable_faults.find(kPowerLossOnExt4);
    return unavailable == request_.unavailable_faults.end() ? "" : unavailable->second;
  }

  // Without damage or crash points, the rest of a case about them adds nothing.
  bool has_nothing_to_test(const TestSpec& asked, const std::vector<FaultSpec>& left) const {
    const std::string corruption = standard_fault(FaultEffect::kCorruption);
    if (left.empty() && names_fault(asked, corruption)) return true;
    const auto wanted = faults_in(asked);
    if (!rules_->trims_cases() || wanted.empty()) return false;
    const std::string& first = wanted.front().kind;
    if (first == corruption) return asked.sequences && left.front().kind != corruption;
    const Nemesis* built_in = find_nemesis(first);
    return left.empty() && built_in != nullptr && !is_in_second_release(*built_in);
  }

  // The profile asks for these. What the user asks for with --set counts like any claim.
  void note_settings_beyond(const Claims& claims, SuiteCell& cell) const {
    const TestSpec& spec = cell.cell.spec;
    cell.claimed_settings = spec.set;
    for (const FaultSpec& fault : faults_in(spec)) {
      const Nemesis& nemesis = *find_nemesis(fault.kind, custom_faults_);
      if (!nemesis.beyond(claims, options_in(request_.settings, nemesis)).empty()) continue;
      FaultSettings options = options_in(spec.set, nemesis);
      const auto is_beyond = [&](const auto& option) {
        return !nemesis.beyond(claims, {option}).empty();
      };
      cell.purpose.beyond_claims |= std::erase_if(options, is_beyond) > 0;
      set_options(cell.claimed_settings, nemesis, options);
    }
  }

  void drop_redundant_cases() {
    const std::vector<std::string> reasons = redundancies(fitted_);
    for (size_t i = 0; i < reasons.size(); ++i) {
      if (reasons[i].empty()) continue;
      std::erase_if(suite_.cells,
                    [&](const SuiteCell& cell) { return cell.name == fitted_[i].name; });
      exclude("test case " + fitted_[i].name, reasons[i]);
    }
  }

  void adapt_faults(TestSpec& spec, const FaultSite& site) const {
    for (const FaultSpec& fault : faults_in(spec)) {
      const Nemesis& nemesis = *find_nemesis(fault.kind, custom_faults_);
      FaultSettings options = options_in(spec.set, nemesis);
      nemesis.adapt(site, options);
      set_options(spec.set, nemesis, options);
    }
  }

  std::optional<Plan> choose_workload(const ProfileCase& entry, TestSpec& minimal) {
    const bool transactional = has_own_transactions_ && request_.contract != "weak";
    for (std::string workload :
         {transactional ? entry.with_transactions : "", entry.spec.workload, entry.fallback}) {
      if (workload.empty()) continue;
      if (!entry.control_for && find_workload(workload) == &basic_workload({}))
        workload = basic_workload_;
      minimal.workload = workload;
      minimal.script = workload == "script" ? entry.spec.script : Value();
      auto plan = make_plan(minimal);
      // A store's claims need not imply that it passes a stock workload.
      if (plan && plan->own_workload && !lists_workload(*plan->target, workload))
        plan = input_error(R"(the target has it neither on version tokens nor in its "workloads")");
      if (plan) return std::move(*plan);
      exclude("workload " + workload, plan.error().message);
    }
    return std::nullopt;
  }

  Result<TestSpec> full_spec(const ProfileCase& entry, const TestSpec& minimal) const {
    TestSpec spec = entry.spec;
    if (spec.workload != minimal.workload) spec.script = minimal.script;
    // Workloads that retire their keys would end before the first fault with a few.
    if (spec.workload != minimal.workload && !entry.fallback.empty() && rules_->trims_cases())
      spec.keys = TestSpec{}.keys;
    spec.workload = minimal.workload;
    spec.nemesis = minimal.nemesis;
    spec.nodes = minimal.nodes;
    spec.backend = minimal.backend;
    spec.net = minimal.net;
    spec.hosts = minimal.hosts;
    spec.bin_dir = minimal.bin_dir;
    spec.weak_contract = request_.contract == "weak";
    spec.seed = rules_->seed(request_.seed, entry, round_, repeat_);
    if (!entry.control_for)
      for (const std::string& text : request_.requirements)
        if (auto set = set_option(spec, "require", text); !set) return set.error();
    if (faults_in(spec).empty()) spec.min_faults = 0;
    for (const auto& [name, value] : request_.settings)
      if (!entry.control_for && is_case_setting(name, request_)) spec.set[name] = value;
    std::erase_if(spec.set, [&](const auto& setting) { return !applies(setting.first, spec); });
    for (const auto& [name, value] : minimal.set) spec.set[name] = value;
    if (!entry.control_for)
      for (const auto& [option, value] : request_.timing)
        if (auto set = set_option(spec, option, value); !set) return set.error();
    if (request_.timing.contains("fault-duration") || request_.timing.contains("nemesis-interval"))
      fit_time_to_faults(spec);
    return spec;
  }

  // A setting with an unknown prefix is kept, so that planning reports it.
  bool applies(const std::string& setting, const TestSpec& spec) const {
    const std::string owner = setting.substr(0, setting.find('.'));
    if (owner == (spec.target == request_.target ? info_.name : spec.target) ||
        owner == spec.workload)
      return true;
    if (setting.starts_with(sim::kSettingPrefix)) return spec.backend == BackendKind::kSim;
    if (find_nemesis(owner) != nullptr) return names_fault(spec, owner);
    return owner != info_.name && find_target(owner) == nullptr && find_workload(owner) == nullptr;
  }

  void add_token_kinds(SuiteCell cell, bool paired) {
    const auto& kinds = suite_.obligations.token_kinds;
    if (!kinds.empty() && !cell.control_for) cell.token_kind = kinds.front();
    suite_.cells.push_back(cell);
    for (size_t i = 1; paired && i < kinds.size(); ++i) {
      SuiteCell& twin = suite_.cells.emplace_back(cell);
      twin.cell.id += rules_->id_separator() + kinds[i];
      twin.cell.spec.set[token_option()] = twin.claimed_settings[token_option()] = twin.token_kind =
          kinds[i];
    }
  }

  void exclude(const std::string& what, const std::string& why) {
    if (excluded_.insert(what).second) suite_.exclusions.push_back(what + ": " + why);
  }

  Result<void> keep_chosen_cases() {
    const std::vector<std::string>& chosen = request_.cases;
    if (chosen.empty()) return {};
    std::erase_if(suite_.cells, [&](const SuiteCell& cell) {
      return cell.control_for || std::ranges::count(chosen, cell.name) == 0;
    });
    for (const std::string& name : chosen)
      if (std::ranges::count(suite_.cells, name, &SuiteCell::name) == 0)
        return input_error(
            fmt::format("--case: expected a test case that --plan lists, found {:?}", name));
    return {};
  }

  void keep_shard() {
    std::vector<SuiteCell> kept;
    for (size_t i = request_.shard - 1; i < suite_.cells.size(); i += request_.shards)
      kept.push_back(std::move(suite_.cells[i]));
    suite_.cells = std::move(kept);
  }

  const CertifyRequest& request_;
  const Profile& profile_;
  const int round_;
  const std::unique_ptr<PlanningRules> rules_ = planning_rules_of(request_);
  int repeat_ = 0;
  TargetInfo info_;
  std::vector<std::string> known_faults_;
  std::vector<std::unique_ptr<Nemesis>> custom_faults_;
  bool has_own_transactions_ = false;
  std::string basic_workload_;
  std::vector<std::string> listed_workloads_;
  std::vector<FittedCase> fitted_;  // the target's cases
  std::set<std::string> excluded_;
  Suite suite_;
};

}  // namespace

TestSpec target_spec(const CertifyRequest& request) {
  ProfileCase entry;
  entry.spec.target = request.target;
  return minimal_spec(request, entry);
}

Result<Suite> make_suite(const CertifyRequest& request, int round) {
  return SuitePlanner(request, round).plan();
}

}  // namespace assay
