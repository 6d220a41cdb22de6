// A host that is reached over SSH: one session of libssh2 (1.10), never blocking, on the Loop's
// thread. One channel at a time is open; the last one carries the agent.
//
// What libssh2 does not do is done here: deadlines (its keepalives check no reply, so the kernel is
// told to give up by TCP_USER_TIMEOUT, and the agent's beats see the rest), the choice of the host
// key that known_hosts knows, exit signals (a killed command looks like a success without them).
#include <fcntl.h>
#include <libssh2.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <deque>
#include <optional>
#include <utility>

#include "targets/backends/process/ssh/key_agent.h"
#include "targets/backends/process/ssh/known_hosts.h"
#include "targets/backends/process/ssh/remote_shell.h"
#include "targets/backends/process/ssh/shell_words.h"

namespace assay {
namespace {

namespace asio = boost::asio;
using asio::ip::tcp;
using boost::system::error_code;

constexpr Nanos kConnects = seconds(5);
constexpr Nanos kGreets = seconds(8);         // the server's first word, and the exchange of keys
constexpr Nanos kLogsIn = seconds(8);
constexpr Nanos kTurnsAway = seconds(1);  // so soon a busy sshd ends a connection (MaxStartups) …
constexpr Nanos kTriesAgain = milliseconds(400);  // … and so much later it is tried again, once
constexpr unsigned kUserTimeoutMs = 5'000;    // data that nobody acknowledges so long: it is broken
constexpr size_t kBlockBytes = 64 << 10;

constexpr const char* kHostKeys[] = {"ssh-ed25519", "ecdsa-sha2-nistp256", "ecdsa-sha2-nistp384",
                                     "ecdsa-sha2-nistp521", "ssh-rsa"};

// The connection, and what is under way on it.
class Session : public std::enable_shared_from_this<Session> {
 public:
  Session(asio::io_context& io, Loop& loop, const Host& host, const KnownHosts& known)
      : host_(host), known_(known), loop_(loop), socket_(io), ssh_(libssh2_session_init()),
        key_agent_(std::make_shared<KeyAgent>(io)) {
    ASSAY_CHECK(ssh_, "libssh2_session_init");
    libssh2_session_set_blocking(ssh_, 0);
  }
  ~Session() {
    // The descriptor is closed last: libssh2 says farewell to whatever has its number.
    hang_up();
    for (int i = 0; i < 100 && libssh2_session_free(ssh_) == LIBSSH2_ERROR_EAGAIN; ++i) {
    }
  }

  const Host& host() const { return host_; }
  Loop& loop() { return loop_; }
  LIBSSH2_SESSION* ssh() { return ssh_; }
  tcp::socket& socket() { return socket_; }
  std::string where() const { return host_.ssh_name + ":" + std::to_string(host_.port); }

  // Whom to tell of the step under way. Exactly one of the two is called for each begin().
  void begin(std::function<void(const Error&)> failed) { failed_ = std::move(failed); }
  void fail(const std::string& why) {
    ++step_;
    broken_ = true;
    hang_up();
    if (const auto failed = std::exchange(failed_, nullptr)) failed(environment_error(why));
  }
  bool broken() const { return broken_; }
  bool is_turned_away() const { return is_turned_away_; }
  bool cannot_log_in() const { return cannot_log_in_; }
  void hang_up() {
    error_code ignored;
    ::shutdown(socket_.native_handle(), SHUT_RDWR);
    socket_.cancel(ignored);
  }

  // Repeats `fn` until it returns something else than EAGAIN. Where nothing moves for `patience`
  // the step fails with `too_late`.
  void attempt(Nanos patience, std::string too_late, std::function<int()> fn,
               std::function<void(int)> then) {
    const int64_t step = ++step_;
    moved_ = loop_.now();
    watch(step, patience, std::move(too_late));
    again(step, std::move(fn), std::move(then));
  }
  void moved() { moved_ = loop_.now(); }

  std::string last_error() const {
    char* text = nullptr;
    libssh2_session_last_error(ssh_, &text, nullptr, 0);
    return text && *text ? text : "unknown error";
  }

