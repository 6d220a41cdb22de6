#include "targets/backends/process/proxy/link_proxies.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/write.hpp>

#include "targets/testing/testing_loop.h"

namespace assay {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

const auto kHere = boost::asio::ip::address_v4::loopback();

// One end of a connection: what has come, and how it ended.
class End : public std::enable_shared_from_this<End> {
 public:
  explicit End(tcp::socket socket) : socket_(std::move(socket)) {}

  void listen() {
    socket_.async_read_some(boost::asio::buffer(bytes_),
                            [self = shared_from_this()](const error_code& error, size_t count) {
                              self->got.append(self->bytes_.data(), count);
                              if (error) self->ended = error;
                              if (!error) self->listen();
                            });
  }
  void send(std::string text) {
    const auto kept = std::make_shared<std::string>(std::move(text));
    boost::asio::async_write(socket_, boost::asio::buffer(*kept),
                             [self = shared_from_this(), kept](const error_code&, size_t count) {
                               self->sent += count;
                             });
  }
  void close() { socket_.close(); }
  bool was_reset() const { return ended == boost::asio::error::connection_reset; }

  std::string got;
  size_t sent = 0;
  error_code ended;

 private:
  tcp::socket socket_;
  std::array<char, 65536> bytes_;
};

// A node: where its peers reach it, and the ends of their connections.
struct Peer {
  explicit Peer(boost::asio::io_context& context) : acceptor(context, {kHere, 0}) { accept(); }
  void accept() {
    acceptor.async_accept([this](const error_code& error, tcp::socket socket) {
      if (error) return;
      ends.push_back(std::make_shared<End>(std::move(socket)));
      ends.back()->listen();
      accept();
    });
  }

  tcp::acceptor acceptor;
  std::vector<std::shared_ptr<End>> ends;
};

class LinkProxiesTest : public testing::Test {
 protected:
  LinkProxiesTest() {
    for (int i = 0; i < kNodes; ++i) {
      peers_.push_back(std::make_unique<Peer>(loop_.context()));
      nodes_.push_back({.index = i, .name = "n" + std::to_string(i + 1), .address = "127.0.0.1"});
      nodes_.back().peer_port = peers_[i]->acceptor.local_endpoint().port();
    }
    auto opened = LinkProxies::open(loop_, nodes_);
    EXPECT_TRUE(opened) << opened.error().message;
    if (opened) proxies_ = std::move(*opened);
  }

  // As that node connects to that peer: the opener's end.
  std::shared_ptr<End> connect(int from, int to) {
    const auto routes = proxies_->routes();
    const auto route = std::find_if(routes.begin(), routes.end(), [&](const Route& route) {
      return route.from == from && route.to == to;
    });
    tcp::socket socket(loop_.context());
    socket.connect({kHere, static_cast<uint16_t>(route->peer_port)});
    const auto end = std::make_shared<End>(std::move(socket));
    end->listen();
    return end;
  }
  // Both ends of one that works.
  std::pair<std::shared_ptr<End>, std::shared_ptr<End>> open(int from, int to) {
    const size_t before = peers_[to]->ends.size();
    const auto end = connect(from, to);
    EXPECT_TRUE(loop_.run_until([&] { return peers_[to]->ends.size() > before; }));
    return {end, peers_[to]->ends.back()};
  }

  Effect effect(const std::function<void(Callback<Effect>)>& begin) {
    std::optional<Result<Effect>> seen;
    begin([&](Result<Effect> effect) { seen = std::move(effect); });
    EXPECT_TRUE(loop_.run_until([&] { return seen.has_value(); }));
    EXPECT_TRUE(seen && *seen);
    return seen && *seen ? **seen : Effect{};
  }
  Effect cut(const std::vector<Cut>& cuts) {
    return effect([&](auto done) { proxies_->cut(cuts, done); });
  }
  Effect heal() {
    return effect([&](auto done) { proxies_->heal_cuts(done); });
  }
  Effect break_links(const LinkFault& fault, const std::vector<Cut>& links) {
    return effect([&](auto done) { proxies_->break_links(fault, links, done); });
  }
  Effect mend(const std::string& kind) {
    return effect([&](auto done) { proxies_->mend_links(kind, done); });
  }
  // Long enough for anything that is on its way here to come.
  bool round_trip(int from, int to) {
    const auto [opener, server] = open(from, to);
    opener->send("?");
    if (!loop_.run_until([&] { return server->got == "?"; })) return false;
    server->send("!");
    return loop_.run_until([&] { return opener->got == "!"; });
  }

