#include "workloads/recreated_keys.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

constexpr int kScriptsAtOnce = 4;
constexpr Nanos kSpreadPollPause = milliseconds(100);
constexpr Nanos kPauseBetweenScripts = milliseconds(500);  // bounds the number of keys
// Some stores treat a tombstone differently once all nodes have confirmed it.
constexpr Nanos kTombstoneAge = seconds(2);

}  // namespace

RecreatedKeys::RecreatedKeys(const WorkloadOptions& options)
    : rng_(options.rng.stream("recreated keys")) {
  const int nodes = std::max(1, static_cast<int>(options.nodes.size()));
  // Without workers, the options are refused later.
  for (Worker worker = 0; worker < options.concurrency; ++worker) {
    const int node = node_of_.emplace_back(node_of_worker(worker, options.group_size, nodes));
    if (std::ranges::count(nodes_, node) == 0) nodes_.push_back(node);
  }
  for (int i = 0; i < kScriptsAtOnce && !nodes_.empty(); ++i) scripts_.push_back(draw_script({}));
}

RecreatedKeys::Script RecreatedKeys::draw_script(Nanos begin) {
  Script script{.key = Symbol(fmt::format("r{}", used_.size() + 1)), .due = begin};
  used_.push_back(script.key);
  script.steps.push_back({f::write, nodes_[rng_.below(nodes_.size())]});
  add_round(script.steps);
  while (rng_.chance(1, 3)) add_round(script.steps);
  return script;
}

// Half of the rounds need only two nodes, so that they also end while another one is away.
void RecreatedKeys::add_round(std::deque<Step>& steps) {
  std::vector<int> readers = nodes_;
  rng_.shuffle(readers);
  if (readers.size() > 2 && rng_.chance(1, 2)) readers.resize(2);
  for (const int node : readers) steps.push_back({f::read, node});
  steps.push_back({f::delete_, readers.front()});
  for (const int node : readers) steps.push_back({f::read, node});
  const int writer = rng_.chance(1, 4) ? readers.front() : readers.back();
  steps.push_back({f::write, writer, rng_.chance(1, 4) ? kTombstoneAge : Nanos{}});
}

std::optional<Op> RecreatedKeys::due(Worker worker, bool reading, Nanos now, int64_t value) const {
  for (const Script& script : scripts_) {
    const Step& step = script.steps.front();
    if (now >= script.due && step.node == node_of_[worker] && reading == (step.f == f::read))
      return Op{.f = step.f, .key = script.key, .value = step.f == f::write ? value : Value()};
  }
  return std::nullopt;
}

void RecreatedKeys::invoked(const Op& op) {
  const auto script = std::ranges::find(scripts_, op.key, &Script::key);
  if (script == scripts_.end()) return;
  script->due = kNever;
  if (op.f != f::read) script->state = op.value;
}

// A key whose write is lost waits for that value for ever, so no later delete hides the loss. Any
// error ends a script, because its node may be down or refuse such operations.
void RecreatedKeys::completed(const Op& op, Nanos now) {
  const auto script = std::ranges::find(scripts_, op.key, &Script::key);
  if (script == scripts_.end()) return;
  if (op.type == OpType::kOk && op.f == f::read && op.value.normalized() != script->state) {
    script->due = now + kSpreadPollPause;
    return;
  }
  script->steps.pop_front();
  if (op.type != OpType::kOk || script->steps.empty()) {
    *script = draw_script(now + kPauseBetweenScripts);
  } else {
    script->due = now + script->steps.front().pause;
  }
}

}  // namespace assay
