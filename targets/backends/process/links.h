// Cutting links between nodes or making them slow, and proving that it bites.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "targets/api/loop.h"
#include "targets/api/node.h"

namespace assay {

// Packets from one node to another are lost at the latter. Indexes into a list of nodes.
struct DirectedLink {
  int from = 0;
  int to = 0;
  friend auto operator<=>(const DirectedLink&, const DirectedLink&) = default;
};

struct LinkCutReport {
  bool installed = false;            // every rule was seen in place
  bool bit = false;                  // and every one of them dropped, or held, a packet
  std::vector<DirectedLink> silent;  // links whose rule did nothing within the patience
  std::string evidence;              // for people: "n1 dropped 3 from n2, 1 from n3" (packets)
};

// From now on exactly these links are cut: on nodes that no link leads to, everything heals. The
// agent of each link's source sends datagrams to its target until the rule there has dropped one,
// so a link proves itself whether its servers talk or not. An error where an agent could not
// install or heal. The nodes must outlive the call; their agents may be lost meanwhile.
// `acks_pass` is as in Cut.
void cut_links(Loop& loop, const std::vector<Node*>& nodes, const std::vector<DirectedLink>& links,
               Nanos patience, Node::Done<LinkCutReport> done, bool acks_pass = false);

// The same for links that are slow: proven by a packet of each that was held, as its queue measured
// it, at least as long as it says; the patience is on top of that.
void delay_links(Loop& loop, const std::vector<Node*>& nodes,
                 const std::map<DirectedLink, LinkDelay>& links, Nanos patience,
                 Node::Done<LinkCutReport> done);

// The same for another fault of links (link_fault.h). Proven as a cut is; of "disconnect" it is
// enough that a connection of one of the links was destroyed: one may carry what two links do, and
// nodes that have nothing to say to each other have none.
void break_links(Loop& loop, const std::vector<Node*>& nodes, const LinkFault& fault,
                 const std::vector<DirectedLink>& links, Nanos patience,
                 Node::Done<LinkCutReport> done);

// For people, by the receiving node: "n1 dropped 3 from n2, 1 from n3; n2 dropped 5 from n1".
std::string link_evidence(const std::vector<DirectedLink>& links,
                          const std::function<std::string(int node)>& name, const std::string& verb,
                          const std::function<std::string(const DirectedLink&)>& amount);

}  // namespace assay
