#include "harness/plan/piped_program.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>

#include "checkers/base/formatting.h"
#include "checkers/history/history_io.h"
#include "targets/adapters/exec/program_connector.h"
#include "targets/adapters/exec/response_pipe.h"
#include "targets/agent/fd.h"
#include "targets/agent/process/send_signal.h"

namespace assay {
namespace {

// With its descendants, because the program may be started by a script.
uint64_t tree_resident_bytes(pid_t pid) {
  uint64_t mapped = 0, pages = 0;
  std::ifstream(fmt::format("/proc/{}/statm", pid)) >> mapped >> pages;
  uint64_t bytes = pages * static_cast<uint64_t>(::sysconf(_SC_PAGESIZE));
  std::ifstream children(fmt::format("/proc/{0}/task/{0}/children", pid));
  for (pid_t child = 0; children >> child;) bytes += tree_resident_bytes(child);
  return bytes;
}

bool resembles_answer(std::string_view line) {
  const auto value = parse_value(line);
  return value && ((*value)["step"].is_bool() || (*value)["check"].is_bool());
}

class PipedProgram final : public WorkloadProgram {
 public:
  PipedProgram(std::vector<std::string> argv, PipedProgramOptions options)
      : argv_(std::move(argv)), options_(std::move(options)) {}
  ~PipedProgram() override { stop(); }

  std::shared_ptr<WorkloadProgram> another() const override {
    auto other = std::make_shared<PipedProgram>(argv_, options_);
    other->is_late_ = is_late_;
    return other;
  }
  void give_up_when(const std::function<bool()>& is_late) override { is_late_ = is_late; }
  void limit_memory(uint64_t bytes) override { memory_bytes_ = bytes; }
  std::string take_output() override {
    for (int i = 0; i < 100 && receive(false, 0);) ++i;
    if (!streams_[kErrors].text.empty()) note_output(std::exchange(streams_[kErrors].text, {}));
    output_.erase(0, output_.size() - std::min(output_.size(), kOutputKept));
    output_.erase(output_.find_last_not_of('\n') + 1);
    return std::exchange(output_, {});
  }

 private:
  using Clock = std::chrono::steady_clock;
  using Channel = exec::ResponseChannel;
  static constexpr size_t kOutputKept = 4000;
  static constexpr int kMemoryPeriodMs = 20;
  // The pipe is read first, because a program that uses it may print anything.
  enum Index : uint8_t { kPipe, kSocket, kErrors };
  struct Stream {
    agent::Fd fd{-1};
    std::string text;  // of an unfinished line
  };

  Result<Value::Array> exchange(std::string_view lines, size_t count, Effort effort) override {
    if (pid_ == 0)
      if (auto started = start(); !started) return started.error();
    const Nanos timeout = options_.timeout * (effort == Effort::kLarge ? 6 : 1);
    if (auto done = round_trip(lines, count, timeout); !done)
      return abandon(done.error(), lines, answers_.size());
    Value::Array values;
    for (const std::string& line : std::exchange(answers_, {})) {
      auto value = parse_value(line);
      if (!value || values.size() == count)
        return abandon(environment_error(fmt::format("expected one line of JSON, found {:?}",
                                                     line.substr(0, 80))),
                       lines, std::min(values.size(), count - 1));
      values.push_back(std::move(*value));
    }
    return values;
  }

  // The answer to "describe" shows which channel it uses.
  Result<void> start() {
    constexpr std::string_view kDescribe = "{\"ask\":\"describe\"}\n";
    Result<void> started = spawn();
    if (started) started = round_trip(kDescribe, 1, options_.timeout);
    answers_.clear();
    return started ? started : abandon(started.error(), kDescribe, 0);
  }

  Result<void> spawn() {
    std::array<agent::Fd, 3> theirs;
    for (const Index index : {kPipe, kSocket, kErrors}) {
      int ends[2];
      if ((index == kSocket ? ::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends)
                            : ::pipe2(ends, O_CLOEXEC)) != 0)
        return environment_error(std::strerror(errno));
      streams_[index] = {agent::Fd(ends[0])};
      theirs[index] = agent::Fd(ends[1]);
    }
    agent::ChildSpec spec{.argv = argv_,
                          .in = theirs[kSocket].get(),
                          .out = theirs[kSocket].get(),
                          .err = theirs[kErrors].get()};
    exec::add_python_library(spec.env);
    exec::offer_response_pipe(theirs[kPipe].get(), spec);
    const auto pid = agent::spawn(spec);
    if (!pid) return pid.error();
    pid_ = *pid;
    channel_ = Channel::kNotKnown;
    answers_.clear();
    return {};
  }

  // The timeout is for each answer.
  Result<void> round_trip(std::string_view unsent, size_t count, Nanos timeout) {
    for (auto since = Clock::now(); answers_.size() < count;) {
      if (!streams_[kSocket].fd && (channel_ != Channel::kPipe || !streams_[kPipe].fd))
        return environment_error(channel_ == Channel::kNotKnown
                                     ? "it exited before it began to serve requests"
                                     : "it exited");
      if (Clock::now() - since > std::chrono::nanoseconds(timeout.count)) {
        request_stack_trace();
        return environment_error("no answer within " + format_duration(timeout));
      }
      if (is_late_ && is_late_()) return environment_error("the time ran out");
      if (exceeds_memory()) {
        Error over = environment_error("it exceeded the memory limit");
        over.over_memory_limit = true;
        return over;
      }
      if (!unsent.empty())
        unsent.remove_prefix(
            std::max<ssize_t>(0, ::send(streams_[kSocket].fd.get(), unsent.data(), unsent.size(),
                                        MSG_DONTWAIT | MSG_NOSIGNAL)));
      const size_t before = answers_.size();
      receive(!unsent.empty(), kMemoryPeriodMs);
      if (answers_.size() > before) since = Clock::now();
    }
    return {};
  }

