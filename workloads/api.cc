// api: random calls over all that the target declares, for the checker of the same name.
//
// Each call stays under one prefix, so that the checker can replay prefixes one by one. Its work
// grows with the indeterminate writes under a prefix, so one that has collected several is only
// read from then on. Without revisions, a prefix has one call at a time.
#include <algorithm>
#include <deque>
#include <memory>
#include <sstream>

#include "checkers/api/calls.h"
#include "checkers/base/formatting.h"
#include "checkers/base/settings_reader.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "workloads/api_call_maker.h"
#include "workloads/gen/combinators.h"
#include "workloads/gen/deck.h"
#include "workloads/intents.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"
#include "workloads/tracked_generator.h"

namespace assay {
namespace {

enum class ApiCard : uint8_t {
  kGet,
  kReadTxn,
  kWatch,
  kPut,
  kDelete,
  kWriteTxn,
  kBulkWrite,
  kCompact
};

constexpr size_t kWritablePrefixes = 3;
constexpr int kConcurrentWritesMax = 3;  // per prefix, like the next two
constexpr int kIndeterminateMax = 8;
constexpr int kIndeterminateInSequenceMax = 3;
// Long enough for a store that serves old revisions from a timer: etcd's fires every 100 ms.
constexpr Nanos kApiWatchSpan = milliseconds(300);
constexpr size_t kApiWatchEventsMax = 3000;  // beyond the usual batches of 1,000
constexpr int64_t kFarFuture = int64_t{1} << 40;

struct ApiMenu {
  ApiFeatures features;
  bool compacts = false;

  bool has(ApiFeature feature) const { return features.contains(feature); }
  std::vector<ApiCard> cards() const {
    std::vector<ApiCard> all;
    const auto add = [&](ApiCard card, size_t count, bool possible) {
      if (possible) all.insert(all.end(), count, card);
    };
    add(ApiCard::kGet, 30, true);
    add(ApiCard::kPut, 22, true);
    add(ApiCard::kDelete, 7, true);
    add(ApiCard::kReadTxn, 7, has(ApiFeature::kTransactions));
    add(ApiCard::kWriteTxn, 26, has(ApiFeature::kTransactions));
    add(ApiCard::kBulkWrite, 2, has(ApiFeature::kTransactions));
    add(ApiCard::kWatch, 3, has(ApiFeature::kWatch));
    add(ApiCard::kCompact, 3, compacts);
    return all;
  }
};

Op api_op(Symbol prefix, const ApiCall& call) {
  Op op;
  op.f = may_write(call) ? f::api_write : f::api_read;
  op.key = prefix;
  op.value = to_value(call);
  return op;
}

class ApiLoad final : public TrackedGenerator {
 public:
  ApiLoad(Rng rng, ApiMenu menu)
      : rng_(rng), menu_(std::move(menu)), deck_(menu_.cards(), rng.stream("deck")) {}

  // Of the oldest and the newest prefixes.
  std::vector<Op> final_reads() const {
    std::vector<Op> reads;
    for (size_t i = 0; i < prefixes_.size(); ++i)
      if (i < kFinalKeysMax || i + kFinalKeysMax >= prefixes_.size())
        reads.push_back(api_op(prefixes_[i].name, {ApiGet{{{}, KeyRange::Kind::kOpen}}}));
    return reads;
  }

 private:
  struct Prefix {
    Symbol name;
    bool bulk;
    ApiCallMaker maker;
    int calls = 0, writes = 0;  // under way
    int indeterminate = 0;
  };

  Op draw(Nanos) override {
    ApiCard card = deck_.draw();
    if (card == ApiCard::kCompact) {
      if (revisions_.highest > revisions_.compacted) return compaction();
      card = ApiCard::kPut;
    }
    const bool writes = card >= ApiCard::kPut;
    Prefix& prefix = writes ? writable_prefix(card == ApiCard::kBulkWrite) : readable_prefix(card);
    ++prefix.calls;
    prefix.writes += writes;
    if (card == ApiCard::kWatch) return watch(prefix);
    Op op = api_op(prefix.name, call_for(card, prefix.maker));
    if (card == ApiCard::kGet && menu_.has(ApiFeature::kStale) && rng_.chance(1, 6))
      put_extra(op, "stale", true);
    return op;
  }

