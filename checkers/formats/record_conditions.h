// What the conditions of the user's mapping say about the outcome of one record. Private to the
// readers of histories.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "checkers/formats/record_fields.h"
#include "checkers/history/op.h"

namespace assay {

// The client or a proxy has stopped waiting or lost its connection, so the outcome is not known.
bool tells_of_lost_answer(std::string_view word);
// The store has compared, and found another value.
bool tells_of_mismatch(std::string_view word);

class RecordConditions {
 public:
  // Both must outlive it.
  RecordConditions(const RecordFields& record, const Value& operation)
      : record_(record), operation_(operation) {}

  bool holds(const TestedField& one) const;
  const TestedField* holding(FieldRole condition) const;  // the first, if any
  bool gives(FieldRole condition) const;                  // for this operation
  // The condition that decides: fail before info before ok. An operation that can find no key is
  // ok if `absent` names a word or the same field, or if nothing else tells of an outcome.
  const TestedField* deciding(bool can_find_nothing) const;
  // A word in a field of some outcome, for which no condition holds.
  const TestedField* unnamed_word(bool can_find_nothing) const;
  // Of the condition by which a cas has failed.
  void note_cas_failure(const TestedField& decided, FailureWords& words) const;

 private:
  bool is_data(std::string_view path) const;
  const TestedField* absence() const;
  const TestedField* lost_answer() const;
  bool is_absence_in(std::string_view path) const;

  const RecordFields& record_;
  const Value& operation_;
};

// Finds conditions that have not done what their author meant.
class ConditionAudit {
 public:
  void note(const RecordFields& record, Symbol operation, OpType outcome);
  void note_result(const RecordFields& record, Symbol change);  // which counts as ok
  // A message if a condition names only operations that do not occur, but fits another. Also if
  // an operation succeeded without a flag that is otherwise true, since Go's omitempty leaves out
  // false, or without its usual "OK", which is how Redis rejects a SET NX.
  std::optional<std::string> doubt(const RecordMapping& mapping) const;

 private:
  struct Seen {
    bool is_true = false, is_false = false, is_missing = false;
  };
  struct Results {
    std::string_view path;
    std::optional<Value> success, nothing;  // such as "OK" and null
  };
  std::map<std::pair<const MappingRule*, std::string_view>, Seen> seen_;  // also by operation
  std::map<std::string_view, Results> results_;                           // by operation
  std::set<const MappingRule*> applied_;
  std::map<const MappingRule*, Symbol> fits_other_;
};

// One word beside that of `invoke` marks a return. Several tell outcomes apart.
class ReturnWords {
 public:
  // For a return that nothing gives an outcome.
  std::optional<JsonError> note(const RecordFields& record, const Value& operation);

 private:
  std::map<std::pair<const MappingRule*, Symbol>, Value> first_;  // also by operation
};

// "; start from --map ...", with an entry for each meaning that a word in this field can have.
std::string outcome_advice(const RecordFields& record, std::string_view path);

// The words for an outcome that need no mapping. "error" and false do not say whether the operation
// may have happened.
std::optional<OpType> outcome_named(const Value& word);

}  // namespace assay
