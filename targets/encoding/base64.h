// Base64 with padding and without line breaks, as in RFC 4648.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace assay {

void append_base64(std::string& out, std::string_view bytes);
std::string encode_base64(std::string_view bytes);
std::optional<std::string> decode_base64(std::string_view text);

}  // namespace assay
