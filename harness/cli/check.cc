#include <unistd.h>

#include <filesystem>
#include <memory>
#include <optional>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/base/output_file.h"
#include "checkers/history/unfinished.h"
#include "checkers/txn/isolation.h"
#include "checkers/foreign/checking.h"
#include "harness/cli/check_store.h"
#include "harness/cli/jepsen_folder.h"
#include "harness/cli/stored_run.h"
#include "harness/cli/verbs.h"
#include "harness/cli/watchdog.h"
#include "harness/console.h"
#include "harness/plan/piped_program.h"
#include "harness/print_report.h"
#include "harness/render.h"
#include "harness/signal_exit.h"
#include "harness/signal_flag.h"
#include "results/files/files.h"
#include "results/files/proof_file.h"
#include "results/report/html.h"
#include "results/report/markup.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

Result<Conventions> conventions_of(const CheckArgs& args) {
  Conventions conventions;
  if (args.model == "") return input_error("--model: expected the name of a model, found \"\"");
  conventions.model = args.model;
  conventions.key = args.key;
  conventions.key_field = args.key_field;
  conventions.checkers = args.checkers;
  conventions.format = history_format(args.read.from).value_or(HistoryFormat::kGuess);
  if (!args.read.independent.empty()) conventions.independent = args.read.independent == "yes";
  if (!args.read.order.empty())
    conventions.order = args.read.order == "time" ? EventOrder::kTime : EventOrder::kLines;
  for (const std::string& name : args.consistency_models) {
    if (const auto model = parse_consistency_model(name); !model)
      return input_error("--consistency-models: " + model.error().message);
  }
  conventions.consistency_models = args.consistency_models;
  conventions.anomalies = args.anomalies;
  auto renames = renames_of(args.read);
  if (!renames) return renames.error();
  conventions.renames = std::move(*renames);
  auto mapping = mapping_of(args.read);
  if (!mapping) return mapping.error();
  conventions.mapping = std::move(*mapping);
  conventions.total_amount = args.total_amount;
  conventions.negative_balances = args.negative_balances;
  conventions.prove = args.proof.has_value();
  if (args.failed_cas) conventions.failed_cas_observes = *args.failed_cas == "observe";
  if (args.null_read) conventions.null_read_is_value = *args.null_read == "value";
  if (args.initial) {
    auto value = parse_value(*args.initial);
    if (!value) return input_error("--initial: " + value.error().message);
    conventions.initial = std::move(*value);
  }
  return conventions;
}

// Its command; empty unless --model is a path.
Result<std::vector<std::string>> model_program(const CheckArgs& args) {
  const std::string path = args.model.value_or("");
  if (!names_model_program(path) && args.key_field)
    return input_error("--key-field: expected a program as --model, found none");
  if (!names_model_program(path)) return std::vector<std::string>();
  if (args.initial || args.failed_cas || args.null_read || args.proof)
    return input_error("--model: expected a built-in model with --initial, --failed-cas, --null-read or --proof, found a program");
  return model_command(path);
}

Result<CheckLimits> limits_of(const CheckArgs& args, const SignalFlag& signalled) {
  CheckLimits limits;
  limits.jobs = args.jobs;
  limits.interrupted = signalled.flag();
  if (args.budget) {
    const bool is_number = args.budget->find_first_not_of("0123456789.") == std::string::npos;
    auto time = parse_duration(*args.budget);
    if (const auto in_seconds = parse_duration(*args.budget + "s"); is_number && in_seconds) time = in_seconds;
    if (!time) return input_error("--budget: " + time.error().message);
    limits.time = *time;
    limits.time_grows = false;
    limits.time_includes_reading = true;
  }
  if (args.read.memory) {
    auto size = parse_size(*args.read.memory);
    if (!size) return size.error();
    limits.memory_bytes = *size;
  }
  return limits;
}

