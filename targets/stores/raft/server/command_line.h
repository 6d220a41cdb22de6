// Command-line parsing for the bundled servers. CLI11 is slow to compile, so it stays behind this
// header.
#pragma once

#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace assay::raft {

struct ValueFlag {
  std::string_view name;
  bool required = false;
  // Stores one value. Returns what was expected if the value is invalid, otherwise "".
  std::function<std::string(std::string_view value)> set;
};

struct SwitchFlag {
  std::string_view name;
  bool* enabled = nullptr;
};

struct CommandLine {
  std::string_view program;
  std::string_view help;
  std::vector<ValueFlag> flags;
  std::vector<SwitchFlag> switches;
};

struct HelpWanted {
  std::string text;  // the output of --help or --version
};
struct BadOption {
  std::string message;  // one line
};
using EarlyExit = std::variant<HelpWanted, BadOption>;

// Applies `arguments` (without the program name) to the flags. Every value of a repeated flag is
// validated and the last one wins. Returns nothing if the server should start.
std::optional<EarlyExit> parse_command_line(const CommandLine& command,
                                            const std::vector<std::string>& arguments);

}  // namespace assay::raft
