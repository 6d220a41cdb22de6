// Turns a record that another tool wrote into lines of our format. Private to the readers of
// histories.
//
//   - Field names, types and known operation names may have any letter case and a leading colon.
//   - A process may be any text, and a node, key or error any value.
//   - A time may be an ISO 8601 timestamp, or a number with a fraction.
//   - A record with call and return times is a whole operation. Its fields may have the names that
//     docs/histories.md lists, and may be inside Porcupine's objects Input and Output.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/history/formats/field_audit.h"
#include "checkers/history/formats/history_io_json.h"
#include "checkers/history/history_io.h"
#include "checkers/history/op.h"

namespace assay {

struct ForeignLine {
  Op op;
  LineSpelling spelling;
};

// Whether it is one of the names that a field of a line or of a whole operation may have.
bool is_known_field(std::string_view name);

class ForeignFields {
 public:
  // `options` must outlive it.
  explicit ForeignFields(const ReadOptions& options) : options_(options) {}

  // Appends one line, or two for a whole operation.
  std::optional<JsonError> read(const Value& record, const JsonColumns& columns,
                                std::vector<ForeignLine>& lines);
  // The same, and much faster, for a successful whole operation without other fields, once read()
  // has
  // taken one. Replaces `lines`. False if the record must go through read().
  bool read_usual(const Value::Object& members, std::vector<ForeignLine>& lines);
  // For a line that is already an Op. False if it must go through read() instead.
  bool respell(Op& op);

  Symbol renamed(Symbol f) const;  // by the options

  bool has_nested_fields() const { return has_nested_fields_; }
  bool has_timestamps() const { return has_timestamps_; }
  bool has_return_field() const { return has_return_field_; }  // in some whole operation
  // Which number each named process got; empty if all were numbers.
  std::string process_legend() const;

 private:
  enum Role : uint8_t {
    kProcess,
    kName,
    kKey,
    kValue,
    kCall,
    kReturn,
    kInput,
    kOutput,
    kOutcome,
    kMetadata,
    kOther
  };
  using ByRole = std::array<const Value*, kOther + 1>;

  Role role_of(Symbol field);
  bool sort_by_role(const Value::Object& members, ByRole& fields);
  bool find_nested(ByRole& fields);
  std::pair<Symbol, bool> usual_name(const Value& f);  // and whether it has a result of its own
  std::optional<JsonError> read_nested(Value::Object& members);
  std::optional<JsonError> read_line(Value::Object members, const JsonColumns& columns,
                                     ForeignLine& line);
  bool read_time(Value& time, LineSpelling& spelling);  // makes it an integer
  Symbol operation_name(Symbol f);
  Value process_number(const Value& process);
  int64_t process_number(int64_t wanted, Symbol name);

  const ReadOptions& options_;
  std::vector<std::pair<Symbol, Symbol>> operation_names_;
  std::vector<std::pair<Symbol, Role>> roles_;
  std::vector<std::pair<Value, std::pair<Symbol, bool>>> usual_names_;
  std::vector<std::pair<Symbol, int64_t>> named_processes_;  // the first few
  std::unordered_map<Symbol, int64_t> process_numbers_;
  std::unordered_set<int64_t> assigned_;
  int64_t largest_plain_process_ = -1;  // before the first name
  int64_t next_process_ = 0;
  int64_t whole_operations_ = 0;
  bool has_timestamps_ = false;
  bool has_return_field_ = false;
  bool has_nested_fields_ = false;
  bool keeps_nested_whole_ = false;
  bool omits_f_ = false, omits_process_ = false;
};
bool is_time_field(std::string_view name);
bool is_known_operation(Symbol name);

}  // namespace assay
