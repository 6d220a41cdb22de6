// Jepsen's counter, set and bank workloads are checked against invariants, not for linearizability.
// A history has one of these models in place of a sequential one (checkers/model.h).
#pragma once

#include <optional>
#include <span>
#include <string>

#include "checkers/linearizable/register/key_history.h"
#include "checkers/witness/findings.h"

namespace assay {

enum class InvariantModel : uint8_t {
  kCounter,
  kSetFinal,
  kSetFull,
  kBank,
  kEventualCounter,
  kGSet,
  kBroadcast,
  kUniqueIds,
  kEcho,
  kLongFork,
  kLog,
  kQueue,
  kTotalQueue,
  kTtl
};

struct InvariantModelInfo {
  InvariantModel model;
  std::string_view name, summary;
  std::string_view change;  // the f of its operations besides the observer; empty: it has none
  std::string_view argument, result;
  std::string_view observer = "read";  // the f whose results are checked
};
std::span<const InvariantModelInfo> invariant_models();

// The model that the header names or that the operations show. In a history from Jepsen, `set`
// means what it means there: set-final.
std::optional<InvariantModel> invariant_model_of(const History& history);

// An input error for the first operation that the model lacks, or whose value fails its test.
// Results are tested only for successful reads, and may be null.
Result<void> fits_invariant_model(const History& history, InvariantModel model,
                                  bool (*is_argument)(const Value&),
                                  bool (*is_result)(const Value&));

// Runs `check` on each key and builds the verdict. `check` returns the number of reads that it
// checked, and may report one violation.
using KeyCheck =
    std::function<size_t(const linearizable::KeyGroup& key, std::optional<Finding>& violation)>;
Verdict check_invariant(std::string name, const History& history, InvariantModel model,
                        const Budget& budget, std::string_view holds, const KeyCheck& check);

// Whether it is a successful read that the conventions count.
bool is_observation(const History& history, const Operation& operation);

// Whether Maelstrom marked it as one of the reads after the recovery.
bool is_marked_final(const Operation& operation);
// The models g-counter and pn-counter; the checker is in counter.cc.
Verdict check_eventual_counter(const History& history, const Budget& budget);

// The bank model; the checker is in bank.cc.
Result<void> transfers_fit(const History& history);
Verdict check_transfers(const History& history, const Budget& budget);

}  // namespace assay
