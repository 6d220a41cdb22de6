#include "targets/backends/process/proxy/link_proxies.h"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/write.hpp>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "targets/backends/process/links.h"
#include "targets/backends/process/proxy/proxied_connection.h"

namespace assay {
namespace {

using boost::asio::ip::tcp;
using boost::system::error_code;

constexpr Nanos kProbeInterval = milliseconds(20);
constexpr Nanos kAcceptAgain = milliseconds(50);  // where no more files could be opened

const auto kHere = boost::asio::ip::address_v4::loopback();
const auto kProber = boost::asio::ip::make_address_v4("127.0.0.3");  // no node connects from here

// What can be done to links, but for making them slow.
struct Kind {
  std::string name;
  bool ProxiedLink::*flag;
  uint64_t Struck::*count;
  const char* verb;       // "n1 lost 3 bytes from n2"
  const char* unit;       // of the count
  const char* mended;     // "3 bytes were lost"
  bool together = false;  // it is enough that it bites on one of the links, and it is not probed
};
const Kind kCut{"cut", &ProxiedLink::cut, &Struck::lost, "lost", "byte", " bytes were lost"};
const Kind kKinds[] = {
    {"reset", &ProxiedLink::resets, &Struck::reset, "reset", "connection",
     " connections were reset"},
    {"disconnect", &ProxiedLink::disconnects, &Struck::destroyed, "destroyed", "connection",
     " connections were destroyed", true},
    {"stall", &ProxiedLink::stalls, &Struck::kept, "is waiting for", "byte", " bytes were held"}};

const Kind* find_kind(const std::string& name) {
  const auto found = std::find_if(std::begin(kKinds), std::end(kKinds),
                                  [&](const Kind& kind) { return kind.name == name; });
  return found == std::end(kKinds) ? nullptr : &*found;
}

// Opens a connection through a proxy, and sends a byte. Its last owner closes it.
struct Probe {
  tcp::socket socket;
  char byte = 0;
  bool failed = false;
};

// How a fault that has begun is seen.
struct Proof {
  std::function<bool(const ProxiedLink&)> bites;
  std::string verb;
  std::function<std::string(const ProxiedLink&)> amount;
  bool together = false;
};

}  // namespace

struct LinkProxies::State : std::enable_shared_from_this<LinkProxies::State> {
  // The proxy of a link.
  struct Door {
    ProxiedLink link;
    tcp::acceptor acceptor;
    int port = 0;
    tcp::endpoint opener;  // of the connection that is being accepted
    std::shared_ptr<Probe> probe;
    bool used = false;  // by a node, since the last fault ended
  };
  using Choice = std::function<void(ProxiedLink&)>;

  State(AsioLoop& loop, std::vector<NodeInfo> nodes) : loop(loop), nodes(std::move(nodes)) {}

  Door& door(int from, int to) { return *doors.at({from, to}); }

  Result<void> listen() {
    for (const NodeInfo& from : nodes) {
      for (const NodeInfo& to : nodes) {
        if (from.index == to.index) continue;
        auto door = std::make_unique<Door>(Door{.link = {.from = from.index, .to = to.index},
                                                .acceptor = tcp::acceptor(loop.context())});
        error_code bad;
        door->acceptor.open(tcp::v4(), bad);
        if (!bad) door->acceptor.bind({kHere, 0}, bad);
        if (!bad) door->acceptor.listen(tcp::acceptor::max_listen_connections, bad);
        if (!bad) door->port = door->acceptor.local_endpoint(bad).port();
        if (bad)
          return environment_error("cannot start a proxy for the link from " + from.name + " to " + to.name +
                                   " on 127.0.0.1: " + bad.message());
        doors[{from.index, to.index}] = std::move(door);
      }
    }
    for (auto& [link, door] : doors) accept(*door);
    return {};
  }

