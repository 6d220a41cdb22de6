// fill: the nodes, the views and the restored backups hold the fill. This compares each recorded
// answer with those that were expected, and decides what it and the errors mean for the store.
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/item_id.h"
#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/requests.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/vocabulary.h"
#include "checkers/judging/fact_table.h"
#include "checkers/judging/registry.h"
#include "checkers/timeline/owed.h"
#include "checkers/witness/anomalies.h"
#include "checkers/witness/facts.h"
#include "checkers/witness/findings.h"
#include "checkers/witness/root_cause.h"
#include "checkers/witness/words.h"

namespace assay {
namespace {

constexpr const char* kIfFull =
    "if the store is full, use a smaller `--fill`, or state `claims.data_bytes_max`";

// No store claims to list a block within the timeout. A client that failed explains nothing if most
// errors are the store's own.
bool is_excused(const CopyCheck& check, std::span<const FillError> errors) {
  int64_t lead_of_store = 0;
  bool client_failed = false, list_timed_out = false;
  for (const FillError& error : errors) {
    if (error.time < check.time - check.since || error.time > check.time) continue;
    lead_of_store += is_error_of_store(error.error_class) ? 1 : -1;
    client_failed |= is_client_failure(error.error_class);
    list_timed_out = error.f == f::list_view && error.error_class == Symbol("timeout");
  }
  return (client_failed && lead_of_store <= 0) || list_timed_out;
}

// A flaw stands only as far as the history shows it.
void weigh_evidence(CopyCheck& check, std::span<const FillError> errors) {
  const size_t matches = std::erase_if(check.mismatches, [](const KeyMismatch& one) {
    return std::ranges::count(one.expected, one.found) > 0;
  });
  if (matches > 0 && check.mismatches.empty()) check.flaw = CopyFlaw::kNone;
  if (check.flaw == CopyFlaw::kNone && !check.mismatches.empty()) check.flaw = CopyFlaw::kLost;
  if ((check.flaw == CopyFlaw::kUnserved || check.flaw == CopyFlaw::kRefused) &&
      is_excused(check, errors))
    check.flaw = CopyFlaw::kUndecided;
}

Witness witness_of(const CopyCheck& check) {
  constexpr size_t kKeysShown = 4;
  Witness witness{.lines = {check.text}};
  for (size_t i = 1; i < std::min(kKeysShown, check.mismatches.size()); ++i)
    witness.lines.push_back(check.mismatches[i].text);
  return witness;
}

void count_the_rest(std::span<const FillError> errors, int64_t backups, int64_t restored,
                    Verdict& verdict) {
  std::map<std::string_view, int> by_operation;
  for (const FillError& error : errors) ++by_operation[error.f.text()];
  std::vector<std::string> counts;
  counts.reserve(by_operation.size());
  for (const auto& [name, count] : by_operation)
    counts.push_back(fmt::format("{} {}", name, grouped(count)));
  if (!counts.empty())
    verdict.facts.emplace_back(kFillLine, fmt::format("failed requests: {}", listed(counts)));
  if (backups > restored)
    verdict.facts.emplace_back(
        kFillLine, fmt::format("backups that were not restored, and so not checked: {} of {}",
                               backups - restored, backups));
}

Verdict verdict_on_copy(const History& history, const CopyCheck& check) {
  const bool is_stale_copy =
      check.kind == CopyKind::kKeys && check.flaw == CopyFlaw::kLost && check.is_returned;
  const std::string flaw(is_stale_copy ? anomaly_variant::kStaleCopy : to_string(check.flaw));
  Verdict verdict{.name = check.name.empty() ? "nodes" : check.name, .reason = check.text};
  const Nanos began = check.time - check.since;
  switch (check.flaw) {
    case CopyFlaw::kNone:
    case CopyFlaw::kUndeclared:
      break;
    case CopyFlaw::kUndecided:
      verdict.progress = Progress::kUnknown;
      verdict.facts.emplace_back(fact::kRemedy,
                                 "unless the client program failed, a smaller `--fill`, or more "
                                 "time: `--op-timeout`, `--recovery-time`");
      break;
    case CopyFlaw::kStuck:
    case CopyFlaw::kUnserved:
    case CopyFlaw::kRefused:
      verdict.facts.emplace_back(
          fact::kRemedy,
          "see the end of the logs in nodes/; if the store is only slow, "
          "raise `--recovery-time`" +
              std::string(check.kind == CopyKind::kView ? " or the view's `within`" : ""));
      if (check.kind == CopyKind::kRestore) {
        report_shortfall(history, {check.text, began, check.time}, verdict);
      } else {
        report_unmet(history, cluster_timeline(history), {check.text, began, check.time},
                     audit_time_of(history.header()), verdict);
      }
      // Nodes that serve, and still differ after the recovery time, hold wrong data.
      if (check.kind != CopyKind::kKeys || check.flaw != CopyFlaw::kStuck ||
          verdict.progress != Progress::kBlocked)
        break;
      verdict = {.name = verdict.name, .reason = check.text};
      [[fallthrough]];
    default:
      verdict.safety = Safety::kInvalid;
      verdict.witness = witness_of(check);
      verdict.anomalies = {{.begin = began, .end = began, .in_list = check.in_list}};
  }
  for (Anomaly& anomaly : verdict.anomalies)
    anomaly.variant = check.kind == CopyKind::kKeys   ? flaw
                      : check.kind == CopyKind::kView ? check.name
                                                      : check.name + "/" + flaw;
  return verdict;
}

class FillChecker final : public Checker {
 public:
  std::string_view name() const override { return "fill"; }
  std::string_view summary() const override {
    return "the nodes, the views and restored backups hold every preloaded key";
  }
  bool applies(const History& history) const override { return fill_size(history).has_value(); }

