// NodeFault: one kind of fault of this node (its processes, its clock, its disk), as the agent
// carries it out. A new kind is one file here, a line in node_faults.cc, and a file in nemesis/.
//
// On the agent's thread; what takes long waits through the PollLoop. Every call is idempotent:
// beginning what is in force keeps it so, ending what is not succeeds. At most one of a kind is in
// force on a node. An answer is what was seen, not what was sent; answers come once, perhaps within
// the call.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "checkers/claims/disk_loss.h"
#include "checkers/base/error.h"
#include "targets/agent/process/daemons.h"
#include "targets/agent/poll_loop.h"

namespace assay::agent {

class TracerLink;

// What of the agent a fault works with; all of it outlives the fault.
struct FaultContext {
  PollLoop& loop;
  Daemons& daemons;
  TracerLink& tracer;
  std::string run, node;       // the label of everything that it makes
  std::string data_folder;     // of the node; may be empty
  std::set<std::string> skip;  // self-test switches, see kSkipVariable
  // A fault in force is not any more, though nobody ended it.
  std::function<void(const std::string& kind, const std::string& why)> lost;
};

struct FaultSeen {
  bool installed = false;  // begin: it is in force; end: it is not any more
  bool bit = false;        // its effect was seen; of an end: until now
  std::string evidence;    // for people: "31 times throttled"
  int64_t figure = 0;      // of a look, for whom the kind has one: the offset of a clock, in ns
  std::map<std::string, int64_t> passed = {};  // how often the store passed each crash point
  std::string point = {};                      // the one at which it was crashed
  std::optional<DiskLoss> disk = {};           // of a power loss, without the node's name
};

class NodeFault {
 public:
  using Settings = std::map<std::string, std::string>;
  using Environment = std::map<std::string, std::string>;
  template <typename T>
  using Done = std::function<void(Result<T>)>;

  virtual ~NodeFault() = default;
  virtual std::string kind() const = 0;
  // At the agent's start, blocking: removes what an earlier agent of this run and node has left
  // (*leftover: there was something), and says why the fault is not possible here.
  virtual Result<void> probe(bool* leftover) = 0;
  // What of the kernel that probe has tried, for `assay doctor`.
  struct Facility {
    std::string name, detail;
  };
  virtual Facility facility() const { return {}; }
  // Tries the facilities that only some of its settings need, by name.
  virtual std::map<std::string, Result<void>> probe_optional() const { return {}; }
  // Before a daemon's first start: what must be there from then on, and what to add to the
  // environment of every start.
  virtual void prepare(const Settings&, Done<Environment> done) { done(Environment{}); }
  // Libraries of the machine that this environment names, for an image that lacks them.
  virtual std::vector<std::string> libraries() const { return {}; }
  virtual void begin(const Settings& settings, const std::string& daemon, Done<FaultSeen> done) = 0;
  virtual void end(Done<FaultSeen> done) = 0;
  // What is to be seen of it now.
  virtual void look(Done<FaultSeen> done) { done(FaultSeen{}); }
  // A daemon was started, perhaps while the fault is in force.
  virtual void started(const std::string& /*daemon*/, pid_t) {}
  virtual void will_start() {}  // a daemon that does not run
  // Whether the fault works with this child of the agent, which lives until remove().
  virtual bool owns(pid_t /*child*/) const { return false; }
  // It has ended before, and was waited for.
  virtual void program_ended(pid_t /*child*/, const ExitStatus&) {}

  // At the agent's end, blocking, whatever the state: first heal() of every fault, while daemons
  // may still run; then remove(), when none does. An error is logged.
  virtual Result<void> heal() = 0;
  virtual Result<void> remove() { return {}; }
};

// One of each kind (node_faults.cc).
std::vector<std::unique_ptr<NodeFault>> make_node_faults(const FaultContext& context);

}  // namespace assay::agent
