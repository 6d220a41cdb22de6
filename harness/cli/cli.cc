#include "harness/cli/cli.h"

#include <CLI/CLI.hpp>
#include <cstdio>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "checkers/base/unmatched_name.h"
#include "harness/cli/command_info.h"
#include "harness/cli/describe_command.h"
#include "harness/cli/help.h"
#include "harness/cli/init.h"
#include "harness/cli/reference.h"
#include "harness/cli/repeated_options.h"
#include "harness/cli/rerun.h"
#include "harness/cli/shrink.h"
#include "harness/cli/spec_flags.h"
#include "harness/cli/verbs.h"
#include "results/files/files.h"
#include "results/report/markup.h"
#include "results/spec/run_options.h"
#include "targets/api/secrets.h"

namespace assay {
namespace {

// CLI11 would refuse an equal value too, and name neither. refuse_second_values() decides instead.
void defer_repeated_options(CLI::App& command) {
  for (CLI::Option* option : command.get_options())
    if (option->nonpositional() && option->get_items_expected_max() == 1 &&
        option->get_multi_option_policy() == CLI::MultiOptionPolicy::Throw)
      option->take_last();
}

Result<void> refuse_second_values(const CLI::App& command) {
  for (const CLI::Option* option : command.get_options()) {
    if (option->get_expected_min() == 0 || option->get_multi_option_policy() != CLI::MultiOptionPolicy::TakeLast) continue;
    if (auto one = require_one_value(option->get_name(), option->results()); !one) return one;
  }
  return {};
}

// A second compinit would forget the completions of other programs.
constexpr const char* kZshAdapter =
    R"zsh((( $+functions[compdef] )) || { autoload -U compinit && compinit; }
autoload -U bashcompinit && bashcompinit
)zsh";

constexpr uint64_t kSeedsMax = 1'000'000;

Result<std::pair<uint64_t, uint64_t>> parse_seeds(const std::string& text) {
  const size_t dots = text.find("..");
  TestSpec low, high;
  const std::string from = text.substr(0, dots);
  const std::string to = dots == std::string::npos ? from : text.substr(dots + 2);
  if (!set_option(low, "seed", from) || !set_option(high, "seed", to) || *low.seed > *high.seed ||
      *high.seed - *low.seed >= kSeedsMax) {
    return input_error("--seeds: expected A..B with A <= B and at most a million seeds, found \"" +
                       text + "\"");
  }
  return std::pair(*low.seed, *high.seed);
}

void add_voice(CLI::App& app, Voice& voice, bool& quiet, bool& verbose, bool& no_color) {
  app.add_flag("--json", voice.json, "print one JSON object to standard output and logs to standard error");
  app.add_flag("-q,--quiet", quiet, "print only the verdict");
  app.add_flag("-v,--verbose", verbose, "log each step, and print the full result");
  app.add_flag("--no-color", no_color, "disable colored output");
}

// A run option that the command keeps as text.
template <typename Text>
CLI::Option* add_run_option(CLI::App& app, std::string_view name, Text& text) {
  const RunOption& option = *find_run_option(name);
  return app.add_option("--" + option.name, text, option.help)->type_name(option.form.placeholder);
}

CLI::Option* add_require(CLI::App& app, std::vector<std::string>& requirements) {
  return add_run_option(app, "require", requirements)->allow_extra_args(false);
}

template <typename Backend>
CLI::Option* add_backend(CLI::App& app, Backend& backend, const char* help) {
  return app.add_option_function<std::string>("--backend", [&backend](const std::string& name) { backend = *parse_backend(name); }, help)
      ->check(CLI::IsMember({"process", "sim"}));
}

// A path that is needed: a variable that a script forgot to set is not a choice.
CLI::Validator not_empty() {
  return CLI::Validator(
      [](std::string& text) { return text.empty() ? "expected a non-empty value, found \"\"" : std::string(); }, "");
}

void add_known_failures(CLI::App& app, std::string& file) {
  app.add_option("--known-failures", file, "JSON list of failure fingerprints that do not affect the exit code")
      ->type_name("FILE")
      ->check(not_empty());
}

CLI::Option* add_out(CLI::App& app, std::string& folder, const char* help) {
  return app.add_option("--out", folder, help)->type_name("DIR")->check(not_empty());
}

void add_bin_dir(CLI::App& app, std::string& folder, std::string_view programs = "assay-agent and the demo stores") {
  app.add_option("--bin-dir", folder, fmt::format("directory of {} (default: that of this program)", programs))->type_name("DIR");
}

void add_state(CLI::App& app, std::string& file, const char* help) {
  const auto objection = [](const std::string& path) {
    const auto own = expect_replaceable(path, {R"("assay-state")"});
    return own ? "" : own.error().message;
  };
  app.add_option("--state", file, help)->type_name("FILE")->check(not_empty())->check(objection);
}

void add_spec_changes(CLI::App& app, SpecChanges& changes) {
  for (const auto& [option, type, help] : {std::tuple{"target", "TARGET", "where the store's description is now"},
                                           {"set", "TARGET.OPTION=VALUE", "change a setting (repeatable)"},
                                           {"hosts", "FILE", "where the hosts file is now"},
                                           {"bin-dir", "DIR", "directory of assay-agent and the demo stores"}})
    app.add_option_function<std::vector<std::string>>(
           std::string("--") + option,
           [&changes, name = option](const std::vector<std::string>& values) {
             for (const std::string& value : values) changes.emplace_back(name, value);
           },
           help)
        ->type_name(type)->allow_extra_args(false)->check(not_empty());
}

constexpr const char* kTimingOptions[] = {"fault-duration", "nemesis-interval", "op-timeout", "recovery-time"};

void add_gate(CLI::App& app, VerifyArgs& args) {
  ReleaseGate& gate = args.gate;
  CertifyArgs& options = args.options;
  app.add_option_function<std::string>("--expect", [&gate](const std::string& word) { gate.verdict = *parse_status(word); },
                                       "exit 5 unless it has this verdict (default: valid)")
      ->check(CLI::IsMember({"valid", "invalid", "blocked", "unknown", "vacuous"}));
  app.add_option("--profile", gate.profile, "exit 5 unless it is of this profile, and of all its parts")
      ->type_name("NAME")->check(not_empty());
  app.add_option("--program", gate.programs, "exit 5 unless this file is a certified program; repeatable")
      ->type_name("FILE")->allow_extra_args(false)->check(not_empty());
  app.add_option("--image", gate.images, "the same for a container image")
      ->type_name("REF")->allow_extra_args(false)->check(not_empty());
  add_known_failures(app, options.known_failures);
  app.add_flag("--strict", gate.strict, "exit 5 for any gap in a guarantee or a run, or that a trigger left, even an accepted one");
  app.add_flag("--allow-partial", gate.allow_partial, "accept a suite that --max-time or --fail-fast stopped");
  app.add_option("--allow-untested", options.allow_untested, "accept that these were not tested")
      ->type_name("NAME,...")->allow_extra_args(false);
  app.add_option("--time-limit", args.time_limit, "the shortest time budget to accept (default: the profile's)")
      ->type_name("TIME")->check(not_empty());
  app.add_flag("--no-trace", options.no_trace,
               "accept a suite that was told not to trace the store");
  const char* same = "must be as it was for `assay certify`";
  add_backend(app, options.backend, same);
  app.add_option("--contract", options.contract, same)->check(CLI::IsMember({"strong", "weak"}));
  app.add_option("--set", options.settings, same)->type_name("TARGET.OPTION=VALUE")->allow_extra_args(false);
  app.add_option("--nodes", options.nodes, same)->check(CLI::Range(1, 64));
  app.add_option_function<std::string>("--rate", [&options](const std::string& value) { options.timing["rate"] = value; }, same)->type_name("N");
  for (const std::string name : kTimingOptions)
    app.add_option_function<std::string>("--" + name, [&options, name](const std::string& value) { options.timing[name] = value; }, same)
        ->type_name("TIME");
}

void add_read(CLI::App& app, ReadArgs& read) {
  app.add_option("--from", read.from,
                 "input format: jsonl, json, csv, edn, porcupine-etcd, porcupine-kv (default: detected from the content)")
      ->type_name("FORMAT")
      ->check(CLI::IsMember(history_format_names()));
  app.add_option("--independent", read.independent,
                 "whether values are [key value] tuples, as in jepsen.independent (default: detected from "
                 "tuple tags or from invocations such as a read of [k nil])")
      ->type_name("yes|no")
      ->check(CLI::IsMember({"yes", "no"}));
  app.add_option("--order", read.order,
                 "order events by lines or by time (default: lines; the verdict is unknown if the times "
                 "give another)")
      ->type_name("lines|time")
      ->check(CLI::IsMember({"lines", "time"}));
  app.add_option("--rename", read.renames, "read the file's operation OLD as NEW, as in fetch=read,store=write")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("OLD=NEW,...");
  app.add_option("--map", read.mappings,
                 "what the fields of the records mean, as in f=input.kind,key=partition,info=ok:false, or a file "
                 "of such entries (see `assay explain mapping`)")
      ->allow_extra_args(false)
      ->type_name("ROLE=FIELD,...|FILE");
  app.add_option("--memory", read.memory, "memory limit, such as 8G (default 80% of RAM)")
      ->type_name("SIZE");
}

int print_document(const std::string& text) {
  std::fputs(text.c_str(), stdout);
  return kExitValid;
}

class Cli {
 public:
  Cli(int argc, char** argv) : argc_(argc), argv_(argv) {
    app_.require_subcommand(1);
    app_.set_help_flag("-h,--help", "print this help and exit");
    app_.set_version_flag("--version", std::string(ASSAY_VERSION))->description("print the version and commit");
    app_.option_defaults()->always_capture_default(false);
    app_.footer(
        "Exit codes: 0 valid, 1 invalid, 2 unknown, 3 blocked, 4 vacuous, 5 not as expected,\n"
        "130 interrupted, 254 bad input, 255 harness failure. See `assay explain exit-codes`.");
    // Defining every command takes longer than checking a small history.
    if (argc > 1 && std::string_view(argv[1]) == "check") {
      define_check();
      return;
    }
    define_run();
    define_init();
    define_try();
    define_certify();
    define_verify();
    define_compare();
    define_calibrate();
    define_experiment();
    define_rerun();
    define_shrink();
    define_check();
    define_convert();
    define_report();
    define_list();
    define_others();
  }

