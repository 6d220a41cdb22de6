#include "harness/suite/planning/case_fitter.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/capabilities.h"
#include "harness/plan/episodes.h"
#include "harness/plan/items.h"
#include "harness/plan/workload_choice.h"
#include "harness/suite/planning/purpose.h"
#include "nemesis/faults/ext4.h"
#include "nemesis/selection.h"

namespace assay {
namespace {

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

// Of a test case, if the user's rate replaces the profile's usual one. 0 is no limit.
int64_t rate_under(int64_t users, int64_t own, int64_t usual) {
  constexpr int64_t kRateMax = 1'000'000;
  if (own == usual || usual == 0) return users;
  if (own == 0 || own > usual) return std::min(kRateMax, own * users / usual);
  return users == 0 ? own : std::min(own, users);
}

// Picks the cluster size nearest to the spec's that the target and the hosts allow.
void fit_nodes(TestSpec& spec, const TargetInfo* loaded) {
  const int wanted = spec.nodes.value_or(5);
  for (int distance = 0; distance < 64; ++distance) {
    for (const int nodes : {wanted - distance, wanted + distance}) {
      spec.nodes = nodes;
      if (make_trial_plan(spec, loaded)) return;
    }
  }
  spec.nodes.reset();  // the size is not the problem; planning reports what is
}

bool is_in_process(const TestSpec& spec) {
  const auto plan = make_trial_plan(spec);
  return plan && plan->in_process;
}

// The least that plans a target at the request's location, without faults. Planning it tells what
// is impossible there apart from mistakes in the profile.
TestSpec minimal_spec(const CertifyRequest& request, const ProfileCase& entry,
                      const TargetInfo* loaded = nullptr) {
  TestSpec spec;
  spec.target = entry.spec.target;
  if (!entry.control_for && spec.target == request.target) spec.set = request.settings;
  std::erase_if(spec.set,
                [&](const auto& setting) { return is_case_setting(setting.first, request); });
  if (!request.net.empty()) (void)set_option(spec, "net", request.net);
  spec.backend = request.backend;
  spec.bin_dir = request.bin_dir;
  spec.seed = request.seed;
  spec.weak_contract = request.contract == "weak";
  spec.nemesis.emplace();
  if (!entry.control_for || !is_in_process(spec)) spec.hosts = request.hosts;
  spec.nodes = request.nodes ? request.nodes : entry.spec.nodes;
  if (!request.nodes) fit_nodes(spec, loaded);
  return spec;
}

// A store's claims need not imply that it passes a stock workload.
Result<Plan> plan_claimed_workload(const TestSpec& spec, const TargetInfo* loaded) {
  auto plan = make_plan(spec, loaded);
  if (plan && plan->own_workload && !lists_workload(*plan->target, spec.workload))
    return input_error(R"(the target has it neither on version tokens nor in its "workloads")");
  return plan;
}

}  // namespace

std::vector<FaultSpec> faults_in(const TestSpec& spec) {
  if (has_scripted_episodes(spec)) return faults_of_scripted(spec);
  if (spec.nemesis) return *spec.nemesis;
  std::vector<FaultSpec> faults;
  for (const Nemesis* nemesis : default_nemeses()) faults.push_back({std::string(nemesis->kind())});
  return faults;
}

bool names_fault(const TestSpec& spec, std::string_view kind) {
  const auto faults = faults_in(spec);
  return std::any_of(faults.begin(), faults.end(),
                     [&](const FaultSpec& f) { return f.kind == kind; });
}

std::string case_id(const ProfileCase& entry, int round) {
  if (entry.control_for) return "control." + entry.name;
  return round == 0 ? entry.name : entry.name + ".round" + std::to_string(round + 1);
}

TestSpec target_spec(const CertifyRequest& request) {
  ProfileCase entry;
  entry.spec.target = request.target;
  return minimal_spec(request, entry);
}

Result<CaseFitter> CaseFitter::make(const CertifyRequest& request) {
  CaseFitter fitter(request);
  if (auto examined = fitter.examine_target(); !examined) return examined.error();
  return fitter;
}

Result<void> CaseFitter::examine_target() {
  auto info = load_target(request_.target);
  if (!info) return info.error();
  info_ = std::move(*info);
  spec_ = target_spec(request_);
  // With the settings of an upgrade, or a mistake in them would only skip it.
  const auto trial =
      make_trial_plan(with_trial_settings(spec_, standard_nemesis(FaultEffect::kUpgrade)));
  if (!trial) return trial.error();
  for (const auto& [name, error] : request_.profile.own_workloads)
    if (!lists_workload(*trial->target, name)) return error;
  if (const auto given = request_.timing.find("recovery-time"); given != request_.timing.end())
    if (auto set = set_option(spec_, given->first, given->second); !set) return set.error();
  if (auto planned = plan_any_workload(*trial->target); !planned) return planned;

  basic_workload_ = basic_workload_of(*plan_.target);
  if (request_.profile.cover && !plan_workload(basic_workload_)) basic_workload_ = spec_.workload;
  for (const Nemesis* nemesis : all_nemeses()) faults_.push_back(find_fault(nemesis->kind()));
  for (const auto& custom : plan_.own_faults)
    if (std::ranges::count(faults_, custom->kind(), &Nemesis::kind) == 0)
      faults_.push_back(custom.get());
  return {};
}

Result<void> CaseFitter::plan_any_workload(const Target& target) {
  std::vector<std::string> workloads;
  for (const ListedWorkload& listed : target.workloads()) workloads.push_back(listed.name);
  for (const Workload* workload : all_workloads()) workloads.emplace_back(workload->name());
  for (const bool must_be_claimed : {true, false}) {
    for (const std::string& workload : workloads) {
      spec_.workload = workload;
      auto served =
          must_be_claimed ? plan_claimed_workload(spec_, &info_) : make_plan(spec_, &info_);
      if (!served) continue;
      plan_ = std::move(*served);
      return {};
    }
  }
  spec_.workload.clear();
  const auto usual = make_plan(spec_);
  return usual ? input_error("no workload can run against " + request_.target) : usual.error();
}

// A target with a fixed workload is a client recipe on top of the bundled store.
std::string CaseFitter::target_for(const std::string& workload) const {
  return info_.workload.empty() || workload == info_.workload ? request_.target : info_.base;
}

const TargetInfo* CaseFitter::loaded(const TestSpec& spec) const {
  return spec.target == request_.target ? &info_ : nullptr;
}

const Nemesis* CaseFitter::find_fault(std::string_view kind) const {
  return find_nemesis(kind, plan_.own_faults);
}

bool CaseFitter::has_settings_for(const Nemesis& fault) const {
  return !options_in(request_.settings, fault).empty();
}

Result<Plan> CaseFitter::plan_workload(const std::string& name) const {
  TestSpec spec = spec_;
  spec.workload = name;
  spec.target = target_for(name);
  if (spec.target != spec_.target) spec.set.clear();
  return plan_claimed_workload(spec, loaded(spec));
}

TestSpec CaseFitter::with_trial_settings(TestSpec spec, const Nemesis& nemesis,
                                         const TestSpec& test_case) const {
  FaultSettings given = options_in(request_.settings, nemesis);
  given.merge(options_in(test_case.set, nemesis));
  for (const auto& [name, value] : nemesis.trial_settings(given))
    spec.set[fmt::format("{}.{}", nemesis.kind(), name)] = value;
  return spec;
}

std::vector<FaultSpec> CaseFitter::possible_faults() const {
  std::vector<FaultSpec> faults;
  const bool on_ext4 = selects_ext4(request_.settings);
  for (const Nemesis* fault : faults_)
    if (obstacle_to(*fault).empty() && (!on_ext4 || counterpart_on_ext4(*fault) == fault))
      faults.push_back({std::string(fault->kind())});
  return faults;
}

std::string CaseFitter::obstacle_to(const Nemesis& fault) const {
  return obstacle_to(std::string(fault.kind()), spec_, plan_.target->claims());
}

std::string CaseFitter::obstacle_to(const std::string& fault, TestSpec minimal,
                                    const Claims& claims, const TestSpec& test_case) const {
  if (const Nemesis* nemesis = find_fault(fault)) {
    minimal = with_trial_settings(std::move(minimal), *nemesis, test_case);
    if (std::string why = nemesis->beyond(claims, {}); !why.empty()) return why;
  }
  minimal.nemesis = std::vector<FaultSpec>{{fault}};
  const auto [error, is_new] = trial_errors_.try_emplace(spec_to_value(minimal).to_json());
  if (is_new)
    if (const auto plan = make_plan(minimal, loaded(minimal)); !plan)
      error->second = plan.error().message;
  if (!error->second.empty()) return error->second;
  // An action may have the name of a built-in fault.
  if (const Nemesis* nemesis = find_fault(fault);
      nemesis != nullptr && nemesis->is_action() && find_nemesis(fault) != nullptr)
    return "";
  const auto unavailable = request_.unavailable_faults.find(fault);
  return unavailable == request_.unavailable_faults.end() ? "" : unavailable->second;
}

Result<Fit> CaseFitter::fit(ProfileCase entry, int round) const {
  if (!entry.control_for) entry.spec.target = target_for(entry.spec.workload);
  Fit fit;
  ProfileCase sized = entry;
  if (const Daemons* daemons = plan_.target->daemons();
      entry.fewest_nodes && daemons != nullptr && daemons->nodes_min()) {
    sized.spec.nodes = daemons->nodes_min();
    entry.required = true;  // no other case has that size
  }
  if (!entry.control_for && !plan_.layout.groups.empty()) sized.spec.nodes = spec_.nodes;
  TestSpec minimal = minimal_spec(request_, sized, loaded(sized.spec));
  const auto served = choose_workload(entry, minimal, fit);
  if (!served) return fit;
  const Claims claims = served->target->claims();
  const auto has_faults = choose_faults(entry, claims, minimal, fit);
  if (!has_faults) return has_faults.error();
  if (!*has_faults) return fit;
  auto spec = full_spec(entry, minimal, round);
  if (!spec) return spec.error();
  adapt_faults(*spec, fault_site(*served));
  if (const std::string why = obstacle_to_ext4(*spec, fault_site(*served)); !why.empty()) {
    fit.dropped.push_back(ruled_out({ItemKind::kTestCase, entry.name}, why));
    return fit;
  }
  const auto plan = make_plan(*spec, loaded(*spec));
  if (!plan) return plan.error();
  if (spec->fill > 0 && !spec->soak && !spec->measure && plan->fill.keys == 0) {
    fit.dropped.push_back(ruled_out({ItemKind::kTestCase, entry.name}, plan->fill.obstacle));
    return fit;
  }
  fit.cell =
      PlannedRun{.cell = {.id = case_id(entry, round),
                          .spec = *spec,
                          .negative_control = entry.control_for.has_value()},
                 .control_for = entry.control_for,
                 .name = entry.name,
                 .purpose = purpose_of(*plan),
                 .duration = expected_duration(*plan),
                 .need = entry.required || entry.control_for ? Need::kRequired : Need::kOptional};
  if (entry.control_for) return fit;
  if (!spec->soak) fit.cell->items = planned_items(*plan);  // its history is only the last segment
  if (spec->soak) fit.cell->purpose.source = RunSource::kSoak;
  fit.cell->written = std::make_shared<const ProfileCase>(entry);
  note_settings_beyond(claims, *fit.cell);
  for (const OptionRole role : plan->unmapped_roles)
    fit.dropped.push_back(unmapped_role(info_of(role).name));
  // Later rounds can be cut short, which would leave half a pair.
  const bool paired = entry.each_token_kind && plan->load->guarded() && round == 0;
  fit.fitted = fitted_case(entry, request_.profile, *spec, *plan, paired);
  return fit;
}

std::optional<Plan> CaseFitter::choose_workload(const ProfileCase& entry, TestSpec& minimal,
                                                Fit& fit) const {
  const bool transactional = std::ranges::any_of(plan_.target->ops(), is_multi_step);
  for (std::string workload :
       {transactional ? entry.with_transactions : "", entry.spec.workload, entry.fallback}) {
    if (workload.empty()) continue;
    if (!entry.control_for && find_workload(workload) == &basic_workload({}))
      workload = basic_workload_;
    if (entry.each_token_kind && request_.profile.cover && plan_.target->claims().guarded_write)
      workload = built_in_name(*plan_.target, workload);
    minimal.workload = workload;
    minimal.script = follows_script(workload) ? entry.spec.script : Value();
    auto plan = plan_claimed_workload(minimal, loaded(minimal));
    if (plan) return std::move(*plan);
    fit.dropped.push_back(ruled_out({ItemKind::kWorkload, workload}, plan.error().message));
  }
  return std::nullopt;
}

// False if the case is pointless with those that are left.
Result<bool> CaseFitter::choose_faults(const ProfileCase& entry, const Claims& claims,
                                       TestSpec& minimal, Fit& fit) const {
  const auto wanted = faults_in(entry.spec);
  for (const FaultSpec& fault : wanted) {
    const std::string why = obstacle_to(fault.kind, minimal, claims, entry.spec);
    const Nemesis* nemesis = find_fault(fault.kind);
    if (std::ranges::count(faults_, nemesis) == 0) return input_error(why);
    if (why.empty()) {
      minimal.nemesis->push_back(fault);
      continue;
    }
    fit.dropped.push_back(ruled_out(item_of(*nemesis, plan_), why));
    if (has_scripted_episodes(entry.spec)) return false;
    const auto needs_it = [&](const std::string& pair) {
      return kinds_in_pair(pair).front() == fault.kind;
    };
    if (entry.each_action && std::ranges::any_of(entry.spec.episodes, needs_it)) return false;
  }
  // A case about crashes still crashes the store where it cannot lose power.
  for (const FaultSpec& fault : wanted) {
    const Nemesis* stand_in = stand_in_for(*find_fault(fault.kind));
    if (stand_in == nullptr || names_fault(minimal, fault.kind)) continue;
    const std::string crash(stand_in->kind());
    if (!names_fault(minimal, crash) && obstacle_to(crash, minimal, claims).empty())
      minimal.nemesis->push_back({crash, fault.shapes});
  }
  if (entry.needs_first_fault && !wanted.empty() && !names_fault(minimal, wanted.front().kind)) {
    const Nemesis* stand_in = stand_in_for(*find_fault(wanted.front().kind));
    if (stand_in == nullptr || !names_fault(minimal, stand_in->kind())) return false;
  }
  return !has_nothing_to_test(entry.spec, *minimal.nemesis);
}

// Why a case that the profile puts on ext4 cannot run. What --set asks for is never skipped.
std::string CaseFitter::obstacle_to_ext4(const TestSpec& spec, const FaultSite& site) const {
  if (!selects_ext4(spec.set) || selects_ext4(request_.settings)) return "";
  const Nemesis& power_loss = standard_nemesis(FaultEffect::kPowerLoss);
  if (const auto fits = power_loss.fits(site, options_in(spec.set, power_loss)); !fits)
    return fits.error().message;
  const auto unavailable = request_.unavailable_faults.find(kPowerLossOnExt4);
  return unavailable == request_.unavailable_faults.end() ? "" : unavailable->second;
}

// Without damage or crash points, the rest of a case about them adds nothing.
bool CaseFitter::has_nothing_to_test(const TestSpec& asked,
                                     const std::vector<FaultSpec>& left) const {
  const std::string corruption(standard_nemesis(FaultEffect::kCorruption).kind());
  if (left.empty() && names_fault(asked, corruption)) return true;
  const auto wanted = faults_in(asked);
  if (wanted.empty()) return false;
  const std::string& first = wanted.front().kind;
  if (first == corruption) return asked.sequences && left.front().kind != corruption;
  const Nemesis* built_in = find_nemesis(first);
  return left.empty() && built_in != nullptr && !built_in->space().empty();
}

// The profile asks for these. What the user asks for with --set counts like any claim.
void CaseFitter::note_settings_beyond(const Claims& claims, PlannedRun& cell) const {
  const TestSpec& spec = cell.cell.spec;
  cell.claimed_settings = spec.set;
  for (const FaultSpec& fault : faults_in(spec)) {
    const Nemesis& nemesis = *find_fault(fault.kind);
    if (!nemesis.beyond(claims, options_in(request_.settings, nemesis)).empty()) continue;
    FaultSettings options = options_in(spec.set, nemesis);
    const auto is_beyond = [&](const auto& option) {
      return !nemesis.beyond(claims, {option}).empty();
    };
    cell.purpose.beyond_claims |= std::erase_if(options, is_beyond) > 0;
    set_options(cell.claimed_settings, nemesis, options);
  }
}

void CaseFitter::adapt_faults(TestSpec& spec, const FaultSite& site) const {
  for (const FaultSpec& fault : faults_in(spec)) {
    const Nemesis& nemesis = *find_fault(fault.kind);
    FaultSettings options = options_in(spec.set, nemesis);
    nemesis.adapt(site, options);
    set_options(spec.set, nemesis, options);
  }
}

Result<TestSpec> CaseFitter::full_spec(const ProfileCase& entry, const TestSpec& minimal,
                                       int round) const {
  TestSpec spec = entry.spec;
  if (spec.workload != minimal.workload && !has_scripted_episodes(spec))
    spec.script = minimal.script;
  // Workloads that retire their keys would end before the first fault with a few.
  if (spec.workload != minimal.workload && !entry.fallback.empty()) spec.keys = TestSpec{}.keys;
  spec.workload = minimal.workload;
  spec.nemesis = faults_in(entry.spec);
  keep_possible_episodes(spec);
  const bool names_other_faults = spec.episodes != entry.spec.episodes;
  spec.nemesis = minimal.nemesis;
  keep_possible_episodes(spec);
  if (names_other_faults) spec.episodes = entry.spec.episodes;  // for planning to report
  spec.nodes = minimal.nodes;
  spec.backend = minimal.backend;
  spec.net = minimal.net;
  spec.hosts = minimal.hosts;
  spec.bin_dir = minimal.bin_dir;
  spec.weak_contract = minimal.weak_contract;
  const Nemesis& stalls = standard_nemesis(FaultEffect::kThreadStall);
  // Breakpoints would distort the figures of a requirement.
  spec.code_coverage = spec.code_coverage && !entry.control_for && !spec.measure &&
                       spec.require.empty() && request_.requirements.empty() &&
                       obstacle_to(stalls).empty() &&
                       !request_.unavailable_faults.contains(std::string(stalls.kind()));
  // Seeds follow from names, so that adding a test case does not change the others.
  spec.seed = Rng(request_.seed).stream(entry.name + "/" + std::to_string(round)).next() >> 32;
  if (!entry.control_for)
    for (const std::string& text : request_.requirements)
      if (auto set = set_option(spec, "require", text); !set) return set.error();
  if (faults_in(spec).empty()) spec.min_faults = 0;
  if (entry.each_fault) spec.min_faults += static_cast<int>(faults_in(spec).size());
  for (const auto& [name, value] : request_.settings)
    if (!entry.control_for && is_case_setting(name, request_)) spec.set[name] = value;
  std::erase_if(spec.set, [&](const auto& setting) { return !applies(setting.first, spec); });
  for (const auto& [name, value] : minimal.set) spec.set[name] = value;
  if (!entry.control_for)
    for (const auto& [option, value] : request_.timing)
      if (auto set = set_option(spec, option, value); !set) return set.error();
  if (!entry.control_for && request_.timing.contains("rate"))
    spec.rate = rate_under(spec.rate, entry.spec.rate, request_.profile.defaults.rate);
  if (request_.timing.contains("fault-duration") || request_.timing.contains("nemesis-interval"))
    fit_time_to_faults(spec);
  // Only paced faults have idle times, and a measurement must be of the load that was asked for.
  if (faults_in(spec).empty() || spec.fault_duration || spec.nemesis_interval || spec.measure ||
      !spec.require.empty() || request_.timing.contains("rate"))
    spec.idle_rate = 0;
  // The usual idle rate goes with the usual rate.
  if (const TestSpec& usual = request_.profile.defaults;
      spec.idle_rate == usual.idle_rate && (spec.rate > usual.rate || spec.rate == 0))
    spec.idle_rate = 0;
  return spec;
}

// A setting with an unknown prefix is kept, so that planning reports it.
bool CaseFitter::applies(const std::string& setting, const TestSpec& spec) const {
  const std::string owner = setting.substr(0, setting.find('.'));
  if (owner == (spec.target == request_.target ? info_.name : spec.target) ||
      owner == spec.workload)
    return true;
  if (setting.starts_with(sim::kSettingPrefix)) return spec.backend == BackendKind::kSim;
  if (find_nemesis(owner) != nullptr) return names_fault(spec, owner);
  return owner != info_.name && find_target(owner) == nullptr && find_workload(owner) == nullptr;
}

}  // namespace assay