  void connect(std::function<void()> then) {
    ::signal(SIGPIPE, SIG_IGN);
    error_code bad;
    const auto address = asio::ip::make_address(host_.ssh_address, bad);
    if (bad) return fail("expected a numeric address, found " + host_.ssh_address);
    if (const std::string missing = missing_key(); !missing.empty())
      return fail("no SSH key for " + where() + ": " + missing +
                  ": No such file (if this is a lab, is it up?)");
    const int64_t step = ++step_;
    began_ = moved_ = loop_.now();
    watch(step, kConnects,
          "cannot connect to " + where() + " within " + format_duration(kConnects) +
              ": check that the host is up and that no firewall drops packets");
    socket_.async_connect(
        tcp::endpoint(address, static_cast<uint16_t>(host_.port)),
        [self = shared_from_this(), step, then = std::move(then)](const error_code& error) {
          if (step != self->step_) return;
          if (error)
            return self->fail("cannot connect to " + self->where() + ": " + error.message() +
                              (error == asio::error::connection_refused ? " (is sshd running?)" : ""));
          const int fd = self->socket_.native_handle(), on = 1;
          ::setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
          const auto timeout_ms = static_cast<unsigned>(kUserTimeoutMs + to_ms(self->host_.grace));
          ::setsockopt(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, &timeout_ms, sizeof timeout_ms);
          error_code ignored;
          self->socket_.non_blocking(true, ignored);
          then();
        });
  }

  void greet(std::function<void()> then) {
    prefer_known_key_types();
    attempt(
        kGreets,
        where() + " accepted the connection but sent nothing for " + format_duration(kGreets) +
            ": check that sshd serves this port and is responsive",
        [this] { return libssh2_session_handshake(ssh_, socket_.native_handle()); },
        [this, then = std::move(then)](int rc) {
          const bool ended = rc == LIBSSH2_ERROR_SOCKET_DISCONNECT || rc == LIBSSH2_ERROR_SOCKET_RECV ||
                             rc == LIBSSH2_ERROR_SOCKET_SEND;
          is_turned_away_ = ended && loop_.now() - began_ < kTurnsAway;
          cannot_log_in_ = rc == LIBSSH2_ERROR_KEX_FAILURE || rc == LIBSSH2_ERROR_KEY_EXCHANGE_FAILURE ||
                           rc == LIBSSH2_ERROR_METHOD_NONE || (rc != 0 && only_rsa_);
          if (rc != 0) return fail(handshake_error());
          size_t bytes = 0;
          const char* key = libssh2_session_hostkey(ssh_, &bytes, nullptr);
          if (!key) return fail(where() + " sent no host key");
          if (const auto trusted = known_.verify({key, bytes}); !trusted) return fail(trusted.error().message);
          then();
        });
  }

  // With each of the keys, then with those of the user's agent.
  void log_in(std::function<void()> then, size_t at = 0) {
    if (at >= host_.keys.size()) return ask_key_agent(std::move(then));
    const std::string& key = host_.keys[at];
    attempt(
        kLogsIn, where() + " did not respond to the key " + key + " within " + format_duration(kLogsIn),
        [this, &key] {
          return libssh2_userauth_publickey_fromfile_ex(
              ssh_, host_.user.c_str(), static_cast<unsigned>(host_.user.size()), nullptr, key.c_str(),
              nullptr);
        },
        [this, &key, at, then](int rc) {
          if (rc == 0) return then();
          const std::string why = ::access(key.c_str(), R_OK) != 0 ? strerror(errno) : last_error();
          tried_ += (tried_.empty() ? "" : "; ") + key + ": " + why;
          log_in(then, at + 1);
        });
  }

 private:
  // Where none of its keys is there, nor an agent that may have others: one of them. Nothing is then
  // sent anywhere: the address may be somebody else's by now.
  std::string missing_key() const {
    if (host_.keys.empty() || !agent_socket().empty()) return "";
    for (const std::string& key : host_.keys)
      if (::access(key.c_str(), F_OK) == 0) return "";
    return host_.keys.front();
  }

  void watch(int64_t step, Nanos patience, std::string too_late) {
    loop_.at(moved_ + patience, [weak = weak_from_this(), step, patience, too_late] {
      const auto self = weak.lock();
      if (!self || step != self->step_) return;
      if (self->loop_.now() - self->moved_ >= patience) return self->fail(too_late);
      self->watch(step, patience, too_late);
    });
  }