  CommandInfo describe() const { return describe_command(app_); }

  int main() {
    const std::optional<int> code = parse();
    return code ? *code : act_();
  }

  // An exit code if there is no command to run.
  std::optional<int> parse() {
    for (CLI::App* command : app_.get_subcommands([](CLI::App*) { return true; })) defer_repeated_options(*command);
    std::vector<const char*> words(argv_, argv_ + argc_);
    if (argc_ > 1 && std::string_view(argv_[1]) == "help") {
      words.erase(words.begin() + 1);
      if (words.size() == 2 && std::string_view(words[1]) == "all") return print_document(program_help(describe()));
      if (words.size() > 1 && !is_command(words[1])) return fail(input_error(unknown_command(words[1])));
      words.push_back("--help");
    }
    try {
      app_.parse(static_cast<int>(words.size()), words.data());
    } catch (const CLI::CallForHelp&) {
      const std::vector<CLI::App*> chosen = app_.get_subcommands();
      if (chosen.empty()) return print_document(short_help(describe()));
      const bool is_short = std::ranges::count(words, std::string_view("-h")) > 0;
      const CommandInfo command = describe_command(*chosen.front());
      return print_document(is_short ? usual_options_help(command) : command_help(command));
    } catch (const CLI::CallForVersion&) {
      return version_verb();
    } catch (const CLI::ParseError& error) {
      if (argc_ < 2) print_document(short_help(describe()));
      return fail(input_error(one_line(error.what())));
    }
    for (const CLI::App* command : app_.get_subcommands())
      if (auto single = refuse_second_values(*command); !single) return fail(single.error());
    for (std::vector<std::string>* settings : {&try_settings_, &certify_.settings, &compare_.settings, &verify_.options.settings})
      *settings = merge_and_warn("set", *settings);
    voice_.verbosity = quiet_ ? -1 : verbose_ ? 1 : 0;
    voice_.color = !no_color_;
    return std::nullopt;
  }

