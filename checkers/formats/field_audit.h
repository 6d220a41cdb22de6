// Notes the fields that Assay does not use, and refuses files whose values or outcomes must be in
// one. Checking those would treat every value as null, or errors as successes. Private to the
// readers of histories.
#pragma once

#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/base/place.h"
#include "checkers/history/op.h"

namespace assay {

// What an Op does not keep of its line.
struct LineSpelling {
  bool has_value = true;  // there is a field for it, even if it holds null
  bool numeric_key = false;
  double time_fraction = 0;    // the part of the time after its decimal point
  bool is_assumed_ok = false;  // the record has no outcome
  bool has_process = true;
};

bool is_read_name(Symbol f);
bool needs_argument(Symbol f);          // it changes a key, whatever that holds
bool is_named_like_code(Symbol field);  // of an answer, as in HTTP

// Keys are stored as text, so the number 1 and the string "1" would be one key.
class KeyTypes {
 public:
  // A message if an earlier invocation had the same key with the other type.
  std::optional<std::string> note(const Op& op, bool numeric);

 private:
  std::unordered_map<Symbol, bool> numeric_;
};

// Where a line without "value" may have it.
struct ValueField {
  enum class Sign : uint8_t { kNone, kEmpty, kFilled, kNamed };
  std::string path;
  Sign sign = Sign::kNone;
};

class FieldAudit {
 public:
  struct Problem {
    Place place;
    std::string message;
  };
  // For each line of a client, in file order.
  std::optional<std::string> note(const Op& op, const LineSpelling& spelling, Place place);
  std::optional<Problem> finish() const;
  const std::vector<Symbol>& unused() const { return unused_; }
  const std::optional<Problem>& write_without_value() const { return writes_.first_without; }
  void ignore_values() { audits_values_ = false; }  // the names of operations tell nothing

 private:
  struct Values {
    bool any = false;  // some line has the field
    std::optional<Problem> first_without;
    std::optional<Place> first;
    ValueField other;  // the likeliest in any line
  };
  std::optional<std::string> note_value(const Op& op, bool has_value, Place place, Values& values);
  std::optional<std::string> note_outcome(const Op& op);

  KeyTypes key_types_;
  Values reads_, writes_;
  bool spells_out_null_ = false;
  bool audits_values_ = true;
  bool has_only_nulls_ = true;
  std::unordered_map<Symbol, Value> first_flags_;  // by field name
  std::unordered_set<Symbol> seen_extras_;
  std::vector<Symbol> unused_;
};

}  // namespace assay