  void again(int64_t step, std::function<int()> fn, std::function<void(int)> then) {
    if (step != step_) return;
    const int rc = fn();
    if (step != step_) return;
    if (rc != LIBSSH2_ERROR_EAGAIN) {
      ++step_;
      return then(rc);
    }
    const bool out = libssh2_session_block_directions(ssh_) & LIBSSH2_SESSION_BLOCK_OUTBOUND;
    socket_.async_wait(out ? tcp::socket::wait_write : tcp::socket::wait_read,
                       [self = shared_from_this(), step, fn = std::move(fn),
                        then = std::move(then)](const error_code& error) mutable {
                         if (step != self->step_) return;
                         if (error && error != asio::error::operation_aborted)  // that: by sign()
                           return self->fail("the connection broke: " + error.message());
                         self->again(step, std::move(fn), std::move(then));
                       });
  }

  void prefer_known_key_types() {
    std::string algorithms;
    for (const char* type : kHostKeys)
      if (known_.expects(type)) algorithms += (algorithms.empty() ? "" : ",") + std::string(type);
    only_rsa_ = algorithms == "ssh-rsa";
    if (!algorithms.empty())
      libssh2_session_method_pref(ssh_, LIBSSH2_METHOD_HOSTKEY, algorithms.c_str());
  }

  std::string handshake_error() const {
    if (cannot_log_in_)
      return "no algorithm in common with the sshd of " + where() + " (" + last_error() +
             "): expected " +
             (only_rsa_ ? "a known host key of type ed25519 or ecdsa"
                        : "a key exchange, cipher, MAC and type of known host key that libssh2 " LIBSSH2_VERSION " supports");
    if (is_turned_away_)
      return where() + " closes connections immediately: check that sshd serves this port, and "
                       "its MaxStartups";
    return where() + " failed the SSH handshake: " + last_error();
  }

  std::string agent_socket() const {
    const char* inherited = ::getenv("SSH_AUTH_SOCK");
    return host_.key_agent.value_or(inherited ? inherited : "");
  }

  void ask_key_agent(std::function<void()> then) {
    const std::string path = agent_socket();
    if (path.empty() || path.size() >= sizeof(sockaddr_un::sun_path)) return refused();  // Asio would throw
    const int64_t step = ++step_;
    moved_ = loop_.now();
    watch(step, kLogsIn, "the SSH agent at " + path + " did not list its keys within " + format_duration(kLogsIn));
    key_agent_->list(path, [weak = weak_from_this(), step, then](std::vector<KeyAgent::Key> keys) {
      const auto self = weak.lock();
      if (!self || step != self->step_) return;
      self->agent_keys_ = {keys.begin(), keys.end()};
      self->log_in_by_agent(then);
    });
  }

  void log_in_by_agent(std::function<void()> then) {
    if (agent_keys_.empty()) return refused();
    key_ = std::move(agent_keys_.front());
    agent_keys_.pop_front();
    signature_.reset();
    is_signing_ = false;
    attempt(
        kLogsIn, where() + " or the SSH agent did not respond to the agent's key " + key_.comment + " within " + format_duration(kLogsIn),
        [this] {
          void* self = this;
          return libssh2_userauth_publickey(ssh_, host_.user.c_str(), reinterpret_cast<const unsigned char*>(key_.blob.data()),
                                            key_.blob.size(), sign, &self);
        },
        [this, then](int rc) {
          if (rc == 0) return then();
          tried_ += (tried_.empty() ? "" : "; ") + std::string("the SSH agent's ") + key_.comment + ": " + last_error();
          log_in_by_agent(then);
        });
  }

