// Plants errors in the sets, counters, banks, IDs and expiring keys of the stock workloads.
#include <algorithm>

#include "checkers/history/own_calls.h"
#include "checkers/history/vocabulary.h"
#include "checkers/planted/planter.h"

namespace assay::planted {
namespace {

using enum PlantedKind;

struct StockKey {
  std::vector<Operation> changes, reads;  // that succeeded
};

bool is_bound_by(const Planter& planter, const Operation& read, const Operation& earlier) {
  return ended_before(earlier, read) &&
         (planter.level == ReadLevel::kLinearizable ||
          (planter.level == ReadLevel::kSequential && earlier.process() == read.process()));
}

void plant_in_set(Planter& planter, const StockKey& key, const Operation& read,
                  const Operation& previous) {
  const Value set = read.result(), before = previous.result();
  if (set.as_array().empty()) return;
  const size_t index = set.as_array().size() - 1;
  const Value& element = set.as_array()[index];
  const auto without_it = [&] { return with_result(read, spliced(set, index, {})); };
  planter.offer(kUnwrittenValue, [&] {
    return with_result(read, spliced(set, index, {element, kUnwritten}));
  });
  planter.offer(kDuplicate, [&] {
    return with_result(read, spliced(set, index, {element, element}));
  });
  if (is_bound_by(planter, read, previous) && before.is_array() &&
      std::ranges::count(before.as_array(), element) > 0)
    planter.offer(kInversion, without_it);
  const auto add = std::ranges::find(key.changes, element, &Operation::argument);
  if (add == key.changes.end()) return;
  planter.offer(kAbortedRead, [&] { return as_failed(*add); });
  if (sees_acknowledged_writes(planter.level) && ended_before(*add, read))
    planter.offer(kMissingRow, without_it);
}

void plant_in_counter(Planter& planter, const StockKey& key, const Operation& read,
                      const Operation& previous) {
  planter.offer(kUnwrittenValue, [&] { return with_result(read, kUnwritten); });
  int64_t acknowledged = 0;
  for (const Operation& add : key.changes)
    if (ended_before(add, read)) acknowledged += add.argument().as_int();
  if (sees_acknowledged_writes(planter.level) && acknowledged > 0)
    planter.offer(kStaleRead, [&] { return with_result(read, acknowledged - 1); });
  if (is_bound_by(planter, read, previous) && previous.result().is_int() &&
      previous.result().as_int() > acknowledged)
    planter.offer(kInversion, [&] { return with_result(read, acknowledged); });
}

void plant_in_bank(Planter& planter, const Operation& read) {
  const Value::Object balances = read.result().as_object();
  if (balances.size() < 2 || !balances[0].second.is_int() || !balances[1].second.is_int()) return;
  const auto moved = [&](int64_t debit, int64_t credit) {
    Value::Object changed = balances;
    changed[0].second = balances[0].second.as_int() - debit;
    changed[1].second = balances[1].second.as_int() + credit;
    return with_result(read, Value::object(std::move(changed)));
  };
  planter.offer(kUnwrittenValue, [&] { return moved(kUnwritten, kUnwritten); });
  planter.offer(kDuplicate, [&] { return moved(0, 1); });
}

void plant_total_loss(Planter& planter, const StockKey& key) {
  Lines lines;
  for (const Operation& read : key.reads)
    if (phase_of(read) == "final")
      lines.merge(with_result(read, read.result().is_array() ? Value::array({}) : Value(0)));
  if (!lines.empty()) planter.offer(kLostWrite, [&] { return lines; });
}

}  // namespace

void plant_in_stock_calls(Planter& planter) {
  constexpr size_t kReadsMax = 100;  // each costs a pass over the changes
  std::map<std::string_view, StockKey> keys;
  for (size_t id = 0; id < planter.history.size(); ++id)
    if (const Operation op = planter.history[id]; op.type() == OpType::kOk)
      (op.f() == f::read || op.f() == f::generate ? keys[op.key().text()].reads
                                                  : keys[op.key().text()].changes)
          .push_back(op);
  for (const auto& [name, key] : keys) {
    for (size_t i = 1; i < key.reads.size(); i += 1 + key.reads.size() / kReadsMax) {
      const Operation &read = key.reads[i], &previous = key.reads[i - 1];
      const Symbol call(read.invoke_extra().text_or("call", read.f().text()));
      if (call == f::generate)
        planter.offer(kDuplicate, [&] { return with_result(read, previous.result()); });
      if (call == f::read_set && read.result().is_array())
        plant_in_set(planter, key, read, previous);
      if (call == f::read)
        planter.offer(kUnwrittenValue, [&] { return with_result(read, kUnwritten); });
      if (call == f::read_counter) plant_in_counter(planter, key, read, previous);
      if (call == f::read_balances && read.result().is_object()) plant_in_bank(planter, read);
    }
    if (planter.is_durable && !key.changes.empty() && key.changes.front().f() == f::add)
      plant_total_loss(planter, key);
  }
}

}  // namespace assay::planted
