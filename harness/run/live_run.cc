#include "harness/run/live_run.h"

#include <algorithm>
#include <set>
#include <thread>

#include "checkers/history/claims.h"
#include "checkers/history/finding_kinds.h"
#include "checkers/history/stalls.h"
#include "checkers/history/unmatched_name.h"
#include "checkers/history/vocabulary.h"
#include "harness/fill/fill.h"
#include "harness/plan/recovery.h"
#include "harness/plan/workload_choice.h"
#include "harness/run/action_audit.h"
#include "harness/run/backend.h"
#include "harness/run/fault_lanes.h"
#include "harness/run/node_logs.h"
#include "harness/run/observer.h"
#include "harness/run/readiness.h"
#include "harness/run/set_up.h"
#include "harness/run/soak.h"
#include "harness/run/story.h"
#include "harness/run/value_sizes.h"
#include "results/code_coverage.h"
#include "results/performance.h"
#include "targets/adapters/exec/running_cluster.h"
#include "targets/agent/code/function_name.h"

namespace assay {
namespace {

constexpr Nanos kStatusInterval = milliseconds(200);
constexpr int64_t kChainLength = 1000;  // compared over all members at the end
constexpr Nanos kWindUpMax =
    milliseconds(1500);                        // for nemesis operations under way at an interrupt
constexpr Nanos kConvergenceMin = seconds(5);  // after the last operation
constexpr Nanos kPartingMax = seconds(120);    // then the teardown hurries
constexpr Nanos kSignalsAreOne = milliseconds(200);

// A run only moves down this list, and may skip states. Each segment of a soak begins at its top.
enum class RunState : uint8_t {
  kStarting,  // until the cluster works
  kFilling,
  kLoading,     // clients and faults
  kRecovering,  // heal, recovery and final reads
  kSettling,    // no operation is left; the members converge
  kRestoring,
  kAborting,     // after a signal, a failure or the deadline; faults under way may finish
  kChecking,     // --leave-running: the history has ended, and is being checked
  kLeftRunning,  // until a signal
  kTearingDown,
};

std::string_view activity_of(RunState state) {
  switch (state) {
    case RunState::kStarting:
      return "starting the cluster";
    case RunState::kFilling:
      return "filling the store";
    case RunState::kRestoring:
      return "restoring backups";
    case RunState::kLoading:
      return "load and faults";
    case RunState::kRecovering:
      return "recovery and final reads";
    case RunState::kSettling:
      return "waiting for the nodes to converge";
    default:
      return "stopping the cluster";
  }
}

}  // namespace

class LiveRun::Impl {
 public:
  Impl(Plan& plan, const RunFolder& folder, Console& console)
      : plan_(plan), folder_(folder), console_(console) {}
  ~Impl() {
    soak_.reset();
    plan_.target->end();
  }

  Recorded record() {
    if (auto opened = soak_ ? soak_->begin_segment(writer_) : writer_.open(folder_.history_path(), plan_.header()); !opened) {
      recorded_.failure = opened.error();
      return recorded_;
    }
    watch_deadline();
    loop_.post([this] { begin(); });
    backend_->run([this] { signalled(); });
    recorder_.close();
    if (auto closed = writer_.close(); !closed && !recorded_.failure)
      recorded_.failure = closed.error();
    if (logs_) logs_->flush();
    recorded_.duration = loop_.now();
    soak_.reset();
    if (runner_) recorded_.counts = runner_->counts();
    return recorded_;
  }

  bool is_left_running() const { return state_ == RunState::kChecking; }
  const std::set<int>& closed_nodes() const { return closed_nodes_; }

  Result<void> hold(std::function<void()> work) {
    std::thread worker([&] {
      work();
      loop_.post([this] {
        if (state_ != RunState::kChecking) return;
        console_.note("the cluster is left running: press Ctrl-C to stop it");
        first_signal_ ? tear_down() : move_to(RunState::kLeftRunning);
      });
    });
    backend_->run([this] { signalled(); });
    worker.join();
    return recorded_.failure ? Result<void>(*recorded_.failure) : Result<void>();
  }

