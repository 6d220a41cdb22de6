#include "harness/run/open_node.h"

#include "harness/plan/upgrade.h"
#include "harness/run/real_loop.h"
#include "harness/run_id.h"
#include "targets/backends/process/local/local_node.h"

namespace assay {
namespace {

constexpr const char* kData = "data";
// A soak has much to lose. TCP retransmits ever more slowly, so this bridges about half as long.
constexpr Nanos kSoakGrace = seconds(120);

void open_here(RealLoop& loop, const ClusterPlan& plan, const RunFolder& folder, const NodeInfo& node,
               Node::Done<RemoteNode> done) {
  LocalNodeOptions options;
  options.index = node.index;
  options.name = node.name;
  options.run_id = run_id_of(folder);
  options.agent_path = plan.layout.bin_dir + "/assay-agent";
  options.data_folder = node.folder + "/" + kData;
  options.agent_log = node.folder + "/agent.log";
  options.private_network = plan.in_private_net();
  start_local_node(loop.context(), loop, options,
                   [done = std::move(done), folder = node.folder](auto opened) {
                     if (!opened) return done(opened.error());
                     done(RemoteNode{.node = std::move(*opened), .folder = folder});
                   });
}

// The agent, and those programs of the target that are ours to bring.
std::vector<std::string> programs_of(const ClusterPlan& plan) {
  const std::string& ours = plan.layout.bin_dir;
  std::vector<std::string> programs{ours + "/assay-agent"};
  for (const std::string& path : uploads_of(plan)) programs.push_back(path);
  if (plan.target->is_described()) return programs;  // a description names its uploads
  for (const std::string& path : binaries_of(plan))
    if (path.starts_with(ours + "/")) programs.push_back(path);
  return programs;
}

void open_there(RealLoop& loop, const ClusterPlan& plan, const RunFolder& folder, const NodeInfo& node,
                const NodeClusterOptions::Hooks& hooks, Node::Done<RemoteNode> done) {
  RemoteNodeOptions options{.host = plan.hosts[node.index % plan.hosts.size()],
                            // The folders of an earlier cluster may still be there.
                            .run_id = run_id_of(folder) + (plan.number > 1 ? "-" + std::to_string(plan.number) : ""),
                            .programs = programs_of(plan),
                            .agent_log = folder.node_path(node.name) + "/agent.log",
                            .is_guest = node.index >= std::ssize(plan.hosts),
                            .slot = plan.spec.host_slot,
                            .on_connection = std::bind_front(hooks.connection, node.index)};
  options.host.name = node.name;
  if (plan.spec.soak) options.host.grace = kSoakGrace;
  std::vector<const Target*> versions{plan.target.get()};
  for (const PlannedVariant& later : plan.upgrades) versions.push_back(later.target.get());
  for (const Target* version : versions) {
    if (auto image = version->installation().image_archive(node.index)) options.images.push_back(std::move(*image));
    for (std::string& path : version->installation().own_files(plan.layout)) options.own_files.push_back(std::move(path));
  }
  start_remote_node(loop.context(), loop, options, [done](Result<RemoteNode> opened) {
    if (!opened) return done(std::move(opened));
    const auto remote = std::make_shared<RemoteNode>(std::move(*opened));
    remote->node->make_folder(remote->folder + "/" + kData, [remote, done](Result<void> made) {
      if (!made) return done(made.error());
      done(std::move(*remote));
    });
  });
}

}  // namespace

void open_node(RealLoop& loop, const ClusterPlan& plan, const RunFolder& folder, int index, const NodeClusterOptions::Hooks& hooks,
               Node::Done<RemoteNode> done) {
  const NodeInfo& node = plan.layout.nodes[index];
  if (plan.hosts.empty()) return open_here(loop, plan, folder, node, std::move(done));
  open_there(loop, plan, folder, node, hooks, std::move(done));
}

}  // namespace assay
