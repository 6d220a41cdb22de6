// watch: writers change a few keys under one prefix, and readers follow them as client-go's
// reflector does: list the prefix, watch from the next revision on, resume where the watch left
// off, and list again when that is forgotten.
//
// A reader is a session (its operations carry its name): it stays with a worker, and so on a node,
// while all goes well; when its watch is cut, is not answered, or now and then, a worker on another
// node goes on with it. There is one session more than workers for them, so somebody always has
// waited for a while. Every few watches a session ends and a new one lists. Now and then a writer
// compacts the store: to a revision that most sessions have left behind, to the very one from which
// a session is to go on (nothing that it wants is forgotten then), to the last, or to a deletion.
//
// Without `list`, a session begins with a watch from the current revision, and the final reads are
// of single keys.
//
// With `hold` there is one reader per node, whose watch stays open however many events it gets, and
// compactions stay well behind the latest revision so that they do not cancel it.
//
// Source: client-go's tools/cache/reflector.go.
#include <algorithm>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "checkers/base/settings_reader.h"
#include "checkers/history/vocabulary.h"
#include "checkers/history/watch_value.h"
#include "workloads/gen/combinators.h"
#include "workloads/keyed_run.h"
#include "workloads/registry.h"

namespace assay {
namespace {

const Symbol kSession{"session"}, kPrefix{"w/"};
constexpr int64_t kWatchedKeys = 8;
constexpr size_t kHeldEventsMax = 200'000;  // they all go into one line of the history
// Long enough for a store that serves old revisions from a timer: etcd's fires every 100 ms.
constexpr Nanos kBoundarySpan = milliseconds(300);
constexpr Nanos kRecoverySpan = seconds(2);  // a phase ends only when its watches have
constexpr Nanos kRest = milliseconds(200);  // of a worker whose operation was refused

struct Session {
  std::string name;
  int64_t next = 0;         // where its next watch begins; 0: it has to list first
  int watches_left = 0;     // then it ends
  Nanos span;               // of its next watch
  Worker home = kNoWorker;  // who goes on with it; kNoWorker: somebody else
  Worker last = kNoWorker;  // who had it last
  bool busy = false;
  uint64_t since = 0;  // it waits
};

// Workers whose last operation was refused rest for a while.
class RestingWorkers {
 public:
  void update(const Context& context, Worker worker, const Op& completion) {
    if (completion.type == OpType::kFail) until_[worker] = context.now + kRest;
  }
  // A free worker that need not rest, from `first` on; else kNoWorker, and when to ask again.
  Worker rested(const Context& context, Worker first, Nanos& wake) const {
    const int count = context.end - context.begin;
    for (int i = 0; i < count; ++i) {
      const Worker worker = context.begin + (first - context.begin + i) % count;
      if (!context.workers->is_free(worker)) continue;
      const auto rest = until_.find(worker);
      if (rest == until_.end() || rest->second <= context.now) return worker;
      wake = std::min(wake, rest->second);
    }
    return kNoWorker;
  }

 private:
  std::map<Worker, Nanos> until_;
};

// Over the workers that follow.
class Sessions final : public Generator {
 public:
  Sessions(Rng rng, int workers, Nanos span_max, bool lists, std::function<int(Worker)> node_of)
      : rng_(rng), span_max_(span_max), lists_(lists), node_of_(std::move(node_of)), sessions_(static_cast<size_t>(workers) + 1) {
    for (Session& session : sessions_) begin(session);
  }

  Next next(const Context& context) override {
    Nanos wake = kNever;
    const Worker worker = resting_.rested(context, context.begin, wake);
    if (worker == kNoWorker) return Next::pending(wake);
    end_what_was_missed(context);
    chosen_ = choice_of(worker);
    const Session& session = sessions_[chosen_];
    Op op;
    op.time = context.now;
    op.process = context.workers->process(worker);
    op.key = kPrefix;
    op.extra = Value::object({{kSession, Value(session.name)}});
    op.f = session.next == 0 && lists_ ? f::list : f::watch;
    if (held_until_ == kNever) held_until_ = context.now + hold_;
    WatchWish wish{kPrefix, session.next, session.span};
    if (context.now < held_until_)
      wish = {kPrefix, session.next, std::max(held_until_ - context.now, kBoundarySpan), kHeldEventsMax};
    if (op.f == f::watch) op.value = to_value(wish);
    return Next::ready(std::move(op), worker);
  }

