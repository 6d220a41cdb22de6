#include "harness/suite/executing/on_slurm.h"

#include <algorithm>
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
  const auto task =
      (*queue)->add({"probe",
                     {site.program, "certify", "--probe", folder, "--bin-dir", request.bin_dir},
                     seconds(240)});
  for ((*queue)->poll(); !task->ended() && !*signals.flag(); (*queue)->poll()) site.pause();
  if (task->state == SlurmTask::State::kLost)
    return environment_error(fmt::format("{}: check that the compute nodes share {}", task->problem,
                                         std::filesystem::path(folder).parent_path().string()));
  if (task->state != SlurmTask::State::kFinished) return environment_error(task->problem);
  auto probed = parse_json(task->result.exit.output, "");
  if (probed && task->result.exit.code == 0 && !task->result.signalled) return probed;
  return environment_error("cannot run on a compute node: " + task->result.exit.last_error_line);
}

Result<SuiteCell> planned_test_case(const CertifyRequest& request, const std::string& id,
                                    int rounds) {
  for (int round = 0; round < std::min(rounds, request.profile.rounds); ++round) {
    const auto suite = make_suite(request, round);
    if (!suite) return suite.error();
    for (const SuiteCell& cell : suite->cells) {
      if (cell.cell.id == id) return cell;
      for (const SuiteCell& member : cell.members)
        if (member.cell.id == id) return member;
    }
  }
  return environment_error("a Slurm task reports a violation in the unknown test case " + id);
}

// A task may date from before a --resume, and the store may have been rebuilt since.
bool ran_current_programs(const RunAttempt& attempt, const TestSpec& spec) {
  const auto programs = programs_of(spec);
  const auto stored = read_file(attempt.run_folder + "/spec.json");
  return programs && std::all_of(programs->begin(), programs->end(), [&](const auto& program) {
           return stored && stored->find(program.second) != std::string::npos;
         });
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

Result<void> record_late_violations(const CertifyRequest& request, const std::string& folder,
                                    std::vector<CertificateCell>& records, Console& console) {
  for (const auto& [id, attempt] : slurm_violations(folder)) {
    const auto covers = [&id = id, &run_folder = attempt.run_folder,
                         status = parse_status(attempt.word())](const CertificateCell& record) {
      // It may have been set aside under another name, or be a control run of a recorded failure.
      if (record.evidence.purpose.tracer_crashes)
        return record.id.starts_with(id + ".") && !record.run_folder.empty() &&
               run_folder.ends_with(record.run_folder);
      if ((record.status() == status || record.status() == Status::kInvalid) &&
          std::ranges::any_of(kControlNames, [&](const char* name) {
            return id.starts_with(fmt::format("{}.{}-", record.id, name));
          }))
        return true;
      return record.id == id && (record.control_for || record.status() == status ||
                                 record.status() == Status::kInvalid);
    };
    if (std::any_of(records.begin(), records.end(), covers)) continue;
    // Every round before the test case's has left a record.
    const auto cell = planned_test_case(request, id, static_cast<int>(records.size()) + 1);
    if (!cell) return cell.error();
    if (cell->cell.negative_control) continue;
    const auto key = key_of(*cell);
    if (!key) return key.error();
    if (!ran_current_programs(attempt, cell->cell.spec))
      return environment_error(fmt::format("{}: {}, but with other programs than the suite's",
                                           attempt.run_folder, attempt.word()));
    console.note(fmt::format("{}: {} in a Slurm task that finished late", id, attempt.word()));
    const auto suite = make_suite(request, 0);
    if (!suite) return suite.error();
    CertificateCell record = record_of(*cell, *key, attempt, suite->obligations, folder);
    if (auto appended = append_record(folder, record); !appended) return appended;
    RecordSet updated;
    for (CertificateCell& earlier : records) updated.add(std::move(earlier));
    updated.add(std::move(record));
    records = updated.take_all();
  }
  return {};
}

}  // namespace assay
