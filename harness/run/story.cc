#include "harness/run/story.h"

#include <algorithm>

#include "checkers/history/audit_write.h"
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "checkers/cluster/recovery_time.h"
#include "harness/plan/aging.h"
#include "harness/plan/recovery.h"
#include "harness/plan/roles.h"
#include "harness/run/bulkheads.h"
#include "harness/run/audit_writes.h"
#include "harness/run/leader_load.h"
#include "harness/run/observer.h"
#include "harness/run/recovery_wait.h"
#include "harness/run/write_probes.h"
#include "nemesis/schedule/paced_schedule.h"
#include "nemesis/selection.h"
#include "workloads/churn.h"
#include "workloads/gen/combinators.h"

namespace assay {
namespace {

constexpr Nanos kQuiet = milliseconds(500);  // before the final reads
constexpr Nanos kRecoveryUsual = seconds(5), kEvidenceMax = seconds(15);

// Says once that a phase begins.
class Announced : public Generator {
 public:
  Announced(std::string_view phase, std::function<void(std::string_view)> say, Gen gen)
      : phase_(phase), say_(std::move(say)), gen_(std::move(gen)) {}

  Next next(const Context& context) override {
    if (!said_) say_(phase_);
    said_ = true;
    return gen_->next(context);
  }
  void taken(const Context& context, const Next& next) override { gen_->taken(context, next); }
  void update(const Context& context, Worker worker, const Op& done) override {
    gen_->update(context, worker, done);
  }

 private:
  std::string_view phase_;
  std::function<void(std::string_view)> say_;
  Gen gen_;
  bool said_ = false;
};

// Begins work outside the runner, and waits for its end.
Gen awaiting(std::function<void(std::function<void()>)> work) {
  const auto is_done = [work = std::move(work), done = std::make_shared<bool>()](Nanos) mutable {
    if (work) std::exchange(work, nullptr)([done] { *done = true; });
    return *done;
  };
  return gen::until(is_done, gen::cycle([] { return gen::sleep(milliseconds(20)); }));
}

Gen in_phase(std::string_view phase, Gen gen) {
  return gen::map(
      [phase](Op& op) {
        if (!op.process.is_client() || !op.extra.is_null()) return;
        op.extra = Value::object({{Symbol("phase"), Value(phase)}});
      },
      std::move(gen));
}

class Story {
 public:
  Story(const Plan& plan, const StoryParts& parts)
      : plan_(plan), parts_(parts), recovery_(recovery_times(plan, parts.origin)), rng_(plan.rng().stream("story")) {}

  Gen whole() const {
    std::vector<Gen> phases;
    const WriteProbes probes({.first = plan_.first_write_probe(),
                              .workers = plan_.measuring.write_probes,
                              .nodes = plan_.client_node_count(),
                              .op_timeout = plan_.spec.op_timeout});
    const bool probing = plan_.measuring.write_probes > 0;
    const std::optional<AuditWrites> audit = audit_writes();
    Gen load = audit ? audit->observing(load_and_faults()) : load_and_faults();
    phases.push_back(announced("load", after_warm_up(probing ? probes.beside(std::move(load)) : std::move(load))));
    const auto meet = [&](Company::Point point) {
      if (parts_.company != nullptr) phases.push_back(parts_.company->meet(point));
    };
    if (parts_.company != nullptr) phases.push_back(upon(parts_.on_load_end, gen::phases({})));
    meet(Company::Point::kLoaded);
    if (is_audited() || scripted_faults()) {
      phases.push_back(announced("heal", heal()));
      meet(Company::Point::kHealed);
      phases.push_back(announced("recovery", recovery()));
      meet(Company::Point::kRecovered);
    }
    phases.push_back(announced("final", final_reads()));
    if (probing)
      phases.push_back(gen::time_limit(std::max(kFinalReadsSpan, plan_.spec.time_limit / 4), probes.read_back()));
    if (audit) phases.push_back(clients(audit->writes()));
    return gen::phases(std::move(phases));
  }

 private:
  bool is_audited() const { return !plan_.faults.empty() || plan_.kind == SegmentKind::kRestored; }

  Gen announced(std::string_view phase, Gen gen) const {
    return std::make_unique<Announced>(phase, parts_.on_phase, std::move(gen));
  }
  static Gen upon(std::function<void()> call, Gen gen) {
    return std::make_unique<Announced>("", [call = std::move(call)](std::string_view) { call(); }, std::move(gen));
  }
  Gen clients(Gen gen) const { return gen::on_workers(0, plan_.concurrency, std::move(gen)); }
  Worker lane_of(size_t i) const {
    return plan_.clients() + parts_.workload.lanes() + static_cast<int>(i);
  }
  Gen lane(size_t i, Gen gen) const {
    return gen::on_workers(lane_of(i), lane_of(i) + 1, std::move(gen));
  }

