// JSON that is not one object per line: an array of objects, as elle-cli takes it, or objects that
// are each spread over several lines.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/intake.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/formats/record_mapping.h"

namespace assay {
namespace {

constexpr std::array<bool, 256> kJsonFiller = [] {
  std::array<bool, 256> filler{};
  filler.fill(true);
  for (const unsigned char c : {'"', '\\', '{', '}', '[', ']', '\n'}) filler[c] = false;
  return filler;
}();

class JsonReader {
 public:
  JsonReader(TextInput& input, Intake& intake) : input_(input), intake_(intake) {}

  Result<void> read_objects() {
    while (!torn_ && next_token() != TextInput::kEnd)
      if (auto taken = record(); !taken) return taken;
    return source_status();
  }

  Result<void> read_array() {
    if (auto read = read_elements(); !read || torn_) return read;
    return next_token() == TextInput::kEnd ? source_status()
                                           : unexpected("the end of the file after the array");
  }

  // Reads the list that `records` names, in the object that begins here.
  Result<void> read_inside(const MappingRule& records, const std::string& path, bool& has_list) {
    if (next_token() != '{') return unexpected("an object around the records");
    do {
      input_.skip();
      if (next_token() == '}') break;
      Value name;
      if (input_.peek() != '"' || !take_value() || parse_json(text_, name, nullptr))
        return unexpected("a field's name");
      if (next_token() != ':') return unexpected("':'");
      input_.skip();
      const std::string inner = path + plain_word(name.as_text());

      const Place start = input_.place();
      if (records.matches(inner) && next_token() == '[') {
        has_list = true;
        if (auto read = read_elements(); !read || torn_) return read;
      } else if (records.leads_into(inner) && next_token() == '{') {
        if (auto read = read_inside(records, inner + ".", has_list); !read || torn_) return read;
      } else if (next_token(); take_value()) {
        skipped_.emplace_back(inner);
      } else {
        return intake_.collector().too_long(start, "a field beside the records");
      }
    } while (next_token() == ',');
    if (input_.peek() == TextInput::kEnd && has_list) return cut_off("'}'");
    if (input_.peek() != '}') return unexpected("',' or '}'");
    input_.skip();
    if (!path.empty()) return {};
    if (!has_list)
      return intake_.collector().error(
          {1, 1}, fmt::format("expected the list of --map {:?}, found none", records.text));
    return next_token() == TextInput::kEnd ? source_status()
                                           : unexpected("the end of the file after the object");
  }
  const std::vector<Symbol>& skipped() const { return skipped_; }  // the fields beside that list

 private:
  Result<void> read_elements() {
    input_.skip();
    for (bool first = true; next_token() != ']' || !first; first = false) {
      if (next_token() == TextInput::kEnd) return cut_off("an object");
      if (auto taken = record(); !taken || torn_) return taken;
      if (next_token() == ']') break;
      if (input_.peek() == TextInput::kEnd) return cut_off("',' or ']'");
      if (input_.peek() != ',') return unexpected("',' or ']'");
      input_.skip();
    }
    input_.skip();
    return {};
  }

  int next_token() {
    while (input_.peek() != ',' && is_edn_blank(input_.peek())) input_.skip();
    return input_.peek();
  }

  Result<void> source_status() {
    if (!input_.failure()) return {};
    return intake_.collector().failure(input_.place(), *input_.failure());
  }
  Error unexpected(const char* expected) {
    return intake_.collector().error(
        input_.place(), fmt::format("expected {}, found {}", expected, shown_byte(input_.peek())));
  }
  Result<void> cut_off(const char* expected) {
    if (auto status = source_status(); !status) return status;
    if (!intake_.has_content()) return unexpected(expected);
    intake_.collector().warn_torn(input_.place().line, "is truncated: the array is not closed");
    torn_ = true;
    return {};
  }

