// Lists reveal their version order: it is the longest read of a key, and every other read must be a
// prefix of it. Committed appends that it lacks come later, in unknown order.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/txn/evidence.h"

namespace assay::txn {
namespace {

class ListInference {
 public:
  explicit ListInference(Evidence& evidence)
      : evidence_(evidence),
        writes_(evidence.writes),
        keys_(writes_.keys()),
        seen_in_(writes_.size(), 0) {}

  void run() {
    evidence_.positions.assign(writes_.size(), kNoId);
    for (Id txn = 0; txn < evidence_.history.size(); ++txn)
      if (evidence_.history[txn].type() == OpType::kOk) take_reads(txn);
    // All commits must be known before the first edge.
    for (Id key = 0; key < keys_.size(); ++key) resolve(key);
    for (Id key = 0; key < keys_.size(); ++key) add_edges(key);
    for (Key& key : keys_) evidence_.lists.push_back(std::move(key.longest.writes));
  }

 private:
  struct Read {          // a prefix of the key's longest read
    Id txn, length;      // without the reader's own appends
    Id first_own_write;  // to this key, before or after the read; kNoId if none
  };
  struct List {
    Id reader = kNoId;
    std::vector<Scalar> elements;
    std::vector<Id> writes;  // kNoId for garbage
  };
  struct Key {
    List longest;
    std::vector<List> incompatible;
    std::vector<Read> reads;
    bool is_broken = false;  // no order can be trusted
    // Of the transaction being read.
    Id txn = kNoId, first_write = kNoId, last_write = kNoId;
  };

  Key& state_in(Id txn, Id key) {
    Key& state = keys_[key];
    if (std::exchange(state.txn, txn) != txn) state.first_write = state.last_write = kNoId;
    return state;
  }

  void take_reads(Id txn) {
    observed_steps(evidence_.history[txn], steps_);
    Id write = writes_.first_of(txn);
    for (Id own = write; own < writes_.first_of(txn + 1); ++own)
      if (writes_[own].previous == kNoId) state_in(txn, writes_[own].key).first_write = own;
    for (const TxnStep& step : steps_.steps) {
      if (step.kind != StepKind::kRead) {
        keys_[writes_[write].key].last_write = write;
        ++write;
      } else if (step.is_list || evidence_.history.header().null_read_is_value) {
        take_read(txn, writes_.key_named(step.key), list_of(steps_, step));
      }
    }
  }

  void take_read(Id txn, Id key, std::span<const Scalar> list) {
    ++evidence_.reads_checked;
    Key& state = state_in(txn, key);
    const auto says = [&] {
      return fmt::format("{} read {} as {}", evidence_.name(txn), evidence_.key_text(key),
                         list_text(list));
    };
    const bool is_compatible = merge(txn, key, list);
    auto length = static_cast<Id>(list.size());
    for (Id own = state.last_write; own != kNoId; own = writes_[own].previous) {
      if (length > 0 && list[--length] == writes_[own].value) continue;
      return evidence_.note(ReadAnomaly::kOwnWrite, {txn}, [&] {
        return fmt::format("{}, which does not end with its own earlier appends, among them {}",
                           says(), value_text(writes_[own].value));
      });
    }
    if (!is_compatible) return;
    evidence_.reads.push_back({txn, key, length});
    if (!state.reads.empty() && state.reads.back().txn == txn) {
      if (state.reads.back().length == length) return;
      evidence_.note(ReadAnomaly::kReread, {txn}, [&] {
        return fmt::format(
            "{}, but an earlier read of its own saw {} of other transactions", says(),
            list_text(std::span(state.longest.elements).first(state.reads.back().length)));
      });
    }
    state.reads.push_back({txn, length, state.first_write});
  }

  bool merge(Id txn, Id key, std::span<const Scalar> list) {
    List& longest = keys_[key].longest;
    const auto [mine, theirs] = std::ranges::mismatch(list, longest.elements);
    if (mine == list.end()) return true;
    if (theirs == longest.elements.end()) {
      longest.elements.insert(theirs, mine, list.end());
      longest.reader = txn;
      return true;
    }
    const auto upto = static_cast<size_t>(mine - list.begin()) + 1;
    evidence_.note(ReadAnomaly::kIncompatibleOrder, {longest.reader, txn}, [&] {
      const auto found = [&](Id reader, Scalar element) {
        const Id write = writes_.find(key, element);
        return fmt::format("{} read {}, appended by {}", evidence_.name(reader),
                           value_text(element),
                           write == kNoId ? "no transaction" : evidence_.name(writes_[write].txn));
      };
      return fmt::format(
          "two reads of {} differ at element {}: {}, but {}", evidence_.key_text(key), upto,
          found(longest.reader, longest.elements[upto - 1]), found(txn, list[upto - 1]));
    });
    keys_[key].incompatible.push_back({txn, {list.begin(), list.end()}, {}});
    keys_[key].is_broken = true;
    return false;
  }

  void resolve(Id key) {
    Key& state = keys_[key];
    resolve(key, state.longest);
    for (List& list : state.incompatible) resolve(key, list);
    for (Id i = 0; i < state.longest.writes.size(); ++i)
      if (const Id write = state.longest.writes[i]; write != kNoId)
        evidence_.positions[write] = std::min(evidence_.positions[write], i);
    evidence_.order_readers[key] = state.longest.reader;
  }

  void resolve(Id key, List& list) {
    ++lists_;
    Id failed = kNoId;
    list.writes.reserve(list.elements.size());
    for (const Scalar element : list.elements) {
      const Id write = list.writes.emplace_back(evidence_.observe(list.reader, key, element));
      if (write != kNoId) check_element(list.reader, write, failed);
      if (write == kNoId || failed != kNoId) keys_[key].is_broken = true;
    }
  }

