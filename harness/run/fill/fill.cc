#include "harness/run/fill/fill.h"

#include <algorithm>

#include "checkers/base/formatting.h"
#include "checkers/claims/claims.h"
#include "checkers/events/leased_reads.h"
#include "checkers/history/finding_kinds.h"
#include "checkers/history/vocabulary.h"
#include "checkers/witness/words.h"
#include "harness/plan/recovery.h"
#include "harness/run/fill/exercise.h"
#include "harness/run/fill/fill_writer.h"
#include "harness/run/observer.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

Fill::Fill(Site site)
    : site_(std::move(site)), aging_(store_, [this](const CopyCheck& check) {
        if (!wrong_under_load_.insert(check.name).second) return;
        record(check);
        site_.on_violation();
      }) {}

int64_t Fill::keys() {
  int64_t keys = store_.ledger().written_keys();
  for (FillKey place = 0; place < store_.adopted_end(); ++place)
    keys -= store_.ledger()[place].acknowledged != kNever;
  return keys;
}

void Fill::record(const CopyCheck& check) {
  if (check.kind != CopyKind::kRestore && check.flaw != CopyFlaw::kNone &&
      check.flaw != CopyFlaw::kUndeclared)
    failed_.insert(check.name);
  site_.recorder.observe(Symbol(kCopyLine), to_value(check));
}

void Fill::note_size() {
  site_.recorder.observe(
      Symbol(kFillLine),
      to_value(FillSize{.keys = keys(),
                        .bytes = keys() * plan_.fill.value_bytes,
                        .loaded = store_.loaded(),
                        .stalled = stalled_,
                        .backups = segment_->kind == SegmentKind::kLast ? backups_taken_ : 0}));
}

void Fill::grow(const Done& done) {
  wrong_under_load_.clear();
  if (segment_->kind == SegmentKind::kRestored) return prepare(kFirstFillKey, done);
  failed_.clear();
  // Of a last segment that is repeated.
  while (const auto backup = backups_.take())
    site_.cluster->discard_backup(backup->call, [](const Result<void>&) {});
  const TestSpec& spec = plan_.spec;
  const Nanos began = store_.now(), timeout = recovery_times(plan_).audit.timeout;
  const Nanos end =
      spec.fill_time || spec.soak ? began + spec.fill_time.value_or(spec.time_limit) : kNever;
  write_fill(store_, {segment_->fill_goal, end, timeout, [this] { return !may_grow_; }},
             [=, this, first_new = store_.ledger().size()](const std::string& error) {
               stalled_ = error;
               writing_time_ += store_.now() - began;
               if (!error.empty())
                 record({.flaw = CopyFlaw::kRefused,
                         .text = fmt::format(
                             "the store stopped accepting preloaded keys after {} keys ({})",
                             grouped(keys()), error),
                         .since = store_.patience(timeout)});
               prepare(first_new, done);
             });
}

void Fill::prepare(FillKey first_new, const Done& done) {
  constexpr int kLanes = 8;
  const FillKey slices = (store_.ledger().size() - first_new) / kExercisedKeys;
  note_size();
  exercise(first_new, std::max(1, slices / kLanes) * kExercisedKeys, std::min(slices, kLanes),
           [=, this] {
             workload_keys_.begin_segment(*segment_, [=, this] {
               if (segment_->kind == SegmentKind::kLast && !plan_.fill.backups.empty()) {
                 written_at_ = store_.now();
                 store_.ledger().begin_log();
               }
               await_replicas(store_.now(), done);
             });
           });
}

// The lanes take the nodes in turn.
void Fill::exercise(FillKey first, FillKey stride, int count, const Done& done) {
  const std::vector<int> nodes = running_nodes();
  std::vector<ExerciseLane> lanes;
  for (int i = 0; i < count && !nodes.empty() && !is_damaged(); ++i)
    lanes.push_back({first + i * stride % store_.size(), nodes[i % nodes.size()]});
  exercise_fill(store_, lanes, recovery_times(plan_).audit.timeout,
                [=, this](const CopyCheck& check) {
                  if (check.flaw != CopyFlaw::kNone) record(check);
                  done();
                });
}

void Fill::audit(const Done& done) {
  exercise(kFirstFillKey, kExercisedKeys, plan_.client_node_count(), done);
}

