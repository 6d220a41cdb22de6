#include "harness/run/set_up.h"

#include <arpa/inet.h>
#include <ifaddrs.h>
#include <netdb.h>
#include <netinet/in.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <iterator>
#include <set>

#include "harness/run/backend.h"
#include "harness/run/open_node.h"
#include "harness/run/real_loop.h"
#include "nemesis/networks.h"
#include "nemesis/selection.h"
#include "targets/agent/host_slot.h"
#include "targets/backends/process/agent_links.h"
#include "targets/backends/process/proxy/link_proxies.h"
#include "targets/agent/held_name.h"
#include "targets/backends/process/local/private_net.h"

namespace assay {
namespace {

namespace fs = std::filesystem;

// Where nodes have addresses of their own all of them use this one and the next.
constexpr int kClientPort = 2379;
// Where ports on 127.0.0.1 are looked for: below what the kernel gives to outgoing connections.
constexpr int kFirstPort = 20000;
constexpr int kLastPort = 32000;

bool is_free(int port) {
  const int fd = ::socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  if (fd < 0) return false;
  const int on = 1;
  ::setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(static_cast<uint16_t>(port));
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  const bool free = ::bind(fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) == 0;
  ::close(fd);
  return free;
}

// A port is ours for the life of this process among all runs of this network, between the look at
// it and the start of the daemon that listens on it: else two runs that start together could talk
// to each other's stores.
bool reserve(int port) { return agent::hold_name("assay-port-" + std::to_string(port)); }

// The first of `count` consecutive ports that are free.
Result<int> free_ports(int count, std::optional<int> wanted) {
  const auto in_use = [count](int base) {
    for (int port = base; port < base + count; ++port) {
      if (!is_free(port) || !reserve(port)) return port;
    }
    return 0;
  };
  if (wanted) {
    const int port = in_use(*wanted);
    if (port)
      return environment_error("--base-port: the port 127.0.0.1:" + std::to_string(port) +
                               " is in use");
    return *wanted;
  }
  for (int base = kFirstPort + ::getpid() % 100 * 100; base + count < kLastPort;) {
    const int port = in_use(base);
    if (!port) return base;
    base = port + 1;
  }
  return environment_error("no " + std::to_string(count) + " consecutive free ports on 127.0.0.1");
}

// Addresses and ports; of nodes here their folders as well.
Result<void> lay_out(ClusterPlan& plan, const RunFolder& folder) {
  const bool remote = !plan.hosts.empty();
  const bool host = !remote && !plan.in_private_net();
  int base = remote ? plan.spec.base_port.value_or(agent::HostSlot{plan.spec.host_slot}.first_port()) : kClientPort;
  if (host) {
    auto found = free_ports(plan.target->daemons()->ports() * static_cast<int>(plan.layout.nodes.size()), plan.spec.base_port);
    if (!found) return found.error();
    base = *found;
  }
  for (NodeInfo& node : plan.layout.nodes) {
    if (!remote) node.address = host ? "127.0.0.1" : node_address(node.index);
    const int earlier_at_address = host ? node.index : remote ? node.index / static_cast<int>(plan.hosts.size()) : 0;
    node.client_port = base + plan.target->daemons()->ports() * earlier_at_address;
    node.peer_port = node.client_port + 1;
    auto made = folder.make_node_folder(node.name);
    if (!made) return made.error();
    std::error_code error;
    (remote ? node.local_folder : node.folder) = fs::absolute(*made, error);
    if (remote) continue;
    fs::create_directory(fs::path(node.folder) / "data", error);
    if (error) return environment_error("cannot create " + node.folder + "/data: " + error.message());
  }
  return {};
}

// What of the plan's faults is done to links; empty: nothing.
std::string fault_of_links(const ClusterPlan& plan) {
  const Powers others{.kill = true, .pause = true, .run = true, .faults = true};
  for (const PlannedFault& fault : plan.cluster_faults)
    if (!fault.nemesis->available(others)) return std::string(fault.nemesis->kind());
  for (const Nemesis* nemesis : nemeses_in_script(plan.spec.script, plan.own_faults))
    if (!nemesis->available(others)) return std::string(nemesis->kind());
  return "";
}

std::set<std::string> addresses_of_this_machine() {
  std::set<std::string> addresses;
  ifaddrs* all = nullptr;
  if (::getifaddrs(&all) != 0) return addresses;
  for (const ifaddrs* one = all; one != nullptr; one = one->ifa_next) {
    char text[NI_MAXHOST];
    const int family = one->ifa_addr ? one->ifa_addr->sa_family : AF_UNSPEC;
    if (family != AF_INET && family != AF_INET6) continue;
    const socklen_t size = family == AF_INET ? sizeof(sockaddr_in) : sizeof(sockaddr_in6);
    if (::getnameinfo(one->ifa_addr, size, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
      addresses.insert(text);
  }
  ::freeifaddrs(all);
  return addresses;
}

// The driver's machine cannot be cut off: its way to the other nodes would go as well, so their
// agents refuse, and half of each cut would be made. Why the plan is not possible then, or empty.
std::string driver_among(const ClusterPlan& plan, const std::set<std::string>& driver) {
  const std::string fault = plan.hosts.empty() ? "" : fault_of_links(plan);
  if (fault.empty()) return "";
  for (const Host& host : plan.hosts)
    if (driver.contains(host.address))
      return "the nemesis \"" + fault + "\" is not possible on " + host.name + " (" + host.address +
             "): Assay itself runs on that host; run it from a machine outside the cluster, or use "
             "--nemesis pause,kill";
  return "";
}

// Empty when the nodes can do what the plan's faults need.
std::string missing_power(const ClusterPlan& plan, const std::vector<std::unique_ptr<Node>>& nodes) {
  for (size_t i = 0; i < nodes.size(); ++i) {
    const NodePowers& have = nodes[i]->powers();
    const auto where = " is not possible on " + plan.layout.nodes[i].name + ": ";
    Powers packets;
    add_network_powers(FaultNetwork::kPackets, nodes.size(), packets);
    Powers powers{.kill = true, .pause = true, .cut = true, .run = true, .delay = have.delay,
                  .links = packets.links, .faults = true};
    for (const PlannedFault& fault : plan.cluster_faults) {
      const std::string kind(fault.nemesis->kind()), of_node(fault.nemesis->node_fault());
      if (of_node.empty() && !plan.has_packets()) continue;  // no affair of the agents
      const std::string& asked = powers.links.contains(kind) ? kind : of_node;
      if (const std::string why = asked.empty() ? "" : have.no_fault(asked); !why.empty())
        return "the nemesis \"" + kind + "\"" + where + why;
      const bool slow = fault.nemesis->available(powers);
      powers.cut = have.cut;
      if (!fault.nemesis->available(powers))
        return "the nemesis \"" + kind + "\"" + where +
               (slow ? have.no_cut : have.no_delay) + " (to run without it, use --nemesis pause,kill)";
      powers.cut = true;
    }
    for (const Nemesis* nemesis : nemeses_in_script(plan.spec.script, plan.own_faults))
      if (plan.has_packets() && !have.delay && nemesis->traits().effect == FaultEffect::kDelay)
        return "the script's \"" + std::string(nemesis->kind()) + "\"" + where + have.no_delay;
  }
  return "";
}

std::unique_ptr<NodeCluster> make_cluster(RealLoop& loop, ClusterPlan& plan, std::vector<std::unique_ptr<Node>> nodes,
                                          std::unique_ptr<LinkProxies> proxies, const NodeClusterOptions::Hooks& hooks) {
  plan.target->begin(plan.layout, plan.spec.op_timeout, plan.all_clients);
  NodeClusterOptions options = cluster_options(plan, hooks);
  options.links = std::move(proxies);
  if (plan.has_packets()) options.links = std::make_unique<AgentLinks>(loop, nodes);
  std::vector<std::unique_ptr<DaemonHost>> hosts(std::make_move_iterator(nodes.begin()),
                                                 std::make_move_iterator(nodes.end()));
  return std::make_unique<NodeCluster>(loop, *plan.target, plan.layout, std::move(hosts),
                                       std::move(options));
}

struct Opening {
  std::set<std::string> driver;  // its addresses, as the hosts see it
  std::unique_ptr<LinkProxies> proxies;
  std::vector<std::unique_ptr<Node>> nodes;
  NodeClusterOptions::Hooks hooks;
  size_t left;
  std::optional<Error> error;
};

// One node per host at a time: a host's first agent removes the folders of all others.
void open_nodes(RealLoop& loop, ClusterPlan& plan, const RunFolder& folder, const std::shared_ptr<Opening>& opening,
                const std::function<void()>& done) {
  const size_t first = opening->nodes.size(), all = plan.layout.nodes.size();
  if (first == all || opening->error) return done();
  const size_t end = plan.hosts.empty() ? all : std::min(all, first + plan.hosts.size());
  opening->nodes.resize(end);
  opening->left = end - first;
  for (size_t index = first; index < end; ++index) {
    open_node(loop, plan, folder, static_cast<int>(index), opening->hooks,
              [&loop, &plan, &folder, opening, index, done](Result<RemoteNode> opened) {
                NodeInfo& info = plan.layout.nodes[index];
                if (opened) {
                  info.bin_dir = opened->bin_dir;
                  info.folder = opened->folder;
                  info.own_root = opened->own_root;
                  opening->driver.insert(opened->driver);
                  opening->nodes[index] = std::move(opened->node);
                } else if (!opening->error) {
                  opening->error = environment_error("node " + info.name + ": " + opened.error().message);
                }
                if (--opening->left == 0) open_nodes(loop, plan, folder, opening, done);
              });
  }
}

}  // namespace

Result<void> attach_to_cluster(ClusterPlan& plan, const RunFolder& folder) {
  if (!plan.target->is_described()) return {};
  for (NodeInfo& node : plan.layout.nodes) {
    auto made = folder.make_node_folder(node.name);  // for the logs of its clients
    if (!made) return made.error();
    node.folder = fs::absolute(*made);
  }
  plan.target->begin(plan.layout, plan.spec.op_timeout, plan.all_clients);
  return {};
}

void set_up_cluster(RealLoop& loop, ClusterPlan& plan, const RunFolder& folder,
                    NodeClusterOptions::Hooks hooks, Callback<std::unique_ptr<NodeCluster>> done) {
  if (const std::string why = driver_among(plan, addresses_of_this_machine()); !why.empty())
    return loop.post([why, done = std::move(done)] { done(environment_error(why)); });
  if (auto laid = lay_out(plan, folder); !laid) {
    return loop.post([error = laid.error(), done = std::move(done)] { done(error); });
  }
  const auto opening = std::make_shared<Opening>();
  opening->hooks = hooks;
  if (plan.has_proxies()) {
    auto proxies = LinkProxies::open(loop, plan.layout.nodes);
    if (!proxies)
      return loop.post([error = proxies.error(), done = std::move(done)] { done(error); });
    opening->proxies = std::move(*proxies);
    plan.layout.routes = opening->proxies->routes();
  }
  open_nodes(loop, plan, folder, opening, [&loop, &plan, opening, hooks, done] {
    if (opening->error) return done(*opening->error);
    if (const std::string why = driver_among(plan, opening->driver); !why.empty())
      return done(environment_error(why));
    if (const std::string missing = missing_power(plan, opening->nodes); !missing.empty())
      return done(environment_error(missing));
    done(make_cluster(loop, plan, std::move(opening->nodes), std::move(opening->proxies), hooks));
  });
}

}  // namespace assay
