#include "harness/plan/roles.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/rng.h"
#include "checkers/claims/claims.h"
#include "nemesis/nemesis.h"

namespace assay {
namespace {

std::vector<OptionRole> roles_by_precedence(const TestSpec& spec) {
  std::vector<OptionRole> roles = spec.roles;
  if (std::erase(roles, OptionRole::kStress) > 0 || spec.stress)
    roles.push_back(OptionRole::kStress);
  return roles;
}

std::optional<int64_t> scaled_ms(std::string_view text, Nanos election_timeout) {
  constexpr std::string_view kScale = "% of the election timeout", kLimit = ", at most ";
  const size_t at = text.find(kScale);
  if (at == std::string_view::npos) return std::nullopt;
  const auto percent = parse_integer(text.substr(0, at), 1, 10'000);
  if (!percent) return std::nullopt;
  const int64_t ms = std::max<int64_t>(1, (to_ms(election_timeout) * *percent + 50) / 100);
  const std::string_view rest = text.substr(at + kScale.size());
  if (rest.empty()) return ms;
  if (!rest.starts_with(kLimit)) return std::nullopt;
  const auto limit = parse_duration(std::string(rest.substr(kLimit.size())));
  if (!limit || to_ms(*limit) < 1) return std::nullopt;
  return std::min(ms, to_ms(*limit));
}

}  // namespace

TestSpec with_role_settings(TestSpec spec, uint64_t seed, const TargetInfo& target) {
  const Rng rng = Rng(seed).stream("stress");
  std::vector<OptionRole> roles = roles_by_precedence(spec);
  if (spec.soak) roles.push_back(OptionRole::kBoundedHistory);  // or it would reach any quota
  for (const OptionRole role : roles) {
    std::map<std::string, std::string> picked;
    for (const SettingInfo& option : target.options)
      if (const auto values = values_for_role(option, role); !values.empty())
        picked[target.name + "." + option.name] =
            values[rng.stream(option.name).below(values.size())];
    const auto is_set = [&](const auto& setting) { return spec.set.contains(setting.first); };
    if (!info_of(role).all_or_none || std::ranges::none_of(picked, is_set)) spec.set.merge(picked);
  }
  return spec;
}

std::vector<OptionRole> unmapped_roles(const TestSpec& spec, const TargetInfo& target) {
  std::vector<OptionRole> roles = roles_by_precedence(spec);
  std::erase_if(roles, [&](OptionRole role) {
    return std::ranges::any_of(target.options, [&](const SettingInfo& option) {
      return !values_for_role(option, role).empty();
    });
  });
  return roles;
}

Nanos time_scale(const Claims& claims) {
  return claims.election_timeout_min > Nanos{} ? claims.election_timeout_min : milliseconds(400);
}

Result<void> scale_fault_settings(TestSpec& spec, Nanos election_timeout) {
  for (auto& [path, value] : spec.set) {
    if (value.find("% of ") == std::string::npos ||
        find_nemesis(path.substr(0, path.find('.'))) == nullptr)
      continue;
    const auto ms = scaled_ms(value, election_timeout);
    if (!ms)
      return input_error(fmt::format(
          R"({}: expected a time such as "80% of the election timeout, at most 1s", found {:?})",
          path, value));
    value = fmt::format("{}{}", *ms, path.ends_with("_ms") ? "" : "ms");
  }
  return {};
}

}  // namespace assay
