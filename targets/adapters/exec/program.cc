#include "targets/adapters/exec/program.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <boost/asio/buffer.hpp>
#include <boost/asio/io_context.hpp>
#include <boost/asio/posix/stream_descriptor.hpp>
#include <boost/asio/write.hpp>
#include <optional>
#include <utility>

#include "targets/adapters/exec/response_pipe.h"
#include "targets/agent/process/proc_fs.h"
#include "targets/agent/process/send_signal.h"
#include "targets/api/last_lines.h"
#include "targets/api/secrets.h"

namespace assay::exec {
namespace {

namespace asio = boost::asio;
using boost::system::error_code;
using Stream = asio::posix::stream_descriptor;

constexpr Nanos kPatience = milliseconds(10);  // between two looks whether a child has ended
constexpr int kLooks = 30;                     // after the end of its output
constexpr size_t kFreeComplaints = 1 << 16;    // bytes that are read without a pause

struct Ends {
  int read = -1, write = -1;
  bool open() {
    int fds[2];
    if (pipe2(fds, O_CLOEXEC) != 0) return false;
    read = fds[0];
    write = fds[1];
    return true;
  }
  static int give(int& fd) { return std::exchange(fd, -1); }
  ~Ends() {
    if (read >= 0) close(read);
    if (write >= 0) close(write);
  }
};

std::optional<agent::ExitStatus> reaped(pid_t pid) {
  int status = 0;
  const pid_t got = waitpid(pid, &status, WNOHANG);
  if (got == pid) return agent::exit_status(status);
  if (got < 0 && errno == ECHILD) return agent::ExitStatus{};
  return std::nullopt;
}

// Killed children that had not ended when they were looked at. They are looked at again with the
// next program, and never waited for.
void reap(pid_t more = -1) {
  static std::vector<pid_t> left;  // one thread
  if (more > 0) left.push_back(more);
  std::erase_if(left, [](pid_t pid) { return reaped(pid).has_value(); });
}

// Also a malformed one, which should be reported at once.
bool resembles_response(std::string_view line) {
  line.remove_prefix(std::min(line.find_first_not_of(" \t\r\xef\xbb\xbf"), line.size()));
  const auto has = [&](const std::string& word) {
    return line.find('"' + word + '"') != line.npos || line.find('\'' + word + '\'') != line.npos;
  };
  return line.starts_with('{') && (has("id") || has("ok")) && (has("type") || has("error") || has("event") || has("value"));
}

}  // namespace

// Shared with handlers that may outlive the Program.
struct Program::State : std::enable_shared_from_this<Program::State> {
  State(asio::io_context& io, Loop& loop, Events events)
      : loop(loop), events(std::move(events)), in(io), out(io), err(io), responses(io) {}

  void read_lines() {
    out.async_read_some(asio::buffer(out_buffer),
                        [self = shared_from_this()](const error_code& error, size_t n) {
                          if (self->closed) return;
                          const std::string_view bytes(self->out_buffer.data(), n);
                          if (self->uses_pipe()) {
                            if (!error) self->take_complaint(bytes, &State::read_lines);
                            return;
                          }
                          if (error) return self->output_ended(kLooks);
                          self->take(bytes);
                          if (!self->closed) self->read_lines();
                        });
  }

  int pipe_events() {
    pollfd wanted{.fd = responses.native_handle(), .events = POLLIN};
    return ::poll(&wanted, 1, 0) > 0 ? wanted.revents : 0;
  }

  // Looks at the pipe itself, because handlers do not run in the order of the program's writes.
  bool uses_pipe() {
    if (channel == ResponseChannel::kNotKnown && (pipe_events() & POLLIN) != 0) {
      channel = ResponseChannel::kPipe;
      if (!partial.empty()) complain(std::exchange(partial, {}));
      read_responses();
    }
    return channel == ResponseChannel::kPipe;
  }

