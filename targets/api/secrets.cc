#include "targets/api/secrets.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <charconv>
#include <cstdlib>
#include <map>
#include <mutex>

#include "checkers/base/formatting.h"
#include "targets/api/escaped_text.h"
#include "targets/api/plain_values.h"
#include "targets/api/secret_parts.h"

namespace assay {
namespace secrets {
namespace {

constexpr size_t kNowhere = std::string_view::npos;
constexpr const char* kMask = "***";
constexpr std::string_view kLetters = "abcdefghijklmnopqrstuvwxyz";

// A weak secret, such as "test", is also a part of other words, and may be a word of Assay's.
enum class Strength : uint8_t { kWeak, kStrong };

struct Known {
  EscapedText spellings;
  Strength strength;
};

struct LongerFirst {
  bool operator()(const std::string& one, const std::string& other) const {
    return one.size() != other.size() ? one.size() > other.size() : one < other;
  }
};

std::mutex mutex;
std::map<std::string, Known, LongerFirst> known;  // each before its own pieces
std::map<std::string, std::string> in_use;        // the values of references

bool is_in_word(unsigned char c) { return std::isalnum(c) != 0 || c == '_'; }

bool has_reference(std::string_view text) { return text.find(kSecretReference) != kNowhere; }

size_t end_of_variable(std::string_view text, size_t reference) {
  return std::find_if_not(text.begin() + reference + 1, text.end(), is_in_word) - text.begin();
}

// A switch, a count, or a word that all results contain anyway.
bool is_common(std::string_view value) {
  constexpr std::array kWords{"true", "false", "on",    "off",      "yes",
                              "no",   "none",  "assay", "revision", "key-version"};
  return std::ranges::count(kWords, value) > 0 ||
         (value.size() < 4 && value.find_first_not_of("0123456789.") == kNowhere);
}

bool is_public(std::string_view value) {
  return is_common(value) || (value.find_first_of("./") != kNowhere && is_existing_path(value));
}

// A description may name a key's file that exists only on the nodes.
bool is_public_part(std::string_view part) {
  return is_public(part) || (part.starts_with('/') && is_plain_path(part));
}

std::string with_hidden_parts(std::string_view text, bool (*is_shown)(std::string_view)) {
  std::string out;
  const char* next = text.data();
  for (const std::string_view part : secret_parts(text)) {
    if (is_shown(part)) continue;
    out.append(next, part.data()).append(kMask);
    next = part.data() + part.size();
  }
  return out.append(next, text.data() + text.size());
}

std::vector<std::string_view> split_at(std::string_view signs, std::string_view text) {
  std::vector<std::string_view> pieces;
  for (size_t at = 0; (at = text.find_first_not_of(signs, at)) != kNowhere;) {
    pieces.push_back(text.substr(at, text.find_first_of(signs, at) - at));
    at += pieces.back().size();
  }
  return pieces;
}

// Long, and neither a number, an address nor made of ordinary words such as "Content-Type".
bool could_be_token(std::string_view piece) {
  constexpr size_t kBytesMin = 8, kWordBytesMax = 15;
  const auto is_ordinary = [](std::string_view word) {
    return word.size() <= kWordBytesMax && std::isalpha(static_cast<unsigned char>(word[0])) != 0 &&
           word.find_first_not_of(kLetters, 1) == kNowhere;
  };
  const bool is_number =
      piece.size() <= kWordBytesMax && piece.find_first_not_of("0123456789.") == kNowhere;
  return piece.size() >= kBytesMin && !is_number &&
         !std::ranges::all_of(split_at("_.-", piece), is_ordinary);
}

void remember(std::string_view secret, Strength at_most = Strength::kStrong) {
  if (secret.size() < 3 || is_public(secret)) return;  // any text has the shorter ones
  const bool is_weak = secret.size() < 6 || secret.find_first_not_of(kLetters) == kNowhere;
  const Strength strength = is_weak ? Strength::kWeak : at_most;
  const std::scoped_lock lock(mutex);
  const std::string text(secret);
  Known& entry = known.try_emplace(text, Known{EscapedText(text), strength}).first->second;
  entry.strength = std::max(entry.strength, strength);
}

// As a store reads a part of a URL.
std::string percent_decoded(std::string_view text) {
  std::string plain;
  for (size_t at = 0; at < text.size(); ++at) {
    const std::string_view digits = text.substr(at + 1, 2);
    unsigned char byte = 0;
    const bool is_escape =
        text[at] == '%' && digits.size() == 2 &&
        std::from_chars(digits.begin(), digits.end(), byte, 16).ptr == digits.end();
    plain += is_escape ? static_cast<char>(byte) : text[at];
    if (is_escape) at += digits.size();
  }
  return plain;
}

// A store may take a value apart, and print only one piece.
void remember_with_pieces(std::string_view secret) {
  remember(secret);
  remember(percent_decoded(secret));
  for (const std::string_view word : split_at(" \t\r\n=;,&\"'", secret)) {
    if (is_plain_path(word)) continue;
    for (const std::string_view piece : split_at("/:@?#()[]{}<>|", word))
      if (could_be_token(piece)) {
        remember(piece, Strength::kWeak);
        remember(percent_decoded(piece), Strength::kWeak);
      }
  }
}

// Where the part ends depends on a syntax that only the store knows.
void remember_part(std::string_view part) {
  if (is_public_part(part)) return;
  remember_with_pieces(part);
  remember(part.substr(0, part.find_first_of(" \t,;&}")));
}

void remember_private(std::string_view value) {
  remember_with_pieces(value);
  for (const std::string_view part : secret_parts(value)) remember_part(part);
}

// With {} for each placeholder such as {option:user}, whose colon would look like that of a login.
std::string without_placeholders(std::string text) {
  const auto is_in_name = [](char c) { return is_in_word(c) || c == '-' || c == ':'; };
  for (size_t at = 0; (at = text.find('{', at)) != kNowhere; ++at) {
    const auto name = text.begin() + static_cast<ptrdiff_t>(at) + 1;
    const auto end = std::find_if_not(name, text.end(), is_in_name);
    if (text[at + 1] == '{') {
      ++at;  // stands for a brace
    } else if (end != text.end() && *end == '}') {
      text.erase(name, end);
    }
  }
  return text;
}

// Whether the reference is free for this value, or has it already.
bool takes_value(const std::string& reference, const std::string& value) {
  const std::scoped_lock lock(mutex);
  return in_use.try_emplace(reference, value).first->second == value;
}

std::string masked(std::string text, Strength at_least) {
  const std::scoped_lock lock(mutex);
  for (const auto& [secret, entry] : known) {
    if (entry.strength < at_least) continue;
    const bool is_weak = entry.strength == Strength::kWeak;
    std::string out;
    size_t next = 0;
    size_t end = 0;
    for (std::string_view found; !(found = entry.spellings.find_in(text, end)).empty();) {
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

bool is_private(std::string_view name, std::string_view value) {
  const auto is_shown = [](std::string_view part) {
    return secrets::is_public_part(part) || secrets::has_reference(part);
  };
  const bool has_credential = secrets::with_hidden_parts(value, is_shown) != value;
  if (secrets::has_reference(value)) return has_credential;
  if (names_secret(name)) return !secrets::is_public(value);
  return has_credential || !(is_plain_word(value) || is_plain_path(value));
}

std::string hide_private(std::string_view setting) {
  const size_t sign = setting.find('=');
  if (sign == std::string_view::npos ||
      !is_private(setting.substr(0, sign), setting.substr(sign + 1)))
    return std::string(setting);
  return std::string(setting.substr(0, sign + 1)) + secrets::kMask;
}

std::string seal_secret(std::string_view setting, const std::string& value) {
  std::string first(kSecretReference);
  for (const unsigned char c : setting)
    first += secrets::is_in_word(c) ? static_cast<char>(std::toupper(c)) : '_';
  std::string reference = first;
  for (int n = 2; !secrets::takes_value(reference, value); ++n)
    reference = fmt::format("{}_{}", first, n);
  ::setenv(&reference[1], value.c_str(), 1);
  secrets::remember_private(value);
  return reference;
}

Result<std::string> unseal_secrets(std::string_view setting, std::string value) {
  if (!digest_in(value).empty()) value.erase(value.find(kDigestMark));
  for (size_t at = 0; (at = value.find(kSecretReference, at)) != std::string::npos;) {
    const std::string reference = value.substr(at, secrets::end_of_variable(value, at) - at);
    const char* secret = std::getenv(&reference[1]);
    if (secret == nullptr)
      return input_error(fmt::format(
          "{0}: results do not hold its value: expected --set {0}=VALUE or the variable {1}, found "
          "neither",
          setting, reference.substr(1)));
    secrets::takes_value(reference, secret);
    secrets::remember_private(secret);
    value.replace(at, reference.size(), secret);
    at += std::string_view(secret).size();
  }
  return value;
}

std::string_view digest_in(std::string_view value) {
  if (!value.starts_with(kSecretReference)) return "";
  const std::string_view rest = value.substr(secrets::end_of_variable(value, 0));
  const bool is_digest = rest.starts_with(kDigestMark) &&
                         rest.find_first_not_of("0123456789abcdef", 1) == std::string_view::npos;
  return is_digest ? rest.substr(1) : "";
}

void note_private(std::string_view name, std::string_view value) {
  if (is_private(name, value)) secrets::remember_private(value);
}

std::string hide_secrets(std::string_view name, std::string_view text) {
  if (names_secret(name)) return secrets::is_public(text) ? std::string(text) : secrets::kMask;
  return secrets::with_hidden_parts(text, secrets::is_public_part);
}

std::string hide_secrets(std::string_view word) {
  const size_t value = word.find('=', word.starts_with("--set=") ? 6 : 0) + 1;
  return hide_secrets("", word.substr(0, value)) +
         hide_secrets(word.substr(0, value), word.substr(value));
}

std::string outline_of(std::string_view text) {
  return secrets::with_hidden_parts(text, secrets::is_common);
}

void note_secrets(std::string_view name, std::string_view written) {
  const std::string text = secrets::without_placeholders(std::string(written));
  std::vector<std::string_view> found = secret_parts(text);
  if (names_secret(name)) found.push_back(written);
  // A description's placeholders and a script's variables are none.
  for (const std::string_view part : found)
    if (!part.starts_with('{') && !(part.starts_with('$') && part != written))
      secrets::remember_part(part);
  // As in ETCDCTL_USER=root:PASSWORD.
  if (!name.empty() && !names_secret(name)) note_secrets("", fmt::format("{}={}", name, text));
}

void note_secrets(const std::vector<std::string>& command) {
  std::string_view option;
  for (const std::string_view word : command) {
    note_secrets(word.starts_with('-') ? "" : option, word);
    const size_t sign = word.find('=');
    if (sign != std::string_view::npos && is_plain_word(word.substr(0, sign)))
      note_secrets(word.substr(0, sign), word.substr(sign + 1));
    option = word.starts_with('-') && is_plain_word(word) && sign == word.npos ? word : "";
  }
}

bool knows_secrets() {
  const std::scoped_lock lock(secrets::mutex);
  return !secrets::known.empty();
}

std::string mask_secrets(std::string text) {
  return secrets::masked(std::move(text), secrets::Strength::kWeak);
}

Value mask_secrets_in(const Value& value) {
  return with_changed_texts(value, [](std::string_view, std::string_view text) {
    const bool is_term =
        text.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-") == text.npos;
    return secrets::masked(std::string(text),
                           is_term ? secrets::Strength::kStrong : secrets::Strength::kWeak);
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
