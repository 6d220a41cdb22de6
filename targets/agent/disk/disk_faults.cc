// What goes wrong with a node's disk: power that goes before writes were synced, calls that fail or
// are slow, no room, damaged files.
#include <stdlib.h>
#include <unistd.h>

#include <utility>

#include "targets/agent/disk/data_change.h"
#include "targets/agent/disk/disk_fault.h"
#include "targets/agent/trace/tracer_link.h"

namespace assay::agent {
namespace {

class PowerLoss : public DiskFault {
 public:
  using DiskFault::DiskFault;
  std::string kind() const override { return "power-loss"; }
  void will_start() override { watch_for_strays(); }
  std::map<std::string, Result<void>> probe_optional() const override {
    return {{"ext4", LoopDisk::probe("ext4")}};
  }

  void begin(const Settings& settings, const std::string& daemon, Done<FaultSeen> done) override {
    look_for_strays(daemon);
    if (skipped()) return cut_power(settings, daemon, Extinction(), done);
    if (disk_->real.is_mounted()) return cut_real_power(settings, daemon, done);
    const int64_t overlap_ms = strtoll(setting(settings, "overlap_ms", "0").c_str(), nullptr, 10);
    if (overlap_ms == 0) return hang_and_cut(settings, daemon, done);
    // Only the last syncs matter, and a store may sync thousands of files as it starts.
    constexpr int kOverlappedSyncs = 5;
    if (const auto started = context_.tracer.start(); !started) return done(started.error());
    if (const auto told = ask("overlap " + std::to_string(overlap_ms)); !told) return done(told.error());
    context_.loop.after(milliseconds(overlap_ms * kOverlappedSyncs),
                        [this, settings, daemon, done] { hang_and_cut(settings, daemon, done); });
  }
  void end(Done<FaultSeen> done) override {
    done(FaultSeen{.installed = true, .bit = std::exchange(lost_, false)});
  }
  // Its figure changes whenever the store writes its data.
  void look(Done<FaultSeen> done) override {
    done(FaultSeen{.figure = last_data_change(files(), disk_->folder, disk_->scratch)});
  }

 private:
  bool discards_unsynced() const override { return true; }
  bool has_real_file_system() const override { return LoopDisk::probe("ext4").ok(); }
  std::string first_command(const Settings& settings) const override {
    return "names " + setting(settings, "names", "journal");
  }

  // Syncs hang first, so that the power fails during one: that is when early acknowledgements and
  // torn writes show, and on a fast disk it would rarely happen by chance.
  void hang_and_cut(const Settings& settings, const std::string& daemon, const Done<FaultSeen>& done) {
    const Nanos hang = milliseconds(strtoll(setting(settings, "hang_ms", "0").c_str(), nullptr, 10));
    if (hang == Nanos{}) return cut_power(settings, daemon, Extinction(), done);
    if (const auto told = ask("hang"); !told) return done(told.error());
    context_.loop.after(hang, [this, settings, daemon, done] {
      Extinction begun;
      begun.reached(context_.daemons.stop_tree(daemon));  // sends SIGKILL
      if (const auto told = ask("abort"); !told) return done(told.error());
      cut_power(settings, daemon, begun, done);
    });
  }

  // The signal comes first, or the store would see errors that no power loss gives.
  void cut_real_power(const Settings& settings, const std::string& daemon, const Done<FaultSeen>& done) {
    Extinction begun;
    begun.reached(context_.daemons.stop_tree(daemon));
    if (const auto cut = disk_->real.cut_power(); !cut) return done(cut.error());
    cut_power(settings, daemon, begun, done);
  }

  // Everything dies, then what was not synced is gone.
  void cut_power(const Settings& settings, const std::string& daemon, const Extinction& begun,
                 const Done<FaultSeen>& done) {
    const pid_t leader = context_.daemons.leader(daemon);
    const auto dead = [this, daemon, extinction = begun]() mutable {
      return extinction.reached(context_.daemons.stop_tree(daemon)) &&
             context_.daemons.leader(daemon) == 0;
    };
    context_.loop.until(dead, kDeathTimeout, [this, leader, settings, done](bool all) {
      if (!all) return done(FaultSeen{.evidence = "its processes could not be killed"});
      Result<FaultSeen> seen = discard_unsynced(settings);
      if (seen) lost_ = seen->bit = seen->bit && leader != 0;
      // The store must not be blamed for a file system that is still shut down.
      if (!seen && disk_->real.is_mounted()) context_.lost(kind(), seen.error().message);
      done(std::move(seen));
    });
  }

  bool lost_ = false;
};

// Calls fail, or are slow, until it is ended.
class DiskTrouble : public DiskFault {
 public:
  DiskTrouble(const FaultContext& context, std::string kind, std::string word, std::string counter, std::string what)
      : DiskFault(context),
        kind_(std::move(kind)),
        word_(std::move(word)),
        counter_(std::move(counter)),
        what_(std::move(what)) {}
  std::string kind() const override { return kind_; }

