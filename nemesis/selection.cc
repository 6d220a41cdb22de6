#include "nemesis/selection.h"

#include <algorithm>
#include <cstdlib>

#include "checkers/base/formatting.h"
#include "nemesis/registry.h"
#include "workloads/gen/script_step.h"

namespace assay {
namespace {

std::string option_prefix(const Nemesis& nemesis) { return fmt::format("{}.", nemesis.kind()); }

}  // namespace

const Nemesis* find_nemesis(std::string_view kind,
                            const std::vector<std::shared_ptr<Nemesis>>& custom) {
  for (const auto& fault : custom)
    if (fault->kind() == kind) return fault.get();
  return find_nemesis(kind);
}

const Nemesis& standard_nemesis(FaultEffect effect) {
  for (const Nemesis* nemesis : all_nemeses())
    if (nemesis->traits().effect == effect) return *nemesis;
  fmt::print(stderr, "no built-in fault has the effect {}\n", to_string(effect));
  std::abort();
}

const Nemesis* stand_in_for(const Nemesis& nemesis) {
  if (&nemesis == &power_loss_nemesis()) return &kill_nemesis();
  return &nemesis == &power_loss_point_nemesis() ? &crash_point_nemesis() : nullptr;
}

const Nemesis& crash_points_nemesis() { return power_loss_point_nemesis(); }

std::vector<const Nemesis*> default_nemeses() {
  return {&partition_nemesis(), &pause_nemesis(), &kill_nemesis()};
}

std::vector<const Nemesis*> script_nemeses(const Powers& powers) {
  std::vector<const Nemesis*> all = {&partition_nemesis(), &pause_nemesis(), &kill_nemesis(),
                                     &delay_nemesis()};
  if (powers.messages) all.push_back(&messages_nemesis());
  return all;
}

const Nemesis* nemesis_of_step(const Value& step,
                               const std::vector<std::shared_ptr<Nemesis>>& custom) {
  const auto read = read_script_step(step);
  if (!read || !read->is_fault()) return nullptr;
  if (step["fault"].is_null()) return find_nemesis(read->fault);
  const auto found = std::ranges::find(custom, step.text_or("fault", ""), &Nemesis::kind);
  return found == custom.end() ? find_nemesis(read->fault) : found->get();
}

std::vector<const Nemesis*> nemeses_in_script(const Value& script,
                                              const std::vector<std::shared_ptr<Nemesis>>& custom) {
  std::vector<const Nemesis*> started;
  if (!script.is_array()) return started;
  for (const Value& step : script.as_array()) {
    if (const auto read = read_script_step(step); !read || read->verb != StepVerb::kBegin) continue;
    const Nemesis* nemesis = nemesis_of_step(step, custom);
    if (nemesis != nullptr && std::ranges::count(started, nemesis) == 0) started.push_back(nemesis);
  }
  return started;
}

FaultSettings options_in(const FaultSettings& run_settings, const Nemesis& nemesis) {
  const std::string prefix = option_prefix(nemesis);
  FaultSettings options;
  for (const auto& [path, value] : run_settings)
    if (path.starts_with(prefix)) options[path.substr(prefix.size())] = value;
  return options;
}

void set_options(FaultSettings& run_settings, const Nemesis& nemesis,
                 const FaultSettings& options) {
  const std::string prefix = option_prefix(nemesis);
  std::erase_if(run_settings,
                [&](const auto& setting) { return setting.first.starts_with(prefix); });
  for (const auto& [name, value] : options) run_settings[prefix + name] = value;
}

}  // namespace assay
