#include "results/stored/evidence_json.h"

#include "results/assessment/symptom.h"

namespace assay {

static auto fault_effect_form(std::optional<FaultEffect> fallback = std::nullopt) {
  return word_form<FaultEffect>([](FaultEffect word) { return to_string(word); },
                                parse_fault_effect, fallback);
}

static auto json_form(const ItemId& /*id*/) {
  return word_form<ItemId>(std::mem_fn(&ItemId::text), parse_item_id);
}

void fields(JsonFields& f, Anomaly& x) {
  using enum FieldPresence;
  f(kSparse, "variant", x.variant);
  f(kSparse, "begin", x.begin, "in ns; it did not show before");
  f(kSparse, "end", x.end, "in ns; it had shown by then");
  f(kSparse, "keys", x.keys);
  f(kSparse, "nodes", x.nodes);
  f(kIfSet, "in_list", x.in_list, "it rests on the answer to a list");
}

static void fields(JsonFields& f, HarmedFiles& x) {
  using enum FieldPresence;
  f(kSparse, "files", x.pattern);
  f(kSparse, "outcome", x.harm, "", named_form<FileHarm>(kFileHarmNames));
  f(kSparse, "first", x.first);
}

void fields(JsonFields& f, FaultTally& x) {
  using enum FieldPresence;
  f(kSparse, "kind", x.kind);
  f(kRequired, "effect", x.effect, "", fault_effect_form(FaultEffect::kOther));
  f(kRequired, "took_effect", x.took_effect);
  f(kRequired, "healed", x.healed);
  f(kSparse, "first", x.first, "when the first one was requested, in ns");
  f(kSparse, "spared", x.spared, "the nodes that may have led through all of them");
  f(kSparse, "starts", x.starts, "when each was requested, in ns");
  f(kSparse, "first_on_leader", x.first_on_leader);
  f(kSparse, "harmed", x.files, "what power losses did to which files");
}

void fields(JsonFields& f, Excuse& x) {
  using enum FieldPresence;
  f(kRequired, "cause", x.cause, "",
    word_form<ExcuseCause>([](ExcuseCause word) { return to_string(word); }, parse_excuse_cause,
                           ExcuseCause::kHost));
  f(kSparse, "observation", x.observation);
  f(kSparse, "evidence", x.evidence);
}

static void fields(JsonFields& f, RunFinding& x) {
  using enum FieldPresence;
  f(kSparse, "word", x.status);
  f(kSparse, "fingerprint", x.fingerprint);
  f(kSparse, "consequence", x.consequence, "another violation explains it");
  f(kSparse, "violates", x.violates);
  f(kSparse, "suspects", x.suspects);
  f(kSparse, "check", x.check);
  f(kSparse, "witness", x.witness);
  f(kSparse, "time", x.time);
  f(kIfSet, "keys", x.keys, "on how many it showed");
  f(kIfSet, "in_list", x.in_list);
  f(kIfSet, "own_fingerprint", x.own_fingerprint, "of a consequence, which an entry must list");
}

static void fields(JsonFields& f, PowerLosses& x) {
  using enum FieldPresence;
  f(kSparse, "first_modelled", x.first_modelled);
  f(kSparse, "first_posix_only", x.first_posix_only);
  f(kSparse, "outside", x.outside, "files that no power loss reached");
}

static void fields(JsonFields& f, Incidents& x) {
  using enum FieldPresence;
  using FailedAction = std::pair<std::string, std::pair<int64_t, std::string>>;
  const RecordForm action{[](JsonFields& of, FailedAction& one) {
    of(kSparse, "action", one.first);
    of(kSparse, "calls", one.second.first);
    of(kSparse, "last", one.second.second);
  }};
  f(kSparse, "requests", x.requests);
  f(kSparse, "errors", x.errors);
  f(kSparse, "client_failures", x.client_failures);
  f(kSparse, "exits", x.exits, "of servers, by the custom fault that allowed them");
  f.through(
      kSparse, "failed_actions",
      [&] { return std::vector<FailedAction>(x.failed_actions.begin(), x.failed_actions.end()); },
      [&](const std::vector<FailedAction>& all) {
        x.failed_actions = {all.begin(), all.end()};
      },
      "", ListForm{action});
}

static void fields(JsonFields& f, RunPurpose& x) {
  using enum FieldPresence;
  if (f.wants(x.source != RunSource::kChecklist))
    f(kAlways, "source", x.source, "why the suite made the run",
      named_form<RunSource>(kRunSourceNames));
  f(kIfSet, "origin", x.origin, "the profile's test case, if the run has another name");
  f(kIfSet, "goals", x.goals, "that a make-up is for");
  f(kIfSet, "traced", x.is_traced);
  f(kSparse, "planned_checks", x.checks);
  f(kSparse, "planned_faults", x.faults, "", ListForm{fault_effect_form()});
  f(kSparse, "beyond_claims", x.beyond_claims);
  f(kIfSet, "repeats_failure", x.repeats_failure);
  f.through(
      kSparse, "control",
      [&] { return x.control_run ? std::optional(x.control_run->control) : std::nullopt; },
      [&](std::optional<Control> control) { x.control_run = {control.value_or(Control::kAgain)}; },
      "what a diagnostic rerun changes", named_form<Control>(kControlNames));
  f.through(
      kSparse, "control_of", [&] { return x.control_run ? x.control_run->of : ""; },
      [&](std::string of) {
        if (x.control_run) x.control_run->of = std::move(of);
      });
  f(kSparse, "avoided", x.avoided, "the triggers of failures that it left out");
  f(kSparse, "left_out", x.left_out, "what it did not test for that reason");
  f(kSparse, "optional", x.optional, "the operations and presets that it could do without");
  f(kSparse, "packed", x.packed, "in earlier releases, the test cases of a pack");
  f.through(
      kIfSet, "broken_by_tracer", [&] { return x.tracer_crashes.has_value(); },
      [&](bool is_broken) {
        if (is_broken) x.tracer_crashes.emplace();
      });
  if (x.tracer_crashes || f.source() == nullptr) f(kSparse, "tracer_crashes", x.tracer_crashes);
}

void fields(JsonFields& f, RunEvidence& x) {
  using enum FieldPresence;
  f(kRequired, "completion", x.completion, "the run's outcome apart from its findings");
  if (f.wants(x.completion != Status::kValid)) f(kSparse, "reason", x.reason);
  f(kSparse, "checks", x.checks, "those that had something to check, with the reason if undecided");
  f(kSparse, "faults", x.faults);
  f(kSparse, "exercised", x.exercised);
  if (f.wants(x.power_losses.first_modelled != kNever || !x.power_losses.outside.empty()))
    f(kSparse, "power_losses", x.power_losses);
  if (f.wants(x.incidents != Incidents{})) f(kSparse, "incidents", x.incidents);
  f(kSparse, "findings", x.findings);
  f(kSparse, "excuses", x.excuses);
  f(kSparse, "unchecked", x.unchecked);
  f(kIfSet, "safety_undecided", x.is_safety_undecided);
  fields(f, x.purpose);
}

static void fields(JsonFields& f, Obligation& x) {
  using enum FieldPresence;
  f(kKey, "id", x.guarantee);
  f(kSparse, "not_claimed", x.not_claimed, "why");
  f(kSparse, "level", x.level);
  f(kSparse, "checks", x.checks, "any of them exercises it");
  f(kSparse, "faults", x.faults, "each must take effect", ListForm{required_fault_form()});
  f(kSparse, "untestable", x.untestable, "why no check can exercise it");
  f(kSparse, "shards", x.shards);
}

void fields(JsonFields& f, Obligations& x) {
  using enum FieldPresence;
  f(kSparse, "guarantees", x.guarantees);
  f(kSparse, "token_kinds", x.token_kinds);
  if (f.source() != nullptr) x.ordered_revisions = false;
  f(kSparse, "ordered_revisions", x.ordered_revisions);
}

static void fields(JsonFields& f, InventoryItem& x) {
  using enum FieldPresence;
  const auto parse = [](std::string_view word) -> std::optional<ItemStatus> {
    for (const ItemStatus status :
         {ItemStatus::kTested, ItemStatus::kImpossible, ItemStatus::kExcluded})
      if (word == to_string(status)) return status;
    return ItemStatus::kNotReached;
  };
  const auto status = word_form<ItemStatus>([](ItemStatus word) { return to_string(word); }, parse);
  f(kKey, "id", x.id, "its kind and its name");
  f(kRequired, "status", x.status, "",
    described_as(status, R"({"enum": ["tested", "not reached", "impossible", "excluded"]})"));
  f(kSparse, "declared", x.declared);
  f(kSparse, "reason", x.reason);
  f(kSparse, "needs", x.needs, "what the description would have to declare");
  f(kIfSet, "asked", x.asked, "a test case or a guarantee had to do without it");
}

void fields(JsonFields& f, Inventory& x) {
  f(FieldPresence::kRequired, "binding", x.binding,
    "a declared item that is not tested makes the certificate vacuous");
  f(FieldPresence::kRequired, "items", x.items);
}

void add_untestable_faults(JsonFields& f, UntestableFaults& x) {
  using enum FieldPresence;
  struct Row {
    FaultEffect fault = FaultEffect::kOther;
    std::string reason;
    bool accepted = false;
  };
  const auto rows = [&] {
    std::vector<Row> all;
    all.reserve(x.reasons.size());
    for (const auto& [fault, reason] : x.reasons)
      all.push_back({fault, reason, x.allowed.contains(std::string(required_fault_name(fault)))});
    return all;
  };
  const auto take = [&](const std::vector<Row>& all) {
    for (const Row& row : all) {
      x.reasons[row.fault] = row.reason;
      if (row.accepted) x.allowed.emplace(required_fault_name(row.fault));
    }
  };
  f.through(kAlways, "untestable_faults", rows, take, "",
            ListForm{RecordForm{[](JsonFields& of, Row& row) {
              of(kKey, "fault", row.fault, "", required_fault_form());
              of(kSparse, "reason", row.reason);
              of(kRequired, "accepted", row.accepted);
            }}});
}

}  // namespace assay