  // Takes the text up to the bracket or quote that closes the value; false if it is too long.
  bool take_value() {
    text_.clear();
    if (std::string_view("{[\"").find(static_cast<char>(input_.peek())) == std::string_view::npos) {
      while (input_.peek() != TextInput::kEnd && input_.peek() != ',' && input_.peek() != '}')
        input_.skip();
      return true;
    }
    const uint64_t bytes_max = intake_.collector().text_bytes_max();
    bool in_string = false;
    for (size_t depth = 0; bytes_max == 0 || text_.size() <= bytes_max;) {
      if (input_.take_while(kJsonFiller, text_) > 0) continue;
      const int c = input_.next();
      if (c == TextInput::kEnd) return true;
      text_ += static_cast<char>(c);
      if (c == '\\' && input_.peek() != TextInput::kEnd) text_ += static_cast<char>(input_.next());
      if (c == '"') in_string = !in_string;
      if (in_string && c == '\n') return true;  // a missing quote: the parser says where
      if (in_string) continue;
      if (c == '"' && depth == 0) return true;
      if (c == '{' || c == '[') ++depth;
      if ((c == '}' || c == ']') && --depth == 0) return true;
    }
    return false;
  }

  Result<void> record() {
    const Place start = input_.place();
    HistoryCollector& collector = intake_.collector();
    if (input_.peek() == '[')
      return collector.error(start,
                             "expected an object, found an array: arrays of sessions, as dbcop "
                             "writes them, are not supported; write one object per transaction");
    if (input_.peek() != '{') return unexpected("an object");
    if (!take_value()) return collector.too_long(start, "an object");
    if (auto status = source_status(); !status) return status;
    if (auto fits = collector.took(text_.size(), start); !fits) return fits;
    if (auto added = intake_.add_usual(text_, start)) return std::move(*added);

    const auto place = [&](size_t column) {
      TextInput before(std::string_view(text_).substr(0, column - 1), start);
      while (before.peek() != TextInput::kEnd) before.skip();
      return before.place();
    };
    Value value;
    JsonColumns columns;
    const auto wrong = parse_json(text_, value, &columns);
    if (!wrong) return intake_.add_record(value, columns, place);
    if (wrong->at_end && intake_.is_damaged(text_))
      return collector.error(start, "expected the end of this object, found the next operation");
    if (!wrong->at_end || input_.peek() != TextInput::kEnd || !intake_.has_content())
      return collector.error(place(wrong->column), wrong->message());
    collector.warn_torn(input_.place().line, "is truncated and its object was dropped");
    torn_ = true;
    return {};
  }

  TextInput& input_;
  Intake& intake_;
  std::string text_;
  std::vector<Symbol> skipped_;
  bool torn_ = false;
};

// False at a comment that may hold an operation.
bool skip_leading_comments(TextInput& input) {
  for (bool in_comment = false; input.peek() != TextInput::kEnd; input.skip()) {
    const int c = input.peek();
    in_comment = c != '\n' && (in_comment || c == '#' || c == '/');
    if (in_comment ? c == '{' : c == ',' || !is_edn_blank(c)) return !in_comment;
  }
  return true;
}

}  // namespace

Result<History> read_json(ByteSource& source, const std::string& name, const ReadOptions& options) {
  TextInput input(source);
  const bool has_start = skip_leading_comments(input);
  const bool is_array = input.peek() == '[';
  Intake intake(name, options, is_array ? HistoryOrigin::kJepsen : HistoryOrigin::kAssay);
  if (!has_start)
    return intake.collector().error(
        input.place(), "expected an operation, found a comment that may hold one; remove the line");
  JsonReader reader(input, intake);
  const auto records =
      std::ranges::find(intake.mapping().rules(), FieldRole::kRecords, &MappingRule::role);
  bool has_list = false;
  const Result<void> read = intake.mapping().gives(FieldRole::kRecords)
                                ? reader.read_inside(*records, "", has_list)
                            : is_array ? reader.read_array()
                                       : reader.read_objects();
  Result<History> history = intake.finish(read, input.place(), "an operation");
  if (history && history->header().reading)
    std::ranges::copy(reader.skipped(), std::back_inserter(history->header().reading->unused));
  return history;
}

}  // namespace assay
