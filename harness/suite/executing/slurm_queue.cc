#include "harness/suite/executing/slurm_queue.h"

#include <poll.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <filesystem>
#include <set>
#include <sstream>

#include "checkers/base/formatting.h"
#include "harness/plan/describe.h"
#include "harness/suite/executing/attempt_command.h"
#include "results/files/files.h"

namespace assay {
namespace {

using SlurmState = SlurmTask::State;

constexpr Nanos kSlurmCallInterval = seconds(5);
constexpr Nanos kSlurmOutageMax = seconds(300);
constexpr int kSlurmCallTimedOut = 124;

CapturedProcess::Exit call_slurm_client(const std::vector<std::string>& command) {
  std::vector<std::string> argv = {"env", "--unset=SBATCH_WAIT", "--unset=SBATCH_CLUSTERS"};
  // A user's default filters would hide our jobs.
  for (char** entry = environ; *entry != nullptr; ++entry)
    if (const std::string_view text = *entry;
        text.starts_with("SQUEUE_") || text.starts_with("SCANCEL_"))
      argv.push_back(fmt::format("--unset={}", text.substr(0, text.find('='))));
  // timeout also leaves our process group, so Ctrl-C cannot stop sbatch before it prints the id.
  argv.insert(argv.end(), {"timeout", "--kill-after=2", "20"});
  argv.insert(argv.end(), command.begin(), command.end());
  auto child = CapturedProcess::start("/usr/bin/env", std::move(argv));
  if (!child) return {.last_error_line = child.error().message};
  CapturedProcess::Exit exit = child->finish();
  if (exit.last_error_line.empty()) exit.last_error_line = command.front() + ": no answer";
  return exit;
}

bool slurm_said(const CapturedProcess::Exit& exit, std::string_view text) {
  return exit.last_error_line.find(text) != std::string::npos;
}

bool is_slurm_outage(const CapturedProcess::Exit& exit) {
  return exit.code < 0 || exit.code == kSlurmCallTimedOut ||
         slurm_said(exit, "Unable to contact") || slurm_said(exit, "timed out") ||
         slurm_said(exit, "temporarily") || slurm_said(exit, "Zero Bytes") ||
         slurm_said(exit, "standby mode") || slurm_said(exit, "Rate limit exceeded");
}

enum class SlurmPhase { kQueued, kRunning, kDone, kAborted, kOverLimit };

// An empty state: squeue no longer lists the task. On a dead node, a task can stay COMPLETING.
SlurmPhase slurm_phase(const std::string& state) {
  if (state == "PENDING" || state == "CONFIGURING") return SlurmPhase::kQueued;
  if (state.empty() || state == "COMPLETED" || state == "COMPLETING") return SlurmPhase::kDone;
  if (state == "TIMEOUT" || state == "OUT_OF_MEMORY" || state == "DEADLINE")
    return SlurmPhase::kOverLimit;
  for (const char* aborted : {"NODE_FAIL", "BOOT_FAIL", "PREEMPTED", "CANCELLED", "FAILED"})
    if (state == aborted) return SlurmPhase::kAborted;
  return SlurmPhase::kRunning;
}

}  // namespace

SlurmSite local_slurm_site(std::vector<std::string> sbatch_options) {
  const auto created = std::chrono::steady_clock::now();
  const auto now = [created] {
    return Nanos{std::chrono::nanoseconds(std::chrono::steady_clock::now() - created).count()};
  };
  return {std::filesystem::read_symlink(kThisProgram), std::move(sbatch_options), call_slurm_client,
          now, [] { ::poll(nullptr, 0, 250); }};
}

Result<std::unique_ptr<SlurmQueue>> SlurmQueue::open(const SlurmSite& site,
                                                     const std::string& folder, Console& console) {
  for (const char* client : {"sbatch", "squeue", "scancel"})
    if (const auto exit = site.call({client, "--version"}); exit.code != 0)
      return environment_error(
          fmt::format("--executor slurm requires {}: {}", client,
                      exit.code == 127 ? "not found in PATH" : exit.last_error_line));
  std::unique_ptr<SlurmQueue> queue(
      new SlurmQueue(site, std::filesystem::weakly_canonical(folder), console));
  if (!std::filesystem::exists(folder)) return queue;
  queue->cancel_all();
  queue->await_cancelled();
  return queue;
}

// scancel returns at once, and a task writes until it has healed. One on a dead node never ends.
void SlurmQueue::await_cancelled() {
  constexpr Nanos kPatience = seconds(60);
  const auto has_processes = [](const auto& task) {
    return task.second.state == "RUNNING" || task.second.state == "COMPLETING";
  };
  for (const Nanos end = site_.now() + kPatience; site_.now() < end; site_.pause())
    if (const auto listed = list(); !listed || std::ranges::none_of(*listed, has_processes)) return;
}

SlurmQueue::SlurmQueue(SlurmSite site, std::string folder, Console& console)
    : site_(std::move(site)),
      folder_(std::move(folder)),
      job_name_("assay-" + hash_text(folder_).substr(std::string_view("sha256:").size(), 12)),
      console_(console) {}

SlurmQueue::~SlurmQueue() {
  try {
    cancel_all();
  } catch (...) {
    std::fputs("assay: cannot cancel the remaining Slurm jobs\n", stderr);
  }
}

std::shared_ptr<const SlurmTask> SlurmQueue::add(SlurmCommand command) {
  return tasks_.emplace_back(std::make_shared<SlurmTask>(SlurmTask{std::move(command)}));
}

void SlurmQueue::poll() {
  if (site_.now() >= next_submission_) submit();
  const auto submitted = [](const auto& task) { return !task->id.empty(); };
  if (site_.now() >= next_listing_ && std::any_of(tasks_.begin(), tasks_.end(), submitted)) {
    if (auto listed = list()) {
      away_since_ = kNever;
      for (const auto& task : tasks_)
        if (submitted(task) && !task->ended()) update(*task, (*listed)[task->id]);
    } else {
      note_outage(listed.error().message);
    }
    next_listing_ = site_.now() + kSlurmCallInterval;
  }
  // After the listing, so that a task which has just ended is not taken for lost.
  for (const auto& task : tasks_) {
    auto result = submitted(task) ? read_slurm_result(task->result_path) : std::nullopt;
    if (!result) continue;
    task->result = std::move(*result);
    task->state = SlurmState::kFinished;
  }
  std::erase_if(tasks_, [](const auto& task) { return task->ended(); });
}

void SlurmQueue::submit() {
  std::vector<SlurmTask*> batch;
  std::vector<SlurmCommand> commands;
  Nanos limit;
  for (const auto& task : tasks_) {
    if (task->state != SlurmState::kUnsubmitted || batch.size() == array_size_max_) continue;
    batch.push_back(task.get());
    commands.push_back(task->command);
    limit = std::max(limit, task->command.time_limit);
  }
  if (batch.empty()) return;
  // New for every call, because an sbatch that timed out may still have submitted its job.
  const auto folder = make_new_folder(fmt::format("{}/{}", folder_, ++arrays_));
  if (!folder) return give_up(folder.error().message);
  const std::string script = *folder + "/job.sh";
  if (auto written = write_file(script, slurm_batch_script(commands, *folder)); !written)
    return give_up(written.error().message);

  // The later of two options wins: the site may override the first group, but not the last.
  std::vector<std::string> argv = {"sbatch", "--output=/dev/null"};
  if (std::getenv("SBATCH_TIMELIMIT") == nullptr)
    argv.push_back(fmt::format("--time={}", limit / seconds(60) + 1));
  argv.insert(argv.end(), site_.sbatch_options.begin(), site_.sbatch_options.end());
  argv.insert(argv.end(), {"--parsable", "--no-requeue", "--job-name=" + job_name_,
                           fmt::format("--array=0-{}", batch.size() - 1), script});
  const auto exit = site_.call(argv);
  if (exit.code != 0) {
    if (batch.size() > 1 && slurm_said(exit, "Invalid job array")) {  // over MaxArraySize
      array_size_max_ = batch.size() / 2;
      return;
    }
    if (slurm_said(exit, "--help"))  // the last line of a usage error says nothing else
      return give_up(fmt::format("sbatch does not accept the options: {}",
                                 fmt::join(site_.sbatch_options, " ")));
    next_submission_ = site_.now() + kSlurmCallInterval;
    return is_slurm_outage(exit) ? note_outage(exit.last_error_line)
                                 : give_up(exit.last_error_line);
  }
  const std::string job = exit.output.substr(0, exit.output.find_first_not_of("0123456789"));
  if (job.empty())
    return give_up(fmt::format("sbatch: expected a job id, found {:?}", exit.output));
  away_since_ = kNever;
  console_.detail(fmt::format("submitted Slurm job {} from {}", job, script));
  for (size_t i = 0; i < batch.size(); ++i) {
    batch[i]->state = SlurmState::kQueued;
    batch[i]->id = fmt::format("{}_{}", job, i);
    batch[i]->result_path = fmt::format("{}/{}.result", *folder, i);
    batch[i]->submitted = batch[i]->last_active = site_.now();
  }
}

// By name, because squeue fails on an id that the controller has forgotten.
Result<std::map<std::string, SlurmQueue::Status>> SlurmQueue::list() {
  const auto exit = site_.call({"squeue", "--noheader", "--array", "--all", "--me", "--states=all",
                                "--name=" + job_name_, "--format=%i|%T|%N|%r"});
  if (exit.code != 0) return environment_error(exit.last_error_line);
  std::map<std::string, Status> listed;
  std::istringstream lines(exit.output);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream fields(line);
    std::string id;
    Status status;
    for (std::string* field : {&id, &status.state, &status.node, &status.reason})
      std::getline(fields, *field, '|');
    listed[id] = std::move(status);
  }
  return listed;
}

