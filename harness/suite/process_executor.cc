#include <poll.h>

#include <chrono>
#include <filesystem>

#include "checkers/history/formatting.h"
#include "checkers/history/json_text.h"
#include "harness/render.h"
#include "harness/signal_flag.h"
#include "harness/suite/captured_process.h"
#include "harness/suite/executor.h"
#include "results/files.h"

namespace assay {
namespace {

constexpr const char* kThisProgram = "/proc/self/exe";

// `assay check` replaces only verdict.json; the reports beside it must not go on saying unknown.
bool render_reports_again(const std::string& run_folder) {
  for (const Form& form : all_forms()) {
    auto child = CapturedProcess::start(
        kThisProgram, {"assay", "report", run_folder, fmt::format("--{}", form.name)});
    if (!child || child->finish().code != 0) return false;
  }
  return true;
}

class ProcessExecutor : public Executor {
 public:
  explicit ProcessExecutor(std::string folder) : folder_(std::move(folder)) {}

  Result<void> start(const TestCase& test_case, const Attempt& attempt) override {
    std::vector<std::string> arguments = test_case.arguments;
    if (arguments.empty()) {
      const std::string path =
          fmt::format("{}/specs/{}{}.json", folder_, test_case.id,
                      attempt.number > 1 ? fmt::format(".attempt{}", attempt.number) : "");
      auto written = make_folders(folder_ + "/specs");
      if (written) written = write_file(path, pretty_json(spec_to_value(test_case.spec)));
      if (!written) return written;
      arguments = {path, fmt::format("--out={}/runs", folder_)};
    }
    return spawn("run", std::move(arguments), test_case, attempt);
  }

  Result<void> recheck(const TestCase& test_case, const Attempt& attempt) override {
    return spawn("check", {attempt.run_folder, fmt::format("--budget={}ms", to_ms(kRecheckBudget))},
                 test_case, attempt);
  }

  std::optional<Attempt> wait() override {
    std::vector<pollfd> outputs;
    outputs.reserve(jobs_.size());
    for (const Job& job : jobs_) outputs.push_back({job.process.output_fd(), POLLIN, 0});
    if (::poll(outputs.data(), outputs.size(), 1000) <= 0) return std::nullopt;
    for (size_t i = 0; i < jobs_.size(); ++i) {
      if (outputs[i].revents == 0 || jobs_[i].process.read_some()) continue;
      Job job = std::move(jobs_[i]);
      jobs_.erase(jobs_.begin() + static_cast<ptrdiff_t>(i));
      job.attempt.took += now() - job.started;
      job.attempt.verdict ? finish_recheck(job) : finish_run(job);
      return std::move(job.attempt);
    }
    return std::nullopt;
  }

  void cancel() override {
    for (Job& job : jobs_)
      if (!std::exchange(job.cancelled, true)) job.process.terminate();
  }

  bool interrupted() const override { return *signals_.flag(); }

  Nanos now() const override {
    return {std::chrono::nanoseconds(std::chrono::steady_clock::now() - created_).count()};
  }

 private:
  struct Job {
    CapturedProcess process;
    Attempt attempt;
    std::vector<std::pair<std::string, std::string>> expect;
    Nanos started;
    bool cancelled = false;
  };

  Result<void> spawn(const char* command, std::vector<std::string> argv, const TestCase& test_case,
                     const Attempt& attempt) {
    argv.insert(argv.begin(), {"assay", command});
    argv.insert(argv.end(), {"--json", "-q"});
    auto process = CapturedProcess::start(kThisProgram, std::move(argv));
    if (!process) return process.error();
    const auto& expect = test_case.spec.expect;
    jobs_.push_back({std::move(*process), attempt, {expect.begin(), expect.end()}, now()});
    return {};
  }

  void finish_run(Job& job) const {
    const CapturedProcess::Exit exit = job.process.finish();
    Attempt& attempt = job.attempt;
    if (auto printed = parse_json(exit.output, "")) attempt.printed = *printed;
    if (const auto folder = attempt.printed.text_or("run_folder", ""); !folder.empty()) {
      attempt.run_folder = std::filesystem::absolute(folder).lexically_normal();
      attempt.verdict = stored_verdict(attempt.run_folder);
    }
    // Without a stored verdict, an exit code says nothing about the store.
    const bool trusted = attempt.verdict ? exit.code >= 0 : exit.code == kExitBadInput;
    attempt.code = trusted ? static_cast<ExitCode>(exit.code) : kExitHarness;
    if (!trusted && (job.cancelled || interrupted())) attempt.code = kExitInterrupted;

    std::string_view error = exit.last_error_line;
    if (error.starts_with("assay: ")) error.remove_prefix(7);
    attempt.reason = attempt.outcome() == RunOutcome::kFailed && !error.empty()
                         ? error
                         : attempt.printed.text_or("reason", "the run ended without a result");
  }

  // A recheck that decides nothing leaves the attempt unknown.
  void finish_recheck(Job& job) const {
    const CapturedProcess::Exit exit = job.process.finish();
    Attempt& attempt = job.attempt;
    attempt.rechecked = !job.cancelled && !interrupted();
    const auto verdict = stored_verdict(attempt.run_folder);
    if (!verdict || verdict->word() == Word::kUnknown) return;
    std::string mismatch;
    attempt.code = expected_exit_code(*verdict, job.expect, &mismatch);
    attempt.reason = verdict->reason;
    attempt.verdict = verdict;
    if (auto printed = parse_json(exit.output, "")) attempt.printed = *printed;
    if (render_reports_again(attempt.run_folder)) return;
    attempt.code = worse(attempt.code, kExitHarness);
    attempt.reason = "cannot write the reports in " + attempt.run_folder;
  }

  const std::string folder_;
  const SignalFlag signals_;
  const std::chrono::steady_clock::time_point created_ = std::chrono::steady_clock::now();
  std::vector<Job> jobs_;
};

}  // namespace

std::unique_ptr<Executor> make_process_executor(const std::string& folder) {
  return std::make_unique<ProcessExecutor>(folder);
}

}  // namespace assay
