// Raft's safety properties, checked inside the simulator after every step of a node. They show a
// bug long before a client could. docs/internals/simulator.md lists them.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "targets/stores/raft/replica/replica.h"

namespace assay::raft {

struct Violation {
  std::string_view invariant;  // "election-safety"
  int node = 0;
  std::string text;
};

// Nodes are indexes from 0. Only the first violation is kept: later ones would be its consequences.
class Invariants {
 public:
  explicit Invariants(std::vector<std::string> names);

  const std::optional<Violation>& violation() const { return violation_; }

  // A node's process has recovered from its disk.
  void restarted(int node, const Replica& replica);
  void stepped(int node, const Replica& replica);
  void sent(int node, int to, const Message& message, Term current_term);
  void applied(int node, const Entry& entry, const kv::Service& service);
  void installed(int node, LogIndex index, const kv::Service& service);

 private:
  // What a process has in memory.
  struct NodeView {
    std::vector<Term> terms;  // of the log; before its first entry, of what is committed
    LogIndex before_first;
    LogIndex commit;
    Term led;  // the last term that it was seen leading
    std::tuple<Term, Role, LogIndex, Term, LogIndex, LogIndex> last_seen;
  };
  // What a node has told others, and must keep across restarts.
  struct Promise {
    Term term;
    bool voted = false;  // in that term
    LogIndex acknowledged;
  };
  struct KnownEntry {
    Term term;
    uint64_t payload_hash;
    Term previous_term;
  };
  struct Committed {
    Term term;     // of the entry
    Term in_term;  // in which it was first seen committed
  };
  struct Applied {
    Term term;
    uint64_t payload_hash;
    uint64_t state_hash;
  };
  using State = std::tuple<uint64_t, uint64_t, kv::Revision>;  // chain, state hash, compaction

  void violate(std::string_view invariant, int node, std::string_view text);
  Promise& promise_in(int node, Term term);
  void voted(int node, int candidate, Term term);
  void check_promise(int node, const Core& core);
  void check_log_front(int node, const Log& log);
  void check_log(int node, const Log& log);
  void check_entry(int node, const Entry& entry, Term previous_term);
  void check_leader(int node, const Core& core);
  void check_commit(int node, const Core& core);
  void check_state(int node, const ReplicaStatus& status);

  const std::vector<std::string> names_;
  std::vector<NodeView> views_;
  std::vector<Promise> promises_;
  std::map<Term, std::map<int, int>> votes_;  // voter -> candidate
  std::map<Term, int> leaders_;
  std::vector<std::vector<KnownEntry>> known_;  // by index
  std::vector<Committed> committed_;            // by index - 1
  std::vector<Applied> applied_;                // by index - 1
  std::vector<std::optional<State>> states_;    // by index
  std::optional<Violation> violation_;
};

}  // namespace assay::raft