  void hold_watches(Nanos span) { hold_ = span; }  // from the first operation on

  void taken(const Context&, const Next& next) override {
    Session& session = sessions_[chosen_];
    session.busy = true;
    session.last = next.worker;
    const auto at = static_cast<size_t>(next.worker);
    if (at >= running_.size()) running_.resize(at + 1, nullptr);
    running_[at] = &session;
  }

  void update(const Context& context, Worker worker, const Op& completion) override {
    const auto at = static_cast<size_t>(worker);
    if (at >= running_.size() || running_[at] == nullptr) return;
    Session& session = *std::exchange(running_[at], nullptr);
    session.busy = false;
    session.since = ++completions_;
    // A node that is down must not use up all sessions.
    resting_.update(context, worker, completion);
    session.span = drawn_span();
    const bool well =
        completion.f == f::list ? listed(session, completion) : watched(session, completion);
    session.home = well && !rng_.chance(1, 3) ? worker : kNoWorker;
    if (session.watches_left == 0 || (session.next == 0 && !lists_)) begin(session);
  }

  // Where the session goes on that has waited longest; 0: none waits.
  int64_t next_wanted() const {
    const Session* longest = nullptr;
    for (const Session& session : sessions_) {
      if (session.busy || session.next == 0) continue;
      if (longest == nullptr || session.since < longest->since) longest = &session;
    }
    return longest == nullptr ? 0 : longest->next;
  }

 private:
  void begin(Session& session) {
    session.name = "s" + std::to_string(++begun_);
    session.next = 0;
    session.watches_left = static_cast<int>(rng_.between(2, 5));
    session.span = drawn_span();
  }
  Nanos drawn_span() { return milliseconds(rng_.between(to_ms(span_max_) / 2, to_ms(span_max_))); }

  // What completes between two phases of a run is told to nobody: where that watch has come to is
  // not known here, and its session ends.
  void end_what_was_missed(const Context& context) {
    for (size_t worker = 0; worker < running_.size(); ++worker) {
      if (running_[worker] == nullptr || !context.workers->is_free(static_cast<Worker>(worker)))
        continue;
      Session& session = *std::exchange(running_[worker], nullptr);
      session.busy = false;
      session.home = kNoWorker;
      begin(session);
    }
  }

  // Its own; else one that was on another node before, else a new one, else any that nobody has;
  // of these the one that has waited longest.
  size_t choice_of(Worker worker) const {
    size_t best = sessions_.size();
    int best_rank = 0;
    for (size_t i = 0; i < sessions_.size(); ++i) {
      const Session& session = sessions_[i];
      if (session.busy || (session.home != kNoWorker && session.home != worker)) continue;
      const bool fresh = session.next == 0 || session.last == kNoWorker;
      const bool moves = !fresh && node_of_(session.last) != node_of_(worker);
      const int rank = session.home == worker ? 4 : moves ? 3 : fresh ? 2 : 1;
      if (rank > best_rank || (rank == best_rank && session.since < sessions_[best].since)) {
        best = i;
        best_rank = rank;
      }
    }
    ASSAY_CHECK(best < sessions_.size(), "no session for worker %d", worker);
    return best;
  }

  static bool listed(Session& session, const Op& completion) {
    if (completion.type != OpType::kOk || !completion.at.is_number()) return false;
    session.next = completion.at.number() + 1;
    return true;
  }

  // What was not answered is asked again from the same revision.
  static bool watched(Session& session, const Op& completion) {
    if (completion.type != OpType::kFail) --session.watches_left;
    if (completion.type != OpType::kOk) return false;
    const std::string_view end = completion.value.text_or("end", "");
    session.next = end == to_string(WatchEnd::kCompacted) ? 0 : watch_next(completion.value);
    return end == to_string(WatchEnd::kDone);
  }

