// Target: a system under test: how to run it on nodes, and how to talk to it. It knows no workload,
// no checker, no history: clients take an Op and give back the completed Op.
//
// Everything happens on one Loop; `done` callbacks run on it exactly once, never inside the call.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "checkers/claims/claim_info.h"
#include "checkers/base/error.h"
#include "checkers/history/message_calls.h"
#include "checkers/history/op.h"
#include "checkers/history/own_calls.h"
#include "checkers/base/settings_reader.h"
#include "targets/api/abilities.h"
#include "targets/api/loop.h"
#include "targets/api/node.h"

namespace assay {

// What a nemesis may do to it where it runs.
struct Powers {
  bool kill = false;
  bool pause = false;
  bool cut = false;
  bool run = false;  // commands, on its nodes
  bool delay = false;
  std::set<std::string> links = {};  // link faults, by their kind (link_fault.h)
  bool faults = false;               // of nodes, of every kind (Node::begin_fault) but
  std::map<std::string, std::string> absent = {};  // these -> why
  bool messages = false;                           // faults of single messages

  bool fault(const std::string& kind) const { return faults && !absent.contains(kind); }
};

// One client connection of one worker, pinned to one node. invoke() is called again only after
// done; destroying the client abandons what is under way (done may then never run).
//
// The completion is data, never an exception: ok, fail (certainly never happened and never will)
// or info (unknown). Error classes: "refused" (never sent), "conflict" (a guard did not match; the
// token now is in `current`), "mismatch" (a cas compared another value), "not-leader" and
// "unavailable" (refused before it was accepted), "timeout", "reset", "unknown".
class Client {
 public:
  virtual ~Client() = default;
  virtual void invoke(const Op& op, std::function<void(Op)> done) = 0;
  // False: it can serve no further operation; asked before each, and replaced then.
  virtual bool usable() const { return true; }
};

enum class ClientKind : uint8_t { kInDriver, kProgramPerWorker, kProgramPerNode };

// Option and value, as `--set target.option=value` says them.
using TargetSettings = std::vector<std::pair<std::string, std::string>>;

// A workload of the store's own operations that it claims to pass.
struct ListedWorkload {
  std::string name;
  std::vector<std::string> command;  // of its program, on this machine; empty: a stock workload
  std::vector<OwnCall> calls;        // of that program
};

// Another way to the same keys, such as an index or a feed's sink, which `list-view` reads.
struct StoreView {
  std::string name;
  bool synchronous = false;  // it is as fresh as a read
  Nanos within = {};         // else it may stand still for this long
  bool by_value = false;     // it is asked for the keys that have a value, not for a prefix
};

class Membership;

class Target {
 public:
  Target() = default;
  virtual ~Target() = default;
  Target(const Target&) = delete;
  Target& operator=(const Target&) = delete;

  // Optional abilities (abilities.h). A target with neither daemons nor an existing cluster lives
  // in the driver's process.
  Daemons* daemons() const { return abilities_.daemons; }
  ExistingCluster* existing_cluster() const { return abilities_.existing_cluster; }
  Membership* membership() const { return abilities_.membership; }  // of some group
  virtual Membership* membership_of(const NodeGroup& group) const {
    return group.type == GroupType::kData ? membership() : nullptr;
  }
  ClientPrograms* client_programs() const { return abilities_.client_programs; }
  NodeCommands& node_commands() const { return or_nothing(abilities_.node_commands); }
  Installation& installation() const { return or_nothing(abilities_.installation); }
  CustomFaults& custom_faults() const { return or_nothing(abilities_.custom_faults); }

