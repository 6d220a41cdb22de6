// The logs of Jepsen's etcd tests that Porcupine carries, and history.txt of a Jepsen run, which
// has the same four columns: `INFO  jepsen.util - 2 :invoke :cas [3 4]`, `2	:invoke	:cas	[3
// 4]`. A fifth column is the error: free text, which may run over several lines.
//
// Lines that are not operations are skipped, but never one that may be a damaged operation.
#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "checkers/formats/edn_op.h"
#include "checkers/formats/edn_parser.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/intake.h"
#include "checkers/formats/jepsen_ending.h"
#include "checkers/formats/line_feed.h"
#include "checkers/base/formatting.h"

namespace assay {
namespace {

constexpr size_t kColumnsBeforeError = 4;

// Where the message of Jepsen's operation logger begins; npos in other lines.
size_t after_logger(std::string_view line) {
  for (const std::string_view logger : {"jepsen.util", "jepsen.print"}) {
    size_t at = line.find(logger);
    if (at == line.npos) continue;
    at += logger.size();
    if (at < line.size() && line[at] == ':') ++at;
    at = std::min(line.find_first_not_of(" \t", at), line.size());
    if (at < line.size() && line[at] == '-') ++at;
    return std::min(line.find_first_not_of(" \t", at), line.size());
  }
  return line.npos;
}

bool starts_with_process(std::string_view line) {
  const std::string_view first = line.substr(0, line.find('\t'));
  return starts_with_columns(line) || first == ":nemesis" ||
         (first.size() < line.size() && !first.empty() &&
          first.find_first_not_of("0123456789") == first.npos);
}

// A complete line of another logger, or the indented rest of its message.
bool is_other_message(std::string_view line, bool follows_skipped) {
  if (line[0] == ' ' || line[0] == '\t') return follows_skipped;
  return line.find("jepsen.util") == line.npos && line.find("jepsen.print") == line.npos &&
         (line.find(" - ") != line.npos || line.find(": ") != line.npos);
}

bool has_level(std::string_view line, std::string_view level) {
  return line.starts_with(level) || line.find(fmt::format("\t{}\t", level)) != line.npos;
}

// The process in Jepsen's warning "Process 3 crashed", after which it logs no completion.
std::optional<int64_t> crashed_process(std::string_view line) {
  constexpr std::string_view kWord = " Process ";
  const size_t at = line.find(kWord);
  if (at == line.npos || line.find("jepsen.") > at) return std::nullopt;
  int64_t process = 0;
  const char* end = line.data() + line.size();
  const auto [stop, error] = std::from_chars(line.data() + at + kWord.size(), end, process);
  const std::string_view rest(stop, end);
  if (error != std::errc() || (rest != " crashed" && rest != " indeterminate")) return std::nullopt;
  return process;
}

// The error column: one EDN form, or else text.
Value error_column(std::string_view text) {
  TextInput input(text);
  EdnParser parser(input, 0);
  if (parser.next() == EdnParser::Got::kForm) {
    const Value form = parser.take_value();
    if (parser.next() == EdnParser::Got::kEnd) return edn_error_of(form);
  }
  return Value::object({{Symbol("class"), "other"}, {Symbol("text"), text}});
}

class LogReader {
 public:
  LogReader(ByteSource& source, const std::string& name, const ReadOptions& options)
      : intake_(name, options, HistoryOrigin::kJepsen),
        feed_(source, intake_.collector().text_bytes_max()) {}

  Result<History> read();

 private:
  struct Open {
    Value argument;
    size_t line = 0;
  };
  Result<void> line(std::string_view text);
  Result<void> columns(std::string_view text, size_t start);
  Result<void> operation(std::vector<Value> columns, const std::vector<Place>& places);
  Result<void> skip(std::string_view text);
  Result<void> account_for_skipped();
  Place place(size_t column) const { return {feed_.number(), column}; }
  Error error(Place at, const std::string& what) { return intake_.collector().error(at, what); }

