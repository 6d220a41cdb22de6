// The node faults of a simulated machine. They take the settings of the agent's.
#include <csignal>

#include "checkers/base/formatting.h"
#include "checkers/history/vocabulary.h"
#include "targets/backends/sim/machine.h"

namespace assay::sim {
namespace {

constexpr Nanos kErrorAwaited = seconds(4);

FaultReport errors_report(int64_t errors) {
  return {.installed = true, .bit = errors > 0, .evidence = fmt::format("{} calls failed", errors)};
}

FaultReport delays_report(int64_t syncs) {
  return {.installed = true, .bit = syncs > 0, .evidence = fmt::format("{} syncs delayed", syncs)};
}

}  // namespace

void Machine::prepare_fault(const NodeFault& fault, Done<std::map<std::string, std::string>> done) {
  if (fault.kind == "power-loss") {
    const auto names = fault.settings.find("names");
    disk_.files().set_journaled(names == fault.settings.end() || names->second == "journal");
  }
  if (fault.kind == kCorruptionFault) disk_.set_log_files(fault.settings.at("files"));
  world_.loop.post([done = std::move(done)] { done(std::map<std::string, std::string>{}); });
}

void Machine::begin_fault(const NodeFault& fault, const std::string& /*daemon*/,
                          Done<FaultReport> done) {
  soon([this, fault, done = std::move(done)] {
    if (fault.kind == "power-loss") return lose_power(fault, done);
    if (fault.kind == "disk-error" || fault.kind == "disk-full" || fault.kind == kDiskDelayFault)
      return fail_disk(fault, done);
    done(begin_at_once(fault));
  });
}

void Machine::lose_power(const NodeFault& fault, const Done<FaultReport>& done) {
  const auto crash = [this, done] {
    const bool ran = exit({.signal = SIGKILL}, false);
    done(FaultReport{.installed = true, .bit = ran, .evidence = disk_.lose_power()});
  };
  if (aims_crash()) return at_crash_point(crash);
  disk_.hang_syncs();
  world_.after(milliseconds(std::stoll(fault.settings.at("hang_ms"))), crash);
}

void Machine::fail_disk(const NodeFault& fault, const Done<FaultReport>& done) {
  const auto report = [this, kind = fault.kind,
                       pending = std::make_shared<Done<FaultReport>>(done)] {
    if (const auto first = std::exchange(*pending, nullptr))
      first(kind == kDiskDelayFault ? delays_report(disk_.delayed_syncs())
                                    : errors_report(disk_.errors(kind)));
  };
  if (fault.kind == kDiskDelayFault) {
    disk_.delay_syncs(milliseconds(std::stoll(fault.settings.at("sync_ms"))), report);
  } else {
    disk_.begin_errors(fault, report);
  }
  world_.after(kErrorAwaited, report);
}

FaultReport Machine::begin_at_once(const NodeFault& fault) {
  if (fault.kind == "clock") {
    set_skew(milliseconds(std::stoll(fault.settings.at("jump_ms"))),
             std::stoll(fault.settings.at("gain_permille")));
    return {true, true, "the simulated clock is skewed"};
  }
  if (fault.kind == "freeze") {
    if (is_running()) holds_.insert(Hold::kFreezer);
    return {true, is_running(), "frozen"};
  }
  if (fault.kind == kCorruptionFault) {
    const std::string evidence = disk_.corrupt();
    return {true, !evidence.empty(), evidence.empty() ? "too little was written yet" : evidence};
  }
  ASSAY_CHECK(fault.kind == "kill-tree", "the fault %s is not simulated", fault.kind.c_str());
  return {true, exit({.signal = SIGKILL}, true), "killed"};
}

void Machine::end_fault(const std::string& kind, Done<FaultReport> done) {
  soon([this, kind, done = std::move(done)] {
    FaultReport report{.installed = true};
    if (kind == "clock") set_skew({}, 0);
    if (kind == "freeze") report.bit = release(Hold::kFreezer);
    if (kind == kCorruptionFault) {
      report.bit = disk_.has_damaged_file();
      disk_.repair();
    }
    if (kind == kDiskDelayFault) {
      report = delays_report(disk_.delayed_syncs());
      disk_.delay_syncs({}, nullptr);
    }
    if (disk_.errors(kind) > 0) report = errors_report(disk_.errors(kind));
    disk_.end_errors(kind);
    done(report);
  });
}

void Machine::look_at_fault(const std::string& kind, Done<FaultReport> done) {
  soon([this, kind, done = std::move(done)] {
    // The store reads all of its log when it starts.
    if (kind == kCorruptionFault)
      return done(FaultReport{.installed = true, .bit = disk_.has_damaged_file()});
    done(FaultReport{.installed = true, .figure = (skew_.jump + gained()).count});
  });
}

void Machine::set_skew(Nanos jump, int64_t gain_permille) {
  drifted_before_ = drifted();  // a steady clock keeps what it has gained
  skew_ = {jump, gain_permille, world_.loop.now()};
}

}  // namespace assay::sim
