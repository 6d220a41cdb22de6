// Membership changes, one node at a time. "remove" takes a running member out of the cluster;
// "replace" kills one and deletes its data. The heal adds the node back as a new, empty member.
#include <optional>

#include "checkers/history/vocabulary.h"
#include "nemesis/node_fault.h"
#include "nemesis/registry.h"
#include "nemesis/schedule.h"
#include "nemesis/victims.h"

namespace assay {
namespace {

// Stores refuse changes for a while after a partition: etcd for five seconds.
constexpr const char* kDefaultChangeTimeout = "60s";

Result<Nanos> change_timeout(const std::map<std::string, std::string>& settings) {
  SettingsReader reader = membership_nemesis().read_settings(settings);
  const auto timeout = parse_duration(reader.text("timeout"));
  if (!timeout || *timeout <= Nanos{}) reader.expected("timeout", "a duration such as 60s");
  return reader.unless_mistaken(timeout ? *timeout : Nanos{});
}

class MembershipRun : public NemesisRun {
 public:
  MembershipRun(Cluster& cluster, NemesisOptions options)
      : cluster_(cluster),
        options_(std::move(options)),
        timeout_(*change_timeout(options_.settings)),
        rng_(options_.rng.stream("victims")) {}

  Gen schedule() override { return fault_schedule(kMembershipFault, options_.shapes, options_); }
  FaultPattern pattern() const override { return {options_.shapes, options_.duration}; }

  void invoke(const Op& op, std::function<void(Op)> done) override {
    op.f == start_of(kMembershipFault) ? take_out(op, done) : bring_back(op, done);
  }

 private:
  void take_out(const Op& op, const std::function<void(Op)>& done) {
    if (out_) return done(fault_started(op, cluster_, {}, {}, failed_rejoin_));
    const std::string_view shape = op.value.text_or("shape", "remove");
    const char* aim = shape.ends_with("leader") ? "leader" : "one";
    const int node = choose_victims(aim, cluster_, rng_).front();
    const bool removes = shape.starts_with("remove");
    out_ = node;
    const auto finish = [this, op, aim, node, removes, led = cluster_.leader(0) >= 0,
                         done](const Result<Effect>& seen) {
      const Op started = fault_started(op, cluster_, {node}, {}, aimed(aim, led, seen));
      if (!seen || !seen->installed) return done(started);
      done(with_members(started, removes ? std::optional(node) : std::nullopt));
    };
    removes ? cluster_.members()->remove_member(node, timeout_, finish)
            : cluster_.members()->lose_data(node, finish);
  }

  void bring_back(const Op& op, const std::function<void(Op)>& done) {
    if (!out_) return done(fault_stopped(op, Effect{true, false, ""}, false));
    cluster_.members()->rejoin(*out_, timeout_, [this, op, done](const Result<Effect>& seen) {
      const Op stopped = fault_stopped(op, seen, false);
      if (!seen || !seen->installed) {
        failed_rejoin_ = seen;
        return done(stopped);
      }
      out_.reset();
      done(with_members(stopped, std::nullopt));
    });
  }

  Op with_members(Op completion, std::optional<int> absent) const {
    Value::Array members;
    for (const NodeInfo& node : cluster_.nodes())
      if (node.index != absent) members.emplace_back(node.name);
    Value::Object value = completion.value.as_object();
    value.emplace_back(Symbol("members"), Value::array(std::move(members)));
    completion.value = Value::object(std::move(value));
    return completion;
  }

  Cluster& cluster_;
  const NemesisOptions options_;
  const Nanos timeout_;
  Rng rng_;
  std::optional<int> out_;
  Result<Effect> failed_rejoin_ = Effect{};  // why `out_` is still out
};

class MembershipNemesis : public Nemesis {
 public:
  std::string_view kind() const override { return kMembershipFault; }
  FaultTraits traits() const override { return {.effect = FaultEffect::kMembership}; }
  std::string_view summary() const override {
    return "removes a member or deletes its data, then adds it back as a new, empty member";
  }
  std::vector<std::string_view> shapes() const override {
    return {"remove", "remove-leader", "replace", "replace-leader"};
  }
  std::vector<SettingInfo> options() const override {
    return {{"timeout", kDefaultChangeTimeout, "how long a removal or a rejoin is repeated"}};
  }
  Result<void> accepts(const std::map<std::string, std::string>& settings) const override {
    const auto timeout = change_timeout(settings);
    return timeout ? Result<void>() : timeout.error();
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
