// Registers reveal little of their version order: the initial value is first, and a version that a
// transaction read precedes the one it writes. The rest is left to the search.
#include <algorithm>
#include <numeric>

#include "checkers/base/formatting.h"
#include "checkers/txn/evidence.h"

namespace assay::txn {
namespace {

class RegisterInference {
 public:
  explicit RegisterInference(Evidence& evidence)
      : evidence_(evidence), writes_(evidence.writes), keys_(writes_.keys()) {}

  void run() {
    for (Id txn = 0; txn < evidence_.history.size(); ++txn)
      if (evidence_.history[txn].type() == OpType::kOk) take_reads(txn);
  }

 private:
  struct Key {
    ExternalRead last_read{.txn = kNoId};
    Id last_write = kNoId;  // by an ok transaction, up to the step being read
    Id writer = kNoId;      // the last ok transaction that writes the key in any step
  };

  void take_reads(Id txn) {
    observed_steps(evidence_.history[txn], steps_);
    Id write = writes_.first_of(txn);
    for (Id own = write; own < writes_.first_of(txn + 1); ++own)
      keys_[writes_[own].key].writer = txn;
    for (const TxnStep& step : steps_.steps) {
      const Scalar value = steps_.values[step.first];
      if (step.kind != StepKind::kRead) {
        keys_[writes_[write].key].last_write = write;
        ++write;
      } else if (value != Scalar() || evidence_.history.header().null_read_is_value) {
        take_read(txn, writes_.key_named(step.key), value);
      }
    }
  }

  void take_read(Id txn, Id key, Scalar value) {
    ++evidence_.reads_checked;
    Key& state = keys_[key];
    const auto note = [&](ReadAnomaly anomaly, std::string_view after, Scalar other) {
      evidence_.note(anomaly, {txn}, [&] {
        return fmt::format("{} read {} as {} {} {}", evidence_.name(txn), evidence_.key_text(key),
                           value_text(value), after, value_text(other));
      });
    };
    const bool is_initial = value == writes_.initial_of(key);
    const Id write = is_initial ? kNoId : evidence_.observe(txn, key, value, state.last_write);
    if (state.last_write != kNoId && writes_[state.last_write].txn == txn) {
      if (write != state.last_write)
        note(ReadAnomaly::kOwnWrite, "after it had written", writes_[state.last_write].value);
      return;
    }
    if (write == kNoId && !is_initial) return;
    if (!is_initial && writes_[write].txn == txn)
      return note(ReadAnomaly::kFutureRead, "before it wrote", value);
    evidence_.reads.push_back({txn, key, write});
    const ExternalRead before = std::exchange(state.last_read, evidence_.reads.back());
    if (before.txn == txn) {
      if (before.found == write) return;
      note(ReadAnomaly::kReread, "after it had read",
           before.found == kNoId ? writes_.initial_of(key) : writes_[before.found].value);
    }
    if (state.writer == txn) evidence_.claim_successor(txn, key, write);
    if (is_initial) return;
    evidence_.note_if_intermediate(txn, write);
    evidence_.add_edge(writes_[write].txn, txn, key, EdgeKind::kWr);
  }

  Evidence& evidence_;
  const Writes& writes_;
  std::vector<Key> keys_;
  TxnSteps steps_;
};

}  // namespace

void infer_from_registers(Evidence& evidence) { RegisterInference(evidence).run(); }

void infer_register_overwrites(Evidence& evidence) {
  const Writes& writes = evidence.writes;
  std::vector<Id> starts(writes.size() + writes.keys() + 2);
  for (const ExternalRead& read : evidence.reads)
    ++starts[evidence.slot_of(read.key, read.found) + 2];
  std::partial_sum(starts.begin(), starts.end(), starts.begin());
  evidence.readers.resize(evidence.reads.size());
  for (const ExternalRead& read : evidence.reads) {
    evidence.readers[starts[evidence.slot_of(read.key, read.found) + 1]++] = read.txn;
    const Id next = evidence.successor_of(read.key, read.found);
    if (read.found != kNoId && next != kNoId)
      evidence.add_edge(read.txn, next, read.key, EdgeKind::kRw);
  }
  for (Id key = 0; key < writes.keys(); ++key) {
    const auto readers_of = [&](Id write) {
      const size_t slot = evidence.slot_of(key, write);
      return std::span(evidence.readers).subspan(starts[slot], starts[slot + 1] - starts[slot]);
    };
    OpenOrder open{key, {}};
    std::vector<Id> writers;
    for (const Id write : writes.to_key(key)) {
      if (!writes[write].is_final || !evidence.committed[writes[write].txn]) continue;
      writers.push_back(writes[write].txn);
      open.versions.push_back({writers.back(), readers_of(write)});
    }
    evidence.add_overwrites(key, readers_of(kNoId), writers);
    if (writers.size() > 1) evidence.open_orders.push_back(std::move(open));
  }
}

}  // namespace assay::txn
