// The path from a reader's records to a History, shared by all formats: spellings, the field audit,
// independent keys, the unit of time, and sorting. Private to the readers of histories.
#pragma once

#include <functional>
#include <string>
#include <unordered_map>
#include <vector>

#include "checkers/formats/elle_forms.h"
#include "checkers/formats/foreign_fields.h"
#include "checkers/formats/history_collector.h"
#include "checkers/formats/history_io_scanner.h"
#include "checkers/formats/independent_keys.h"
#include "checkers/formats/side_steps.h"

namespace assay {

// What the fast scanner has made of a record's text.
struct ScannedRecord {
  enum class Form : uint8_t { kNone, kLine, kMembers };
  Form form = Form::kNone;
  Op op;
  TxnSteps steps;  // if there are any, they are the value of `op`
  LineSpelling spelling;
  Value::Object members;

  void scan(LineScanner& scanner, std::string_view text, Form wanted);
};

class Intake {
 public:
  using PlaceOfColumn = std::function<Place(size_t)>;

  // `options` must outlive it, and its mapping must parse.
  Intake(const std::string& name, const ReadOptions& options, HistoryOrigin origin);

  HistoryCollector& collector() { return collector_; }
  const RecordMapping& mapping() const;
  bool has_content() const { return has_content_; }
  // The file is Assay's own: its lines are taken as they are.
  void trust_spelling();
  Result<void> set_header(const Value& object, const JsonColumns& columns,
                          const PlaceOfColumn& place);

  // For readers that parse usual lines themselves. False if the line must go to add_record().
  bool respell(Op& op) { return trusted_ || fields_.respell(op); }
  Result<void> add(Op& op, const LineSpelling& spelling, Place place);  // may move from `op`
  ScannedRecord::Form usual_form() const;                               // of the records so far
  // Nothing: the record must go to add_record(), which can say where it is wrong.
  std::optional<Result<void>> add_scanned(ScannedRecord& record, Place place);
  std::optional<Result<void>> add_usual(std::string_view text, Place place);  // scans it first
  // A header, a line or a whole operation.
  Result<void> add_record(const Value& record, const JsonColumns& columns,
                          const PlaceOfColumn& place);

  // holds_second_record(), but for this file's spelling.
  bool is_damaged(std::string_view unfinished_record) const;

  // See unfinished.h. With a cause, the history may be empty.
  void ended_early(std::string cause, bool is_truncated);

  // `read` is the reader's result. `expected` names what an empty file lacks.
  Result<History> finish(const Result<void>& read, Place end, const char* expected);

 private:
  enum class Shape : uint8_t { kUndecided, kLines, kOperations };
  struct HeldLine {
    ForeignLine line;
    Place place;
  };
  Result<void> expect_shape(Shape shape, Place place);
  Result<void> add_steps(ScannedRecord& record, Place place);
  Result<void> add_lines(Place place);  // of lines_
  Result<void> check_mapping(Place end);
  bool is_for_program() const { return options_.read_for != ReadFor::kBuiltInModel; }
  HistoryHeader marked(HistoryHeader header) const;
  void name_transaction(Op& op);
  Result<void> hold_or_pass(Op& op, const LineSpelling& spelling, Place place);
  void number(Op& op);
  void describe_ending(HistoryHeader& header) const;
  Result<void> release_held();
  Result<void> pass(Op& op, double time_fraction, Place place);

  const ReadOptions& options_;
  HistoryOrigin origin_;
  HistoryCollector collector_;
  IndependentKeys keys_;
  ForeignFields fields_;
  FieldAudit audit_;
  ElleForms elle_;
  SideSteps side_steps_;
  std::string unfinished_;
  bool is_truncated_ = false;
  std::optional<int64_t> last_index_;  // -1: the lines have none
  Shape shape_ = Shape::kUndecided;
  bool trusted_ = false;
  bool has_content_ = false;
  // Many writers print 2.0 as 2, so the first lines wait until a fraction shows the unit.
  std::vector<HeldLine> held_;
  int64_t time_unit_ns_ = 0;  // 0: not known yet
  std::vector<ForeignLine> lines_;
  LineScanner scanner_;
  ScannedRecord scanned_;
  const TxnSteps* steps_ = nullptr;  // of the line being added, in place of its value
  bool has_audited_steps_ = false;
  std::unordered_map<int64_t, Symbol> renamed_;  // the f of open transactions, by process
};

// Whether the text of an unfinished record holds the start of another. It is then damage in the
// middle of a file, not a torn final record.
bool holds_second_record(std::string_view text);

}  // namespace assay