// A run folder, when PATH is one; `file` is that of the history otherwise.
Result<std::optional<RunFolder>> folder_of(const std::string& path, std::string& file) {
  auto found = history_file(path);
  if (!found) return found.error();
  if (*found) {
    file = **found;
    return std::optional<RunFolder>();
  }
  auto folder = RunFolder::open(path, std::string(kDefaultRuns));
  if (std::error_code ignored; !folder && std::filesystem::is_directory(path, ignored))
    return input_error(folder.error().message +
                       ", and no history.edn, history.txt or jepsen.log is in or below it");
  if (!folder) return folder.error();
  if (auto stored = folder->stored_history(); !stored) return stored.error();
  return std::optional<RunFolder>(std::move(*folder));
}

// The runs below PATH, if it is a folder and not itself a run.
std::vector<std::string> runs_of_store(const std::string& path) {
  std::error_code ignored;
  if (path == "-" || !std::filesystem::is_directory(path, ignored) || jepsen_history_in(path) ||
      std::filesystem::exists(history_path_in(path), ignored))
    return {};
  return jepsen_runs_below(path);
}

void print_choices(const JepsenFolder& folder, const std::string& file, const History& history,
                   Console& console) {
  for (const std::string& warning : folder.warnings()) console.note("warning: " + warning);
  if (console.brief()) return;
  console.say("Checked " + report::printable(file));
  for (const std::string& setting : folder.settings(history))
    console.say("  with " + report::printable(setting));
}

void print_recorded_verdict(const JepsenFolder& folder, Word word, Console& console) {
  if (const std::optional<bool> agrees = folder.agrees_with(word); agrees && !console.brief())
    console.say(fmt::format("In results.edn: {}, which {} with Assay's verdict.",
                            folder.recorded_verdict(), *agrees ? "agrees" : "does not agree"));
}

// What is to be written besides the verdict, opened before the work.
struct Outputs {
  std::unique_ptr<OutputFile> page;
  std::unique_ptr<OutputFile> proof;
};

Result<void> open_output(const std::optional<std::string>& path,
                         std::unique_ptr<OutputFile>& file) {
  if (!path) return {};
  auto opened = OutputFile::open(*path);
  if (!opened) return opened.error();
  file = std::move(*opened);
  return {};
}

Result<Outputs> open_outputs(const CheckArgs& args) {
  Outputs outputs;
  if (auto page = open_output(args.out, outputs.page); !page) return page.error();
  if (auto proof = open_output(args.proof, outputs.proof); !proof) return proof.error();
  return outputs;
}

Result<void> write_whole(OutputFile& file, const std::string& text) {
  if (auto written = file.write(text); !written) return written;
  return file.close();
}

// The page says how it comes again, where there is no run that could.
std::string page_of(const CheckArgs& args, const Checked& checked, RunInfo info) {
  if (info.rerun.empty() && args.path != "-") info.rerun = "assay " + shell_line(args.arguments);
  return html_report(Report(checked.history, checked.verdict, info));
}

ReportLinks links_of(const CheckArgs& args, const RunInfo& info) {
  ReportLinks links;
  if (args.out && *args.out != "-") links.page = *args.out;
  if (info.spec.is_object() && !args.is_partial()) links.run_folder = info.folder;
  if (!args.out && args.path != "-") links.page_command = "assay " + shell_line(args.arguments) + " --html -o report.html";
  return links;
}

Console console_for(const CheckArgs& args) {
  const bool taken = args.out == "-" || args.proof == "-";  // standard output
  return Console({.json = args.voice.json || taken,
                  .verbosity = args.voice.verbosity,
                  .color = args.voice.color});
}