  // libssh2 calls it again and again until the agent has signed.
  static int sign(LIBSSH2_SESSION*, unsigned char** signature, size_t* bytes, const unsigned char* data, size_t data_bytes,
                  void** session) {
    Session& self = *static_cast<Session*>(*session);
    if (!std::exchange(self.is_signing_, true)) {
      const std::string text(reinterpret_cast<const char*>(data), data_bytes);
      self.key_agent_->sign(self.key_, text, [weak = self.weak_from_this(), step = self.step_](std::string made) {
        const auto self = weak.lock();
        if (!self || step != self->step_) return;
        self->signature_ = std::move(made);
        error_code ignored;
        self->socket_.cancel(ignored);  // what waits for the server tries again
      });
    }
    if (!self.signature_) return LIBSSH2_ERROR_EAGAIN;
    if (self.signature_->empty()) return LIBSSH2_ERROR_AGENT_PROTOCOL;
    *bytes = self.signature_->size();
    *signature = static_cast<unsigned char*>(::malloc(*bytes));  // libssh2 frees it
    if (!*signature) return LIBSSH2_ERROR_ALLOC;
    ::memcpy(*signature, self.signature_->data(), *bytes);
    return 0;
  }

  void refused() {
    cannot_log_in_ = true;
    fail(where() + " denied access to " + host_.user + ": " +
         (tried_.empty() ? "found no key (\"key\" in the hosts file, ~/.ssh/id_ed25519, an SSH agent)"
                         : tried_));
  }

  const Host host_;
  const KnownHosts known_;
  Loop& loop_;
  tcp::socket socket_;
  LIBSSH2_SESSION* const ssh_;
  const std::shared_ptr<KeyAgent> key_agent_;
  std::deque<KeyAgent::Key> agent_keys_;  // to be tried
  KeyAgent::Key key_;                     // the one that is
  bool is_signing_ = false;
  std::optional<std::string> signature_;
  bool cannot_log_in_ = false;  // no algorithm or user key was accepted
  bool only_rsa_ = false;
  bool broken_ = false;
  bool is_turned_away_ = false;
  std::string tried_;
  std::function<void(const Error&)> failed_;
  int64_t step_ = 0;  // counts what is begun and ended: what belongs to an earlier one is void
  Nanos began_, moved_;
};

ProcessEnd end_of(LIBSSH2_SESSION* ssh, LIBSSH2_CHANNEL* channel, std::string* signal_name = nullptr) {
  ProcessEnd end{.code = libssh2_channel_get_exit_status(channel)};
  char* name = nullptr;
  libssh2_channel_get_exit_signal(channel, &name, nullptr, nullptr, nullptr, nullptr, nullptr);
  if (!name) return end;
  static constexpr std::pair<const char*, int> kSignals[] = {
      {"KILL", SIGKILL}, {"TERM", SIGTERM}, {"HUP", SIGHUP}, {"INT", SIGINT}, {"ABRT", SIGABRT},
      {"SEGV", SIGSEGV}, {"PIPE", SIGPIPE}, {"ILL", SIGILL}, {"FPE", SIGFPE}, {"QUIT", SIGQUIT}};
  end.signal = SIGKILL;  // that of a name which is not here
  for (const auto& [known, number] : kSignals)
    if (std::string_view(name) == known) end.signal = number;
  if (signal_name) *signal_name = name;
  libssh2_free(ssh, name);
  return end;
}

// Reading one stream takes what came for the other from the socket too, which then wakes nobody for
// it. Where the other side must take something first, the socket does.
bool is_unread(LIBSSH2_SESSION* ssh, LIBSSH2_CHANNEL* channel) {
  unsigned long bytes = 0;
  libssh2_channel_window_read_ex(channel, &bytes, nullptr);
  return bytes > 0 && !(libssh2_session_block_directions(ssh) & LIBSSH2_SESSION_BLOCK_OUTBOUND);
}

// A command on a channel of its own, from its opening to its end.
class Command : public std::enable_shared_from_this<Command> {
 public:
  Command(std::shared_ptr<Session> session, std::string script) : session_(std::move(session)), script_(std::move(script)) {}
  ~Command() {
    if (channel_ && !session_->broken()) libssh2_channel_free(channel_);
  }

