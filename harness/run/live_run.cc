#include "harness/run/live_run.h"

#include <thread>

#include "checkers/history/vocabulary.h"
#include "harness/run/segment.h"
#include "harness/run/soak.h"
#include "results/files/files.h"

namespace assay {
namespace {

constexpr Nanos kWindUpMax =
    milliseconds(1500);                        // for nemesis operations under way at an interrupt
constexpr Nanos kPartingMax = seconds(120);    // then the teardown hurries
constexpr Nanos kSignalsAreOne = milliseconds(200);

// A run only moves down this list, and may skip states. A soak returns to kTesting.
enum class RunState : uint8_t {
  kStarting,  // until the cluster works
  kTesting,
  kBetweenSegments,
  kRestoring,
  kAborting,     // after a signal, a failure or the deadline; faults under way may finish
  kChecking,     // --leave-running: the history has ended, and is being checked
  kLeftRunning,  // until a signal
  kTearingDown,
};

}  // namespace

class LiveRun::Impl {
 public:
  explicit Impl(const LiveRun& run) : run_(run) {}

  Recorded record() {
    if (auto opened = soak_ ? plan_next_segment() : open_histories(); !opened) {
      recorded_.failure = opened.error();
      return recorded_;
    }
    loop_.at(plan_.spec.deadline, [this] { watch_deadline(); });
    loop_.post([this] { begin(); });
    cluster_.backend().run([this] { signalled(); });

    if (auto closed = cluster_.close_history(); !closed && !recorded_.failure)
      recorded_.failure = closed.error();
    recorded_.duration = loop_.now();
    check_.reset();
    take_counts();
    return recorded_;
  }

  bool is_left_running() const { return state_ == RunState::kChecking; }
  const std::set<int>& closed_nodes() const { return cluster_.closed_nodes(); }

  Result<void> hold(std::function<void()> work) {
    std::thread worker([&] {
      work();
      loop_.post([this] {
        if (state_ != RunState::kChecking) return;
        console_.note("the cluster is left running: press Ctrl-C to stop it");
        first_signal_ ? tear_down() : move_to(RunState::kLeftRunning);
      });
    });
    cluster_.backend().run([this] { signalled(); });
    worker.join();
    return recorded_.failure ? Result<void>(*recorded_.failure) : Result<void>();
  }

 private:
  void move_to(RunState next) {
    ASSAY_CHECK(next > state_, "run state %d after %d", static_cast<int>(next), static_cast<int>(state_));
    state_ = next;
  }
  bool is_aborted() const { return state_ >= RunState::kAborting; }

  // --- The way of a run that nothing disturbs

  Result<void> open_histories() {
    Result<void> opened = cluster_.writer().open(folder_.history_path(), plan_.header());
    for (size_t i = 0; opened && i < plan_.beside.size(); ++i)
      opened = cluster_.open_beside(run_.beside_.at(i).history_path(), plan_.beside[i].header());
    return opened;
  }

  void begin() {
    if (is_aborted()) return;
    show_progress();
    cluster_.start([this](const Result<void>& ready) { ready ? test() : fail(ready.error()); });
  }

  void run_segment(const Plan& plan, const std::string& history, std::function<void()> done) {
    take_counts();
    segment_.reset();  // and with it its clients
    segment_ = std::make_unique<Segment>(cluster_, plan, history, run_.tolerance_, console_);
    segment_->run(std::move(done));
    while (later_plans_.size() > 2) later_plans_.pop_front();
  }

  void take_counts() {
    if (!segment_ || segment_->plan().kind == SegmentKind::kRestored) return;
    recorded_.counts = segment_->counts();
    recorded_.counts_beside.clear();
    for (size_t i = 0; i < plan_.beside.size(); ++i) recorded_.counts_beside.push_back(segment_->counts(i + 1));
    recorded_.proof = segment_->proof();
  }

  void test() {
    if (is_aborted()) return;
    state_ = RunState::kTesting;
    run_segment(soak_ ? later_plans_.back() : plan_, folder_.history_path(), [this] { end_segment(); });
  }

  void end_segment() {
    if (is_aborted()) return finish();
    state_ = RunState::kBetweenSegments;
    if (soak_ && soak_->awaits_hosts(loop_.now())) return loop_.at(loop_.now() + kStatusInterval, [this] { end_segment(); });
    if (soak_ && !soak_->is_last()) return check_segment();
    if (cluster_.fill() == nullptr || segment_->has_failed()) return finish();
    move_to(RunState::kRestoring);
    cluster_.fill()->restore({[this](Callback<void> done) { cluster_.start_daemons(std::move(done)); },
                              [this](Callback<Verdict> done) { audit_restored(std::move(done)); },
                              segment_->spared_restores()},
                             [this](const Result<void>& restored) { restored ? finish() : fail(restored.error()); });
  }

  void finish() {
    if (!plan_.spec.leave_running || !cluster_.nodes() || is_aborted()) return tear_down();
    cluster_.end_history(why_not_whole());
    move_to(RunState::kChecking);
    cluster_.backend().stop();
  }

