#include <cctype>

#include "checkers/history/formatting.h"
#include "harness/cli/command_info.h"
#include "harness/cli/help.h"

namespace assay {
namespace {

// One line of roff that prints `text` literally.
std::string roff_text(std::string_view text) {
  std::string line = text.starts_with('.') ? "\\&" : "";
  for (const char c : text) {
    switch (c) {
      case '\\':
        line += "\\e";
        break;
      case '-':
        line += "\\-";
        break;
      case '\'':
        line += "\\(aq";
        break;
      case '`':
        line += "\\(ga";
        break;
      case '\n':
        line += ' ';
        break;
      default:
        line += c;
    }
  }
  return line;
}

std::string roff_options(const CommandInfo& command) {
  std::string text;
  for (const OptionInfo& option : command.options) {
    std::vector<std::string> tag;
    if (!option.flags.empty())
      tag.push_back(
          fmt::format("\\fB{}\\fR", roff_text(fmt::format("{}", fmt::join(option.flags, ", ")))));
    if (!option.value.empty()) tag.push_back(fmt::format("\\fI{}\\fR", roff_text(option.value)));
    text += fmt::format(".TP\n{}\n{}{}\n", fmt::join(tag, " "), roff_text(option.help),
                        option.required ? " (required)" : "");
    if (!option.choices.empty())
      text += fmt::format(".br\nValues: {}\n",
                          roff_text(fmt::format("{}", fmt::join(option.choices, ", "))));
  }
  return text;
}

}  // namespace

std::string man_page(const CommandInfo& program, std::string_view version) {
  std::string title;
  for (const unsigned char c : program.name) title += static_cast<char>(std::toupper(c));
  std::string page = fmt::format(
      ".TH {0} 1 \"\" \"{1} {2}\" \"User Commands\"\n"
      ".nh\n.ad l\n"
      ".SH NAME\n{1} \\- test distributed stores under faults\n"
      ".SH SYNOPSIS\n.B {1}\nCOMMAND [OPTIONS]\n"
      ".SH DESCRIPTION\n{3}\n"
      ".SH OPTIONS\n{4}"
      ".SH COMMANDS\n",
      title, program.name, version, roff_text(program.help), roff_options(program));
  for (const CommandInfo& command : program.commands)
    page += fmt::format(".SS \"{} {}\"\n{}\n{}", program.name, roff_text(usage_of(command)),
                        roff_text(command.help), roff_options(command));
  return page + fmt::format(".SH \"EXIT STATUS\"\n{}\n", roff_text(program.exit_status));
}

}  // namespace assay
