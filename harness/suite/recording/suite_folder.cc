#include "harness/suite/recording/suite_folder.h"

#include <ctime>
#include <filesystem>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/plan/sealed_settings.h"
#include "harness/signal_flag.h"
#include "harness/suite/executing/on_slurm.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/recording/records.h"
#include "results/stored/store.h"
#include "targets/api/secrets.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

// Nothing is created for a suite that cannot run.
Result<std::string> create_suite_folder(CertifyRequest& request, const CertifyOptions& options,
                                        Console& console) {
  const auto suite = make_suite(request, 0);
  if (!suite) return suite.error();
  for (const PlannedRun& cell : suite->cells)
    if (auto key = key_of(cell); !key) return key.error();
  const CertifyRequest asked = request;
  auto probed = options.slurm ? probe_slurm_node(request, options.out, *options.slurm, console)
                              : probe_machines(request, console);
  // A signal to the process group may have ended the probe, and made faults look impossible.
  if (SignalFlag::was_raised() && !options.slurm && request.hosts.empty()) {
    request = asked;
    probed = probe_machines(request, console);
  }
  if (!probed) return probed.error();
  return make_new_folder(
      fs::absolute(options.out).lexically_normal().string() + "/" +
      run_folder_name({request.target, request.profile.name, request.contract, request.seed},
                      std::time(nullptr)));
}

// A suite that is resumed keeps its settings, but needs the private ones again.
Result<void> take_credentials(std::map<std::string, std::string> given, CertifyRequest& stored) {
  if (auto sealed = seal_settings(stored.target, given); !sealed) return sealed;
  for (const auto& [path, value] : given) {
    const bool is_same = stored.settings.contains(path) && stored.settings.at(path) == value;
    if (!is_same && !(value.find(kSecretReference) != value.npos &&
                      stored.profile.text.find(value) != value.npos))
      return input_error(
          fmt::format("--set {}: expected with --resume a setting that the suite has, found {:?}",
                      path, value));
  }
  return seal_request(stored);
}

}  // namespace

Result<void> seal_request(CertifyRequest& request) {
  Result<void> sealed = seal_settings(request.target, request.settings);
  Profile& profile = request.profile;
  const auto json = parse_config(profile.text, profile.name);
  if (!json) return sealed;
  const Value safe = with_changed_texts(*json, [&](std::string_view name, std::string_view text) {
    std::map<std::string, std::string> one{{std::string(name), std::string(text)}};
    if (name.find('.') != name.npos)
      if (auto own = seal_settings(request.target, one); sealed) sealed = own;
    return one.begin()->second;
  });
  if (safe == *json) return sealed;
  profile.text = pretty_json(safe);
  for (ProfileCase& entry : profile.cases) (void)seal_settings(request.target, entry.spec.set);
  return sealed;
}

Result<void> set_time_limit(CertifyRequest& request, Nanos limit) {
  if (!request.profile.time_budget && !request.profile.cover)
    return input_error(
        "--time-limit: expected a profile with \"time_budget\" or \"cover\", found " +
        request.profile.name + " (--max-time limits any profile)");
  request.time_limit = limit;
  return {};
}

Result<SuiteFolder> open_suite_folder(const CertifyOptions& options, Console& console) {
  CertifyRequest request = options.request;
  const bool is_new = options.resume.empty();
  if (auto sealed = is_new ? seal_request(request) : Result<void>(); !sealed) return sealed.error();
  const auto path = is_new ? create_suite_folder(request, options, console)
                           : fs::absolute(options.resume).lexically_normal().string();
  if (!path) return path.error();
  auto lock = FolderLock::take(*path);
  if (!lock) return lock.error();
  if (is_new)
    if (auto written = write_request(*path, request); !written) return written.error();
  auto stored = read_request_to_continue(*path);
  if (!stored) return stored.error();
  if (!is_new)
    if (auto taken = take_credentials(request.settings, *stored); !taken) return taken.error();
  if (options.new_time_limit) {
    auto changed = set_time_limit(*stored, *options.new_time_limit);
    if (changed) changed = write_request(*path, *stored);
    if (!changed) return changed.error();
  }
  stored->bin_dir = request.bin_dir;
  return SuiteFolder{*path, std::move(*stored), std::move(*lock)};
}

}  // namespace assay
