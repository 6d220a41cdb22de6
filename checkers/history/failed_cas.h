// Which errors of a failed compare-and-set say that it found another value.
#pragma once

#include <string_view>

namespace assay {

// The last two are Maelstrom's. Without an error, the convention `failed_cas` alone decides.
inline bool is_mismatch_error(std::string_view error) {
  return error.empty() || error == "conflict" || error == "mismatch" ||
         error == "precondition-failed" || error == "key-does-not-exist";
}

}  // namespace assay