  void accept(Door& door) {
    door.acceptor.async_accept(
        door.opener, [weak = weak_from_this(), &door](const error_code& error, tcp::socket socket) {
          const auto self = weak.lock();
          if (!self || self->closed) return;
          if (!error) self->carry(door, std::move(socket));
          if (!error || error == boost::asio::error::connection_aborted) return self->accept(door);
          self->loop.at(self->loop.now() + kAcceptAgain, [weak, &door] {
            const auto self = weak.lock();
            if (self && !self->closed) self->accept(door);
          });
        });
  }

  void carry(Door& door, tcp::socket socket) {
    std::optional<tcp::endpoint> endpoint;
    if (door.opener.address() != kProber) {
      endpoint.emplace(kHere, static_cast<uint16_t>(nodes[door.link.to].peer_port));
      door.used = true;
    }
    const int64_t id = next_id++;
    const auto connection = std::make_shared<ProxiedConnection>(
        loop, door.link, this->door(door.link.to, door.link.from).link, std::move(socket), endpoint,
        [weak = weak_from_this(), &door, id, of_nodes = endpoint.has_value()] {
          const auto self = weak.lock();
          if (!self) return;
          door.used |= of_nodes;  // until now
          self->connections.erase(id);
        });
    connections[id] = connection;
    connection->begin();
  }

  // Whether the two nodes reach each other this way.
  bool in_use(const Door& door) {
    return door.used || this->door(door.link.to, door.link.from).used ||
           std::any_of(connections.begin(), connections.end(), [&](const auto& connection) {
             return connection.second->is_of_nodes() && connection.second->carries(door.link);
           });
  }

  // From now on this is so of exactly the links that are chosen.
  void change(const std::vector<Cut>& chosen, const Choice& begin, const Choice& end) {
    std::set<std::pair<int, int>> links;
    for (const Cut& link : chosen) links.insert({link.from, link.to});
    for (auto& [link, door] : doors) (links.contains(link) ? begin : end)(door->link);
    heed();
  }

  void heed() {
    const auto all = connections;
    for (const auto& [id, connection] : all) connection->heed();
  }

  void begin(const Kind& kind, const std::vector<Cut>& links, Callback<Effect> done) {
    std::map<const ProxiedLink*, uint64_t> before;
    change(
        links,
        [&](ProxiedLink& link) {
          link.*kind.flag = true;
          before[&link] = link.count(kind.count);
        },
        [&](ProxiedLink& link) { link.*kind.flag = false; });
    // Nothing where it has ended meanwhile, and counting begins anew.
    const auto since = [before, count = kind.count](const ProxiedLink& link) {
      return std::max(link.count(count), before.at(&link)) - before.at(&link);
    };
    const Proof proof{.bites = [since](const ProxiedLink& link) { return since(link) > 0; },
                      .verb = kind.verb,
                      .amount =
                          [since, unit = std::string(kind.unit)](const ProxiedLink& link) {
                            const uint64_t count = since(link);
                            return std::to_string(count) + " " + unit + (count == 1 ? "" : "s");
                          },
                      .together = kind.together};
    loop.post([self = shared_from_this(), links, proof, limit = loop.now() + kLinkPatience,
               done = std::move(done)] { self->prove(links, proof, limit, done); });
  }

  void end(const Kind& kind, Callback<Effect> done) {
    uint64_t all = 0;
    change({}, {}, [&](ProxiedLink& link) {
      link.*kind.flag = false;
      all += std::exchange(link.nodes.*kind.count, 0);
      link.probes.*kind.count = 0;
    });
    forget_use();
    answer(std::move(done), {true, all > 0, std::to_string(all) + kind.mended});
  }

  void forget_use() {
    for (auto& [link, door] : doors) door->used = false;
  }

  void answer(Callback<Effect> done, Effect effect) {
    loop.post([done = std::move(done), effect = std::move(effect)] { done(effect); });
  }

