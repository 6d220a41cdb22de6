// What a history of transactions is checked against: its data model and its consistency models.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "checkers/claims/consistency_model.h"
#include "checkers/history/history.h"

namespace assay {

enum class TxnModel : uint8_t { kListAppend, kRwRegister };
std::string_view to_string(TxnModel model);

// The model that the header names. Without one: lists if a step appends, and registers if the
// header asks for consistency models or anomalies, or if real time is not recorded.
std::optional<TxnModel> txn_model_of(const History& history);

// False for what the header lists as `unrecorded`: "realtime" if the file had no invocations, and
// "process" if it had no processes.
bool records_order(const HistoryHeader& header, TxnOrder order);

// The header's `consistency_models`, else its claim `isolation`, else serializability in the
// strongest order that is recorded.
Result<std::vector<ConsistencyModel>> claimed_models(const HistoryHeader& header);

}  // namespace assay
