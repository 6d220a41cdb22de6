#include "harness/calibrate/calibrate.h"

#include <algorithm>
#include <filesystem>
#include <sstream>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/calibrate/likely_runs.h"
#include "harness/calibrate/score_card.h"
#include "harness/plan/describe.h"
#include "harness/suite/executing/captured_process.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/suite_loop.h"
#include "targets/stores/raft/planted/catalog.h"

namespace assay {
namespace {

constexpr const char* kPlantedProgram = "assay-raft-planted";
constexpr const char* kCorrectStore = "none";

// The planted bugs, followed by the correct store.
Result<std::vector<PlantedBug>> list_planted_bugs(const std::string& program) {
  auto process = CapturedProcess::start(program, {kPlantedProgram, "--list-bugs"});
  const auto list = parse_json(process ? process->finish().output : "", program);
  if (!list || !list->is_array())
    return environment_error(fmt::format(
        "cannot run {} --list-bugs (pass its directory with --bin-dir; in a source tree, "
        "`./assay calibrate` builds it)",
        program));
  std::vector<PlantedBug> bugs;
  for (const Value& item : list->as_array()) {
    bugs.push_back({std::string(item.text_or("name", "")), std::string(item.text_or("class", "")),
                    item["row"], std::string(item.text_or("summary", ""))});
    if (!is_plain_name(bugs.back().name))
      return environment_error(
          fmt::format("{}: expected the name of a bug, found {}", program, item["name"].to_json()));
  }
  bugs.push_back({.name = kCorrectStore});
  return bugs;
}

// The same for the simulator, which has them built in.
std::vector<PlantedBug> built_in_bugs() {
  std::vector<PlantedBug> bugs;
  for (const BugInfo& info : kBugCatalog)
    bugs.push_back({std::string(info.name), std::string(1, static_cast<char>(info.needs)), info.row,
                    std::string(info.summary)});
  bugs.push_back({.name = kCorrectStore});
  return bugs;
}

class Calibration {
 public:
  Calibration(CertifyOptions options, Console& console)
      : options_(std::move(options)),
        program_(options_.request.bin_dir + "/" + kPlantedProgram),
        console_(console) {}

  Result<ExitCode> run(const CalibrationChoice& choice) {
    if (auto ready = prepare(choice); !ready) return ready.error();
    console_.note(fmt::format("seed {}, folder {}", folder_.request.seed, folder_.path));
    ScoreCard card{.profile = folder_.request.profile.name,
                   .seed = folder_.request.seed,
                   .host = describe_host(),
                   .pending = bugs_.size(),
                   .simulated = is_simulated(),
                   .not_simulated = not_simulated_,
                   .likely = likely_};
    if (options_.resume.empty())
      if (auto written = write_card(card); !written) return written.error();
    ExitCode code = kExitValid;
    for (const PlantedBug& bug : bugs_) {
      console_.note(
          fmt::format("bug {}/{}: {}", bugs_.size() - card.pending + 1, bugs_.size(), bug.name));
      const auto result = test_store(bug);
      if (!result) return result.error();
      if (result->end == SuiteEnd::kInterrupted) {
        console_.error(
            fmt::format("interrupted: continue with `assay calibrate --resume {}`", folder_.path));
        return kExitInterrupted;
      }
      StoreScore& score = bug.name == kCorrectStore ? card.correct_store : card.bugs.emplace_back();
      score = score_of(bug, result->records);
      if (score.tally.harness_failures > 0) code = kExitHarness;
      --card.pending;
      if (auto written = write_card(card); !written) return written.error();
      if (bug.name == kCorrectStore) control_ = result->records;
    }
    console_.say(score_card_markdown(card) + folder_.path + "/summary.md");
    if (console_.json()) std::fputs(pretty_json(score_card_to_value(card)).c_str(), stdout);
    const auto found = std::ranges::count_if(
        card.bugs, [](const StoreScore& score) { return !score.detections.empty(); });
    if (found < choice.min_found) {
      console_.error(
          fmt::format("--min-found: expected at least {}, found {}", choice.min_found, found));
      if (code == kExitValid) code = kExitUnexpected;
    }
    return card.correct_store.detections.empty() ? code : kExitUnexpected;
  }

 private:
  bool is_simulated() const { return backend_ == BackendKind::kSim; }

  std::string folder_of(const std::string& bug) const { return folder_.path + "/bugs/" + bug; }

  Result<void> write_card(const ScoreCard& card) const {
    const auto written =
        write_file(folder_.path + "/calibration.json", pretty_json(score_card_to_value(card)));
    return written ? write_file(folder_.path + "/summary.md", score_card_markdown(card)) : written;
  }

  Result<void> prepare(const CalibrationChoice& choice) {
    std::vector<std::string> names = choice.bugs;
    likely_ = choice.likely;
    if (!options_.resume.empty()) {
      const auto stored = read_request_to_continue(options_.resume);
      if (!stored) return stored.error();
      backend_ = stored->backend;
      const auto text = read_file(options_.resume + "/bugs.txt");
      if (!text) return text.error();
      std::istringstream lines(*text);
      for (std::string name; lines >> name;) names.push_back(name);
      // Earlier releases wrote the card only after the first bug.
      if (const auto card = read_file(options_.resume + "/calibration.json")) {
        const auto parsed = parse_json(*card, options_.resume + "/calibration.json");
        if (!parsed) return parsed.error();
        likely_ = parsed->bool_or("likely", false);
      }
    }
    if (auto chosen = choose_bugs(names); !chosen) return chosen;
    if (likely_) {  // the correct store shows which runs fit into the profile's time
      std::erase_if(bugs_, [](const PlantedBug& bug) { return bug.name == kCorrectStore; });
      bugs_.insert(bugs_.begin(), {.name = kCorrectStore});
    }
    auto folder = open_suite_folder(options_, console_);
    if (!folder) return folder.error();
    folder_ = std::move(*folder);
    folder_.request.profile.negative_controls.clear();
    std::string list;
    for (const PlantedBug& bug : bugs_) list += bug.name + "\n";
    return write_file(folder_.path + "/bugs.txt", list);
  }

