#include "checkers/api/mismatch.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"

namespace assay::api {
namespace {

struct Difference {
  std::string what;
  std::optional<Symbol> key;
};

std::optional<Difference> difference_of_entries(const std::vector<ApiEntry>& expected,
                                                const std::vector<ApiEntry>& actual) {
  const auto [want, got] = std::ranges::mismatch(expected, actual);
  const bool wants = want != expected.end(), has = got != actual.end();
  if (!wants && !has) return std::nullopt;
  const auto lacks = [](const std::vector<ApiEntry>& entries, Symbol key) {
    return std::ranges::find(entries, key, &ApiEntry::key) == entries.end();
  };
  if (wants && lacks(actual, want->key))
    return Difference{fmt::format("the entry {} is missing", abridged(to_value(*want))), want->key};
  if (has && (!wants || lacks(expected, got->key)))
    return Difference{fmt::format("the entry {} is extra", abridged(to_value(*got))), got->key};
  return Difference{
      fmt::format("entry {} is {}, expected {}", want - expected.begin() + 1,
                  has ? abridged(to_value(*got)) : "absent", abridged(to_value(*want))),
      want->key};
}

std::optional<Difference> difference_of(const ApiAnswer& expected, const ApiAnswer& actual) {
  if (auto entries = difference_of_entries(expected.entries, actual.entries)) return entries;
  if (expected.count != actual.count)
    return Difference{fmt::format("count is {}, expected {}", actual.count, expected.count)};
  if (expected.more != actual.more)
    return Difference{fmt::format("more is {}, expected {}", actual.more, expected.more)};
  return std::nullopt;
}

KeyRange range_of_step(const ApiCall& call) {
  if (const auto* put = call.as<ApiPut>()) return {put->key};
  if (const auto* del = call.as<ApiDelete>()) return del->range;
  return call.as<ApiGet>()->range;
}

// The smallest range that holds every compared key.
KeyRange compared_keys(const ApiTxn& txn) {
  if (txn.comparisons.size() == 1) return txn.comparisons.front().range;
  KeyRange all{{}, KeyRange::Kind::kOpen};
  if (!txn.comparisons.empty())
    all.key = std::ranges::min(txn.comparisons, {}, [](const ApiComparison& comparison) {
                return comparison.range.key.text();
              }).range.key;
  return all;
}

Value event_value(const WatchedEvent& event) {
  return to_value(WatchSeen{.events = {event}})["events"].as_array().front();
}

WatchedEvent event_of(const Change& change, int64_t revision) {
  WatchedEvent event{.revision = revision, .key = change.key, .deleted = !change.after};
  if (change.after) {
    event.value = change.after->value;
    event.created = change.after->created;
  }
  event.before = WatchedEvent::Before{};
  if (change.before) event.before = {change.before->modified, change.before->value};
  return event;
}

bool agrees(const WatchedEvent& expected, const WatchedEvent& actual, bool needs_previous) {
  return expected.deleted == actual.deleted && expected.value == actual.value &&
         (actual.deleted || actual.created == 0 || actual.created == expected.created) &&
         (actual.before ? actual.before == expected.before : !needs_previous);
}

}  // namespace

std::optional<Mismatch> compare_answers(const ApiCall& call, const ApiAnswer& expected,
                                        const ApiAnswer& actual) {
  const auto mismatch = [&](ViolationKind kind, const std::string& what, const KeyRange& keys) {
    return Mismatch{kind, what, to_value(call), to_value(expected), to_value(actual), keys};
  };
  const auto* txn = call.as<ApiTxn>();
  if (txn == nullptr) {
    const auto difference = difference_of(expected, actual);
    if (!difference) return std::nullopt;
    return mismatch(call.as<ApiGet>() ? ViolationKind::kRead : ViolationKind::kWrite,
                    difference->what,
                    difference->key ? KeyRange{*difference->key} : range_of_step(call));
  }
  if (expected.succeeded != actual.succeeded)
    return mismatch(ViolationKind::kComparison,
                    actual.succeeded ? "the transaction succeeded, but a comparison does not hold"
                                     : "the transaction failed, but all comparisons hold",
                    compared_keys(*txn));
  const std::vector<ApiCall>& branch = actual.succeeded ? txn->success : txn->failure;
  if (actual.steps.size() != branch.size())
    return mismatch(
        ViolationKind::kWrite,
        fmt::format("{} steps were answered, expected {}", actual.steps.size(), branch.size()),
        compared_keys(*txn));
  for (size_t i = 0; i < branch.size(); ++i) {
    if (const auto* get = branch[i].as<ApiGet>(); get != nullptr && get->revision > 0) continue;
    if (auto inner = compare_answers(branch[i], expected.steps[i], actual.steps[i])) {
      inner->what = fmt::format("in step {}, {}", i + 1, inner->what);
      return inner;
    }
  }
  return std::nullopt;
}

std::optional<Mismatch> compare_events(const Watch& watch, int64_t revision,
                                       std::span<const Change> changes, bool needs_previous) {
  std::map<std::string_view, WatchedEvent> due;
  for (const Change& change : changes)
    if (watch.scope.range.contains(change.key.text()) &&
        (change.after ? watch.scope.puts : watch.scope.deletes))
      due[change.key.text()] = event_of(change, revision);
  const auto mismatch = [&](const char* what, const WatchedEvent* want, const WatchedEvent* got) {
    const Symbol key = want != nullptr ? want->key : got->key;
    return Mismatch{ViolationKind::kWatch,
                    fmt::format("the event for key {} is {}", abridged(key), what),
                    watch.op.argument(),
                    want != nullptr ? event_value(*want) : Value(),
                    got != nullptr ? event_value(*got) : Value(),
                    {key}};
  };
  const std::vector<WatchedEvent>& events = watch.seen.events;
  for (auto it = std::ranges::lower_bound(events, revision, {}, &WatchedEvent::revision);
       it != events.end() && it->revision == revision; ++it) {
    const WatchedEvent& event = *it;
    const auto wanted = due.find(event.key.text());
    if (wanted == due.end()) return mismatch("extra", nullptr, &event);
    if (!agrees(wanted->second, event, needs_previous))
      return mismatch("wrong", &wanted->second, &event);
    due.erase(wanted);
  }
  if (due.empty()) return std::nullopt;
  return mismatch("missing", &due.begin()->second, nullptr);
}

}  // namespace assay::api
