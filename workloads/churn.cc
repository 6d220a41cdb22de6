// churn: unique values on hot and cold keys, with deletes.
//
// Hot keys are contended and expose ordering bugs, but a lost write is overwritten before anyone
// misses it. Cold keys rarely change and are read again later, so data loss stays visible. A store
// that converges also gets keys that are written again after their deletion (recreated_keys.h).
#include "workloads/churn.h"

#include <algorithm>
#include <array>
#include <deque>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "checkers/history/vocabulary.h"
#include "workloads/keyed_run.h"
#include "workloads/recreated_keys.h"
#include "workloads/registry.h"

namespace assay {
namespace churn {
namespace {

constexpr size_t kColdKeysMax = 1024;   // bounds the size of the store
constexpr size_t kWriteOnceStride = 4;  // every fourth cold key never changes

constexpr int64_t kColdFolders = 64;  // keeps a list short
// Long enough for a crash or failover that loses a change to have begun.
constexpr Nanos kRereadDelay = seconds(1);
constexpr Nanos kLargeLifetime = seconds(2);  // and as long without a value
constexpr Nanos kSizedRetryDelay = milliseconds(100);

Op operation(Symbol function, Symbol key, Value value = {}) {
  Op op;
  op.f = function;
  op.key = key;
  op.value = std::move(value);
  return op;
}

class ColdKeys {
 public:
  explicit ColdKeys(bool listed) : listed_(listed) {}

  bool empty() const { return written_.empty(); }

  Op change(Rng& rng, int64_t value, bool with_delete) const {
    size_t index = empty() ? 0 : rng.below(written_.size());
    if (written_.size() < kColdKeysMax && (index % kWriteOnceStride == 0 || rng.chance(1, 2)))
      return operation(f::write, new_key(value), value);
    while (index % kWriteOnceStride == 0) index = rng.below(written_.size());
    const Symbol key = written_[index];
    return rng.chance(1, 2) && with_delete ? operation(f::delete_, key)
                                           : operation(f::write, key, value);
  }

  Op read(Rng& rng, Nanos now) const {
    if (listed_ && rng.chance(1, 3)) {
      const std::string_view key = written_[rng.below(written_.size())].text();
      return operation(f::list, Symbol(key.substr(0, key.find('/') + 1)));
    }
    const bool due = !rereads_.empty() && rereads_.front().due <= now;
    return operation(f::read, due && rng.chance(7, 8) ? rereads_.front().key
                                                      : written_[rng.below(written_.size())]);
  }

  void invoked(const Op& op, Nanos now) {
    if (op.f != f::read || rereads_.empty()) return;
    if (rereads_.front().key != op.key || rereads_.front().due > now) return;
    rereads_.pop_front();
    rereading_.insert(op.key);
  }

  void completed(const Op& op, Nanos now) {
    if (op.f == f::read) {
      if (rereading_.erase(op.key) && op.type != OpType::kOk) rereads_.push_front({op.key, now});
    } else if (op.f != f::list && op.type != OpType::kFail) {
      if (known_.insert(op.key).second) written_.push_back(op.key);
      rereads_.push_back({op.key, now + kRereadDelay});
    }
  }

  const std::vector<Symbol>& written() const { return written_; }

 private:
  struct Reread {
    Symbol key;
    Nanos due;
  };

  Symbol new_key(int64_t value) const {
    return Symbol(listed_ ? fmt::format("c{}/{}", value % kColdFolders, value)
                          : fmt::format("c{}", value));
  }

  bool listed_;
  std::vector<Symbol> written_;  // certainly or possibly, oldest first
  std::unordered_set<Symbol> known_;
  std::deque<Reread> rereads_;
  std::unordered_set<Symbol> rereading_;
};

// A key for values that are too large to be written often. Its value is read once a second. If it
// has a lifetime, it is deleted only after a read at that age, so no fault that it met goes
// unchecked.
class SizedKey {
 public:
  explicit SizedKey(std::string_view key, std::optional<Nanos> lifetime = std::nullopt)
      : key_(key), lifetime_(lifetime) {}

  std::optional<Op> due(bool reading, Nanos now, int64_t value) const {
    if (now < due_ || reading != (step_ == Step::kRead)) return std::nullopt;
    if (step_ == Step::kWrite) return operation(f::write, key_, value);
    return operation(reading ? f::read : f::delete_, key_);
  }

