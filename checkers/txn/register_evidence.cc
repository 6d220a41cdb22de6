// Registers reveal little of their version order: the initial value is first, and a version that a
// transaction read precedes the one it writes. The rest is left to the search.
#include <algorithm>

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
    for (Id key = 0; key < keys_.size(); ++key) add_edges(key);
  }

 private:
  struct Read {
    Id write;  // kNoId: the initial value
    Id txn;
  };
  struct Key {
    std::vector<Read> reads;  // of what other transactions wrote
    Id last_write = kNoId;    // by an ok transaction, up to the step being read
    Id writer = kNoId;        // the last ok transaction that writes the key in any step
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
    ++evidence_.reads;
    Key& state = keys_[key];
    const auto note = [&](ReadAnomaly anomaly, std::string_view after, Scalar other) {
      evidence_.note(anomaly, {txn}, [&] {
        return fmt::format("{} read {} as {} {} {}", evidence_.name(txn), evidence_.key_text(key),
                           value_text(value), after, value_text(other));
      });
    };
    const bool is_initial = value == writes_.initial_of(key);
    const Id write = is_initial ? kNoId : evidence_.observe(txn, key, value);
    if (state.last_write != kNoId && writes_[state.last_write].txn == txn) {
      if (write != state.last_write)
        note(ReadAnomaly::kOwnWrite, "after it had written", writes_[state.last_write].value);
      return;
    }
    if (write == kNoId && !is_initial) return;
    if (!is_initial && writes_[write].txn == txn)
      return note(ReadAnomaly::kFutureRead, "before it wrote", value);
    if (!state.reads.empty() && state.reads.back().txn == txn) {
      const Id before = state.reads.back().write;
      if (before == write) return;
      note(ReadAnomaly::kReread, "after it had read",
           before == kNoId ? writes_.initial_of(key) : writes_[before].value);
    }
    if (!is_initial) evidence_.note_if_intermediate(txn, write);
    if (state.writer == txn) evidence_.claim_successor(txn, key, write);
    state.reads.push_back({write, txn});
  }

  void add_edges(Id key) {
    std::vector<Read>& reads = keys_[key].reads;
    std::ranges::sort(reads, {}, [](const Read& read) { return std::pair(read.write, read.txn); });
    for (const Read& read : reads) {
      if (read.write == kNoId) continue;
      evidence_.add_edge(writes_[read.write].txn, read.txn, key, EdgeKind::kWr);
      if (const Id next = evidence_.successor_of(key, read.write); next != kNoId)
        evidence_.add_edge(read.txn, next, key, EdgeKind::kRw);
    }
    OpenOrder open{key, {}};
    std::vector<Id> writers;
    for (const Id write : writes_.to_key(key)) {
      if (!writes_[write].is_final || !evidence_.committed[writes_[write].txn]) continue;
      writers.push_back(writes_[write].txn);
      open.versions.push_back({writers.back(), readers_of(reads, write)});
    }
    std::ranges::sort(writers);
    evidence_.add_overwrites(key, readers_of(reads, kNoId), writers);
    if (writers.size() > 1) evidence_.open_orders.push_back(std::move(open));
  }

  static std::vector<Id> readers_of(const std::vector<Read>& sorted, Id write) {
    std::vector<Id> readers;
    auto read = std::ranges::lower_bound(sorted, write, {}, &Read::write);
    for (; read != sorted.end() && read->write == write; ++read) readers.push_back(read->txn);
    return readers;
  }

  Evidence& evidence_;
  const Writes& writes_;
  std::vector<Key> keys_;
  TxnSteps steps_;
};

}  // namespace

void infer_from_registers(Evidence& evidence) { RegisterInference(evidence).run(); }

}  // namespace assay::txn