  // Whoever judges the history later must know.
  std::string why_not_whole() const {
    if (recorded_.failure) return "the harness failed: " + recorded_.failure->message;
    if (recorded_.interrupted) return "the run was interrupted";
    return recorded_.past_deadline ? "the run exceeded its deadline of " + format_duration(plan_.spec.deadline) : "";
  }

  void tear_down() {
    if (state_ == RunState::kTearingDown) return;
    if (state_ < RunState::kChecking) cluster_.end_history(why_not_whole());
    move_to(RunState::kTearingDown);
    loop_.at(loop_.now() + kPartingMax, [this] { *hurry_ = true; });
    cluster_.close(hurry_, [this] { cluster_.backend().stop(); });
  }

  // --- A soak

  Result<void> plan_next_segment() {
    auto plan = soak_->begin_segment(cluster_.writer(), loop_.now());
    if (!plan) return plan.error();
    later_plans_.push_back(std::move(*plan));
    return {};
  }

  // What the nodes do meanwhile goes into the next history, or else behind the end of this one.
  void check_segment() {
    cluster_.observer()->note_phase("end");
    recorder_.flush();
    recorder_.hold();
    check_->begin(folder_.history_path(), {.program = plan_.workload_program()}, [this](const Result<Checked>& checked) {
      if (is_aborted()) return;
      if (!checked) return fail(environment_error(checked.error().message));
      if (soak_->goes_on(*checked, segment_->left_cluster_sound())) return next_segment();
      recorder_.observe(Symbol(kSoakStopLine), Value::object({}));
      cluster_.record_held_lines();
      finish();
    });
  }

  void next_segment() {
    if (auto planned = plan_next_segment(); !planned) return fail(planned.error());
    cluster_.begin_history(later_plans_.back().origin);
    loop_.at(loop_.now() + kStatusInterval * 3, [this] { test(); });  // for the first samples
  }

  // --- A restored cluster, whose terms and revisions would contradict the run's history

  std::string restored_history() const { return folder_.file(fmt::format("restore-{}/history.jsonl", restores_)); }

  void audit_restored(Callback<Verdict> done) {
    auto plan = plan_restored_segment(plan_, ++restores_, plan_.has_strict_deadline ? origin_of_deadline() : loop_.now());
    Result<void> opened = plan ? make_folders(folder_.file(fmt::format("restore-{}", restores_))) : plan.error();
    if (opened) opened = restored_writer_.open(restored_history(), plan->header());
    if (!opened) return done(opened.error());
    recorder_.divert(restored_writer_);
    audited_ = std::move(done);
    run_segment(later_plans_.emplace_back(std::move(*plan)), restored_history(), [this] { end_restored(); });
  }

  // Also if it was cut short, because what it has proven stays. Its history is small.
  void end_restored() {
    if (!audited_) return;
    cluster_.observer()->note_phase("end", is_aborted() && why_not_whole().empty() ? "it was given up" : why_not_whole());
    recorder_.resume();
    const Callback<Verdict> done = std::exchange(audited_, nullptr);
    if (auto closed = restored_writer_.close(); !closed) return done(closed.error());
    const auto checked = check_file(restored_history(), {.program = plan_.workload_program()}, {.jobs = 1});
    checked ? done(checked->verdict) : done(environment_error(checked.error().message));
  }

  // --- What disturbs it

  void signalled() {
    if (first_signal_) {
      if (loop_.now() - *first_signal_ >= kSignalsAreOne) recorded_.impatient = *hurry_ = true;
      return;
    }
    first_signal_ = loop_.now();
    if (state_ == RunState::kChecking) return;  // the teardown follows the check
    if (state_ == RunState::kLeftRunning) return tear_down();
    recorded_.interrupted = *hurry_ = true;
    console_.note("interrupted: healing faults and saving the history");
    abort();
  }

  void note_connection(const std::string& node, ConnectionChange change) {
    if (change.state == ConnectionState::kLost && !recorded_.failure) recorded_.lost_host = node;
    if (!soak_ || state_ == RunState::kStarting || is_aborted()) return;
    soak_->note_connection(node, change, loop_.now());
    if (state_ != RunState::kRestoring || change.state != ConnectionState::kSilent) return;
    stop_work();
    cluster_.observer()->note_unchecked({FactKind::kCopy, "a restore was given up, because the host of " + node + " did not answer"});
    tear_down();
  }

  Nanos origin_of_deadline() const { return (segment_ ? segment_->deadline() : plan_.spec.deadline) - plan_.spec.deadline; }

  // A restore's commands have their own limits.
  void watch_deadline() {
    const bool rests = state_ == RunState::kBetweenSegments ||
                       (state_ == RunState::kRestoring && !audited_ && !plan_.has_strict_deadline);
    if (const Nanos left = origin_of_deadline() + plan_.spec.deadline - loop_.now(); rests || left > Nanos{})
      return loop_.at(loop_.now() + std::max(left, kStatusInterval), [this] { watch_deadline(); });
    *hurry_ |= state_ == RunState::kTearingDown;
    if (is_aborted()) return;
    recorded_.past_deadline = true;
    console_.note("deadline exceeded: healing faults and saving the history");
    abort();
  }

