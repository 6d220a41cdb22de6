#include "harness/compare/finished_runs.h"

#include <filesystem>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "harness/suite/recording/records.h"
#include "results/stored/store.h"

namespace assay {
namespace {

bool is_stored(const std::filesystem::path& path) {
  std::error_code ignored;
  return std::filesystem::exists(path, ignored);
}

Result<ComparedTarget> runs_of_certificate(const std::filesystem::path& folder) {
  const auto certificate = read_certificate(folder / "certificate.json");
  if (!certificate) return certificate.error();
  ComparedTarget target{.verdict = std::string(to_string(certificate->verdict())),
                        .skipped = certificate->inventory.exclusions()};
  // The rows of the first certificates followed from other obligations, which they did not store.
  if (!certificate->obligations.guarantees.empty())
    target.certified = certificate->assessment.actual.guarantees;
  target.store_version = certificate->store_version;
  for (const CertificateCell& cell : certificate->cells) {
    // A failure that is only a portability warning must not decide the comparison.
    const bool warns =
        without_excused(cell.evidence, {}).findings.size() < cell.evidence.findings.size();
    if (cell.control_for || cell.status() == Status::kNotRun || warns ||
        (!cell.full_evidence().counts() && !is_violation(cell.status())))
      continue;
    ComparedRun run{.verdict = std::string(to_string(cell.status())),
                    .witness = cell.witness,
                    .evidence = cell.evidence};
    // Repetitions differ in their round or, in the first release's certificates, in their seed.
    run.scenario = cell.id.substr(0, cell.id.rfind(".round"));
    const std::string seed = fmt::format("-{}", cell.seed);
    if (const size_t at = run.scenario.rfind(seed); at != std::string::npos)
      run.scenario.erase(at, seed.size());
    if (is_stored(folder / cell.run_folder / "spec.json")) run.folder = folder / cell.run_folder;
    target.runs.push_back(std::move(run));
  }
  return target;
}

Result<ComparedTarget> runs_of_folder(const std::filesystem::path& folder) {
  std::set<std::filesystem::path> paths{folder};
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored))
    paths.insert(std::filesystem::weakly_canonical(entry.path(), ignored));  // `latest` counts once
  ComparedTarget target;
  std::set<std::string> stores;
  for (const auto& path : paths) {
    if (!is_stored(path / "spec.json")) continue;
    const auto run = RunFolder::open(path, "");
    if (!run) return run.error();
    const auto spec = run->read_spec();
    if (!spec) return spec.error();
    const auto verdict = run->read_verdict();
    if (!verdict) return verdict.error();
    stores.emplace(spec->text_or("target", ""));
    const RunAttempt attempt{
        .code = exit_code(verdict->word()), .reason = verdict->reason, .verdict = *verdict};
    target.runs.push_back(
        {fmt::format("{} {}{}", spec->text_or("workload", ""), spec->text_or("nemesis", "none"),
                     (*spec)["rate"].is_int() ? "" : " saturated"),
         attempt.word(), attempt.witness(), path});
  }
  if (stores.size() == 1) return target;
  return input_error(
      fmt::format("{:?}: expected a finished certificate or the runs of one target, found {}",
                  folder.string(), stores.empty() ? "neither" : fmt::format("runs of {}", stores)));
}

}  // namespace

Result<void> read_finished_run(ComparedRun& run) {
  if (run.folder.empty()) return {};
  const auto folder = RunFolder::open(run.folder, "");
  const auto spec = folder ? folder->read_spec() : folder.error();
  if (spec) run.spec = *spec;
  if (run.verdict == word_of(kExitHarness)) return {};
  if (!spec) return spec.error();
  if (const auto verdict = folder->read_verdict()) run.evidence = evidence_of(*verdict);
  if (!is_stored(folder->history_path())) return {};
  const auto history = read_history(folder->history_path());
  if (!history) return history.error();
  run.header = history->header().raw;
  run.missed_rate = missed_rate(*history);
  if (ended_early(*history).empty()) run.performance = measure_performance(*history);
  return {};
}

Result<ComparedTarget> read_finished_target(const std::string& folder) {
  auto target = is_stored(folder + "/certificate.json") ? runs_of_certificate(folder)
                                                        : runs_of_folder(folder);
  if (!target) return target;
  for (ComparedRun& run : target->runs)
    if (auto read = read_finished_run(run); !read) return read.error();
  return target;
}

}  // namespace assay