  Result<void> choose_bugs(const std::vector<std::string>& names) {
    const auto known = is_simulated() ? built_in_bugs() : list_planted_bugs(program_);
    if (!known) return known.error();
    const auto is_beyond = [&](const PlantedBug& bug) {
      return is_simulated() && find_bug(bug.name) != nullptr && !find_bug(bug.name)->simulated;
    };
    for (const PlantedBug& bug : *known) {
      if (is_beyond(bug)) not_simulated_.push_back(bug.name);
      if (names.empty() && !is_beyond(bug)) bugs_.push_back(bug);
    }
    for (const std::string& name : names) {
      const auto has_name = [&](const PlantedBug& bug) { return bug.name == name; };
      const auto bug = std::find_if(known->begin(), known->end(), has_name);
      if (bug == known->end())
        return input_error(
            fmt::format("--bug: expected none or a name from `assay list bugs`, found {}",
                        Value(name).to_json()));
      if (is_beyond(*bug))
        return input_error(
            fmt::format("--bug: expected a bug that the simulator can trigger, found {:?} (use "
                        "--backend process)",
                        name));
      if (std::none_of(bugs_.begin(), bugs_.end(), has_name)) bugs_.push_back(*bug);
    }
    return {};
  }

  // The suite sees only a program named assay-raft, so it cannot know the bug. The script holds
  // the real program's hash, so that --resume refuses results from another build.
  Result<void> install_store(const PlantedBug& bug, const std::string& bin_dir) const {
    const auto hash = hash_file(program_);
    if (!hash) return hash.error();
    const std::string wrapper = bin_dir + "/assay-raft";
    auto done = make_folders(bin_dir);
    for (const char* program : {"assay-agent", kPlantedProgram})
      if (done)
        done = point_link(bin_dir + "/" + program, options_.request.bin_dir + "/" + program);
    if (done)
      done = write_file(wrapper, fmt::format("#!/bin/sh\n# {}\nexec \"${{0%/*}}/{}\" {} \"$@\"\n",
                                             *hash, kPlantedProgram,
                                             bug.name == kCorrectStore ? "" : "--bug=" + bug.name));
    if (!done) return done;
    std::error_code error;
    std::filesystem::permissions(wrapper, std::filesystem::perms{0755}, error);
    if (error)
      return environment_error(
          fmt::format("cannot make {} executable: {}", wrapper, error.message()));
    return {};
  }

  Result<LoopResult> test_store(const PlantedBug& bug) {
    LoopOptions options{.folder = folder_of(bug.name),
                        .jobs = options_.jobs,
                        .policy = {.fail_fast = bug.name != kCorrectStore, .explores = true},
                        .storage = {.keep_valid_bytes = 0}};
    CertifyRequest request = folder_.request;
    if (is_simulated()) {
      request.settings["sim.bug"] = bug.name;
      if (auto made = make_folders(options.folder); !made) return made.error();
    } else {
      request.bin_dir = options.folder + "/bin";
      if (auto installed = install_store(bug, request.bin_dir); !installed)
        return installed.error();
    }
    if (likely_ && bug.name != kCorrectStore) {
      const auto suite = make_suite(request, 0);
      if (!suite) return suite.error();
      options.only = likely_runs(*suite, likely_cases(bug.name), control_);
      if (options.only.empty()) return LoopResult{};
    }
    return run_loop(request, options, *make_process_executor(options.folder), console_);
  }

  StoreScore score_of(const PlantedBug& bug, const std::vector<CertificateCell>& records) const {
    StoreScore score{.bug = bug};
    for (const CertificateCell& record : records) {
      const RunEvidence run = without_excused(record.full_evidence(), {});
      score.tally.add(run, kAnyFailure);
      if (!shows_failure(run, kAnyFailure)) continue;
      Detection detection{.test_case = record.id,
                          .verdict = std::string(to_string(record.status())),
                          .witness = record.witness,
                          .run_folder = fmt::format("bugs/{}/{}", bug.name, record.run_folder),
                          .after = milliseconds(record.elapsed_ms)};
      if (const auto verdict = stored_verdict(folder_.path + "/" + detection.run_folder))
        attribute_detection(*verdict, detection);
      score.detections.push_back(std::move(detection));
    }
    return score;
  }

  const CertifyOptions options_;
  const std::string program_;
  Console& console_;
  BackendKind backend_ = options_.request.backend;
  std::vector<std::string> not_simulated_;
  SuiteFolder folder_;
  std::vector<PlantedBug> bugs_;
  bool likely_ = false;
  std::vector<CertificateCell> control_;  // the records of the correct store
};

}  // namespace

Result<ExitCode> calibrate(const CertifyOptions& options, const CalibrationChoice& choice,
                           Console& console) {
  return Calibration(options, console).run(choice);
}

}  // namespace assay