  Rng rng_;
  const Nanos span_max_;
  const bool lists_;
  Nanos hold_;
  Nanos held_until_ = kNever;
  const std::function<int(Worker)> node_of_;
  std::vector<Session> sessions_;
  std::vector<Session*> running_;  // by worker
  RestingWorkers resting_;
  size_t chosen_ = 0;
  int64_t begun_ = 0;
  uint64_t completions_ = 0;
};

struct WatchExtras {
  bool compact;  // this, txn and list: operations that the workload can do without
  bool txn;
  bool list;
  int64_t compact_every;
  Nanos span;
  Nanos write_interval;
  Nanos hold;
  bool future;
};

Symbol watched_key(int64_t n) { return Symbol("w/" + std::to_string(n)); }

// Every value is written once per run.
class Writers final : public Generator {
 public:
  // `wanted`: Sessions::next_wanted().
  Writers(Rng rng, int64_t keys, WatchExtras extras, std::function<int64_t()> wanted)
      : rng_(rng),
        keys_(keys > 0 ? keys : kWatchedKeys),
        extras_(extras),
        wanted_(std::move(wanted)) {}

  Next next(const Context& context) override {
    Nanos wake = kNever;
    Worker worker = context.idlest();
    if (worker != kNoWorker) worker = resting_.rested(context, worker, wake);
    if (worker == kNoWorker) return Next::pending(wake);
    if (!drawn_) op_ = draw(context.now);
    drawn_ = true;
    Op op = op_;
    op.time = context.now;
    op.process = context.workers->process(worker);
    return Next::ready(std::move(op), worker);
  }
  void taken(const Context& context, const Next& next) override {
    drawn_ = false;
    if (next.op.f == f::watch) boundary_due_ = false;
    if (next.op.f == f::compact) compacted_ = next.op.value.as_int();
    if (next.op.f == f::compact || next.op.f == f::watch) no_compaction_until_ = context.now + kBoundarySpan;
  }
  void update(const Context& context, Worker worker, const Op& completion) override {
    // Held watches are for volume, which writes that an isolated node refuses would slow down.
    if (extras_.hold > Nanos{}) resting_.update(context, worker, completion);
    if (completion.at.is_number()) highest_ = std::max(highest_, completion.at.number());
    if (completion.type != OpType::kOk) return;
    if (completion.f == f::compact && extras_.hold == Nanos{}) {
      boundary_due_ = true;
      drawn_ = false;
    }
    // A store that drops tombstones loses the very revision that it was to keep.
    const bool deleted = completion.f == f::delete_ && completion.extra.int_or("deleted", 1) > 0;
    if (deleted && completion.at.is_number() && completion.at.number() > compacted_ &&
        compaction_due(context.now, kDeletionWeight)) {
      op_ = compaction_to(completion.at.number());
      drawn_ = true;
    }
  }

 private:
  static constexpr uint64_t kDeletionWeight = 8;  // about every other compaction is of this kind

  // A compaction would cancel the watch that tests the one before.
  bool compaction_due(Nanos now, uint64_t weight) {
    return extras_.compact && extras_.hold == Nanos{} && !boundary_due_ && now >= no_compaction_until_ &&
           rng_.below(extras_.compact_every) < weight;
  }

  // A short watch from the oldest revision that is kept, or the one before: off-by-one errors of
  // compaction show nowhere else.
  Op boundary_watch() {
    const int64_t from = std::max<int64_t>(1, compacted_ - rng_.chance(1, 4));
    Op op;
    op.f = f::watch;
    op.key = kPrefix;
    op.value = to_value(WatchWish{kPrefix, from, kBoundarySpan});
    op.extra = Value::object({{kSession, Value("b" + std::to_string(++boundary_watches_))}});
    return op;
  }

  Op draw(Nanos now) {
    if (boundary_due_) return boundary_watch();
    if (extras_.compact && extras_.hold > Nanos{} && highest_ > compacted_ + 1 &&
        now >= no_compaction_until_ + kBoundarySpan)
      return compaction_to(std::max(compacted_ + 1, highest_ - extras_.compact_every));
    if (highest_ > compacted_ + 1 && compaction_due(now, 1)) return compaction();
    const uint64_t what = rng_.below(100);
    Op op;
    op.key = key();
    if (what < 60 || (what >= 80 && !extras_.txn)) {
      op.f = f::write;
      op.value = ++last_value_;
    } else if (what < 80) {
      op.f = f::delete_;
    } else {
      op.f = f::txn;
      op.value = changes(op.key);
      op.key = {};
    }
    return op;
  }

