// The readers, one a format, and which of them a text is for. Private to history_io*.cc.
#pragma once

#include <string>
#include <string_view>

#include "checkers/base/byte_source.h"
#include "checkers/formats/history_collector.h"
#include "checkers/formats/line_feed.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/history/history_io.h"

namespace assay {

// `name` stands for the file in messages.
Result<History> read_jsonl(ByteSource& source, const std::string& name, const ReadOptions& options);
Result<History> read_json(ByteSource& source, const std::string& name, const ReadOptions& options);
Result<History> read_csv(ByteSource& source, const std::string& name, const ReadOptions& options);
Result<History> read_edn(ByteSource& source, const std::string& name, const ReadOptions& options);
Result<History> read_porcupine_kv(ByteSource& source, const std::string& name,
                                  const ReadOptions& options);
Result<History> read_porcupine_etcd(ByteSource& source, const std::string& name,
                                    const ReadOptions& options);

// By the first bytes of a text; kGuess if it is in none of the formats.
HistoryFormat format_that_fits(std::string_view head, const RecordMapping& mapping = RecordMapping::built_in());
// The path of a list of objects, in the object with which a text begins; empty if there is none.
std::string wrapped_list(std::string_view head);

// "0	:invoke	:read	nil": the columns of Jepsen's history.txt.
bool starts_with_columns(std::string_view line);

// The separator of a line that looks like the field names of a CSV file.
std::optional<char> csv_separator(std::string_view line);
// Whether one of the first lines is such a row, with names that Assay knows.
bool has_csv_header(std::string_view head, const RecordMapping& mapping);

// Porcupine's key-value histories show an absent key as "", and never as nil.
bool is_porcupine_kv(const History& history);
void assume_empty_strings(History& history);

// Calls `take` with each line, without its line ending, until the end or the first error.
template <typename Take>
Result<void> for_each_text_line(LineFeed& feed, HistoryCollector& collector, const Take& take) {
  LineFeed::Got got;
  while ((got = feed.next()) == LineFeed::Got::kLine) {
    std::string_view text = feed.text();
    while (text.ends_with('\r')) text.remove_suffix(1);
    if (auto fits = collector.took(text.size(), {feed.number(), 1}); !fits) return fits;
    if (auto taken = take(text); !taken) return taken;
  }
  if (got == LineFeed::Got::kTooLong) return collector.too_long({feed.number(), 1}, "a line");
  if (got == LineFeed::Got::kFailed) return collector.failure({feed.number(), 1}, feed.failure());
  return {};
}

// The first line of what we write as EDN; after it the header as JSON, where there is one.
inline constexpr std::string_view kEdnMark = ";; assay-history";

// Whether the text has the type column of an operation, followed by its f.
bool has_type_column(std::string_view text);

}  // namespace assay
