#include "targets/adapters/memory.h"

#include <algorithm>

#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "targets/adapters/memory_store.h"

namespace assay {
namespace {

using Settings = MemorySettings;
using Store = MemoryStore;

constexpr Nanos kWatchLook = milliseconds(20);  // how often a watch looks at the log

class MemoryClient : public Client {
 public:
  MemoryClient(Loop& loop, std::shared_ptr<Store> store) : loop_(loop), store_(std::move(store)) {}

  void invoke(const Op& op, std::function<void(Op)> done) override {
    if (op.f == f::watch) return watch(op, std::move(done));
    const Settings& settings = store_->settings();
    if (settings.latency_us == 0 && settings.unknown_percent == 0) {
      loop_.post(
          [done = std::move(done), op = store_->apply(op)]() mutable { done(std::move(op)); });
      return;
    }
    const Nanos effect = loop_.now() + part_of_latency();
    const Nanos answer = effect + part_of_latency();
    if (store_->rng().chance(settings.unknown_percent, 100)) return lose(op, effect, answer, done);
    loop_.at(effect, [op, answer, done = std::move(done), store = store_, &loop = loop_] {
      loop.at(answer, [done, op = store->apply(op)] { done(op); });
    });
  }

 private:
  void watch(const Op& op, std::function<void(Op)> done) {
    const auto wish = watch_wish(op.value);
    ASSAY_CHECK(wish, "a watch of %s", op.value.to_json().c_str());
    look(loop_, store_, std::make_shared<MemoryWatch>(store_->begin_watch(*wish)),
         loop_.now() + wish->span, op, std::move(done));
  }
  static void look(Loop& loop, std::shared_ptr<Store> store, std::shared_ptr<MemoryWatch> watch,
                   Nanos end, const Op& op, std::function<void(Op)> done) {
    const Nanos next = std::min(end, loop.now() + kWatchLook);
    loop.at(next, [&loop, store, watch, end, op, done = std::move(done)]() mutable {
      store->follow(*watch);
      if (!watch->over && loop.now() < end)
        return look(loop, std::move(store), std::move(watch), end, op, std::move(done));
      Op completed = complete(op, OpType::kOk);
      completed.value = to_value(watch->seen);
      done(std::move(completed));
    });
  }

  Nanos part_of_latency() {
    return microseconds(store_->rng().between(0, store_->settings().latency_us));
  }

  // The answer is lost; half of these take effect, some of them long afterwards.
  void lose(const Op& op, Nanos effect, Nanos answer, std::function<void(Op)> done) {
    if (store_->rng().chance(1, 2)) {
      loop_.at(effect + milliseconds(store_->rng().between(0, 50)),
               [store = store_, op] { store->apply(op); });
    }
    loop_.at(answer, [done = std::move(done), op] {
      done(complete(op, OpType::kInfo, {Symbol("unknown"), "the response was lost", {}}));
    });
  }

  Loop& loop_;
  std::shared_ptr<Store> store_;
};

class MemoryTarget : public Target {
 public:
  MemoryTarget(const Settings& settings, uint64_t seed)
      : store_(std::make_shared<Store>(settings, seed)) {}

  std::string_view name() const override { return "memory"; }
  Claims claims() const override {
    return {.watch = true, .durable = Durability::kNone, .value_bytes_max = 1 << 20};
  }
  std::vector<Symbol> ops() const override {
    return {f::read,        f::write, f::cas,   f::delete_,
            f::list,        f::txn,   f::watch, f::compact};
  }
  std::vector<std::string> binaries(const Layout&) const override { return {}; }
  void open_client(Loop& loop, const NodeInfo&, Callback<std::unique_ptr<Client>> done) override {
    loop.post([&loop, store = store_, done = std::move(done)] {
      done(std::unique_ptr<Client>(std::make_unique<MemoryClient>(loop, store)));
    });
  }
  void status(Loop& loop, const NodeInfo&, Callback<Value> done) override {
    loop.post([done = std::move(done)] { done(environment_error("no nodes")); });
  }
  void chain(Loop& loop, const NodeInfo&, int64_t, Callback<Value> done) override {
    loop.post([done = std::move(done)] { done(Value()); });
  }
  std::string_view log_finding(std::string_view) const override { return ""; }

