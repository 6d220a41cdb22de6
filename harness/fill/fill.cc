#include "harness/fill/fill.h"

#include <algorithm>

#include "checkers/history/finding_kinds.h"
#include "checkers/history/formatting.h"
#include "checkers/history/vocabulary.h"
#include "harness/fill/fill_writer.h"
#include "harness/plan/recovery.h"
#include "harness/run/observer.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {

Fill::Fill(Site site)
    : site_(std::move(site)), aging_(store_, [this](const CopyCheck& check) {
        if (!wrong_under_load_.insert(check.name).second) return;
        record(check);
        site_.on_violation();
      }) {}

void Fill::record(const CopyCheck& check) {
  has_failed_ |= check.kind != CopyKind::kRestore && check.flaw != CopyFlaw::kNone;
  site_.recorder.observe(Symbol(kCopyLine), to_value(check));
}

void Fill::note_size() {
  site_.recorder.observe(Symbol(kFillLine),
                         to_value(FillSize{keys(), keys() * plan_.fill.value_bytes, store_.loaded(),
                                           stalled_, store_.load_error()}));
}

void Fill::grow(int64_t keys, bool is_last, const Done& done) {
  is_last_ = is_last;
  // Of a last segment that is repeated.
  while (const auto backup = backups_.take())
    site_.cluster->discard_backup(backup->call, [](const Result<void>&) {});
  if (keys > 0 || stalled_.empty()) goal_ = keys;
  has_failed_ = false;
  const TestSpec& spec = plan_.spec;
  const Nanos began = store_.now();
  const Nanos end =
      spec.fill_time || spec.soak ? began + spec.fill_time.value_or(spec.time_limit) : kNever;
  write_fill(store_, {.size = goal_, .end = end, .timeout = recovery_times(plan_).audit.timeout},
             [=, this](const std::string& error) {
               stalled_ = error;
               written_at_ = store_.now();
               writing_time_ += written_at_ - began;
               if (is_last_ && !plan_.fill.backups.empty()) store_.ledger().begin_log();
               note_size();
               delete_old_keys(store_.now() + plan_.spec.time_limit,
                               [=, this] { await_replicas(written_at_, done); });
             });
}

// So that the amount of data stays steady. A key that fails is left behind.
void Fill::delete_old_keys(Nanos end, const Done& done) {
  if (store_.now() >= end) old_keys_.clear();
  if (old_keys_.empty() && store_.clients().is_idle()) return done();
  for (std::optional<int> node; !old_keys_.empty() && (node = store_.ready_node());)
    store_.send({0, 0}, *node,
                {.f = f::delete_, .key = Symbol(old_keys_.extract(old_keys_.begin()).value())},
                [this](const Op& op, const FillAnswer& answer) {
                  if (answer.outcome == RequestOutcome::kRedirected)
                    old_keys_.emplace(op.key.text());
                });
  store_.after(milliseconds(2), [=, this] { delete_old_keys(end, done); });
}

// No fault should meet a replica that the fill has left behind, and no backup may come from one.
void Fill::await_replicas(Nanos began, const Done& done) {
  const RecoveryTimes times = recovery_times(plan_);
  const auto may_lag = [](const auto& backup) { return backup.second.fresh != true; };
  const ClusterView& view = site_.observer.view();
  Nanos least;
  if (plan_.layout.nodes.size() > 1 && is_last_ &&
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
    // Probes go on while the load rests.
    if (line.type != OpType::kInvoke || line.process.id % plan_.clients() >= plan_.concurrency)
      return;
    if (!is_last_ && (line.f == f::write || line.f == f::cas) && store_.serves(f::delete_))
      old_keys_.insert(plan_.key_prefix() + std::string(line.key.text()));
    return aging_.note_request();
  }
  backups_.see(line);
  // A measurement must have no other load.
  if (line.f == f::phase && !plan_.spec.measure)
    aging_.set_running(line.value["phase"] == Value("load"));
  if (line.process != kNemesis || !line.value["installed"].is_null()) return;  // a completion
  for (const PlannedFault& fault : plan_.faults)
    if (const std::string kind(fault.nemesis->kind());
        fault.nemesis->is_action() && started_fault(line.f) == kind &&
        (plan_.fill.backups.contains(kind) || !store_.views().empty())) {
      changes_before_action_ = store_.changes();
      aging_.action_begins();
    }
}

