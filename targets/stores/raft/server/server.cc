#include "targets/stores/raft/server/server.h"

#include <sys/random.h>
#include <sys/resource.h>
#include <unistd.h>

#include <boost/asio/io_context.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <csignal>
#include <cstdio>
#include <optional>

#include "targets/api/skewed_clock.h"
#include "targets/stores/raft/disk/data_folder.h"
#include "targets/stores/raft/disk/file_disk.h"
#include "targets/stores/raft/server/log_line.h"
#include "targets/stores/raft/server/peer_net.h"
#include "targets/stores/raft/server/raft_daemon.h"

namespace assay::raft {
namespace {

namespace asio = boost::asio;
using std::chrono::milliseconds;
using std::chrono::steady_clock;

uint64_t random_number() {
  uint64_t number = 0;
  while (::getrandom(&number, sizeof number, 0) != static_cast<ssize_t>(sizeof number)) {
  }
  return number;
}

void allow_many_connections() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return;
  limit.rlim_cur = limit.rlim_max;
  ::setrlimit(RLIMIT_NOFILE, &limit);
}

class SteadyClock : public Clock {
 public:
  std::chrono::nanoseconds now() override {
    return SkewedClock::instance().steady_now().time_since_epoch();
  }
};

class AsioEnv : public Env {
 public:
  AsioEnv(asio::io_context& context, const ServerOptions& options)
      : context_(context),
        disk_(options.data,
              [&context](std::function<void()> fn) { asio::post(context, std::move(fn)); },
              !options.canary.wrong_acknowledge_without_sync),
        net_(context, {.self = options.id(),
                       .cluster = options.cluster_id(),
                       .listen = options.peer,
                       .members = options.cluster,
                       .handshake_scale =
                           1 + (options.election_ms_min - 1) / ServerOptions().election_ms_min}) {}

  FileDisk& disk() override { return disk_; }
  PeerNet& net() override { return net_; }
  Clock& clock() override { return clock_; }

  // Behind all that is readable now.
  void request_pump() override {
    if (pump_due_) return;
    pump_due_ = true;
    asio::post(context_, [this] {
      pump_due_ = false;
      on_pump_();
    });
  }
  void set_pump(std::function<void()> on_pump) { on_pump_ = std::move(on_pump); }

  [[noreturn]] void fatal(const std::string& message) override {
    log_line("fatal: " + message);
    ::_exit(static_cast<int>(ServerExit::kDiskFailed));
  }

 private:
  asio::io_context& context_;
  FileDisk disk_;
  PeerNet net_;
  SteadyClock clock_;
  bool pump_due_ = false;
  std::function<void()> on_pump_;
};

class Server {
 public:
  explicit Server(const ServerOptions& options) : options_(options) {}
  ~Server() {
    http_.reset();
    daemon_.reset();  // with the responders of those that still wait
  }

  ServerExit run() {
    if (auto problem = start()) {
      if (!problem->second.empty()) log_line(problem->second);
      return problem->first;
    }
    serve();
    return ServerExit::kSignal;
  }

 private:
  using Problem = std::optional<std::pair<ServerExit, std::string>>;

  Problem start() {
    std::string error;
    folder_ = DataFolder::open(options_.data, options_.name, options_.cluster_id(), error);
    if (!folder_) return {{ServerExit::kCannotStart, error}};
    env_.emplace(context_, options_);
    if (error = env_->net().listen(); !error.empty()) return {{ServerExit::kCannotStart, error}};
    http_.emplace(context_, [this](const HttpRequest& request, Responder respond) {
      daemon_->handle(request, std::move(respond));
    });
    const auto port = http_->listen(options_.client.address, options_.client.port);
    if (!port) return {{ServerExit::kCannotStart, port.error().message}};
    daemon_.emplace(options_, os_services(context_, [this] { return env_->disk().bytes(); }));
    if (!daemon_->open(replica_options(options_, random_number), *env_))
      return {{ServerExit::kBadLog, ""}};
    return std::nullopt;
  }

  void serve() {
    env_->set_pump([this] { daemon_->pump(); });
    env_->net().start([this](std::string_view message) { daemon_->on_message(message); });
    next_tick_ = clock_.steady_now();
    tick_later();
    signals_.async_wait([this](const boost::system::error_code& error, int number) {
      if (error) return;
      log_line(std::string("stopped by ") + (number == SIGINT ? "SIGINT" : "SIGTERM"));
      context_.stop();
    });
    context_.run();
  }

  // One tick after the other; those that a pause of the process has swallowed are not made up for.
  void tick_later() {
    const auto tick = daemon_->tick_interval();
    next_tick_ = std::max(next_tick_ + tick, clock_.steady_now());
    clock_.show();
    timer_.expires_at(clock_.real_time_of(next_tick_));
    timer_.async_wait([this](const boost::system::error_code& error) {
      if (error) return;
      daemon_->on_tick();
      tick_later();
    });
  }

  const ServerOptions& options_;
  asio::io_context context_{1};
  asio::signal_set signals_{context_, SIGINT, SIGTERM};
  asio::steady_timer timer_{context_};
  std::unique_ptr<DataFolder> folder_;
  std::optional<AsioEnv> env_;
  std::optional<RaftDaemon> daemon_;
  std::optional<HttpServer> http_;
  SkewedClock& clock_ = SkewedClock::instance();
  steady_clock::time_point next_tick_;
};

}  // namespace

DaemonServices os_services(boost::asio::io_context& context, std::function<uint64_t()> disk_bytes) {
  const auto wall_ms = [] {
    const auto now = SkewedClock::instance().wall_now().time_since_epoch();
    return std::chrono::duration_cast<milliseconds>(now).count();
  };
  return {log_line, defer_on(context), wall_ms, std::move(disk_bytes)};
}

ServerExit run_server(const ServerOptions& options) {
  set_log_name(options.name);
  allow_many_connections();
  return Server(options).run();
}

int server_main(const std::vector<std::string>& arguments) {
  // Whoever reads the log may go away.
  std::signal(SIGPIPE, SIG_IGN);
  const auto parsed = parse_options(arguments);
  if (const auto* help = std::get_if<HelpWanted>(&parsed)) {
    std::fputs(help->text.c_str(), stdout);
    return 0;
  }
  if (const auto* bad = std::get_if<BadOption>(&parsed)) {
    std::fprintf(stderr, "assay-raft: %s\n", bad->message.c_str());
    return static_cast<int>(ServerExit::kBadArguments);
  }
  return static_cast<int>(run_server(std::get<ServerOptions>(parsed)));
}

}  // namespace assay::raft
