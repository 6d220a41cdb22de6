#include "checkers/claims/consistency_model.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/base/value.h"

namespace assay {

std::span<const ConsistencyModel> all_consistency_models() {
  using enum IsolationLevel;
  using enum TxnOrder;
  static constexpr ConsistencyModel kModels[] = {{kReadUncommitted, kAny},
                                                 {kReadUncommitted, kSession},
                                                 {kReadUncommitted, kRealTime},
                                                 {kReadCommitted, kAny},
                                                 {kReadCommitted, kSession},
                                                 {kReadCommitted, kRealTime},
                                                 {kMonotonicAtomicView, kAny},
                                                 {kMonotonicAtomicView, kSession},
                                                 {kReadAtomic, kAny},
                                                 {kReadAtomic, kSession},
                                                 {kCausal, kSession},
                                                 {kConsistentView, kAny},
                                                 {kSnapshot, kAny},
                                                 {kSnapshot, kSession},
                                                 {kSnapshot, kRealTime},
                                                 {kSerializable, kAny},
                                                 {kSerializable, kSession},
                                                 {kSerializable, kRealTime}};
  return kModels;
}

ConsistencyModel strongest_implied_by_both(ConsistencyModel a, ConsistencyModel b) {
  ConsistencyModel strongest;
  for (const ConsistencyModel model : all_consistency_models())
    if (a.implies(model) && b.implies(model)) strongest = model;
  return strongest;
}

std::string to_string(ConsistencyModel model) {
  constexpr std::string_view kOrders[] = {"", "strong-session-", "strong-"};
  constexpr std::string_view kLevels[] = {
      "read-uncommitted", "read-committed",  "monotonic-atomic-view", "read-atomic",
      "causal",           "consistent-view", "snapshot-isolation",    "serializable"};
  if (model == ConsistencyModel()) return "strict-serializable";
  if (model.level == IsolationLevel::kCausal) return "causal";
  return fmt::format("{}{}", kOrders[static_cast<size_t>(model.order)],
                     kLevels[static_cast<size_t>(model.level)]);
}

Result<ConsistencyModel> parse_consistency_model(std::string_view name) {
  if (name == "strong-serializable") return ConsistencyModel();
  if (name == "strong-session-causal")
    return ConsistencyModel{IsolationLevel::kCausal, TxnOrder::kSession};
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
      "after strong-session- or strong-, monotonic-atomic-view or read-atomic, each also after "
      "strong-session-, or causal, consistent-view, repeatable-read or strict-serializable, found "
      "{:.60}",
      Value(name).to_json()));
}

}  // namespace assay
