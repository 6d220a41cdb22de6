// CSV as in RFC 4180, with a row of field names and one record per line. The separator may be a
// comma, a semicolon or a tab. A cell that is JSON holds that value, an empty one null, and any
// other its text.
#include <algorithm>

#include "checkers/history/formats/history_readers.h"
#include "checkers/history/formats/intake.h"
#include "checkers/history/formats/line_feed.h"
#include "checkers/history/formatting.h"

namespace assay {
namespace {

struct CsvCell {
  std::string text;
  size_t column = 1;
};

std::string_view without_spaces(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(' '), text.size()));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

// Moves `at` from the opening quote past the closing one; false if there is none.
bool take_quoted(std::string_view line, size_t& at, std::string& text) {
  for (++at; at < line.size(); ++at) {
    if (line[at] == '"' && line.substr(++at, 1) != "\"") return true;
    text += line[at];
  }
  return false;
}

std::optional<JsonError> split_row(std::string_view line, char separator,
                                   std::vector<CsvCell>& cells) {
  cells.clear();
  for (size_t at = 0; at <= line.size(); ++at) {
    at = std::min(line.find_first_not_of(' ', at), line.size());
    CsvCell& cell = cells.emplace_back(CsvCell{"", at + 1});
    const bool quoted = line.substr(at, 1) == "\"";
    if (quoted && !take_quoted(line, at, cell.text))
      return JsonError{cell.column, "a closing quote on this line", "none", true};
    const size_t end = std::min(line.find(separator, at), line.size());
    const std::string_view plain = without_spaces(line.substr(at, end - at));
    if (quoted && !plain.empty()) return JsonError{at + 1, "a separator after the quote", "text"};
    if (!quoted) cell.text = plain;
    at = end;
  }
  return std::nullopt;
}

// A cell of its own cannot tell "1" from 1, so a cell's elements must not either.
Value with_plain_numbers(const Value& value) {
  Value number;
  if (value.is_string() && !parse_json(value.as_text(), number, nullptr) && number.is_int())
    return number;
  if (!value.is_array()) return value;
  Value::Array elements;
  for (const Value& element : value.as_array()) elements.push_back(with_plain_numbers(element));
  return Value::array(std::move(elements));
}

Value cell_value(Symbol field, const std::string& text) {
  if (text.empty()) return {};
  if (field.text() == "key") return text;
  if (text == "nil" || text == "None" || text == "NULL") return {};
  if (text == "True" || text == "TRUE" || text == "False" || text == "FALSE") return text[0] == 'T';
  Value value;
  return parse_json(text, value, nullptr) ? Value(text) : with_plain_numbers(value);
}

class CsvReader {
 public:
  CsvReader(LineFeed& feed, Intake& intake) : feed_(feed), intake_(intake) {}

  Result<void> line(std::string_view text) {
    if (text.find_first_not_of(" \t") == std::string_view::npos) return {};
    if (fields_.empty()) separator_ = csv_separator(text).value_or(',');
    std::optional<JsonError> wrong = split_row(text, separator_, cells_);
    if (!wrong && fields_.empty()) return take_field_names();
    if (!wrong && cells_.size() != fields_.size())
      wrong = JsonError{1, fmt::format("{} cells, as in the first row", fields_.size()),
                        std::to_string(cells_.size()), cells_.size() < fields_.size()};
    if (!wrong && std::ranges::equal(cells_, fields_, {}, &CsvCell::text, &Symbol::text))
      return {};  // files joined with `cat`
    if (!wrong && !feed_.is_whole() && !text.ends_with('"'))
      intake_.collector().warn(fmt::format(
          "line {} has no line break at its end, so its last cell may be cut off", feed_.number()));
    if (!wrong) return take_record();
    if (!wrong->at_end || feed_.is_whole() || !intake_.has_content())
      return intake_.collector().error(place(wrong->column), wrong->message());
    intake_.collector().warn_torn(feed_.number(), "is truncated and was dropped");
    return {};
  }

 private:
  Place place(size_t column) const { return {feed_.number(), column}; }

  Result<void> take_field_names() {
    constexpr size_t kFieldsMax = 1000;
    if (cells_.size() > kFieldsMax)
      return intake_.collector().error(
          place(1), fmt::format("expected at most {} fields, found {}", kFieldsMax, cells_.size()));
    for (const CsvCell& cell : cells_) {
      const Symbol name(cell.text);
      if (std::ranges::find(fields_, name) != fields_.end())
        return intake_.collector().error(
            place(cell.column),
            "expected unique field names, found a second " + Value(name).to_json());
      fields_.push_back(name);
    }
    return {};
  }

  Result<void> take_record() {
    Value::Object members;
    JsonColumns columns;
    for (size_t i = 0; i < cells_.size(); ++i) {
      members.emplace_back(fields_[i], cell_value(fields_[i], cells_[i].text));
      columns.members.push_back({Symbol(), fields_[i], cells_[i].column});
    }
    return intake_.add_record(Value::object(std::move(members)), columns,
                              [this](size_t column) { return place(column); });
  }

  LineFeed& feed_;
  Intake& intake_;
  char separator_ = ',';
  std::vector<Symbol> fields_;
  std::vector<CsvCell> cells_;
};

}  // namespace

std::optional<char> csv_separator(std::string_view line) {
  for (const char separator : {',', ';', '\t'}) {
    std::vector<CsvCell> cells;
    if (split_row(line, separator, cells) || cells.size() < 3) continue;
    const auto is_name = [](const CsvCell& cell) {
      return cell.text.empty() || (std::isalpha(static_cast<unsigned char>(cell.text[0])) != 0 &&
                                   cell.text.find_first_of(":{[") == std::string::npos);
    };
    if (std::ranges::all_of(cells, is_name)) return separator;
  }
  return std::nullopt;
}

Result<History> read_csv(ByteSource& source, const std::string& name, const ReadOptions& options) {
  Intake intake(name, options, HistoryOrigin::kAssay);
  LineFeed feed(source, intake.collector().text_bytes_max());
  CsvReader reader(feed, intake);
  const Result<void> read = for_each_text_line(
      feed, intake.collector(), [&](std::string_view text) { return reader.line(text); });
  return intake.finish(read, {feed.number() + 1, 1}, "an operation");
}

}  // namespace assay
