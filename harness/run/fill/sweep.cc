#include "harness/run/fill/sweep.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/cluster/requests.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/words.h"
#include "harness/run/fill/failure_lead.h"

namespace assay {
namespace {

class FillSweep : public std::enable_shared_from_this<FillSweep> {
 public:
  FillSweep(FillStore& store, SweepRequest request, std::function<void(CopyCheck)> done)
      : store_(store), request_(std::move(request)), done_(std::move(done)) {
    if (request_.view != nullptr || lists_first_)
      for (const int node : request_.nodes) passes_.push_back({{node, true, request_.view}});
    if (request_.view == nullptr)
      for (const int node : request_.nodes)
        passes_.push_back(
            {.source = {node}, .offset = lists_first_ ? size_ / std::ssize(seen_) * node : 0});
    for (std::vector<bool>& keys : answered_) keys.resize(store.ledger().size());
  }

  void tick() {
    pump();
    const bool is_over = has_timed_out() || std::ranges::all_of(passes_, [this](const Pass& pass) {
                           return is_through(pass);
                         });
    if (is_over && store_.clients().is_idle()) {
      store_.on_stop(nullptr);
      return done_(result());
    }
    store_.after(kFillRetryPause / 4, [self = shared_from_this()] { self->tick(); });
  }

  void stop() const {
    if (const auto flaw = proven_flaw()) done_(*flaw);
  }

 private:
  static constexpr int kChangingTimeouts = 10;  // for answers that change, but come no closer
  static constexpr int kListTimeoutsMax = 3;
  static constexpr size_t kMismatchesMax = 1000;
  // Some stores look at every key for a list, so listing all would take quadratic time.
  static constexpr Nanos kListTimePerKey = microseconds(250), kListTimeMin = seconds(2);

  struct Wrong {
    FillVersion found;
    std::string foreign;
  };
  struct Pass {
    FillSource source;
    int64_t offset = 0, cursor = 0;
    Nanos began = kNever;
    int open = 0, timeouts = 0;
    bool is_quick = false;  // its last answer was, so several lists at once will not time out
    std::deque<std::pair<FillKey, Nanos>> again;  // and from when on
    Nanos rests_until = {};
    std::map<FillKey, Wrong> wrong;
    std::set<FillKey> unserved;
    std::string error;
    FailureLead failures;
  };

  bool fails_mostly(const Pass& pass) const {
    return !is_through(pass) &&
           store_.now() - store_.patience(request_.timeout) >= pass.failures.since();
  }

  // A copy that answers gets its whole time, which tells a lost write from a late one.
  bool has_timed_out() const {
    const bool is_served =
        std::ranges::all_of(passes_, [](const Pass& pass) { return pass.unserved.empty(); });
    const Nanos timeout = is_served ? request_.timeout : store_.patience(request_.timeout);
    return store_.now() >=
               std::min(changed_ + timeout, progress_ + request_.timeout * kChangingTimeouts) ||
           std::ranges::any_of(passes_, [this](const Pass& pass) { return fails_mostly(pass); });
  }

  bool has_new_keys(const Pass& pass) const { return pass.cursor < size_; }
  bool is_through(const Pass& pass) const {
    return !has_new_keys(pass) && pass.again.empty() && pass.open == 0;
  }
  bool is_optional(const Pass& pass) const { return lists_first_ && pass.source.lists; }

  bool must_read(FillKey key) const {
    // A single read tells a wrong list from a lost write.
    const auto is_wrong = [key](const Pass& pass) { return pass.wrong.contains(key); };
    return !lists_first_ || key < kFirstFillKey ||
           (!answered_[0][key] && (!answered_[1][key] || std::ranges::any_of(passes_, is_wrong)));
  }