  void invoked(const Op& op, Nanos now) {
    if (op.key == key_) due_ = now + (op.f == f::read ? kRereadDelay : kLargeLifetime);
  }

  void completed(const Op& op, Nanos now) {
    if (op.key != key_) return;
    const bool ok = op.type == OpType::kOk;
    if (step_ == Step::kWrite && op.f == f::write) {
      written(op.type, now);
    } else if (step_ == Step::kRead && op.f == f::read) {
      if (!ok) {
        due_ = now + kSizedRetryDelay;
      } else if (now >= expires_) {
        step_ = Step::kDelete;
        due_ = now;
      }
    } else if (step_ == Step::kDelete && op.f == f::delete_) {
      step_ = ok ? Step::kWrite : Step::kDelete;
      if (!ok) due_ = now;
    }
  }

 private:
  enum class Step : uint8_t { kWrite, kRead, kDelete };

  // A value that is to stay must be acknowledged. Any other must be deleted if it may be there.
  void written(OpType outcome, Nanos now) {
    if (outcome == OpType::kOk || (lifetime_ && outcome == OpType::kInfo)) {
      step_ = Step::kRead;
      due_ = now;
      expires_ = lifetime_ ? now + *lifetime_ : kNever;
    } else if (!lifetime_) {
      due_ = now + kSizedRetryDelay;
    }
  }

  Symbol key_;
  std::optional<Nanos> lifetime_;
  Step step_ = Step::kWrite;
  Nanos due_{};
  Nanos expires_ = kNever;
};

enum class Role : uint8_t { kWriter, kReader, kBoth };

// Each node gets writers and readers, so that requests of one kind that hang during a fault cannot
// keep the other kind from being offered.
std::vector<Role> assign_roles(const WorkloadOptions& options) {
  const int nodes = std::max(1, static_cast<int>(options.nodes.size()));
  std::vector<std::vector<Worker>> by_node(nodes);
  for (Worker worker = 0; worker < options.concurrency; ++worker)
    by_node[node_of_worker(worker, options.group_size, nodes)].push_back(worker);
  std::vector<Role> roles(std::max(0, options.concurrency), Role::kBoth);
  for (size_t node = 0; node < by_node.size(); ++node) {
    const std::vector<Worker>& workers = by_node[node];
    for (size_t i = 0; i < workers.size() / 2 * 2; ++i)
      roles[workers[i]] = (node + i) % 2 ? Role::kReader : Role::kWriter;
  }
  return roles;
}

// What all groups of workers share.
struct State {
  std::vector<Role> roles;
  bool with_cas, with_delete;
  ColdKeys cold;
  std::array<SizedKey, 3> sized = {SizedKey(kLargeValueKey, kLargeLifetime),
                                   SizedKey(kKeptLargeKey), SizedKey(kKeptMediumKey)};
  int64_t next_value = 1;
  bool reads_large_values = false;
  std::optional<RecreatedKeys> recreated = std::nullopt;

  static bool is_cold(Symbol key) { return key.text().starts_with('c'); }
  void invoked(const Op& op, Nanos now) {
    if (op.f != f::read) ++next_value;
    if (is_cold(op.key)) cold.invoked(op, now);
    for (SizedKey& key : sized) key.invoked(op, now);
    if (recreated) recreated->invoked(op);
  }
  void completed(const Op& op, Nanos now) {
    if (is_cold(op.key)) cold.completed(op, now);
    if (op.f == f::read && op.key.text() == kLargeValueKey)
      reads_large_values |= op.type == OpType::kOk && !op.value.is_null();
    for (SizedKey& key : sized) key.completed(op, now);
    if (recreated) recreated->completed(op, now);
  }
};

// The operations of one group while it is on one hot key.
class GroupLoad final : public Generator {
 public:
  GroupLoad(State& state, Symbol hot, Rng rng)
      : state_(state), hot_(hot), rng_(rng), seed_(rng_.next()) {}

  Next next(const Context& context) override {
    const Worker worker = context.idlest();
    if (worker == kNoWorker) return Next::pending();
    Op op = choose(worker, context.now);
    op.process = context.workers->process(worker);
    op.time = context.now;
    return Next::ready(std::move(op), worker);
  }

  void taken(const Context& context, const Next& next) override {
    seed_ = rng_.next();
    state_.invoked(next.op, context.now);
  }

