// Sends the operations of the stock workloads under the names that clients know (own_calls.h), or
// builds them on read and compare-and-set of one key.
#pragma once

#include "targets/api/target.h"

namespace assay {

enum class StockCalls : uint8_t { kServed, kOnCompareAndSet };

// How a target can serve all of these calls, if it can.
std::optional<StockCalls> way_to_serve(const Target& target, const std::vector<Symbol>& calls);

Callback<std::unique_ptr<Client>> with_stock_client(StockCalls way,
                                                    Callback<std::unique_ptr<Client>> done);

}  // namespace assay
