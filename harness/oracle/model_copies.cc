#include "harness/oracle/model_copies.h"

#include "checkers/history/fill_records.h"

namespace assay::oracle {
namespace {

constexpr Nanos kColdAfter = seconds(8);

Value version_at(const std::map<Nanos, Value>& versions, Nanos time) {
  const auto later = versions.upper_bound(time);
  return later == versions.begin() ? Value() : std::prev(later)->second;
}

}  // namespace

void ModelCopies::commit(const Op& op) {
  if (op.f == f::txn)
    for (const Value& step : op.value.as_array())
      commit({.f = f::write, .key = step.as_array()[1].as_symbol(), .value = step.as_array()[2]});
  if (op.f != f::write && op.f != f::delete_) return;
  keys_[std::string(op.key.text())][loop_.now()] = op.f == f::write ? op.value : Value();
}

// One in 64 of the keys that were last written long ago.
bool ModelCopies::has_lost(std::string_view key) const {
  const auto found = keys_.find(key);
  return design_.flaw == CopyBug::kLosesColdKeys && key.ends_with("/17") && found != keys_.end() &&
         found->second.rbegin()->first + kColdAfter < loop_.now();
}

Value ModelCopies::rows(const Op& op) const {
  const bool is_view = op.f == f::list_view;
  Value::Array rows;
  for (auto key = keys_.lower_bound(op.key.text());
       key != keys_.end() && key->first.starts_with(op.key.text()); ++key) {
    Nanos time = loop_.now() - (is_view ? design_.view_lag : Nanos{});
    if (is_view && design_.flaw == CopyBug::kViewStops)
      time = std::min(time, key->second.begin()->first);
    if (const Value value = version_at(key->second, time);
        !value.is_null() && !has_lost(key->first))
      rows.push_back(Value::array({key->first, value, {}}));
  }
  return Value::array(std::move(rows));
}

void ModelCopies::back_up(int number) {
  const auto any_time = [this] {
    return loop_.now() - design_.backup_lag - Nanos{rng_.between(0, design_.backup_time.count)};
  };
  const Nanos instant = any_time();
  for (const auto& [key, versions] : keys_)
    if (const Value value = version_at(versions, design_.copies_key_by_key ? any_time() : instant);
        !value.is_null())
      backups_[number].push_back({.f = f::write, .key = Symbol(key), .value = value});
  if (design_.flaw == CopyBug::kBackupIsCutShort)
    backups_[number].resize(backups_[number].size() / 2);
}

std::vector<Op> ModelCopies::restore(int number) {
  keys_.clear();
  return backups_[number];
}

}  // namespace assay::oracle
