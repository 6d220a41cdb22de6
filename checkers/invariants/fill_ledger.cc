#include "checkers/invariants/fill_ledger.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

namespace assay {

std::span<const FillLedger::Change> FillLedger::changes_of(const Changes& changes, FillKey key) {
  const auto found = changes.find(key);
  return found == changes.end() ? std::span<const Change>() : found->second;
}

void FillLedger::begin_anew(FillKey key) {
  written_keys_ -= std::exchange(entries_[key], {}).acknowledged != kNever;
  unknown_.erase(key);
  log_[key] = {{kAbsentVersion, {}}};
}

void FillLedger::add(FillKey key, FillVersion version, Window request) {
  Entry& entry = entries_[key];
  const Change change{version, request};
  if (request.end == kNever) return unknown_[key].push_back(change);
  if (logs_all_ && !log_.contains(key)) log_[key] = {{entry.version, {}}};
  if (const auto logged = log_.find(key); logged != log_.end()) logged->second.push_back(change);
  written_keys_ += entry.acknowledged == kNever;
  entry.version = version;
  entry.acknowledged = request.end;
}

bool FillLedger::is_current(FillKey key, FillVersion version) const {
  return version == entries_[key].version || was_current(key, version, {kNever, kNever});
}

std::vector<FillLedger::Change> FillLedger::all_windows(FillKey key) const {
  const std::span<const Change> log = changes_of(log_, key), unknown = changes_of(unknown_, key);
  std::vector<Change> all(unknown.begin(), unknown.end());
  if (log.empty()) all.push_back({entries_[key].version, {{}, kNever}});
  for (auto change = log.begin(); change != log.end(); ++change) {
    const auto next = std::find_if(change + 1, log.end(), [&](const Change& later) {
      return later.request.begin >= change->request.end;
    });
    all.push_back(
        {change->version, {change->request.begin, next == log.end() ? kNever : next->request.end}});
  }
  return all;
}

std::vector<FillLedger::Window> FillLedger::windows(FillKey key, FillVersion version) const {
  std::vector<Window> all, merged;
  for (const Change& change : all_windows(key))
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

std::vector<FillVersion> FillLedger::versions(FillKey key, Window during) const {
  std::set<FillVersion> all;
  for (const auto& [version, window] : all_windows(key))
    if (window.begin <= during.end && during.begin <= window.end) all.insert(version);
  return {all.begin(), all.end()};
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
    if (both.empty()) {
      Tear tear = own.empty() || own.front().begin > possible.back().end
                      ? Tear{bounds.older, key, key}
                      : Tear{key, bounds.newer, key};
      for (const Window& instants : possible)
        std::ranges::copy(versions(key, instants), std::back_inserter(tear.expected));
      return tear;
    }
    if (both.front().begin > possible.front().begin) bounds.newer = key;
    if (both.back().end < possible.back().end) bounds.older = key;
    possible = std::move(both);
  }
  return std::nullopt;
}

}  // namespace assay
