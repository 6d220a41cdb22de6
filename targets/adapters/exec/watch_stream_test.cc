#include "targets/adapters/exec/watch_stream.h"

#include <gtest/gtest.h>

#include "checkers/history/history_io.h"

namespace assay::exec {
namespace {

TEST(ExecWatchStream, RecordsProgressSplitsAndWhereToResume) {
  ClientWatchStream stream(0);
  for (const char* event : {R"({"start":4})", R"({"changes":[[5,"a","put",1]]})",
                            R"({"changes":[[5,"b","delete",null]]})", R"({"progress":8})"})
    ASSERT_TRUE(stream.add(*parse_value(event))) << event;
  const Value recorded = *parse_value(R"({"events":[[5,"a","put",1],[5,"b","delete",null]],
      "progress":[[8,2]],"start":4,"split":[5],"next":9,"end":"compacted","compact_revision":12})");
  EXPECT_EQ(*stream.finish(*parse_value(R"({"end":"compacted","compact_revision":12})")), recorded);
  EXPECT_FALSE(ClientWatchStream(0).finish(recorded)) << "events in the response would be lost";
}

TEST(ExecWatchStream, ACompactionWithoutARevisionCoversTheNextOne) {
  const auto seen = ClientWatchStream(7).finish(*parse_value(R"({"end":"compacted"})"));
  EXPECT_EQ(seen->int_or("compact_revision", 0), 8);
}

TEST(ExecWatchStream, RejectsWhatItCannotRead) {
  for (const char* json : {"1", R"({"change":[]})", R"({"changes":[[5]]})", R"({"progress":"8"})",
                           R"({"progress":9223372036854775807})", R"({"end":"over"})"}) {
    EXPECT_FALSE(ClientWatchStream(1).add(*parse_value(json))) << json;
    EXPECT_FALSE(ClientWatchStream(1).finish(*parse_value(json))) << json;
  }
}

}  // namespace
}  // namespace assay::exec
