// Steps that the scanner reads without building Values must give the history that the library does.
#include <gtest/gtest.h>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/history/history_io.h"

namespace assay {
namespace {

std::string draw_steps(Rng& rng) {
  const auto one_of = [&](const std::vector<std::string>& usual,
                          const std::vector<std::string>& odd) {
    const std::vector<std::string>& texts = rng.chance(1, 30) ? odd : usual;
    return texts[rng.below(texts.size())];
  };
  const auto scalar = [&] {
    return one_of({"1", "-7", " 123456789012 ", "null", R"("x")", R"("a longer text")"},
                  {"1.0", "true", "01", "-0", R"("\n")", "99999999999999999999", "{}", "[[1]]"});
  };
  std::vector<std::string> steps(rng.below(4));
  for (std::string& step : steps) {
    const std::string word = one_of({"r", "w", "append"}, {"read", "write", "inc"});
    const std::string value =
        one_of({"," + scalar(), ", []", fmt::format(",[{},{}]", scalar(), scalar())},
               {"", ",1,2", ",[1,]"});
    step = fmt::format(R"({}["{}",{}{}])", rng.chance(1, 4) ? " " : "", word, scalar(), value);
  }
  return fmt::format("[{}]", fmt::join(steps, ","));
}

std::string draw_transactions(Rng rng) {
  const bool has_header = rng.chance(1, 3), has_invocations = has_header || rng.chance(1, 2);
  const bool has_times = rng.chance(1, 2);
  std::string text = has_header ? header_line({}) : "";
  for (int i = 0, time = 0; i < 5; ++i) {
    const std::string name = rng.chance(1, 8) ? "list-txn" : "txn";
    for (const std::string type : {"invoke", "ok"}) {
      if (type == "invoke" && !has_invocations) continue;
      text +=
          fmt::format(R"({{"process":0,"type":"{}",{}"f":"{}","value":{}}})", type,
                      has_times ? fmt::format(R"("time":{},)", ++time) : "", name, draw_steps(rng));
      text += '\n';
    }
  }
  return text;
}

TEST(ScannedSteps, GiveWhatTheLibraryGives) {
  const auto read = [](const std::string& text, bool library_only) {
    const Result<History> history = parse_history(text, "h", {.library_only = library_only});
    if (!history) return history.error().message;
    std::string lines = history->has_append_steps() ? "lists\n" : "registers\n";
    history->for_each_line([&](const Op& op) { append_line(lines, op); });
    return lines;
  };
  int accepted = 0;
  for (uint64_t seed = 0; seed < 3'000; ++seed) {
    const std::string text = draw_transactions(Rng(seed)), scanned = read(text, false);
    ASSERT_EQ(scanned, read(text, true)) << text;
    accepted += scanned.starts_with("h:") ? 0 : 1;
  }
  EXPECT_GT(accepted, 1'000);
}

}  // namespace
}  // namespace assay
