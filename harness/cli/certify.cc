#include <algorithm>
#include <filesystem>
#include <random>

#include "checkers/base/formatting.h"
#include "harness/calibrate/calibrate.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/executing/on_slurm.h"
#include "checkers/foreign/checking.h"
#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"
#include "harness/plan/piped_program.h"
#include "harness/signal_flag.h"
#include "harness/suite/recording/suite_folder.h"
#include "harness/suite/suite_loop.h"
#include "targets/api/target.h"

namespace assay {
namespace {

Result<void> take_shard(const std::string& text, CertifyRequest& request) {
  if (text.empty()) return {};
  char end = 0;
  if (std::sscanf(text.c_str(), "%d/%d%c", &request.shard, &request.shards, &end) == 2 &&
      request.shard >= 1 && request.shard <= request.shards && request.shards <= 1000)
    return {};
  return input_error("--shard: expected I/N with 1 <= I <= N, found \"" + text + "\"");
}

Result<Nanos> suite_duration(const std::string& option, const std::string& text) {
  auto time = parse_duration(text);
  if (time && time->count > 0) return time;
  return input_error(fmt::format("{}: expected a duration such as 8h, found {:?}", option, text));
}

Result<void> take_times(const CertifyArgs& args, CertifyOptions& options) {
  if (!args.max_time.empty()) {
    const auto time = suite_duration("--max-time", args.max_time);
    if (!time) return time.error();
    options.max_time = *time;
  }
  if (!args.control_time.empty()) {
    const auto time =
        args.control_time == "0" ? Result(Nanos{}) : parse_duration(args.control_time);
    if (!time || *time > seconds(86'400))
      return input_error(fmt::format(
          "--control-time: expected 0 or a duration of up to 24h, found {:?}", args.control_time));
    options.control_time = *time;
  }
  if (args.resume.empty() || args.time_limit.empty()) return {};
  const auto limit = suite_duration("--time-limit", args.time_limit);
  if (!limit) return limit.error();
  options.new_time_limit = *limit;
  return {};
}

Result<void> take_executor(const CertifyArgs& args, CertifyOptions& options) {
  constexpr int kSlurmJobs = 64;
  if (!args.slurm && !args.sbatch_options.empty()) return input_error("--sbatch-option requires --executor slurm");
  if (!args.slurm) return {};
  if (args.plan || !args.hosts.empty()) return input_error("--executor slurm cannot be used with --plan or --hosts");
  for (const std::string& option : args.sbatch_options)
    if (!option.starts_with('-'))  // sbatch would take it for the script
      return input_error("--sbatch-option: expected an option such as --partition=test, found \"" + option + "\"");
  options.slurm = local_slurm_site(args.sbatch_options);
  if (options.jobs == 0) options.jobs = kSlurmJobs;
  return {};
}

Result<CertifyRequest> request_of(const CertifyArgs& args) {
  CertifyRequest request;
  request.backend = args.backend;
  const char* usual = args.backend == BackendKind::kSim ? "simulation" : "quick";
  auto profile = load_profile(args.profile.empty() ? usual : args.profile);
  if (!profile) return profile.error();
  request.profile = std::move(*profile);
  request.contract = args.contract;
  request.nodes = args.nodes;
  request.label = args.label;
  request.no_trace = args.no_trace;
  request.cases = args.cases;
  request.seed = args.seed ? *args.seed : std::random_device{}();
  if (auto taken = take_shard(args.shard, request); !taken) return taken.error();
  request.time_limit = request.profile.time();
  if (!args.time_limit.empty() && args.resume.empty()) {
    const auto limit = suite_duration("--time-limit", args.time_limit);
    if (!limit) return limit.error();
    if (auto set = set_time_limit(request, *limit); !set) return set.error();
  }
  for (const std::string& list : args.allow_untested) request.allow_untested.merge(names_in_list(list));
  TestSpec spec;
  for (const auto& [option, value] : args.timing)
    if (auto set = set_option(spec, option, value); !set) return set.error();
  request.timing = args.timing;
  for (const std::string& setting : args.settings)
    if (auto set = set_option(spec, "set", setting); !set) return set.error();
  for (const std::string& text : args.requirements)
    if (auto set = set_option(spec, "require", text); !set) return set.error();
  request.requirements = spec.require;
  request.settings = spec.set;
  if (!args.net.empty()) {
    if (auto set = set_option(spec, "net", args.net); !set) return set.error();
    request.net = args.net;
  }
  if (!args.hosts.empty()) {
    if (auto set = set_option(spec, "hosts", args.hosts); !set) return set.error();
    request.hosts = spec.hosts;
  }
  request.bin_dir = args.bin_dir.empty() ? own_folder() : args.bin_dir;
  request.bin_dir = std::filesystem::absolute(request.bin_dir).lexically_normal().string();
  return request;
}

std::vector<std::string> unstored_arguments(const CertifyArgs& args) {
  std::vector<std::string> words;
  const auto add = [&](const char* option, const std::string& value) {
    if (!value.empty()) words.insert(words.end(), {option, value});
  };
  add("--executor", args.slurm ? "slurm" : "");
  for (const std::string& option : args.sbatch_options) words.push_back("--sbatch-option=" + option);
  add("--known-failures", args.known_failures);
  add("--state", args.state);
  add("--control-time", args.control_time);
  add("--keep-valid", args.keep_valid.value_or(""));
  add("--jobs", args.jobs > 0 ? std::to_string(args.jobs) : "");
  add("--bin-dir", args.bin_dir);
  if (args.compress) words.emplace_back("--compress");
  if (args.fail_fast) words.emplace_back("--fail-fast");
  return words;
}

// Leaves out the settings that belong to the other targets.
std::map<std::string, std::string> settings_for(const std::string& target, const std::vector<std::string>& targets,
                                                std::map<std::string, std::string> settings) {
  const auto own = load_target(target);
  for (const std::string& name : targets)
    if (const auto other = load_target(name); own && other && other->name != own->name)
      std::erase_if(settings, [&](const auto& setting) { return setting.first.starts_with(other->name + "."); });
  return settings;
}

std::vector<std::string> targets_of(const CertifyArgs& args) {
  std::vector<std::string> targets;
  for (const std::string& target : args.targets) {
    const size_t before = targets.size();
    for (const TargetInfo& info : all_targets())
      if (!target.empty() && info.group == target) targets.push_back(info.name);
    if (targets.size() == before) targets.push_back(target);
  }
  if (targets.empty()) targets.push_back("raft");
  return targets;
}

Result<std::optional<ReleaseGate>> gate_of(const VerifyArgs& args) {
  if (args.only_genuine) return std::optional<ReleaseGate>();
  ReleaseGate gate = args.gate;
  const auto options = request_of(args.options);
  if (!options) return options.error();
  gate.options = *options;
  const auto known = read_known_failures(args.options.known_failures, std::time(nullptr));
  if (!known) return known.error();
  gate.known = *known;
  if (!args.time_limit.empty()) {
    const auto limit = suite_duration("--time-limit", args.time_limit);
    if (!limit) return limit.error();
    gate.time_limit = *limit;
  }
  return std::optional(std::move(gate));
}

Result<ModelCommands> models_of(const VerifyArgs& args) {
  ModelCommands models;
  for (const std::string& given : args.models) {
    const size_t equals = given.find('=');
    const bool is_named = equals < given.find('/');
    const auto command = model_command(is_named ? given.substr(equals + 1) : given);
    if (!command) return command.error();
    if (!models.emplace(is_named ? given.substr(0, equals) : "", *command).second)
      return input_error(fmt::format("--model: expected one WORKLOAD=FILE for each workload, found a second in {:?}", given));
  }
  return models;
}

}  // namespace

Result<std::string> suite_folder_of(const std::string& given) {
  namespace fs = std::filesystem;
  std::error_code error;
  const auto is_suite = [](const fs::path& folder) {
    std::error_code ignored;
    return fs::exists(folder / "certify.json", ignored) || fs::exists(folder / "certificate.json", ignored);
  };
  const bool latest = fs::path(given).filename() == "latest" && !fs::exists(given, error);
  if (!latest && (is_suite(given) || !fs::is_directory(given, error))) return given;
  fs::path parent = latest ? fs::path(given).parent_path() : fs::path(given);
  if (parent.empty()) parent = CertifyArgs{}.out;
  // certify.json is written once, when a suite begins.
  std::vector<std::pair<fs::file_time_type, std::string>> suites;
  for (fs::directory_iterator entry(parent, error), end; !error && entry != end; entry.increment(error)) {
    std::error_code ignored;
    if (is_suite(entry->path())) suites.emplace_back(fs::last_write_time(entry->path() / "certify.json", ignored), entry->path());
  }
  if (suites.empty()) return input_error(fmt::format("{}: expected a certificate in this folder, found none", parent.string()));
  if (!latest && suites.size() > 1)
    return input_error(fmt::format("{}: expected one certificate, found {}: name one, or {}", given, suites.size(), (parent / "latest").string()));
  return std::ranges::max(suites).second;
}

int certify_verb(const CertifyArgs& args) {
  if (!args.probe.empty()) {
    const auto printed = print_probed_request(args.probe, args.bin_dir.empty() ? own_folder() : args.bin_dir);
    return printed ? kExitValid : fail(printed.error());
  }
  auto request = request_of(args);
  if (!request) return fail(request.error());
  Console console({.json = args.voice.json, .verbosity = args.voice.verbosity, .color = args.voice.color});
  CertifyOptions options{.request = *request, .out = args.out, .resume = args.resume, .jobs = args.jobs,
                         .fail_fast = args.fail_fast, .unstored_arguments = unstored_arguments(args)};
  const auto failures = read_known_failures(args.known_failures, std::time(nullptr));
  if (!failures) return fail(failures.error());
  options.known_failures = *failures;
  if (!args.resume.empty()) {
    const auto folder = suite_folder_of(args.resume);
    if (!folder) return fail(folder.error());
    options.resume = *folder;
  }
  if (request->shards > 1 && !args.seed && !args.plan)
    console.error(fmt::format("warning: `assay merge` needs the same --seed in every part; this one has {}", request->seed));
  if (auto taken = take_executor(args, options); !taken) return fail(taken.error());
  if (auto taken = take_times(args, options); !taken) return fail(taken.error());
  options.storage.compress = args.compress;
  if (args.keep_valid) {
    const auto size = *args.keep_valid == "0" ? Result<uint64_t>(0) : parse_size(*args.keep_valid);
    if (!size)
      return fail(input_error("--keep-valid: expected a size such as 2G, 500M or 0, found " +
                              Value(*args.keep_valid).to_json()));
    options.storage.keep_valid_bytes = *size;
  }
  const auto targets = targets_of(args);
  options.state = args.state;
  if (!args.state.empty() && targets.size() > 1)
    return fail(input_error(fmt::format("--state: expected one target, found {}", targets.size())));
  if (options.max_time != kNever) options.max_time = options.max_time / std::ssize(targets);
  ExitCode worst = kExitValid;
  std::vector<Certificate> made;
  for (const std::string& target : targets) {
    options.request.target = target;
    options.request.settings = settings_for(target, targets, request->settings);
    if (args.jobs > 1 && !request->hosts.empty())
      if (const auto [most, limit] = clusters_on_hosts(options.request); args.jobs > most)
        return fail(input_error(fmt::format("--jobs: expected at most {} with these --hosts, found {} ({})", most, args.jobs, limit)));
    if (args.net.empty() && args.hosts.empty() && args.resume.empty() && !args.slurm && args.backend != BackendKind::kSim) {
      TestSpec spec;
      spec.target = target;
      spec.bin_dir = request->bin_dir;
      options.request.net = loopback_fallback(spec, console) ? "loopback" : "";
    }
    if (args.plan) {
      (void)seal_request(options.request);  // a plan needs no value for a reference
      if (auto printed = print_suite(options, console); !printed) worst = worse(worst, static_cast<ExitCode>(fail(printed.error())));
      continue;
    }
    Certificate certificate;
    const ExitCode code = certify(options, console, &certificate);
    worst = worse(worst, code);
    if (code == kExitInterrupted || code == kExitBadInput || code == kExitHarness) return code;
    if (SignalFlag::was_raised() && &target != &targets.back()) return code == kExitValid ? kExitInterrupted : code;
    made.push_back(std::move(certificate));
  }
  const bool met = std::ranges::all_of(made, all_met, &Certificate::requirements);
  worst = with_requirements(worst, met);
  if (made.size() < 2) return worst;
  int wrong = 0;
  console.say(design_table(made, wrong));
  console.note("`assay compare` shows latency and recovery too, of these certificate folders or of new runs");
  if (wrong > 0) return kExitUnexpected;
  const bool all_known = std::ranges::none_of(made, [](const Certificate& one) { return one.expected.empty(); });
  return all_known ? with_requirements(kExitValid, met) : worst;  // a table against what is known
}

int calibrate_verb(const CertifyArgs& args, const CalibrationChoice& choice) {
  auto request = request_of(args);
  if (!request) return fail(request.error());
  request->target = "raft";
  Console console({.json = args.voice.json, .verbosity = args.voice.verbosity, .color = args.voice.color});
  const auto code =
      calibrate({.request = *request, .out = args.out, .resume = args.resume, .jobs = args.jobs}, choice, console);
  return code ? *code : fail(code.error());
}

int merge_verb(const MergeArgs& args) {
  Console console({});
  const auto failures = read_known_failures(args.known_failures, std::time(nullptr));
  if (!failures) return fail(failures.error());
  std::vector<std::string> folders;
  for (const std::string& given : args.folders) {
    const auto folder = suite_folder_of(given);
    if (!folder) return fail(folder.error());
    folders.push_back(*folder);
  }
  return merge_certificates(folders, args.out, *failures, args.state, console);
}

int verify_verb(const VerifyArgs& args) {
  const auto gate = gate_of(args);
  if (!gate) return fail(gate.error());
  const auto models = models_of(args);
  if (!models) return fail(models.error());
  Console console({});
  const auto folder = suite_folder_of(args.path);
  if (!folder) return fail(folder.error());
  if (*folder != args.path) console.note("verifying " + *folder);
  const auto code = verify_certificate(*folder, *models, *gate, console);
  return code ? *code : fail(code.error());
}

}  // namespace assay