// Reports a check that a limit cut short. `refuted`: only the witness was still missing.
ExitCode report_limit(const CheckArgs& args, const TestSpec& expectations, Limit limit, bool refuted,
                      const std::string& detail = "") {
  if (limit == Limit::kSignal) {
    console_for(args).error(refuted ? "interrupted; the history violates its model" : "interrupted");
    return refuted ? kExitInvalid : kExitInterrupted;
  }
  const std::string name = limit == Limit::kTime ? "time budget" : "memory limit";
  const std::string remedy = limit == Limit::kTime ? "--budget" : "--memory";
  Verdict verdict{.name = "run", .safety = refuted ? Safety::kInvalid : Safety::kUnknown};
  verdict.reason = (refuted ? "the history violates its model, but no witness was ready within the "
                            : "not decided within the ") +
                   name + "; raise " + remedy + detail;
  const History none;
  const RunInfo info;
  const Report report(none, verdict, info);
  console_for(args).say(report.headline.word + ": " + report::printable(report.headline.sentence));
  if (args.voice.json) std::fputs(json_report(report).c_str(), stdout);
  std::fflush(stdout);
  // Nothing is known of single checkers.
  const bool expects_of_run = expectations.expect.size() == 1 && expectations.expect.begin()->first.empty();
  std::string mismatch;
  if (expectations.expect.empty() || expects_of_run)
    return expected_exit_code(verdict, {expectations.expect.begin(), expectations.expect.end()}, &mismatch);
  return kExitUnknown;
}

std::unique_ptr<Watchdog> enforce(const CheckLimits& limits, const Outputs& outputs,
                                  std::function<ExitCode(Limit)> report) {
  return std::make_unique<Watchdog>(limits, [&outputs, report](Limit limit) {
    for (const auto* output : {&outputs.page, &outputs.proof})
      if (*output && !(*output)->part().empty()) ::unlink((*output)->part().c_str());
    ::_exit(report(limit));
  });
}

Result<void> outputs_spare_inputs(const CheckArgs& args, const std::string& file,
                                  const std::optional<RunFolder>& folder) {
  std::vector<std::string> inputs{file};
  if (folder) {
    for (const char* name : {"verdict.json", "spec.json"}) inputs.push_back(folder->file(name));
  }
  if (!folder && file != args.path)
    inputs.insert(inputs.end(), {args.path + "/results.edn", args.path + "/jepsen.log"});
  for (const std::string& input : inputs) {
    auto apart = no_output_is_input(input, {args.out.value_or(""), args.proof.value_or("")});
    if (!apart) return apart;
  }
  return {};
}

RunInfo info_of_check(const Checked& checked, const std::optional<RunFolder>& folder) {
  RunInfo info;
  if (folder) {
    if (auto spec = folder->read_spec()) {
      take_spec(*spec, info);
    } else {
      std::fprintf(stderr, "assay: warning: %s\n", spec.error().message.c_str());
    }
    info.folder = folder->path();
    info.rerun = "assay rerun " + info.folder;
    info.link_base = std::filesystem::absolute(info.folder);
    collect_logs(*folder, checked.history, checked.verdict, info);
  }
  info.assay_version = ASSAY_VERSION;
  info.read_time = checked.read_time;
  info.check_time = checked.check_time;
  info.decide_time = checked.decide_time;
  return info;
}

void print_check(const Report& report, const std::optional<JepsenFolder>& jepsen,
                 const std::string& file, const std::string& mismatch, Console& console,
                 bool as_json) {
  for (const std::string& warning : report.history.warnings())
    console.note("warning: " + report::printable(warning));
  if (const Value& why = report.history.header().raw[kUnfinished];
      why.is_string() && report.verdict.word() == Word::kInvalid)
    console.note("warning: " + report::printable(why.as_text()));
  if (jepsen) print_choices(*jepsen, file, report.history, console);
  print_report(report, console);
  Value::Object more;
  if (jepsen) {
    print_recorded_verdict(*jepsen, report.verdict.word(), console);
    more.emplace_back(Symbol("jepsen"), jepsen->to_value(report.history, report.verdict.word()));
  }
  if (!mismatch.empty()) console.say(mismatch);
  if (as_json) std::fputs(json_report(report, more).c_str(), stdout);
}

