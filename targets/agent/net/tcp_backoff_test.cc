#include "targets/agent/net/tcp_backoff.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <random>

namespace assay::agent {
namespace {

// As a little-endian kernel prints it.
constexpr const char* kSocketTable =
    R"(  sl  local_address rem_address   st tx_queue rx_queue tr tm->when retrnsmt   uid  timeout inode
   0: 00000000:07E8 00000000:0000 0A 00000000:00000000 00:00000000 00000000     0        0 1327 1
   1: 0B004D0A:094C 0C004D0A:E978 01 00000200:00000000 01:00000C1C 00000006     0        0 1328 2
   2: 0B004D0A:094C 0C004D0A:E97A 01 00000200:00000000 01:00000064 00000002     0        0 1329 2
   3: 0B004D0A:094C 0D004D0A:E97C 01 00000200:00000000 01:00000014 00000000     0        0 1330 2
   4: 0B004D0A:094C 0E004D0A:E97E 04 00000200:00000000 01:00000C1C 00000006     0        0 0 2
   5: 0B004D0A:094C 0F004D0A:E980 01 00000000:00000000 02:00000C1C 00000000     0        0 1331 2
   0: 0000000000000000FFFF00000B004D0A:094C 0000000000000000FFFF000010004D0A:E982 01 00000200:00000000 01:000000C8 00000003 0 0 1332 2
   1: 000000FD000000000000000001000000:094C 000000FD000000000000000002000000:E984 02 00000001:00000000 01:00000032 00000001 0 0 1333 2
)";

TEST(TcpBackoff, IsTheLongestWaitOfTheOpenConnectionsThatRetransmit) {
  using testing::Pair;
  EXPECT_THAT(parse_tcp_backoffs_ms(kSocketTable),
              testing::ElementsAre(Pair("10.77.0.12", 31'000), Pair("10.77.0.16", 2000),
                                   Pair("fd00::2", 500)));
}

TEST(TcpBackoff, LeavesOutTheConnectionsOfOtherSlots) {
  EXPECT_EQ(parse_tcp_backoffs_ms(kSocketTable, {1}), parse_tcp_backoffs_ms(kSocketTable));
  EXPECT_FALSE(parse_tcp_backoffs_ms(kSocketTable, {2}).contains("fd00::2"));
}

TEST(TcpBackoff, ADamagedTableGivesOnlyAddressesAndTimes) {
  std::mt19937 random(1);
  for (int round = 0; round < 1000; ++round) {
    std::string table = kSocketTable;
    for (int edit = 0; edit < 8; ++edit) table[random() % table.size()] = " :\nF0x-"[random() % 7];
    table.resize(random() % table.size());
    for (const auto& [address, ms] : parse_tcp_backoffs_ms(table)) {
      EXPECT_NE(address.find_first_of(".:"), std::string::npos);
      EXPECT_GE(ms, 0);
    }
  }
}

}  // namespace
}  // namespace assay::agent
