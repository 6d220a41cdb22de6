#include <cctype>

#include "checkers/base/formatting.h"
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
  for (const auto& [title, rows] : option_sections(command)) {
    text += fmt::format(".PP\n{}:\n", title);
    for (const auto& [label, help] : rows)
      text += fmt::format(".TP\n\\fB{}\\fR\n{}\n", roff_text(label), roff_text(help));
  }
  if (const std::string_view example = example_of(command.name); !example.empty())
    text += fmt::format(".PP\nExample: \\fB{}\\fR\n", roff_text(example));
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
  return page + fmt::format(
                    ".SH \"EXIT STATUS\"\n{}\n"
                    ".SH FILES\nEach run and each certificate gets a folder below results/runs or "
                    "results/certificates.\n"
                    ".SH \"SEE ALSO\"\n`assay explain` defines the terms. The manual begins at "
                    "docs/README.md.\n",
                    roff_text(program.exit_status));
}

}  // namespace assay
