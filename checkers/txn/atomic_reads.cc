#include "checkers/txn/atomic_reads.h"

#include <algorithm>
#include <numeric>

#include "checkers/base/equal_span.h"
#include "checkers/base/formatting.h"

namespace assay::txn {
namespace {

class AtomicReads {
 public:
  AtomicReads(const Evidence& evidence, TxnModel model, IsolationLevel level, Witness& witness)
      : evidence_(evidence),
        writes_(evidence.writes),
        is_list_(model == TxnModel::kListAppend),
        level_(level),
        witness_(witness),
        sorted_(writes_.size()),
        position_(writes_.size(), kNoId),
        seen_by_(evidence.history.size(), kNoId) {
    std::iota(sorted_.begin(), sorted_.end(), 0);
    std::ranges::sort(sorted_, {},
                      [&](Id id) { return std::tuple(writes_[id].txn, writes_[id].key, id); });
  }

  Outcome run(const Budget& budget) {
    const size_t edges_max = 1'000'000 + 16 * writes_.size();
    for (Id reader = 0; reader < evidence_.history.size(); ++reader) {
      if (evidence_.history[reader].type() != OpType::kOk) continue;
      if (reader % 256 == 0 && budget.exhausted()) return Outcome::kUndecided;
      collect(reader);
      for (const Seen& seen : seen_) {
        if (!sees_the_rest(reader, seen)) return Outcome::kFails;
        if (edges_.size() > edges_max) return has_cycle() ? Outcome::kFails : Outcome::kUndecided;
      }
    }
    return has_cycle() ? Outcome::kFails : Outcome::kHolds;
  }

 private:
  struct Read {
    Id key, step;
    Id found;  // the length of a list, or the write in a register; kNoId for its initial value
  };
  struct Seen {  // the first write of another transaction that the reader saw
    Id write, step;
  };
  struct Cause {  // of an edge
    Id reader, seen, found;
  };

  void collect(Id reader) {
    reads_.clear();
    seen_.clear();
    observed_steps(evidence_.history[reader], steps_);
    for (Id i = 0; i < steps_.steps.size(); ++i) {
      const TxnStep& step = steps_.steps[i];
      const bool is_null = !step.is_list && steps_.values[step.first] == Scalar();
      if (step.kind != StepKind::kRead) continue;
      if (is_null && !evidence_.history.header().null_read_is_value) continue;
      const Id key = writes_.key_named(step.key);
      Id length = 0, write = kNoId;
      for (const Scalar value : steps_.values_of(step)) {
        write = writes_.find(key, value);
        if (write == kNoId) continue;
        position_[write] = length++;
        const Id writer = writes_[write].txn;
        if (writer != reader && std::exchange(seen_by_[writer], reader) != reader)
          seen_.push_back({write, i});
      }
      if (is_list_ || write == kNoId || writes_[write].txn != reader)
        reads_.push_back({key, i, is_list_ ? length : write});
    }
    std::ranges::stable_sort(reads_, {}, &Read::key);
  }

  // Either side may be wide, so it walks the narrower one.
  bool sees_the_rest(Id reader, const Seen& seen) {
    const Id writer = writes_[seen.write].txn;
    if (!is_list_)
      add_edge({writer, reader, writes_[seen.write].key, EdgeKind::kWr}, {reader, seen.write, 0});
    const auto written = std::span(sorted_).subspan(
        writes_.first_of(writer), writes_.first_of(writer + 1) - writes_.first_of(writer));
    if (written.size() < reads_.size()) {
      return std::ranges::all_of(written, [&](Id write) {
        return std::ranges::all_of(
            equal_span(reads_, writes_[write].key, &Read::key),
            [&](const Read& read) { return sees(reader, seen, read, write); });
      });
    }
    return std::ranges::all_of(reads_, [&](const Read& read) {
      const auto same = equal_span(written, read.key, [&](Id id) { return writes_[id].key; });
      return same.empty() || sees(reader, seen, read, same.back());
    });
  }

