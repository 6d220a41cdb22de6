#include "targets/api/secret_parts.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

namespace assay {
namespace secret_places {
namespace {

constexpr size_t kNowhere = std::string_view::npos;
constexpr std::string_view kWordEnds = " \t\n\"'";

std::string lower_letters(std::string_view text) {
  std::string letters;
  for (const unsigned char c : text)
    if (std::isalpha(c) != 0) letters += static_cast<char>(std::tolower(c));
  return letters;
}

bool is_quote(char c) { return c == '"' || c == '\''; }

std::string_view up_to(std::string_view text, std::string_view ends) {
  return text.substr(0, text.find_first_of(ends));
}

// `rest` follows the "://". A user without a password may be a token.
std::string_view login_of_url(std::string_view rest) {
  constexpr size_t kTokenBytesMin = 9;
  rest = up_to(rest, kWordEnds);
  rest = rest.substr(0, rest.find_first_of("/,", rest.find('@')));
  const size_t colon = rest.find(':'), at = rest.rfind('@');
  const bool names_image = at != kNowhere && rest.substr(at).starts_with("@sha256:");
  if (at == kNowhere || rest.find("://") < at || names_image) return "";
  if (colon < at) return rest.substr(colon + 1, at - colon - 1);
  return at >= kTokenBytesMin && rest.find('/') > at ? rest.substr(0, at) : "";
}

// `rest` follows the colon of USER:PASSWORD@tcp(HOST), which is how Go names a MySQL database.
std::string_view password_of_data_source(std::string_view rest) {
  rest = up_to(rest, kWordEnds);
  for (const char* end : {"@tcp(", "@unix(", "@/"})
    if (const size_t at = rest.rfind(end); at != kNowhere) return rest.substr(0, at);
  return "";
}

// Of USER:PASSWORD. An account with its own group, as in mysql:mysql, has none.
std::string_view password_of_user(std::string_view login) {
  const size_t colon = login.find(':');
  if (colon == kNowhere || login.substr(0, colon) == login.substr(colon + 1)) return "";
  return login.substr(colon + 1);
}

// A line, divided at a place where a value may follow a name.
struct Assignment {
  Assignment(std::string_view text, size_t at) {
    lead = text.substr(0, at);
    lead.remove_prefix(lead.rfind('\n') + 1);
    if (lead.ends_with('"')) lead.remove_suffix(1);
    size_t begin = lead.size();
    while (begin > 0 && (std::isalnum(static_cast<unsigned char>(lead[begin - 1])) != 0 ||
                         lead[begin - 1] == '_' || lead[begin - 1] == '-'))
      --begin;
    name = lead.substr(begin);
    lead = lead.substr(0, begin);
    rest = text.substr(std::min(text.find_first_not_of("=: \t", at + 1), text.size()));
    sign = text.substr(at, rest.data() - &text[at]);
  }

  bool is_quoted() const { return !rest.empty() && is_quote(rest[0]); }
  bool begins_line() const { return lead.find_first_not_of(" \t") == kNowhere; }

  // Two words of a sentence are none.
  bool is_meant() const {
    if (rest.empty()) return false;
    if (sign[0] == '>') return lead.ends_with('<');
    if (sign[0] == '(') return is_quoted();
    return sign != " " || name.starts_with('-') || lead.empty() || is_quoted();
  }

  std::string_view value() const {
    if (sign[0] == '>') return rest.substr(0, rest.find("</") == kNowhere ? 0 : rest.find("</"));
    if (is_quoted()) return rest.substr(1, rest.find(rest[0], 1) - 1);
    if (rest[0] == '-') return "";
    // A line of a configuration file, or a header, which may be quoted or an option's value.
    if (sign.ends_with(' ') && !name.starts_with('-')) {
      if (begins_line() || lead.ends_with('=')) return up_to(rest, "\n");
      if (is_quote(lead.back())) return up_to(rest, std::string{'\n', lead.back()});
    }
    const size_t last = lead.find_last_not_of(" \t\"");
    const bool is_in_list = last != kNowhere && up_to(lead.substr(last, 1), "?&;,{").empty();
    return up_to(up_to(rest, kWordEnds), is_in_list ? "&;,}" : "");
  }

  std::string_view lead;  // the line before the name
  std::string_view name;
  std::string_view sign;  // such as "=", ": " or " "
  std::string_view rest;  // of the text
};

std::string_view assigned_secret(const Assignment& place) {
  if (!place.is_meant()) return "";
  const std::string name = lower_letters(place.name);
  const bool is_sql_login =
      name == "by" && place.is_quoted() && lower_letters(place.lead).find("identified") != kNowhere;
  if (names_secret(place.name) || is_sql_login) return place.value();
  if (name.ends_with("user") || place.name == "-u") return password_of_user(place.value());
  return "";
}

}  // namespace
}  // namespace secret_places

bool names_secret(std::string_view name) {
  const std::string word = secret_places::lower_letters(name.substr(name.rfind('.') + 1));
  const auto ends = [&](const char* end) { return word.ends_with(end); };
  const auto has = [&](const char* part) { return word.find(part) != std::string::npos; };
  if (std::ranges::any_of(std::array{"file", "path", "dir", "bypass", "perkey"}, ends))
    return false;
  return std::ranges::any_of(std::array{"passw", "passphrase", "secret", "credential"}, has) ||
         std::ranges::any_of(std::array{"pass", "pw", "pwd", "token", "key", "auth", "cred",
                                        "creds", "authorization", "dsn", "cookie"},
                             ends);
}

std::vector<std::string_view> secret_parts(std::string_view text) {
  namespace places = secret_places;
  std::vector<std::string_view> parts;
  for (size_t at = 0; (at = text.find_first_of("=: >(", at)) != std::string_view::npos; ++at) {
    const bool is_url = text.substr(at).starts_with("://");
    std::string_view part = is_url ? places::login_of_url(text.substr(at + 3))
                                   : places::assigned_secret(places::Assignment(text, at));
    if (part.empty() && !is_url && text[at] == ':')
      part = places::password_of_data_source(text.substr(at + 1));
    if (part.empty()) continue;
    parts.push_back(part);
    at = part.data() + part.size() - text.data() - 1;
  }
  return parts;
}

}  // namespace assay
