#include "harness/calibrate/score_card.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "results/report/markup.h"

namespace assay {
namespace {

Value seconds_value(Nanos time) { return static_cast<double>(to_ms(time)) / 1000; }

struct BugTally {
  int bugs = 0;
  int client_visible = 0;
  std::vector<Nanos> times;  // of the bugs found, sorted

  void add(const StoreScore& score) {
    ++bugs;
    if (score.detections.empty()) return;
    const Detection& first = score.detections.front();
    client_visible += first.client_visible ? 1 : 0;
    times.insert(std::upper_bound(times.begin(), times.end(), first.after), first.after);
  }
  Nanos median() const { return (times[(times.size() - 1) / 2] + times[times.size() / 2]) / 2; }
  std::string row(const std::string& label) const {
    return fmt::format("| {} | {} of {} | {} | {} |\n", report::markdown_text(label), times.size(),
                       bugs, client_visible,
                       times.empty() ? "" : fmt::format("{:.1f}", to_seconds(median())));
  }
};

Value::Object detection_members(const Detection& detection) {
  return {
      {Symbol("verdict"), detection.verdict},
      {Symbol("test_case"), detection.test_case},
      {Symbol("checkers"), Value::array({detection.checkers.begin(), detection.checkers.end()})},
      {Symbol("seconds"), seconds_value(detection.after)},
      {Symbol("client_visible"), detection.client_visible},
      {Symbol("witness"), detection.witness},
      {Symbol("run_folder"), detection.run_folder}};
}

Value bug_value(const StoreScore& score) {
  const bool found = !score.detections.empty();
  Value::Object members{{Symbol("name"), score.bug.name},
                        {Symbol("class"), score.bug.bug_class},
                        {Symbol("row"), score.bug.row},
                        {Symbol("summary"), score.bug.summary},
                        {Symbol("found"), found},
                        {Symbol("test_cases"), score.tally.runs},
                        {Symbol("harness_failures"), score.tally.harness_failures}};
  for (const auto& [name, value] :
       detection_members(found ? score.detections.front() : Detection{}))
    members.emplace_back(name, found ? value : Value());
  return Value::object(std::move(members));
}

std::string bug_row(const StoreScore& score) {
  const std::string start = fmt::format("| {} | {} |", report::markdown_text(score.bug.name),
                                        report::markdown_text(score.bug.bug_class));
  const std::string failures = score.tally.harness_failures == 0
                                   ? ""
                                   : ", " + report::counted(score.tally.harness_failures,
                                                            "harness failure", "harness failures");
  if (score.detections.empty())
    return fmt::format("{} **{}**{} | | | | |\n", start,
                       score.tally.runs == 0 && failures.empty() ? "not tried" : "missed",
                       failures);
  const Detection& first = score.detections.front();
  return fmt::format("{} found ({}){} | {} | {} | {:.1f} | {} |\n", start, first.verdict, failures,
                     report::markdown_text(first.test_case), fmt::join(first.checkers, ", "),
                     to_seconds(first.after), first.client_visible ? "yes" : "no");
}

std::string false_alarms_text(const StoreScore& correct) {
  if (correct.tally.runs == 0)
    return "False alarms: not measured (the correct store was not run).\n";
  std::string text = fmt::format(
      "False alarms: {} in {} of the correct store; {}.\n", correct.detections.size(),
      report::counted(correct.tally.runs, "test case", "test cases"),
      report::counted(correct.tally.harness_failures, "harness failure", "harness failures"));
  for (const Detection& alarm : correct.detections)
    text += fmt::format("- {}: {}: {}\n", report::markdown_text(alarm.test_case), alarm.verdict,
                        report::markdown_text(alarm.witness));
  return text;
}

}  // namespace

void attribute_detection(const Verdict& run, Detection& detection) {
  const Verdict* exits = run.find("node-exits");
  const bool crashed = exits != nullptr && exits->word() == Word::kInvalid;
  for (const Verdict& checker : run.children) {
    const Word word = checker.word();
    if (word != Word::kInvalid && word != Word::kBlocked) continue;
    detection.checkers.push_back(checker.name);
    if (checker.name == "node-exits" || checker.name == "member-agreement") continue;
    // An outage after a failed assertion would not have happened without the assertion.
    detection.client_visible |= word == Word::kInvalid || !crashed;
  }
}

Value score_card_to_value(const ScoreCard& card) {
  BugTally all;
  Value::Array bugs;
  for (const StoreScore& score : card.bugs) {
    all.add(score);
    bugs.push_back(bug_value(score));
  }
  const StoreScore& correct = card.correct_store;
  Value::Array alarms;
  for (const Detection& alarm : correct.detections)
    alarms.push_back(Value::object(detection_members(alarm)));
  return Value::object(
      {{Symbol("format"), "assay-calibration"},
       {Symbol("version"), 1},
       {Symbol("profile"), card.profile},
       {Symbol("backend"), card.simulated ? "sim" : "process"},
       {Symbol("likely"), card.likely},
       {Symbol("not_simulated"),
        Value::array({card.not_simulated.begin(), card.not_simulated.end()})},
       {Symbol("seed"), static_cast<int64_t>(card.seed)},
       {Symbol("host"), card.host},
       {Symbol("pending"), static_cast<int64_t>(card.pending)},
       {Symbol("found"), std::ssize(all.times)},
       {Symbol("missed"), all.bugs - std::ssize(all.times)},
       {Symbol("median_seconds"), all.times.empty() ? Value() : seconds_value(all.median())},
       {Symbol("false_alarms"), std::ssize(alarms)},
       {Symbol("correct_store"),
        Value::object({{Symbol("test_cases"), correct.tally.runs},
                       {Symbol("harness_failures"), correct.tally.harness_failures},
                       {Symbol("alarms"), Value::array(alarms)}})},
       {Symbol("bugs"), Value::array(std::move(bugs))}});
}

std::string score_card_markdown(const ScoreCard& card) {
  std::string text = fmt::format(
      "## Score card{}\n\nProfile {}, seed {}, on {}.\n\n", card.simulated ? " (simulated)" : "",
      report::markdown_text(card.profile), card.seed, report::markdown_text(card.host));
  if (!card.not_simulated.empty())
    text += fmt::format("Left out, because their code is not simulated: {}.\n\n",
                        fmt::join(card.not_simulated, ", "));
  if (card.likely)
    text +=
        "Each bug met only its likely test cases, so a whole profile needs longer to find it.\n\n";
  if (card.pending > 0) text += fmt::format("Incomplete: {} still to test.\n\n", card.pending);
  text +=
      "| bug | class | result | test case | checkers | seconds | visible to clients "
      "|\n|---|---|---|---|---|---|---|\n";
  BugTally all;
  std::map<std::string, BugTally> classes;
  for (const StoreScore& score : card.bugs) {
    text += bug_row(score);
    all.add(score);
    classes[score.bug.bug_class].add(score);
  }
  text += "\n| class | found | visible to clients | median seconds |\n|---|---|---|---|\n";
  for (const auto& [name, tally] : classes) text += tally.row(name);
  return text + all.row("all") + "\n" + false_alarms_text(card.correct_store);
}

}  // namespace assay
