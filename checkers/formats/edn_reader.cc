// Jepsen's history.edn, and Porcupine's logs of a key-value store, which are EDN too.
#include "checkers/formats/edn_op.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/intake.h"
#include "checkers/history/own_calls.h"

namespace assay {
namespace {

class EdnReader {
 public:
  EdnReader(ByteSource& source, const std::string& name, const ReadOptions& options)
      : input_(source),
        intake_(name, options, HistoryOrigin::kJepsen),
        collector_(intake_.collector()),
        parser_(input_, collector_.text_bytes_max()) {
    parser_.allow_outer();
    parser_.expect_operations();
  }

  Result<History> read();

 private:
  Result<void> first_line();
  Result<void> mark(std::string_view line);
  Result<void> operations();
  Result<void> operation();
  Result<void> stopped();

  TextInput input_;
  Intake intake_;
  HistoryCollector& collector_;
  EdnParser parser_;
  Op op_;
};

Result<History> EdnReader::read() {
  Result<void> read = first_line();
  if (read) read = operations();
  Result<History> history = intake_.finish(read, input_.place(), "an operation");
  if (!history || parser_.commented_operation() == 0) return history;
  // A stray ';' before a completion would otherwise drop it silently.
  for (size_t id = 0; id < history->size(); ++id) {
    const Operation op = (*history)[id];
    if (op.return_position() == kOpen &&
        history->place_of(op.invoke_position())->line < parser_.commented_operation())
      return history->error_at(op, "expected a completion of this operation, found an operation in "
                                   "a comment on line " + std::to_string(parser_.commented_operation()));
  }
  return history;
}

// The comment that our own writer begins with.
Result<void> EdnReader::first_line() {
  if (input_.peek() != ';') return {};
  std::string line;
  const uint64_t most = std::max<uint64_t>(collector_.text_bytes_max(), 1 << 16);
  while (input_.peek() != '\n' && input_.peek() != TextInput::kEnd && line.size() < most)
    line += static_cast<char>(input_.next());
  return line.starts_with(kEdnMark) ? mark(line) : Result<void>();
}

Result<void> EdnReader::mark(std::string_view line) {
  intake_.trust_spelling();
  size_t at = kEdnMark.size();
  while (at < line.size() && line[at] == ' ') ++at;
  if (line.ends_with('\r')) line.remove_suffix(1);
  if (at >= line.size()) return {};
  Value object;
  JsonColumns columns;
  if (const auto wrong = parse_json(line.substr(at), object, &columns))
    return collector_.error({1, at + wrong->column}, wrong->message());
  return intake_.set_header(object, columns, [at](size_t column) { return Place{1, at + column}; });
}

Result<void> EdnReader::operations() {
  uint64_t offset = 0;
  while (true) {
    const EdnParser::Got got = parser_.next();
    if (got == EdnParser::Got::kError) return stopped();
    if (got == EdnParser::Got::kEnd) return {};
    if (auto fits = collector_.took(input_.offset() - offset, parser_.place()); !fits) return fits;
    offset = input_.offset();
    if (auto added = operation(); !added) return added;
  }
}

Result<void> EdnReader::operation() {
  Value form = parser_.take_value();
  if (read_usual_edn_op(form, op_) && intake_.respell(op_)) {
    static const Symbol kValue("value");
    const bool has_value = std::ranges::any_of(
        form.as_object(), [](const auto& member) { return member.first == kValue; });
    return intake_.add(op_, {.has_value = has_value}, parser_.place());
  }
  JsonColumns columns;
  const Value record = edn_record_of(std::move(form), parser_, columns);
  if (record.is_object())
    return intake_.add_record(record, columns,
                              [this](size_t column) { return edn_place_of(parser_, column); });
  std::string found = record.to_json();
  if (found.size() > 60) found = found.substr(0, 60) + "…";
  return collector_.error(parser_.place(), "expected an operation map, found " + found);
}

// Why the parser did not go on; ok where the last operation is merely cut off.
Result<void> EdnReader::stopped() {
  if (input_.failure()) return collector_.failure(input_.place(), *input_.failure());
  if (parser_.is_too_long()) return collector_.too_long(parser_.place(), "a form");
  const EdnError& error = parser_.error();
  if (!error.at_end || !intake_.has_content()) return collector_.error(error.place, error.message());
  if (parser_.holds_second_operation() ||
      parser_.commented_operation() + 1 >= std::max<size_t>(input_.place().line, 2))
    return collector_.error(parser_.place(), "expected " + error.expected +
                                                 ", found further operations and the end of the file");
  collector_.warn_torn(input_.place().line, "is truncated: " + error.message());
  return {};
}

}  // namespace

bool is_porcupine_kv(const History& history) {
  static const Symbol kGet("get"), kPut("put");
  for (size_t id = 0; id < history.size(); ++id) {
    const Operation op = history[id];
    if (op.key().empty() || (op.f() != kGet && op.f() != kPut && op.f() != f::append)) return false;
    const bool has_text = (op.f() == kGet ? op.result() : op.argument()).is_string();
    if (op.type() == OpType::kOk && !has_text) return false;
  }
  return history.size() > 0;
}

void assume_empty_strings(History& history) {
  if (has_only_own_calls(history.header().raw)) return;
  HistoryHeader header = *parse_header(*parse_value(
      R"({"format":"assay-history","version":1,"time_unit":"ns","initial":""})"));
  header.reading = history.header().reading;
  history.mutable_header() = std::move(header);
}

Result<History> read_edn(ByteSource& source, const std::string& name, const ReadOptions& options) {
  Result<History> history = EdnReader(source, name, options).read();
  if (history && options.format == HistoryFormat::kGuess &&
      history->header().origin == HistoryOrigin::kJepsen && is_porcupine_kv(*history))
    assume_empty_strings(*history);
  return history;
}

Result<History> read_porcupine_kv(ByteSource& source, const std::string& name,
                                  const ReadOptions& options) {
  Result<History> history = EdnReader(source, name, options).read();
  if (history) assume_empty_strings(*history);
  return history;
}

}  // namespace assay
