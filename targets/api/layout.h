// Where the nodes of a run are.
#pragma once

#include <functional>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "checkers/base/error.h"
#include "checkers/base/time.h"
#include "checkers/claims/topology.h"

namespace assay {

template <typename T>
using Callback = std::function<void(Result<T>)>;

// One node of a run, as targets and clients see it.
struct NodeInfo {
  int index = 0;        // from 0
  std::string name;     // "n1"
  std::string address;  // numeric; where its peers and clients reach it
  int client_port = 0;
  int peer_port = 0;
  std::string folder;        // its own folder on the node: data and logs
  std::string bin_dir;       // programs of ours on the node; empty: where Layout says
  std::string local_folder;  // its folder on the driver's machine, if that is not `folder`
  std::string own_root;  // with a bin_dir: what precedes the paths of Installation::own_files there
};

// As in URLs: "10.0.0.1:2379", "[fd00::1]:2379".
inline std::string endpoint(const std::string& address, int port) {
  const bool is_ipv6 = address.find(':') != std::string::npos;
  return (is_ipv6 ? "[" + address + "]" : address) + ":" + std::to_string(port);
}

// Where one node reaches another's peer port when not directly: the proxy of that directed link.
struct Route {
  int from = 0;
  int to = 0;
  std::string address;
  int peer_port = 0;
};

// What the first bootstrap command of a cluster has printed, such as a key that unlocks its nodes.
struct BootstrapOutput {
  std::string text;
  bool is_used = false;  // by some command so far
};

// Where a run's nodes are, and what they can do; what targets configure themselves from.
struct Layout {
  std::vector<NodeInfo> nodes;
  std::string bin_dir;            // programs of ours, on this machine
  std::vector<Route> routes;      // links that are not here are direct
  std::vector<NodeGroup> groups;  // may be empty
  std::set<int> removed;          // nodes that are no members now; set only for a node that joins
  bool joining = false;           // it is for such a node
  int backup = 0;                 // numbers the backup that a command takes or restores
  Nanos data_time = {};           // what copying the data may add to a command's usual time
  std::shared_ptr<BootstrapOutput> bootstrap =
      std::make_shared<BootstrapOutput>();  // of all copies

  Topology topology() const {
    std::vector<std::string> names;
    names.reserve(nodes.size());
    for (const NodeInfo& node : nodes) names.push_back(node.name);
    return Topology(names, groups);
  }
};

// Where a node is told that another one's peer port is.
inline Route route_between(const Layout& layout, const NodeInfo& from, const NodeInfo& to) {
  for (const Route& route : layout.routes)
    if (route.from == from.index && route.to == to.index) return route;
  return {from.index, to.index, to.address, to.peer_port};
}

// Outside the data folder, and so out of reach of disk faults.
inline constexpr const char* kBackupsFolder = ".backups";
inline std::string backup_folder(const NodeInfo& node, int number) {
  return node.folder + "/" + kBackupsFolder + "/" + std::to_string(number);
}

// The path of a program of ours on a node.
inline std::string program_on(const Layout& layout, const NodeInfo& node,
                              const std::string& program) {
  return (node.bin_dir.empty() ? layout.bin_dir : node.bin_dir) + "/" + program;
}

}  // namespace assay