  Symbol key() { return watched_key(rng_.between(1, keys_)); }

  // Of two keys, where there are two.
  Value changes(Symbol first) {
    Value::Array list{Value::array({Value("w"), first, ++last_value_})};
    const Symbol second = key();
    if (second != first) {
      const Value value = rng_.chance(1, 4) ? Value() : Value(++last_value_);
      list.push_back(Value::array({Value("w"), second, value}));
    }
    return Value::array(std::move(list));
  }

  Op compaction() {
    const uint64_t where = rng_.below(3);
    int64_t to = highest_;
    if (where == 1) to -= rng_.between(0, 300);
    if (where == 2 && wanted_() > 0) to = wanted_();
    return compaction_to(std::clamp(to, compacted_ + 1, highest_));
  }
  static Op compaction_to(int64_t revision) {
    Op op;
    op.f = f::compact;
    op.value = revision;
    return op;
  }

  Rng rng_;
  const int64_t keys_;
  const WatchExtras extras_;
  const std::function<int64_t()> wanted_;
  RestingWorkers resting_;
  Op op_;
  bool drawn_ = false;
  bool boundary_due_ = false;
  Nanos no_compaction_until_;
  int64_t boundary_watches_ = 0;
  int64_t last_value_ = 0;
  int64_t highest_ = 0;    // revision that was seen
  int64_t compacted_ = 0;  // that was asked for
};

void shorten_watch(Op& op) {
  auto wish = op.f == f::watch ? watch_wish(op.value) : std::nullopt;
  if (!wish || wish->span <= kRecoverySpan) return;
  wish->span = kRecoverySpan;
  op.value = to_value(*wish);
}

// Whatever happens to its node, such a watch must receive no event.
Gen future_watches(Worker worker, Nanos span, const Rng& rng) {
  constexpr int64_t kNeverReached = 2'000'000'000;
  Op op;
  op.f = f::watch;
  op.key = kPrefix;
  op.value = to_value(WatchWish{kPrefix, kNeverReached, span});
  const std::string name = "f" + std::to_string(worker);
  op.extra = Value::object({{kSession, Value(name)}});
  return gen::stagger(kRest, rng.stream(name), gen::always(std::move(op)));
}

class WatchRun final : public WorkloadRun {
 public:
  WatchRun(const Workload& workload, const WorkloadOptions& options, WatchExtras extras)
      : workload_(workload),
        extras_(extras),
        options_(options),
        followers_(std::clamp((extras.hold > Nanos{} ? 1 : 2) * nodes(), 1, options.concurrency / 2)),
        sessions_(options.rng.stream("sessions"), followers_, extras.span, extras.list,
                  [group = options.group_size, nodes = nodes()](Worker w) {
                    return node_of_worker(w, group, nodes);
                  }),
        writers_(options.rng.stream("writers"), options.keys, extras,
                 [this] { return sessions_.next_wanted(); }) {
    sessions_.hold_watches(extras.hold);
  }

