// Placeholders: names in braces in the commands and paths of a description, replaced per node.
//
//   {node} {index}              the node's name (n1) and number (from 1)
//   {address} {client_port} {peer_port}
//   {folder}                    its own folder on the node; it exists
//   {bin}                       the folder of the description file
//   {nodes}                     how many nodes there are
//   {joining}                   true for a node that joins a running cluster without data, else false
//   {bootstrap}                 what the first bootstrap command has printed; until then nothing
//   {option:NAME}               an option of the description, as --set or its default has it
//   {port:NAME}                 a named port
//   {path:NAME}                 a required file, where the command runs
//   {peers:FORMAT}              FORMAT once for every node, itself among them, joined by commas;
//   {others:FORMAT}             for every node but itself. In FORMAT the names of the first two
//                               lines and {folder} are the peer's; its address and peer port are
//                               those at which this very node reaches it.
//   {peers|SEPARATOR:FORMAT}    joined by another text, which holds no colon and no brace
//   {peers@GROUP:FORMAT}        for the nodes of that group, or of "all". With groups, the other
//                               lists and {nodes} cover the node's own group
//   {group} {shard} {rank}      its group's name, that shard's number, and its own number there
//   {member:FORMAT}             FORMAT for the node that a membership command removes or adds
//   {{ }}                       a brace; within a FORMAT, a closing one must match an opening one
//   ${VAR}                      stays as it is, unless VAR starts with a lower-case letter
//
//   "--cluster={peers:{node}=http://{address}:{peer_port}}"
#pragma once

#include <string>
#include <string_view>

#include "targets/api/target.h"

namespace assay::exec {

struct Surroundings {
  const Layout& layout;
  const NodeInfo& node;
  const std::string& bin;
  const TargetInfo::Settings& options;
  std::vector<std::string> ports = {};  // names of those that follow the peer port
  TargetSettings paths = {};
  const NodeInfo* member = nullptr;
  std::vector<NodeGroup> groups = {};  // the description's; the layout may have fewer nodes
};

// The text with its placeholders replaced. The error says what was expected and found, without a
// place: which of the texts is wrong does not depend on the nodes.
Result<std::string> fill(std::string_view text, const Surroundings& surroundings);

// A text that fill() turns into this one.
std::string without_placeholders(std::string_view text);

}  // namespace assay::exec
