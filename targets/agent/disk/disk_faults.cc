// What goes wrong with a node's disk: power that goes before writes were synced, calls that fail or
// are slow, no room, a flipped bit. All need the disk program (disk_program.h) under the daemon's data folder from its
// first start on; `prepare` mounts it.
#include <stdlib.h>

#include <filesystem>
#include <optional>
#include <utility>

#include "targets/agent/disk/disk_mount.h"
#include "targets/agent/disk/disk_program.h"
#include "targets/agent/disk/stray_files.h"
#include "targets/agent/node_fault.h"

namespace assay::agent {
namespace {

constexpr Nanos kDies = seconds(4);
constexpr Nanos kBites = seconds(4);  // until the daemon meets what was prepared for it

std::shared_ptr<DiskMount> disk_of(const FaultContext& context) {
  static std::map<std::string, std::weak_ptr<DiskMount>> disks;
  auto& known = disks[disk_mount_name(context.run, context.node)];
  auto disk = known.lock();
  if (!disk) known = disk = std::make_shared<DiskMount>(disk_mount_name(context.run, context.node));
  return disk;
}

// "failed=2" of an answer.
uint64_t number_in(const std::string& answer, const std::string& name) {
  const size_t at = answer.find(name + "=");
  return at == std::string::npos ? 0 : strtoull(answer.c_str() + at + name.size() + 1, nullptr, 10);
}

std::string setting(const NodeFault::Settings& settings, const char* name, const char* fallback) {
  const auto found = settings.find(name);
  return found == settings.end() || found->second.empty() ? fallback : found->second;
}

bool holds_a_file(const std::string& folder) {
  std::error_code error, ignored;
  for (std::filesystem::recursive_directory_iterator at(folder, error), end; !error && at != end;
       at.increment(error))
    if (is_regular_file(at->symlink_status(ignored))) return true;
  return false;
}

class DiskFault : public NodeFault {
 public:
  explicit DiskFault(const FaultContext& context) : context_(context), disk_(disk_of(context)) {}
  Result<void> probe(bool* leftover) override { return disk_->probe(leftover); }
  void prepare(const Settings& settings, Done<Environment> done) override {
    const auto mounted = disk_->mount(setting(settings, "folder", context_.data_folder.c_str()));
    if (!mounted) return done(mounted.error());
    prepared_ = true;
    done(Environment{});
  }
  // Of one that was not prepared nobody waits for anything.
  pid_t program() const override { return prepared_ ? disk_->program() : -1; }
  void program_ended(const ExitStatus& exit) override {
    disk_->ended();
    context_.lost(kind(), "FUSE helper: " + describe(exit));
  }
  Result<void> heal() override { return {}; }
  Result<void> remove() override {
    disk_->unmount();
    return {};
  }

 protected:
  bool skipped() const { return context_.skip.contains("no-" + kind()); }
  // Other draws at every fault, and on every node.
  std::string next_seed(const Settings& settings) {
    uint64_t seed = strtoull(setting(settings, "seed", "1").c_str(), nullptr, 10) * 1000 + ++draws_;
    for (const char c : context_.node) seed = seed * 31 + static_cast<unsigned char>(c);
    return std::to_string(seed);
  }
  FaultContext context_;
  std::shared_ptr<DiskMount> disk_;

 private:
  bool prepared_ = false;
  uint64_t draws_ = 0;
};

class PowerLoss : public DiskFault {
 public:
  using DiskFault::DiskFault;
  std::string kind() const override { return "power-loss"; }

  void prepare(const Settings& settings, Done<Environment> done) override {
    folder_ = setting(settings, "folder", context_.data_folder.c_str());
    scratch_ = setting(settings, "scratch", "");
    DiskFault::prepare(settings, [this, names = setting(settings, "names", "journal"),
                                  done = std::move(done)](Result<Environment> mounted) {
      if (!mounted) return done(std::move(mounted));
      const auto told = disk_->ask("names " + names);
      told ? done(std::move(mounted)) : done(told.error());
    });
  }

  void started(const std::string&, pid_t) override {
    if (!strays_ && !scratch_.empty()) strays_.emplace(folder_, scratch_);
  }

  // Syncs hang first, so that the power fails during one: that is when early acknowledgements and
  // torn writes show, and on a fast disk it would rarely happen by chance.
  void begin(const Settings& settings, const std::string& daemon, Done<FaultSeen> done) override {
    folder_used_ = folder_used_ || holds_a_file(folder_);
    if (strays_ && stray_.empty()) stray_ = strays_->find(context_.daemons.tree(daemon));
    const Nanos hang = milliseconds(strtoll(setting(settings, "hang_ms", "0").c_str(), nullptr, 10));
    if (hang == Nanos{} || skipped()) return cut_power(settings, daemon, Extinction(), done);
    if (const auto told = disk_->ask("hang"); !told) return done(told.error());
    context_.loop.after(hang, [this, settings, daemon, done] {
      Extinction begun;
      begun.reached(context_.daemons.tree(daemon));  // sends SIGKILL
      if (const auto told = disk_->ask("abort"); !told) return done(told.error());
      cut_power(settings, daemon, begun, done);
    });
  }