std::optional<ActionCall> Fill::note(const ActionCall& call) {
  aging_.action_ends();
  return is_last_ && plan_.fill.backups.contains(call.kind)
             ? backups_.offer(call, store_.changes() - changes_before_action_)
             : call;
}

SweepRequest Fill::sweep_request() {
  constexpr FillKey kKeysPerSegment = 16'384;
  const FillKey size = store_.ledger().size();
  SweepRequest request{.read_time = is_last_ ? std::max(seconds(1), writing_time_ / 2) : seconds(1),
                       .timeout = recovery_times(plan_).audit.timeout};
  if (plan_.spec.measure) request.read_time = milliseconds(100);  // a comparison has many runs
  for (FillKey count = 0; count < (is_last_ ? size : std::min(size, kKeysPerSegment));
       count += kFillBlock)
    request.blocks.push_back(std::exchange(swept_to_, (swept_to_ + kFillBlock) % size));
  request.accepts = [this](FillKey key, FillVersion found) {
    return store_.ledger().is_current(key, found);
  };
  request.describe = std::bind_front(&FillStore::mismatch, &store_);
  // That a node is down is another checker's matter.
  for (int node = 0; node < plan_.client_node_count(); ++node)
    if (site_.cluster == nullptr || site_.cluster->runs(plan_.client_nodes[node]))
      request.nodes.push_back(node);
  return request;
}

void Fill::await_hot_keys(const Done& done) {
  if (!store_.may_lag({})) return done();
  const FillKey swept = swept_to_;
  SweepRequest request = sweep_request();
  swept_to_ = swept;
  request.blocks = aging_.hot_keys();
  request.may_list = false;
  sweep_fill(store_, request,
             [done](const CopyCheck&) { done(); });  // sweep() reports what stays wrong
}

void Fill::sweep(const Done& done) {
  if (!store_.clients().is_idle()) return store_.after(kFillRetryPause, [=, this] { sweep(done); });
  note_size();
  const SweepRequest request = sweep_request();
  sweep_fill(store_, request, [=, this](const CopyCheck& check) {
    record(check);
    check.flaw == CopyFlaw::kNone ? sweep_views(request, 0, done) : done();
  });
}

void Fill::sweep_views(SweepRequest request, size_t next, const Done& done) {
  if (next == store_.views().size()) return done();
  request.view = &store_.views()[next];
  request.timeout =
      std::max(recovery_times(plan_).audit.timeout, request.view->within + seconds(1));
  sweep_fill(store_, request, [=, this](CopyCheck check) {
    check.kind = CopyKind::kView;
    check.name = request.view->name;
    record(check);
    sweep_views(request, next + 1, done);
  });
}

void Fill::restore(const Done& done) {
  const std::optional<KeptBackup> backup = has_failed_ ? std::nullopt : backups_.take();
  if (!backup) return done();
  site_.recorder.hold();
  const RestoreSite site{store_,          *site_.cluster, site_.start_cluster,
                         sweep_request(), written_at_,    site_.recorder.origin()};
  check_restore(site, *backup, [=, this](Result<CopyCheck> check) {
    // The new cluster's terms and indexes would contradict those of the old one.
    site_.observer.stop();
    for (const Op& line : site_.recorder.release()) {
      if (line.f == f::host) site_.recorder.observe(line.f, line.value, line.time);
      if (line.f != f::log || line.value["finding"] == Value(kNoteFinding) || !check ||
          check->flaw != CopyFlaw::kNone)
        continue;
      check->flaw = CopyFlaw::kFailed;
      check->text += fmt::format(", but {} logged {}", line.value["node"].as_text(),
                                 line.value["line"].to_json());
    }
    if (!check) return site_.on_failure(check.error());
    record(*check);
    // A backup that failed stays, with the cluster that was made of it.
    if (check->flaw != CopyFlaw::kNone && check->flaw != CopyFlaw::kUndeclared) return done();
    site_.cluster->discard_backup(backup->call, [=, this](const Result<void>&) {
      store_.after({}, [=, this] { restore(done); });
    });
  });
}

}  // namespace assay
