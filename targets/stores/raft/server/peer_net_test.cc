#include "targets/stores/raft/server/peer_net.h"

#include <gtest/gtest.h>

#include <array>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>
#include <memory>

namespace assay::raft {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

// A peer that welcomes whoever connects, and from then on reads, or does not.
class Peer {
 public:
  Peer(boost::asio::io_context& context, bool reads)
      : acceptor_(context, {boost::asio::ip::address_v4::loopback(), 0}), reads_(reads) {
    accept();
  }
  int port() const { return acceptor_.local_endpoint().port(); }
  int welcomed() const { return welcomed_; }
  size_t bytes() const { return bytes_; }

 private:
  struct Guest {
    tcp::socket socket;
    std::array<char, 65536> buffer;
  };

  void accept() {
    acceptor_.async_accept([this](const error_code& error, tcp::socket socket) {
      if (error) return;
      guests_.push_back(std::make_unique<Guest>(Guest{std::move(socket), {}}));
      welcome(*guests_.back());
      accept();
    });
  }
  // Once it has said who it is.
  void welcome(Guest& guest) {
    guest.socket.async_read_some(boost::asio::buffer(guest.buffer),
                                 [this, &guest](const error_code& error, size_t) {
                                   if (error) return;
                                   boost::asio::write(guest.socket, boost::asio::buffer("w", 1));
                                   ++welcomed_;
                                   if (reads_) read(guest);
                                 });
  }
  void read(Guest& guest) {
    guest.socket.async_read_some(boost::asio::buffer(guest.buffer),
                                 [this, &guest](const error_code& error, size_t count) {
                                   bytes_ += count;
                                   if (!error) read(guest);
                                 });
  }

  tcp::acceptor acceptor_;
  const bool reads_;
  std::vector<std::unique_ptr<Guest>> guests_;
  int welcomed_ = 0;
  size_t bytes_ = 0;
};

class PeerNetTest : public testing::Test {
 protected:
  void begin(bool peer_reads) {
    peer_ = std::make_unique<Peer>(context_, peer_reads);
    PeerNetOptions options{.self = NodeId{1}, .cluster = 7, .listen = {"127.0.0.1", 0}};
    options.members = {{NodeId{1}, "n1", {"127.0.0.1", 0}},
                       {NodeId{2}, "n2", {"127.0.0.1", peer_->port()}}};
    net_ = std::make_unique<PeerNet>(context_, options);
    EXPECT_EQ(net_->listen(), "");
    net_->start([](std::string_view) {});
  }
  // Meanwhile it sends.
  bool until(const std::function<bool()>& holds) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::seconds(20);
    while (!holds()) {
      if (std::chrono::steady_clock::now() > deadline) return false;
      net_->send(NodeId{2}, std::string(64 << 10, 'x'));
      context_.run_for(std::chrono::milliseconds(1));
    }
    return true;
  }

  boost::asio::io_context context_;
  std::unique_ptr<Peer> peer_;
  std::unique_ptr<PeerNet> net_;
};

// Its kernel says that there is no room, again and again: that is no loss, and TCP waits for ever.
TEST_F(PeerNetTest, AConnectionThatTakesNothingIsMadeAnew) {
  begin(false);
  EXPECT_TRUE(until([&] { return peer_->welcomed() == 2; }));
}

TEST_F(PeerNetTest, AConnectionThatTakesWhatIsSentStays) {
  begin(true);
  EXPECT_TRUE(until([&] { return peer_->bytes() > 256 << 20; }));
  EXPECT_EQ(peer_->welcomed(), 1);
}

}  // namespace
}  // namespace assay::raft
