// Membership changes. A start takes nodes out of one group, one after the other, and the heal
// adds them back as new, empty members. A sequence may start further changes before it heals.
#include <algorithm>
#include <deque>

#include "checkers/history/action_calls.h"
#include "checkers/history/vocabulary.h"
#include "nemesis/aim.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/registry.h"
#include "nemesis/schedule/schedule.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

// Stores refuse changes for a while after a partition: etcd for five seconds.
constexpr const char* kDefaultChangeTimeout = "60s";

struct MembershipSettings {
  Nanos timeout;
  int remaining;  // after "shrink"; 0: a majority of the nodes
};

Result<MembershipSettings> read_membership_settings(const FaultSettings& settings) {
  SettingsReader reader = membership_nemesis().read_settings(settings);
  const auto timeout = parse_duration(reader.text("timeout"));
  if (!timeout || *timeout <= Nanos{}) reader.expected("timeout", "a duration such as 60s");
  const int64_t remaining =
      reader.text("remaining") == "majority" ? 0 : reader.number("remaining", 1, 63);
  return reader.unless_mistaken(
      MembershipSettings{timeout ? *timeout : Nanos{}, static_cast<int>(remaining)});
}

using MemberSteps = std::deque<std::function<void(Callback<Effect>)>>;

// Up to the first that does not take effect.
void take_in_turn(MemberSteps steps, const Callback<Effect>& done,
                  const Effect& so_far = {.installed = true}) {
  if (steps.empty()) return done(so_far);
  const auto step = std::move(steps.front());
  steps.pop_front();
  step([steps = std::move(steps), done, so_far](Result<Effect> seen) {
    if (!seen || !seen->installed) return done(seen);
    if (!so_far.evidence.empty()) seen->evidence.insert(0, so_far.evidence + "; ");
    take_in_turn(steps, done, *seen);
  });
}

class MembershipRun : public NemesisRun {
 public:
  MembershipRun(Cluster& cluster, NemesisOptions options)
      : cluster_(cluster),
        options_(std::move(options)),
        settings_(*read_membership_settings(options_.settings)),
        rng_(options_.rng.stream("victims")) {}

