#include "harness/cli/stored_run.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "harness/cli/verbs.h"
#include "harness/plan/describe.h"
#include "harness/plan/plan.h"
#include "harness/plan/sealed_settings.h"
#include "harness/shrink/candidates.h"
#include "results/assessment/certificate.h"
#include "results/files/json_lists.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

bool is_there(const fs::path& path) {
  std::error_code ignored;
  return fs::exists(path, ignored);
}

Result<StoredRun> chosen_run(const fs::path& path, std::string_view fingerprint,
                             const FailureTally& rate) {
  const auto folder = RunFolder::open(path, std::string(kDefaultRuns));
  if (!folder) return folder.error();
  return StoredRun{*folder, std::string(fingerprint), rate};
}

Result<StoredRun> first_failure_in(const fs::path& file, std::string_view wanted) {
  const auto document = read_document(file, "certificate");
  const auto certificate = document ? certificate_from_value(*document, file) : document.error();
  if (!certificate) return certificate.error();
  // Its fingerprints may be coarser than those that its runs have today, or missing.
  if (certificate->is_older() && wanted.empty() && (*document)["new_failures"].is_null())
    for (const CertificateCell& cell : certificate->cells)
      if (!cell.control_for && is_violation(cell.status()) && is_violation(certificate->verdict()))
        return chosen_run(file.parent_path() / cell.run_folder, "", {});
  // The one that the report leads with.
  for (const Value& failure : items_in((*document)["new_failures"]))
    if (const auto names = texts_in(failure["fingerprints"]);
        !names.empty() && (wanted.empty() || wanted == names[0]))
      return chosen_run(file.parent_path() / failure.text_or("run_folder", ""), names[0], {});
  std::vector<std::string_view> names;
  for (const Value& group : items_in((*document)["failures"])) {  // the new ones come first
    const std::string_view name = wanted.empty() ? group.text_or("fingerprint", "") : wanted;
    const auto is_it = [&](const RunFinding& finding) { return finding.fingerprint == name; };
    for (const CertificateCell& cell : certificate->cells) {
      if (std::ranges::count(items_in(group["runs"]), Value(cell.id)) == 0) continue;
      for (const CertificateCell* attempt : cell.attempts())
        if (std::ranges::any_of(attempt->evidence.findings, is_it))
          return chosen_run(file.parent_path() / attempt->run_folder, name, {});
    }
    if (!items_in(group["runs"]).empty()) names.push_back(group.text_or("fingerprint", ""));
  }
  if (!wanted.empty() && !names.empty())
    return input_error(
        fmt::format("--fingerprint: expected one of the certificate's ({}), found {:?}",
                    fmt::join(names, "; "), wanted));
  return input_error(fmt::format(
      "{}: expected a failure, found none: open its certificate.html, or name one of its runs",
      file.parent_path().string()));
}

Result<StoredRun> shrunk_run_in(const fs::path& folder) {
  const auto result = read_document(folder / "result.json", "failure-rate");
  if (!result) return result.error();
  const fs::path example = folder / "runs" / fs::path(result->text_or("example", "")).filename();
  if (!is_there(example / "spec.json"))
    return input_error(folder.string() + ": expected a run that shows the failure, found none");
  // An exact result holds for one seed on one build.
  return chosen_run(example, result->text_or("fingerprint", ""),
                    result->bool_or("exact", false) ? FailureTally{} : rate_from_value(*result));
}

}  // namespace

std::optional<std::string> StoredRun::suite_folder() const {
  const fs::path suite = (fs::absolute(folder.path()) / "../..").lexically_normal();
  return is_there(suite / "certify.json") ? std::optional(suite.string()) : std::nullopt;
}

Result<RunFinding> StoredRun::finding(const std::string& given) const {
  const auto verdict = folder.read_verdict();
  if (!verdict) return verdict.error();
  const std::vector<RunFinding> findings = findings_of(*verdict);
  if (findings.empty())
    return input_error(fmt::format("{}: expected an invalid or blocked run, found {}",
                                   folder.path(), to_string(verdict->word())));
  std::string wanted = given.empty() ? fingerprint : given;
  if (wanted.empty()) wanted = fingerprints(findings).front();
  for (const RunFinding& one : findings)
    if (one.fingerprint == wanted) return one;
  return input_error(fmt::format("--fingerprint: expected one of the run's ({}), found {:?}",
                                 assay::fingerprint(*verdict), wanted));
}

Result<StoredRun> open_stored_run(const std::string& given, const std::string& fingerprint) {
  fs::path path = given;
  // A bare "latest" is the latest run.
  if (path.has_parent_path() && !is_there(path))
    if (const auto suite = suite_folder_of(given)) path = *suite;
  if (is_there(path / "certificate.json"))
    return first_failure_in(path / "certificate.json", fingerprint);
  if (is_there(path / "shrunk.json")) return shrunk_run_in(path);
  return chosen_run(path, "", {});
}

Result<TestSpec> spec_to_repeat(const RunFolder& folder, const SpecChanges& changes) {
  TestSpec spec;
  if (auto read = read_spec(folder.spec_path(), spec); !read) return read.error();
  if (!is_there(spec.bin_dir)) spec.bin_dir = own_folder();
  // A suite may have deleted the history of a valid run.
  if (!spec.episodes.empty() && !spec.soak && spec.backend != BackendKind::kSim &&
      is_there(folder.history_path())) {
    const auto history = read_history(folder.history_path());
    if (!history) return history.error();
    spec = with_recorded_episodes(std::move(spec), *history);
  }
  const std::string stored_target = spec.target;
  for (const auto& [option, value] : changes)
    if (auto set = set_option(spec, option, value); !set) return set.error();
  spec.bin_dir = fs::absolute(spec.bin_dir).lexically_normal();
  if (const auto target = load_target(spec.target); !target && spec.target == stored_target)
    return input_error(target.error().message + "; if the store has moved, use --target and --set");
  if (auto sealed = seal_settings(spec.target, spec.set); !sealed) return sealed.error();
  // A spec file elsewhere must find it too.
  if (find_target(spec.target) == nullptr && is_there(spec.target))
    spec.target = fs::absolute(spec.target).lexically_normal();
  return spec;
}

Result<Jobs> jobs_to_repeat(const TestSpec& spec, int wanted) {
  const auto plan = make_plan(spec);
  if (!plan) return plan.error();
  const bool shared =
      !spec.hosts.empty() || spec.base_port || (!plan->starts_nodes && !plan->in_process);
  if (!shared) return wanted > 0 ? Jobs(wanted) : Jobs::automatic(spec.backend, 3);
  if (wanted <= 1) return Jobs(1);
  return input_error(
      fmt::format("--jobs: expected 1 because the runs share hosts or ports, found {}", wanted));
}

}  // namespace assay
