#include "harness/suite/recording/suite_folder.h"

#include <ctime>
#include <filesystem>
#include <utility>

#include "harness/signal_flag.h"
#include "harness/suite/executing/on_slurm.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/recording/records.h"
#include "results/store.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

// Nothing is created for a suite that cannot run.
Result<std::string> create_suite_folder(CertifyRequest& request, const CertifyOptions& options,
                                        Console& console) {
  const auto suite = make_suite(request, 0);
  if (!suite) return suite.error();
  for (const SuiteCell& cell : suite->cells)
    if (auto key = key_of(cell); !key) return key.error();
  auto probed = options.slurm ? probe_slurm_node(request, options.out, *options.slurm, console)
                              : probe_machines(request, console);
  // A signal to the process group may have ended the probe, and made faults look impossible.
  if (SignalFlag::was_raised() && !options.slurm && request.hosts.empty()) {
    request = options.request;
    probed = probe_machines(request, console);
  }
  if (!probed) return probed.error();
  return make_new_folder(
      fs::absolute(options.out).lexically_normal().string() + "/" +
      run_folder_name({request.target, request.profile.name, request.contract, request.seed},
                      std::time(nullptr)));
}

}  // namespace

Result<void> set_time_limit(CertifyRequest& request, Nanos limit) {
  if (!request.profile.time_budget)
    return input_error(
        "--time-limit: expected a profile with a time budget, such as nightly, found " +
        request.profile.name + " (--max-time limits any profile)");
  request.time_limit = limit;
  return {};
}

Result<SuiteFolder> open_suite_folder(const CertifyOptions& options, Console& console) {
  CertifyRequest request = options.request;
  const bool is_new = options.resume.empty();
  const auto path = is_new ? create_suite_folder(request, options, console)
                           : fs::absolute(options.resume).lexically_normal().string();
  if (!path) return path.error();
  auto lock = FolderLock::take(*path);
  if (!lock) return lock.error();
  if (is_new)
    if (auto written = write_request(*path, request); !written) return written.error();
  auto stored = read_request(*path);
  if (!stored) return stored.error();
  if (options.new_time_limit) {
    auto changed = set_time_limit(*stored, *options.new_time_limit);
    if (changed) changed = write_request(*path, *stored);
    if (!changed) return changed.error();
  }
  stored->bin_dir = request.bin_dir;
  return SuiteFolder{*path, std::move(*stored), std::move(*lock)};
}

}  // namespace assay
