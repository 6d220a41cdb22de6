#include "results/report/fault_reach.h"

#include "results/report/markup.h"

namespace assay::report {

std::string fault_label(const FaultInterval& fault) {
  std::string nodes;
  for (const Symbol node : affected_nodes(fault))
    nodes.append(nodes.empty() ? " of " : ", ").append(node.text());
  return fault.kind + (fault.shape.empty() ? "" : " (" + fault.shape + ")") + shortened(nodes, 100);
}

}  // namespace assay::report
