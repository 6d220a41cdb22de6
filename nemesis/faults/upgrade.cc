// A rolling upgrade: each fault shuts one node down, and its heal starts it with the new settings.
// Groups take their turns. Once all nodes have the last version, further faults are orderly
// restarts.
#include <optional>

#include "checkers/history/vocabulary.h"
#include "nemesis/aim.h"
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
    return {options_.shapes, options_.duration, [this] { return is_complete(); }};
  }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    op.f == start_of(kUpgradeFault) ? shut_down(op, done) : restart(op, done);
  }

 private:
  bool is_complete() const { return !group_in_turn(cluster_, options_.reach); }

  void shut_down(const Op& op, const std::function<void(Op)>& done) {
    const Aim aim = take_aim(op.value.text_or("shape", "one"), cluster_, options_.reach, rng_);
    const std::optional<int> next = down_ ? down_ : next_node(aim);
    if (!next)
      return done(fault_started(op, cluster_, {}, {},
                                Effect{false, false, "no node that is due is running"}));
    const int node = *next;
    down_ = node;

    cluster_.upgrades()->upgrade(node, [this, op, node, aim, led = cluster_.leader(aim.group) >= 0,
                                        done](const Result<Effect>& seen) {
      done(fault_started(op, cluster_, {node}, {}, aimed(aim.shape, led, seen)));
    });
  }

  void restart(const Op& op, const std::function<void(Op)>& done) {
    if (!down_) return done(fault_stopped(op, Effect{true, false, ""}, false));
    cluster_.start(*down_, [this, op, done](const Result<Effect>& seen) {
      if (seen) down_.reset();
      if (seen && is_complete()) cluster_.upgrades()->aim_at_next_version();
      done(fault_stopped(op, seen, false));
    });
  }

  std::optional<int> next_node(const Aim& aim) {
    std::vector<int> due;
    const bool complete = is_complete();
    for (const int node : cluster_.topology()[aim.group].nodes()) {
      if (!cluster_.runs(node) || (!complete && cluster_.is_upgraded(node))) continue;
      if (aim.shape == "leader" && node == cluster_.leader(aim.group)) return node;
      due.push_back(node);
    }
    if (due.empty()) return std::nullopt;
    return due[rng_.below(due.size())];
  }

  Cluster& cluster_;
  const NemesisOptions options_;
  Rng rng_;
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
  Reach reach() const override { return {.last_type = GroupType::kStateless, .in_turn = true}; }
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
