#include "harness/fill/restore.h"

#include "checkers/history/formatting.h"
#include "harness/fill/fill_writer.h"
#include "harness/plan/recovery.h"
#include "targets/backends/cluster/node_cluster.h"

namespace assay {
namespace {

class RestoreCheck : public std::enable_shared_from_this<RestoreCheck> {
 public:
  RestoreCheck(RestoreSite site, KeptBackup backup, Callback<CopyCheck> done)
      : site_(std::move(site)), backup_(std::move(backup)), done_(std::move(done)) {}

  void begin() { site_.cluster.restore_before_start(call_, after_command(&RestoreCheck::start)); }

 private:
  Callback<Effect> after_command(void (RestoreCheck::*next)()) {
    return [self = shared_from_this(), next](const Result<Effect>& ran) {
      const std::string& kind = self->call_.kind;
      if (!ran)
        return self->done_(
            environment_error(fmt::format("actions.{}.restore: {}", kind, ran.error().message)));
      if (ran->outcome == ActionOutcome::kDone)
        return self->store_.after({}, [self, next] { ((*self).*next)(); });
      if (ran->outcome == ActionOutcome::kTimedOut)
        return self->conclude(CopyFlaw::kUndecided,
                              fmt::format("took too long to restore; raise actions.{}.within ({})",
                                          kind, ran->evidence));
      self->conclude(CopyFlaw::kFailed, "cannot be restored: " + ran->evidence);
    };
  }

  void start() {
    site_.start_cluster([self = shared_from_this()](const Result<void>& ready) {
      if (ready)
        return self->site_.cluster.restore_after_start(self->call_,
                                                       self->after_command(&RestoreCheck::connect));
      if (!self->has_exited())
        return self->conclude(CopyFlaw::kUndecided, "gave a cluster that was not ready in time: " +
                                                        ready.error().message);
      self->conclude(CopyFlaw::kFailed,
                     "gave a cluster that does not start: " + ready.error().message);
    });
  }

  bool has_exited() const {
    return std::ranges::any_of(site_.cluster.nodes(), [this](const NodeInfo& node) {
      return !site_.cluster.runs(node.index);
    });
  }

  void connect() {
    store_.reconnect();
    store_.after(store_.may_lag({}) ? recovery_times(store_.plan()).gap_max : Nanos{},
                 [self = shared_from_this()] { self->read(nullptr); });
  }

  // All nodes and views must have one state, unless they may lag.
  bool accepts(FillKey key, FillVersion found) {
    has_any_key_ |= found != kAbsentVersion;
    if (!store_.ledger().was_current(key, found, {site_.oldest, call_.end})) return false;
    if (copy_[key] == kForeignVersion || store_.may_lag({})) copy_[key] = found;
    return copy_[key] == found;
  }

  std::string describe(FillKey key, FillVersion found, const std::string& foreign) const {
    const bool was_possible = store_.ledger().was_current(key, found, {site_.oldest, call_.end});
    return FillStore::finding(key, found, foreign) +
           (was_possible ? ", and another request " + FillStore::finding(key, copy_[key])
            : found == kAbsentVersion ? ", although it existed from the fill until the backup"
                                      : ", which it did not hold between the fill and the backup");
  }

  void read(const StoreView* view) {
    SweepRequest request = site_.sweep;
    request.view = view;
    request.accepts = std::bind_front(&RestoreCheck::accepts, this);
    request.describe = std::bind_front(&RestoreCheck::describe, this);
    sweep_fill(store_, std::move(request), [self = shared_from_this()](const CopyCheck& swept) {
      if (swept.flaw == CopyFlaw::kLost && !self->has_any_key_)
        return self->conclude(
            swept.flaw, fmt::format("was restored, but the store has none of the fill: the backup "
                                    "is empty, or actions.{}.restore did not bring it in",
                                    self->call_.kind));
      if (swept.flaw != CopyFlaw::kNone)
        return self->conclude(swept.flaw, "was restored, and " + swept.text, swept.since);
      // A feed's sink need not be part of a backup.
      for (const auto& views = self->store_.views(); self->views_read_ < views.size();)
        if (const StoreView& next = views[self->views_read_++]; next.synchronous)
          return self->read(&next);
      self->check_time();
    });
  }

