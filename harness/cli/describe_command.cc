#include "harness/cli/describe_command.h"

#include <sstream>

namespace assay {
namespace {

// CLI11 exposes an option's choices only in its type name: "TEXT:{a,b}", or our own "a|b".
std::vector<std::string> choices_in(const std::string& type) {
  const size_t open = type.find('{');
  const bool is_set = open != std::string::npos;
  if (!is_set && type.find('|') == std::string::npos) return {};
  std::istringstream list(is_set ? type.substr(open + 1, type.find('}') - open - 1) : type);
  std::vector<std::string> choices;
  for (std::string choice; std::getline(list, choice, is_set ? ',' : '|');)
    choices.push_back(choice);
  return choices;
}

OptionInfo describe_option(const CLI::Option& option) {
  const std::string type = option.get_type_name();
  OptionInfo info{.choices = choices_in(type),
                  .help = option.get_description(),
                  .required = option.get_required()};
  for (const std::string& name : option.get_snames()) info.flags.push_back("-" + name);
  for (const std::string& name : option.get_lnames()) info.flags.push_back("--" + name);
  if (info.flags.empty()) {
    info.value = option.get_name(true);
    info.repeated = option.get_expected_max() > 1;
  } else if (option.get_expected_min() > 0) {
    // Validators follow a colon; the one in VERDICT[:CHECKER] belongs to the placeholder.
    info.value = type.find("[:") == std::string::npos ? type.substr(0, type.find(':')) : type;
    if (info.value == "INT") info.value = "N";
    if (info.value == "TEXT") info.value = "VALUE";
  }
  return info;
}

}  // namespace

CommandInfo describe_command(const CLI::App& app) {
  CommandInfo info{
      .name = app.get_name(), .help = app.get_description(), .exit_status = app.get_footer()};
  for (const CLI::Option* option : app.get_options())
    if (!option->get_group().empty()) info.options.push_back(describe_option(*option));
  for (const CLI::App* sub : app.get_subcommands([](const CLI::App*) { return true; })) {
    if (!sub->get_name().empty()) {
      info.commands.push_back(describe_command(*sub));
      continue;
    }
    // An option group is a nameless subcommand with its own copy of --help.
    for (const CLI::Option* option : sub->get_options())
      if (option != sub->get_help_ptr()) info.options.push_back(describe_option(*option));
  }
  return info;
}

}  // namespace assay