  void open(Nanos patience, std::function<void()> then, int refusals = 0) {
    constexpr int kRefusalsMax = 20;
    const std::string late = session_->where() + " did not start a command within " + format_duration(patience);
    const Nanos asked = session_->loop().now();
    session_->attempt(
        patience, late,
        [self = shared_from_this()] {
          LIBSSH2_SESSION* ssh = self->session_->ssh();
          if (!self->channel_) self->channel_ = libssh2_channel_open_session(ssh);
          return self->channel_ ? 0 : libssh2_session_last_errno(ssh);
        },
        [self = shared_from_this(), patience, late, asked, refusals, then = std::move(then)](int rc) {
          // The server may still count a channel that has just closed against MaxSessions.
          if (rc == LIBSSH2_ERROR_CHANNEL_FAILURE && refusals < kRefusalsMax)
            return self->session_->loop().at(self->session_->loop().now() + milliseconds(50), [=] {
              if (!self->session_->broken()) self->open(patience, then, refusals + 1);
            });
          if (rc != 0) return self->session_->fail(self->session_->where() + " failed to open a channel: " + self->session_->last_error());
          self->output_.round_trip = self->session_->loop().now() - asked;
          self->session_->attempt(
              patience, late, [self] { return libssh2_channel_exec(self->channel_, self->script_.c_str()); },
              [self, then](int rc) {
                if (rc == 0) return then();
                self->session_->fail(self->session_->where() + " failed to run a command: " + self->session_->last_error());
              });
        });
  }

  void transfer(std::shared_ptr<const std::string> input, Nanos patience, std::function<void(RemoteShell::Output)> then) {
    input_ = std::move(input);
    session_->attempt(
        patience, "a command on " + session_->where() + " made no progress for " + format_duration(patience),
        [self = shared_from_this()] { return self->move(); },
        [self = shared_from_this(), then = std::move(then)](int rc) {
          if (rc != 0)
            return self->session_->fail("the connection to " + self->session_->where() + " broke: " + self->session_->last_error());
          then(self->output_);
        });
  }

 private:
  // Sends and receives what is possible.
  int move() {
    char block[kBlockBytes];
    while (input_ && sent_ < input_->size() && !libssh2_channel_eof(channel_)) {
      const ssize_t n = libssh2_channel_write(channel_, input_->data() + sent_,
                                              std::min(kBlockBytes / 2, input_->size() - sent_));
      if (n == LIBSSH2_ERROR_EAGAIN) break;
      if (n < 0) break;  // its end says why
      sent_ += static_cast<size_t>(n);
      session_->moved();
    }
    if (libssh2_session_block_directions(session_->ssh()) & LIBSSH2_SESSION_BLOCK_OUTBOUND && sent_ < input_size())
      return LIBSSH2_ERROR_EAGAIN;  // the rest of that packet first
    if (sent_ == input_size() && !ended_input_) {
      const int rc = libssh2_channel_send_eof(channel_);
      if (rc == LIBSSH2_ERROR_EAGAIN) return rc;
      ended_input_ = true;
    }
    do {
      for (int stream : {0, SSH_EXTENDED_DATA_STDERR}) {
        for (;;) {
          const ssize_t n = libssh2_channel_read_ex(channel_, stream, block, sizeof block);
          if (n == LIBSSH2_ERROR_EAGAIN || n == 0) break;
          if (n < 0) return static_cast<int>(n);
          (stream == 0 ? output_.text : errors_).append(block, static_cast<size_t>(n));
          session_->moved();
        }
      }
    } while (is_unread(session_->ssh(), channel_));
    if (!libssh2_channel_eof(channel_)) return LIBSSH2_ERROR_EAGAIN;
    const int closed = libssh2_channel_close(channel_);
    if (closed == LIBSSH2_ERROR_EAGAIN) return closed;
    const int waited = libssh2_channel_wait_closed(channel_);
    if (waited == LIBSSH2_ERROR_EAGAIN) return waited;
    output_.text += errors_;  // last, or they could land inside an archive
    output_.end = end_of(session_->ssh(), channel_);
    return 0;
  }
  size_t input_size() const { return input_ ? input_->size() : 0; }

  friend class SshCarrier;
  std::shared_ptr<Session> session_;
  const std::string script_;
  LIBSSH2_CHANNEL* channel_ = nullptr;
  std::shared_ptr<const std::string> input_;
  size_t sent_ = 0;
  bool ended_input_ = false;
  RemoteShell::Output output_;
  std::string errors_;
};

// The agent's channel: bytes both ways until one side ends it.
class AgentChannel : public std::enable_shared_from_this<AgentChannel> {
 public:
  AgentChannel(std::shared_ptr<Session> session, int log) : session_(std::move(session)), log_(log) {}
  ~AgentChannel() {
    if (log_ >= 0) ::close(log_);
  }