void SlurmQueue::update(SlurmTask& task, const Status& status) {
  const Nanos now = site_.now();
  const SlurmPhase phase = slurm_phase(status.state);
  if (!status.node.empty()) task.node = status.node;
  task.state = phase == SlurmPhase::kQueued ? SlurmState::kQueued : SlurmState::kRunning;
  if (phase == SlurmPhase::kQueued &&
      now > std::max(next_pending_note_, task.submitted + seconds(30))) {
    console_.note(fmt::format("Slurm task {} is waiting in the queue: {}", task.id, status.reason));
    next_pending_note_ = now + seconds(300);
  }
  if (phase == SlurmPhase::kQueued || phase == SlurmPhase::kRunning) {
    task.last_active = now;
    return;
  }
  if (phase == SlurmPhase::kDone && now - task.last_active <= kSharedFileDelay + kSlurmCallInterval)
    return;
  task.state = phase == SlurmPhase::kOverLimit ? SlurmState::kFailed : SlurmState::kLost;
  task.problem = fmt::format("Slurm task {}{} ended without a result ({})", task.id,
                             task.node.empty() ? "" : " on " + task.node,
                             status.state.empty() ? "no longer listed" : status.state);
}

void SlurmQueue::note_outage(const std::string& problem) {
  for (const auto& task : tasks_) task->last_active = site_.now();  // for all we know
  if (away_since_ == kNever) {
    away_since_ = site_.now();
    console_.note("waiting for the Slurm controller: " + problem);
  } else if (site_.now() - away_since_ > kSlurmOutageMax) {
    give_up(
        fmt::format("no answer from Slurm for {}: {}", format_duration(kSlurmOutageMax), problem));
  }
}

