// The one way to include fmt. It is header-only, which compiles slowly, except in modules that link
// fmt::fmt: the static programs and the installed libraries do not. Include it from .cc files only.
#pragma once

#if !defined(FMT_HEADER_ONLY) && !defined(FMT_SHARED)
#define FMT_HEADER_ONLY 1
#endif

#include <fmt/format.h>
#include <fmt/ranges.h>
