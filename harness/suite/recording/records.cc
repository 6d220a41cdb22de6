#include "harness/suite/recording/records.h"

#include <sys/stat.h>

#include <algorithm>
#include <ctime>
#include <filesystem>
#include <sstream>

#include "checkers/cluster/resource_growth.h"
#include "checkers/history/episode_lines.h"
#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/plan/describe.h"
#include "harness/plan/plan.h"
#include "harness/plan/store_set_up.h"
#include "harness/plan/upgrade.h"
#include "harness/suite/recording/seal.h"
#include "results/files/files.h"
#include "results/files/schema.h"
#include "results/stored/store.h"
#include "targets/digest/program_hash.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

constexpr const char* kBegunFile = "/begun.jsonl";

std::string relative_to(const std::string& path, const std::string& folder) {
  std::error_code error;
  const fs::path relative = fs::relative(path, folder, error);
  return error || relative.empty() ? path : relative.string();
}

std::string record_line(CertificateCell attempt) {
  attempt.earlier_attempts.clear();
  return cell_to_value(attempt).to_json();
}

// A line of begun.jsonl is a record with these two further members.
constexpr const char *kSpecMember = "spec", *kDurationMember = "expected_ms";

Value without_plan(const Value& line) {
  if (!line.is_object()) return line;
  Value::Object members = line.as_object();
  std::erase_if(members, [](const auto& one) { return one.first.text() == kSpecMember || one.first.text() == kDurationMember; });
  return Value::object(std::move(members));
}

Result<RecordLines> read_record_lines(const std::string& path,
                                      const std::function<void(const Value&, const CertificateCell&)>& on_line = {}) {
  RecordLines records;
  if (!fs::exists(path)) return records;
  auto text = read_file(path);
  if (!text) return text.error();
  std::istringstream lines(*text);
  Ledger cells;
  int number = 1;
  for (std::string line; std::getline(lines, line); ++number) {
    if (line.empty()) continue;
    auto value = parse_json(line, "");
    const auto valid = value ? validate_form(on_line ? without_plan(*value) : *value, "certificate-cell", line, "") : value.error();
    if (!valid) {  // ":1:column: what" of the line
      records.warnings.push_back(path + ":" + std::to_string(number) +
                                 valid.error().message.substr(2) + ": repeating its run");
      continue;
    }
    CertificateCell cell = cell_from_value(*value);
    if (on_line) on_line(*value, cell);
    cells.add(std::move(cell));
  }
  records.cells = cells.take_all();
  return records;
}

}  // namespace

Result<std::vector<std::pair<std::string, std::string>>> programs_of(const TestSpec& spec) {
  auto plan = spec.workload.empty() ? make_trial_plan(spec) : make_plan(spec);
  if (!plan) return plan.error();
  std::vector<std::pair<std::string, std::string>> programs;
  for (const std::string& path : binaries_of(*plan)) {
    auto hash = hash_program(path);
    if (!hash) return hash.error();
    programs.emplace_back(fs::path(path).filename(), *hash);
  }
  return programs;
}

void identify_store(const TestSpec& spec, Certificate& certificate) {
  if (auto programs = programs_of(spec)) certificate.binaries = *programs;
  const auto info = load_target(spec.target);
  const auto plan = make_trial_plan(spec);
  if (!info || !plan || !plan->starts_nodes) return;
  for (const SettingInfo& option : info->options) {
    const std::string name = info->name + "." + option.name;
    if (!option.fallback.empty() && !certificate.settings.contains(name))
      certificate.default_settings[name] = option.fallback;
  }
  certificate.store_version = store_version(*plan);
}

Result<std::string> key_of(const PlannedRun& cell) {
  auto programs = programs_of(cell.cell.spec);
  if (!programs) return programs.error();
  TestSpec spec = cell.cell.spec;
  spec.bin_dir.clear();  // the programs themselves are in the key
  std::string text = std::string(ASSAY_VERSION) + "\n" + spec_to_value(spec).to_json() + "\n";
  for (const auto& [name, hash] : *programs) text += name + " " + hash + "\n";
  return hash_text(text);
}

