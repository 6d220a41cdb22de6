// A get returns the text of a put, or the initial text, followed by appended texts. If only one
// write matches at each offset, the get reveals a chain of writes, and all gets that start with the
// same write must be prefixes of the longest. A write that no get reveals is hidden by the next
// put, exactly as an unread write to a register is.
#include <algorithm>
#include <bit>
#include <numeric>
#include <set>
#include <unordered_map>

#include "checkers/base/formatting.h"
#include "checkers/linearizable/direct/direct_part.h"
#include "checkers/linearizable/first_fit.h"

namespace assay::linearizable {
namespace {

constexpr uint32_t kNoWrite = UINT32_MAX;

// Finds the writes whose text is a prefix of a given one.
class WrittenTexts {
 public:
  explicit WrittenTexts(size_t count) : slots_(std::bit_ceil(2 * count + 2)) {}

  // False if the text is empty or not new, or if a search would have too many lengths to try.
  bool add(std::string_view text, uint32_t write) {
    constexpr size_t kLengthsMax = 256;
    Slot& slot = slots_[slot_of(text)];
    if (text.empty() || slot.write != kNoWrite) return false;
    slot = {text.data(), static_cast<uint32_t>(text.size()), write};
    if (std::ranges::find(lengths_, slot.size) == lengths_.end()) lengths_.push_back(slot.size);
    last_bytes_[static_cast<unsigned char>(text.back())] = true;
    return lengths_.size() <= kLengthsMax;
  }

  template <typename Fn>
  void for_each_prefix(std::string_view text, const Fn& fn) const {
    for (const uint32_t length : lengths_) {
      if (length > text.size() || !last_bytes_[static_cast<unsigned char>(text[length - 1])])
        continue;
      const uint32_t write = slots_[slot_of(text.substr(0, length))].write;
      if (write != kNoWrite) fn(write, length);
    }
  }

 private:
  struct Slot {
    const char* text = nullptr;
    uint32_t size = 0;
    uint32_t write = kNoWrite;
  };
  size_t slot_of(std::string_view text) const {
    size_t at = std::hash<std::string_view>()(text) & (slots_.size() - 1);
    while (slots_[at].write != kNoWrite &&
           std::string_view(slots_[at].text, slots_[at].size) != text)
      at = (at + 1) & (slots_.size() - 1);
    return at;
  }

  std::vector<Slot> slots_;
  std::vector<uint32_t> lengths_;
  std::array<bool, 256> last_bytes_{};
};

class UniqueAppends {
 public:
  explicit UniqueAppends(DirectPart& part)
      : part_(part), texts_(part.key.ops.size()), is_put_(part.key.ops.size()) {}

  std::optional<DirectResult> check() {
    if (!collect()) return std::nullopt;
    // Longest first, so that the first get of a chain spells out all of it.
    std::ranges::stable_sort(gets_, std::greater(), [](const Get& get) { return get.text.size(); });
    for (const Get& get : gets_) {
      std::optional<DirectResult> wrong = take_get(get);
      if (ambiguous_) return std::nullopt;
      if (wrong) return wrong;
    }
    for (size_t i = 0; i < part_.key.ops.size(); ++i)
      if (!part_.is_read(i) && state_after(i) == 0) part_.key.ops[i].value = new_state();
    std::vector<size_t> conflict;
    std::optional<DirectResult> result = part_.check_register(conflict);
    if (!result || result->found.outcome == Outcome::kValid) return result;
    if (conflict.empty()) return std::nullopt;
    return explain(std::move(conflict));
  }

 private:
  static constexpr uint32_t kInitial = kNoWrite - 1;  // in place of a put
  struct Get {
    size_t index;
    std::string_view text;
    bool is_initial;  // it returned the initial value, which may be null
  };
  struct Chain {
    Get longest;
    uint32_t first_state;  // after its put; the states after its appends follow
    uint32_t last_state;
  };
  struct Match {
    uint32_t write = kNoWrite;
    uint32_t length = 0;
  };

  bool collect() {
    static const Symbol kPut("put");
    const Value& initial = part_.part.initial;
    if (!initial.is_null() && !initial.is_string()) return false;
    starts_empty_ = initial.is_null() || initial.as_text().empty();
    if (!starts_empty_) texts_.add(initial.as_text(), kInitial);
    for (uint32_t i = 0; i < part_.key.ops.size(); ++i) {
      const Operation op = part_.operation(i);
      if (part_.is_read(i)) {
        const Value result = op.result();
        gets_.push_back({i, result.is_string() ? result.as_text() : "", result == initial});
        continue;
      }
      is_put_[i] = op.f() == kPut;
      has_puts_ = has_puts_ || is_put_[i];
      const Value text = op.argument();
      if (op.f() == f::delete_ || !text.is_string() || !texts_.add(text.as_text(), i)) return false;
    }
    // The states of the initial chain are reserved, so that they follow state 0.
    ends_.resize(part_.key.ops.size() + 1);
    return true;
  }