 private:
  static bool is_command(std::string_view word) { return !example_of(word).empty(); }

  std::string unknown_command(std::string_view word) const {
    std::vector<std::string> names;
    for (const CommandInfo& command : describe().commands) names.push_back(command.name);
    return fmt::format("unknown command {:?}{}: expected run, certify, check or another from `assay help all`", word,
                       did_you_mean(word, names));
  }

  // CLI11 speaks in several lines, and in its own way of an unknown command.
  std::string one_line(std::string text) const {
    if (argc_ < 2) return "expected a command such as run or certify, found none: see `assay --help`";
    const std::vector<CLI::App*> chosen = app_.get_subcommands();
    if (argv_[1][0] != '-' && chosen.empty()) return unknown_command(argv_[1]);
    for (char& c : text) {
      if (c == '\n') c = ' ';
    }
    const auto extras = chosen.empty() ? std::vector<std::string>() : chosen.front()->remaining();
    if (std::ranges::count(extras, "--nemesis") + std::ranges::count(extras, "--workload") > 0 &&
        chosen.front()->get_option_no_throw("--case") != nullptr)
      return text + "; certify takes its workloads and faults from the profile: use --case, or `assay run`";
    return text;
  }

  CLI::App* define(const char* name, const char* help, std::function<int()> act) {
    CLI::App* sub = app_.add_subcommand(name, help);
    sub->set_help_flag("-h,--help", "print this help and exit");
    sub->callback([this, act = std::move(act)] { act_ = act; });
    return sub;
  }

