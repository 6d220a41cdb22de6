// The generated pages of the manual, from the tables that define the product.
#pragma once

#include <map>
#include <string>

#include "checkers/base/error.h"
#include "harness/cli/command_info.h"

namespace assay {

// Markdown, by file name.
std::map<std::string, std::string> reference_pages(const CommandInfo& program);
Result<void> write_reference(const CommandInfo& program, const std::string& folder);

}  // namespace assay