  void prove(const std::vector<Cut>& links, const Proof& proof, Nanos limit,
             const Callback<Effect>& done) {
    std::vector<Door*> silent;
    for (const Cut& link : links) {
      Door& door = this->door(link.from, link.to);
      if (!proof.bites(door.link) || !in_use(door)) silent.push_back(&door);
    }
    const bool bites = proof.together ? silent.size() < links.size() : silent.empty();
    for (const Cut& link : links) {
      Door& door = this->door(link.from, link.to);
      if (bites || std::find(silent.begin(), silent.end(), &door) == silent.end())
        door.probe.reset();
    }
    if (bites || loop.now() >= limit || closed || links.empty()) {
      for (Door* door : silent) door->probe.reset();
      return done(seen(links, proof, bites && !links.empty()));
    }
    if (!proof.together) {
      for (Door* door : silent)
        if (!door->probe || door->probe->failed) probe(*door);
    }
    loop.at(loop.now() + kProbeInterval, [self = shared_from_this(), links, proof, limit, done] {
      self->prove(links, proof, limit, done);
    });
  }

  Effect seen(const std::vector<Cut>& links, const Proof& proof, bool bites) {
    const auto idle = std::find_if(links.begin(), links.end(), [&](const Cut& link) {
      return !in_use(door(link.from, link.to));
    });
    if (!bites && idle != links.end())
      return {true, false,
              nodes[idle->from].name + " and " + nodes[idle->to].name +
                  " have not reached each other through their proxies"};
    std::vector<DirectedLink> all;
    for (const Cut& link : links) all.push_back({link.from, link.to});
    return {
        true, bites,
        link_evidence(
            all, [&](int node) { return nodes[node].name; }, proof.verb,
            [&](const DirectedLink& link) { return proof.amount(door(link.from, link.to).link); })};
  }

  void probe(Door& door) {
    error_code bad;
    const auto probe = std::make_shared<Probe>(Probe{.socket = tcp::socket(loop.context())});
    probe->socket.open(tcp::v4(), bad);
    if (!bad) probe->socket.bind({kProber, 0}, bad);
    if (bad) return;  // tried again
    door.probe = probe;
    probe->socket.async_connect(
        {kHere, static_cast<uint16_t>(door.port)}, [probe](const error_code& error) {
          probe->failed = bool(error);
          if (error) return;
          boost::asio::async_write(
              probe->socket, boost::asio::buffer(&probe->byte, 1),
              [probe](const error_code& lost, size_t) { probe->failed = bool(lost); });
        });
  }

  // Once, or again and again until the next round.
  void disconnect(Nanos every, int64_t round) {
    if (round != disconnect_round || closed) return;
    const auto all = connections;
    for (auto& [ends, door] : doors) {
      if (!door->link.disconnects) continue;
      for (const auto& [id, connection] : all) {
        if (!connection->is_open() || !connection->carries(door->link)) continue;
        ++door->link.nodes.destroyed;
        connection->reset();
      }
    }
    if (every <= Nanos{}) return;
    loop.at(loop.now() + every, [weak = weak_from_this(), every, round] {
      if (const auto self = weak.lock()) self->disconnect(every, round);
    });
  }

  void close() {
    closed = true;
    error_code ignored;
    for (auto& [link, door] : doors) {
      door->acceptor.close(ignored);
      door->probe.reset();
    }
    const auto all = std::move(connections);
    for (const auto& [id, connection] : all) connection->reset();
  }

