// Which value a key may end with if concurrent writes may win in any order.
//
// It is that of a write which may have happened, and which no acknowledged write had seen. A write
// has seen the initial state, the state that its cas expected, all that its node had acknowledged
// or returned before the write began, and all that the acknowledged writes of those values had
// seen. A node that restarts may forget what it had only returned. Real time alone orders nothing,
// so the rule holds for any clock.
//
// In some stores a delete beats every concurrent write, so two deletes can undo each other's
// successors. A key may therefore be absent unless one write had seen all of its deletes
// (seen_deletes.h).
#pragma once

#include <optional>
#include <unordered_map>
#include <vector>

#include "checkers/invariants/witnesses.h"
#include "checkers/witness/findings.h"

namespace assay {

class ContestedRegister {
 public:
  // `finals` has the last read of each node.
  ContestedRegister(const History& history, const Witnesses& witnesses, const KeyTrack& track,
                    const std::vector<KeyEvent>& finals);

  std::optional<Finding> judge(const KeyEvent& read) const;
  bool has_unread_writer() const { return has_unread_writer_; }

 private:
  using Events = std::vector<const KeyEvent*>;  // by invocation
  struct Successor {
    const KeyEvent *write, *sighting;
  };

  std::optional<Successor> successor_of(const KeyEvent& write, const KeyEvent& read) const;
  std::optional<Finding> judge_absence(const KeyEvent& read, const Events& deletes) const;
  const KeyEvent* write_after(const KeyEvent& sighting, const KeyEvent& read) const;
  Finding outlived(const KeyEvent& read, const Successor& successor, const KeyEvent* source) const;

  const History& history_;
  const Witnesses& witnesses_;
  const KeyTrack& track_;
  const Value initial_;
  bool has_unread_writer_ = false;
  Events binding_;  // the acknowledged writes that the final reads must know of
  std::unordered_map<Value, Events, ValueHasher> binding_by_place_, binding_by_expected_;
  std::unordered_map<Value, Events, ValueHasher> sources_, reads_;  // by value
};

}  // namespace assay
