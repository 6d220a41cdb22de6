#include "checkers/formats/jepsen_run.h"

#include <algorithm>
#include <filesystem>
#include <functional>

#include "checkers/base/text_encoding.h"
#include "checkers/claims/consistency_model.h"
#include "checkers/formats/compressed.h"
#include "checkers/formats/edn_parser.h"
#include "checkers/formats/history_readers.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

using NamedModel = std::pair<std::string_view, std::string_view>;

// Names such as `set`, `counter` and `queue` mean different things in different tests, and are not
// here.
constexpr NamedModel kWorkloadModels[] = {{"broadcast", "broadcast"},
                                          {"echo", "echo"},
                                          {"g-counter", "g-counter"},
                                          {"g-set", "g-set"},
                                          {"kafka", "log"},
                                          {"lin-kv", "cas-register"},
                                          {"list-append", "list-append"},
                                          {"long-fork", "long-fork"},
                                          {"pn-counter", "pn-counter"},
                                          {"rw-register", "rw-register"},
                                          {"total-queue", "total-queue"},
                                          {"txn-list-append", "list-append"},
                                          {"txn-rw-register", "rw-register"},
                                          {"unique-ids", "unique-ids"},
                                          {"wr", "rw-register"}};
// Keys that only the results of one checker have.
constexpr NamedModel kResultModels[] = {{"acceptable", "pn-counter"},
                                        {"early-read-count", "long-fork"},
                                        {"final-queue", "queue"},
                                        {"stable-count", "set-full"}};
constexpr std::string_view kSideCheckers[] = {"availability", "clock", "exceptions", "html",
                                              "net",          "perf",  "stats",      "timeline"};

// Gives `take` the blocks of a file, which may also be compressed, for as long as it returns true.
// False if the file cannot be read.
bool read_blocks(const std::filesystem::path& path,
                 const std::function<bool(const std::string&)>& take) {
  for (const char* end : {"", ".gz", ".zst"}) {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(path.string() + end, ignored)) continue;
    auto source = open_source(path.string() + end);
    if (source) source = unpacked(std::move(*source));
    if (source) source = as_utf8(std::move(*source));
    while (source) {
      const Result<std::string> block = read_head(**source, 1 << 16);
      if (!block || block->empty() || !take(*block)) return block.ok();
    }
  }
  return false;
}

std::string start_of_file(const std::filesystem::path& path, size_t most) {
  std::string text;
  read_blocks(path, [&](const std::string& block) { return text.append(block).size() < most; });
  return text;
}

// Null if the text does not start with one.
Value first_edn_form(std::string_view text) {
  TextInput input(text);
  EdnParser parser(input, 0);
  return parser.next() == EdnParser::Got::kForm ? parser.take_value() : Value();
}

// The map is printed with one key per line, and holds much that no reader of EDN takes.
class TestMap {
 public:
  explicit TestMap(std::string_view log) {
    const size_t start = log.find("\n{", log.find("Running test:"));
    if (start == log.npos) return;
    size_t end = log.find('\n', start + 1);
    while (end != log.npos && log.substr(end).starts_with("\n ")) end = log.find('\n', end + 1);
    text_ = log.substr(start, end - start);
  }

  Value operator[](const std::string& key) const {
    for (size_t at = text_.find(':' + key); at != text_.npos; at = text_.find(':' + key, at + 1)) {
      const std::string_view rest = text_.substr(at + 1 + key.size());
      if (text_[at - 2] == '\n' && rest.find_first_of(" \r\n") == 0) return first_edn_form(rest);
    }
    return {};
  }

 private:
  std::string_view text_;  // from the newline before its brace
};

// The fields of a record, in each of the ways in which Jepsen prints one.
Value record_fields(const Value& record) {
  if (record.is_array() && record.as_array().size() == 2) return record.as_array()[1];
  if (!record.is_object() || record.as_object().size() != 1) return record;
  const auto& [tag, fields] = record.as_object()[0];
  return tag.text().starts_with('#') ? fields : record;
}

