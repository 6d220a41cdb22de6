// Turns a record that another tool wrote into lines of our format. Private to the readers of
// histories.
//
//   - Field names, types and known operation names may have any letter case and a leading colon.
//   - A process may be any text, and a node, key or error any value.
//   - A time may be an ISO 8601 timestamp, or a number with a fraction.
//   - A record with a call time is a whole operation. Its fields are found by the mapping, as are
//     those of single events if the user gave one.
#pragma once

#include <array>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "checkers/base/json_parser.h"
#include "checkers/formats/failure_answers.h"
#include "checkers/formats/field_audit.h"
#include "checkers/formats/record_conditions.h"
#include "checkers/formats/step_fields.h"
#include "checkers/history/history_io.h"
#include "checkers/history/op.h"

namespace assay {

struct ForeignLine {
  Op op;
  LineSpelling spelling;
};

// Without a mapping of the user's: whether a field has a meaning.
bool is_known_field(std::string_view name);
bool is_known_operation(Symbol name);
Symbol renamed_by(const ReadOptions& options, Symbol f);

class ForeignFields {
 public:
  // `options` must outlive it, and their mapping must parse.
  explicit ForeignFields(const ReadOptions& options);

  // Appends one line, or two for a whole operation.
  std::optional<JsonError> read(const Value& record, const JsonColumns& columns,
                                std::vector<ForeignLine>& lines);
  // The same, but replaces `lines`. False if the record is wrong; read() says where.
  bool read_usual(const Value::Object& members, std::vector<ForeignLine>& lines);
  // For a line that is already an Op. False if it must go through read() instead.
  bool respell(Op& op);

  const RecordFields& fields() const { return record_; }
  const ConditionAudit& condition_audit() const { return condition_audit_; }
  bool has_timestamps() const { return has_timestamps_; }
  bool has_return_field() const { return has_return_field_; }  // in some whole operation
  // A condition that discarded a read, if no read is left.
  const MappingRule* rule_against_all_reads() const {
    return keeps_a_read_ ? nullptr : discarding_rule_;
  }
  // Which number each named process got; empty if all were numbers.
  std::string process_legend() const;
  void describe(ReadingNotes& notes) const;

 private:
  struct Name {
    Value f;
    bool has_result = false;  // of its own, as a read has
  };
  struct Call {
    Value process;
    Name name;
    Value key;
    std::optional<Value> argument;
    Value conditional_write;  // its name, if it is read as a cas
  };
  struct Answer {
    OpType type = OpType::kInvoke;
    std::optional<Value> value;
  };

  bool is_for_program() const { return options_.read_for != ReadFor::kBuiltInModel; }
  std::optional<JsonError> read_members(const Value::Object& members, const JsonColumns& columns,
                                        std::vector<ForeignLine>& lines);
  std::optional<JsonError> convert_steps();
  std::optional<JsonError> read_whole(const JsonColumns& columns, std::vector<ForeignLine>& lines);
  std::optional<JsonError> read_event(const JsonColumns& columns, ForeignLine& line);
  std::optional<JsonError> take_times(Value& called, Value& returned);
  std::optional<JsonError> convert_time(Value& time, std::optional<Nanos> unit);
  bool has_steps() const;  // the record is a transaction
  std::optional<JsonError> take_call(Call& call);
  Name name_of(const Value& f);
  std::optional<JsonError> take_outcome(const Call& call, bool has_returned, Answer& answer,
                                        LineSpelling& spelling);
  std::optional<JsonError> take_result(const Call& call, Answer& answer);
  std::optional<JsonError> make_line(const Call& call, const Answer& answer, const Value& time,
                                     const JsonColumns& columns, ForeignLine& line);
  std::optional<JsonError> read_line(Value::Object members, const JsonColumns& columns,
                                     ForeignLine& line);
  bool read_time(Value& time, LineSpelling& spelling);  // makes it an integer
  Symbol operation_name(Symbol f);
  Value process_number(const Value& process);
  int64_t process_number(int64_t wanted, Symbol name);

  const ReadOptions& options_;
  RecordFields record_;
  StepFields step_fields_;
  ConditionAudit condition_audit_;
  ReturnWords return_words_;
  FailureWords failure_words_;
  FailureAnswers failure_answers_;
  std::array<Value, 3> converted_steps_;
  std::vector<std::pair<Symbol, Symbol>> operation_names_;
  std::vector<std::pair<Value, Name>> names_;
  std::unordered_map<std::string, Call>
      open_calls_;  // of events: by their id, or else their process
  std::unordered_set<std::string> busy_processes_;
  std::vector<std::pair<Symbol, int64_t>> named_processes_;  // the first few
  std::unordered_map<Symbol, int64_t> process_numbers_;
  std::unordered_set<int64_t> assigned_;
  int64_t largest_plain_process_ = -1;  // before the first name
  int64_t next_process_ = 0;
  int64_t calls_ = 0;
  const MappingRule* discarding_rule_ = nullptr;
  bool keeps_a_read_ = false, has_invocations_ = false;
  bool has_timestamps_ = false;
  bool has_return_field_ = false;
  bool assumes_outcomes_ = false, lacks_process_ = false;
  bool omits_f_ = false, omits_process_ = false;
};

}  // namespace assay
