// Compares the checker with a brute-force search that knows no graph: it tries every subset of the
// infos and every order of commits, and replays them.
#include <gtest/gtest.h>

#include "checkers/testing/txn_histories.h"
#include "checkers/txn/analysis.h"
#include "checkers/txn/visibility.h"

namespace assay::txn {
namespace {

class Oracle {
 public:
  Oracle(const std::vector<TestTxn>& transactions, TxnModel model, ConsistencyModel claimed)
      : transactions_(transactions), model_(model), claimed_(claimed), states_(1) {}

  bool holds() {
    const auto is_missing = [&](const TestTxn& txn) {
      return txn.type == OpType::kOk && !is_placed(txn);
    };
    if (std::ranges::none_of(transactions_, is_missing)) return true;
    for (const TestTxn& txn : transactions_) {
      const auto blocks = [&](const TestTxn& other) {
        return !is_placed(other) && must_precede(other, txn);
      };
      if (txn.type == OpType::kFail || is_placed(txn) || std::ranges::any_of(transactions_, blocks))
        continue;
      if (!can_commit_next(txn)) continue;
      order_.push_back(&txn);
      TestState next = states_.back();
      for (const TestStep& step : txn.steps)
        if (step.written != 0) apply_write(step, model_, next);
      states_.push_back(std::move(next));
      if (holds()) return true;
      order_.pop_back();
      states_.pop_back();
    }
    return false;
  }

 private:
  bool is_placed(const TestTxn& txn) const { return std::ranges::count(order_, &txn) > 0; }

  bool must_precede(const TestTxn& a, const TestTxn& b) const {
    if (a.type != OpType::kOk || a.end > b.start || claimed_.order == TxnOrder::kAny) return false;
    return claimed_.order == TxnOrder::kRealTime || a.process == b.process;
  }

  static bool share_a_written_key(const TestTxn& a, const TestTxn& b) {
    return std::ranges::any_of(a.steps, [&](const TestStep& x) {
      return std::ranges::any_of(b.steps, [&](const TestStep& y) {
        return x.written != 0 && y.written != 0 && x.key == y.key;
      });
    });
  }

  bool reads_from(const TestTxn& txn, TestState state) const {
    for (const TestStep& step : txn.steps) {
      if (step.written != 0) apply_write(step, model_, state);
      if (step.written == 0 && step.read != state[step.key]) return false;
    }
    return true;
  }

  // Each read may see any earlier state, except that an own write locks the key.
  bool reads_committed(const TestTxn& txn) {
    TestState latest = states_.back();
    std::map<int, bool> is_written;
    for (const TestStep& step : txn.steps) {
      const auto shows = [&](TestState& state) { return state[step.key] == step.read; };
      if (step.written != 0) {
        apply_write(step, model_, latest);
        is_written[step.key] = true;
      } else if (is_written[step.key] ? !shows(latest) : std::ranges::none_of(states_, shows)) {
        return false;
      }
    }
    return true;
  }

  static bool shows_write_of(const TestStep& read, const TestTxn& writer) {
    return std::ranges::any_of(writer.steps, [&](const TestStep& write) {
      return write.written != 0 && write.key == read.key &&
             std::ranges::count(read.read, write.written) > 0;
    });
  }

  // Whether the first `steps` of `later` must show the writes of the transaction placed at `at`.
  bool must_see(const TestTxn& later, size_t steps, size_t at) const {
    const auto shows = [&](const TestStep& step) { return shows_write_of(step, *order_[at]); };
    if (later.type == OpType::kOk &&
        std::ranges::any_of(std::span(later.steps).first(steps), shows))
      return true;
    return claimed_.level >= IsolationLevel::kReadAtomic && must_precede(*order_[at], later);
  }

  bool is_in_causal_past(const TestTxn& later, size_t at) const {
    for (size_t between = at + 1; between < order_.size() && order_[between] != &later; ++between) {
      if (must_see(later, later.steps.size(), between) && is_in_causal_past(*order_[between], at))
        return true;
    }
    return must_see(later, later.steps.size(), at);
  }

