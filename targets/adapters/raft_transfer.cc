#include "targets/adapters/raft_transfer.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "checkers/base/formatting.h"
#include "targets/adapters/kv/kv_client.h"
#include "targets/adapters/kv/kv_connection.h"

namespace assay {
namespace {

class RaftTransfer : public std::enable_shared_from_this<RaftTransfer> {
 public:
  RaftTransfer(Loop& loop, std::vector<NodeInfo> nodes, int from, Nanos timeout,
               Callback<std::string> done)
      : loop_(loop),
        nodes_(std::move(nodes)),
        from_(from),
        timeout_(timeout),
        done_(std::move(done)) {}

  void start() {
    const auto self = shared_from_this();
    if (nodes_.size() == 1) return loop_.post([self] { self->fail("there is no other node"); });
    loop_.at(loop_.now() + timeout_, [self] {
      self->fail("no other node was seen to take over within " + format_duration(self->timeout_));
    });
    // The next node is asked first, so that leadership tends to visit them all.
    for (size_t step = 1; step < nodes_.size(); ++step) {
      const NodeInfo* node = &nodes_[(from_ + step) % nodes_.size()];
      fetch_kv_status(loop_, *node,
                      [self, node](const Result<Value>& status) { self->consider(*node, status); });
    }
  }

 private:
  static constexpr Nanos kPollInterval = milliseconds(50);

  void consider(const NodeInfo& node, const Result<Value>& status) {
    if (!done_ || to_ != nullptr) return;
    if (!status || status->text_or("leader", "") != nodes_[from_].name) {
      if (++unfit_ == nodes_.size() - 1) fail("no node follows it");
      return;
    }
    to_ = &node;
    // The store numbers its members from 1, in the order of their names.
    const auto id = std::ranges::count_if(
        nodes_, [&](const NodeInfo& other) { return other.name <= node.name; });
    request_kv_once(loop_, nodes_[from_], nullptr, "POST", "/v3/maintenance/transfer-leadership",
                    fmt::format(R"({{"targetID":"{}"}})", id), timeout_,
                    [self = shared_from_this()](const HttpReply& reply) { self->on_reply(reply); });
    poll_later();
  }

  void on_reply(const HttpReply& reply) {
    if (reply.fate == HttpReply::Fate::kLost) return;
    if (reply.status == 200) return finish("handed leadership to " + to_->name);
    const auto error = parse_gateway_error(reply.body);
    fail(fmt::format("the transfer to {} failed: {}", to_->name,
                     error ? error->message : reply.error));
  }

  // The old leader may be killed, paused or cut off before it can answer.
  void poll_later() {
    loop_.at(loop_.now() + kPollInterval, [self = shared_from_this()] {
      if (!self->done_) return;
      fetch_kv_status(self->loop_, *self->to_, [self](const Result<Value>& status) {
        if (!status || status->text_or("role", "") != "leader") return self->poll_later();
        self->finish(fmt::format("was asked to hand over to {}, which now leads", self->to_->name));
      });
    });
  }

  void fail(std::string why) { finish(environment_error(std::move(why))); }
  void finish(Result<std::string> outcome) {
    if (const auto done = std::exchange(done_, nullptr)) done(std::move(outcome));
  }

  Loop& loop_;
  const std::vector<NodeInfo> nodes_;
  const int from_;
  const Nanos timeout_;
  Callback<std::string> done_;
  const NodeInfo* to_ = nullptr;
  size_t unfit_ = 0;
};

}  // namespace

void transfer_raft_leadership(Loop& loop, std::vector<NodeInfo> nodes, int from, Nanos timeout,
                              Callback<std::string> done) {
  std::make_shared<RaftTransfer>(loop, std::move(nodes), from, timeout, std::move(done))->start();
}

}  // namespace assay