 private:
  std::shared_ptr<Store> store_;
};

class MemoryBroker final : public MemoryTarget {
 public:
  MemoryBroker(const Settings& settings, uint64_t seed)
      : MemoryTarget(settings, seed), delivery_(settings.delivery) {}

  std::string_view name() const override { return "memory-broker"; }
  Claims claims() const override {
    return {.guarded_write = false,
            .orderable = false,
            .durable = Durability::kNone,
            .value_bytes_max = 1 << 20,
            .delivery = delivery_, .fifo = true, .redelivery_time = seconds(1)};
  }
  std::vector<Symbol> ops() const override {
    return {f::log_append, f::log_poll, f::enqueue, f::dequeue, f::ack};
  }

 private:
  const Delivery delivery_;
};

Settings common_settings(SettingsReader& reader) {
  return {.latency_us = reader.number("latency-us", 0, 10'000'000),
          .unknown_percent = reader.number("unknown-percent", 0, 100),
          .lost_writes = reader.number("lost-writes", 0, INT32_MAX)};
}

std::vector<SettingInfo> with_common_options(std::vector<SettingInfo> options) {
  options.insert(options.begin(),
                 {{"latency-us", "1000", "mean operation latency in microseconds (the maximum is twice this)"},
                  {"unknown-percent", "0", "percentage of operations whose response is lost"}});
  return options;
}

Result<std::unique_ptr<Target>> make_broker(const TargetInfo::Settings& given, uint64_t seed) {
  SettingsReader reader("memory-broker", given, memory_broker_target().options);
  Settings settings = common_settings(reader);
  settings.repeated_dequeues = reader.number("repeated-dequeues", 0, INT32_MAX);
  const std::string delivery = reader.one_of("delivery", {"at-least-once", "at-most-once"});
  settings.delivery = parse_delivery(delivery).value_or(settings.delivery);
  if (reader.mistake()) return *reader.mistake();
  return std::unique_ptr<Target>(std::make_unique<MemoryBroker>(settings, seed));
}

Result<std::unique_ptr<Target>> make(const TargetInfo::Settings& given, uint64_t seed) {
  SettingsReader reader("memory", given, memory_target().options);
  Settings settings = common_settings(reader);
  settings.stale_reads = reader.number("stale-reads", 0, INT32_MAX);
  settings.blind_cas = reader.number("blind-cas", 0, INT32_MAX);
  settings.watch_from_now = reader.number("watch-from-now", 0, INT32_MAX);
  if (reader.mistake()) return *reader.mistake();
  return std::unique_ptr<Target>(std::make_unique<MemoryTarget>(settings, seed));
}

}  // namespace

TargetInfo memory_target() {
  return {.name = "memory",
          .summary = "a linearizable map inside Assay, for its own tests",
          .options = with_common_options({
                  {"stale-reads", "0", "one read in N returns the previous value", true},
                  {"lost-writes", "0", "one acknowledged write in N is lost", true},
                  {"blind-cas", "0", "one failing cas in N is applied anyway", true},
                  {"watch-from-now", "0",
                   "one watch in N ignores its start revision", true},
              }),
          .make = make};
}

TargetInfo memory_broker_target() {
  return {.name = "memory-broker",
          .summary = "logs and queues inside Assay, for the tests of their workloads",
          .options = with_common_options(
              {{"delivery", "at-least-once", "what its queues promise: at-least-once or at-most-once"},
               {"lost-writes", "0", "one acknowledged record or message in N is lost", true},
               {"repeated-dequeues", "0", "one dequeue in N returns the previous message again", true}}),
          .make = make_broker};
}

}  // namespace assay
