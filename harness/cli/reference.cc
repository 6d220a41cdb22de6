#include "harness/cli/reference.h"

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/claims/claim_info.h"
#include "harness/cli/glossary.h"
#include "harness/cli/help.h"
#include "nemesis/nemesis.h"
#include "results/files/files.h"
#include "results/files/json_lists.h"
#include "results/report/markup.h"
#include "targets/adapters/exec/description_schema.h"
#include "workloads/own_workload.h"
#include "workloads/workload.h"

namespace assay {
namespace reference {
namespace {

using report::markdown_prose;

std::string head(std::string_view title, std::string_view answer) {
  return fmt::format(
      "# {}\n\n{}\n\n<!-- Written by `./assay man --reference docs/reference/generated`. Do not "
      "edit. -->\n",
      title, answer);
}

std::string paragraph(std::string_view text) {
  return fmt::format("\n{}\n", markdown_prose(report::sentence(report::capitalised(text))));
}

// In a table, a bar ends the cell even inside code.
std::string code(std::string_view text) {
  std::string cell;
  for (const char c : report::markdown_code(text)) cell += c == '|' ? "\\|" : std::string(1, c);
  return cell;
}

std::string commands(const CommandInfo& program) {
  std::string page = head(
      "Commands and options",
      "`assay help COMMAND` prints the options below, and a [run file](../formats.md#run-file) "
      "takes most of those of `run`, with `_` for `-`.");
  page += "\n| command | purpose |\n|---|---|\n";
  for (const CommandInfo& command : program.commands)
    page += fmt::format("| [`{0}`](#{0}) | {1} |\n", command.name, markdown_prose(command.help));
  for (CommandInfo command : program.commands) {
    page += fmt::format("\n## {}\n\n```text\nassay {}\n{}\n```\n", command.name, usage_of(command),
                        example_of(command.name));
    std::erase_if(command.options, [&](const OptionInfo& option) {
      return option.flags == program.options.front().flags;
    });  // --help
    for (const auto& [title, rows] : option_sections(command)) {
      page += fmt::format("\n| {} | |\n|---|---|\n", title);
      for (const auto& [label, help] : rows)
        page += fmt::format("| {} | {} |\n", code(label), markdown_prose(help));
    }
  }
  return page;
}

// "list of string", "`sync` or `none`"
std::string type_of(const Value& schema, const Value& root) {
  if (const std::string_view ref = schema.text_or("$ref", ""); !ref.empty()) {
    const std::string_view name = ref.substr(ref.rfind('/') + 1);
    const Value& defined = root["$defs"][name];
    return defined["enum"].is_null() && defined["items"]["enum"].is_null() ? std::string(name)
                                                                           : type_of(defined, root);
  }
  if (!schema["const"].is_null()) return code(schema["const"].to_json());
  std::vector<std::string> words;
  for (const Value& word : items_in(schema["enum"])) words.push_back(code(word.as_text()));
  if (!words.empty()) return fmt::to_string(fmt::join(words, ", "));
  const Value& type = schema["type"];
  for (const Value& one : type.is_string() ? Value::Array{type} : items_in(type))
    words.push_back(one == Value("array") ? "list of " + type_of(schema["items"], root)
                                          : std::string(one.as_text()));
  if (words.empty())
    for (const Value& one : items_in(schema["anyOf"])) words.push_back(type_of(one, root));
  return fmt::to_string(fmt::join(words, " or "));
}

std::string member_rows(const std::string& path, const Value& schema, const Value& root) {
  if (schema["items"].is_object() && schema["properties"].is_null())
    return member_rows(path, schema["items"], root);
  std::string rows;
  if (schema["additionalProperties"].is_object())
    rows = member_rows(path + "NAME.", schema["additionalProperties"], root);
  if (!schema["properties"].is_object()) return rows;
  for (const auto& [key, member] : schema["properties"].as_object()) {
    const std::string name(key.text());
    // Groups and layouts repeat the members at the top, and claims have their own page.
    if (!path.empty() && member == root["properties"][name]) continue;
    const bool required = std::ranges::count(items_in(schema["required"]), Value(name)) > 0;
    rows += fmt::format("| {} | {}{} | {} |\n", code(path + name), type_of(member, root),
                        required ? "; required" : "",
                        markdown_prose(member.text_or("description", "")));
    if (name != "claims") rows += member_rows(path + name + ".", member, root);
  }
  return rows;
}

std::string members(const Value& schema) {
  return head("Fields of a description",
              "A [description](../../describe.md) needs `name`, `client`, [`claims`](claims.md), "
              "and one of `start`, `image`, `groups`, `layouts` and `endpoints`.") +
         "\nA *command* is a list of words with [placeholders](../../describe.md#placeholders), "
         "and a *duration* is a string such as `\"10s\"`.\n\n| field | type | meaning "
         "|\n|---|---|---|\n" +
         member_rows("", schema, schema);
}

std::string claims(const Value& schema) {
  std::vector<std::string> by_option;
  for (const ClaimInfo& claim : all_claims())
    if (claim.source == ClaimSource::kOption) by_option.push_back(code(claim.name));
  return head("Claims",
              "The field `claims` of a [description](../../describe.md#claims) says what the "
              "store promises, and Assay checks only that.") +
         "\nA boolean is false by default, unless its meaning begins with \"false\".\n\n| claim | "
         "type | meaning |\n|---|---|---|\n" +
         member_rows("", schema["properties"]["claims"], schema) +
         fmt::format("\nThese claims may depend on an option: {}.\n", fmt::join(by_option, ", "));
}

std::string settings(std::string_view owner, const std::vector<SettingInfo>& options) {
  std::string table = options.empty() ? "" : "\n| setting | default | meaning |\n|---|---|---|\n";
  for (const SettingInfo& option : options)
    table += fmt::format("| `{}.{}` | {} | {} |\n", owner, option.name, code(option.fallback),
                         markdown_prose(option.summary));
  return table;
}

std::string faults() {
  std::string page = head("Kinds of fault",
                          "`--nemesis KIND[:SHAPE]` injects one of these [faults](../faults.md), "
                          "and `--set` changes its settings.");
  for (const Nemesis* fault : all_nemeses()) {
    page += fmt::format("\n## {}\n{}\n- {}: `{}`\n", fault->kind(), paragraph(fault->summary()),
                        fault->takes_nodes() ? "Victims" : "Shapes",
                        fmt::join(fault->shapes(), "`, `"));
    if (!fault->needs().empty())
      page += fmt::format("- Needs: {}\n", markdown_prose(fault->needs()));
    page += settings(fault->kind(), fault->options());
  }
  return page;
}

std::string workload(std::string_view title, std::string_view summary,
                     const std::vector<Symbol>& ops) {
  std::string text = fmt::format("\n## {}\n{}", title, paragraph(summary));
  for (const Symbol& op : ops)
    text += (&op == ops.data() ? "\n- Operations: " : ", ") + code(op.text());
  return ops.empty() ? text : text + "\n";
}

std::string workloads() {
  std::string page = head("List of workloads",
                          "`--workload NAME` runs one of these [workloads](../checks.md) on a "
                          "store that has its operations, and `--set` changes its settings.");
  for (const Workload* one : all_workloads())
    page +=
        workload(one->name(), one->summary(), one->ops()) + settings(one->name(), one->options());
  for (const OwnWorkloadDesign& stock : stock_workloads())
    page += workload(stock.name + ", with the store's own calls", stock.summary, stock.ops);
  return page;
}

std::string terms() {
  std::string page = head("Glossary", "`assay explain TERM` says more about each of these terms.");
  page += "\n| term | meaning |\n|---|---|\n";
  for (const GlossaryEntry& entry : glossary())
    page += fmt::format("| {} | {} |\n", entry.name, report::markdown_text(entry.first_sentence()));
  return page;
}

}  // namespace
}  // namespace reference

std::map<std::string, std::string> reference_pages(const CommandInfo& program) {
  const Value schema = *parse_json(exec::description_schema(), "schema");
  return {{"commands.md", reference::commands(program)},
          {"members.md", reference::members(schema)},
          {"claims.md", reference::claims(schema)},
          {"glossary.md", reference::terms()},
          {"faults.md", reference::faults()},
          {"workloads.md", reference::workloads()}};
}

Result<void> write_reference(const CommandInfo& program, const std::string& folder) {
  if (auto made = make_folders(folder); !made) return made;
  constexpr size_t kOpeningBytes = 40;
  const auto pages = reference_pages(program);
  for (const auto& [name, text] : pages)
    if (auto own =
            expect_replaceable(fmt::format("{}/{}", folder, name), {text.substr(0, kOpeningBytes)});
        !own)
      return own;
  for (const auto& [name, text] : pages)
    if (auto written = write_file(fmt::format("{}/{}", folder, name), text); !written)
      return written;
  return {};
}

}  // namespace assay
