// fill: the nodes, the views and the restored backups hold the fill. The driver has compared the
// values (checkers/history/fill_records.h); this decides what each result means for the store.
#include <map>

#include "checkers/cluster/recovery_time.h"
#include "checkers/cluster/shortfall.h"
#include "checkers/fact_table.h"
#include "checkers/facts.h"
#include "checkers/findings.h"
#include "checkers/history/fill_records.h"
#include "checkers/history/item_id.h"
#include "checkers/history/owed.h"
#include "checkers/history/vocabulary.h"
#include "checkers/registry.h"

namespace assay {
namespace {

Verdict verdict_on_copy(const History& history, const CopyCheck& check) {
  const std::string flaw(to_string(check.flaw));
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
      verdict.facts.emplace_back(fact::kRemedy,
                                 "see the end of the logs in nodes/; if the store is only slow, "
                                 "raise `--recovery-time` or the view's `within`");
      if (check.kind == CopyKind::kRestore) {
        report_shortfall(history, {check.text, began, check.time}, verdict);
      } else {
        report_unmet(history, cluster_timeline(history), {check.text, began, check.time},
                     audit_time_of(history.header()), verdict);
      }
      break;
    default:
      verdict.safety = Safety::kInvalid;
      verdict.witness = Witness{.lines = {check.text}};
      verdict.anomalies = {{.begin = began, .end = began}};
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
    return "the nodes, the views and restored backups hold every key of the fill";
  }
  bool applies(const History& history) const override { return fill_size(history).has_value(); }

  Verdict check(const History& history, const Budget&) const override {
    const FillSize size = fill_size(history).value_or(FillSize{});
    Verdict verdict{.name = "fill"};
    ItemSet items;
    if (size.loaded > 0) items.insert({ItemKind::kOperation, std::string(f::load.text())});
    std::map<CopyKind, Verdict> rules;
    for (const CopyCheck& check : copy_checks(history)) {
      rules
          .try_emplace(check.kind,
                       Verdict{.name = std::string(to_string(check.kind)), .reason = check.text})
          .first->second.add(verdict_on_copy(history, check));
      if (check.flaw == CopyFlaw::kUndeclared)
        leave_unchecked({FactKind::kCopy, check.text}, verdict);
      if (check.kind == CopyKind::kView) items.insert(item::view(check.name));
      if (check.kind == CopyKind::kRestore) items.insert(item::restore(check.name));
    }
    if (!rules.empty()) verdict.reason = rules.begin()->second.reason;
    for (auto& [kind, rule] : rules) verdict.add(std::move(rule));
    for (const ItemId& id : items) verdict.exercised.push_back(id.text());
    if (verdict.word() != Word::kValid) return verdict;
    if (!size.stalled.empty())
      nothing_judged(
          "the fill stopped after " + std::to_string(size.keys) + " keys: " + size.stalled,
          "the rest of the fill",
          "if the store is full, use a smaller `--fill`, or state `claims.data_bytes_max`",
          verdict);
    if (!size.load_error.empty())
      nothing_judged("no load succeeded: " + size.load_error, "a successful load",
                     "read `nodes/*/client.log`", verdict);
    if (!rules.contains(CopyKind::kKeys))
      nothing_judged("the fill was not read back", "a sweep of the fill",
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
