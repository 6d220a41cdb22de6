#include "harness/suite/certify/certify.h"

#include <algorithm>
#include <chrono>
#include <ctime>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/base/json_text.h"
#include "checkers/witness/words.h"
#include "harness/plan/describe.h"
#include "harness/plan/plan.h"
#include "harness/signal_flag.h"
#include "harness/suite/certify/store_programs.h"
#include "harness/suite/certify/unrecorded_runs.h"
#include "harness/suite/executing/slurm_executor.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/choosing/tracer_trials.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/suite_loop.h"
#include "results/files/files.h"
#include "results/report/certificate_lines.h"
#include "results/report/markup.h"
#include "results/report/report.h"
#include "results/stored/store.h"
#include "results/report/unusual_lines.h"
#include "targets/api/target.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

ExitCode failed(const Error& error, Console& console) {
  console.error(error.message);
  return exit_code(error);
}

std::string resume_command(const std::string& folder, std::vector<std::string> arguments = {}) {
  arguments.insert(arguments.begin(), {"assay", "certify", "--resume", folder});
  return shell_line(arguments);
}

std::string try_command(const CertifyRequest& request) {
  std::vector<std::string> words{"assay", "try", request.target};
  const auto info = load_target(request.target);
  for (const auto& [path, value] : request.settings)
    if (info && path.starts_with(info->name + ".")) words.insert(words.end(), {"--set", path + "=" + value});
  return shell_line(words);
}

// Shorter, if it lies below the working directory.
std::string shown_path(const std::string& path) {
  std::error_code ignored;
  const std::string relative = fs::path(path).lexically_relative(fs::current_path(ignored));
  return relative.empty() || relative.starts_with('.') || relative.starts_with('-') ? path : relative;
}

void print_certificate(const Certificate& certificate, const CertifyRequest& request, const KnownFailures& known,
                       const std::string& path, const std::string& resume, Console& console) {
  // The exit code follows this note, and not the verdict.
  const std::string note = report::printable(report::known_failures_note(certificate));
  if (console.brief())
    return console.say(report::printable(fmt::format("{}: {} ({})", report::headline_word(certificate),
                                                     certificate.assessment.actual.reason, path)) +
                       (note.empty() ? "" : ". " + note));
  const std::string folder = shown_path(path);
  std::string next;
  if (certificate.assessment.apart_from_known.verdict == Status::kValid)
    next = gate_command(folder, request, certificate, known.file);
  if (std::ranges::count(certificate.cells, Status::kNotRun, &CertificateCell::status) > 0 ||
      certificate.budget.stop.value_or(SuiteStop{}).cause >= StopCause::kSignal)
    next = resume;
  if (const CertificateCell* problem = first_problem(certificate))
    next = is_violation(problem->status()) && !problem->control_for ? "assay shrink " + shell_word(folder)
                                                                    : "assay rerun " + shell_word(folder + "/" + problem->run_folder);
  const bool has_proposal =
      std::ranges::any_of(certificate.assessment.failures, [](const FailureGroup& one) { return !one.proposal.empty(); });
  const std::string end = fmt::format("{}\nReport: {}/certificate.html{}{}",
                                      has_proposal ? "\nUntil the fix: summary.md proposes entries for --known-failures" : "",
                                      report::printable(folder),
                                      next.empty() ? "" : "\nNext: " + report::printable(next), note.empty() ? "" : "\n" + note);
  const TextOptions screen = console.text_options();
  console.say(certificate_summary(certificate, screen) + end, certificate_text(certificate, screen) + end);
}

// The state only steers, so failing to store it changes no exit code.
void update_state(const std::string& file, const std::string& folder, Certificate& night, Console& console) {
  if (file.empty()) return;
  const auto add = [&](NightState& state) { night.nights = state.add(night, folder); };
  if (const auto written = update_night_state(file, add, console); !written) console.error("warning: " + written.error().message);
}

