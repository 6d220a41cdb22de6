// Our own format: JSON Lines. Threads scan batches of lines side by side, and take turns in
// adding them to the history.
#include <algorithm>
#include <atomic>
#include <condition_variable>
#include <future>

#include "checkers/base/json_parser.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/intake.h"
#include "checkers/formats/line_feed.h"

namespace assay {
namespace {

// Small enough to stay in a core's cache.
constexpr size_t kBatchBytes = 96 << 10, kBatchLinesMax = 1024;
constexpr int kReadersMax = 3;  // more would only wait for their turn

struct Batch {
  struct Line {
    size_t begin = 0, size = 0;
    ScannedRecord record;
  };
  std::string text;
  std::vector<Line> lines;  // the first `count` are in use
  size_t count = 0, first_number = 0, turn = 0;
  bool ends_whole = true;
  LineFeed::Got end = LineFeed::Got::kLine;  // what came after its last line

  std::string_view text_of(size_t i) const { return std::string_view(text).substr(lines[i].begin, lines[i].size); }
};

class LineReader {
 public:
  LineReader(ByteSource& source, const std::string& name, const ReadOptions& options)
      : intake_(name, options, HistoryOrigin::kAssay),
        feed_(source, intake_.collector().text_bytes_max()) {}

  Result<History> read(int jobs);

 private:
  void work(size_t batches_max);
  bool fill(Batch& batch);
  Result<void> add(Batch& batch);
  Result<void> line(std::string_view text);
  Result<void> parse(std::string_view text);
  Place place(size_t column) const { return {number_, column}; }
  Error error(size_t column, const std::string& what) {
    return intake_.collector().error(place(column), what);
  }

  // For the thread whose turn it is.
  Intake intake_;
  size_t number_ = 0;
  bool is_whole_ = true;
  Result<void> result_;

  std::mutex feed_mutex_;
  LineFeed feed_;
  size_t batches_ = 0;
  std::atomic<bool> has_ended_ = false;
  std::atomic<ScannedRecord::Form> form_ = intake_.usual_form();

  std::mutex turn_mutex_;
  std::condition_variable turn_passed_;
  size_t turn_ = 0;
  bool has_thrown_ = false;
};

Result<History> LineReader::read(int jobs) {
  work(2);  // shows the form of the records, and is all of a short file
  std::vector<std::future<void>> others;
  for (int i = 1; i < std::min(jobs, kReadersMax) && !has_ended_; ++i)
    others.push_back(std::async(std::launch::async | std::launch::deferred, [this] { work(SIZE_MAX); }));
  work(SIZE_MAX);
  for (std::future<void>& other : others) other.get();
  return intake_.finish(result_, {feed_.number() + 1, 1}, "a header or an operation");
}

void LineReader::work(size_t batches_max) try {
  LineScanner scanner;
  Batch batch;
  for (size_t done = 0; done < batches_max && fill(batch); ++done) {
    const ScannedRecord::Form form = form_;
    for (size_t i = 0; i < batch.count; ++i) batch.lines[i].record.scan(scanner, batch.text_of(i), form);
    std::unique_lock lock(turn_mutex_);
    turn_passed_.wait(lock, [&] { return turn_ == batch.turn || has_thrown_; });
    if (has_thrown_) return;
    if (result_) result_ = add(batch);
    if (!result_) has_ended_ = true;
    form_ = intake_.usual_form();
    ++turn_;
    lock.unlock();
    turn_passed_.notify_all();
  }
} catch (...) {
  const std::scoped_lock lock(turn_mutex_);
  has_thrown_ = has_ended_ = true;
  turn_passed_.notify_all();
  throw;
}

bool LineReader::fill(Batch& batch) {
  const std::scoped_lock lock(feed_mutex_);
  if (has_ended_) return false;
  batch.text.clear();
  batch.count = 0;
  batch.first_number = feed_.number() + 1;
  batch.turn = batches_++;
  // The first lines tell how to scan the others.
  const size_t lines_max = batch.turn == 0 ? 2 : kBatchLinesMax;
  while (batch.text.size() < kBatchBytes && batch.count < lines_max &&
         (batch.end = feed_.next()) == LineFeed::Got::kLine) {
    std::string_view text = feed_.text();
    while (text.ends_with('\r')) text.remove_suffix(1);
    if (batch.count == batch.lines.size()) batch.lines.emplace_back();
    Batch::Line& line = batch.lines[batch.count++];
    line.begin = batch.text.size();
    line.size = text.size();
    batch.text += text;
    batch.ends_whole = feed_.is_whole();
  }
  if (batch.end != LineFeed::Got::kLine) has_ended_ = true;
  return true;
}

Result<void> LineReader::add(Batch& batch) {
  HistoryCollector& collector = intake_.collector();
  for (size_t i = 0; i < batch.count; ++i) {
    number_ = batch.first_number + i;
    is_whole_ = i + 1 < batch.count || batch.ends_whole;
    if (auto fits = collector.took(batch.lines[i].size, place(1)); !fits) return fits;
    std::optional<Result<void>> added = intake_.add_scanned(batch.lines[i].record, place(1));
    if (!added) added = line(batch.text_of(i));
    if (!*added) return std::move(*added);
  }
  const Place next{batch.first_number + batch.count, 1};
  if (batch.end == LineFeed::Got::kTooLong) return collector.too_long(next, "a line");
  if (batch.end == LineFeed::Got::kFailed) return collector.failure(next, feed_.failure());
  return {};
}

Result<void> LineReader::line(std::string_view text) {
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
    if (is_whole_ || !wrong->at_end || !intake_.has_content() || intake_.is_damaged(text))
      return error(wrong->column, wrong->message());
    intake_.collector().warn_torn(
        number_, "is truncated after " + std::to_string(text.size()) + " bytes and was dropped");
    return {};
  }
  return intake_.add_record(value, columns, [this](size_t column) { return place(column); });
}

}  // namespace

Result<History> read_jsonl(ByteSource& source, const std::string& name,
                           const ReadOptions& options) {
  return LineReader(source, name, options).read(options.jobs);
}

}  // namespace assay
