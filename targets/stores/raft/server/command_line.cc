#include "targets/stores/raft/server/command_line.h"

#include <CLI/CLI.hpp>
#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::raft {
namespace {

// CLI11 wants its arguments reversed. It would also take the argument after "--data=" as the value,
// so an empty value becomes an argument of its own.
std::vector<std::string> cli11_arguments(const CommandLine& command,
                                         const std::vector<std::string>& arguments) {
  const auto takes_value = [&](std::string_view name) {
    return std::any_of(command.flags.begin(), command.flags.end(),
                       [&](const ValueFlag& flag) { return flag.name == name; });
  };
  std::vector<std::string> result;
  bool is_value = false;
  for (const std::string& argument : arguments) {
    result.push_back(argument);
    if (!is_value && argument.ends_with('=') &&
        takes_value(argument.substr(0, argument.size() - 1))) {
      result.back().pop_back();
      result.emplace_back();
    }
    is_value = !is_value && takes_value(argument);
  }
  std::reverse(result.begin(), result.end());
  return result;
}

std::optional<BadOption> run_cli11(CLI::App& app, const CommandLine& command,
                                   const std::vector<std::string>& arguments) {
  std::vector<std::string> reversed = cli11_arguments(command, arguments);
  try {
    app.parse(reversed);
  } catch (const CLI::ArgumentMismatch&) {
    return BadOption{fmt::format("{}: a value is missing", arguments.back())};
  } catch (const CLI::ParseError& error) {
    return BadOption{error.what()};
  }
  const std::vector<std::string> unknown = app.remaining();
  if (unknown.empty()) return std::nullopt;
  const std::string& first = unknown.front();
  return BadOption{
      fmt::format("unknown option {}; see --help", first.substr(0, first.find_first_of("=\n")))};
}

std::optional<BadOption> store_flag_values(const CLI::App& app, const CommandLine& command) {
  for (const SwitchFlag& flag : command.switches) {
    for (const std::string& value : app.get_option(std::string(flag.name))->results()) {
      // CLI11 records a bare switch as "true".
      if (value != "true")
        return BadOption{fmt::format("{}: expected no value, found {:?}", flag.name, value)};
      *flag.enabled = true;
    }
  }
  for (const ValueFlag& flag : command.flags) {
    for (const std::string& value : app.get_option(std::string(flag.name))->results()) {
      if (const std::string expected = flag.set(value); !expected.empty())
        return BadOption{fmt::format("{}: expected {}, found {:?}", flag.name, expected, value)};
    }
  }
  for (const ValueFlag& flag : command.flags) {
    if (flag.required && app.count(std::string(flag.name)) == 0)
      return BadOption{fmt::format("{} is missing; see --help", flag.name)};
  }
  return std::nullopt;
}

}  // namespace

std::optional<EarlyExit> parse_command_line(const CommandLine& command,
                                            const std::vector<std::string>& arguments) {
  CLI::App app;
  app.set_help_flag();  // each server has its own help text
  app.allow_extras();   // run_cli11 reports them
  const CLI::Option* help = app.add_flag("-h,--help");
  const CLI::Option* version = app.add_flag("--version");
  for (const SwitchFlag& flag : command.switches) app.add_flag(std::string(flag.name));
  for (const ValueFlag& flag : command.flags) app.add_option(std::string(flag.name))->take_all();

  std::optional<BadOption> error = run_cli11(app, command, arguments);
  for (const CLI::Option* given : app.parse_order()) {
    if (given == help) return HelpWanted{std::string(command.help)};
    if (given == version) return HelpWanted{fmt::format("{} {}\n", command.program, ASSAY_VERSION)};
  }
  if (!error) error = store_flag_values(app, command);
  if (error) return *error;
  return std::nullopt;
}

}  // namespace assay::raft
