#include "checkers/history/history_io.h"

#include <algorithm>
#include <filesystem>

#include "checkers/formats/compressed.h"
#include "checkers/formats/edn_text.h"
#include "checkers/formats/history_io_fields.h"
#include "checkers/base/json_parser.h"
#include "checkers/formats/history_readers.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/base/text_encoding.h"
#include "checkers/base/formatting.h"
#include "checkers/formats/reading_notes.h"

namespace assay {
namespace {

using Reader = Result<History> (*)(ByteSource&, const std::string&, const ReadOptions&);

struct FormatInfo {
  std::string_view name;
  HistoryFormat format;
  Reader reader;
};

constexpr FormatInfo kFormats[] = {
    {"jsonl", HistoryFormat::kJsonl, read_jsonl},
    {"json", HistoryFormat::kJson, read_json},
    {"csv", HistoryFormat::kCsv, read_csv},
    {"edn", HistoryFormat::kEdn, read_edn},
    {"porcupine-etcd", HistoryFormat::kPorcupineEtcd, read_porcupine_etcd},
    {"porcupine-kv", HistoryFormat::kPorcupineKv, read_porcupine_kv},
};

// The name of an archive or compression format that is not read; empty for anything else.
std::string_view archive_format(std::string_view head) {
  struct Magic {
    std::string_view name, bytes;
    size_t offset = 0;
  };
  constexpr Magic kMagics[] = {{"zip", "PK\x03\x04"},       {"xz", "\xfd" "7zXZ"},
                               {"bzip2", "BZh"},            {"7z", "7z\xbc\xaf"},
                               {"lz4", "\x04\x22\x4d\x18"}, {"rar", "Rar!"},
                               {"tar", {"ustar\0", 6}, 257}, {"tar", {"ustar  \0", 8}, 257}};
  for (const Magic& magic : kMagics)
    if (head.size() > magic.offset && head.substr(magic.offset).starts_with(magic.bytes))
      return magic.name;
  return {};
}

Result<History> read_from(std::unique_ptr<ByteSource> packed, const std::string& name,
                          const ReadOptions& options) {
  constexpr size_t kHeadBytes = 1 << 16;
  const Result<RecordMapping> mapping = RecordMapping::parse(options.mapping);
  if (!mapping) return mapping.error();
  auto source = unpacked(std::move(packed));
  if (!source) return source.error();
  source = as_utf8(std::move(*source));
  auto head = source ? read_head(**source, kHeadBytes) : source.error();
  if (!head) {
    if (head.error().fault != Fault::kInput) return head.error();
    return input_error(name + ":1:1: " + head.error().message);
  }
  // The binary file of a Jepsen test, and what is packed twice.
  if (head->starts_with("JEPSEN"))
    return input_error(name + ":1:1: expected a history, found Jepsen's binary test.jepsen: " +
                       std::string(kHowToExportJepsen));
  if (head->starts_with("\x1f\x8b") || head->starts_with("\x28\xb5\x2f\xfd"))
    return input_error(name + ":1:1: expected a history, found doubly compressed data");
  if (const std::string_view archive = archive_format(*head); !archive.empty())
    return input_error(name + ":1:1: expected a history, plain or compressed with gzip or zstd, found " +
                       std::string(archive) + " data: unpack it first");
  if (ends_lines_with_cr(*head)) {
    std::ranges::replace(*head, '\r', '\n');
    source = with_cr_as_newline(std::move(*source));
  }
  const HistoryFormat format =
      mapping->gives(FieldRole::kRecords)       ? HistoryFormat::kJson
      : options.format == HistoryFormat::kGuess ? format_that_fits(*head, *mapping)
                                                : options.format;
  if (format == HistoryFormat::kGuess)
    return input_error(name + ":1:1: expected JSON Lines, a JSON array, CSV with a row of field "
                       "names, EDN, or Jepsen's history.txt or jepsen.log, found an unknown format: " +
                       edn_quoted(std::string_view(*head).substr(0, head->find('\n'))));
  const std::string list = mapping->gives(FieldRole::kRecords) ? "" : wrapped_list(*head);
  // A record may have a list of objects too, but then it says what it is first, or another follows.
  const std::string_view before = std::string_view(*head).substr(0, head->find('['));
  const bool is_wrapped = !list.empty() && mapping->role_of(list) == FieldRole::kNone &&
                          head->find("}\n{") == head->npos && head->find("}\r\n{") == head->npos &&
                          before.find("\"f\"") == before.npos && before.find("\"assay-history\"") == before.npos;
  const std::unique_ptr<ByteSource> whole = put_back(std::move(*head), std::move(*source));
  Result<History> history = std::ranges::find(kFormats, format, &FormatInfo::format)->reader(*whole, name, options);
  if (history || !is_wrapped || history.error().fault != Fault::kInput) return history;
  return input_error(fmt::format("{}:1:1: expected an operation, found an object with the list {:.60?}; start from --map {:.80?}",
                                 name, list, "records=" + list));
}

}  // namespace

std::optional<HistoryFormat> history_format(std::string_view name) {
  for (const FormatInfo& info : kFormats)
    if (info.name == name) return info.format;
  return std::nullopt;
}

std::vector<std::string> history_format_names() {
  std::vector<std::string> names;
  for (const FormatInfo& info : kFormats) names.emplace_back(info.name);
  return names;
}

Result<History> read_history(const std::string& path, const ReadOptions& options) {
  auto source = open_source(path);
  if (!source) return source.error();
  const std::string name = path == "-" ? "<stdin>" : path;
  if (std::error_code ignored; path != "-" && std::filesystem::is_regular_file(path, ignored))
    return read_from(std::move(*source), name, options);
  // A doubt about a field is settled by reading the text again.
  constexpr size_t kKeptBytesMax = 64 << 20, kPartBytes = 1 << 20;
  std::string text;
  for (size_t full = 0; text.size() == full; full += kPartBytes) {
    if (full == kKeptBytesMax) return read_from(put_back(std::move(text), std::move(*source)), name, options);
    const Result<std::string> part = read_head(**source, kPartBytes);
    if (!part) return part.error();
    text += *part;
  }
  Result<History> history = parse_history(text, name, options);
  if (history && history->header().reading) history->header().reading->text = std::move(text);
  return history;
}

Result<History> parse_history(std::string_view text, const std::string& name,
                              const ReadOptions& options) {
  return read_from(text_source(text), name, options);
}

std::optional<Result<std::string>> jepsen_history_in(const std::string& folder) {
  std::error_code failure;
  const std::filesystem::path path(folder);
  std::optional<Result<std::string>> empty;
  for (const std::string_view name :
       {"history.edn", "jepsen.history", "history.json", "history.txt", "jepsen.log"}) {
    if (empty && name == "jepsen.log") break;  // the run recorded nothing
    for (const char* end : {"", ".gz", ".zst"}) {
      const auto file = path / (std::string(name) + end);
      if (!std::filesystem::is_regular_file(file, failure)) continue;
      if (std::filesystem::file_size(file, failure) > 0) return Result<std::string>(file.string());
      if (!empty) empty.emplace(file.string());
    }
  }
  if (empty) return empty;
  if (!std::filesystem::is_regular_file(path / "test.jepsen", failure)) return std::nullopt;
  return Result<std::string>(input_error(folder +
                                         ": expected history.edn, found only Jepsen's binary "
                                         "test.jepsen: " +
                                         std::string(kHowToExportJepsen)));
}

Result<Value> parse_value(std::string_view json) {
  Value value;
  if (const auto wrong = parse_json(json, value, nullptr))
    return input_error("column " + std::to_string(wrong->column) + ": " + wrong->message());
  return value;
}

Result<HistoryHeader> parse_header(const Value& object) {
  HistoryHeader header;
  if (const auto wrong = read_header(object, {}, header)) return input_error(wrong->message());
  return header;
}

}  // namespace assay
