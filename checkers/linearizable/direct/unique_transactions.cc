// Transactions on registers where no value is written twice to one register. The problem stays
// NP-complete, but each read names the version that it saw, which makes a depth-first search cheap:
//
//   - A version can be overwritten only after all its readers, so the set of placed transactions
//     determines every version that still matters (Biswas and Enea, OOPSLA 2019). Failed sets are
//     remembered.
//   - A transaction whose writes nobody reads is placed as soon as it fits. Moving it forward in a
//     linearization changes no read, so this never needs to be undone for another choice.
//   - Any of the transactions are linearizable by themselves, without their reads of what the
//   others
//     wrote. So a few around the place where the search is stuck can prove the violation, which
//     spares it the other orders of all before them, and they shrink to the witness.
#include <algorithm>
#include <bit>
#include <numeric>
#include <span>
#include <unordered_set>

#include "checkers/linearizable/direct/direct_part.h"
#include "checkers/linearizable/value_numbers.h"

namespace assay::linearizable {
namespace {

constexpr uint32_t kNoWriter = UINT32_MAX, kInitially = UINT32_MAX - 1;

struct Access {
  uint32_t reg;
  uint32_t version;
  uint32_t replaced = 0;    // of a write that is placed, or also reads
  bool also_reads = false;  // of a write: the transaction first reads the register
};

struct Txn {
  uint32_t id;
  Position call, ret;
  uint32_t first_read, first_write, end;  // in the list of accesses
  Position due = 0;                       // its first return, or that of a reader of its writes
  bool is_read_from = false;
};

struct Transactions {
  std::vector<Txn> txns;  // in order of invocation
  std::vector<Access> accesses;
  std::vector<uint32_t> initial;  // the first version of each register
  std::vector<uint32_t> writers;  // by version
  std::vector<uint32_t> readers;  // by version, their number; only of a selection
  bool observed = false;
};

class TransactionReader {
 public:
  explicit TransactionReader(const DirectPart& part) : part_(part) {}

  std::optional<Transactions> read() {
    all_.txns.reserve(part_.key.ops.size());
    all_.accesses.reserve(3 * part_.key.ops.size());
    for (size_t i = 0; i < part_.key.ops.size(); ++i)
      if (!take(part_.key.ops[i], part_.operation(i))) return std::nullopt;
    return std::move(all_);
  }

 private:
  struct Register {
    ValueNumbers values;
    std::vector<uint32_t> versions;  // by value
    // Where its last read is in the accesses, and its last write in `writes_`. Either may be stale.
    uint32_t read = 0, written = 0;
  };

  bool take(const KeyOp& op, const Operation& operation) {
    const auto first = static_cast<uint32_t>(all_.accesses.size());
    writes_.clear();
    const bool ok = op.type == OpType::kOk;
    if (operation.f() != f::txn) {
      const bool is_read = op.f == Call::kRead;
      if (!step(is_read, operation.key(), is_read ? operation.result() : operation.argument(),
                first))
        return false;
    } else {
      const Value result = ok ? operation.result() : Value();
      const Value steps = result.is_null() ? operation.argument() : result;
      for (const Value& each : steps.as_array()) {
        const Value::Array& parts = each.as_array();
        const bool is_read = parts[0].as_text()[0] == 'r';
        if (is_read && (!ok || (parts[2].is_null() && !null_is_value_))) continue;
        if (!step(is_read, parts[1], parts[2], first)) return false;
      }
    }
    if (writes_.empty() && !reads_claimed_) all_.accesses.resize(first);
    const auto first_write = static_cast<uint32_t>(all_.accesses.size());
    all_.observed = all_.observed || first_write > first;
    all_.accesses.insert(all_.accesses.end(), writes_.begin(), writes_.end());
    all_.txns.push_back({op.id, op.call, op.ret, first, first_write,
                         static_cast<uint32_t>(all_.accesses.size()), op.ret});
    return true;
  }

