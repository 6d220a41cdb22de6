// The units that another tool's records give their times, as in "start_ms". Private to the readers
// of histories.
#pragma once

#include <optional>
#include <string_view>

#include "checkers/base/time.h"
#include "checkers/base/value.h"

namespace assay {

// Of the last word of a name: "start_ms", "StartMs", "start (ms)" or "ms", but not "items".
std::optional<Nanos> unit_named_in(std::string_view name);

// A number that counts `unit`, as nanoseconds. Null if that is too large; anything else as it is.
Value in_nanoseconds(const Value& time, Nanos unit);

}  // namespace assay
