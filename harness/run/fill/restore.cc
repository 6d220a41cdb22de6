#include "harness/run/fill/restore.h"

#include "checkers/base/formatting.h"
#include "harness/plan/recovery.h"
#include "targets/api/layout.h"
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
      if (self->store_.is_stopped()) return;  // which has killed the command
      if (!ran)
        return self->done_(
            environment_error(fmt::format("actions.{}.restore: {}", kind, ran.error().message)));
      if (ran->outcome == ActionOutcome::kDone)
        return self->store_.after({}, [self, next] { ((*self).*next)(); });
      if (ran->outcome == ActionOutcome::kTimedOut)
        return self->conclude(
            {.flaw = CopyFlaw::kUndecided,
             .text = fmt::format("took too long to restore; raise actions.{}.within ({})", kind,
                                 ran->evidence)});
      self->conclude({.flaw = CopyFlaw::kFailed, .text = "cannot be restored: " + ran->evidence});
    };
  }

  void start() {
    site_.start_cluster([self = shared_from_this()](const Result<void>& ready) {
      if (self->store_.is_stopped()) return;
      if (ready)
        return self->site_.cluster.restore_after_start(self->call_,
                                                       self->after_command(&RestoreCheck::connect));
      const bool has_exited = self->has_exited();
      self->conclude({.flaw = has_exited ? CopyFlaw::kFailed : CopyFlaw::kUndecided,
                      .text = fmt::format("gave a cluster that {}: {}",
                                          has_exited ? "does not start" : "was not ready in time",
                                          ready.error().message)});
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

  KeyMismatch describe(FillKey key, FillVersion found, const std::string& foreign) const {
    const FillLedger::Window since_fill{site_.oldest, call_.end};
    if (store_.ledger().was_current(key, found, since_fill))
      return store_.mismatch(key, found, foreign, {&copy_[key], 1},
                             "while another request returned " + store_.finding(key, copy_[key]));
    return store_.mismatch(key, found, foreign, store_.ledger().versions(key, since_fill),
                           found == kAbsentVersion
                               ? "although it existed from its preloading until the backup"
                               : "which it did not hold between its preloading and the backup");
  }

  void read(const StoreView* view) {
    SweepRequest request = site_.sweep;
    request.view = view;
    request.accepts = std::bind_front(&RestoreCheck::accepts, this);
    request.describe = std::bind_front(&RestoreCheck::describe, this);
    sweep_fill(store_, std::move(request), [self = shared_from_this(), view](CopyCheck swept) {
      if (view == nullptr) self->summary_ = swept.text;
      swept.text = "was restored, and " + swept.text;
      if (swept.flaw == CopyFlaw::kLost && !self->has_any_key_) {
        if (self->store_.is_stopped()) return;  // it is not known to be empty, or not to be
        swept.flaw = CopyFlaw::kEmpty;
        swept.text = fmt::format(
            "was restored, but the store has none of the preloaded keys: the backup is empty, or "
            "actions.{}.restore did not bring it in",
            self->call_.kind);
      }
      if (swept.flaw != CopyFlaw::kNone && swept.flaw != CopyFlaw::kUndeclared)
        return self->conclude(swept);
      const StoreView* next = self->next_view(true);
      next != nullptr ? self->read(next) : self->check_time();
    });
  }

  // An index of values can only be asked once the ledger knows what the backup had.
  const StoreView* next_view(bool with_the_keys) {
    for (const StoreView& view : store_.views())
      if ((view.synchronous && !view.by_value) == with_the_keys && views_read_.insert(&view).second)
        return &view;
    return nullptr;
  }

  // False if it is a violation.
  bool allow(std::optional<bool> claim, const char* member, const CopyCheck& check) {
    if (claim == true) conclude(check);
    if (!claim.has_value())
      undeclared_ =
          fmt::format("{}; set actions.{}.restore.{} to true if that is a bug, else to false",
                      check.text, call_.kind, member);
    return claim != true;
  }

  void check_time() {
    const FillLedger& ledger = store_.ledger();
    const BackupClaims& claims = store_.plan().fill.backups.at(call_.kind);
    const FillLedger::Window action{call_.begin, call_.end};
    for (FillKey key = 0; key < ledger.size(); ++key) {
      if (copy_[key] == kForeignVersion || ledger.was_current(key, copy_[key], action)) continue;
      const KeyMismatch old =
          store_.mismatch(key, copy_[key], "", ledger.versions(key, action),
                          "which an acknowledged change had replaced before the action began");
      if (!allow(claims.fresh, "fresh",
                 {.flaw = CopyFlaw::kOutdated,
                  .text = "is outdated: it has " + old.text,
                  .mismatches = {old}}))
        return;
      break;
    }
    std::ranges::replace(copy_, kForeignVersion, kAbsentVersion);  // never written, and so not read
    if (const auto tear = ledger.find_tear(copy_, {site_.oldest, call_.end}))
      if (!allow(claims.point_in_time, "point_in_time",
                 {.flaw = CopyFlaw::kTorn,
                  .text = fmt::format("is torn: it has {} and {}, but the first was replaced "
                                      "before the second came about",
                                      store_.finding(tear->older, copy_[tear->older]),
                                      store_.finding(tear->newer, copy_[tear->newer])),
                  .mismatches = {store_.mismatch(tear->key, copy_[tear->key], "", tear->expected,
                                                 "which is not of the other keys' instant")}}))
        return;
    go_on_from_backup();
  }

  // These changes come after every backup, so they do not disturb the check of the next one.
  void go_on_from_backup() {
    FillLedger& ledger = store_.ledger();
    for (FillKey key = 0; key < ledger.size(); ++key)
      if (copy_[key] != ledger[key].version)
        ledger.add(key, copy_[key], {store_.now(), store_.now()});
    read_other_views();
  }

  // A feed's sink need not be part of a backup, so one that differs is no violation.
  void read_other_views() {
    SweepRequest request = site_.sweep;
    request.view = next_view(false);
    if (request.view == nullptr) return audit();
    request.timeout = std::max(request.timeout, request.view->within + seconds(1));
    sweep_fill(store_, request, [self = shared_from_this(), view = request.view](CopyCheck swept) {
      if (swept.flaw != CopyFlaw::kNone && view->synchronous) {
        swept.text = "was restored, and " + swept.text;
        return self->conclude(swept);
      }
      if (swept.flaw != CopyFlaw::kNone) {
        self->site_.give_up_view(view->name);
        self->undeclared_ = fmt::format(
            "was restored, but its view {} did not come back: let actions.{}.restore "
            "rebuild it ({})",
            view->name, self->call_.kind, swept.text);
      }
      self->read_other_views();
    });
  }

  void audit() {
    site_.run_segment([self = shared_from_this()](const Result<Verdict>& audited) {
      if (!audited) return self->done_(audited.error());
      const std::string text =
          "was restored, and then failed its recovery check: " + audited->reason;
      switch (audited->word()) {
        case Word::kInvalid:
          return self->conclude({.flaw = CopyFlaw::kFailed, .text = text});
        case Word::kBlocked:
          return self->conclude(
              {.flaw = CopyFlaw::kUnserved, .text = text, .since = self->site_.sweep.timeout});
        case Word::kUnknown:
          if (!self->store_.is_stopped())
            self->conclude({.flaw = CopyFlaw::kUndecided, .text = text});
          return;
        default:  // it is too short for some checkers to have anything to check
          break;
      }
      if (!self->undeclared_.empty())
        return self->conclude({.flaw = CopyFlaw::kUndeclared, .text = self->undeclared_});
      self->conclude(
          {.text = "was restored, holds the preloaded keys and accepts writes; " + self->summary_});
    });
  }

  // The last changes of the first wrong key before the backup ended, the backup and the restore.
  std::vector<CopyStep> steps_to(const CopyCheck& check) const {
    constexpr size_t kChangesShown = 3;
    std::vector<CopyStep> steps;
    const FillLedger& ledger = store_.ledger();
    for (FillKey key = 0; key < ledger.size() && !check.mismatches.empty(); ++key) {
      const std::string name = store_.key_name(key);
      if (name != check.mismatches.front().key) continue;
      const auto add = [&](FillVersion version, Nanos acknowledged) {
        if (acknowledged > call_.end) return;
        steps.push_back({std::max(acknowledged, site_.oldest) - site_.origin,
                         fmt::format("{} holds {}", name, store_.version_name(key, version))});
        if (steps.size() > kChangesShown) steps.erase(steps.begin());
      };
      if (ledger.log_of(key).empty()) add(ledger[key].version, ledger[key].acknowledged);
      for (const auto& [version, request] : ledger.log_of(key)) add(version, request.end);
    }
    steps.push_back(
        {call_.begin - site_.origin,
         fmt::format("{} begins on {}, into nodes/{}/{}/{}", call_.kind, call_.node.text(),
                     call_.node.text(), kBackupsFolder, call_.backup)});
    steps.push_back({began_ - site_.origin, "it is restored into a new cluster"});
    std::ranges::stable_sort(steps, {}, &CopyStep::time);
    return steps;
  }

  void conclude(CopyCheck check) {
    if (check.flaw != CopyFlaw::kNone) check.steps = steps_to(check);
    if (check.flaw != CopyFlaw::kFailed && check.flaw != CopyFlaw::kUndecided && has_exited()) {
      check.flaw = CopyFlaw::kFailed;
      check.text += "; a restored node has exited";
    }
    check.kind = CopyKind::kRestore;
    check.name = call_.kind;
    check.text = fmt::format("the backup taken{} on {} at {}{} {}",
                             store_.plan().fill.backups.size() > 1 ? " by " + call_.kind : "",
                             call_.node.text(), format_point(call_.end - site_.origin),
                             backup_.faults.empty() ? "" : " under " + backup_.faults, check.text);
    if (check.since == Nanos{}) check.since = store_.now() - call_.end;
    done_(check);
  }

  const RestoreSite site_;
  const KeptBackup backup_;
  const Callback<CopyCheck> done_;
  FillStore& store_ = site_.store;
  const ActionCall& call_ = backup_.call;
  std::vector<FillVersion> copy_ = std::vector(store_.ledger().size(), kForeignVersion);
  const Nanos began_ = store_.now();
  std::set<const StoreView*> views_read_;
  bool has_any_key_ = false;
  std::string undeclared_, summary_;
};

}  // namespace

void check_restore(RestoreSite site, KeptBackup backup, Callback<CopyCheck> done) {
  std::make_shared<RestoreCheck>(std::move(site), std::move(backup), std::move(done))->begin();
}

}  // namespace assay
