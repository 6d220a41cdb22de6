#include "checkers/txn/anomalies.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::txn {
namespace {

struct ReadAnomalyInfo {
  ReadAnomaly kind;
  std::string_view name;
  IsolationLevel level;
};
constexpr ReadAnomalyInfo kReadAnomalies[] = {
    {ReadAnomaly::kDuplicates, "duplicate-elements", IsolationLevel::kReadUncommitted},
    {ReadAnomaly::kGarbage, "garbage-read", IsolationLevel::kReadUncommitted},
    {ReadAnomaly::kAbortedRead, "G1a", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kDirtyUpdate, "dirty-update", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kIntermediateRead, "G1b", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kIncompatibleOrder, "incompatible-order", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kTornAppend, "torn-append", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kFutureRead, "future-read", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kOwnWrite, "internal", IsolationLevel::kReadCommitted},
    {ReadAnomaly::kReread, "non-repeatable-read", IsolationLevel::kReadAtomic},
    {ReadAnomaly::kLostUpdate, "lost-update", IsolationLevel::kConsistentView}};

const ReadAnomalyInfo& info_of(ReadAnomaly kind) {
  return *std::ranges::find(kReadAnomalies, kind, &ReadAnomalyInfo::kind);
}

// What one transaction did to one key.
struct KeyUse {
  std::vector<Scalar> written;
  std::vector<std::vector<Scalar>> reads;  // of a register: one value each, before its first write

  bool wrote(Scalar value) const { return std::ranges::count(written, value) > 0; }
};

class EdgeTeller {
 public:
  EdgeTeller(const Evidence& evidence, const Edge& edge)
      : evidence_(evidence),
        edge_(edge),
        from_(evidence.name(edge.from)),
        to_(evidence.name(edge.to)) {}

  // Empty if the history does not show the edge.
  std::string sentence() const {
    if (edge_.key == kNoId) return order();
    const KeyUse first = use_by(edge_.from), second = use_by(edge_.to);
    if (edge_.kind == EdgeKind::kWr) return write_read(first, second);
    if (second.written.empty()) return "";
    if (edge_.kind != EdgeKind::kRw) return write_write(first, second);
    return evidence_.is_list() ? missed_append(first, second) : missed_write(first, second);
  }

 private:
  std::string key() const { return evidence_.key_text(edge_.key); }
  std::string_view wrote() const { return evidence_.is_list() ? "appended" : "wrote"; }

  KeyUse use_by(Id txn) const {
    KeyUse use;
    TxnSteps steps;
    observed_steps(evidence_.history[txn], steps);
    for (const TxnStep& step : steps.steps) {
      if (step.key != evidence_.writes.name_of(edge_.key)) continue;
      const bool is_list = evidence_.is_list();
      if (step.kind != StepKind::kRead) {
        use.written.push_back(steps.values[step.first]);
      } else if (evidence_.history[txn].type() == OpType::kOk && (is_list || use.written.empty())) {
        const auto values = is_list ? list_of(steps, step) : steps.values_of(step);
        use.reads.emplace_back(values.begin(), values.end());
      }
    }
    return use;
  }

  std::string order() const {
    const Operation first = evidence_.history[edge_.from], second = evidence_.history[edge_.to];
    if (first.type() != OpType::kOk || first.return_position() > second.invoke_position())
      return "";
    if (edge_.kind == EdgeKind::kRealTime)
      return fmt::format("{} was acknowledged before {} began", from_, to_);
    if (first.process() != second.process()) return "";
    return fmt::format("{} ran before {} in process {}", from_, to_, first.process().id);
  }

  std::string write_read(const KeyUse& writer, const KeyUse& reader) const {
    for (const std::vector<Scalar>& read : reader.reads) {
      const auto seen = std::find_if(read.rbegin(), read.rend(),
                                     [&](Scalar value) { return writer.wrote(value); });
      if (seen != read.rend())
        return fmt::format("{} {} {} to {}, so it precedes {}, which read that", from_, wrote(),
                           value_text(*seen), key(), to_);
    }
    return "";
  }

