#include "targets/backends/sim/settings.h"

#include "checkers/base/formatting.h"

namespace assay::sim {
namespace {

Error bad_setting(std::string_view name, std::string_view expected, std::string_view found) {
  return input_error(fmt::format("sim.{}: expected {}, found {:?}", name, expected, found));
}

Result<void> read_range(std::string_view name, std::string_view text, TimeRange& range) {
  const size_t dash = text.find('-');
  const auto min = parse_duration(text.substr(0, dash));
  const auto max = dash == std::string_view::npos ? min : parse_duration(text.substr(dash + 1));
  // Without latency, virtual time would never advance under --rate max.
  if (!min || !max || *min < microseconds(1) || *min > *max || *max > seconds(1))
    return bad_setting(name, "a time or a range such as 50us-2ms, from 1us to 1s", text);
  range = {*min, *max};
  return {};
}

Result<void> read_bug(std::string_view text, const BugInfo*& bug) {
  bug = find_bug(text);
  if (bug == nullptr) return bad_setting("bug", "none or a name from `assay list bugs`", text);
  if (!bug->simulated)
    return bad_setting("bug", "a bug that the simulator can trigger (assay list bugs)", text);
  return {};
}

Result<void> read_bugs(std::string_view text, Settings& settings) {
  if (text == "none") return {};
  const size_t plus = text.find('+');
  auto first = read_bug(text.substr(0, plus), settings.bug);
  if (!first || plus == std::string_view::npos) return first;
  return read_bug(text.substr(plus + 1), settings.second_bug);
}

Result<void> read_setting(std::string_view name, std::string_view text, Settings& settings) {
  if (name == "latency") return read_range(name, text, settings.latency);
  if (name == "sync") return read_range(name, text, settings.sync);
  if (name == "bug") return read_bugs(text, settings);
  const std::pair<std::string_view, bool&> switches[] = {{"tight-limits", settings.tight_limits},
                                                         {"aim-crashes", settings.aim_crashes},
                                                         {"invariants", settings.invariants},
                                                         {"trace", settings.trace}};
  for (const auto& [known, value] : switches) {
    if (known != name) continue;
    if (text != "true" && text != "false") return bad_setting(name, "true or false", text);
    value = text == "true";
    return {};
  }
  std::vector<std::string> known;
  for (const SettingInfo& option : options()) known.push_back("sim." + option.name);
  return input_error(
      fmt::format("unknown setting \"sim.{}\": expected one of {}", name, fmt::join(known, ", ")));
}

}  // namespace

const std::vector<SettingInfo>& options() {
  static const std::vector<SettingInfo> all = {
      {.name = "latency",
       .fallback = "50us-300us",
       .summary = "one-way time of a message",
       .swarm = {"50us-300us", "200us-2ms", "1ms-8ms"}},
      {.name = "sync",
       .fallback = "200us-2ms",
       .summary = "time of an fsync",
       .swarm = {"20us-100us", "200us-2ms", "1ms-10ms"}},
      {.name = "tight-limits",
       .fallback = "false",
       .summary = "shrink the store's internal windows and batches at random",
       .swarm = {"false", "true"}},
      {.name = "aim-crashes",
       .fallback = "false",
       .summary = "let crashes wait for a rare disk operation, such as a snapshot's rename",
       .swarm = {"false", "true"}},
      {.name = "invariants",
       .fallback = "true",
       .summary = "check Raft's invariants after every step"},
      {.name = "trace",
       .fallback = "false",
       .summary = "record every message, and draw a space-time diagram"},
      {.name = "bug",
       .fallback = "none",
       .summary = "enable a planted bug, or two as A+B",
       .canary = true}};
  return all;
}

Result<Settings> read_settings(const std::map<std::string, std::string>& set) {
  std::map<std::string, std::string> values;
  for (const SettingInfo& option : options()) values[option.name] = option.fallback;
  for (const auto& [path, value] : set)
    if (path.starts_with(kSettingPrefix)) values[path.substr(kSettingPrefix.size())] = value;
  Settings settings;
  for (const auto& [name, value] : values)
    if (auto read = read_setting(name, value, settings); !read) return read.error();
  return settings;
}

}  // namespace assay::sim
