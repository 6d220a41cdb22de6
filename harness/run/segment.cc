#include "harness/run/segment.h"

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "harness/plan/recovery.h"
#include "results/measure/performance.h"

namespace assay {
namespace {

constexpr int64_t kChainLength = 1000;          // compared over all members at the end
constexpr Nanos kConvergenceMin = seconds(5);   // after the last operation
constexpr Nanos kOutageMeasured = seconds(15);  // past its limit
constexpr Nanos kOutageSettled = seconds(3);    // likewise: what could excuse it has been recorded
constexpr Nanos kTriagePause = seconds(3);

}  // namespace

// What changes the store follows the reads that it could cover up, and is followed by more.
std::span<const Segment::Stage> Segment::stages() {
  static constexpr Stage kStages[] = {
      {"filling the store", nullptr, &Fill::grow},
      // And heal, recovery, final reads, the audit's writes.
      {"load and faults", &Segment::play, nullptr, true},
      {"asking through a new client program", &Segment::repeat_failed_reads, nullptr, true},
      {"reading the preloaded keys back", nullptr, &Fill::sweep, true},
      {"checking the operations on preloaded keys", nullptr, &Fill::audit},
      {"waiting for nodes that restart", &Segment::await_restarts, nullptr},
      {"waiting for the nodes to converge", &Segment::await_convergence, nullptr},
      {"comparing the replicas", &Segment::compare_replicas, nullptr, true},
      {"checking the history so far", &Segment::check_before_audits, nullptr},
      {"calling the actions again", &Segment::call_actions, nullptr},
      {"reading after the actions", &Segment::read_after_actions, nullptr},
      {"reading a sample of the preloaded keys", nullptr, &Fill::read_sample}};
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

Segment::~Segment() {
  cluster_.recorder().tap({});
  clients_.set_fill_stage(false);
  if (cluster_.fill() != nullptr) cluster_.fill()->hurry_while({});
}

void Segment::run(std::function<void()> done) {
  done_ = std::move(done);
  if (cluster_.nodes() != nullptr) cluster_.nodes()->resume_faults();
  if (Fill* fill = cluster_.fill()) {
    fill->begin_segment(plan_);
    fill->hurry_while([this] { return is_blocked_ || proof_ || cluster_.has_crashed_node(); });
  }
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
  if (fails_fast() && !stage.completes_witness) return next_stage();
  clients_.set_fill_stage(stage.of_fill != nullptr);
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
  for (const auto& runner : runners_) runner->stop();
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
  lanes_ = std::make_unique<FaultLanes>(loop_, plan_, cluster_.nodes(), observer_, console_,
                                        [this] { return load_is_over(); });
  while (runners_.size() <= plan_.beside.size()) runners_.push_back(make_runner(runners_.size()));
  run_workloads([this](size_t place) { return run_story(plan_at(place), story_parts(place)); });
}

std::unique_ptr<Runner> Segment::make_runner(size_t place) {
  Runner::Ports ports = clients_.ports(place);
  ports.nemesis = [this](Worker lane, const Op& op, auto done) {
    clients_.note_fault();
    lanes_->invoke(lane - plan_.clients(), op, std::move(done));
  };
  return std::make_unique<Runner>(
      loop_, place == 0 ? cluster_.recorder() : cluster_.recorder_beside(place - 1),
      RunnerOptions{.clients = plan_at(place).clients(),
                    .lanes = place == 0 ? lanes_->size() : 0,
                    .op_timeout = plan_.spec.op_timeout},
      std::move(ports));
}

StoryParts Segment::story_parts(size_t place) {
  StoryParts parts{
      .workload = *plan_at(place).load,
      .cluster = cluster_.nodes(),
      .observer = &observer_,
      .on_phase = [](std::string_view) {},
      .load_is_over = [this] { return load_is_over(); },
      .is_blocked = [this] { return is_blocked_; },
      .has_proof = [this] { return proof_.has_value(); },
      .is_down =
          [this](int node) { return cluster_.has_crashed(node) || cluster_.have_most_crashed(); },
      .doubts_client = [this] { return clients_.is_in_doubt(); },
      .origin = origin(),
      .company = plan_.beside.empty() ? nullptr : &company_,
      .place = place};
  if (place > 0) return parts;
  parts.faults = lanes_->faults();
  parts.on_phase = [this](std::string_view phase) { enter(phase); };
  parts.before_final_reads = [fill = cluster_.fill()](const std::function<void()>& done) {
    fill != nullptr ? fill->await_hot_keys(done) : done();
  };
  parts.on_warm = [this] {
    load_due_end_ = loop_.now() + plan_.spec.time_limit;
    cluster_.recorder().observe(Symbol(kWarmLine), Value::object({}));
  };
  parts.on_load_end = [this] {
    company_.end_load();
    ask_again();
  };
  return parts;
}

void Segment::run_workloads(const std::function<Gen(size_t place)>& generator) {
  const auto left = std::make_shared<size_t>(runners_.size());
  const auto ended = [this, left] {
    if (--*left == 0) next_stage();
  };
  for (size_t place = 0; place < runners_.size(); ++place) {
    Gen gen = generator(place);
    gen ? runners_[place]->run(std::move(gen), ended) : ended();
  }
}

void Segment::ask_again() {
  for (const auto& runner : runners_) runner->ask_again();
}

// Faults that a run still owes extend its load. With a node that has crashed and stays down, the
// verdict is settled, and each of them would only wait for an outage to end. With most nodes down,
// so would the load itself.
bool Segment::load_is_over() {
  if (proof_ || is_cut_short_ || is_blocked_) return true;
  ended_by_crash_ |= plan_.pacing && cluster_.has_crashed_node() &&
                     (loop_.now() >= load_due_end_ || cluster_.have_most_crashed());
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

bool Segment::seeks_proof() const {
  return plan_.spec.fail_fast && !proof_ && !is_cut_short_ && !cluster_.is_closing() &&
         stage_ < std::ssize(stages());
}

void Segment::proven(const ProvenAnomaly& proof) {
  if (!seeks_proof()) return;
  if (tolerance_.is_empty()) return fail_fast(proof);
  if (!std::exchange(has_suspect_, true)) next_triage_ = loop_.now();
}

// Only a whole check names a violation. A new one may follow a known one, so the check is repeated,
// with pauses that grow as its cost does.
void Segment::ask_whether_known() {
  if (loop_.now() < next_triage_ || !seeks_proof()) return;
  next_triage_ = kNever;
  if (const WorkloadProgram* program = plan_.workload_program(); program && !triage_program_)
    triage_program_ = program->another();
  cluster_.recorder().flush();
  triage_.begin(history_, {.program = triage_program_.get()},
                [this](const Result<Checked>& checked) {
                  next_triage_ = loop_.now() + std::max(kTriagePause, cluster_.history_time() / 4);
                  take_new_violation(checked);
                });
}

void Segment::take_new_violation(const Result<Checked>& checked) {
  if (!checked || !seeks_proof()) return;
  // Only the whole history tells whether a stale read had a lease.
  const bool has_leases = plan_.target->claims().leased_reads;
  for (const RunFinding& finding : tolerance_.surely_new(*checked))
    if (finding.status == Status::kInvalid && (finding.is_crash() || !has_leases))
      return fail_fast({.checker = finding.check,
                        .index = cluster_.recorder().lines() - 1,
                        .time = std::min(finding.time, checked->history.end_time())});
}

// The load ends here, as if its time were over.
void Segment::fail_fast(const ProvenAnomaly& proof) {
  proof_ = proof;
  if (cluster_.fill() != nullptr) cluster_.fill()->stop_growing();
  observer_.note_proof(proof);
  const std::string key(proof.key.text());
  console_.note("fail-fast: the violation" + (key.empty() ? "" : " on " + key) + " at " +
                format_point(proof.time) + " is proven (" + proof.checker +
                "): stopping the workload at " + format_point(loop_.now()));
  ask_again();
}

void Segment::see(const Op& line) {
  if (cluster_.fill() != nullptr) cluster_.fill()->see(line);
  actions_.see(line);
  ask_whether_known();
  if (!line.process.is_client()) return;
  if (line.type == OpType::kInvoke) {
    // Probes go on while the load rests.
    if (plan_.beside.empty() || line.process.id % plan_.clients() >= plan_.concurrency) return;
    company_.note_request();
    for (size_t place = 1; place < runners_.size(); ++place) runners_[place]->ask_again();
    return;
  }
  streaks_.add(line);
  if (line.type == OpType::kOk) return;
  explain_first_failures(line);
  ask_whether_blocked();
}

// A store that never works is more likely a mistake in its description than an outage.
void Segment::explain_first_failures(const Op& completion) {
  if (counts().ok > 0 || streaks_.longest() < seconds(2) || !plan_.target->is_described() ||
      !plan_.key_prefix.empty() || std::exchange(has_explained_, true))
    return;
  const OpError error = completion.error.value_or(OpError{});
  console_.note(
      fmt::format("no request has succeeded yet; a {} through {} got {}: {:.200} (`assay try` "
                  "tests the client step by step)",
                  completion.f.text(), completion.node.text(), error.cls.text(), error.text));
}

// Each wait of a segment's end is long enough to prove an outage, and one proof is enough.
void Segment::ask_whether_blocked() {
  const Nanos failing = streaks_.longest();
  // A client program may turn out to be stuck only once the store serves again.
  const bool is_eager = plan_.spec.fail_fast && plan_.target->client_programs() == nullptr;
  const Nanos margin = is_eager ? kOutageSettled : kOutageMeasured;
  if (loop_.now() < next_check_ ||
      (part_ == StoryPart::kLoad && loop_.now() < load_due_end_ && !is_eager) ||
      failing <= gap_max_ + (part_ == StoryPart::kFinal ? Nanos{} : margin))
    return;
  next_check_ = kNever;
  cluster_.recorder().flush();
  check_.begin(history_, {.checkers = {"availability", "non-vacuity", "node-exits"}},
               [this, failing](const Result<Checked>& checked) {
                 if (!checked || checked->verdict.progress != Progress::kBlocked)
                   return void(next_check_ = loop_.now() + std::max(seconds(2), failing / 10));
                 if (tolerance_.surely_new(*checked).empty()) return;  // it must hide nothing
                 is_blocked_ = true;
                 console_.detail(format_point(loop_.now()) + ": the outage is proven");
                 ask_again();
               });
}

void Segment::repeat_failed_reads() {
  if (proof_ || cluster_.has_crashed_node()) return next_stage();
  clients_.repeat_failed_reads([this] { next_stage(); });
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
    if (is_cut_short_ || fails_fast() || cluster_.has_crashed_node()) limit = {};
    if (!observer_.converged() && loop_.now() < limit) return false;
    has_diverged_ = !observer_.converged();
    next_stage();
    return true;
  });
}

void Segment::compare_replicas() {
  observer_.record_chains(plan_.in_process ? 0 : kChainLength, [this] { next_stage(); });
}

// No monitor follows the final reads, and a check is much quicker than audits and restores.
void Segment::check_before_audits() {
  if (!seeks_proof() || has_failed() || !actions_.leaves_work()) return next_stage();
  cluster_.recorder().flush();
  last_check_.begin(history_, {.program = plan_.workload_program()},
                    [this](const Result<Checked>& checked) {
                      take_new_violation(checked);
                      next_stage();
                    });
}

void Segment::call_actions() {
  if (cluster_.nodes() == nullptr) return next_stage();
  actions_.run(*cluster_.nodes(), [this] { next_stage(); });
}

void Segment::read_after_actions() {
  if (!actions_.has_called() || has_failed()) return next_stage();
  run_workloads([this](size_t place) { return reads_after_actions(plan_at(place)); });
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

}  // namespace assay
