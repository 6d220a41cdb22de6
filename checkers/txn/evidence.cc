#include "checkers/txn/evidence.h"

#include <algorithm>
#include <numeric>

#include "checkers/base/formatting.h"

namespace assay::txn {

Evidence::Evidence(const History& history, const Writes& writes, TxnModel model)
    : history(history),
      writes(writes),
      model(model),
      committed(history.size()),
      previous(history.size()),
      nodes(static_cast<Id>(history.size())),
      order_readers(writes.keys(), kNoId),
      ok_order_readers(writes.keys(), kNoId),
      read_starts_(history.size() + 1),
      successors_(writes.size() + writes.keys(), kNoId) {
  // The usual numbers; growing costs page faults.
  edges.reserve(4 * (history.size() + writes.size()));
  reads.reserve(4 * history.size());
  linearizable::Interner processes;
  std::vector<Id> last_ok;  // by process
  for (Id txn = 0; txn < history.size(); ++txn) {
    const Id process = processes.id({1, history[txn].process().id});
    last_ok.resize(processes.size(), kNoId);
    previous[txn] = last_ok[process];
    committed[txn] = history[txn].type() == OpType::kOk;
    if (committed[txn]) last_ok[process] = txn;
  }
  (is_list() ? infer_from_lists : infer_from_registers)(*this);
  for (const ExternalRead& read : reads) ++read_starts_[read.txn + 1];
  std::partial_sum(read_starts_.begin(), read_starts_.end(), read_starts_.begin());
}

void Evidence::note(ReadAnomaly anomaly, std::initializer_list<Id> transactions,
                    const std::function<std::string()>& sentence) {
  Sighting& sighting = anomalies[anomaly];
  if (sighting.count++ > 0) return;
  sighting.transactions = transactions;
  sighting.sentence = sentence();
}

Id Evidence::observe(Id reader, Id key, Scalar value, Id likely) {
  const bool is_likely = likely != kNoId && writes[likely].value == value;
  const Id write = is_likely ? likely : writes.find(key, value);
  if (write != kNoId && committed[writes[write].txn]) return write;
  const auto saw = [&] {
    return fmt::format("{} read {} in {}", name(reader), value_text(value), key_text(key));
  };
  if (write == kNoId) {
    note(ReadAnomaly::kGarbage, {reader}, [&] { return saw() + ", which nobody wrote there"; });
  } else if (const Id writer = writes[write].txn; history[writer].type() == OpType::kFail) {
    note(ReadAnomaly::kAbortedRead, {writer, reader},
         [&] { return fmt::format("{}, but its writer {} failed", saw(), name(writer)); });
  } else {
    committed[writer] = true;
  }
  return write;
}

void Evidence::note_if_intermediate(Id reader, Id write) {
  const Write& seen = writes[write];
  if (seen.is_final || seen.txn == reader) return;
  note(ReadAnomaly::kIntermediateRead, {seen.txn, reader}, [&] {
    return fmt::format("{} saw {} as the newest write to {}, but its writer {} wrote the key again",
                       name(reader), value_text(seen.value), key_text(seen.key), name(seen.txn));
  });
}

bool Evidence::claim_successor(Id reader, Id key, Id write) {
  Id& first = successors_[slot_of(key, write)];
  if (first == kNoId) first = reader;
  if (first == reader) return true;
  note(ReadAnomaly::kLostUpdate, {first, reader}, [&] {
    return fmt::format("{} and {} both saw {} {}, and both wrote it and committed", name(first),
                       name(reader), key_text(key),
                       write == kNoId ? "in its initial state"
                                      : "with " + value_text(writes[write].value) +
                                            " as the newest write of others");
  });
  return false;
}

void Evidence::add_overwrites(Id key, std::span<const Id> readers, std::span<const Id> writers) {
  if (readers.empty() || writers.empty()) return;
  const Id helper = nodes++;
  for (const Id writer : writers) edges.push_back({helper, writer, key, EdgeKind::kRw});
  // The helper would lead a reader that also writes back to itself. A second such reader is a lost
  // update, which already violates every model with rw edges.
  bool has_writing_reader = false;
  for (const Id reader : readers) {
    if (!std::ranges::binary_search(writers, reader)) {
      edges.push_back({reader, helper, key, EdgeKind::kRw});
    } else if (!std::exchange(has_writing_reader, true)) {
      for (const Id writer : writers) add_edge(reader, writer, key, EdgeKind::kRw);
    }
  }
}

std::string Evidence::name(Id txn) const { return fmt::format("T{}", history[txn].invoke_index()); }

std::string Evidence::key_text(Id key) const { return "key " + value_text(writes.name_of(key)); }

std::string value_text(Scalar value) { return fmt::format("{:.60}", plain_value(value).to_json()); }

std::string list_text(std::span<const Scalar> list) {
  constexpr size_t kShown = 6;
  std::vector<std::string> texts;
  if (list.size() > kShown) texts.emplace_back("…");
  for (const Scalar element : list.last(std::min(list.size(), kShown)))
    texts.push_back(value_text(element));
  return fmt::format("[{}]", fmt::join(texts, ","));
}

}  // namespace assay::txn
