#include "harness/fill/sweep.h"

#include <algorithm>

#include "checkers/cluster/requests.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "checkers/words.h"

namespace assay {
namespace {

class FillSweep : public std::enable_shared_from_this<FillSweep> {
 public:
  FillSweep(FillStore& store, SweepRequest request, std::function<void(CopyCheck)> done)
      : store_(store), request_(std::move(request)), done_(std::move(done)) {
    const bool lists = request_.view != nullptr || (request_.may_list && store.serves(f::list));
    for (const int node : request_.nodes) passes_.push_back({{node, lists, request_.view}});
    if (lists && request_.view == nullptr)
      for (const int node : request_.nodes)
        passes_.push_back({.source = {node},
                           .is_extra = true,
                           .offset = size_ / store.plan().client_node_count() * node});
    for (std::vector<bool>& keys : answered_) keys.resize(store.ledger().size());
  }

  void tick() {
    pump();
    const bool is_over = has_timed_out() || std::ranges::all_of(passes_, [this](const Pass& pass) {
                           return !has_new_keys(pass) && pass.again.empty();
                         });
    if (is_over && store_.clients().is_idle()) return done_(result());
    store_.after(kFillRetryPause / 4, [self = shared_from_this()] { self->tick(); });
  }

 private:
  static constexpr int kChangingTimeouts = 10;  // for answers that change, but come no closer

  struct Wrong {
    FillVersion found;
    std::string foreign;
  };
  struct Pass {
    FillSource source;
    bool is_extra = false;  // it leaves out what another node has answered
    FillKey offset = 0, cursor = 0;
    std::deque<std::pair<FillKey, Nanos>> again;  // and from when on
    Nanos rests_until = {};
    std::map<FillKey, Wrong> wrong;
    std::set<FillKey> unserved;
    FillAnswer error = {};
  };

  bool has_timed_out() const {
    return store_.now() >=
           std::min(changed_ + request_.timeout, progress_ + request_.timeout * kChangingTimeouts);
  }

  bool has_new_keys(const Pass& pass) const {
    return pass.cursor < size_ && (!pass.is_extra || store_.now() < reads_end_);
  }

  std::optional<FillKey> next_key(Pass& pass) {
    if (store_.now() < pass.rests_until) return std::nullopt;
    while (has_new_keys(pass)) {
      const FillKey place = (pass.cursor + pass.offset) % size_,
                    key = request_.blocks[place / kFillBlock] + place % kFillBlock;
      pass.cursor += pass.source.lists ? kFillBlock : 1;
      if (pass.source.lists ||
          (store_.ledger()[key].issued > 0 && !(pass.is_extra && answered_[0][key])))
        return key;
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
        store_.read(pass.source, pass.source.range_with(*key),
                    [self = shared_from_this(), &pass, first = *key](const FillAnswer& answer) {
                      answer.ok() ? self->take(pass, first, answer)
                                  : self->take_error(pass, first, answer);
                      ++self->turn_;
                      self->pump();
                    });
      }
  }

  // A redirect is an answer once the leader has given one.
  void take_error(Pass& pass, FillKey key, const FillAnswer& answer) {
    const bool redirected = answer.outcome == RequestOutcome::kRedirected;
    pass.unserved.erase(key);
    if (redirected && (pass.is_extra || answered_[pass.source.lists][key])) {
      if (pass.is_extra) pass.rests_until = store_.now() + kFillRetryPause;
      progress_ = changed_ = store_.now();
      return;
    }
    pass.unserved.insert(key);
    // While a client program starts again, its other requests fail in other ways.
    if (!is_client_failure(pass.error.error_class)) pass.error = answer;
    pass.again.emplace_back(key, store_.now() + kFillRetryPause);
    pass.rests_until = store_.now() + kFillRetryPause / 4;
  }

