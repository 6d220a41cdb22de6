#include "harness/suite/executing/slurm_executor.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "harness/plan/deadline.h"
#include "harness/signal_flag.h"
#include "harness/suite/executing/attempt_command.h"
#include "results/files/json_lists.h"

namespace assay {
namespace {

constexpr int kSlurmSubmissionsMax = 3;
constexpr Nanos kSlurmReportTime = seconds(600);  // for checking and reports, after the deadline

class SlurmExecutor : public Executor {
 public:
  SlurmExecutor(std::string folder, SlurmSite site, std::unique_ptr<SlurmQueue> queue,
                Console& console)
      : folder_(std::move(folder)),
        site_(std::move(site)),
        queue_(std::move(queue)),
        console_(console) {}

  Result<void> start(const TestCase& test_case, const RunAttempt& attempt) override {
    auto command = AttemptCommand::run(test_case, attempt, folder_);
    if (!command) return command.error();
    return enqueue(std::move(*command), deadline_of(test_case.spec));
  }

  Result<void> recheck(const TestCase& test_case, const RunAttempt& attempt) override {
    return enqueue(AttemptCommand::recheck(test_case, attempt), recheck_budget(attempt));
  }

  // Returns all finished attempts before it polls, so that their successors form one array.
  std::optional<RunAttempt> wait() override {
    for (auto job = jobs_.begin(); job != jobs_.end(); ++job) {
      if (auto attempt = job->task->ended() ? settle(*job) : std::nullopt) {
        jobs_.erase(job);
        return attempt;
      }
    }
    site_.pause();
    if (!interrupted()) queue_->poll();
    return std::nullopt;
  }

  void cancel() override {
    cancel_if([](const Job&) { return true; });
  }

  void cancel_queued() override {
    cancel_if([](const Job& job) {
      return job.task->state <= SlurmTask::State::kQueued && job.command.attempt.number == 1 &&
             !job.command.is_recheck();
    });
  }

  bool interrupted() const override { return *signals_.flag(); }
  Nanos now() const override { return site_.now() - created_; }

 private:
  struct Job {
    AttemptCommand command;
    std::shared_ptr<const SlurmTask> task;  // the latest submission
    int submissions = 1;
    bool cancelled = false;
    Nanos verdict_due = kNever;
  };

  Result<void> enqueue(AttemptCommand command, Nanos duration) {
    if (!queue_->health()) return queue_->health();
    SlurmCommand task{command.arguments, duration + kSlurmReportTime};
    task.argv.insert(task.argv.begin(), site_.program);
    jobs_.push_back({std::move(command), queue_->add(std::move(task))});
    return {};
  }

  void cancel_if(bool (*selected)(const Job&)) {
    std::vector<const SlurmTask*> tasks;
    for (Job& job : jobs_) {
      if (!selected(job)) continue;
      job.cancelled = true;
      tasks.push_back(job.task.get());
    }
    queue_->cancel(tasks);
  }

  // Nothing if the job goes on although its task has ended.
  std::optional<RunAttempt> settle(Job& job) {
    const SlurmTask& task = *job.task;
    if (task.state == SlurmTask::State::kFailed) return harness_failure(job, task.problem);
    if (task.state == SlurmTask::State::kLost) return resubmit(job, task.problem);

    const SlurmResult& result = task.result;
    RunAttempt attempt = job.command.result(result.exit, result.signalled || job.cancelled);
    attempt.took += result.took;
    if (result.signalled ? attempt.verdict && stands_despite_preemption(*attempt.verdict)
                         : is_violation(attempt.outcome()))
      return attempt;
    if (result.signalled) {
      // Resubmitting could hide a run that hangs.
      if (result.took >= task.command.time_limit)
        return harness_failure(job, fmt::format("Slurm task {} exceeded its time limit", task.id));
      return resubmit(job,
                      fmt::format("Slurm stopped task {}{}", task.id,
                                  attempt.run_folder.empty() ? "" : " in " + attempt.run_folder));
    }
    // The result may become visible before the verdict does.
    const bool verdict_missing =
        job.command.is_recheck()
            ? attempt.outcome() == RunOutcome::kUnknown && result.exit.code != kExitUnknown
            : !attempt.run_folder.empty() && !attempt.verdict;
    job.verdict_due = std::min(job.verdict_due, now() + kSharedFileDelay);
    if (verdict_missing && !job.cancelled && now() < job.verdict_due) return std::nullopt;
    std::error_code ignored;
    if (attempt.outcome() == RunOutcome::kValid) std::filesystem::remove(task.result_path, ignored);
    return attempt;
  }

  std::optional<RunAttempt> resubmit(Job& job, const std::string& problem) {
    if (job.cancelled) return job.command.result({}, true);
    if (job.submissions == kSlurmSubmissionsMax)
      return harness_failure(job, fmt::format("lost {} times: {}", job.submissions, problem));
    console_.note(fmt::format("{}: {}; resubmitting ({} of {})", job.command.test_case.id, problem,
                              job.submissions, kSlurmSubmissionsMax - 1));
    ++job.submissions;
    job.task = queue_->add(job.task->command);
    return std::nullopt;
  }

  static RunAttempt harness_failure(const Job& job, std::string reason) {
    RunAttempt attempt = job.command.attempt;
    // An undecided history stays undecided: after a failure, --resume would replace it.
    attempt.rechecked = job.command.is_recheck();
    if (!attempt.rechecked) attempt.code = kExitHarness;
    attempt.reason = std::move(reason);
    return attempt;
  }

  const SignalFlag signals_;  // first, so that it covers the queue's clean-up
  const std::string folder_;
  const SlurmSite site_;
  const Nanos created_ = site_.now();
  const std::unique_ptr<SlurmQueue> queue_;
  Console& console_;
  std::vector<Job> jobs_;
};

}  // namespace

Result<std::unique_ptr<Executor>> make_slurm_executor(const std::string& folder,
                                                      const SlurmSite& site, Console& console) {
  auto queue = SlurmQueue::open(site, folder + "/slurm", console);
  if (!queue) return queue.error();
  return std::unique_ptr<Executor>(
      std::make_unique<SlurmExecutor>(folder, site, std::move(*queue), console));
}

std::set<std::string> preempted_runs(const std::string& folder) {
  std::set<std::string> names;
  if (!std::filesystem::exists(folder + "/slurm")) return names;
  for (const auto& file : std::filesystem::recursive_directory_iterator(folder + "/slurm")) {
    if (file.path().extension() != ".result") continue;
    const auto result = read_slurm_result(file.path());
    if (!result || !result->signalled) continue;
    const Value printed = AttemptCommand{}.result(result->exit, true).printed;
    Value::Array reports = items_in(printed["beside"]);
    reports.push_back(printed);
    for (const Value& report : reports)
      names.insert(std::filesystem::path(report.text_or("run_folder", "")).filename());
  }
  return names;
}

bool stands_despite_preemption(const Verdict& verdict) {
  return std::ranges::any_of(verdict.children, [](const Verdict& check) {
    return check.safety == Safety::kInvalid && check.name != "node-exits";
  });
}

}  // namespace assay
