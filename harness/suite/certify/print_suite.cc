// `assay certify --plan`.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "harness/plan/plan.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/priorities.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/planning/purpose.h"
#include "harness/suite/planning/unmatched_names.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/rounds.h"
#include "results/files/json_lists.h"
#include "results/report/document.h"
#include "results/report/inventory_lines.h"
#include "results/report/markup.h"
#include "results/stored/evidence_json.h"

namespace assay {
namespace {

// A line for each sequence that a test case names, so that one which cannot run is noticed.
std::string sequences_text(const TestSpec& spec, const Plan& plan) {
  std::string text;
  for (const std::string& name : spec.sequences.value_or(std::vector<std::string>{})) {
    const FaultSequence* sequence = find_sequence(name);
    text += "      scenario " + name;
    if (!plan.pacing || std::ranges::count(plan.pacing->sequences, sequence) == 0)
      text +=
          " (skipped: needs paced faults without fixed victims; " + sequence->needs_text() + ")";
    text += "\n";
  }
  return text;
}

Result<std::string> runs_text(const Suite& suite) {
  std::string text = "runs:\n";
  for (const SuiteCell& cell : suite.cells) {
    if (!cell.runs_beside.empty()) continue;
    const auto plan = make_plan(cell.cell.spec);
    if (!plan) return plan.error();
    const CertificateCell run = blank_record(cell);
    text += fmt::format(
        "  {:<32} {}, {} node{}, {}, faults {}{}\n", run.id, run.workload, run.nodes,
        run.nodes == 1 ? "" : "s", format_duration(cell.cell.spec.time_limit), run.faults,
        run.control_for
            ? fmt::format(" ({} must violate {})", run.target, info_of(*run.control_for).id)
            : "");
    if (cell.is_pack()) text += fmt::format("      for {}\n", fmt::join(cell.purpose.packed, ", "));
    if (const auto& beside = cell.cell.spec.beside; !beside.empty())
      text += fmt::format("      beside it {}, each at {} operations per second\n",
                          fmt::join(beside, ", "), cell.cell.spec.rate);
    if (plan->pacing && !plan->pacing->partitions.empty())
      text += fmt::format("      all {} partitions\n", plan->pacing->partitions.size());
    if (plan->pacing && !plan->pacing->episodes.pairs.empty())
      text +=
          fmt::format("      generated scenarios {}\n", fmt::join(cell.cell.spec.episodes, ", "));
    text += sequences_text(cell.cell.spec, *plan);
  }
  return text;
}

std::string plan_section(const std::string& title, const std::vector<std::string>& lines) {
  constexpr size_t kColumns = 120;
  report::Document page, body;
  for (const std::string& line : lines) body.paragraph(line);
  page.group(title + ":", body);
  return to_terminal(page, report::kShort, {.width = kColumns});
}

// Test cases that ask for large values, which only a store with a stated limit is sent.
std::vector<std::string> weakened_lines(const Suite& suite, const Inventory& inventory) {
  const auto limit = std::ranges::find(inventory.items, item::kLargestValue, &InventoryItem::id);
  if (limit == inventory.items.end() || limit->declared) return {};
  std::vector<std::string_view> names;
  for (const SuiteCell& cell : suite.cells)
    if (cell.cell.spec.value_bytes > 0) names.push_back(cell.cell.id);
  if (names.empty()) return {};
  return {
      fmt::format("{}: their values stay short without {}", fmt::join(names, ", "), limit->needs)};
}

std::string scope_text(const Suite& suite, const Conclusion& best, bool verbose) {
  Inventory inventory = best.inventory;
  const size_t situations = std::erase_if(inventory.items, [&](const InventoryItem& one) {
    return !verbose && one.id.kind == ItemKind::kSituation && one.status == ItemStatus::kTested;
  });
  std::vector<std::string> tested = report::tested_lines(inventory);
  if (situations > 0) tested.push_back(fmt::format("scenarios: up to {}", situations));
  std::map<std::string, std::vector<std::string>> claims;  // by reason
  for (const GuaranteeResult& row : best.guarantees)
    if (row.status > Status::kNotClaimed)
      claims[row.reason].push_back(row_id(row.guarantee, row.level));
  std::vector<std::string> gaps = report::declared_gap_lines(inventory);
  for (const auto& [reason, ids] : claims)
    gaps.push_back(fmt::format("{}: {}", fmt::join(ids, ", "), reason));
  std::string text =
      plan_section("to be tested", tested) + plan_section("declared, but not to be tested", gaps);
  if (best.verdict != Status::kValid)
    text += plan_section("warning: this plan is VACUOUS at best", {best.reason});
  text += plan_section("weakened", weakened_lines(suite, inventory));
  text += plan_section("not declared", report::undeclared_lines(inventory));
  return verbose ? text + plan_section("also not to be tested", report::other_gap_lines(inventory))
                 : text;
}

std::string rough_duration(Nanos time) {
  const int64_t in_seconds = std::max<int64_t>(1, time / seconds(1));
  return in_seconds < 100 ? fmt::format("{} s", in_seconds)
                          : fmt::format("{} min", (in_seconds + 30) / 60);
}

Nanos side_by_side(const Suite& suite, const std::set<size_t>& cases, const Jobs& jobs) {
  Schedule schedule({.parallel = static_cast<double>(jobs.most)});
  for (const size_t index : cases)
    if (suite.cells[index].runs_beside.empty()) schedule.add({index, suite.cells[index].duration});
  return schedule.time_left({});
}

Value plan_to_value(const CertifyRequest& request, const Suite& suite, const Conclusion& best) {
  std::set<size_t> all;
  while (all.size() < suite.cells.size()) all.insert(all.size());
  const std::set<size_t> required = required_cases(suite, all, {}, {});
  Value::Array cases;
  for (const SuiteCell& cell : suite.cells)
    cases.push_back(Value::object(
        {{Symbol("id"), cell.cell.id},
         {Symbol("required"), required.contains(cases.size())},
         {Symbol("expected_ms"), to_ms(cell.duration)},
         {Symbol("for"),
          list_to_value(cell.members, [](const SuiteCell& one) { return Value(one.cell.id); })},
         {Symbol("spec"), spec_to_value(cell.cell.spec)}}));
  return Value::object({{Symbol("format"), "assay-suite-plan"},
                        {Symbol("version"), 1},
                        {Symbol("target"), request.target},
                        {Symbol("best_verdict"), to_string(best.verdict)},
                        {Symbol("cases"), Value::array(std::move(cases))},
                        {Symbol("inventory"), PlainForm().write(best.inventory)}});
}

std::string duration_text(const CertifyRequest& request, const Suite& suite,
                          const CertifyOptions& options) {
  const Jobs jobs = suite_jobs(request, options.jobs);
  std::set<size_t> all;
  while (all.size() < suite.cells.size()) all.insert(all.size());
  const Nanos round = side_by_side(suite, all, jobs);
  Nanos total = scaled_time(round, request.profile.rounds);
  if (request.profile.time_budget) total = std::max(round, std::min(request.time_limit, total));
  std::string text, more;
  if (const Nanos budget = suite_budget(request, options.max_time); budget != kNever) {
    const std::set<size_t> required = required_cases(suite, all, {}, {});
    std::vector<std::string_view> names;
    names.reserve(required.size());
    size_t optional = 0;
    for (const size_t index : all) {
      const SuiteCell& cell = suite.cells[index];
      if (!required.contains(index))
        optional += std::max<size_t>(1, cell.members.size());
      else if (cell.runs_beside.empty())
        names.push_back(cell.cell.id);
    }
    const Nanos least = side_by_side(suite, required, jobs);
    text = plan_section(
        fmt::format(
            "required, in {} or more; the other {} test cases and their items only as time allows",
            rough_duration(least), optional),
        {fmt::to_string(fmt::join(names, ", "))});
    if (least > options.max_time)
      text += "warning: --max-time is too short for them, so the verdict will be VACUOUS at best\n";
    total = std::min({total, std::max(least, budget), options.max_time});
    // The schedule cannot know how much CPU the store takes, and so how many runs fit side by side.
    if (total < budget) more = " to " + rough_duration(budget) + ", by the store's speed";
  } else if (text = overrun_warning(request, round); !text.empty()) {
    text += "\n";
  }
  return text + fmt::format("expected duration: {}{}{}, for up to {}, with {}\n",
                            more.empty() ? "about " : "", rough_duration(total), more,
                            size_text(suite), jobs.text());
}

}  // namespace

Conclusion best_conclusion(const CertifyRequest& request, const Suite& suite,
                           const KnownFailures& known) {
  std::vector<CertificateCell> records;
  for (SuiteCell cell : suite.cells) {
    if (!cell.control_for) set_avoided(known.triggers(), cell);
    records.push_back(best_record(cell));
  }
  CertifyRequest unmeasured = request;
  unmeasured.requirements.clear();
  return make_certificate(unmeasured, suite, std::move(records), known).assessment.apart_from_known;
}

Result<void> print_suite(const CertifyOptions& options, Console& console) {
  CertifyRequest request = options.request;
  if (auto suite = make_suite(request, 0); !suite) return suite.error();
  if (request.hosts.empty())  // a plan contacts no host
    if (auto probed = probe_machines(request, console); !probed) return probed;
  const auto suite = make_suite(request, 0);
  if (!suite) return suite.error();
  const Conclusion best = best_conclusion(request, *suite, options.known_failures);
  if (console.json()) {
    std::fputs(pretty_json(plan_to_value(request, *suite, best)).c_str(), stdout);
    return {};
  }
  constexpr size_t kRunsShownMax = 6;
  const bool shows_runs = console.verbose() || suite->cells.size() <= kRunsShownMax;
  const auto runs = shows_runs ? runs_text(*suite) : std::string();
  if (!runs) return runs.error();
  console.say(plan_section("warning", unmatched_names(*suite, options.known_failures)) +
              scope_text(*suite, best, console.verbose()) + *runs +
              duration_text(request, *suite, options) +
              (console.verbose() ? "" : "-v lists every test case and item\n"));
  return {};
}

}  // namespace assay
