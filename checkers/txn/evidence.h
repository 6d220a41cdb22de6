// What the reads of a history prove: which transactions committed, the dependencies between them,
// and the anomalies that need no cycle. Only reads of ok transactions count.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "checkers/txn/graph.h"

namespace assay::txn {

enum class ReadAnomaly : uint8_t {
  kDuplicates,
  kGarbage,
  kAbortedRead,
  kDirtyUpdate,
  kIntermediateRead,
  kIncompatibleOrder,
  kTornAppend,
  kFutureRead,
  kOwnWrite,
  kReread,
  kLostUpdate
};

struct Sighting {  // the first of its kind
  std::vector<Id> transactions;
  std::string sentence;
  int64_t count = 0;
};

// What a transaction saw of the writes of others.
struct ExternalRead {
  Id txn = 0, key = 0;
  // In a register, the write, or kNoId for its initial value. Of a list, the length without the
  // reader's own appends.
  Id found = kNoId;
};

// The last write of one transaction to a key, and who read it.
struct Version {
  Id writer = 0;
  std::span<const Id> readers;  // in Evidence::readers
};

// Versions whose order no read shows.
struct OpenOrder {
  Id key = 0;
  std::vector<Version> versions;
};

class Evidence {
 public:
  Evidence(const History& history, const Writes& writes, TxnModel model);

  const History& history;
  const Writes& writes;
  const TxnModel model;
  std::vector<bool> committed;  // ok, or info and read
  // By transaction, the last ok one of its process before it. An info may commit at any later time.
  std::vector<Id> previous;
  std::vector<ExternalRead> reads;     // in order of transactions and steps
  std::vector<std::vector<Id>> lists;  // by key, the writes in its longest read
  std::vector<Id> positions;           // by write, in that list
  std::vector<Id> readers;             // of registers, by the write that they saw
  Id nodes;
  std::vector<Edge> edges;
  std::vector<OpenOrder> open_orders;
  std::map<ReadAnomaly, Sighting> anomalies;
  // By key, the transaction whose read shows the order behind the kWw and the kOkWw edges.
  std::vector<Id> order_readers, ok_order_readers;
  size_t reads_checked = 0;

  bool is_list() const { return model == TxnModel::kListAppend; }
  std::span<const ExternalRead> reads_of(Id txn) const {
    return std::span(reads).subspan(read_starts_[txn], read_starts_[txn + 1] - read_starts_[txn]);
  }
  // The history must have no garbage.
  std::span<const Id> writes_in(const ExternalRead& read) const {
    if (is_list()) return std::span(lists[read.key]).first(read.found);
    return {&read.found, read.found == kNoId ? 0U : 1U};
  }

  void note(ReadAnomaly anomaly, std::initializer_list<Id> transactions,
            const std::function<std::string()>& sentence);
  void add_edge(Id from, Id to, Id key, EdgeKind kind) {
    if (from != to && committed[from] && committed[to]) edges.push_back({from, to, key, kind});
  }
  // The write of a value that `reader` saw, which is then committed; kNoId for garbage.
  // `likely` is a write to that key, which is tried first.
  Id observe(Id reader, Id key, Scalar value, Id likely = kNoId);
  // `write` is the newest in what `reader` saw of another transaction.
  void note_if_intermediate(Id reader, Id write);
  // `reader` saw a version, the initial one if `write` is kNoId, and also writes the key. True for
  // the first such reader; any other is a lost update.
  bool claim_successor(Id reader, Id key, Id write);
  Id successor_of(Id key, Id write) const { return successors_[slot_of(key, write)]; }
  // Adds rw edges from each reader to each other writer. Both are sorted.
  void add_overwrites(Id key, std::span<const Id> readers, std::span<const Id> writers);
  // Numbers the writes, and after them each key's initial value.
  size_t slot_of(Id key, Id write) const { return write == kNoId ? writes.size() + key : write; }

  std::string name(Id txn) const;  // "T12"
  std::string key_text(Id key) const;

 private:
  std::vector<Id> read_starts_, successors_;
};

std::string value_text(Scalar value);
std::string list_text(std::span<const Scalar> list);  // of a long one, its end

void infer_from_lists(Evidence& evidence);
void infer_from_registers(Evidence& evidence);
// Adds the rw edges and open orders of registers, which only consistent view and above need.
void infer_register_overwrites(Evidence& evidence);

}  // namespace assay::txn
