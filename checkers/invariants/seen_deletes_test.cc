#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/judging/registry.h"
#include "checkers/testing/testing_verdicts.h"

namespace assay::seen_deletes_test {
namespace {

constexpr int kNodes = 3;

std::string header_with(const char* read) {
  return fmt::format(R"({{"nodes":["n1","n2","n3"],"checkers":["durable"],)"
                     R"("claims":{{"read":"{}","converges":true}}}})",
                     read);
}

std::string text_of(int value) { return value == 0 ? "null" : std::to_string(value); }

// The value 0 is an absence.
std::string writes(int node, int value, const char* type = "ok") {
  return fmt::format("0 invoke {0} @n{1}\n0 {2} {0} @n{1}\n",
                     value == 0 ? "delete k" : fmt::format("write k {}", value), node, type);
}
std::string deletes(int node, const char* type = "ok") { return writes(node, 0, type); }
std::string reads(int node, int value, const char* more = "") {
  return fmt::format("1 invoke read k @n{0} {2}\n1 ok read k {1} @n{0}\n", node, text_of(value),
                     more);
}
std::string all_end_with(int value) {
  std::string script;
  for (int node = 1; node <= kNodes; ++node) script += reads(node, value, "phase=final");
  return script;
}
std::string restarts(int node) {
  return fmt::format(R"(nemesis info start-kill
    nemesis info start-kill {{"victims":["n{}"],"installed":true,"bit":true}}
    nemesis info stop-kill
    nemesis info stop-kill {{"healed":true}}
  )",
                     node);
}

Verdict verdict_on(const std::string& script) {
  return testing_verdicts::judged_by(durable_checker(), script, header_with("stale"));
}
bool may_end_absent(const std::string& script) {
  return verdict_on(script + all_end_with(0)).safety == Safety::kValid;
}

TEST(SeenDeletes, AnAbsenceAfterAValueShowsTheDelete) {
  const std::string spread = writes(1, 1) + reads(2, 1) + deletes(1) + reads(2, 0);
  const Verdict lost = verdict_on(spread + writes(2, 2) + all_end_with(0));
  ASSERT_EQ(testing_verdicts::outcomes_of(lost), "outlived");
  EXPECT_THAT(lost.children[0].witness->operations, testing::IsSupersetOf({1U, 2U, 3U, 4U}));
  EXPECT_TRUE(may_end_absent(spread + writes(3, 2)));
  EXPECT_TRUE(may_end_absent(spread + writes(2, 2, "info")));
}

TEST(SeenDeletes, AnAbsenceAloneShowsNothing) {
  EXPECT_TRUE(may_end_absent(writes(1, 1) + deletes(1) + reads(2, 0) + writes(2, 2)));
  EXPECT_TRUE(may_end_absent(writes(2, 1) + reads(1, 1) + deletes(1) + reads(2, 0) + writes(2, 2)));
}

TEST(SeenDeletes, AnAbsenceDoesNotSayWhichOfTwoDeletesItShows) {
  const std::string known = writes(1, 1) + reads(2, 1), rest = reads(2, 0) + writes(2, 2);
  EXPECT_TRUE(may_end_absent(known + deletes(1) + deletes(3) + rest));
  EXPECT_TRUE(may_end_absent(known + deletes(1) + deletes(3, "info") + rest));
  EXPECT_FALSE(may_end_absent(known + deletes(1) + deletes(3, "fail") + rest));
}

TEST(SeenDeletes, AValuePassesOnWhatItsWriteHadSeen) {
  const std::string twice = deletes(1) + deletes(2) + reads(1, 0) + reads(2, 0) + writes(1, 5);
  EXPECT_TRUE(may_end_absent(twice + writes(2, 6)));
  EXPECT_FALSE(may_end_absent(twice + reads(2, 5) + writes(2, 6)));
  EXPECT_FALSE(may_end_absent(twice + "0 invoke cas k [5,6] @n2\n0 ok cas k [5,6] @n2\n"));
}

TEST(SeenDeletes, AKeyMayBeRecreatedManyTimes) {
  std::string script = writes(1, 1);
  for (int value = 1; value < 6; ++value) {
    const int writer = value % kNodes + 1, deleter = writer % kNodes + 1;
    script +=
        reads(writer, value) + deletes(deleter) + reads(writer, 0) + writes(writer, value + 1);
    EXPECT_FALSE(may_end_absent(script)) << value;
  }
}

TEST(SeenDeletes, ARestartMayLoseADeleteThatTheNodeHadOnlyReturned) {
  const std::string deleted = writes(1, 1) + reads(2, 1) + deletes(1);
  EXPECT_TRUE(may_end_absent(deleted + restarts(2) + reads(2, 0) + writes(2, 2)));
  EXPECT_TRUE(may_end_absent(deleted + reads(2, 0) + restarts(2) + writes(2, 2)));
  EXPECT_FALSE(may_end_absent(deleted + reads(2, 0) + restarts(3) + writes(2, 2)));
  EXPECT_FALSE(may_end_absent(restarts(2) + deleted + reads(2, 0) + writes(2, 2)));
}

TEST(SeenDeletes, ADeletedValueThatReturnsForAWhileIsAStaleRead) {
  const std::string script =
      writes(1, 1) + deletes(1) + reads(1, 0) + reads(1, 1) + all_end_with(0);
  const auto safety = [&](const char* read) {
    const History history = history_of(script, header_with(read));
    return check_history(history, {"durable", "dirty-reads", "fresh-reads"}, {})->safety;
  };
  EXPECT_EQ(safety("stale"), Safety::kValid);
  EXPECT_EQ(safety("read-after-write"), Safety::kInvalid);
}

enum class Merge : uint8_t { kLatestStamp, kDeleteWins, kAddWins, kArbitrarySibling };

// Replicas of one key, which exchange their whole states. A change depends on all that its replica
// had. Their clocks differ, and their reads may come from an older state.
class Replicas {
 public:
  Replicas(Merge merge, Rng& rng) : merge_(merge), rng_(rng) {}

