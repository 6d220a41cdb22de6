#include "harness/run/action_audit.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/items.h"
#include "harness/plan/recovery.h"
#include "nemesis/victims.h"

namespace assay {

ActionCall ActionAudit::note(ActionCall call) {
  call.in_audit = cluster_ != nullptr;
  if (!call.is_done()) suspect_.insert(call.kind);
  return calls_.emplace_back(std::move(call));
}

// An action counts as under way until its stop, because its work may outlast the call.
void ActionAudit::see(const Op& line) {
  if (line.process != kNemesis) return;
  if (line.value.bool_or("healed", false)) in_force_.erase(std::string(stopped_fault(line.f)));
  if (const std::string_view kind = started_fault(line.f); !kind.empty()) in_force_.emplace(kind);
  if (in_force_.size() > 1) suspect_.insert(in_force_.begin(), in_force_.end());
}

bool ActionAudit::is_spared(const std::string& kind, const ItemId& item) const {
  return is_covered(plan_, item) && !suspect_.contains(kind);
}

// The audit may have to supply the backup for a restore.
bool ActionAudit::needs_audit(const std::string& kind) const {
  return !is_spared(kind, {ItemKind::kAction, kind}) ||
         (plan_.fill.backups.contains(kind) && !is_spared(kind, item::restore(kind)));
}

bool ActionAudit::leaves_work() const {
  return std::ranges::any_of(calls_,
                             [this](const ActionCall& call) { return needs_audit(call.kind); });
}

std::set<std::string> ActionAudit::spared_restores() const {
  std::set<std::string> kinds;
  for (const auto& [kind, claims] : plan_.fill.backups)
    if (is_spared(kind, item::restore(kind))) kinds.insert(kind);
  return kinds;
}

void ActionAudit::run(Cluster& cluster, std::function<void()> done) {
  cluster_ = &cluster;
  done_ = std::move(done);
  for (const auto& fault : plan_.own_faults)
    if (needs_audit(std::string(fault->kind()))) add_tasks(*fault);
  next();
}

void ActionAudit::add_tasks(const Nemesis& action) {
  const Topology& topology = cluster_->topology();
  const FaultTraits traits = action.traits();
  std::set<int> nodes;  // where its last call failed
  int last = -1;
  for (const ActionCall& call : calls_) {
    if (call.kind != action.kind()) continue;
    if (call.is_done() && traits.runs_once()) return;
    nodes.insert(last = topology.index_of(call.node));
    if (call.is_done()) nodes.erase(last);
  }
  if (last < 0) return;
  if (nodes.empty()) nodes = {last};
  if (traits.runs_once() || traits.rebuilds()) nodes = {*nodes.begin()};

  std::string selector(action.deck().front());
  for (const PlannedFault& planned : plan_.faults)
    if (planned.nemesis == &action && !planned.shapes.empty()) selector = planned.shapes.front();
  selector.erase(0, selector.find('.') + 1);  // the group
  if (!is_about_leader(selector) && !listed_nodes(selector, cluster_->nodes())) selector.clear();
  if (selector == "elected") selector = "leader";

  for (int group = 0; group < topology.group_count(); ++group) {
    Task task{.kind = std::string(action.kind()),
              .group = group,
              .selector = selector,
              .is_declared = traits.action && traits.action->once.has_value()};
    for (const int node : topology[group].nodes()) {
      if (nodes.contains(node)) {
        task.owed.insert(node);
        task.turns.push_front(node);
      } else if (!traits.runs_once() && !traits.rebuilds()) {
        task.turns.push_back(node);
      }
    }
    if (!task.owed.empty()) tasks_.push_back(std::move(task));
  }
}

// A correct store may refuse an action until the lease of an interrupted call has expired, or until
// it has warmed up. That is waited for wherever a failure could count against it.
Nanos ActionAudit::patience_with(const Task& task) const {
  constexpr Nanos kBeyondUsualLeases = seconds(70);
  const auto successes = std::ranges::count_if(
      calls_, [&](const ActionCall& call) { return call.kind == task.kind && call.is_done(); });
  const bool worked_there = std::ranges::any_of(calls_, [&](const ActionCall& call) {
    return call.kind == task.kind && call.is_done() &&
           task.owed.contains(cluster_->topology().index_of(call.node));
  });
  const bool may_count = task.is_declared || (successes > 1 && (!task.succeeded || worked_there));
  return std::max(recovery_times(plan_).audit.timeout, may_count ? kBeyondUsualLeases : Nanos{});
}

std::string ActionAudit::activity() const {
  if (tasks_.empty()) return "";
  const Task& task = tasks_.front();
  const Nanos left = std::min(task.began, loop_.now()) + patience_with(task) - loop_.now();
  return fmt::format("calling {} again, for up to {} s more", task.kind,
                     std::max<int64_t>(left / seconds(1), 1));
}

void ActionAudit::next() {
  if (tasks_.empty() || is_over_()) return done_();
  Task& task = tasks_.front();
  task.began = std::min(task.began, loop_.now());
  const int node = task.selector.empty()
                       ? task.turns.front()
                       : choose_victims(task.selector, *cluster_, rng_, task.group).front();
  CustomFaultControl& control = *cluster_->custom_faults();
  control.begin_own(
      task.kind, node, [this, &control, kind = task.kind, node](const Result<Effect>& ran) {
        control.end_own(kind, node,
                        [this, node, succeeded = ran && ran->bit](const Result<Effect>&) {
                          ended(node, succeeded);
                        });
      });
}

// Until it has succeeded somewhere, the other nodes take turns too: it may need a certain one.
void ActionAudit::ended(int node, bool succeeded) {
  constexpr Nanos kPause = milliseconds(500);  // also for a crash that the action causes
  Task& task = tasks_.front();
  task.succeeded |= succeeded;
  if (succeeded)
    std::erase_if(task.owed, [&](int owed) { return owed == node || !task.selector.empty(); });
  std::rotate(task.turns.begin(), task.turns.begin() + 1, task.turns.end());
  if (task.succeeded)
    std::erase_if(task.turns, [&](int other) { return !task.owed.contains(other); });
  const bool tried_all = ++task.tries >= task.turns.size() || !task.selector.empty();
  const Nanos pause = kPause + (loop_.now() - task.began) / 10;
  if (task.owed.empty() || (tried_all && loop_.now() >= task.began + patience_with(task)))
    tasks_.pop_front();
  loop_.at(loop_.now() + pause, [this] { next(); });
}

}  // namespace assay
