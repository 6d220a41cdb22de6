// echo: Maelstrom's first workload. Its client records the whole body of a reply.
#include "checkers/base/formatting.h"
#include "checkers/invariants/invariant_model.h"
#include "checkers/judging/registry.h"

namespace assay::echo {
namespace {

size_t check_key(const History& history, const linearizable::KeyGroup& key,
                 std::optional<Finding>& violation) {
  size_t replies = 0;
  for (const uint32_t id : key.ids) {
    const Operation op = history[id];
    if (op.type() != OpType::kOk) continue;
    const Value request = op.argument(), reply = op.result();
    replies += request.is_null() && reply.is_null() ? 0 : 1;
    if (violation || reply == request || (reply.is_object() && reply["echo"] == request)) continue;
    violation = Finding{.anomaly = "wrong echo",
                        .headline = fmt::format("{} sent {:.60}, but received {:.100}", who(op),
                                                request.to_json(), reply.to_json()),
                        .operations = {id}};
  }
  return replies;
}

class Echo : public Checker {
 public:
  std::string_view name() const override { return "echo"; }
  std::string_view summary() const override { return "each reply repeats its request"; }
  bool applies(const History& history) const override {
    return invariant_model_of(history) == InvariantModel::kEcho;
  }
  Result<void> accepts(const History& history) const override {
    const auto any = [](const Value&) { return true; };
    return fits_invariant_model(history, InvariantModel::kEcho, any, any);
  }
  Verdict check(const History& history, const Budget& budget) const override {
    return check_invariant(
        "echo", history, InvariantModel::kEcho, budget, "each reply repeated its request",
        [&](const auto& key, auto& violation) { return check_key(history, key, violation); });
  }
};

}  // namespace
}  // namespace assay::echo

namespace assay {

const Checker& echo_checker() {
  static const echo::Echo checker;
  return checker;
}

}  // namespace assay