  // A late event of a descriptor that has been closed can end the wait too.
  void await_pipe() {
    responses.async_wait(Stream::wait_read, [self = shared_from_this()](const error_code& error) {
      if (self->closed || self->uses_pipe() || error) return;
      if (self->channel == ResponseChannel::kNotKnown && self->pipe_events() != POLLHUP) self->await_pipe();
    });
  }

  void read_responses() {
    responses.async_read_some(asio::buffer(response_buffer),
                              [self = shared_from_this()](const error_code& error, size_t n) {
                                if (self->closed) return;
                                if (error) return self->output_ended(kLooks);
                                self->take({self->response_buffer.data(), n});
                                if (!self->closed) self->read_responses();
                              });
  }

  void take_line(std::string_view line) {
    if (channel == ResponseChannel::kPipe && line.empty()) return;
    if (channel == ResponseChannel::kNotKnown) {
      if (!resembles_response(line)) return complain(std::string(line) + "\n");
      channel = ResponseChannel::kStandardOutput;
    }
    events.on_line(line);
  }

  void take(std::string_view bytes) {
    while (!bytes.empty()) {
      const size_t newline = bytes.find('\n');
      const std::string_view part = bytes.substr(0, newline);
      if (partial.size() + part.size() > kLineMax)
        return end("wrote a line of more than 32 MiB", nullptr);
      if (newline == bytes.npos) {
        partial += part;
        return;
      }
      bytes.remove_prefix(newline + 1);
      if (partial.empty()) {
        take_line(part);
      } else {
        partial += part;
        const std::string line = std::exchange(partial, {});
        take_line(line);
      }
      if (closed) return;
    }
  }

  // A program that only closed its output is ended by us.
  void output_ended(int looks) {
    if (closed) return;
    if (const auto exit = reaped(pid)) {
      gone = true;
      return await_last_words(*exit);
    }
    if (looks == 0) return end("closed its standard output", nullptr);
    loop.at(loop.now() + kPatience,
            [self = shared_from_this(), looks] { self->output_ended(looks - 1); });
  }

  // What it said before it ended is still in the pipe.
  void await_last_words(const agent::ExitStatus& exit) {
    read_available_complaints();
    end(agent::describe(exit), &exit);
  }

  void end(std::string how, const agent::ExitStatus* exit) {
    if (closed) return;
    if (const std::string last = last_complaints.text(); !last.empty()) how += ": " + last;
    const auto on_end = events.on_end;
    close();
    on_end(how, exit);
  }

  void close() {
    if (std::exchange(closed, true)) return;
    error_code ignored;
    in.close(ignored);
    out.close(ignored);
    err.close(ignored);
    responses.close(ignored);
    if (pid > 0) send_signal(pid, SIGKILL, SignalScope::kGroup);  // its group: also after it has ended itself
    if (pid > 0 && !gone) reap(pid);
  }

  // --- Standard error

  void read_complaints() {
    err.async_read_some(asio::buffer(err_buffer),
                        [self = shared_from_this()](const error_code& error, size_t n) {
                          if (self->closed || error) return;
                          self->take_complaint({self->err_buffer.data(), n}, &State::read_complaints);
                        });
  }

  void take_complaint(std::string_view text, void (State::*read_more)()) {
    complain(text);
    complained += text.size();
    if (complained < kFreeComplaints) return (this->*read_more)();
    complained = 0;
    loop.at(loop.now() + kPatience, [self = shared_from_this(), read_more] {
      if (!self->closed) ((*self).*read_more)();
    });
  }

  void read_available_complaints() {
    error_code error;
    err.non_blocking(true, error);
    for (int i = 0; i < 16 && !error; ++i) {
      const size_t n = err.read_some(asio::buffer(err_buffer), error);
      if (!error) complain({err_buffer.data(), n});
    }
  }