  AsioLoop& loop;
  const std::vector<NodeInfo> nodes;
  std::map<std::pair<int, int>, std::unique_ptr<Door>> doors;  // by from and to
  std::map<int64_t, std::shared_ptr<ProxiedConnection>> connections;
  int64_t next_id = 0;
  int64_t disconnect_round = 0;
  bool closed = false;
};

Result<std::unique_ptr<LinkProxies>> LinkProxies::open(AsioLoop& loop,
                                                       const std::vector<NodeInfo>& nodes) {
  auto state = std::make_shared<State>(loop, nodes);
  if (auto listening = state->listen(); !listening) return listening.error();
  return std::unique_ptr<LinkProxies>(new LinkProxies(std::move(state)));
}

LinkProxies::LinkProxies(std::shared_ptr<State> state) : state_(std::move(state)) {}
LinkProxies::~LinkProxies() { state_->close(); }

std::vector<Route> LinkProxies::routes() const {
  std::vector<Route> routes;
  for (const auto& [link, door] : state_->doors)
    routes.push_back({link.first, link.second, kHere.to_string(), door->port});
  return routes;
}

Powers LinkProxies::powers() const {
  Powers powers{.cut = true, .delay = true};
  powers.links = {std::begin(kProxyFaults), std::end(kProxyFaults)};
  return powers;
}

void LinkProxies::cut(const std::vector<Cut>& cuts, Callback<Effect> done) {
  state_->begin(kCut, cuts, std::move(done));
}
void LinkProxies::heal_cuts(Callback<Effect> done) { state_->end(kCut, std::move(done)); }

void LinkProxies::delay(const std::vector<SlowLink>& slow, Callback<Effect> done) {
  std::vector<Cut> links;
  std::map<std::pair<int, int>, LinkDelay> how;
  Nanos slowest{};
  for (const SlowLink& link : slow) {
    if (link.how.reorder || link.how.duplicate_percent > 0)
      return state_->answer(std::move(done),
                            {false, false, "a TCP proxy cannot reorder or duplicate packets"});
    links.push_back({link.from, link.to});
    how[{link.from, link.to}] = link.how;
    slowest = std::max(slowest, link.how.delay + link.how.jitter);
  }
  state_->change(
      links,
      [&](ProxiedLink& link) {
        link.slow = how.at({link.from, link.to});
        link.jitter = Rng(link.slow->seed);
        link.nodes.held = link.probes.held = Nanos{-1};
      },
      [](ProxiedLink& link) { link.slow.reset(); });
  const Proof proof{.bites =
                        [how](const ProxiedLink& link) {
                          return link.held() >= how.at({link.from, link.to}).delay;
                        },
                    .verb = "held a chunk",
                    .amount =
                        [](const ProxiedLink& link) {
                          return link.held() < Nanos{} ? "for 0s"
                                                       : "for " + format_duration(link.held());
                        }};
  state_->loop.post([state = state_, links, proof,
                     limit = state_->loop.now() + slowest + kLinkPatience,
                     done = std::move(done)] { state->prove(links, proof, limit, done); });
}

void LinkProxies::heal_delays(Callback<Effect> done) {
  uint64_t late = 0;
  state_->change({}, {}, [&](ProxiedLink& link) {
    link.slow.reset();
    late += std::exchange(link.nodes.late, 0);
    link.probes.late = 0;
  });
  state_->forget_use();
  state_->answer(std::move(done), {true, late > 0, std::to_string(late) + " chunks were delayed"});
}

void LinkProxies::break_links(const LinkFault& fault, const std::vector<Cut>& links,
                              Callback<Effect> done) {
  const Kind* kind = find_kind(fault.kind);
  if (!kind)
    return state_->answer(std::move(done),
                          {false, false, "the proxies do not support the fault \"" + fault.kind + "\""});
  state_->begin(*kind, links, std::move(done));
  const auto every = fault.settings.find("every_ms");
  if (fault.kind == "disconnect")
    state_->disconnect(milliseconds(every == fault.settings.end() ? 0 : every->second),
                       ++state_->disconnect_round);
}

void LinkProxies::mend_links(const std::string& kind, Callback<Effect> done) {
  const Kind* known = find_kind(kind);
  if (!known) return state_->answer(std::move(done), {true, false, ""});
  if (kind == "disconnect") ++state_->disconnect_round;
  state_->end(*known, std::move(done));
}

void LinkProxies::release(int node, std::function<void()> done) {
  for (auto& [ends, door] : state_->doors) {
    if (ends.second != node) continue;
    ProxiedLink& link = door->link;
    link.cut = link.resets = link.disconnects = link.stalls = false;
    link.slow.reset();
  }
  state_->heed();
  state_->loop.post(std::move(done));
}

}  // namespace assay