  Gen schedule() override { return fault_schedule(kMembershipFault, options_.shapes, options_); }
  FaultPattern pattern() const override { return {options_.shapes, options_.duration}; }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    op.f == start_of(kMembershipFault) ? change(op, done) : bring_back(op, done);
  }

 private:
  void change(const Op& op, const std::function<void(Op)>& done) {
    // The next heal resumes the change that failed.
    if (!last_ || !last_->installed) return done(fault_started(op, cluster_, out_, {}, last_));
    const Aim target =
        take_aim(op.value.text_or("shape", "remove"), cluster_, options_.reach, rng_);
    const char* aim = target.shape.ends_with("leader") ? "leader" : "one";
    take_in_turn(op.value["via"].is_null() ? steps_of(target) : proposals(op.value),
                 [this, op, aim, led = cluster_.leader(target.group) >= 0,
                  done](const Result<Effect>& seen) {
                   last_ = seen;
                   const Op started = fault_started(op, cluster_, out_, {}, aimed(aim, led, seen));
                   done(op.value["via"].is_null() ? with_members(started) : started);
                 });
  }

  MemberSteps steps_of(const Aim& aim) {
    const std::string_view shape = aim.shape;
    if (shape == "add") return out_.empty() ? MemberSteps() : MemberSteps{rejoining(out_.front())};
    std::vector<int> leaving = cluster_.topology()[aim.group].nodes();
    const int all = static_cast<int>(leaving.size());
    std::erase_if(leaving, [this](int node) { return std::ranges::count(out_, node) > 0; });
    rng_.shuffle(leaving);
    // The oldest members go first, so that spares replace them all.
    std::stable_partition(leaving.begin(), leaving.end(), [&](int node) {
      return shape.ends_with("leader") ? node == cluster_.leader(aim.group)
                                       : !added_.contains(node);
    });
    const int remaining = settings_.remaining > 0 ? settings_.remaining : all / 2 + 1;
    const bool loses_data = shape.starts_with("replace");
    // The others have to remove a voter that has lost its data, which takes two of them.
    keep_voters(leaving, aim.group, loses_data ? 2 : std::min(remaining, 2));
    if (leaving.empty())
      return {[](const Callback<Effect>& done) {
        done(Effect{false, false, "too few voters would remain"});
      }};
    const int wanted = shape == "shrink"
                           ? std::clamp(all - remaining, 1, cluster_.members()->out_max(aim.group))
                           : 1;
    leaving.resize(std::min<size_t>(leaving.size(), wanted));
    MemberSteps steps;
    for (const int node : leaving) steps.push_back(loses_data ? losing_data(node) : removing(node));
    return steps;
  }

  // Takes the last voters off the list, so that `count` of them stay in the group.
  void keep_voters(std::vector<int>& leaving, int group, int count) const {
    int64_t voters = std::ranges::count_if(cluster_.topology()[group].nodes(), [this](int node) {
      return cluster_.votes(node) && std::ranges::count(out_, node) == 0;
    });
    for (const int node : std::exchange(leaving, {}))
      if (!cluster_.votes(node) || voters-- > count) leaving.push_back(node);
  }

  MemberSteps proposals(const Value& asked) {
    const int via = cluster_.topology().index_of(asked["via"].as_symbol());
    const int group = cluster_.topology().group_of(via);
    std::vector<int> leaving;
    for (const Value& name : asked["nodes"].as_array())
      leaving.push_back(cluster_.topology().index_of(name.as_symbol()));
    keep_voters(leaving, group, 2);
    MemberSteps steps;
    for (const int node : leaving)
      steps.emplace_back([this, via, node](const auto& done) {
        out_.push_back(node);
        cluster_.members()->propose_removal(node, via, done);
      });
    steps.resize(std::min<size_t>(steps.size(), cluster_.members()->out_max(group)));
    return steps;
  }

  MemberSteps::value_type losing_data(int node) {
    return [this, node](const Callback<Effect>& done) {
      out_.push_back(node);
      cluster_.members()->lose_data(node, done);
    };
  }

  MemberSteps::value_type removing(int node) {
    return [this, node](const Callback<Effect>& done) {
      if (std::ranges::count(out_, node) == 0) out_.push_back(node);
      cluster_.members()->remove_member(node, settings_.timeout,
                                        [this, node, done](const Result<Effect>& seen) {
                                          if (seen && seen->installed) removed_.insert(node);
                                          done(seen);
                                        });
    };
  }

  MemberSteps::value_type rejoining(int node) {
    return [this, node](const Callback<Effect>& done) {
      cluster_.members()->rejoin(node, settings_.timeout,
                                 [this, node, done](const Result<Effect>& seen) {
                                   if (seen && seen->installed) note_added(node);
                                   done(seen);
                                 });
    };
  }

  void note_added(int node) {
    std::erase(out_, node);
    removed_.erase(node);
    added_.insert(node);
  }

  // All removals come first, because a node that joins must be told who the members are.
  void bring_back(const Op& op, const std::function<void(Op)>& done) {
    MemberSteps steps;
    for (const int node : out_)
      if (!removed_.contains(node)) steps.push_back(removing(node));
    for (const int node : out_) steps.push_back(rejoining(node));
    take_in_turn(std::move(steps),
                 [this, op, done, joins = !out_.empty()](const Result<Effect>& seen) {
                   last_ = seen;
                   added_.clear();
                   Op stopped = with_members(fault_stopped(op, seen, false));
                   Value::Object value = stopped.value.as_object();
                   if (joins && out_.empty()) value.emplace_back(Symbol("joined"), true);
                   if (seen && seen->outcome == ActionOutcome::kTimedOut && !out_.empty())
                     value.emplace_back(Symbol("unjoined"), cluster_.nodes()[out_.front()].name);
                   stopped.value = Value::object(std::move(value));
                   done(stopped);
                 });
  }

  Op with_members(Op completion) const {
    if (!last_ || !last_->installed) return completion;
    Value::Array members;
    for (const NodeInfo& node : cluster_.nodes())
      if (!removed_.contains(node.index)) members.emplace_back(node.name);
    Value::Object value = completion.value.as_object();
    value.emplace_back(Symbol("members"), Value::array(std::move(members)));
    completion.value = Value::object(std::move(value));
    return completion;
  }

  Cluster& cluster_;
  const NemesisOptions options_;
  const MembershipSettings settings_;
  Rng rng_;
  std::vector<int> out_;   // in the order in which they left, and will return
  std::set<int> removed_;  // those of them that no member lists
  std::set<int> added_;    // since the last heal
  Result<Effect> last_ = Effect{.installed = true};  // of the latest change
};

class MembershipNemesis : public Nemesis {
 public:
  std::string_view kind() const override { return kMembershipFault; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kMembership}; }
  std::string_view summary() const override {
    return "removes members or deletes one's data, then adds them back as new, empty members";
  }
  std::vector<std::string_view> shapes() const override {
    return {"remove", "remove-leader", "replace", "replace-leader", "shrink"};
  }
  std::vector<SettingInfo> options() const override {
    return {{"timeout", kDefaultChangeTimeout, "how long a removal or a rejoin is repeated"},
            {"remaining", "majority", "how many members the shape shrink leaves"}};
  }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    const auto read = read_membership_settings(settings);
    return read ? Result<void>() : read.error();
  }
  bool available(const Powers& powers) const override {
    return powers.kill && !powers.absent.contains(std::string(kind()));
  }
  std::string_view needs() const override {
    return "etcd, or a description with \"membership\"; three nodes";
  }
  std::unique_ptr<NemesisRun> start(Cluster& cluster,
                                    const NemesisOptions& options) const override {
    NemesisOptions used = options;
    const auto all = shapes();
    if (used.shapes.empty()) used.shapes = {all.begin(), all.end()};
    return std::make_unique<MembershipRun>(cluster, std::move(used));
  }
};

}  // namespace

const Nemesis& membership_nemesis() {
  static const MembershipNemesis nemesis;
  return nemesis;
}

}  // namespace assay
