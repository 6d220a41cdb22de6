#include "targets/backends/cluster/sdk_output.h"

#include <algorithm>
#include <map>
#include <nlohmann/json.hpp>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

// The members of an assertion, up to where the line ends. Details can be longer than a tail's line.
std::map<std::string, nlohmann::json> assertion_members(std::string_view line) {
  using Event = nlohmann::json::parse_event_t;
  constexpr int kDepthMax = 8;
  std::map<std::string, nlohmann::json> members;
  std::string record, name;
  const auto note = [&](int depth, Event event, const nlohmann::json& value) {
    if (event == Event::key && depth <= 2) (depth == 1 ? record : name) = value;
    if (depth == 2 && record == "antithesis_assert" &&
        (event == Event::value || event == Event::object_end))
      members[name] = value;
    return depth < kDepthMax;
  };
  std::ignore = nlohmann::json::parse(line, note, false);
  return members;
}

}  // namespace

std::optional<std::string> evaluated_assertion(std::string_view line) {
  auto members = assertion_members(line);
  return members["hit"] == true ? std::optional(members["message"].dump()) : std::nullopt;
}

std::optional<FailedAssertion> failed_assertion(std::string_view line) {
  auto members = assertion_members(line);
  const nlohmann::json &type = members["assert_type"], &message = members["message"];
  const bool is_false = type == "always" && members["condition"] == false;
  const bool is_forbidden = type == "reachability" && members["must_hit"] == false;
  if (members["hit"] != true || (!is_false && !is_forbidden)) return std::nullopt;
  std::string text = "assertion failed: " + (message.is_string() ? message.get<std::string>() : "");
  if (nlohmann::json& place = members["location"]; place.is_object() && place["file"].is_string()) {
    const std::string file = place["file"];
    text += fmt::format(" ({}:{})", file.substr(file.rfind('/') + 1), place["begin_line"].dump());
  }
  return FailedAssertion{text, members["details"].empty() ? "" : members["details"].dump()};
}

}  // namespace assay
