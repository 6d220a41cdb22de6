// fresh-reads: no read or list returns a state that had been replaced before it began. It needs
// neither tokens nor a search, so it holds every workload on keys to the claim for reads.
//
// Under read-after-write, only an acknowledged write replaces a state (Lamport's regular register).
// Under linearizability, so does a state that another read has returned. Where each value is
// written once, that is the whole condition (Gibbons and Korach, 1997); otherwise it is a part.

#include <algorithm>
#include <unordered_map>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/claims/consistency_model.h"
#include "checkers/events/attempts.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/registry.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/words.h"

namespace assay {
namespace fresh_reads {
namespace {

// The key got this value before `first` returned, and still had it after `last` began.
struct Held {
  const KeyEvent *first, *last;
};

class Key {
 public:
  Key(const History& history, const KeyTrack& track)
      : history_(history),
        key_(track.key),
        initial_(history.header().initial_of(track.key)),
        writes_(initial_) {
    ++sources_[initial_];
    for (const KeyEvent& event : track.events) {
      if (event.did == Did::kWrite && event.may_have_happened()) {
        writes_.add({event.value, event.call, event.ret, event.id, &event});
        ++sources_[event.value];
        if (event.ok()) held_.push_back({&event, &event});
      } else if (is_claimed_read(event)) {
        reads_.push_back(&event);
        held_.push_back({&event, &event});
      }
    }
    writes_.seal();
  }

  int64_t reads() const { return writes_.empty() ? 0 : std::ssize(reads_); }

  std::optional<Finding> missed_write() const {
    for (const KeyEvent* read : reads_)
      if (const Sight sight = writes_.sight(read->value, read->call, read->ret);
          sight == Sight::kReplaced || (sight == Sight::kTooEarly && read->value == initial_))
        return stale(*read, *writes_.newest_before(read->call)->event);
    return std::nullopt;
  }

  std::optional<Finding> inversion() {
    for (const Held& one : held_) {
      if (sources_[one.first->value] != 1) continue;
      Held& span = spans_.try_emplace(one.first->value, one).first->second;
      if (one.first->ret < span.first->ret) span.first = one.first;
      span.last = one.last;
    }
    // Single operations give the simpler witness.
    if (auto found = first_overtaken()) return found;
    for (Held& one : held_)
      if (const auto span = spans_.find(one.first->value); span != spans_.end()) one = span->second;
    return first_overtaken();
  }

 private:
  bool is_claimed_read(const KeyEvent& event) const {
    return event.did == Did::kRead && event.ok() &&
           (history_.header().null_read_is_value || !event.value.is_null()) &&
           !history_[event.id].invoke_extra().bool_or("stale", false);
  }

  // By when the write that a read has seen had taken effect. Without one, dirty-reads objects.
  int64_t written_by(const KeyEvent& read) const {
    const Attempt* write = writes_.latest_of(read.value, read.ret);
    if (write == nullptr) return read.value == initial_ ? -1 : int64_t{kOpen};
    const auto span = spans_.find(read.value);
    return span == spans_.end() ? write->ret : span->second.first->ret;
  }

  std::optional<Finding> first_overtaken() {
    std::ranges::stable_sort(held_, {}, [](const Held& one) { return one.first->ret; });
    const Held *newest = nullptr, *runner_up = nullptr;  // of two different values
    auto next = held_.begin();
    for (const KeyEvent* read : reads_) {
      for (; next != held_.end() && next->first->ret < read->call; ++next) {
        if (!writes_.attempted(next->first->value) && next->first->value != initial_) continue;
        const Held* one = &*next;
        if (newest == nullptr || one->last->call > newest->last->call) std::swap(newest, one);
        if (one != nullptr && one->first->value != newest->first->value &&
            (runner_up == nullptr || one->last->call >= runner_up->last->call))
          runner_up = one;
      }
      const Held* other =
          newest != nullptr && newest->first->value == read->value ? runner_up : newest;
      if (other == nullptr || written_by(*read) >= other->last->call) continue;
      Finding finding = stale(*read, *other->first);
      if (other->last != other->first) finding.events.push_back(*other->last);
      if (const auto span = spans_.find(read->value); span != spans_.end() &&
                                                      span->second.first->did == Did::kRead &&
                                                      span->second.first != read)
        finding.events.push_back(*span->second.first);
      return finding;
    }
    return std::nullopt;
  }

  Finding stale(const KeyEvent& read, const KeyEvent& newer) const {
    const Operation op = history_[read.id];
    const bool lacks_row = op.f() == f::list && read.value.is_null();
    Finding finding{.anomaly = lacks_row ? "missing row" : "stale read",
                    .headline = fmt::format("{}, after {}",
                                            lacks_row ? fmt::format("the list by {} lacks {} ({})",
                                                                    who(op), key_.text(), when(op))
                                                      : sentence_of(history_, read),
                                            sentence_of(history_, newer)),
                    .events = {newer, read},
                    .assumes_failures = true,
                    .variant = anomaly_variant::kRead};
    if (const Attempt* source = writes_.latest_of(read.value, read.ret))
      finding.events.push_back(*source->event);
    return finding;
  }

  const History& history_;
  const Symbol key_;
  const Value initial_;
  Attempts writes_;
  std::vector<const KeyEvent*> reads_;  // by invocation
  std::vector<Held> held_;
  std::unordered_map<Value, int, ValueHasher> sources_;
  std::unordered_map<Value, Held, ValueHasher> spans_;  // of the values that have one source
};

class FreshReads final : public Checker {
 public:
  std::string_view name() const override { return "fresh-reads"; }
  std::string_view summary() const override {
    return "every read and list sees the writes that were acknowledged before it began";
  }

  bool applies(const History& history) const override {
    const HistoryHeader& header = history.header();
    if (changes_in_other_words(history) || has_only_own_calls(header.raw)) return false;
    if (header.raw[kOwnWorkload].is_object()) {
      const auto isolation = parse_consistency_model(claimed::isolation(header.raw));
      return isolation && isolation->order == TxnOrder::kRealTime;
    }
    if (claimed::read(header.raw) == ReadLevel::kReadAfterWrite) return true;
    // `linearizable` checks more, and runs where no checker is named.
    return claimed::linearizable_reads(header) && !header.checkers.empty() &&
           std::ranges::count(header.checkers, "linearizable") == 0;
  }
  Result<void> accepts(const History& history) const override { return key_events_fit(history); }

  Verdict check(const History& history, const Budget& budget) const override {
    Verdict verdict{.name = "fresh-reads"};
    Findings findings(history, verdict);
    const KeyEvents events(history, Absence::kRead);
    const bool linearizable = claimed::linearizable_reads(history.header());
    int64_t reads = 0;
    each_key(events, budget, verdict, [&](const KeyTrack& track) {
      Key key(history, track);
      reads += key.reads();
      std::optional<Finding> found = key.missed_write();
      if (!found && linearizable) found = key.inversion();
      if (found) findings.add(track.key, std::move(*found));
    });
    findings.conclude();
    verdict.counts = {{"reads of written keys", reads}};
    note_unchecked_lists(events.lists_without_absence(), verdict);
    if (reads == 0)
      nothing_judged("no written key was read", "successful reads and writes",
                     "a longer run: `--time-limit 60s`", verdict);
    if (verdict.reason.empty())
      verdict.reason = fmt::format("each of {} saw the writes that were acknowledged before it",
                                   counted(reads, "read", "reads"));
    return verdict;
  }
};

}  // namespace
}  // namespace fresh_reads

const Checker& fresh_reads_checker() {
  static const fresh_reads::FreshReads checker;
  return checker;
}

}  // namespace assay
