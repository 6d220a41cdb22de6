#include "harness/run/fill/aging_load.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"

namespace assay {
namespace {

constexpr int kRequestsPerStep = 3;
constexpr int kListCost = 4;
constexpr FillKey kHotKeys = 8, kRunKeysMax = 4096;
constexpr Nanos kBurstMax = seconds(2);
// The writes of this time are due at once, because an action may be over in milliseconds.
constexpr Nanos kBurstLead = seconds(1);
constexpr int kBurstFactor = 2;  // on --rate

bool never_changes(FillKey key) { return key / kFillBlock % 4 == 3; }

}  // namespace

AgingLoad::AgingLoad(FillStore& store, std::function<void(CopyCheck)> on_wrong_answer)
    : store_(store),
      on_wrong_answer_(std::move(on_wrong_answer)),
      rng_(Rng(store.plan().seed).stream("aging")) {}

std::vector<FillKey> AgingLoad::hot_keys() const {
  std::vector<FillKey> keys;
  for (FillKey key = store_.ledger().size() - kFillBlock;
       key >= kFirstFillKey && keys.size() < kHotKeys; key -= kFillBlock)
    if (!never_changes(key)) keys.push_back(key);
  return keys;
}

FillKey AgingLoad::any_key() {
  return kFirstFillKey + static_cast<FillKey>(rng_.below(store_.size()));
}

FillKey AgingLoad::any_hot_key() {
  const std::vector<FillKey> keys = hot_keys();
  return keys[rng_.below(keys.size())];
}

void AgingLoad::set_running(bool running) {
  running_ = running;
  if (running) began_ = store_.now();
}

void AgingLoad::note_request() {
  credit_ = std::min(credit_ + 1, kRequestsPerStep);
  pump();
}

void AgingLoad::action_begins() {
  burst_until_ = store_.now() + kBurstMax;
  next_burst_ = store_.now() - kBurstLead;
  pump();
}

void AgingLoad::action_ends() {
  burst_until_ = {};
  due_reads_.clear();
  for (const StoreView& view : store_.views())
    for (const FillKey key : hot_keys()) due_reads_.emplace_back(&view, key);
  pump();
}

void AgingLoad::pump() {
  for (FillKey tries = 0; running_ && tries < kHotKeys; ++tries) {
    const bool can_read =
        !due_reads_.empty() && !store_.is_busy({due_reads_.front().second, kFillBlock});
    const bool has_credit = credit_ >= kRequestsPerStep;
    const auto node =
        can_read || has_credit || (next_burst_ <= store_.now() && store_.now() < burst_until_)
            ? store_.ready_node()
            : std::nullopt;
    if (!node) return;
    if (can_read) {
      read({*node, true, due_reads_.front().first}, due_reads_.front().second);
      due_reads_.pop_front();
    } else if (has_credit) {
      credit_ -= kRequestsPerStep * step(*node);
    } else if (change(FillChange::kWrite, {any_hot_key()}, *node) && store_.plan().spec.rate > 0) {
      // Or a fast leader would leave a backlog that a slow replica never clears.
      const Nanos pause = seconds(1) / store_.plan().spec.rate / kBurstFactor;
      next_burst_ += pause;
      if (next_burst_ > store_.now()) store_.after(next_burst_ - store_.now(), [this] { pump(); });
    }
  }
}

int AgingLoad::step(int node) {
  const uint64_t kind = rng_.below(4);
  if (kind == 0) return advance_run(node);
  if (kind == 1) return read_some(node);
  if (const FillKey key = kind == 2 ? any_hot_key() : any_key(); !never_changes(key))
    change(store_.serves(f::cas) && rng_.chance(1, 2) ? FillChange::kCas : FillChange::kWrite,
           {key}, node);
  return 1;
}

// The end of a run stays deleted.
int AgingLoad::advance_run(int node) {
  if (never_changes(run_.next)) run_.next += kFillBlock - run_.next % kFillBlock;
  if (run_.next >= run_.end && run_.how == FillChange::kDelete) {
    const bool by_transactions = store_.serves(f::txn) && rng_.chance(1, 2);
    run_ = {by_transactions ? FillChange::kTransaction : FillChange::kWrite, run_.first, run_.first,
            run_.end - (run_.end - run_.first + 15) / 16};
    return 0;
  }
  if (run_.next >= run_.end) {
    const FillKey first = any_key();
    const FillKey longest = std::min(
        {store_.size() / 4, kRunKeysMax, kFillBlock * store_.batch_size(FillChange::kDelete)});
    run_ = {
        store_.serves(f::delete_) ? FillChange::kDelete : FillChange::kWrite, first, first,
        std::min(store_.ledger().size(), first + static_cast<FillKey>(rng_.between(1, longest)))};
    return 0;
  }
  const FillKey batch = std::max(1, store_.batch_size(run_.how) >> rng_.below(4));
  const FillRange keys{
      run_.next, std::min({batch, run_.end - run_.next, kFillBlock - run_.next % kFillBlock})};
  if (change(run_.how, keys, node)) run_.next = keys.end();
  return 1 + keys.count / 4;
}

int AgingLoad::read_some(int node) {
  FillSource source{node,
                    store_.serves(f::list) && rng_.chance(1, 2) && store_.now() >= next_list_};
  if (const auto& views = store_.views(); !views.empty() && rng_.chance(1, 2))
    source = {node, true, &views[rng_.below(views.size())]};
  const FillKey choices[] = {any_key(), any_key(), any_hot_key(), run_.first};
  read(source, choices[rng_.below(std::size(choices))]);
  return source.lists ? kListCost : 1;
}

bool AgingLoad::change(FillChange how, FillRange keys, int node) {
  if (store_.is_busy(keys)) return false;
  store_.change(how, keys, node, [this](const FillAnswer&) { pump(); });
  return true;
}

void AgingLoad::read(const FillSource& source, FillKey key) {
  const FillRange keys = source.range_with(key);
  if (store_.is_busy(keys)) return;
  // Some stores look at every key for a list, and would then serve little else.
  const bool is_paced = source.lists && source.view == nullptr;
  if (is_paced) next_list_ = kNever;
  store_.read(source, keys, [=, this, begin = store_.now()](const FillAnswer& answer) {
    if (is_paced) next_list_ = store_.now() + (store_.now() - begin) * (answer.ok() ? 8 : 1);
    for (FillKey at = keys.first; const FillVersion found : answer.versions) {
      const bool may_be_old = begin <= may_be_old_until_ && found != kRepeatedVersion &&
                              store_.ledger()[at].acknowledged >= began_;
      if (found == kForeignVersion ||
          (!store_.may_lag(source) && !store_.ledger().is_current(at, found) && !may_be_old)) {
        const KeyMismatch wrong = store_.mismatch(at, found, answer.text);
        return on_wrong_answer_(
            {.kind = source.view == nullptr ? CopyKind::kKeys : CopyKind::kView,
             .name = source.view == nullptr ? "" : source.view->name,
             .flaw = found == kForeignVersion ? CopyFlaw::kUnwritten : CopyFlaw::kStale,
             .text = store_.source_name(source) + " returned " + wrong.text,
             .mismatches = {wrong},
             .in_list = source.lists});
      }
      ++at;
    }
    pump();
  });
}

}  // namespace assay
