#include "results/certificate.h"

#include <algorithm>

#include "results/assessment/released.h"
#include "results/evidence_json.h"
#include "results/json_lists.h"
#include "results/text_map.h"

namespace assay {
namespace {

Value numbers(const std::map<std::string, int64_t>& map) {
  Value::Object members;
  for (const auto& [name, number] : map) members.emplace_back(Symbol(name), Value(number));
  return Value::object(std::move(members));
}
std::map<std::string, int64_t> numbers_in(const Value& object) {
  std::map<std::string, int64_t> map;
  if (!object.is_object()) return map;
  for (const auto& [name, number] : object.as_object())
    if (number.is_int()) map[std::string(name.text())] = number.as_int();
  return map;
}

std::string text_in(const Value& object, const char* name) {
  return std::string(object.text_or(name, ""));
}

using Members = Value::Object;
void put(Members& members, const char* name, Value value) {
  members.emplace_back(Symbol(name), std::move(value));
}

Status status_in(const Value& word) {
  return parse_status(word.is_string() ? word.as_text() : "").value_or(Status::kFailed);
}

Value clause_value(const Certificate& certificate, const GuaranteeResult& row) {
  const GuaranteeInfo& info = info_of(row.guarantee);
  const std::string id = row_id(row.guarantee, row.level);
  const auto expected = certificate.expected.find(row.guarantee);
  Members members;
  for (const auto& [name, text] :
       {std::pair<const char*, std::string_view>{"id", id}, {"title", info.title}, {"passage", info.passage},
        {"level", row.level}, {"word", to_string(row.status)},
        {"expected", expected == certificate.expected.end() ? "" : to_string(expected->second)},
        {"check", row.check}, {"reason", row.reason}, {"cell", row.test_case}, {"run_folder", row.run_folder}})
    put(members, name, Value(text));
  put(members, "accepted", Value(row.accepted));
  put(members, "cells", Value(row.runs));
  put(members, "operations", Value(row.operations));
  put(members, "faults_bit", Value(row.faults_took_effect));
  put(members, "recoveries", Value(row.faults_healed));
  put(members, "checks", list_to_value(row.checks));
  put(members, "threats", list_to_value(row.faults, [](const RequiredFaultResult& required) {
        return Value::object({{Symbol("fault"), Value(required_fault_name(required.fault))},
                              {Symbol("bit"), Value(required.took_effect)},
                              {Symbol("excluded"), Value(required.untestable ? "not possible here" : "")}});
      }));
  put(members, "not_exercised", list_to_value(limits_of(certificate, row.guarantee)));
  return Value::object(std::move(members));
}

GuaranteeResult clause_in(const Value& value, Guarantee guarantee) {
  GuaranteeResult row{.guarantee = guarantee, .level = text_in(value, "level"), .status = status_in(value["word"]),
                      .accepted = value.bool_or("accepted", false), .reason = text_in(value, "reason"),
                      .check = text_in(value, "check"), .test_case = text_in(value, "cell"),
                      .run_folder = text_in(value, "run_folder"), .runs = value.int_or("cells", 0),
                      .operations = value.int_or("operations", 0), .faults_took_effect = value.int_or("faults_bit", 0),
                      .faults_healed = value.int_or("recoveries", 0), .checks = texts_in(value["checks"])};
  for (const Value& threat : items_in(value["threats"]))
    if (const auto fault = parse_required_fault(threat.text_or("fault", "")))
      row.faults.push_back({*fault, threat.int_or("bit", 0), !threat.text_or("excluded", "").empty()});
  return row;
}

Value planned_to_value(const PlannedCase& planned) {
  Members members;
  put(members, "id", Value(planned.id));
  put(members, "target", Value(planned.target));
  if (planned.control_for) put(members, "canary_of", Value(info_of(*planned.control_for).id));
  if (planned.beyond_claims) put(members, "beyond_claims", Value(true));
  if (!planned.settings.empty()) put(members, "settings", text_map_to_value(planned.settings));
  if (!planned.members.empty()) put(members, "for", list_to_value(planned.members));
  return Value::object(std::move(members));
}

std::vector<PlannedCase> planned_in(const Value& list) {
  std::vector<PlannedCase> planned;
  for (const Value& item : items_in(list))
    planned.push_back({text_in(item, "id"), text_in(item, "target"), parse_guarantee(item.text_or("canary_of", "")),
                       item.bool_or("beyond_claims", false), text_map_from_value(item["settings"]), texts_in(item["for"])});
  return planned;
}

Value budget_to_value(const CertificateBudget& budget) {
  Members members;
  put(members, "time_ms", Value(to_ms(budget.time)));
  put(members, "left_out", list_to_value(budget.left_out));
  if (budget.needed > Nanos{}) put(members, "needed_ms", Value(to_ms(budget.needed)));
  return Value::object(std::move(members));
}

constexpr std::string_view kStopCauseNames[] = {"none", "max-time", "fail-fast", "signal", "full-disk", "lost-host", "no-start"};

Value stop_to_value(const SuiteStop& stop) {
  Members members;
  put(members, "cause", Value(kStopCauseNames[static_cast<size_t>(stop.cause)]));
  if (stop.after > Nanos{}) put(members, "after_ms", Value(to_ms(stop.after)));
  if (stop.planned > Nanos{}) put(members, "planned_ms", Value(to_ms(stop.planned)));
  return Value::object(std::move(members));
}

std::optional<SuiteStop> stop_in(const Value& value) {
  const auto* name = std::ranges::find(kStopCauseNames, value.text_or("cause", ""));
  if (name == std::end(kStopCauseNames)) return std::nullopt;
  return SuiteStop{static_cast<StopCause>(name - kStopCauseNames), milliseconds(value.int_or("after_ms", 0)),
                   milliseconds(value.int_or("planned_ms", 0))};
}

// A certificate of an earlier release has its obligations only in its rows. It accepted every fault
// that was not possible, and named a test case after any token kind but the usual one.
void recover_obligations(Certificate& certificate) {
  for (const GuaranteeResult& row : certificate.assessment.actual.guarantees) {
    Obligation& obligation = certificate.obligations.guarantees.emplace_back(Obligation{row.guarantee});
    if (row.status == Status::kNotClaimed) obligation.not_claimed = "the store does not claim it";
    obligation.checks.emplace(info_of(row.guarantee).id);
    for (const RequiredFaultResult& required : row.faults) {
      obligation.faults.push_back(required.fault);
      if (!required.untestable) continue;
      certificate.untestable.reasons[required.fault] = "not possible here";
      certificate.untestable.accepted.insert(required.fault);
    }
  }
  std::vector<std::string>& kinds = certificate.obligations.token_kinds = {""};
  for (const CertificateCell& cell : certificate.cells) {
    if (cell.token_kind.empty() || std::ranges::count(kinds, cell.token_kind) > 0) continue;
    (cell.id.ends_with(cell.token_kind) ? kinds.emplace_back() : kinds.front()) = cell.token_kind;
  }
}

}  // namespace

Value spaces_to_value(const CoveredSpaces& spaces) {
  Value::Object members;
  for (const auto& [name, items] : spaces) members.emplace_back(Symbol(name), numbers(items));
  return Value::object(std::move(members));
}

CoveredSpaces spaces_from_value(const Value& value) {
  CoveredSpaces spaces;
  if (value.is_object())
    for (const auto& [name, items] : value.as_object()) spaces[std::string(name.text())] = numbers_in(items);
  return spaces;
}

Value cell_to_value(const CertificateCell& cell) {
  Members members;
  for (const auto& [name, text] : {std::pair{"id", &cell.id}, {"key", &cell.key},
                                   {"target", &cell.target}, {"workload", &cell.workload},
                                   {"faults", &cell.faults},
                                   {"token_kind", &cell.token_kind}, {"reason", &cell.reason},
                                   {"witness", &cell.witness}, {"run_folder", &cell.run_folder},
                                   {"history_hash", &cell.history_hash}, {"rerun", &cell.rerun}})
    put(members, name, Value(*text));
  put(members, "canary_of", Value(cell.control_for ? info_of(*cell.control_for).id : ""));
  put(members, "word", Value(to_string(cell.status())));
  put(members, "seed", Value(static_cast<int64_t>(cell.seed)));
  put(members, "operations", Value::object({{Symbol("ok"), Value(cell.ok)},
                                            {Symbol("fail"), Value(cell.fail)},
                                            {Symbol("info"), Value(cell.info)}}));
  std::map<std::string, int64_t> took_effect, healed;
  for (const FaultTally& tally : cell.evidence.faults) {
    took_effect[tally.kind] = tally.took_effect;
    healed[tally.kind] = tally.healed;
  }
  put(members, "bit", numbers(took_effect));
  put(members, "healed", numbers(healed));
  Members clauses;
  for (const auto& [guarantee, said] : cell.clauses)
    clauses.emplace_back(Symbol(info_of(guarantee).id),
                         Value::array({Value(to_string(said.status)), Value(said.check), Value(said.reason)}));
  put(members, "clauses", Value::object(std::move(clauses)));
  put(members, "coverage", numbers(cell.coverage));
  if (!cell.spaces.empty()) put(members, "spaces", spaces_to_value(cell.spaces));
  Value::Object extent;
  for (const auto& [name, member] : kExtentMembers)
    if (cell.extent.*member > 0) put(extent, name, cell.extent.*member);
  if (!extent.empty()) put(members, "extent", Value::object(std::move(extent)));
  if (!cell.growth.empty()) put(members, "growth", list_to_value(cell.growth));
  if (const auto& run = cell.evidence.purpose.control_run; run && run->control == Control::kExt4)
    put(members, "ext4_repeat_of", Value(run->of));
  Members planted;
  for (const auto& [kind, detected] : cell.planted) planted.emplace_back(Symbol(to_string(kind)), detected);
  if (!planted.empty()) put(members, "planted", Value::object(std::move(planted)));
  put(members, "nodes", Value(cell.nodes));
  put(members, "elapsed_ms", Value(cell.elapsed_ms));
  if (cell.took_ms > 0) put(members, "took_ms", Value(cell.took_ms));
  if (cell.cpu_ms > 0) put(members, "cpu_ms", Value(cell.cpu_ms));
  if (!cell.requirements.empty()) put(members, "requirements", requirements_to_value(cell.requirements));
  put(members, "rechecked", Value(cell.rechecked));
  if (!cell.lost_host.empty()) put(members, "lost_host", Value(cell.lost_host));
  if (!cell.evidence.findings.empty() && !cell.released_evidence) {
    put(members, "fingerprints", list_to_value(fingerprints(cell.evidence.findings)));
    put(members, "fully_checked", Value(cell.evidence.completion < Status::kUnknown));
  }
  if (!cell.released_evidence) put(members, "evidence", evidence_to_value(cell.evidence));
  Value::Array earlier;
  for (const CertificateCell& attempt : cell.earlier_attempts) earlier.push_back(cell_to_value(attempt));
  if (!earlier.empty()) put(members, "earlier_attempts", Value::array(std::move(earlier)));
  return Value::object(std::move(members));
}

CertificateCell cell_from_value(const Value& value) {
  CertificateCell cell;
  for (const auto& [name, text] : {std::pair{"id", &cell.id}, {"key", &cell.key},
                                   {"target", &cell.target}, {"workload", &cell.workload},
                                   {"faults", &cell.faults},
                                   {"token_kind", &cell.token_kind}, {"reason", &cell.reason},
                                   {"witness", &cell.witness}, {"run_folder", &cell.run_folder},
                                   {"history_hash", &cell.history_hash}, {"rerun", &cell.rerun}})
    *text = text_in(value, name);
  cell.seed = static_cast<uint64_t>(value.int_or("seed", 0));
  cell.ok = value["operations"].int_or("ok", 0);
  cell.fail = value["operations"].int_or("fail", 0);
  cell.info = value["operations"].int_or("info", 0);
  cell.control_for = parse_guarantee(value.text_or("canary_of", ""));
  cell.coverage = numbers_in(value["coverage"]);
  cell.spaces = spaces_from_value(value["spaces"]);
  for (const auto& [name, member] : kExtentMembers)
    cell.extent.*member = std::clamp<int64_t>(value["extent"].int_or(name, 0), 0, int64_t{1} << 42);
  cell.growth = texts_in(value["growth"]);
  for (size_t kind = 0; kind < std::size(kPlantedKindNames); ++kind)
    if (const Value& detected = value["planted"][kPlantedKindNames[kind]]; detected.is_bool())
      cell.planted[static_cast<PlantedKind>(kind)] = detected.as_bool();
  cell.nodes = value.int_or("nodes", 0);
  cell.elapsed_ms = value.int_or("elapsed_ms", 0);
  cell.took_ms = value.int_or("took_ms", 0);
  cell.cpu_ms = value.int_or("cpu_ms", 0);
  cell.requirements = requirements_from_value(value["requirements"]);
  cell.lost_host = value.text_or("lost_host", "");
  cell.rechecked = value.bool_or("rechecked", false);
  if (value["earlier_attempts"].is_array())
    for (const Value& attempt : value["earlier_attempts"].as_array())
      cell.earlier_attempts.push_back(cell_from_value(attempt));
  if (value["clauses"].is_object()) {
    for (const auto& [id, said] : value["clauses"].as_object()) {
      const auto texts = texts_in(said);
      if (const auto guarantee = parse_guarantee(id.text()); guarantee && texts.size() == 3)
        cell.clauses[*guarantee] = {status_in(texts[0]), texts[1], texts[2]};
    }
  }
  cell.released_evidence = !value["evidence"].is_object();
  cell.evidence = cell.released_evidence ? released_evidence(status_in(value["word"]), cell.clauses)
                                         : evidence_from_value(value["evidence"]);
  if (value["ext4_repeat_of"].is_string())
    cell.evidence.purpose.control_run = {Control::kExt4, text_in(value, "ext4_repeat_of")};
  if (cell.released_evidence)
    for (const auto& [kind, count] : numbers_in(value["bit"]))
      cell.evidence.faults.push_back(released_tally(kind, count, value["healed"].int_or(kind, 0)));
  return cell;
}

std::vector<const CertificateCell*> CertificateCell::attempts() const {
  std::vector<const CertificateCell*> all;
  all.reserve(earlier_attempts.size() + 1);
  for (const CertificateCell& attempt : earlier_attempts) all.push_back(&attempt);
  all.push_back(this);
  return all;
}

std::map<std::string, int64_t> total_coverage(const std::vector<CertificateCell>& cells) {
  std::map<std::string, int64_t> total;
  for (const CertificateCell& cell : cells) {
    if (cell.control_for) continue;
    for (const CertificateCell* attempt : cell.attempts())
      for (const auto& [situation, count] : attempt->coverage) total[situation] += count;
  }
  return total;
}

CoveredSpaces total_spaces(const std::vector<CertificateCell>& cells) {
  CoveredSpaces total;
  for (const CertificateCell& cell : cells) {
    if (cell.control_for) continue;
    for (const CertificateCell* attempt : cell.attempts())
      for (const auto& [name, items] : attempt->spaces)
        for (const auto& [item, count] : items) total[name][item] += count;
  }
  return total;
}

Value certificate_to_value(const Certificate& certificate) {
  Members members;
  put(members, "format", Value("assay-certificate"));
  put(members, "version", Value(1));
  if (certificate.simulated) put(members, "backend", Value("sim"));
  put(members, "word", Value(to_string(certificate.verdict())));
  put(members, "verdict", Value(to_string(certificate.verdict())));  // as a run calls it
  put(members, "sentence", Value(certificate.assessment.actual.reason));
  put(members, "apart_from_known", Value(to_string(certificate.assessment.apart_from_known.verdict)));
  if (!certificate.label.empty()) put(members, "label", Value(certificate.label));
  Members nights;
  for (const auto& [space, so_far] : certificate.nights)
    nights.emplace_back(Symbol(space), Value::object({{Symbol("covered"), so_far.covered}, {Symbol("new"), list_to_value(so_far.first_covered)}}));
  if (!nights.empty()) put(members, "nights", Value::object(std::move(nights)));
  put(members, "honest", Value(confidence_bound(certificate)));
  for (const auto& [name, text] :
       {std::pair{"target", &certificate.target}, {"profile", &certificate.profile},
        {"contract", &certificate.contract}, {"assay", &certificate.assay_version},
        {"started", &certificate.started}, {"host", &certificate.host},
        {"shard", &certificate.shard}})
    put(members, name, Value(*text));
  put(members, "seed", Value(static_cast<int64_t>(certificate.seed)));
  put(members, "settings", text_map_to_value(certificate.settings));
  if (!certificate.store_version.empty()) put(members, "store_version", Value(certificate.store_version));
  if (!certificate.default_settings.empty())
    put(members, "default_settings", text_map_to_value(certificate.default_settings));
  Value::Array binaries;
  for (const auto& [name, hash] : certificate.binaries)
    binaries.push_back(Value::object({{Symbol("name"), Value(name)}, {Symbol("hash"), Value(hash)}}));
  put(members, "binaries", Value::array(std::move(binaries)));
  if (!certificate.requirements.empty()) put(members, "requirements", requirements_to_value(certificate.requirements));
  if (certificate.rules >= CertificateRules::kInventory)
    put(members, "inventory", inventory_to_value(certificate.assessment.actual.inventory));
  put(members, "exclusions", list_to_value(certificate.inventory.exclusions()));
  std::vector<std::string> limits;
  for (const Obligation& obligation : certificate.obligations.guarantees)
    for (const std::string& limit : limits_of(certificate, obligation.guarantee))
      limits.push_back(std::string(info_of(obligation.guarantee).id) + ": " + limit);
  put(members, "not_exercised", list_to_value(limits));
  put(members, "untested_claims",
      list_to_value(certificate.untestable.reasons, [](const auto& entry) { return property_under(entry.first); }));
  put(members, "coverage", numbers(total_coverage(certificate.cells)));
  if (const CoveredSpaces spaces = total_spaces(certificate.cells); !spaces.empty())
    put(members, "spaces", spaces_to_value(spaces));
  Members packages;
  for (const auto& [name, count] : certificate.code_coverage)
    packages.emplace_back(Symbol(name), numbers({{"functions", count.all}, {"reached", count.reached}}));
  if (!packages.empty()) put(members, "code_coverage", Value::object(std::move(packages)));
  if (const auto roles = certificate.inventory.unmapped_roles(); !roles.empty())
    put(members, "unmapped_roles", list_to_value(roles));
  put(members, "rules", Value(static_cast<int>(certificate.rules)));
  const Assessment& assessment = certificate.assessment;
  if (const auto all = assessment.actual.reservations(); !all.empty()) put(members, "reservations", list_to_value(all));
  if (!certificate.unmatched_names.empty()) put(members, "unmatched_names", list_to_value(certificate.unmatched_names));
  put(members, "failures", failures_to_value(assessment.failures));
  if (const auto& failures = certificate.assessment.new_failures; !failures.empty())
    put(members, "new_failures", list_to_value(failures, [](const Failure& failure) {
          return Value::object({{Symbol("title"), Value(failure.symptoms.front().title())},
                                {Symbol("fingerprints"), list_to_value(failure.fingerprints)},
                                {Symbol("run_folder"), Value(failure.runs.front().run_folder)}});
        }));
  put(members, "excuses", list_to_value(assessment.excuses, [](const RunExcuse& one) {
        Members excuse = excuse_to_value(one.excuse).as_object();
        put(excuse, "cell", Value(one.test_case));
        put(excuse, "run_folder", Value(one.run_folder));
        return Value::object(std::move(excuse));
      }));
  std::vector<RunExcuse> warnings = assessment.excuses;
  std::erase_if(warnings, [](const RunExcuse& one) { return one.excuse.cause != ExcuseCause::kPosixNames; });
  put(members, "warnings", list_to_value(warnings, [](const RunExcuse& warning) {
        return Value::object({{Symbol("cell"), Value(warning.test_case)},
                              {Symbol("fingerprint"), Value(warning.fingerprint)},
                              {Symbol("witness"), Value(warning.excuse.observation)}});
      }));
  if (certificate.planned) put(members, "planned", list_to_value(*certificate.planned, planned_to_value));
  if (certificate.budget.time > Nanos{}) put(members, "budget", budget_to_value(certificate.budget));
  if (certificate.budget.stop) put(members, "stop", stop_to_value(*certificate.budget.stop));
  put(members, "obligations", obligations_to_value(certificate.obligations));
  put(members, "untestable_faults", untestable_to_value(certificate.untestable));
  put(members, "clauses", list_to_value(assessment.actual.guarantees,
                                        [&](const GuaranteeResult& row) { return clause_value(certificate, row); }));
  put(members, "cells", list_to_value(certificate.cells, cell_to_value));
  return Value::object(std::move(members));
}

Result<Certificate> certificate_from_value(const Value& value, const std::string& name) {
  if (text_in(value, "format") != "assay-certificate")
    return input_error(name + ":1:1: expected a certificate (format \"assay-certificate\"), found " +
                       (value.is_object() ? value["format"].to_json() : value.to_json()));
  if (value.int_or("version", 0) != 1)
    return input_error(name + ": expected version 1, found " + value["version"].to_json());
  Certificate certificate;
  for (const auto& [member, text] :
       {std::pair{"target", &certificate.target}, {"profile", &certificate.profile},
        {"contract", &certificate.contract}, {"assay", &certificate.assay_version},
        {"started", &certificate.started}, {"host", &certificate.host},
        {"shard", &certificate.shard}})
    *text = text_in(value, member);
  certificate.simulated = text_in(value, "backend") == "sim";
  certificate.seed = static_cast<uint64_t>(value.int_or("seed", 0));
  certificate.settings = text_map_from_value(value["settings"]);
  certificate.label = text_in(value, "label");
  certificate.store_version = text_in(value, "store_version");
  certificate.default_settings = text_map_from_value(value["default_settings"]);
  if (value["binaries"].is_array())
    for (const Value& binary : value["binaries"].as_array())
      certificate.binaries.emplace_back(text_in(binary, "name"), text_in(binary, "hash"));
  certificate.rules = static_cast<CertificateRules>(value.int_or("rules", 1));
  certificate.requirements = requirements_from_value(value["requirements"]);
  certificate.inventory = value["inventory"].is_object()
                              ? inventory_from_value(value["inventory"])
                              : Inventory::from_lists(texts_in(value["exclusions"]), texts_in(value["unmapped_roles"]));
  if (value["planned"].is_array()) certificate.planned = planned_in(value["planned"]);
  const Value& budget = value["budget"];
  certificate.budget = {milliseconds(budget.int_or("time_ms", 0)), texts_in(budget["left_out"]),
                        milliseconds(budget.int_or("needed_ms", 0)), stop_in(value["stop"])};
  Conclusion& conclusion = certificate.assessment.actual;
  conclusion = {status_in(value["word"]), text_in(value, "sentence"), {}, certificate.inventory, texts_in(value["reservations"])};
  for (const Value& clause : items_in(value["clauses"])) {
    const auto guarantee = parse_guarantee(clause.text_or("id", ""));
    if (!guarantee) return input_error(name + ": expected the id of a guarantee, found " + clause["id"].to_json());
    conclusion.guarantees.push_back(clause_in(clause, *guarantee));
    if (const auto expected = parse_status(clause.text_or("expected", ""))) certificate.expected[*guarantee] = *expected;
  }
  certificate.assessment.apart_from_known = conclusion;
  for (const Value& cell : items_in(value["cells"])) certificate.cells.push_back(cell_from_value(cell));
  if (certificate.rules >= CertificateRules::kObligations) {
    certificate.obligations = obligations_from_value(value["obligations"]);
    certificate.untestable = untestable_from_value(value["untestable_faults"]);
  } else {
    recover_obligations(certificate);
  }
  return certificate;
}

}  // namespace assay
