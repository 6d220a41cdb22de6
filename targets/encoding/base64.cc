#include "targets/encoding/base64.h"

// Inline, because the agent links no other part of Beast.
#undef BOOST_BEAST_SEPARATE_COMPILATION
#include <boost/beast/core/detail/base64.hpp>

namespace assay {

namespace beast64 = boost::beast::detail::base64;

void append_base64(std::string& out, std::string_view bytes) {
  const size_t before = out.size();
  out.resize(before + beast64::encoded_size(bytes.size()));
  beast64::encode(out.data() + before, bytes.data(), bytes.size());
}

std::string encode_base64(std::string_view bytes) {
  std::string text;
  append_base64(text, bytes);
  return text;
}

std::optional<std::string> decode_base64(std::string_view text) {
  if (text.size() % 4 != 0) return std::nullopt;
  std::string bytes(beast64::decoded_size(text.size()), '\0');
  const auto [written, read] = beast64::decode(bytes.data(), text.data(), text.size());
  // It stops at the first byte that is no digit, which may only be padding.
  if (!std::string_view("==").starts_with(text.substr(read))) return std::nullopt;
  bytes.resize(written);
  return bytes;
}

}  // namespace assay
