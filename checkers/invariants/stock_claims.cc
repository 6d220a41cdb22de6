#include "checkers/invariants/stock_claims.h"

#include <algorithm>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/history/own_calls.h"
#include "checkers/history/rules.h"
#include "checkers/witness/anomalies.h"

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

// The first read that lacks something which its own process had read or added.
std::optional<Finding> session_regression(const History& history,
                                          const linearizable::KeyGroup& key) {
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

Finding wrong_stock_read(const char* anomaly, std::string_view variant, const Operation& read,
                         const std::string& what, std::vector<uint32_t> others = {}) {
  others.push_back(static_cast<uint32_t>(read.id()));
  return {.anomaly = anomaly,
          .headline = fmt::format("the read by {} {}", who(read), what),
          .operations = std::move(others),
          .assumes_failures = true,
          .variant = variant};
}

std::optional<Finding> impossible_count(const History& history, const linearizable::KeyGroup& key,
                                        ReadLevel level) {
  const auto count = [](const Value& value) { return value.is_int() ? value.as_int() : 0; };
  std::map<Position, Operation> reads;  // by completion
  for (const uint32_t id : key.ids)
    if (is_observation(history, history[id]))
      reads.emplace(history[id].return_position(), history[id]);
  std::map<Position, uint32_t> records;  // the reads that returned more than all before
  __int128 attempted = 0;
  auto next = key.ids.begin();
  for (const auto& [end, read] : reads) {
    for (; next != key.ids.end() && history[*next].invoke_position() < end; ++next)
      if (const Operation op = history[*next]; op.f() == f::add && op.type() != OpType::kFail)
        attempted += count(op.argument());
    const int64_t value = count(read.result());
    if (value < 0 || value > attempted)
      return wrong_stock_read(
          "impossible count", anomaly_variant::kUnwrittenValue, read,
          fmt::format("returned {}, but the adds allow only 0 to {}", value, attempted));
    if (level != ReadLevel::kLinearizable) continue;
    if (auto before = records.lower_bound(read.invoke_position()); before != records.begin())
      if (const Operation earlier = history[(--before)->second]; count(earlier.result()) > value)
        return wrong_stock_read("stale read", anomaly_variant::kRead, read,
                                fmt::format("returned {}, after {} had read {}", value,
                                            who(earlier), count(earlier.result())),
                                {before->second});
    if (records.empty() || value > count(history[records.rbegin()->second].result()))
      records[end] = static_cast<uint32_t>(read.id());
  }
  return std::nullopt;
}

// Assay adds each element once. The checker of sets itself finds the stale reads under
// linearizability.
std::optional<Finding> impossible_set(const History& history, const linearizable::KeyGroup& key,
                                      ReadLevel level) {
  std::unordered_map<Value, uint32_t, ValueHasher> adds;
  for (const uint32_t id : key.ids)
    if (history[id].f() == f::add) adds.emplace(history[id].argument(), id);
  for (const uint32_t id : key.ids) {
    const Operation read = history[id];
    if (!is_observation(history, read)) continue;
    const Value result = read.result().is_array() ? read.result() : Value::array({});
    std::unordered_set<uint32_t> seen;
    for (const Value& element : result.as_array()) {
      const auto add = adds.find(element);
      if (add == adds.end()) continue;
      if (level == ReadLevel::kReadAfterWrite) seen.insert(add->second);
      const bool failed = history[add->second].type() == OpType::kFail;
      if (failed || history[add->second].invoke_position() > read.return_position())
        return wrong_stock_read(failed ? "aborted read" : "future read",
                                anomaly_variant::kUnwrittenValue, read,
                                fmt::format("has {:.60}, whose add {}", element.to_json(),
                                            failed ? "failed" : "began later"),
                                {add->second});
    }
    if (level != ReadLevel::kReadAfterWrite) continue;
    for (const uint32_t other : key.ids)
      if (const Operation add = history[other]; add.f() == f::add && add.type() == OpType::kOk &&
                                                add.return_position() < read.invoke_position() &&
                                                !seen.contains(other))
        return wrong_stock_read("stale read", anomaly_variant::kRead, read,
                                fmt::format("lacks {:.60}, which {} had added before",
                                            add.argument().to_json(), who(add)),
                                {other});
  }
  return std::nullopt;
}

}  // namespace

std::optional<ReadLevel> stock_read_level(const HistoryHeader& header) {
  if (!header.raw[kOwnWorkload].is_object()) return std::nullopt;
  return claimed::read(header.raw);
}

std::optional<Finding> read_against_claims(const History& history,
                                           const linearizable::KeyGroup& key) {
  const std::optional<ReadLevel> level = stock_read_level(history.header());
  if (level == ReadLevel::kSequential)
    if (auto found = session_regression(history, key)) return found;
  if (!level || !names_workload(history.header())) return std::nullopt;
  const auto model = invariant_model_of(history);
  return model == InvariantModel::kCounter || model == InvariantModel::kEventualCounter
             ? impossible_count(history, key, *level)
             : impossible_set(history, key, *level);
}

}  // namespace assay
