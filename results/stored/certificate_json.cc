// The stored form of a certificate.
#include <algorithm>

#include "checkers/base/formatting.h"
#include "results/files/json_lists.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace certificate_form {
namespace {

using enum FieldPresence;
using Texts = std::vector<std::string>;

constexpr RangeForm kTimeInMs{0, INT64_MAX / 1'000'000, milliseconds(1)};
constexpr std::string_view kStopCauseNames[] = {"none",      "max-time",  "fail-fast", "signal",
                                                "full-disk", "lost-host", "no-start"};

void threat_fields(JsonFields& f, RequiredFaultResult& x) {
  f(kKey, "fault", x.fault, "", required_fault_form());
  f(kAlways, "bit", x.took_effect);
  f.through(
      kAlways, "excluded", [&] { return std::string(x.untestable ? "not possible here" : ""); },
      [&](const std::string& why) { x.untestable = !why.empty(); });
}

void row_fields(JsonFields& f, GuaranteeResult& x, Certificate& whole) {
  const auto expected = [&] {
    return std::string(
        whole.expected.contains(x.guarantee) ? to_string(whole.expected.at(x.guarantee)) : "");
  };
  f.through(
      kRequired, "id", [&] { return row_id(x.guarantee, x.level); },
      [&](const std::string& id) { x.guarantee = parse_guarantee(id).value_or(x.guarantee); });
  f.derived(kRequired, "title", [&] { return info_of(x.guarantee).title; });
  f.derived(kRequired, "passage", [&] { return info_of(x.guarantee).passage; });
  f(kAlways, "level", x.level);
  f(kRequired, "word", x.status, "",
    described_as(
        R"({"enum": ["valid", "invalid", "unknown", "vacuous", "blocked", "not claimed", "not tested"]})"));
  f.through(kAlways, "expected", expected, [&](const std::string& word) {
    if (const auto status = parse_status(word)) whole.expected[x.guarantee] = *status;
  });
  f(kAlways, "check", x.check);
  f(kAlways, "reason", x.reason);
  f(kAlways, "cell", x.test_case);
  f(kAlways, "run_folder", x.run_folder);
  f(kAlways, "accepted", x.accepted,
    "not tested, but only in ways that do not prevent a valid verdict");
  f(kRequired, "cells", x.runs);
  f(kRequired, "operations", x.operations);
  f(kAlways, "faults_bit", x.faults_took_effect);
  f(kAlways, "recoveries", x.faults_healed);
  f(kAlways, "checks", x.checks);
  f(kAlways, "threats", x.faults, "the faults that it requires",
    ListForm{RecordForm{threat_fields}});
  f.derived(kAlways, "not_exercised", [&] { return limits_of(whole, x.guarantee); });
}

void planned_fields(JsonFields& f, PlannedCase& x) {
  f(kRequired, "id", x.id);
  f(kRequired, "target", x.target);
  f(kIfSet, "canary_of", x.control_for);
  f(kIfSet, "beyond_claims", x.beyond_claims);
  f(kIfSet, "settings", x.settings);
  f(kIfSet, "for", x.members);
  f(kIfSet, "required", x.required);
}

void budget_fields(JsonFields& f, CertificateBudget& x) {
  f(kRequired, "time_ms", x.time, "", kTimeInMs);
  f(kRequired, "left_out", x.left_out);
  if (f.wants(x.needed > Nanos{}))
    f(kAlways, "needed_ms", x.needed, "an estimate, if the time was too short", kTimeInMs);
}

void stop_fields(JsonFields& f, SuiteStop& x) {
  f(kKey, "cause", x.cause, "",
    described_as(
        named_form<StopCause>(kStopCauseNames),
        R"({"enum": ["none", "max-time", "fail-fast", "signal", "full-disk", "lost-host", "no-start"]})"));
  if (f.wants(x.after > Nanos{})) f(kAlways, "after_ms", x.after, "", kTimeInMs);
  if (f.wants(x.planned > Nanos{})) f(kAlways, "planned_ms", x.planned, "", kTimeInMs);
}

void night_fields(JsonFields& f, NightlyCoverage& x) {
  f(kRequired, "covered", x.covered);
  f(kRequired, "new", x.first_covered);
}

void binary_fields(JsonFields& f, std::pair<std::string, std::string>& x) {
  f.allow_no_others();
  f(kRequired, "name", x.first);
  f(kRequired, "hash", x.second);
}

void package_fields(JsonFields& f, FunctionCount& x) {
  f(kAlways, "functions", x.all, "", RangeForm{0, INT64_MAX});
  f(kAlways, "reached", x.reached, "", RangeForm{0, INT64_MAX});
}

void search_fields(JsonFields& f, SearchCounts& x) {
  f(kRequired, "checklist_ms", x.checklist_time, "when the checklist was done; 0: it was not",
    kTimeInMs);
  f(kRequired, "written", x.written);
  f(kRequired, "drawn", x.drawn);
  f(kRequired, "dropped", x.dropped, "those of them without a verdict");
}

void failure_fields(JsonFields& f, Failure& x, const Certificate& whole) {
  f.derived(kRequired, "title", [&] { return x.symptoms.front().title(); });
  f(kRequired, "fingerprints", x.fingerprints);
  f.derived(kRequired, "run_folder", [&] { return x.runs.front().run_folder; });
  f.derived(
      kAlways, "first_seen_ms", [&] { return to_ms(first_seen(whole, x)); },
      "from the suite's start to the end of the first run that showed it");
}

void excuse_fields(JsonFields& f, RunExcuse& x) {
  fields(f, x.excuse);
  f(kRequired, "cell", x.test_case);
  f(kAlways, "run_folder", x.run_folder);
}

void warning_fields(JsonFields& f, RunExcuse& x) {
  f(kRequired, "cell", x.test_case);
  f(kRequired, "fingerprint", x.fingerprint);
  f(kRequired, "witness", x.excuse.observation);
}

std::vector<RunExcuse> warnings_of(const Certificate& certificate) {
  std::vector<RunExcuse> warnings = certificate.assessment.excuses;
  std::erase_if(warnings,
                [](const RunExcuse& one) { return one.excuse.cause != ExcuseCause::kPosixNames; });
  return warnings;
}

Texts all_limits(const Certificate& certificate) {
  Texts limits;
  for (const Obligation& obligation : certificate.obligations.guarantees)
    for (const std::string& limit : limits_of(certificate, obligation.guarantee))
      limits.push_back(std::string(info_of(obligation.guarantee).id) + ": " + limit);
  return limits;
}

void subject_fields(JsonFields& f, Certificate& x) {
  Conclusion& actual = x.assessment.actual;
  add_format(f, "assay-certificate");
  f.through(
      kIfSet, "backend", [&] { return std::string(x.simulated ? "sim" : ""); },
      [&](const std::string& name) { x.simulated = name == "sim"; }, "",
      described_as(R"({"enum": ["process", "sim"]})"));
  f(kRequired, "word", actual.verdict, "verdict",
    described_as(R"({"enum": ["valid", "invalid", "unknown", "vacuous", "blocked", "failed"]})"));
  f.derived(
      kAlways, "verdict", [&] { return x.verdict(); }, "the same as word");
  f(kRequired, "sentence", actual.reason);
  f.derived(
      kAlways, "apart_from_known", [&] { return x.assessment.apart_from_known.verdict; },
      "the verdict that decided the exit code");
  f(kIfSet, "label", x.label, "of the build, as given with --label");
  f.derived(
      kIfSet, "nights", [&] { return x.nights; },
      "with --state, by space: the items that all nights have covered, and those new in this one",
      MapForm{RecordForm{night_fields}});
  f.derived(
      kAlways, "honest",
      [&] {
        const RunCounts counts = count_runs(x);
        return fmt::format("{} of {} runs were invalid", counts.invalid, counts.runs);
      },
      "how many runs reached a verdict, and how many of those were invalid");
  f(kRequired, "target", x.target);
  f(kRequired, "profile", x.profile);
  f(kRequired, "contract", x.contract, "", described_as(R"({"enum": ["strong", "weak"]})"));
  f(kAlways, "assay", x.assay_version);
  f(kAlways, "started", x.started);
  f(kAlways, "host", x.host);
  f(kAlways, "shard", x.shard);
  f(kRequired, "seed", x.seed);
  f(kAlways, "settings", x.settings);
  f(kIfSet, "store_version", x.store_version);
  f(kIfSet, "default_settings", x.default_settings);
  f(kAlways, "binaries", x.binaries, "", ListForm{RecordForm{binary_fields}});
  add_requirements(f, x.requirements);
}

void scope_fields(JsonFields& f, Certificate& x) {
  f(kAlways, "inventory", x.assessment.actual.inventory, "all that there is to test");
  f.derived(kAlways, "exclusions", [&] { return x.inventory.exclusions(); });
  f.derived(kAlways, "not_exercised", [&] { return all_limits(x); });
  f.derived(kAlways, "untested_claims", [&] {
    return texts_in(list_to_value(x.untestable.reasons,
                                  [](const auto& entry) { return property_under(entry.first); }));
  });
  f.derived(kAlways, "coverage", [&] { return total_coverage(x.cells); });
  f.derived(
      kIfSet, "spaces", [&] { return total_spaces(x.cells); },
      "per enumerated space, how often each known item was covered", kSpacesForm);
  f.derived(
      kIfSet, "code_coverage", [&] { return x.code_coverage; },
      "per package of the store, its functions and how many were reached",
      MapForm{RecordForm{package_fields}});
  f.derived(kIfSet, "unmapped_roles", [&] { return x.inventory.unmapped_roles(); });
}

void certificate_fields(JsonFields& f, Certificate& x) {
  Assessment& assessment = x.assessment;
  f.allow_no_others();
  subject_fields(f, x);
  scope_fields(f, x);
  f(kAlways, "rules", x.rules, "the version of the rules by which it was judged",
    RangeForm{1, kRules});
  f.through(
      kIfSet, "reservations", [&] { return assessment.actual.gaps(); },
      [&](Texts all) { assessment.actual.unchecked = std::move(all); },
      "what `assay verify --strict` refuses");
  f.derived(
      kIfSet, "unmatched_names", [&] { return x.unmatched_names; },
      "warnings about the description, the profile and the known failures");
  f.derived(
      kAlways, "failures", [&] { return failures_to_value(assessment.failures); }, "",
      described_as(
          R"({"type": "array", "items": {"type": "object", "required": ["fingerprint", "status", "runs"]}})"));
  f.derived(
      kIfSet, "new_failures", [&] { return assessment.new_failures; },
      "as the report groups them; the first fingerprint shows in run_folder",
      ListForm{RecordForm{[&](JsonFields& of, Failure& one) { failure_fields(of, one, x); }}});
  f.derived(
      kAlways, "search", [&] { return count_search(x); }, "the runs that followed the checklist",
      RecordForm{search_fields});
  f.derived(
      kAlways, "excuses", [&] { return assessment.excuses; },
      "all observations that were set aside, with their causes",
      ListForm{RecordForm{excuse_fields}});
  f.derived(
      kAlways, "warnings", [&] { return warnings_of(x); },
      "failures under faults beyond the store's claims", ListForm{RecordForm{warning_fields}});
  if (f.wants(x.planned.has_value()))
    f(kAlways, "planned", x.planned, "the profile's test cases",
      OptionalForm{ListForm{RecordForm{planned_fields}}});
  if (f.wants(x.budget.time > Nanos{}))
    f(kAlways, "budget", x.budget, "", RecordForm{budget_fields});
  f(kSparse, "stop", x.budget.stop, "what ended the suite before its profile did",
    OptionalForm{RecordForm{stop_fields}});
  f(kAlways, "obligations", x.obligations,
    "per guarantee: why it is not claimed, or the checks and faults that it requires");
  f(kIfSet, "allow_untested", x.untestable.allowed, "what a valid verdict may leave untested");
  add_untestable_faults(f, x.untestable);
  f(kRequired, "clauses", assessment.actual.guarantees, "",
    ListForm{RecordForm{[&](JsonFields& of, GuaranteeResult& row) { row_fields(of, row, x); }}});
  f(kRequired, "cells", x.cells, "test cases");
  // The seal adds these two.
  f.derived(
      kIfSet, "pages", [] { return std::map<std::string, std::string>(); },
      "the hash of each page");
  f.derived(
      kIfSet, "digest", [] { return std::string(); },
      "the hash of all other fields; it reveals edits, but is no signature");
}

}  // namespace
}  // namespace certificate_form

