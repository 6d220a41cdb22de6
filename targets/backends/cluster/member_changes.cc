#include "targets/backends/cluster/member_changes.h"

#include <algorithm>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/history/action_calls.h"
#include "targets/api/learner_membership.h"

namespace assay {
namespace {

constexpr Nanos kChangeRetry = milliseconds(200);
constexpr Nanos kAddAgainAfter = seconds(2);  // a list may leave out a member that catches up
constexpr Nanos kSamplesLag = seconds(5);
constexpr int kListAttemptsMax = 16;
// A cluster that has just formed may still be promoting, or even adding.
constexpr int kEqualWholeLists = 3, kEqualPartialLists = 8;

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
    if (hosts_->is_closing() || changes_.loop_.now() >= limit_) return time_out();
    switch (progress_.stage) {
      case Stage::kLeaving:
        return leave();
      case Stage::kRemoved:
        return progress_.stopped || !changes_.membership_.is_observed() ? wipe() : stop();
      case Stage::kWiped:
        return add();
      case Stage::kAdded:
      case Stage::kJoined:
        return join();
    }
  }

  void leave() {
    if (is_confirmed()) return enter(Stage::kRemoved);
    ask_next([this](const Contact& contact, const MemberList& list) {
      if (list.contains(member_.index)) {
        if (note_dissent(contact)) return remove(contact, "still lists it");
        return retry(contact.info.name + " still lists it");
      }
      // A list that leaves out other members may leave out this one too.
      const bool is_complete =
          changes_.lists_non_voters_ &&
          std::ranges::all_of(staying(), [&](int node) { return list.contains(node); });
      is_complete || progress_.accepted ? confirm(contact, list)
                                        : remove(contact, "has not confirmed it");
    });
  }

  void remove(const Contact& asked, const std::string& obstacle) {
    const Removal way = changes_.membership_.removal();
    if (way == Removal::kByItself && !is_up()) return start();
    // If it cannot leave, as when it is cut off, the others remove it.
    const bool leaves =
        way == Removal::kByItself || (way == Removal::kByEither && is_up() && removals_++ % 2 == 0);
    const Contact contact = leaves ? hosts_->contact(member_.index) : asked;
    changes_.membership_.remove(
        contact, member_,
        [self = shared_from_this(), by = contact.info.name, obstacle](const auto& sent) {
          self->progress_.accepted |= sent.ok();
          self->retry(
              by + (sent ? " accepted the removal, but " + obstacle : ": " + sent.error().message));
        });
  }

  // A node that kept running may have joined again by itself. Its vote would then outlast its data,
  // so the removal is confirmed once more when it can no longer do that.
  void stop() {
    hosts_->stop(member_.index, [self = shared_from_this()](const Result<Effect>& killed) {
      if (!killed) return self->retry(killed.error().message);
      self->progress_.stopped = true;
      self->enter(Stage::kLeaving);
      self->progress_.accepted = self->changes_.membership_.removal() == Removal::kByItself;
    });
  }

  void wipe() {
    hosts_->wipe(member_.index, [self = shared_from_this()](const Result<void>& wiped) {
      wiped ? self->enter(Stage::kWiped) : self->retry(wiped.error().message);
    });
  }

  void add() {
    if (changes_.membership_.join_order() == JoinOrder::kStartFirst && !is_up()) return start();
    ask_next([this](const Contact& contact, const MemberList& list) {
      // By a request whose answer was lost.
      list.contains(member_.index) ? enter(Stage::kAdded) : add_at(contact);
    });
  }

  void add_at(const Contact& contact) {
    progress_.adds_from = changes_.loop_.now() + kChangeRetry / 2;
    changes_.membership_.add(contact, member_,
                             [self = shared_from_this(), by = contact.info.name](const auto& sent) {
                               if (!sent) return self->retry(by + ": " + sent.error().message);
                               self->add_again_ = self->changes_.loop_.now() + kAddAgainAfter;
                               self->enter(Stage::kAdded);
                             });
  }

  void join() {
    // Between its starts the members are asked, because it may exit for not being one of them.
    if (!is_up() && (!std::exchange(start_failed_, false) || is_confirmed())) return start();
    if (is_confirmed()) {
      progress_.stage = Stage::kJoined;
      return succeed();  // at once, while the node is known to run
    }
    ask_next([this](const Contact& contact, const MemberList& list) {
      const bool is_listed = list.contains(member_.index);
      // The store chooses whom to promote, so only the number of voters has to be restored.
      const size_t others_out = changes_.progress_.size() - 1;
      if ((is_listed || !changes_.lists_non_voters_) &&
          list.voters.size() + others_out >= changes_.usual_voters_)
        return confirm(contact, list);
      const bool is_lost = note_dissent(contact);
      if (is_listed) return promote(contact, list);
      if (is_lost && changes_.loop_.now() >= add_again_) return add_at(contact);
      retry(is_up() ? contact.info.name + " does not list it" : last_obstacle_);
    });
  }

