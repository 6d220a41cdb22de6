// Runs commands as tasks of Slurm job arrays over a shared file system. Single-threaded.
#pragma once

#include <functional>
#include <map>
#include <memory>

#include "harness/console.h"
#include "harness/suite/executing/slurm_task.h"

namespace assay {

// How long a file written on a node may stay invisible here: the default attribute cache of NFS.
inline constexpr Nanos kSharedFileDelay = seconds(60);

// The submit host. Tests replace its parts.
struct SlurmSite {
  std::string program;  // `assay`, at a path that the nodes see too
  std::vector<std::string> sbatch_options;
  // Runs sbatch, squeue or scancel. Exits 124 if it hangs, as timeout(1) does.
  std::function<CapturedProcess::Exit(const std::vector<std::string>& argv)> call;
  std::function<Nanos()> now;
  std::function<void()> pause;  // between two polls
};

SlurmSite local_slurm_site(std::vector<std::string> sbatch_options);

struct SlurmTask {
  enum class State {
    kUnsubmitted,
    kQueued,
    kRunning,
    kFinished,  // `result` is set
    kLost,      // ended without a result, through no fault of the command
    kFailed,    // rejected, over a limit, or the controller stayed away
  };
  SlurmCommand command;
  State state = State::kUnsubmitted;
  SlurmResult result;
  std::string problem;  // of a lost or failed task
  std::string id;       // "12_3"
  std::string node;
  std::string result_path;
  Nanos submitted;
  Nanos last_active;  // when Slurm last listed it as queued or running

  bool ended() const { return state >= State::kFinished; }
};

class SlurmQueue {
 public:
  // Each array gets a new directory in `folder`, so that no two tasks ever share a file. Cancels
  // the jobs that an earlier queue of that folder left behind.
  static Result<std::unique_ptr<SlurmQueue>> open(const SlurmSite& site, const std::string& folder,
                                                  Console& console);
  ~SlurmQueue();  // cancels the remaining jobs
  SlurmQueue(const SlurmQueue&) = delete;
  SlurmQueue& operator=(const SlurmQueue&) = delete;

  std::shared_ptr<const SlurmTask> add(SlurmCommand command);
  // Submits what was added, and updates the tasks.
  void poll();
  // Cancels the tasks, which become lost unless they have ended.
  void cancel(const std::vector<const SlurmTask*>& tasks);
  // An error once Slurm has rejected a job or stayed away for too long.
  const Result<void>& health() const { return health_; }

 private:
  struct Status {
    std::string state, node, reason;
  };

  SlurmQueue(SlurmSite site, std::string folder, Console& console);
  void submit();
  Result<std::map<std::string, Status>> list();
  void update(SlurmTask& task, const Status& status);
  void note_outage(const std::string& problem);
  void give_up(const std::string& problem);
  void cancel_ids(std::vector<std::string> ids);
  void cancel_all();
  void await_cancelled();

  const SlurmSite site_;
  const std::string folder_;
  const std::string job_name_;  // unique to the folder
  Console& console_;
  std::vector<std::shared_ptr<SlurmTask>> tasks_;
  size_t array_size_max_ = 1000;
  int arrays_ = 0;
  Nanos next_submission_, next_listing_;
  Nanos away_since_ = kNever;
  Nanos next_pending_note_;
  Result<void> health_;
};

}  // namespace assay
