// The one way to include fmt. Include it from .cc files only.
//
// formatting.cc compiles fmt's implementation, because Debian has no static libfmt and the
// installed libraries are to need none. Its own namespace keeps it apart from a user's fmt.
#pragma once

#define FMT_BEGIN_NAMESPACE \
  namespace fmt {           \
  inline namespace in_assay {
#define FMT_END_NAMESPACE \
  }                       \
  }

// formatting.cc names templates of fmt 9 and 10. Later releases have this header.
#if __has_include(<fmt/base.h>) && !defined(FMT_HEADER_ONLY)
#define FMT_HEADER_ONLY 1
#endif

#include <fmt/format.h>
#include <fmt/ranges.h>
