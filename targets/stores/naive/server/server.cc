#include "targets/stores/naive/server/server.h"

#include <boost/asio/io_context.hpp>
#include <boost/asio/signal_set.hpp>
#include <boost/asio/steady_timer.hpp>
#include <chrono>
#include <csignal>
#include <memory>
#include <optional>

#include "targets/api/skewed_clock.h"
#include "targets/stores/kv/http/http_server.h"
#include "targets/stores/naive/server/journal.h"
#include "targets/stores/naive/server/naive_daemon.h"
#include "targets/stores/raft/disk/data_folder.h"
#include "targets/stores/raft/server/log_line.h"
#include "targets/stores/raft/server/peer_net.h"

namespace assay::naive {
namespace {

namespace asio = boost::asio;
using raft::log_line;
using raft::ServerExit;

class Server : DaemonEnv {
 public:
  explicit Server(const ServerOptions& options) : options_(options) {}
  ~Server() override {
    http_.reset();
    daemon_.reset();  // with the responders of those that still wait
  }

  ServerExit run() {
    if (const std::string problem = start(); !problem.empty()) {
      log_line(problem);
      return ServerExit::kCannotStart;
    }
    serve();
    return ServerExit::kSignal;
  }

 private:
  const raft::ServerOptions& common() const { return options_.common; }

  int64_t now_ms() override {
    const auto now = SkewedClock::instance().steady_now().time_since_epoch();
    return std::chrono::duration_cast<std::chrono::milliseconds>(now).count();
  }
  void send(NodeId to, std::string message) override { net_->send(to, std::move(message)); }
  void append(std::string_view record) override { journal_->append(record); }
  void sync() override { journal_->sync(); }

  std::string start() {
    std::string error;
    folder_ = raft::DataFolder::open(common().data, common().name, common().cluster_id(), error);
    if (!folder_) return error;
    std::vector<std::string> records;
    journal_ = Journal::open(common().data + "/journal", records, error);
    if (!journal_) return error;
    net_.emplace(context_, raft::PeerNetOptions{.self = common().id(),
                                                .cluster = common().cluster_id(),
                                                .listen = common().peer,
                                                .members = common().cluster});
    if (error = net_->listen(); !error.empty()) return error;
    http_.emplace(context_, [this](const HttpRequest& request, Responder respond) {
      daemon_->handle(request, std::move(respond));
    });
    const auto port = http_->listen(common().client.address, common().client.port);
    if (!port) return port.error().message;
    daemon_ = make_daemon(options_, *this, raft::os_services(context_, [this] { return journal_->bytes(); }), records);
    return "";
  }

  void serve() {
    net_->start([this](std::string_view message) { daemon_->on_message(message); });
    tick();
    signals_.async_wait([this](const boost::system::error_code& error, int number) {
      if (error) return;
      log_line(std::string("stopped by ") + (number == SIGINT ? "SIGINT" : "SIGTERM"));
      context_.stop();
    });
    context_.run();
  }

  void tick() {
    daemon_->on_tick();
    SkewedClock::instance().show();
    timer_.expires_after(daemon_->tick_interval());
    timer_.async_wait([this](const boost::system::error_code& error) {
      if (!error) tick();
    });
  }

  const ServerOptions& options_;
  asio::io_context context_{1};
  asio::signal_set signals_{context_, SIGINT, SIGTERM};
  asio::steady_timer timer_{context_};
  std::unique_ptr<raft::DataFolder> folder_;
  std::unique_ptr<Journal> journal_;
  std::optional<raft::PeerNet> net_;
  std::unique_ptr<raft::Daemon> daemon_;
  std::optional<HttpServer> http_;
};

}  // namespace

ServerExit run_server(const ServerOptions& options) {
  raft::set_log_name(options.common.name);
  return Server(options).run();
}

}  // namespace assay::naive
