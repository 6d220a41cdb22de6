#include "results/report/harmed_write.h"

#include <gtest/gtest.h>

#include "checkers/testing/test_history.h"

namespace assay::report::harmed_write_test {
namespace {

TEST(HarmedWrite, EachNodeHasItsLastReadWithItAndItsFirstWithout) {
  const History history = history_of(R"(
      0 invoke write k 2 @n1 time=1s
      0 ok write k 2 @n1 time=2s
      0 invoke read k @n1 time=3s
      0 ok read k 2 @n1 time=3s
      0 invoke read k @n2 time=4s
      0 ok read k 2 @n2 time=4s
      0 invoke read k @n1 time=5s
      0 ok read k 1 @n1 time=5s
      0 invoke read k @n3 time=6s
      0 ok read k 1 @n3 time=6s
      0 invoke write k 1 @n1 time=7s
      0 ok write k 1 @n1 time=7s
      0 invoke read k @n2 time=8s
      0 ok read k 1 @n2 time=8s)");
  const Operation witness[] = {history[0], history[3]};
  EXPECT_EQ(fate_of_harmed_write(history, witness, history[3]),
            "write 2 at 2.000 s; n1 had it at 3.000 s and lacked it at 5.000 s; "
            "n2 had it at 4.000 s; n3 lacked it at 6.000 s");
  EXPECT_EQ(fate_of_harmed_write(history, witness, history[1]), "");
}

}  // namespace
}  // namespace assay::report::harmed_write_test
