// Reads a command's options back from its parser, for the help, the manual page and completion.
#pragma once

#include <CLI/CLI.hpp>

#include "harness/cli/command_info.h"

namespace assay {

CommandInfo describe_command(const CLI::App& app);

}  // namespace assay
