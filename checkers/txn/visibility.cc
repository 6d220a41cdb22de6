#include "checkers/txn/visibility.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/txn/causal_past.h"

namespace assay::txn {
namespace {

class Visibility {
 public:
  Visibility(const Evidence& evidence, ConsistencyModel model, SearchLimit limit)
      : evidence_(evidence), writes_(evidence.writes), model_(model), limit_(limit) {}

  Outcome run(Anomaly& anomaly) {
    const bool is_complete =
        model_.level == IsolationLevel::kCausal ? demand_causal_past() : demand_direct_past();
    if (!missed_ && !find_cycle()) return is_complete ? Outcome::kHolds : Outcome::kUndecided;
    anomaly = {.name = name(),
               .forbidden_by = model_,
               .witness = missed_ ? tell_missed(*missed_) : tell_cycle(),
               .is_missed_write = true};
    if (anomaly.witness) sort_operations(*anomaly.witness);
    return Outcome::kFails;
  }

 private:
  struct Demand {  // a read must show this write, or a later one
    const ExternalRead* read;
    Id write;
    Id seen = kNoId;  // the write that the reader saw of that writer, if that is the reason
  };

  // Each of these is false if it has stopped early.
  bool demand_causal_past() {
    const Graph graph(evidence_, TxnOrder::kSession);
    const Components components = find_components(view_of(graph));
    return components.count == 0 &&
           visit_causal_past(evidence_, components.order, limit_, past_visitor());
  }

  bool demand_direct_past() {
    last_reads_.assign(writes_.keys(), kNoId);
    seen_by_.assign(evidence_.history.size(), kNoId);
    for (Id reader = 0; reader < evidence_.history.size(); ++reader) {
      if (reader % 256 == 0 && limit_.budget.exhausted()) return false;
      if (!demand_whole_writers(reader)) return false;
    }
    return !model_.implies({IsolationLevel::kReadAtomic, TxnOrder::kSession}) ||
           visit_session_past(evidence_, past_visitor());
  }

  PastVisitor past_visitor() {
    return [this](const ExternalRead& read, Id write) { return add({&read, write}); };
  }

  bool demand_whole_writers(Id reader) {
    const std::span<const ExternalRead> reads = evidence_.reads_of(reader);
    if (reads.size() < 2) return true;
    earlier_reads_.clear();
    for (Id i = 0; i < reads.size(); ++i)
      earlier_reads_.push_back(std::exchange(last_reads_[reads[i].key], i));
    for (const ExternalRead& read : reads) {
      for (const Id seen : evidence_.writes_in(read)) {
        const bool is_new = std::exchange(seen_by_[writes_[seen].txn], reader) != reader;
        if (is_new && !demand_the_rest(read, seen)) return false;
      }
    }
    for (const ExternalRead& read : reads) last_reads_[read.key] = kNoId;
    return true;
  }

  // Either side may be wide, so it walks the narrower one.
  bool demand_the_rest(const ExternalRead& first, Id seen) {
    const auto demand = [&](const ExternalRead& read, Id write) {
      const bool is_exempt = model_.level == IsolationLevel::kMonotonicAtomicView && &read < &first;
      return is_exempt || add({&read, write, seen});
    };
    const std::span<const ExternalRead> reads = evidence_.reads_of(first.txn);
    const Id begin = writes_.first_of(writes_[seen].txn);
    const Id end = writes_.first_of(writes_[seen].txn + 1);
    if (end - begin > 8 * reads.size()) {
      return std::ranges::all_of(reads, [&](const ExternalRead& read) {
        const std::span<const Id> all = writes_.to_key(read.key);
        const auto after = std::ranges::lower_bound(all, end);
        return after == all.begin() || after[-1] < begin || demand(read, after[-1]);
      });
    }
    for (Id write = begin; write < end; ++write) {
      for (Id i = last_reads_[writes_[write].key]; i != kNoId; i = earlier_reads_[i])
        if (!demand(reads[i], write)) return false;
    }
    return true;
  }

  bool add(const Demand& demand) {
    const ExternalRead& read = *demand.read;
    if (evidence_.is_list() ? evidence_.positions[demand.write] >= read.found
                            : read.found == kNoId) {
      missed_ = demand;
      return false;
    }
    if (evidence_.is_list() || writes_[demand.write].txn == writes_[read.found].txn) return true;
    demands_.push_back(demand);
    edges_.push_back({writes_[demand.write].txn, writes_[read.found].txn, read.key, EdgeKind::kWw});
    return edges_.size() < 1'000'000 + 16 * writes_.size();
  }

  View view_of(const Graph& graph) const {
    return {graph, {IsolationLevel::kReadCommitted, model_.order}};
  }

