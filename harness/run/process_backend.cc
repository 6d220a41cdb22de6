// Real processes, on this machine or on SSH hosts, in real time.
#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "harness/run/backend.h"
#include "harness/run/fail_fast.h"
#include "harness/run/host_monitor.h"
#include "harness/run/real_loop.h"
#include "harness/run/set_up.h"
#include "harness/run/usage_monitor.h"
#include "harness/signal_flag.h"

namespace assay {
namespace {

class ProcessMonitors final : public Monitors {
 public:
  ProcessMonitors(Loop& loop, Recorder& recorder, const RunFolder& folder, Console& console,
                  Backend::OnProof on_proof)
      : loop_(loop),
        recorder_(recorder),
        console_(console),
        on_proof_(std::move(on_proof)),
        host_(loop, recorder, folder.path()) {}

  void load_begins(const Plan& plan, NodeCluster* cluster) override {
    std::vector<int> agents;
    if (cluster != nullptr && plan.hosts.empty())
      for (const NodeInfo& node : plan.layout.nodes)
        agents.push_back(cluster->node(node.index).agent_pid());
    if (!usage_) host_.start(std::move(agents));
    usage_ = std::make_unique<UsageMonitor>(loop_, recorder_, plan, cluster);
    // Only the whole history tells whether a stale read had a lease.
    if (!plan.spec.fail_fast || plan.target->claims().leased_reads) return;
    auto header = parse_header(*parse_value(header_line(plan.header())));
    ASSAY_CHECK(header.ok(), "invalid history header: %s", header.error().message.c_str());
    FailFastOptions options;
    if (const WorkloadProgram* program = plan.workload_program())
      options.follower.program = program->another();
    fail_fast_ = std::make_unique<FailFast>(std::move(*header), loop_, on_proof_, options);
    recorder_.follow([this](const Op& line) { fail_fast_->take(line); });
  }

  void load_ends() override {
    usage_->finish();
    stop_following();
    if (const size_t keys = fail_fast_ ? fail_fast_->left_out() : 0; keys > 0)
      console_.detail(
          fmt::format("fail-fast: idle or oversized keys left to the final check: {}", keys));
  }

  void stop() override {
    usage_.reset();
    stop_following();
    host_.stop();
  }

 private:
  void stop_following() {
    recorder_.follow({});
    if (fail_fast_) fail_fast_->end();
  }

  Loop& loop_;
  Recorder& recorder_;
  Console& console_;
  const Backend::OnProof on_proof_;
  HostMonitor host_;
  std::unique_ptr<UsageMonitor> usage_;
  std::unique_ptr<FailFast> fail_fast_;
};

class ProcessBackend final : public Backend {
 public:
  ProcessBackend(ClusterPlan& plan, const RunFolder& folder, Console& console)
      : plan_(plan), folder_(folder), console_(console) {
    loop_.on_signal([this](int) { on_signal_(); });
  }

  Loop& loop() override { return loop_; }
  void run(std::function<void()> on_signal) override {
    on_signal_ = std::move(on_signal);
    // It came before the loop took over the signals.
    if (SignalFlag::was_raised()) loop_.post([this] { on_signal_(); });
    loop_.run();
  }
  void stop() override { loop_.stop(); }

  std::unique_ptr<Monitors> monitor(Recorder& recorder, OnProof on_proof) override {
    return std::make_unique<ProcessMonitors>(loop_, recorder, folder_, console_,
                                             std::move(on_proof));
  }
  void make_cluster(NodeClusterOptions::Hooks hooks,
                    Callback<std::unique_ptr<NodeCluster>> done) override {
    set_up_cluster(loop_, plan_, folder_, std::move(hooks), std::move(done));
  }

 private:
  ClusterPlan& plan_;
  const RunFolder& folder_;
  Console& console_;
  RealLoop loop_;
  std::function<void()> on_signal_;
};

}  // namespace

std::unique_ptr<Backend> process_backend(ClusterPlan& plan, const RunFolder& folder,
                                         Console& console) {
  return std::make_unique<ProcessBackend>(plan, folder, console);
}

}  // namespace assay
