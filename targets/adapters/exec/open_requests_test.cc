#include "targets/adapters/exec/open_requests.h"

#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"

namespace assay::exec {
namespace {

// A concurrent program that knows the true outcome of each request, and a faulty way to tell it.
class UnreliableProgram {
 public:
  explicit UnreliableProgram(uint64_t seed) : rng_(seed) {}

  void run() {
    for (int step = 0; step < 200 && !killed_; ++step) {
      const uint64_t what = requests_.empty() ? 0 : rng_.below(100);
      if (what < 35) {
        invoke();
      } else if (what < 45) {
        time_out(pick());
      } else if (what < 98) {
        respond(pick(), what == 97);
      } else {
        garble(pick());
      }
    }
    // Responses that are still missing end as timeouts.
    for (size_t i = 0; i < requests_.size(); ++i) time_out(i);
  }

  struct Counts {
    int decided = 0, late = 0, duplicates = 0, garbled = 0;
  } counts;

 private:
  struct Request {
    int64_t id = 0;
    OpType truth = OpType::kOk;
    bool answered = false, abandoned = false, completed = false;
  };

  size_t pick() { return rng_.below(requests_.size()); }

  void invoke() {
    const size_t index = requests_.size();
    const int64_t id = open_.open({.f = f::read, .key = Symbol(std::to_string(index))},
                                  [this, index](const Op& done) { completed(index, done); });
    requests_.push_back({id, rng_.chance(1, 3) ? OpType::kFail : OpType::kOk});
  }

  void completed(size_t index, const Op& done) {
    Request& request = requests_[index];
    EXPECT_FALSE(request.abandoned);
    EXPECT_FALSE(std::exchange(request.completed, true));
    EXPECT_EQ(done.key.text(), std::to_string(index));
    if (killed_) {
      EXPECT_EQ(done.type, OpType::kInfo);
      return;
    }
    ++counts.decided;
    EXPECT_TRUE(request.answered);
    EXPECT_EQ(done.type, request.truth);
    EXPECT_EQ(done.value, done.type == OpType::kOk ? Value(request.id) : Value());
  }

  void time_out(size_t index) {
    EXPECT_TRUE(!killed_ || requests_[index].completed || requests_[index].abandoned);
    open_.abandon(requests_[index].id);
    requests_[index].abandoned = !requests_[index].completed;
  }

  static std::string line_of(int64_t id, OpType type) {
    return fmt::format(R"({{"id":{0},"type":"{1}","value":{0}}})", id, to_string(type));
  }

  // A duplicate tells the opposite outcome, so that believing it would show.
  void respond(size_t index, bool may_repeat) {
    Request& request = requests_[index];
    if (std::exchange(request.answered, true)) {
      if (!may_repeat) return;
      ++counts.duplicates;
      return expect_killed_by(
          line_of(request.id, request.truth == OpType::kOk ? OpType::kFail : OpType::kOk));
    }
    counts.late += request.abandoned;
    EXPECT_TRUE(open_.take(line_of(request.id, request.truth)).ok());
    EXPECT_NE(request.completed, request.abandoned);
  }

  void garble(size_t index) {
    const Request& request = requests_[index];
    const std::string line = line_of(request.id, request.truth);
    const size_t cut = 1 + rng_.below(line.size() - 1);
    const std::string other = line_of(requests_[pick()].id, OpType::kOk);
    const std::string forms[] = {line.substr(0, cut),
                                 line.substr(cut),
                                 line + other,
                                 line.substr(0, cut) + other + line.substr(cut),
                                 line_of(request.id + 1000, OpType::kOk),
                                 fmt::format(R"({{"id":"{}","type":"ok"}})", request.id),
                                 fmt::format(R"({{"id":{},"type":"maybe"}})", request.id)};
    const std::string& garbled = forms[rng_.below(std::size(forms))];
    // Two writers can interleave into valid JSON only as the value of a member.
    if (parse_answer(garbled).ok() && garbled == forms[3]) return;
    ++counts.garbled;
    expect_killed_by(garbled);
  }

  void expect_killed_by(const std::string& line) {
    killed_ = true;
    EXPECT_FALSE(open_.take(line).ok()) << line;
    open_.end_all({Symbol("client-lied"), "", {}, {}});
  }

  Rng rng_;
  OpenRequests open_{std::make_shared<ErrorTable>()};
  std::vector<Request> requests_;
  bool killed_ = false;
};

TEST(OpenRequests, NoLateDuplicateMissingOrGarbledResponseDecidesAnOperationWrongly) {
  UnreliableProgram::Counts total;
  for (uint64_t seed = 1; seed <= 500; ++seed) {
    SCOPED_TRACE(seed);
    UnreliableProgram program(seed);
    program.run();
    total.decided += program.counts.decided;
    total.late += program.counts.late;
    total.duplicates += program.counts.duplicates;
    total.garbled += program.counts.garbled;
  }
  EXPECT_GT(total.decided, 1000);
  EXPECT_GT(std::min({total.late, total.duplicates, total.garbled}), 50);
}

TEST(OpenRequests, TheEventsOfAnAbandonedWatchAreDropped) {
  OpenRequests requests(std::make_shared<ErrorTable>());
  requests.abandon(requests.open({.f = f::watch}, [](const Op&) { FAIL(); }));
  for (const char* line :
       {R"({"id":1,"event":{"progress":4}})", R"({"id":1,"event":{"progress":5}})",
        R"({"id":1,"type":"ok","value":{"end":"done"}})"})
    EXPECT_TRUE(requests.take(line).ok()) << line;
  EXPECT_FALSE(requests.take(R"({"id":1,"event":{"progress":6}})").ok());
}

}  // namespace
}  // namespace assay::exec