  Verdict check(const History& history, const Budget&) const override {
    const FillSize size = fill_size(history).value_or(FillSize{});
    Verdict verdict{.name = "fill"};
    ItemSet items;
    if (size.loaded > 0) items.insert({ItemKind::kOperation, std::string(f::load.text())});
    std::map<CopyKind, Verdict> rules;
    const std::vector<FillError> errors = fill_errors(history);
    std::vector<CopyCheck> checks = copy_checks(history);
    count_the_rest(errors, size.backups,
                   std::ranges::count(checks, CopyKind::kRestore, &CopyCheck::kind), verdict);
    if (!size.stalled.empty()) {
      verdict.facts.emplace_back(fact::kRootCause, "the store stopped accepting preloaded keys");
      verdict.facts.emplace_back(fact::kRemedy, kIfFull);
    }
    for (CopyCheck& check : checks) {
      weigh_evidence(check, errors);
      rules
          .try_emplace(check.kind,
                       Verdict{.name = std::string(to_string(check.kind)), .reason = check.text})
          .first->second.add(verdict_on_copy(history, check));
      if (check.flaw == CopyFlaw::kUndeclared)
        leave_unchecked(
            {check.kind == CopyKind::kRestore ? FactKind::kCopy : FactKind::kAnswer, check.text},
            verdict);
      if (check.kind == CopyKind::kView) items.insert(item::view(check.name));
      if (check.kind == CopyKind::kRestore) items.insert(item::restore(check.name));
    }
    if (!rules.empty()) verdict.reason = rules.begin()->second.reason;
    for (auto& [kind, rule] : rules) verdict.add(std::move(rule));
    for (const ItemId& id : items) verdict.exercised.push_back(id.text());
    if (verdict.word() != Word::kValid) return verdict;
    if (!size.stalled.empty())
      nothing_judged(
          "preloading stopped after " + std::to_string(size.keys) + " keys: " + size.stalled,
          "the rest of the preloaded keys", kIfFull, verdict);
    if (!size.load_error.empty())
      nothing_judged("no load succeeded: " + size.load_error, "a successful load",
                     "read `nodes/*/client.log`", verdict);
    if (!rules.contains(CopyKind::kKeys))
      nothing_judged("the preloaded keys were not read back", "a full scan of the preloaded keys",
                     "a run that reaches its end", verdict);
    return verdict;
  }
};

}  // namespace

const Checker& fill_checker() {
  static const FillChecker checker;
  return checker;
}

}  // namespace assay