  Intake intake_;
  LineFeed feed_;
  std::unordered_map<int64_t, Open> open_;  // by process
  bool is_parsed_ = false;  // the line is an operation, whatever the history makes of it
  bool is_log_ = false;     // some operation followed a logger's name
  bool in_error_ = false;   // the last operation has an error column
  bool in_test_map_ = false;
  bool in_warning_ = false;  // its exception may have any text, over several lines
  JepsenEnding ending_;
  std::optional<Value> open_fault_;  // its f
  size_t foreign_ = 0;
  size_t first_foreign_ = 0;
  std::string foreign_text_;  // the start of that line, quoted
  size_t last_skipped_ = 0;
  size_t last_odd_ = 0;       // the last skipped line that is not known to be harmless
  size_t odd_between_ = 0;    // the last such line with an operation after it
};

Result<History> LogReader::read() {
  Result<void> read = for_each_text_line(feed_, intake_.collector(), [this](std::string_view text) {
    is_parsed_ = false;
    Result<void> taken = line(text);
    if (taken || feed_.is_whole() || !intake_.has_content() || is_parsed_) return taken;
    intake_.collector().warn_torn(feed_.number(), "is truncated and was dropped");
    return Result<void>();
  });
  std::string cause = ending_.cause();
  if (cause.empty() && ending_.has_begun() && intake_.collector().is_torn())
    cause = "the log ends within an operation; if that line is whole, add its line break";
  intake_.ended_early(cause, ending_.has_begun() && !ending_.ran_to_its_end());
  if (read && (intake_.has_content() || ending_.cause().empty())) read = account_for_skipped();
  return intake_.finish(read, {feed_.number() + 1, 1}, "a jepsen.util operation");
}

// A lost invocation breaks the pairing. A lost completion only leaves its operation open.
Result<void> LogReader::account_for_skipped() {
  if (foreign_ > 0 && !intake_.has_content())
    return error({first_foreign_, 1},
                 "expected at least one jepsen.util operation, found " + foreign_text_);
  size_t first_open = SIZE_MAX;
  for (const auto& [process, open] : open_) first_open = std::min(first_open, open.line);
  if (first_open < odd_between_)
    return error({odd_between_, 1},
                 fmt::format("expected an operation, found other text that may be the missing "
                             "completion of line {}; repair or remove the line", first_open));
  if (foreign_ > 0)
    intake_.collector().warn(std::to_string(foreign_) +
                             " log lines are not operations; the first is line " +
                             std::to_string(first_foreign_));
  return {};
}

Result<void> LogReader::line(std::string_view text) {
  const size_t first = text.find_first_not_of(" \t");
  if (first == text.npos) return {};
  // A log starts with the test map, whose keys and values may look like columns.
  const bool continues = first > 0 || text[0] == '{';
  if (in_test_map_ && continues) return {};
  in_test_map_ = !intake_.has_content() && text.find("jepsen.core") != text.npos &&
                 text.find("Running test") != text.npos;
  const bool in_log = is_log_ || (foreign_ > 0 && continues && !intake_.has_content());
  const bool is_bare = starts_with_process(text.substr(first)) && (!in_log || has_type_column(text));
  const size_t start = is_bare ? first : after_logger(text);
  // Others speak through this logger too.
  if (start == text.npos || !(is_bare || starts_with_process(text.substr(start)))) return skip(text);
  is_log_ = is_log_ || !is_bare;
  return columns(text, start);
}

Result<void> LogReader::skip(std::string_view text) {
  const bool in_history_txt = intake_.has_content() && !is_log_;
  if (has_type_column(text) || (in_history_txt && !in_error_))
    return error(place(1), "expected process, :type, :f and value, found " + edn_quoted(text));
  if (const auto crashed = crashed_process(text); crashed && open_.contains(*crashed))
    open_[*crashed].line = SIZE_MAX;  // its completion is not missing
  if (open_fault_ && text.ends_with("Process :nemesis crashed"))  // it logs no completion
    if (auto ended = operation({"nemesis", "info", *open_fault_, Value(), "crashed"}, {place(1)}); !ended) return ended;
  const bool follows_skipped = std::exchange(last_skipped_, feed_.number()) + 1 == feed_.number();
  ending_.note(text);
  const bool is_known = is_other_message(text, follows_skipped);
  in_warning_ = after_logger(text) == text.npos && !has_level(text, "INFO") &&
                (in_warning_ || (is_known && (has_level(text, "WARN") || has_level(text, "ERROR"))));
  if (in_history_txt || !(is_known || in_warning_)) last_odd_ = feed_.number();
  if (in_history_txt || foreign_++ > 0) return {};
  first_foreign_ = feed_.number();
  foreign_text_ = edn_quoted(text);
  return {};
}

Result<void> LogReader::columns(std::string_view text, size_t start) {
  TextInput input(text.substr(start), place(start + 1));
  EdnParser parser(input, 0);
  std::vector<Value> columns;
  std::vector<Place> places;
  while (columns.size() < kColumnsBeforeError) {
    const EdnParser::Got got = parser.next();
    if (got == EdnParser::Got::kError) return error(parser.error().place, parser.error().message());
    if (got == EdnParser::Got::kEnd)
      return error(place(text.size() + 1), "expected process, :type, :f and value, found " +
                                               std::to_string(columns.size()) + " of them");
    columns.push_back(parser.take_value());
    places.push_back(parser.place());
  }
  const size_t end = start + input.offset(), rest = text.find_first_not_of(" \t", end);
  in_error_ = rest != text.npos;
  if (!in_error_ && !feed_.is_whole() && std::string_view("ni").starts_with(text.substr(text.find_last_of(" \t") + 1)) && text.size() == end)
    return error(places.back(), "expected a value, found the start of nil");
  // A logger ends every line, unlike a person: without the end, 12 may be the start of 123.
  if (!feed_.is_whole() && text.size() == end && is_log_ && ending_.has_begun() &&
      std::string_view("]})\"").find(text.back()) == text.npos)
    return error(places.back(), "expected the end of the line, found the end of the log");
  if (!in_error_) return operation(std::move(columns), places);

  const bool has_error = columns[1] == Value("fail") || columns[1] == Value("info");
  const bool after_tab = text.substr(end, rest - end).find('\t') != text.npos;
  is_parsed_ = true;  // a line that is too long was not torn
  if (has_type_column(text.substr(end)) || rest == end || !(has_error || after_tab))
    return error(place(rest + 1), "expected an error or the end of the line after the value, found " +
                                      edn_quoted(text.substr(rest)));
  columns.push_back(error_column(text.substr(rest)));
  places.push_back(place(rest + 1));
  return operation(std::move(columns), places);
}

Result<void> LogReader::operation(std::vector<Value> columns, const std::vector<Place>& places) {
  static const Symbol kNames[] = {Symbol("process"), Symbol("type"), Symbol("f"), Symbol("value"),
                                  Symbol("error")};
  const Value value = columns[3];
  if (columns[0] == Value("nemesis")) open_fault_ = open_fault_ == columns[2] ? std::nullopt : std::optional(columns[2]);
  if (columns[0].is_int() && columns[1] == Value("invoke")) {
    open_[columns[0].as_int()] = {value, feed_.number()};
  } else if (columns[0].is_int()) {
    // What became of it is not known, or it did not happen: the word says why, and the argument is
    // that of the invocation.
    const auto open = open_.extract(columns[0].as_int());
    if (value.is_string() && columns[1] != Value("ok") && columns.size() == kColumnsBeforeError) {
      columns[3] = open ? open.mapped().argument : Value();
      columns.push_back(value);
    } else if (!feed_.is_whole() && value.is_int() && !in_error_) {
      intake_.collector().warn("the last line has no newline: its value may be truncated");
    }
  }
  Value::Object line;
  JsonColumns at;
  for (size_t i = 0; i < columns.size(); ++i) {
    line.emplace_back(kNames[i], std::move(columns[i]));
    if (i < places.size()) at.members.push_back({Symbol(), kNames[i], places[i].column});
  }
  is_parsed_ = true;
  in_warning_ = false;
  odd_between_ = last_odd_;
  return intake_.add_record(Value::object(std::move(line)), at, [&](size_t column) {
    return column == 1 ? places[0] : place(column);
  });
}

}  // namespace

Result<History> read_porcupine_etcd(ByteSource& source, const std::string& name,
                                    const ReadOptions& options) {
  return LogReader(source, name, options).read();
}

}  // namespace assay