  Gen load() override {
    Gen writes = gen::stagger(extras_.write_interval, options_.rng.stream("pace"), gen::borrow(writers_));
    Gen watches = gen::borrow(sessions_);
    if (std::exchange(loaded_, true)) {
      watches = gen::map(shorten_watch, std::move(watches));
    } else if (extras_.future && has_spare_workers()) {
      Gen waiting = gen::each_worker([this](Worker worker) {
        return future_watches(worker, std::max(extras_.span, extras_.hold), options_.rng);
      });
      writes = gen::reserve(gen::reserved(nodes(), std::move(waiting)), std::move(writes));
    }
    return gen::on_workers(
        0, options_.concurrency,
        gen::reserve(gen::reserved(followers_, std::move(watches)), std::move(writes)));
  }
  Gen final_reads() override {
    if (!extras_.list) {
      std::vector<Symbol> keys;
      const int64_t count = std::min<int64_t>(options_.keys > 0 ? options_.keys : kWatchedKeys, kFinalKeysMax);
      for (int64_t n = 1; n <= count; ++n) keys.push_back(watched_key(n));
      return final_reads_of(options_, [keys] { return keys; });
    }
    Op list;
    list.f = f::list;
    list.key = kPrefix;
    return final_operations(options_, [list] { return std::vector<Op>{list}; });
  }
  std::vector<Symbol> ops() const override {
    std::vector<Symbol> needed = workload_.ops();
    if (!extras_.compact) std::erase(needed, f::compact);
    if (!extras_.txn) std::erase(needed, f::txn);
    if (!extras_.list) std::ranges::replace(needed, f::list, f::read);
    return needed;
  }
  bool guarded() const override { return false; }
  std::vector<std::string> remarks() const override {
    if (!extras_.future || has_spare_workers()) return {};
    return {"watches from a future revision: they need more than three clients per node"};
  }

 private:
  bool has_spare_workers() const { return options_.concurrency > followers_ + nodes(); }
  int nodes() const { return static_cast<int>(options_.nodes.size()); }

  const Workload& workload_;
  const WatchExtras extras_;
  const WorkloadOptions options_;
  const int followers_;
  Sessions sessions_;
  Writers writers_;
  bool loaded_ = false;
};

class WatchWorkload final : public Workload {
 public:
  std::string_view name() const override { return "watch"; }
  std::string_view summary() const override {
    return "list, watch, resume: clients follow a prefix across disconnects and compactions";
  }
  std::vector<Symbol> ops() const override {
    return {f::write, f::delete_, f::txn, f::list, f::watch, f::compact};
  }
  std::vector<std::string> invariants() const override { return {"watch", "revisions"}; }
  Value header() const override { return Value::object({}); }
  std::vector<SettingInfo> options() const override {
    return {{"compact", "true", "compact the store periodically (use false on a shared cluster)", false, {"false"}},
            {"txn", "true", "also change two keys in one transaction", false, {"false"}},
            {"list", "true", "begin each session with a list; false: with a watch from the current revision", false, {"false"}},
            {"compact-every", "100", "writes per compaction, roughly", false, {"5", "30", "2000"}},
            {"span", "2s", "the longest that a watch stays open; it also ends after 1,000 events"},
            {"write-interval", "5ms", "mean time between writes", false, {"500us", "50ms"}},
            {"hold", "0s", "keep one watch per node open for this long, through up to 200,000 events", false, {"5s"}},
            {"future", "false", "also keep one watch per node open from a revision that never comes"}};
  }
  Result<std::unique_ptr<WorkloadRun>> start(const WorkloadOptions& options) const override {
    if (options.concurrency < 2) {
      return input_error(
          "concurrency: expected at least 2 (one writer and one watcher), found " +
          std::to_string(options.concurrency));
    }
    if (options.keys < 0)
      return input_error("keys: expected 0 or more, found " + std::to_string(options.keys));
    SettingsReader settings(name(), options.settings, this->options());
    const WatchExtras extras{.compact = settings.one_of("compact", {"true", "false"}) == "true",
                             .txn = settings.one_of("txn", {"true", "false"}) == "true",
                             .list = settings.one_of("list", {"true", "false"}) == "true",
                             .compact_every = settings.number("compact-every", 1, 1'000'000),
                             .span = settings.duration("span"),
                             .write_interval = settings.duration("write-interval"),
                             .hold = settings.duration("hold", seconds(3600)),
                             .future = settings.one_of("future", {"true", "false"}) == "true"};
    if (settings.mistake()) return *settings.mistake();
    if (extras.span < milliseconds(100) || extras.span > seconds(60))
      return input_error("watch.span: expected 100ms to 60s, found " + format_duration(extras.span));
    if (extras.write_interval <= Nanos{})
      return input_error("watch.write-interval: expected a positive duration, found 0");
    return std::unique_ptr<WorkloadRun>(std::make_unique<WatchRun>(*this, options, extras));
  }
};

}  // namespace

const Workload& watch_workload() {
  static const WatchWorkload workload;
  return workload;
}

}  // namespace assay
