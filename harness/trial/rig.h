// Rig: what a trial works with: a small cluster of its own, power over one of its nodes, and
// clients to that node. Single-threaded: whoever waits runs the loop.
//
// What goes wrong here is the environment's or the harness's failure, or a crash of the server;
// then everything ends soon, and no step says anything more.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "harness/plan/plan.h"
#include "harness/run/node_logs.h"
#include "harness/run/real_loop.h"
#include "harness/trial/messages_as_keys.h"
#include "harness/trial/trial.h"
#include "results/stored/store.h"
#include "targets/agent/process/child.h"
#include "targets/asio/relay.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay::trial {

inline constexpr Nanos kPatience = seconds(10);  // for what must come
inline constexpr Nanos kEcho = seconds(3);       // for what may show yet
inline const Symbol kMismatch{"mismatch"}, kConflict{"conflict"};

Op op_of(Symbol f, const std::string& key, Value value = {});

class Rig {
 public:
  Rig(Plan& plan, const RunFolder& folder, Console& console);
  ~Rig();

  bool set_up();  // false: it failed, or all is to end
  void tear_down();

  // An operation under way; it outlives what it is about.
  struct Asked {
    Op op;
    std::shared_ptr<std::optional<Op>> done = std::make_shared<std::optional<Op>>();
    bool ours = false;  // no answer came: the deadline is ours
  };

 protected:
  // --- Waiting

  bool stopped() const { return interrupted_ || failure_.has_value() || crash_.has_value(); }
  // Runs the loop until it is so; false when the time is up, or when all is to end.
  bool await(const std::function<bool()>& is_so, Nanos span);

  // --- The node

  const NodeInfo& node() const;   // the first one, until it says that another one leads
  void turn_to(Symbol server);    // if it is a node that serves clients
  NodeInfo behind_relay() const;  // the same, as reached through relay_
  // What a power showed; nothing when all is to end.
  std::optional<Effect> effect_of(const std::function<void(Callback<Effect>)>& power,
                                  Nanos more_time = {});
  // A power over the node. That it did not bite is the environment's failure: nothing could be
  // said of the clients then.
  bool use(void (NodeCluster::*power)(int, Callback<Effect>));

  // Waits for the answer to Target::status or Target::chain.
  Result<Value> query(const std::function<void(Callback<Value>)>& send);

  // --- Clients

  std::unique_ptr<Client> client_to(const NodeInfo& where);
  Asked begin(Client& client, const Op& op);
  // A client that is late, or can do no more, is gone afterwards.
  Op finish(Asked& asked, std::unique_ptr<Client>& client);
  Op finish(Asked& asked, std::unique_ptr<Client>& client, Nanos span);
  // Moves on to the other nodes while the answer is "not-leader".
  Op ask(std::unique_ptr<Client>& client, const Op& op);
  // Until it is ok or the patience is at its end: a store may be electing.
  void say(const std::string& line) { console_.note(line); }
  Op ask_until_ok(std::unique_ptr<Client>& client, const Op& op, Nanos patience = kPatience);
  // The first read that shows this value, else the last one.
  Op read_until(std::unique_ptr<Client>& client, const std::string& key, const Value& value,
                Nanos span);
  // Does a read come to show this value?
  bool shows(std::unique_ptr<Client>& client, const std::string& key, const Value& value,
             Nanos span);
  // How long a read may take to show what was acknowledged.
  Nanos patience_of_reads() const;
  bool serves(Symbol f) const;

  Plan& plan_;
  const RunFolder& folder_;
  Console& console_;
  RealLoop loop_;
  std::unique_ptr<NodeLogs> logs_;
  std::unique_ptr<NodeCluster> cluster_;
  std::unique_ptr<Relay> relay_;
  const std::unique_ptr<MessagesAsKeys> messages_as_keys_;  // null if the store has keys
  std::unique_ptr<Client> client_;  // to the node, when it is there
  bool down_ = false;               // the node: then a further kill finds nothing
  bool holds_ = false;              // clients are held to the node, although they could route
  bool redirected_ = false;         // some node has said "not-leader"
  bool interrupted_ = false;
  std::optional<Error> failure_;
  TrialResult result_;
  std::string step_;  // what is being tried; empty during set-up

  // The last request that the server answered, or the first of those that it has not answered since.
  struct Suspect {
    std::string step;
    std::optional<Op> request;  // none: a fault or a restart came last
    size_t steps_before = 0, errors_before = 0;
    bool answered = true;
  } suspect_;
  struct Crash {
    int node;
    agent::ExitStatus exit;
  };
  std::optional<Crash> crash_;
  std::map<int, std::deque<std::string>> last_log_lines_;  // by node

 private:
  // What is asked for may come after nobody waits for it any more: it lands in memory of its own.
  template <typename T>
  using Late = std::shared_ptr<std::optional<Result<T>>>;
  template <typename T>
  static Late<T> late() {
    return std::make_shared<std::optional<Result<T>>>();
  }
  // False, and the reason kept, when it does not come in time or is an error.
  template <typename T>
  bool has_come(const Late<T>& late, Nanos span, const std::string& what);
  void fail(Error error);
  void suspect(std::optional<Op> request);
  NodeClusterOptions::Hooks hooks();

  int asked_node_ = 0;  // among those that serve clients
};

}  // namespace assay::trial
