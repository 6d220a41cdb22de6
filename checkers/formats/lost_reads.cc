#include "checkers/formats/lost_reads.h"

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

void collect(const std::string& path, const Value& value, const Value& key, Answers& answers) {
  if (value.is_object()) {
    for (const auto& [name, inner] : value.as_object())
      if (is_named_like_answer(name.text()) || name.text() == "name" || name.text() == "type")
        collect(fmt::format("{}.{}", path, name.text()), inner, key, answers);
  } else if (value.is_scalar() && is_set(value) && !value.is_bool() && !outcome_named(value)) {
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
      "timeout", "timed out", "deadline", "unavail",  "refused", "conn", "leader", "quorum",
      "busy",    "overload",  "throttl",  "exhaust",  "cancel",  "eof",  "dial ",  "network",
      "unreach", "broken",    "closed",   "abort",    "408",     "429",  "500",    "502",
      "503",     "504",       "too many", "conflict", "409"};
  return mentions(Symbol(word), kWords);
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

}  // namespace

void LostReads::note_read(const RecordFields& record, const Value& operation, const Value& key,
                          OpType outcome) {
  Answers answers = answers_in(record, key);
  if (std::ranges::any_of(answers, tells_of_other_cause, &Answer::second))
    std::erase_if(answers, [](const Answer& one) { return !tells_of_absence(one.second); });
  // An entry is taken at its word if it names the operation.
  const RecordConditions conditions(record, operation);
  for (const TestedField& one : record.tested())
    if (!one.rule->operations.empty() && one.value != nullptr && !one.value->is_bool() &&
        one.rule->role != FieldRole::kInvoke && conditions.holds(one) && !outcome_named(*one.value))
      return;
  for (const Answer& answer : answers)
    of_reads_[answer].insert(fmt::format("{}@{}", to_string(outcome), key_named(operation).text()));
}

void LostReads::note_write(const RecordFields& record, const Value& key) {
  for (const Answer& answer : answers_in(record, key))
    if (!tells_of_absence(answer.second)) of_writes_.insert(answer);
}

void LostReads::describe(FailureWords& words) const {
  constexpr size_t kWordsMax = 32;  // beyond them, the entries are about whole fields
  const auto is_of_reads = [&](const auto& one) { return !of_writes_.contains(one.first); };
  const bool has_many =
      static_cast<size_t>(std::ranges::count_if(of_reads_, is_of_reads)) > kWordsMax;
  for (const auto& [answer, outcomes] : of_reads_) {
    if (of_writes_.contains(answer)) continue;
    const std::string condition = has_many ? answer.first : answer.first + ":" + answer.second;
    words.absent.insert("absent=" + condition);
    for (const std::string& outcome : outcomes)
      words.not_absent.insert(fmt::format("{}={}", outcome, condition));
  }
}

}  // namespace assay
