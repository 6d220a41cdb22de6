// Reads the bytes as a log line, which its own kind must match, and as a script, which must
// survive being written and read again.
#include <cstdint>

#include "checkers/base/json_text.h"
#include "nemesis/schedule/episode_script.h"
#include "nemesis/schedule/node_roles.h"
#include "targets/api/log_pattern.h"

// NOLINTNEXTLINE(readability-identifier-naming): libFuzzer's name
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  const std::string text(data, data + size), masked = assay::masked_line(text);
  const std::string kind = assay::kind_of_line(masked);
  ASSAY_CHECK(kind.empty() || assay::matches_pattern(masked, assay::masked_line(kind)),
              "a line matches its kind");
  const auto json = assay::parse_json(text, "script");
  if (!json) return 0;
  const auto episodes = assay::read_episodes(*json);
  if (!episodes) return 0;
  const assay::Topology topology(std::vector<std::string>{"n1", "n2"});
  for (const assay::EpisodeStep& step : episodes->front())
    (void)assay::group_of_selector(step.node, topology);
  const assay::Value written = assay::episodes_to_value(*episodes);
  const auto again = assay::read_episodes(written);
  ASSAY_CHECK(again && assay::episodes_to_value(*again) == written, "a script is read as written");
  return 0;
}
