// The forms of value that results show as they are, because a credential seldom hides in them.
#pragma once

#include <string_view>

namespace assay {

// A name, number or duration, or a list of those with "+" or ",", as in "fast+batch=20ms".
bool is_plain_word(std::string_view value);

// Whether a file or folder is there.
bool is_existing_path(std::string_view value);

// Also a path of which only the first folder exists, because the rest may be a pattern or lie on
// another host; and a list of paths with ":".
bool is_plain_path(std::string_view value);

}  // namespace assay