  virtual std::string_view name() const = 0;
  // How its clients reach it, with anything that a reader of its speed must know.
  virtual std::string protocol() const { return "function calls inside Assay"; }
  virtual ClientKind client_kind() const { return ClientKind::kInDriver; }
  bool has_client_programs() const { return client_kind() != ClientKind::kInDriver; }
  // The CPU time that its clients have used so far in the driver's other threads.
  virtual Nanos client_thread_cpu(Loop&) const { return {}; }
  virtual bool is_described() const { return false; }  // made from a description
  virtual Claims claims() const = 0;
  virtual std::vector<Symbol> ops() const = 0;  // each f that its clients serve
  virtual bool names_its_ops() const { return true; }  // false: they are a protocol's defaults
  virtual std::vector<ListedWorkload> workloads() const { return {}; }
  virtual std::vector<StoreView> views() const { return {}; }
  // What it drew for settings that were left to the seed.
  virtual TargetSettings drawn() const { return {}; }
  // Files whose hashes name the version under test.
  virtual std::vector<std::string> binaries(const Layout& layout) const = 0;

  // Around all of the calls below: where its nodes are, how long an operation may take, and how
  // many clients there will be at a time. After end() it holds nothing of the Loop.
  virtual void begin(const Layout&, Nanos /*op_timeout*/, int /*clients*/) {}
  virtual void end() {}
  // Once the daemons answer, before the load: an error says why no client could ever work.
  virtual void try_clients(Loop& loop, Callback<void> done) {
    loop.post([done = std::move(done)] { done({}); });
  }

  virtual void open_client(Loop& loop, const NodeInfo& node,
                           Callback<std::unique_ptr<Client>> done) = 0;
  // A status sample as the schema says (without "node"); an Error's message says why there is
  // none. Gives up by itself after a second.
  virtual void status(Loop& loop, const NodeInfo& node, Callback<Value> done) = 0;
  // Hashes over the last `count` applied entries: {"from", "hashes"}; null where it has none.
  virtual void chain(Loop& loop, const NodeInfo& node, int64_t count, Callback<Value> done) = 0;
  // What a line of a node's log means: "" or a finding such as "panic" or "corruption".
  virtual std::string_view log_finding(std::string_view line) const = 0;
  // The text by which a description has made the line a finding; else "".
  virtual std::string_view log_pattern(std::string_view /*line*/) const { return ""; }

 protected:
  struct Abilities {
    Daemons* daemons = nullptr;
    ExistingCluster* existing_cluster = nullptr;
    Membership* membership = nullptr;
    NodeCommands* node_commands = nullptr;
    Installation* installation = nullptr;
    CustomFaults* custom_faults = nullptr;
    ClientPrograms* client_programs = nullptr;
  } abilities_;

 private:
  // These interfaces' own methods do nothing.
  template <typename Ability>
  static Ability& or_nothing(Ability* ability) {
    static Ability nothing;
    return ability != nullptr ? *ability : nothing;
  }
};

// What a certificate of a flawed design must say, by the ids of guarantees. It may say anything of
// those that are not listed.
struct ExpectedVerdicts {
  std::vector<std::string> invalid, valid, blocked;
};

struct TargetInfo {
  std::string name;
  std::string summary;
  std::vector<SettingInfo> options;
  std::string workload;  // the only one that it is run with; empty: any
  // Kinds of token of which each is sound: what its option "token" takes, its default first; empty:
  // it has no such option.
  std::vector<std::string> token_kinds;
  // The settings hold every option, with its default where nothing was set.
  using Settings = TargetSettings;
  std::function<Result<std::unique_ptr<Target>>(const Settings&, uint64_t seed)> make;
  bool flawed = false;     // wrong by design: a negative control, which needs none of its own
  bool demo = false;       // comes with Assay, as an example
  bool simulated_disk = false;  // the simulator can inject disk faults
  bool planted_bugs = false;    // sim.bug applies to it
  std::string base = {};        // with a fixed workload: the target that serves the others
  std::string group = {};       // a name that selects it and others for `certify --target`
  ExpectedVerdicts expected = {};
  std::vector<std::string> warnings = {};  // of names in its description that match nothing
};

// The targets, in the order in which they are shown (targets/registry.cc).
const std::vector<TargetInfo>& all_targets();
const TargetInfo* find_target(std::string_view name);  // nullptr when there is none
// By its name, or from a description file (targets/adapters/exec/description.h): what contains a slash or
// ends in ".json". A name that is none, and a file that is not as it should be, are input errors.
Result<TargetInfo> load_target(const std::string& name_or_file);

}  // namespace assay
