#include "results/report/certificate_screen.h"

#include <algorithm>
#include <filesystem>

#include "checkers/base/formatting.h"
#include "checkers/witness/words.h"
#include "results/report/certificate_lines.h"
#include "results/report/failure_causes.h"
#include "results/report/inventory_lines.h"
#include "results/report/labels.h"
#include "results/report/markup.h"
#include "results/report/power_loss_notes.h"
#include "results/stored/store.h"

namespace assay::report {
namespace first_screen {
namespace {

// "a, b and 3 more"
std::string first_of(std::vector<std::string> names, size_t max) {
  if (names.size() > max) {
    names[max] = fmt::format("{} more", names.size() - max);
    names.resize(max + 1);
  }
  return listed(names);
}

std::string subject_of(const Certificate& certificate) {
  const std::string file = std::filesystem::path(certificate.target).filename();
  return fmt::format("{}{}, profile {}{}, seed {}, {}", file,
                     certificate.simulated ? " (simulated)" : "", certificate.profile,
                     certificate.shard.empty() ? "" : ", part " + certificate.shard,
                     certificate.seed, format_duration(time_taken(certificate)));
}

std::string lead_sentence(const Certificate& certificate) {
  const Assessment& assessment = certificate.assessment;
  const std::vector<GuaranteeResult>& rows = assessment.actual.guarantees;
  const auto held = std::ranges::count(rows, Status::kValid, &GuaranteeResult::status);
  const auto claimed =
      std::ssize(rows) - std::ranges::count(rows, Status::kNotClaimed, &GuaranteeResult::status);
  const RunCounts counts = count_runs(certificate);
  const std::string runs = counted(counts.runs, "run", "runs");
  if (is_violation(certificate.verdict()) && !assessment.new_failures.empty()) {
    std::set<std::string> failed;
    for (const Failure& failure : assessment.new_failures)
      for (const FailedRun& run : failure.runs) failed.insert(run.name + " " + run.run_folder);
    const auto broken = std::ranges::count_if(rows, is_violation, &GuaranteeResult::status);
    std::vector shares{fmt::format("{} held", held)};
    if (broken > 0) shares.push_back(fmt::format("{} failed", broken));
    if (const auto rest = claimed - held - broken; rest > 0)
      shares.push_back(fmt::format("{} stayed undecided", rest));
    const std::string share = share_that_ran(certificate);
    // A failure counts in any attempt, also in one that another has replaced.
    return fmt::format("{}, in {} of {}. Of {} claimed guarantees, {}.{}",
                       counted(std::ssize(assessment.new_failures), "failure", "failures"),
                       failed.size(),
                       counted(std::max(counts.runs, std::ssize(failed)), "run", "runs"), claimed,
                       listed(shares), share.empty() ? "" : " Only " + share + ".");
  }
  if (certificate.verdict() != Status::kValid)
    return sentence(capitalised(assessment.actual.reason));
  const std::string work = runs + " and " + counted(counts.operations, "operation", "operations");
  return held == claimed
             ? fmt::format("All {} claimed guarantees held in {}.", held, work)
             : fmt::format(
                   "No violation in {}, but only {} of {} claimed guarantees were fully tested.",
                   work, held, claimed);
}

std::string whole_seconds(Nanos time) { return format_duration(seconds(time / seconds(1) + 1)); }

std::string search_text(const Certificate& certificate) {
  const SearchCounts counts = count_search(certificate);
  if (counts.written + counts.drawn == 0) return "";
  std::string text = fmt::format("{} written and {}", counts.written,
                                 counted(counts.drawn, "drawn run", "drawn runs"));
  if (counts.dropped > 0) text += fmt::format(", {} of them without a verdict", counts.dropped);
  if (counts.checklist_time > Nanos{})
    text += "; the checklist was done after " + whole_seconds(counts.checklist_time);
  return text;
}

// `max` limits each list.
Rows failure_facts(const Certificate& certificate, const Failure& failure, size_t max) {
  std::vector<std::string> broken, others;
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees)
    if (is_violation(row.status) && row.guarantee != Guarantee::kWorkload &&
        failure.violates.contains(row.guarantee))
      broken.emplace_back(info_of(row.guarantee).name);
  for (const Symptom& symptom : std::span(failure.symptoms).subspan(1))
    others.push_back(symptom.title());
  Line runs;
  for (size_t i = 0; i < std::min(failure.runs.size(), max); ++i)
    runs += Line(i == 0 ? "" : ", ") + run_link(failure.runs[i].name, failure.runs[i].run_folder);
  if (failure.runs.size() > max) runs += fmt::format(" and {} more", failure.runs.size() - max);
  if (const Nanos first = first_seen(certificate, failure); first > Nanos{})
    runs += "; first after " + whole_seconds(first);
  const int64_t keys = failure.example.keys;
  // A consequence leads with its own, because its cause may be known.
  std::vector<std::string> names = failure.fingerprints;
  std::ranges::stable_partition(names,
                                [&](const auto& one) { return one == failure.example.name(); });
  return {{Line("Cause"), Line(cause_sentence(certificate, failure))},
          {Line("Extent"), Line(keys > 1 ? counted(keys, "key", "keys") + " in that run" : "")},
          {Line("Also"), Line(first_of(others, max))},
          {Line("Breaks"), Line(first_of(broken, max + 1))},
          {Line("Seen in"), runs},
          {Line("Fingerprint"), Line(first_of(names, max))}};
}

// A terminal has room for the whole of the first failure only.
void add_failures(const Certificate& certificate, Document& page) {
  constexpr size_t kFailuresOnScreen = 5, kListedInDetail = 8;
  const std::vector<Failure>& failures = certificate.assessment.new_failures;
  for (size_t i = 0; i < failures.size(); ++i) {
    const Failure& failure = failures[i];
    const FailureStory story =
        i < certificate.stories.size() ? certificate.stories[i] : FailureStory{};
    Document text, card;
    text.paragraph(story.witness.empty() ? failure.example.witness : story.witness);
    text.in(i == 0 ? kEverywhere : kDetails).facts(story.events, "facts events");
    for (const auto& [forms, max] : {std::pair{kShort, size_t{1}}, {kDetails, kListedInDetail}}) {
      const bool is_brief = forms == kShort && i > 0;
      Rows rows = is_brief ? Rows() : story.facts;
      // The witness and the timeline have told the rest of a crash.
      if (forms == kShort && failure.example.is_crash() && !story.facts.empty())
        rows.assign(story.facts.begin() + 1, story.facts.end());
      for (Row& row : rows) row[0] = capitalised(row[0].text());
      const Rows facts = failure_facts(certificate, failure, max);
      if (is_brief && failure.cause.proven) rows.push_back(facts.front());
      rows.insert(rows.end(), is_brief ? facts.end() - 2 : facts.begin(), facts.end());
      text.in(forms).facts(rows);
    }
    card.group("", text);
    card.figure("", story.picture);
    page.in(i < kFailuresOnScreen ? kEverywhere : kDetails).gap();
    page.group(failure.symptoms.front().headline(story.after), card, kCard);
  }
  if (failures.size() > kFailuresOnScreen)
    page.in(kShort).paragraph(
        fmt::format("The report has {} more.", failures.size() - kFailuresOnScreen));
}

std::vector<std::string> held_in(const std::vector<CertificateRow>& rows, std::string_view topic) {
  std::vector<std::string> names;
  for (const CertificateRow& row : rows)
    if (row.topic == topic && row.status == Status::kValid) names.push_back(row.name);
  return names;
}

Document what_held(const std::vector<CertificateRow>& rows) {
  Rows topics;
  for (const char* topic : {"Consistency", "Replication", "Durability", "Updates", "Liveness",
                            "Workloads", "Maintenance"}) {
    const std::vector<std::string> names = held_in(rows, topic);
    const size_t room = topics.empty() ? 120 : 65;  // two lines for the first, and then one each
    size_t shown = names.size();
    while (shown > 1 && first_of(names, shown).size() > room) --shown;
    topics.push_back({Line(topic), Line(first_of(names, shown))});
  }
  Document held;
  held.facts(topics);
  return held;
}

// What a reader has to act on, or to weigh against the verdict. `max` limits each kind.
Rows notices(const Certificate& certificate, size_t max) {
  const Assessment& assessment = certificate.assessment;
  std::vector<std::string> known, warnings = certificate.unmatched_names, cases, excused;
  for (const FailureGroup& group : assessment.failures) {
    if (group.status != FailureStatus::kNew)
      known.push_back(fmt::format(
          "{}: {}{}", failure_status_name(group.status), group.entry.fingerprint,
          group.runs.empty() ? "" : " (" + counted(std::ssize(group.runs), "run", "runs") + ")"));
    if (!group.why_new.empty()) warnings.push_back(group.why_new);
  }
  std::ranges::move(power_loss_lines(certificate), std::back_inserter(warnings));
  for (const CertificateCell& cell : certificate.cells) {
    const bool is_shown =
        !cell.control_for && (is_violation(cell.status()) || cell.evidence.purpose.beyond_claims);
    if (!attempt_passed(cell) && !is_shown && cell.status() != Status::kNotRun)
      cases.push_back(
          fmt::format("{}: {}. {}", cell.id, attempt_verdict(cell), attempt_note(cell)));
  }
  for (const RunExcuse& one : assessment.excuses) {
    if (one.excuse.cause == ExcuseCause::kRetry) continue;  // the progress has told of those
    const std::string controls = controls_sentence(certificate, one.fingerprint);
    excused.push_back(excuse_line(one) + (controls.empty() ? "" : "; " + controls));
  }
  Rows rows;
  add_rows(rows, "Listed", known, std::max<size_t>(max, 3));
  add_rows(rows, "Requirement", requirement_lines(certificate.requirements));
  add_rows(rows, "No verdict", cases, max);
  add_rows(rows, "Set aside", excused, max);
  add_rows(rows, "Warning", warnings, std::max<size_t>(max, 3));
  // A failure leaves much undone, and comes first.
  if (assessment.new_failures.empty() || max > 1) {
    add_rows(rows, "Gap", assessment.actual.gaps(), std::max<size_t>(max, 2));
    add_rows(rows, "Growing", growth_lines(certificate), max);
  }
  // Other verdicts lead with their whole reason.
  if (certificate.verdict() == Status::kValid || !assessment.new_failures.empty()) {
    const std::string& caveats = assessment.actual.caveats;
    add_rows(rows, "Note", {caveats.empty() ? "" : caveats.substr(2)});
    if (SuiteStop stop = certificate.budget.stop.value_or(SuiteStop{});
        stop.cause != StopCause::kNone) {
      stop.planned = {};
      add_rows(rows, "Note", {stop_text(stop)});
    }
  }
  return rows;
}

Rows extent_of_testing(const Certificate& certificate, size_t max) {
  Rows rows{{Line("Faults"), Line(fault_counts_text(certificate))},
            {Line("Search"), Line(search_text(certificate))},
            {Line("Self-check"), Line(self_check_text(certificate))}};
  std::vector<std::string> gaps;
  if (const auto [ran, all] = cases_run_and_planned(certificate); ran < all)
    gaps.push_back(fmt::format("{} of {} test cases{}", all - ran, all,
                               certificate.budget.left_out.empty() ? "" : " (left out for time)"));
  std::ranges::move(declared_gap_lines(certificate.assessment.actual.inventory),
                    std::back_inserter(gaps));
  std::vector<std::string> spaces;
  for (const auto& [name, items] : total_spaces(certificate.cells))
    if (const auto left =
            std::ranges::count_if(items, [](const auto& one) { return one.second == 0; });
        left > 0)
      spaces.push_back(fmt::format("{} of {} {}", left, items.size(), display_label(name)));
  if (!spaces.empty()) gaps.push_back(first_of(spaces, max + 1));
  add_rows(rows, "Not tested", gaps, max + 2);
  add_rows(rows, "All nights", night_lines(certificate), max + 1);
  return rows;
}

}  // namespace
}  // namespace first_screen

