// Definitions of the terms that verdicts, reports and certificates use.
#pragma once

#include <algorithm>
#include <string_view>
#include <vector>

namespace assay {

struct GlossaryEntry {
  std::string_view name;
  std::vector<std::string_view> aliases;  // related terms, and those of older reports
  std::string_view text;                  // ends with a newline

  std::string_view first_sentence() const {
    return text.substr(
        0, std::min({text.find(". "), text.find(".\n"), text.find(":\n"), text.size() - 1}) + 1);
  }
};

const std::vector<GlossaryEntry>& glossary();

}  // namespace assay