std::vector<CertificateCell> with_attempts(std::vector<CertificateCell> records,
                                           const std::vector<CertificateCell>& attempts) {
  Ledger ledger(std::move(records));
  for (const CertificateCell& attempt : attempts) ledger.add(attempt);
  return ledger.take_all();
}

Result<LoopResult> run_with_or_without_tracing(CertifyRequest& request,
                                                 const CertifyOptions& options,
                                                 const std::string& folder,
                                                 std::chrono::steady_clock::time_point began,
                                                 Console& console) {
  LoopOptions loop{.folder = folder,
                       .jobs = options.jobs,
                       .policy = {.known = options.known_failures,
                                  .fail_fast = options.fail_fast,
                                  .explores = !is_flawed_design(request),
                                  .explains = request.backend != BackendKind::kSim && !is_flawed_design(request),
                                  .tries_untraced = true,
                                  .diagnosis_time = options.control_time},
                       .storage = options.storage,
                       .max_time = options.max_time,
                       .earlier = read_night_state(options.state, console)};
  for (;; loop.policy.tries_untraced = false) {
    const auto executor = options.slurm ? make_slurm_executor(folder, *options.slurm, console)
                                        : make_process_executor(folder);
    if (!executor) return executor.error();
    // Only now have the tasks of a killed driver ended, and their histories stopped growing.
    if (auto earlier = record_unrecorded(request, folder, console); !earlier) return earlier.error();
    loop.used = {std::chrono::nanoseconds(std::chrono::steady_clock::now() - began).count()};
    auto result = run_loop(request, loop, **executor, console);
    if (!result) return result;
    const auto late = record_unrecorded(request, folder, console);
    if (!late && !result->disk_filled) return late.error();
    if (late) result->records = with_attempts(std::move(result->records), *late);
    if (!result->tracer_crashes) return result;
    console.error(
        "warning: the store fails only while Assay traces it, so the suite begins again untraced");
    set_aside_traced_runs(result->records, *result->tracer_crashes);
    auto changed = turn_off_tracing(request, "tracing breaks the store");
    if (changed) changed = replace_records(folder, result->records);
    if (changed) changed = write_request(folder, request);
    if (!changed) return changed.error();
  }
}

// A run that cannot be read leaves its failure with the witness of the record.
report::FailureStory story_in(const std::string& run_folder, const Failure& failure) {
  const auto history = read_history(history_path_in(run_folder));
  const auto run = stored_verdict(run_folder);
  if (!history || !run) return {};
  // Without the other checkers, an outage can lead although the run is invalid.
  Verdict part{.name = run->name};
  for (const Verdict& checker : run->children)
    if (failure.example.check.substr(0, failure.example.check.find('/')) == checker.name) part.add(checker);
  const Verdict verdict = led_by(part.children.empty() ? *run : part, failure.example);
  RunInfo info;
  report::read_crash_logs(run_folder, *history, info);
  const Report report(*history, verdict, info);
  report::FailureStory story = report::story_of(report, failure);
  story.picture = report::failure_picture(report);
  if (!failure.example.is_crash())
    report::add_rows(story.facts, "unusual line", lines_in_no_valid_run(run_folder, {}, failure.example.time), 1);
  return story;
}

void tell_failures(const std::string& folder, Certificate& certificate) {
  constexpr size_t kFailuresMax = 8;
  for (const Failure& failure : certificate.assessment.new_failures)
    if (certificate.stories.size() < kFailuresMax)
      certificate.stories.push_back(story_in(folder + "/" + failure.runs.front().run_folder, failure));
}

// What shards of one suite have in common. Machines may lack the same fault for different reasons.
Value shared_by_shards(CertifyRequest request) {
  for (auto& [fault, why] : request.unavailable_faults) why.clear();
  request.time_limit = {};  // --resume may have changed it
  return request_to_value(request);
}

std::string merge_remedy(const CertifyRequest& first, const CertifyRequest& other) {
  if (first.seed != other.seed) return "; give every part the same --seed";
  for (const auto& [one, rest] : {std::pair(&first, &other), {&other, &first}})
    for (const auto& [fault, why] : one->unavailable_faults)
      if (!rest->unavailable_faults.contains(fault))
        return fmt::format("; only one of them lacked {} ({})", fault, why);
  return "";
}

}  // namespace

