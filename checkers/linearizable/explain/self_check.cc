#include "checkers/linearizable/explain/self_check.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>

#include "checkers/base/formatting.h"
#include "checkers/linearizable/register/judge.h"
#include "checkers/planted/planted_errors.h"
#include "checkers/witness/facts.h"

namespace assay::linearizable {
namespace self_check {
namespace {

bool is_silent_read(const KeyOp& op, const Conventions& conventions) {
  const bool has_value = op.value != Scalar{} || conventions.null_read_is_value;
  return op.f == Call::kRead && !(op.type == OpType::kOk && has_value);
}

// Nothing where the history's conventions, which the planter does not know, may excuse the error.
std::optional<KeyHistory> copy_with(const PlantedError& error, const History& history,
                                    KeyHistory key) {
  for (KeyOp& op : key.ops) {
    const auto planted = error.lines.find(op.ret);
    if (planted == error.lines.end()) continue;
    const Op& line = planted->second;
    op.type = line.type;
    if (op.type == OpType::kOk)
      op.value = history.scalar_of(op.f == Call::kCas ? line.value.as_array()[0] : line.value);
    const bool is_needless = op.type == OpType::kFail && op.produced() == key.conventions.initial;
    if (is_needless || is_silent_read(op, key.conventions)) return std::nullopt;
  }
  return key;
}

struct Tally {
  int planted = 0;
  int detected = 0;
};

std::map<PlantedKind, Tally> judge_copies(const History& history,
                                          const std::vector<KeyGroup>& groups,
                                          const Budget& budget) {
  constexpr int kDraws = 5;
  constexpr size_t kOperationsMax = 500;  // of a copy
  Rng rng = Rng(history.header().seed).stream("self-check");
  SearchOptions search{.work_max = 50'000'000, .exhausted = budget.exhausted};  // about a second
  std::map<PlantedKind, Tally> kinds;
  for (int draw = 0; draw < kDraws; ++draw) {
    const Symbol key = history[rng.below(history.size())].key();
    const KeyGroup& group = *std::ranges::find(groups, key, &KeyGroup::key);
    for (const auto& [kind, copy] :
         copies_with_errors(history, group, kOperationsMax, Rng(rng.next()))) {
      const SearchResult found = judge_key(copy, {.search = search}).found;
      if (found.outcome == Outcome::kUnknown || budget.exhausted()) return kinds;
      search.work_max -= std::min(search.work_max, found.counters.work);
      ++kinds[kind].planted;
      if (found.outcome == Outcome::kInvalid) ++kinds[kind].detected;
    }
  }
  return kinds;
}

}  // namespace
}  // namespace self_check

KeyHistory cut_at(const KeyHistory& key, Position position) {
  KeyHistory part = key;
  std::erase_if(part.ops, [&](const KeyOp& op) { return op.call >= position; });
  for (KeyOp& op : part.ops) {
    if (op.ret == kOpen || op.ret < position) continue;
    if (op.type != OpType::kFail) op.type = OpType::kInfo;
    op.mismatch = false;
  }
  return part;
}

std::map<PlantedKind, KeyHistory> copies_with_errors(const History& history, const KeyGroup& group,
                                                     size_t operations_max, Rng rng) {
  const bool is_cut = group.ids.size() > operations_max;
  const auto end =
      is_cut ? group.ids.begin() + static_cast<ptrdiff_t>(operations_max) : group.ids.end();
  const KeyHistory key = cut_at(key_history(history, {group.key, {group.ids.begin(), end}}),
                                is_cut ? history[*end].invoke_position() : kOpen);
  std::vector<uint32_t> ids;
  for (const KeyOp& op : key.ops)
    if (!self_check::is_silent_read(op, key.conventions)) ids.push_back(op.id);
  std::map<PlantedKind, KeyHistory> copies;
  for (const PlantedError& error : plant_errors_in_register(history, ids, rng))
    if (auto copy = self_check::copy_with(error, history, key))
      copies[error.kind] = std::move(*copy);
  return copies;
}

void add_self_check(const History& history, const std::vector<KeyGroup>& groups,
                    const Budget& budget, Verdict& verdict) {
  self_check::Tally all;
  std::vector<std::string> parts;
  for (const auto& [kind, tally] : self_check::judge_copies(history, groups, budget)) {
    all.planted += tally.planted;
    all.detected += tally.detected;
    parts.push_back(fmt::format("{} {} of {}", to_string(kind), tally.detected, tally.planted));
  }
  const char* where = judges_reads(history) ? "this history" : "this history's writes";
  verdict.facts.emplace_back(
      fact::kCouldHaveBeenCaught,
      parts.empty()
          ? fmt::format("no self-check: no deliberate error was judged in copies of {}", where)
          : fmt::format("self-check: {} of {} deliberate errors were detected in copies of {}: {}",
                        all.detected, all.planted, where, fmt::join(parts, ", ")));
  verdict.counts.emplace_back("illegal edits", all.planted);
  verdict.counts.emplace_back("illegal edits caught", all.detected);
}

}  // namespace assay::linearizable
