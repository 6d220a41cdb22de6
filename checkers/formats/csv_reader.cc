// CSV as in RFC 4180 and as spreadsheets save it: a few title lines, a row of field names, and one
// record per row. The separator may be a comma, a semicolon, a tab or a bar. A cell that is JSON
// holds that value, an empty one null, and any other its text.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/formats/decimal_marks.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/intake.h"
#include "checkers/formats/line_feed.h"
#include "checkers/formats/record_mapping.h"

namespace assay {
namespace {

constexpr char kCsvSeparators[] = {',', ';', '\t', '|'};
constexpr size_t kTitleLinesMax = 20;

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
      return JsonError{cell.column, "a closing quote", "none", true};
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

enum class ColumnContent : uint8_t { kKeys, kText, kValues, kTimes };

Value cell_value(ColumnContent content, const std::string& text) {
  if (text.empty()) return {};
  if (content == ColumnContent::kKeys) return text;
  if (text == "nil" || text == "None" || text == "NULL") return {};
  if (text == "True" || text == "TRUE" || text == "False" || text == "FALSE") return text[0] == 'T';
  Value value;
  return parse_json(text, value, nullptr) ? Value(text) : with_plain_numbers(value);
}

size_t filled_cells(const std::vector<CsvCell>& cells) {
  return std::ranges::count_if(cells, [](const CsvCell& cell) { return !cell.text.empty(); });
}

ColumnContent content_of(const RecordMapping& mapping, const std::string& field) {
  using enum FieldRole;
  const FieldRole role = mapping.role_of(field);
  if (is_time(role)) return ColumnContent::kTimes;
  if (role == kKey && (field == "key" || mapping.gives(kKey))) return ColumnContent::kKeys;
  return role != kNone || is_known_field(field) ? ColumnContent::kValues : ColumnContent::kText;
}

// The separator of a row with at least two field names that the mapping knows.
std::optional<char> header_separator(const RecordMapping& mapping, std::string_view line) {
  if (line.starts_with('#') || line.starts_with("//")) return std::nullopt;
  std::vector<CsvCell> cells;
  const auto is_known = [&](const CsvCell& cell) {
    return content_of(mapping, cell.text) != ColumnContent::kText;
  };
  for (const char separator : kCsvSeparators) {
    if (split_row(line, separator, cells) || cells.size() < 3) continue;
    if (std::ranges::count_if(cells, is_known) >= 2) return separator;
  }
  return std::nullopt;
}

class CsvReader {
 public:
  CsvReader(LineFeed& feed, Intake& intake) : feed_(feed), intake_(intake) {}

  Result<void> line(std::string_view text) {
    if (!row_.empty()) return continue_row(text);
    if (text.find_first_not_of(fields_.empty() ? " \t,;|" : " \t") == std::string_view::npos)
      return {};
    first_line_ = feed_.number();
    return fields_.empty() ? leading_line(text) : row(text);
  }

  Result<void> finish() {
    if (!row_.empty()) return error(open_quote_, "expected a closing quote, found none");
    if (fields_.empty() && !titles_.empty()) return no_field_names();
    if (auto clear = point_.finish(intake_.collector()); !clear && points_may_group_) return clear;
    return comma_.finish(intake_.collector());
  }

 private:
  struct Title {
    size_t line;
    std::string text;
  };

  // A column counts from the start of the row, which may have several lines.
  Place place(size_t column) const {
    const std::string_view before = std::string_view(row_).substr(0, column - 1);
    return {first_line_ + static_cast<size_t>(std::ranges::count(before, '\n')),
            column - (before.rfind('\n') + 1)};
  }
  Error error(size_t column, const std::string& what) {
    return intake_.collector().error(place(column), what);
  }
  Error no_field_names(const Title& title) {
    return intake_.collector().error(
        {title.line, 1},
        "expected a row of field names, such as process, f, value, call and return, found " +
            edn_quoted(title.text) + "; name others as in --map f=FIELD,call=FIELD,return=FIELD");
  }
  Error no_field_names() { return no_field_names(titles_[0]); }

  Result<void> leading_line(std::string_view text) {
    const std::optional<char> separator = header_separator(intake_.mapping(), text);
    if (!separator) {
      if (!text.starts_with("sep=") && !text.starts_with("\"sep="))
        titles_.push_back({feed_.number(), std::string(text)});
      return titles_.size() > kTitleLinesMax ? no_field_names() : Result<void>();
    }
    separator_ = *separator;
    split_row(text, separator_, cells_);
    if (auto taken = take_field_names(); !taken) return taken;
    for (const Title& title : titles_) {
      if (is_like_a_row(title.text) && filled_cells(cells_) >= 3) return no_field_names(title);
      if (!title.text.starts_with('#') && !title.text.starts_with("//"))
        intake_.collector().warn(
            fmt::format("line {} is before the field names and was skipped", title.line));
    }
    return {};
  }

  bool is_like_a_row(std::string_view text) {
    return !split_row(text, separator_, cells_) && cells_.size() == fields_.size();
  }

  // A stray quote must not turn the rows after it into the text of one cell.
  Result<void> continue_row(std::string_view text) {
    constexpr size_t kLinesMax = 1000;
    const std::string_view inside = text.substr(0, text.find('"'));
    const auto separators = static_cast<size_t>(
        std::ranges::count(std::string_view(row_).substr(open_quote_), separator_) +
        std::ranges::count(inside, separator_));
    const bool holds_row =
        separators + 1 >= fields_.size() &&
        (is_like_a_row(text) ||
         static_cast<size_t>(std::ranges::count(text, separator_)) + 1 == fields_.size());
    if (holds_row || feed_.number() - first_line_ > kLinesMax)
      return error(open_quote_,
                   fmt::format("expected a closing quote, found none before {} {}",
                               holds_row ? "the row on line" : "line", feed_.number()));
    row_.append("\n").append(text);
    return row(row_);
  }