Document certificate_screen(const Certificate& certificate,
                            const std::vector<CertificateRow>& rows) {
  using namespace first_screen;
  constexpr size_t kListedInDetail = 20;
  const bool has_failed = is_violation(certificate.verdict());
  Document page;
  page.headline(
      {.text = headline_word(certificate), .style = std::string(headline_style(certificate))},
      subject_of(certificate));
  page.paragraph(lead_sentence(certificate), "lead");
  page.in(kDetails).facts({{Line("store"), Line(certificate.target)},
                           {Line("build"), Line(build_text(certificate))},
                           {Line("settings"), Line(settings_text(certificate.settings))},
                           {Line("started"), Line(time_in_name(certificate.started))}},
                          "scope");
  add_failures(certificate, page);
  if (!has_failed) page.in(kShort).group("", what_held(rows), kCard);
  // The first sentence counts only the guarantees.
  const Row maintenance{Line("Also held"), Line(first_of(held_in(rows, "Maintenance"), 4))};
  Rows brief = has_failed ? Rows{maintenance} : extent_of_testing(certificate, 1);
  std::ranges::move(notices(certificate, 1), std::back_inserter(brief));
  page.in(kShort).facts(brief);
  page.in(kDetails).facts(notices(certificate, kListedInDetail), "facts notice");
  page.in(kFiles).paragraph(known_failures_note(certificate), "notice");
  page.table("", fault_grid(rows), "fault-grid");
  page.paragraph(
      "A number counts the runs that checked the row under that fault. A failure in such a run "
      "need not be that fault's doing.",
      "key");
  page.in(kDetails).facts(extent_of_testing(certificate, kListedInDetail));
  return page;
}

}  // namespace assay::report
