#include <cstdio>
#include <string>
#include <vector>

#include "checkers/checker.h"
#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/base/option_role.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/models/registry.h"
#include "checkers/witness/words.h"
#include "harness/cli/help.h"
#include "harness/cli/verbs.h"
#include "harness/experiment/experiment.h"
#include "harness/suite/planning/profile.h"
#include "nemesis/nemesis.h"
#include "nemesis/schedule/sequences.h"
#include "results/stored/store.h"
#include "results/assessment/obligations.h"
#include "targets/api/target.h"
#include "targets/stores/raft/planted/catalog.h"
#include "workloads/own_workload.h"
#include "workloads/workload.h"

namespace assay {
namespace {

// A table: the first row is its head.
using Row = std::vector<std::string>;
using Table = std::vector<Row>;

std::string joined(const auto& items, auto text) {
  std::string all;
  for (const auto& item : items) all += (all.empty() ? "" : ", ") + std::string(text(item));
  return all;
}
std::string joined_symbols(const std::vector<Symbol>& symbols) {
  return joined(symbols, [](Symbol s) { return s.text(); });
}

Table targets(const std::vector<TargetInfo>& shown) {
  Table table{{"target", "what", "options"}};
  for (const TargetInfo& target : shown) {
    table.push_back({std::string(target.name), std::string(target.summary), ""});
    for (const SettingInfo& option : target.options) {
      table.push_back({"  " + std::string(target.name) + "." + option.name,
                       (option.canary ? "negative control (adds a bug): " : "") + option.summary,
                       "default " + option.fallback});
    }
  }
  return table;
}

// As a table, they would be too long and too wide for a terminal.
std::string targets_overview() {
  constexpr size_t kIndent = 18;
  std::string text;
  for (const TargetInfo& target : all_targets()) {
    text += labelled_paragraph(target.name, target.summary, kIndent);
    const auto full_name = [&](const SettingInfo& option) { return target.name + "." + option.name; };
    if (!target.flawed && !target.options.empty())
      text += labelled_paragraph("", "options: " + joined(target.options, full_name), kIndent);
  }
  return text + "\n`assay list targets NAME` explains a target's options.\n";
}

std::string target_details(const Table& table) {
  constexpr size_t kIndent = 34;
  std::string text;
  for (size_t i = 1; i < table.size(); ++i) {
    const Row& row = table[i];
    const bool has_default = !row[2].empty() && !row[2].ends_with(' ');
    text += labelled_paragraph(row[0], row[1] + (has_default ? " (" + row[2] + ")" : ""), kIndent);
  }
  return text;
}

Table workloads() {
  Table table{{"workload", "what", "operations"}};
  for (const Workload* w : all_workloads()) {
    table.push_back({std::string(w->name()), std::string(w->summary()), joined_symbols(w->ops())});
    for (const SettingInfo& option : w->options())
      table.push_back({"  " + std::string(w->name()) + "." + option.name, option.summary,
                       "default " + option.fallback});
  }
  for (const OwnWorkloadDesign& stock : stock_workloads())
    table.push_back({stock.name, "with the store's own calls: " + stock.summary, joined_symbols(stock.ops)});
  return table;
}

Table nemeses() {
  Table table{{"nemesis", "what", "shapes and victims", "needs"}};
  for (const Nemesis* n : all_nemeses()) {
    table.push_back({std::string(n->kind()), std::string(n->summary()),
                     joined(n->shapes(), [](std::string_view s) { return s; }) +
                         (n->takes_nodes() ? ", or nodes: n1+n3" : ""),
                     std::string(n->needs())});
    for (const SettingInfo& option : n->options())
      table.push_back({"  " + std::string(n->kind()) + "." + option.name, option.summary,
                       option.fallback.empty() ? "" : "default " + option.fallback, ""});
  }
  return table;
}

Table sequences() {
  Table table{{"sequence", "what", "needs"}};
  for (const FaultSequence& s : all_sequences())
    table.push_back({std::string(s.name), std::string(s.summary), s.needs_text()});
  return table;
}

Table roles() {
  Table table{{"role", "what"}};
  for (const OptionRoleInfo& role : all_option_roles())
    table.push_back({std::string(role.name), std::string(role.summary)});
  return table;
}

Table checkers() {
  Table table{{"checker", "what"}};
  for (const Checker* c : all_checkers())
    table.push_back({std::string(c->name()), std::string(c->summary())});
  return table;
}

Table models() {
  Table table{{"model", "what", "operations"}};
  for (const Model* model : all_models()) {
    table.push_back({std::string(model->name()), std::string(model->summary()), ""});
    for (const ModelCall& call : model->calls()) {
      table.push_back({"  " + std::string(call.f), "", std::string(call.shape)});
    }
  }
  table.push_back({"linearizable-set", "set, also in a file from Jepsen, where set means set-final", ""});
  table.push_back({"convergent-register", "cas-register, of which only the final reads must agree, on a write that no acknowledged one had seen", ""});
  table.push_back({"list-append", "isolation of transactions that read and append to lists", ""});
  table.push_back({"  txn", "", R"([["append", key, element], ["r", key, [elements]], ...])"});
  table.push_back({"rw-register", "isolation of transactions that read and write registers", ""});
  table.push_back({"  txn", "", R"([["w", key, value], ["r", key, value], ...])"});
  for (const InvariantModelInfo& model : invariant_models()) {
    table.push_back({std::string(model.name), std::string(model.summary), ""});
    if (!model.change.empty())
      table.push_back({"  " + std::string(model.change), "", std::string(model.argument)});
    table.push_back({"  " + std::string(model.observer), "", "returns " + std::string(model.result)});
  }
  return table;
}

Table experiments() {
  Table table{{"experiment", "what", "stands for"}};
  for (const Experiment& e : all_experiments())
    table.push_back({e.name, e.title, e.passage});
  return table;
}

Table profiles() {
  Table table{{"profile", "what"}};
  for (const auto& [file, text] : profile_files())
    table.push_back({std::string(file.substr(0, file.rfind('.'))),
                     std::string(parse_json(text, "")->text_or("description", ""))});
  return table;
}

Table clauses() {
  Table table{{"clause", "name", "what", "checked by"}};
  for (const GuaranteeInfo& info : all_guarantees()) {
    const std::set<std::string> checks = usual_checks(info.guarantee);
    table.push_back({std::string(info.id), std::string(info.name), std::string(info.title),
                     checks.empty() ? "the verdicts of V2, V3, V4 and V5, which must be the same with each kind of token"
                                    : listed({checks.begin(), checks.end()})});
  }
  return table;
}

Table bugs() {
  Table table{{"bug", "class", "simulated", "what"}};
  for (const BugInfo& bug : kBugCatalog)
    table.push_back({std::string(bug.name), std::string(1, static_cast<char>(bug.needs)),
                     bug.simulated ? "yes" : "no", std::string(bug.summary)});
  return table;
}

Result<Table> runs(const std::string& folder) {
  auto index = read_index(folder);
  if (!index) return index.error();
  for (const std::string& warning : index->warnings)
    std::fprintf(stderr, "assay: %s\n", warning.c_str());
  Table table{{"run", "verdict", "ok", "fail", "info", "reason"}};
  for (const IndexLine& line : index->lines) {
    table.push_back({line.folder, line.verdict, std::to_string(line.ok), std::to_string(line.fail),
                     std::to_string(line.info), line.reason});
  }
  return table;
}

// The column names are JSON keys, so they are replaced only for display.
Table with_headings(Table table) {
  for (std::string& column : table[0]) {
    if (column == "what") column = "description";
    if (column == "shapes and victims") column = "modes and node selectors";
    if (column == "role") column = "preset";
    if (column == "sequence") column = "scenario";
    if (column == "clause") column = "id";
    if (column == "stands for") column = "what it shows";
  }
  return table;
}

void print_plain(const Table& table) {
  std::vector<size_t> widths(table[0].size());
  for (const Row& row : table) {
    for (size_t i = 0; i < row.size(); ++i) widths[i] = std::max(widths[i], row[i].size());
  }
  for (const Row& row : table) {
    std::string line;
    for (size_t i = 0; i < row.size(); ++i) {
      line += row[i];
      if (i + 1 < row.size()) line += std::string(widths[i] - row[i].size() + 2, ' ');
    }
    line.erase(line.find_last_not_of(' ') + 1);
    std::printf("%s\n", line.c_str());
  }
}

void print_markdown(const Table& table) {
  for (size_t r = 0; r < table.size(); ++r) {
    std::string line = "|";
    for (const std::string& cell : table[r]) line += " " + cell + " |";
    std::printf("%s\n", line.c_str());
    if (r > 0) continue;
    std::string rule = "|";
    for (size_t i = 0; i < table[0].size(); ++i) rule += "---|";
    std::printf("%s\n", rule.c_str());
  }
}

void print_json(const Table& table) {
  Value::Array rows;
  for (size_t r = 1; r < table.size(); ++r) {
    Value::Object row;
    for (size_t i = 0; i < table[r].size(); ++i)
      row.emplace_back(Symbol(table[0][i]), Value(table[r][i]));
    rows.push_back(Value::object(std::move(row)));
  }
  std::printf("%s\n", Value::array(std::move(rows)).to_json().c_str());
}

}  // namespace

int list_verb(const ListArgs& args) {
  Table table;
  const bool of_targets = args.what == "targets";
  if (of_targets) table = targets(all_targets());
  if (!args.target.empty()) {
    if (!of_targets)
      return fail(input_error(fmt::format("list {}: expected no further argument, found {:?}", args.what, args.target)));
    const auto target = load_target(args.target);
    if (!target) return fail(target.error());
    table = targets({*target});
  }
  if (args.what == "workloads") table = workloads();
  if (args.what == "nemeses" || args.what == "faults") table = nemeses();
  if (args.what == "sequences" || args.what == "scenarios") table = sequences();
  if (args.what == "roles" || args.what == "tunings" || args.what == "presets") table = roles();
  if (args.what == "checkers") table = checkers();
  if (args.what == "models") table = models();
  if (args.what == "experiments") table = experiments();
  if (args.what == "clauses" || args.what == "guarantees") table = clauses();
  if (args.what == "profiles") table = profiles();
  if (args.what == "bugs") table = bugs();
  if (args.what == "runs") {
    auto read = runs(args.runs);
    if (!read) return fail(read.error());
    table = std::move(*read);
  }
  if (args.json)
    print_json(table);
  else if (args.markdown)
    print_markdown(with_headings(table));
  else if (of_targets)
    std::fputs((args.target.empty() ? targets_overview() : target_details(table)).c_str(), stdout);
  else
    print_plain(with_headings(table));
  return kExitValid;
}

}  // namespace assay