  void define_run() {
    CLI::App* sub =
        define("run", "start a cluster, run a workload under faults, and check the history",
               [this] { return run(); });
    sub->add_option("SPEC", spec_path_, "the store, or a run file (JSON) that the options override");
    add_spec_flags(*sub, flags_);
    add_run_option(*sub, "seed", seed_);
    sub->add_option("--seeds", seeds_, "run once for each seed from A to B")->type_name("A..B");
    sub->add_option("--jobs", run_.jobs, "number of parallel runs (requires --seeds)")->check(CLI::Range(1, 64));
    sub->add_option("--name", run_.name, "name the run folder after this instead of the target, workload and faults")
        ->type_name("NAME");
    add_known_failures(*sub, run_.known_failures);
    sub->add_flag("--plan", run_.plan, "print the cluster, load, faults and checkers of the run, then exit");
    sub->add_option("--stop-on", run_.stop_on, "stop at the first run with this verdict (requires --seeds)")
        ->check(CLI::IsMember({"valid", "invalid", "unknown", "blocked", "vacuous"}));
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  int run() {
    if (!spec_path_.empty()) {
      if (auto read = read_spec(spec_path_, run_.spec); read) {
        run_.forwarded.push_back(spec_path_);
      } else if (load_target(spec_path_) && flags_["target"].values.empty()) {
        run_.spec = {};
        flags_["target"].values = {std::exchange(spec_path_, "")};
      } else {
        return fail(read.error());
      }
    }
    if (auto taken = take_spec_flags(flags_, run_.spec, run_.forwarded); !taken)
      return fail(taken.error());
    if (!seed_.empty()) {
      if (auto set = set_option(run_.spec, "seed", seed_); !set) return fail(set.error());
    }
    if (!seeds_.empty()) {
      if (!seed_.empty()) return fail(input_error("--seed and --seeds cannot be used together"));
      auto seeds = parse_seeds(seeds_);
      if (!seeds) return fail(seeds.error());
      run_.seeds = *seeds;
    } else if (run_.stop_on || run_.jobs != 1) {
      return fail(input_error("--jobs and --stop-on require --seeds"));
    }
    const auto has_flag = [&](const char* prefix) {
      return std::ranges::any_of(run_.forwarded, [&](const std::string& flag) { return flag.starts_with(prefix); });
    };
    run_.net_chosen = !spec_path_.empty() || has_flag("--net=");
    run_.spec.deadline_is_flag = has_flag("--deadline=");
    run_.voice = voice_;
    run_.arguments.assign(argv_ + 1, argv_ + argc_);
    return run_verb(std::move(run_));
  }

  void define_init() {
    CLI::App* sub = define("init", "write a working store description and client to start from", [this] {
      if (language_ == "go") init_.language = ClientLanguage::kGo;
      if (language_ == "java") init_.language = ClientLanguage::kJava;
      return init_verb(topic_, init_);
    });
    sub->add_option("NAME", topic_, "name of the store, and the directory to create")->required();
    sub->add_option("--image", init_.image, "start from this container image or root directory")->type_name("REF");
    sub->add_option("--language", language_, "of the client: python (default), go or java")->check(CLI::IsMember({"python", "go", "java"}));
    sub->add_flag("--workload", init_.workload, "also write a workload program for a custom operation");
  }

  void define_try() {
    CLI::App* sub =
        define("try", "test how a target's client handles timeouts, crashes and lost responses",
               [this] { return try_target(); });
    sub->add_option("TARGET", try_target_, "target name, or path to a store description");
    sub->add_option("--target", try_target_, "the same")->type_name("TARGET")->excludes("TARGET");
    sub->add_option("--nodes", try_nodes_, "size of the cluster (default 3)")
        ->check(CLI::Range(1, 64));
    sub->add_option("--set", try_settings_, "set a target option (repeatable)")
        ->type_name("TARGET.OPTION=VALUE");
    sub->add_option("--net", try_net_, "network mode: private (default) or host")
        ->check(CLI::IsMember({"private", "host"}));
    add_run_option(*sub, "op-timeout", try_timeout_);
    sub->add_option("--out", try_.spec.out, "directory for logs (default results/tries)")
        ->type_name("DIR");
    try_.spec.out = "results/tries";
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  int try_target() {
    if (try_target_.empty()) return fail(input_error("TARGET is required"));
    try_.spec.nodes = try_nodes_;
    std::vector<std::pair<const char*, std::string>> given{{"target", try_target_}};
    if (!try_net_.empty()) given.emplace_back("net", try_net_);
    if (!try_timeout_.empty()) given.emplace_back("op-timeout", try_timeout_);
    for (const std::string& setting : try_settings_) given.emplace_back("set", setting);
    for (const auto& [name, text] : given) {
      if (auto set = set_option(try_.spec, name, text); !set) return fail(set.error());
    }
    try_.voice = voice_;
    return try_verb(std::move(try_));
  }

  void define_certify() {
    CLI::App* sub = define("certify", "run a test suite and write a certificate with a verdict for each guarantee",
                           [this] { return certify(); });
    std::vector<CLI::Option*> of_the_suite;
    const auto suite_option = [&](CLI::Option* option) {
      of_the_suite.push_back(option);
      return option;
    };
    suite_option(sub->add_option("STORE", certify_store_, "as --target"));
    suite_option(sub->add_option("--target", certify_.targets,
                    "stores to certify (default raft); several are compared in a table, and naive selects "
                    "the nine flawed designs"))
        ->delimiter(',');
    suite_option(sub->add_option("--profile", certify_.profile,
                    "quick (default; 5 minutes), release (30 minutes or more), nightly, simulation (default with --backend sim), "
                    "or a JSON file"))
        ->type_name("PROFILE")
        ->check(not_empty());
    suite_option(add_backend(*sub, certify_.backend, "process (default), or sim to simulate a demo store"));
    suite_option(sub->add_option_function<std::string>(
                     "--rate", [this](const std::string& value) { certify_.timing["rate"] = value; },
                     "operations per second in place of the profile's default; test cases of high load keep their ratio to it"))
        ->type_name("N");
    for (const std::string option : kTimingOptions)
      suite_option(sub->add_option_function<std::string>(
                       "--" + option, [this, option](const std::string& value) { certify_.timing[option] = value; },
                       "as for `assay run`; overrides the profile in every test case"))
          ->type_name("TIME");
    suite_option(sub->add_option("--case", certify_.cases, "run only these test cases of the profile"))->delimiter(',')->type_name("NAME");
    suite_option(sub->add_option("--label", certify_.label, "name of the build, such as its commit"));
    add_state(*sub, certify_.state, "start from what earlier nights covered and found, and add this one");
    add_known_failures(*sub, certify_.known_failures);
    sub->add_flag("--compress", certify_.compress, "store each history as history.jsonl.zst");
    sub->add_option("--keep-valid", certify_.keep_valid,
                    "disk space for valid runs, such as 2G or 0; the oldest are pruned (default: no limit)")
        ->type_name("SIZE");
    sub->add_flag("--fail-fast", certify_.fail_fast, "stop at the first invalid or blocked test case");
    suite_option(add_run_option(*sub, "contract", certify_.contract))
        ->check(CLI::IsMember({"strong", "weak"}));
    suite_option(sub->add_option("--shard", certify_.shard, "run part I of N of the suite; `assay merge` joins the parts"))
        ->type_name("I/N")
        ->check(not_empty());
    sub->add_option("--max-time", certify_.max_time, "hard limit for any profile: stop all runs after this time")
        ->type_name("TIME")
        ->check(not_empty());
    sub->add_option("--control-time", certify_.control_time,
                    "the most time for diagnostic reruns on ext4 and untraced (default 3m); 0: none")
        ->type_name("TIME")
        ->check(not_empty());
    suite_option(
        sub->add_flag("--no-trace", certify_.no_trace,
                      "do not trace the store: no code coverage, thread stalls or auto clock"));
    sub->add_option("--time-limit", certify_.time_limit,
                    "how long the suite searches, in place of the profile's time; its checklist always runs whole")
        ->type_name("TIME")
        ->check(not_empty());
    suite_option(sub->add_option("--nodes", certify_.nodes, "size of the cluster (default: the profile's)"))
        ->check(CLI::Range(1, 64));
    suite_option(add_run_option(*sub, "net", certify_.net));
    suite_option(add_run_option(*sub, "hosts", certify_.hosts))->check(not_empty());
    suite_option(add_require(*sub, certify_.requirements));
    suite_option(sub->add_option("--allow-untested", certify_.allow_untested,
                                 "accept that a fault, claim, operation or action cannot be tested, such as power-loss"))
        ->type_name("NAME,...");
    sub->add_option("--set", certify_.settings,
                    "set a target option (repeatable); with --resume, give a credential again")
        ->type_name("TARGET.OPTION=VALUE");
    suite_option(add_run_option(*sub, "seed", seed_));
    sub->add_option("--jobs", certify_.jobs, "number of parallel runs (default: by the machine's load)")
        ->check(CLI::Range(1, 64));
    suite_option(add_out(*sub, certify_.out, "directory for certificates (default results/certificates)"));
    add_bin_dir(*sub, certify_.bin_dir);
    suite_option(sub->add_flag("--plan", certify_.plan,
                               "print what would be tested and what would not, and the expected duration, then exit"));
    sub->add_option_function<std::string>(
           "--executor", [this](const std::string& name) { certify_.slurm = name == "slurm"; },
           "where test cases run: local (default) or slurm (see `assay explain slurm`)")
        ->check(CLI::IsMember({"local", "slurm"}));
    sub->add_option("--sbatch-option", certify_.sbatch_options,
                    "pass an option to sbatch (repeatable): --sbatch-option=--partition=test")
        ->type_name("OPTION")
        ->allow_extra_args(false);
    sub->add_option("--probe", certify_.probe,
                    "print what this machine lacks for the suite in DIR, then exit (used by --executor slurm)")
        ->group("")
        ->check(not_empty());
    auto* resume = sub->add_option("--resume", certify_.resume,
                                   "resume the suite in this folder, or the latest; it keeps the options that decide what is tested")
                       ->type_name("DIR")
                       ->check(not_empty());
    for (CLI::Option* option : of_the_suite) resume->excludes(option);
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
    CLI::App* merge = define("merge", "merge the certificates of a suite's parts into one", [this] { return merge_verb(merge_); });
    merge->add_option("DIR", merge_.folders, "folders written by `assay certify --shard`")
        ->required()
        ->check(not_empty());
    merge->add_option("-o,--output", merge_.out, "output folder (must not exist)")
        ->required()
        ->type_name("DIR")
        ->check(not_empty());
    add_state(*merge, merge_.state, "add what the parts covered and found to this file");
    add_known_failures(*merge, merge_.known_failures);
  }

  void define_verify() {
    CLI::App* sub = define("verify", "the release gate: recheck a certificate, and exit 5 unless it is a complete pass",
                           [this] { return verify_verb(verify_); });
    add_gate(*sub, verify_);
    const std::vector<CLI::Option*> demands = sub->get_options();
    sub->add_flag("--genuine", verify_.only_genuine, "ask only whether it agrees with its stored runs, whatever its verdict")
        ->each([demands](const std::string&) {
          for (const CLI::Option* demand : demands)
            if (!demand->empty()) throw CLI::ExcludesError("--genuine", demand->get_name());
        });
    sub->add_option("--model", verify_.models, "check the histories of a workload program with this file; repeatable")
        ->type_name("[WORKLOAD=]FILE")->allow_extra_args(false)->check(not_empty());
    sub->add_option("CERT", verify_.path, "the certificate's folder, its certificate.json, or latest")
        ->required()
        ->check(not_empty());
  }

  Result<void> take_seed(std::optional<uint64_t>& seed) const {
    if (seed_.empty()) return {};
    TestSpec spec;
    auto set = set_option(spec, "seed", seed_);
    seed = spec.seed;
    return set;
  }

  int certify() {
    if (auto taken = take_seed(certify_.seed); !taken) return fail(taken.error());
    if (!certify_store_.empty()) certify_.targets.push_back(certify_store_);
    certify_.voice = voice_;
    return certify_verb(certify_);
  }

  void define_compare() {
    // Run options, with their help where it differs.
    static constexpr std::pair<const char*, const char*> kRunFlags[] = {
        {"time-limit", "duration of each run's load (default 3s)"},
        {"rate", "operations per second in the fixed-rate scenarios (default 1000)"},
        {"concurrency", "number of clients (default 64)"},
        {"nodes", "size of the cluster (default 3)"},
        {"keys", "records that the load reads and writes (default 1000)"},
        {"value-bytes", "size of each value, also of preloaded keys (default 256)"},
        {"fill", "further keys that are written first, and read back at the end (default 10240, or what 5s allow)"},
        {"warm-up", "load before each measurement (default 1s)"},
        {"roles", "give every store these presets, such as slow-elections (see `assay list presets`)"},
        {"workload", {}},
        {"op-timeout", {}},
        {"recovery-time", {}},
        {"seed", {}},
        {"net", {}},
        {"hosts", {}},
        {"bin-dir", {}}};
    CLI::App* sub = define("compare", "compare the correctness, speed and recovery of stores",
                           [this] { return compare_verb(compare_, voice_); });
    sub->add_option("TARGET", compare_.targets,
                    "targets, or folders of finished runs or certificates, each with an optional NAME= in front; "
                    "the first is the baseline")
        ->required()
        ->check(not_empty());
    sub->add_option("--set", compare_.settings, "set an option of one target (repeatable)")
        ->type_name("NAME.OPTION=VALUE")
        ->allow_extra_args(false);
    add_require(*sub, compare_.requirements);
    sub->add_option("--repetitions", compare_.repetitions, "runs of each scenario and target (default 4, and 1 of some faults)")
        ->check(CLI::Range(1, 1000));
    sub->add_option("--max-repetitions", compare_.repetitions_max,
                    "repeat up to so often while a ratio's interval contains its --require limit (default 24)")
        ->check(CLI::Range(1, 1000));
    sub->add_option("--rates", compare_.rates,
                    "loads for the latency curve, per second or in % of each store's throughput, or none (default 30%,60%,90%)")
        ->type_name("RATES");
    sub->add_option("--profile", compare_.profile, "the scenarios: compare (default), or a JSON file")
        ->type_name("PROFILE")
        ->check(not_empty());
    sub->add_option_function<std::vector<std::string>>(
           "--nemesis",
           [this](const std::vector<std::string>& lists) {
             compare_.run_options["nemesis"] = merge_and_warn("nemesis", lists).back();
           },
           "one scenario for each kind, or none (repeatable; default kill:leader,partition:leader,pause:leader,power-loss:all)")
        ->type_name("FAULTS")
        ->expected(1)
        ->allow_extra_args(false)
        ->take_all();
    for (const auto& [name, help] : kRunFlags) {
      const RunOption& option = *find_run_option(name);
      sub->add_option_function<std::string>(
             "--" + option.name, [this, &option](const std::string& value) { compare_.run_options[option.name] = value; },
             help != nullptr ? help : option.help)
          ->type_name(option.form.placeholder);
    }
    add_out(*sub, compare_.out, "directory for results (default results/comparisons)");
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  void define_calibrate() {
    CLI::App* sub = define("calibrate", "measure which planted bugs a profile finds, and how fast", [this] {
      if (auto taken = take_seed(calibrate_.seed); !taken) return fail(taken.error());
      calibrate_.voice = voice_;
      return calibrate_verb(calibrate_, calibrated_);
    });
    const std::vector<CLI::Option*> stored = {
        sub->add_option("--profile", calibrate_.profile, "quick (default), release, nightly, simulation (default with --backend sim), or a JSON file")
            ->type_name("PROFILE"),
        add_backend(*sub, calibrate_.backend, "process (default), or sim for the simulator"),
        sub->add_option("--set", calibrate_.settings, "set an option of the store, such as raft.election-timeout-ms=1000-2000")
            ->type_name("TARGET.OPTION=VALUE"),
        sub->add_option("--bug", calibrated_.bugs, "a planted bug, or none for the correct store (repeatable; default: all of these)")
            ->type_name("NAME")
            ->delimiter(','),
        add_run_option(*sub, "seed", seed_),
        sub->add_option("--time-limit", calibrate_.time_limit, "time budget per bug, for release or nightly")
            ->type_name("TIME"),
        sub->add_option("--out", calibrate_.out, "directory for results (default results/calibrations)")->type_name("DIR")};
    auto* resume = sub->add_option("--resume", calibrate_.resume, "continue the calibration in this folder")
                       ->type_name("DIR")
                       ->check(not_empty());
    for (CLI::Option* option : stored) resume->excludes(option->check(not_empty()));
    resume->excludes(sub->add_flag("--likely", calibrated_.likely, "try each bug only on the test cases that are likely to find it"));
    sub->add_option("--min-found", calibrated_.min_found, "exit 5 if fewer bugs are found (default 0)")->check(CLI::Range(0, 100'000));
    sub->add_option("--jobs", calibrate_.jobs, "number of parallel runs (default: by the machine's load)")
        ->check(CLI::Range(1, 64));
    add_bin_dir(*sub, calibrate_.bin_dir, "assay-raft-planted and the other programs");
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  void define_experiment() {
    CLI::App* sub = define("experiment", "run built-in experiments and compare their verdicts with the expected ones",
                           [this] { return experiment(); });
    sub->add_option("NAME", experiment_.names, "experiments to run (see `assay list experiments`)");
    sub->add_flag("--all", experiment_.all, "run all available experiments");
    sub->add_flag("--fail-fast", experiment_.fail_fast, "stop at the first unexpected result");
    add_backend(*sub, experiment_.backend, "process or sim (default: sim wherever the target can be simulated)");
    sub->add_option("--seed", seed_, "random seed for all runs (default: random, printed first)");
    sub->add_option("--jobs", experiment_.jobs, "number of parallel runs (default 1)")->check(CLI::Range(1, 64));
    add_out(*sub, experiment_.out, "directory for results (default results/experiments)");
    add_bin_dir(*sub, experiment_.bin_dir);
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  int experiment() {
    if (auto taken = take_seed(experiment_.seed); !taken) return fail(taken.error());
    experiment_.voice = voice_;
    return experiment_verb(experiment_);
  }

  void define_rerun() {
    CLI::App* sub = define("rerun", "repeat a stored run with the same options and seed", [this] {
      rerun_.voice = voice_;
      rerun_.arguments.assign(argv_ + 1, argv_ + argc_);
      return rerun_.reproduce ? reproduce_verb(rerun_) : rerun_verb(rerun_);
    });
    sub->add_option("RUN", rerun_.run, "a run folder, its name, latest, or the folder of a certificate or a shrink")->required();
    sub->add_option("--times", rerun_.times, "number of repetitions (default 1, or what --reproduce needs)")->check(CLI::Range(1, 100'000));
    auto* reproduce = sub->add_flag("--reproduce", rerun_.reproduce,
                                    "for `git bisect run`: exit 1 if the failure is still there, 0 if it is gone, 125 if undecided");
    sub->add_option("--fingerprint", rerun_.fingerprint, "the failure to look for (default: the first)")->check(not_empty())->needs(reproduce);
    sub->add_option("--known-failures", rerun_.known_failures, "other failures with which a run still counts")
        ->type_name("FILE")->check(not_empty())->needs(reproduce);
    sub->add_option("--jobs", rerun_.jobs, "number of parallel runs (default: by the machine's load)")->check(CLI::Range(1, 64))->needs(reproduce);
    add_spec_changes(*sub, rerun_.changes);
    add_out(*sub, rerun_.out, "directory for results (default: beside a single run, results/runs, or results/reruns with --reproduce)");
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  void define_shrink() {
    CLI::App* sub = define("shrink", "reduce a failed run to a small run file that reproduces it", [this] {
      shrink_.voice = voice_;
      return shrink_verb(shrink_);
    });
    sub->add_option("RUN", shrink_.run, "a run folder, its name, latest, or the folder of a certificate")->required()->check(not_empty());
    sub->add_option("--fingerprint", shrink_.fingerprint, "the failure to keep (default: the run's first)")
        ->check(not_empty());
    add_backend(*sub, shrink_.backend, "process, or sim for an exact result with a diagram (default: that of the run)");
    sub->add_option("--time-limit", shrink_.time_limit,
                    "time budget (default: ten times the run's length, from 2m to 10m)")
        ->type_name("TIME");
    sub->add_option("--jobs", shrink_.jobs, "number of parallel runs (default: by the machine's load)")->check(CLI::Range(1, 64));
    add_spec_changes(*sub, shrink_.changes);
    add_state(*sub, shrink_.state, "let the nights with this file repeat the shrunk run");
    add_out(*sub, shrink_.out, "directory for results (default results/shrinks)");
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  void define_check() {
    CLI::App* sub = define("check", "check a recorded history", [this] {
      check_.voice = voice_;
      check_.arguments.assign(argv_ + 1, argv_ + argc_);
      return check_verb(check_);
    });
    sub->add_option("PATH", check_.path,
                    "history file (JSON, CSV, Jepsen EDN or text, or Porcupine log, optionally gzip or zstd), Assay "
                    "or Jepsen run folder, a Jepsen store of many runs, or - for standard input")
        ->required();
    add_read(*sub, check_.read);
    sub->add_option("-m,--model", check_.model,
                    "model of the data, or the path of a workload program (see `assay list models`; default: from the history header, otherwise inferred)");
    sub->add_option("--initial", check_.initial,
                    "initial value of every key, or an object mapping keys to values (default null)")
        ->type_name("JSON");
    sub->add_option("--failed-cas", check_.failed_cas,
                    "whether a failed CAS shows that the value differed (default: observe; ignore in Jepsen's formats)")
        ->check(CLI::IsMember({"observe", "ignore"}));
    sub->add_option("--null-read", check_.null_read,
                    "whether null in a successful read is a value or an unknown result (default value)")
        ->check(CLI::IsMember({"value", "unknown"}));
    sub->add_option("-c,--consistency-models", check_.consistency_models,
                    "transactions: the models that must hold, such as serializable or snapshot-isolation "
                    "(default: the history's claim, otherwise strict-serializable)")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->type_name("MODEL,...");
    sub->add_option("-a,--anomalies", check_.anomalies,
                    "transactions: anomalies to prohibit beside those that the models forbid, such as G-single")
        ->delimiter(',')
        ->allow_extra_args(false)
        ->type_name("NAME,...");
    sub->add_option("-f,--format", check_.read.from)->check(CLI::IsMember(history_format_names()))->group("");
    // elle-cli's limits and plots have no counterpart, but its command lines should work.
    for (const char* name : {"-s,--cycle-search-timeout", "-d,--directory", "-p,--plot-format", "-t,--plot-timeout",
                             "-b,--max-plot-bytes", "-g,--group-size", "--max-transfer"})
      sub->add_option(name)->group("");
    sub->add_option("--total-amount", check_.total_amount,
                    "bank model: the sum of all balances (default: what most reads have)")
        ->type_name("N");
    sub->add_flag("-n,--allow-negative-balances", check_.negative_balances, "bank model: accept balances below zero");
    sub->add_option("--key", check_.key, "check only this key");
    sub->add_option("--key-field", check_.key_field,
                    "for a model program: the field of each input that is its key, such as Key or "
                    "Put.Name, or none for one state")
        ->type_name("NAME")
        ->check(not_empty());
    sub->add_option("--checker", check_.checkers,
                    "run only this checker (repeatable; default: from the history header)");
    sub->add_option("--expect", check_.expect, "expected verdict: exit 0 on a match, 5 on a mismatch")
        ->type_name("VERDICT[:CHECKER]");
    sub->add_option("--jobs", check_.jobs, "number of threads (default: one per CPU)")->check(CLI::Range(1, 1024));
    sub->add_option("--budget", check_.budget,
                    "time limit for the whole command, after which the verdict is unknown (default: after reading, 1ms per operation and at least 60s)")
        ->type_name("TIME");
    auto* html = sub->add_flag("--html", check_.html, "also write an HTML report with a diagram of the "
                                                      "witness (requires -o)");
    auto* out = sub->add_option("-o,--output", check_.out, "file for the HTML report (- for standard output)")
                    ->type_name("OUT");
    html->needs(out);
    out->needs(html);
    sub->add_option("--proof", check_.proof,
                    "write the linearization of each valid key to this file, for verify_proof.py to verify")
        ->type_name("OUT");
    add_voice(*sub, voice_, quiet_, verbose_, no_color_);
  }

  void define_convert() {
    CLI::App* sub = define("convert", "convert a history to another format",
                           [this] { return convert_verb(convert_); });
    sub->add_option("IN", convert_.in, "input history, in any format that `assay check` reads")->required();
    sub->add_option("-o,--output", convert_.out,
                    "output file (- for standard output); compressed if it ends in .gz or .zst")
        ->required()
        ->type_name("OUT");
    sub->add_option("--to", convert_.to, "output format (default: from the extension of OUT)")
        ->check(CLI::IsMember({"jsonl", "edn"}));
    add_read(*sub, convert_.read);
  }

  void define_report() {
    CLI::App* sub =
        define("report", "regenerate the report of a stored run", [this] { return report_verb(report_); });
    sub->add_option("RUN", report_.run, "a run folder, its name, or latest")->required();
    auto* forms = sub->add_option_group("form", "output format");
    forms->add_flag_callback(
        "--html", [this] { report_.form = "html"; }, "write report.html (default)");
    forms->add_flag_callback(
        "--junit", [this] { report_.form = "junit"; }, "write junit.xml");
    forms->add_flag_callback(
        "--markdown", [this] { report_.form = "markdown"; }, "write summary.md");
    forms->add_flag_callback(
        "--json", [this] { report_.form = "json"; }, "write the result as `assay run --json` prints it");
    forms->require_option(0, 1);
    sub->add_option("-o,--output", report_.out,
                    "output file (default: in the run folder; - for standard output)")
        ->type_name("FILE");
  }

  void define_list() {
    CLI::App* sub = define("list", "list targets, workloads, faults, checkers and more", [this] { return list_verb(list_); });
    sub->add_option("WHAT", list_.what,
                    "targets, workloads, faults (or nemeses), scenarios (or sequences), presets (or tunings, roles), checkers, models, experiments, guarantees (or clauses), profiles, bugs or runs")
        ->required()
        ->check(CLI::IsMember({"targets", "workloads", "faults", "nemeses", "sequences", "roles", "checkers", "models",
                               "experiments", "clauses", "bugs", "runs", "tunings", "presets", "scenarios", "guarantees", "profiles"}));
    sub->add_option("TARGET", list_.target, "with targets: the one to show, with its options and their defaults");
    auto* json = sub->add_flag("--json", list_.json, "print JSON");
    sub->add_flag("--markdown", list_.markdown, "print a Markdown table")->excludes(json);
    sub->add_option("--out", list_.runs, "directory of the runs to list (default results/runs)")
        ->type_name("DIR");
  }

  void define_lab() {
    CLI::App* sub = define("lab", "manage emulated SSH hosts on this machine (requires root)",
                           [this] { return lab_verb(lab_); });
    sub->add_option("WHAT", lab_.what, "up creates the lab, down removes it (even after a crash), status "
                                       "shows its hosts")
        ->required()
        ->check(CLI::IsMember({"up", "down", "status"}));
    sub->add_option("--nodes", lab_.nodes, "number of hosts that up creates (default 5)")->check(CLI::Range(1, 64));
    sub->add_option("--hide", lab_.hidden, "a directory that the hosts see empty, as real hosts would (repeatable)")
        ->allow_extra_args(false)
        ->check(CLI::ExistingDirectory.description(""))
        ->type_name("DIR");
    sub->add_option("--name", lab_.name, "name of the lab; several can run at once (default lab)")
        ->type_name("LAB")
        ->check(not_empty());
    sub->add_option("-o,--output", lab_.out,
                    "hosts file that up writes, for use with --hosts (default: standard output)")
        ->type_name("HOSTS")
        ->check(not_empty());
  }

  void define_doctor() {
    CLI::App* sub = define("doctor", "check the prerequisites on this machine or on SSH hosts, and suggest fixes", [this] {
      doctor_.voice = voice_;
      return doctor_verb(doctor_);
    });
    sub->add_option("--hosts", doctor_.hosts, "also check the hosts in this JSON file")
        ->type_name("FILE")
        ->check(not_empty());
    add_bin_dir(*sub, doctor_.bin_dir, "assay-agent and assay-raft");
    sub->add_flag("--json", voice_.json, "print JSON");
  }

  void define_others() {
    define("index", "write an HTML overview of the runs and certificates in a folder",
           [this] { return index_verb(topic_); })
        ->add_option("DIR", topic_, "folder to search; the page is DIR/index.html")
        ->required()
        ->check(not_empty());
    CLI::App* shell = define("shell", "open a shell on a node of a run started with --leave-running",
                             [this] { return shell_verb(shell_); });
    shell->add_option("RUN", shell_.run, "a run folder, its name, or latest")->required();
    shell->add_option("NODE", shell_.node, "node name, such as n1")->required();
    shell->add_option("CMD", shell_.command, "command to run instead of a shell, after --");
    define_lab();
    define_doctor();
    CLI::App* clean = define("clean", "remove Assay's files from SSH hosts",
                             [this] { return clean_verb(topic_); });
    clean->add_option("--hosts", topic_, "JSON file that lists the hosts")
        ->required()
        ->type_name("FILE")
        ->check(not_empty());
    CLI::App* explain = define("explain", "explain a term, verdict, exit code, option or stored run",
                               [this] { return explain_topic(); });
    explain->add_option("TOPIC", topic_words_,
                        "term, name, option or run folder (default: list the terms)");
    CLI::App* schema = define("schema", "print the JSON Schema of a file format",
                              [this] { return schema_verb(topic_); });
    schema
        ->add_option("NAME", topic_, "spec, verdict, certificate, certificate-cell, certify, proof, result, index, history-header, history-line, known-failures, target, hosts or profile")
        ->required();
    define("version", "print the version and commit", [] { return version_verb(); });
    define("man", "print the manual page in roff format",
           [this] {
             if (topic_.empty()) return print_document(man_page(describe(), ASSAY_VERSION));
             const auto written = write_reference(describe(), topic_);
             return written ? int{kExitValid} : fail(written.error());
           })
        ->add_option("--reference", topic_, "instead, write the reference of commands, descriptions, faults and workloads here, in Markdown")
        ->type_name("DIR")
        ->check(not_empty());
    define("completion", "print a shell completion script",
           [this] {
             const char* adapter = topic_ == "zsh" ? kZshAdapter : "";
             return print_document(adapter + bash_completion(describe()));
           })
        ->add_option("SHELL", topic_, "shell to generate the script for")
        ->required()
        ->check(CLI::IsMember({"bash", "zsh"}));
  }

  // An option's meaning is what the help says of it.
  int explain_topic() {
    topic_ = fmt::format("{}", fmt::join(topic_words_, " "));
    std::string said;
    for (const CLI::App* sub : app_.get_subcommands([](const CLI::App*) { return true; })) {
      const CLI::Option* option = sub->get_option_no_throw("--" + topic_);
      if (topic_.empty() || !option) continue;
      said += "assay " + sub->get_name() + " --" + topic_ + ": " + option->get_description() + "\n";
    }
    return explain_verb(topic_, said);
  }

  int argc_;
  char** argv_;
  CLI::App app_{
      "Assay tests distributed stores: it injects faults into a real cluster, records every operation and "
      "checks the history.",
      "assay"};
  std::function<int()> act_;
  Voice voice_;
  bool quiet_ = false, verbose_ = false, no_color_ = false;
  std::string spec_path_, seed_, seeds_, topic_;
  std::string language_, certify_store_;
  InitOptions init_;
  VerifyArgs verify_;
  std::vector<std::string> topic_words_;
  GivenFlags flags_;
  RunArgs run_;
  TryArgs try_;
  std::optional<int> try_nodes_;
  std::string try_target_, try_net_, try_timeout_;
  std::vector<std::string> try_settings_;
  CertifyArgs certify_;
  CompareOptions compare_;
  CertifyArgs calibrate_{.out = "results/calibrations"};
  CalibrationChoice calibrated_;
  MergeArgs merge_;
  ExperimentArgs experiment_;
  RerunArgs rerun_;
  ShrinkArgs shrink_;
  CheckArgs check_;
  ConvertArgs convert_;
  ReportArgs report_;
  ListArgs list_;
  LabArgs lab_;
  DoctorArgs doctor_;
  ShellArgs shell_;
};

}  // namespace

int fail(const Error& error) {
  // An input error is one line, whatever it quotes.
  const std::string text = error.fault == Fault::kInput ? report::printable(error.message) : error.message;
  std::fprintf(stderr, "assay: %s\n", report::log_safe(mask_secrets(text)).c_str());
  return exit_code(error);
}

CommandInfo describe_command_line() { return Cli(0, nullptr).describe(); }

int command_line(int argc, char** argv) {
  // The parser would throw, and a static program's first exception takes longer than all the rest.
  if (argc == 2 && std::string_view(argv[1]) == "--version") return version_verb();
  return Cli(argc, argv).main();
}

}  // namespace assay
