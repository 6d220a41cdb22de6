#include "targets/backends/cluster/member_changes.h"

#include <algorithm>
#include <utility>

#include "checkers/history/formatting.h"
#include "targets/api/learner_membership.h"

namespace assay {
namespace {

constexpr Nanos kChangeRetry = milliseconds(200);

}  // namespace

// Advances a node's progress to a goal, one request at a time.
class MemberChanges::Change : public std::enable_shared_from_this<Change> {
 public:
  Change(MemberChanges& changes, std::shared_ptr<MemberHosts> hosts, int node, Stage goal,
         Nanos timeout, Callback<Effect> done)
      : changes_(changes),
        hosts_(std::move(hosts)),
        member_(changes.layout_.nodes[node]),
        progress_(changes.progress_[node]),
        goal_(goal),
        limit_(changes.loop_.now() + timeout),
        done_(std::move(done)) {}

  void step_after(Nanos pause) {
    changes_.loop_.at(changes_.loop_.now() + pause, [self = shared_from_this()] { self->step(); });
  }

 private:
  void step() {
    if (progress_.stage >= goal_) return succeed();
    if (hosts_->is_closing() || changes_.loop_.now() >= limit_) return give_up();
    switch (progress_.stage) {
      case Stage::kLeaving:
        return leave();
      case Stage::kRemoved:
        return wipe();
      case Stage::kWiped:
        return add();
      case Stage::kAdded:
      case Stage::kJoined:
        return join();
    }
  }

  void leave() {
    if (progress_.confirmed.size() == staying()) return enter(Stage::kRemoved);
    ask_next([this](const Contact& contact, bool listed) {
      if (!listed) return confirm(contact);
      if (!progress_.confirmed.empty()) return retry(contact.info.name + " still lists it");
      changes_.membership_.remove(
          contact, member_, [self = shared_from_this(), by = contact.info.name](const auto& sent) {
            self->retry(by + (sent ? " accepted the removal, but still lists it"
                                   : ": " + sent.error().message));
          });
    });
  }

  void wipe() {
    hosts_->wipe(member_.index, [self = shared_from_this()](const Result<void>& wiped) {
      wiped ? self->enter(Stage::kWiped) : self->retry(wiped.error().message);
    });
  }

  void add() {
    if (changes_.membership_.join_order() == JoinOrder::kStartFirst && !is_up()) return start();
    ask_next([this](const Contact& contact, bool listed) {
      if (listed) return enter(Stage::kAdded);  // by a request whose answer was lost
      changes_.membership_.add(
          contact, member_, [self = shared_from_this(), by = contact.info.name](const auto& sent) {
            sent ? self->enter(Stage::kAdded) : self->retry(by + ": " + sent.error().message);
          });
    });
  }

  void join() {
    if (!is_up()) return start();
    if (progress_.confirmed.size() == staying() + 1) {
      progress_.stage = Stage::kJoined;
      return succeed();  // at once, while the node is known to run
    }
    ask_next([this](const Contact& contact, bool listed) {
      listed ? confirm(contact) : promote(contact);
    });
  }

  void promote(const Contact& contact) {
    auto* learners = dynamic_cast<LearnerMembership*>(&changes_.membership_);
    if (learners == nullptr || !progress_.confirmed.empty())
      return retry(contact.info.name + " does not list it");
    learners->promote(contact, member_,
                      [self = shared_from_this(), by = contact.info.name](const auto& sent) {
                        self->promoted_ |= sent.ok();
                        self->retry(by + (sent ? " accepted the promotion, but does not list it"
                                               : ": " + sent.error().message));
                      });
  }

  void start() {
    hosts_->start_joining(member_.index, [self = shared_from_this()](const Result<Effect>& seen) {
      if (seen && seen->bit) return self->step_after(Nanos{});
      self->retry(seen ? seen->evidence : seen.error().message);
    });
  }

  // Asks the next member that has not confirmed the change whether it lists the node.
  void ask_next(std::function<void(const Contact&, bool listed)> then) {
    do {
      asked_ = (asked_ + 1) % static_cast<int>(changes_.layout_.nodes.size());
    } while (
        progress_.confirmed.contains(asked_) ||
        (changes_.is_out(asked_) && (asked_ != member_.index || progress_.stage != Stage::kAdded)));
    const Contact contact{changes_.loop_, changes_.layout_, changes_.layout_.nodes[asked_],
                          hosts_->agent(asked_)};
    if (!hosts_->has_process(asked_)) return retry(contact.info.name + " is not running");
    changes_.membership_.list(contact, [self = shared_from_this(), contact, then = std::move(then)](
                                           const Result<std::set<int>>& members) {
      if (!members || self->hosts_->is_closing())
        return self->retry(contact.info.name + ": " + (members ? "" : members.error().message));
      // A list that lacks other members too would confirm any removal.
      const size_t others =
          std::ranges::count_if(*members, [&](int node) { return !self->changes_.is_out(node); });
      if (others != self->staying())
        return self->retry(fmt::format("{} lists only {} of the {} other members",
                                       contact.info.name, others, self->staying()));
      then(contact, members->contains(self->member_.index));
    });
  }