  void update(const Context&, Worker, const Op& done) override {
    if (done.key != hot_ || done.type != OpType::kOk || done.f == f::read) return;
    previous_ = std::exchange(latest_, done.f == f::cas ? done.value.as_array()[1] : done.value);
  }

 private:
  Op choose(Worker worker, Nanos now) const {
    const Role role = state_.roles[worker];
    Rng rng(seed_);
    const int64_t value = state_.next_value;
    const bool reading = role == Role::kBoth ? rng.chance(1, 2) : role == Role::kReader;
    for (const SizedKey& key : state_.sized)
      if (auto op = key.due(reading, now, value); op && (state_.with_delete || op->f != f::delete_))
        return *op;
    if (state_.recreated && rng.chance(1, 2))
      if (auto op = state_.recreated->due(worker, reading, now, value)) return *op;
    if (reading) {
      const bool hot = state_.cold.empty() || rng.chance(1, 2);
      return hot ? operation(f::read, hot_) : state_.cold.read(rng, now);
    }
    if (rng.chance(1, 3)) return state_.cold.change(rng, value, state_.with_delete);
    if (rng.chance(1, 10) && state_.with_delete) return operation(f::delete_, hot_);
    if (!state_.with_cas || rng.chance(1, 2)) return operation(f::write, hot_, value);
    // A cas from the previous value usually has to fail.
    return operation(f::cas, hot_, Value::pair(rng.chance(3, 4) ? latest_ : previous_, value));
  }

  State& state_;
  const Symbol hot_;
  Rng rng_;
  uint64_t seed_;            // of the next operation, however often it is proposed
  Value latest_, previous_;  // acknowledged values of the hot key
};

class Churn final : public Workload {
 public:
  std::string_view name() const override { return kChurnName; }
  std::string_view summary() const override {
    return "writes, compare-and-set and deletes on hot and cold keys; old keys are read again";
  }
  std::vector<Symbol> ops() const override { return {f::read, f::write, f::cas, f::delete_}; }
  std::vector<std::string> invariants() const override { return {"linearizable"}; }
  bool has_plain_registers() const override { return true; }
  Value header() const override { return cas_register_header(); }
  std::vector<SettingInfo> options() const override {
    return {{"cas",
             "true",
             "include compare-and-set (off for a target that lacks it)",
             false,
             {"false"}},
            {"delete", "true", "include deletes", false, {"false"}},
            {"list", "auto",
             "list the cold keys: true, false, or auto for a target that has list but neither "
             "watches nor conditional writes"}};
  }

  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    SettingsReader settings(name(), options.settings, this->options());
    const bool with_cas = settings.one_of("cas", {"true", "false"}) == "true";
    const bool with_delete = settings.one_of("delete", {"true", "false"}) == "true";
    const std::string list(settings.one_of("list", {"auto", "true", "false"}));
    if (settings.mistake()) return *settings.mistake();
    const bool with_list = list == "auto" ? options.lists_need_cover : list == "true";
    const auto state = std::make_shared<State>(
        State{assign_roles(options), with_cas, with_delete, ColdKeys(with_list)});
    if (with_delete && options.replicas == Replicas::kLaggingWithOwnRevisions)
      state->recreated.emplace(options);
    KeyedShape shape;
    if (!with_cas) shape.unused_ops = {f::cas};
    if (!with_delete) shape.unused_ops.push_back(f::delete_);
    if (with_list) shape.added_ops = {f::list};
    shape.on_completion = [state](const Op& op, Nanos now) { state->completed(op, now); };
    shape.other_keys = [state] {
      std::vector<Symbol> keys = state->cold.written();
      if (state->recreated)
        keys.insert(keys.end(), state->recreated->used().begin(), state->recreated->used().end());
      // Its value may be too large to be read in time.
      if (state->reads_large_values) keys.emplace_back(kLargeValueKey);
      keys.insert(keys.begin(), {Symbol(kKeptLargeKey), Symbol(kKeptMediumKey)});
      return keys;
    };
    const auto make = [state](Symbol key, Rng rng) {
      return std::make_unique<GroupLoad>(*state, key, rng);
    };
    return KeyedRun::start(*this, options, make, std::move(shape));
  }
};

}  // namespace
}  // namespace churn

const Workload& churn_workload() {
  static const churn::Churn workload;
  return workload;
}

}  // namespace assay
