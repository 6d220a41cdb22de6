// Membership: the optional ability of a target to remove and add members while it runs.
//
// On the Loop's thread. `done` runs exactly once, never inside the call. After an error the change
// may still take effect, so callers repeat it until list() shows the result.
#pragma once

#include <cstdint>
#include <set>

#include "targets/api/target.h"

namespace assay {

// The member that receives a request.
struct Contact {
  Loop& loop;
  const Layout& layout;
  const NodeInfo& info;
  Node* node;  // null in the simulator
};

// Node indexes. A store may leave out the members that do not vote.
struct MemberList {
  std::set<int> voters;
  std::set<int> non_voters;

  bool contains(int node) const { return voters.contains(node) || non_voters.contains(node); }
  bool operator==(const MemberList&) const = default;
};

enum class JoinOrder : uint8_t { kAddFirst, kStartFirst };

// Who may be the contact of a removal.
enum class Removal : uint8_t { kByOthers, kByItself, kByEither };

class Membership {
 public:
  virtual ~Membership() = default;
  // The members of the contact's group, as the contact knows them.
  virtual void list(const Contact& contact, Callback<MemberList> done) = 0;
  virtual void remove(const Contact& contact, const NodeInfo& member, Callback<void> done) = 0;
  virtual void add(const Contact& contact, const NodeInfo& member, Callback<void> done) = 0;
  // Replaces Target::daemon for a node that has lost its data, also in later restarts.
  virtual Result<DaemonSpec> joining_daemon(const Layout& layout, const NodeInfo& node) const = 0;
  // How many nodes may be out at once. Above 1, joining_daemon() heeds Layout::removed.
  virtual int out_max() const { return 64; }
  // Whether list() is also called throughout a run, because the store may choose its voters.
  virtual bool is_observed() const { return false; }
  virtual Removal removal() const { return Removal::kByOthers; }
  virtual JoinOrder join_order() const { return JoinOrder::kAddFirst; }
};

}  // namespace assay
