// unique-ids: no two successful `generate` operations return the same value.
#include "checkers/base/formatting.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"
#include "checkers/linearizable/value_numbers.h"
#include "checkers/witness/words.h"

namespace assay::unique_ids {
namespace {

size_t check_key(const History& history, const linearizable::KeyGroup& key,
                 std::optional<Finding>& violation) {
  linearizable::ValueNumbers numbers(key.ids.size());
  std::vector<uint32_t> first;  // by number
  size_t generated = 0;
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk) continue;
    ++generated;
    const uint32_t number = numbers.id(op.result());
    if (number == first.size()) {
      first.push_back(id);
    } else if (!violation) {
      violation =
          Finding{.headline = fmt::format("{} got the ID {:.60}, and so did {}", who(op),
                                          op.result().to_json(), who(history[first[number]])),
                  .operations = {first[number], id}};
    }
  }
  if (const auto repeats = static_cast<int64_t>(generated - first.size()); violation)
    violation->anomaly = repeats == 1 ? "duplicate ID" : grouped(repeats) + " duplicate IDs";
  return generated > 1 ? generated : 0;
}

class UniqueIds : public Checker {
 public:
  std::string_view name() const override { return "unique-ids"; }
  std::string_view summary() const override { return "a generator returns no ID twice"; }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kUniqueIds;
  }
  Result<void> accepts(const History& history) const override {
    const auto any = [](const Value&) { return true; };
    if (auto fits = fits_invariant_model(history, InvariantModel::kUniqueIds, any, any); !fits)
      return fits;
    // IDs in a field of another name would all look like the same null.
    for (size_t id = 0; id < history.size(); ++id) {
      const Operation op = history[id];
      if (op.type() == OpType::kOk && op.result().is_null() && !op.return_extra().is_null())
        return history.error_at_answer(
            op, fmt::format(R"(expected the ID as "value", found only {:.60})",
                            op.return_extra().to_json()));
    }
    return {};
  }
  Verdict check(const History& history, const Budget& budget) const override {
    return check_invariant(
        "unique-ids", history, InvariantModel::kUniqueIds, budget, "no ID was generated twice",
        [&](const auto& key, auto& violation) { return check_key(history, key, violation); });
  }
};

}  // namespace
}  // namespace assay::unique_ids

namespace assay {

const Checker& unique_ids_checker() {
  static const unique_ids::UniqueIds checker;
  return checker;
}

}  // namespace assay
