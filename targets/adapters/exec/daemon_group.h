// Several servers that run as one node.
#pragma once

#include <string>
#include <vector>

namespace assay::exec {

struct GroupMember {
  std::string name;  // letters, digits, - and _
  std::vector<std::string> argv;
};

// A command that becomes `leader` and runs the others in its process group. When one of them exits,
// the log says which, and the rest are killed. The leader must leave descriptor 9 open.
// `pipe`: a path at which it may create a FIFO.
std::vector<std::string> group_command(const GroupMember& leader,
                                       const std::vector<GroupMember>& others,
                                       const std::string& pipe = "lifeline");

}  // namespace assay::exec
