// What else the answers of failed calls may mean. Private to the readers of histories.
//
//   - Many clients report a missing key as an error, in words that no list could hold. So every
//     answer that only reads have got may mean that, unless it tells of another cause.
//   - Many call every error a failure, though a change whose answer was lost may have had an
//     effect.
#pragma once

#include <map>
#include <set>
#include <string>

#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_conditions.h"

namespace assay {

class FailureAnswers {
 public:
  // Both are for a record whose outcome is not ok. A change is any operation but a read.
  void note_read(const RecordFields& record, const Value& operation, const Value& key,
                 OpType outcome);
  void note_change(const RecordFields& record, const Value& operation, const Value& key,
                   OpType outcome);

  void describe(FailureWords& words) const;

 private:
  using Answer = std::pair<std::string, std::string>;  // a field, and a word of a condition
  // Each with the beginnings of the entries that confirm its outcome, such as "info@get".
  using Outcomes = std::map<Answer, std::set<std::string>>;

  static SecondMeaning meaning_of(const Outcomes& answers, std::string_view role);

  Outcomes of_reads_, of_lost_changes_;
  std::set<Answer> of_writes_;
};

}  // namespace assay
