#include "checkers/witness/findings.h"

#include <algorithm>

#include "checkers/witness/anomalies.h"
#include "checkers/judging/fact_table.h"
#include "checkers/history/vocabulary.h"
#include "checkers/events/kept_tokens.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

std::string whose_word(const History& history, const std::vector<KeyEvent>& events) {
  const auto refused = std::find_if(events.begin(), events.end(), [](const KeyEvent& event) {
    return event.type == OpType::kFail;
  });
  if (refused == events.end())
    return "independent of your error mapping: based on acknowledged writes and successful reads";
  return "assumes that the operation at index " +
         std::to_string(history[refused->id].invoke_index()) + " definitely failed";
}

Anomaly anomaly_on_key(const History& history, Symbol key, const Finding& finding) {
  std::vector<size_t> operations(finding.operations.begin(), finding.operations.end());
  for (const KeyEvent& event : finding.events) operations.push_back(event.id);
  Anomaly anomaly = anomaly_of(history, operations, finding.variant);
  if (!key.empty()) anomaly.keys = {std::string(key.text())};
  return anomaly;
}

}  // namespace

void Findings::add_unlisted(Symbol key, const Finding& finding) {
  verdict_.safety = Safety::kInvalid;
  add_unlisted_anomaly(anomaly_on_key(history_, key, finding), verdict_);
}

void Findings::add(Symbol key, Finding finding) {
  if (++count_ > kKeysExplained) return add_unlisted(key, finding);
  Verdict child{.name = key.empty() ? unkeyed_ : std::string(key.text()),
                .safety = Safety::kInvalid};
  child.reason = finding.anomaly + (key.empty() ? "" : " on " + std::string(key.text()));
  child.anomalies.push_back(anomaly_on_key(history_, key, finding));
  Witness witness;
  std::stable_sort(finding.events.begin(), finding.events.end(),
                   [](const KeyEvent& a, const KeyEvent& b) { return a.call < b.call; });
  witness.lines.push_back(finding.headline);
  for (const KeyEvent& event : finding.events) {
    if (std::find(witness.operations.begin(), witness.operations.end(), event.id) ==
        witness.operations.end())
      witness.operations.push_back(event.id);
    witness.lines.push_back(sentence_of(history_, event));
  }
  for (std::string& line : finding.more) witness.lines.push_back(std::move(line));
  if (shows_kept_token(history_, key, finding.events))
    witness.lines.front().append("; ").append(kKeptTokenHint);
  std::sort(finding.operations.begin(), finding.operations.end());
  witness.operations.insert(witness.operations.end(), finding.operations.begin(),
                            finding.operations.end());
  const std::string word = finding.assumes_failures
                               ? "assumes that failed operations had no effect"
                               : whose_word(history_, finding.events);
  witness.lines.push_back(word);
  child.facts.emplace_back(fact::kRestsOn, word);
  child.witness = std::move(witness);
  verdict_.add(std::move(child));
}

void Findings::conclude() {
  if (count_ > 1) verdict_.facts.emplace_back("invalid keys", std::to_string(count_));
}

bool is_out_of_time(const Budget& budget, Verdict& verdict) {
  if (!budget.exhausted()) return false;
  verdict.safety = std::max(verdict.safety, Safety::kUnknown);
  if (verdict.reason.empty()) verdict.reason = "not decided within the time budget";
  verdict.facts.emplace_back(fact::kMissing, "not decided within the time budget");
  verdict.facts.emplace_back(fact::kRemedy, "more time: `--budget 600s`");
  return true;
}

void nothing_judged(std::string reason, std::string missing, std::string remedy,
                    Verdict& verdict) {
  if (verdict.safety != Safety::kValid) return;
  verdict.safety = Safety::kVacuous;
  verdict.reason = std::move(reason);
  verdict.facts.emplace_back(fact::kMissing, std::move(missing));
  verdict.facts.emplace_back(fact::kRemedy, std::move(remedy));
}

void note_unchecked_lists(size_t lists, Verdict& verdict) {
  if (lists == 0) return;
  leave_unchecked({FactKind::kAnswer, "keys absent from " + counted(lists, "list", "lists") + ": too many keys to check",
                   static_cast<int64_t>(lists)}, verdict);
}

std::string author_text(const Operation& operation) {
  const std::string process = "p" + std::to_string(operation.process().id);
  const Value intent = intent_of(operation);
  if (intent.is_null()) return process;
  return process + " (intent " +
         (intent.is_string() ? std::string(intent.as_text()) : intent.to_json()) + ")";
}

bool changes_in_other_words(const History& history) {
  for (const Symbol f : history.operation_names()) {
    if (!has_key_events(f) && !leaves_keys_alone(f)) return true;
  }
  return false;
}

bool one_scale(const History& history) {
  const std::vector<bool> no_ops = possible_no_ops(history);
  bool any = false;
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk || op.f() == f::read || op.f() == f::list) continue;
    const auto revision = number_of(op.revision()), at = number_of(op.at());
    if (!revision || !at || *revision == 0) continue;
    if (no_ops[id] && *revision <= *at) continue;
    if (*revision != *at) return false;
    any = true;
  }
  return any;
}

}  // namespace assay