Value certificate_to_value(const Certificate& certificate) {
  return RecordForm{certificate_form::certificate_fields}.write(certificate);
}

Value certificate_schema() {
  return RecordForm{certificate_form::certificate_fields}.schema(Certificate());
}

Result<Certificate> certificate_from_value(const Value& value, const std::string& name) {
  if (value.text_or("format", "") != "assay-certificate")
    return input_error(name +
                       R"(:1:1: expected a certificate (format "assay-certificate"), found )" +
                       (value.is_object() ? value["format"].to_json() : value.to_json()));
  if (value.int_or("version", 0) != 1)
    return input_error(name + ": expected version 1, found " + value["version"].to_json());
  for (const Value& clause : items_in(value["clauses"]))
    if (!parse_guarantee(clause.text_or("id", "")))
      return input_error(name + ": expected the id of a guarantee, found " +
                         clause["id"].to_json());
  Certificate certificate{.rules = 1};  // which had no number
  RecordForm{certificate_form::certificate_fields}.read(value, certificate);
  Conclusion& actual = certificate.assessment.actual;
  if (!value["inventory"].is_object())
    actual.inventory =
        Inventory::from_lists(texts_in(value["exclusions"]), texts_in(value["unmapped_roles"]));
  certificate.inventory = actual.inventory;
  certificate.assessment.apart_from_known = actual;
  return certificate;
}

}  // namespace assay
