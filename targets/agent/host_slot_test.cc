#include "targets/agent/host_slot.h"

#include <gtest/gtest.h>

#include <algorithm>

namespace assay::agent {
namespace {

TEST(HostSlot, SparesExactlyTheOtherSlots) {
  for (int number = 1; number <= kHostSlots; ++number) {
    const HostSlot slot{number};
    for (int other = 1; other <= kHostSlots; ++other) {
      for (const int port : {HostSlot{other}.first_port(), HostSlot{other}.probe_port()})
        EXPECT_EQ(slot.belongs_to_other(port), other != number) << number << " " << port;
      EXPECT_EQ(slot.names() == HostSlot{other}.names(), other == number);
      EXPECT_EQ(slot.succeeds({other}), other == number);
    }
    for (const int port : {22, kFirstHostPort - 1, HostSlot{kHostSlots}.probe_port() + 1, 40'000})
      EXPECT_FALSE(slot.belongs_to_other(port));
  }
}

TEST(HostSlot, AWholeHostExcludesEverySlotAndSparesNothing) {
  const HostSlot whole;
  EXPECT_TRUE(whole.ports_of_others().empty());
  for (int number = 1; number <= kHostSlots; ++number) {
    EXPECT_EQ(std::ranges::count(whole.names(), HostSlot{number}.names().at(0)), 1);
    EXPECT_TRUE(whole.succeeds({number}));
  }
}

}  // namespace
}  // namespace assay::agent
