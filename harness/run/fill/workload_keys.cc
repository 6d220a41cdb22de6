#include "harness/run/fill/workload_keys.h"

#include <algorithm>
#include <bit>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/words.h"
#include "harness/plan/aging.h"
#include "workloads/churn.h"

namespace assay {

void WorkloadKeys::begin_segment(const Plan& plan, const std::function<void()>& done) {
  // The segments take the blocks 0, 1, 0, 2, 0, 1, 0, 3 and so on, so that keys of every age stay.
  const int block = std::countr_zero(static_cast<uint64_t>(std::max<int64_t>(plan.segment, 1)));
  next_ = end_ = std::min(block * kFillBlock, kSampledPlaces - kFillBlock);
  if (plan.kind != SegmentKind::kRestored && has_only_plain_changes(plan)) end_ += kFillBlock;
  takes_all_ = next_ < end_ && plan.kind == SegmentKind::kLast &&
               (!plan.fill.backups.empty() || !store_.views().empty());
  unread_large_ = kNoPlace;
  prefix_ = plan.added_prefix();
  if (!std::exchange(deletes_later_,
                     plan.kind == SegmentKind::kEarlier && store_.serves(f::delete_)))
    changed_.clear();
  std::erase_if(changed_, [](const auto& key) { return key.second % 4 == 1; });  // these live on
  delete_old_keys(store_.now() + plan.spec.time_limit, done);
}

// A key that fails is left behind.
void WorkloadKeys::delete_old_keys(Nanos end, const std::function<void()>& done) {
  if (store_.now() >= end) changed_.clear();
  if (changed_.empty() && store_.clients().is_idle()) return done();
  for (std::optional<int> node; !changed_.empty() && (node = store_.ready_node());) {
    const std::pair<std::string, FillKey> key = *changed_.begin();
    changed_.erase(changed_.begin());
    const auto take = [this, key](const FillAnswer& answer) {
      if (answer.outcome == RequestOutcome::kRedirected) changed_.insert(key);
    };
    if (key.second != kNoPlace) {
      store_.change(FillChange::kDelete, {key.second}, *node, take);
    } else {
      store_.send({0, 0}, *node, {.f = f::delete_, .key = Symbol(key.first)},
                  [take](const Op&, const FillAnswer& answer) { take(answer); });
    }
  }
  store_.after(milliseconds(2), [=, this] { delete_old_keys(end, done); });
}

FillKey WorkloadKeys::take_place(std::string_view key) {
  if (key == kLargestValueKey) return kNoPlace;  // the audit writes it, after the load
  if (next_ < end_ && !is_sized_key(key)) return next_++;
  if (!takes_all_) return kNoPlace;
  if (store_.adopted_end() < kFirstFillKey) return store_.adopted_end();
  left_out_ = fmt::format("the workload's keys beyond the first {}; use a shorter --time-limit",
                          grouped(kFirstFillKey - kSampledPlaces + kFillBlock));
  return kNoPlace;
}

void WorkloadKeys::drop_unreadable_key() {
  const FillKey place = std::exchange(unread_large_, kNoPlace);
  if (place == kNoPlace) return;
  if (store_.ledger()[place].acknowledged != kNever)
    left_out_ = "the largest values, because no read returned one; raise --op-timeout";
  store_.ledger().begin_anew(place);
  changed_[prefix_ + std::string(kLargeValueKey)] = kNoPlace;
}

void WorkloadKeys::see(const Op& line) {
  if (line.f == f::read && line.type == OpType::kOk && !line.value.is_null() &&
      line.key.text() == kLargeValueKey)
    unread_large_ = kNoPlace;
  if (!sets_one_key(line.f)) return;
  if (line.type != OpType::kInvoke) {
    if (const auto open = open_.extract(line.process.id); open && line.type != OpType::kFail)
      store_.ledger().add(open.mapped().place, open.mapped().version,
                          {open.mapped().begin, line.type == OpType::kOk ? line.time : kNever});
    return;
  }
  const std::string name = prefix_ + std::string(line.key.text());
  if (const FillKey place = changed_.contains(name) ? kNoPlace : take_place(line.key.text());
      place != kNoPlace) {
    const bool is_large = sizes_ != nullptr && is_sized_key(line.key.text());
    store_.adopt(place, Symbol(name), is_large ? KeySize::kLarge : KeySize::kOrdinary);
    changed_[name] = place;
    if (is_large && line.key.text() == kLargeValueKey) unread_large_ = place;
  }
  if (deletes_later_) changed_.try_emplace(name, kNoPlace);
  const auto key = changed_.find(name);
  if (key == changed_.end() || key->second == kNoPlace) return;
  Value value = sizes_ != nullptr ? sizes_->encode(line).value : line.value;
  if (line.f != f::write) value = line.f == f::cas ? Value(value.as_array()[1]) : Value();
  open_[line.process.id] = {key->second, store_.version_of(key->second, value), line.time};
}

}  // namespace assay
