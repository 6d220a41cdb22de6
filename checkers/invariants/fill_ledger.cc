#include "checkers/invariants/fill_ledger.h"

#include <algorithm>

namespace assay {

std::span<const FillLedger::Change> FillLedger::changes_of(const Changes& changes, FillKey key) {
  const auto found = changes.find(key);
  return found == changes.end() ? std::span<const Change>() : found->second;
}

void FillLedger::add(FillKey key, FillVersion version, Window request) {
  Entry& entry = entries_[key];
  const Change change{entry.version, version, request};
  if (request.end == kNever) return unknown_[key].push_back(change);
  if (log_) (*log_)[key].push_back(change);
  written_keys_ += entry.acknowledged == kNever;
  entry.version = version;
  entry.acknowledged = request.end;
}

bool FillLedger::is_current(FillKey key, FillVersion version) const {
  return version == entries_[key].version ||
         std::ranges::count(changes_of(unknown_, key), version, &Change::version) > 0;
}

std::vector<FillLedger::Window> FillLedger::windows(FillKey key, FillVersion version) const {
  std::vector<Window> all, merged;
  Nanos opened;
  for (const Change& change : log_ ? changes_of(*log_, key) : std::span<const Change>()) {
    if (change.replaced == version) all.push_back({opened, change.request.end});
    opened = change.request.begin;
  }
  if (entries_[key].version == version) all.push_back({opened, kNever});
  for (const Change& change : changes_of(unknown_, key))
    if (change.version == version) all.push_back(change.request);
  std::ranges::sort(all, {}, &Window::begin);
  for (const Window& window : all) {
    if (merged.empty() || merged.back().end < window.begin) merged.push_back(window);
    merged.back().end = std::max(merged.back().end, window.end);
  }
  return merged;
}

bool FillLedger::was_current(FillKey key, FillVersion version, Window during) const {
  return std::ranges::any_of(windows(key, version), [&](const Window& window) {
    return window.begin <= during.end && during.begin <= window.end;
  });
}

std::optional<FillLedger::Tear> FillLedger::find_tear(std::span<const FillVersion> copy,
                                                      Window during) const {
  std::vector<Window> possible{during};
  Tear bounds{0, 0};
  for (FillKey key = 0; key < size(); ++key) {
    const std::vector<Window> own = windows(key, copy[key]);
    std::vector<Window> both;
    for (const Window& a : possible)
      for (const Window& b : own)
        if (a.begin <= b.end && b.begin <= a.end)
          both.push_back({std::max(a.begin, b.begin), std::min(a.end, b.end)});
    if (both.empty())
      return own.empty() || own.front().begin > possible.back().end ? Tear{bounds.older, key}
                                                                    : Tear{key, bounds.newer};
    if (both.front().begin > possible.front().begin) bounds.newer = key;
    if (both.back().end < possible.back().end) bounds.older = key;
    possible = std::move(both);
  }
  return std::nullopt;
}

}  // namespace assay