 private:
  void move_to(RunState next) {
    ASSAY_CHECK(next > state_, "run state %d after %d", static_cast<int>(next), static_cast<int>(state_));
    state_ = next;
  }
  bool is_aborted() const { return state_ >= RunState::kAborting; }
  bool has_failed() const { return is_aborted() || has_diverged_ || !crashed_.empty() || recorded_.proof; }

  // --- The way of a run that nothing disturbs

  void begin() {
    if (is_aborted()) return;
    show_progress();
    if (plan_.in_process) {
      observe({});
      return fill();
    }
    if (!plan_.starts_nodes) {
      if (auto attached = attach_to_cluster(plan_, folder_); !attached) return fail(attached.error());
      return bring_up();
    }
    console_.detail("starting " + std::to_string(plan_.layout.nodes.size()) + " nodes");
    backend_->make_cluster(hooks(), [this](Result<std::unique_ptr<NodeCluster>> cluster) {
      if (!cluster) return fail(cluster.error());
      cluster_ = std::move(*cluster);
      logs_ = std::make_unique<NodeLogs>(folder_, plan_.layout.nodes);
      bring_up();
    });
  }

  void observe(const Layout& layout) {
    observer_ = std::make_unique<Observer>(loop_, recorder_, *plan_.target, layout);
  }

  void bring_up() {
    observe(plan_.layout);
    if (is_aborted()) return;
    start_cluster([this](const Result<void>& ready) { ready ? fill() : fail(ready.error()); });
  }

  void start_cluster(Callback<void> done) {
    observer_->forget();
    observer_->start(kStatusInterval);
    await_readiness({loop_, plan_, folder_, *observer_, cluster_.get(), [this] { return is_aborted(); }, std::move(done)});
  }

  bool is_last_segment() const { return !soak_ || soak_->is_last(); }
  Nanos history_time() const { return loop_.now() - recorder_.origin(); }

  void fill() {
    if (is_aborted()) return;
    if (plan_.fill.keys == 0) return play();
    state_ = RunState::kFilling;
    if (!fill_) {
      fill_ = std::make_unique<Fill>(Fill::Site{loop_, plan_, recorder_, *observer_, cluster_.get(),
                                                [this](Callback<void> done) { start_cluster(std::move(done)); },
                                                [this] {
                                                  proven({"fill", {}, recorder_.lines() - 1, history_time()});
                                                },
                                                [this](Error error) { fail(std::move(error)); }});
      recorder_.tap([this](const Op& line) { fill_->see(line); });
    }
    fill_->grow(soak_ ? soak_->fill_goal() : plan_.fill.keys, is_last_segment(), [this] { play(); });
  }

  void play() {
    move_to(RunState::kLoading);
    if (fill_ || soak_) {
      plan_.origin = loop_.now();
      watch_deadline();
    }
    action_audit_ = std::make_unique<ActionAudit>(loop_, plan_, [this] { return has_failed(); });
    load_due_end_ = loop_.now() + plan_.spec.time_limit;
    const auto load_is_over = [this] { return recorded_.proof || is_aborted() || is_cut_short_by_a_crash(); };
    lanes_ = std::make_unique<FaultLanes>(loop_, plan_, cluster_.get(), *observer_, console_, load_is_over);
    runner_ = std::make_unique<Runner>(
        loop_, recorder_,
        RunnerOptions{.clients = plan_.clients(), .lanes = lanes_->size(), .op_timeout = plan_.spec.op_timeout},
        ports());
    runner_->run(
        run_story(plan_, {.workload = *plan_.load,
                          .faults = lanes_->faults(),
                          .cluster = cluster_.get(),
                          .observer = observer_.get(),
                          .on_phase = [this](std::string_view phase) { enter(phase); },
                          .load_is_over = load_is_over,
                          .before_final_reads =
                              [this](const std::function<void()>& done) { fill_ ? fill_->await_hot_keys(done) : done(); },
                          .on_warm =
                              [this] {
                                load_due_end_ = loop_.now() + plan_.spec.time_limit;
                                recorder_.observe(Symbol(kWarmLine), Value::object({}));
                              }}),
        [this] { settle(); });
  }

  // Faults that a run still owes extend its load. With a node that has crashed and stays down, the
  // verdict is settled, and each of them would only wait for an outage to end.
  bool is_cut_short_by_a_crash() {
    ended_by_crash_ |= plan_.pacing && !crashed_.empty() && loop_.now() >= load_due_end_;
    return ended_by_crash_;
  }

