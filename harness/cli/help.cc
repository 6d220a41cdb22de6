#include "harness/cli/help.h"

#include <algorithm>
#include <cstdint>
#include <sstream>
#include <utility>

#include "checkers/base/formatting.h"
#include "results/spec/run_options.h"

namespace assay {
namespace {

enum class CommandGroup : uint8_t { kTest, kInspect, kSetUp, kAdvanced };

struct CommandGuide {
  std::string_view name;
  CommandGroup group;
  std::string_view example;
  std::string_view usual_options;  // what -h shows, each between spaces; empty: all
};

// In the order of the help.
constexpr CommandGuide kCommandGuides[] = {
    {"run", CommandGroup::kTest,
     "assay run --target etcd --nemesis partition,kill --time-limit 60s",
     " --target --workload --nemesis --nodes --time-limit --rate --set --seed --seeds --plan "
     "--fail-fast --out --json "},
    {"certify", CommandGroup::kTest,
     "assay certify --target ./mystore/mystore.json --profile release",
     " --target --profile --plan --set --case --fail-fast --max-time --time-limit --known-failures "
     "--state "
     "--resume --out --json "},
    {"compare", CommandGroup::kTest, "assay compare raft etcd",
     " --require --nemesis --repetitions --time-limit --rate --set --out --json "},
    {"check", CommandGroup::kTest, "assay check history.edn --html -o report.html",
     " --model --from --consistency-models --key --budget --html --output --json "},
    {"list", CommandGroup::kInspect, "assay list targets etcd"},
    {"explain", CommandGroup::kInspect, "assay explain stale-read"},
    {"report", CommandGroup::kInspect, "assay report latest --markdown -o -"},
    {"index", CommandGroup::kInspect, "assay index results"},
    {"verify", CommandGroup::kInspect, "assay verify latest --profile release"},
    {"rerun", CommandGroup::kInspect, "assay rerun latest --times 20"},
    {"shrink", CommandGroup::kInspect, "assay shrink latest --time-limit 5m"},
    {"shell", CommandGroup::kInspect, "assay shell latest n1"},
    {"init", CommandGroup::kSetUp, "assay init mystore"},
    {"try", CommandGroup::kSetUp, "assay try ./mystore/mystore.json"},
    {"doctor", CommandGroup::kSetUp, "assay doctor --hosts hosts.json"},
    {"lab", CommandGroup::kSetUp, "assay lab up --nodes 3 -o hosts.json"},
    {"clean", CommandGroup::kSetUp, "assay clean --hosts hosts.json"},
    {"completion", CommandGroup::kSetUp, "assay completion bash > assay.bash"},
    {"merge", CommandGroup::kAdvanced, "assay merge parts/* -o certificate"},
    {"calibrate", CommandGroup::kAdvanced, "assay calibrate --backend sim --min-found 60"},
    {"experiment", CommandGroup::kAdvanced, "assay experiment --all"},
    {"convert", CommandGroup::kAdvanced, "assay convert history.edn -o history.jsonl"},
    {"schema", CommandGroup::kAdvanced, "assay schema target"},
    {"man", CommandGroup::kAdvanced, "assay man > assay.1"},
    {"version", CommandGroup::kAdvanced, "assay version"},
};

constexpr std::pair<OptionTopic, const char*> kTopicTitles[] = {
    {OptionTopic::kCluster, "Store"},
    {OptionTopic::kRuns, "What to run"},
    {OptionTopic::kLoad, "Load"},
    {OptionTopic::kFaults, "Faults"},
    {OptionTopic::kTime, "Time limits"},
    {OptionTopic::kVerdict, "Verdict and exit code"},
    {OptionTopic::kMachines, "Where it runs"},
    {OptionTopic::kOutput, "Output"}};

OptionTopic topic_of(const OptionInfo& option) {
  using enum OptionTopic;
  // Those that are no run options, unless they are about the output.
  constexpr std::pair<std::string_view, OptionTopic> kOthers[] = {{"profile", kRuns},
                                                                  {"case", kRuns},
                                                                  {"shard", kRuns},
                                                                  {"plan", kRuns},
                                                                  {"resume", kRuns},
                                                                  {"state", kRuns},
                                                                  {"seeds", kRuns},
                                                                  {"stop-on", kRuns},
                                                                  {"max-time", kTime},
                                                                  {"known-failures", kVerdict},
                                                                  {"allow-untested", kVerdict},
                                                                  {"jobs", kMachines},
                                                                  {"executor", kMachines},
                                                                  {"sbatch-option", kMachines}};
  const std::string name = option.flags.front().substr(2);
  if (const RunOption* of_runs = find_run_option(name)) return of_runs->topic;
  for (const auto& [other, topic] : kOthers)
    if (other == name) return topic;
  return kOutput;
}

std::string option_lines(const CommandInfo& command) {
  constexpr size_t kIndent = 30;
  std::string text;
  for (const auto& [title, rows] : option_sections(command)) {
    text += fmt::format("\n{}:\n", title);
    for (const auto& [label, help] : rows) text += labelled_paragraph("  " + label, help, kIndent);
  }
  return text;
}

std::string option_label(const OptionInfo& option) {
  constexpr size_t kChoicesWidthMax = 48;
  std::string label = fmt::to_string(fmt::join(option.flags, ", "));
  if (option.flags.empty() || option.value.empty()) return label + option.value;
  const std::string choices = fmt::to_string(fmt::join(option.choices, "|"));
  const bool shown = !choices.empty() && choices.size() <= kChoicesWidthMax;
  return label + " " + (shown ? choices : option.value);
}

}  // namespace

std::vector<OptionSection> option_sections(const CommandInfo& command) {
  constexpr size_t kUngroupedMax = 30;
  std::vector<OptionSection> sections;
  const auto add = [&](const char* title, const auto& belongs) {
    OptionSection section{title};
    for (const OptionInfo& option : command.options) {
      const char* need = option.required && !option.flags.empty() ? " (required)" : "";
      if (belongs(option)) section.rows.emplace_back(option_label(option), option.help + need);
    }
    if (!section.rows.empty()) sections.push_back(std::move(section));
  };
  add("Arguments", [](const OptionInfo& option) { return option.flags.empty(); });
  if (command.options.size() <= kUngroupedMax) {
    add("Options", [](const OptionInfo& option) { return !option.flags.empty(); });
    return sections;
  }
  for (const auto& [topic, title] : kTopicTitles)
    add(title, [wanted = topic](const OptionInfo& option) {
      return !option.flags.empty() && topic_of(option) == wanted;
    });
  return sections;
}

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

std::string short_help(const CommandInfo& program) {
  constexpr size_t kIndent = 12;
  constexpr std::string_view kInOrderOfUse[] = {"init",    "try",    "doctor",  "run",
                                                "certify", "verify", "compare", "explain",
                                                "shrink",  "rerun",  "check"};
  std::string text =
      labelled_paragraph("", program.help, 0) + "\nUsage: assay COMMAND [OPTIONS]\n\n";
  for (const std::string_view name : kInOrderOfUse) {
    const auto command = std::ranges::find(program.commands, name, &CommandInfo::name);
    text += labelled_paragraph("  " + command->name, command->help, kIndent);
  }
  return text +
         "\nExamples:\n  assay certify raft\n  assay init mystore && assay try "
         "mystore/mystore.json\n  assay compare raft etcd\n\n"
         "`assay help all` shows every command and the exit codes, and `assay help COMMAND` its "
         "options.\n";
}

std::string usual_options_help(CommandInfo command) {
  const auto* guide = std::ranges::find(kCommandGuides, command.name, &CommandGuide::name);
  if (guide == std::end(kCommandGuides) || guide->usual_options.empty())
    return command_help(command);
  std::erase_if(command.options, [&](const OptionInfo& option) {
    return !option.flags.empty() &&
           guide->usual_options.find(" " + option.flags.back() + " ") == std::string_view::npos &&
           guide->usual_options.find(" " + option.flags.front() + " ") == std::string_view::npos;
  });
  return command_help(command) + "--help shows all options.\n";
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
      text, option_lines(program), program.exit_status);
}

std::string command_help(const CommandInfo& command) {
  return fmt::format("{}\nUsage: assay {}\n{}\nExample:\n  {}\n",
                     labelled_paragraph("", command.help, 0), usage_of(command),
                     option_lines(command), example_of(command.name));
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
