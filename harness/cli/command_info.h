// The command line as plain data, so that its documentation is generated without CLI11.
#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace assay {

struct OptionInfo {
  std::vector<std::string> flags;    // "-o", "--output"; empty for a positional argument
  std::string value;                 // placeholder such as FILE; empty for a switch
  std::vector<std::string> choices;  // empty if the value is free-form
  std::string help;
  bool required = false;
  bool repeated = false;  // a positional argument that takes several values
};

struct CommandInfo {
  std::string name;
  std::string help;
  std::string exit_status;
  std::vector<OptionInfo> options;
  std::vector<CommandInfo> commands;
};

// The commands and options that `assay` parses.
CommandInfo describe_command_line();

// A section 1 manual page in roff. It has no date, so that builds are reproducible.
std::string man_page(const CommandInfo& program, std::string_view version);

// A script that bash can source; it does not need the bash-completion package. Names and choices
// must be plain shell words.
std::string bash_completion(const CommandInfo& program);

}  // namespace assay