  void enter(std::string_view phase) {
    if (phase == "load") {
      monitors_->load_begins(cluster_.get());
    } else if (state_ == RunState::kLoading) {
      monitors_->load_ends();
      move_to(RunState::kRecovering);
    }
    if (cluster_ && phase != "load" && phase != "heal") cluster_->limit_restarts(recovery_times(plan_).audit.timeout);
    observer_->note_phase(phase);
    phase_began_ = loop_.now();
    console_.detail(format_point(loop_.now()) + ": " + std::string(phase));
  }

  // The load ends here, as if its time were over.
  void proven(const ProvenAnomaly& proof) {
    if (!plan_.spec.fail_fast || state_ != RunState::kLoading || recorded_.proof) return;
    recorded_.proof = proof;
    observer_->note_proof(proof);
    const std::string key(proof.key.text());
    console_.note("fail-fast: the violation" + (key.empty() ? "" : " on " + key) + " at " +
                  format_point(proof.time) + " is proven (" + proof.checker +
                  "): stopping the workload at " + format_point(loop_.now()));
    runner_->ask_again();
  }

  void settle() {
    if (is_aborted()) return compare_chains(0);
    move_to(RunState::kSettling);
    const auto go_on = [this] { plan_.in_process ? compare_chains(0) : await_restarts(); };
    fill_ ? fill_->sweep(go_on) : go_on();
  }

  // Or a node that exits for ever would pass.
  void await_restarts() {
    if (is_aborted()) return compare_chains(0);
    if (!cluster_ || recorded_.proof || !cluster_->has_restarting_node()) return await_convergence();
    loop_.at(loop_.now() + kStatusInterval, [this] { await_restarts(); });
  }

  void await_convergence() {
    const bool has_leaders = plan_.target->claims().election_timeout_min > Nanos{};
    if (!has_leaders && observer_->leader(main_group_) < 0) return compare_chains(kChainLength);
    // Without terms or indexes, the checkers require no agreement that could be waited for.
    if (const int leader = observer_->leader(main_group_); leader >= 0 && observer_->term(main_group_) < 0 &&
                                                observer_->status(leader)["applied"].is_null())
      return compare_chains(kChainLength);
    // Traffic has stopped: the members come to one state, or the checkers will say that they did
    // not.
    observer_->watch([this, began = loop_.now(), audit = recovery_times(plan_).audit] {
      Nanos limit = began + kConvergenceMin;
      if (crashed_.empty() && !recorded_.proof)
        limit = std::max(limit, audit.end(phase_began_, observer_->view().progress_by(loop_.now())));
      if (!observer_->converged() && loop_.now() < limit && !is_aborted()) return false;
      has_diverged_ = !observer_->converged();
      compare_chains(is_aborted() ? 0 : kChainLength);
      return true;
    });
  }

  void compare_chains(int64_t length) {
    if (state_ == RunState::kTearingDown) return;
    observer_->record_chains(length,
                             [this] { cluster_ ? action_audit_->run(*cluster_, [this] { end_segment(); }) : end_segment(); });
  }

  void end_segment() {
    if (is_aborted()) return finish();
    if (soak_ && soak_->awaits_hosts()) return loop_.at(loop_.now() + kStatusInterval, [this] { end_segment(); });
    if (!is_last_segment()) return check_segment();
    if (!fill_ || has_failed()) return finish();
    move_to(RunState::kRestoring);
    fill_->restore([this] { finish(); });
  }

  // What the nodes do meanwhile goes into the next history, or else behind the end of this one.
  void check_segment() {
    observer_->note_phase("end");
    recorder_.flush();
    recorder_.hold();
    soak_->check_segment([this](const Result<bool>& goes_on) {
      if (is_aborted()) return;
      if (!goes_on) return fail(goes_on.error());
      if (*goes_on) return next_segment();
      recorder_.observe(Symbol(kSoakStopLine), Value::object({}));
      record_held_lines();
      finish();
    });
  }

  void record_held_lines() {
    for (const Op& line : recorder_.release()) recorder_.observe(line.f, line.value, line.time);
  }

