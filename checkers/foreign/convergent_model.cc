#include "checkers/foreign/convergent_model.h"

#include "checkers/base/formatting.h"
#include "checkers/check_model.h"
#include "checkers/claims/conflicts.h"
#include "checkers/events/key_events.h"
#include "checkers/history/header_member.h"

namespace assay {

Result<void> claim_convergence(History& history) {
  HistoryHeader& header = history.mutable_header();
  if (header.model != kConvergentRegister) return {};
  header.model = "cas-register";
  use_model_names(history);
  for (size_t id = 0; id < history.size(); ++id)
    if (const Operation op = history[id]; !has_key_events(op.f()))
      return history.error_at(
          op, fmt::format("expected read, write, cas or delete in the model {}, found {:.60?}",
                          kConvergentRegister, op.f().text()));
  HistoryHeader claims{.raw = header.raw["claims"]};
  set_header_member(claims, "read", "stale");
  set_header_member(claims, "converges", true);
  set_header_member(claims, "own-revisions", true);
  set_header_member(header, "claims", claims.raw);
  set_header_member(header, "extra_checkers", Value::array({}));
  header.checkers = {"durable", "dirty-reads", "convergence"};
  return keys_fit(history, nullptr);
}

}  // namespace assay
