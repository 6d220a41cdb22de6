// AgentLinks: the links of nodes that have addresses of their own: each node's agent does it to the
// packets that come in from a peer's address.
#pragma once

#include <memory>
#include <set>
#include <string>
#include <vector>

#include "targets/backends/cluster/link_control.h"
#include "targets/api/node.h"

namespace assay {

class AgentLinks : public LinkControl {
 public:
  // In the cluster's order. They must outlive it; their agents may be lost meanwhile.
  AgentLinks(Loop& loop, const std::vector<std::unique_ptr<Node>>& nodes);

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
  Loop& loop_;
  std::vector<Node*> nodes_;
  std::set<std::string> kinds_;  // that were ever in force
  bool is_cut_ = false;
};

}  // namespace assay
