#include <cstdio>
#include <filesystem>
#include <string>
#include <vector>

#include "checkers/base/formatting.h"
#include "checkers/formats/history_export.h"
#include "checkers/formats/record_mapping.h"
#include "checkers/history/history_io.h"
#include "checkers/foreign/checking.h"
#include "checkers/foreign/unused_fields.h"
#include "checkers/formats/reading_notes.h"
#include "harness/cli/verbs.h"
#include "harness/signal_exit.h"
#include "results/files/files.h"
#include "results/report/file_words.h"
#include "results/report/markup.h"
#include "results/stored/store.h"

namespace assay {
namespace {

// By the end of the file's name, before .gz or .zst.
Result<HistoryFormat> format_to_write(const ConvertArgs& args) {
  if (!args.to.empty()) return *history_format(args.to);
  std::string_view name = args.out;
  for (const std::string_view end : {".gz", ".zst"})
    if (name.ends_with(end)) name.remove_suffix(end.size());
  if (name.ends_with(".edn")) return HistoryFormat::kEdn;
  if (name.ends_with(".jsonl")) return HistoryFormat::kJsonl;
  return input_error("--to jsonl or --to edn is required because " + args.out + " has neither extension");
}

Result<std::string> file_to_read(const std::string& path) {
  auto file = history_file(path);
  if (!file) return file.error();
  if (*file) return **file;
  auto folder = RunFolder::open(path, std::string(kDefaultRuns));
  if (!folder) return folder.error();
  return folder->stored_history();
}

// Also of a file that is not there yet.
std::filesystem::path resolved(const std::string& path) {
  std::error_code ignored;
  return std::filesystem::weakly_canonical(std::filesystem::absolute(path, ignored), ignored);
}

Result<ReadOptions> options_of(const ReadArgs& args) {
  ReadOptions options{.memory_bytes_max = most_of_memory()};
  if (args.memory) {
    auto size = parse_size(*args.memory);
    if (!size) return size.error();
    options.memory_bytes_max = *size;
  }
  options.format = history_format(args.from).value_or(HistoryFormat::kGuess);
  if (!args.independent.empty()) options.independent = args.independent == "yes";
  if (args.order == "time") options.order = EventOrder::kTime;
  options.renumbers = args.order == "lines";
  auto renames = renames_of(args);
  if (!renames) return renames.error();
  options.renames = std::move(*renames);
  auto mapping = mapping_of(args);
  if (!mapping) return mapping.error();
  options.mapping = std::move(*mapping);
  return options;
}

// `assay check` tries no second reading of a file with Assay's mark or header, and no output
// keeps the words that the mapping has turned into outcomes.
Result<void> expect_one_reading(const History& history, HistoryFormat format) {
  if (!history.header().reading) return {};
  std::vector<Doubt> doubts;
  if (format == HistoryFormat::kEdn || history.header().present) doubts = doubts_about_fields(history, Safety::kValid, {});
  const FailureWords& words = history.header().reading->failure_words;
  for (const SecondMeaning* meaning : {&words.absent, &words.unknown})
    if (auto doubt = doubt_about(*meaning, {})) doubts.push_back(std::move(*doubt));
  if (!words.errors.empty())
    return input_error(fmt::format("{}: expected --map {:.80?}, found none, and the output would not say why a cas has failed",
                                   history.source(), *words.errors.begin()));
  if (doubts.empty()) return {};
  return input_error(fmt::format("{}: expected {} or {}, found neither, and the output would settle it by a guess",
                                 history.source(), doubts[0].option, doubts[0].present_option));
}

}  // namespace

Result<std::vector<std::pair<std::string, std::string>>> renames_of(const ReadArgs& args) {
  std::vector<std::pair<std::string, std::string>> renames;
  for (const std::string& pair : args.renames) {
    const size_t sign = pair.rfind('=');
    if (sign == pair.npos || sign == 0 || sign + 1 == pair.size())
      return input_error("--rename: expected OLD=NEW, such as fetch=read, found " + Value(pair).to_json());
    renames.emplace_back(pair.substr(0, sign), pair.substr(sign + 1));
  }
  return renames;
}

Result<std::string> mapping_of(const ReadArgs& args) {
  std::string all;
  for (const std::string& given : args.mappings) {
    const bool is_file = given.find('=') == std::string::npos;
    if (std::error_code ignored; is_file && !std::filesystem::is_regular_file(given, ignored))
      return input_error("--map: expected ROLE=FIELD, such as key=partition, or a file, found " + Value(given).to_json());
    const Result<std::string> text = is_file ? read_file(given) : given;
    if (!text) return text;
    const Result<RecordMapping> mapping = RecordMapping::parse(*text, is_file ? given : "--map");
    if (!mapping) return mapping.error();
    for (const MappingRule& rule : mapping->rules())
      if (rule.is_given) all += rule.text + ",";
  }
  return all;
}

Result<std::optional<std::string>> history_file(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  if (path == "-" || (fs::exists(path, ignored) && !fs::is_directory(path, ignored)))
    return std::optional<std::string>(path);
  const bool bare = path.find('/') == path.npos;
  const auto is_there = [&](const fs::path& p) {
    return fs::exists(fs::symlink_status(p, ignored));
  };
  if (!is_there(path) && !(bare && is_there(fs::path(kDefaultRuns) / path)))
    return input_error("there is no file or folder \"" + path + "\"" +
                       (bare ? ", nor a run of that name in " + std::string(kDefaultRuns) : ""));
  if (fs::exists(history_path_in(path), ignored)) return std::optional<std::string>();
  auto found = jepsen_history_in(path);
  if (!found) return std::optional<std::string>();
  if (!*found) return found->error();
  return std::optional<std::string>(**found);
}

Result<void> no_output_is_input(const std::string& named, const std::vector<std::string>& outs) {
  std::error_code ignored;
  const std::string in = named == "-" ? "/dev/stdin" : named;
  for (size_t i = 0; i < outs.size(); ++i) {
    if (outs[i].empty() || outs[i] == "-") continue;
    if (std::filesystem::is_regular_file(in, ignored) &&
        std::filesystem::equivalent(in, outs[i], ignored))
      return input_error(outs[i] + ": the output would overwrite the input history");
    for (size_t j = 0; j < i; ++j) {
      if (!outs[j].empty() && resolved(outs[i]) == resolved(outs[j]))
        return input_error(outs[i] + ": two outputs cannot use the same file");
    }
    // A page, a summary, a JUnit report, a result, a proof, or a history with or without a header.
    auto own = expect_replaceable(
        outs[i], {"--ink: #1b2128", "**to run it again**", R"(<testsuites name="assay")",
                  R"("assay-result")", R"("assay-proof")", "assay-history", R"({"index":0,"time":)",
                  R"({"index":0,"process":)"});
    if (!own) return own;
  }
  return {};
}

int convert_verb(const ConvertArgs& args) {
  auto format = format_to_write(args);
  if (!format) return fail(format.error());
  auto options = options_of(args.read);
  if (!options) return fail(options.error());
  auto file = file_to_read(args.in);
  if (!file) return fail(file.error());
  if (auto apart = no_output_is_input(*file, {args.out}); !apart) return fail(apart.error());
  SignalExit on_signal;
  auto out = OutputFile::open(args.out);
  if (!out) return fail(out.error());
  on_signal.removes((*out)->part());
  auto history = read_history(*file, *options);
  if (!history) return fail(history.error());
  if (auto sure = expect_one_reading(*history, *format); !sure) return fail(sure.error());
  if (const std::string unused = report::unused_fields_text(*history); !unused.empty())
    history->warn("no checker will use these fields; --map can give them a role: " + unused);
  for (const std::string& warning : history->warnings())
    std::fprintf(stderr, "assay: warning: %s\n", report::log_safe(report::printable(warning)).c_str());
  if (auto written = write_history(*history, std::move(*out), *format); !written)
    return fail(written.error());
  return kExitValid;
}

}  // namespace assay
