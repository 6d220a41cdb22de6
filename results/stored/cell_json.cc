// The stored form of one run of a suite: a line of cells.jsonl, and an item of a certificate's
// "cells".
#include "results/assessment/released.h"
#include "results/files/json_lists.h"
#include "results/stored/stored_forms.h"

namespace assay {
namespace cell_form {
namespace {

using enum FieldPresence;
using Counts = std::map<std::string, int64_t>;
using Clauses = std::map<std::string, std::vector<std::string>>;

constexpr RangeForm kMilliseconds{0, 1'000'000'000'000};

void operation_fields(JsonFields& f, CertificateCell& x) {
  f(kAlways, "ok", x.ok);
  f(kAlways, "fail", x.fail);
  f(kAlways, "info", x.info);
}

void extent_fields(JsonFields& f, ClusterExtent& x) {
  for (const auto& [name, member] : kExtentMembers)
    if (f.wants(x.*member > 0)) f(kAlways, name, x.*member, "", RangeForm{0, int64_t{1} << 42});
}

void planted_fields(JsonFields& f, std::map<PlantedKind, bool>& x) {
  for (size_t i = 0; i < std::size(kPlantedKindNames); ++i) {
    const auto kind = static_cast<PlantedKind>(i);
    if (f.wants(x.contains(kind)))
      f.through(
          kAlways, std::string(to_string(kind)).c_str(), [&] { return x.at(kind); },
          [&](bool detected) { x[kind] = detected; });
  }
}

Counts by_kind(const CertificateCell& cell, int64_t FaultTally::*count) {
  Counts counts;
  for (const FaultTally& tally : cell.evidence.faults) counts[tally.kind] = tally.*count;
  return counts;
}

// In the order of the guarantees.
Value clauses_value(const CertificateCell& cell) {
  Value::Object clauses;
  for (const auto& [guarantee, said] : cell.clauses)
    clauses.emplace_back(Symbol(info_of(guarantee).id),
                         Value::array({to_string(said.status), said.check, said.reason}));
  return Value::object(std::move(clauses));
}

void take_clauses(const Value& stored, CertificateCell& cell) {
  for (const auto& [id, texts] : read_json_as<Clauses>(stored))
    if (const auto guarantee = parse_guarantee(id); guarantee && texts.size() == 3)
      cell.clauses[*guarantee] = {read_json_as<Status>(texts[0]), texts[1], texts[2]};
}

// An earlier release stored no evidence, and only one kind of diagnostic rerun.
void take_released(const Value& stored, CertificateCell& cell) {
  if (!stored["evidence"].is_object()) {
    cell.evidence = released_evidence(read_json_as<Status>(stored["word"]),
                                      texts_in(stored["fingerprints"]), cell.clauses);
    for (const auto& [kind, count] : read_json_as<Counts>(stored["bit"]))
      cell.evidence.faults.push_back(released_tally(kind, count, stored["healed"].int_or(kind, 0)));
  }
  if (const Value& of = stored["ext4_repeat_of"]; of.is_string())
    cell.evidence.purpose.control_run = {Control::kExt4, std::string(of.as_text())};
}

void cell_fields(JsonFields& f, CertificateCell& x) {
  const std::optional<ControlRun>& control = x.evidence.purpose.control_run;
  f.allow_no_others();
  f(kRequired, "id", x.id);
  f(kRequired, "key", x.key);
  f(kAlways, "target", x.target);
  f(kAlways, "workload", x.workload);
  f(kAlways, "faults", x.faults);
  f(kAlways, "token_kind", x.token_kind);
  f(kAlways, "reason", x.reason);
  f(kAlways, "witness", x.witness);
  f(kAlways, "run_folder", x.run_folder);
  f(kAlways, "history_hash", x.history_hash);
  f(kAlways, "rerun", x.rerun);
  f(kAlways, "canary_of", x.control_for,
    "for a negative control: the guarantee that it must violate", json_form(Guarantee()));
  f.derived(
      kRequired, "word", [&] { return x.status(); }, "verdict",
      described_as(
          R"({"enum": ["valid", "invalid", "unknown", "vacuous", "blocked", "failed", "not played"]})"));
  f(kAlways, "seed", x.seed);
  f(kAlways, "operations", x, "", RecordForm{operation_fields});
  f.derived(
      kAlways, "bit", [&] { return by_kind(x, &FaultTally::took_effect); },
      "faults that took effect, per kind");
  f.derived(kAlways, "healed", [&] { return by_kind(x, &FaultTally::healed); });
  f.through(
      kAlways, "clauses", [&] { return clauses_value(x); },
      [&](const Value& stored) { take_clauses(stored, x); },
      "by guarantee: verdict, check and reason",
      described_as(R"({"type": "object", "additionalProperties": {
                "type": "array", "items": {"type": "string"}, "minItems": 3, "maxItems": 3}})"));
  f(kAlways, "coverage", x.coverage);
  f(kIfSet, "spaces", x.spaces, "per enumerated space, how often each known item was covered",
    kSpacesForm);
  f(kIfSet, "extent", x.extent, "how old and full the cluster became", RecordForm{extent_fields});
  f(kIfSet, "growth", x.growth, "resources of nodes that kept growing");
  f(kIfSet, "programs", x.programs, "that its nodes ran, each as its name and hash");
  f.derived(
      kIfSet, "ext4_repeat_of",
      [&] { return control && control->control == Control::kExt4 ? control->of : ""; },
      "the test case whose failure this run tries to show on ext4");
  f(kIfSet, "planted", x.planted,
    "by kind, whether an error that was planted in its history was detected",
    RecordForm{planted_fields});
  f(kAlways, "nodes", x.nodes);
  f(kAlways, "elapsed_ms", x.elapsed_ms, "", kMilliseconds);
  if (f.wants(x.took_ms > 0)) f(kAlways, "took_ms", x.took_ms, "", kMilliseconds);
  if (f.wants(x.cpu_ms > 0))
    f(kAlways, "cpu_ms", x.cpu_ms, "of the run's processes on the control node", kMilliseconds);
  add_requirements(f, x.requirements);
  f(kAlways, "rechecked", x.rechecked);
  f(kIfSet, "lost_host", x.lost_host);
  if (f.wants(!x.evidence.findings.empty())) {
    f.derived(kAlways, "fingerprints", [&] { return fingerprints(x.evidence.findings); });
    f.derived(kAlways, "fully_checked", [&] { return x.evidence.completion < Status::kUnknown; });
  }
  f(kAlways, "evidence", x.evidence, "what the assessment takes from this run");
  f(kIfSet, "earlier_attempts", x.earlier_attempts, "of the same form, oldest first",
    ListForm{described_as(R"({"type": "object"})")});
  if (f.source() != nullptr) take_released(*f.source(), x);
}

}  // namespace
}  // namespace cell_form

void add_requirements(JsonFields& f, RequirementResults& x) {
  f.through(
      FieldPresence::kIfSet, "requirements", [&] { return requirements_to_value(x); },
      [&](const Value& stored) { x = requirements_from_value(stored); }, "",
      described_as(
          R"({"type": "array", "items": {"type": "object", "required": ["require", "met", "value", "bound"]}})"));
}

void fields(JsonFields& f, CertificateCell& x) { cell_form::cell_fields(f, x); }

Value cell_to_value(const CertificateCell& cell) { return PlainForm().write(cell); }
CertificateCell cell_from_value(const Value& value) { return read_json_as<CertificateCell>(value); }
Value cell_schema() { return PlainForm().schema(CertificateCell()); }

}  // namespace assay