bool is_flawed_design(const CertifyRequest& request) {
  const TargetInfo* info = find_target(request.target);
  return info != nullptr && !(info->expected.invalid.empty() && info->expected.blocked.empty());
}

ExitCode certify(const CertifyOptions& options, Console& console, Certificate* made) {
  const auto began = std::chrono::steady_clock::now();
  const std::time_t started = std::time(nullptr);
  const SignalFlag signals;  // from here on, a signal leaves a certificate
  const auto folder = open_suite_folder(options, console);
  if (!folder) return failed(folder.error(), console);
  CertifyRequest request = folder->request;
  console.note(fmt::format("seed {}, folder {}", request.seed, folder->path));
  auto result = run_with_or_without_tracing(request, options, folder->path, began, console);
  if (!result) return failed(result.error(), console);

  add_missing_records(result->suite, result->records, result->budget.left_out);
  Certificate certificate = make_certificate(request, result->suite, std::move(result->records), options.known_failures,
                                             result->budget);
  certificate.assay_version = ASSAY_VERSION;
  certificate.started = utc_stamp(started);
  certificate.host = (options.slurm ? "Slurm, submitted from " : "") + describe_host();
  identify_store(target_spec(request), certificate);
  add_programs_that_ran(certificate);
  certificate.code_coverage = count_functions(read_code_coverage(folder->path));
  tell_failures(folder->path, certificate);
  if (request.shards == 1) update_state(options.state, folder->path, certificate, console);
  const auto written = write_certificate(folder->path, certificate);
  console.note(disk_use_line(folder->path, certificate));
  std::string resume = resume_command(folder->path, options.unstored_arguments);
  // A suite that this limit has ended is resumed to get past it.
  if (result->end == SuiteEnd::kInterrupted && options.max_time != kNever)
    resume += fmt::format(" --max-time {}s", std::max<int64_t>(1, to_ms(options.max_time) / 1000));
  if (result->start_failure.empty()) {
    print_certificate(certificate, request, options.known_failures, folder->path, resume, console);
  } else {
    console.say(report::printable("FAILED: the store cannot start: " + result->start_failure) +
                (console.brief() ? "" : "\nNext: " + report::printable(try_command(request))));
  }
  if (console.json()) std::fputs(pretty_json(certificate_to_value(certificate)).c_str(), stdout);
  if (made) *made = certificate;
  ExitCode code = exit_code(certificate.assessment.apart_from_known.verdict);
  if (result->end == SuiteEnd::kInterrupted) {
    console.error(fmt::format("interrupted: continue with `{}`", resume));
    if (!is_violation(certificate.assessment.apart_from_known.verdict)) code = kExitInterrupted;
  }
  if (result->end == SuiteEnd::kLostHost) console.error(fmt::format("when the host is back, continue with `{}`", resume));
  if (result->disk_filled) return worse(code, kExitHarness);
  return worse(code, written ? kExitValid : failed(written.error(), console));
}

