#include "targets/adapters/exec/grouped_target.h"

#include <algorithm>
#include <set>

#include "checkers/claims/claims.h"
#include "targets/adapters/exec/deployment.h"

namespace assay::exec {
namespace {

class GroupedTarget final : public Target, Daemons, NodeCommands, Installation, CustomFaults {
 public:
  GroupedTarget(std::vector<NodeGroup> groups, TargetsByKind parts)
      : topology_({}, std::move(groups)), parts_(std::move(parts)) {
    abilities_ = {
        .daemons = this, .node_commands = this, .installation = this, .custom_faults = this};
    abilities_.client_programs = front().client_programs();
    for (const auto& [kind, part] : parts_)
      if (part->membership() != nullptr) abilities_.membership = part->membership();
  }

  Membership* membership_of(const NodeGroup& group) const override {
    return at(group.first).membership();
  }
  std::string_view name() const override { return main().name(); }
  bool is_described() const override { return true; }
  Claims claims() const override { return main().claims(); }
  std::vector<Symbol> ops() const override { return main().ops(); }
  bool names_its_ops() const override { return main().names_its_ops(); }
  TargetSettings drawn() const override { return main().drawn(); }
  std::vector<StoreView> views() const override { return main().views(); }
  std::vector<ListedWorkload> workloads() const override { return main().workloads(); }
  std::string_view log_finding(std::string_view line) const override {
    return main().log_finding(line);
  }
  std::string_view log_pattern(std::string_view line) const override {
    return main().log_pattern(line);
  }
  std::vector<std::string> binaries(const Layout& layout) const override {
    return of_all([&](const Target& part) { return part.binaries(layout); });
  }
  void begin(const Layout& layout, Nanos op_timeout, int clients) override {
    for (const auto& [kind, part] : parts_) part->begin(layout, op_timeout, clients);
  }
  void end() override {
    for (const auto& [kind, part] : parts_) part->end();
  }

  std::string protocol() const override { return front().protocol(); }
  ClientKind client_kind() const override { return front().client_kind(); }
  Nanos client_thread_cpu(Loop& loop) const override { return front().client_thread_cpu(loop); }
  void try_clients(Loop& loop, Callback<void> done) override {
    front().try_clients(loop, std::move(done));
  }
  void open_client(Loop& loop, const NodeInfo& node,
                   Callback<std::unique_ptr<Client>> done) override {
    front().open_client(loop, node, std::move(done));
  }
  void status(Loop& loop, const NodeInfo& node, Callback<Value> done) override {
    at(node.index).status(loop, node, std::move(done));
  }
  void chain(Loop& loop, const NodeInfo& node, int64_t count, Callback<Value> done) override {
    const NodeGroup& group = topology_[topology_.group_of(node.index)];
    at(node.index).chain(loop, node, group.leads && group.size > 1 ? count : 0, std::move(done));
  }

 private:
  std::vector<NodeGroup> groups() const override { return topology_.groups(); }
  Result<DaemonSpec> daemon(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).daemons()->daemon(layout, node);
  }
  std::vector<std::string> logs(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).daemons()->logs(layout, node);
  }
  Nanos ready_within() const override {
    Nanos longest;
    for (const auto& [kind, part] : parts_)
      longest = std::max(longest, part->daemons()->ready_within());
    return longest;
  }
  std::string advice_on_silence(const NodeInfo& node) const override {
    return at(node.index).daemons()->advice_on_silence(node);
  }
  int nodes_max() const override {
    return topology_.groups().back().first + topology_.groups().back().size;
  }
  std::vector<std::string> upgrade_order() const override {
    return main().daemons()->upgrade_order();
  }
  std::optional<Nanos> restart_delay(int node, int code) const override {
    return at(node).daemons()->restart_delay(node, code);
  }
  int ports() const override { return main().daemons()->ports(); }
  bool can_share_hosts() const override { return main().daemons()->can_share_hosts(); }
  std::string no_routes() const override {
    return "traffic to client ports would bypass the proxies between its groups";
  }

  std::vector<CommandSpec> preparations(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).node_commands().preparations(layout, node);
  }
  std::optional<CommandSpec> bootstrap(const Layout& layout) const override {
    return at(0).node_commands().bootstrap(layout);
  }
  std::optional<CommandSpec> group_bootstrap(const Layout& layout,
                                             const NodeInfo& first) const override {
    return at(first.index).node_commands().group_bootstrap(layout, first);
  }
  std::optional<CommandSpec> after_start(const Layout& layout,
                                         const NodeInfo& node) const override {
    return at(node.index).node_commands().after_start(layout, node);
  }
  std::optional<CommandSpec> diagnosis(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).node_commands().diagnosis(layout, node);
  }
  std::vector<CommandSpec> farewells(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).node_commands().farewells(layout, node);
  }
  Shutdown shutdown(const Layout& layout, const NodeInfo& node) const override {
    return at(node.index).node_commands().shutdown(layout, node);
  }

  Result<void> place(NodePlacement placement) override {
    for (const auto& [kind, part] : parts_)
      if (auto placed = part->installation().place(placement); !placed) return placed;
    if (placement == NodePlacement::kThisMachine) return {};
    return check_upload_names(name(), uploads());
  }
  std::vector<std::string> uploads() const override {
    return of_all([](const Target& part) { return part.installation().uploads(); });
  }
  std::vector<std::string> own_files(const Layout& layout) const override {
    return of_all([&](const Target& part) { return part.installation().own_files(layout); });
  }
  std::optional<ImageArchive> image_archive(int node) const override {
    return at(node).installation().image_archive(node);
  }
  std::vector<std::string> scratch_files(const Layout& layout,
                                         const NodeInfo& node) const override {
    return at(node.index).installation().scratch_files(layout, node);
  }
  CommandSpec version_command() const override { return main().installation().version_command(); }

  std::vector<OwnFault> faults() const override { return main().custom_faults().faults(); }
  std::vector<std::string> moments() const override { return main().custom_faults().moments(); }
  FaultCommands fault_commands(const std::string& kind, const Layout& layout,
                               const NodeInfo& node) const override {
    return at(node.index).custom_faults().fault_commands(kind, layout, node);
  }

  Target& at(int node) const { return *parts_.at(topology_[topology_.group_of(node)].kind); }
  Target& main() const { return at(topology_[topology_.main_group()].first); }
  Target& front() const { return at(topology_.client_nodes().front()); }  // it has all clients

  std::vector<std::string> of_all(
      const std::function<std::vector<std::string>(const Target&)>& files_of) const {
    std::set<std::string> files;
    for (const auto& [kind, part] : parts_)
      for (std::string& file : files_of(*part)) files.insert(std::move(file));
    return {files.begin(), files.end()};
  }

  const Topology topology_;  // without the nodes' names
  const TargetsByKind parts_;
};

}  // namespace

std::unique_ptr<Target> grouped_target(std::vector<NodeGroup> groups, TargetsByKind parts) {
  return std::make_unique<GroupedTarget>(std::move(groups), std::move(parts));
}

}  // namespace assay::exec