  Result<void> row(std::string_view text) {
    std::optional<JsonError> wrong = split_row(text, separator_, cells_);
    if (wrong && wrong->at_end && (feed_.is_whole() || !row_.empty())) {
      if (row_.empty()) row_ = text;
      open_quote_ = wrong->column;
      return {};
    }
    Result<void> taken = take_row(text, std::move(wrong));
    row_.clear();
    return taken;
  }

  Result<void> take_row(std::string_view text, std::optional<JsonError> wrong) {
    // An empty row has all its cells. With fewer, it may be the remains of a damaged one.
    if (!wrong && cells_.size() == fields_.size() && filled_cells(cells_) == 0) return {};
    if (!wrong && cells_.size() != fields_.size())
      wrong = JsonError{1, fmt::format("{} cells, as in the first row", fields_.size()),
                        std::to_string(cells_.size()), cells_.size() < fields_.size()};
    if (!wrong && std::ranges::equal(cells_, fields_, {}, &CsvCell::text, &Symbol::text))
      return {};  // files joined with `cat`
    if (!wrong && !feed_.is_whole() && !text.ends_with('"'))
      intake_.collector().warn(fmt::format(
          "line {} has no line break at its end, so its last cell may be cut off", feed_.number()));
    if (!wrong) return take_record();
    if (!wrong->at_end || feed_.is_whole() || !intake_.has_content() || !row_.empty())
      return error(wrong->column, wrong->message());
    intake_.collector().warn_torn(feed_.number(), "is truncated and was dropped");
    return {};
  }

  Result<void> take_field_names() {
    constexpr size_t kFieldsMax = 1000;
    if (cells_.size() > kFieldsMax)
      return intake_.collector().error(
          place(1), fmt::format("expected at most {} fields, found {}", kFieldsMax, cells_.size()));
    for (const CsvCell& cell : cells_) {
      const Symbol name(cell.text);
      if (!name.empty() && std::ranges::find(fields_, name) != fields_.end())
        return intake_.collector().error(
            place(cell.column),
            "expected unique field names, found a second " + Value(name).to_json());
      fields_.push_back(name);
      contents_.push_back(content_of(intake_.mapping(), cell.text));
    }
    return {};
  }

  // Locales with a decimal comma separate cells with semicolons. A program that prints three
  // decimals does so in every time.
  void take_number(ColumnContent content, CsvCell& cell) {
    if (separator_ == ';' ? content > ColumnContent::kText
                          : content == ColumnContent::kTimes && separator_ != ',')
      point_.note(cell.text, place(cell.column));
    points_may_group_ |=
        separator_ == ';' || (content == ColumnContent::kTimes &&
                              cell.text.find('.') == std::string::npos && cell.text.size() > 2);
    if (content == ColumnContent::kTimes && comma_.note(cell.text, place(cell.column)))
      std::ranges::replace(cell.text, ',', '.');
  }

  Result<void> take_record() {
    Value::Object members;
    JsonColumns columns;
    bool has_unnamed = false;  // one such column is a data frame's index
    for (size_t i = 0; i < cells_.size(); ++i) {
      if (fields_[i].empty() && cells_[i].text.empty()) continue;
      if (fields_[i].empty() && std::exchange(has_unnamed, true))
        return error(cells_[i].column, "expected a field name above this cell, found none");
      take_number(contents_[i], cells_[i]);
      members.emplace_back(fields_[i], cell_value(contents_[i], cells_[i].text));
      columns.members.push_back({Symbol(), fields_[i], cells_[i].column});
    }
    return intake_.add_record(Value::object(std::move(members)), columns,
                              [this](size_t column) { return place(column); });
  }

  LineFeed& feed_;
  Intake& intake_;
  char separator_ = ',';
  std::vector<Symbol> fields_;
  std::vector<ColumnContent> contents_;
  bool points_may_group_ = false;
  DecimalMark point_{'.'}, comma_{','};
  std::vector<CsvCell> cells_;
  std::vector<Title> titles_;
  size_t first_line_ = 0;  // of the current row
  std::string row_;        // its text, if a cell continues on the next line
  size_t open_quote_ = 0;  // the column of that cell
};

}  // namespace

std::optional<char> csv_separator(std::string_view line) {
  for (const char separator : kCsvSeparators) {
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

bool has_csv_header(std::string_view head, const RecordMapping& mapping) {
  for (size_t lines = 0; lines <= kTitleLinesMax && !head.empty(); ++lines) {
    const std::string_view line = head.substr(0, head.find('\n'));
    if (header_separator(mapping, line.substr(0, line.find('\r')))) return true;
    head.remove_prefix(std::min(head.size(), line.size() + 1));
  }
  return false;
}

Result<History> read_csv(ByteSource& source, const std::string& name, const ReadOptions& options) {
  Intake intake(name, options, HistoryOrigin::kAssay);
  LineFeed feed(source, intake.collector().text_bytes_max());
  CsvReader reader(feed, intake);
  Result<void> read = for_each_text_line(feed, intake.collector(),
                                         [&](std::string_view text) { return reader.line(text); });
  if (read) read = reader.finish();
  return intake.finish(read, {feed.number() + 1, 1}, "an operation");
}

}  // namespace assay
