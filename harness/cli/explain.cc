#include "harness/cli/explain.h"

#include <algorithm>
#include <cctype>
#include <cstdio>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/base/json_text.h"
#include "checkers/models/registry.h"
#include "harness/cli/glossary.h"
#include "harness/cli/help.h"
#include "harness/cli/stored_run.h"
#include "harness/cli/verbs.h"
#include "harness/experiment/experiment.h"
#include "nemesis/nemesis.h"
#include "nemesis/schedule/sequences.h"
#include "results/assessment/anomaly_kinds.h"
#include "results/assessment/failures.h"
#include "results/assessment/obligations.h"
#include "results/files/json_lists.h"
#include "results/report/crashes.h"
#include "results/report/markup.h"
#include "results/report/witness_context.h"
#include "results/stored/store.h"
#include "targets/adapters/exec/description_schema.h"
#include "targets/api/target.h"
#include "workloads/workload.h"

namespace assay {
namespace {

std::string lookup_key(std::string_view term) {
  std::string key;
  for (const unsigned char c : term)
    if (c != ' ' && c != '-' && c != '_' && c != ',') key += static_cast<char>(std::tolower(c));
  if (key.ends_with('s')) key.pop_back();
  return key;
}

// Verdicts name a part of a checker as checker/part.
const Checker* checker_of_part(std::string_view path) {
  return find_checker(std::string(path.substr(0, path.find('/'))));
}

std::string explain_guarantee(const GuaranteeInfo& info) {
  std::string text = fmt::format("{}: {}\n{}.\n{}\n", info.id, info.name, info.title, info.passage);
  for (const std::string& check : usual_checks(info.guarantee)) {
    const Checker* checker = checker_of_part(check);
    text += fmt::format("  {}: {}\n", check, checker ? checker->summary() : "");
  }
  if (info.guarantee == Guarantee::kTokenIndependence)
    text +=
        "  No single run covers this guarantee. `assay certify` repeats the same workloads, faults\n"
        "  and seed with each correct token type, and must detect an incorrect type.\n";
  return text + "Next: `assay certify --plan`, `assay list experiments`.\n";
}

// Empty if the topic is no fingerprint, and no finer form of one.
std::string explain_fingerprint(std::string_view topic) {
  std::set<std::string_view> checks, violated, suspected;
  for (const AnomalyKind& kind : anomaly_kinds()) {
    const bool finer = kind.suffix != VariantSuffix::kNone && topic.substr(0, topic.find_first_of("/:")) == kind.fingerprint;
    if (kind.fingerprint != topic && !finer) continue;
    checks.insert(kind.check);
    for (const Guarantee guarantee : kind.violates) violated.insert(info_of(guarantee).name);
    for (const Guarantee guarantee : kind.suspects) suspected.insert(info_of(guarantee).name);
  }
  if (checks.empty()) return "";
  return fmt::format("{} (fingerprint): found by {}\n{}{}", topic, fmt::join(checks, ", "),
                     violated.empty() ? "" : fmt::format("  violates, where the store claims them: {}\n", fmt::join(violated, ", ")),
                     suspected.empty() ? "" : fmt::format("  else it counts against one of: {}\n", fmt::join(suspected, ", ")));
}

// "isolation/G2-item-realtime" is a G2-item.
std::string_view plain_anomaly(std::string_view topic) {
  constexpr std::string_view kPrefix = "isolation/";
  if (topic.starts_with(kPrefix)) topic.remove_prefix(kPrefix.size());
  for (const std::string_view suffix : {"-realtime", "-process"})
    if (topic.starts_with('G') && topic.ends_with(suffix)) topic.remove_suffix(suffix.size());
  return topic;
}

std::string explain_experiment(const Experiment& experiment) {
  std::string text = fmt::format("{} (experiment): {}\n{}\n", experiment.name, experiment.title,
                                 experiment.passage);
  for (const ExperimentRun& run : experiment.runs)
    text += fmt::format("  {}: {} expected\n", run.name, run.expect);
  return text + fmt::format("Next: `assay experiment {}`.\n", experiment.name);
}

// An unreadable history is no error: the stored verdict can be explained all the same.
std::string witness_context(const RunFolder& folder, const Verdict& verdict) {
  const auto history = read_history(folder.history_path());
  if (!history)
    return fmt::format("  no context: {}\n\n", report::printable(history.error().message));
  RunInfo info;
  report::read_witness_log(folder.path(), *history, verdict, info);
  std::string text;
  for (const auto& [name, row] : report::witness_context_rows(Report(*history, verdict, info)))
    text += fmt::format("  {}: {}\n", name, report::printable(row));
  info.folder = folder.path();
  report::read_crash_logs(folder.path(), *history, info);
  text += to_terminal(report::crashes_document(report::find_crashes(*history), info), report::kLong, {});
  return text.empty() ? text : text + "\n";
}

std::string explain_run(const RunFolder& folder, const Verdict& stored) {
  const RunEvidence run = evidence_of(stored);
  const std::vector<Failure> failures = group_failures({&run, 1}, {});
  const Verdict verdict = failures.empty() ? stored : led_by(stored, failures.front().example);
  if (const std::string failure = stored_failure(verdict); !failure.empty())
    return report::log_safe(fmt::format("failed: {}\n\n", report::printable(failure))) +
           "The harness failed (exit code 255), which says nothing about the store.\n`assay "
           "doctor` checks the machine, and `assay try` a description and its client.\n";
  const Verdict* worst = verdict.worst();
  std::string text = fmt::format("{}: {}\n\n", to_string(verdict.word()), report::printable(worst->reason));
  if (worst->witness) {
    for (const std::string& line : worst->witness->lines) text += "  " + report::printable(line) + "\n";
    text += "\n";
  }
  if (worst->witness || verdict.word() == Word::kBlocked) text += witness_context(folder, verdict);
  return report::log_safe(text) + explain_term(to_string(verdict.word()));
}

std::string topic_list() {
  std::string text;
  for (const GlossaryEntry& entry : glossary()) text += labelled_paragraph(entry.name, entry.first_sentence(), 24);
  return text + "or any name from `assay list`, an option such as rate, a field or claim of descriptions, or a run folder\n";
}

}  // namespace

std::string explain_term(std::string_view topic) {
  if (topic.empty()) return "";
  const bool is_number = topic.find_first_not_of("0123456789") == std::string_view::npos;
  const std::string key = lookup_key(is_number ? "exit-codes" : plain_anomaly(topic));
  const auto matches = [&](std::string_view name) { return lookup_key(name) == key; };

  std::vector<std::string> meanings;
  for (const GlossaryEntry& entry : glossary())
    if (matches(entry.name) || std::ranges::any_of(entry.aliases, matches))
      meanings.push_back(fmt::format("{}:\n{}", entry.name, entry.text));
  for (const GuaranteeInfo& info : all_guarantees())
    if (matches(info.id) || matches(info.name)) meanings.push_back(explain_guarantee(info));
  if (std::string text = explain_fingerprint(topic); !text.empty()) meanings.push_back(std::move(text));

  const auto add = [&](std::string_view kind, std::string_view name, std::string_view summary) {
    meanings.push_back(fmt::format("{} ({}): {}\n", name, kind, summary));
  };
  for (const Checker* checker : all_checkers())
    if (matches(checker->name()) || checker == checker_of_part(topic))
      add("checker", checker->name(), checker->summary());
  for (const Nemesis* nemesis : all_nemeses())
    if (matches(nemesis->kind())) add("nemesis", nemesis->kind(), nemesis->summary());
  for (const FaultSequence& sequence : all_sequences())
    if (matches(sequence.name)) add("named scenario", sequence.name, sequence.summary);
  for (const Workload* workload : all_workloads())
    if (matches(workload->name())) add("workload", workload->name(), workload->summary());
  for (const TargetInfo& target : all_targets())
    if (matches(target.name)) add("target", target.name, target.summary);
  for (const Model* model : all_models())
    if (matches(model->name())) add("model", model->name(), model->summary());
  for (const Experiment& experiment : all_experiments())
    if (matches(experiment.name)) meanings.push_back(explain_experiment(experiment));
  static const Value members = (*parse_json(exec::description_schema(), "schema"))["properties"];
  const auto add_members = [&](const Value& schemas, const std::string& prefix) {
    for (const auto& [name, schema] : schemas.as_object()) {
      const std::string path = prefix + std::string(name.text());
      const Value& values = schema["enum"];
      if (matches(path) || matches(name.text()) || std::ranges::count(items_in(values), Value(topic)) > 0)
        add("in a description", path,
            fmt::format("{}{}", schema.text_or("description", ""), values.is_null() ? "" : "; one of " + values.to_json()));
    }
  };
  add_members(members, "");
  add_members(members["claims"]["properties"], "claims.");
  return fmt::format("{}", fmt::join(meanings, "\n"));
}

int explain_verb(const std::string& topic, const std::string& as_option) {
  if (topic.empty()) {
    std::printf("%s", topic_list().c_str());
    return kExitValid;
  }
  std::vector<std::string> meanings{explain_term(topic), as_option};
  std::erase(meanings, "");
  // A run folder may have the same name as a term.
  if (const auto run = open_stored_run(topic)) {
    const auto verdict = run->folder.read_verdict();
    if (verdict) meanings.insert(meanings.begin(), explain_run(run->folder, *verdict));
    if (meanings.empty()) return fail(verdict.error());
  }
  if (meanings.empty())
    return fail(input_error(
        fmt::format("unknown topic {:?}: expected a term such as exit-codes (`assay explain` lists "
                    "them), a name from `assay list`, an option or a run folder",
                    topic)));
  std::printf("%s", fmt::format("{}", fmt::join(meanings, "\n")).c_str());
  return kExitValid;
}

}  // namespace assay