  Scalar new_state() {
    ends_.push_back(0);
    return numbered_state(static_cast<uint32_t>(ends_.size()) - 1);
  }
  uint32_t state_after(size_t index) const {
    const KeyOp& op = part_.key.ops[index];
    return static_cast<uint32_t>(op.produced().bits);
  }
  bool starts_chain(uint32_t write) const { return write == kInitial || is_put_[write]; }

  Match match(std::string_view text, size_t offset) {
    Match found;
    texts_.for_each_prefix(text.substr(offset), [&](uint32_t write, uint32_t length) {
      if (starts_chain(write) ? offset > 0 : offset == 0 && !starts_empty_) return;
      ambiguous_ = ambiguous_ || found.write != kNoWrite;
      found = {write, length};
    });
    return found;
  }

  DirectResult unwritten(const Get& get, size_t offset) const {
    if (offset == 0) return part_.refuted({get.index}, "no write could have produced this value");
    return part_.refuted({get.index}, fmt::format("no append could have written the text at {}",
                                                  brief_json(get.text.substr(offset, 100))));
  }

  std::optional<DirectResult> take_get(const Get& get) {
    if (get.text.empty()) {
      part_.key.ops[get.index].value = numbered_state(0);
      return get.is_initial ? std::nullopt : std::optional(unwritten(get, 0));
    }
    Match head = match(get.text, 0);
    if (head.write == kNoWrite) return unwritten(get, 0);
    if (!starts_chain(head.write)) head = {kInitial, 0};
    const auto [found, fresh] = chains_.try_emplace(head.write, Chain{get, 0, 0});
    Chain& chain = found->second;
    if (fresh)
      if (auto wrong = spell_out(head, chain)) return wrong;
    const auto first = ends_.begin() + chain.first_state, last = ends_.begin() + chain.last_state;
    const auto end = std::lower_bound(first, last, get.text.size());
    if (*end != get.text.size() || !chain.longest.text.starts_with(get.text))
      return explain_fork(get, chain.longest, head.length);
    part_.key.ops[get.index].value = numbered_state(static_cast<uint32_t>(end - ends_.begin()));
    return std::nullopt;
  }

  std::optional<DirectResult> spell_out(Match head, Chain& chain) {
    const Get& get = chain.longest;
    if (head.write != kInitial) {
      part_.key.ops[head.write].value = new_state();
      chain.first_state = chain.last_state = state_after(head.write);
    }
    ends_[chain.first_state] = head.length;
    for (uint32_t offset = head.length; offset < get.text.size();) {
      const Match next = match(get.text, offset);
      if (next.write == kNoWrite) return unwritten(get, offset);
      if (const uint32_t earlier = state_after(next.write); earlier != 0) {
        return part_.refuted({next.write, chain_with(earlier)->longest.index, get.index},
                             brief_json(part_.operation(next.write).argument()) +
                                 " was appended once, but appears in two places");
      }
      if (head.write != kInitial) new_state();
      offset += next.length;
      ends_[++chain.last_state] = offset;
      part_.set_change(next.write, chain.last_state);
    }
    return std::nullopt;
  }

  const Chain* chain_with(uint32_t state) const {
    for (const auto& [put, chain] : chains_)
      if (chain.first_state <= state && state <= chain.last_state) return &chain;
    return nullptr;
  }

  DirectResult explain_fork(const Get& get, const Get& longest, size_t offset) {
    while (offset < get.text.size()) {
      const Match next = match(get.text, offset);
      if (next.write == kNoWrite) return unwritten(get, offset);
      offset += next.length;
    }
    return part_.refuted({get.index, longest.index},
                         "both values start with the same write, but neither extends the other");
  }

  // Of the candidates, the get with the shortest result that shows this write.
  template <typename Indexes>
  std::optional<size_t> get_showing(size_t write, const Indexes& candidates) const {
    const Chain* chain = chain_with(state_after(write));
    std::optional<size_t> best;
    for (const size_t get : candidates) {
      if (chain == nullptr || !part_.is_read(get)) continue;
      const uint32_t state = state_after(get);
      if (state >= state_after(write) && state <= chain->last_state &&
          (!best || state < state_after(*best)))
        best = get;
    }
    return best;
  }

