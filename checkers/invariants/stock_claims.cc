#include "checkers/invariants/stock_claims.h"

#include <algorithm>
#include <map>
#include <unordered_set>

#include "checkers/anomalies.h"
#include "checkers/history/claimed.h"
#include "checkers/history/formatting.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/rules.h"

namespace assay {
namespace {

// `known` is at most one read, and the adds that followed it.
bool includes_all(const Value& result, const std::vector<Operation>& known, bool is_counter) {
  Value::Array parts;
  for (const Operation& op : known) {
    const Value value = op.f() == f::read ? op.result() : op.argument();
    if (op.f() == f::read && value.is_array()) {
      parts = value.as_array();
    } else if (!value.is_null()) {
      parts.push_back(value);
    }
  }
  if (is_counter) {
    __int128 least = 0;
    for (const Value& part : parts) least += part.as_int();
    return (result.is_int() ? result.as_int() : 0) >= least;
  }
  std::unordered_set<Value, ValueHasher> found;
  if (result.is_array()) found.insert(result.as_array().begin(), result.as_array().end());
  return std::ranges::all_of(parts, [&](const Value& part) { return found.contains(part); });
}

}  // namespace

std::optional<ReadLevel> stock_read_level(const HistoryHeader& header) {
  if (!header.raw[kOwnWorkload].is_object() || !has_claim_rules(header)) return std::nullopt;
  return claimed::read(header.raw);
}

std::optional<Finding> session_regression(const History& history,
                                          const linearizable::KeyGroup& key) {
  if (stock_read_level(history.header()) != ReadLevel::kSequential) return std::nullopt;
  const bool is_counter = invariant_model_of(history) == InvariantModel::kEventualCounter;
  std::map<Process, std::vector<Operation>> sessions;
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    std::vector<Operation>& known = sessions[op.process()];
    if (op.f() != f::read && op.type() == OpType::kOk) known.push_back(op);
    if (!is_observation(history, op)) continue;
    if (known.empty() || includes_all(op.result(), known, is_counter)) {
      known = {op};
      continue;
    }
    Finding finding{
        .anomaly = "non-sequential read",
        .headline = fmt::format("{} read {:.60}, which lacks what it had read or added before",
                                who(op), op.result().to_json()),
        .variant = anomaly_variant::kRead};
    for (const Operation& earlier : known)
      finding.operations.push_back(static_cast<uint32_t>(earlier.id()));
    finding.operations.push_back(id);
    return finding;
  }
  return std::nullopt;
}

}  // namespace assay
