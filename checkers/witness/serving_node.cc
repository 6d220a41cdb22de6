#include "checkers/witness/serving_node.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"

namespace assay {
namespace {

Symbol stated_server(const Operation& operation) {
  return Symbol(operation.return_extra().text_or("served_by", ""));
}

}  // namespace

Symbol serving_node(const HistoryHeader& header, const Operation& operation) {
  const Symbol server = stated_server(operation);
  const bool is_known = header.nodes.empty() || std::ranges::count(header.nodes, server.text()) > 0;
  if (!server.empty() && is_known) return server;
  return claimed::routing(header.raw) ? Symbol() : operation.node();
}

std::string asked_node_text(const Operation& operation) {
  const Symbol asked = operation.node(), server = stated_server(operation);
  if (asked.empty() || server.empty() || server == asked) return std::string(asked.text());
  return fmt::format("{} (served by {})", asked.text(), server.text());
}

}  // namespace assay
