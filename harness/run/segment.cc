#include "harness/run/segment.h"

#include "checkers/history/claims.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/recovery.h"
#include "harness/plan/workload_choice.h"
#include "harness/run/story.h"
#include "results/performance.h"
#include "targets/adapters/exec/running_cluster.h"

namespace assay {
namespace {

constexpr int64_t kChainLength = 1000;          // compared over all members at the end
constexpr Nanos kConvergenceMin = seconds(5);   // after the last operation
constexpr Nanos kOutageMeasured = seconds(15);  // past its limit

}  // namespace

// What changes the store follows the reads that it could cover up, and is followed by more.
std::span<const Segment::Stage> Segment::stages() {
  static constexpr Stage kStages[] = {
      {"filling the store", nullptr, &Fill::grow},
      {"load and faults", &Segment::play,
       nullptr},  // and heal, recovery, final reads, the audit's writes
      {"reading the fill back", nullptr, &Fill::sweep},
      {"auditing the fill's operations", nullptr, &Fill::audit},
      {"waiting for nodes that restart", &Segment::await_restarts, nullptr},
      {"waiting for the nodes to converge", &Segment::await_convergence, nullptr},
      {"comparing the replicas", &Segment::compare_replicas, nullptr},
      {"calling the actions again", &Segment::call_actions, nullptr},
      {"reading after the actions", &Segment::read_after_actions, nullptr},
      {"reading a sample of the fill", nullptr, &Fill::read_sample}};
  return kStages;
}

Segment::Segment(LiveCluster& cluster, const Plan& plan, std::string history,
                 const Tolerance& tolerance, Console& console)
    : cluster_(cluster),
      plan_(plan),
      history_(std::move(history)),
      tolerance_(tolerance),
      console_(console),
      gap_max_(recovery_times(plan).gap_max) {}

void Segment::run(std::function<void()> done) {
  done_ = std::move(done);
  if (cluster_.nodes() != nullptr) cluster_.nodes()->resume_faults();
  if (cluster_.fill() != nullptr) cluster_.fill()->begin_segment(plan_);
  cluster_.recorder().tap([this](const Op& line) { see(line); });
  next_stage();
}

void Segment::next_stage() {
  if (cluster_.is_closing()) return;
  if (is_cut_short_) return observer_.record_chains(0, done_);
  fill_time_ = origin() - plan_.origin;
  stage_began_ = loop_.now();
  // A restored cluster has no other part to test once it has failed.
  if (plan_.kind == SegmentKind::kRestored && cluster_.fill()->is_damaged())
    stage_ = static_cast<int>(stages().size()) - 1;
  if (++stage_ == std::ssize(stages())) return done_();
  const Stage& stage = stages()[stage_];
  if (stage.run != nullptr) return (this->*stage.run)();
  if (cluster_.fill() == nullptr) return next_stage();
  (cluster_.fill()->*stage.of_fill)([this] { next_stage(); });
}

// The fill takes as long as its size needs, and gives up by itself once nothing advances.
Nanos Segment::origin() const {
  const bool waits_for_fill = !plan_.has_strict_deadline && stage_ >= 0 &&
                              stage_ < std::ssize(stages()) && stages()[stage_].of_fill != nullptr;
  return plan_.origin + fill_time_ + (waits_for_fill ? loop_.now() - stage_began_ : Nanos{});
}

void Segment::cut_short() {
  is_cut_short_ = true;
  if (runner_) runner_->stop();
}

bool Segment::has_failed() const {
  return is_cut_short_ || is_blocked_ || has_diverged_ || cluster_.has_crashed_node() || proof_;
}

bool Segment::left_cluster_sound() const {
  return !has_failed() && streaks_.longest() <= gap_max_ &&
         (cluster_.fill() == nullptr || !cluster_.fill()->is_damaged());
}

std::string Segment::activity() const {
  if (stage_ < 0 || stage_ == std::ssize(stages())) return "checking the history";
  const Stage& stage = stages()[stage_];
  if (stage.of_fill == &Fill::grow)
    return fmt::format("{}  {} keys", stage.activity, cluster_.fill()->keys());
  if (stage.run == &Segment::play && part_ != StoryPart::kLoad)
    return part_ == StoryPart::kRecovery ? "waiting for the store to recover"
                                         : "final reads and writes";
  const std::string call = actions_.activity();
  return call.empty() ? stage.activity : call;
}

void Segment::play() {
  load_due_end_ = loop_.now() + plan_.spec.time_limit;
  const auto is_over = [this] { return load_is_over(); };
  lanes_ =
      std::make_unique<FaultLanes>(loop_, plan_, cluster_.nodes(), observer_, console_, is_over);
  if (ClientPrograms* programs = plan_.target->client_programs())
    second_opinion_ =
        std::make_unique<SecondOpinion>(loop_, *programs, cluster_.recorder(), gap_max_);
  runner_ = std::make_unique<Runner>(
      loop_, cluster_.recorder(),
      RunnerOptions{
          .clients = plan_.clients(), .lanes = lanes_->size(), .op_timeout = plan_.spec.op_timeout},
      ports());
  const StoryParts parts{
      .workload = *plan_.load,
      .faults = lanes_->faults(),
      .cluster = cluster_.nodes(),
      .observer = &observer_,
      .on_phase = [this](std::string_view phase) { enter(phase); },
      .load_is_over = is_over,
      .is_blocked = [this] { return is_blocked_; },
      .doubts_client = [this] { return second_opinion_ && second_opinion_->is_deciding(); },
      .before_final_reads =
          [fill = cluster_.fill()](const std::function<void()>& done) {
            fill != nullptr ? fill->await_hot_keys(done) : done();
          },
      .on_warm =
          [this] {
            load_due_end_ = loop_.now() + plan_.spec.time_limit;
            cluster_.recorder().observe(Symbol(kWarmLine), Value::object({}));
          },
      .origin = origin()};
  runner_->run(run_story(plan_, parts), [this] { next_stage(); });
}

// Faults that a run still owes extend its load. With a node that has crashed and stays down, the
// verdict is settled, and each of them would only wait for an outage to end.
bool Segment::load_is_over() {
  if (proof_ || is_cut_short_ || is_blocked_) return true;
  ended_by_crash_ |= plan_.pacing && cluster_.has_crashed_node() && loop_.now() >= load_due_end_;
  return ended_by_crash_;
}

void Segment::enter(std::string_view phase) {
  if (phase == "load") {
    cluster_.monitors().load_begins(plan_, cluster_.nodes());
  } else {
    if (part_ == StoryPart::kLoad) cluster_.monitors().load_ends();
    part_ = phase == "final" ? StoryPart::kFinal : StoryPart::kRecovery;
    if (cluster_.nodes() != nullptr && phase != "heal")
      cluster_.nodes()->limit_restarts(recovery_times(plan_).audit.timeout);
  }
  observer_.note_phase(phase);
  phase_began_ = loop_.now();
  console_.detail(format_point(loop_.now()) + ": " + std::string(phase));
  if (next_check_ != kNever) next_check_ = {};
  ask_whether_blocked();
}

// The load ends here, as if its time were over.
void Segment::proven(const ProvenAnomaly& proof) {
  if (!plan_.spec.fail_fast || !runner_ || part_ != StoryPart::kLoad || is_cut_short_ || proof_)
    return;
  proof_ = proof;
  observer_.note_proof(proof);
  const std::string key(proof.key.text());
  console_.note("fail-fast: the violation" + (key.empty() ? "" : " on " + key) + " at " +
                format_point(proof.time) + " is proven (" + proof.checker +
                "): stopping the workload at " + format_point(loop_.now()));
  runner_->ask_again();
}

void Segment::see(const Op& line) {
  if (cluster_.fill() != nullptr) cluster_.fill()->see(line);
  if (!line.process.is_client() || line.type == OpType::kInvoke) return;
  streaks_.add(line);
  if (line.type != OpType::kOk) ask_whether_blocked();
}

// Each wait of a segment's end is long enough to prove an outage, and one proof is enough.
void Segment::ask_whether_blocked() {
  const Nanos failing = streaks_.longest();
  if (loop_.now() < next_check_ || (part_ == StoryPart::kLoad && loop_.now() < load_due_end_) ||
      failing <= gap_max_ + (part_ == StoryPart::kFinal ? Nanos{} : kOutageMeasured))
    return;
  next_check_ = kNever;
  cluster_.recorder().flush();
  check_.begin(history_, {.checkers = {"availability", "non-vacuity", "node-exits"}},
               [this, failing](const Result<Checked>& checked) {
                 if (!checked || checked->verdict.progress != Progress::kBlocked)
                   return void(next_check_ = loop_.now() + std::max(seconds(2), failing / 10));
                 if (tolerance_.covers(checked->verdict)) return;  // it must hide nothing
                 is_blocked_ = true;
                 console_.detail(format_point(loop_.now()) + ": the outage is proven");
                 if (cluster_.fill() != nullptr) cluster_.fill()->hurry();
                 runner_->ask_again();
               });
}

// Or a node that exits for ever would pass.
void Segment::await_restarts() {
  const NodeCluster* nodes = cluster_.nodes();
  if (nodes == nullptr || is_cut_short_ || proof_ || is_blocked_ || !nodes->has_restarting_node())
    return next_stage();
  loop_.at(loop_.now() + kStatusInterval, [this] { await_restarts(); });
}

void Segment::await_convergence() {
  if (plan_.in_process) return next_stage();
  const int group = plan_.layout.topology().main_group(), leader = observer_.leader(group);
  // Without terms or indexes, the checkers require no agreement that could be waited for.
  if (leader < 0 ? plan_.target->claims().election_timeout_min == Nanos{}
                 : observer_.term(group) < 0 && observer_.status(leader)["applied"].is_null())
    return next_stage();
  // Traffic has stopped: the members come to one state, or the checkers will say that they did not.
  observer_.watch([this, audit = recovery_times(plan_, origin()).audit] {
    Nanos limit = stage_began_ + kConvergenceMin;
    if (!has_failed())
      limit = std::max(limit, audit.end(phase_began_, observer_.view().progress_by(loop_.now())));
    if (!observer_.converged() && loop_.now() < limit && !is_cut_short_) return false;
    has_diverged_ = !observer_.converged();
    next_stage();
    return true;
  });
}

void Segment::compare_replicas() {
  observer_.record_chains(plan_.in_process ? 0 : kChainLength, [this] { next_stage(); });
}

void Segment::call_actions() {
  if (cluster_.nodes() == nullptr) return next_stage();
  actions_.run(*cluster_.nodes(), [this] { next_stage(); });
}

void Segment::read_after_actions() {
  Gen reads = actions_.has_called() && !has_failed() ? reads_after_actions(plan_) : nullptr;
  reads ? runner_->run(std::move(reads), [this] { next_stage(); }) : next_stage();
}

void Segment::acted(const ActionCall& ended) {
  if (cluster_.is_closing() && !ended.is_done()) return;  // the teardown has killed it
  ActionCall call = actions_.note(ended);
  if (const auto spare = cluster_.fill() != nullptr ? cluster_.fill()->note(call) : call;
      spare && spare->backup > 0)
    cluster_.nodes()->discard_backup(*spare, [](const Result<void>&) {});
  call.begin -= cluster_.recorder().origin();
  cluster_.recorder().observe(Symbol(kActionLine), action_call_to_value(call));
  if (call.is_done())
    observer_.sample_now();  // it may have moved the leader, at which the next one aims
}

// Only the cluster's plan has the addresses.
const NodeInfo& Segment::node_of(Worker worker) const {
  return cluster_.plan().layout.nodes[plan_.node_of(worker)];
}

void Segment::open_client(Worker worker, ClientPrograms::Opened done) {
  const auto opened =
      [prefix = plan_.key_prefix,
       sized = with_value_sizes(cluster_.value_sizes(), for_workload(plan_, std::move(done)))](
          Result<std::unique_ptr<Client>> client) {
        if (client && !prefix.empty()) *client = exec::with_key_prefix(std::move(*client), prefix);
        sized(std::move(client));
      };
  const NodeInfo& node = node_of(worker);
  if (plan_.is_held(worker))
    return plan_.target->client_programs()->open_held_client(loop_, node, opened);
  if (auto client = second_opinion_ ? second_opinion_->client_for(worker, node) : nullptr)
    return opened(std::move(client));
  plan_.target->open_client(loop_, node, opened);
}

Runner::Ports Segment::ports() {
  const auto ends_session = [this](Worker worker, const Op& completion) {
    return second_opinion_ && !plan_.is_held(worker) &&
           second_opinion_->ends_session(worker, node_of(worker), completion);
  };
  return {.open_client = std::bind_front(&Segment::open_client, this),
          .node_of = [this](Worker worker) { return Symbol(node_of(worker).name); },
          .nemesis =
              [this](Worker lane, const Op& op, auto done) {
                if (second_opinion_) second_opinion_->note_fault();
                lanes_->invoke(lane - plan_.clients(), op, std::move(done));
              },
          .ends_session = ends_session};
}

}  // namespace assay
