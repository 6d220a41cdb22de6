// A set that only grows passes through a chain of states, so its reads, ordered by size, must be
// nested. Adds that first appear in the same read commute: taking them in order of invocation
// respects real time if any order does. That gives one chain of changes to check.
#include <algorithm>
#include <queue>

#include "checkers/base/formatting.h"
#include "checkers/linearizable/direct/direct_part.h"
#include "checkers/linearizable/value_numbers.h"

namespace assay::linearizable {
namespace {

const Value::Array& elements_in(const Value& set) {
  static const Value::Array kEmpty;
  return set.is_array() ? set.as_array() : kEmpty;
}

// The length of the prefix of integers that both share.
size_t common_integers(const Value::Array& shorter, const Value::Array& longer) {
  const auto same = [](const Value& a, const Value& b) {
    return a.is_int() && b.is_int() && a.as_int() == b.as_int();
  };
  return std::mismatch(shorter.begin(), shorter.end(), longer.begin(), same).first -
         shorter.begin();
}

class UniqueAdds {
 public:
  explicit UniqueAdds(DirectPart& part) : part_(part), numbers_(part.key.ops.size()) {}

  std::optional<DirectResult> check() {
    if (!collect()) return std::nullopt;
    if (auto stale = find_short_read()) return stale;
    std::ranges::stable_sort(reads_, {}, [](const Read& read) { return read.elements().size(); });
    for (uint32_t rank = 0; rank < reads_.size(); ++rank)
      if (auto wrong = take_read(rank)) return wrong;
    number_states();
    std::vector<size_t> conflict;
    std::optional<DirectResult> result = part_.check_register(conflict);
    if (!result || result->found.outcome == Outcome::kValid) return result;
    if (conflict.size() != 2) return std::nullopt;
    return explain(conflict[0], conflict[1]);
  }

 private:
  static constexpr uint32_t kUnread = UINT32_MAX;
  struct Read {
    size_t index;
    Value result;
    const Value::Array& elements() const { return elements_in(result); }
  };
  struct Reads {  // of an element, as ranks in reads_
    uint32_t first = kUnread;
    uint32_t last = kUnread;
    uint32_t offset = 0;  // in the latest read
  };

  // The initial elements get the first numbers, and the added ones follow in order of invocation.
  bool collect() {
    for (const Value& element : elements_in(part_.part.initial)) numbers_.id(element);
    initial_ = known_ = numbers_.size();
    adds_.reserve(part_.key.ops.size());
    for (uint32_t i = 0; i < part_.key.ops.size(); ++i) {
      const Operation op = part_.operation(i);
      if (part_.is_read(i)) {
        reads_.push_back({i, op.result()});
        continue;
      }
      if (op.f() != f::add || numbers_.id(op.argument()) != initial_ + adds_.size()) return false;
      adds_.push_back(i);
    }
    seen_.resize(numbers_.size());
    for (uint32_t element = 0; element < initial_; ++element) seen_[element].first = 0;
    return true;
  }

  // Most stale reads have fewer elements than were acknowledged before they began, which shows
  // without a look at the contents of the other reads.
  std::optional<DirectResult> find_short_read() const {
    if (reads_.size() < 2) return std::nullopt;
    const std::vector<KeyOp>& ops = part_.key.ops;
    std::priority_queue<Position, std::vector<Position>, std::greater<>> open_returns;
    size_t invoked = 0;
    for (const Read& read : reads_) {
      const Position start = ops[read.index].call;
      for (; invoked < adds_.size() && adds_[invoked] < read.index; ++invoked)
        open_returns.push(ops[adds_[invoked]].ret);
      while (!open_returns.empty() && open_returns.top() < start) open_returns.pop();
      if (read.elements().size() >= invoked - open_returns.size()) continue;
      const std::vector<bool> present = presence_in(read.index);
      for (size_t add = 0; add < invoked; ++add)
        if (ops[adds_[add]].ret < start && !present[initial_ + add])
          return explain(read.index, adds_[add]);
    }
    return std::nullopt;
  }

  std::vector<bool> presence_in(size_t read) const {
    std::vector<bool> present(numbers_.size());
    const Value result = part_.operation(read).result();
    for (const Value& element : elements_in(result))
      if (const ValueId number = numbers_.find(element); number != ValueNumbers::kNone)
        present[number] = true;
    return present;
  }

