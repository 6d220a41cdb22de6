// LinkControl: what is done to the links between the nodes of a cluster, and by whom: the nodes'
// agents do it to packets (agent_links.h), or proxies of the driver to connections
// (asio/link_proxies.h).
//
// On the Loop's thread; `done` runs on it exactly once, never inside the call. Every power says
// what it observed, and healing what is whole succeeds: see Cluster, whose words these are.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "targets/api/cluster.h"

namespace assay {

inline constexpr Nanos kLinkPatience = seconds(2);  // until what is done to a link has struck

class LinkControl {
 public:
  virtual ~LinkControl() = default;

  // Of these only cut, delay and links are set.
  virtual Powers powers() const = 0;
  virtual void cut(const std::vector<Cut>& cuts, Callback<Effect> done) = 0;
  virtual void heal_cuts(Callback<Effect> done) = 0;
  virtual void delay(const std::vector<SlowLink>& links, Callback<Effect> done) = 0;
  virtual void heal_delays(Callback<Effect> done) = 0;
  virtual void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                           Callback<Effect> done) = 0;
  virtual void mend_links(const std::string& kind, Callback<Effect> done) = 0;
  virtual MessageControl* messages() { return nullptr; }
  // The run ends: whatever is done to the links that lead to that node is undone, as far as it can
  // be.
  virtual void release(int node, std::function<void()> done) = 0;
};

}  // namespace assay