  bool find_cycle() {
    const Graph graph(evidence_, model_.order, edges_);
    const View view = view_of(graph);
    for (const Cycle& cycle : short_cycles(view, find_components(view), 1)) {
      cycle_ = cycle;
      for (const Edge& edge : cycle) causes_[{edge.from, edge.to}] = nullptr;
    }
    for (size_t i = 0; i < edges_.size() && !cycle_.empty(); ++i) {
      const auto cause = causes_.find({edges_[i].from, edges_[i].to});
      if (cause != causes_.end() && cause->second == nullptr) cause->second = &demands_[i];
    }
    return !cycle_.empty();
  }

  std::string name() const {
    if (model_.level == IsolationLevel::kCausal) return "causality-violation";
    const auto is_own = [](const Demand* demand) { return demand && demand->seen == kNoId; };
    const auto demand_of = [](const auto& cause) { return cause.second; };
    if (missed_ ? is_own(&*missed_) : std::ranges::any_of(causes_, is_own, demand_of))
      return "missed-own-write";
    return fmt::format("{}{}", kFracturedRead, model_.order == TxnOrder::kAny ? "" : "-process");
  }

  std::optional<Witness> tell_missed(const Demand& demand) const {
    const Id reader = demand.read->txn, writer = writes_[demand.write].txn;
    Witness witness{.operations = {writer, reader}};
    if (demand.seen != kNoId) {
      witness.lines = {fmt::format("{} read {}, but missed {}, although {} wrote both",
                                   evidence_.name(reader), text_of(demand.seen),
                                   text_of(demand.write), evidence_.name(writer))};
      return witness;
    }
    witness.lines = {fmt::format("{} missed {}, although its writer {} is in its past",
                                 evidence_.name(reader), text_of(demand.write),
                                 evidence_.name(writer))};
    return tell_path(demand, witness) ? std::optional(witness) : std::nullopt;
  }

  std::optional<Witness> tell_cycle() const {
    Witness witness{.lines = {"no order of the writes lets each reader see all that it must"}};
    for (const Edge& edge : cycle_) {
      const Demand* demand =
          edge.kind == EdgeKind::kWw ? causes_.at({edge.from, edge.to}) : nullptr;
      if (!(demand ? tell_order(*demand, witness) : tell_edge(edge, witness))) return std::nullopt;
      witness.cycle.push_back({edge.from, edge.to, label_of(edge, evidence_)});
    }
    return witness;
  }

  bool tell_order(const Demand& demand, Witness& witness) const {
    const ExternalRead& read = *demand.read;
    const std::string reader = evidence_.name(read.txn), key = evidence_.key_text(read.key);
    const std::string first = evidence_.name(writes_[demand.write].txn);
    const std::string second = evidence_.name(writes_[read.found].txn);
    witness.operations.insert(witness.operations.end(), {writes_[demand.write].txn, read.txn});
    if (demand.seen != kNoId) {
      witness.lines.push_back(fmt::format(
          "{0} read {1} from {2}, and {3} from {4}, so {2}, which also wrote {5}, precedes {4}",
          reader, text_of(demand.seen), first, text_of(read.found), second, key));
      return true;
    }
    if (!tell_path(demand, witness)) return false;
    witness.lines.push_back(fmt::format(
        "{0} read {1} from {2}, so {3}, which is in its past and also wrote {4}, precedes {2}",
        reader, text_of(read.found), second, first, key));
    return true;
  }

  bool tell_path(const Demand& demand, Witness& witness) const {
    return std::ranges::all_of(causal_path(evidence_, writes_[demand.write].txn, demand.read->txn),
                               [&](const Edge& edge) { return tell_edge(edge, witness); });
  }

  bool tell_edge(const Edge& edge, Witness& witness) const {
    witness.operations.push_back(edge.from);
    return !witness.lines.emplace_back(edge_sentence(edge, evidence_)).empty();
  }

  std::string text_of(Id write) const {
    return fmt::format("{} in {}", value_text(writes_[write].value),
                       evidence_.key_text(writes_[write].key));
  }

  const Evidence& evidence_;
  const Writes& writes_;
  ConsistencyModel model_;
  SearchLimit limit_;
  std::vector<Id> seen_by_;  // by transaction, its last reader
  // Among the reads of the current reader: the last of each key, and of each the one before it.
  std::vector<Id> last_reads_, earlier_reads_;
  std::vector<Edge> edges_;
  std::vector<Demand> demands_;   // by edge
  std::optional<Demand> missed_;  // no order can satisfy it
  Cycle cycle_;
  std::map<std::pair<Id, Id>, const Demand*> causes_;  // of the cycle's edges, where there is one
};

}  // namespace

Outcome check_visibility(const Evidence& evidence, ConsistencyModel model, SearchLimit limit,
                         Anomaly& anomaly) {
  return Visibility(evidence, model, limit).run(anomaly);
}

}  // namespace assay::txn