// Empty if it is printed without one.
std::string_view record_class(const Value& record) {
  if (record_fields(record) == record) return "";
  if (record.is_object()) return record.as_object()[0].first.text().substr(1);
  return record.as_array()[0].is_string() ? record.as_array()[0].as_text() : "";
}

bool is_foreign_model(std::string_view name) {
  constexpr std::string_view kKnown[] = {"Register", "CASRegister",  "MultiRegister",
                                         "Mutex",    "Set",          "UnorderedQueue",
                                         "NoOp",     "Inconsistent", "Wrapper"};
  const size_t dot = name.rfind('.');
  const bool is_stock = name.starts_with("knossos.") || name.starts_with("jepsen.model.");
  return dot != name.npos && !(is_stock && std::ranges::count(kKnown, name.substr(dot + 1)) > 0);
}

void find_foreign_model(const Value& results, std::string& name) {
  if (results.is_array())
    for (const Value& item : results.as_array()) find_foreign_model(item, name);
  if (!results.is_object()) return;
  for (const auto& [key, value] : results.as_object()) {
    if ((key.text() == "model" || key.text() == "final-queue") &&
        is_foreign_model(record_class(value)))
      name = record_class(value);
    find_foreign_model(value, name);
  }
}

// Also in the results of composed and independent checkers.
bool has_result_key(const Value& results, std::string_view key) {
  if (!results.is_object()) return false;
  return std::ranges::any_of(results.as_object(), [&](const auto& member) {
    return member.first.text() == key || has_result_key(member.second, key);
  });
}

std::optional<JepsenValidity> validity_of(const Value& results) {
  const Value& valid = results["valid?"];
  if (valid == Value("unknown")) return JepsenValidity::kUnknown;
  if (!valid.is_bool()) return std::nullopt;
  return valid.as_bool() ? JepsenValidity::kValid : JepsenValidity::kInvalid;
}

std::optional<JepsenVerdict> verdict_in(const Value& results) {
  const std::optional<JepsenValidity> overall = validity_of(results);
  if (!overall) return std::nullopt;
  JepsenVerdict verdict{.overall = *overall};
  std::optional<JepsenValidity> workload;
  for (const auto& [name, part] : results.as_object()) {
    const std::optional<JepsenValidity> validity = validity_of(part);
    if (std::ranges::count(kSideCheckers, name.text()) == 0) {
      workload = std::max(workload, validity);
    } else if (validity && validity != JepsenValidity::kValid) {
      verdict.side_failures.emplace_back(name.text());
    }
  }
  verdict.workload = verdict.side_failures.empty() ? *overall : workload.value_or(*overall);
  return verdict;
}

void choose_model(const TestMap& test, const Value& results, std::string_view test_name,
                  JepsenRun& run) {
  // The folder has the test's name, unless it was copied.
  const std::pair<Value, const char*> names[] = {{test["workload"], "the workload in jepsen.log"},
                                                 {test["name"], "the test's name in jepsen.log"},
                                                 {test_name, "the name of the parent folder"}};
  for (const auto& [name, source] : names) {
    if (!name.is_string()) continue;
    const auto* known = std::ranges::find(kWorkloadModels, name.as_text(), &NamedModel::first);
    if (known == std::end(kWorkloadModels)) break;
    run.model = known->second;
    run.model_source = source;
    run.has_independent_keys = known->first == "lin-kv";
    return;
  }
  if (record_class(test["model"]).ends_with(".UnorderedQueue") &&
      !has_result_key(results, "recovered")) {
    run.model = "queue";
    run.model_source = "the model in jepsen.log";
  }
  for (const auto& [key, model] : kResultModels) {
    if (!has_result_key(results, key)) continue;
    run.model = model;
    run.model_source = "the checker's output in results.edn";
  }
}