  std::string write_write(const KeyUse& first, const KeyUse& second) const {
    if (first.written.empty()) return "";
    if (edge_.is_assumed)
      return fmt::format("Suppose that {} {} {} to {} before {} {} {}", from_, wrote(),
                         value_text(first.written.back()), key(), to_, wrote(),
                         value_text(second.written.back()));
    const Id reader = (edge_.kind == EdgeKind::kWw ? evidence_.order_readers
                                                   : evidence_.ok_order_readers)[edge_.key];
    for (const std::vector<Scalar>& read : use_by(reader).reads) {
      const auto earlier = std::ranges::find_first_of(read, first.written);
      if (earlier == read.end()) continue;
      for (const Scalar value : second.written) {
        const auto later = std::ranges::find(read, value);
        if (later < earlier) continue;
        return fmt::format(
            "{} read {} {} {} in {}, so {}, which appended {}, precedes {}, which appended {}",
            evidence_.name(reader), value_text(*earlier),
            later == read.end() ? "without" : "before", value_text(value), key(), from_,
            value_text(*earlier), to_, value_text(value));
      }
    }
    return "";
  }

  std::string missed_append(const KeyUse& reader, const KeyUse& writer) const {
    for (const std::vector<Scalar>& read : reader.reads) {
      for (const Scalar value : writer.written) {
        if (std::ranges::count(read, value) > 0) continue;
        return fmt::format("{} read {} as {}, so it precedes {}, which appended {}", from_, key(),
                           list_text(read), to_, value_text(value));
      }
    }
    return "";
  }

  std::string missed_write(const KeyUse& reader, const KeyUse& writer) const {
    for (const std::vector<Scalar>& read : reader.reads) {
      const std::string saw = fmt::format("{} read {} as {}", from_, key(), value_text(read[0]));
      const std::string value = value_text(writer.written.back());
      if (read[0] == evidence_.writes.initial_of(edge_.key))
        return fmt::format("{}, its initial value, so it precedes {}, which wrote {}", saw, to_,
                           value);
      if (std::ranges::count(writer.reads, read) > 0)
        return fmt::format("{}, so it precedes {}, which read the same and wrote {}", saw, to_,
                           value);
      if (edge_.is_assumed)
        return fmt::format(
            "{}. Suppose that {} wrote {} later than that value: then {} precedes it", saw, to_,
            value, from_);
    }
    return "";
  }

  const Evidence& evidence_;
  Edge edge_;
  std::string from_, to_;
};

}  // namespace

std::string edge_sentence(const Edge& edge, const Evidence& evidence) {
  return EdgeTeller(evidence, edge).sentence();
}

std::string label_of(const Edge& edge, const Evidence& evidence) {
  constexpr std::string_view kKinds[] = {"ww", "wr", "rw", "process", "realtime", "ww"};
  const std::string_view kind = kKinds[static_cast<size_t>(edge.kind)];
  if (edge.key == kNoId) return std::string(kind);
  return fmt::format("{}{} on {}", edge.is_assumed ? "supposed " : "", kind,
                     evidence.key_text(edge.key));
}

void sort_operations(Witness& witness) {
  std::vector<size_t>& ids = witness.operations;
  std::ranges::sort(ids);
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
}

IsolationLevel level_forbidding(ReadAnomaly anomaly) { return info_of(anomaly).level; }

Anomaly anomaly_of(ReadAnomaly kind, const Sighting& sighting) {
  Witness witness;
  witness.operations.assign(sighting.transactions.begin(), sighting.transactions.end());
  witness.lines = {sighting.sentence};
  sort_operations(witness);
  return {std::string(info_of(kind).name),
          {info_of(kind).level, TxnOrder::kAny},
          sighting.count,
          std::move(witness),
          kind == ReadAnomaly::kAbortedRead || kind == ReadAnomaly::kDirtyUpdate};
}

