#include "harness/cli/help.h"

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <utility>

#include "checkers/history/formatting.h"

namespace assay {
namespace {

enum class CommandGroup : uint8_t { kTest, kInspect, kSetUp, kAdvanced };

struct CommandGuide {
  std::string_view name;
  CommandGroup group;
  std::string_view example;
};

// In the order of the help.
constexpr CommandGuide kCommandGuides[] = {
    {"run", CommandGroup::kTest,
     "assay run --target etcd --nemesis partition,kill --time-limit 60s"},
    {"certify", CommandGroup::kTest,
     "assay certify --target ./mystore/mystore.json --profile release"},
    {"compare", CommandGroup::kTest, "assay compare raft etcd"},
    {"check", CommandGroup::kTest, "assay check history.edn --html -o report.html"},
    {"list", CommandGroup::kInspect, "assay list targets etcd"},
    {"explain", CommandGroup::kInspect, "assay explain stale-read"},
    {"report", CommandGroup::kInspect, "assay report latest --markdown -o -"},
    {"index", CommandGroup::kInspect, "assay index results"},
    {"verify", CommandGroup::kInspect, "assay verify latest --expect valid --profile release"},
    {"rerun", CommandGroup::kInspect, "assay rerun latest --times 20"},
    {"shrink", CommandGroup::kInspect, "assay shrink latest --time-limit 5m"},
    {"shell", CommandGroup::kInspect, "assay shell latest n1"},
    {"init", CommandGroup::kSetUp, "assay init mystore"},
    {"try", CommandGroup::kSetUp, "assay try ./mystore/mystore.json"},
    {"doctor", CommandGroup::kSetUp, "assay doctor --hosts hosts.json"},
    {"lab", CommandGroup::kSetUp, "assay lab up --nodes 3 -o hosts.json"},
    {"clean", CommandGroup::kSetUp, "assay clean --hosts hosts.json"},
    {"completion", CommandGroup::kSetUp, "assay completion bash > assay.bash"},
    {"merge", CommandGroup::kAdvanced, "assay merge shards/* -o certificate"},
    {"calibrate", CommandGroup::kAdvanced, "assay calibrate --backend sim --min-found 60"},
    {"experiment", CommandGroup::kAdvanced, "assay experiment --all"},
    {"convert", CommandGroup::kAdvanced, "assay convert history.edn -o history.jsonl"},
    {"schema", CommandGroup::kAdvanced, "assay schema target"},
    {"man", CommandGroup::kAdvanced, "assay man > assay.1"},
    {"version", CommandGroup::kAdvanced, "assay version"},
};

std::string option_label(const OptionInfo& option) {
  constexpr size_t kChoicesWidthMax = 48;
  std::string label = fmt::to_string(fmt::join(option.flags, ", "));
  if (option.flags.empty() || option.value.empty()) return label + option.value;
  const std::string choices = fmt::to_string(fmt::join(option.choices, "|"));
  const bool shown = !choices.empty() && choices.size() <= kChoicesWidthMax;
  return label + " " + (shown ? choices : option.value);
}

std::string option_lines(const CommandInfo& command, bool positional) {
  constexpr size_t kIndent = 30;
  std::string text;
  for (const OptionInfo& option : command.options) {
    if (option.flags.empty() != positional) continue;
    const char* need = option.required && !positional ? " (required)" : "";
    text += labelled_paragraph("  " + option_label(option), option.help + need, kIndent);
  }
  return text.empty() ? "" : (positional ? "\nArguments:\n" : "\nOptions:\n") + text;
}

}  // namespace

std::string labelled_paragraph(std::string_view label, std::string_view text, size_t indent) {
  constexpr size_t kWidth = 100;
  std::string paragraph, line(label);
  const auto end_line = [&] { paragraph += std::exchange(line, "") + "\n"; };
  if (!label.empty() && label.size() + 2 > indent) end_line();
  std::istringstream words{std::string(text)};
  for (std::string word; words >> word;) {
    if (line.size() > indent && line.size() + 1 + word.size() > kWidth) end_line();
    line.resize(line.size() > indent ? line.size() + 1 : indent, ' ');
    line += word;
  }
  if (!line.empty()) end_line();
  return paragraph;
}

std::string_view example_of(std::string_view command) {
  const auto* guide = std::ranges::find(kCommandGuides, command, &CommandGuide::name);
  return guide == std::end(kCommandGuides) ? "" : guide->example;
}

std::string program_help(const CommandInfo& program) {
  constexpr size_t kIndent = 14;
  constexpr std::pair<CommandGroup, const char*> kGroups[] = {
      {CommandGroup::kTest, "Test"},
      {CommandGroup::kInspect, "Inspect"},
      {CommandGroup::kSetUp, "Set up"},
      {CommandGroup::kAdvanced, "Advanced"}};
  std::string text = labelled_paragraph("", program.help, 0) + "\nUsage: assay COMMAND [OPTIONS]\n";
  for (const auto& [group, title] : kGroups) {
    text += fmt::format("\n{}:\n", title);
    for (const CommandGuide& guide : kCommandGuides) {
      const auto command = std::ranges::find(program.commands, guide.name, &CommandInfo::name);
      if (guide.group == group && command != program.commands.end())
        text += labelled_paragraph("  " + command->name, command->help, kIndent);
    }
  }
  return fmt::format(
      "{}{}\nExample:\n  assay certify --target raft\n\n`assay help COMMAND` shows a command's "
      "options.\n{}\n",
      text, option_lines(program, false), program.exit_status);
}

std::string command_help(const CommandInfo& command) {
  return fmt::format("{}\nUsage: assay {}\n{}{}\nExample:\n  {}\n",
                     labelled_paragraph("", command.help, 0), usage_of(command),
                     option_lines(command, true), option_lines(command, false),
                     example_of(command.name));
}

std::string usage_of(const CommandInfo& command) {
  std::string usage = command.name + " [OPTIONS]";
  for (const OptionInfo& option : command.options) {
    if (!option.flags.empty()) continue;
    const std::string argument = option.value + (option.repeated ? "..." : "");
    usage += option.required ? " " + argument : fmt::format(" [{}]", argument);
  }
  return usage;
}

}  // namespace assay
