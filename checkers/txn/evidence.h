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

// The last write of one transaction to a key, and who read it.
struct Version {
  Id writer = 0;
  std::vector<Id> readers;
};

// Versions whose order no read shows.
struct OpenOrder {
  Id key = 0;
  std::vector<Version> versions;
};

class Evidence {
 public:
  Evidence(const History& history, const Writes& writes);

  const History& history;
  const Writes& writes;
  std::vector<bool> committed;  // ok, or info and read
  Id nodes;
  std::vector<Edge> edges;
  std::vector<OpenOrder> open_orders;
  std::map<ReadAnomaly, Sighting> anomalies;
  // By key, the transaction whose read shows the order behind the kWw and the kOkWw edges.
  std::vector<Id> order_readers, ok_order_readers;
  size_t reads = 0;

  void note(ReadAnomaly anomaly, std::initializer_list<Id> transactions,
            const std::function<std::string()>& sentence);
  void add_edge(Id from, Id to, Id key, EdgeKind kind) {
    if (from != to && committed[from] && committed[to]) edges.push_back({from, to, key, kind});
  }
  // The write of a value that `reader` saw, which is then committed; kNoId for garbage.
  Id observe(Id reader, Id key, Scalar value);
  // `write` is the newest in what `reader` saw of another transaction.
  void note_if_intermediate(Id reader, Id write);
  // `reader` saw a version, the initial one if `write` is kNoId, and also writes the key. True for
  // the first such reader; any other is a lost update.
  bool claim_successor(Id reader, Id key, Id write);
  Id successor_of(Id key, Id write) const { return successors_[slot_of(key, write)]; }
  // Adds rw edges from each reader to each other writer. Both are sorted.
  void add_overwrites(Id key, const std::vector<Id>& readers, const std::vector<Id>& writers);

  std::string name(Id txn) const;  // "T12"
  std::string key_text(Id key) const;

 private:
  size_t slot_of(Id key, Id write) const { return write == kNoId ? writes.size() + key : write; }
  std::vector<Id> successors_;
};

std::string value_text(Scalar value);
std::string list_text(std::span<const Scalar> list);  // of a long one, its end

void infer_from_lists(Evidence& evidence);
void infer_from_registers(Evidence& evidence);

}  // namespace assay::txn
