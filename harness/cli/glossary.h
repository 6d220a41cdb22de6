// Definitions of the terms that verdicts, reports and certificates use.
#pragma once

#include <string_view>
#include <vector>

namespace assay {

struct GlossaryEntry {
  std::string_view name;
  std::vector<std::string_view> aliases;  // related terms, and those of older reports
  std::string_view text;                  // ends with a newline
};

const std::vector<GlossaryEntry>& glossary();

}  // namespace assay
