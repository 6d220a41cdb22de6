// A cluster's groups in one line, such as "config (n1), shard1 (n2 n3)".
#pragma once

#include <string>

#include "checkers/claims/topology.h"

namespace assay {

inline std::string groups_text(const Topology& topology) {
  std::string text;
  for (const NodeGroup& group : topology.groups()) {
    text.append(text.empty() ? "" : ", ").append(group.name);
    for (const int node : group.nodes())
      text.append(node == group.first ? " (" : " ").append(topology.nodes()[node].text());
    text += ')';
  }
  return text;
}

}  // namespace assay
