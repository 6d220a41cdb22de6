// Facts of a run that no check has covered. checkers/judging/fact_table.h says which checks each
// kind gets.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace assay {

class Value;

enum class FactKind : uint8_t {
  kAnswer,  // also an absence, or a row that a list lacks
  kExit,
  kAction,  // the result of one call
  kHash,    // of a replica
  kSource,  // a log, an SDK's output, a file of claims.code or a sanitizer
  kGap,     // a time without answers
  kCopy,    // a restored backup
  kSoak,    // time or faults that a soak left out
  kCount,
};

std::string_view to_string(FactKind kind);  // the name in files

struct Unchecked {
  FactKind kind = FactKind::kAnswer;
  std::string text;  // which facts, why, and what would get them checked
  int64_t count = 1;
};

// The form in verdicts and certificates. It is also the value of the observer line kUncheckedLine,
// for what only the driver can know.
inline constexpr std::string_view kUncheckedLine = "unchecked";
Value unchecked_to_value(const Unchecked& facts);
Unchecked unchecked_from_value(const Value& value);

}  // namespace assay