  void promote(const Contact& contact, const MemberList& list) {
    auto* learners = dynamic_cast<LearnerMembership*>(&changes_.membership_);
    if (learners == nullptr || list.voters.contains(member_.index))
      return retry(fmt::format("{} lists only {} of {} voters", contact.info.name,
                               list.voters.size(), changes_.usual_voters_));
    learners->promote(contact, member_,
                      [self = shared_from_this(), by = contact.info.name](const auto& sent) {
                        self->promoted_ |= sent.ok();
                        self->retry(by + (sent ? " accepted the promotion, but does not list it"
                                               : ": " + sent.error().message));
                      });
  }

  void start() {
    if (std::exchange(has_started_, true) && hosts_->has_crashed(member_.index))
      return give_up_on(member_.index);
    progress_.adds_from = changes_.loop_.now() + kAddAgainAfter;
    hosts_->start_joining(member_.index, [self = shared_from_this()](const Result<Effect>& seen) {
      if (seen && seen->bit) return self->step_after(Nanos{});
      self->start_failed_ = true;
      self->retry(seen ? seen->evidence : seen.error().message);
    });
  }

  // The voters of the latest list that shows the change, as far as they have yet to show it
  // themselves; without such a list, every node that stays.
  std::vector<int> awaited() const {
    if (agreed_.voters.empty()) return staying();
    std::vector<int> nodes(agreed_.voters.begin(), agreed_.voters.end());
    std::erase_if(nodes, [this](int node) {
      return progress_.confirmed.contains(node) || (changes_.is_out(node) && node != member_.index);
    });
    return nodes;
  }

  void ask_next(std::function<void(const Contact&, const MemberList&)> then) {
    const std::vector<int> nodes = awaited();
    const auto next = std::ranges::upper_bound(nodes, asked_);
    asked_ = next == nodes.end() ? nodes.front() : *next;
    ++asked_since_agreement_;
    if (asked_ != member_.index && hosts_->has_crashed(asked_)) return give_up_on(asked_);
    const Contact contact = hosts_->contact(asked_);
    if (!hosts_->has_process(asked_))
      return retry(is_up() || asked_ != member_.index ? contact.info.name + " is not running"
                                                      : last_obstacle_);
    changes_.list(contact, [self = shared_from_this(), contact,
                            then = std::move(then)](const Result<MemberList>& list) {
      if (!list || self->hosts_->is_closing())
        return self->retry(contact.info.name + ": " + (list ? "" : list.error().message));
      if (list->voters.contains(contact.info.index)) return then(contact, *list);
      // It may not replicate, and then knows an old list or none.
      self->agreed_ = {};
      self->retry(contact.info.name + " does not list itself as a voter");
    });
  }

  std::vector<int> staying() const {
    std::vector<int> nodes = changes_.nodes_.nodes();
    std::erase_if(nodes, [this](int node) { return changes_.is_out(node); });
    return nodes;
  }
  bool is_up() const { return hosts_->has_process(member_.index); }
  bool is_confirmed() const { return awaited().empty(); }

  void confirm(const Contact& contact, const MemberList& list) {
    progress_.confirmed.insert(contact.info.index);
    agreed_ = list;
    asked_since_agreement_ = 0;
    step_after(Nanos{});
  }
  // What others have shown may since have been rolled back, so they are asked again. Returns
  // whether the change is to be sent. A contact that only lags could deliver it after a later one.
  bool note_dissent(const Contact& contact) {
    progress_.confirmed.clear();
    agreed_ = {};
    return asked_since_agreement_ >= staying().size() ||
           hosts_->leader(changes_.group_) == contact.info.index;
  }
  void enter(Stage stage) {
    if (stage == Stage::kRemoved) ++changes_.generation_;
    progress_ = {.stage = stage, .stopped = progress_.stopped};
    agreed_ = {};
    step_after(Nanos{});
  }
  void retry(std::string why) {
    progress_.adds_from = kNever;
    last_obstacle_ = std::move(why);
    step_after(kChangeRetry);
  }

  void succeed() {
    if (goal_ != Stage::kJoined)
      return done_(Effect{true, true, "no other member lists " + member_.name + " any more"});
    changes_.progress_.erase(member_.index);
    ++changes_.generation_;
    const bool votes = agreed_.voters.contains(member_.index);
    changes_.joined_[member_.index] = {changes_.loop_.now(), votes};
    if (!votes)
      return done_(
          Effect{true, true,
                 member_.name +
                     (agreed_.contains(member_.index)
                          ? " joined with no data and no vote"
                          : " was added with no data and responds; the list names only voters")});
    done_(Effect{true, true,
                 fmt::format("{} joined with no data, {}and every member lists it", member_.name,
                             promoted_ ? "was promoted from learner, " : "")});
  }

  // The crash is the finding, so the change does not count as one that hangs.
  void give_up_on(int crashed) {
    last_obstacle_ = changes_.layout_.nodes[crashed].name + " has crashed";
    give_up(ActionOutcome::kFailed);
  }

