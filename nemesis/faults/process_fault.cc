#include "nemesis/faults/process_fault.h"

#include <numeric>

#include "checkers/history/vocabulary.h"
#include "nemesis/aim.h"
#include "nemesis/schedule/schedule.h"

namespace assay {
namespace {

// For the next leader to be elected, where a fault is to strike it: other faults bring that about.
constexpr Nanos kElectionPatience = seconds(5);

class ProcessFaultRun : public NemesisRun {
 public:
  ProcessFaultRun(Cluster& cluster, const NemesisOptions& options, ProcessFault fault)
      : cluster_(cluster),
        options_(options),
        victims_rng_(options.rng.stream("victims")),
        fault_(std::move(fault)) {}

  Gen schedule() override { return fault_schedule(fault_.kind, options_.shapes, options_); }
  FaultPattern pattern() const override { return {options_.shapes, options_.duration}; }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (op.f == start_of(fault_.kind)) return start(op, std::move(done));
    std::vector<int> everyone(cluster_.nodes().size());
    std::iota(everyone.begin(), everyone.end(), 0);
    if (const Value& node = op.value["node"]; node.is_string()) everyone = {cluster_.topology().index_of(node.as_symbol())};
    on_each(everyone, fault_.restore, Bite::kAnywhere,
            [op, tells = fault_.tells, done = std::move(done)](const Result<Effect>& seen) {
              done(fault_stopped(op, seen, tells));
            });
  }

 private:
  void start(const Op& op, std::function<void(Op)> done) {
    const Aim aim = take_aim(op.value.text_or("shape", "one"), cluster_, options_.reach, victims_rng_);
    if (aim.shape != "elected") return strike(op, aim, victims_of(aim), done);
    cluster_.await_election(aim.group, kElectionPatience, [this, op, aim, done = std::move(done)](
                                                   const Result<int>& elected) {
      const bool came = elected && *elected >= 0;
      strike(
          op, aim, came ? std::vector<int>{*elected} : victims_of({aim.group, "leader"}),
          done, came ? "" : "no leader was elected within " + format_duration(kElectionPatience));
    });
  }

  std::vector<int> victims_of(const Aim& aim) {
    if (!aim.is_global || aim.shape != "all") return choose_victims(aim.shape, cluster_, victims_rng_, aim.group);
    std::vector<int> all;
    for (const NodeGroup& group : cluster_.topology().groups())
      if (options_.reach.covers(group)) std::ranges::copy(group.nodes(), std::back_inserter(all));
    return all;
  }

  void strike(const Op& op, const Aim& aim, std::vector<int> victims, const std::function<void(Op)>& done,
              const std::string& remark = "") {
    const std::string& shape = aim.shape;
    const bool led = cluster_.leader(aim.group) >= 0;
    if (fault_.strikes != Strikes::kAny) {
      std::vector<int> running = those_that_run(victims, aim.group);
      if (running.empty() && fault_.strikes == Strikes::kRunningOnly)
        return done(fault_started(op, cluster_, {}, {}, Effect{false, false, "no node is running"}));
      if (!running.empty()) victims = std::move(running);
    }
    on_each(victims, strike_with(op.value["set"]), Bite::kEverywhere,
            [this, op, shape, led, victims, done, remark](const Result<Effect>& seen) {
              Result<Effect> told = aimed(shape, led, seen);
              if (told && !remark.empty()) told->evidence = remark + "; " + told->evidence;
              done(fault_started(op, cluster_, victims, {}, told));
            });
  }

  Power strike_with(const Value& changed) const {
    if (!changed.is_object() || !fault_.vary) return fault_.strike;
    FaultSettings settings = options_.settings;
    for (const auto& [name, value] : changed.as_object()) settings[std::string(name.text())] = value.as_text();
    return fault_.vary(settings);
  }

  // The group's first node that does, where none of them does.
  std::vector<int> those_that_run(std::vector<int> nodes, int group) const {
    std::erase_if(nodes, [&](int node) { return !cluster_.runs(node); });
    for (const int node : cluster_.topology()[group].nodes())
      if (nodes.empty() && cluster_.runs(node) && options_.reach.covers(cluster_.topology()[group])) nodes = {node};
    return nodes;
  }

  Cluster& cluster_;
  NemesisOptions options_;
  Rng victims_rng_;
  ProcessFault fault_;
};

}  // namespace

std::vector<std::string_view> process_victims() {
  return {"one", "minority", "majority", "leader", "followers", "elected", "all", "follower"};
}

std::unique_ptr<NemesisRun> run_process_fault(Cluster& cluster, const NemesisOptions& options,
                                              const std::vector<std::string_view>& deck,
                                              ProcessFault fault) {
  NemesisOptions used = options;
  if (used.shapes.empty()) used.shapes = {deck.begin(), deck.end()};
  return std::make_unique<ProcessFaultRun>(cluster, used, std::move(fault));
}

}  // namespace assay
