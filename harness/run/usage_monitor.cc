#include "harness/run/usage_monitor.h"

#include <sys/resource.h>
#include <unistd.h>

#include <thread>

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

}  // namespace

UsageMonitor::UsageMonitor(Loop& loop, Recorder& recorder, const Plan& plan, NodeCluster* cluster)
    : loop_(loop), recorder_(recorder), plan_(plan), cluster_(cluster) {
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
    for (const NodeInfo& node : plan_.layout.nodes) sample_node(node.index);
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
          recorder_.observe(f::usage,
                            Value::object({{Symbol("node"), Value(plan_.layout.nodes[node].name)},
                                           {Symbol("pid"), Value(daemon.pid)},
                                           {Symbol("cpu"), Value(daemon.cpu.count)},
                                           {Symbol("memory"), Value(daemon.resident_bytes)}}));
        }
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