CertificateCell blank_record(const PlannedRun& cell) {
  const TestSpec& spec = cell.cell.spec;
  CertificateCell record;
  record.id = cell.cell.id;
  record.evidence.purpose = cell.purpose;
  record.target = spec.target;
  record.workload = spec.workload;
  if (spec.nemesis)
    for (const FaultSpec& fault : *spec.nemesis)
      record.faults += (record.faults.empty() ? "" : ",") + fault.kind;
  if (record.faults.empty()) record.faults = "none";
  record.seed = spec.seed.value_or(0);
  record.nodes = spec.nodes.value_or(0);
  record.control_for = cell.control_for;
  record.token_kind = cell.token_kind;
  return record;
}

CertificateCell record_of(const PlannedRun& cell, const std::string& key, const RunAttempt& result,
                          const Obligations& obligations, const std::string& folder) {
  CertificateCell record = blank_record(cell);
  record.key = key;
  if (result.printed["beside"].is_array())  // the worst workload stands for the run
    record.workload = std::string(result.printed.text_or("workload", ""));
  record.rechecked = result.rechecked;
  record.took_ms = to_ms(result.took);
  record.cpu_ms = to_ms(result.cpu);
  record.lost_host = result.lost_host();
  record.requirements = requirements_from_value(result.printed["requirements"]);
  record.reason = result.reason;
  record.witness = result.witness();
  const Value& operations = result.printed["operations"];
  record.ok = operations.int_or("ok", 0);
  record.fail = operations.int_or("fail", 0);
  record.info = operations.int_or("info", 0);
  if (result.verdict && result.outcome() != RunOutcome::kFailed) {
    take_verdict(*result.verdict, obligations, record);
  } else {
    record.evidence.completion = Status::kFailed;
  }
  if (result.run_folder.empty()) return record;
  record.run_folder = relative_to(result.run_folder, folder);
  record.rerun = "assay rerun " + result.run_folder;
  if (auto hash = hash_history(history_path_in(result.run_folder))) record.history_hash = *hash;
  return record;
}

void take_verdict(const Verdict& verdict, const Obligations& obligations, CertificateCell& record) {
  record.coverage.clear();
  record.spaces.clear();
  if (const Verdict* coverage = verdict.find("coverage")) {
    record.coverage.insert(coverage->counts.begin(), coverage->counts.end());
    for (const Verdict& space : coverage->children)
      for (const auto& [item, count] : space.counts) record.spaces[space.name][item] += count;
  }
  record.extent = extent_in(verdict);
  record.growth.clear();
  record.programs.clear();
  if (const Verdict* stats = verdict.find("stats"))
    for (const auto& [name, text] : stats->facts) {
      if (name == kGrowthFact) record.growth.push_back(text);
      if (name == kProgramLine) record.programs.push_back(text);
    }
  RunPurpose purpose = std::move(record.evidence.purpose);
  record.evidence = evidence_of(verdict);
  record.evidence.purpose = std::move(purpose);
  record.clauses.clear();
  for (const Obligation& obligation : obligations.guarantees) {
    RunStatus said = status_in_run(record.evidence, obligations, obligation.guarantee);
    if (obligation.is_claimed() && said.status != Status::kVacuous) record.clauses[obligation.guarantee] = std::move(said);
  }
}

void take_history(const History& history, CertificateCell& record) {
  record.ok = record.fail = record.info = 0;
  for (size_t id = 0; id < history.size(); ++id) {
    const OpType type = history[id].type();
    ++(type == OpType::kOk ? record.ok : type == OpType::kFail ? record.fail : record.info);
  }
  record.requirements = check_requirements(history);
}

bool shows_violation(const CertificateCell& record, const KnownFailures& known) {
  return !record.control_for && !without_excused(record.full_evidence(), known).findings.empty();
}

void add_missing_records(const Suite& suite, std::vector<CertificateCell>& records, const std::vector<std::string>& left_out) {
  for (const PlannedRun& cell : suite.cells)
    if (std::ranges::count(records, cell.cell.id, &CertificateCell::id) + std::ranges::count(left_out, cell.cell.id) == 0)
      records.push_back(blank_record(cell));
}

std::vector<PlannedCase> planned_cases(const CertifyRequest& request, const Suite& suite) {
  std::vector<PlannedCase> planned;
  for (const PlannedRun& cell : suite.cells) {
    planned.push_back({cell.cell.id, cell.cell.spec.target, cell.control_for, cell.purpose.beyond_claims, cell.cell.spec.set});
    std::erase_if(planned.back().settings, [&](const auto& setting) { return !request.settings.contains(setting.first); });
    planned.back().required = cell.need == Need::kRequired;
  }
  return planned;
}