  // False if it is a violation.
  bool allow(std::optional<bool> claim, const char* member, CopyFlaw flaw,
             const std::string& text) {
    if (claim == true) conclude(flaw, text);
    if (!claim.has_value())
      undeclared_ =
          fmt::format("{}; set actions.{}.restore.{} to true if that is a bug, else to false", text,
                      call_.kind, member);
    return claim != true;
  }

  void check_time() {
    const FillLedger& ledger = store_.ledger();
    const BackupClaims& claims = store_.plan().fill.backups.at(call_.kind);
    for (FillKey key = 0; key < ledger.size(); ++key) {
      if (copy_[key] == kForeignVersion ||
          ledger.was_current(key, copy_[key], {call_.begin, call_.end}))
        continue;
      if (!allow(claims.fresh, "fresh", CopyFlaw::kOutdated,
                 fmt::format("is outdated: it has {}, which an acknowledged change had replaced "
                             "before the action began",
                             FillStore::finding(key, copy_[key]))))
        return;
      break;
    }
    std::ranges::replace(copy_, kForeignVersion, kAbsentVersion);  // never written, and so not read
    if (const auto tear = ledger.find_tear(copy_, {site_.oldest, call_.end}))
      if (!allow(
              claims.point_in_time, "point_in_time", CopyFlaw::kTorn,
              fmt::format(
                  "is torn: it has {} and {}, but the first had changed before the second was so",
                  FillStore::finding(tear->older, copy_[tear->older]),
                  FillStore::finding(tear->newer, copy_[tear->newer]))))
        return;
    write();
  }

  // These changes come after every backup, so they do not disturb the check of the next one.
  void write() {
    SweepRequest request = site_.sweep;
    request.blocks = {0};

    write_fill(
        store_, {.overwrites = {{0, kFillBlock}}, .timeout = request.timeout},
        [self = shared_from_this(), request](const std::string& error) {
          if (!error.empty())
            return self->conclude(CopyFlaw::kUnserved,
                                  fmt::format("was restored, but accepts no writes ({})", error),
                                  request.timeout);
          sweep_fill(self->store_, request, [self](const CopyCheck& swept) {
            if (swept.flaw != CopyFlaw::kNone)
              return self->conclude(swept.flaw, "was restored and written to, and " + swept.text,
                                    swept.since);
            if (!self->undeclared_.empty())
              return self->conclude(CopyFlaw::kUndeclared, self->undeclared_);
            self->conclude(CopyFlaw::kNone, "was restored, holds the fill and accepts writes");
          });
        });
  }

  void conclude(CopyFlaw flaw, std::string text, Nanos waited = {}) {
    if (flaw != CopyFlaw::kFailed && flaw != CopyFlaw::kUndecided && has_exited()) {
      flaw = CopyFlaw::kFailed;
      text += "; a restored node has exited";
    }
    done_(CopyCheck{CopyKind::kRestore, call_.kind, flaw,
                    fmt::format("the backup taken{} on {} at {}{} {}",
                                store_.plan().fill.backups.size() > 1 ? " by " + call_.kind : "",
                                call_.node.text(), format_point(call_.end - site_.origin),
                                backup_.faults.empty() ? "" : " under " + backup_.faults, text),
                    waited > Nanos{} ? waited : store_.now() - call_.end});
  }

  const RestoreSite site_;
  const KeptBackup backup_;
  const Callback<CopyCheck> done_;
  FillStore& store_ = site_.store;
  const ActionCall& call_ = backup_.call;
  std::vector<FillVersion> copy_ = std::vector(store_.ledger().size(), kForeignVersion);
  size_t views_read_ = 0;
  bool has_any_key_ = false;
  std::string undeclared_;
};

}  // namespace

void check_restore(RestoreSite site, KeptBackup backup, Callback<CopyCheck> done) {
  std::make_shared<RestoreCheck>(std::move(site), std::move(backup), std::move(done))->begin();
}

}  // namespace assay
