// The simulated calibration shows that each invariant catches real bugs; these are the edge cases.
#include "targets/backends/sim/invariants.h"

#include <gtest/gtest.h>

namespace assay::raft {
namespace {

std::string_view violated(const Invariants& invariants) {
  return invariants.violation().value_or(Violation{}).invariant;
}

const Entry kFirstEntry{Term{1}, LogIndex{1}, EntryKind::kNoop, nullptr};

TEST(Invariants, NodesMustApplyTheSameEntry) {
  Invariants invariants({"n1", "n2"});
  const kv::Service service;
  invariants.applied(0, kFirstEntry, service);
  invariants.applied(1, kFirstEntry, service);
  EXPECT_EQ(violated(invariants), "");
  invariants.applied(1, {Term{2}, LogIndex{1}, EntryKind::kNoop, nullptr}, service);
  EXPECT_EQ(violated(invariants), "state-machine-safety");
}

TEST(Invariants, TheSameEntryMustGiveTheSameState) {
  Invariants invariants({"n1", "n2"});
  kv::Service service;
  invariants.applied(0, kFirstEntry, service);
  service.apply(kv::PutRequest{"a", "1"});
  invariants.applied(1, kFirstEntry, service);
  EXPECT_EQ(violated(invariants), "same-state");
}

TEST(Invariants, AVoteMayBeRepeatedOrRefusedButNotGivenTwice) {
  Invariants invariants({"n1", "n2", "n3"});
  const Message granted{.type = MessageType::kVoteReply, .term = Term{4}};
  invariants.sent(0, 1, granted, Term{4});
  invariants.sent(0, 1, granted, Term{4});
  invariants.sent(0, 2, {.type = MessageType::kVoteReply, .term = Term{4}, .reject = true},
                  Term{4});
  EXPECT_EQ(violated(invariants), "");
  invariants.sent(0, 2, granted, Term{4});
  EXPECT_EQ(invariants.violation().value_or(Violation{}).text,
            "n1 voted for both n2 and n3 in term 4");
}

}  // namespace
}  // namespace assay::raft
