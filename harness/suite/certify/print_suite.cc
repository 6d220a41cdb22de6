// `assay certify --plan`.
#include <algorithm>
#include <climits>

#include "checkers/base/formatting.h"
#include "checkers/base/json_text.h"
#include "checkers/base/option_role.h"
#include "checkers/witness/words.h"
#include "harness/plan/plan.h"
#include "harness/suite/certify/certify.h"
#include "harness/suite/planning/avoidance.h"
#include "harness/suite/planning/probe.h"
#include "harness/suite/planning/purpose.h"
#include "harness/suite/planning/unmatched_names.h"
#include "harness/suite/recording/records.h"
#include "harness/suite/suite_loop.h"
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
  for (const PlannedRun& cell : suite.cells) {
    const auto plan = make_plan(cell.cell.spec);
    if (!plan) return plan.error();
    const CertificateCell run = blank_record(cell);
    text += fmt::format(
        "  {:<32} {}, {} node{}, {}, faults {}{}\n", run.id, run.workload, run.nodes,
        run.nodes == 1 ? "" : "s", format_duration(cell.cell.spec.time_limit), run.faults,
        run.control_for
            ? fmt::format(" ({} must violate {})", run.target, info_of(*run.control_for).id)
            : "");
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
  for (const PlannedRun& cell : suite.cells)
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

template <class Items, class Name>
std::string distinct_names(const Items& items, Name name_of) {
  std::set<std::string> names;
  for (const auto& one : items) names.emplace(name_of(one));
  return fmt::to_string(fmt::join(names, ", "));
}

std::vector<std::string> draw_lines(const TestPlan& plan) {
  if (!plan.draws || plan.turns_max == 1) return {};
  const DrawSpace& space = plan.suite.draw_space;
  std::vector<std::string> lines;
  const auto add = [&](const char* label, const std::string& names) {
    if (!names.empty()) lines.push_back(fmt::format("{}: {}", label, names));
  };
  add("workloads", distinct_names(space.workloads, std::identity()));
  add("faults and actions",
      distinct_names(space.faults, [](const auto& one) { return one.spec.kind; }));
  add("nodes", distinct_names(space.nodes, [](int nodes) { return std::to_string(nodes); }));
  add("presets", distinct_names(space.presets, [](OptionRole one) { return info_of(one).name; }));
  if (!plan.fitter.plan().target->is_described()) return lines;
  std::vector<std::string_view> unmapped;
  for (const OptionRoleInfo& preset : all_option_roles())
    if (std::ranges::count(space.presets, preset.role) == 0) unmapped.push_back(preset.name);
  add(R"("roles" in its options would add)", fmt::to_string(fmt::join(unmapped, ", ")));
  if (space.value_bytes_max == 0) add("claims.value_bytes_max would add", "large values");
  if (const Daemons* daemons = plan.fitter.plan().target->daemons();
      daemons && !daemons->nodes_min())
    add(R"("nodes_min" would add)", "the smallest cluster");
  return lines;
}

Value plan_to_value(const CertifyRequest& request, const Suite& suite, const Conclusion& best) {
  Value::Array cases;
  for (const PlannedRun& cell : suite.cells)
    cases.push_back(Value::object({{Symbol("id"), cell.cell.id},
                                   {Symbol("required"), cell.need == Need::kRequired},
                                   {Symbol("expected_ms"), to_ms(cell.duration)},
                                   {Symbol("spec"), spec_to_value(cell.cell.spec)}}));
  return Value::object({{Symbol("format"), "assay-suite-plan"},
                        {Symbol("version"), 1},
                        {Symbol("target"), request.target},
                        {Symbol("best_verdict"), to_string(best.verdict)},
                        {Symbol("cases"), Value::array(std::move(cases))},
                        {Symbol("inventory"), PlainForm().write(best.inventory)}});
}

// It cannot know how much CPU the store takes, and so how many runs fit side by side.
Nanos side_by_side(const std::vector<PlannedRun>& runs, Need least, const Jobs& jobs) {
  Nanos work, longest;
  for (const PlannedRun& run : runs) {
    if (run.need < least) continue;
    work += run.duration;
    longest = std::max(longest, run.duration);
  }
  return std::max(longest, work / jobs.most);
}

std::string duration_text(const TestPlan& plan, const CertifyOptions& options) {
  const Jobs jobs = suite_jobs(plan.request, options.jobs);
  const Nanos checklist = side_by_side(plan.checklist, Need::kListed, jobs);
  const Nanos round = side_by_side(plan.suite.cells, Need::kOptional, jobs);
  const Nanos planned = plan.request.time_limit;
  Nanos total = planned;
  if (plan.turns_max != INT_MAX) {
    total = round * (plan.draws ? 2 * plan.turns_max - 1 : plan.turns_max);
    if (planned > Nanos{}) total = std::min(total, planned);
  }
  total = std::min(std::max(total, checklist), options.max_time);
  std::string text;
  const auto optional = std::ranges::count(plan.suite.cells, Need::kOptional, &PlannedRun::need);
  if (optional > 0) {
    std::vector<std::string_view> names;
    names.reserve(plan.checklist.size());
    for (const PlannedRun& run : plan.checklist) names.push_back(run.cell.id);
    text = plan_section(
        fmt::format(
            "the checklist, in {} or more; the other {} and their items only as time allows",
            rough_duration(checklist), counted(optional, "test case", "test cases")),
        {fmt::to_string(fmt::join(names, ", "))});
  }
  if (side_by_side(plan.checklist, Need::kRequired, jobs) > options.max_time)
    text +=
        "warning: --max-time is too short for the checklist, so the verdict will be VACUOUS at "
        "best\n";
  if (planned > Nanos{} && checklist > planned && options.max_time == kNever)
    text += fmt::format(
        "warning: the checklist always runs whole, and will take more than {}; --max-time sets a "
        "hard limit\n",
        format_duration(planned));
  return text +
         fmt::format("expected duration: about {}, for up to {}, with {}\n", rough_duration(total),
                     counted(plan.suite.cells.size(), "test case", "test cases"), jobs.text());
}

}  // namespace

Conclusion best_conclusion(const CertifyRequest& request, const Suite& suite,
                           const KnownFailures& known) {
  std::vector<CertificateCell> records;
  for (PlannedRun cell : suite.cells) {
    if (!cell.control_for) avoid(known.triggers(), cell);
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
  const auto plan = make_test_plan(
      request, {.known = options.known_failures, .explores = !is_flawed_design(request)});
  if (!plan) return plan.error();
  const Suite* suite = &plan->suite;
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
              plan_section("the search draws from", draw_lines(*plan)) +
              duration_text(*plan, options) +
              (console.verbose() ? "" : "-v lists every test case and item\n"));
  return {};
}

}  // namespace assay
