// A host that is reached by a command which runs another one there: kubectl exec, ip netns exec,
// OpenSSH's ssh.
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <fstream>

#include "targets/agent/process/child.h"
#include "targets/backends/process/child_carrier.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

namespace asio = boost::asio;

constexpr Nanos kFirstAnswer = seconds(10);
constexpr size_t kPieceBytes = 64 << 10;

// One command of a host's: a child whose output is gathered.
class ViaCommand : public std::enable_shared_from_this<ViaCommand> {
 public:
  using Done = Node::Done<RemoteShell::Output>;
  ViaCommand(Loop& loop, std::string what, Nanos patience, Done done)
      : loop_(loop), what_(std::move(what)), patience_(patience), done_(std::move(done)) {}

  void begin(asio::io_context& io, ChildOptions options, const std::shared_ptr<const std::string>& input) {
    const auto self = shared_from_this();
    options.took = [self] { self->moved_ = self->loop_.now(); };
    options.exited = [self](ProcessEnd end) { self->output_.end = end; };
    auto child = start_child(io, std::move(options));
    if (!child) return finish_later(child.error());
    carrier_ = std::move(*child);
    carrier_->open({.received =
                        [self](std::string_view bytes) {
                          self->output_.text += bytes;
                          self->moved_ = self->loop_.now();
                        },
                    .ended = [self](const std::string&) { self->finish_later(self->output_); }});
    for (size_t at = 0; input && at < input->size(); at += kPieceBytes) carrier_->write(input->substr(at, kPieceBytes));
    carrier_->end_input();
    moved_ = loop_.now();
    watch();
  }

 private:
  void watch() {
    loop_.at(moved_ + patience_, [weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self || !self->carrier_) return;
      if (self->loop_.now() - self->moved_ < self->patience_) return self->watch();
      self->carrier_->kill();
      self->finish_later(environment_error("`" + self->what_ + "` made no progress for " +
                                           format_duration(self->patience_)));
    });
  }

  // Not from inside its own carrier's call.
  void finish_later(Result<RemoteShell::Output> result) {
    if (!done_) return;
    loop_.post([self = shared_from_this(), result = std::move(result),
                done = std::exchange(done_, nullptr)] {
      self->carrier_.reset();
      done(result);
    });
  }

  Loop& loop_;
  const std::string what_;
  const Nanos patience_;
  Done done_;
  RemoteShell::Output output_;
  std::unique_ptr<AgentCarrier> carrier_;
  Nanos moved_;
};

class ViaShell : public RemoteShell {
 public:
  ViaShell(asio::io_context& io, Loop& loop, std::vector<std::string> via, std::string label)
      : io_(io), loop_(loop), via_(std::move(via)), label_(std::move(label)) {}

  void set_joins(bool joins) { joins_ = joins; }

  void run(const std::string& script, std::shared_ptr<const std::string> input, Nanos patience,
           Node::Done<Output> done) override {
    run_words(words("{ " + script + "\n} 2>&1"), "", input, patience, std::move(done));
  }

  void run_words(const std::vector<std::string>& command, const std::string& log,
                 const std::shared_ptr<const std::string>& input, Nanos patience,
                 Node::Done<Output> done) {
    std::make_shared<ViaCommand>(loop_, label_ + " …", patience, std::move(done))
        ->begin(io_, child(command, log), input);
  }

  Result<std::unique_ptr<AgentCarrier>> carry(const std::string& script,
                                              const std::string& log) override {
    return start_child(io_, child(words(script), log));
  }

 private:
  std::vector<std::string> words(const std::string& script) const {
    return {"sh", "-c", joins_ ? shell_word(script) : script};
  }
  ChildOptions child(const std::vector<std::string>& command, const std::string& log) const {
    ChildOptions options{.program = via_.front(), .args = {via_.begin() + 1, via_.end()}, .log = log};
    options.args.insert(options.args.end(), command.begin(), command.end());
    return options;
  }

  asio::io_context& io_;
  Loop& loop_;
  const std::vector<std::string> via_;
  const std::string label_;
  bool joins_ = false;  // it joins its words, and a shell there takes them apart again, as ssh does
};

// Collects a command's standard error in an anonymous file.
class CapturedErrors {
 public:
  CapturedErrors() = default;
  CapturedErrors(const CapturedErrors&) = delete;
  ~CapturedErrors() { ::close(fd_); }

  std::string path() const {  // empty: unavailable
    const std::string path = "/proc/self/fd/" + std::to_string(fd_);
    return ::access(path.c_str(), W_OK) == 0 ? path : "";
  }
  // The last two lines as one: ssh gives the cause before its conclusion.
  std::string summary() const {
    std::ifstream file(path());
    std::string previous, last;
    for (std::string line; std::getline(file, line);) {
      std::erase_if(line, [](unsigned char c) { return c < ' '; });
      if (!line.empty()) previous = std::exchange(last, line);
    }
    return previous.empty() ? last : previous + " " + last;
  }

 private:
  const int fd_ = agent::text_file("");
};

}  // namespace

// Two spaces arrive as they were sent, or a shell there has seen two words.
void open_via_shell(asio::io_context& io, Loop& loop, const std::vector<std::string>& command,
                    const std::string& label, ShellOpened done) {
  const auto shell = std::make_shared<ViaShell>(io, loop, command, label);
  const auto errors = std::make_shared<CapturedErrors>();
  shell->run_words({"echo", "assay  speaks"}, errors->path(), nullptr, kFirstAnswer,
                   [shell, label, errors, done](const Result<RemoteShell::Output>& answered) {
                     if (!answered) return done(answered.error());
                     const std::string& text = answered->text;
                     const bool whole = text.find("assay  speaks") != std::string::npos;
                     if (!whole && text.find("assay speaks") == std::string::npos) {
                       const std::string cause = errors->summary();
                       return done(environment_error(
                           "`" + label + " echo …` did not run echo there (" +
                           (answered->end.signal
                                ? "killed by signal " + std::to_string(answered->end.signal)
                                : "exited with " + std::to_string(answered->end.code)) +
                           "): " + (cause.empty() ? "try it by hand" : cause)));
                     }
                     shell->set_joins(!whole);
                     done(std::shared_ptr<RemoteShell>(shell));
                   });
}

}  // namespace assay
