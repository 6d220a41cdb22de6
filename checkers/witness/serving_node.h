// The node that a witness blames for an answer. Only for wording: verdicts ask Routing.
#pragma once

#include <string>

#include "checkers/history/history.h"

namespace assay {

// The node that the response names in "served_by", or else the one that was asked. Empty if the
// client routes and does not say where to.
Symbol serving_node(const HistoryHeader& header, const Operation& operation);

// "n1", or "n1 (served by n4)". Empty for an operation without a node.
std::string asked_node_text(const Operation& operation);

}  // namespace assay