// No fault should meet a replica that the fill has left behind, and no backup may come from one.
void Fill::await_replicas(Nanos began, const Done& done) {
  const RecoveryTimes times = recovery_times(plan_);
  const auto may_lag = [](const auto& backup) { return backup.second.fresh != true; };
  const ClusterView& view = site_.observer.view();
  Nanos least;
  if (plan_.layout.nodes.size() > 1 && segment_->kind == SegmentKind::kLast &&
      std::ranges::any_of(plan_.fill.backups, may_lag)) {
    const Topology& topology = site_.observer.topology();
    // The view takes a second to see a lag.
    least = site_.observer.status(topology[topology.main_group()].first)["applied"].is_int()
                ? milliseconds(1500)
                : times.gap_max;
  }
  const Nanos now = store_.now();
  if (now >= began + least && (!view.has_lagging_node() ||
                               now >= std::max(began, view.progress_by(now)) + times.audit.timeout))
    return done();
  store_.after(kFillRetryPause, [=, this] { await_replicas(began, done); });
}

void Fill::see(const Op& line) {
  if (line.process.is_client()) {
    workload_keys_.see(line);
    // Probes go on while the load rests.
    if (line.type == OpType::kInvoke &&
        line.process.id % segment_->clients() < segment_->concurrency)
      aging_.note_request();
    return;
  }
  backups_.see(line);
  // A measurement must have no other load.
  if (line.f == f::phase && !plan_.spec.measure)
    aging_.set_running(line.value["phase"] == Value("load"));
  if (line.process == kNemesis) note_fault(line);
  if (line.process != kNemesis || !line.value["installed"].is_null()) return;  // a completion
  for (const PlannedFault& fault : plan_.cluster_faults)
    if (const std::string kind(fault.nemesis->kind());
        fault.nemesis->is_action() && started_fault(line.f) == kind &&
        (plan_.fill.backups.contains(kind) || !store_.views().empty())) {
      changes_before_action_ = store_.changes();
      aging_.action_begins();
    }
}

void Fill::note_fault(const Op& line) {
  for (const PlannedFault& fault : plan_.cluster_faults) {
    const std::string kind(fault.nemesis->kind());
    const bool starts = started_fault(line.f) == kind;
    const bool ends = stopped_fault(line.f) == kind && !line.value["healed"].is_null();
    if ((!starts && !ends) || !voids_leases(fault.nemesis->traits().effect)) continue;
    const Claims claims = plan_.target->claims();
    const bool changes =
        starts ? voiding_leases_.insert(kind).second : voiding_leases_.erase(kind) > 0;
    if (changes && claims.leased_reads)
      aging_.allow_old_reads_until(voiding_leases_.empty()
                                       ? store_.now() + lease_aftermath(claims.election_timeout_min)
                                       : kNever);
  }
}

std::optional<ActionCall> Fill::note(const ActionCall& call) {
  aging_.action_ends();
  if (!plan_.fill.backups.contains(call.kind)) return call;
  backups_taken_ += call.is_done();
  return segment_->kind == SegmentKind::kLast
             ? backups_.offer(call, store_.changes() - changes_before_action_)
             : call;
}

// That a node is down is another checker's matter.
std::vector<int> Fill::running_nodes() const {
  std::vector<int> nodes;
  for (int node = 0; node < plan_.client_node_count(); ++node)
    if (site_.cluster == nullptr || site_.cluster->runs(plan_.client_nodes[node]))
      nodes.push_back(node);
  return nodes;
}

// Of these blocks, and of the sample of the workloads' keys.
SweepRequest Fill::sweep_request(std::vector<FillKey> blocks) {
  for (FillKey block = 0; block < kSampledPlaces; block += kFillBlock) blocks.push_back(block);
  return {.blocks = std::move(blocks),
          .nodes = running_nodes(),
          .read_time =
              plan_.spec.measure ? milliseconds(100) : seconds(1),  // a comparison has many runs
          .timeout = recovery_times(plan_).audit.timeout,
          .accepts = [this](FillKey key,
                            FillVersion found) { return store_.ledger().is_current(key, found); },
          .describe =
              [this](FillKey key, FillVersion found, const std::string& foreign) {
                return store_.mismatch(key, found, foreign);
              }};
}

// Where time decides the size, it also limits the single reads.
SweepRequest Fill::whole_sweep() {
  std::vector<FillKey> blocks;
  for (FillKey block = kFirstFillKey; block < store_.ledger().size(); block += kFillBlock)
    blocks.push_back(block);
  for (FillKey block = kSampledPlaces; block < store_.adopted_end(); block += kFillBlock)
    blocks.push_back(block);
  SweepRequest request = sweep_request(std::move(blocks));
  if (const TestSpec& spec = plan_.spec; !spec.measure)
    request.read_time =
        spec.fill_time || spec.soak ? std::max(request.read_time, writing_time_ / 2) : kNever;
  return request;
}

void Fill::await_hot_keys(const Done& done) {
  if (!store_.may_lag({})) return done();
  SweepRequest request = sweep_request({});
  request.blocks = aging_.hot_keys();
  request.may_list = false;
  sweep_fill(store_, request,
             [done](const CopyCheck&) { done(); });  // sweep() reports what stays wrong
}