  // The steps of a script name their nodes.
  Gen workload() const {
    // A learner may refuse requests, as the followers of a leader-only store do.
    const bool some_refuse = plan_.target->claims().leader_only || !parts_.observer->view().voters().empty();
    if (!some_refuse || plan_.workload->follows_script()) return parts_.workload.load();
    return following_the_leader(plan_.nodes_of_workers(plan_.concurrency), static_cast<int>(plan_.layout.nodes.size()),
                                parts_.workload.load());
  }

  Gen paced(std::string_view stream) const {
    Gen load = workload();
    if (plan_.spec.rate == 0) return load;
    const auto pace = plan_.measuring.open_loop ? gen::open_loop : gen::stagger;
    return pace(seconds(1) / plan_.spec.rate, rng_.stream(stream), std::move(load));
  }

  Gen after_warm_up(Gen load) const {
    if (parts_.company != nullptr) load = gen::phases(parts_.company->meet(Company::Point::kPreloaded), std::move(load));
    std::vector<Gen> steps;
    if (Gen preload = parts_.workload.preload()) steps.push_back(std::move(preload));
    if (const Nanos time = plan_.spec.warm_up.value_or(Nanos{}); time > Nanos{} && !plan_.workload->follows_script())
      steps.push_back(gen::time_limit(
          time,
          plan_.spec.rate == 0 ? workload() : gen::stagger(seconds(1) / plan_.spec.rate, rng_.stream("warm-up"), workload())));
    if (steps.empty()) return load;
    Gen measured = upon(parts_.on_warm, std::move(load));
    return gen::phases(
        clients(gen::until([is_over = parts_.load_is_over](Nanos) { return is_over(); }, gen::phases(std::move(steps)))),
        std::move(measured));
  }

  // A conditional write is one step of an update that the history must show whole, and a measurement keeps its load.
  Gen workload_under_faults() const {
    if (plan_.load->guarded() || plan_.spec.measure) return workload();
    return with_bulkheads(plan_.layout.topology(), plan_.nodes_of_workers(plan_.concurrency), workload());
  }

  Gen paced_by_observation(const Pacing& pacing) const {
    const TestSpec& spec = plan_.spec;
    const bool fails_over = plan_.target->claims().failover;
    const bool states_failover = recovery_.stated > Nanos{} || plan_.target->claims().disk_failover;
    const bool outage_blocks = fails_over && plan_.target->claims().guaranteed_failover;
    const bool open_loop = plan_.measuring.open_loop;  // then the load paces itself
    PacedOptions options{
        .traffic = {.rate = open_loop ? 0 : spec.rate, .workers = plan_.concurrency,
                    .nodes = static_cast<int>(plan_.layout.nodes.size()), .topology = plan_.layout.topology()},
        .means = pacing.means,
        .sequences = pacing.sequences,
        .partitions = pacing.partitions,
        .goals = pacing.goals,
        .single_faults = !spec.sequences,
        .tick = time_scale(plan_.target->claims()),
        .stall_limit = recovery_.gap_max,
        .outage = {.must_fail_over = pacing.means.has_leader || (fails_over && states_failover),
                   .limit = outage_blocks ? recovery_.outage_limit : Nanos{},
                   .latest = recovery_.latest,
                   .rejoin_time = plan_.target->claims().rejoin_time},
        .lead_in = plan_.lead_in,
        .time_limit = spec.time_limit,
        .latest = std::max(spec.time_limit, spec.deadline / 2),
        .min_faults = spec.min_faults,
        .max_faults = spec.max_faults,
        .sample_now = [observer = parts_.observer] { observer->sample_now(); },
        .report = [observer = parts_.observer](std::string_view name, const EpisodeResult& result) {
          observer->note_episode(name, result);
        }};
    options.episodes = pacing.episodes;
    if (parts_.company != nullptr)
      for (Tallies& other : parts_.company->tallies()) options.traffic.beside.push_back(&other);
    // So that the faults, and above all an upgrade, meet data that each action has worked on.
    for (const PlannedFault& fault : plan_.faults)
      if (plan_.fill.keys > 0 && fault.nemesis->is_action() && !fault.nemesis->traits().runs_once())
        options.first_alone.emplace(fault.nemesis->kind());
    options.logs = parts_.cluster->logs();
    options.announce = [observer = parts_.observer](std::string_view name, const Value& script) {
      observer->note_episode_begin(name, script);
    };
    options.header = plan_.header();
    options.must_wait = parts_.doubts_client;
    if (!spec.measure && spec.require.empty()) options.comparison = parts_.observer->comparison();
    options.traffic.limit = limit_;
    options.note_limit = [observer = parts_.observer, limit = limit_, rate = spec.rate](int64_t served) {
      observer->note_rate_limit(rate, served, limit->limited(rate));
    };
    if (spec.overtime) options.cutoff = spec.time_limit + *spec.overtime;
    if (!spec.measure) options.traffic.idle_rate = spec.idle_rate;
    options.view = &parts_.observer->view();
    options.traffic.probe = [own = plan_.own_workload.get()](const Op& change) -> std::optional<Op> {
      if (own != nullptr) return own->look_at(change.key);
      if (change.key.text() == kLargeValueKey) return std::nullopt;  // too large to be read in bursts
      return probe_of(change);
    };
    options.traffic.node_of_worker = plan_.nodes_of_workers(plan_.first_write_probe());
    for (size_t i = 0; i < parts_.faults.size(); ++i)
      options.faults.push_back(
          {std::string(plan_.faults[i].nemesis->kind()), parts_.faults[i]->pattern(), lane_of(i),
           plan_.faults[i].nemesis->takes_nodes(),
           plan_.faults[i].nemesis->traits().silent ||
               (plan_.pacing->means.converges && EpisodeFault{plan_.faults[i].nemesis}.strikes_links()),
           plan_.faults[i].reach});
    return paced_schedule(*parts_.cluster, std::move(options), rng_.stream("paced"),
                          open_loop ? paced("load") : workload_under_faults());
  }