  void open(std::shared_ptr<Command> command, LIBSSH2_CHANNEL*& channel, AgentCarrier::Sink sink) {
    sink_ = std::move(sink);
    session_->begin([self = shared_from_this()](const Error& why) { self->finish(why.message); });
    command->open(seconds(5), [self = shared_from_this(), command, &channel] {
      self->command_ = command;
      self->channel_ = channel;
      self->pump();
    });
  }
  void write(std::string bytes) {
    queue_.push_back(std::move(bytes));
    pump_later();
  }
  void end_input() {
    ends_ = true;
    pump_later();
  }
  // The connection ends with us, and the agent with it.
  void let_go() {
    sink_ = {};
    finished_ = true;
    channel_ = nullptr;
    command_.reset();
    session_->begin(nullptr);  // which holds us
    session_->hang_up();
  }

 private:
  void pump_later() {
    if (posted_) return;
    posted_ = true;
    session_->loop().post([weak = weak_from_this()] {
      const auto self = weak.lock();
      if (!self) return;
      self->posted_ = false;
      self->pump();
    });
  }

  bool outbound() const {
    return libssh2_session_block_directions(session_->ssh()) & LIBSSH2_SESSION_BLOCK_OUTBOUND;
  }

  void pump() {
    if (!channel_ || finished_) return;
    if (!send()) return;
    if (!outbound() && !receive()) return;
    if (finished_) return;
    wait(tcp::socket::wait_read, reading_);
    if (outbound()) wait(tcp::socket::wait_write, writing_);
  }

  // False: it is over.
  bool send() {
    while (!queue_.empty()) {
      const std::string& front = queue_.front();
      const ssize_t n = libssh2_channel_write(channel_, front.data() + sent_, front.size() - sent_);
      if (n == LIBSSH2_ERROR_EAGAIN) return true;
      if (n < 0) return broke();
      sent_ += static_cast<size_t>(n);
      if (sent_ < front.size()) continue;
      queue_.pop_front();
      sent_ = 0;
    }
    if (!ends_ || ended_input_) return true;
    const int rc = libssh2_channel_send_eof(channel_);
    if (rc == LIBSSH2_ERROR_EAGAIN) return true;
    ended_input_ = true;
    return true;
  }

  bool receive() {
    do {
      if (!receive_words() || !receive_complaints()) return false;
    } while (is_unread(session_->ssh(), channel_));
    if (!libssh2_channel_eof(channel_)) return true;
    const int closed = libssh2_channel_close(channel_);
    if (closed == LIBSSH2_ERROR_EAGAIN || libssh2_channel_wait_closed(channel_) == LIBSSH2_ERROR_EAGAIN)
      return true;
    std::string signal;
    const ProcessEnd end = end_of(session_->ssh(), channel_, &signal);
    while (!complained_.empty() && complained_.back() == '\n') complained_.pop_back();
    const std::string last = complained_.substr(complained_.rfind('\n') + 1);
    std::string how = end.signal ? "killed by signal " + signal : "exited with " + std::to_string(end.code);
    if ((end.code || end.signal) && !last.empty()) how += " (" + last + ")";
    finish(how);
    return false;
  }

  bool receive_words() {
    for (;;) {
      const ssize_t n = libssh2_channel_read(channel_, buffer_.data(), buffer_.size());
      if (n == LIBSSH2_ERROR_EAGAIN || n == 0) return true;
      if (n < 0) return broke();
      if (const auto received = sink_.received) received({buffer_.data(), static_cast<size_t>(n)});
      if (finished_) return false;
    }
  }

  bool receive_complaints() {
    for (;;) {
      const ssize_t n = libssh2_channel_read_stderr(channel_, buffer_.data(), buffer_.size());
      if (n == LIBSSH2_ERROR_EAGAIN || n == 0) return true;
      if (n < 0) return broke();
      complained_.append(buffer_.data(), static_cast<size_t>(n));
      if (complained_.size() > 1000) complained_.erase(0, complained_.size() - 1000);
      if (log_ >= 0 && ::write(log_, buffer_.data(), static_cast<size_t>(n)) < 0) return broke();
    }
  }