  void take(Pass& pass, FillKey first, const FillAnswer& answer) {
    answered_[pass.source.lists][first] = true;
    pass.unserved.erase(first);
    bool is_behind = false;
    for (FillKey key = first; const FillVersion found : answer.versions) {
      const auto before = pass.wrong.find(key);
      const bool was_wrong = before != pass.wrong.end();
      if (was_wrong && before->second.found == kForeignVersion) {
        // No later answer makes up for that one.
      } else if (request_.accepts(key, found)) {
        if (pass.wrong.erase(key) > 0) progress_ = changed_ = store_.now();
      } else {
        if (!was_wrong && has_new_keys(pass)) progress_ = store_.now();
        if (!was_wrong || before->second.found != found) changed_ = store_.now();
        pass.wrong[key] = {found, answer.text};
        is_behind |= found != kForeignVersion && store_.may_lag(pass.source);
      }
      ++key;
    }
    if (is_behind) return void(pass.again.emplace_back(first, store_.now() + kFillRetryPause * 3));
    progress_ = changed_ = store_.now();
  }

  CopyCheck wrong_answer(CopyFlaw flaw, const Pass& pass, FillKey key) const {
    const Wrong& wrong = pass.wrong.at(key);
    CopyCheck check{
        .flaw = flaw,
        .text = fmt::format("{} returned {}; {} wrong there", store_.source_name(pass.source),
                            request_.describe(key, wrong.found, wrong.foreign),
                            counted(pass.wrong.size(), "key is", "keys are"))};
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
    const auto lacks_it = [&](const Pass& other) {
      return other.is_extra || other.wrong.contains(key);
    };
    return !store_.may_lag(pass.source) ||
           (request_.view == nullptr && store_.now() >= changed_ + request_.timeout &&
            std::ssize(request_.nodes) == store_.plan().client_node_count() &&
            std::ranges::all_of(passes_, lacks_it));
  }

  CopyCheck result() const {
    for (const Pass& pass : passes_)
      for (const auto& [key, wrong] : pass.wrong) {
        if (wrong.found == kForeignVersion) return wrong_answer(CopyFlaw::kUnwritten, pass, key);
        if (is_lost(pass, key)) return wrong_answer(CopyFlaw::kLost, pass, key);
      }
    for (const Pass& pass : passes_) {
      if (!pass.wrong.empty())
        return wrong_answer(CopyFlaw::kStuck, pass, pass.wrong.begin()->first);
      if (pass.unserved.empty()) continue;

      // No store claims to list a block within the timeout.
      return {.flaw = is_client_failure(pass.error.error_class) ||
                              (pass.source.lists && pass.error.error_class == Symbol("timeout"))
                          ? CopyFlaw::kUndecided
                          : CopyFlaw::kUnserved,
              .text = fmt::format("{} kept failing for the key {} ({})",
                                  store_.source_name(pass.source),
                                  FillStore::key_name(*pass.unserved.begin()), pass.error.text),
              .since = store_.now() - changed_};
    }
    if (passes_.empty() ||
        std::ranges::any_of(passes_, [this](const Pass& pass) { return has_new_keys(pass); }))
      return {.flaw = CopyFlaw::kUndecided, .text = "the fill was not read to its end"};
    int64_t keys = 0;
    for (const FillKey block : request_.blocks)
      for (FillKey key = block; key < block + kFillBlock; ++key)
        keys += store_.ledger()[key].issued > 0;
    return {.text = fmt::format(
                "{} keys of the fill were read back{}", grouped(keys),
                request_.view == nullptr ? "" : " through the view " + request_.view->name)};
  }

  FillStore& store_;
  const SweepRequest request_;
  const std::function<void(CopyCheck)> done_;
  const FillKey size_ = static_cast<FillKey>(request_.blocks.size()) * kFillBlock;
  const Nanos reads_end_ = store_.now() + request_.read_time;
  std::vector<Pass> passes_;
  std::array<std::vector<bool>, 2> answered_;  // by any node: to a read, and to a list
  Nanos progress_ = store_.now(), changed_ = progress_;
  size_t turn_ = 0;
};

}  // namespace

void sweep_fill(FillStore& store, SweepRequest request, std::function<void(CopyCheck)> done) {
  store.after({}, [sweep = std::make_shared<FillSweep>(store, std::move(request),
                                                       std::move(done))] { sweep->tick(); });
}

}  // namespace assay