  // Everything dies, then what was not synced is gone.
  void cut_power(const Settings& settings, const std::string& daemon, const Extinction& begun,
                 const Done<FaultSeen>& done) {
    const pid_t leader = context_.daemons.leader(daemon);
    const auto dead = [this, daemon, extinction = begun]() mutable {
      return extinction.reached(context_.daemons.tree(daemon)) &&
             context_.daemons.leader(daemon) == 0;
    };
    context_.loop.until(dead, kDies, [this, leader, seed = next_seed(settings), done](bool all) {
      if (!all) return done(FaultSeen{.evidence = "its processes could not be killed"});
      if (skipped()) return done(FaultSeen{.installed = true, .evidence = "nothing was dropped"});
      const auto lost = disk_->ask("lose " + seed);
      if (!lost) return done(lost.error());
      // A store that keeps its files elsewhere was merely killed, which proves nothing about its syncs.
      if (!folder_used_)
        return done(FaultSeen{.installed = true,
                              .evidence = "the store has no file in {folder}/data, the only directory "
                                          "that loses power"});
      if (!stray_.empty())
        return done(FaultSeen{.installed = true,
                              .evidence = "the store writes outside {folder}/data, the only directory "
                                          "that loses power: move " + stray_ +
                                          " there, or list it in \"scratch\" if it holds no data"});
      lost_ = leader != 0;
      done(FaultSeen{.installed = true,
                     .bit = lost_,
                     .evidence = "power lost: " + std::to_string(number_in(*lost, "bytes")) + " bytes of " +
                                 std::to_string(number_in(*lost, "files")) + " files and " +
                                 std::to_string(number_in(*lost, "entries")) +
                                 " directory entries were unsynced and discarded" +
                                 lost->substr(std::min(lost->find(':'), lost->size()))});
    });
  }
  void end(Done<FaultSeen> done) override {
    done(FaultSeen{.installed = true, .bit = std::exchange(lost_, false)});
  }

 private:
  std::string folder_, scratch_;
  std::optional<StrayFiles> strays_;
  std::string stray_;  // the first one found
  bool folder_used_ = false;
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

  void begin(const Settings& settings, const std::string&, Done<FaultSeen> done) override {
    if (skipped()) return done(FaultSeen{.installed = true, .evidence = "nothing was injected"});
    const std::string command = word_ == "full"   ? "full " + setting(settings, "room", "0")
                                : word_ == "slow" ? "slow " + setting(settings, "sync_ms", "0")
                                    : "fail " + setting(settings, "call", "fsync") + " " + setting(settings, "nth", "1");
    if (const auto told = disk_->ask(command); !told) return done(told.error());
    active_ = true;
    const auto seen = std::make_shared<uint64_t>(0);
    context_.loop.until(
        [this, seen] {
          const auto looked = disk_->ask("look");
          return !looked || (*seen = number_in(*looked, counter_)) > 0;
        },
        kBites, [this, seen, done](bool) { done(report(*seen)); });
  }
  void end(Done<FaultSeen> done) override {
    if (!active_) return done(FaultSeen{.installed = true});
    const auto healed = disk_->ask("heal " + word_);
    if (!healed) return done(healed.error());
    active_ = false;
    done(report(number_in(*healed, counter_)));
  }
  Result<void> heal() override {
    if (active_) (void)disk_->ask("heal " + word_);
    active_ = false;
    return {};
  }

 private:
  FaultSeen report(uint64_t times) const {
    return {.installed = true, .bit = times > 0, .evidence = std::to_string(times) + " calls " + what_};
  }
  const std::string kind_, word_, counter_, what_;
  bool active_ = false;
};

// `bit` of a begin: a bit was flipped; of a look or an end: the store has read it.
class Corruption : public DiskFault {
 public:
  using DiskFault::DiskFault;
  std::string kind() const override { return "corruption"; }

  void prepare(const Settings& settings, Done<Environment> done) override {
    files_ = setting(settings, "files", "");
    DiskFault::prepare(settings, std::move(done));
  }
  void begin(const Settings& settings, const std::string&, Done<FaultSeen> done) override {
    if (skipped()) return done(FaultSeen{.installed = true, .bit = true, .evidence = "no bit was flipped"});
    const auto answer = std::make_shared<Result<std::string>>(place_);
    context_.loop.until(
        [this, answer, command = "flip " + next_seed(settings) + " " + files_] {
          if (place_.empty() && (*answer = disk_->ask(command))) place_ = **answer;
          return !*answer || !place_.empty();
        },
        kBites,
        [this, answer, done](bool flipped) {
          if (!*answer) return done(answer->error());
          if (flipped)
            return done(FaultSeen{.installed = true, .bit = true, .evidence = "flipped a bit at " + place_});
          const auto others = disk_->ask("flippable");
          if (!others) return done(others.error());
          done(FaultSeen{.installed = true,
                         .evidence = "no file in {folder}/data that matches " + files_ + " has two synced writes" +
                                     (others->empty() ? "" : ", but these do" + *others)});
        });
  }
  void look(Done<FaultSeen> done) override {
    if (place_.empty()) return done(FaultSeen{.installed = true});
    const auto looked = disk_->ask("flipped");
    if (!looked) return done(looked.error());
    done(FaultSeen{.installed = true, .bit = number_in(*looked, "reads") > 0});
  }
  void end(Done<FaultSeen> done) override {
    look([&](const Result<FaultSeen>& seen) {
      const auto healed = heal();
      healed ? done(seen) : done(healed.error());
    });
  }
  Result<void> heal() override {
    if (place_.empty()) return {};
    if (const auto healed = disk_->ask("heal flip"); !healed) return healed.error();
    place_.clear();
    return {};
  }

 private:
  std::string files_;
  std::string place_;  // of the flipped bit; empty: none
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