ExitCode merge_certificates(const std::vector<std::string>& folders, const std::string& out,
                            const KnownFailures& known, const std::string& state_file, Console& console) {
  std::optional<CertifyRequest> request;
  std::vector<CertificateCell> records;
  const std::string to = fs::absolute(out).lexically_normal().string();
  if (fs::exists(to)) return failed(input_error(to + ": the output folder already exists"), console);
  std::map<std::string, size_t> positions;  // in `records`, by test case
  Certificate versions;
  CertificateBudget budget;
  std::map<std::string, SuiteStop> stops;  // by shard, which may have been started twice
  for (const std::string& folder : folders) {
    auto one = read_request_to_continue(folder);
    if (!one) return failed(one.error(), console);
    one->shard = one->shards = 1;
    one->bin_dir.clear();
    if (request && shared_by_shards(*request) != shared_by_shards(*one))
      return failed(input_error(fmt::format("{}: its suite options differ from those of {}{}", folder, folders.front(),
                                            merge_remedy(*request, *one))), console);
    auto part = read_certificate(folder + "/certificate.json");
    if (!part) return failed(part.error(), console);
    if (auto refused = unrecorded_runs_of(*part, folder); !refused.empty())
      return failed(input_error(folder + ": " + refused), console);
    // A program that ran in only one part is no difference.
    const auto is_other_build = [&](const HashedFile& file) {
      return std::ranges::count(versions.binaries, file) == 0 &&
             std::ranges::count(versions.binaries, file.first, &HashedFile::first) > 0;
    };
    if (request && (std::ranges::any_of(part->binaries, is_other_build) ||
                    part->assay_version != versions.assay_version))
      return failed(input_error(folder + ": its programs or Assay version differ from those of " + folders.front()), console);
    versions = *part;
    budget.time = std::max(budget.time, part->budget.time);
    budget.needed = std::max(budget.needed, part->budget.needed);
    budget.left_out.insert(budget.left_out.end(), part->budget.left_out.begin(), part->budget.left_out.end());
    const SuiteStop stop = part->budget.stop.value_or(SuiteStop{});
    if (!stops.contains(part->shard) || stop.cause < stops[part->shard].cause) stops[part->shard] = stop;
    if (request) one->time_limit = std::min(one->time_limit, request->time_limit);
    request = std::move(*one);
    const auto relocate = [&](CertificateCell& run) {
      if (!run.run_folder.empty()) run.run_folder = fs::relative(fs::absolute(folder) / run.run_folder, to).string();
    };
    for (CertificateCell& cell : part->cells) {
      relocate(cell);
      for (CertificateCell& attempt : cell.earlier_attempts) relocate(attempt);
      const auto same = records.begin() + positions.try_emplace(cell.id, records.size()).first->second;
      if (same == records.end()) {
        records.push_back(std::move(cell));
      } else if (same->status() == Status::kNotRun) {
        *same = std::move(cell);
      } else if (cell.status() != Status::kNotRun) {
        return failed(input_error(folder + ": the test case " + cell.id + " appears in more than one folder"), console);
      }
    }
  }
  if (!request) return failed(input_error("merge: expected the folders of a suite's parts"), console);
  budget.stop = std::ranges::max_element(stops, {}, [](const auto& shard) { return shard.second.cause; })->second;
  request->bin_dir = own_folder();
  auto suite = make_suite(*request, 0);
  if (!suite) return failed(suite.error(), console);
  if (auto made = make_folders(to); !made) return failed(made.error(), console);
  std::erase_if(budget.left_out, [&](const std::string& id) { return positions.contains(id); });
  add_missing_records(*suite, records, budget.left_out);
  Certificate certificate = make_certificate(*request, *suite, std::move(records), known, budget);
  certificate.assay_version = versions.assay_version;
  certificate.binaries = versions.binaries;
  add_programs_that_ran(certificate);
  certificate.store_version = versions.store_version;
  certificate.default_settings = versions.default_settings;
  certificate.started = versions.started;
  certificate.host = versions.host;
  CodeCoverage coverage;
  for (const std::string& folder : folders) add_coverage(coverage, read_code_coverage(folder));
  certificate.code_coverage = count_functions(coverage);
  if (auto written = write_code_coverage(to, coverage); !written) return failed(written.error(), console);
  tell_failures(to, certificate);
  update_state(state_file, to, certificate, console);
  if (auto written = write_request(to, *request); !written) return failed(written.error(), console);
  for (const CertificateCell& cell : certificate.cells)
    if (auto kept = append_record(to, cell); !kept) return failed(kept.error(), console);
  if (auto written = write_certificate(to, certificate); !written) return failed(written.error(), console);
  print_certificate(certificate, *request, known, to, resume_command(to), console);
  return with_requirements(exit_code(certificate.assessment.apart_from_known.verdict), all_met(certificate.requirements));
}

}  // namespace assay
