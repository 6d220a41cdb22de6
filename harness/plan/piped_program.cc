#include "harness/plan/piped_program.h"

#include <poll.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstring>
#include <filesystem>

#include "checkers/history/formatting.h"
#include "checkers/history/history_io.h"
#include "targets/adapters/exec/program_connector.h"
#include "targets/agent/fd.h"
#include "targets/agent/process/child.h"
#include "targets/agent/process/send_signal.h"

namespace assay {
namespace {

class PipedProgram final : public WorkloadProgram {
 public:
  PipedProgram(std::vector<std::string> argv, Nanos timeout)
      : argv_(std::move(argv)), timeout_(timeout) {}
  ~PipedProgram() override { stop(); }

 private:
  using Clock = std::chrono::steady_clock;

  Result<Value> exchange(const Value& request) override {
    if (pid_ == 0)
      if (auto started = start(); !started) return started.error();
    const auto line =
        round_trip(request.to_json() + "\n", timeout_ * (request["history"].is_null() ? 1 : 6));
    if (!line) return abandon(line.error().message);
    auto answer = parse_value(*line);
    if (!answer)
      return abandon(fmt::format("expected one line of JSON, found {:?}", line->substr(0, 80)));
    return answer;
  }

  Result<void> start() {
    int ends[2];
    if (::socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, ends) != 0)
      return environment_error(std::strerror(errno));
    const agent::Fd theirs(ends[1]);
    socket_ = agent::Fd(ends[0]);
    errors_ = agent::Fd(agent::text_file(""));
    agent::ChildSpec spec{.argv = argv_, .in = ends[1], .out = ends[1], .err = errors_.get()};
    exec::add_python_library(spec.env);
    const auto pid = agent::spawn(spec);
    if (!pid) return pid.error();
    pid_ = *pid;
    return {};
  }

  Result<std::string> round_trip(std::string_view unsent, Nanos timeout) {
    const auto deadline = Clock::now() + std::chrono::nanoseconds(timeout.count);
    std::string line;
    while (!line.ends_with('\n') && line.size() < exec::kLineMax) {
      const ssize_t sent = unsent.empty() ? 0
                                          : ::send(socket_.get(), unsent.data(), unsent.size(),
                                                   MSG_DONTWAIT | MSG_NOSIGNAL);
      unsent.remove_prefix(std::max<ssize_t>(sent, 0));
      if (!await(unsent.empty() ? POLLIN : POLLIN | POLLOUT, deadline)) {
        // Python and Go then print where they are.
        send_signal(pid_, SIGQUIT);
        await(POLLRDHUP, Clock::now() + std::chrono::seconds(1));
        return environment_error("no answer within " + format_duration(timeout));
      }
      char buffer[1 << 14];
      const ssize_t got = ::recv(socket_.get(), buffer, sizeof buffer, MSG_DONTWAIT);
      if (got == 0 || (got < 0 && errno != EAGAIN)) return environment_error("it exited");
      line.append(buffer, std::max<ssize_t>(got, 0));
    }
    return line;
  }

  bool await(int events, Clock::time_point deadline) const {
    const auto left = std::chrono::ceil<std::chrono::milliseconds>(deadline - Clock::now()).count();
    pollfd wanted{.fd = socket_.get(), .events = static_cast<short>(events)};
    return left > 0 && ::poll(&wanted, 1, static_cast<int>(left)) != 0;
  }

  Error abandon(const std::string& why) {
    stop();
    std::string tail(4000, '\0');
    const off_t from = std::max<off_t>(0, ::lseek(errors_.get(), 0, SEEK_END) - std::ssize(tail));
    tail.resize(std::max<ssize_t>(0, ::pread(errors_.get(), tail.data(), tail.size(), from)));
    tail.erase(tail.find_last_not_of('\n') + 1);
    return environment_error(tail.empty() ? why : why + "\n" + tail);
  }

  void stop() {
    if (pid_ == 0) return;
    send_signal(pid_, SIGKILL, SignalScope::kGroup);
    ::waitpid(std::exchange(pid_, 0), nullptr, 0);
  }

  const std::vector<std::string> argv_;
  const Nanos timeout_;
  pid_t pid_ = 0;
  agent::Fd socket_{-1}, errors_{-1};
};

}  // namespace

std::shared_ptr<WorkloadProgram> piped_program(std::vector<std::string> argv, Nanos timeout) {
  return std::make_shared<PipedProgram>(std::move(argv), timeout);
}

Result<std::vector<std::string>> model_command(const std::string& path) {
  if (std::error_code ignored; std::filesystem::is_regular_file(path, ignored)) {
    const std::string file = std::filesystem::absolute(path);
    if (::access(file.c_str(), X_OK) == 0) return std::vector<std::string>{file};
    if (file.ends_with(".py")) return std::vector<std::string>{"python3", file};
  }
  return input_error(
      fmt::format("--model: expected an executable or a .py file, found none at {:?}", path));
}

}  // namespace assay
