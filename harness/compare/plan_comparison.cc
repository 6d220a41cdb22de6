#include "harness/compare/plan_comparison.h"

#include <algorithm>
#include <cmath>
#include <filesystem>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/option_role.h"
#include "checkers/base/settings_reader.h"
#include "checkers/claims/claims.h"
#include "harness/plan/plan.h"
#include "harness/suite/recording/suite_folder.h"
#include "nemesis/selection.h"
#include "results/measure/requirement.h"
#include "results/report/markup.h"

namespace assay {
namespace {

bool wants_faults(const ProfileCase& scenario) {
  return !scenario.spec.nemesis || !scenario.spec.nemesis->empty();
}

// Replaces the scenarios that have faults by one for each kind, or by a healthy one.
void replace_fault_scenarios(Profile& profile, const std::vector<FaultSpec>& faults) {
  std::erase_if(profile.cases, wants_faults);
  const auto add = [&](std::string name, const std::vector<FaultSpec>& nemesis) {
    while (std::ranges::count(profile.cases, name, &ProfileCase::name) > 0) name += "_";
    profile.cases.push_back({name, profile.defaults});
    profile.cases.back().spec.nemesis = nemesis;
    profile.cases.back().spec.sequences.emplace();
  };
  for (const FaultSpec& fault : faults) add(fault.kind, {fault});
  if (faults.empty()) add("healthy", {});
}

Result<CertifyRequest> shared_compare_request(const CompareOptions& options) {
  TestSpec given;
  given.bin_dir = options.bin_dir;
  for (const auto& [option, value] : options.run_options)
    if (auto set = set_option(given, option, value); !set) return set.error();
  for (const std::string& text : options.requirements) {
    if (auto parsed = parse_requirement(text); !parsed)
      return input_error("--require: " + parsed.error().message);
    given.require.push_back(text);
  }
  auto profile = load_profile(options.profile.value_or("compare"));
  if (!profile) return profile.error();
  if (profile->time_budget && !options.repetitions)
    return input_error(
        "--profile: expected --repetitions with a profile that has a time budget, found none");
  if (options.repetitions) profile->rounds = options.repetitions;
  profile->negative_controls.clear();
  if (given.nemesis) replace_fault_scenarios(*profile, *given.nemesis);
  for (ProfileCase& scenario : profile->cases) {
    scenario.fallback = scenario.with_transactions =
        "";  // another workload would not be comparable
    scenario.each_token_kind = false;
    if (options.repetitions) scenario.repetitions = 0;
    if (scenario.spec.vary_values) scenario.spec.value_bytes = 0;
    if (given.fill) scenario.spec.fill_time.reset();
    if (given.value_bytes > 0)
      scenario.spec.fill_bytes = std::clamp<int64_t>(given.value_bytes, 40, 16384);
    scenario.spec.measure = true;
    scenario.spec.require = given.require;  // so that planning checks them against the target
    for (const auto& [option, value] : options.run_options)
      if (option != "nemesis" && (option != "rate" || scenario.spec.rate > 0))
        (void)set_option(scenario.spec, option, value);
    scenario.spec.deadline = std::max(scenario.spec.deadline, scenario.spec.time_limit * 2);
  }
  return CertifyRequest{.profile = std::move(*profile),
                        .nodes = given.nodes,
                        .net = options.run_options.contains("net") ? name_of(given.net) : "",
                        .hosts = given.hosts,
                        .seed = given.seed.value_or(options.seed),
                        .bin_dir = std::filesystem::current_path() / given.bin_dir};
}

// The name stays empty unless the argument has one.
Result<Contender> parse_contender(std::string argument, const CertifyRequest& shared) {
  Contender contender{.request = shared};
  if (const size_t equals = argument.find('='); equals < argument.find('/')) {
    contender.name = argument.substr(0, equals);
    if (!is_plain_name(contender.name))
      return input_error(fmt::format(
          "compare: expected a name of letters, digits, - and _ before =, found {:?}", argument));
    argument.erase(0, equals + 1);
  }
  std::filesystem::path path(argument);
  if (path.filename() == "certificate.json") path.replace_filename(".");
  std::error_code ignored;
  if (find_target(argument) == nullptr && std::filesystem::is_directory(path, ignored)) {
    contender.folder = std::filesystem::canonical(path, ignored);
    return contender;
  }
  const auto info = load_target(argument);
  if (!info) return info.error();
  if (!info->workload.empty())
    return input_error(
        fmt::format("compare: expected a store, found {:?}, which runs only the workload {}",
                    argument, info->workload));
  contender.store = info->name;
  contender.request.target = argument;
  contender.store_options = info->options;
  return contender;
}

Result<void> name_contenders(std::vector<Contender>& contenders) {
  const auto uses = [&](const std::string& name) {
    return std::ranges::count(contenders, name, &Contender::name);
  };
  for (Contender& contender : contenders) {
    if (contender.name.empty()) {
      const std::string base = contender.folder.empty()
                                   ? contender.store
                                   : std::filesystem::path(contender.folder).filename().string();
      std::string name = base;
      for (int n = 2; uses(name) > 0; ++n) name = fmt::format("{}-{}", base, n);
      contender.name = name;
    }
    if (uses(contender.name) > 1)
      return input_error(
          fmt::format("compare: expected different names, found {:?} twice", contender.name));
  }
  return {};
}

// A setting belongs to the contender of that name, or else to all that run that store. Those of a
// workload or a nemesis belong to everyone.
Result<void> assign_setting(const std::string& path, const std::string& value,
                            std::vector<Contender>& contenders) {
  const std::string owner = path.substr(0, path.find('.'));
  const std::string option = path.substr(owner.size());
  const bool by_name = std::ranges::count(contenders, owner, &Contender::name) > 0;
  const bool shared =
      !by_name && (find_workload(owner) != nullptr || find_nemesis(owner) != nullptr);
  bool used = false;
  for (Contender& contender : contenders) {
    if (!contender.folder.empty() ||
        !(shared || owner == (by_name ? contender.name : contender.store)))
      continue;
    used = true;
    CertifyRequest& request = contender.request;
    if (shared) {
      for (ProfileCase& scenario : request.profile.cases) scenario.spec.set[path] = value;
    } else if (by_name && option == ".bin-dir") {
      request.bin_dir = std::filesystem::current_path() / value;
    } else if (by_name || !request.settings.contains(path)) {
      request.settings[contender.store + option] = value;
    }
  }
  if (used) return {};
  return input_error(
      fmt::format("--set: expected the name of a target to run, a workload or a nemesis before the "
                  "dot, found {:?}",
                  path));
}

// A certificate's exclusions also name faults that no scenario asks for.
bool concerns_scenarios(const ItemId& id, const Profile& profile) {
  if (id.kind != ItemKind::kFault && id.kind != ItemKind::kAction)
    return id.kind == ItemKind::kWorkload ||
           (id.kind == ItemKind::kRole &&
            std::ranges::any_of(profile.cases, [&](const ProfileCase& scenario) {
              return std::ranges::count(role_names(scenario.spec.roles), id.name) > 0;
            }));
  return std::ranges::any_of(profile.cases, [&](const ProfileCase& scenario) {
    const auto& faults = scenario.spec.nemesis;
    return !faults || scenario.each_remaining_fault ||
           std::ranges::count(*faults, id.name, &FaultSpec::kind) > 0;
  });
}

// Without any of its faults, a scenario would run under a name that it does not deserve.
bool lost_its_faults(const PlannedRun& cell, const Profile& profile) {
  const auto scenario = std::ranges::find(profile.cases, cell.name, &ProfileCase::name);
  if (scenario == profile.cases.end() || !wants_faults(*scenario)) return false;
  const auto& wanted = scenario->spec.nemesis;
  return std::ranges::none_of(
      cell.cell.spec.nemesis.value_or(std::vector<FaultSpec>()), [&](const FaultSpec& fault) {
        return !wanted || std::ranges::count(*wanted, fault.kind, &FaultSpec::kind) > 0;
      });
}

// Speed means little without durability, so a store that claims none loses power too.
bool restore_power_loss(PlannedRun& cell, const CertifyRequest& request) {
  const auto scenario = std::ranges::find(request.profile.cases, cell.name, &ProfileCase::name);
  const Nemesis& fault = standard_nemesis(FaultEffect::kPowerLoss);
  const std::vector<FaultSpec> wanted = scenario->spec.nemesis.value_or(std::vector<FaultSpec>());
  if (wanted.size() != 1 || wanted[0].kind != fault.kind() ||
      request.unavailable_faults.contains(wanted[0].kind))
    return false;
  cell.cell.spec.nemesis = wanted;
  return make_plan(cell.cell.spec).ok();
}

using ScenarioFilter = std::function<bool(const std::string& name)>;

Result<void> add_repetition(const std::vector<Contender>& contenders, int round,
                            const ScenarioFilter& is_wanted, ComparisonPlan& plan) {
  plan.skipped.resize(contenders.size());
  std::multimap<std::string, ComparisonPlan::Run> by_scenario;
  for (size_t turn = 0; turn < contenders.size(); ++turn) {
    const size_t index = (turn + round) % contenders.size();
    const Contender& contender = contenders[index];
    if (!contender.folder.empty()) continue;
    const Profile& profile = contender.request.profile;
    auto suite = make_suite(contender.request, round);
    if (!suite) return Error{contender.name + ": " + suite.error().message, suite.error().fault};
    std::erase_if(suite->inventory.items,
                  [&](const InventoryItem& one) { return !concerns_scenarios(one.id, profile); });
    bool runs_any = false;
    for (PlannedRun& cell : suite->cells) {
      const bool is_unclaimed = lost_its_faults(cell, profile);
      if (is_unclaimed && !restore_power_loss(cell, contender.request)) continue;
      if (is_unclaimed)
        std::erase_if(suite->inventory.items, [](const InventoryItem& one) {
          return one.id.name == standard_nemesis(FaultEffect::kPowerLoss).kind();
        });
      runs_any = true;
      cell.cell.id = fmt::format("{}.{}.{}{}", contender.name, cell.name, round + 1,
                                 is_unclaimed ? ".not-claimed" : "");
      cell.cell.spec.require.clear();  // they apply to whole repetitions
      if (is_wanted(cell.name))
        by_scenario.emplace(cell.name, ComparisonPlan::Run{index, cell.name, cell.cell,
                                                           is_unclaimed ? RunRole::kUnclaimed
                                                                        : RunRole::kScenario});
    }
    plan.skipped[index] = suite->inventory.exclusions();
    if (!runs_any)
      return input_error(
          report::printable(fmt::format("{}: expected a scenario that it can run, found none: {}",
                                        contender.name, fmt::join(plan.skipped[index], "; "))));
  }
  for (auto& [scenario, run] : by_scenario) plan.runs.push_back(std::move(run));
  return {};
}

int64_t with_two_digits(double rate) {
  const double unit = std::pow(10, std::max(0.0, std::floor(std::log10(rate)) - 1));
  return std::llround(std::round(rate / unit) * unit);
}

}  // namespace

Result<std::vector<Contender>> find_contenders(const CompareOptions& options) {
  if (options.targets.size() < 2)
    return input_error(fmt::format("compare: expected at least 2 targets or folders, found {}",
                                   options.targets.size()));
  const auto shared = shared_compare_request(options);
  if (!shared) return shared.error();
  std::vector<Contender> contenders;
  for (const std::string& argument : options.targets) {
    auto contender = parse_contender(argument, *shared);
    if (!contender) return contender.error();
    contenders.push_back(std::move(*contender));
  }
  const bool runs_any =
      std::ranges::any_of(contenders, [](const Contender& one) { return one.folder.empty(); });
  if (!runs_any &&
      (!options.run_options.empty() || options.profile || options.repetitions || options.rates))
    return input_error(
        "compare: expected only --require and --out with finished runs, found options for new "
        "runs");
  if (auto named = name_contenders(contenders); !named) return named.error();
  TestSpec given;
  for (const std::string& setting : options.settings)
    if (auto set = set_option(given, "set", setting); !set) return set.error();
  for (const auto& [path, value] : given.set)
    if (auto assigned = assign_setting(path, value, contenders); !assigned) return assigned.error();
  for (Contender& contender : contenders)
    if (auto sealed = seal_request(contender.request); !sealed) return sealed.error();
  // No setting may vary with the seed. The user's settings and tunings come first.
  for (Contender& contender : contenders)
    for (const SettingInfo& option : contender.store_options) {
      const auto has_role = [&](const ProfileCase& scenario) {
        return std::ranges::any_of(scenario.spec.roles, [&](OptionRole role) {
          return !values_for_role(option, role).empty();
        });
      };
      if (!option.compared.empty() &&
          !std::ranges::all_of(contender.request.profile.cases, has_role))
        contender.request.settings.emplace(contender.store + "." + option.name, option.compared);
    }
  return contenders;
}

Result<ComparisonPlan> plan_comparison(const std::vector<Contender>& contenders) {
  ComparisonPlan plan;
  const Profile& profile = contenders.front().request.profile;
  for (int round = 0; round < profile.rounds.value_or(1); ++round) {
    const auto is_due = [&](const std::string& name) {
      const auto scenario = std::ranges::find(profile.cases, name, &ProfileCase::name);
      return scenario == profile.cases.end() || scenario->repetitions == 0 ||
             round < scenario->repetitions;
    };
    if (auto added = add_repetition(contenders, round, is_due, plan); !added) return added.error();
  }
  return plan;
}

Result<ComparisonPlan> plan_repetition(const std::vector<Contender>& contenders, int round,
                                       const std::set<std::string>& scenarios) {
  ComparisonPlan plan;
  const auto is_wanted = [&](const std::string& name) { return scenarios.contains(name); };
  if (auto added = add_repetition(contenders, round, is_wanted, plan); !added) return added.error();
  return plan;
}

Result<std::vector<OfferedRate>> curve_rates(const CompareOptions& options) {
  const std::string list = options.rates.value_or(options.profile ? "none" : "30%,60%,90%");
  std::vector<OfferedRate> rates;
  std::istringstream items(list + ",");
  for (std::string item; list != "none" && std::getline(items, item, ',');) {
    const bool is_percent = item.ends_with('%');
    const auto amount =
        parse_integer(item.substr(0, item.size() - is_percent), 1, is_percent ? 200 : 1'000'000);
    if (!amount)
      return input_error(fmt::format(
          "--rates: expected none, or rates such as 500,2000 or 50%,90% (at most 200%), found {:?}",
          item));
    rates.push_back({*amount, is_percent});
  }
  return rates;
}

ComparisonPlan plan_curve(const ComparisonPlan& first, const std::vector<OfferedRate>& rates,
                          const std::vector<double>& throughputs) {
  ComparisonPlan plan;
  for (const OfferedRate& offered : rates) {
    std::set<size_t> planned;
    for (ComparisonPlan::Run run : first.runs) {
      TestSpec& spec = run.test_case.spec;
      if (!spec.nemesis || !spec.nemesis->empty() || !planned.insert(run.contender).second)
        continue;
      spec.rate = offered.is_percent
                      ? with_two_digits(throughputs[run.contender] * offered.amount / 100)
                      : offered.amount;
      run.role = RunRole::kCurve;
      run.scenario = fmt::format("rate {}{}", offered.amount, offered.is_percent ? "%" : "/s");
      run.test_case.id = fmt::format(
          "{}.rate-{}", run.test_case.id.substr(0, run.test_case.id.find('.')), spec.rate);
      if (spec.rate > 0) plan.runs.push_back(std::move(run));
    }
  }
  return plan;
}

}  // namespace assay
