#include "checkers/formats/failure_answers.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/field_audit.h"
#include "checkers/formats/independent_keys.h"

namespace assay {
namespace {

using Answers = std::set<std::pair<std::string, std::string>>;

// The word of a condition for all messages like this one, with "*" for the key, for ids and for
// what has a meaning in a mapping. A number of up to three digits may be a code.
std::string pattern_for(const Value& value, const Value& key) {
  std::string text = plain_word(key_named(value).text());
  if (!value.is_string()) return text;
  const std::string own = plain_word(key_named(key).text());
  const auto is_letter = [&](size_t at) {
    return at < text.size() && std::isalnum(static_cast<unsigned char>(text[at])) != 0;
  };
  std::string pattern;
  for (size_t at = 0, end = 0; at < text.size(); at = end) {
    const bool is_key = !own.empty() && own != text && text.compare(at, own.size(), own) == 0 &&
                        !is_letter(at + own.size());
    end = at + (is_key ? own.size() : 1);
    while (is_letter(at) && is_letter(end)) ++end;
    const std::string_view word = std::string_view(text).substr(at, end - at);
    const bool is_code = word.size() == 3 && word.find_first_not_of("0123456789") == word.npos;
    if (!is_key && (is_code || word.find_first_of("0123456789,|#?*[\\\n") == word.npos))
      pattern += word;
    else if (!pattern.ends_with('*'))
      pattern += '*';
  }
  return pattern == "*" ? text : pattern;
}

bool is_named_like_answer(std::string_view path) {
  constexpr std::string_view kWords[] = {"err", "exc", "msg", "message", "reason", "detail"};
  const Symbol name(path.substr(path.rfind('.') + 1));
  return mentions(name, kWords) || is_named_like_code(name);
}

// A flag, or a word such as "fail", only repeats the outcome.
bool is_answer(const Value& value) {
  return value.is_scalar() && !value.is_bool() &&
         (!outcome_named(value) || in_plain_words(value) == Value("timeout"));
}

void collect(const std::string& path, const Value& value, const Value& key, Answers& answers) {
  if (value.is_object()) {
    for (const auto& [name, inner] : value.as_object())
      if (is_named_like_answer(name.text()) || name.text() == "name" || name.text() == "type")
        collect(fmt::format("{}.{}", path, name.text()), inner, key, answers);
  } else if (is_set(value) && is_answer(value)) {
    answers.emplace(path, pattern_for(value, key));
  }
}

Answers answers_in(const RecordFields& record, const Value& key) {
  Answers answers;
  collect(std::string(record.path_of(FieldRole::kError)), record[FieldRole::kError], key, answers);
  for (const TestedField& one : record.tested())
    if (one.value != nullptr && one.rule->role != FieldRole::kInvoke)
      collect(std::string(one.path), *one.value, key, answers);
  for (const auto& [name, value] : record.rest())
    if (is_named_like_answer(name.text())) collect(std::string(name.text()), value, key, answers);
  return answers;
}

bool tells_of_other_cause(const std::string& word) {
  constexpr std::string_view kWords[] = {
      "refused", "conn",  "leader", "quorum", "busy", "overload", "throttl",  "exhaust",  "dial ",
      "unreach", "abort", "408",    "429",    "500",  "503",      "too many", "conflict", "409"};
  return tells_of_lost_answer(word) || mentions(Symbol(word), kWords);
}

// Nothing excuses such an answer: it may come with a 500, name the connection that has brought it,
// or be what an update of a missing key gets too.
bool tells_of_absence(const std::string& word) {
  constexpr std::string_view kWords[] = {"404",       "not found", "notfound",   "not_found",
                                         "not exist", "n't exist", "absent",     "cache miss",
                                         "enoent",    "no such",   "nosuch",     "no_such",
                                         "no rows",   "nonode",    "unknown key"};
  return mentions(Symbol(word), kWords);
}

// An entry is taken at its word if it names the operation.
bool is_confirmed(const RecordFields& record, const Value& operation) {
  const RecordConditions conditions(record, operation);
  return std::ranges::any_of(record.tested(), [&](const TestedField& one) {
    return !one.rule->operations.empty() && one.rule->role != FieldRole::kInvoke &&
           one.value != nullptr && is_answer(*one.value) && conditions.holds(one);
  });
}

// A code without a message does not say whether the answer was lost, as with SQLSTATE 08006, and a
// pattern catches codes that its author has not thought of. HTTP's 4xx are rejections.
bool is_bare_caught_code(const RecordFields& record, const Value& operation,
                         const Answers& answers) {
  if (answers.size() != 1) return false;
  const auto& [field, word] = *answers.begin();
  const TestedField* caught = RecordConditions(record, operation).holding(FieldRole::kFail);
  return caught != nullptr && caught->value != nullptr && caught->path == field &&
         is_pattern(caught->rule->word_for(*caught->value)) && !is_pattern(word) &&
         word.find_first_of("0123456789") != word.npos && word.find(' ') == word.npos &&
         !(word.size() == 3 && word[0] == '4' && word != "408");
}

std::string entry_for(OpType outcome, const Value& operation) {
  return fmt::format("{}@{}", to_string(outcome), key_named(operation).text());
}

}  // namespace

void FailureAnswers::note_read(const RecordFields& record, const Value& operation, const Value& key,
                               OpType outcome) {
  if (is_confirmed(record, operation)) return;
  Answers answers = answers_in(record, key);
  if (std::ranges::any_of(answers, tells_of_other_cause, &Answer::second))
    std::erase_if(answers, [](const Answer& one) { return !tells_of_absence(one.second); });
  for (const Answer& answer : answers) of_reads_[answer].insert(entry_for(outcome, operation));
}

void FailureAnswers::note_change(const RecordFields& record, const Value& operation,
                                 const Value& key, OpType outcome) {
  const bool is_in_doubt = outcome == OpType::kFail && !is_confirmed(record, operation);
  const Answers answers = answers_in(record, key);
  for (const Answer& answer : answers) {
    if (needs_argument(key_named(operation)) && !tells_of_absence(answer.second))
      of_writes_.insert(answer);
    if (is_in_doubt &&
        (tells_of_lost_answer(answer.second) || is_bare_caught_code(record, operation, answers)))
      of_lost_changes_[answer].insert(entry_for(outcome, operation));
  }
}

SecondMeaning FailureAnswers::meaning_of(const Outcomes& answers, std::string_view role) {
  constexpr size_t kWordsMax = 32;  // beyond them, the entries are about whole fields
  SecondMeaning meaning;
  for (const auto& [answer, outcomes] : answers) {
    const auto& [field, word] = answer;
    const std::string condition =
        answers.size() > kWordsMax ? field : fmt::format("{}:{}", field, word);
    meaning.entries.insert(fmt::format("{}={}", role, condition));
    for (const std::string& outcome : outcomes)
      meaning.ruled_out_by.insert(fmt::format("{}={}", outcome, condition));
  }
  return meaning;
}

void FailureAnswers::describe(FailureWords& words) const {
  Outcomes only_of_reads = of_reads_;
  for (const Answer& answer : of_writes_) only_of_reads.erase(answer);
  words.absent = meaning_of(only_of_reads, "absent");
  words.unknown = meaning_of(of_lost_changes_, "info");
}

}  // namespace assay
