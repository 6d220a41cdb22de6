// assay try: the conformance run of a target (harness/trial/trial.h).
#include <ctime>
#include <filesystem>

#include "harness/cli/verbs.h"
#include "harness/console.h"
#include "harness/plan/describe.h"
#include "harness/plan/sealed_settings.h"
#include "harness/plan/workload_choice.h"
#include "harness/run/mask_files.h"
#include "harness/run_id.h"
#include "harness/trial/trial.h"
#include "results/report/groups_text.h"
#include "targets/api/secrets.h"
#include "targets/backends/process/local/private_net.h"

namespace assay {

int try_verb(TryArgs args) {
  TestSpec& spec = args.spec;
  if (spec.bin_dir.empty()) spec.bin_dir = own_folder();
  spec.bin_dir = std::filesystem::absolute(spec.bin_dir).lexically_normal().string();
  if (auto sealed = seal_settings(spec.target, spec.set); !sealed) return fail(sealed.error());
  const bool chose_nodes = spec.nodes.has_value();
  spec.nodes = spec.nodes.value_or(3);
  auto plan = make_trial_plan(spec);
  if (!plan && !chose_nodes) {  // the target may not have three
    spec.nodes.reset();
    plan = make_trial_plan(spec);
  }
  if (!plan) return fail(plan.error());
  give_retries_time(*plan);
  Console console(
      {.json = args.voice.json, .verbosity = args.voice.verbosity, .color = args.voice.color});
  auto folder = RunFolder::create(
      spec.out, {std::string(plan->target->name()), "try", "none", plan->seed}, std::time(nullptr));
  if (!folder) return fail(folder.error());
  console.log_to(folder->log_path());
  console.note("trying " + std::string(plan->target->name()) + ", logs in " + folder->path());
  if (!plan->layout.groups.empty()) console.note("groups: " + groups_text(plan->layout.topology()));
  if (plan->starts_nodes && plan->in_private_net()) {
    if (auto entered = enter_private_world(run_id_of(*folder)); !entered) return fail(entered.error());
  }
  for (const std::string& line : plan->warnings) console.say("warning: " + line);
  for (const std::string& line : plan->not_tested) console.say("not tested: " + line);
  for (const OwnFault& action : plan->target->custom_faults().faults())
    if (action.backup)
      console.say("not tested: the restore of " + action.kind + "; `assay run --nemesis " + action.kind + "` tries it");
  const TrialResult result = run_trial(*plan, *folder, console);
  mask_node_files(*plan, *folder);
  if (!result.steps.empty()) console.say(mask_secrets(trial_text(result)));
  if (result.failure) {
    console.error(result.failure->message);
    return exit_code(*result.failure);
  }
  if (args.voice.json) std::printf("%s\n", mask_secrets_in(trial_json(result)).to_json().c_str());
  if (result.interrupted) return kExitInterrupted;
  console.say(std::string(plan->target->name()) + " " + trial_conclusion(result));
  return result.conforms() ? kExitValid : kExitInvalid;
}

}  // namespace assay
