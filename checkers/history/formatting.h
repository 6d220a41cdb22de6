// The one way to include fmt. It is header-only here so that the static programs and the installed
// libraries need no libfmt at link time. Include it from .cc files only.
#pragma once

#ifndef FMT_HEADER_ONLY
#define FMT_HEADER_ONLY 1
#endif

#include <fmt/format.h>
#include <fmt/ranges.h>
