#include "harness/cli/run_plan.h"

#include <cstdio>
#include <set>
#include <string>
#include <vector>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/history/episode_lines.h"
#include "checkers/witness/words.h"
#include "harness/cli/help.h"
#include "harness/plan/recovery.h"
#include "harness/suite/planning/purpose.h"
#include "results/files/json_lists.h"
#include "results/report/groups_text.h"
#include "results/report/markup.h"

namespace assay {

void print_run_plan(const Plan& plan, Console& console) {
  constexpr size_t kIndent = 13;
  const TestSpec& spec = plan.spec;
  std::string text;
  const auto put = [&](const char* label, const std::vector<std::string>& items) {
    if (items.empty()) return;
    text += labelled_paragraph(label, report::printable(fmt::to_string(fmt::join(items, ", "))),
                               kIndent);
  };
  put("target",
      {std::string(plan.target->name()), counted(plan.layout.nodes.size(), "node", "nodes"),
       plan.is_simulated()  ? "simulated"
       : plan.hosts.empty() ? "on this machine"
                            : "on SSH hosts"});
  if (!plan.layout.groups.empty()) put("groups", {groups_text(plan.layout.topology())});
  std::vector<std::string> settings, faults, sequences;
  const TargetSettings drawn = plan.target->drawn();
  for (const auto& [name, value] : plan.settings) {
    const bool is_random = std::ranges::count(drawn, name, &TargetSettings::value_type::first) > 0;
    if (!value.empty())
      settings.push_back(fmt::format("{}={}", name, is_random ? "random" : value));
  }
  put("settings", settings);
  put("workload",
      {spec.workload, counted(plan.concurrency, "client", "clients"),
       spec.rate > 0 ? fmt::format("{} operations per second", spec.rate) : "no rate limit",
       "for " + format_duration(spec.time_limit)});
  put("beside it", spec.beside);
  for (const PlannedFault& fault : plan.faults)
    faults.push_back(fmt::format("{}{}{}", fault.nemesis->kind(), fault.shapes.empty() ? "" : ":",
                                 fmt::join(fault.shapes, ":")));
  put("faults", faults.empty() ? std::vector<std::string>{"none"} : faults);
  if (plan.pacing)
    for (const FaultSequence* sequence : plan.pacing->sequences)
      sequences.emplace_back(sequence->name);
  if (!faults.empty())
    put("timing",
        {plan.pacing ? "each fault begins when the store has recovered"
                     : fmt::format("a fault of {} every {}", format_duration(plan.duration),
                                   format_duration(plan.interval))});
  if (spec.soak)
    put("soak",
        {format_duration(*spec.soak), "in segments of that load with a few of these faults each"});
  if (plan.fill.keys > 0)
    put("preloaded", {fmt::format("up to {} of {} bytes", counted(plan.fill.keys, "key", "keys"),
                                  plan.fill.value_bytes)});
  for (const auto& backup : plan.fill.backups)
    put("restore", {"up to two backups of " + backup.first});
  put("scenarios", sequences);
  if (spec.script.is_array())
    put("script", {fmt::format("steps 1 to {}", spec.script.as_array().size())});
  put("generated", texts_in(plan.header()[kEpisodePairs]));
  const std::set<std::string> checks = purpose_of(plan).checks;
  put("checkers", {checks.begin(), checks.end()});
  put("outage", {"at most " + format_duration(recovery_times(plan).gap_max)});
  put("deadline", {format_duration(spec.deadline)});
  for (const std::string& sentence : plan.not_claimed) put("not claimed", {sentence});
  for (const std::string& sentence : plan.not_tested) put("not tested", {sentence});
  put("seed", {std::to_string(plan.seed)});
  console.say(text);
  if (console.json()) std::fputs(pretty_json(plan.header()).c_str(), stdout);
}

}  // namespace assay