  static constexpr int kNodes = 3;
  TestingLoop loop_;
  std::vector<std::unique_ptr<Peer>> peers_;
  std::vector<NodeInfo> nodes_;
  std::unique_ptr<LinkProxies> proxies_;
};

TEST_F(LinkProxiesTest, WhatIsSentArrivesUnchangedAndItsEndToo) {
  std::string much(3 << 20, 'x');
  for (size_t i = 0; i < much.size(); ++i) much[i] = static_cast<char>(i * 31 % 251);
  const auto [opener, server] = open(0, 1);
  opener->send(much);
  server->send(much);
  ASSERT_TRUE(loop_.run_until(
      [&] { return server->got.size() == much.size() && opener->got.size() == much.size(); }));
  EXPECT_EQ(server->got, much);
  EXPECT_EQ(opener->got, much);
  opener->close();
  ASSERT_TRUE(loop_.run_until([&] { return bool(server->ended); }));
  EXPECT_EQ(server->ended, boost::asio::error::eof);
}

TEST_F(LinkProxiesTest, EachNodeHasARouteOfItsOwnToEachPeer) {
  std::set<int> ports;
  for (const Route& route : proxies_->routes()) ports.insert(route.peer_port);
  EXPECT_EQ(ports.size(), static_cast<size_t>(kNodes * (kNodes - 1)));
}

TEST_F(LinkProxiesTest, ACutLinkLosesWhatIsSentInItsDirectionAndBreaksTheConnectionAtTheHeal) {
  const auto [opener, server] = open(0, 1);
  const auto [back_opener, back_server] = open(1, 0);
  const Effect seen = cut({{0, 1}});
  EXPECT_TRUE(seen.installed);
  EXPECT_TRUE(seen.bit);
  EXPECT_EQ(seen.evidence, "n2 lost 1 byte from n1");

  opener->send("lost");
  back_server->send("lost too");  // an answer goes over the same link
  server->send("answer");
  back_opener->send("question");
  ASSERT_TRUE(
      loop_.run_until([&] { return opener->got == "answer" && back_server->got == "question"; }));
  ASSERT_TRUE(loop_.run_until([&] { return opener->sent == 4 && back_server->sent == 8; }));
  EXPECT_TRUE(round_trip(1, 2));
  EXPECT_EQ(server->got, "");
  EXPECT_EQ(back_opener->got, "");
  EXPECT_FALSE(opener->ended) << "until the heal nobody hears of it";

  const Effect healed = heal();
  EXPECT_TRUE(healed.installed);
  EXPECT_TRUE(healed.bit);
  EXPECT_EQ(healed.evidence, "12 bytes were lost");
  ASSERT_TRUE(loop_.run_until([&] { return opener->ended && back_opener->ended; }));
  EXPECT_TRUE(opener->was_reset());
  EXPECT_EQ(server->got + back_opener->got, "");
  EXPECT_TRUE(round_trip(0, 1));
}

TEST_F(LinkProxiesTest, AConnectionThatIsOpenedOverACutLinkComesAboutAtTheHeal) {
  ASSERT_TRUE(round_trip(0, 1));
  cut({{1, 0}});
  const size_t before = peers_[1]->ends.size();
  const auto waiting = connect(0, 1);
  EXPECT_TRUE(round_trip(0, 2));
  EXPECT_EQ(peers_[1]->ends.size(), before) << "the answer to a handshake cannot come back";
  heal();
  ASSERT_TRUE(loop_.run_until([&] { return peers_[1]->ends.size() > before; }));
  waiting->send("late");
  EXPECT_TRUE(loop_.run_until([&] { return peers_[1]->ends.back()->got == "late"; }));
}

TEST_F(LinkProxiesTest, ACutReplacesTheOneBefore) {
  ASSERT_TRUE(round_trip(0, 1));
  ASSERT_TRUE(round_trip(0, 2));
  cut({{0, 1}, {1, 0}});
  EXPECT_TRUE(cut({{0, 2}}).bit);
  EXPECT_TRUE(round_trip(0, 1));
}

TEST_F(LinkProxiesTest, AStalledLinkKeepsWhatIsSentUntilItIsOver) {
  const auto [opener, server] = open(0, 1);
  const Effect seen = break_links({"stall", {}}, {{0, 1}});
  EXPECT_TRUE(seen.bit);
  EXPECT_EQ(seen.evidence, "n2 is waiting for 1 byte from n1");
  opener->send("kept");
  ASSERT_TRUE(loop_.run_until([&] { return opener->sent == 4; }));
  EXPECT_TRUE(round_trip(0, 2));
  EXPECT_EQ(server->got, "");
  const Effect mended = mend("stall");
  EXPECT_EQ(mended.evidence, "4 bytes were held");
  EXPECT_TRUE(loop_.run_until([&] { return server->got == "kept"; }));
  EXPECT_FALSE(opener->ended);
}

TEST_F(LinkProxiesTest, OnASlowLinkEveryPieceIsHeldAndStaysInOrder) {
  const auto [opener, server] = open(0, 1);
  const LinkDelay how{.delay = milliseconds(60), .jitter = milliseconds(30), .seed = 7};
  const Effect seen = effect([&](auto done) { proxies_->delay({{0, 1, how}}, done); });
  EXPECT_TRUE(seen.bit) << seen.evidence;
  EXPECT_EQ(seen.evidence.substr(0, 20), "n2 held a chunk for ");

  const Nanos sent = loop_.now();
  std::string all;
  for (char letter = 'a'; letter <= 'j'; ++letter) {
    opener->send(std::string(1, letter));
    all += letter;
    const size_t count = all.size();
    ASSERT_TRUE(loop_.run_until([&] { return opener->sent == count; }));
  }
  ASSERT_TRUE(loop_.run_until([&] { return server->got.size() == all.size(); }));
  EXPECT_GE(loop_.now() - sent, how.delay);
  EXPECT_EQ(server->got, all);
  EXPECT_TRUE(effect([&](auto done) { proxies_->heal_delays(done); }).bit);
}

TEST_F(LinkProxiesTest, WhatWaitsOnASlowLinkComesWhenItIsOver) {
  const auto [opener, server] = open(0, 1);
  const LinkDelay how{.delay = seconds(3600)};
  std::optional<Result<Effect>> never;
  proxies_->delay({{0, 1, how}}, [&](const Result<Effect>& seen) { never = seen; });
  opener->send("x");
  ASSERT_TRUE(loop_.run_until([&] { return opener->sent == 1; }));
  EXPECT_TRUE(round_trip(0, 2));
  EXPECT_EQ(server->got, "");
  effect([&](auto done) { proxies_->heal_delays(done); });
  EXPECT_TRUE(loop_.run_until([&] { return server->got == "x"; }));
  EXPECT_FALSE(never) << "it had not bitten yet";
}

TEST_F(LinkProxiesTest, ConnectionsOfALinkThatResetsAreResetAsSoonAsAnythingTravels) {
  const auto [opener, server] = open(0, 1);
  const auto [other, other_server] = open(2, 1);
  EXPECT_TRUE(break_links({"reset", {}}, {{0, 1}}).bit);
  EXPECT_FALSE(opener->ended);
  server->send("x");  // it would be acknowledged over the link
  ASSERT_TRUE(loop_.run_until([&] { return opener->ended && server->ended; }));
  EXPECT_TRUE(opener->was_reset());
  EXPECT_TRUE(server->was_reset());
  const auto anew = connect(0, 1);
  ASSERT_TRUE(loop_.run_until([&] { return bool(anew->ended); }));
  EXPECT_TRUE(anew->was_reset());
  EXPECT_TRUE(mend("reset").bit);
  EXPECT_TRUE(round_trip(0, 1));
  EXPECT_FALSE(other->ended);
}

TEST_F(LinkProxiesTest, ADisconnectedLinkLosesItsConnectionsAgainAndAgain) {
  const auto [opener, server] = open(0, 1);
  const auto [back_opener, back_server] = open(1, 0);
  const auto [other, other_server] = open(2, 1);
  EXPECT_TRUE(break_links({"disconnect", {{"every_ms", 20}}}, {{0, 1}, {0, 2}}).bit);
  ASSERT_TRUE(loop_.run_until([&] { return opener->ended && back_opener->ended; }));
  EXPECT_TRUE(opener->was_reset());
  const auto anew = connect(0, 1);
  ASSERT_TRUE(loop_.run_until([&] { return bool(anew->ended); }));
  EXPECT_FALSE(other->ended);
  EXPECT_EQ(mend("disconnect").evidence, "3 connections were destroyed");
  EXPECT_TRUE(round_trip(0, 1));
}

TEST_F(LinkProxiesTest, AFaultBitesWhereAStrongerOneHidesWhatItDoes) {
  ASSERT_TRUE(round_trip(0, 1));
  EXPECT_TRUE(cut({{0, 1}}).bit);
  EXPECT_TRUE(break_links({"reset", {}}, {{0, 1}}).bit);
  EXPECT_TRUE(break_links({"stall", {}}, {{0, 1}}).bit);
  const LinkDelay how{.delay = milliseconds(5)};
  EXPECT_TRUE(effect([&](auto done) { proxies_->delay({{0, 1, how}}, done); }).bit);
  EXPECT_TRUE(cut({{0, 1}}).bit);
  heal();
  mend("reset");
  mend("stall");
  effect([&](auto done) { proxies_->heal_delays(done); });
  EXPECT_TRUE(round_trip(0, 1));
}

// A store that is told other addresses than it uses would make every fault look as if it struck.
TEST_F(LinkProxiesTest, NothingBitesBetweenNodesThatDoNotReachEachOtherThroughTheirProxies) {
  ASSERT_TRUE(round_trip(0, 2));
  const Effect seen = cut({{0, 2}, {0, 1}});
  EXPECT_TRUE(seen.installed);
  EXPECT_FALSE(seen.bit);
  EXPECT_EQ(seen.evidence, "n1 and n2 have not reached each other through their proxies");
  const Effect healed = heal();
  EXPECT_TRUE(healed.installed);
  EXPECT_FALSE(healed.bit) << "what we have sent ourselves is no part of it: " << healed.evidence;
}

TEST_F(LinkProxiesTest, WhatAProxyCannotDoIsNotInstalled) {
  EXPECT_FALSE(break_links({"loss", {{"percent", 30}}}, {{0, 1}}).installed);
  const LinkDelay reorders{.delay = milliseconds(1), .reorder = true};
  const LinkDelay doubles{.delay = milliseconds(1), .duplicate_percent = 5};
  for (const LinkDelay& how : {reorders, doubles})
    EXPECT_FALSE(effect([&](auto done) { proxies_->delay({{0, 1, how}}, done); }).installed);
}

TEST_F(LinkProxiesTest, AReleasedNodeGetsWhatIsSentToIt) {
  ASSERT_TRUE(round_trip(0, 1) && round_trip(0, 2));
  cut({{0, 1}, {0, 2}});
  bool released = false;
  proxies_->release(1, [&] { released = true; });
  EXPECT_TRUE(loop_.run_until([&] { return released; }));
  EXPECT_TRUE(round_trip(0, 1));
}

TEST_F(LinkProxiesTest, WhoConnectsToANodeThatDoesNotListenIsReset) {
  peers_[1]->acceptor.close();
  const auto end = connect(0, 1);
  ASSERT_TRUE(loop_.run_until([&] { return bool(end->ended); }));
  EXPECT_TRUE(end->was_reset());
}

TEST_F(LinkProxiesTest, TheEndOfTheProxiesEndsTheConnections) {
  const auto [opener, server] = open(0, 1);
  proxies_.reset();
  ASSERT_TRUE(loop_.run_until([&] { return opener->ended && server->ended; }));
  EXPECT_TRUE(opener->was_reset());
}

}  // namespace
}  // namespace assay
