#include "results/stored/store.h"

#include <filesystem>
#include <system_error>

#include "checkers/formats/compressed.h"
#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/base/output_file.h"
#include "results/files/files.h"
#include "results/files/schema.h"
#include "results/stored/stored_forms.h"
#include "results/stored/verdict_json.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr size_t kPartMax = 40;
constexpr const char* kPlainHistory = "history.jsonl";
constexpr const char* kCompressedHistory = "history.jsonl.zst";
constexpr const char* kPrunedMarker = "pruned";
// Replaces the report, because certificates link to it.
constexpr std::string_view kPrunedReport =
    "<!doctype html><html lang=\"en\"><title>Pruned run</title><p>This run was valid. Its history, "
    "logs and report were pruned to save disk space. Its <a href=\"verdict.json\">verdict</a> and "
    "<a href=\"spec.json\">run file</a> remain.</p></html>\n";

std::string sanitised(std::string_view part, size_t max = kPartMax) {
  std::string out;
  for (char c : part.substr(0, max)) {
    const bool plain = (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                       c == '.' || c == '_' || c == '+';
    out += plain ? c : '-';
  }
  return out.empty() ? "none" : out;
}

bool exists(const std::string& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

Result<void> remove_stored(const std::string& path) {
  std::error_code error;
  fs::remove(path, error);
  if (error) return environment_error(fmt::format("cannot remove {}: {}", path, error.message()));
  return {};
}

// A path without the links at its end, still relative where it was: names are for people.
std::string followed(std::string path) {
  while (path.size() > 1 && path.back() == '/') path.pop_back();
  std::error_code error;
  for (int i = 0; i < 8 && fs::is_symlink(path, error); ++i) {
    const fs::path target = fs::read_symlink(path, error);
    if (error) break;
    path =
        target.is_absolute() ? target.string() : (fs::path(path).parent_path() / target).string();
  }
  return path;
}

}  // namespace

Result<Value> read_document(const std::string& path, const Schema& schema) {
  Result<std::string> text = read_file(path);
  if (!text) return text.error();
  Result<Value> value = parse_json(*text, path);
  if (!value) return value;
  if (Result<void> valid = validate(*value, schema.text, *text, path); !valid) return valid.error();
  return value;
}

Result<Value> read_document(const std::string& path, std::string_view schema) {
  return read_document(path, schema_named(schema));
}

std::string utc_stamp(std::time_t now) {
  std::tm utc{};
  gmtime_r(&now, &utc);
  char text[32];
  std::strftime(text, sizeof text, "%Y%m%dT%H%M%SZ", &utc);
  return text;
}

std::string time_in_name(std::string_view name) {
  if (name.size() < 16 || name[8] != 'T' || name[15] != 'Z') return "";
  return fmt::format("{}-{}-{}:{}:{}", name.substr(0, 4), name.substr(4, 2), name.substr(6, 5),
                     name.substr(11, 2), name.substr(13, 3));
}

std::string run_folder_name(const RunName& name, std::time_t now) {
  if (!name.test_case.empty())
    return fmt::format("{}-{}-{}", utc_stamp(now), sanitised(name.test_case, 100), name.seed);
  return utc_stamp(now) + "-" + sanitised(name.target) + "-" + sanitised(name.workload) + "-" +
         sanitised(name.faults) + "-" + std::to_string(name.seed);
}

std::string history_path_in(const std::string& run_folder) {
  const std::string plain = run_folder + "/" + kPlainHistory;
  const std::string compressed = run_folder + "/" + kCompressedHistory;
  return !exists(plain) && exists(compressed) ? compressed : plain;
}

std::string RunFolder::name() const { return fs::path(path_).filename().string(); }

Result<RunFolder> RunFolder::create(const std::string& runs, const RunName& name, std::time_t now) {
  if (Result<void> made = make_folders(runs); !made) return made.error();
  std::error_code ignored;
  const std::string latest = runs + "/latest";
  if (fs::exists(fs::symlink_status(latest, ignored)) &&
      time_in_name(fs::read_symlink(latest, ignored).string()).empty())
    return input_error(latest +
                       ": expected Assay's link to a run, found another file: move it away");
  if (auto own = expect_replaceable(runs + "/index.jsonl", {R"({"format":"assay-)"}); !own)
    return own.error();
  auto path = make_new_folder(runs + "/" + run_folder_name(name, now));
  if (!path) return path.error();
  RunFolder folder(*path);
  if (Result<void> made = make_folders(folder.file("nodes")); !made) return made.error();
  if (Result<void> linked = point_link(runs + "/latest", folder.name()); !linked) {
    return linked.error();
  }
  return folder;
}

Result<RunFolder> RunFolder::open(const std::string& run, const std::string& runs) {
  const bool bare = run.find('/') == std::string::npos;
  const std::string given = bare && !exists(run) ? runs + "/" + run : run;
  const std::string path = followed(given);
  std::error_code ignored;
  if (!exists(path)) {
    if (path != given) return input_error(given + " points to " + path + ", which does not exist");
    return input_error("no run folder " + run + (bare ? " here or in " + runs : ""));
  }
  if (!fs::is_directory(path, ignored)) return input_error(path + " is a file, not a run folder");
  RunFolder folder(path);
  if (!exists(folder.spec_path()) && !exists(folder.history_path())) {
    return input_error(path + " is not a run folder: it has neither spec.json nor history.jsonl");
  }
  return folder;
}

Result<std::string> RunFolder::make_node_folder(std::string_view node) const {
  std::string path = node_path(node);
  if (Result<void> made = make_folders(path); !made) return made.error();
  return path;
}

Result<void> RunFolder::write(std::string_view name, std::string_view text) const {
  return write_file(file(name), text);
}

Result<void> RunFolder::write_spec(const Value& spec) const {
  Value::Object members = {{Symbol("format"), "assay-spec"}, {Symbol("version"), 1}};
  for (const auto& [name, value] : spec.as_object()) {
    if (name.text() != "format" && name.text() != "version") members.emplace_back(name, value);
  }
  return write_file(spec_path(), pretty_json(Value::object(std::move(members))));
}

Result<void> RunFolder::write_verdict(const Verdict& verdict, const History& history) const {
  return write_file(verdict_path(), verdict_to_json(verdict, &history));
}

Result<Value> RunFolder::read_spec() const { return read_document(spec_path(), "spec"); }

Result<Verdict> RunFolder::read_verdict() const {
  Result<std::string> text = read_file(verdict_path());
  if (!text) return text.error();
  return verdict_from_json(*text, verdict_path());
}

Result<std::string> RunFolder::stored_history() const {
  if (!pruned_hash()) return history_path();
  return input_error(fmt::format("{}: expected a history, found a valid run that was pruned", path_));
}

Result<void> RunFolder::compress_history() const {
  auto source = open_source(file(kPlainHistory));
  if (!source) return source.error();
  auto output = OutputFile::open(file(kCompressedHistory));
  if (!output) return output.error();
  const auto sink = packed(Packing::kZstd, std::move(*output));
  while (true) {
    const auto block = read_head(**source, 1 << 16);
    if (!block) return block.error();
    if (block->empty()) break;
    if (auto written = sink->write(*block); !written) return written;
  }
  if (auto closed = sink->close(); !closed) return closed;
  if (auto synced = sync_folder(path_); !synced) return synced;
  return remove_stored(file(kPlainHistory));
}

Result<void> RunFolder::prune(std::string_view history_hash) const {
  // These go first, to make room for the marker on a full disk.
  for (const std::string& path : {log_path(), junit_path(), summary_path(), report_path()})
    if (auto removed = remove_stored(path); !removed) return removed;
  auto done = write_file(report_path(), kPrunedReport);
  if (done) done = write(kPrunedMarker, history_hash);
  if (done) done = sync_folder(path_);
  if (done) done = remove_stored(file(kCompressedHistory));
  if (done) done = remove_stored(file(kPlainHistory));
  return done;
}

std::optional<std::string> RunFolder::pruned_hash() const {
  if (exists(history_path())) return std::nullopt;
  auto hash = read_file(file(kPrunedMarker));
  if (!hash) return std::nullopt;
  return std::move(*hash);
}

Result<void> append_index(const std::string& runs, const IndexLine& line) {
  return append_file_line(runs + "/index.jsonl", PlainForm().write(line).to_json());
}

Result<Index> read_index(const std::string& runs) {
  const std::string path = runs + "/index.jsonl";
  Index index;
  if (!exists(path)) return index;
  Result<std::string> text = read_file(path);
  if (!text) return text.error();
  std::string_view rest = *text;
  for (int number = 1; !rest.empty(); ++number) {
    const std::string line(rest.substr(0, rest.find('\n')));
    rest.remove_prefix(std::min(rest.size(), line.size() + 1));
    if (line.empty()) continue;
    Result<Value> value = parse_json(line, "");
    Result<void> valid = value ? validate_form(*value, "index", line, "") : value.error();
    if (valid) {
      index.lines.push_back(read_json_as<IndexLine>(*value));
    } else {  // ":1:column: what" of the line
      index.warnings.push_back(path + ":" + std::to_string(number) +
                               valid.error().message.substr(2));
    }
  }
  return index;
}

}  // namespace assay
