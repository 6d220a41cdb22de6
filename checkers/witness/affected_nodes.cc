#include "checkers/witness/affected_nodes.h"

#include <map>
#include <set>

namespace assay {

std::vector<Symbol> affected_nodes(const FaultInterval& fault) {
  if (!fault.of_links()) return fault.victims;
  std::map<std::string_view, std::set<std::string_view>> lost_peers;  // in either direction
  for (const auto* links : {&fault.cut, &fault.delayed, &fault.faulty}) {
    for (const auto& [from, to] : *links) {
      lost_peers[from.text()].insert(to.text());
      lost_peers[to.text()].insert(from.text());
    }
  }
  std::vector<Symbol> all, minority;
  for (const auto& [node, lost] : lost_peers) {
    all.emplace_back(node);
    if (2 * lost.size() >= lost_peers.size()) minority.emplace_back(node);
  }
  return minority.empty() ? all : minority;
}

}  // namespace assay