void SlurmQueue::give_up(const std::string& problem) {
  health_ = environment_error(problem);
  for (const auto& task : tasks_) {
    if (!task->id.empty() && away_since_ == kNever) continue;  // it can still finish
    task->state = SlurmState::kFailed;
    task->problem = problem;
  }
}

void SlurmQueue::cancel(const std::vector<const SlurmTask*>& tasks) {
  std::vector<std::string> ids;
  for (const auto& task : tasks_) {
    if (std::find(tasks.begin(), tasks.end(), task.get()) == tasks.end()) continue;
    if (!task->id.empty()) ids.push_back(task->id);
    task->state = SlurmState::kLost;
  }
  std::erase_if(tasks_, [](const auto& task) { return task->ended(); });
  cancel_ids(std::move(ids));
}

void SlurmQueue::cancel_ids(std::vector<std::string> ids) {
  if (ids.empty()) return;
  ids.insert(ids.begin(), "scancel");
  if (const auto exit = site_.call(ids); exit.code != 0)
    console_.error(fmt::format("{}: run `scancel --name={}`", exit.last_error_line, job_name_));
}

// Asks Slurm, because a killed driver or an sbatch that timed out leaves jobs of unknown id.
void SlurmQueue::cancel_all() {
  std::set<std::string> ids;
  for (const auto& task : tasks_)
    if (!task->id.empty()) ids.insert(task->id);
  if (const auto listed = list())
    for (const auto& [id, status] : *listed)
      if (slurm_phase(status.state) <= SlurmPhase::kRunning) ids.insert(id);
  cancel_ids({ids.begin(), ids.end()});
}

}  // namespace assay
