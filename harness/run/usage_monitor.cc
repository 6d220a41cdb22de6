#include "harness/run/usage_monitor.h"

#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <thread>

#include "checkers/cluster/resource_growth.h"
#include "checkers/history/vocabulary.h"
#include "targets/agent/process/proc_fs.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {
namespace {

Nanos rusage_cpu(int who) {
  rusage usage{};
  ::getrusage(who, &usage);
  return seconds(usage.ru_utime.tv_sec + usage.ru_stime.tv_sec) +
         microseconds(usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
}

constexpr int64_t kSamplesPerListing = 5;

// Only long runs show growth. An agent that listed a disk under a fault would hang with it.
bool can_list_disks(const Plan& plan) {
  return (plan.spec.time_limit >= kGrowthSpanMin || plan.spec.soak) &&
         std::ranges::all_of(plan.faults, [](const PlannedFault& fault) {
           return fault.nemesis->node_fault().empty();
         });
}

}  // namespace

UsageMonitor::UsageMonitor(Loop& loop, Recorder& recorder, const Plan& plan, NodeCluster* cluster)
    : loop_(loop),
      recorder_(recorder),
      plan_(plan),
      cluster_(cluster),
      lists_disks_(can_list_disks(plan)) {
  sample();
}

void UsageMonitor::finish() {
  finished_ = true;
  sample();
}

void UsageMonitor::sample() {
  Value::Object line{{Symbol("driver"), Value(driver_thread_cpu().count)}};
  if (cluster_ != nullptr) {
    if (const Nanos clients = clients_cpu(loop_, plan_, cluster_);
        clients > Nanos{} || plan_.target->has_client_programs())
      line.emplace_back(Symbol("clients"), clients.count);
    if (plan_.hosts.empty())
      line.emplace_back(Symbol("cores"), int64_t{std::thread::hardware_concurrency()});
    // The first sample comes before any fault.
    const bool lists = samples_++ == 0
                           ? plan_.fill.keys > 0 || plan_.spec.soak || plan_.spec.measure
                           : lists_disks_ && !finished_ && samples_ % kSamplesPerListing == 0;
    for (const NodeInfo& node : plan_.layout.nodes) {
      if (lists) sample_disk(node.index);
      sample_node(node.index);
    }
  }
  recorder_.observe(f::usage, Value::object(std::move(line)));
  loop_.at(loop_.now() + seconds(1), [this, alive = alive_] {
    if (*alive && !finished_) sample();
  });
}

void UsageMonitor::sample_node(int node) {
  cluster_->node(node).observe_daemons(
      [this, alive = alive_, node](const Result<NodeObservation>& seen) {
        if (!*alive || !seen) return;  // the cluster reports a lost agent
        for (const DaemonState& daemon : seen->daemons) {
          if (daemon.processes == 0) continue;
          Value::Object line{{Symbol("node"), Value(plan_.layout.nodes[node].name)},
                             {Symbol("pid"), Value(daemon.pid)},
                             {Symbol("cpu"), Value(daemon.cpu.count)},
                             {Symbol("memory"), Value(daemon.resident_bytes)},
                             {Symbol("descriptors"), Value(daemon.descriptors)}};
          if (seen->disk_busy > Nanos{})
            line.emplace_back(Symbol("simulated_disk"), seen->disk_busy.count);
          if (const auto disk = disk_bytes_.extract(node))
            line.emplace_back(Symbol("disk"), disk.mapped());
          recorder_.observe(f::usage, Value::object(std::move(line)));
        }
      });
}

void UsageMonitor::sample_disk(int node) {
  cluster_->node(node).list(
      cluster_->nodes()[node].folder + "/data",
      [this, alive = alive_, node](const Result<std::vector<FileEntry>>& files) {
        if (!*alive || !files) return;
        int64_t& bytes = disk_bytes_[node] = 0;
        for (const FileEntry& file : *files) bytes += file.is_file ? file.bytes : 0;
      });
}

Nanos driver_thread_cpu() { return rusage_cpu(RUSAGE_THREAD); }

// Each client program is a child that leads a process group. The other children are agents.
Nanos clients_cpu(Loop& loop, const Plan& plan, const NodeCluster* cluster) {
  if (!plan.target->has_client_programs()) return plan.target->client_thread_cpu(loop);
  const std::vector<pid_t> children = agent::children_of(::getpid());
  std::set<pid_t> groups(children.begin(), children.end());
  if (cluster != nullptr && plan.hosts.empty())
    for (const NodeInfo& node : plan.layout.nodes)
      groups.erase(cluster->node(node.index).agent_pid());
  return milliseconds(agent::cpu_ms_of_groups(groups)) + rusage_cpu(RUSAGE_CHILDREN);
}

}  // namespace assay
