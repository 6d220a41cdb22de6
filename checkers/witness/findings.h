// Findings: what checkers that judge key by key have found, as verdicts with witnesses.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/checker.h"
#include "checkers/witness/facts.h"
#include "checkers/events/key_events.h"

namespace assay {

// A checker's verdict lists this many invalid keys, each with a witness, and counts the rest.
inline constexpr size_t kKeysExplained = 20;

// An anomaly of one key (or account, name, node): the events that show it.
struct Finding {
  std::string anomaly;   // "lost update"
  std::string headline;  // the first line of the witness: says it all
  std::vector<KeyEvent> events;
  std::vector<std::string> more;  // further lines of the witness
  std::vector<uint32_t> operations;  // of the witness, where key events cannot describe them
  bool assumes_failures = false;     // it holds only if failed operations had no effect
  std::string_view variant;          // Anomaly::variant
};

// Adds a child per invalid key to the verdict; the first few are told.
class Findings {
 public:
  // `unkeyed` names the child of a history without keys.
  Findings(const History& history, Verdict& verdict, std::string unkeyed = "register")
      : history_(history), verdict_(verdict), unkeyed_(std::move(unkeyed)) {}
  void add(Symbol key, Finding finding);
  // A further anomaly of a key that add() has told of.
  void add_unlisted(Symbol key, const Finding& finding);
  // After the last: how many keys are invalid.
  void conclude();
  size_t size() const { return count_; }

 private:
  const History& history_;
  Verdict& verdict_;
  std::string unkeyed_;
  size_t count_ = 0;
};

// True, and the verdict is unknown, once the budget has ended.
bool is_out_of_time(const Budget& budget, Verdict& verdict);

// Calls fn(track) for each key; false, and the verdict is unknown, when the budget ends before.
template <typename Fn>
bool each_key(const KeyEvents& events, const Budget& budget, Verdict& verdict, const Fn& fn) {
  for (const KeyTrack& track : events.keys()) {
    if (is_out_of_time(budget, verdict)) return false;
    fn(track);
  }
  return true;
}

// A verdict that nothing could be judged for lack of `missing`.
void nothing_judged(std::string reason, std::string missing, std::string remedy, Verdict& verdict);

// For KeyEvents::lists_without_absence().
void note_unchecked_lists(size_t lists, Verdict& verdict);

struct ValueHasher {
  size_t operator()(const Value& value) const { return value.hash(); }
};
struct TokenHasher {
  size_t operator()(Token token) const {
    const auto bits = token.is_number() ? static_cast<uint64_t>(token.number())
                                        : token.none() ? ~0ull : token.text().id() + 0x51ull;
    return bits * 0x9e3779b97f4a7c15ull >> 7;
  }
};

// Whose read-decide-write loop an operation is part of (extra `intent`); null where it says none.
inline Value intent_of(const Operation& operation) { return operation.invoke_extra()["intent"]; }
// "intent 7 (p3)", "p3".
std::string author_text(const Operation& operation);

// Whether anything changes keys by operations that key events do not show (add, append, …).
bool changes_in_other_words(const History& history);
// Whether the revisions of keys are those of the store: some accepted write carries both, and in all
// that do they are equal. Then states of different keys, and absences, have one order.
bool one_scale(const History& history);

}  // namespace assay