  static ApiCall call_for(ApiCard card, ApiCallMaker& maker) {
    switch (card) {
      case ApiCard::kPut:
        return maker.put();
      case ApiCard::kDelete:
        return maker.del();
      case ApiCard::kReadTxn:
      case ApiCard::kWriteTxn:
        return maker.txn(card == ApiCard::kWriteTxn);
      case ApiCard::kBulkWrite:
        return maker.bulk_write();
      default:
        return maker.get();
    }
  }

  Op watch(Prefix& prefix) {
    const int64_t from = rng_.chance(1, 6) ? 0 : prefix.maker.past_revision();
    Op op;
    op.f = f::watch;
    op.key = prefix.name;
    op.value = with_scope(to_value(WatchWish{prefix.name, from, kApiWatchSpan, kApiWatchEventsMax}),
                          prefix.maker.watch_scope());
    return op;
  }

  // Mostly small steps, so that watches have a long backlog.
  Op compaction() {
    const int64_t last = revisions_.compacted, highest = revisions_.highest;
    const uint64_t where = rng_.below(40);
    int64_t to = last + 1 + (where < 20 ? 0 : (highest - last) / 20);
    if (where == 0) to = highest;
    if (where == 1) to = std::max(last + 1, revisions_.deletion);
    revisions_.compacted = std::min(to, highest);
    Op op;
    op.f = f::compact;
    op.value = revisions_.compacted;
    if (where == 2 || where == 3) {  // the store should refuse these
      op.value = where == 2 ? std::max<int64_t>(1, last) : highest + kFarFuture;
      revisions_.compacted = last;
    }
    return op;
  }

  bool is_free(const Prefix& prefix) const {
    return menu_.has(ApiFeature::kRevisions) || prefix.calls == 0;
  }
  bool is_writable(const Prefix& prefix) const {
    const int most =
        menu_.has(ApiFeature::kRevisions) ? kIndeterminateMax : kIndeterminateInSequenceMax;
    return is_free(prefix) && prefix.writes < kConcurrentWritesMax &&
           prefix.writes + prefix.indeterminate < most;
  }

  Prefix& writable_prefix(bool bulk) {
    const size_t wanted = bulk ? 1 : kWritablePrefixes;
    size_t skip = rng_.below(wanted);
    for (Prefix& prefix : prefixes_)
      if (prefix.bulk == bulk && is_writable(prefix) && skip-- == 0) return prefix;
    return new_prefix(bulk);
  }

  Prefix& readable_prefix(ApiCard card) {
    const bool bulk = rng_.chance(1, card == ApiCard::kWatch ? 5 : 30);
    if (prefixes_.empty() || rng_.chance(3, 4)) return writable_prefix(bulk);
    Prefix& any = prefixes_[rng_.below(prefixes_.size())];
    return is_free(any) && (bulk || !any.bulk) ? any : writable_prefix(bulk);
  }

  // The first is the last possible prefix in byte order, where an open range has no end at all.
  Prefix& new_prefix(bool bulk) {
    const std::string number = std::to_string(prefixes_.size());
    const bool topmost = !bulk && menu_.has(ApiFeature::kBinary) && !std::exchange(has_top_, true);
    const Symbol name(topmost ? text_of_bytes("\xff") : fmt::format("api/{}/", number));
    prefixes_.push_back(
        {name, bulk, ApiCallMaker(rng_.stream(number), menu_.features, revisions_, number)});
    return prefixes_.back();
  }

