#include "targets/api/secrets.h"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cctype>
#include <cstdlib>
#include <map>
#include <mutex>
#include <vector>

#include "checkers/base/formatting.h"
#include "targets/api/escaped_text.h"

namespace assay {
namespace secrets {
namespace {

constexpr size_t kNowhere = std::string_view::npos;
constexpr const char* kMask = "***";
constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";

std::mutex mutex;
std::map<std::string, EscapedText, std::greater<>> known;  // each before those that begin it

bool is_in_word(unsigned char c) { return std::isalnum(c) != 0 || c == '_'; }

// A switch, a count, a file, or a word that all results contain anyway.
bool is_public(std::string_view value) {
  constexpr std::array kWords{"true", "false", "on",    "off",      "yes",
                              "no",   "none",  "assay", "revision", "key-version"};
  return std::ranges::count(kWords, value) > 0 ||
         (value.size() < 4 && value.find_first_not_of("0123456789.") == kNowhere) ||
         (value.find_first_of("./") != kNowhere && ::access(std::string(value).c_str(), F_OK) == 0);
}

// `rest` follows the "://".
std::string_view password_of_url(std::string_view rest) {
  rest = rest.substr(0, rest.find_first_of(" \n\"'"));
  rest = rest.substr(0, rest.find_first_of("/,", rest.find('@')));
  const size_t colon = rest.find(':'), at = rest.rfind('@');
  const bool has_one = at != kNowhere && colon < at && rest.find("://") > at &&
                       !rest.substr(at).starts_with("@sha256:");  // an image by its digest
  return has_one ? rest.substr(colon + 1, at - colon - 1) : "";
}

// `rest` follows the colon of USER:PASSWORD@tcp(HOST), which is how Go names a MySQL database.
std::string_view password_of_data_source(std::string_view rest) {
  rest = rest.substr(0, rest.find_first_of(" \n\"'"));
  for (const char* end : {"@tcp(", "@unix(", "@/"})
    if (const size_t at = rest.rfind(end); at != kNowhere) return rest.substr(0, at);
  return "";
}

// Of NAME=VALUE, NAME: VALUE, -NAME VALUE, or a line NAME VALUE, if the name is a credential's.
std::string_view value_after(std::string_view text, size_t separator) {
  std::string_view before = text.substr(0, separator);
  if (before.ends_with('"')) before.remove_suffix(1);
  size_t begin = before.size();
  while (begin > 0 && (is_in_word(before[begin - 1]) || before[begin - 1] == '-')) --begin;
  const std::string_view name = before.substr(begin);
  std::string_view rest =
      text.substr(std::min(text.find_first_not_of("=: ", separator), text.size()));
  const bool is_assigned = text.substr(separator, rest.data() - &text[separator]) != " " ||
                           name.starts_with('-') || begin == 0 || before[begin - 1] == '\n';
  if (!is_assigned || rest.empty() || !names_secret(name)) return "";
  if (rest[0] == '"' || rest[0] == '\'') return rest.substr(1, rest.find(rest[0], 1) - 1);
  if (rest[0] == '-' || rest[0] == '/') return "";
  return rest.substr(0, rest.find_first_of(" \t\n\"',;&}"));
}

std::vector<std::string_view> parts_of(std::string_view text) {
  std::vector<std::string_view> parts;
  for (size_t at = 0; (at = text.find_first_of("=: ", at)) != kNowhere; ++at) {
    const bool is_url = text.substr(at).starts_with("://");
    std::string_view part = is_url ? password_of_url(text.substr(at + 3)) : value_after(text, at);
    if (part.empty() && !is_url && text[at] == ':')
      part = password_of_data_source(text.substr(at + 1));
    if (is_public(part)) continue;
    parts.push_back(part);
    at = part.data() + part.size() - text.data() - 1;
  }
  return parts;
}

std::string replaced(std::string_view name, std::string_view value,
                     const std::function<std::string(std::string_view)>& by) {
  if (names_secret(name)) return is_public(value) ? std::string(value) : by(value);
  std::string out;
  const char* next = value.data();
  for (const std::string_view part : parts_of(value)) {
    out.append(next, part.data()).append(by(part));
    next = part.data() + part.size();
  }
  return out.append(next, value.data() + value.size());
}

void remember(std::string_view secret) {
  if (secret.size() < 3 || is_public(secret)) return;  // any binary file has the shorter ones
  const std::scoped_lock lock(mutex);
  known.try_emplace(std::string(secret), std::string(secret));
}

// A weak password, such as "test", is also a part of other words, and may be a word of Assay's.
std::string masked(std::string text, bool weak_ones_too) {
  const std::scoped_lock lock(mutex);
  for (const auto& [secret, spellings] : known) {
    const bool is_weak = secret.size() < 6 || secret.find_first_not_of(kLetters) == kNowhere;
    if (is_weak && !weak_ones_too) continue;
    std::string out;
    size_t next = 0;
    size_t end = 0;
    for (std::string_view found; !(found = spellings.find_in(text, end)).empty();) {
      const size_t at = found.data() - text.data();
      end = at + found.size();
      if (is_weak && ((at > 0 && is_in_word(text[at - 1])) || is_in_word(text[end]))) continue;
      out.append(text, next, at - next).append(kMask);
      next = end;
    }
    if (next > 0) text = out.append(text, next);
  }
  return text;
}

}  // namespace
}  // namespace secrets

bool names_secret(std::string_view name) {
  std::string word;
  for (const unsigned char c : name.substr(name.rfind('.') + 1))
    if (std::isalpha(c) != 0) word += static_cast<char>(std::tolower(c));
  const auto ends = [&](const char* end) { return word.ends_with(end); };
  const auto has = [&](const char* part) { return word.find(part) != std::string::npos; };
  if (std::ranges::any_of(std::array{"file", "path", "dir", "bypass", "perkey"}, ends))
    return false;
  return std::ranges::any_of(std::array{"passw", "passphrase", "secret", "credential"}, has) ||
         std::ranges::any_of(std::array{"pass", "pw", "pwd", "token", "key", "auth", "cred",
                                        "creds", "authorization", "dsn", "cookie"},
                             ends);
}

std::string hide_secrets(std::string_view name, std::string_view value) {
  return secrets::replaced(name, value, [](std::string_view) { return secrets::kMask; });
}

std::string hide_secrets(std::string_view word) {
  const size_t value = word.find('=', word.starts_with("--set=") ? 6 : 0) + 1;
  return hide_secrets("", word.substr(0, value)) +
         hide_secrets(word.substr(0, value), word.substr(value));
}

std::string seal_secrets(std::string_view setting, std::string_view value) {
  static std::map<std::string, std::string, std::less<>> sealed;  // by reference
  return secrets::replaced(setting, value, [&](std::string_view secret) {
    if (secret.find(kSecretReference) != std::string_view::npos) return std::string(secret);
    std::string first(kSecretReference);
    for (const unsigned char c : setting)
      first += secrets::is_in_word(c) ? static_cast<char>(std::toupper(c)) : '_';
    std::string reference = first;
    for (int n = 2; sealed.try_emplace(reference, secret).first->second != secret; ++n)
      reference = fmt::format("{}_{}", first, n);
    ::setenv(&reference[1], std::string(secret).c_str(), 1);
    secrets::remember(secret);
    return reference;
  });
}

Result<std::string> unseal_secrets(std::string_view setting, std::string value) {
  for (size_t at = 0; (at = value.find(kSecretReference, at)) != std::string::npos;) {
    size_t length = 1;
    while (secrets::is_in_word(value[at + length])) ++length;
    const std::string variable = value.substr(at + 1, length - 1);
    const char* secret = std::getenv(variable.c_str());
    if (secret == nullptr)
      return input_error(fmt::format(
          "{0}: results hold no credentials: expected --set {0}=VALUE or the variable {1}, found "
          "neither",
          setting, variable));
    secrets::remember(secret);
    value.replace(at, length, secret);
    at += std::string_view(secret).size();
  }
  return value;
}

void note_secrets(std::string_view name, std::string_view value) {
  std::vector<std::string_view> found = secrets::parts_of(value);
  if (names_secret(name)) found.push_back(value);
  // A description's placeholders and a script's variables are none.
  for (const std::string_view secret : found)
    if (!secret.starts_with('{') && !(secret.starts_with('$') && secret != value))
      secrets::remember(secret);
}

bool knows_secrets() {
  const std::scoped_lock lock(secrets::mutex);
  return !secrets::known.empty();
}

std::string mask_secrets(std::string text) { return secrets::masked(std::move(text), true); }

Value mask_secrets_in(const Value& value) {
  return with_changed_texts(value, [](std::string_view, std::string_view text) {
    const bool is_term =
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == text.npos;
    return secrets::masked(std::string(text), !is_term);
  });
}

Value with_changed_texts(const Value& value, const TextChange& change, std::string_view name) {
  if (value.is_array()) {
    Value::Array items = value.as_array();
    for (Value& item : items) item = with_changed_texts(item, change, name);
    return Value::array(std::move(items));
  }
  if (value.is_object()) {
    Value::Object members = value.as_object();
    for (auto& [key, member] : members) member = with_changed_texts(member, change, key.text());
    return Value::object(std::move(members));
  }
  if (!value.is_string() && !(value.is_int() && names_secret(name))) return value;
  const std::string text = value.is_int() ? value.to_json() : std::string(value.as_text());
  const std::string changed = change(name, text);
  return changed == text ? value : Value(changed);
}

}  // namespace assay