  bool broke() {
    finish("the SSH connection to " + session_->where() + " broke: " + session_->last_error());
    return false;
  }

  void finish(const std::string& how) {
    if (finished_) return;
    finished_ = true;
    session_->loop().post([self = shared_from_this(), how] {
      if (const auto ended = std::exchange(self->sink_.ended, nullptr)) ended(how);
    });
  }

  void wait(tcp::socket::wait_type what, bool& waiting) {
    if (waiting) return;
    waiting = true;
    session_->socket().async_wait(what, [self = shared_from_this(), &waiting](const error_code& error) {
      waiting = false;
      if (error && !self->finished_) self->broke();
      if (!error) self->pump();
    });
  }

  std::shared_ptr<Session> session_;
  std::shared_ptr<Command> command_;
  LIBSSH2_CHANNEL* channel_ = nullptr;
  const int log_;
  AgentCarrier::Sink sink_;
  std::deque<std::string> queue_;
  size_t sent_ = 0;
  bool ends_ = false, ended_input_ = false, posted_ = false, finished_ = false;
  bool reading_ = false, writing_ = false;
  std::string complained_;
  std::array<char, kBlockBytes> buffer_;
};

class SshCarrier : public AgentCarrier {
 public:
  SshCarrier(std::shared_ptr<Session> session, const std::string& script, int log)
      : command_(std::make_shared<Command>(session, "sh -c " + shell_word(script))),
        channel_(std::make_shared<AgentChannel>(session, log)) {}
  ~SshCarrier() override { channel_->let_go(); }
  void open(Sink sink) override { channel_->open(command_, command_->channel_, std::move(sink)); }
  void write(std::string bytes) override { channel_->write(std::move(bytes)); }
  void end_input() override { channel_->end_input(); }
  void kill() override { channel_->let_go(); }  // it reads the end of its input, or hears no beat

 private:
  std::shared_ptr<Command> command_;
  std::shared_ptr<AgentChannel> channel_;
};

class SshShell : public RemoteShell {
 public:
  explicit SshShell(std::shared_ptr<Session> session) : session_(std::move(session)) {}

  void run(const std::string& script, std::shared_ptr<const std::string> input, Nanos patience,
           Node::Done<Output> done) override {
    session_->loop().post([session = session_, script, input, patience, done] {
      session->begin([done](const Error& why) { done(why); });
      const auto command = std::make_shared<Command>(session, "sh -c " + shell_word(script));
      command->open(patience, [session, command, input, patience, done] {
        command->transfer(input, patience, [session, done](const Output& output) {
          session->begin(nullptr);
          done(output);
        });
      });
    });
  }

  Result<std::unique_ptr<AgentCarrier>> carry(const std::string& script, const std::string& log) override {
    const int fd = log.empty() ? -1 : ::open(log.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    if (fd < 0 && !log.empty()) return environment_error("cannot open " + log + ": " + strerror(errno));
    return std::unique_ptr<AgentCarrier>(std::make_unique<SshCarrier>(session_, script, fd));
  }

 private:
  std::shared_ptr<Session> session_;
};

void log_in(asio::io_context& io, Loop& loop, const Host& host, const KnownHosts& known, bool tries_again,
            ShellOpened done, std::function<void(const Error&)> cannot_log_in) {
  const auto session = std::make_shared<Session>(io, loop, host, known);
  session->begin([=, &io, &loop, &session = *session](const Error& why) {
    if (session.cannot_log_in()) return cannot_log_in(why);
    if (!tries_again || !session.is_turned_away()) return done(why);
    loop.at(loop.now() + kTriesAgain, [=, &io, &loop] { log_in(io, loop, host, known, false, done, cannot_log_in); });
  });
  session->connect([session, done] {
    session->greet([session, done] {
      session->log_in([session, done] {
        session->begin(nullptr);
        done(std::shared_ptr<RemoteShell>(std::make_shared<SshShell>(session)));
      });
    });
  });
}

}  // namespace

void open_ssh_shell(asio::io_context& io, Loop& loop, const Host& host, const KnownHosts& known,
                    ShellOpened done, std::function<void(const Error&)> cannot_log_in) {
  loop.post([=, &io, &loop] { log_in(io, loop, host, known, true, done, cannot_log_in); });
}

}  // namespace assay
