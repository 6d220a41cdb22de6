// LiveCluster: what outlives a segment: the agents and nodes, the observer, the recorder and the
// fill. On the Loop's thread.
#pragma once

#include "harness/run/backend.h"
#include "harness/run/fill/fill.h"
#include "harness/run/node_logs.h"
#include "harness/run/observer.h"
#include "results/files/code_coverage.h"

namespace assay {

inline constexpr Nanos kStatusInterval = milliseconds(200);

class LiveCluster {
 public:
  struct Events {
    std::function<void(Error)> failed;  // the harness has
    Backend::OnProof proven;
    std::function<void(const ActionCall&)> acted;
    std::function<void(const std::string& node, ConnectionChange)> connection;
    std::function<bool()> is_abandoned;  // then a start calls nothing back
  };

  // The references must outlive it. It fills in the plan's layout.
  LiveCluster(ClusterPlan& plan, std::shared_ptr<ValueSizes> sizes, const RunFolder& folder,
              Console& console, Events events);
  ~LiveCluster() { plan_.target->end(); }

  // Before the start: the history of a further workload.
  Result<void> open_beside(const std::string& path, const Value& header);
  void start(const Callback<void>& done);   // until it works
  void start_daemons(Callback<void> done);  // again, after a restore
  void begin_history(Nanos origin);         // the writer has a new file
  void record_held_lines();
  void end_history(const std::string& why);  // why it is not whole, if so
  void close(Hurry hurry, const std::function<void()>& done);
  Result<void> close_history();

  const ClusterPlan& plan() const { return plan_; }
  const std::shared_ptr<ValueSizes>& value_sizes() const { return sizes_; }
  Backend& backend() const { return *backend_; }
  Loop& loop() const { return loop_; }
  HistoryWriter& writer() { return writer_; }
  Recorder& recorder() { return recorder_; }
  Recorder& recorder_beside(size_t index) { return beside_[index]->recorder; }
  Monitors& monitors() const { return *monitors_; }
  Observer* observer() const { return observer_.get(); }  // null before the start
  NodeCluster* nodes() const { return nodes_.get(); }     // null also if the run starts none
  Fill* fill() const { return fill_.get(); }              // null also if it has none
  Nanos history_time() const { return loop_.now() - recorder_.origin(); }
  bool has_crashed_node() const { return !crashed_.empty(); }
  bool has_crashed(int node) const { return crashed_.contains(node); }
  bool have_most_crashed() const { return 2 * crashed_.size() > plan_.layout.nodes.size(); }
  bool is_closing() const { return is_closing_; }
  const std::set<int>& closed_nodes() const { return closed_nodes_; }

 private:
  struct FurtherHistory {
    explicit FurtherHistory(const LiveCluster& cluster)
        : recorder(cluster.loop_, writer, cluster.events_.failed, cluster.backend_->flush_delay()) {
    }
    HistoryWriter writer;
    Recorder recorder;
  };

  void observe(const Layout& layout);
  NodeClusterOptions::Hooks hooks();
  void note_connection(int node, ConnectionChange change);
  void note_sources();
  void save_coverage();

  ClusterPlan& plan_;
  const std::shared_ptr<ValueSizes> sizes_;
  const RunFolder& folder_;
  Console& console_;
  const Events events_;
  const std::unique_ptr<Backend> backend_ = plan_.is_simulated()
                                                ? sim_backend(plan_, folder_)
                                                : process_backend(plan_, folder_, console_);
  Loop& loop_ = backend_->loop();
  std::vector<std::unique_ptr<FurtherHistory>> beside_;
  HistoryWriter writer_;
  Recorder recorder_{loop_, writer_, events_.failed, backend_->flush_delay()};
  std::unique_ptr<Observer> observer_;
  std::unique_ptr<NodeLogs> logs_;
  std::unique_ptr<NodeCluster> nodes_;
  std::unique_ptr<Fill> fill_;
  // Its threads post to the loop.
  const std::unique_ptr<Monitors> monitors_ = backend_->monitor(recorder_, events_.proven);
  CodeCoverage coverage_;
  std::set<std::string> assertions_;
  std::set<std::string> programs_;  // that the nodes ran, each as its name and hash
  std::optional<std::set<std::string>> code_files_{std::in_place};  // none: not all are known
  std::set<int> crashed_;  // nodes that have exited unexpectedly, and were not started since
  std::set<int> closed_nodes_;
  bool is_closing_ = false;
};

}  // namespace assay