  // False for what is left to the general search: a repeated value, or a transaction that
  // contradicts itself.
  bool step(bool is_read, const Value& name, const Value& value, uint32_t first_read) {
    const std::optional<uint32_t> reg = register_of(name);
    if (!reg) return false;
    const uint32_t version = version_of(*reg, value);
    Register& known = registers_[*reg];
    const auto current = [&](std::vector<Access>& accesses, uint32_t at, uint32_t first) {
      return at >= first && at < accesses.size() && accesses[at].reg == *reg ? &accesses[at]
                                                                             : nullptr;
    };
    const Access* read = current(all_.accesses, known.read, first_read);
    Access* written = current(writes_, known.written, 0);
    if (is_read) {
      if (written != nullptr) return written->version == version && (all_.observed = true);
      if (read != nullptr) return read->version == version;
      known.read = static_cast<uint32_t>(all_.accesses.size());
      all_.accesses.push_back({*reg, version});
      return true;
    }
    if (all_.writers[version] != kNoWriter) return false;
    all_.writers[version] = static_cast<uint32_t>(all_.txns.size());
    if (written != nullptr) {
      written->version = version;  // no other transaction can read the earlier one
    } else {
      known.written = static_cast<uint32_t>(writes_.size());
      writes_.push_back({*reg, version, read != nullptr ? read->version : 0, read != nullptr});
    }
    return true;
  }

  std::optional<uint32_t> register_of(const Value& name) {
    const uint32_t reg = names_.id(name);
    if (reg < registers_.size()) return reg;
    const Symbol text = name.is_string() ? name.as_symbol() : Symbol(name.normalized().to_json());
    if (!texts_.insert(text).second) return std::nullopt;  // 1 and "1" are one register
    registers_.emplace_back();
    all_.initial.push_back(version_of(reg, part_.history.header().initial_of(text)));
    all_.writers[all_.initial.back()] = kInitially;
    return reg;
  }

  uint32_t version_of(uint32_t reg, const Value& value) {
    Register& known = registers_[reg];
    const ValueId number = known.values.id(value);
    if (number == known.versions.size()) {
      known.versions.push_back(static_cast<uint32_t>(all_.writers.size()));
      all_.writers.push_back(kNoWriter);
    }
    return known.versions[number];
  }

  const DirectPart& part_;
  const bool null_is_value_ = part_.history.header().null_read_is_value;
  const bool reads_claimed_ = judges_reads(part_.history);
  Transactions all_;
  ValueNumbers names_;
  std::unordered_set<Symbol> texts_;
  std::vector<Register> registers_;
  std::vector<Access> writes_;  // of the current transaction
};

// The chosen transactions, without their reads of what the others wrote.
Transactions selection(const Transactions& all, const std::vector<uint32_t>& chosen) {
  Transactions some{.initial = all.initial, .readers = std::vector<uint32_t>(all.writers.size())};
  std::vector<uint32_t> place(all.txns.size(), kNoWriter);
  for (const uint32_t t : chosen) {
    place[t] = static_cast<uint32_t>(some.txns.size());
    some.txns.push_back(all.txns[t]);
  }
  const auto is_kept = [&](uint32_t version) {
    return all.writers[version] >= kInitially || place[all.writers[version]] != kNoWriter;
  };
  const auto end = [&] { return static_cast<uint32_t>(some.accesses.size()); };
  for (Txn& txn : some.txns) {
    for (uint32_t i = std::exchange(txn.first_read, end()); i < txn.first_write; ++i) {
      const uint32_t version = all.accesses[i].version;
      if (!is_kept(version)) continue;
      some.accesses.push_back(all.accesses[i]);
      ++some.readers[version];
      if (all.writers[version] >= kInitially) continue;
      Txn& writer = some.txns[place[all.writers[version]]];
      writer.is_read_from = true;
      writer.due = std::min(writer.due, txn.ret);
    }
    for (uint32_t i = std::exchange(txn.first_write, end()); i < txn.end; ++i) {
      Access& write = some.accesses.emplace_back(all.accesses[i]);
      write.also_reads = write.also_reads && is_kept(write.replaced);
    }
    txn.end = end();
  }
  std::erase_if(some.txns, [](const Txn& txn) {
    return txn.first_read == txn.end || (txn.ret == kOpen && !txn.is_read_from);
  });
  return some;
}

class TransactionSearch {
 public:
  TransactionSearch(Transactions all, const SearchOptions& options)
      : all_(std::move(all)),
        options_(options),
        size_(static_cast<uint32_t>(all_.txns.size())),
        current_(all_.initial),
        next_(size_ + 1),
        previous_(size_ + 1) {
    for (uint32_t t = 0; t <= size_; ++t) {
      next_[t] = t == size_ ? 0 : t + 1;
      previous_[t] = t == 0 ? size_ : t - 1;
    }
    path_.reserve(size_);
  }

