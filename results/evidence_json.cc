#include "results/evidence_json.h"

#include <algorithm>

#include "results/assessment/symptom.h"
#include "results/json_lists.h"
#include "results/text_map.h"

namespace assay {
namespace {

// Leaves out nulls, so that absent times and empty lists take no room.
Value sparse_object(std::initializer_list<std::pair<const char*, Value>> members) {
  Value::Object object;
  for (const auto& [name, value] : members)
    if (!value.is_null() && value != Value("") && value != Value::array({}))
      object.emplace_back(Symbol(name), value);
  return Value::object(std::move(object));
}

Value time_or_null(Nanos time) { return time == kNever ? Value() : Value(time.count); }
Nanos time_member(const Value& object, const char* name) {
  return Nanos{object.int_or(name, kNever.count)};
}
std::string text_member(const Value& object, const char* name) {
  return std::string(object.text_or(name, ""));
}
// A word that is not understood must not pass for a good one.
Status status_member(const Value& object, const char* name) {
  return parse_status(object.text_or(name, "")).value_or(Status::kFailed);
}

template <typename Set, typename Parse>
Set parsed_names(const Value& list, const Parse& parse) {
  Set all;
  for (const std::string& name : texts_in(list))
    if (const auto item = parse(name)) all.insert(all.end(), *item);
  return all;
}

std::set<std::string> text_set(const Value& list) {
  const std::vector<std::string> texts = texts_in(list);
  return {texts.begin(), texts.end()};
}

std::string_view guarantee_id(Guarantee guarantee) { return info_of(guarantee).id; }

Value finding_value(const RunFinding& finding) {
  return sparse_object({{"word", to_string(finding.status)},
                        {"fingerprint", finding.fingerprint},
                        {"released", finding.released},
                        {"consequence", finding.consequence},
                        {"violates", list_to_value(finding.violates, guarantee_id)},
                        {"suspects", list_to_value(finding.suspects, guarantee_id)},
                        {"check", finding.check},
                        {"witness", finding.witness},
                        {"time", time_or_null(finding.time)},
                        {"in_list", finding.in_list ? Value(true) : Value()},
                        {"part", finding.consequence ? symptom_of(finding).part : ""}});
}

RunFinding finding_in(const Value& value) {
  return {.status = status_member(value, "word"),
          .fingerprint = text_member(value, "fingerprint"),
          .released = text_member(value, "released"),
          .consequence = value.bool_or("consequence", false),
          .violates = parsed_names<GuaranteeSet>(value["violates"], parse_guarantee),
          .suspects = parsed_names<GuaranteeSet>(value["suspects"], parse_guarantee),
          .check = text_member(value, "check"),
          .witness = text_member(value, "witness"),
          .time = time_member(value, "time"),
          .variant = text_member(value, "part"),
          .in_list = value.bool_or("in_list", false)};
}

Value power_losses_value(const PowerLosses& losses) {
  if (losses.first_modelled == kNever && losses.outside.empty()) return {};
  return sparse_object({{"first_modelled", time_or_null(losses.first_modelled)},
                        {"first_posix_only", time_or_null(losses.first_posix_only)},
                        {"outside", list_to_value(losses.outside)}});
}

PowerLosses power_losses_in(const Value& value) {
  return {time_member(value, "first_modelled"), time_member(value, "first_posix_only"),
          text_set(value["outside"])};
}

Value incidents_value(const Incidents& incidents) {
  if (incidents == Incidents{}) return {};
  Value::Object exits;
  for (const auto& [fault, count] : incidents.exits) exits.emplace_back(Symbol(fault), count);
  const auto failed_action = [](const auto& one) {
    return sparse_object(
        {{"action", one.first}, {"calls", one.second.first}, {"last", one.second.second}});
  };
  return sparse_object(
      {{"requests", incidents.requests},
       {"errors", incidents.errors},
       {"client_failures", incidents.client_failures},
       {"exits", Value::object(std::move(exits))},
       {"failed_actions", list_to_value(incidents.failed_actions, failed_action)}});
}

Incidents incidents_from_value(const Value& value) {
  Incidents incidents{value.int_or("requests", 0), value.int_or("errors", 0),
                      value.int_or("client_failures", 0)};
  if (value["exits"].is_object())
    for (const auto& [fault, count] : value["exits"].as_object())
      if (count.is_int()) incidents.exits.emplace(fault.text(), count.as_int());
  for (const Value& one : items_in(value["failed_actions"]))
    incidents.failed_actions[text_member(one, "action")] = {one.int_or("calls", 0),
                                                            text_member(one, "last")};
  return incidents;
}

}  // namespace

Value anomalies_to_value(const std::vector<Anomaly>& anomalies) {
  return list_to_value(anomalies, [](const Anomaly& anomaly) {
    return sparse_object({{"variant", anomaly.variant},
                          {"begin", time_or_null(anomaly.begin)},
                          {"end", time_or_null(anomaly.end)},
                          {"keys", list_to_value(anomaly.keys)},
                          {"nodes", list_to_value(anomaly.nodes)},
                          {"in_list", anomaly.in_list ? Value(true) : Value()}});
  });
}

std::vector<Anomaly> anomalies_from_value(const Value& value) {
  std::vector<Anomaly> anomalies;
  for (const Value& item : items_in(value))
    anomalies.push_back({text_member(item, "variant"), time_member(item, "begin"),
                         time_member(item, "end"), texts_in(item["keys"]), texts_in(item["nodes"]),
                         item.bool_or("in_list", false)});
  return anomalies;
}

Value tallies_to_value(const std::vector<FaultTally>& tallies) {
  return list_to_value(tallies, [](const FaultTally& tally) {
    return sparse_object({{"kind", tally.kind},
                          {"effect", to_string(tally.effect)},
                          {"took_effect", tally.took_effect},
                          {"healed", tally.healed},
                          {"first", time_or_null(tally.first)},
                          {"spared", list_to_value(tally.spared)}});
  });
}

std::vector<FaultTally> tallies_from_value(const Value& value) {
  std::vector<FaultTally> tallies;
  for (const Value& item : items_in(value))
    tallies.push_back({text_member(item, "kind"),
                       parse_fault_effect(item.text_or("effect", "")).value_or(FaultEffect::kOther),
                       item.int_or("took_effect", 0), item.int_or("healed", 0),
                       time_member(item, "first"), texts_in(item["spared"])});
  return tallies;
}

Value excuse_to_value(const Excuse& excuse) {
  return sparse_object({{"cause", to_string(excuse.cause)},
                        {"observation", excuse.observation},
                        {"evidence", excuse.evidence}});
}

std::vector<Excuse> excuses_from_value(const Value& value) {
  std::vector<Excuse> excuses;
  for (const Value& item : items_in(value))
    excuses.push_back({parse_excuse_cause(item.text_or("cause", "")).value_or(ExcuseCause::kHost),
                       text_member(item, "observation"), text_member(item, "evidence")});
  return excuses;
}

Value evidence_to_value(const RunEvidence& evidence) {
  const auto& control = evidence.purpose.control_run;
  const auto& crashes = evidence.purpose.tracer_crashes;
  const auto effect_name = [](FaultEffect effect) { return to_string(effect); };
  return sparse_object(
      {{"completion", to_string(evidence.completion)},
       {"reason", evidence.completion == Status::kValid ? "" : evidence.reason},
       {"checks", text_map_to_value(evidence.checks)},
       {"faults", tallies_to_value(evidence.faults)},
       {"exercised", list_to_value(evidence.exercised, std::mem_fn(&ItemId::text))},
       {"power_losses", power_losses_value(evidence.power_losses)},
       {"incidents", incidents_value(evidence.incidents)},
       {"findings", list_to_value(evidence.findings, finding_value)},
       {"excuses", list_to_value(evidence.excuses, excuse_to_value)},
       {"unchecked", list_to_value(evidence.unchecked, unchecked_to_value)},
       {"planned_checks", list_to_value(evidence.purpose.checks)},
       {"planned_faults", list_to_value(evidence.purpose.faults, effect_name)},
       {"beyond_claims", evidence.purpose.beyond_claims},
       {"repeats_failure", evidence.purpose.repeats_failure ? Value(true) : Value()},
       {"control", control ? Value(kControlNames[static_cast<size_t>(control->control)]) : Value()},
       {"control_of", control ? Value(control->of) : Value()},
       {"packed",
        evidence.purpose.packed.empty() ? Value() : list_to_value(evidence.purpose.packed)},
       {"broken_by_tracer", crashes ? Value(true) : Value()},
       {"tracer_crashes", crashes ? list_to_value(*crashes) : Value()}});
}

RunEvidence evidence_from_value(const Value& value) {
  RunEvidence evidence{
      .completion = status_member(value, "completion"),
      .reason = text_member(value, "reason"),
      .checks = text_map_from_value(value["checks"]),
      .faults = tallies_from_value(value["faults"]),
      .exercised = parsed_names<ItemSet>(value["exercised"], parse_item_id),
      .power_losses = power_losses_in(value["power_losses"]),
      .incidents = incidents_from_value(value["incidents"]),
      .purpose = {text_set(value["planned_checks"]),
                  parsed_names<std::set<FaultEffect>>(value["planned_faults"], parse_fault_effect),
                  value.bool_or("beyond_claims", false), value.bool_or("repeats_failure", false)}};
  if (const auto* name = std::ranges::find(kControlNames, value.text_or("control", ""));
      name != std::end(kControlNames))
    evidence.purpose.control_run = {static_cast<Control>(name - kControlNames),
                                    text_member(value, "control_of")};
  if (value.bool_or("broken_by_tracer", false))
    evidence.purpose.tracer_crashes = text_set(value["tracer_crashes"]);
  evidence.purpose.packed = text_set(value["packed"]);
  evidence.excuses = excuses_from_value(value["excuses"]);
  for (const Value& item : items_in(value["unchecked"]))
    evidence.unchecked.push_back(unchecked_from_value(item));
  for (const Value& item : items_in(value["findings"]))
    evidence.findings.push_back(finding_in(item));
  return evidence;
}

Value obligations_to_value(const Obligations& obligations) {
  const auto obligation_value = [](const Obligation& obligation) {
    return sparse_object({{"id", guarantee_id(obligation.guarantee)},
                          {"not_claimed", obligation.not_claimed},
                          {"level", obligation.level},
                          {"checks", list_to_value(obligation.checks)},
                          {"faults", list_to_value(obligation.faults, required_fault_name)},
                          {"untestable", obligation.untestable},
                          {"shards", list_to_value(obligation.shards)}});
  };
  return sparse_object({{"guarantees", list_to_value(obligations.guarantees, obligation_value)},
                        {"token_kinds", list_to_value(obligations.token_kinds)},
                        {"ordered_revisions", obligations.ordered_revisions}});
}

Obligations obligations_from_value(const Value& value) {
  Obligations obligations{.token_kinds = texts_in(value["token_kinds"]),
                          .ordered_revisions = value.bool_or("ordered_revisions", false)};
  for (const Value& item : items_in(value["guarantees"]))
    if (const auto guarantee = parse_guarantee(item.text_or("id", "")))
      obligations.guarantees.push_back(
          {*guarantee, text_member(item, "not_claimed"), text_member(item, "level"),
           text_set(item["checks"]),
           parsed_names<std::vector<FaultEffect>>(item["faults"], parse_required_fault),
           text_member(item, "untestable"), texts_in(item["shards"])});
  return obligations;
}

Value inventory_to_value(const Inventory& inventory) {
  const auto item_value = [](const InventoryItem& one) {
    return sparse_object({{"id", one.id.text()},
                          {"status", to_string(one.status)},
                          {"declared", one.declared},
                          {"reason", one.reason},
                          {"needs", one.needs},
                          {"asked", one.asked ? Value(true) : Value()}});
  };
  return Value::object({{Symbol("binding"), inventory.binding},
                        {Symbol("items"), list_to_value(inventory.items, item_value)}});
}

Inventory inventory_from_value(const Value& value) {
  Inventory inventory{.binding = value.bool_or("binding", false)};
  for (const Value& stored : items_in(value["items"])) {
    const auto id = parse_item_id(stored.text_or("id", ""));
    if (!id) continue;
    InventoryItem one{.id = *id,
                      .declared = stored.bool_or("declared", false),
                      .reason = text_member(stored, "reason"),
                      .needs = text_member(stored, "needs"),
                      .asked = stored.bool_or("asked", false)};
    for (const ItemStatus status :
         {ItemStatus::kTested, ItemStatus::kImpossible, ItemStatus::kExcluded})
      if (stored.text_or("status", "") == to_string(status)) one.status = status;
    inventory.items.push_back(std::move(one));
  }
  return inventory;
}

Value untestable_to_value(const UntestableFaults& untestable) {
  return list_to_value(untestable.reasons, [&](const auto& entry) {
    return sparse_object({{"fault", required_fault_name(entry.first)},
                          {"reason", entry.second},
                          {"accepted", untestable.accepted.contains(entry.first)}});
  });
}

UntestableFaults untestable_from_value(const Value& value) {
  UntestableFaults untestable;
  for (const Value& item : items_in(value)) {
    const auto fault = parse_required_fault(item.text_or("fault", ""));
    if (!fault) continue;
    untestable.reasons[*fault] = text_member(item, "reason");
    if (item.bool_or("accepted", false)) untestable.accepted.insert(*fault);
  }
  return untestable;
}

}  // namespace assay
