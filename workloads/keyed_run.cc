#include "workloads/keyed_run.h"

#include <algorithm>
#include <utility>

#include "workloads/gen/combinators.h"
#include "workloads/intents.h"

namespace assay {
namespace {

Result<void> check_options(const WorkloadOptions& o) {
  if (o.group_size < 1 || o.concurrency < 1 || o.concurrency % o.group_size != 0) {
    return input_error("concurrency: " + std::to_string(o.concurrency) +
                       " workers do not divide into groups of " + std::to_string(o.group_size));
  }
  if (o.ops_per_key_min < 1 || o.ops_per_key_max < o.ops_per_key_min) {
    return input_error("ops_per_key: expected at least 1, found " +
                       std::to_string(o.ops_per_key_min) + " to " +
                       std::to_string(o.ops_per_key_max));
  }
  if (o.processes_per_key < o.group_size) {
    return input_error("processes_per_key: expected at least the group size of " +
                       std::to_string(o.group_size) + ", found " +
                       std::to_string(o.processes_per_key));
  }
  if (o.keys < 0) return input_error("keys: expected 0 or more, found " + std::to_string(o.keys));
  return {};
}

gen::KeysOptions keys_options(const WorkloadOptions& o, bool whole) {
  if (whole)
    return {.group_size = o.group_size,
            .keys = o.keys,
            .ops_min = INT64_MAX / 2,
            .ops_max = INT64_MAX / 2,
            .processes_max = INT32_MAX,
            .prefix = o.key_prefix + "k"};
  return {.group_size = o.group_size,
          .keys = o.keys,
          .ops_min = o.ops_per_key_min,
          .ops_max = o.ops_per_key_max,
          .processes_max = o.processes_per_key,
          .prefix = o.key_prefix + "k"};
}

Op plain_read(Symbol key) {
  Op read;
  read.f = f::read;
  read.key = key;
  return read;
}

// Borrows a generator and reports its completions to KeyedShape::on_completion.
class ObservedLoad final : public Generator {
 public:
  ObservedLoad(Generator& load, const KeyedShape& shape) : load_(load), shape_(shape) {}

  Next next(const Context& context) override { return load_.next(context); }
  void taken(const Context& context, const Next& next) override { load_.taken(context, next); }
  void update(const Context& context, Worker worker, const Op& done) override {
    if (shape_.on_completion) shape_.on_completion(done, context.now);
    load_.update(context, worker, done);
  }

 private:
  Generator& load_;
  const KeyedShape& shape_;
};

}  // namespace

int node_of_worker(Worker worker, int group_size, int nodes) {
  return group_size >= nodes ? worker % group_size % nodes : worker % nodes;
}

int64_t operations_of_key(const WorkloadOptions& options, const Rng& key_stream) {
  return key_stream.stream("operations").between(options.ops_per_key_min, options.ops_per_key_max);
}

int readers_of_group(int group_size) { return group_size / 2; }

Result<void> check_fixed_keys(const WorkloadOptions& options) {
  constexpr int64_t kFixedKeysMax = 1000;
  if (options.keys <= kFixedKeysMax) return check_options(options);
  return input_error("keys: expected at most " + std::to_string(kFixedKeysMax) + ", found " +
                     std::to_string(options.keys));
}

Gen final_reads_of(const WorkloadOptions& options, std::function<std::vector<Symbol>()> keys) {
  return final_operations(options, [keys = std::move(keys)] {
    std::vector<Op> reads;
    for (Symbol key : keys()) {
      if (reads.size() == kFinalKeysMax) break;
      reads.push_back(plain_read(key));
    }
    return reads;
  });
}

Value cas_register_header() {
  return Value::object({{Symbol("model"), Value("cas-register")},
                        {Symbol("initial"), Value()},
                        {Symbol("failed_cas"), Value("observe")},
                        {Symbol("null_read"), Value("value")}});
}

Result<std::unique_ptr<WorkloadRun>> KeyedRun::start(const Workload& workload,
                                                     const WorkloadOptions& options,
                                                     gen::ConcurrentKeys::KeyGenerator make,
                                                     KeyedShape shape) {
  if (auto checked = check_options(options); !checked) return checked.error();
  return std::unique_ptr<WorkloadRun>(
      std::make_unique<KeyedRun>(workload, options, std::move(make), std::move(shape)));
}

KeyedRun::KeyedRun(const Workload& workload, const WorkloadOptions& options,
                   gen::ConcurrentKeys::KeyGenerator make, KeyedShape shape)
    : workload_(workload),
      options_(options),
      shape_(std::move(shape)),
      keys_(keys_options(options, shape_.whole), options.rng.stream("keys"),
            [this, make = std::move(make)](Symbol key, Rng rng) {
              remember_keys();  // one of them is being retired
              return make(key, rng);
            }) {}

std::vector<Symbol> KeyedRun::ops() const {
  std::vector<Symbol> used = workload_.ops();
  for (const Symbol unused : shape_.unused_ops) std::erase(used, unused);
  used.insert(used.end(), shape_.added_ops.begin(), shape_.added_ops.end());
  return used;
}

Gen KeyedRun::load() {
  return gen::on_workers(0, options_.concurrency, std::make_unique<ObservedLoad>(keys_, shape_));
}

Gen KeyedRun::final_reads() {
  const auto looks = [this] {
    std::vector<Op> reads;
    for (const Symbol key : final_keys()) reads.push_back(shape_.last_look ? shape_.last_look(key) : plain_read(key));
    return reads;
  };
  return final_operations(options_, looks, kFinalKeysMax);
}

void KeyedRun::remember_keys() {
  for (Symbol key : keys_.keys_in_use())
    if (remembered_.insert(key).second) used_.push_back(key);
}

std::vector<Symbol> KeyedRun::final_keys() {
  remember_keys();
  std::vector<Symbol> keys = keys_.keys_in_use();
  std::unordered_set<Symbol> seen(keys.begin(), keys.end());
  const auto add = [&](Symbol key) {
    if (seen.insert(key).second) keys.push_back(key);
  };
  if (shape_.other_keys)
    for (Symbol key : shape_.other_keys()) add(key);
  for (Symbol key : used_) add(key);
  return keys;
}

}  // namespace assay