  std::optional<DirectResult> take_read(uint32_t rank) {
    const Read& read = reads_[rank];
    const Value::Array& elements = read.elements();
    // Stores tend to list elements in a stable order, so most of a read repeats the one before.
    const size_t repeated = rank == 0 ? 0 : common_integers(reads_[rank - 1].elements(), elements);
    uint32_t fresh = 0;
    for (size_t offset = repeated; offset < elements.size(); ++offset) {
      const Value& element = elements[offset];
      const ValueId number = numbers_.find(element);
      if (number == ValueNumbers::kNone)
        return part_.refuted(
            {read.index}, fmt::format("no add of {} could have taken effect", brief_json(element)));
      Reads& seen = seen_[number];
      if (seen.last == rank || (seen.first != kUnread && seen.offset < repeated))
        return part_.refuted({read.index}, brief_json(element) + " occurs twice");
      seen.last = rank;
      seen.offset = static_cast<uint32_t>(offset);
      fresh += seen.first == kUnread;
      seen.first = std::min(seen.first, rank);
    }
    known_ += fresh;
    return known_ == elements.size() ? std::nullopt : std::optional(explain_gap(rank));
  }

  void number_states() {
    std::vector<uint32_t> next(reads_.size() + 1);  // the next free state of each rank
    for (uint32_t rank = 0; rank < reads_.size(); ++rank) {
      next[rank + 1] = static_cast<uint32_t>(reads_[rank].elements().size()) - initial_;
      part_.key.ops[reads_[rank].index].value = numbered_state(next[rank + 1]);
    }
    for (size_t add = 0; add < adds_.size(); ++add) {
      KeyOp& op = part_.key.ops[adds_[add]];
      const uint32_t rank = seen_[initial_ + add].first;
      if (rank == kUnread && op.type != OpType::kOk) {
        op.type = OpType::kFail;  // nothing shows that it happened
      } else {
        part_.set_change(adds_[add], ++next[std::min<size_t>(rank, reads_.size())]);
      }
    }
  }

  // The first of the elements that the read lacks.
  std::string lacking(const Value& elements, size_t read) const {
    const std::vector<bool> present = presence_in(read);
    for (const Value& element : elements_in(elements))
      if (!present[numbers_.find(element)]) return brief_json(element);
    return "";
  }

  // The read lacks an element of the initial state or of a read that is no larger.
  DirectResult explain_gap(uint32_t rank) const {
    const Read& read = reads_[rank];
    if (const std::string initial = lacking(part_.part.initial, read.index); !initial.empty())
      return part_.refuted({read.index}, "the result lacks the initial element " + initial);
    const Read& other = reads_[rank - 1];
    return part_.refuted(
        {other.index, read.index},
        fmt::format("one result has {} without {}, and the other the reverse",
                    lacking(other.result, read.index), lacking(read.result, other.index)));
  }

  // `late` precedes `early` in the chain of states, but was invoked after it returned.
  DirectResult explain(size_t late, size_t early) const {
    const Operation second = part_.operation(late), first = part_.operation(early);
    if (part_.is_read(late)) {
      return part_.refuted(
          {early, late},
          "the result lacks " + (part_.is_read(early) ? lacking(first.result(), late)
                                                      : brief_json(first.argument())));
    }
    const std::string added = brief_json(second.argument());
    if (part_.is_read(early))
      return part_.refuted({early, late}, added + " was read before it was added");
    const Read& read = reads_[seen_[numbers_.find(second.argument())].first];
    return part_.refuted({early, late, read.index},
                         fmt::format("the result has {} without {}, which was added first", added,
                                     brief_json(first.argument())));
  }

  DirectPart& part_;
  ValueNumbers numbers_;
  uint32_t initial_ = 0;  // elements
  uint32_t known_ = 0;    // elements in the initial state or in the reads so far
  std::vector<uint32_t> adds_;
  std::vector<Read> reads_;
  std::vector<Reads> seen_;  // by element
};

}  // namespace

std::optional<DirectResult> check_unique_adds(DirectPart& part) { return UniqueAdds(part).check(); }

}  // namespace assay::linearizable
