#include "harness/testing/oracle/model_copies.h"

#include <algorithm>
#include <span>

#include "checkers/history/fill_records.h"

namespace assay::oracle {
namespace {

constexpr Nanos kColdAfter = seconds(8);
constexpr size_t kEarlyKeys = 100;

Value version_at(const std::map<Nanos, Value>& versions, Nanos time) {
  const auto later = versions.upper_bound(time);
  return later == versions.begin() ? Value() : std::prev(later)->second;
}

bool is_of_fill(std::string_view key) { return key.size() > 3 && key[key.size() - 3] == '/'; }

}  // namespace

void ModelCopies::commit(const Op& op) {
  if (op.f == f::txn)
    for (const Value& step : op.value.as_array())
      commit({.f = f::write, .key = step.as_array()[1].as_symbol(), .value = step.as_array()[2]});
  if (op.f != f::write && op.f != f::cas && op.f != f::delete_) return;
  const std::string key(op.key.text());
  if (!is_of_fill(key) && !keys_.contains(key)) workload_keys_.push_back(key);
  Value& value = keys_[key][loop_.now()] = op.f == f::write ? op.value : Value();
  swapped_.erase(key);
  if (op.f != f::cas) return;
  value = op.value.as_array()[1];
  swapped_.insert(key);
}

// One in 64 of the keys that were last written long ago.
bool ModelCopies::has_lost(std::string_view key) const {
  if (has_forgotten_) return true;
  const auto found = keys_.find(key);
  return design_.flaw == CopyBug::kLosesColdKeys && key.ends_with("/17") && found != keys_.end() &&
         found->second.rbegin()->first + kColdAfter < loop_.now();
}

bool ModelCopies::has_returned(std::string_view key) const {
  const auto found = keys_.find(key);
  return design_.flaw == CopyBug::kDeletedKeysReturn && key.starts_with("s1-") &&
         !is_of_fill(key) && found != keys_.end() && found->second.rbegin()->second.is_null() &&
         found->second.rbegin()->first + seconds(1) < loop_.now();
}

Value ModelCopies::rows(const Op& op) const {
  const bool is_view = op.f == f::list_view;
  Value::Array rows;
  if (is_view && is_restored_ && design_.flaw == CopyBug::kRestoredViewStops)
    return Value::array({});
  for (auto key = keys_.lower_bound(op.key.text());
       key != keys_.end() && key->first.starts_with(op.key.text()); ++key) {
    Nanos time = loop_.now() - (is_view ? design_.view_lag : Nanos{});
    if (is_view && design_.flaw == CopyBug::kViewStops)
      time = std::min(time, key->second.begin()->first);
    const Value value = version_at(key->second, time), latest = key->second.rbegin()->second;
    if (value.is_null() || has_lost(key->first) ||
        (is_view && design_.flaw == CopyBug::kViewSkipsWorkload && !is_of_fill(key->first)))
      continue;
    rows.push_back(Value::array({key->first, value, {}}));
    if (is_view && design_.view_repeats_rows && !latest.is_null() && latest != value)
      rows.push_back(Value::array({key->first, latest, {}}));
  }
  return Value::array(std::move(rows));
}

void ModelCopies::back_up(int number) {
  const auto any_time = [this] {
    return loop_.now() - design_.backup_lag - Nanos{rng_.between(0, design_.backup_time.count)};
  };
  // Of a workload with many keys, the flaw spares the first ones.
  const size_t spared = workload_keys_.size() > kEarlyKeys ? kEarlyKeys : 0;
  const auto is_left_out = [&](const std::string& key) {
    return design_.flaw == CopyBug::kBackupIsEmpty ||
           (design_.flaw == CopyBug::kBackupSkipsCas && swapped_.contains(key)) ||
           (design_.flaw == CopyBug::kBackupSkipsWorkload &&
            std::ranges::count(std::span(workload_keys_).subspan(spared), key) > 0);
  };
  has_forgotten_ |= has_final_reads_ && design_.flaw == CopyBug::kLastActionForgets;
  const Nanos instant = any_time();
  for (const auto& [key, versions] : keys_)
    if (const Value value = version_at(versions, design_.copies_key_by_key ? any_time() : instant);
        !value.is_null() && !is_left_out(key))
      backups_[number].push_back({.f = f::write, .key = Symbol(key), .value = value});
  if (design_.flaw == CopyBug::kBackupIsCutShort)
    backups_[number].resize(backups_[number].size() / 2);
}

std::vector<Op> ModelCopies::restore(int number) {
  keys_.clear();
  workload_keys_.clear();
  is_restored_ = true;
  return backups_[number];
}

}  // namespace assay::oracle