  bool exceeds_memory() {
    if (channel_ == Channel::kNotKnown || Clock::now() < memory_due_) return false;
    memory_due_ = Clock::now() + std::chrono::milliseconds(kMemoryPeriodMs);
    return tree_resident_bytes(pid_) > memory_bytes_;
  }

  // Python, Go and the JVM print one at this signal.
  void request_stack_trace() {
    send_signal(pid_, SIGQUIT);
    const auto end = Clock::now() + std::chrono::seconds(1);
    while (streams_[kErrors].fd && Clock::now() < end) receive(false, 100);
  }

  // False if nothing happened.
  bool receive(bool has_unsent, int timeout_ms) {
    std::array<pollfd, 3> wanted{};
    for (size_t i = 0; i < wanted.size(); ++i) wanted[i] = {streams_[i].fd.get(), POLLIN, 0};
    if (has_unsent) wanted[kSocket].events |= POLLOUT;
    if (::poll(wanted.data(), wanted.size(), timeout_ms) <= 0) return false;
    for (const Index index : {kPipe, kSocket, kErrors})
      if ((wanted[index].revents & ~POLLOUT) != 0) read_lines(index);
    return true;
  }

  void read_lines(Index index) {
    Stream& stream = streams_[index];
    char buffer[1 << 16];
    const ssize_t got = ::read(stream.fd.get(), buffer, sizeof buffer);
    if (got == 0 || (got < 0 && errno != EINTR)) stream.fd = agent::Fd();
    for (std::string_view rest(buffer, std::max<ssize_t>(got, 0)); !rest.empty();) {
      const size_t length = std::min(rest.find('\n'), rest.size());
      stream.text += rest.substr(0, length);
      if (length < rest.size() || stream.text.size() > exec::kLineMax)
        take_line(index, std::exchange(stream.text, {}));
      rest.remove_prefix(std::min(length + 1, rest.size()));
    }
  }

  void take_line(Index index, std::string line) {
    if (index == kPipe) channel_ = Channel::kPipe;
    if (index == kPipe && line.empty()) return;
    if (index == kSocket && channel_ == Channel::kNotKnown && resembles_answer(line))
      channel_ = Channel::kStandardOutput;
    if (index == kPipe || (index == kSocket && channel_ == Channel::kStandardOutput))
      return answers_.push_back(std::move(line));
    note_output(line);
  }

  void note_output(const std::string& line) {
    if (options_.on_output) options_.on_output(line);
    output_.append(line).push_back('\n');
    if (output_.size() > 4 * kOutputKept) output_.erase(0, output_.size() - kOutputKept);
  }

  Error abandon(Error why, std::string_view lines, size_t answered) {
    stop();
    while (answered-- > 0) lines.remove_prefix(lines.find('\n') + 1);
    const std::string output = take_output();
    why.message = fmt::format("failed at {:.120}: {}{}{}", lines.substr(0, lines.find('\n')),
                              why.message, output.empty() ? "" : "\n", output);
    return why;
  }

  void stop() {
    if (pid_ == 0) return;
    send_signal(pid_, SIGKILL, SignalScope::kGroup);
    ::waitpid(std::exchange(pid_, 0), nullptr, 0);
  }

  const std::vector<std::string> argv_;
  const PipedProgramOptions options_;
  pid_t pid_ = 0;
  std::array<Stream, 3> streams_;
  Channel channel_ = Channel::kNotKnown;
  std::vector<std::string> answers_;
  std::string output_;
  uint64_t memory_bytes_ = UINT64_MAX;
  Clock::time_point memory_due_;
  std::function<bool()> is_late_;
};

bool names_its_interpreter(const std::string& file) {
  std::string line;
  std::getline(std::ifstream(file), line);
  return line.starts_with("#!") && !line.ends_with('\r');
}

}  // namespace

std::shared_ptr<WorkloadProgram> piped_program(std::vector<std::string> argv,
                                               PipedProgramOptions options) {
  return std::make_shared<PipedProgram>(std::move(argv), std::move(options));
}

bool names_model_program(const std::string& model) {
  return model.find('/') != std::string::npos || model.ends_with(".py") || model.ends_with(".jar");
}

// On a Windows drive every file is executable.
Result<std::vector<std::string>> model_command(const std::string& path) {
  using Command = std::vector<std::string>;
  if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) {
    const std::string file = std::filesystem::absolute(path);
    const bool is_executable = ::access(file.c_str(), X_OK) == 0;
    if (is_executable && names_its_interpreter(file)) return Command{file};
    if (file.ends_with(".py")) return Command{"python3", file};
    if (file.ends_with(".jar")) return Command{"java", "-jar", file};
    if (is_executable) return Command{file};
  }
  return input_error(fmt::format(
      "--model: expected an executable, a .py file or a .jar file, found none at {:?}", path));
}

}  // namespace assay
