#include "checkers/api/timeline.h"

#include <algorithm>
#include <map>

#include "checkers/base/formatting.h"
#include "checkers/claims/claimed.h"
#include "checkers/events/kept_tokens.h"

namespace assay::api {
namespace {

// A client that cannot tell a compacted revision from a future one.
constexpr std::string_view kOutOfRange = "out-of-range";

bool is_out_of_range(std::string_view cls) {
  return cls == kOutOfRange || cls == api_error::kCompacted || cls == api_error::kFutureRevision;
}

int64_t compaction_revision(const Operation& compaction) { return compaction.argument().as_int(); }

// Keeps the items that exceed all earlier ones.
template <typename T>
std::vector<T> rising(const std::vector<T>& items, const auto& height) {
  std::vector<T> kept;
  for (const T& item : items)
    if (kept.empty() || height(item) > height(kept.back())) kept.push_back(item);
  return kept;
}

// The last item before a position, or null.
template <typename T>
const T* last_before(const std::vector<T>& items, Position position, const auto& position_of) {
  const auto after = std::ranges::lower_bound(items, position, {}, position_of);
  return after == items.begin() ? nullptr : &*std::prev(after);
}

Position completion_of(const Call* call) { return call->op.return_position(); }

// In the first sentence, which every report shows.
void name_the_claim(Violation& violation) {
  std::string& first = violation.lines.front();
  first.insert(first.size() - 1, fmt::format("; {}", kKeptTokenHint));
}

}  // namespace

Timeline::Timeline(const History& history, const Calls& calls)
    : calls_(calls), compacts_itself_(claimed::compacts(history.header().raw)) {
  std::vector<const Call*> answered;
  for (const Call& call : calls.calls) {
    if (call.is_ok()) answered.push_back(&call);
    if (call.changed) taken_.insert(call.at);
  }
  std::ranges::sort(answered, {}, completion_of);
  records_ = rising(answered, [](const Call* call) { return call->at; });

  // Without this bound, one lost request for a future revision would excuse every refusal.
  int64_t revision_max = records_.empty() ? 0 : records_.back()->at;
  revision_max += std::ssize(calls.calls) + std::ssize(calls.other_writes);
  std::vector<Operation> acknowledged, possible;
  for (const Operation& op : calls.compactions) {
    if (op.type() == OpType::kOk) acknowledged.push_back(op);
    if (op.type() == OpType::kOk ||
        (op.type() == OpType::kInfo && compaction_revision(op) <= revision_max))
      possible.push_back(op);
  }
  std::ranges::sort(acknowledged, {}, &Operation::return_position);
  acknowledged_compactions_ = rising(acknowledged, compaction_revision);
  possible_compactions_ = rising(possible, compaction_revision);
}

const Call* Timeline::latest_before(const Operation& op) const {
  const Call* const* found = last_before(records_, op.invoke_position(), completion_of);
  return found == nullptr ? nullptr : *found;
}

int64_t Timeline::revision_before(const Operation& op) const {
  const Call* latest = latest_before(op);
  return latest == nullptr ? 0 : latest->at;
}

bool Timeline::may_be_compacted(int64_t revision, const Operation& op) const {
  const Operation* last =
      last_before(possible_compactions_, op.return_position(), &Operation::invoke_position);
  return compacts_itself_ || (last != nullptr && revision < compaction_revision(*last));
}

const Operation* Timeline::compaction_completed_before(const Operation& op) const {
  return last_before(acknowledged_compactions_, op.invoke_position(), &Operation::return_position);
}

std::vector<Violation> Timeline::violations() const {
  std::vector<Violation> found;
  check_order(found);
  if (calls_.has(ApiFeature::kConsecutive)) check_consecutive(found);
  for (const Call& call : calls_.calls) {
    if (call.is_ok()) check_past_reads(call, found);
    if (call.op.type() == OpType::kFail) check_refusal(call, found);
  }
  for (const Operation& op : calls_.compactions) check_compaction(op, found);
  return found;
}

void Timeline::check_order(std::vector<Violation>& found) const {
  std::map<int64_t, const Call*> authors;
  for (const Call& call : calls_.calls) {
    if (!call.is_ok() || call.stale) continue;
    const Call* latest = latest_before(call.op);
    if (latest != nullptr && call.at < latest->at + (call.changed ? 1 : 0)) {
      found.push_back(
          {call.changed ? ViolationKind::kRevision : ViolationKind::kStaleRead,
           call.op.id(),
           {fmt::format("{}: {} {} revision {}, but {} had returned revision {} before it began.",
                        call.changed ? "Revision did not advance" : "Stale read", describe(call.op),
                        call.changed ? "made" : "saw", call.at, describe(latest->op), latest->at)},
           {latest->op.id()}});
      if (call.repeats_puts && call.at == latest->at) name_the_claim(found.back());
    } else if (call.changed && !authors.emplace(call.at, &call).second) {
      const Operation& other = authors[call.at]->op;
      found.push_back({ViolationKind::kRevision,
                       call.op.id(),
                       {fmt::format("Duplicate revision: {} and {} both made revision {}.",
                                    describe(other), describe(call.op), call.at)},
                       {other.id()}});
      if (call.repeats_puts || authors[call.at]->repeats_puts) name_the_claim(found.back());
    }
  }
}

// Counts from the first answer on, because a store need not start at revision 1.
void Timeline::check_consecutive(std::vector<Violation>& found) const {
  if (records_.empty()) return;
  std::vector<Position> silent;  // invocations of the writes that did not report a revision
  for (const Call& call : calls_.calls)
    if (call.is_indeterminate_write() || call.may_be_no_op())
      silent.push_back(call.op.invoke_position());
  for (const Operation& op : calls_.other_writes) silent.push_back(op.invoke_position());
  std::ranges::sort(silent);

  const int64_t first = records_.front()->at;
  auto next_taken = taken_.upper_bound(first);
  int64_t acknowledged = 0;
  for (const Call* call : records_) {
    for (; next_taken != taken_.end() && *next_taken <= call->at; ++next_taken) ++acknowledged;
    const auto possible = std::ranges::lower_bound(silent, completion_of(call)) - silent.begin();
    if (call->at - first <= acknowledged + possible) continue;
    found.push_back({ViolationKind::kRevision,
                     call->op.id(),
                     {fmt::format("Unexplained revision: {} returned revision {}, but since "
                                  "revision {} only {} writes reported a change, and {} more may "
                                  "have made one.",
                                  describe(call->op), call->at, first, acknowledged, possible),
                      "Call: " + abridged(call->op.argument())}});
    return;
  }
}

void Timeline::check_past_reads(const Call& call, std::vector<Violation>& found) const {
  const Operation* compaction = call.stale ? nullptr : compaction_completed_before(call.op);
  const int64_t current = call.at - (call.changed ? 1 : 0);
  for_each_step(call.request, call.answer, [&](const ApiCall& step, const ApiAnswer&) {
    const auto* get = step.as<ApiGet>();
    if (get == nullptr || get->revision <= 0) return;
    const auto report = [&](const std::string& why, std::vector<size_t> others) {
      found.push_back({ViolationKind::kCompaction,
                       call.op.id(),
                       {fmt::format("Missing error: {} read revision {}, but {}.",
                                    describe(call.op), get->revision, why),
                        "Call: " + abridged(call.op.argument())},
                       std::move(others)});
    };
    if (get->revision > current) {
      report(fmt::format("the store was only at revision {}", current), {});
    } else if (compaction != nullptr && get->revision < compaction_revision(*compaction)) {
      report(fmt::format("{} had discarded all before revision {}", describe(*compaction),
                         compaction_revision(*compaction)),
             {compaction->id()});
    }
  });
}

void Timeline::check_refusal(const Call& call, std::vector<Violation>& found) const {
  const std::string_view cls = call.op.error_class().text();
  const bool says_compacted = cls == api_error::kCompacted || cls == kOutOfRange;
  const bool says_future = cls == api_error::kFutureRevision || cls == kOutOfRange;
  if (!says_compacted && !says_future) return;
  const int64_t reached = call.stale ? 0 : revision_before(call.op);
  bool justified = false;
  for_each_call(call.request, [&](const ApiCall& step) {
    const auto* get = step.as<ApiGet>();
    if (get == nullptr || get->revision <= 0) return;
    justified |= (says_compacted && may_be_compacted(get->revision, call.op)) ||
                 (says_future && get->revision > reached);
  });
  if (justified) return;
  found.push_back(
      {ViolationKind::kCompaction,
       call.op.id(),
       {fmt::format("Spurious error: {} failed with \"{}\", but every revision that it reads was "
                    "available.",
                    describe(call.op), cls),
        "Call: " + abridged(call.op.argument()),
        fmt::format("The store had reached revision {}.", reached)}});
}

// Repeating a compaction is harmless, so only the revisions beyond it are checked.
void Timeline::check_compaction(const Operation& op, std::vector<Violation>& found) const {
  const int64_t revision = compaction_revision(op);
  if (op.type() == OpType::kOk && op.at().is_number() && revision > op.at().number()) {
    found.push_back({ViolationKind::kCompaction,
                     op.id(),
                     {fmt::format("Missing error: {} compacted to revision {}, but the store was "
                                  "only at revision {}.",
                                  describe(op), revision, op.at().number())}});
  } else if (op.type() == OpType::kFail && is_out_of_range(op.error_class().text()) &&
             revision <= revision_before(op) && !may_be_compacted(revision - 1, op)) {
    found.push_back({ViolationKind::kCompaction,
                     op.id(),
                     {fmt::format("Spurious error: {} was refused revision {}, which existed and "
                                  "was not compacted.",
                                  describe(op), revision)}});
  }
}

}  // namespace assay::api