  bool sees(Id reader, const Seen& seen, const Read& read, Id write) {
    if (level_ == IsolationLevel::kMonotonicAtomicView && read.step < seen.step) return true;
    const Id writer = writes_[write].txn;
    if (is_list_ ? position_[write] < read.found : read.found != kNoId) {
      if (!is_list_ && writes_[read.found].txn != writer)
        add_edge({writer, writes_[read.found].txn, read.key, EdgeKind::kWw},
                 {reader, seen.write, read.found});
      return true;
    }
    witness_.operations = {std::min(writer, reader), std::max(writer, reader)};
    witness_.lines = {fmt::format("{} read {}, but missed {}, although {} wrote both",
                                  evidence_.name(reader), text_of(seen.write), text_of(write),
                                  evidence_.name(writer))};
    return false;
  }

  void add_edge(const Edge& edge, const Cause& cause) {
    edges_.push_back(edge);
    causes_.push_back(cause);
  }

  bool has_cycle() {
    if (edges_.empty()) return false;
    const Graph graph(evidence_.history, evidence_.committed,
                      static_cast<Id>(evidence_.history.size()), edges_);
    const View view(graph, {IsolationLevel::kReadCommitted, TxnOrder::kAny});
    const std::vector<Cycle> cycles = short_cycles(view, find_components(view), 1);
    if (!cycles.empty()) tell(cycles[0]);
    return !cycles.empty();
  }

  void tell(const Cycle& cycle) {
    std::map<std::pair<Id, Id>, size_t> index;  // of an edge between two transactions
    for (const Edge& edge : cycle) index[{edge.from, edge.to}] = 0;
    for (size_t i = edges_.size(); i-- > 0;)
      if (const auto at = index.find({edges_[i].from, edges_[i].to}); at != index.end())
        at->second = i;
    witness_.lines = {"no order of the writes lets each reader see whole transactions"};
    for (const Edge& step : cycle) {
      const size_t i = index[{step.from, step.to}];
      const Edge& edge = edges_[i];
      const Cause& cause = causes_[i];
      const std::string from = evidence_.name(edge.from), to = evidence_.name(edge.to);
      const std::string key = evidence_.key_text(edge.key);
      const bool is_read = edge.kind == EdgeKind::kWr;
      witness_.lines.push_back(
          is_read ? fmt::format("{} wrote {}, so it precedes {}, which read that", from,
                                text_of(cause.seen), to)
                  : fmt::format("{0} read {1} from {2}, and {3} from {4}, so {2}, which also wrote "
                                "{5}, precedes {4}",
                                evidence_.name(cause.reader), text_of(cause.seen), from,
                                text_of(cause.found), to, key));
      witness_.cycle.push_back({edge.from, edge.to, (is_read ? "wr on " : "ww on ") + key});
      witness_.operations.insert(witness_.operations.end(), {edge.from, cause.reader});
    }
    std::vector<size_t>& ids = witness_.operations;
    std::ranges::sort(ids);
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  }

  std::string text_of(Id write) const {
    return fmt::format("{} in {}", value_text(writes_[write].value),
                       evidence_.key_text(writes_[write].key));
  }

  const Evidence& evidence_;
  const Writes& writes_;
  bool is_list_;
  IsolationLevel level_;
  Witness& witness_;
  std::vector<Id> sorted_;    // the writes, by transaction and key
  std::vector<Id> position_;  // by write, in the lists that have it
  std::vector<Id> seen_by_;   // by transaction, its last reader
  std::vector<Edge> edges_;
  std::vector<Cause> causes_;
  // Of the current reader.
  TxnSteps steps_;
  std::vector<Read> reads_;
  std::vector<Seen> seen_;
};

}  // namespace

Outcome check_atomic_reads(const Evidence& evidence, TxnModel model, IsolationLevel level,
                           const Budget& budget, Witness& witness) {
  return AtomicReads(evidence, model, level, witness).run(budget);
}

}  // namespace assay::txn