  void completed(const Op& invocation, const Op& completion, Nanos) override {
    if (invocation.f == f::compact) return;
    Prefix& prefix = *std::ranges::find(prefixes_, invocation.key, &Prefix::name);
    --prefix.calls;
    const bool has_revision = menu_.has(ApiFeature::kRevisions) && completion.at.is_number();
    const int64_t at = has_revision ? std::min(completion.at.number(), INT64_MAX / 4) : 0;
    revisions_.highest = std::max(revisions_.highest, at);
    if (invocation.f != f::api_write) return;
    --prefix.writes;
    prefix.indeterminate += completion.type == OpType::kInfo;
    const auto call = api_call_in(invocation.value);
    const auto answer = api_answer_in(completion.value);
    if (completion.type != OpType::kOk || !call || !answer) return;
    prefix.maker.learn(*call, *answer, at);
    if (call->as<ApiDelete>() != nullptr && answer->count > 0) revisions_.deletion = at;
  }

  Rng rng_;
  const ApiMenu menu_;
  Deck<ApiCard> deck_;
  KnownRevisions revisions_;
  std::deque<Prefix> prefixes_;
  bool has_top_ = false;
};

class ApiRun final : public WorkloadRun {
 public:
  ApiRun(const WorkloadOptions& options, const ApiMenu& menu)
      : options_(options), menu_(menu), load_(options.rng.stream("calls"), menu) {}

  Gen load() override { return gen::on_workers(0, options_.concurrency, gen::borrow(load_)); }
  Gen final_reads() override {
    return final_operations(options_, [this] { return load_.final_reads(); });
  }
  std::vector<Symbol> ops() const override {
    std::vector<Symbol> needed = {f::api_read, f::api_write};
    if (menu_.has(ApiFeature::kWatch)) needed.push_back(f::watch);
    if (menu_.compacts) needed.push_back(f::compact);
    return needed;
  }
  bool guarded() const override { return false; }
  std::vector<std::string> remarks() const override {
    std::vector<std::string_view> unused;
    for (const ApiFeature feature : all_api_features())
      if (!menu_.has(feature)) unused.push_back(to_string(feature));
    if (unused.empty()) return {};
    return {
        fmt::format("API features that are not declared or left out: {}", fmt::join(unused, ", "))};
  }

 private:
  const WorkloadOptions options_;
  const ApiMenu menu_;
  ApiLoad load_;
};

class ApiWorkload final : public Workload {
 public:
  std::string_view name() const override { return "api"; }
  std::string_view summary() const override {
    return "generated range reads, deletes, transactions and watches, against a reference model";
  }
  std::vector<Symbol> ops() const override {
    return {f::api_read, f::api_write, f::watch, f::compact};
  }
  std::vector<std::string> invariants() const override { return {"api"}; }
  Value header() const override { return Value::object({}); }
  std::vector<SettingInfo> options() const override {
    return {{"compact", "true", "compact the store now and then (use false on a shared cluster)"},
            {"watch", "true", "also watch ranges"},
            {"without", "", "features of the target to leave out, such as order,nested"}};
  }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    SettingsReader settings(name(), options.settings, this->options());
    ApiMenu menu{options.api};
    menu.compacts = settings.flag("compact") && menu.has(ApiFeature::kRevisions);
    if (!settings.flag("watch")) menu.features.erase(ApiFeature::kWatch);
    std::istringstream without(settings.text("without"));
    for (std::string word; std::getline(without, word, ',');) {
      const auto feature = parse_api_feature(word);
      // The other two are not calls, but what the checker may assume.
      if (feature && feature != ApiFeature::kRevisions && feature != ApiFeature::kConsecutive) {
        menu.features.erase(*feature);
      } else {
        settings.expected("without",
                          "API features other than revisions and consecutive, separated by commas");
      }
    }
    return settings.unless_mistaken<std::unique_ptr<WorkloadRun>>(
        std::make_unique<ApiRun>(options, menu));
  }
};

}  // namespace

const Workload& api_workload() {
  static const ApiWorkload workload;
  return workload;
}

}  // namespace assay
