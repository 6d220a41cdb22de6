#include "checkers/foreign/sequential_claim.h"

#include <algorithm>

#include "checkers/check_model.h"
#include "checkers/claims/claimed.h"
#include "checkers/formats/reading_notes.h"
#include "checkers/history/header_member.h"
#include "checkers/judging/registry.h"
#include "checkers/txn/isolation.h"
#include "checkers/witness/facts.h"

namespace assay {

Result<void> claim_sequential_reads(const std::vector<std::string>& checkers, History& history) {
  HistoryHeader& header = history.mutable_header();
  if (std::ranges::count(checkers, "sequential") == 0 ||
      claimed::read(header.raw) == ReadLevel::kSequential)
    return {};
  if (checkers.size() > 1)
    return input_error(
        "--checker: expected sequential alone for a history that does not claim it, found others");
  HistoryHeader claims{.raw = header.raw["claims"]};
  set_header_member(claims, "read", "sequential");
  set_header_member(header, "claims", claims.raw);
  if (header.model.empty()) header.model = "cas-register";
  use_model_names(history);
  if (sequential_checker().applies(history)) return {};
  return input_error("--checker sequential: expected operations of registers, found others");
}

void confirm_sessions(const History& history, Verdict& verdict) {
  const auto& notes = history.header().reading;
  if (!notes || !notes->splits_sessions || verdict.word() != Word::kValid) return;
  const auto models = claimed_models(history.header());
  const bool isolates_sessions =
      verdict.find("isolation") != nullptr && models &&
      std::ranges::count(*models, TxnOrder::kSession, &ConsistencyModel::order) > 0;
  if (!isolates_sessions && verdict.find("sequential") == nullptr) return;
  verdict.add({.name = "sessions",
               .safety = Safety::kUnknown,
               .reason = "some operations have no process, or overlap another of theirs, so their "
                         "order was not checked",
               .facts = {{std::string(fact::kRemedy),
                          "name the sessions with `--map process=FIELD`, and give a client a new "
                          "one after a call that never returned"}}});
}

}  // namespace assay
