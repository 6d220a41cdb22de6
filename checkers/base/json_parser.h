// One line of JSON to a Value with the JSON library, strictly: what the library lets pass (two
// members of one name, any depth, NUL as an end) is an error too, and
// every error knows its column.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "checkers/base/value.h"

namespace assay {

inline constexpr size_t kDepthMax = 128;  // of arrays and objects in each other

struct JsonError {
  size_t column = 0;  // in bytes, from 1
  std::string expected;
  std::string found;
  bool at_end = false;  // the text ended where more was expected: it may be cut off
  bool syntax = false;  // the text is not JSON, as opposed to JSON that is refused

  std::string message() const { return "expected " + expected + ", found " + found; }
};

// Where the values of members start, for the outermost object and the objects in it.
struct JsonColumns {
  struct Member {
    Symbol parent;  // empty: of the outermost object
    Symbol name;
    size_t column;
  };
  std::vector<Member> members;

  size_t of(std::string_view parent, std::string_view name) const;  // 1 when there is none
};

// Parses the whole text into value. columns may be null.
std::optional<JsonError> parse_json(std::string_view text, Value& value, JsonColumns* columns,
                                    size_t depth_max = kDepthMax);
// The same, but refuses integers beyond 64 bits (large_integer.h), which no setting can be.
std::optional<JsonError> parse_settings_json(std::string_view text, Value& value, size_t depth_max);
// The offset of what locate_json() describes, in a text that parsed.
size_t find_in_json(std::string_view text, const std::vector<std::string>& path, bool of_name);

}  // namespace assay