  size_t staying() const { return changes_.layout_.nodes.size() - changes_.progress_.size(); }
  bool is_up() const { return hosts_->has_process(member_.index); }

  void confirm(const Contact& contact) {
    progress_.confirmed.insert(contact.info.index);
    step_after(Nanos{});
  }
  void enter(Stage stage) {
    progress_ = {stage};
    step_after(Nanos{});
  }
  void retry(std::string why) {
    last_obstacle_ = std::move(why);
    step_after(kChangeRetry);
  }

  void succeed() {
    if (goal_ != Stage::kJoined)
      return done_(Effect{true, true, "no other member lists " + member_.name + " any more"});
    changes_.progress_.erase(member_.index);
    done_(Effect{true, true,
                 fmt::format("{} joined with no data, {}and every member lists it", member_.name,
                             promoted_ ? "was promoted from learner, " : "")});
  }

  void give_up() {
    const char* missing = progress_.stage == Stage::kLeaving   ? "removed"
                          : progress_.stage == Stage::kRemoved ? "wiped"
                                                               : "added";
    done_(Effect{false, false,
                 fmt::format("{} was not {}: {}", member_.name, missing, last_obstacle_)});
  }

  MemberChanges& changes_;
  const std::shared_ptr<MemberHosts> hosts_;
  const NodeInfo& member_;
  Progress& progress_;
  const Stage goal_;
  const Nanos limit_;
  const Callback<Effect> done_;
  int asked_ = -1;
  bool promoted_ = false;
  std::string last_obstacle_ = "the run has ended";
};

void MemberChanges::check_list(const std::shared_ptr<MemberHosts>& hosts, Callback<void> done,
                               int tries) {
  const Contact contact{loop_, layout_, layout_.nodes.front(), hosts->agent(0)};
  membership_.list(contact, [this, hosts, tries, done = std::move(done)](const auto& members) {
    const size_t all = layout_.nodes.size();
    if (members && members->size() == all) return done({});
    if (tries > 1 && !hosts->is_closing())
      return loop_.at(loop_.now() + seconds(1),
                      [this, hosts, done, tries] { check_list(hosts, done, tries - 1); });
    done(environment_error(
        fmt::format("cannot list the members on {}: {}", layout_.nodes.front().name,
                    members ? fmt::format("expected {}, found {}", all, members->size())
                            : members.error().message)));
  });
}

void MemberChanges::remove(std::shared_ptr<MemberHosts> hosts, int node, Nanos timeout,
                           Callback<Effect> done) {
  std::make_shared<Change>(*this, std::move(hosts), node, Stage::kRemoved, timeout, std::move(done))
      ->step_after(Nanos{});
}

void MemberChanges::propose_removal(const std::shared_ptr<MemberHosts>& hosts, int node, int via,
                                    Callback<Effect> done) {
  progress_.try_emplace(node);
  const Contact contact{loop_, layout_, layout_.nodes[via], hosts->agent(via)};
  const std::string asked =
      fmt::format("{} was asked to remove {}: ", contact.info.name, layout_.nodes[node].name);
  membership_.remove(contact, layout_.nodes[node],
                     [hosts, via, asked, done = std::move(done)](const Result<void>& sent) {
                       done(Effect{true, hosts->has_process(via),
                                   asked + (sent ? "accepted" : sent.error().message)});
                     });
}

Layout MemberChanges::members_with(int node) const {
  Layout members = layout_;
  for (const auto& [other, progress] : progress_)
    if (other != node && (progress.stage == Stage::kRemoved || progress.stage == Stage::kWiped))
      members.removed.insert(other);
  return members;
}

void MemberChanges::lose_data(const std::shared_ptr<MemberHosts>& hosts, int node,
                              Callback<Effect> done) {
  progress_.try_emplace(node);
  hosts->wipe(node, [name = layout_.nodes[node].name, done = std::move(done)](const auto& wiped) {
    if (!wiped) return done(Effect{false, false, wiped.error().message});
    done(Effect{true, true, name + " was killed and its data deleted"});
  });
}

void MemberChanges::rejoin(std::shared_ptr<MemberHosts> hosts, int node, Nanos timeout,
                           Callback<Effect> done) {
  if (!is_out(node)) return loop_.post([done = std::move(done)] { done(Effect{true, false, ""}); });
  std::make_shared<Change>(*this, std::move(hosts), node, Stage::kJoined, timeout, std::move(done))
      ->step_after(Nanos{});
}

}  // namespace assay
