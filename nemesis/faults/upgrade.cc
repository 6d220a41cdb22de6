// A rolling upgrade: each fault shuts one node down, and its heal starts it with the new settings.
// Once all nodes are upgraded, further faults are orderly restarts.
#include <optional>
#include <set>

#include "checkers/history/vocabulary.h"
#include "nemesis/registry.h"
#include "nemesis/schedule/schedule.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

class UpgradeRun : public NemesisRun {
 public:
  UpgradeRun(Cluster& cluster, NemesisOptions options)
      : cluster_(cluster), options_(std::move(options)), rng_(options_.rng.stream("victims")) {}

  Gen schedule() override { return fault_schedule(kUpgradeFault, options_.shapes, options_); }
  FaultPattern pattern() const override {
    return {options_.shapes, options_.duration, static_cast<int>(cluster_.nodes().size())};
  }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    op.f == start_of(kUpgradeFault) ? shut_down(op, done) : restart(op, done);
  }

 private:
  void shut_down(const Op& op, const std::function<void(Op)>& done) {
    const std::optional<int> next = down_ ? down_ : next_node(op.value.text_or("shape", ""));
    if (!next)
      return done(fault_started(op, cluster_, {}, {},
                                Effect{false, false, "no node that is due is running"}));
    const int node = *next;
    down_ = node;
    std::string change = upgraded_.insert(node).second ? "upgrading to" : "restarting with";
    for (const auto& [option, value] : options_.settings)
      change.append(" ").append(option).append("=").append(value);
    cluster_.upgrades()->upgrade(
        node, [this, op, node, change, led = cluster_.leader(0) >= 0, done](Result<Effect> seen) {
          if (seen)
            seen->evidence = cluster_.nodes()[node].name + ": " + change + "; " + seen->evidence;
          done(fault_started(op, cluster_, {node}, {},
                             aimed(op.value.text_or("shape", ""), led, seen)));
        });
  }

  void restart(const Op& op, const std::function<void(Op)>& done) {
    if (!down_) return done(fault_stopped(op, Effect{true, false, ""}, false));
    cluster_.start(*down_, [this, op, done](const Result<Effect>& seen) {
      if (seen) down_.reset();
      done(fault_stopped(op, seen, false));
    });
  }

  std::optional<int> next_node(std::string_view shape) {
    std::vector<int> due;
    const bool complete = upgraded_.size() == cluster_.nodes().size();
    for (const NodeInfo& node : cluster_.nodes()) {
      if (!cluster_.runs(node.index) || (!complete && upgraded_.contains(node.index))) continue;
      if (shape == "leader" && node.index == cluster_.leader(0)) return node.index;
      due.push_back(node.index);
    }
    if (due.empty()) return std::nullopt;
    return due[rng_.below(due.size())];
  }

  Cluster& cluster_;
  const NemesisOptions options_;
  Rng rng_;
  std::set<int> upgraded_;
  std::optional<int> down_;
};

class UpgradeNemesis : public Nemesis {
 public:
  std::string_view kind() const override { return kUpgradeFault; }
  FaultTraits traits() const override {
    return {.effect = FaultEffect::kUpgrade, .durability = DurabilityNeeded::kProcess};
  }
  std::string_view summary() const override {
    return "restarts the nodes one by one with other target options, such as a newer program";
  }
  std::vector<std::string_view> shapes() const override { return {"one", "leader"}; }
  FaultSettings trial_settings(const FaultSettings& given) const override { return given; }
  bool available(const Powers& powers) const override {
    return powers.kill && !powers.absent.contains(std::string(kind()));
  }
  std::string_view needs() const override { return "--set upgrade.OPTION=VALUE"; }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    NemesisOptions used = options;
    if (used.shapes.empty()) used.shapes = {"one", "leader"};
    return std::make_unique<UpgradeRun>(cluster, std::move(used));
  }
};

}  // namespace

const Nemesis& upgrade_nemesis() {
  static const UpgradeNemesis nemesis;
  return nemesis;
}

}  // namespace assay