  bool should_ask(const Pass& pass, FillKey key) const {
    if (pass.source.gets_block_of(key)) return true;
    if (store_.ledger()[key].issued == 0 || is_optional(pass)) return false;
    if (pass.source.lists && !store_.can_list(key)) return false;
    return must_read(key) || (store_.now() - pass.began < request_.read_time &&
                              !(answered_[0][key] && seen_[pass.source.node][key]));
  }

  bool must_wait(const Pass& pass) const {
    const auto is_listing = [this](const Pass& other) {
      return is_optional(other) && other.open > 0;
    };
    if (is_optional(pass) && !pass.is_quick && std::ranges::any_of(passes_, is_listing))
      return true;
    // One request at a time, or the sweep itself might keep a store above its rate limit.
    return store_.now() < pass.rests_until || (pass.failures.lasts() && pass.open > 0) ||
           (!pass.source.lists && std::ranges::any_of(passes_, [&](const Pass& other) {
             return is_optional(other) && other.source.node == pass.source.node &&
                    !is_through(other);
           }));
  }

  std::optional<FillKey> next_key(Pass& pass) {
    if (pass.source.lists) pass.began = std::min(pass.began, store_.now());
    if (must_wait(pass)) return std::nullopt;
    pass.began = std::min(pass.began, store_.now());
    if (is_optional(pass) &&
        (pass.timeouts >= kListTimeoutsMax ||
         store_.now() - pass.began > std::max(kListTimeMin, kListTimePerKey * size_)))
      pass.cursor = size_;
    while (has_new_keys(pass)) {
      const int64_t place = (pass.cursor + pass.offset) % size_;
      const auto key =
          static_cast<FillKey>(request_.blocks[place / kFillBlock] + place % kFillBlock);
      pass.cursor += pass.source.range_with(key).count;
      if (should_ask(pass, key)) return key;
    }
    if (pass.again.empty() || store_.now() < pass.again.front().second) return std::nullopt;
    const FillKey key = pass.again.front().first;
    pass.again.pop_front();
    return key;
  }

  void pump() {
    for (bool sent = !has_timed_out(); std::exchange(sent, false);)
      for (size_t i = 0; i < passes_.size(); ++i) {
        Pass& pass = passes_[(i + turn_) % passes_.size()];
        const auto key =
            store_.clients().has_room(pass.source.node) ? next_key(pass) : std::nullopt;
        if (!key) continue;
        sent = true;
        ++pass.open;
        store_.read(
            pass.source, pass.source.range_with(*key),
            [self = shared_from_this(), &pass, first = *key,
             begin = store_.now()](const FillAnswer& answer) {
              --pass.open;
              pass.is_quick = self->store_.now() - begin < self->store_.plan().spec.op_timeout / 16;
              answer.ok() ? self->take(pass, first, answer) : self->take_error(pass, first, answer);
              ++self->turn_;
              self->pump();
            });
      }
  }

  // A redirect is an answer once the leader has given one.
  void take_error(Pass& pass, FillKey key, const FillAnswer& answer) {
    const bool redirected = answer.outcome == RequestOutcome::kRedirected;
    pass.unserved.erase(key);
    if (redirected && answered_[pass.source.lists][key]) {
      note_seen(pass, key);
      progress_ = changed_ = store_.now();
      return;
    }
    const bool is_slow = is_optional(pass) && answer.error_class == Symbol("timeout") &&
                         ++pass.timeouts >= kListTimeoutsMax;
    if (is_slow || (redirected && (is_optional(pass) || !must_read(key)))) {
      pass.rests_until = store_.now() + kFillRetryPause;
      return;
    }
    pass.unserved.insert(key);
    pass.error = answer.text;
    if (!redirected) pass.failures.add_failure();
    pass.again.emplace_back(key, store_.now() + kFillRetryPause);
    pass.rests_until = store_.now() + kFillRetryPause / 4;
  }

  void note_seen(const Pass& pass, FillKey first) {
    for (FillKey key = first; key < pass.source.range_with(first).end(); ++key)
      answered_[pass.source.lists][key] = seen_[pass.source.node][key] = true;
  }

