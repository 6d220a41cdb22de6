// LinkProxies: the links of a cluster whose nodes share one address: a TCP proxy in this process
// for each directed link. Each node is told that its peers' ports are those of its own proxies, and
// so what goes over a link can be held, lost, or broken without any power over the network.
//
// A connection carries two links: what its opener sends goes over the link from it, the answers
// over the link back. To each of them happens what is done to it:
//   cut         what is sent is lost; a connection that has lost something cannot go on, and is
//               reset when the cut heals. One that is opened meanwhile waits for the heal.
//   delay       each piece is held, and they stay in order: bytes neither overtake nor come twice
//   reset       a connection is reset as soon as anything travels on it
//   disconnect  the connections are reset at once, and again and again
//   stall       what is sent is kept, and comes when the stall ends
// A link proves itself by a connection of our own through its proxy, which leads nowhere: what it
// sends is struck as the nodes' bytes are, and is no part of what an end tells. Where two nodes
// have not reached each other through their proxies since the last fault nothing bites between
// them: the store goes other ways.
//
// On the thread of the loop's io_context, which must outlive it. Destroying it ends the
// connections.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "targets/asio/asio_loop.h"
#include "targets/backends/cluster/link_control.h"

namespace assay {

class LinkProxies : public LinkControl {
 public:
  // Listens, on 127.0.0.1, for each pair of these nodes; their addresses and peer ports are set. An
  // environment error where it cannot.
  static Result<std::unique_ptr<LinkProxies>> open(AsioLoop& loop,
                                                   const std::vector<NodeInfo>& nodes);
  ~LinkProxies() override;

  std::vector<Route> routes() const;  // of all links

  Powers powers() const override;
  void cut(const std::vector<Cut>& cuts, Callback<Effect> done) override;
  void heal_cuts(Callback<Effect> done) override;
  void delay(const std::vector<SlowLink>& links, Callback<Effect> done) override;
  void heal_delays(Callback<Effect> done) override;
  void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                   Callback<Effect> done) override;
  void mend_links(const std::string& kind, Callback<Effect> done) override;
  void release(int node, std::function<void()> done) override;

 private:
  struct State;
  explicit LinkProxies(std::shared_ptr<State> state);
  std::shared_ptr<State> state_;
};

}  // namespace assay
