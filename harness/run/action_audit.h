// Runs each action of a run once more, to see that no fault has broken it for good. This follows
// the final reads, because an action may repair what they look for. On the Loop's thread.
//
// What another run has covered (TestSpec::covered) is left out, unless a call failed or a fault met
// the action in this one.
#pragma once

#include <deque>
#include <functional>
#include <set>

#include "checkers/claims/item_id.h"
#include "checkers/history/action_calls.h"
#include "harness/plan/plan.h"

namespace assay {

class ActionAudit {
 public:
  ActionAudit(Loop& loop, const Plan& plan, std::function<bool()> is_over)
      : loop_(loop), plan_(plan), is_over_(std::move(is_over)) {}

  // Takes every call of the run, and returns it as the history should have it.
  ActionCall note(ActionCall call);
  void see(const Op& line);                       // every line of the history
  bool leaves_work() const;                       // for the audit, or for a restore
  std::set<std::string> spared_restores() const;  // by action
  void run(Cluster& cluster, std::function<void()> done);
  bool has_called() const { return !calls_.empty() && calls_.back().in_audit; }
  std::string activity() const;  // for the progress line; empty if none is being called

 private:
  // One action in one group.
  struct Task {
    std::string kind;
    int group = 0;
    std::string selector;  // empty: any node will do
    std::set<int> owed;    // then those on which it has to succeed
    std::deque<int> turns;
    Nanos began = kNever;
    size_t tries = 0;
    bool succeeded = false;
    bool is_declared = false;  // with `once`
  };

  bool is_spared(const std::string& kind, const ItemId& item) const;
  bool needs_audit(const std::string& kind) const;
  void add_tasks(const Nemesis& action);
  Nanos patience_with(const Task& task) const;
  void next();
  void ended(int node, bool succeeded);

  Loop& loop_;
  const Plan& plan_;
  const std::function<bool()> is_over_;
  Rng rng_ = plan_.rng().stream("action audit");
  Cluster* cluster_ = nullptr;
  std::function<void()> done_;
  std::vector<ActionCall> calls_;
  std::deque<Task> tasks_;
  std::set<std::string> in_force_, suspect_;  // kinds; the latter were met by another, or failed
};

}  // namespace assay