  void take(Pass& pass, FillKey first, const FillAnswer& answer) {
    note_seen(pass, first);
    pass.unserved.erase(first);
    bool is_behind = false;
    for (FillKey key = first; const FillVersion found : answer.versions) {
      const auto before = pass.wrong.find(key);
      const bool was_wrong = before != pass.wrong.end();
      if (was_wrong && before->second.found == kForeignVersion) {
        // No later answer makes up for that one.
      } else if (request_.accepts(key, found)) {
        returned_[key] = true;
        if (pass.wrong.erase(key) > 0) progress_ = changed_ = store_.now();
      } else {
        if (!was_wrong && has_new_keys(pass)) progress_ = store_.now();
        if (!was_wrong || before->second.found != found) changed_ = store_.now();
        pass.wrong[key] = {found, answer.text};
        is_behind |= found != kForeignVersion && store_.may_lag(pass.source);
      }
      ++key;
    }
    pass.failures.add_success(store_.now());
    if (pass.failures.lasts()) {
      pass.rests_until = store_.now() + kFillRetryPause / 4;
      if (is_through(pass)) pass.again.emplace_back(first, store_.now());
    }
    if (is_behind) return void(pass.again.emplace_back(first, store_.now() + kFillRetryPause * 3));
    progress_ = changed_ = store_.now();
  }

  CopyCheck wrong_answer(CopyFlaw flaw, const Pass& pass, FillKey key) const {
    CopyCheck check{.flaw = flaw, .in_list = pass.source.lists, .is_returned = returned_[key]};
    const auto add = [&](const Pass& at, FillKey one, const Wrong& wrong) {
      if (check.mismatches.size() == kMismatchesMax) return;
      KeyMismatch& mismatch =
          check.mismatches.emplace_back(request_.describe(one, wrong.found, wrong.foreign));
      mismatch.text = store_.source_name(at.source) + " returned " + mismatch.text;
    };
    add(pass, key, pass.wrong.at(key));
    for (const Pass& other : passes_)
      for (const auto& [one, wrong] : other.wrong)
        if (&other != &pass || one != key) add(other, one, wrong);
    check.text = fmt::format("{}; {} wrong there", check.mismatches.front().text,
                             counted(pass.wrong.size(), "key is", "keys are"));
    if (flaw == CopyFlaw::kLost && check.is_returned)
      check.text += ", although another request returned that key as it should be";
    if (flaw != CopyFlaw::kStuck) return check;
    check.since = store_.now() - changed_;
    if (check.since < request_.timeout) check.flaw = CopyFlaw::kUndecided;
    check.text += check.since < request_.timeout
                      ? ", and its answers keep changing"
                      : ", and nothing has changed for " + format_duration(check.since);
    return check;
  }

  // Where replicas may lag, a write is lost only if none of them has it.
  bool is_lost(const Pass& pass, FillKey key) const {
    const auto lacks_it = [&](int node) {
      return std::ranges::any_of(passes_, [&](const Pass& other) {
        return other.source.node == node && other.wrong.contains(key);
      });
    };
    return !store_.may_lag(pass.source) ||
           (request_.view == nullptr && store_.now() >= changed_ + request_.timeout &&
            request_.nodes.size() == seen_.size() && std::ranges::all_of(request_.nodes, lacks_it));
  }

  std::optional<CopyCheck> proven_flaw() const {
    for (const bool lists : {false, true})
      for (const Pass& pass : passes_) {
        if (pass.source.lists != lists) continue;
        for (const auto& [key, wrong] : pass.wrong) {
          if (wrong.found == kForeignVersion) return wrong_answer(CopyFlaw::kUnwritten, pass, key);
          if (is_lost(pass, key)) return wrong_answer(CopyFlaw::kLost, pass, key);
        }
      }
    return std::nullopt;
  }