Anomaly classify(const Cycle& cycle) {
  const auto count = [&](EdgeKind kind) { return std::ranges::count(cycle, kind, &Edge::kind); };
  Anomaly anomaly;
  const auto is = [&](const char* name, IsolationLevel level) {
    anomaly.name = name;
    anomaly.forbidden_by = {level, TxnOrder::kAny};
  };
  if (has_adjacent_rw(cycle)) {
    is("G2-item", IsolationLevel::kSerializable);
  } else if (count(EdgeKind::kRw) > 0) {
    is(count(EdgeKind::kRw) == 1 ? "G-single-item" : "G-nonadjacent-item",
       IsolationLevel::kSnapshot);
  } else {
    is(count(EdgeKind::kWr) > 0 ? "G1c" : "G0", count(EdgeKind::kOkWw) > 0
                                                    ? IsolationLevel::kReadUncommitted
                                                    : IsolationLevel::kReadCommitted);
  }
  if (count(EdgeKind::kRealTime) > 0) {
    anomaly.name += "-realtime";
    anomaly.forbidden_by.order = TxnOrder::kRealTime;
  } else if (count(EdgeKind::kProcess) > 0) {
    anomaly.name += "-process";
    anomaly.forbidden_by.order = TxnOrder::kSession;
  } else if (count(EdgeKind::kRw) == 1) {
    anomaly.forbidden_by.level = IsolationLevel::kConsistentView;
  }
  return anomaly;
}

std::optional<Witness> cycle_witness(const Cycle& cycle, const Evidence& evidence) {
  Witness witness;
  std::vector<std::string> names;
  witness.lines.emplace_back();
  for (size_t i = 0; i < cycle.size(); ++i) {
    const Edge& edge = cycle[i];
    witness.lines.push_back(edge_sentence(edge, evidence));
    if (witness.lines.back().empty() || edge.to != cycle[(i + 1) % cycle.size()].from ||
        !evidence.committed[edge.from])
      return std::nullopt;
    witness.operations.push_back(edge.from);
    witness.cycle.push_back({edge.from, edge.to, label_of(edge, evidence)});
    if (i < 8) names.push_back(evidence.name(edge.from));
    if (i == 8) names.emplace_back("…");
  }
  witness.lines[0] = fmt::format("each transaction must precede the next in the cycle {} → {}",
                                 fmt::join(names, " → "), names[0]);
  sort_operations(witness);
  return witness;
}

Anomaly anomaly_of(const Refutation& refutation, ConsistencyModel refuted,
                   const Evidence& evidence) {
  // The mildest case names the anomaly, and is drawn.
  std::vector<Cycle> cycles = refutation.cycles;
  std::ranges::stable_sort(cycles, [](const Cycle& a, const Cycle& b) {
    return classify(b).forbidden_by < classify(a).forbidden_by;
  });
  Anomaly anomaly = classify(cycles[0]);
  anomaly.forbidden_by = refuted;
  if (cycles.size() == 1 && std::ranges::none_of(cycles[0], &Edge::is_assumed)) {
    anomaly.witness = cycle_witness(cycles[0], evidence);
    return anomaly;
  }
  Witness all;
  all.lines = {
      fmt::format("no read shows the order of some writes, but every order closes a cycle{}",
                  refutation.is_partial ? "; these are some of the cases" : "")};
  for (size_t i = 0; i < cycles.size(); ++i) {
    const std::optional<Witness> one = cycle_witness(cycles[i], evidence);
    if (!one) return anomaly;
    all.lines.push_back(fmt::format("Case {}: {}. That is a cycle", i + 1,
                                    fmt::join(one->lines.begin() + 1, one->lines.end(), ". ")));
    all.operations.insert(all.operations.end(), one->operations.begin(), one->operations.end());
    if (i == 0) all.cycle = one->cycle;
  }
  sort_operations(all);
  anomaly.witness = std::move(all);
  return anomaly;
}

}  // namespace assay::txn
