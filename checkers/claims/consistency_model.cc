#include "checkers/claims/consistency_model.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/base/value.h"

namespace assay {

std::span<const ConsistencyModel> all_consistency_models() {
  static const auto models = [] {
    std::array<ConsistencyModel, 15> all;
    for (size_t i = 0, count = 0; count < all.size(); ++i) {
      const ConsistencyModel model{static_cast<IsolationLevel>(i / 3),
                                   static_cast<TxnOrder>(i % 3)};
      if (model.order == TxnOrder::kAny || !has_only_plain_variant(model.level))
        all[count++] = model;
    }
    return all;
  }();
  return models;
}

std::string to_string(ConsistencyModel model) {
  constexpr std::string_view kOrders[] = {"", "strong-session-", "strong-"};
  constexpr std::string_view kLevels[] = {
      "read-uncommitted", "read-committed",     "monotonic-atomic-view", "read-atomic",
      "consistent-view",  "snapshot-isolation", "serializable"};
  if (model == ConsistencyModel()) return "strict-serializable";
  return fmt::format("{}{}", kOrders[static_cast<size_t>(model.order)],
                     kLevels[static_cast<size_t>(model.level)]);
}

Result<ConsistencyModel> parse_consistency_model(std::string_view name) {
  if (name == "strong-serializable") return ConsistencyModel();
  // Without predicates, Adya's repeatable read forbids what serializability does.
  if (name == "repeatable-read") return ConsistencyModel{.order = TxnOrder::kAny};
  static const auto by_name = [] {
    std::map<std::string, ConsistencyModel, std::less<>> models;
    for (const ConsistencyModel model : all_consistency_models())
      models.emplace(to_string(model), model);
    return models;
  }();
  if (const auto found = by_name.find(name); found != by_name.end()) return found->second;
  return input_error(fmt::format(
      "expected read-uncommitted, read-committed, snapshot-isolation or serializable, each also "
      "after strong-session- or strong-, or monotonic-atomic-view, read-atomic, consistent-view, "
      "repeatable-read or strict-serializable, found {:.60}",
      Value(name).to_json()));
}

}  // namespace assay