  std::string step() {
    const auto node = static_cast<int>(rng_.between(1, kNodes));
    State& state = states_[node];
    const uint64_t choice = rng_.below(20);
    if (choice < 5) {
      const State other = states_[static_cast<int>(rng_.between(1, kNodes))];
      state.insert(other.begin(), other.end());
      return "";
    }
    if (choice < 14) {
      if (rng_.chance(3, 4)) caches_[node] = state;
      return reads(node, value_in(caches_[node]));
    }
    if (choice == 14) {
      caches_[node] = state = synced_[node];
      return restarts(node);
    }
    Change change{choice < 17 ? 0 : static_cast<int>(changes_.size()) + 1, state,
                  int64_t{node} * 20 + std::ssize(changes_), rng_.next()};
    for (const size_t old : state) change.stamp = std::max(change.stamp, changes_[old].stamp + 1);
    state.insert(changes_.size());
    synced_[node] = state;
    changes_.push_back(change);
    return writes(node, change.value);
  }

  int final_value() const {
    State all;
    for (size_t id = 0; id < changes_.size(); ++id) all.insert(id);
    return value_in(all);
  }

 private:
  using State = std::set<size_t>;
  struct Change {
    int value;
    State past;
    int64_t stamp;
    uint64_t hash;
  };

  int value_in(const State& state) const {
    std::vector<Change> siblings;
    for (const size_t id : state) {
      const Change& change = changes_[id];
      const auto removes_it = [&](size_t other) {
        const bool is_unseen_delete =
            other != id && changes_[other].value == 0 && !change.past.contains(other);
        return changes_[other].past.contains(id) ||
               (merge_ == Merge::kDeleteWins && is_unseen_delete);
      };
      if (std::ranges::none_of(state, removes_it) &&
          (merge_ != Merge::kAddWins || change.value > 0))
        siblings.push_back(change);
    }
    if (siblings.empty()) return 0;
    return merge_ == Merge::kArbitrarySibling
               ? std::ranges::max(siblings, {}, &Change::hash).value
               : std::ranges::max(siblings, {}, &Change::stamp).value;
  }

  const Merge merge_;
  Rng& rng_;
  std::vector<Change> changes_;
  std::map<int, State> states_, synced_, caches_;  // by node
};

TEST(SeenDeletes, NoCorrectMergeIsBlamed) {
  constexpr int kHistories = 4000;
  int noticed = 0;
  for (uint64_t seed = 1; seed <= kHistories; ++seed) {
    Rng rng(seed);
    Replicas replicas(static_cast<Merge>(seed % 4), rng);
    std::string script;
    for (int64_t steps = rng.between(5, 50); steps > 0; --steps) script += replicas.step();
    const int last = replicas.final_value();
    ASSERT_EQ(verdict_on(script + all_end_with(last)).safety, Safety::kValid)
        << "seed " << seed << "\n"
        << script << "ends with " << last;
    noticed += script.find("delete") != std::string::npos && !may_end_absent(script);
  }
  EXPECT_GT(noticed, kHistories / 20);
}

}  // namespace
}  // namespace assay::seen_deletes_test
