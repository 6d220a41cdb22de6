// The encodings of files that users write. Private to checkers/history.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "checkers/base/byte_source.h"

namespace assay {

// The source as UTF-8 without a byte order mark. UTF-16 is recognized by its mark, or by the zero
// bytes of its first two characters. Malformed UTF-16 is an input error of the reads.
Result<std::unique_ptr<ByteSource>> as_utf8(std::unique_ptr<ByteSource> source);
Result<std::string> as_utf8(std::string_view text);

// Appends the units as UTF-8, and returns how many it took. It stops at half a surrogate pair.
size_t append_utf16(std::string& out, std::u16string_view units);

// Whether the first line ends with a carriage return alone, as old Mac programs write.
bool ends_lines_with_cr(std::string_view head);
std::unique_ptr<ByteSource> with_cr_as_newline(std::unique_ptr<ByteSource> source);

}  // namespace assay