// As the run's own verdict, unless the check was of a part of it or otherwise than recorded, or says
// less than the one that is there.
Result<void> keep_verdict(const RunFolder& folder, const CheckArgs& args, const Checked& checked,
                          bool interrupted) {
  const bool is_less = interrupted || checked.verdict.word() == Word::kUnknown;
  const bool is_kept = folder.read_verdict().ok() && is_less;
  // A folder without a run file may be anybody's.
  const bool is_own =
      folder.read_spec() || expect_replaceable(folder.verdict_path(), {R"("assay-verdict")"});
  if (!args.is_partial() && !is_kept && is_own)
    return folder.write_verdict(checked.verdict, checked.history);
  if (args.voice.verbosity >= 0) {
    std::fprintf(stderr, "assay: %s was not updated: the check %s\n",
                 folder.file("verdict.json").c_str(),
                 !is_own   ? "found a file there that Assay did not write"
                 : is_kept ? "was undecided"
                           : "covered only part of the run or used different options");
  }
  return {};
}

}  // namespace

int check_verb(const CheckArgs& args) {
  auto conventions = conventions_of(args);
  if (!conventions) return fail(conventions.error());
  const auto command = model_program(args);
  if (!command) return fail(command.error());
  if (!command->empty()) conventions->model.reset();
  const SignalFlag signalled;
  auto limits = limits_of(args, signalled);
  if (!limits) return fail(limits.error());
  if (args.voice.json + (args.out == "-") + (args.proof == "-") > 1) {
    return fail(input_error("only one of --json, -o - and --proof - can write to standard output"));
  }
  TestSpec expectations;
  if (args.expect) {
    if (auto set = set_option(expectations, "expect", *args.expect); !set) return fail(set.error());
  }
  if (const std::vector<std::string> runs = runs_of_store(args.path); !runs.empty()) {
    if (args.out || args.proof || args.expect)
      return fail(input_error(fmt::format("{}: expected one run for --html, --proof or --expect, found a folder of {}",
                                          args.path, runs.size())));
    return check_store(args, runs, *conventions, *command, *limits);
  }
  PipedProgramOptions piped;
  if (args.voice.verbosity > 0)
    piped.on_output = [](std::string_view line) { std::fprintf(stderr, "model: %s\n", report::printable(line).c_str()); };
  const auto program = command->empty() ? nullptr : piped_program(*command, piped);
  conventions->program = program.get();
  std::string file;
  auto folder = folder_of(args.path, file);
  if (!folder) return fail(folder.error());
  std::optional<JepsenFolder> jepsen;
  if (!*folder && file != args.path) *conventions = jepsen.emplace(args.path, file, *conventions).conventions();

  if (*folder) file = (*folder)->history_path();
  if (auto apart = outputs_spare_inputs(args, file, *folder); !apart) return fail(apart.error());
  std::optional<SignalExit> while_reading(std::in_place);
  auto outputs = open_outputs(args);
  if (!outputs) return fail(outputs.error());
  for (const auto* output : {&outputs->page, &outputs->proof}) {
    if (*output && !(*output)->part().empty()) while_reading->removes((*output)->part());
  }
  std::atomic<bool> refuted = false;
  limits->refuted = [&] { refuted = true; };
  const auto at_limit = [&](Limit limit) { return report_limit(args, expectations, limit, refuted); };
  auto watchdog = enforce(*limits, *outputs, at_limit);
  limits->has_read = [&](Nanos allowed) {
    while_reading.reset();
    if (limits->time_includes_reading) return;
    CheckLimits from_now = *limits;
    from_now.time = allowed * 2;  // the default leaves time for the reports of a long history
    from_now.time_includes_reading = true;
    watchdog.reset();
    watchdog = enforce(from_now, *outputs, at_limit);
  };
  // One line has no room for a witness, unless something else is written too.
  limits->explains = args.voice.verbosity >= 0 || args.voice.json || args.out || args.proof || *folder;
  auto checked = check_file(file, *conventions, *limits);
  if (!checked) {
    watchdog.reset();
    if (!checked.error().over_memory_limit) return fail(checked.error());
    return report_limit(args, expectations, Limit::kMemory, false, " (" + checked.error().message + ")");
  }

  RunInfo info = info_of_check(*checked, *folder);
  info.interrupted = *signalled.flag();
  std::string mismatch;
  ExitCode code = expected_exit_code(
      checked->verdict, {expectations.expect.begin(), expectations.expect.end()}, &mismatch);
  // A run's folder gives the exit code that the run gave.
  if (*folder && !args.expect && !args.is_partial()) code = with_unchecked_facts(code, checked->verdict);
  if (info.interrupted && code != kExitInvalid) code = kExitInterrupted;
  info.as_expected = mismatch.empty();
  if (args.expect) info.expected = *args.expect;

  const Report report(checked->history, checked->verdict, info);
  const std::string page = outputs->page ? page_of(args, *checked, info) : "";
  const std::string proof = outputs->proof ? proof_to_jsonl(checked->proof, checked->history) : "";
  watchdog.reset();  // only output remains, which must not be cut off

  if (*folder) {
    if (auto kept = keep_verdict(**folder, args, *checked, *signalled.flag()); !kept)
      std::fprintf(stderr, "assay: warning: %s\n", kept.error().message.c_str());
  }
  Console console = console_for(args);
  print_check(report, jepsen, file, mismatch, console, args.voice.json);
  bool all_written = true;
  if (outputs->page) {
    auto written = write_whole(*outputs->page, page);
    if (!written) code = worse(code, static_cast<ExitCode>(fail(written.error())));
    all_written &= written.ok();
  }
  if (outputs->proof) {
    if (const std::string none = unproven_sentence(checked->proof); !none.empty()) console.say(none);
    auto written = write_whole(*outputs->proof, proof);
    if (!written) code = worse(code, static_cast<ExitCode>(fail(written.error())));
    all_written &= written.ok();
  }
  if (all_written) print_conclusion(report, links_of(args, info), console);
  return code;
}

