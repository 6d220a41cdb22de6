// Many clients report a missing key as an error, in words that no list could hold. So every answer
// that only reads have got may mean that, unless it tells of another cause. Private to the readers
// of histories.
#pragma once

#include <map>
#include <set>
#include <string>

#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_conditions.h"

namespace assay {

class LostReads {
 public:
  // Both are for a record whose outcome is not ok.
  void note_read(const RecordFields& record, const Value& operation, const Value& key,
                 OpType outcome);
  void note_write(const RecordFields& record, const Value& key);

  void describe(FailureWords& words) const;

 private:
  using Answer = std::pair<std::string, std::string>;  // a field, and a word of a condition
  // With the beginnings of the entries that confirm its outcome, such as "info@get".
  std::map<Answer, std::set<std::string>> of_reads_;
  std::set<Answer> of_writes_;
};

}  // namespace assay
