// What --help prints.
#pragma once

#include <string>
#include <string_view>

#include "harness/cli/command_info.h"

namespace assay {

struct OptionSection {
  std::string title;
  std::vector<std::pair<std::string, std::string>> rows;  // "--nodes N" and its help
};
// A command with many options has them by topic.
std::vector<OptionSection> option_sections(const CommandInfo& command);

// The commands that most users need, and a command's usual options: one screen each.
std::string short_help(const CommandInfo& program);
std::string usual_options_help(CommandInfo command);
// The commands, in groups.
std::string program_help(const CommandInfo& program);
// Usage, options and an example.
std::string command_help(const CommandInfo& command);

// "shell [OPTIONS] RUN NODE [CMD...]"
std::string usage_of(const CommandInfo& command);

// A command line that starts with "assay COMMAND"; empty for an unknown command.
std::string_view example_of(std::string_view command);

// `label`, and `text` in a column that starts at `indent`, in lines of at most 100 columns.
std::string labelled_paragraph(std::string_view label, std::string_view text, size_t indent);

}  // namespace assay