  std::string summary() const {
    int64_t keys = 0, of_workloads = 0, singly = 0, everywhere = 0;
    for (const FillKey block : request_.blocks)
      for (FillKey key = block; key < block + kFillBlock; ++key) {
        if (store_.ledger()[key].acknowledged == kNever) continue;
        if (request_.view != nullptr && !store_.can_list(key)) continue;
        ++(key < kFirstFillKey ? of_workloads : keys);
        singly += answered_[0][key];
        everywhere +=
            std::ranges::all_of(request_.nodes, [&](int node) { return seen_[node][key]; });
      }
    std::string text = grouped(keys) + " preloaded keys were read back";
    if (request_.view != nullptr) text += " through the view " + request_.view->name;
    if (of_workloads > 0) text += fmt::format(", and {} of the workload", of_workloads);
    if (const int64_t all = keys + of_workloads; lists_first_ && std::min(singly, everywhere) < all)
      text += fmt::format(" ({}% singly, {}% on every node)", 100 * singly / all,
                          100 * everywhere / all);
    return text;
  }

  CopyCheck result() const {
    if (const auto flaw = proven_flaw()) return *flaw;
    for (const Pass& pass : passes_)
      if (fails_mostly(pass))
        return {.flaw = CopyFlaw::kUnserved,
                .text = fmt::format("{} kept failing most requests ({})",
                                    store_.source_name(pass.source), pass.error),
                .since = store_.now() - pass.failures.since()};
    for (const Pass& pass : passes_) {
      if (!pass.wrong.empty())
        return wrong_answer(CopyFlaw::kStuck, pass, pass.wrong.begin()->first);
      if (!pass.unserved.empty())
        return {.flaw = CopyFlaw::kUnserved,
                .text = fmt::format("{} kept failing for the key {} ({})",
                                    store_.source_name(pass.source),
                                    store_.key_name(*pass.unserved.begin()), pass.error),
                .since = store_.now() - changed_};
    }
    if (passes_.empty() ||
        std::ranges::any_of(passes_, [this](const Pass& pass) { return has_new_keys(pass); }))
      return {.flaw = CopyFlaw::kUndecided,
              .text = "the preloaded keys were not read to their end"};
    if (std::ranges::any_of(passes_,
                            [](const Pass& pass) { return pass.timeouts >= kListTimeoutsMax; }))
      return {.flaw = CopyFlaw::kUndeclared,
              .text = summary() + ", but its lists took longer than --op-timeout"};
    return {.text = summary()};
  }

  FillStore& store_;
  const SweepRequest request_;
  const std::function<void(CopyCheck)> done_;
  const int64_t size_ = std::ssize(request_.blocks) * kFillBlock;
  const bool lists_first_ = request_.view == nullptr && request_.may_list && store_.serves(f::list);
  std::vector<Pass> passes_;
  std::array<std::vector<bool>, 2> answered_;  // by any node: to a read, and to a list
  std::vector<std::vector<bool>> seen_{store_.plan().client_nodes.size(),
                                       std::vector<bool>(store_.ledger().size())};  // by node
  std::vector<bool> returned_ = std::vector<bool>(store_.ledger().size());  // rightly, by any node
  Nanos progress_ = store_.now(), changed_ = progress_;
  size_t turn_ = 0;
};

}  // namespace

void sweep_fill(FillStore& store, SweepRequest request, std::function<void(CopyCheck)> done) {
  // An index of values is asked for each key and version singly, so it gets a sample of the blocks.
  constexpr size_t kLookedUpBlocks = 16;
  if (request.view != nullptr && request.view->by_value)
    std::erase_if(request.blocks,
                  [stride = request.blocks.size() / kLookedUpBlocks + 1](FillKey block) {
                    return block >= kSampledPlaces && block / kFillBlock % stride != 0;
                  });
  const auto sweep = std::make_shared<FillSweep>(store, std::move(request), std::move(done));
  store.on_stop([sweep] { sweep->stop(); });
  store.after({}, [sweep] { sweep->tick(); });
}

}  // namespace assay
