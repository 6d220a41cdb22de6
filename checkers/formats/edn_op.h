// From a form of EDN to an Op. Private to the readers of histories.
#pragma once

#include <optional>

#include "checkers/formats/edn_parser.h"
#include "checkers/history/op.h"

namespace assay {

// The record that a form is, a map or a tagged one. Its fields are those of a line of our own
// format, and its columns are 2 + the ordinal in EdnParser::members(). What Jepsen has otherwise:
//   - index and time below 0 are none
//   - error: a word or a text is its class; of [word …] the first, with the text that follows; of a
//     map without :class its :type; anything else is kept beside the class "other"
//   - a field of the name of a token or a node, but of another kind, is kept as ":name"
//   - a value with the tag of an independent tuple, or of a MapEntry, is [key value]
Value edn_record_of(Value form, const EdnParser& parser, JsonColumns& columns);
Place edn_place_of(const EdnParser& parser, size_t column);
// A shortcut for a form that has only the fields that Jepsen writes on every line.
bool read_usual_edn_op(const Value& form, Op& op);

// The error that a form of any shape stands for, as an object or a string.
Value edn_error_of(const Value& form);

}  // namespace assay
