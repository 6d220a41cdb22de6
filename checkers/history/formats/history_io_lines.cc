// Our own format: JSON Lines.
#include <algorithm>

#include "checkers/history/formats/history_io_json.h"
#include "checkers/history/formats/history_readers.h"
#include "checkers/history/formats/intake.h"
#include "checkers/history/formats/line_feed.h"

namespace assay {
namespace {

// Takes the lines of a file, in order.
class LineReader {
 public:
  LineReader(ByteSource& source, const std::string& name, const ReadOptions& options)
      : intake_(name, options, HistoryOrigin::kAssay),
        feed_(source, intake_.collector().text_bytes_max()) {}

  Result<History> read();

 private:
  Result<void> line(std::string_view text);
  Result<void> parse(std::string_view text);
  Place place(size_t column) const { return {feed_.number(), column}; }
  Error error(size_t column, const std::string& what) {
    return intake_.collector().error(place(column), what);
  }

  Intake intake_;
  LineFeed feed_;
};

Result<History> LineReader::read() {
  const Result<void> read = for_each_text_line(
      feed_, intake_.collector(), [this](std::string_view text) { return line(text); });
  return intake_.finish(read, {feed_.number() + 1, 1}, "a header or an operation");
}

Result<void> LineReader::line(std::string_view text) {
  if (auto added = intake_.add_usual(text, place(1))) return std::move(*added);
  const size_t first = text.find_first_not_of(" \t\r");
  if (first == text.npos) return {};
  if (text[first] != '#' && text.substr(first, 2) != "//") return parse(text);
  if (text.find_first_of("{}") == text.npos) return {};
  return error(first + 1, "expected an operation, found a comment that may hold one; remove the line");
}

// With the JSON library, which is exact about what is wrong.
Result<void> LineReader::parse(std::string_view text) {
  Value value;
  JsonColumns columns;
  if (const auto wrong = parse_json(text, value, &columns)) {
    if (feed_.is_whole() || !wrong->at_end || !intake_.has_content() || intake_.is_damaged(text))
      return error(wrong->column, wrong->message());
    intake_.collector().warn_torn(
        feed_.number(), "is truncated after " + std::to_string(text.size()) + " bytes and was dropped");
    return {};
  }
  return intake_.add_record(value, columns, [this](size_t column) { return place(column); });
}

}  // namespace

Result<History> read_jsonl(ByteSource& source, const std::string& name,
                           const ReadOptions& options) {
  return LineReader(source, name, options).read();
}

}  // namespace assay