  // No read is older than a write to its key by a transaction that the reader has seen: in an
  // earlier step, for read atomic in any, and for causal consistency also through others.
  bool reads_atomically(const TestTxn& txn) {
    std::map<int, bool> is_written;
    for (size_t i = 0; i < txn.steps.size(); ++i) {
      const TestStep& step = txn.steps[i];
      is_written[step.key] |= step.written != 0;
      if (is_written[step.key]) continue;
      const auto has_seen = [&](size_t at) {
        if (claimed_.level == IsolationLevel::kCausal) return is_in_causal_past(txn, at);
        return must_see(txn, claimed_.level == IsolationLevel::kReadAtomic ? txn.steps.size() : i,
                        at);
      };
      for (size_t seen = order_.size(); states_[seen][step.key] != step.read; --seen) {
        if (seen == 0) return false;
        const bool writes_key = states_[seen][step.key] != states_[seen - 1][step.key];
        if (writes_key && has_seen(seen - 1)) return false;
      }
    }
    return true;
  }

  // The transaction reads the state that exactly those it depends on have made.
  bool reads_its_dependencies(const TestTxn& txn) const {
    std::vector<const TestTxn*> past{&txn};  // latest first
    for (size_t i = order_.size(); i-- > 0;) {
      const auto shows = [&](const TestStep& step) { return shows_write_of(step, *order_[i]); };
      const auto depends = [&](const TestTxn* later) {
        return share_a_written_key(*later, *order_[i]) ||
               (later->type == OpType::kOk && std::ranges::any_of(later->steps, shows));
      };
      if (std::ranges::any_of(past, depends)) past.push_back(order_[i]);
    }
    TestState state;
    for (size_t i = past.size(); i-- > 1;) {
      for (const TestStep& step : past[i]->steps)
        if (step.written != 0) apply_write(step, model_, state);
    }
    return reads_from(txn, state);
  }

  bool can_commit_next(const TestTxn& txn) {
    if (txn.type == OpType::kInfo) return true;
    if (claimed_.level == IsolationLevel::kConsistentView) return reads_its_dependencies(txn);
    if (is_about_visibility(claimed_.level)) return reads_committed(txn) && reads_atomically(txn);
    if (claimed_.level == IsolationLevel::kReadCommitted) return reads_committed(txn);
    for (size_t seen = order_.size();; --seen) {
      if (reads_from(txn, states_[seen])) return true;
      if (seen == 0 || claimed_.level == IsolationLevel::kSerializable) return false;
      const TestTxn& hidden = *order_[seen - 1];
      if (must_precede(hidden, txn) || share_a_written_key(hidden, txn)) return false;
    }
  }

