// Cluster: what a nemesis holds. NodeCluster is the one of every backend.
//
// Every power is asynchronous on the Loop, verified, and says what it observed. Every power is
// idempotent: killing a dead node, healing a whole network and so on succeed and say so.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "checkers/claims/disk_loss.h"
#include "targets/api/link_delay.h"
#include "targets/api/link_fault.h"
#include "targets/api/message_rule.h"
#include "targets/api/target.h"

namespace assay {

enum class ActionOutcome : uint8_t;  // checkers/history/action_calls.h

// A link that works again, but on which TCP sends nothing until its next retransmission.
struct Backoff {
  std::string from;  // node names
  std::string to;
  Nanos left;
};

// What was seen of a fault or of its healing.
struct Effect {
  bool installed = false;  // the rule is present; the signal was taken
  bool bit = false;        // counters rose; the state was T; the exit was seen and the port refuses
  std::string evidence;    // for people: "n1: 12 packets from n3 dropped"
  std::vector<Backoff> backoffs = {};
  std::map<std::string, int64_t> passed = {};  // as in FaultReport
  std::string point = {};
  std::vector<DiskLoss> disks = {};
  ActionOutcome outcome = {};  // of the commands of an action
};

// A directed cut: packets from `from` to `to` are lost at `to`.
struct Cut {
  int from = 0;  // node indexes
  int to = 0;
  // Only messages are lost: TCP segments without payload pass, so the link back keeps working. The
  // cuts of one partition agree in this.
  bool acks_pass = false;
  friend bool operator==(const Cut&, const Cut&) = default;
};

// Packets from `from` to `to` come late at `to`.
struct SlowLink {
  int from = 0;
  int to = 0;
  LinkDelay how;
  friend bool operator==(const SlowLink&, const SlowLink&) = default;
};

class CustomFaultControl {
 public:
  virtual ~CustomFaultControl() = default;
  // A fault of the store's own, by its kind (CustomFaults). Of a node that does not run: not
  // installed. Ended, bit says that it was in force until then.
  virtual void begin_own(const std::string& kind, int node, Callback<Effect> done) = 0;
  virtual void end_own(const std::string& kind, int node, Callback<Effect> done) = 0;
};

// Membership changes, one at a time. After the first three, only rejoin() starts the node.
class MemberControl {
 public:
  virtual ~MemberControl() = default;
  virtual int out_max(int group) const = 0;  // as in Membership
  // Installed: no other member lists it any more. Its process is left alone.
  virtual void remove_member(int node, Nanos timeout, Callback<Effect> done) = 0;
  // Sends the removal once, to the member `via`. Installed: it was sent, whatever the answer.
  virtual void propose_removal(int node, int via, Callback<Effect> done) = 0;
  // Kills it and deletes its data; it stays a member.
  virtual void lose_data(int node, Callback<Effect> done) = 0;
  // Removes and wipes it where that is still due, and adds it. Installed: every member lists it.
  virtual void rejoin(int node, Nanos timeout, Callback<Effect> done) = 0;
};

class UpgradeControl {
 public:
  virtual ~UpgradeControl() = default;
  // Shuts the node down in order; every later start is of the upgraded target.
  virtual void upgrade(int node, Callback<Effect> done) = 0;
  // If the list of versions goes on, no node counts as upgraded any more.
  virtual void aim_at_next_version() = 0;
};

class MessageControl {
 public:
  virtual ~MessageControl() = default;
  // Adds a rule for these links; the earliest rule that matches a message applies. With `verify`,
  // done once it has affected a message, and otherwise at once.
  virtual void add_rule(const MessageRule& rule, const std::vector<Cut>& links, bool verify,
                        Callback<Effect> done) = 0;
  // Delayed messages still arrive when they are due. bit: each rule has affected a message.
  virtual void clear_rules(Callback<Effect> done) = 0;
};

class LogControl {
 public:
  using Reader = std::function<void(int node, const TailedLine& line)>;

  virtual ~LogControl() = default;
  virtual void read_logs(Reader reader) = 0;  // from now on; replaces the earlier reader
  virtual void set_trap(int node, const std::string& pattern, Nanos hold) = 0;  // as in DaemonHost
};

class Cluster {
 public:
  virtual ~Cluster() = default;
  virtual const std::vector<NodeInfo>& nodes() const = 0;
  virtual const Topology& topology() const = 0;
  virtual Powers powers() const = 0;
  // The node of a group that most recently reported itself leader of the highest term, by the
  // observer's samples; -1 when none does.
  virtual int leader(int group) const = 0;
  // Likewise the candidate of the highest term, unless that term already has a leader.
  virtual int candidate(int /*group*/) const { return -1; }
  virtual bool is_joining(int /*node*/) const { return false; }  // it runs, and is being added
  // Its process was started and neither killed nor stopped since, and has not ended by itself.
  virtual bool runs(int node) const = 0;
  // By the latest samples; true unless they say otherwise.
  virtual bool votes(int /*node*/) const { return true; }
  virtual bool is_upgraded(int /*node*/) const { return false; }  // UpgradeControl

  virtual void kill(int node, Callback<Effect> done) = 0;   // SIGKILL, whole process group
  virtual void start(int node, Callback<Effect> done) = 0;  // done when it answers
  // As its Shutdown says. It has not bitten if it took SIGKILL. The next start may have other
  // options.
  virtual void shut_down(int node, Callback<Effect> done) = 0;
  virtual void pause(int node, Callback<Effect> done) = 0;
  virtual void resume(int node, Callback<Effect> done) = 0;  // bit: it was paused, and until now
  virtual void cut(const std::vector<Cut>& cuts, Callback<Effect> done) = 0;  // replaces earlier
  virtual void heal_cuts(Callback<Effect> done) = 0;                          // of all nodes
  // bit: the queue of every link held a packet for at least the delay.
  virtual void delay(const std::vector<SlowLink>& links, Callback<Effect> done) = 0;  // replaces
  virtual void heal_delays(Callback<Effect> done) = 0;  // of all nodes
  // A fault of a node, by its kind. Of a node that does not run: not installed. Begun, done when it
  // was seen whether it bites; ended, bit says that it was in force until then, and a daemon that
  // it ended answers again.
  virtual void begin_fault(const NodeFault& fault, int node, Callback<Effect> done) = 0;
  virtual void end_fault(const std::string& kind, int node, Callback<Effect> done) = 0;
  // bit: the fault in force has had its effect by now.
  virtual void look_at_fault(const std::string& /*kind*/, int /*node*/, Callback<Effect> done) {
    done(Effect{});
  }
  // The next node that becomes leader, by the observer's samples; -1: none did within `patience`.
  virtual void await_election(int group, Nanos patience, Callback<int> done) = 0;
  // Another fault of links: replaces the earlier one of its kind. bit: it struck on every link (of
  // "disconnect": on one of them).
  virtual void break_links(const LinkFault& fault, const std::vector<Cut>& links,
                           Callback<Effect> done) = 0;
  virtual void mend_links(const std::string& kind, Callback<Effect> done) = 0;  // of all nodes

  // Optional abilities; null if absent. Planning admits no nemesis that needs an absent one.
  virtual CustomFaultControl* custom_faults() { return nullptr; }
  virtual MemberControl* members() { return nullptr; }
  virtual UpgradeControl* upgrades() { return nullptr; }
  virtual MessageControl* messages() { return nullptr; }
  virtual LogControl* logs() { return nullptr; }
};

}  // namespace assay
