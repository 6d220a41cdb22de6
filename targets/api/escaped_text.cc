#include "targets/api/escaped_text.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "checkers/base/formatting.h"

namespace assay {
namespace {

constexpr size_t kNotSpelled = std::string_view::npos;

bool is_never_escaped(unsigned char byte) { return std::isalnum(byte) != 0; }

// Longest first, so that a match ends after a whole escape.
std::vector<std::string> spellings_of(unsigned char byte) {
  const std::string plain(1, static_cast<char>(byte));
  if (is_never_escaped(byte)) return {plain};
  const std::map<unsigned char, std::vector<std::string>> named = {
      {'\n', {"\\n"}},   {'\t', {"\\t"}},
      {' ', {"+"}},      {'&', {"&amp;"}},
      {'<', {"&lt;"}},   {'>', {"&gt;"}},
      {'"', {"&quot;"}}, {'\'', {"&apos;", "''", R"('\'')", R"('"'"')"}}};
  std::vector<std::string> all{plain, "\\" + plain, R"(\\)" + plain, R"(\\\)" + plain,
                               fmt::format("&#{};", byte)};
  for (const char* prefix : {"%", "\\x", "\\u00"}) {
    all.push_back(fmt::format("{}{:02x}", prefix, byte));
    all.push_back(fmt::format("{}{:02X}", prefix, byte));
  }
  if (const auto found = named.find(byte); found != named.end())
    all.insert(all.end(), found->second.begin(), found->second.end());
  std::ranges::sort(all, std::greater<>(), &std::string::size);
  all.erase(std::unique(all.begin(), all.end()), all.end());
  return all;
}

// How many bytes at the start of `text` spell `plain`.
size_t spelled_length(std::string_view text, std::string_view plain) {
  static const auto spellings = [] {
    std::array<std::vector<std::string>, 256> table;
    for (size_t byte = 0; byte < table.size(); ++byte)
      table[byte] = spellings_of(static_cast<unsigned char>(byte));
    return table;
  }();
  if (plain.empty()) return 0;
  for (const std::string& first : spellings[static_cast<unsigned char>(plain[0])]) {
    if (!text.starts_with(first)) continue;
    const size_t rest = spelled_length(text.substr(first.size()), plain.substr(1));
    if (rest != kNotSpelled) return first.size() + rest;
  }
  return kNotSpelled;
}

}  // namespace

EscapedText::EscapedText(std::string plain) : plain_(std::move(plain)) {
  std::string word;
  for (const char c : plain_) {
    word += c;
    if (!is_never_escaped(c)) word.clear();
    if (word.size() > word_.size()) word_ = word;
  }
}

std::string_view EscapedText::find_in(std::string_view text, size_t from) const {
  constexpr size_t kSpellingMax = 6;
  const size_t lead_max = plain_.find(word_) * kSpellingMax;
  for (size_t word = from; (word = text.find(word_, word)) != std::string_view::npos; ++word) {
    for (from = std::max(from, word - std::min(word, lead_max)); from <= word; ++from)
      if (const size_t length = spelled_length(text.substr(from), plain_); length != kNotSpelled)
        return text.substr(from, length);
  }
  return {};
}

}  // namespace assay
