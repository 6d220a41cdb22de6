#include <poll.h>

#include <chrono>
#include <utility>

#include "harness/run/host_errands.h"
#include "harness/signal_flag.h"
#include "harness/suite/executing/admission.h"
#include "harness/suite/executing/attempt_command.h"
#include "harness/suite/executing/executor.h"

namespace assay {
namespace {

constexpr int kSampleIntervalMs = 250;

class ProcessExecutor : public Executor {
 public:
  explicit ProcessExecutor(std::string folder) : folder_(std::move(folder)) {}

  Result<void> start(const TestCase& test_case, const RunAttempt& attempt) override {
    auto command = AttemptCommand::run(test_case, attempt, folder_);
    if (!command) return command.error();
    return spawn(std::move(*command));
  }

  Result<void> recheck(const TestCase& test_case, const RunAttempt& attempt) override {
    return spawn(AttemptCommand::recheck(test_case, attempt));
  }

  std::optional<RunAttempt> wait() override {
    std::vector<pollfd> outputs;
    outputs.reserve(jobs_.size());
    for (const Job& job : jobs_) outputs.push_back({job.process.output_fd(), POLLIN, 0});
    const int ready = ::poll(outputs.data(), outputs.size(), kSampleIntervalMs);
    measure();
    if (ready <= 0) return std::nullopt;
    for (size_t i = 0; i < jobs_.size(); ++i) {
      if (outputs[i].revents == 0 || jobs_[i].process.read_some()) continue;
      Job job = std::move(jobs_[i]);
      jobs_.erase(jobs_.begin() + static_cast<ptrdiff_t>(i));

      job.command.attempt.took += now() - job.started;
      const CapturedProcess::Exit exit = job.process.finish();
      admission_.run_ended(now() - job.started, exit.cpu);
      return job.command.result(exit, job.cancelled || interrupted());
    }
    return std::nullopt;
  }

  void cancel() override {
    for (Job& job : jobs_)
      if (!std::exchange(job.cancelled, true)) job.process.terminate();
  }

  Result<void> await_hosts(const TestCase& test_case, Nanos patience) override {
    return wait_for_hosts(test_case.spec, patience, *signals_.flag());
  }

  bool has_room() const override { return admission_.has_room(); }
  std::string limit() const override { return admission_.limit(); }
  bool interrupted() const override { return *signals_.flag(); }

  Nanos now() const override {
    return {std::chrono::nanoseconds(std::chrono::steady_clock::now() - created_).count()};
  }

 private:
  struct Job {
    CapturedProcess process;
    AttemptCommand command;
    Nanos started;
    bool cancelled = false;
  };

  void measure() { admission_.observe(now(), sample_machine(cpus_)); }

  Result<void> spawn(AttemptCommand command) {
    measure();
    std::vector<std::string> argv = command.arguments;
    argv.insert(argv.begin(), "assay");
    auto process = CapturedProcess::start(kThisProgram, std::move(argv));
    if (!process) return process.error();
    admission_.run_started();
    jobs_.push_back({std::move(*process), std::move(command), now()});
    return {};
  }

  const std::string folder_;
  const SignalFlag signals_;
  const std::chrono::steady_clock::time_point created_ = std::chrono::steady_clock::now();
  std::vector<Job> jobs_;
  const std::set<int> cpus_ = usable_cpus();
  Admission admission_;
};

}  // namespace

std::unique_ptr<Executor> make_process_executor(const std::string& folder) {
  return std::make_unique<ProcessExecutor>(folder);
}

}  // namespace assay