  void next_segment() {
    if (auto begun = soak_->begin_segment(writer_); !begun) return fail(begun.error());
    recorder_.restart(soak_->origin());
    record_held_lines();
    observer_->forget();
    has_diverged_ = false;
    state_ = RunState::kFilling;
    if (cluster_) {
      cluster_->resume_faults();
      logs_ = std::make_unique<NodeLogs>(folder_, plan_.layout.nodes);
    }
    loop_.at(loop_.now() + kStatusInterval * 3, [this] { fill(); });  // for the first samples
  }

  void acted(const ActionCall& ended) {
    ActionCall call = action_audit_->note(ended);
    if (const auto spare = fill_ ? fill_->note(call) : call; spare && spare->backup > 0)
      cluster_->discard_backup(*spare, [](const Result<void>&) {});
    call.begin -= recorder_.origin();
    recorder_.observe(Symbol(kActionLine), action_call_to_value(call));
    if (call.is_done()) observer_->sample_now();  // it may have moved the leader, at which the next one aims
  }

  void finish() {
    if (!plan_.spec.leave_running || !cluster_ || is_aborted()) return tear_down();
    end_history();
    move_to(RunState::kChecking);
    backend_->stop();
  }

  // Whoever judges the history later must know whether it is whole.
  void end_history() {
    monitors_->stop();
    if (!observer_) return;
    observer_->note_phase("end",
                          recorded_.failure ? "the harness failed: " + recorded_.failure->message
                          : recorded_.interrupted   ? "the run was interrupted"
                          : recorded_.past_deadline ? "the run exceeded its deadline of " +
                                                          format_duration(plan_.spec.deadline)
                                                    : "");
    observer_->stop();
  }

  void tear_down() {
    if (state_ == RunState::kTearingDown) return;
    if (state_ < RunState::kChecking) end_history();
    move_to(RunState::kTearingDown);
    if (!cluster_) return backend_->stop();
    loop_.at(loop_.now() + kPartingMax, [this] { *hurry_ = true; });
    cluster_->close(hurry_, [this] {
      note_sources();
      save_coverage();
      if (auto saved = backend_->save_results(); !saved) fail(saved.error());
      backend_->stop();
    });
  }

  void note_sources() {
    if (!assertions_.empty())
      recorder_.observe(Symbol(kAssertionsLine), Value::object({{Symbol("count"), std::ssize(assertions_)}}));
    if (!code_files_ || code_files_->empty()) return;
    for (const Claims claims = plan_.target->claims(); const std::string& path : claims.code) {
      const std::string pattern = path.substr(path.rfind('/') + 1);
      if (std::ranges::none_of(*code_files_, [&](const std::string& file) { return agent::matches_any(pattern, file); }))
        observer_->note_unchecked({FactKind::kSource, unmatched_name("claims.code", pattern, "file that a node started with",
                                                                    {code_files_->begin(), code_files_->end()})});
    }
  }