  // `failed` is the last element before it whose writer failed.
  void check_element(Id reader, Id id, Id& failed) {
    const Write& write = writes_[id];
    const auto saw = [&] {
      return fmt::format("{} read {} in {}", evidence_.name(reader), value_text(write.value),
                         evidence_.key_text(write.key));
    };
    if (std::exchange(seen_in_[id], lists_) == lists_) {
      evidence_.note(ReadAnomaly::kDuplicates, {write.txn, reader},
                     [&] { return saw() + " twice"; });
      keys_[write.key].is_broken = true;
    }
    if (write.previous != kNoId && seen_in_[write.previous] != lists_) {
      evidence_.note(ReadAnomaly::kTornAppend, {write.txn, reader}, [&] {
        return fmt::format("{} without {} before it, which {} had appended first", saw(),
                           value_text(writes_[write.previous].value), evidence_.name(write.txn));
      });
    }
    const OpType type = evidence_.history[write.txn].type();
    if (type == OpType::kFail) failed = id;
    if (type != OpType::kOk || failed == kNoId) return;
    evidence_.note(ReadAnomaly::kDirtyUpdate, {writes_[failed].txn, write.txn, reader}, [&] {
      return fmt::format("{}, which {} committed, after {}, whose writer {} failed", saw(),
                         evidence_.name(write.txn), value_text(writes_[failed].value),
                         evidence_.name(writes_[failed].txn));
    });
  }

  void add_edges(Id key) {
    const Key& state = keys_[key];
    const std::vector<Id>& order = state.longest.writes;
    std::vector<Id> complete_readers;
    for (const Read& read : state.reads) {
      add_read(key, read);
      if (state.is_broken) continue;
      if (read.length == order.size()) {
        complete_readers.push_back(read.txn);
      } else {
        evidence_.add_edge(read.txn, writes_[order[read.length]].txn, key, EdgeKind::kRw);
      }
    }
    add_acknowledged_order(key);
    if (state.is_broken) return;
    const std::vector<Id> unread = add_order(key, order, EdgeKind::kWw);
    evidence_.add_overwrites(key, complete_readers, unread);
    if (unread.size() < 2) return;
    OpenOrder& open = evidence_.open_orders.emplace_back(OpenOrder{key, {}});
    for (const Id writer : unread) open.versions.push_back({writer, {}});
  }

  void add_read(Id key, const Read& read) {
    const Id newest = read.length == 0 ? kNoId : keys_[key].longest.writes[read.length - 1];
    if (newest != kNoId) {
      evidence_.note_if_intermediate(read.txn, newest);
      evidence_.add_edge(writes_[newest].txn, read.txn, key, EdgeKind::kWr);
    }
    if (read.first_own_write == kNoId) return;
    if (newest != kNoId || read.length == 0) evidence_.claim_successor(read.txn, key, newest);
    if (evidence_.positions[read.first_own_write] >= read.length) return;
    evidence_.note(ReadAnomaly::kFutureRead, {read.txn}, [&] {
      return fmt::format("{} read {} in {} before it appended that element",
                         evidence_.name(read.txn), value_text(writes_[read.first_own_write].value),
                         evidence_.key_text(key));
    });
  }

  bool is_acknowledged(Id write) const {
    return write != kNoId && evidence_.history[writes_[write].txn].type() == OpType::kOk;
  }

  // Reads that differ only in elements that were later rolled back still agree on the rest.
  void add_acknowledged_order(Id key) {
    std::vector<Id> order, other;
    const auto merge_acknowledged = [&](const List& list) {
      other.clear();
      std::ranges::copy_if(list.writes, std::back_inserter(other),
                           [&](Id write) { return is_acknowledged(write); });
      const auto [mine, theirs] = std::ranges::mismatch(other, order);
      if (mine == other.end() || theirs != order.end()) return;
      order.swap(other);
      evidence_.ok_order_readers[key] = list.reader;
    };
    merge_acknowledged(keys_[key].longest);
    for (const List& list : keys_[key].incompatible) merge_acknowledged(list);
    add_order(key, order, EdgeKind::kOkWw);
  }

  // Returns the committed writers with an append that the order lacks.
  std::vector<Id> add_order(Id key, const std::vector<Id>& order, EdgeKind kind) {
    ++lists_;
    Id last = kNoId;
    for (const Id write : order) {
      if (std::exchange(seen_in_[write], lists_) == lists_) continue;
      if (last != kNoId) evidence_.add_edge(last, writes_[write].txn, key, kind);
      last = writes_[write].txn;
    }
    std::vector<Id> unread;
    for (const Id write : writes_.to_key(key)) {
      const bool counts =
          kind == EdgeKind::kWw ? evidence_.committed[writes_[write].txn] : is_acknowledged(write);
      if (counts && seen_in_[write] != lists_) unread.push_back(writes_[write].txn);
    }
    std::ranges::sort(unread);
    unread.erase(std::unique(unread.begin(), unread.end()), unread.end());
    for (size_t i = 0; i < unread.size() && last != kNoId; ++i)
      evidence_.add_edge(last, unread[i], key, kind);
    return unread;
  }

  Evidence& evidence_;
  const Writes& writes_;
  std::vector<Key> keys_;
  std::vector<Id> seen_in_;  // by write, the number of the last list that had it
  Id lists_ = 0;
  TxnSteps steps_;
};

}  // namespace

void infer_from_lists(Evidence& evidence) { ListInference(evidence).run(); }

}  // namespace assay::txn
