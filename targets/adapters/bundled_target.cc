#include "targets/adapters/bundled_target.h"

#include "targets/adapters/log_findings.h"

namespace assay {
namespace {

// Log text that indicates a bug, and the finding that it is reported as.
constexpr std::pair<std::string_view, std::string_view> kBundledLogFindings[] = {
    {"broken promise", "panic"},     {"terminate called", "panic"}, {"Assertion", "panic"},
    {"Segmentation fault", "panic"}, {"corrupt", "corruption"},     {"fatal: ", "fatal"},
};

std::string cluster_as_seen_by(const Layout& layout, const NodeInfo& node) {
  std::string cluster;
  for (const NodeInfo& member : layout.nodes) {
    const Route route = route_between(layout, node, member);
    if (!cluster.empty()) cluster += ',';
    cluster += member.name + "=" + endpoint(route.address, route.peer_port);
  }
  return cluster;
}

}  // namespace

std::vector<Symbol> BundledTarget::ops() const { return kv_client_ops(client_options().tokens); }

std::vector<std::string> BundledTarget::binaries(const Layout& layout) const {
  return {layout.bin_dir + "/" + program_};
}

Result<DaemonSpec> BundledTarget::daemon(const Layout& layout, const NodeInfo& node) const {
  DaemonSpec spec;
  spec.name = program_;
  spec.cwd = node.folder;
  spec.log_path = node.folder + "/" + program_ + ".log";
  spec.argv = {program_on(layout, node, program_),
               "--name=" + node.name,
               "--data=" + node.folder + "/data",
               "--client=" + endpoint(node.address, node.client_port),
               "--peer=" + endpoint(node.address, node.peer_port),
               "--cluster=" + cluster_as_seen_by(layout, node)};
  for (std::string& flag : server_flags(node)) spec.argv.push_back(std::move(flag));
  return spec;
}

void BundledTarget::open_client(Loop& loop, const NodeInfo& node,
                                Callback<std::unique_ptr<Client>> done) {
  open_kv_client(loop, node, client_options(), std::move(done));
}

void BundledTarget::status(Loop& loop, const NodeInfo& node, Callback<Value> done) {
  fetch_kv_status(loop, node, std::move(done));
}

void BundledTarget::chain(Loop& loop, const NodeInfo& node, int64_t count, Callback<Value> done) {
  fetch_kv_chain(loop, node, count, std::move(done));
}

std::string_view BundledTarget::log_finding(std::string_view line) const {
  return classify_log_line(line, kBundledLogFindings);
}

}  // namespace assay