  void complain(std::string_view printed) {
    const std::string text = mask_secrets(std::string(printed));
    if (complaints && !complaints->path.empty() && complaints->bytes_left > 0) {
      const auto kept = text.substr(0, static_cast<size_t>(complaints->bytes_left));
      complaints->bytes_left -= static_cast<int64_t>(kept.size());
      const int fd =
          ::open(complaints->path.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
      if (fd < 0 || ::write(fd, kept.data(), kept.size()) < 0) complaints->bytes_left = 0;
      if (fd >= 0) ::close(fd);
    }
    last_complaints.add(text);
  }

  // --- Standard input

  void write(std::string_view bytes) {
    if (closed) return;
    if (in_flight.empty()) {
      const ssize_t n = ::write(in.native_handle(), bytes.data(), bytes.size());
      if (n < 0 && errno != EAGAIN && errno != EINTR) return;  // it has ended: its output says so
      if (n > 0) bytes.remove_prefix(static_cast<size_t>(n));
      if (bytes.empty()) return;
    }
    unwritten += bytes;
    if (in_flight.empty()) write_rest();
  }

  // The pending write points into `in_flight`, so nothing may be appended to that.
  void write_rest() {
    in_flight = std::exchange(unwritten, {});
    asio::async_write(in, asio::buffer(in_flight),
                      [self = shared_from_this()](const error_code& error, size_t) {
                        if (self->closed || error) return;
                        self->in_flight.clear();
                        if (!self->unwritten.empty()) self->write_rest();
                      });
  }

  Loop& loop;
  Events events;
  Stream in, out, err, responses;
  ResponseChannel channel = ResponseChannel::kStandardOutput;
  std::shared_ptr<Complaints> complaints;
  pid_t pid = -1;
  bool gone = false;  // reaped
  bool closed = false;
  std::string in_flight;
  std::string unwritten;  // follows in_flight
  std::string partial;
  LastLines last_complaints;
  size_t complained = 0;  // since the last pause
  std::array<char, 16'384> out_buffer, response_buffer;
  std::array<char, 16'384> err_buffer;
};

Program::Program(std::shared_ptr<State> state) : state_(std::move(state)) {}
Program::~Program() { state_->close(); }
void Program::write(std::string_view bytes) { state_->write(bytes); }
int Program::pid() const { return state_->pid; }

bool Program::is_busy() const {
  const auto is_held_up = [](const agent::ThreadState& one) { return one.state == 'R' || one.state == 'D'; };
  pollfd unread[] = {{state_->out.native_handle(), POLLIN, 0}, {state_->responses.native_handle(), POLLIN, 0}};
  return std::ranges::any_of(agent::threads_of(agent::family_of_group(state_->pid)), is_held_up) ||
         ::poll(unread, 2, 0) > 0;
}

void Program::end_input() {
  error_code ignored;
  state_->in.close(ignored);
}

Result<std::unique_ptr<Program>> Program::start(asio::io_context& io, Loop& loop, ProgramSpec spec,
                                                Events events) {
  signal(SIGPIPE, SIG_IGN);
  reap();
  Ends in, out, err, responses;
  if (!in.open() || !out.open() || !err.open() || (spec.is_client && !responses.open()))
    return environment_error(std::string("cannot create a pipe: ") + strerror(errno));
  spec.child.in = in.read;
  spec.child.out = out.write;
  spec.child.err = err.write;
  if (spec.is_client) offer_response_pipe(responses.write, spec.child);
  const auto pid = agent::spawn(spec.child);
  if (!pid) return pid.error();
  auto state = std::make_shared<State>(io, loop, std::move(events));
  state->pid = *pid;
  state->complaints = std::move(spec.complaints);
  error_code error;
  state->in.assign(Ends::give(in.write), error);
  if (!error) state->in.non_blocking(true, error);
  if (!error) state->out.assign(Ends::give(out.read), error);
  if (!error) state->err.assign(Ends::give(err.read), error);
  if (!error && spec.is_client) state->responses.assign(Ends::give(responses.read), error);
  if (error) {
    state->close();
    return environment_error("cannot use a pipe: " + error.message());
  }
  if (spec.is_client) {
    state->channel = ResponseChannel::kNotKnown;
    state->await_pipe();
  }
  state->read_lines();
  state->read_complaints();
  return std::unique_ptr<Program>(new Program(std::move(state)));
}

}  // namespace assay::exec
