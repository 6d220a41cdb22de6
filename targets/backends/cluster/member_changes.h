// Takes nodes out of a group and brings them back as new, empty members, one change at a time.
//
// On the Loop's thread. Every step is repeated until the voters confirm it, because other
// faults may be active. A change that runs out of time, or needs a node that has crashed, is
// resumed by the next rejoin().
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>

#include "targets/api/cluster.h"
#include "targets/api/membership.h"

namespace assay {

// What member changes need from the nodes.
class MemberHosts {
 public:
  virtual ~MemberHosts() = default;
  virtual bool is_closing() const = 0;
  virtual bool has_process(int node) const = 0;  // also a paused one
  virtual bool has_crashed(int node) const = 0;  // as the history says, and it is still down
  virtual int leader(int group) const = 0;
  virtual Contact contact(int node) = 0;
  virtual void stop(int node, const Callback<Effect>& done) = 0;  // kills the node's processes
  // Also leaves its folder as before the first start.
  virtual void wipe(int node, const Callback<void>& done) = 0;
  // `bit`: it answers.
  virtual void start_joining(int node, const Callback<Effect>& done) = 0;
};

class MemberChanges {
 public:
  // The arguments must outlive it. It belongs to the hosts, which a change keeps alive.
  MemberChanges(Loop& loop, const Layout& layout, int group, Membership& membership)
      : loop_(loop),
        layout_(layout),
        group_(group),
        nodes_(layout.topology()[group]),
        membership_(membership) {}

  const Membership& membership() const { return membership_; }
  // Membership::list, without the nodes of other groups.
  void list(const Contact& contact, Callback<MemberList> done) const;

  // While this holds, the node may exit, and nobody else may start it.
  bool is_out(int node) const { return progress_.contains(node); }
  bool is_being_added(int node) const;  // of one that is out
  bool is_changing() const { return !progress_.empty(); }
  int generation() const { return generation_; }  // the number of confirmed changes
  // Whether it votes, if it has joined so recently that no sample need show that yet.
  std::optional<bool> vote_of_newcomer(int node) const;

  // The layout for a node that joins, which says what other nodes have been removed.
  Layout members_with(int node) const;

  // As NodeCluster::check_member_list. A cluster that has just formed gets several tries.
  void check_list(const std::shared_ptr<MemberHosts>& hosts, const Callback<void>& done,
                  int attempt = 0);

  // As in Cluster.
  void remove(std::shared_ptr<MemberHosts> hosts, int node, Nanos timeout, Callback<Effect> done);
  void propose_removal(const std::shared_ptr<MemberHosts>& hosts, int node, int via,
                       Callback<Effect> done);
  void lose_data(const std::shared_ptr<MemberHosts>& hosts, int node, Callback<Effect> done);
  void rejoin(std::shared_ptr<MemberHosts> hosts, int node, Nanos timeout, Callback<Effect> done);

 private:
  enum class Stage : uint8_t { kLeaving, kRemoved, kWiped, kAdded, kJoined };
  struct Progress {
    Stage stage = Stage::kLeaving;
    std::set<int> confirmed;  // members that have seen the change of this stage
    bool accepted = false;    // a request for it has succeeded
    bool stopped = false;     // its old process has ended
    Nanos adds_from =
        kNever;  // a request or start that has not returned by then may wait for the join
  };
  struct Joined {
    Nanos time;
    bool votes = false;
  };
  class Change;

  Loop& loop_;
  const Layout& layout_;
  const int group_;
  const NodeGroup nodes_;
  Membership& membership_;
  // What check_list() has found.
  MemberList first_list_;
  int equal_lists_ = 0;
  bool have_all_voted_ = false;
  size_t usual_voters_ = nodes_.size;
  bool lists_non_voters_ = true;
  int generation_ = 0;
  std::map<int, Joined> joined_;
  std::map<int, Progress> progress_;  // of the nodes that are out
};

}  // namespace assay
