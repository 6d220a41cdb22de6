#include "checkers/txn/isolation.h"

#include <algorithm>

#include "checkers/claims/claimed.h"

namespace assay {

std::string_view to_string(TxnModel model) {
  return model == TxnModel::kListAppend ? "list-append" : "rw-register";
}

std::optional<TxnModel> txn_model_of(const History& history) {
  const HistoryHeader& header = history.header();
  for (const TxnModel model : {TxnModel::kListAppend, TxnModel::kRwRegister})
    if (header.model == to_string(model)) return model;
  if (!header.model.empty() || !header.checkers.empty()) return std::nullopt;
  if (history.has_append_steps()) return TxnModel::kListAppend;
  if (!header.raw["consistency_models"].is_null() || !header.raw["anomalies"].is_null() ||
      !records_order(header, TxnOrder::kRealTime))
    return TxnModel::kRwRegister;
  return std::nullopt;
}

bool records_order(const HistoryHeader& header, TxnOrder order) {
  const Value& unrecorded = header.raw["unrecorded"];
  if (order == TxnOrder::kAny || !unrecorded.is_array()) return true;
  const Value name = order == TxnOrder::kSession ? "process" : "realtime";
  return std::ranges::count(unrecorded.as_array(), name) == 0;
}

Result<std::vector<ConsistencyModel>> claimed_models(const HistoryHeader& header) {
  Value names = header.raw["consistency_models"];
  if (names.is_null()) names = claimed::isolation.json(header.raw);
  for (const TxnOrder order : {TxnOrder::kRealTime, TxnOrder::kSession, TxnOrder::kAny})
    if (names.is_null() && records_order(header, order))
      return std::vector{ConsistencyModel{.order = order}};
  if (!names.is_array() || names.as_array().empty()) names = Value::array({names});
  std::vector<ConsistencyModel> models;
  for (const Value& name : names.as_array()) {
    const auto model =
        parse_consistency_model(name.is_string() ? std::string(name.as_text()) : name.to_json());
    if (!model) return input_error("consistency model: " + model.error().message);
    models.push_back(*model);
  }
  return models;
}

}  // namespace assay