void Fill::sweep(const Done& done) {
  constexpr FillKey kKeysPerSegment = 16'384;
  if (!store_.clients().is_idle()) return store_.after(kFillRetryPause, [=, this] { sweep(done); });
  note_size();
  if (segment_->kind == SegmentKind::kRestored) return done();  // it has just been read
  if (segment_->kind == SegmentKind::kLast) {
    workload_keys_.drop_unreadable_key();
    return sweep_sources(whole_sweep(), 0, false, done);
  }
  std::vector<FillKey> blocks;
  for (FillKey count = 0; count < std::min(store_.size(), kKeysPerSegment); count += kFillBlock)
    blocks.push_back(kFirstFillKey +
                     std::exchange(swept_to_, (swept_to_ + kFillBlock) % store_.size()));
  sweep_sources(sweep_request(std::move(blocks)), 0, false, done);
}

// The blocks that the audit has changed, and a few from all over the fill.
void Fill::read_sample(const Done& done) {
  constexpr FillKey kBlocks = 6;
  note_size();
  if (is_damaged() || running_nodes().empty()) return done();
  const FillKey stride = std::max(1, store_.size() / kFillBlock / kBlocks) * kFillBlock;
  std::vector<FillKey> blocks;
  for (FillKey block = 0; block < store_.size(); block += kFillBlock)
    if (block % stride == 0 || block < plan_.client_node_count() * kExercisedKeys)
      blocks.push_back(kFirstFillKey + block);
  sweep_sources(sweep_request(std::move(blocks)), 0, segment_->kind != SegmentKind::kRestored,
                done);
}

void Fill::sweep_sources(SweepRequest request, size_t views_read, bool is_sample,
                         const Done& done) {
  sweep_fill(store_, request, [=, this](CopyCheck check) mutable {
    if (request.view != nullptr) {
      check.kind = CopyKind::kView;
      check.name = request.view->name;
    }
    if (!is_sample || check.flaw != CopyFlaw::kNone) record(check);
    const std::vector<StoreView>& views = store_.views();
    while (views_read < views.size() && failed_.contains(views[views_read].name)) ++views_read;
    if (views_read == views.size() || is_damaged()) return done();
    request.view = &views[views_read];
    request.timeout =
        std::max(recovery_times(plan_).audit.timeout, request.view->within + seconds(1));
    sweep_sources(request, views_read + 1, is_sample, done);
  });
}

void Fill::restore(const Restorer& restorer, const Callback<void>& done) {
  const std::optional<KeptBackup> backup = failed_.empty() ? backups_.take() : std::nullopt;
  if (!backup) return done({});
  const auto go_on = [=, this] {
    site_.cluster->discard_backup(backup->call, [=, this](const Result<void>&) {
      store_.after({}, [=, this] { restore(restorer, done); });
    });
  };
  if (restorer.spared.contains(backup->call.kind)) return go_on();
  // The fault would outlast the restore, and the backup would get the blame.
  if (site_.cluster->has_unhealed_node()) {
    site_.observer.note_unchecked(
        {FactKind::kCopy, "a backup was not restored, because a fault was not healed"});
    return done({});
  }
  if (const std::string gap = workload_keys_.left_out(); !gap.empty())
    site_.observer.note_unchecked({FactKind::kCopy, "restored backups were not checked on " + gap});
  site_.recorder.hold();
  const RestoreSite site{store_,
                         *site_.cluster,
                         restorer.start_cluster,
                         restorer.run_segment,
                         [this](const std::string& view) { failed_.insert(view); },
                         whole_sweep(),
                         written_at_,
                         site_.recorder.origin()};
  check_restore(site, *backup, [=, this](Result<CopyCheck> check) {
    failed_.clear();
    // The new cluster's terms and indexes would contradict those of the old one.
    site_.observer.stop();
    for (const Op& line : site_.recorder.release()) {
      // The first requests after a restore may meet the connections of the old cluster.
      if (line.f == f::host ||
          (line.f.text() == kFillErrorLine && check && check->flaw == CopyFlaw::kUnserved))
        site_.recorder.observe(line.f, line.value, line.time);
      if (line.f != f::log || line.value["finding"] == Value(kNoteFinding) || !check ||
          (check->flaw != CopyFlaw::kNone && check->flaw != CopyFlaw::kUndeclared))
        continue;
      check->flaw = CopyFlaw::kFailed;
      check->text += fmt::format(", but {} logged {}", line.value["node"].as_text(),
                                 line.value["line"].to_json());
    }
    if (!check) return done(check.error());
    record(*check);
    // A backup that failed stays, with the cluster that was made of it.
    if (check->flaw != CopyFlaw::kNone && check->flaw != CopyFlaw::kUndeclared) return done({});
    go_on();
  });
}

}  // namespace assay