  void time_out() {
    const bool hangs = progress_.stage >= Stage::kWiped && !hosts_->is_closing();
    give_up(hangs ? ActionOutcome::kTimedOut : ActionOutcome::kFailed);
  }

  void give_up(ActionOutcome outcome) {
    const char* missing = progress_.stage == Stage::kLeaving   ? "removed"
                          : progress_.stage == Stage::kRemoved ? "wiped"
                                                               : "added";
    done_(
        Effect{.evidence = fmt::format("{} was not {}: {}", member_.name, missing, last_obstacle_),
               .outcome = outcome});
  }

  MemberChanges& changes_;
  const std::shared_ptr<MemberHosts> hosts_;
  const NodeInfo& member_;
  Progress& progress_;
  const Stage goal_;
  const Nanos limit_;
  const Callback<Effect> done_;
  int asked_ = -1;
  int removals_ = 0;
  size_t asked_since_agreement_ = changes_.nodes_.size;
  MemberList agreed_;
  Nanos add_again_;
  bool has_started_ = false, start_failed_ = false;
  bool promoted_ = false;
  std::string last_obstacle_ = "the run has ended";
};

void MemberChanges::list(const Contact& contact, Callback<MemberList> done) const {
  membership_.list(contact, [group = nodes_, done = std::move(done)](Result<MemberList> list) {
    if (list)
      for (std::set<int>* nodes : {&list->voters, &list->non_voters})
        std::erase_if(*nodes, [&](int node) { return !group.contains(node); });
    done(std::move(list));
  });
}

bool MemberChanges::is_being_added(int node) const {
  const Progress& progress = progress_.at(node);
  return progress.stage >= Stage::kAdded ||
         (progress.stage == Stage::kWiped && loop_.now() >= progress.adds_from);
}

std::optional<bool> MemberChanges::vote_of_newcomer(int node) const {
  const auto joined = joined_.find(node);
  if (joined == joined_.end() || is_out(node) || loop_.now() >= joined->second.time + kSamplesLag)
    return std::nullopt;
  return joined->second.votes;
}

// The voters are asked in turn, which shows up a list that depends on who prints it.
void MemberChanges::check_list(const std::shared_ptr<MemberHosts>& hosts,
                               const Callback<void>& done, int attempt) {
  if (attempt == 0) have_all_voted_ = false;
  const std::set<int>& voters = first_list_.voters;
  const int node = voters.empty() ? nodes_.first + attempt % nodes_.size
                                  : *std::next(voters.begin(), attempt % std::ssize(voters));
  list(hosts->contact(node), [this, hosts, node, attempt, done](const Result<MemberList>& members) {
    equal_lists_ = members && *members == first_list_ ? equal_lists_ + 1 : 1;
    first_list_ = members ? *members : MemberList();
    const size_t all = nodes_.size,
                 listed = first_list_.voters.size() + first_list_.non_voters.size();
    usual_voters_ = first_list_.voters.size();
    lists_non_voters_ = listed == all;
    const bool is_plausible = usual_voters_ >= (lists_non_voters_ ? 1 : 3);
    const bool has_settled =
        equal_lists_ >= (lists_non_voters_ ? kEqualWholeLists : kEqualPartialLists);
    // A store that moves a vote may let all nodes vote for a moment.
    const bool is_known = usual_voters_ == all && !membership_.is_observed();
    have_all_voted_ |= usual_voters_ == all;
    if (is_known || (is_plausible && has_settled)) return done({});
    if (attempt + 1 < kListAttemptsMax && !hosts->is_closing())
      return loop_.at(loop_.now() + milliseconds(600),
                      [this, hosts, done, attempt] { check_list(hosts, done, attempt + 1); });
    if (have_all_voted_) {  // the lists never settled, so the one that named every node counts
      usual_voters_ = all;
      lists_non_voters_ = true;
      return done({});
    }
    done(environment_error(fmt::format(
        "cannot list the members on {}: {}", layout_.nodes[node].name,
        !members       ? members.error().message
        : is_plausible ? "expected the same list on every voter, found different ones"
                       : fmt::format("expected {}{}, found {}", all,
                                     all > 3 ? ", or at least 3 voters" : "", usual_voters_))));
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
  if (membership_.removal() == Removal::kByItself) via = node;
  const Contact contact = hosts->contact(via);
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
  members.joining = true;
  for (const auto& [other, progress] : progress_)
    if (other != node && (progress.stage == Stage::kRemoved || progress.stage == Stage::kWiped))
      members.removed.insert(other);
  return members;
}

void MemberChanges::lose_data(const std::shared_ptr<MemberHosts>& hosts, int node,
                              Callback<Effect> done) {
  // Nobody could remove it afterwards, so it leaves first.
  constexpr Nanos kLeaveTimeout = seconds(60);
  if (membership_.removal() == Removal::kByItself)
    return remove(hosts, node, kLeaveTimeout, std::move(done));
  progress_[node].stopped = true;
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