  // What a get lacks although it had been appended or read before the get began.
  std::string cause_of(const std::vector<size_t>& conflict) const {
    for (const size_t get : conflict) {
      for (const size_t earlier : conflict) {
        if (!part_.is_read(get) || is_put_[earlier] ||
            part_.key.ops[earlier].ret > part_.key.ops[get].call)
          continue;
        if (!part_.is_read(earlier) && !get_showing(earlier, std::array{get}))
          return "the value lacks " + brief_json(part_.operation(earlier).argument());
        if (part_.is_read(earlier) && !has_puts_ && state_after(get) < state_after(earlier))
          return "the value is shorter than the one read before";
      }
    }
    return "";
  }

  DirectResult explain(std::vector<size_t> conflict) const {
    const std::string cause = cause_of(conflict);
    const bool is_pair = std::set(conflict.begin(), conflict.end()).size() == 2;
    if (is_pair && !has_puts_ && !cause.empty()) return part_.refuted(conflict, cause);
    std::vector<size_t> all(part_.key.ops.size());
    std::iota(all.begin(), all.end(), 0);
    for (const size_t index : std::vector(conflict)) {
      if (part_.is_read(index) || get_showing(index, conflict)) continue;
      if (const auto get = get_showing(index, all)) conflict.push_back(*get);
    }
    return part_.refuted(conflict, cause);
  }

  DirectPart& part_;
  WrittenTexts texts_;
  std::vector<bool> is_put_;
  bool has_puts_ = false;
  bool starts_empty_ = true;
  bool ambiguous_ = false;
  std::vector<Get> gets_;
  std::unordered_map<uint32_t, Chain> chains_;  // by put
  std::vector<uint32_t> ends_;                  // by state: the length of its text
};

// Without appends, a key is a register, whatever its values are.
std::optional<DirectResult> check_as_register(DirectPart& part) {
  for (size_t i = 0; i < part.key.ops.size(); ++i) {
    const Operation op = part.operation(i);
    if (op.f() == f::append) return std::nullopt;
    part.key.ops[i].value = part.is_read(i)        ? op.result_scalar()
                            : op.f() == f::delete_ ? Scalar{}
                                                   : op.argument_scalar();
  }
  part.key.conventions.initial = part.history.scalar_of(part.part.initial);
  std::vector<size_t> conflict;
  return part.check_register(conflict);
}

// With repeated texts, a get does not reveal its writes, but a simple order may still fit.
std::optional<DirectResult> check_by_first_fit(const DirectPart& part) {
  static const Symbol kPut("put");
  struct Text {  // in `texts`, after those of all earlier states
    size_t begin = 0, end = 0;
    bool is_null = false;
  };
  const Value& initial = part.part.initial;
  if (!initial.is_null() && !initial.is_string()) return std::nullopt;
  std::string texts(initial.is_null() ? "" : initial.as_text());
  const auto step = [&](Text& state, uint32_t index) {
    const Operation op = part.operation(index);
    const Value value = part.is_read(index) ? op.result() : op.argument();
    if (part.is_read(index)) {
      const auto text = std::string_view(texts).substr(state.begin, state.end - state.begin);
      return state.is_null ? value.is_null() : value.is_string() && value.as_text() == text;
    }
    const Symbol what = op.f();
    const bool deletes = what == f::delete_ || (what == kPut && value.is_null());
    if (!deletes && !value.is_string()) return false;
    texts.resize(state.end);
    if (!deletes) texts += value.as_text();
    state = {what == f::append ? state.begin : state.end, texts.size(), deletes};
    return true;
  };
  DirectResult result{.found = {.outcome = Outcome::kValid}};
  result.order.reserve(part.key.ops.size());
  for (uint32_t i = 0; i < part.key.ops.size(); ++i)
    if (part.key.ops[i].type == OpType::kOk) result.order.push_back(i);
  if (!first_fit(part.key.ops, result.order, Text{0, texts.size(), initial.is_null()},
                 part.options.exhausted, step))
    return std::nullopt;
  for (uint32_t& index : result.order) index = part.key.ops[index].id;
  return result;
}

}  // namespace

std::optional<DirectResult> check_unique_appends(DirectPart& part) {
  if (auto result = UniqueAppends(part).check()) return result;
  if (auto result = check_as_register(part)) return result;
  return check_by_first_fit(part);
}

}  // namespace assay::linearizable