void take_options(const TestMap& test, JepsenRun& run) {
  if (const Value model = record_fields(test["model"]); model.is_object()) {
    for (const auto& [field, value] : model.as_object())
      if (field.text() == "value" && value.is_scalar()) run.initial = value;
  }
  Value models = test["consistency-models"];
  if (models.is_null()) models = test["expected-consistency-model"];
  if (models.is_null()) models = test["expected-consistency-models"];
  // Tests also use this name for a setting of their store.
  if (const Value one = test["consistency-model"];
      models.is_null() && one.is_string() && parse_consistency_model(std::string(one.as_text())))
    models = one;
  if (!models.is_array()) models = Value::array({models});
  for (const Value& model : models.as_array())
    if (model.is_string()) run.consistency_models.emplace_back(model.as_text());
  if (const Value total = test["total-amount"]; total.is_int()) run.total_amount = total.as_int();
  run.negative_balances = test["negative-balances?"] == Value(true);
}

void collect_runs(const std::filesystem::path& folder, int depth, std::vector<std::string>& runs) {
  namespace fs = std::filesystem;
  std::error_code failure, ignored;
  for (fs::directory_iterator entry(folder, failure); !failure && entry != fs::directory_iterator();
       entry.increment(failure)) {
    if (!fs::is_directory(entry->symlink_status(ignored))) continue;
    if (jepsen_history_in(entry->path())) {
      runs.push_back(entry->path());
    } else if (depth > 1) {
      collect_runs(entry->path(), depth - 1, runs);
    }
  }
}

}  // namespace

JepsenRun parse_jepsen_run(std::string_view log, std::string_view results_text,
                           std::string_view test_name) {
  JepsenRun run;
  const TestMap test(log);
  const Value results = first_edn_form(results_text);
  choose_model(test, results, test_name, run);
  if (has_result_key(results, "final-queue") && has_result_key(results, "recovered"))
    run.second_model = run.model == "queue" ? "total-queue" : "queue";
  find_foreign_model(results, run.foreign_model);
  find_foreign_model(Value::object({{Symbol("model"), test["model"]}}), run.foreign_model);
  take_options(test, run);
  run.hides_initial = run.model.empty() && !run.initial && has_result_key(results, "configs");
  run.verdict = verdict_in(results);
  run.names_its_check = !run.model.empty() || !test["model"].is_null() ||
                        has_result_key(results, "configs") || has_result_key(results, "model");
  if (!run.verdict && !results_text.empty())
    run.warnings.emplace_back("results.edn has no verdict that Assay can read");
  return run;
}

JepsenRun read_jepsen_run(const std::string& folder) {
  constexpr size_t kLogBytes = size_t{1} << 20, kResultBytes = size_t{16} << 20;
  std::error_code ignored;
  const std::filesystem::path path = std::filesystem::canonical(folder, ignored);
  return parse_jepsen_run(start_of_file(path / "jepsen.log", kLogBytes),
                          start_of_file(path / "results.edn", kResultBytes),
                          path.parent_path().filename().string());
}

std::optional<JepsenLog> read_jepsen_log(const std::string& folder) {
  constexpr size_t kLineMax = 1000;
  JepsenLog log;
  std::string line;
  const auto take = [&](const std::string& block) {
    for (const char c : block) {
      if (c != '\n' && c != '\r') {
        if (line.size() < kLineMax) line += c;
        continue;
      }
      log.ending.note(line);
      log.has_operations = log.has_operations || has_type_column(line);
      line.clear();
    }
    return true;
  };
  if (!read_blocks(std::filesystem::path(folder) / "jepsen.log", take)) return std::nullopt;
  take("\n");
  return log;
}

std::vector<std::string> jepsen_runs_below(const std::string& folder) {
  constexpr int kDepthBelow = 8;
  std::vector<std::string> runs;
  collect_runs(folder, kDepthBelow, runs);
  std::ranges::sort(runs);
  return runs;
}

}  // namespace assay