std::string cells_path(const std::string& folder) { return folder + "/cells.jsonl"; }

Result<void> append_record(const std::string& folder, const CertificateCell& record) {
  for (const CertificateCell* attempt : record.attempts()) {
    if (auto added = append_file_line(cells_path(folder), record_line(*attempt)); !added)
      return added;
  }
  return {};
}

Result<void> replace_records(const std::string& folder,
                             const std::vector<CertificateCell>& records) {
  std::string text;
  for (const CertificateCell& record : records)
    for (const CertificateCell* attempt : record.attempts()) text += record_line(*attempt) + "\n";
  return write_file(cells_path(folder), text);
}

Result<RecordLines> read_records(const std::string& folder) { return read_record_lines(cells_path(folder)); }

Result<void> append_begun(const std::string& folder, const PlannedRun& run, const std::string& key) {
  CertificateCell blank = blank_record(run);
  blank.key = key;
  Value::Object line = cell_to_value(blank).as_object();
  line.emplace_back(Symbol(kSpecMember), spec_to_value(run.cell.spec));
  line.emplace_back(Symbol(kDurationMember), to_ms(run.duration));
  return append_file_line(folder + kBegunFile, Value::object(std::move(line)).to_json());
}

Result<std::vector<PlannedRun>> read_begun_runs(const std::string& folder) {
  std::vector<PlannedRun> runs;
  const auto read = read_record_lines(folder + kBegunFile, [&](const Value& line, const CertificateCell& blank) {
    PlannedRun run{.cell = {.id = blank.id}, .control_for = blank.control_for, .token_kind = blank.token_kind,
                   .purpose = blank.evidence.purpose, .duration = milliseconds(line.int_or(kDurationMember, 0))};
    if (parse_spec(line[kSpecMember].to_json(), "", run.cell.spec)) runs.push_back(std::move(run));
  });
  if (!read) return read.error();
  return runs;
}

Result<RecordLines> read_begun(const std::string& folder) { return read_record_lines(folder + kBegunFile, [](const Value&, const CertificateCell&) {}); }

Result<void> write_request(const std::string& folder, const CertifyRequest& request) {
  if (auto written = write_file(folder + "/profile.json", request.profile.text); !written) return written;
  return write_file(folder + "/certify.json", pretty_json(request_to_value(request)));
}

Result<CertifyRequest> read_request(const std::string& folder) {
  const std::string path = folder + "/certify.json";
  auto value = read_document(path, request_schema());
  if (!value) return value.error();
  CertifyRequest request = request_from_value(*value);
  if (request.shard > request.shards)
    return input_error(path + ": shard: expected at most " + std::to_string(request.shards) +
                       ", found " + std::to_string(request.shard));
  const std::string file = folder + "/profile.json", hash(value->text_or("profile_hash", ""));
  if (hash.empty() && request.rules < kRules) return request;  // the first release stored no profile
  const auto text = read_file(file);
  if (!text) return text.error();
  if (hash_text(*text) != hash)
    return input_error(fmt::format("{}: changed after the suite began: expected {}, found {}", file, hash, hash_text(*text)));
  if (request.rules < kRules) return request;
  auto profile = load_profile(file);
  if (!profile) return profile.error();
  profile->name = request.profile.name;
  request.profile = std::move(*profile);
  return request;
}

Result<CertifyRequest> read_request_to_continue(const std::string& folder) {
  auto request = read_request(folder);
  if (!request || request->rules == kRules) return request;
  return input_error(folder + ": expected a suite of this version of Assay, found one under older rules; "
                              "finish it with the version that began it, or certify again");
}

Result<Certificate> read_certificate(const std::string& path) {
  auto value = read_document(path, "certificate");
  if (!value) return value.error();
  return certificate_from_value(*value, path);
}

Result<void> write_certificate(const std::string& folder, const Certificate& certificate) {
  const std::map<std::string, std::string> files = {{"certificate.html", certificate_html(certificate)},
                                                    {"junit.xml", certificate_junit(certificate)},
                                                    {"summary.md", certificate_markdown(certificate)}};
  const std::string json = pretty_json(sealed(certificate_to_value(certificate), files));
  if (auto written = write_file(folder + "/certificate.json", json); !written) return written;
  for (const auto& [name, text] : files)
    if (auto written = write_file(folder + "/" + name, text); !written) return written;
  return {};
}

}  // namespace assay
