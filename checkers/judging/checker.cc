#include "checkers/checker.h"

#include <algorithm>

#include "checkers/witness/anomalies.h"
#include "checkers/cluster/soak.h"
#include "checkers/witness/episode_context.h"
#include "checkers/judging/fact_table.h"
#include "checkers/witness/facts.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/unfinished.h"
#include "checkers/history/vocabulary.h"
#include "checkers/events/leased_reads.h"
#include "checkers/witness/root_cause.h"
#include "checkers/judging/selection.h"
#include "checkers/witness/words.h"

namespace assay {

std::string_view to_string(Safety safety) {
  switch (safety) {
    case Safety::kValid:
      return "valid";
    case Safety::kVacuous:
      return "vacuous";
    case Safety::kUnknown:
      return "unknown";
    case Safety::kInvalid:
      return "invalid";
  }
  return "";
}

std::string_view to_string(Progress progress) {
  switch (progress) {
    case Progress::kNotDue:
      return "not-due";
    case Progress::kOk:
      return "ok";
    case Progress::kUnknown:
      return "unknown";
    case Progress::kBlocked:
      return "blocked";
  }
  return "";
}

std::string_view to_string(Word word) {
  switch (word) {
    case Word::kValid:
      return "valid";
    case Word::kVacuous:
      return "vacuous";
    case Word::kUnknown:
      return "unknown";
    case Word::kBlocked:
      return "blocked";
    case Word::kInvalid:
      return "invalid";
  }
  return "";
}

namespace {

Word word_of(Safety safety, Progress progress) {
  if (safety == Safety::kInvalid) return Word::kInvalid;
  if (progress == Progress::kBlocked) return Word::kBlocked;
  if (safety == Safety::kUnknown || progress == Progress::kUnknown) return Word::kUnknown;
  return safety == Safety::kVacuous ? Word::kVacuous : Word::kValid;
}

}  // namespace

Word Verdict::word() const { return word_of(safety, progress); }

void Verdict::add(Verdict child) {
  const Word before = word();
  safety = std::max(safety, child.safety);
  progress = std::max(progress, child.progress);
  // The reason is that of whoever decides the word.
  if (word() > before) reason = child.reason;
  children.push_back(std::move(child));
}

const Verdict* Verdict::find(std::string_view path) const {
  if (path.empty()) return this;
  for (const Verdict& child : children) {
    // Names may hold slashes themselves (keys of a store).
    if (!path.starts_with(child.name)) continue;
    const std::string_view rest = path.substr(child.name.size());
    if (rest.empty()) return &child;
    if (rest.front() != '/') continue;
    if (const Verdict* found = child.find(rest.substr(1))) return found;
  }
  return nullptr;
}

const Verdict* Verdict::worst() const {
  const Verdict* at = this;
  while (at->word() != Word::kValid) {
    const auto decisive =
        std::find_if(at->children.begin(), at->children.end(),
                     [&](const Verdict& child) { return child.word() == at->word(); });
    if (decisive == at->children.end()) break;
    at = &*decisive;
  }
  return at;
}

Result<Verdict> check_history(const History& history, const std::vector<std::string>& checkers,
                              const Budget& budget, Proof* proof) {
  const auto selection = select_checkers(history, checkers);
  if (!selection) return selection.error();
  Verdict run{.name = "run"};
  if (const std::string why = ended_early(history); !why.empty()) {
    run.add({.name = "end", .safety = Safety::kUnknown, .reason = why});
    const auto deadline = parse_duration(history.header().raw["spec"].text_or("deadline", ""));
    if (deadline && history.end_time() >= *deadline)
      run.children.back().facts.emplace_back(fact::kRemedy, "a longer `--deadline`, or a shorter `--time-limit`");
    if (history.header().raw[kUnfinished].is_string()) {
      run.children.back().facts.emplace_back(fact::kRemedy, "see the end of the test's log, and run it again");
      if (history.size() == 0) return run;
    }
  }
  std::vector<Verdict> verdicts;
  const auto take = [&](const Checker& checker, Verdict verdict, bool may_be_vacuous) {
    verdict = excuse_leased_reads(history, checker, budget, std::move(verdict));
    if (may_be_vacuous && verdict.word() == Word::kVacuous) {
      run.facts.emplace_back(fact::kNotTested, verdict.name + ": " + verdict.reason);
    } else {
      verdicts.push_back(std::move(verdict));
    }
  };
  for (const Checker* checker : selection->required) {
    take(*checker, proof ? checker->check_and_prove(history, budget, *proof) : checker->check(history, budget),
         std::ranges::count(selection->optional, checker) > 0);
  }
  for (const Checker* checker : selection->extra) take(*checker, checker->check(history, budget), true);
  std::stable_partition(verdicts.begin(), verdicts.end(), names_root_cause);
  // What a soak went past must not hide what ended it.
  std::stable_partition(verdicts.begin(), verdicts.end(),
                        [](const Verdict& one) { return one.name != kSoakMember || one.children.empty(); });
  for (Verdict& verdict : verdicts) run.add(std::move(verdict));
  locate_anomalies(history, run);
  note_episodes(history, run);
  account_for_facts(history, run);
  if (claimed::read(history.header().raw) == ReadLevel::kSequential && !run.find("sequential"))
    run.facts.emplace_back(fact::kNotTested, "sequential reads: their order was not checked");
  if (!selection->unchecked.empty()) {
    Verdict unchecked{.name = "unchecked", .safety = Safety::kUnknown};
    unchecked.reason = listed(selection->unchecked);
    unchecked.facts.emplace_back(fact::kRemedy, "name a checker: `assay check --checker NAME`");
    run.add(std::move(unchecked));
  }
  if (run.children.empty()) {
    run.safety = Safety::kVacuous;
    run.reason = "no checker applies to this history";
  } else if (run.word() == Word::kValid) {
    run.reason = run.children.front().reason;
  }
  return run;
}

const Checker* refuting_checker(const History& prefix, const Budget& budget) {
  for (const std::string& name : prefix.header().checkers) {
    const Checker* checker = find_checker(name);
    if (checker != nullptr && checker->applies(prefix) && checker->accepts(prefix) &&
        checker->refutes(prefix, budget))
      return checker;
  }
  return nullptr;
}

}  // namespace assay