int report_verb(const ReportArgs& args) {
  const auto run = open_stored_run(args.run);
  if (!run) return fail(run.error());
  const RunFolder* folder = &run->folder;
  if (auto stored = folder->stored_history(); !stored) return fail(stored.error());
  std::unique_ptr<OutputFile> out;
  const std::string history_path = folder->history_path();
  if (auto apart = no_output_is_input(history_path, {args.out.value_or("")}); !apart)
    return fail(apart.error());
  if (auto opened = open_output(args.out, out); !opened) return fail(opened.error());
  auto history = read_history(history_path);
  if (!history) return fail(history.error());
  auto verdict = folder->read_verdict();
  if (!verdict) return fail(verdict.error());
  RunInfo info;
  auto spec = folder->read_spec();
  if (!spec) return fail(spec.error());
  take_spec(*spec, info);
  info.folder = folder->path();
  info.rerun = "assay rerun " + info.folder;
  if (out) info.link_base = std::filesystem::absolute(info.folder);
  info.failure = stored_failure(*verdict);
  collect_logs(*folder, *history, *verdict, info);
  const Report report(*history, *verdict, info);

  std::string text, file;
  if (args.form == "json") text = json_report(report);
  for (const Form& form : all_forms()) {
    if (args.form != form.name) continue;
    text = form.render(report);
    file = folder->file(form.file);
  }
  if (out) {
    if (auto written = write_whole(*out, text); !written) return fail(written.error());
    if (*args.out != "-") std::printf("%s\n", args.out->c_str());
    return kExitValid;
  }
  if (file.empty()) {
    std::fputs(text.c_str(), stdout);
    return kExitValid;
  }
  // A certificate's folder stays as it is.
  std::error_code ignored;
  const bool is_kept = std::filesystem::exists(args.run + "/certificate.json", ignored) &&
                       std::filesystem::exists(file, ignored);
  if (auto written = is_kept ? Result<void>() : write_file(file, text); !written) return fail(written.error());
  std::printf("%s\n", file.c_str());
  return kExitValid;
}

}  // namespace assay