  // Goes on until it has visited so many nodes in all.
  Outcome run(uint64_t nodes_max) {
    while (path_.size() < size_) {
      if (++nodes_ > nodes_max || failed_bytes_ > options_.memory_bytes_max)
        return Outcome::kUnknown;
      if (nodes_ % 4096 == 0 && options_.exhausted && options_.exhausted())
        return Outcome::kUnknown;
      furthest_ = std::max(furthest_, find_pending());
      if (!advance() && !backtrack()) return Outcome::kInvalid;
    }
    return Outcome::kValid;
  }

  uint64_t nodes() const { return nodes_; }
  Position furthest() const { return furthest_; }  // all events before it are linearizable
  std::vector<uint32_t> order() const {
    std::vector<uint32_t> ids(path_.size());
    std::ranges::transform(path_, ids.begin(), [&](Step step) { return all_.txns[step.txn].id; });
    return ids;
  }

 private:
  struct Step {
    uint32_t txn;
    bool is_choice;
  };
  struct SetHash {
    size_t operator()(const std::vector<uint32_t>& set) const { return state_hash(set); }
  };

  std::span<Access> accesses(uint32_t from, uint32_t to) {
    return std::span(all_.accesses).subspan(from, to - from);
  }

  // Collects the unplaced transactions that were invoked before the first return of one of them,
  // and gives that return. They identify the set of placed transactions.
  Position find_pending() {
    pending_.clear();
    Position deadline = kOpen;
    for (uint32_t t = next_[size_]; t != size_ && all_.txns[t].call < deadline; t = next_[t]) {
      pending_.push_back(t);
      deadline = std::min(deadline, all_.txns[t].ret);
    }
    return deadline;
  }

  bool fits(const Txn& txn) {
    for (const Access& read : accesses(txn.first_read, txn.first_write))
      if (current_[read.reg] != read.version) return false;
    for (const Access& write : accesses(txn.first_write, txn.end))
      if (all_.readers[current_[write.reg]] != uint32_t{write.also_reads}) return false;
    return true;
  }

  bool advance() {
    for (const uint32_t t : pending_) {
      if (all_.txns[t].is_read_from || !fits(all_.txns[t])) continue;
      place({t, false});
      return true;
    }
    return !failed_.contains(pending_) && choose_after(std::nullopt);
  }

  // Places the most urgent transaction that fits, among those less urgent than `tried`.
  bool choose_after(std::optional<uint32_t> tried) {
    const auto urgency = [this](uint32_t t) { return std::pair(all_.txns[t].due, t); };
    std::optional<uint32_t> best;
    for (const uint32_t t : pending_) {
      if ((tried && urgency(t) <= urgency(*tried)) || (best && urgency(*best) < urgency(t)))
        continue;
      if (fits(all_.txns[t])) best = t;
    }
    if (best) place({*best, true});
    return best.has_value();
  }

  bool backtrack() {
    while (!path_.empty()) {
      const Step step = unplace();
      if (!step.is_choice) continue;
      find_pending();
      if (choose_after(step.txn)) return true;
      failed_.insert(pending_);
      failed_bytes_ += 96 + 4 * pending_.size();
    }
    return false;
  }

  void place(Step step) {
    const Txn& txn = all_.txns[step.txn];
    for (const Access& read : accesses(txn.first_read, txn.first_write))
      --all_.readers[read.version];
    for (Access& write : accesses(txn.first_write, txn.end))
      write.replaced = std::exchange(current_[write.reg], write.version);
    next_[previous_[step.txn]] = next_[step.txn];
    previous_[next_[step.txn]] = previous_[step.txn];
    path_.push_back(step);
  }

  Step unplace() {
    const Step step = path_.back();
    path_.pop_back();
    const Txn& txn = all_.txns[step.txn];
    for (const Access& read : accesses(txn.first_read, txn.first_write))
      ++all_.readers[read.version];
    for (const Access& write : accesses(txn.first_write, txn.end))
      current_[write.reg] = write.replaced;
    next_[previous_[step.txn]] = previous_[next_[step.txn]] = step.txn;
    return step;
  }