  void save_coverage() {
    if (coverage_.empty()) return;
    const auto written = write_code_coverage(folder_.path(), coverage_);
    console_.note(written ? fmt::format("code coverage: {} ({}/{})", coverage_summary(count_functions(coverage_)), folder_.path(), kCodeCoveragePage)
                          : "no code coverage: " + written.error().message);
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

  void note_connection(int node, ConnectionChange change) {
    const std::string& name = plan_.layout.nodes[node].name;
    if (change.state == ConnectionState::kLost && !recorded_.failure) recorded_.lost_host = name;
    if (state_ == RunState::kStarting || is_aborted()) return;
    if (change.state != ConnectionState::kSilent)
      recorder_.observe(f::host, Value::object({{Symbol("stall"), change.silence.count}, {Symbol("silent"), name}}));
    if (soak_) soak_->note_connection(name, change);
    if (soak_ && state_ == RunState::kRestoring && change.state == ConnectionState::kSilent) {
      fill_->stop();
      recorder_.release();
      observer_->note_unchecked({FactKind::kCopy, "a restore was given up, because the host of " + name + " did not answer"});
      tear_down();
    }
  }

  void watch_deadline() {
    loop_.at(plan_.origin + plan_.spec.deadline, [this, origin = plan_.origin] {
      if (origin == plan_.origin) past_deadline();
    });
  }

  void past_deadline() {
    *hurry_ |= state_ == RunState::kTearingDown;
    if (state_ >= RunState::kSettling || state_ == RunState::kFilling) return;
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
    if (state_ == RunState::kAborting) return;
    if (fill_) fill_->stop();
    if (state_ == RunState::kRestoring) recorder_.release();  // those lines are of another cluster
    record_held_lines();
    if (state_ < RunState::kLoading || state_ >= RunState::kRestoring) return tear_down();
    move_to(RunState::kAborting);
    runner_->stop();  // settle() follows
    loop_.at(loop_.now() + kWindUpMax, [this] { tear_down(); });
  }

  // --- How the runner reaches the world, and the world us

  Runner::Ports ports() {
    return {
        .open_client =
            [this](Worker w, auto done) {
              plan_.target->open_client(
                  loop_, node_of(w),
                  [prefix = plan_.key_prefix(), opened = with_value_sizes(value_sizes_, for_workload(plan_, std::move(done)))](
                      Result<std::unique_ptr<Client>> client) {
                    if (client && !prefix.empty()) *client = exec::with_key_prefix(std::move(*client), prefix);
                    opened(std::move(client));
                  });
            },
        .node_of = [this](Worker w) { return Symbol(node_of(w).name); },
        .nemesis = [this](Worker w, const Op& op, auto done) { lanes_->invoke(w - plan_.clients(), op, std::move(done)); },
    };
  }

  const NodeInfo& node_of(Worker worker) const {
    return plan_.layout.nodes[plan_.node_of(worker)];
  }

  NodeClusterOptions::Hooks hooks() {
    return {
        .started =
            [this](int node) {
              crashed_.erase(node);
              observer_->note_start(node);
            },
        .exited =
            [this](int node, int code, int signal, bool expected, std::string_view allowed_by) {
              observer_->note_exit(node, code, signal, expected, allowed_by);
              if (!expected) crashed_.insert(node);
              if (!expected) proven({"node-exits", {}, recorder_.lines() - 1, history_time()});
            },
        .exited_as_planned = [this](int node,
                                    int code) { observer_->note_planned_exit(node, code); },
        .logged =
            [this](int node, std::string_view line) {
              logs_->write(node, history_time(), line);
              observer_->note_log(node, line);
            },
        .diagnosed =
            [this](int node, const std::string& text) {
              NodeLogs::keep_diagnosis(folder_, plan_.layout.nodes[node], text);
            },
        .command_failed =
            [this](int node, const std::string& output) {
              NodeLogs::keep_failed_command(folder_, plan_.layout.nodes[node], history_time(),
                                            output);
            },
        .leader =
            [this, elects = plan_.target->claims().failover](int group) {
              return elects ? observer_->leader(group) : observer_->topology()[group].first;
            },
        .candidate = [this](int group) { return observer_->candidate(group); },
        .term = [this](int group) { return observer_->term(group); },
        .votes =
            [this](int node) {
              return observer_->view().votes(observer_->topology().nodes()[node]);
            },
        .reports_voters = [this](int node) { return observer_->status(node)["voters"].is_array(); },
        .listed = [this](int node,
                         const std::set<int>& voters) { observer_->note_voters(node, voters); },
        .unlisted =
            [this](int node, const Error& why) {
              console_.note(fmt::format("cannot list the members on {}, so all count as voters until that works: {}",
                                        plan_.layout.nodes[node].name, why.message));
            },
        .clocked = [this](int node, Nanos offset) { observer_->note_clock(node, offset); },
        .stalled =
            [this](int node, const ThreadStall& stall) {
              logs_->write(node, history_time(), stall_line(stall));
              observer_->note_stall(node, stall);
            },
        .assertion_failed =
            [this](int node, const FailedAssertion& failed) {
              logs_->write(node, history_time(), failed.headline + " " + failed.details);
              observer_->note_failed_assertion(node, failed.headline);
            },
        .assertion_seen = [this](const std::string& message) { assertions_.insert(message); },
        .acted = [this](const ActionCall& call) { acted(call); },
        .source_unread =
            [this](int node, const std::string& why) {
              observer_->note_unchecked({FactKind::kSource, plan_.layout.nodes[node].name + ": " + why});
            },
        .ran_code =
            [this](const Result<std::set<std::string>>& files) {
              if (!files) code_files_.reset();
              if (files && code_files_) code_files_->insert(files->begin(), files->end());
            },
        .covered =
            [this](int node, const Result<CodeCoverage>& more) {
              if (more) return add_coverage(coverage_, *more);
              console_.note(fmt::format("no code coverage of {}: {}", plan_.layout.nodes[node].name, more.error().message));
            },
        .lost = [this](Error error) { fail(std::move(error)); },
        .connection = [this](int node, ConnectionChange change) { note_connection(node, change); },
        .closed = [this](int node) { closed_nodes_.insert(node); },
    };
  }

  void show_progress() {
    if (state_ == RunState::kChecking || state_ == RunState::kLeftRunning) return;
    std::string line = format_point(loop_.now()) + "  " + std::string(activity_of(state_));
    if (state_ == RunState::kFilling && fill_) line += fmt::format("  {} keys", fill_->keys());
    if (runner_) {
      const RunnerCounts& counts = runner_->counts();
      line += "  ok " + std::to_string(counts.ok) + "  fail " + std::to_string(counts.fail) + "  info " +
              std::to_string(counts.info);
      const char* before = "  leader ";
      for (const Symbol leader : observer_->view().leaders_at(kNever))
        if (!leader.empty()) line.append(std::exchange(before, " ")).append(leader.text());
    }
    console_.progress(line);
    loop_.at(loop_.now() + seconds(plan_.is_simulated() ? 30 : 1), [this] { show_progress(); });
  }

  Plan& plan_;
  const RunFolder& folder_;
  Console& console_;
  const int main_group_ = plan_.layout.topology().main_group();
  const std::shared_ptr<ValueSizes> value_sizes_ = plan_value_sizes(plan_);
  const std::unique_ptr<Backend> backend_ =
      plan_.is_simulated() ? sim_backend(plan_, folder_) : process_backend(plan_, folder_, console_);
  Loop& loop_ = backend_->loop();
  HistoryWriter writer_;
  Recorder recorder_{loop_, writer_, [this](const Error& error) { fail(error); }, backend_->flush_delay()};
  std::unique_ptr<Observer> observer_;
  std::unique_ptr<NodeLogs> logs_;
  std::unique_ptr<NodeCluster> cluster_;
  std::unique_ptr<FaultLanes> lanes_;
  std::unique_ptr<Runner> runner_;
  std::unique_ptr<Fill> fill_;
  std::unique_ptr<Soak> soak_ = plan_.spec.soak ? std::make_unique<Soak>(loop_, plan_, folder_, console_) : nullptr;
  const std::unique_ptr<Monitors> monitors_ =  // its threads post to the loop
      backend_->monitor(recorder_, [this](const ProvenAnomaly& proof) { proven(proof); });
  Recorded recorded_;
  CodeCoverage coverage_;
  std::set<std::string> assertions_;
  std::optional<std::set<std::string>> code_files_{std::in_place};  // none: not all are known
  bool has_diverged_ = false;
  std::unique_ptr<ActionAudit> action_audit_;
  RunState state_ = RunState::kStarting;
  Nanos load_due_end_ = kNever;
  Nanos phase_began_;
  std::set<int> crashed_;  // nodes that have exited unexpectedly, and were not started since
  std::set<int> closed_nodes_;
  bool ended_by_crash_ = false;
  std::optional<Nanos> first_signal_;
  const std::shared_ptr<bool> hurry_ = std::make_shared<bool>(false);
};

LiveRun::LiveRun(Plan& plan, const RunFolder& folder, Console& console)
    : impl_(std::make_unique<Impl>(plan, folder, console)) {}
LiveRun::~LiveRun() = default;
Recorded LiveRun::record() { return impl_->record(); }
bool LiveRun::is_left_running() const { return impl_->is_left_running(); }
const std::set<int>& LiveRun::closed_nodes() const { return impl_->closed_nodes(); }
Result<void> LiveRun::hold(std::function<void()> work) { return impl_->hold(std::move(work)); }

}  // namespace assay
