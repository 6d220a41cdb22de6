#include <algorithm>
#include <deque>
#include <filesystem>
#include <random>

#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"
#include "harness/plan/plan.h"
#include "harness/experiment/play_experiments.h"

namespace assay {

static Error unknown_experiment(const std::string& name) {
  std::string known;
  for (const Experiment& experiment : all_experiments())
    known += (known.empty() ? "" : ", ") + experiment.name;
  return input_error("unknown experiment \"" + name + "\": expected one of " + known);
}

// It may need the other backend, or programs that no Debian package has.
static std::optional<Error> obstacle_to(const Experiment& experiment, std::optional<BackendKind> backend) {
  const auto runs = plan_experiment(experiment, 1, own_folder(), backend);
  if (!runs) return runs.error();
  for (const PlannedExperimentRun& run : *runs) {
    const auto plan = make_trial_plan(run.cell.spec);
    if (!plan && exit_code(plan.error()) == kExitHarness) return plan.error();
  }
  return std::nullopt;
}

int experiment_verb(const ExperimentArgs& args) {
  if (args.all != args.names.empty())
    return fail(input_error("experiment: expected either names or --all"));
  std::vector<const Experiment*> chosen;
  std::deque<Experiment> catalogue;
  if (args.all) catalogue.assign(all_experiments().begin(), all_experiments().end());
  for (Experiment& experiment : catalogue) {
    if (const auto missing = obstacle_to(experiment, args.backend)) experiment.pending = missing->message;
    chosen.push_back(&experiment);
  }
  for (const std::string& name : args.names) {
    const Experiment* found = find_experiment(name);
    if (!found) return fail(unknown_experiment(name));
    if (const auto missing = obstacle_to(*found, args.backend)) return fail(*missing);
    if (std::find(chosen.begin(), chosen.end(), found) == chosen.end()) chosen.push_back(found);
  }
  Console console({.json = args.voice.json, .verbosity = args.voice.verbosity,
                   .color = args.voice.color});
  PlayOptions options{.seed = args.seed ? *args.seed : std::random_device{}(), .jobs = args.jobs,
                      .out = args.out, .bin_dir = args.bin_dir, .backend = args.backend, .fail_fast = args.fail_fast};
  if (options.bin_dir.empty()) options.bin_dir = own_folder();
  options.bin_dir = std::filesystem::absolute(options.bin_dir).lexically_normal().string();
  options.out = std::filesystem::absolute(options.out).lexically_normal().string();
  return play_experiments(chosen, options, console);
}

}  // namespace assay
