#include "harness/suite/executing/on_slurm.h"

#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/signal_flag.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/recording/records.h"
#include "results/files/files.h"
#include "targets/agent/files.h"

namespace assay {
namespace {

Result<Value> run_slurm_probe(const CertifyRequest& request, const std::string& folder,
                              const SlurmSite& site, const SignalFlag& signals, Console& console) {
  if (auto written = write_request(folder, request); !written) return written.error();
  const auto queue = SlurmQueue::open(site, folder + "/slurm", console);
  if (!queue) return queue.error();
  const auto task = (*queue)->add(
      {{site.program, "certify", "--probe", folder, "--bin-dir", request.bin_dir}, seconds(240)});
  for ((*queue)->poll(); !task->ended() && !*signals.flag(); (*queue)->poll()) site.pause();
  if (task->state == SlurmTask::State::kLost)
    return environment_error(fmt::format("{}: check that the compute nodes share {}", task->problem,
                                         std::filesystem::path(folder).parent_path().string()));
  if (task->state != SlurmTask::State::kFinished) return environment_error(task->problem);
  auto probed = parse_json(task->result.exit.output, "");
  if (probed && task->result.exit.code == 0 && !task->result.signalled) return probed;
  return environment_error("cannot run on a compute node: " + task->result.exit.last_error_line);
}

}  // namespace

Result<void> probe_slurm_node(CertifyRequest& request, const std::string& out,
                              const SlurmSite& site, Console& console) {
  const SignalFlag signals;
  const auto folder =
      make_new_folder((std::filesystem::absolute(out) / ".slurm-probe").lexically_normal());
  if (!folder) return folder.error();
  const auto printed = run_slurm_probe(request, *folder, site, signals, console);
  (void)agent::remove_tree(*folder);
  if (*signals.flag()) std::exit(kExitInterrupted);  // there is nothing to resume yet
  if (!printed) return printed.error();
  const CertifyRequest probed = request_from_value(*printed);
  if (probed.net != request.net)
    console.note(
        fmt::format("using --net {}: the compute node has no namespace sandbox", probed.net));
  request.net = probed.net;
  request.unavailable_faults = probed.unavailable_faults;
  return {};
}

Result<void> print_probed_request(const std::string& folder, const std::string& bin_dir) {
  auto request = read_request(folder);
  if (!request) return request.error();
  request->bin_dir = bin_dir;
  Console console({.json = true});
  if (auto probed = probe_machines(*request, console); !probed) return probed;
  std::fputs(pretty_json(request_to_value(*request)).c_str(), stdout);
  return {};
}

}  // namespace assay