  Transactions all_;  // `readers` counts the unplaced ones
  const SearchOptions& options_;
  const uint32_t size_;
  std::vector<uint32_t> current_;          // the version of each register
  std::vector<uint32_t> next_, previous_;  // a ring of the unplaced transactions, through size_
  std::vector<Step> path_;
  std::vector<uint32_t> pending_;
  std::unordered_set<std::vector<uint32_t>, SetHash> failed_;
  uint64_t failed_bytes_ = 0, nodes_ = 0;
  Position furthest_ = 0;
};

// The transactions that are under way between two events, with the readers and writers of those
// versions of their registers that may be current then.
std::vector<uint32_t> suspects_between(const Transactions& all, Position from, Position to) {
  const auto is_inside = [&](const Txn& txn) { return txn.call <= to && txn.ret >= from; };
  std::vector<bool> is_used(all.initial.size());
  for (const Txn& txn : all.txns)
    for (uint32_t i = txn.first_read; i < txn.end && is_inside(txn); ++i)
      is_used[all.accesses[i].reg] = true;
  std::vector<uint32_t> suspects;
  for (uint32_t t = 0; t < all.txns.size(); ++t) {
    const Txn& txn = all.txns[t];
    if (is_inside(txn)) suspects.push_back(t);
    for (uint32_t i = txn.first_read; i < txn.first_write && txn.ret >= from; ++i) {
      const uint32_t writer = all.writers[all.accesses[i].version];
      const bool is_later = writer < kInitially && all.txns[writer].call > to;
      if (!is_used[all.accesses[i].reg] || (is_later && !is_inside(txn))) continue;
      suspects.push_back(t);
      if (writer < kInitially) suspects.push_back(writer);
    }
  }
  std::ranges::sort(suspects);
  suspects.erase(std::unique(suspects.begin(), suspects.end()), suspects.end());
  return suspects;
}

// As few of the suspects as prove a violation; none if they do not.
std::vector<uint32_t> culprits_among(const Transactions& all, std::vector<uint32_t> suspects,
                                     uint64_t nodes_max, const SearchOptions& options) {
  uint64_t work = 0;
  const auto is_invalid = [&](const std::vector<uint32_t>& chosen) {
    TransactionSearch search(selection(all, chosen), options);
    const Outcome outcome = search.run(nodes_max);
    work += search.nodes() + all.txns.size() / 64;
    return outcome == Outcome::kInvalid;
  };
  if (!is_invalid(suspects)) return {};
  const uint64_t work_max = 8 * work + 16 * all.txns.size() + 100'000;
  for (size_t chunk = std::bit_floor(suspects.size()); chunk > 0; chunk /= 2) {
    for (size_t at = 0; at < suspects.size() && work < work_max;) {
      std::vector<uint32_t> fewer = suspects;
      const auto first = fewer.begin() + static_cast<ptrdiff_t>(at);
      fewer.erase(first, first + static_cast<ptrdiff_t>(std::min(chunk, fewer.size() - at)));
      if (is_invalid(fewer)) {
        suspects = std::move(fewer);
      } else {
        at += chunk;
      }
    }
  }
  return suspects;
}

}  // namespace

std::optional<DirectResult> check_unique_transactions(DirectPart& part) {
  const std::optional<Transactions> all = TransactionReader(part).read();
  if (!all) return std::nullopt;
  std::vector<uint32_t> everything(all->txns.size());
  std::iota(everything.begin(), everything.end(), 0);
  TransactionSearch search(selection(*all, everything), part.options);
  DirectResult result{.found = {.stage = Stage::kFull}, .observed = all->observed};
  // Far more than valid histories need; the general search copes better with the rest.
  const uint64_t nodes_max = std::min(part.options.work_max, 400 * everything.size() + 100'000);
  for (uint64_t nodes = 2 * everything.size() + 1000, reach = 16;; nodes *= 2, reach *= 4) {
    if (result.found.outcome == Outcome::kUnknown)
      result.found.outcome = search.run(std::min(nodes, nodes_max));
    result.found.counters.nodes = search.nodes();
    if (result.found.outcome == Outcome::kValid) break;
    const Position to = search.furthest();
    const auto from = static_cast<Position>(to - std::min<uint64_t>(to, reach));
    const auto suspects = suspects_between(*all, from, to);
    for (const uint32_t t : culprits_among(*all, suspects, nodes, part.options)) {
      result.found.outcome = Outcome::kInvalid;
      result.witness.push_back(all->txns[t].id);
      if (all->txns[t].ret != kOpen) result.last = std::max(result.last, all->txns[t].ret);
    }
    if (!result.witness.empty()) return result;
    if (nodes < nodes_max) continue;
    result.last = to;
    return result.found.outcome == Outcome::kInvalid ? std::optional(result) : std::nullopt;
  }
  if (part.options.want_order) result.order = search.order();
  return result;
}

}  // namespace assay::linearizable
