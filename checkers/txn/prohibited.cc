#include "checkers/txn/prohibited.h"

#include <algorithm>

#include "checkers/base/formatting.h"

namespace assay::txn {
namespace {

// Each row includes the anomalies that Elle takes to imply it.
const std::vector<Prohibited>& prohibitable() {
  static const std::vector<Prohibited> table = [] {
    using enum IsolationLevel;
    std::vector<Prohibited> all;
    const auto add = [&](const char* name, IsolationLevel level, bool is_cycle,
                         std::vector<std::string> cases = {}) {
      for (const std::string& part : std::vector(cases))
        if (const auto known = std::ranges::find(all, part, &Prohibited::name); known != all.end())
          cases.insert(cases.end(), known->cases.begin(), known->cases.end());
      cases.emplace_back(name);
      all.push_back({name, {level, TxnOrder::kAny}, std::move(cases), is_cycle});
    };
    for (const char* name : {"garbage-read", "duplicate-elements"})
      add(name, kReadUncommitted, false);
    for (const char* name :
         {"dirty-update", "incompatible-order", "torn-append", "future-read", "G1b"})
      add(name, kReadCommitted, false);
    add("G1a", kReadCommitted, false, {"dirty-update", "incompatible-order"});
    add("non-repeatable-read", kReadAtomic, false);
    add("internal", kReadAtomic, false, {"non-repeatable-read"});
    add("lost-update", kConsistentView, false);
    add("fractured-read", kReadAtomic, true, {"non-repeatable-read"});
    add("G0", kReadUncommitted, true);
    add("G1c", kReadCommitted, true, {"G0", "future-read"});
    add("G1", kReadCommitted, true, {"G1a", "G1b", "G1c"});
    add("G-single-item", kConsistentView, true, {"fractured-read", "lost-update"});
    add("G-single", kConsistentView, true, {"G-single-item"});
    add("G-nonadjacent-item", kSnapshot, true, {"G-single-item"});
    add("G-nonadjacent", kSnapshot, true, {"G-nonadjacent-item"});
    add("G2-item", kSerializable, true, {"G-nonadjacent-item"});
    add("G2", kSerializable, true, {"G2-item"});
    return all;
  }();
  return table;
}

std::optional<Prohibited> prohibited_named(std::string_view name) {
  std::string_view base = name;
  const TxnOrder order = name.ends_with("-realtime")  ? TxnOrder::kRealTime
                         : name.ends_with("-process") ? TxnOrder::kSession
                                                      : TxnOrder::kAny;
  if (order != TxnOrder::kAny) base = name.substr(0, name.rfind('-'));
  const auto known = std::ranges::find(prohibitable(), base, &Prohibited::name);
  if (known == prohibitable().end()) return std::nullopt;
  if (order == TxnOrder::kAny) return *known;
  if (!known->is_cycle) return std::nullopt;
  Prohibited ordered = *known;
  ordered.name = name;
  ordered.absent_under.order = order;
  if (ordered.absent_under.level > IsolationLevel::kReadCommitted)
    ordered.absent_under.level = std::max(ordered.absent_under.level, IsolationLevel::kSnapshot);
  for (const std::string& plain : known->cases) {
    ordered.cases.push_back(plain + "-process");
    if (order == TxnOrder::kRealTime) ordered.cases.push_back(plain + "-realtime");
  }
  return ordered;
}

}  // namespace

Result<std::vector<Prohibited>> prohibited_anomalies(const HistoryHeader& header) {
  std::vector<Prohibited> all;
  Value names = header.raw["anomalies"];
  if (names.is_null()) return all;
  if (!names.is_array()) names = Value::array({names});
  for (const Value& name : names.as_array()) {
    std::optional<Prohibited> one = prohibited_named(name.is_string() ? name.as_text() : "");
    if (!one)
      return input_error(fmt::format(
          "anomalies: expected a name such as G0, G1a, G1b, G1c, G1, G-single, G-nonadjacent, G2, "
          "G2-realtime, internal or lost-update, found {:.60}",
          name.to_json()));
    all.push_back(std::move(*one));
  }
  return all;
}

}  // namespace assay::txn