  void begin(const Settings& settings, const std::string& daemon, Done<FaultSeen> done) override {
    if (skipped()) return done(FaultSeen{.installed = true, .evidence = "nothing was injected"});
    const std::string command = word_ == "full"   ? "full " + setting(settings, "room", "0")
                                : word_ == "slow" ? "slow " + setting(settings, "sync_ms", "0")
                                    : "fail " + setting(settings, "call", "fsync") + " " + setting(settings, "nth", "1");
    const bool of_reads = setting(settings, "call", "") == "read";
    if (const auto told = ask(of_reads ? command + callers_of(daemon) : command); !told) return done(told.error());
    active_ = true;
    const auto seen = std::make_shared<uint64_t>(0);
    context_.loop.until(
        [this, seen] {
          const auto looked = ask("look");
          return !looked || (*seen = number_in(*looked, counter_)) > 0;
        },
        of_reads ? kReadTimeout : kEffectTimeout, [this, seen, done](bool) { done(report(*seen)); });
  }
  void end(Done<FaultSeen> done) override {
    if (!active_) return done(FaultSeen{.installed = true});
    const auto healed = ask("heal " + word_);
    if (!healed) return done(healed.error());
    active_ = false;
    done(report(number_in(*healed, counter_)));
  }
  Result<void> heal() override {
    if (active_) (void)ask("heal " + word_);
    active_ = false;
    return {};
  }

 private:
  // A running store may never read. The end reports a later failure.
  static constexpr Nanos kReadTimeout = milliseconds(250);

  std::string callers_of(const std::string& daemon) const {
    std::string pids = " " + std::to_string(getpid());
    for (const pid_t process : context_.daemons.tree(daemon)) pids += " " + std::to_string(process);
    return pids;
  }
  FaultSeen report(uint64_t times) const {
    return {.installed = true, .bit = times > 0, .evidence = std::to_string(times) + " calls " + what_};
  }
  const std::string kind_, word_, counter_, what_;
  bool active_ = false;
};

// The damage is done before the daemon's next start. `bit` of a begin: a file qualifies; of a look
// or an end: the store has read the damage.
class Corruption : public DiskFault {
 public:
  using DiskFault::DiskFault;
  std::string kind() const override { return "corruption"; }

  void begin(const Settings& settings, const std::string&, Done<FaultSeen> done) override {
    if (skipped()) return done(FaultSeen{.installed = true, .bit = true, .evidence = "nothing was damaged"});
    const std::string request = (setting(settings, "age", "") == "older" ? "older " : "") +
                                settings.at("damage") + " " + settings.at("shape") + " " +
                                next_seed(settings) + " " + settings.at("files");
    const auto possible = std::make_shared<Result<std::string>>("");
    context_.loop.until(
        [this, possible, request] { return !(*possible = ask("damageable " + request)) || !(*possible)->empty(); },
        setting(settings, "wait", "true") == "true" ? kEffectTimeout : Nanos{},
        [this, possible, request, settings, done](bool found) {
          if (!*possible) return done(possible->error());
          if (found) due_ = request;
          done(found ? FaultSeen{.installed = true, .bit = true} : explain_no_file(settings));
        });
  }
  void will_start() override {
    if (due_.empty()) return;
    const auto damaged = ask("damage " + std::exchange(due_, ""));
    if (!damaged) return context_.lost(kind(), damaged.error().message);
    done_ = *damaged;
    keep_files();
  }
  void look(Done<FaultSeen> done) override {
    if (done_.empty()) return done(FaultSeen{.installed = true});
    const auto noticed = ask("noticed");
    if (!noticed) return done(noticed.error());
    done(FaultSeen{.installed = true, .bit = !noticed->empty(), .evidence = done_});
  }
  void end(Done<FaultSeen> done) override {
    look([&](const Result<FaultSeen>& seen) {
      const auto healed = heal();
      healed ? done(seen) : done(healed.error());
    });
  }
  Result<void> heal() override {
    due_.clear();
    if (done_.empty()) return {};
    if (const auto healed = ask("heal damage"); !healed) return healed.error();
    done_.clear();
    return {};
  }

 private:
  std::string first_command(const Settings&) const override { return "track damage"; }

  Result<FaultSeen> explain_no_file(const Settings& settings) const {
    const std::string none = "no file in {folder}/data that matches " + settings.at("files");
    if (settings.at("shape") != "log") return FaultSeen{.installed = true, .evidence = none + " has data"};
    const auto others = ask("logs");
    if (!others) return others.error();
    return FaultSeen{.installed = true,
                     .evidence = none + " has two synced writes" + (others->empty() ? "" : ", but these do" + *others)};
  }

  std::string due_;   // the request for the disk program
  std::string done_;  // the damage that is in force, for people
};

}  // namespace

std::unique_ptr<NodeFault> make_corruption(const FaultContext& context) {
  return std::make_unique<Corruption>(context);
}
std::unique_ptr<NodeFault> make_power_loss(const FaultContext& context) {
  return std::make_unique<PowerLoss>(context);
}
std::unique_ptr<NodeFault> make_disk_error(const FaultContext& context) {
  return std::make_unique<DiskTrouble>(context, "disk-error", "fail", "failed", "failed with EIO");
}
std::unique_ptr<NodeFault> make_disk_delay(const FaultContext& context) {
  return std::make_unique<DiskTrouble>(context, "disk-delay", "slow", "delayed", "of fsync were delayed");
}
std::unique_ptr<NodeFault> make_disk_full(const FaultContext& context) {
  return std::make_unique<DiskTrouble>(context, "disk-full", "full", "refused", "failed with ENOSPC (disk full)");
}

}  // namespace assay::agent