  Gen load_and_faults() const {
    const auto is_over = [is_so = parts_.load_is_over, program = plan_.workload_program()](Nanos) {
      return is_so() || (program != nullptr && program->failure());
    };
    if (parts_.place > 0) return gen::until(is_over, clients(parts_.company->following(parts_.place, workload_under_faults())));
    if (plan_.pacing) return gen::until(is_over, paced_by_observation(*plan_.pacing));
    const Worker own = plan_.concurrency + parts_.workload.lanes();
    std::vector<Gen> all;
    // A script that was cut short would pass without the steps that it was written for.
    Gen load = plan_.workload->follows_script() ? paced("load") : gen::time_limit(plan_.spec.time_limit, paced("load"));
    all.push_back(gen::on_workers(0, own, std::move(load)));
    for (size_t i = 0; i < parts_.faults.size(); ++i)
      all.push_back(lane(i, parts_.faults[i]->schedule()));
    return gen::until(is_over, gen::any(std::move(all)));
  }

  // To every kind, in force or not, and to all nodes: healing is idempotent.
  Gen heal() const {
    std::vector<Gen> all;
    for (size_t i = 0; i < parts_.faults.size(); ++i) {
      const Op stop = stop_op(plan_.faults[i].nemesis->kind());
      all.push_back(lane(i, gen::once(gen::always(stop))));
    }
    if (scripted_faults()) {
      const Worker own = plan_.concurrency;
      std::vector<const Nemesis*> scripted = script_nemeses(parts_.cluster->powers());
      for (const Nemesis* nemesis : nemeses_in_script(plan_.spec.script, plan_.own_faults))
        if (std::ranges::count(scripted, nemesis) == 0) scripted.push_back(nemesis);
      for (const Nemesis* nemesis : scripted)
        all.push_back(gen::on_workers(own, own + 1, gen::once(gen::always(stop_op(nemesis->kind())))));
    }
    return gen::any(std::move(all));
  }
  static Op stop_op(std::string_view kind) {
    Op stop;
    stop.process = kNemesis;
    stop.f = stop_of(kind);
    return stop;
  }
  // Steps of a script may break things too; the lanes are its own.
  bool scripted_faults() const { return plan_.starts_nodes && parts_.workload.lanes() > 0; }

  RecoveryWait recovery_wait() const {
    const int nodes = static_cast<int>(plan_.layout.nodes.size());
    const Nanos usual = std::max(kRecoveryUsual, failover_allowed({plan_.target->claims().election_timeout_min}));
    const auto can_recover = [cluster = parts_.cluster, is_over = parts_.load_is_over, nodes] {
      for (int node = 0; cluster && node < nodes; ++node)
        if (!cluster->runs(node)) return false;
      return !is_over();
    };
    RecoveryWait wait{{}, plan_.client_node_count(), usual, recovery_.audit, recovery_.outage_limit, &parts_.observer->view(),
                      can_recover, plan_.target->claims().leader_only, plan_.layout.topology()};
    wait.must_wait = parts_.doubts_client;
    for (const int node : plan_.nodes_of_workers(plan_.concurrency))
      wait.node_of_worker.emplace_back(plan_.layout.nodes[node].name);
    return wait;
  }

