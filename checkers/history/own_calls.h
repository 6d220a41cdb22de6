// Operations of a store's own API (docs/own-workloads.md). Their names tell Assay nothing, so each
// invocation says in its extra field "call_effect" whether it "changes" or only "observes".
#pragma once

#include <optional>
#include <vector>

#include "checkers/history/op.h"

namespace assay {

namespace f {
inline const Symbol read_set{"read-set"}, increment{"increment"}, read_counter{"read-counter"};
inline const Symbol transfer{"transfer"}, read_balances{"read-balances"}, generate{"generate"};
inline const Symbol put_ttl{"put-ttl"};
}  // namespace f

// What descriptions and the client protocol know of the calls of the stock workloads.
struct StockCall {
  std::string_view name;
  bool returns_value = false;  // and takes no argument
  bool on_cas = false;         // targets/api/stock_calls.cc can build it from read and cas
};
inline constexpr StockCall kStockCalls[] = {
    {"add", false, true},         {"read-set", true, true},  {"increment", false, true},
    {"read-counter", true, true}, {"transfer", false, true}, {"read-balances", true, true},
    {"generate", true, true},     {"put-ttl", false, false}};

// All flags are false for any other operation.
inline StockCall stock_call(Symbol op) {
  for (const StockCall& call : kStockCalls)
    if (call.name == op.text()) return call;
  return {op.text()};
}

// These operations, and the stock calls that every built-in client serves.
inline std::vector<Symbol> with_stock_calls(std::vector<Symbol> ops) {
  for (const StockCall& call : kStockCalls)
    if (call.on_cas) ops.emplace_back(call.name);
  return ops;
}

struct OwnCall {
  Symbol f;
  bool changes = true;
  // The name in histories, where a checker of Jepsen's workloads expects another. The extra field
  // "call" then holds the one that clients get.
  Symbol recorded_as;

  Op with(Value value = {}) const {
    Value::Object extra{{Symbol("call_effect"), changes ? "changes" : "observes"}};
    if (!recorded_as.empty()) extra.emplace_back(Symbol("call"), f);
    return {.f = recorded_as.empty() ? f : recorded_as,
            .value = std::move(value),
            .extra = Value::object(std::move(extra))};
  }
};

// Nothing for a built-in operation.
inline std::optional<bool> declares_change(const Value& invoke_extra) {
  const Value& effect = invoke_extra["call_effect"];
  return effect.is_string() ? std::optional(effect.as_text() != "observes") : std::nullopt;
}

// An extra field of an invocation: whatever its name, its result is the client's.
inline constexpr const char* kKeepsResult = "keeps_result";

// Members of a history's header: the names of the workloads that the target lists, and the run's
// own as {"name", "checker"}. Without "checker", a program checks it.
inline constexpr const char* kListedWorkloads = "listed_workloads";
inline constexpr const char* kOwnWorkload = "own_workload";

inline bool needs_workload_program(const Value& header) {
  return header[kOwnWorkload].is_object() && header[kOwnWorkload]["checker"].is_null();
}

// A member that the readers add to the header if a program is to check the history.
inline constexpr const char* kReadForProgram = "read_for_program";

// No operation has its built-in meaning.
inline bool has_only_own_calls(const Value& header) {
  return needs_workload_program(header) || header.bool_or(kReadForProgram, false);
}

}  // namespace assay
