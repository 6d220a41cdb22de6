#include "results/fingerprint.h"

#include <algorithm>
#include <cctype>
#include <set>
#include <sstream>

#include "checkers/history/formatting.h"
#include "checkers/history/json_text.h"
#include "results/report/markup.h"

namespace assay {
namespace {

// The kinds of damage through which one violation causes others.
enum Damage : unsigned {
  kNoDamage = 0,
  kNodeDown = 1,
  kForkedLog = 2,
  kWrongState = 4,
  kWrongUpdate = 8,
  kWrongOrder = 16,
  kMissedEvents = 32,
  kExtraEvents = 64,
};

struct Symptom {
  std::string_view path;  // in the verdict tree
  std::string_view fingerprint;
  unsigned explained_by = kNoDamage;
  unsigned causes = kNoDamage;
};

// Causes come before their consequences. Which checker notices a bug depends on the workload, so
// several share a fingerprint. A check that is not listed has its path as its fingerprint.
constexpr Symptom kSymptoms[] = {
    {"member-agreement/invariants", "raft-invariant", kNoDamage, kForkedLog | kWrongState},
    {"member-agreement/election-safety", "split-brain", kNoDamage, kForkedLog | kWrongState},
    {"minority-silence/changes", "write-without-quorum", kNoDamage, kWrongState},
    {"member-agreement/chains", "divergent-history", kForkedLog, kForkedLog | kWrongState},
    {"dirty-reads", "dirty-read", kForkedLog, kWrongState},
    {"one-history", "divergent-history", kWrongState, kForkedLog | kWrongState},
    {"convergence", "divergent-history", kWrongState, kForkedLog | kWrongState},
    {"revisions/tokens", "divergent-history", kWrongState, kWrongState},
    {"update-chain", "lost-update", kWrongState, kWrongUpdate | kWrongOrder},
    {"durable", "lost-write", kWrongState | kWrongUpdate, kWrongUpdate | kWrongOrder},
    {"conflicts", "wrong-conflict", kWrongState | kWrongUpdate, kWrongOrder},
    {"bank", "bank", kWrongState | kWrongUpdate},
    {"field-ownership", "field-ownership", kWrongState | kWrongUpdate},
    {"lock", "lock", kWrongState | kWrongUpdate},
    {"object-count", "object-count", kWrongState | kWrongUpdate},
    {"unique-names", "unique-names", kWrongState | kWrongUpdate},
    {"minority-silence/reads", "stale-read", kNoDamage, kWrongOrder},
    {"revisions/header-revision", "stale-read", kWrongState, kWrongOrder},
    {"linearizable", "non-linearizable", kWrongState | kWrongOrder},
    {"version-order", "non-linearizable", kWrongState | kWrongOrder},
    {"sequential", "sequential", kWrongState | kWrongOrder},
    {"watch/resumable", "watch/resumable", kNoDamage, kExtraEvents},
    {"watch/unique", "watch/unique", kWrongState, kExtraEvents},
    {"watch/bookmarkable", "watch/bookmarkable", kNoDamage, kMissedEvents},
    {"watch/origin", "watch/origin", kWrongState},
    {"watch/reliable", "watch/reliable", kWrongState | kMissedEvents, kMissedEvents},
    {"watch/predecessor", "watch/predecessor", kWrongState | kMissedEvents},
    {"watch/agreement", "watch/agreement", kWrongState | kMissedEvents},
    {"watch/atomic", "watch/atomic", kWrongState | kExtraEvents},
    {"watch/compacted", "watch/compacted", kWrongState | kExtraEvents},
    {"availability", "unavailable", kNodeDown | kForkedLog},
    {"member-agreement/convergence", "unavailable", kNodeDown | kForkedLog},
};

bool is_violated(const Verdict& verdict) { return verdict.word() >= Word::kBlocked; }

std::set<std::string> violated_paths(const Verdict& run) {
  std::set<std::string> paths;
  for (const Verdict& checker : run.children) {
    if (!is_violated(checker)) continue;
    const std::string prefix = checker.name + "/";
    // The children of the other checkers are keys.
    const bool has_rules = std::ranges::any_of(
        kSymptoms, [&](const Symptom& symptom) { return symptom.path.starts_with(prefix); });
    const size_t before = paths.size();
    for (const Verdict& rule : checker.children)
      if (has_rules && is_violated(rule)) paths.insert(prefix + rule.name);
    if (paths.size() == before) paths.insert(checker.name);
  }
  return paths;
}

// "wal-0001-6e7d:" becomes "wal-#-#:". Names of months and days count as numbers.
std::string mask_numbers(std::string_view word) {
  constexpr std::string_view kDates =
      " Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec Mon Tue Wed Thu Fri Sat Sun ";
  std::string masked;
  while (!word.empty()) {
    const auto end =
        std::ranges::find_if(word, [](unsigned char c) { return std::isalnum(c) == 0; });
    const std::string_view part = word.substr(0, std::max<size_t>(1, end - word.begin()));
    const bool varies = part.find_first_of("0123456789") != std::string_view::npos ||
                        kDates.find(fmt::format(" {} ", part)) != std::string_view::npos;
    masked += varies ? "#" : part;
    word.remove_prefix(part.size());
  }
  return masked;
}

// A log line without its timestamp, directories and numbers.
std::string normalised_log_line(std::string line) {
  if (const auto json = parse_json(line, ""); json && json->is_object())
    line = std::string(json->text_or("msg", json->text_or("message", line)));
  // The history cuts a long line short, such as one with a stack trace.
  constexpr std::string_view kMessage = R"("msg":")";
  if (const size_t at = line.find(kMessage); line.starts_with('{') && at != std::string::npos) {
    line.erase(0, at + kMessage.size());
    line.resize(std::min(line.size(), line.find('"')));
  }
  std::istringstream stream(report::printable(line));
  std::vector<std::string> words;
  for (std::string word; stream >> word;) {
    if (std::ranges::count(word, '/') > 1) word.erase(0, word.rfind('/') + 1);
    word = mask_numbers(word);
    // A list of values, as in "node 2, follower of term 7", varies in more than its numbers.
    if (word == "#," && words.size() >= 3) break;
    const auto is_letter = [](unsigned char c) { return std::isalpha(c) != 0; };
    if (!words.empty() || std::ranges::count_if(word, is_letter) > 1) words.push_back(word);
  }
  return report::shortened(fmt::format("{}", fmt::join(words, " ")), 200);
}

// Stored verdicts hold crashes only as witness lines: "n2 ... (code 3), n2 logged at 3.5 s: LINE",
// or either half alone.
std::set<std::string> crash_fingerprints(const Verdict& run) {
  const Verdict* exits = run.find("node-exits");
  if (exits == nullptr) return {};
  std::set<std::string> crashes;
  const Witness witness = exits->witness.value_or(Witness{});
  for (const std::string& line : witness.lines) {
    if (const size_t text = line.find(": "); text != std::string::npos) {
      crashes.insert("crash: " + normalised_log_line(line.substr(text + 2)));
    } else if (const size_t open = line.rfind('('); open != std::string::npos) {
      crashes.insert("crash: " + line.substr(open + 1, line.size() - open - 2));
    }
  }
  return crashes;
}

bool has_undecided_safety(const Verdict& verdict) {
  return verdict.safety == Safety::kUnknown ||
         std::ranges::any_of(verdict.children, has_undecided_safety);
}

}  // namespace

std::vector<std::string> fingerprints(const Verdict& run) {
  if (!is_violated(run)) return {};
  std::set<std::string> paths = violated_paths(run);
  std::set<std::string> found = crash_fingerprints(run);
  unsigned damage = kNoDamage;
  if (!found.empty()) {
    paths.erase("node-exits");
    damage = kNodeDown;
  }
  for (const Symptom& symptom : kSymptoms) {
    if (paths.erase(std::string(symptom.path)) == 0) continue;
    if ((damage & symptom.explained_by) == 0) found.emplace(symptom.fingerprint);
    damage |= symptom.causes;
  }
  found.merge(paths);
  if (found.empty()) found.emplace(to_string(run.word()));
  return {found.begin(), found.end()};
}

std::string fingerprint(const Verdict& run) {
  return fmt::format("{}", fmt::join(fingerprints(run), "; "));
}

bool is_fully_checked(const Verdict& run) {
  // After a harness failure, a verdict keeps nothing but its proven violations.
  const auto is_invalid = [](const Verdict& part) { return part.safety == Safety::kInvalid; };
  return !has_undecided_safety(run) && !std::ranges::all_of(run.children, is_invalid);
}

}  // namespace assay