  std::optional<AuditWrites> audit_writes() const {
    if (!is_audited() || !plan_.workload->has_plain_registers()) return std::nullopt;
    return AuditWrites({.wait = recovery_wait(),
                        .cas = std::ranges::count(parts_.workload.ops(), f::cas) > 0,
                        .largest_value = plan_.spec.vary_values && plan_.target->claims().value_bytes_max > 0});
  }

  Gen recovery() const {
    const TrafficOptions limited{.rate = plan_.spec.rate,
                                 .workers = plan_.concurrency,
                                 .nodes = static_cast<int>(plan_.layout.nodes.size()),
                                 .node_of_worker = plan_.nodes_of_workers(plan_.concurrency),
                                 .limit = limit_};
    Gen load = limit_ ? std::make_unique<Traffic>(limited, rng_.stream("recovery"), workload()) : paced("recovery");
    Gen recovery = clients(until_recovered(recovery_wait(), in_phase("recovery", std::move(load))));
    if (!plan_.workload->has_plain_registers() || reads_may_lag()) return recovery;
    // Its writes would replace what the final reads need to tell lost data from a stale read.
    return gen::until([has_proof = parts_.has_proof](Nanos) { return has_proof(); }, std::move(recovery));
  }

  // Stale reads may lag alike on all nodes, which would look like a lost write. Not so in
  // a log, whose readers wait for the last acknowledged record, or in a transaction's snapshot.
  bool reads_may_lag() const {
    const auto needs_no_pause = [](Symbol op) { return op == f::log_append || op == f::log_poll || is_multi_step(op); };
    return !plan_.target->claims().linearizable_reads() && !std::ranges::all_of(parts_.workload.ops(), needs_no_pause);
  }

  // Whatever answers from copies is given time for the last changes to come.
  Gen final_reads() const {
    std::vector<Gen> phases;
    const bool may_lag = reads_may_lag();
    if (plan_.starts_nodes || may_lag) phases.push_back(gen::sleep(may_lag ? recovery_.gap_max : kQuiet));
    // With a margin for the store's clock.
    if (const Nanos life = plan_.own_workload ? plan_.own_workload->design().key_life : Nanos{}; life > Nanos{})
      phases.push_back(gen::sleep(life + life / 4 + plan_.target->claims().expiry_delay));
    phases.push_back(until_caught_up(recovery_wait()));
    if (parts_.before_final_reads) phases.push_back(awaiting(parts_.before_final_reads));
    // The run has failed already, and nothing will start that node again.
    const auto is_futile = [&plan = plan_, cluster = parts_.cluster, is_over = parts_.load_is_over,
                            is_down = parts_.is_down](Worker worker) {
      const int node = plan.node_of(worker);
      return is_down(node) || (cluster && !cluster->runs(node) && is_over());
    };
    Gen reads = until_futile(is_futile, plan_.spec.op_timeout + seconds(1), in_phase("final", parts_.workload.final_reads()));
    // Of a store that has failed, they only collect evidence, unless they decide more almost as soon.
    const Nanos span = recovery_.audit.timeout < kEvidenceMax ? kEvidenceMax : kFinalReadsSpan;
    const auto has_evidence = [is_blocked = parts_.is_blocked, span, end = kNever](Nanos now) mutable {
      if (is_blocked()) end = std::min(end, now + span);
      return now >= end;
    };
    phases.push_back(clients(gen::until(has_evidence, std::move(reads))));
    return gen::phases(std::move(phases));
  }

  const Plan& plan_;
  const StoryParts& parts_;
  const RecoveryTimes recovery_;
  Rng rng_;
  // A measurement must be of the load that was asked for.
  const std::shared_ptr<RateLimit> limit_ =
      plan_.spec.fit_rate && plan_.pacing && !plan_.spec.measure && plan_.spec.require.empty()
          ? std::make_shared<RateLimit>(plan_.spec.rate, plan_.concurrency)
          : nullptr;
};

}  // namespace

Gen run_story(const Plan& plan, const StoryParts& parts) { return Story(plan, parts).whole(); }

Gen reads_after_actions(const Plan& plan) {
  if (needs_own_store(plan) || std::ranges::any_of(plan.load->ops(), is_message_call)) return nullptr;
  const auto rename_phase = [](Op& op) {
    Value::Object members = op.extra.as_object();
    for (auto& [name, value] : members)
      if (name == f::phase) value = kAfterActions;
    op.extra = Value::object(std::move(members));
  };
  return gen::on_workers(0, plan.concurrency, gen::map(rename_phase, in_phase("final", plan.load->final_reads())));
}

}  // namespace assay
