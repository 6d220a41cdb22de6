// What goes wrong with disks: power loss (SIGKILL, and what was not synced is gone), calls that fail
// or are slow, no room. The nodes' data folders lie on a file system of the agent's from the first
// start on.
#include "checkers/claims/claims.h"
#include "checkers/history/vocabulary.h"
#include "nemesis/fault_site.h"
#include "nemesis/faults/node_fault.h"
#include "nemesis/faults/spared_files.h"
#include "nemesis/registry.h"

namespace assay {
namespace {

using Settings = std::map<std::string, std::string>;

class DiskNemesis : public NodeFaultNemesis {
 public:
  using NodeFaultNemesis::NodeFaultNemesis;
  std::vector<NodeFault> prepared(const Settings& settings, const Claims&) const override {
    NodeFault fault{.kind = std::string(kind_.kind), .settings = {{"filesystem", "fuse"}}};
    for (const char* name : {"names", "filesystem"})
      if (settings.contains(name)) fault.settings[name] = settings.at(name);
    return {std::move(fault)};
  }
};

class PowerLossNemesis : public DiskNemesis {
 public:
  using DiskNemesis::DiskNemesis;
  std::string beyond(const Claims& claims, const Settings& settings) const override {
    if (std::string why = DiskNemesis::beyond(claims, settings); !why.empty()) return why;
    if (claims.posix_names || read_settings(settings).text("names") != "posix") return "";
    return "the target does not claim to survive the loss of unsynced directory entries";
  }
  Result<void> fits(const FaultSite& site, const Settings& given) const override {
    const SettingsReader settings = read_settings(given);
    const std::string real = settings.text("filesystem");
    if (real == "fuse" || (!site.simulated && settings.text("names") == "journal")) return {};
    return input_error("power-loss.filesystem: expected fuse with " +
                       std::string(site.simulated ? "--backend sim" : "power-loss.names=posix") +
                       ", found " + real);
  }
};

class DiskErrorNemesis : public DiskNemesis {
 public:
  using DiskNemesis::DiskNemesis;
  std::vector<Settings> variants(const FaultSite& site) const override {
    std::vector<Settings> calls{{{"call", "write"}}};
    if (!site.simulated) calls.push_back({{"call", "read"}});
    return calls;
  }
  // A store that does not claim to sync may never call fsync.
  void adapt(const FaultSite& site, Settings& settings) const override {
    if (site.durable != Durability::kSync) settings.emplace("call", "write");
  }
};

NodeFaultKind disk_kind() { return {.needs = "/dev/fuse (root, or user namespaces)", .ends_daemon = true}; }
// A store stops where its disk fails, as it should: it is started again at the end.
NodeFaultKind disk_trouble(FaultEffect effect) {
  NodeFaultKind kind = disk_kind();
  kind.traits = {.effect = effect,
                 .durability = DurabilityNeeded::kProcess,
                 .may_stop = MayStop::kWithPanic,
                 .degrades = true};
  kind.fails_daemon = true;
  return kind;
}

NodeFaultKind power_loss() {
  NodeFaultKind kind = disk_kind();
  kind.kind = "power-loss";
  kind.traits = {.effect = FaultEffect::kPowerLoss, .durability = DurabilityNeeded::kSync};
  kind.summary = "kills the store (SIGKILL), discards unsynced writes, then restarts it";
  kind.deck = {"one", "minority", "majority", "leader", "all"};
  kind.options = {{"seed", "1", "random seed that selects which unsynced sectors survive"},
                  {"names", "journal",
                   "when directory entries become durable: journal (in order, as in ext4 and "
                   "XFS) or posix (when the directory is synced)"},
                  {"filesystem", "fuse",
                   "fuse (a model that explores rare outcomes), or a real ext4 or xfs on a loop device"},
                  {"hang_ms", "50", "syncs hang for this long before the power fails"},
                  {"overlap_ms", "0", "the last syncs before that return this much later, while other threads can write", false, {"5", "20"}},
                  spare_option()};
  kind.read = [](SettingsReader& settings) {
    settings.number("seed", 0, INT64_MAX, "a whole number");
    settings.number("hang_ms", 0, 500, "milliseconds from 0 to 500");
    settings.number("overlap_ms", 0, 100, "milliseconds from 0 to 100");
    check_spared_files(settings);
    settings.one_of("names", {"journal", "posix"});
    settings.one_of("filesystem", {"fuse", "ext4", "xfs"});
    return settings.texts();
  };
  return kind;
}

NodeFaultKind disk_error() {
  NodeFaultKind kind = disk_trouble(FaultEffect::kDiskError);
  kind.kind = "disk-error";
  kind.summary = "fails a system call on the data directory with EIO, then restarts the store";
  kind.deck = {"one", "minority", "leader"};
  kind.options = {{"call", "fsync", "system call to fail: fsync, write or read", false, {"write"}},
                  {"nth", "1", "fail the Nth such call after the fault starts", false, {"2", "5"}}};
  kind.read = [](SettingsReader& settings) {
    settings.one_of("call", {"fsync", "write", "read"});
    settings.number("nth", 1, INT64_MAX, "a number of at least 1");
    return settings.texts();
  };
  return kind;
}

NodeFaultKind disk_full() {
  NodeFaultKind kind = disk_trouble(FaultEffect::kDiskFull);
  kind.kind = "disk-full";
  kind.summary = "fills the data directory's disk, then frees it and restarts the store";
  kind.deck = {"one", "minority", "leader"};
  kind.options = {{"room", "0", "bytes that can still be written"}};
  kind.read = [](SettingsReader& settings) {
    settings.number("room", 0, INT64_MAX, "0 or more bytes");
    return settings.texts();
  };
  return kind;
}

NodeFaultKind disk_delay() {
  NodeFaultKind kind = disk_kind();
  kind.ends_daemon = false;
  kind.kind = kDiskDelayFault;
  // Replication hides one slow disk from clients.
  kind.traits = {.effect = FaultEffect::kDiskDelay,
                 .durability = DurabilityNeeded::kSync,
                 .degrades = true,
                 .silent = true};
  kind.summary = "delays every sync in the data directory";
  kind.deck = {"one", "minority", "leader"};
  kind.options = {{"sync_ms", "200", "each sync takes this much longer", false, {"20", "80", "500", "1000"}}};
  kind.read = [](SettingsReader& settings) {
    // A process cannot be killed while it waits, and agents wait only seconds for that.
    settings.number("sync_ms", 1, 1000, "milliseconds from 1 to 1000");
    return settings.texts();
  };
  return kind;
}

}  // namespace

const Nemesis& disk_delay_nemesis() {
  static const DiskNemesis nemesis(disk_delay());
  return nemesis;
}
const Nemesis& power_loss_nemesis() {
  static const PowerLossNemesis nemesis(power_loss());
  return nemesis;
}
const Nemesis& disk_error_nemesis() {
  static const DiskErrorNemesis nemesis(disk_error());
  return nemesis;
}
const Nemesis& disk_full_nemesis() {
  static const DiskNemesis nemesis(disk_full());
  return nemesis;
}

}  // namespace assay
