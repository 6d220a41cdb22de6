// What a history of transactions is checked against: its data model and its consistency models.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/history/consistency_model.h"
#include "checkers/history/history.h"

namespace assay {

enum class TxnModel : uint8_t { kListAppend, kRwRegister };
std::string_view to_string(TxnModel model);

// The model that the header names. Without one: lists if a step appends, and registers if the
// header asks for consistency models.
std::optional<TxnModel> txn_model_of(const History& history);

// The header's `consistency_models`, else its claim `isolation`, else strict serializability.
Result<std::vector<ConsistencyModel>> claimed_models(const HistoryHeader& header);

}  // namespace assay
