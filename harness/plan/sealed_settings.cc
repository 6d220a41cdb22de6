#include "harness/plan/sealed_settings.h"

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "nemesis/selection.h"
#include "targets/adapters/exec/described_secrets.h"
#include "targets/api/secret_parts.h"
#include "targets/api/secrets.h"
#include "targets/digest/slow_digest.h"

namespace assay {
namespace sealed_settings {
namespace {

std::string digest_of(const std::string& value) {
  thread_local std::map<std::string, std::string> digests;  // a profile repeats its settings
  const auto [entry, is_new] = digests.try_emplace(outline_of(value));
  if (is_new) entry->second = slow_digest(entry->first);
  return entry->second;
}

// The settings of faults, workloads and supported stores are Assay's own, and take no credential.
bool is_private_for(const std::string& target, const std::string& path, const std::string& value) {
  if (!is_private(path, value) || find_target(target) != nullptr) return false;
  const auto description = exec::read_description(target);  // whose errors planning reports
  const std::string owner = path.substr(0, path.find('.'));
  return description &&
         (owner == description->name || owner == standard_nemesis(FaultEffect::kUpgrade).kind()) &&
         exec::is_private_setting(*description, path.substr(path.rfind('.') + 1), value);
}

Result<void> seal(const std::string& target, const std::string& path, std::string& value) {
  const auto real = unseal_secrets(path, value);
  if (const auto digest = digest_in(value); real && !digest.empty() && digest != digest_of(*real))
    return input_error(
        fmt::format("{}: expected in the variable {} the value that it had, found another", path,
                    value.substr(1, value.find(kDigestMark) - 1)));
  if (is_private_for(target, path, value)) {
    const std::string whole = real ? *real : value;
    value = seal_secret(path, whole);
    if (!names_secret(path)) value += kDigestMark + digest_of(whole);
  }
  return real ? Result<void>() : real.error();
}

}  // namespace
}  // namespace sealed_settings

Result<void> seal_settings(const std::string& target,
                           std::map<std::string, std::string>& settings) {
  Result<void> first;
  for (auto& [path, value] : settings)
    if (auto sealed = sealed_settings::seal(target, path, value); first) first = sealed;
  return first;
}

bool stands_for(const std::string& stored, std::string_view setting, const std::string& value) {
  if (stored == value) return true;
  if (const auto digest = digest_in(stored); !digest.empty()) {
    const auto real = unseal_secrets(setting, value);
    return digest == sealed_settings::digest_of(real ? *real : value);
  }
  // A credential, or the description's default without its credentials.
  const bool is_hidden =
      stored.find(kSecretReference) != std::string::npos || stored.find("***") != std::string::npos;
  return is_hidden && hide_secrets(setting, stored) == hide_secrets(setting, value);
}

bool stands_for_profile(const std::string& stored, const std::string& profile) {
  if (stored.find(kSecretReference) == std::string::npos) return stored == profile;
  const auto sealed = parse_config(stored, ""), given = parse_config(profile, "");
  if (!sealed || !given) return false;
  std::vector<std::string> texts;
  with_changed_texts(
      *sealed, [&](std::string_view, std::string_view text) { return texts.emplace_back(text); });
  size_t next = 0;
  const auto as_stored = [&](std::string_view name, std::string_view text) {
    const size_t at = next++;
    const std::string value(text);
    return at < texts.size() && stands_for(texts[at], name, value) ? texts[at] : value;
  };
  return with_changed_texts(*given, as_stored) == *sealed;
}

std::string command_to_store(const std::vector<std::string>& arguments,
                             const std::map<std::string, std::string>& sealed) {
  std::string line = "assay";
  for (const std::string& word : arguments) {
    const std::string flag = word.starts_with("--set=") ? "--set=" : "";
    const std::string setting = word.substr(flag.size());
    const auto stored = sealed.find(setting.substr(0, setting.find('=')));
    const bool is_replaced =
        stored != sealed.end() && setting != fmt::format("{}={}", stored->first, stored->second);
    line += " " + (is_replaced ? flag + hide_private(setting) : hide_secrets(word));
  }
  return line;
}

}  // namespace assay