  const std::vector<TestTxn>& transactions_;
  TxnModel model_;
  ConsistencyModel claimed_;
  std::vector<const TestTxn*> order_;
  std::vector<TestState> states_;  // before each of them, and after the last
};

void damage(std::vector<int>& read, TxnModel model, int values, Rng& rng) {
  const auto at = read.begin() + static_cast<ptrdiff_t>(rng.below(read.size() + 1));
  if (at != read.end() && rng.chance(1, 2)) {
    read.erase(at);
  } else if (read.size() > 1 && rng.chance(1, 2)) {
    rng.shuffle(read);
  } else {
    read.insert(at, static_cast<int>(rng.between(1, values + 1)));
    if (model == TxnModel::kRwRegister) read.resize(1);
  }
}

void assign_times(std::vector<TestTxn>& transactions, Rng& rng) {
  const int64_t spread = rng.between(0, 6);
  int64_t instant = 10;
  for (TestTxn& txn : transactions) {
    const int64_t middle = rng.chance(1, 10) ? rng.between(10, 20) : instant;
    txn.start = (middle - rng.between(0, spread)) * 100 + instant;
    txn.end = (middle + rng.between(0, spread)) * 100 + 50 + instant;
    txn.process = static_cast<int>(instant++);
  }
  for (TestTxn& txn : transactions) {
    const int wanted = static_cast<int>(rng.below(2));
    const auto overlaps = [&](const TestTxn& other) {
      return other.process == wanted && other.start < txn.end && txn.start < other.end;
    };
    if (std::ranges::none_of(transactions, overlaps)) txn.process = wanted;
  }
}

// A run with stale snapshots, false outcomes and damaged reads.
std::vector<TestTxn> faulty_run(TxnModel model, Rng rng) {
  std::vector<TestTxn> transactions(rng.between(2, 6));
  std::vector<int> written(rng.between(1, 4));
  const uint64_t stale_percent = rng.below(4) * 30, faults_percent = rng.below(3) * 4;
  const uint64_t fresh_snapshots_percent = rng.chance(1, 5) ? 50 : faults_percent;
  std::vector<TestState> states(1);
  for (TestTxn& txn : transactions) {
    const auto snapshot = [&] {
      return rng.chance(stale_percent, 100) ? states[rng.below(states.size())] : states.back();
    };
    TestState seen = snapshot(), next = states.back();
    txn.steps.resize(rng.between(1, 4));
    for (TestStep& step : txn.steps) {
      step.key = static_cast<int>(rng.below(written.size()));
      if (rng.chance(1, 2)) {
        step.written = ++written[step.key];
        apply_write(step, model, seen);
        apply_write(step, model, next);
        continue;
      }
      step.read = (rng.chance(fresh_snapshots_percent, 100) ? snapshot() : seen)[step.key];
      if (rng.chance(faults_percent, 100)) damage(step.read, model, written[step.key], rng);
    }
    if (rng.chance(1, 4)) txn.type = rng.chance(1, 2) ? OpType::kInfo : OpType::kFail;
    const bool commits = txn.type == OpType::kInfo ? rng.chance(1, 2) : txn.type == OpType::kOk;
    if (commits != rng.chance(faults_percent, 100)) states.push_back(std::move(next));
  }
  assign_times(transactions, rng);
  return transactions;
}

std::string text_of(const History& history) {
  std::string text;
  history.for_each_line([&](const Op& op) {
    text += std::to_string(op.process.id) + " " + std::string(to_string(op.type)) + " " +
            op.value.to_json() + "\n";
  });
  return text;
}

void compare_with_oracle(TxnModel model, uint64_t seeds) {
  std::map<ConsistencyModel, uint64_t> failures;
  const Budget budget;
  for (uint64_t seed = 0; seed < seeds; ++seed) {
    const std::vector<TestTxn> transactions = faulty_run(model, Rng(seed));
    const History history = history_of(transactions, model);
    const Result<Writes> writes = Writes::of(history, model);
    ASSERT_TRUE(writes.ok()) << writes.error().message;
    Analysis survey(history, *writes, model, budget);
    const std::vector<Anomaly> all = survey.anomalies({ConsistencyModel()});
    for (const ConsistencyModel claimed : all_consistency_models()) {
      const auto trace = [&] {
        return to_string(claimed) + ", seed " + std::to_string(seed) + "\n" + text_of(history);
      };
      const auto explains = [&](const Anomaly& anomaly) {
        EXPECT_TRUE(anomaly.witness) << anomaly.name << ", " << trace();
        return claimed.implies(anomaly.forbidden_by);
      };
      const bool explained = std::ranges::count_if(all, explains) > 0;
      const bool has_oracle = claimed.level != IsolationLevel::kReadUncommitted;
      const bool fails = has_oracle ? !Oracle(transactions, model, claimed).holds() : explained;
      ASSERT_EQ(survey.known(claimed), fails ? Outcome::kFails : Outcome::kHolds) << trace();
      ASSERT_EQ(explained, fails) << trace();
      // Here no other model has given the answer away.
      Analysis alone(history, *writes, model, budget);
      ASSERT_EQ(alone.decide(claimed), survey.known(claimed)) << trace();
      ASSERT_EQ(std::ranges::count_if(alone.anomalies({claimed}), explains) > 0, fails) << trace();
      failures[claimed] += fails ? 1 : 0;
    }
  }
  std::map<TxnOrder, uint64_t> below;
  for (const auto& [claimed, count] : failures) {
    EXPECT_GT(count, std::exchange(below[claimed.order], count))
        << "never differs from the level below: " << to_string(claimed);
    if (claimed.level == IsolationLevel::kReadUncommitted) continue;
    EXPECT_GT(count, seeds / 20) << to_string(claimed);
    EXPECT_LT(count, seeds * 3 / 4) << to_string(claimed);
  }
}

TEST(IsolationOracle, AgreesOnLists) { compare_with_oracle(TxnModel::kListAppend, 10'000); }
TEST(IsolationOracle, AgreesOnRegisters) { compare_with_oracle(TxnModel::kRwRegister, 10'000); }

TEST(IsolationOracle, AgreesOnHalfAMillionLists) {
  compare_with_oracle(TxnModel::kListAppend, 500'000);
}
TEST(IsolationOracle, AgreesOnHalfAMillionRegisters) {
  compare_with_oracle(TxnModel::kRwRegister, 500'000);
}

}  // namespace
}  // namespace assay::txn