  void fail(Error error) {
    if (!recorded_.failure) {
      recorded_.failure = std::move(error);
      console_.detail("failed: " + recorded_.failure->message);
    }
    abort();
  }

  void abort() {
    if (is_aborted()) return state_ == RunState::kAborting ? void() : tear_down();
    const bool has_faults = state_ == RunState::kTesting && segment_->has_begun_load();
    stop_work();
    has_faults ? loop_.at(loop_.now() + kWindUpMax, [this] { tear_down(); }) : tear_down();
  }

  void stop_work() {
    const RunState was = std::exchange(state_, RunState::kAborting);
    if (segment_) segment_->cut_short();
    if (cluster_.fill() != nullptr) cluster_.fill()->stop();
    end_restored();
    if (was == RunState::kRestoring) recorder_.release();  // those lines are of another cluster
    cluster_.record_held_lines();
  }

  std::string activity() const {
    if (is_aborted()) return "stopping the cluster";
    if (state_ == RunState::kRestoring) return audited_ ? "restored cluster: " + segment_->activity() : "restoring a backup";
    return segment_ ? segment_->activity() : "starting the cluster";
  }

  void show_progress() {
    if (state_ == RunState::kChecking || state_ == RunState::kLeftRunning) return;
    std::string line = format_point(loop_.now()) + "  " + activity();
    if (segment_ && segment_->has_begun_load()) {
      RunnerCounts counts;
      for (size_t place = 0; place <= segment_->plan().beside.size(); ++place) {
        counts.ok += segment_->counts(place).ok;
        counts.fail += segment_->counts(place).fail;
        counts.info += segment_->counts(place).info;
      }
      line += "  ok " + std::to_string(counts.ok) + "  fail " + std::to_string(counts.fail) + "  info " +
              std::to_string(counts.info);
      const char* before = "  leader ";
      for (const Symbol leader : cluster_.observer()->view().leaders_at(kNever))
        if (!leader.empty()) line.append(std::exchange(before, " ")).append(leader.text());
    }
    console_.progress(line);
    loop_.at(loop_.now() + seconds(plan_.is_simulated() ? 30 : 1), [this] { show_progress(); });
  }

  const LiveRun& run_;
  Plan& plan_ = run_.plan_;
  const RunFolder& folder_ = run_.folder_;
  Console& console_ = run_.console_;
  Soak* const soak_ = run_.soak_.get();
  std::deque<Plan> later_plans_;  // of a soak's or a restore's segments; late answers may need the one before
  HistoryWriter restored_writer_;
  LiveCluster cluster_{plan_, plan_value_sizes(plan_), folder_, console_,
                       {.failed = [this](Error error) { fail(std::move(error)); },
                        .proven = [this](const ProvenAnomaly& proof) { if (segment_) segment_->proven(proof); },
                        .acted = [this](const ActionCall& call) { segment_->acted(call); },
                        .connection = [this](const std::string& node, ConnectionChange change) { note_connection(node, change); },
                        .is_abandoned = [this] { return is_aborted(); }}};
  Loop& loop_ = cluster_.loop();
  Recorder& recorder_ = cluster_.recorder();
  std::unique_ptr<Segment> segment_;
  std::optional<InterimCheck> check_{std::in_place, loop_, plan_.is_simulated()};
  Callback<Verdict> audited_;  // while a restored cluster's segment runs
  int restores_ = 0;

  Recorded recorded_;
  RunState state_ = RunState::kStarting;
  std::optional<Nanos> first_signal_;
  const std::shared_ptr<bool> hurry_ = std::make_shared<bool>(false);
};

LiveRun::LiveRun(Plan& plan, const RunFolder& folder, Console& console, Tolerance tolerance, std::vector<RunFolder> beside)
    : plan_(plan),
      folder_(folder),
      beside_(std::move(beside)),
      console_(console),
      tolerance_(std::move(tolerance)),
      soak_(plan.spec.soak ? std::make_unique<Soak>(plan, folder, tolerance_, console) : nullptr),
      impl_(std::make_unique<Impl>(*this)) {}
LiveRun::~LiveRun() = default;

Recorded LiveRun::record() {
  for (Nanos before;;) {
    Recorded recorded = impl_->record();
    const bool goes_on = soak_ && !is_left_running() && soak_->outlives(recorded);
    before = recorded.duration += before;
    if (!goes_on) return recorded;
    auto next = make_plan(plan_.spec);
    if (!next) {
      recorded.failure = next.error();
      return recorded;
    }
    impl_.reset();
    next->number = plan_.number + 1;
    plan_ = std::move(*next);
    impl_ = std::make_unique<Impl>(*this);
  }
}

bool LiveRun::is_left_running() const { return impl_->is_left_running(); }
const std::set<int>& LiveRun::closed_nodes() const { return impl_->closed_nodes(); }
Result<void> LiveRun::hold(std::function<void()> work) { return impl_->hold(std::move(work)); }

}  // namespace assay
